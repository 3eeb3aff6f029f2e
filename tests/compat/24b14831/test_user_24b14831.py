"""A user's tests for the Python fixture of 24b14831."""

import pytest
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic
from faultline_kafka import Cluster, FaultlineError

PAUSE = {"fault": "pause", "process": "broker1"}


@pytest.fixture(scope="module")
def kafka():
    with Cluster("run", "one-broker", topics=["orders:1"]) as cluster:
        yield cluster


@pytest.mark.parametrize("offset", [0, 1])
def test_a_shared_cluster_keeps_the_records_of_a_test_but_not_its_faults(kafka, offset):
    assert not kafka.request("GET", "/status")["faults"]
    offsets = []
    producer = Producer({"bootstrap.servers": kafka.bootstrap_servers})
    producer.produce("orders", "order", on_delivery=lambda _, record: offsets.append(record.offset()))
    producer.flush(30)
    assert offsets == [offset]
    kafka.inject(PAUSE)


def test_a_built_in_scenario_lists_no_topic_and_a_client_creates_topic_0(faultline):
    admin = AdminClient({"bootstrap.servers": faultline.bootstrap_servers})
    assert not [name for name in admin.list_topics(timeout=30).topics if not name.startswith("__")]
    admin.create_topics([NewTopic("topic-0", 2, 3)])["topic-0"].result(30)
    faultline.await_recovery()
    assert list(faultline.request("GET", "/status")["leaders"]) == ["topic-0-0", "topic-0-1"]


@pytest.mark.faultline(topics=["topic-0:1"])
def test_a_test_without_faults_needs_no_client(faultline):
    assert list(faultline.request("GET", "/status")["leaders"]) == ["topic-0-0"]


def test_another_framework_only_finishes_its_tests(tmp_path):
    with Cluster("run", "one-broker", directory=tmp_path) as cluster:
        cluster.inject(PAUSE)
        with pytest.raises(FaultlineError, match="no client connected"):
            cluster.finish_test("first")
        assert not cluster.request("GET", "/status")["faults"]
        assert cluster.finish_test("second").startswith("PASS")
    assert not cluster.is_running()
