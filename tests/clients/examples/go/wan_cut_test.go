// Run with: sim serve --no-faults -- go test -count=1 .
package example

import (
	"encoding/json"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestNoAcknowledgedOrderIsLostInAWANCut(t *testing.T) {
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	faultline := func(method, path string) (answer map[string]any) {
		request, err := http.NewRequest(method, os.Getenv("FAULTLINE_API")+path, nil)
		check(err)
		response, err := http.DefaultClient.Do(request)
		check(err)
		defer response.Body.Close()
		if json.NewDecoder(response.Body).Decode(&answer) != nil || response.StatusCode != http.StatusOK {
			t.Fatal(path, response.Status, answer)
		}
		return answer
	}
	brokers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	producer, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.DefaultProduceTopic("orders"), kgo.AllowAutoTopicCreation())
	check(err)
	defer producer.Close()

	check(producer.ProduceSync(t.Context(), kgo.StringRecord("before the cut")).FirstErr())
	faultline("POST", "/cut?site=frankfurt")
	check(producer.ProduceSync(t.Context(), kgo.StringRecord("during the cut")).FirstErr())
	faultline("POST", "/heal")

	if verdict := faultline("GET", "/verdict"); verdict["status"] == "fail" || verdict["lost_records"] != 0.0 {
		t.Fatal(verdict["headline"])
	}
}
