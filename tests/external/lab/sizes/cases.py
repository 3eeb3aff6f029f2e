"""The cases. Sizes are in bytes, and rates in bytes per second."""

from dataclasses import dataclass
from typing import Literal

MB = 1_000_000
LEADER = 1
# The broker that recovers or catches up.
SUBJECT = 2
FOLLOWER = 3


@dataclass(frozen=True)
class Case:
    """A topic, and an action of the subject: it recovers after SIGKILL, gets new replicas, or returns from a stop."""

    name: str
    action: Literal["recover", "move", "return"]
    partitions: int
    partition_bytes: int
    threads: int = 1
    segment_bytes: int = 1 << 30
    # Each record is a batch of its own.
    record_bytes: int = 100_000
    throttle: int = 0
    load: int = 0
    has_follower: bool = False

    @property
    def total_bytes(self) -> int:
        return self.partitions * self.partition_bytes

    @property
    def replicas(self) -> list[int]:
        """The replicas with which each partition is created."""
        if self.action == "recover":
            return [SUBJECT]
        in_sync = [LEADER, FOLLOWER] if self.has_follower else [LEADER]
        return [*in_sync, SUBJECT] if self.action == "return" else in_sync


# The pilots measure this machine's `start.recovery_rate` and `start.copy_rate`, and are not scored.
RECOVERY_PILOT = Case("pilot-recovery", "recover", 2, 750 * MB)
COPY_PILOT = Case("pilot-copy", "move", 2, 750 * MB)

CASES = [
    Case("recover-1-thread", "recover", 10, 350 * MB),
    Case("recover-4-threads", "recover", 6, 700 * MB, threads=4),
    Case(
        "recover-small-batches", "recover", 16, 180 * MB, threads=2, record_bytes=16_000
    ),
    Case("recover-rolled-segments", "recover", 5, 750 * MB, segment_bytes=500 * MB),
    Case("move", "move", 8, 450 * MB),
    Case("return-load", "return", 4, 600 * MB, load=15 * MB),
    Case("move-throttle", "move", 3, 700 * MB, throttle=70 * MB),
    Case("move-throttle-load", "move", 3, 400 * MB, throttle=40 * MB, load=10 * MB),
    Case(
        "move-throttle-below-load", "move", 2, 500 * MB, throttle=12 * MB, load=16 * MB
    ),
    Case(
        "move-throttle-shared",
        "move",
        2,
        500 * MB,
        throttle=27 * MB,
        load=15 * MB,
        has_follower=True,
    ),
]
