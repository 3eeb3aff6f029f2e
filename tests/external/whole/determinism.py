"""Run a campaign with one job. Then repeat it in new JVMs with two jobs, the second half first, and compare."""

import argparse
import resource
import sys
from pathlib import Path
from typing import Any

from common import results, sim


def fuzz(out: Path, seeds: range, jobs: int, words: list[str]) -> dict[int, dict[str, Any]]:
    """Run a campaign, and return its results."""
    options = (f"--seeds={seeds.start}..{seeds.stop}", f"--jobs={jobs}", f"--out={out.name}")
    status, output = sim(out.parent, "fuzz", *words, *options, limit=7200)
    if status not in (0, 1):
        sys.exit(output)
    return results(out)


def main() -> None:
    """Print the figures, and fail if a fingerprint differs."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, help="a new directory for the campaigns")
    parser.add_argument("first", type=int, help="the first seed")
    parser.add_argument("count", type=int)
    parser.add_argument("words", nargs=argparse.REMAINDER, help="the other arguments of `sim fuzz`")
    args = parser.parse_args()
    args.out.mkdir()

    seeds = range(args.first, args.first + args.count)
    first = fuzz(args.out / "first", seeds, 1, args.words)
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    print(f"{(used.ru_utime + used.ru_stime) / args.count:.1f} CPU s per schedule, {used.ru_maxrss // 977} MB at most")
    print("Failures:", {seed: it["failure"]["law"] for seed, it in first.items() if it["failure"]}, flush=True)

    half = args.count // 2
    again = fuzz(args.out / "late", seeds[half:], 2, args.words) | fuzz(args.out / "early", seeds[:half], 2, args.words)
    differing = [seed for seed in seeds if again[seed]["fingerprint"] != first[seed]["fingerprint"]]
    print(f"{args.count - len(differing)} of {args.count} fingerprints are equal")
    if differing:
        sys.exit(f"These seeds differ: {differing}")


if __name__ == "__main__":
    main()
