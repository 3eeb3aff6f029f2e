"""Three brokers on 127.0.0.1, each in its own JVM. The first is also the controller."""

import os
import re
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from cases import FOLLOWER, LEADER, SUBJECT

HOST = "127.0.0.1"
BROKERS = (LEADER, SUBJECT, FOLLOWER)
CLUSTER_ID = "c2l6ZXMtbGFiLWNsdXN0ZQ"


def wait_for(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited 120 s for {what}")
        time.sleep(0.05)


def evict(path: Path) -> None:
    """Flushes the file, and drops it from the page cache."""
    with path.open("rb") as file:
        os.fsync(file.fileno())
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def free_ports(count: int) -> list[int]:
    with ExitStack() as sockets:
        return [
            sockets.enter_context(socket.create_server((HOST, 0))).getsockname()[1]
            for _ in range(count)
        ]


class Cluster:
    """The brokers and a client, all of which are killed when `cleanup` closes."""

    def __init__(self, jars: Path, data: Path, logs: Path, cleanup: ExitStack) -> None:
        self.data = data
        self.logs = logs
        self.cleanup = cleanup
        self.java = [
            "java",
            "-XX:+UseSerialGC",
            "-Xms512m",
            "-Xmx1g",
            "-cp",
            f"{jars}/*",
        ]
        self.controller_port, *ports = free_ports(len(BROKERS) + 1)
        self.ports = dict(zip(BROKERS, ports, strict=True))
        self.running: dict[int, subprocess.Popen[bytes]] = {}

        source = str(Path(__file__).with_name("SizesClient.java"))
        command = [
            *self.java,
            "-XX:TieredStopAtLevel=1",
            source,
            f"{HOST}:{self.ports[LEADER]}",
        ]
        with (logs / "client.log").open("w") as log:
            self.client = subprocess.Popen(
                command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log
            )
        cleanup.enter_context(self.client)
        cleanup.callback(self.client.kill)

    def ask(self, *words: object) -> int:
        """Runs a command of `SizesClient`."""
        assert self.client.stdin and self.client.stdout
        self.client.stdin.write(" ".join(map(str, words)).encode() + b"\n")
        self.client.stdin.flush()
        answer = self.client.stdout.readline()
        if not answer:
            raise RuntimeError(f"`{words[0]}` failed; see {self.logs}/client.log")
        return int(answer)

    def start(self, broker: int, threads: int = 1) -> None:
        config = self.data / f"{broker}.properties"
        config.write_text(
            "".join(
                f"{key}={value}\n"
                for key, value in self.properties(broker, threads).items()
            )
        )
        with (self.logs / f"broker{broker}.log").open("w") as log:
            if not (self.data / str(broker)).exists():
                tool = [
                    "-XX:TieredStopAtLevel=1",
                    "kafka.tools.StorageTool",
                    "format",
                    "-t",
                    CLUSTER_ID,
                ]
                subprocess.run(
                    [*self.java, *tool, "-c", config],
                    stdout=log,
                    stderr=log,
                    check=True,
                    timeout=120,
                )
            server = [
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "kafka.Kafka",
                str(config),
            ]
            process = subprocess.Popen([*self.java, *server], stdout=log, stderr=log)
        self.running[broker] = self.cleanup.enter_context(process)
        self.cleanup.callback(process.kill)

    def stop(self, broker: int, signal: int) -> None:
        process = self.running.pop(broker)
        process.send_signal(signal)
        process.wait(120)

    def await_log(self, broker: int, pattern: str) -> list[str]:
        """Waits for the pattern in the output of the broker's current process, and returns its matches."""
        log = self.logs / f"broker{broker}.log"
        wait_for(f"`{pattern}` in {log}", lambda: re.search(pattern, log.read_text()))
        return re.findall(pattern, log.read_text())

    def segments(self, broker: int, topic: str) -> list[Path]:
        return list(self.data.glob(f"{broker}/{topic}-[0-9]*/*.log"))

    def size(self, broker: int, topic: str) -> int:
        return sum(segment.stat().st_size for segment in self.segments(broker, topic))

    def properties(self, broker: int, threads: int) -> dict[str, object]:
        listeners = f"PLAINTEXT://{HOST}:{self.ports[broker]}"
        if broker == LEADER:
            listeners += f",CONTROLLER://{HOST}:{self.controller_port}"
        return {
            "node.id": broker,
            "process.roles": "broker,controller" if broker == LEADER else "broker",
            "listeners": listeners,
            "controller.listener.names": "CONTROLLER",
            "controller.quorum.voters": f"{LEADER}@{HOST}:{self.controller_port}",
            "log.dirs": self.data / str(broker),
            "num.recovery.threads.per.data.dir": threads,
            "auto.create.topics.enable": "false",
            # The logs are seconds old, but their recovery points must be checkpointed like those of older logs.
            "log.initial.task.delay.ms": 1000,
            "log.flush.offset.checkpoint.interval.ms": 2000,
            # Frees the disk space for the next case.
            "log.segment.delete.delay.ms": 500,
        }
