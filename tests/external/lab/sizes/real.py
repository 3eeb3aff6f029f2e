"""Measures the disk, and the cases on real brokers."""

import os
import signal
import time
from pathlib import Path
from statistics import mean
from typing import Any

from cases import LEADER, MB, SUBJECT, Case
from cluster import Cluster, evict, wait_for

# The span of a throttle's samples (`replication.quota.window.num`). A throttled copy's rate oscillates with it.
QUOTA_SECONDS = 11
MAX_COPY_SECONDS = 150
STARTED = "Kafka Server started"


def disk_rates(directory: Path) -> dict[str, int]:
    """Writes and flushes 1 GB, and reads it back from the disk."""
    path = directory / "probe"
    block, blocks = os.urandom(MB), 1000
    start = time.monotonic()
    with path.open("wb") as output:
        output.writelines([block] * blocks)
    evict(path)

    written = time.monotonic()
    with path.open("rb") as file:
        for _ in range(blocks):
            file.read(MB)
    read = time.monotonic()
    path.unlink()
    return {
        "disk_write": round(blocks * MB / (written - start)),
        "disk_read": round(blocks * MB / (read - written)),
    }


def measure(cluster: Cluster, case: Case) -> dict[str, Any]:
    """Runs the case. In the result, `seconds` is None if the subject never catches up."""
    prepare(cluster, case)
    result = (
        recover(cluster, case) if case.action == "recover" else catch_up(cluster, case)
    )
    result["load_average"] = round(os.getloadavg()[0], 1)
    cluster.ask("delete")
    return result


def prepare(cluster: Cluster, case: Case) -> None:
    for broker in {LEADER, SUBJECT, *case.replicas} - cluster.running.keys():
        cluster.start(broker)
    for broker in cluster.running:
        cluster.await_log(broker, STARTED)

    start = time.monotonic()
    cluster.ask(
        "create",
        case.name,
        case.partitions,
        ",".join(map(str, case.replicas)),
        case.segment_bytes,
    )
    wait_for(
        "the logs",
        lambda: all(
            len(cluster.segments(it, case.name)) == case.partitions
            for it in case.replicas
        ),
    )
    # A log exists shortly before its leader accepts writes.
    time.sleep(1)
    if case.action == "return":
        cluster.stop(SUBJECT, signal.SIGTERM)

    cluster.ask("write", case.total_bytes // case.record_bytes, case.record_bytes, 0)
    cluster.ask("await-writer")
    for broker in case.replicas:
        for segment in cluster.segments(broker, case.name):
            evict(segment)

    if case.throttle:
        # The previous case's traffic must not count against this throttle.
        time.sleep(max(0, start + QUOTA_SECONDS - time.monotonic()))
        set_throttle(cluster, case)
    # Lets the brokers apply the throttle and checkpoint their recovery points.
    time.sleep(2.5)


def set_throttle(cluster: Cluster, case: Case) -> None:
    """Sets the properties that `kafka-reassign-partitions --throttle` sets."""
    for side, brokers in (("leader", case.replicas), ("follower", [SUBJECT])):
        replicas = ",".join(
            f"{partition}:{broker}"
            for partition in range(case.partitions)
            for broker in brokers
        )
        cluster.ask(
            "set",
            "TOPIC",
            case.name,
            f"{side}.replication.throttled.replicas",
            replicas,
        )
        for broker in [*case.replicas, SUBJECT]:
            cluster.ask(
                "set",
                "BROKER",
                broker,
                f"{side}.replication.throttled.rate",
                case.throttle,
            )


def recover(cluster: Cluster, case: Case) -> dict[str, Any]:
    cluster.stop(SUBJECT, signal.SIGKILL)
    start = time.monotonic()
    cluster.start(SUBJECT, case.threads)
    cluster.await_log(SUBJECT, STARTED)
    return {
        "seconds": int(cluster.await_log(SUBJECT, r"Loaded \d+ logs in (\d+) ?ms")[0])
        / 1000,
        "restart_seconds": round(time.monotonic() - start, 1),
        "segments": len(
            cluster.await_log(
                SUBJECT, f"partition={case.name}.*Recovering unflushed segment"
            )
        ),
    }


def catch_up(cluster: Cluster, case: Case) -> dict[str, Any]:
    start = time.monotonic()
    if case.load:
        per_second = case.load // case.record_bytes
        cluster.ask(
            "write",
            2 * MAX_COPY_SECONDS * per_second,
            case.record_bytes,
            10**9 // per_second,
        )
    if case.action == "move":
        cluster.ask("move", ",".join(map(str, [*case.replicas, SUBJECT])))
    else:
        cluster.start(SUBJECT)

    wait_for("the first fetch", lambda: cluster.size(SUBJECT, case.name))
    result = watch_lag(cluster, case)
    if case.load:
        cluster.ask("stop-writer")
        result["write_rate"] = round(
            cluster.ask("await-writer") * case.record_bytes / (time.monotonic() - start)
        )
    return result


def watch_lag(cluster: Cluster, case: Case) -> dict[str, Any]:
    """Samples the lag each second, until the subject is in every ISR or is clearly falling behind."""
    start = time.monotonic()
    lags: list[int] = []
    while (elapsed := time.monotonic() - start) < MAX_COPY_SECONDS:
        if cluster.ask("in-sync", SUBJECT) == case.partitions:
            return {"seconds": round(time.monotonic() - start, 1), "lag_mb": lags}
        if elapsed >= len(lags):
            lags.append(
                (cluster.size(LEADER, case.name) - cluster.size(SUBJECT, case.name))
                // MB
            )
        if is_falling_behind(lags):
            return {"seconds": None, "lag_mb": lags}
        time.sleep(0.2)
    raise TimeoutError(
        f"{case.name} neither caught up nor fell behind; its lag in MB was {lags}"
    )


def is_falling_behind(lags: list[int]) -> bool:
    """Compares the last two quota windows with the two before. The first is skipped, since it allows a burst."""
    span = 2 * QUOTA_SECONDS
    return len(lags) >= QUOTA_SECONDS + 2 * span and mean(lags[-span:]) > mean(
        lags[-2 * span : -span]
    )
