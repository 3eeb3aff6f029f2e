"""A user's tests for the Python fixture of 5401bd1a, which speaks fixture protocol 3."""

import pytest
from confluent_kafka import Producer
from faultline_kafka import Cluster, FaultlineWarning

SLOW_DISK = {"fault": "slow-disk", "host": "kafka", "sync": "5ms"}
PAUSE = {"fault": "pause", "process": "broker1"}


def active_faults(cluster):
    return len(cluster.request("GET", "/status")["faults"])


def produce(cluster):
    producer = Producer({"bootstrap.servers": cluster.bootstrap_servers})
    producer.produce("orders", "order")
    assert producer.flush(30) == 0


@pytest.fixture(scope="module")
def slow_kafka():
    with Cluster("run", "one-broker", topics=["orders:1"]) as cluster, cluster.inject(SLOW_DISK):
        yield cluster


@pytest.mark.parametrize("_turn", [0, 1])
def test_a_fault_of_a_shared_fixture_outlives_a_test_and_its_own_faults_do_not(slow_kafka, _turn):
    assert active_faults(slow_kafka) == 1
    produce(slow_kafka)
    slow_kafka.inject(PAUSE)
    assert active_faults(slow_kafka) == 2


def test_another_framework_begins_and_finishes_its_tests(tmp_path):
    with Cluster("run", "one-broker", topics=["orders:1"], directory=tmp_path) as cluster:
        with cluster.inject(SLOW_DISK):
            cluster.begin_test("first")
            produce(cluster)
            cluster.inject(PAUSE)
            assert cluster.finish_test("first").startswith("PASS")
            assert active_faults(cluster) == 1
        assert active_faults(cluster) == 0


def test_a_test_without_a_client_gets_a_warning(tmp_path):
    cluster = Cluster("run", "one-broker", directory=tmp_path)
    with pytest.warns(FaultlineWarning, match="client"):
        cluster.finish()
