"""Copies `orders` to `invoices` at least once, for a cluster with one broker and one partition per topic.

It speaks Kafka's protocol itself, so that the tests need no client library.
"""

import os
import signal
import socket
import struct
import threading
import time
from collections.abc import Iterator

RETRIES_FAILED_WRITES = True

# API keys, each with a version that has no tagged fields.
PRODUCE, FETCH, OFFSET_COMMIT, OFFSET_FETCH, FIND_COORDINATOR = (0, 3), (1, 4), (8, 2), (9, 1), (10, 0)
GROUP = "billing"
BACKOFF_S = 0.2
MAX_BYTES = 1 << 20


def string(text: str) -> bytes:
    return struct.pack(">h", len(text)) + text.encode()


def partition(topic: str) -> bytes:
    """Encodes a list of one topic with partition 0, as both requests and responses have it."""
    return struct.pack(">i", 1) + string(topic) + struct.pack(">ii", 1, 0)


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def without_producer(batch: bytes) -> bytes:
    """Returns a record batch at offset 0, and without the id, epoch and sequence of its first producer."""
    checked = batch[21:43] + struct.pack(">qhi", -1, -1, -1) + batch[57:]
    return bytes(8) + batch[8:17] + struct.pack(">I", crc32c(checked)) + checked


class Broker:
    def __init__(self, address: str) -> None:
        host, port = address.split(":")
        self.stream = socket.create_connection((host, int(port))).makefile("rwb")

    def call(self, api: tuple[int, int], body: bytes) -> bytes:
        request = struct.pack(">hhi", *api, 0) + string(GROUP) + body
        self.stream.write(struct.pack(">i", len(request)) + request)
        self.stream.flush()
        (length,) = struct.unpack(">i", self.stream.read(4))
        return self.stream.read(length)

    def call_partition(self, api: tuple[int, int], head: bytes, topic: str, fields: bytes = b"") -> bytes:
        """Sends a request about a partition, and returns the response from that partition's fields on."""
        return self.call(api, head + partition(topic) + fields).split(partition(topic), 1)[1]

    def committed_offset(self) -> int:
        # The first lookup creates the offsets topic, which its coordinator then has to load.
        while True:
            self.call(FIND_COORDINATOR, string(GROUP))
            response = self.call_partition(OFFSET_FETCH, string(GROUP), "orders")
            offset, _metadata, error = struct.unpack(">qhh", response)
            if not error:
                return max(int(offset), 0)
            time.sleep(BACKOFF_S)

    def fetch(self, offset: int) -> Iterator[tuple[bytes, int]]:
        """Yields batches, each with the offset after it."""
        head = struct.pack(">iiiib", -1, 500, 1, MAX_BYTES, 0)
        response = self.call_partition(FETCH, head, "orders", struct.pack(">qi", offset, MAX_BYTES))
        assert response[:2] == bytes(2), "the fetch failed"
        batches = response[26:]
        while batches:
            base_offset, length, last_delta = struct.unpack_from(">qi11xi", batches)
            yield batches[: 12 + length], base_offset + last_delta + 1
            batches = batches[12 + length :]

    def produce(self, batch: bytes) -> bool:
        """Writes with acks=all, and returns whether that succeeded."""
        head = struct.pack(">hhi", -1, -1, 30_000)
        return self.call_partition(PRODUCE, head, "invoices", struct.pack(">i", len(batch)) + batch)[:2] == bytes(2)

    def commit(self, offset: int) -> None:
        head = string(GROUP) + struct.pack(">ihq", -1, 0, -1)
        error = self.call_partition(OFFSET_COMMIT, head, "orders", struct.pack(">qh", offset, 0))
        assert error == bytes(2), "the commit failed"


def main() -> None:
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    broker = Broker(os.environ["KAFKA_BOOTSTRAP_SERVERS"])
    offset = broker.committed_offset()
    while not stopping.is_set():
        for batch, next_offset in broker.fetch(offset):
            while not broker.produce(without_producer(batch)) and RETRIES_FAILED_WRITES:
                time.sleep(BACKOFF_S)
            offset = next_offset
            broker.commit(offset)


if __name__ == "__main__":
    main()
