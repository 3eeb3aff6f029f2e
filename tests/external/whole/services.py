"""Check the Java services in `services` inside the simulation. The arguments name the checks; the default is all."""

import os
import re
import socket
import subprocess
import sys
import tempfile
import zipfile
from collections.abc import Callable
from functools import cache
from pathlib import Path

from common import JARS, ROOT, SIM, expect, results

BUILT = ROOT / "target/whole/services"
TOPICS = ("--input-topic=orders", "--output-topic=out")
HTTP = ("--feed=http://localhost:8080/orders/{id}", "--output-topic=out")
AUDIT = ("audit", "three-zones", JARS, "--instances=2")
FUZZ = ("fuzz", "three-zones", JARS, "--instances=2")
# With its default delay, H2 itself loses committed rows at a kill.
H2 = "--spring.datasource.url=jdbc:h2:./db;WRITE_DELAY=0"


@cache
def java(name: str) -> tuple[str, ...]:
    """Build a service. Return the end of a command line that runs it."""
    project = Path(__file__).with_name("services")
    subprocess.run(["mvn", "-q", "-B", "-f", project, f"-Dapp={name}", "package"], check=True, timeout=900)
    return ("--", "java", "-jar", str(BUILT / name / "app.jar"))


def libraries(work: Path) -> None:
    """A correct service with each tested library survives a kill, and another JVM repeats that run."""
    with zipfile.ZipFile(java("plain")[-1]) as jar:
        jar.extractall(work / "plain")
    transactions = "--spring.kafka.producer.transaction-id-prefix=tx-${FAULTLINE_INSTANCE}-"
    services = (
        (*TOPICS, "--", "java", "-cp", "plain/BOOT-INF/classes:plain/BOOT-INF/lib/*", "sample.Plain"),
        (*TOPICS, *java("forward"), transactions),
        (*TOPICS, *java("forward"), "--spring.threads.virtual.enabled=true"),
        (*HTTP, *java("web")),
        (*HTTP, *java("reactive")),
        (*TOPICS, *java("outbox"), H2),
        (*TOPICS, *java("jpa")),
        (*TOPICS, *java("streams")),
    )
    for number, service in enumerate(services):
        expect(work, 0, "survives 1 failure", *AUDIT, "--failures=instance-killed", f"--out-dir={number}", *service)
        expect(work, 0, "the same run", "replay", f"{number}/instance-killed/session.flt", JARS)


def bugs(work: Path) -> None:
    """The audit finds each planted bug."""
    for service in (
        (*TOPICS, *java("forward")),
        (*TOPICS, *java("outbox"), H2),
        (*HTTP, *java("web")),
        (*HTTP, *java("reactive")),
    ):
        output = expect(work, 1, "does not survive", *AUDIT, "--failures=writes-stalled", *service, "--bug=true")
        assert re.search(r"\d+ records? lost", output), output


def campaign(work: Path) -> None:
    """A campaign finds a loss, which shrinks to three faults or fewer, and is explained with the service's log."""
    expect(work, 1, "APP-LOST", *FUZZ, "--seeds=0..12", "--out=out", *HTTP, *java("web"), "--bug=true")
    seed = min(seed for seed, result in results(work / "out").items() if result.get("failure"))
    output = expect(work, 0, "faults", "shrink", f"out/failures/{seed}.flt", "--runs=20", JARS)
    assert re.search(r"^faults +\d+ +[123]$", output, re.MULTILINE), output
    expect(work, 1, "warnings and threads of instance-0", "explain", f"out/failures/{seed}.min.flt", JARS)


def power_loss(work: Path) -> None:
    """An outbox that does not sync its database loses records with the power, and the cause names its files."""
    # Both schedules cut the power of the instances' host.
    fuzz = ("fuzz", str(Path(__file__).with_name("small.yaml")), JARS, "--instances=2", "--seeds=46..48", *TOPICS)
    expect(work, 1, "written to its own files", *fuzz, *java("outbox"), H2, "--sync=false")
    expect(work, 0, "PASS", *fuzz, *java("outbox"), H2)


def debugger(work: Path) -> None:
    """A replay that stops at a breakpoint in the service stays the same run."""
    expect(work, 0, "PASS", *AUDIT, "--failures=baseline", "--out-dir=out", *TOPICS, *java("forward"))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    connector = f"com.sun.jdi.SocketListen:localAddress=127.0.0.1,port={port}"
    jdb = [f"{os.environ['FAULTLINE_JDK']}/bin/jdb", "-connect", connector]
    agent = {"FAULTLINE_JVM_OPTIONS": f"-agentlib:jdwp=transport=dt_socket,address=127.0.0.1:{port}"}
    method = "sample.Forward.forward"
    dialogue = (
        ("VM Started", f"stop in {method}\ncont\n"),
        ("Breakpoint hit", "thread 1\nlocals\n"),
        ("order =", f"clear {method}\ncont\n"),
    )

    # `timeout` bounds the reads below.
    with subprocess.Popen(["timeout", "300", *jdb], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as client:
        assert client.stdin is not None
        assert client.stdout is not None
        assert "Listening" in client.stdout.readline()
        replay = ["timeout", "300", str(SIM), "replay", "out/baseline/session.flt", JARS]
        with subprocess.Popen(replay, cwd=work, env=os.environ | agent, stdout=subprocess.PIPE, text=True) as run:
            for prompt, answer in dialogue:
                assert any(prompt in line for line in client.stdout), prompt
                client.stdin.write(answer)
                client.stdin.flush()
            output, _ = run.communicate()
    assert run.returncode == 0, output
    assert "the same run" in output, output


def escapes(work: Path) -> None:
    """A service neither reaches a real listener nor competes for its port, and gets no verdict if it tries."""
    with socket.create_server(("127.0.0.1", 0)) as listener:
        port = str(listener.getsockname()[1])
        escape = (*AUDIT, *TOPICS, *java("escape"))
        reasons = {
            "socket": f"localhost:{port}",
            "epoll": "native transport",
            "library": "libnetty_transport_native",
            "thread": 'the real thread "Cleaner-',
        }
        for way, reason in reasons.items():
            assert "There is no verdict" in expect(work, 2, reason, *escape, way, port)
        expect(work, 1, "the port was free", *escape, "listen", port)
        # The real collector would clear a reference at a time that no seed decides.
        expect(work, 1, "the referent was kept", *escape, "reference", port)

        listener.setblocking(False)
        try:
            listener.accept()
        except BlockingIOError:
            return
    raise AssertionError("the service has reached a real socket")


def main() -> None:
    """Run the checks."""
    every: tuple[Callable[[Path], None], ...] = (escapes, libraries, bugs, campaign, power_loss, debugger)
    checks = {check.__name__: check for check in every}
    for name in sys.argv[1:] or checks:
        if name not in checks:
            sys.exit(f"there is no check `{name}`; expected {', '.join(checks)}")
        with tempfile.TemporaryDirectory() as work:
            checks[name](Path(work))
        print(f"ok: {checks[name].__doc__}", flush=True)


if __name__ == "__main__":
    main()
