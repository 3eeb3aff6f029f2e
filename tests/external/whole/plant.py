"""Plant mistakes and fixed bugs in Kafka 4.4.0, and fuzz until each shows in a schedule that passes without it."""

import argparse
import functools
import json
import re
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Any

from common import ROOT, SIM, SMALL, expect, patch, results, sim

RELEASE = "4.4.0"
UNPATCHED = f"--kafka-jars={RELEASE}"
PATCHED = ("--kafka-jars=patched", UNPATCHED)
LISTS = (ROOT / "tests/external/hosted/mistakes.json", Path(__file__).with_name("fixed-bugs.json"))
FUZZ = ("fuzz", SMALL, "--duration=40s", "--jobs=1")
# Seed 0 fails on the unmodified jars, and costs as much as ten others.
FIRST_SEED = 1


@functools.cache
def passes_unpatched(seed: int) -> bool:
    """Return whether a schedule passes on the unmodified jars."""
    with tempfile.TemporaryDirectory() as directory:
        return sim(Path(directory), *FUZZ, UNPATCHED, f"--seeds={seed}..{seed + 1}")[0] == 0


def search(work: Path, schedules: int, seconds: int) -> tuple[dict[str, Any] | None, int]:
    """Return the first result that fails only with the patch, if there is one, and the number of schedules that ran."""
    words = (
        SIM,
        *FUZZ,
        *PATCHED,
        f"--seeds={FIRST_SEED}..{FIRST_SEED + schedules}",
        f"--for={seconds}s",
        "--out=campaign",
    )
    seen: set[int] = set()
    with (
        (work / "errors").open("w") as errors,
        subprocess.Popen(words, cwd=work, stdout=subprocess.DEVNULL, stderr=errors) as campaign,
    ):
        status = None
        while status is None:
            time.sleep(0.5)
            status = campaign.poll()
            for seed, result in results(work / "campaign").items():
                is_new = seed not in seen
                seen.add(seed)
                if is_new and result["failure"] and passes_unpatched(seed):
                    campaign.kill()
                    return result, len(seen)
    if status not in (0, 1):
        raise RuntimeError((work / "errors").read_text())
    return None, len(seen)


def shrink(work: Path, replay: str, seconds: int) -> str:
    """Describe how far a failure shrinks."""
    printed = expect(work, 0, "faults", "shrink", f"campaign/{replay}", *PATCHED, f"--budget={seconds}s", "--jobs=1")
    before, after = re.findall(r"(?m)^faults +(\d+) +(\d+)$", printed)[0]
    return f", shrunk from {before} faults to {after}"


def main() -> None:
    """Print one line for each mistake, and the total."""
    mistakes = [mistake for file in LISTS for mistake in json.loads(file.read_text())]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("positions", nargs="*", type=int, default=range(len(mistakes)), help="default: all")
    parser.add_argument("--schedules", type=int, default=300)
    parser.add_argument("--seconds", type=int, default=3600, help="the longest search for one mistake")
    parser.add_argument("--out", type=Path, help="keep each mistake's patch and campaign in this directory")
    parser.add_argument("--shrink", type=int, default=0, metavar="SECONDS", help="shrink each failure for so long")
    args = parser.parse_args()

    found = 0
    for position in args.positions:
        mistake = mistakes[position]
        with tempfile.TemporaryDirectory() as directory:
            work = (args.out or Path(directory)) / str(position)
            work.mkdir(parents=True, exist_ok=True)
            patch(work, RELEASE, *mistake["patch"])
            result, count = search(work, args.schedules, args.seconds)
            outcome = f"NOT FOUND in {count} schedules"
            if result:
                found += 1
                failure = result["failure"]
                outcome = f"{failure['law']} at seed {result['seed']}, with {failure['faults']} faults"
                outcome += shrink(work, failure["replay"], args.shrink) if args.shrink else ""
        print(f"{mistake['name']}: {outcome}", flush=True)
    print(f"Fuzzing found {found} of {len(args.positions)} mistakes.")


if __name__ == "__main__":
    main()
