"""The commands whose cost the gate guards, and the means to count it."""

import os
import re
import shlex
import subprocess
from pathlib import Path

HERE = Path(__file__).resolve().parent
EVENTS = "events"
INSTRUCTIONS = "million instructions"
LIGHT = "--topics 1 --partitions 6 --rate 10"
ONE_KILL = "run three-zones --topics 1 --rate 10 --fault 'kill broker1' --partitions"

# Each command with its exit status. They run in one directory.
COMMANDS = {
    "run": (f"{ONE_KILL} 10", 0),
    "run, 10 times the partitions": (f"{ONE_KILL} 100", 0),
    "outage": ("run outage-short.yaml --keep-going", 0),
    "outage, 10 times as long": ("run outage-long.yaml --keep-going", 0),
    "run with a missed gate": (f"run three-zones {LIGHT} --fault 'kill broker1' --max-outage 1s --record run.flt", 1),
    "explain": ("explain run.flt --jobs 1", 1),
    "shrink": ("shrink run.flt --runs 8 --jobs 1", 0),
    "audit": ("audit three-zones --seeds 1 --goal-only --jobs 1", 0),
    "fuzz in CI": (
        "fuzz three-zones --fault-budget one-site --allow known-bugs --max-lost 0 --seeds 8..24 --jobs 1",
        0,
    ),
    "fuzz": ("fuzz --seeds 8..24 --jobs 1", 0),
    "fuzz mirrors": ("fuzz mirror-wan-cut --fault-budget none --seeds 6..10 --jobs 1", 0),
    "import 300 hosts": ("import hosts-300/hosts.yml", 0),
    "import 3000 hosts": ("import hosts-3000/hosts.yml", 0),
    "import 100 services": ("import services-100/compose.yaml", 0),
    "import 1000 services": ("import services-1000/compose.yaml", 0),
}
# The only command that searches for a fix. Elsewhere the reruns would hide the cost of the command's own work.
WITH_FIXES = "run with a missed gate"
# The commands that wait for its replay file.
READ_RECORDING = ["explain", "shrink"]
SHORT_OUTAGE_SECONDS = 12


def write_inputs(directory: Path) -> None:
    outage = (HERE / "outage.yaml").read_text()
    for name, seconds in (("short", SHORT_OUTAGE_SECONDS), ("long", 10 * SHORT_OUTAGE_SECONDS)):
        (directory / f"outage-{name}.yaml").write_text(outage.replace("OUTAGE", f"{seconds}s"))

    for count in (300, 3000):
        text = "kafka_controller: {hosts: {c1: }}\nkafka_broker: {hosts: {k1: , k2: , k3: }}\n"
        for group in range(count // 10):
            text += f"web{group}:\n  hosts:\n" + "".join(f"    w{group}-{host}:\n" for host in range(10))
        (directory / f"hosts-{count}").mkdir()
        (directory / f"hosts-{count}/hosts.yml").write_text(text)

    for count in (100, 1000):
        text = "services:\n  kafka:\n    image: apache/kafka:3.9.1\n"
        text += "".join(f"  web{number}:\n    image: nginx\n" for number in range(count))
        (directory / f"services-{count}").mkdir()
        (directory / f"services-{count}/compose.yaml").write_text(text)


def measure(name: str, program: Path, directory: Path) -> dict[str, int]:
    """Runs a command, and returns its events, and its instructions in millions."""
    arguments, status = COMMANDS[name]
    meter, log = directory / f"{name}.tsv", directory / f"{name}.log"
    meter.write_text("")
    environment = {"PATH": os.environ["PATH"], "FAULTLINE_METER": str(meter)}
    if name != WITH_FIXES:
        environment["FAULTLINE_FIX_RERUNS"] = "0"

    # Unlike hardware counters, Valgrind works in every virtual machine.
    counter = [
        "valgrind",
        "--tool=cachegrind",
        "--cache-sim=no",
        "--cachegrind-out-file=/dev/null",
        f"--log-file={log}",
    ]
    command = [*counter, str(program), *shlex.split(arguments)]
    run = subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, check=False)
    if run.returncode != status:
        raise SystemExit(f"`sim {arguments}` exited with {run.returncode}, not {status}:\n{run.stdout}{run.stderr}")

    count = re.search(r"I\s+refs:\s+([\d,]+)", log.read_text())
    if count is None:
        raise SystemExit(f"Valgrind counted no instructions:\n{log.read_text()}")
    events = sum(int(line.split("\t")[0]) for line in meter.read_text().splitlines())
    return {EVENTS: events, INSTRUCTIONS: round(int(count[1].replace(",", "")) / 1e6)}
