"""Check what a user of whole Kafka relies on. The arguments name the checks; the default is all of them."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from common import JARS, LIGHT, RELEASES, SIM, SMALL, expect, patch, results

APPLICATIONS = ("fuzz", "three-zones", "--profile=applications", "--duration=60s", "--kafka-jars=4.1.2")
KILL = ("--fault=kill broker1 for 10s", *LIGHT)
LOGS = "--kafka-logs=logs"
RELEASE = RELEASES / "kafka-3.9.1"


def split_brain(work: Path) -> None:
    """The README's shrunk split brain is reproduced with real ZooKeeper, and replays exactly with a logger at TRACE."""
    expect(work, 1, "Two controllers", "--seed=2", "--deny=split-brain", "--record=split.flt")
    expect(work, 0, "faults", "shrink", "split.flt")
    output = expect(work, 1, "Whole Kafka 3.9.1", "replay", "split.min.flt", JARS)
    assert output.startswith("reproduced"), output

    trace = (LOGS, "--kafka-log-level=TRACE")
    expect(work, 1, "Two controllers were active", "replay", "split.min.hosted.flt", JARS, *trace)
    assert " TRACE [" in (work / "logs" / "broker1.log").read_text()
    assert "org.apache.zookeeper.server.quorum" in (work / "logs" / "zk1.log").read_text()


def loss(work: Path) -> None:
    """Records that only an isolated leader has acknowledged are lost, and none with `acks=all`."""
    run = ("run", "acks-1-loss", *LIGHT, "--max-lost=0", JARS)
    expect(work, 1, "--max-lost 0", *run)
    expect(work, 0, "Nothing was lost", *run, "--set=acks=all")

    # The storage was formatted less than 30 s ago, and the tool has not flushed `bootstrap.checkpoint`.
    blackout = "--fault=host-crash controllers unsynced=lose at 0s for 5s"
    expect(work, 0, "Nothing was lost", "run", "three-zones", *LIGHT, blackout, "--deny=not-recovered", JARS)


def single_voter(work: Path) -> None:
    """The only voter of a quorum answers before its fsync, which is no violation while it keeps its power."""
    node = "node.id={}\nprocess.roles={}\ncontroller.quorum.voters=9@kafka9:9093\ndefault.replication.factor=2\n"
    for number, role in ((1, "broker"), (2, "broker"), (9, "controller")):
        (work / f"{number}.properties").write_text(node.format(number, role))
    faults = ("--fault=slow-disk host-of controller 200ms for 60s", "--fault=kill broker1 at 5s for 15s")
    run = ("run", "--cluster=*.properties", *LIGHT, "--kafka-jars=4.1.2")
    expect(work, 0, "Nothing was lost", *run, *faults)

    # This schedule has a combined node, whose broker learns of a commit without any message.
    expect(work, 0, "No invariant was violated", *APPLICATIONS, "--seeds=1002..1003")


def fenced_member(work: Path) -> None:
    """A transformer whose KIP-848 member was fenced joins again before it returns to the committed offsets."""
    expect(work, 0, "No invariant was violated", *APPLICATIONS, "--seeds=1020..1021")


def own_name(work: Path) -> None:
    """A starting broker whose own name resolves to a peer is not taken to serve that peer's metadata."""
    dns = "--fault=dns kafka1 name=kafka1 answer=kafka3 at 1s for 20s"
    expect(work, 0, "Nothing was lost", "run", SMALL, dns, "--fault=host-crash kafka1 unsynced=lose at 5s for 1s", JARS)


def full_disk(work: Path) -> None:
    """Controllers of Kafka 4 that restart on full disks discard their metadata logs, and those of 3.9 keep them."""
    run = ("run", SMALL, "--fault=fail-disk brokers errno=ENOSPC at 5s for 20s")
    expect(work, 1, "K-LEADER-COMPLETE", *run, "--kafka-jars=4.4.0")
    expect(work, 0, "Nothing was lost", *run, JARS)


