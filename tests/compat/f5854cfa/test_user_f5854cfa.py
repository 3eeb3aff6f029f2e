"""A user's tests for the Python fixture of f5854cfa."""

import warnings

import pytest
from confluent_kafka import Producer
from faultline_kafka import Cluster, FaultlineError


def write(cluster, topic, partition):
    errors = []
    producer = Producer({"bootstrap.servers": cluster.bootstrap_servers, "message.timeout.ms": 30_000})
    producer.produce(topic, "order", partition=partition, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    assert errors == [None]


@pytest.fixture(scope="module")
def without_broker1():
    cluster = Cluster("without broker1", topics=["orders"])
    with cluster.kill("broker1"):
        cluster.await_recovery()
        yield cluster
    cluster.finish()


@pytest.mark.parametrize("partition", [0, 1])
def test_a_fault_lasts_until_the_end_of_its_block(without_broker1, partition):
    write(without_broker1, "orders", partition)
    assert without_broker1.request("GET", "/status")["faults"]


def test_a_client_writes_to_the_last_partition_of_a_built_in_topic(faultline):
    write(faultline, "topic-0", 5)


def test_a_fault_names_a_built_in_topic(faultline):
    write(faultline, "topic-0", 0)
    with faultline.kill("leader-of topic-1-5"):
        assert "topic-1-5" in faultline.request("GET", "/status")["leaders"]


def test_a_client_that_never_connects_is_noticed():
    cluster = Cluster("no client")
    # This release raises an error, and later ones warn.
    with warnings.catch_warnings(), pytest.raises((FaultlineError, UserWarning), match="o client connected"):
        warnings.simplefilter("error")
        cluster.finish()
