import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Run with: sim serve --no-faults -- mvn test */
class WanCutTest {
  @Test
  void noAcknowledgedOrderIsLostInAWanCut() throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "acks", "all");
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "before the cut")).get();
      faultline("POST", "/cut?site=frankfurt");
      producer.send(new ProducerRecord<>("orders", "during the cut")).get();
      faultline("POST", "/heal");
    }

    JsonNode verdict = faultline("GET", "/verdict");
    assertNotEquals("fail", verdict.get("status").asText(), verdict.get("headline").asText());
    assertEquals(0, verdict.get("lost_records").asInt(), verdict.get("headline").asText());
  }

  static JsonNode faultline(String method, String path) throws Exception {
    var request = (HttpURLConnection) URI.create(System.getenv("FAULTLINE_API") + path).toURL().openConnection();
    request.setRequestMethod(method);
    return new ObjectMapper().readTree(request.getInputStream());
  }
}
