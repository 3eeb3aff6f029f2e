#!/usr/bin/env python3
"""Measure how soon a failing `sim run` on three brokers prints its verdict and its fix, and whether it shows progress.

Each question has the files of three brokers and three controllers in three zones, of a producer and a consumer, and a
listing of topics with one weakness. The program runs on a pseudo-terminal, since it shows progress only on a terminal.
"""

import argparse
import errno
import os
import pty
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

BROKERS = (1, 2, 3)
PARTITIONS = 6
OFFSETS_PARTITIONS = 50
VOTERS = ",".join(f"10{it}@controller{it}:9093" for it in BROKERS)
BOOTSTRAP = "bootstrap.servers=" + ",".join(f"kafka{it}:9092" for it in BROKERS)
ESCAPE = re.compile(rb"\x1b\[[0-9;?]*[A-Za-z]")
# A progress bar leaves only a carriage return before the next line.
VERDICT = re.compile(rb"(^|[\r\n])(FAIL|UNSAFE) ")
FIX = re.compile(rb"  Fix {2,}\S")
PROGRESS = re.compile(rb"in reruns \(\d+")


class Question(NamedTuple):
    """A command that fails, and the weakness of its files."""

    name: str
    faults: list[str]
    gate: str
    topic: str = "min.insync.replicas=2"
    replicas: int = 3
    offsets_replicas: int = 3
    producer: str = "acks=all"
    consumer: str = ""


QUESTIONS = (
    Question("min ISR 3, a broker killed", ["kill broker1"], "--max-outage=30s", topic="min.insync.replicas=3"),
    Question("two replicas, a zone lost", ["host-crash az1 forever"], "--max-outage=60s", replicas=2),
    Question("acks=1, a zone isolated", ["isolate az1"], "--max-lost=0", producer="acks=1"),
    Question(
        "unclean elections, two brokers down",
        ["stop broker2 at 10s for 40s", "kill broker1 at 40s for 2m"],
        "--max-lost=0",
        topic="min.insync.replicas=1,unclean.leader.election.enable=true",
        replicas=2,
    ),
    Question(
        "a short delivery timeout, a broker killed",
        ["kill broker1"],
        "--deny=failed-sends",
        producer="acks=all\nrequest.timeout.ms=3000\ndelivery.timeout.ms=5000",
    ),
    Question(
        "offsets with one replica, their broker killed",
        ["kill coordinator-of billing for 5m"],
        "--max-read-outage=60s",
        offsets_replicas=1,
    ),
    Question(
        "a long session, a consumer killed",
        ["kill consumer-az1-1 forever"],
        "--max-read-outage=60s",
        consumer="group.instance.id=billing-0\nsession.timeout.ms=120000",
    ),
    Question("default timeouts, a link cut", ["cut broker1 broker2"], "--max-outage=25s"),
)


def listing(topic: str, partitions: int, factor: int, configs: str) -> str:
    """Returns a topic as `kafka-topics.sh --describe` prints it."""
    text = f"Topic: {topic}\tPartitionCount: {partitions}\tReplicationFactor: {factor}\tConfigs: {configs}\n"
    for number in range(partitions):
        replicas = [str(BROKERS[(number + step) % len(BROKERS)]) for step in range(factor)]
        ids = ",".join(replicas)
        text += f"\tTopic: {topic}\tPartition: {number}\tLeader: {replicas[0]}\tReplicas: {ids}\tIsr: {ids}\n"
    return text


def files(question: Question) -> dict[str, str]:
    offsets = f"cleanup.policy=compact,min.insync.replicas={min(question.offsets_replicas, 2)}"
    texts = {
        "producer.properties": f"{BOOTSTRAP}\n{question.producer}\n",
        "consumer.properties": f"{BOOTSTRAP}\ngroup.id=billing\n{question.consumer}\n",
        "topics.txt": listing("orders", PARTITIONS, question.replicas, question.topic)
        + listing("__consumer_offsets", OFFSETS_PARTITIONS, question.offsets_replicas, offsets),
    }
    for it in BROKERS:
        shared = f"broker.rack=az{it}\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.voters={VOTERS}\n"
        texts[f"broker-{it}.properties"] = (
            f"process.roles=broker\nnode.id={it}\nlisteners=PLAINTEXT://kafka{it}:9092\n{shared}"
        )
        texts[f"controller-{it}.properties"] = (
            f"process.roles=controller\nnode.id=10{it}\nlisteners=CONTROLLER://controller{it}:9093\n{shared}"
        )
    return texts


def chunks(terminal: int) -> Iterator[bytes]:
    """Yields the output of a pseudo-terminal until its other end is closed, which Linux reports as an error."""
    try:
        while chunk := os.read(terminal, 65536):
            yield chunk
    except OSError as error:
        if error.errno != errno.EIO:
            raise


def watch(command: list[str], directory: str) -> list[tuple[float, bytes]]:
    """Runs a failing command on a terminal. Returns the time of each write, with all the text up to it."""
    ours, its = pty.openpty()
    environment = {name: value for name, value in os.environ.items() if name != "FAULTLINE_FIX_RERUNS"}
    environment["TERM"] = "xterm"
    screens, output = [], b""
    began = time.monotonic()
    with subprocess.Popen(command, cwd=directory, env=environment, stdin=its, stdout=its, stderr=its) as process:
        os.close(its)
        for chunk in chunks(ours):
            output += chunk
            screens.append((time.monotonic() - began, ESCAPE.sub(b"", output)))
    os.close(ours)
    if process.returncode != 1:
        sys.exit(f"unexpected exit status {process.returncode}:\n{output.decode()}")
    return screens


def measure(sim: Path, question: Question) -> str:
    with tempfile.TemporaryDirectory() as directory:
        texts = files(question)
        for name, text in texts.items():
            Path(directory, name).write_text(text)
        faults = [f"--fault={fault}" for fault in question.faults]
        screens = watch(
            [str(sim), "run", "--kafka-version=3.9.1", *faults, question.gate, "--cluster", *texts], directory
        )

    def first(pattern: re.Pattern[bytes]) -> float | None:
        return next((seconds for seconds, text in screens if pattern.search(text)), None)

    verdict, fix = first(VERDICT), first(FIX)
    if verdict is None or fix is None:
        sys.exit(f"{question.name}: no verdict or no fix:\n{screens[-1][1].decode()}")
    writes = [0.0, *(seconds for seconds, _ in screens if seconds <= fix)]
    silence = max(later - earlier for earlier, later in pairwise(writes))
    progress = "no" if first(PROGRESS) is None else "yes"
    return f"| {question.name} | {verdict:.1f} s | {fix:.1f} s | {progress} | {silence:.1f} s |"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sim", type=Path, help="a release build of the program")
    sim = parser.parse_args().sim.resolve()
    print("| question | verdict | fix | progress | longest silence |\n|---|---|---|---|---|")
    for question in QUESTIONS:
        print(measure(sim, question), flush=True)


if __name__ == "__main__":
    main()