def causes(work: Path) -> None:
    """Causes that the clients and the faults show are named, and a property that Kafka rejects is the user's error."""
    node = "node.id=1\nprocess.roles=broker,controller\ncontroller.quorum.voters=1@kafka:9093\n"
    (work / "server.properties").write_text(node + "log.message.timestamp.after.max.ms=60000\n")
    run = ("run", "--cluster=server.properties", *LIGHT, JARS)
    expect(work, 0, "INVALID_TIMESTAMP", *run, "--fault=clock-jump app-site 2h for 10s")
    (work / "server.properties").write_text(node + "num.network.threads=-1\n")
    expect(work, 2, "num.network.threads", *run)

    # ZooKeeper mode generates the id 1001 for a broker without one.
    (work / "server.properties").write_text("zookeeper.connect=zookeeper:2181\n")
    expect(work, 0, "a disk error", *run, "--fault=fail-disk broker1001 for 10s", "-v")

    # The followers had these records, so `acks=1` is not to blame.
    blackout = "--fault=host-crash brokers unsynced=lose for 10s"
    output = expect(work, 0, "lost unflushed records", "run", "stretch-cluster", *LIGHT, "--set=acks=1", blackout, JARS)
    assert "acks=1:" not in output, output


def incidents(work: Path) -> None:
    """A dead thread and a halt fail a run with their stacks. A caught mistake is listed, and a failed disk is not."""
    output = expect(work, 0, "Nothing was lost", "run", "--fault=disk-error broker1 for 10s", *LIGHT, JARS, LOGS)
    assert "exits with status 1" in (work / "logs" / "broker1.log").read_text()
    assert "Errors" not in output, output

    fetcher, apis = ("kafka.server.ReplicaFetcherThread", "doWork"), ("kafka.server.KafkaApis", "handleFetchRequest")
    mistake = 'throw new IllegalStateException("planted");'
    for method, code, status, text in (
        (fetcher, mistake, 1, "lost its thread ReplicaFetcherThread"),
        (fetcher, "Runtime.getRuntime().halt(7);", 1, "exited with status 7"),
        (apis, mistake, 0, "logged java.lang.IllegalStateException: planted"),
    ):
        patch(work, "3.9.1", *method, f"if (Math.random() < 0.002) {code}")
        output = expect(work, status, text, "run", *KILL, "--kafka-jars=patched", JARS)
        assert ".".join(method) in output, output


def stalls(work: Path) -> None:
    """A mistake that needs a stalled thread fails only with stalls, and shrinks to its method, shown with its stack."""
    method = ("kafka.server.ReplicaFetcherThread", "doWork")
    place = "new java.util.concurrent.atomic.AtomicInteger().get();"
    late = "if (System.nanoTime() - start > 5000000L) Runtime.getRuntime().halt(7);"
    patch(work, "3.9.1", *method, f"{{ long start = System.nanoTime(); {place} {late} }}")
    jars = ("--kafka-jars=patched", JARS)
    stall = "--fault=stall-threads brokers longest=50ms methods=kafka.server,kafka.cluster at 1s for 10s"

    expect(work, 2, "needs --kafka-jars", "run", SMALL, stall)
    expect(work, 0, "Nothing was lost", "run", SMALL, "--duration=10s", *jars)
    expect(work, 1, "exited with status 7", "run", SMALL, stall, "--record=race.flt", *jars)
    output = expect(work, 0, "threads of broker", "shrink", "race.flt", "--runs=40", *jars)
    assert f" in {'.'.join(method)}" in output, output
    output = expect(work, 1, "The thread ReplicaFetcherThread", "replay", "race.min.flt", *jars)
    assert f"at {'.'.join(method)}(" in output, output


