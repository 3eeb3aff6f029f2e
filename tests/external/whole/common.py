"""The program that the scripts in this directory run. `run` sets the environment."""

import json
import os
import subprocess
from pathlib import Path
from typing import Any

SIM = Path(os.environ["SIM"]).resolve()
ROOT = Path(__file__).resolve().parents[3]
# The newest release that has both modes.
JARS = "--kafka-jars=3.9.1"
LIGHT = ("--topics=1", "--rate=5")


def sim(work: Path, *words: str | Path, limit: int = 900, **environment: str) -> tuple[int, str]:
    """Run the program in a directory. Return its exit status and all that it printed, standard output first."""
    done = subprocess.run(
        [SIM, *words],
        cwd=work,
        env=os.environ | environment,
        capture_output=True,
        text=True,
        timeout=limit,
        check=False,
    )
    return done.returncode, done.stdout + done.stderr


def expect(work: Path, status: int, text: str, *words: str | Path, **environment: str) -> str:
    """Run the program, and require an exit status and a part of its output. Return that output."""
    found, output = sim(work, *words, limit=900, **environment)
    if found != status or text not in output:
        raise AssertionError(f"sim {words}: expected status {status} and {text!r}, but got status {found}:\n{output}")
    return output


def results(campaign: Path) -> dict[int, dict[str, Any]]:
    """Return the results of a campaign, by seed."""
    lines = (campaign / "results.jsonl").read_text().splitlines()
    return {result["seed"]: result for result in map(json.loads, lines)}
