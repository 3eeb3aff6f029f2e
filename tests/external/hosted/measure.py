"""Measure the CPU time and the memory of a campaign with one job, on Linux. Then repeat a part of it.

The repetition has new JVMs and two jobs, and runs the second half of its seeds first. Its fingerprints must be equal.
"""

import argparse
import resource
import sys
from pathlib import Path

from common import fuzz


def main() -> None:
    """Print the figures, and fail if a fingerprint differs."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, help="a new directory for the campaigns")
    parser.add_argument("--parts", default="both", choices=["controllers", "replication", "both"])
    parser.add_argument("--first", type=int, default=0, help="the first seed")
    parser.add_argument("--schedules", type=int, default=500)
    parser.add_argument("--repeated", type=int, default=200)
    args = parser.parse_args()
    args.out.mkdir()

    first = fuzz(args.parts, f"{args.first}..{args.first + args.schedules}", args.out / "first")
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    print(f"{(used.ru_utime + used.ru_stime) / len(first):.2f} CPU seconds per schedule, including the JVM's start")
    print(f"{used.ru_maxrss * 1024 / 1e6:.0f} MB resident at most, in the largest process")
    print(
        "Failures:", {seed: result["failure"]["law"] for seed, result in first.items() if result["failure"]}, flush=True
    )

    end = args.first + args.schedules
    start, middle = end - args.repeated, end - args.repeated // 2
    again = {}
    for seeds in (f"{middle}..{end}", f"{start}..{middle}") if args.repeated else ():
        again.update(fuzz(args.parts, seeds, args.out / seeds, jobs=2))
    differing = [seed for seed in again if again[seed]["fingerprint"] != first[seed]["fingerprint"]]
    print(f"{len(again) - len(differing)} of {len(again)} repeated fingerprints are equal")
    if differing:
        sys.exit(f"These seeds differ: {differing}")


if __name__ == "__main__":
    main()