def families(work: Path) -> None:
    """A mistake that is planted in Kafka violates an invariant of its own family."""
    one_by_one = ("--set=enable.idempotence=false", "--set=max.in.flight.requests.per.connection=1")
    lagging = ("--fault=kill broker1 at 2s for 30s", "--fault=kill broker2 at 15s for 30s")
    partition, log = "kafka.cluster.Partition", "org.apache.kafka.storage.internals.log."
    election = ("org.apache.kafka.controller.PartitionChangeBuilder", "isValidNewLeader", "$_ = true;", "contains")
    accumulator = "org.apache.kafka.clients.producer.internals.RecordAccumulator"
    cases = {
        "duplicates": (
            (f"{log}ProducerStateEntry", "findDuplicateBatch", "if ($1 != null) return java.util.Optional.empty();"),
            ("--fault=pause brokers at 5s for 8s", "--set=producer.request.timeout.ms=2000"),
            r"J-DUPLICATE",
        ),
        "order": (
            (accumulator, "drainBatchesForOneNode", "$_ = $0.pollLast();", "pollFirst"),
            ("--fault=pause brokers at 5s for 20s", "--partitions=1", "--set=batch.size=1100", *one_by_one),
            r"J-NONMONOTONIC-SEND",
        ),
        "leaders": (election, (*lagging, "--fault=kill broker3 at 20s for 30s"), r"R-LEADER-"),
        "controllers": (
            ("org.apache.kafka.raft.LeaderState", "maybeUpdateHighWatermark", "$_ = 1;", "size"),
            ("--fault=isolate host-of controller at 5s for 20s",),
            r"K-",
        ),
        "log matching": (
            (partition, "readRecords", "$2 = java.util.Optional.empty();"),
            ("--fault=isolate zone-a at 5s for 20s", "--set=acks=1"),
            r"R-LOG-MATCH",
        ),
        "transactions": (
            (f"{log}UnifiedLog", "fetchLastStableOffsetMetadata", "if (true) return fetchHighWatermarkMetadata();"),
            ("--set=transactions=true", "--set=isolation.level=read_committed", "--fault=kill broker1 for 5s"),
            r"T-|J-G1A",
        ),
    }
    for family, (mistake, words, invariant) in cases.items():
        patch(work, "4.4.0", *mistake)
        run = ("run", "three-zones", *LIGHT, "--duration=50s", *words, "--kafka-jars=patched", "--kafka-jars=4.4.0")
        headline = expect(work, 1, "FAIL", *run).splitlines()[0]
        assert re.search(rf"\(({invariant})", headline), f"{family}: {headline}"
        # The records that `acks=1` lost earlier did not fail that run.
        assert family != "log matching" or "DATA LOSS" not in headline, headline


def known_bug(work: Path) -> None:
    """`forgotten-isr-expansion` loses records, `explain` shows Kafka's log, and the patch of the guide prevents it."""
    words = ("forgotten-isr-expansion", "--seed=1", "--kafka-jars=4.4.0")
    output = expect(work, 1, "acknowledged records lost", "explain", *words)
    assert "Skipped the become-leader state change for topic-0-0" in output, output

    fix = "if ($1.partitionEpoch == getPartitionEpoch() && partitionState().isInflight()) return false;"
    patch(work, "4.4.0", "kafka.cluster.Partition", "makeLeader", fix)
    expect(work, 0, "Nothing was lost", "run", "--kafka-jars=patched", *words)


def audit(work: Path) -> None:
    """An audit confirms a missed goal and its fix, and misses a goal that only Kafka's own code misses."""
    words = ("audit", "three-zones", "--goal-only", "--survive=broker-killed", "--seeds=1", "--check")
    output = expect(work, 1, "Kafka 3.9.1 confirms the result", *words, "--set=min.insync.replicas=3", JARS)
    assert "The fix is confirmed on Kafka 3.9.1" in output, output

    patch(work, "3.9.1", "kafka.cluster.Partition", "effectiveMinIsr", "if ($1 != null) return 3;")
    expect(work, 1, "Worse than on the models", *words, "--kafka-jars=patched", JARS)


def mirror(work: Path) -> None:
    """A cut of the WAN shows as the lag of a real MirrorMaker."""
    run = ("run", "mirror-wan-cut", *LIGHT, "--max-mirror-lag=30s", JARS)
    expect(work, 1, "--max-mirror-lag 30s", *run)
    expect(work, 0, "PASS", *run, "--fault=kill active.broker1 for 1s")


def releases(work: Path) -> None:
    """The oldest and the newest release survive the loss of a broker."""
    for scenario, release in (("stretch-cluster", "2.8.2"), ("three-zones", "4.4.0")):
        expect(work, 0, f"Whole Kafka {release}", "run", scenario, *KILL, "--max-lost=0", f"--kafka-jars={release}")


