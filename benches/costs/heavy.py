#!/usr/bin/env python3
"""Fails for each test that simulates too much, unless heavy.tsv lists it with a reason.

Usage: FAULTLINE_METER=$PWD/events.tsv cargo test && benches/costs/heavy.py events.tsv
"""

import sys
from collections import Counter
from pathlib import Path

LIST = Path(__file__).with_suffix(".tsv")
# Events that one test may simulate. They take 2 to 4 CPU seconds in a debug build.
MAX_EVENTS = 500_000
# The row that limits the sum, so that many tests just below the limit do not add up unnoticed.
ALL = "all tests together"


def events_by_test(meter: str) -> Counter[str]:
    events: Counter[str] = Counter()
    for line in meter.splitlines():
        count, _, test = line.partition("\t")
        events[test or "unnamed threads"] += int(count)
        events[ALL] += int(count)
    return events


def read_limits(text: str) -> dict[str, int]:
    limits = {}
    for number, line in enumerate(text.splitlines(), 1):
        if line.startswith("#"):
            continue
        fields = line.split("\t")
        if len(fields) != 3 or not fields[1].isdigit() or not fields[2].strip():
            raise SystemExit(f"{LIST}:{number}: expected a test, its limit and a reason, separated by tabs")
        limits[fields[0]] = int(fields[1])
    return limits


def problems(events: Counter[str], limits: dict[str, int]) -> list[str]:
    found = []
    for test, count in events.most_common():
        limit = limits.get(test, MAX_EVENTS)
        if count > limit:
            found.append(
                f"{test}: {count:,} events, above its limit of {limit:,}; lighten it, or list it with a reason"
            )
    for test, limit in limits.items():
        if events[test] < limit // 2:
            found.append(f"{test}: only {events[test]:,} events of its {limit:,}; lower or remove its limit")
    return found


def main() -> int:
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    events = events_by_test(Path(sys.argv[1]).read_text())
    found = problems(events, read_limits(LIST.read_text()))
    for problem in found:
        print(f"FAILED {problem} in benches/costs/{LIST.name}")
    print(f"The tests simulated {events[ALL]:,} events.")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
