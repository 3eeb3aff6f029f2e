"""The program that the scripts in this directory run. `run` sets the environment."""

import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

SIM = Path(os.environ["SIM"]).resolve()
ROOT = Path(__file__).resolve().parents[3]
# The newest release that has both modes.
JARS = "--kafka-jars=3.9.1"
LIGHT = ("--topics=1", "--rate=5")
SMALL = Path(__file__).resolve().with_name("small.yaml")
RELEASES = Path(os.environ["XDG_CACHE_HOME"]) / "faultline/releases"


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


def patch(work: Path, release: str, *arguments: str) -> None:
    """Replace the directory `patched` with one patched class of a release. Patch.java describes the arguments."""
    jars = RELEASES / f"kafka-{release}"
    if not jars.exists():
        expect(work, 0, "Seed 0", "fuzz", "--show", f"--kafka-jars={release}")
    shutil.rmtree(work / "patched", ignore_errors=True)
    java = ("java", "-XX:TieredStopAtLevel=1", "-cp", f"{os.environ['JAVASSIST']}:{jars}/*")
    program = ROOT / "tests/external/hosted/Patch.java"
    subprocess.run([*java, program, "patched", *arguments], cwd=work, check=True, timeout=120)


def results(campaign: Path) -> dict[int, dict[str, Any]]:
    """Return the results that a campaign has written whole, by seed."""
    file = campaign / "results.jsonl"
    lines = file.read_text().split("\n")[:-1] if file.exists() else []
    return {result["seed"]: result for result in map(json.loads, lines)}