def bad_jars(work: Path) -> None:
    """Jars that are missing or damaged give an error."""
    expect(work, 2, "--offline", "run", "--kafka-jars=3.5.0", "--offline")
    expect(work, 0, "PASS", "run", *KILL, JARS)
    shutil.copytree(RELEASE, work / "libs")
    raft = work / "libs/kafka-raft-3.9.1.jar"
    raft.write_bytes(raft.read_bytes()[:100_000])
    expect(work, 2, raft.name, "run", "--kafka-jars=libs")
    raft.unlink()
    expect(work, 2, "kafka-raft", "run", "--kafka-jars=libs")


def wait_for(what: str, condition: Callable[[], object]) -> None:
    """Wait for a condition, for at most five minutes."""
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.1)


def jvm_of(parent: int) -> int | None:
    """Return the child that runs the simulation, once it has started a server."""
    for children in Path(f"/proc/{parent}/task").glob("*/children"):
        for child in children.read_text().split():
            if Path(f"/proc/{child}/cwd/disk/broker1").exists():
                return int(child)
    return None


def interrupt(work: Path, number: int, *, hits_jvm: bool) -> tuple[int, str, str]:
    """Signal a run or its JVM, and wait until the JVM and its files are gone. Return the run's status and output."""
    environment = os.environ | {"FAULTLINE_JVM_TIMEOUT": "20"}
    pipe = subprocess.PIPE
    with subprocess.Popen(
        [SIM, "run", *KILL, JARS], cwd=work, env=environment, stdout=pipe, stderr=pipe, text=True
    ) as run:
        wait_for("the JVM", lambda: run.poll() is not None or jvm_of(run.pid))
        jvm = jvm_of(run.pid)
        assert jvm, run.communicate()
        files = Path(f"/proc/{jvm}/cwd").resolve()
        os.kill(jvm if hits_jvm else run.pid, number)
        output, errors = run.communicate(timeout=120)
    wait_for("the clean-up", lambda: not files.exists() and not Path(f"/proc/{jvm}/cwd").exists())
    return run.returncode, output, errors


def signals(work: Path) -> None:
    """A JVM that dies or hangs gives no verdict, and nothing outlives a killed `sim`."""
    for number, message in ((signal.SIGKILL, "the JVM died"), (signal.SIGSTOP, "the JVM hung")):
        status, output, errors = interrupt(work, number, hits_jvm=True)
        assert (status, output) == (3, ""), (status, output)
        assert message in errors, errors
    interrupt(work, signal.SIGKILL, hits_jvm=False)


def verifiers(work: Path) -> None:
    """All verifiers pass under a fault, and a client that calls back twice breaks a guarantee."""
    run = ("run", SMALL, "--fault=kill broker1 at 5s for 10s", "--duration=25s")
    every = "--set=kafka_verifiers=producer,consumer,group,transactions,admin,share-group,streams"
    expect(work, 0, "Nothing was lost", *run, every, "--kafka-jars=4.4.0")

    method = ("org.apache.kafka.clients.producer.internals.ProducerBatch", "completeFutureAndFireCallbacks")
    twice = 'if (topicPartition.topic().startsWith("verifier")) $proceed($$); $proceed($$);'
    patch(work, "3.9.1", *method, twice, "onCompletion")
    expect(work, 1, "was called twice", *run, "--set=kafka_verifiers=producer", "--kafka-jars=patched", JARS)


def baseline(work: Path) -> None:
    """An empty patch passes alike in one process, in shards and in a pod. A patch that halts a broker fails."""
    fuzz = ("fuzz", SMALL, "--duration=15s", "--seeds=6..10")
    jars = ("--kafka-jars=patched", JARS)
    patch(work, "3.9.1", "kafka.cluster.Partition", "makeLeader", "{}")
    expect(work, 0, "nothing is worse than on the baseline", *fuzz, *jars, "--out=whole")
    for shard in (1, 2):
        expect(work, 0, "nothing is worse", *fuzz, *jars, f"--shard={shard}/2", f"--out=shard{shard}")
    merge = ("merge", "shard1", "shard2", "--out=merged", *jars)
    expect(work, 2, "the baseline of the shards", *merge, "--baseline=none")
    expect(work, 0, "nothing is worse", *merge)
    one, two = ({seed: it["fingerprint"] for seed, it in results(work / name).items()} for name in ("whole", "merged"))
    assert one == two, (one, two)

    printed = expect(work, 0, "emptyDir", *fuzz, *jars, "--kubernetes", "--image=sim", "--shards=2", "--print-job")
    config_map, job = json.JSONDecoder().raw_decode(printed)[0]["items"]
    (work / "task.json").write_text(config_map["data"]["task.json"])
    arguments = job["spec"]["template"]["spec"]["containers"][0]["args"]
    pod = ("kubernetes-pod", "task.json", *(word.replace("$(JOB_COMPLETION_INDEX)", "0") for word in arguments))
    expect(work, 0, "2 of 2 seeds", *pod)

    patch(work, "3.9.1", "kafka.cluster.Partition", "makeFollower", "if (isLeader()) Runtime.getRuntime().halt(7);")
    expect(work, 2, "did not run on these jars", *pod)
    expect(work, 1, "and 0 on the baseline", *fuzz, *jars)


