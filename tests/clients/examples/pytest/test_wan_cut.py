"""Run with: sim serve --no-faults -- pytest"""

import json
import os
from typing import Any
from urllib.request import Request, urlopen

from confluent_kafka import Producer


def faultline(method: str, path: str) -> Any:
    with urlopen(Request(os.environ["FAULTLINE_API"] + path, method=method)) as response:
        return json.load(response)


def write(producer: Producer, order: str) -> None:
    errors = []
    producer.produce("orders", order, on_delivery=lambda error, _: errors.append(error))
    producer.flush(timeout=120)
    assert errors == [None]


def test_no_acknowledged_order_is_lost_in_a_wan_cut() -> None:
    # With the defaults, librdkafka waits up to 60 s for each unreachable broker that it tries.
    timeouts = {"socket.timeout.ms": 5000, "socket.connection.setup.timeout.ms": 5000}
    producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "acks": "all", **timeouts})

    write(producer, "before the cut")
    faultline("POST", "/cut?site=frankfurt")
    write(producer, "during the cut")
    faultline("POST", "/heal")

    verdict = faultline("GET", "/verdict")
    assert verdict["status"] != "fail", verdict["headline"]
    assert verdict["lost_records"] == 0, verdict["headline"]
