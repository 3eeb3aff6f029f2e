#!/usr/bin/env python3
"""Fails if the tests together simulate too many events.

Usage: FAULTLINE_METER=$PWD/events.tsv cargo test && benches/costs/total_events.py events.tsv
"""

import sys
from collections import Counter
from pathlib import Path

# The total decides how long the tests take: a million events need 4 to 8 CPU seconds in a debug build. It has a margin,
# because the speculative runs of a search depend on the number of cores.
MAX_EVENTS = 385_000_000
HEAVIEST_SHOWN = 15


def events_by_test(meter: str) -> Counter[str]:
    events: Counter[str] = Counter()
    for line in meter.splitlines():
        count, _, test = line.partition("\t")
        events[test or "unnamed threads"] += int(count)
    return events


def problem(events: Counter[str], limit: int) -> str | None:
    if not events:
        return "FAULTLINE_METER counted no events, so the total is unknown."
    if events.total() <= limit:
        return None
    heaviest = "".join(f"\n{count:>12,}  {test}" for test, count in events.most_common(HEAVIEST_SHOWN))
    return f"Lighten some tests, or raise MAX_EVENTS in benches/costs/total_events.py. The heaviest are:{heaviest}"


def main() -> int:
    if len(sys.argv) != 2:
        raise SystemExit(__doc__)
    events = events_by_test(Path(sys.argv[1]).read_text())
    print(f"The tests simulated {events.total():,} events; the limit is {MAX_EVENTS:,}.")
    found = problem(events, MAX_EVENTS)
    if found:
        print(f"FAILED {found}")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