def slowdown(work: Path) -> None:
    """The delayed controlled shutdown of KAFKA-14292 is a slowdown."""
    method = ("org.apache.kafka.controller.BrokerHeartbeatManager", "maybeUpdateControlledShutdownOffset")
    forget = """{
        Object state = brokers.get(Integer.valueOf($1));
        java.lang.reflect.Field offset = state.getClass().getDeclaredField("controlledShutdownOffset");
        offset.setAccessible(true);
        offset.setLong(state, -1L);
    }"""
    patch(work, "3.9.1", *method, forget)
    # The mistake matters only while the metadata log grows, and other brokers lag behind it.
    slow = SMALL.read_text().replace("delay: 5ms, jitter: 2ms", "delay: 200ms, jitter: 50ms")
    slow = slow.replace("idle.interval.ms: 5000", "idle.interval.ms: 500").replace("warm_up: 10s", "warm_up: 30s")
    (work / "roll.yaml").write_text(f"{slow}schedule:\n  steps: [{{at: 5s, step: rolling-restart}}]\n")
    fuzz = ("fuzz", "roll.yaml", "--keep-schedule", "--duration=40s", "--seeds=0..32")
    expect(work, 1, "controlled shutdown: slower", *fuzz, "--kafka-jars=patched", JARS)


def upgrade(work: Path) -> None:
    """A cluster with older clients is upgraded and rolled back, and another is migrated to KRaft."""
    steps = '[{at: 0s, step: rolling-upgrade, version: "4.4.0"}, {at: 60s, step: rolling-upgrade, version: "3.9.1"}]'
    (work / "upgrade.yaml").write_text(f"{SMALL.read_text()}schedule:\n  steps: {steps}\n")
    run = ("run", "upgrade.yaml", "--duration=120s", "--set=kafka_client_release=2.8.2")
    expect(work, 0, "Nothing was lost", *run, JARS, LOGS)
    versions = re.findall(r"Kafka version: (\S+)", (work / "logs/broker1.log").read_text())
    assert versions[0] == versions[-1] == "3.9.1", versions
    assert "4.4.0" in versions, versions
    assert "Kafka version: 2.8.2" in (work / "logs/producer-site-1.log").read_text()

    campaign = ("fuzz", SMALL, "--seeds=0..4", "--duration=10s", JARS, "--kafka-jars=4.4.0")
    expect(work, 0, "The upgrade was", *campaign)

    expect(work, 0, "Nothing was lost", "run", "zookeeper-to-kraft", *LIGHT, JARS, LOGS)
    assert "Completed migration of metadata" in "".join(log.read_text() for log in work.glob("logs/controller*.log"))


def main() -> None:
    """Run the checks."""
    findings = (split_brain, loss, single_voter, fenced_member, full_disk, causes, incidents, families, known_bug)
    every: tuple[Callable[[Path], None], ...] = (*findings, own_name, stalls, verifiers, baseline, slowdown, upgrade)
    every += (audit, mirror, releases, bad_jars, signals)
    checks = {check.__name__: check for check in every}
    for name in sys.argv[1:] or checks:
        if name not in checks:
            sys.exit(f"there is no check `{name}`; expected {', '.join(checks)}")
        with tempfile.TemporaryDirectory() as work:
            checks[name](Path(work))
        print(f"ok: {checks[name].__doc__}", flush=True)


if __name__ == "__main__":
    main()
