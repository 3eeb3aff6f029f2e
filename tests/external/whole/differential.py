"""Run generated schedules on whole Kafka, and compare each result with the range of the models' seeds.

The check fails if whole Kafka violates an invariant that the models never violate on that schedule, or if fewer
schedules agree than `--min-agreement` requires. Running it again in the same directory repeats only the models.
"""

import argparse
import re
import statistics
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from common import SIM, SMALL, results, sim

Metrics = dict[str, Any]

KEPT = ("--keep-configuration", "--topics=1", "--partitions=4", "--rate=5", "--duration=60s")
# Each family has its share of 100 schedules, its release, and its other arguments of `sim fuzz`.
FAMILIES = {
    "clusters": (15, "3.9.1", ("--duration=60s",)),
    "applications": (15, "4.1.2", ("three-zones", "--profile=applications", "--duration=60s")),
    "kraft": (35, "4.4.0", (str(SMALL), "--duration=40s")),
    "kraft-acks-1": (15, "4.1.2", ("kraft-stretch-cluster", *KEPT, "--profile=wan", "--set=acks=1")),
    "zookeeper-acks-1": (18, "3.9.1", ("stretch-cluster", *KEPT, "--set=acks=1")),
    "mirror": (2, "3.9.1", ("mirror-wan-cut", *KEPT, "--profile=wan")),
}
# A campaign measures its runs only if it has a gate.
MEASURE = "--max-lost=1000000000"
# The models' seeds run in steps up to the 200 of `sim survey`, and stop once they agree. Of runs that differ only by
# chance, a range of N seeds misses 2 in N + 1 for each measure.
FEW_SEEDS = 20
MODEL_SEEDS = (5, FEW_SEEDS, 60, 200)
# One schedule in so many runs all the seeds, for the widths of the ranges.
FULL_RANGE_EVERY = 20
# The read outage includes a mirror's lag.
SPANS = ("write_outage_ns", "read_outage_ns", "recovery_ns", "split_brain_ns")
SECOND = 1_000_000_000
# The outcomes of a run without a violation. It fails if it misses an expectation of its scenario.
STATUSES = ("pass", "degraded", "cannot-judge", "fail")
# The exceptions of Kafka's code, which no model has.
EXCEPTION = "KAFKA-EXCEPTION"
# The keys that make a scenario run on Kafka's jars.
HOSTED = re.compile(r"(?m)^ *(kafka_code|kafka_jars|kafka_release|\S+\.jar):.*\n")


@dataclass
class Comparison:
    """One schedule on whole Kafka and on the models."""

    name: str
    is_sample: bool
    whole: Metrics
    models: list[Metrics]

    def differences(self) -> dict[str, str]:
        """Describe each measure that lies outside the models' range. The tolerance is that of `sim fidelity`."""
        outcome, outcomes = self.whole["outcome"], {it["outcome"] for it in self.models}
        if outcome not in outcomes:
            return {"status": f"{outcome}, against {' or '.join(sorted(outcomes))}"}
        # A violation ends a run, so its measures are those of only a part.
        if outcome not in STATUSES:
            return {}

        found = {}
        for measure in ("lost_records", *SPANS):
            value, values = self.whole[measure], self.values(measure)
            if value is None or not values:
                continue
            low, high = min(values), max(values)
            unit, least = (SECOND, SECOND) if measure in SPANS else (1, 2 if value and high else 0)
            if not low - max(low / 10, least) <= value <= high + max(high / 10, least):
                found[measure] = f"{value / unit:.1f}, against {low / unit:.1f} to {high / unit:.1f}"
        return found

    def values(self, measure: str) -> list[int]:
        """Return a measure in those runs of the models that ran to their end."""
        complete = (it for it in self.models if it["outcome"] in STATUSES)
        return [it[measure] for it in complete if it[measure] is not None]

    def is_alarm(self) -> bool:
        """Return whether only whole Kafka violates an invariant."""
        outcome = self.whole["outcome"]
        return outcome not in (*STATUSES, EXCEPTION) and "status" in self.differences()


def measures_of(result: dict[str, Any]) -> Metrics:
    """Return a run's metrics and its outcome. Which liveness invariant fails first depends only on their deadlines."""
    metrics = result.get("metrics") or {}
    violation = (result["failure"] or {}).get("law", "")
    if not re.fullmatch(r"[A-Z0-9-]+", violation):
        return dict(metrics, outcome=metrics["status"])
    return dict(metrics, outcome="no recovery" if violation.startswith("L-") else violation)


