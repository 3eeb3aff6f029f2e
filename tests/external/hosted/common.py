"""The program, the jars and the patches that the checks in this directory share. `run` sets the environment."""

import json
import os
import subprocess
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
SIM = Path(os.environ["SIM"]).resolve()
JARS = Path(os.environ["KAFKA_JARS"]).resolve()


def patch(out: Path, *arguments: str) -> Path:
    """Write a patched class to `out`, which is returned. Patch.java describes the arguments."""
    class_path = f"{os.environ['JAVASSIST']}:{JARS}/*"
    subprocess.run(
        ["java", "-XX:TieredStopAtLevel=1", "-cp", class_path, HERE / "Patch.java", out, *arguments], check=True
    )
    return out


def command(*words: str | Path, patched: Path | None = None) -> list[str | Path]:
    """Return a command line that runs on Kafka's code."""
    first = [f"--kafka-jars={patched}"] if patched else []
    if words[0] == "run":
        first.append("--set=kafka_code=both")
    return [SIM, *words, *first, f"--kafka-jars={JARS}"]


def fuzz_words(parts: str, seeds: str, out: Path, jobs: int = 1) -> list[str]:
    """Return the arguments of a campaign on generated clusters."""
    return [
        "fuzz",
        f"--set=kafka_code={parts}",
        "--generate-configuration",
        f"--seeds={seeds}",
        f"--out={out}",
        f"--jobs={jobs}",
    ]


def results(out: Path) -> dict[int, dict[str, Any]]:
    """Return the results that a campaign has stored so far, by seed."""
    file = out / "results.jsonl"
    complete_lines = file.read_text().split("\n")[:-1] if file.exists() else []
    return {result["seed"]: result for result in map(json.loads, complete_lines)}


def fuzz(parts: str, seeds: str, out: Path, jobs: int = 1) -> dict[int, dict[str, Any]]:
    """Run a campaign on the unpatched jars, and return its results."""
    done = subprocess.run(command(*fuzz_words(parts, seeds, out, jobs)), capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1):
        raise RuntimeError(done.stderr)
    return results(out)
