"""Turns each record of `orders` into one in `invoices`: service.py VARIANT.

`at-least-once`, `exactly-once` and `two-of-each` (outputs and groups) are correct. Every other variant has one mistake.
"""

import os
import signal
import sys
import threading
import time
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, KafkaError, Message, Producer

VARIANT = sys.argv[1]
IS_TRANSACTIONAL = VARIANT in ("exactly-once", "offsets-outside")
SHORT_TIMEOUT = {"message.timeout.ms": 2000, "enable.idempotence": False}
PRODUCER_MISTAKES: dict[str, dict[str, Any]] = {
    "acks-1": {"acks": 1, "enable.idempotence": False},
    "no-flush": {"linger.ms": 1000},
    "expire": SHORT_TIMEOUT,
    "producer-dies": SHORT_TIMEOUT,
    "resend": SHORT_TIMEOUT,
    "crash": SHORT_TIMEOUT,
    "marks-first": SHORT_TIMEOUT,
}


def is_new(order: Message) -> bool:
    mark = Path(os.environ["FAULTLINE_RUN_DIR"], f"seen-{order.partition()}-{order.offset()}")
    was_marked = mark.exists()
    mark.touch()
    return not was_marked


class Service:
    def __init__(self) -> None:
        servers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
        common: dict[str, Any] = {
            "bootstrap.servers": servers.split(",")[0] if VARIANT == "one-bootstrap" else servers,
            "socket.connection.setup.timeout.ms": 2000,
            "socket.timeout.ms": 5000,
            "reconnect.backoff.max.ms": 1000,
        }
        producing = {**common, "enable.idempotence": True, **PRODUCER_MISTAKES.get(VARIANT, {})}
        if IS_TRANSACTIONAL:
            producing["transactional.id"] = "billing-" + os.environ["FAULTLINE_INSTANCE"]
        self.producer = Producer(producing)
        self.mailer = Producer({**common, **SHORT_TIMEOUT}) if VARIANT == "second-output-expires" else self.producer
        self.consuming = {
            **common,
            "group.id": f"billing-{os.getpid()}" if VARIANT == "random-group" else "billing",
            "session.timeout.ms": 6000,
            "heartbeat.interval.ms": 1000,
            "auto.offset.reset": "latest" if VARIANT == "latest" else "earliest",
            "enable.auto.commit": VARIANT in ("no-flush", "auto-commit"),
        }
        self.consumer = Consumer(self.consuming)
        self.was_slow = False
        self.has_failed = False
        self.stopping = threading.Event()

    def run(self) -> None:
        signal.signal(signal.SIGTERM, lambda *_: self.stopping.set())
        if IS_TRANSACTIONAL:
            self.producer.init_transactions()
        self.consumer.subscribe(["orders"])
        if VARIANT in ("two-of-each", "second-group-stops", "second-group-latest"):
            threading.Thread(target=self.count_orders, daemon=True).start()
        while not self.stopping.is_set():
            orders = [it for it in self.consumer.consume(500, 0.5) if not it.error()]
            began = time.monotonic()
            if orders:
                self.process(orders)
            if time.monotonic() - began > 5:
                self.on_slow_batch()
        self.consumer.close()
        os._exit(0)

    def count_orders(self) -> None:
        reset = "latest" if VARIANT == "second-group-latest" else "earliest"
        own = {"group.id": "statistics", "auto.offset.reset": reset, "enable.auto.commit": True}
        consumer = Consumer({**self.consuming, **own})
        consumer.subscribe(["orders"])
        while not (self.was_slow and VARIANT == "second-group-stops"):
            consumer.poll(0.5)
        consumer.close()

    def process(self, orders: list[Message]) -> None:
        if VARIANT in ("commit-first", "commit-first-to-file"):
            self.consumer.commit(asynchronous=False)
        if IS_TRANSACTIONAL:
            self.producer.begin_transaction()
        if VARIANT == "marks-first":
            orders = [order for order in orders if is_new(order)]
        for order in orders:
            self.send(b"invoice for " + (order.value() or b""))
            if VARIANT in ("two-of-each", "second-output-expires"):
                self.mailer.produce("letters", order.value())
        if VARIANT in ("no-flush", "auto-commit"):
            return
        self.producer.flush()
        self.mailer.flush()
        if self.has_failed and VARIANT in ("crash", "marks-first"):
            sys.exit("cannot write invoices")
        if VARIANT == "exactly-once":
            offsets = self.consumer.position(self.consumer.assignment())
            self.producer.send_offsets_to_transaction(offsets, self.consumer.consumer_group_metadata())
        if IS_TRANSACTIONAL:
            self.producer.commit_transaction()
        if VARIANT not in ("exactly-once", "never-commits", "commit-first", "commit-first-to-file"):
            self.consumer.commit()

    def send(self, invoice: bytes) -> None:
        if VARIANT.endswith("to-file"):
            with Path(os.environ["FAULTLINE_RUN_DIR"], "invoices.txt").open("ab") as file:
                file.write(invoice + b"\n")
        elif not (self.has_failed and VARIANT == "producer-dies"):
            self.producer.produce("invoices", invoice, on_delivery=self.on_delivery)

    def on_delivery(self, error: KafkaError | None, invoice: Message) -> None:
        self.has_failed |= error is not None
        if error and VARIANT == "resend":
            self.send(invoice.value() or b"")

    def on_slow_batch(self) -> None:
        self.was_slow = True
        if VARIANT == "consumer-pauses":
            self.consumer.pause(self.consumer.assignment())
        if VARIANT == "consumer-closes":
            self.consumer.close()
        if VARIANT in ("consumer-closes", "consumer-hangs"):
            self.stopping.wait()
            sys.exit()


if __name__ == "__main__":
    Service().run()
