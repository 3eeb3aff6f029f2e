#!/usr/bin/env python3
"""Compares predicted times of log recovery and catch-up with real brokers. See "Log sizes" in ../README.md."""

import argparse
import json
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import real
import simulation
from cases import CASES, COPY_PILOT, RECOVERY_PILOT
from cluster import Cluster

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[3]
# The two predictions of each case: from the disk's rate alone, and with the pilots' rates too.
INPUTS = ("disk", "pilots")
MAX_FACTOR = 1.5


class Results:
    """An append-only file with at most one line for each case and source."""

    def __init__(self, path: Path) -> None:
        self.path = path
        lines = path.read_text().splitlines() if path.exists() else []
        self.rows: dict[tuple[str, str], Any] = {
            (row["case"], row["source"]): row for row in map(json.loads, lines)
        }

    def add(self, case: str, source: str, values: dict[str, Any]) -> None:
        self.rows[case, source] = {"case": case, "source": source, **values}
        line = json.dumps(self.rows[case, source])
        print(line, flush=True)
        with self.path.open("a") as file:
            print(line, file=file)


@contextmanager
def real_cluster() -> Iterator[Cluster]:
    fetch = 'root=$PWD; . tests/prerequisites.sh; . tests/external/lockstep/jars.sh; fetch_kafka "$1"'
    if status := subprocess.call(
        ["bash", "-ec", fetch, "bash", simulation.KAFKA], cwd=ROOT
    ):
        sys.exit(status)

    logs = ROOT / "target/lab/sizes"
    logs.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=logs) as data, ExitStack() as cleanup:
        yield Cluster(
            ROOT / "target/kafka-jars" / simulation.KAFKA, Path(data), logs, cleanup
        )


def calibrate(results: Results) -> None:
    if results.rows:
        sys.exit(f"{results.path} is already calibrated; name a new file")
    with real_cluster() as cluster:
        rates = {}
        for rate, pilot in (
            ("recovery_rate", RECOVERY_PILOT),
            ("copy_rate", COPY_PILOT),
        ):
            rates[rate] = round(
                pilot.total_bytes / real.measure(cluster, pilot)["seconds"]
            )
        results.add("machine", "real", rates | real.disk_rates(cluster.data))


def predict(results: Results, sim: Path) -> None:
    machine = results.rows["machine", "real"]
    for case in CASES:
        for source in INPUTS:
            if (case.name, source) not in results.rows:
                results.add(
                    case.name,
                    source,
                    simulation.predict(sim, case, machine, source == "pilots"),
                )


def measure(results: Results) -> None:
    if any(
        (case.name, source) not in results.rows for case in CASES for source in INPUTS
    ):
        sys.exit(f"{results.path} lacks predictions; run `predict` first")
    with real_cluster() as cluster:
        for case in CASES:
            if (case.name, "real") not in results.rows:
                results.add(case.name, "real", real.measure(cluster, case))


def agrees(predicted: float | None, measured: float | None) -> bool:
    if predicted is None or measured is None:
        return predicted == measured
    return max(predicted, measured) <= MAX_FACTOR * min(predicted, measured)


def duration(seconds: float | None) -> str:
    return "never" if seconds is None else f"{seconds:.1f} s"


def score(results: Results, sim: Path | None) -> None:
    """Prints the recorded predictions, or new ones from `sim`, next to the measurements."""
    cases = [case for case in CASES if (case.name, "real") in results.rows]
    hits = dict.fromkeys(INPUTS, 0)
    print(
        "| case | real | from the disk's rate | with the pilots' rates |\n|---|---|---|---|"
    )
    for case in cases:
        measured = results.rows[case.name, "real"]["seconds"]
        cells = [case.name, duration(measured)]
        for source in INPUTS:
            prediction = results.rows[case.name, source]
            if sim:
                prediction = simulation.predict(
                    sim, case, results.rows["machine", "real"], source == "pilots"
                )
            is_hit = agrees(prediction["seconds"], measured)
            hits[source] += is_hit
            cells.append(
                duration(prediction["seconds"]) + ("" if is_hit else " (miss)")
            )
        print(f"| {' | '.join(cells)} |")
    print(
        f"| agree | | {hits['disk']} of {len(cases)} | {hits['pilots']} of {len(cases)} |"
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=("calibrate", "predict", "measure", "score"))
    parser.add_argument("file", type=Path, nargs="?", default=HERE / "results.jsonl")
    parser.add_argument("--sim", type=Path, help="the program that predicts")
    args = parser.parse_args()
    # SIGTERM must also stop the brokers and delete their data.
    signal.signal(signal.SIGTERM, signal.default_int_handler)

    results = Results(args.file)
    if args.command == "calibrate":
        calibrate(results)
    elif not results.rows:
        parser.error(f"{args.file} has no rates; run `calibrate` first")
    elif args.command == "predict":
        if not args.sim:
            parser.error("`predict` needs --sim")
        predict(results, args.sim)
    elif args.command == "measure":
        measure(results)
        score(results, None)
    else:
        score(results, args.sim)


if __name__ == "__main__":
    main()
