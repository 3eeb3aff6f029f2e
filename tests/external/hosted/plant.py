"""Plant each mistake of mistakes.json in Kafka's classes, fuzz until it shows, and shrink the failure.

Arguments select mistakes by their positions in the file.
"""

import json
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

from common import HERE, command, fuzz, fuzz_words, patch, results

SEEDS = "0..300"
SHRINK_RUNS = 30


def search(part: str, patched: Path, work: Path) -> dict[str, Any] | None:
    """Return the first result that fails only with the patch."""
    words = command(*fuzz_words(part, SEEDS, work / "campaign"), patched=patched)
    seen: set[int] = set()
    with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as campaign:
        status = None
        while status is None:
            time.sleep(0.5)
            status = campaign.poll()
            for seed, result in results(work / "campaign").items():
                if result["failure"] and seed not in seen:
                    seen.add(seed)
                    if not fuzz(part, f"{seed}..{seed + 1}", work / str(seed))[seed]["failure"]:
                        campaign.kill()
                        return result
        if status not in (0, 1):
            raise RuntimeError(campaign.communicate()[1])
    return None


def shrink(replay: Path, patched: Path) -> str:
    """Describe how far a failure shrinks."""
    words = command("shrink", replay, f"--runs={SHRINK_RUNS}", "--jobs=1", patched=patched)
    printed = subprocess.run(words, cwd=replay.parent, capture_output=True, text=True, check=True).stdout
    before, after = re.findall(r"(?m)^faults +(\d+) +(\d+)$", printed)[0]
    return f"shrunk from {before} faults to {after}"


def main() -> None:
    """Print one line for each mistake, and the total."""
    mistakes = json.loads((HERE / "mistakes.json").read_text())
    chosen = [mistakes[int(position)] for position in sys.argv[1:]] or mistakes
    found = 0
    for mistake in chosen:
        with tempfile.TemporaryDirectory() as directory:
            work = Path(directory)
            patched = patch(work / "classes", *mistake["patch"])
            outcome = "NOT FOUND"
            if result := search(mistake["part"], patched, work):
                found += 1
                failure = result["failure"]
                shrunk = shrink(work / "campaign" / failure["replay"], patched)
                outcome = f"{failure['law']} at seed {result['seed']}, {shrunk}"
        print(f"{mistake['part']}, {mistake['name']}: {outcome}", flush=True)
    print(f"Fuzzing found {found} of {len(chosen)} mistakes.")


if __name__ == "__main__":
    main()