def run_on_models(scenario: Path, seeds: range) -> list[Metrics]:
    """Run a scenario with some seeds."""
    with tempfile.TemporaryDirectory() as directory:
        words = ("survey", scenario, f"--seeds={seeds.start}..{seeds.stop}", "--jobs=1", "--out=runs")
        status, output = sim(Path(directory), *words, FAULTLINE_FIX_RERUNS="0")
        if status not in (0, 1):
            raise RuntimeError(f"{scenario}: {output}")
        ran = results(Path(directory) / "runs")
    return [measures_of(ran[seed]) for seed in seeds]


def compare(out: Path, family: str, words: list[str], result: dict[str, Any]) -> Comparison:
    """Run one schedule of a campaign on the models."""
    seed = result["seed"]
    scenario = out / f"{family}-{seed}.yaml"
    show = [str(SIM), *words, f"--seeds={seed}..{seed + 1}", "--show"]
    shown = subprocess.run(show, cwd=out, capture_output=True, text=True, timeout=120, check=True).stdout
    scenario.write_text(HOSTED.sub("", shown))

    comparison = Comparison(scenario.stem, seed % FULL_RANGE_EVERY == 0, measures_of(result), [])
    for count in MODEL_SEEDS:
        comparison.models += run_on_models(scenario, range(len(comparison.models), count))
        if not comparison.is_sample and not comparison.differences():
            break
    return comparison


def run_family(out: Path, family: str, first: int, total: int, jobs: int) -> list[Comparison]:
    """Run a family's share of the schedules, and print those that differ."""
    share, release, arguments = FAMILIES[family]
    words = ["fuzz", *arguments, f"--kafka-jars={release}", MEASURE]
    seeds = range(first, first + -(-total * share // 100))
    if any(seed not in results(out / family) for seed in seeds):
        options = (f"--seeds={seeds.start}..{seeds.stop}", f"--jobs={jobs}", f"--out={family}")
        status, output = sim(out, *words, *options, limit=7200)
        if status not in (0, 1):
            raise RuntimeError(output)

    ran = results(out / family)
    with ThreadPoolExecutor(jobs) as pool:
        comparisons = list(pool.map(lambda seed: compare(out, family, words, ran[seed]), seeds))
    for comparison in comparisons:
        for measure, text in comparison.differences().items():
            print(f"{comparison.name}: {measure} {text}", flush=True)
    return comparisons


def summarise(comparisons: list[Comparison]) -> float:
    """Print the figures, and return the percentage of schedules that agree."""
    agreeing = sum(not it.differences() for it in comparisons)
    lossy = sum(it.whole.get("lost_records", 0) > 0 for it in comparisons)
    print(f"{agreeing} of {len(comparisons)} schedules agree; {lossy} lost records")
    first = sum(not replace(it, models=it.models[:FEW_SEEDS]).differences() for it in comparisons)
    print(f"{first} already agree with the first {FEW_SEEDS} seeds")
    print("Outcomes on whole Kafka:", dict(Counter(it.whole["outcome"] for it in comparisons)))
    print("Differences:", dict(Counter(measure for it in comparisons for measure in it.differences())))

    full = [it for it in comparisons if it.is_sample]
    for measure in ("lost_records", *SPANS):
        widths = [max(values) - min(values) for it in full if any(values := it.values(measure))]
        if widths:
            unit = SECOND if measure in SPANS else 1
            median, widest = statistics.median(widths) / unit, max(widths) / unit
            print(f"Width of {len(widths)} ranges of {measure} above 0: median {median:.1f}, widest {widest:.1f}")
    return 100 * agreeing / len(comparisons)


def main() -> None:
    """Run the families, and print the figures."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, help="the directory for the campaigns and the scenarios")
    parser.add_argument("first", type=int, help="the first seed of each family")
    parser.add_argument("count", type=int, help="the number of schedules if all families run")
    parser.add_argument("--families", nargs="+", choices=FAMILIES, default=list(FAMILIES))
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--min-agreement", type=float, default=0, metavar="PERCENT")
    args = parser.parse_args()
    args.out.mkdir(parents=True, exist_ok=True)

    families = (run_family(args.out.resolve(), it, args.first, args.count, args.jobs) for it in args.families)
    comparisons = [comparison for family in families for comparison in family]
    agreement = summarise(comparisons)
    if alarms := [it.name for it in comparisons if it.is_alarm()]:
        sys.exit(f"Only whole Kafka violates an invariant in: {', '.join(alarms)}")
    if agreement < args.min_agreement:
        sys.exit(f"{agreement:.0f} % agree, and {args.min_agreement:.0f} % must")


if __name__ == "__main__":
    main()
