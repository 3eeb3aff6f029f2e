"""Predicts a case with `sim run`."""

import json
import os
import re
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from cases import SUBJECT, Case

KAFKA = "4.4.0"
# A simulated producer writes for about this long before the copy starts, which adds to the stated size.
WARM_UP_LOAD_SECONDS = 20
UNIT_SECONDS = {"ms": 0.001, "s": 1, "min": 60, "h": 3600}


def scenario(case: Case, machine: dict[str, int], use_pilots: bool) -> dict[str, Any]:
    size = case.partition_bytes - WARM_UP_LOAD_SECONDS * case.load // case.partitions
    state: dict[str, object] = {"size": f"{size}B"}
    start: dict[str, object] = {"partitions": {"data": state}}
    if use_pilots:
        start |= {
            rate: f"{machine[rate]}B/s" for rate in ("recovery_rate", "copy_rate")
        }

    schedule: dict[str, object] = {"faults": []}
    if case.action == "recover":
        schedule["faults"] = [
            {"at": "1s", "for": "1s", "fault": "kill", "process": f"broker{SUBJECT}"}
        ]
    elif case.action == "return":
        state["lag"] = {SUBJECT: state["size"]}
    else:
        step = {
            "at": "1s",
            "step": "reassign",
            "topic": "data",
            "replicas": [*case.replicas, SUBJECT],
        }
        if case.throttle:
            step["throttle"] = f"{case.throttle}B/s"
        schedule["steps"] = [step]

    # A simulated disk has one rate. The read rate applies, since a follower's writes only reach the page cache.
    host = {"site": "dc", "disk": {"bandwidth": f"{machine['disk_read']}B"}}
    hosts = dict.fromkeys(("k1", "k2", "k3", "c1", "app"), host)
    kafka = {
        "mode": "kraft",
        "version": KAFKA,
        "controllers": {101: "c1"},
        "brokers": {1: "k1", 2: "k2", 3: "k3"},
        "options": {
            "num.recovery.threads.per.data.dir": case.threads,
            "log.segment.bytes": case.segment_bytes,
        },
    }
    return {
        "topology": {"sites": ["dc"], "hosts": hosts, "lan": {"delay": "20us"}},
        "cluster": {"kafka": kafka},
        "workload": {
            "topics": [
                {"name": "data", "assignment": [case.replicas] * case.partitions}
            ],
            "records_per_second": max(1, case.load // case.record_bytes),
            "record_size": f"{case.record_bytes if case.load else 100}B",
            "producers": [{"host": "app"}],
            "consumers": [],
        },
        "start": start,
        "phases": {"faults": "20s"},
        "schedule": schedule,
    }


def predict(
    sim: Path, case: Case, machine: dict[str, int], use_pilots: bool
) -> dict[str, Any]:
    """Returns the report's line on the subject, and its time. `seconds` is None if the subject never catches up."""
    with tempfile.TemporaryDirectory() as directory:
        file = Path(directory, f"{case.name}.yaml")
        file.write_text(json.dumps(scenario(case, machine, use_pilots)))
        environment = os.environ | {"FAULTLINE_FIX_RERUNS": "0"}
        command = [str(sim.resolve()), "run", file.name]
        run = subprocess.run(
            command,
            cwd=directory,
            env=environment,
            capture_output=True,
            text=True,
            timeout=300,
            check=False,
        )

    if never := re.search(f"broker{SUBJECT} will never catch up.*", run.stdout):
        return {"seconds": None, "report": never[0]}
    took = re.search(
        f"broker{SUBJECT} took (.+?) to (?:recover|catch up).*", run.stdout
    )
    if not took:
        raise RuntimeError(
            f"the report of {case.name} has no time:\n{run.stdout}{run.stderr}"
        )
    seconds = sum(
        float(number) * UNIT_SECONDS[unit]
        for number, unit in re.findall(r"([\d.]+) (\w+)", took[1])
    )
    return {"seconds": seconds, "report": took[0]}
