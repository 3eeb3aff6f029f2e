#!/usr/bin/env python3
"""Compares the cost of everyday commands and of the first build with the ceilings in table.tsv. It measures no time."""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

import commands
from commands import EVENTS, INSTRUCTIONS

TABLE = commands.HERE / "table.tsv"
# Instructions and code sizes hold for one compiler and target.
TOOLCHAIN = ("rustc 1.95.", "host: x86_64-unknown-linux-gnu")
CODE = "weighted kB of code"
# Share by which a figure may exceed the table. The C library and a checkout's path change both a little.
TOLERANCE = {INSTRUCTIONS: 0.03, CODE: 0.02}
# Relative compile time of a byte of machine code by optimisation level, fitted to the CPU times of the crates.
COMPILE_COST = {"0": 1, "1": 10, "2": 17}
# Pairs whose input differs tenfold, the limit on their ratio of instructions, and whether that counts per event.
GROWTH = [
    ("run", "run, 10 times the partitions", 1.5, True),
    ("outage", "outage, 10 times as long", 1.5, True),
    ("import 300 hosts", "import 3000 hosts", 12, False),
    ("import 100 services", "import 1000 services", 12, False),
]

Costs = dict[tuple[str, str], int]


def output(*command: str) -> str:
    return subprocess.run(command, cwd=commands.HERE, stdout=subprocess.PIPE, text=True, check=True).stdout


def missing_prerequisite() -> str | None:
    version = output("rustc", "--version", "--verbose")
    if not all(part in version for part in TOOLCHAIN):
        return "Rust 1.95 for x86-64 Linux"
    if os.environ.get("CARGO_INCREMENTAL") == "1":
        return "a build without CARGO_INCREMENTAL"
    return next((tool for tool in ("valgrind", "size", "strip") if not shutil.which(tool)), None)


def compiled_code(artifacts: list[Any]) -> Costs:
    weight = 0
    for artifact in artifacts:
        if artifact["package_id"].startswith("path+") and artifact["target"]["kind"] == ["lib"]:
            sections = output("size", "-A", artifact["filenames"][0]).splitlines()
            code = sum(int(line.split()[1]) for line in sections if line.startswith(".text"))
            weight += code * COMPILE_COST[artifact["profile"]["opt_level"]]
    return {("first build", CODE): weight // 1000}


def measure() -> Costs:
    messages = output("cargo", "build", "--locked", "-p", "sim", "--message-format=json-render-diagnostics")
    artifacts = [it for it in map(json.loads, messages.splitlines()) if it["reason"] == "compiler-artifact"]
    program = next(Path(it["executable"]) for it in artifacts if it["executable"] and it["target"]["name"] == "sim")
    costs = compiled_code(artifacts)

    with tempfile.TemporaryDirectory() as temporary:
        directory = Path(temporary)
        commands.write_inputs(directory)
        # Valgrind would take longer to read the symbols than to run most commands.
        output("strip", "-o", str(directory / "sim"), str(program))
        measure_one = partial(commands.measure, program=directory / "sim", directory=directory)
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            first = [name for name in commands.COMMANDS if name not in commands.READ_RECORDING]
            results = {}
            for names in (first, commands.READ_RECORDING):
                results.update(dict(zip(names, pool.map(measure_one, names), strict=True)))

    for name in commands.COMMANDS:
        print(f"{name}: {', '.join(f'{value:,} {unit}' for unit, value in results[name].items() if value)}")
        costs.update({(name, unit): value for unit, value in results[name].items()})
    return costs


def above_ceilings(table: Costs, measured: Costs) -> list[str]:
    found = []
    for (name, unit), value in measured.items():
        if unit not in TOLERANCE:
            continue
        if (name, unit) not in table:
            found.append(f"{name}: the table has no ceiling on its {unit}")
        elif value > table[name, unit] * (1 + TOLERANCE[unit]):
            found.append(
                f"{name}: {value:,} {unit}, over {TOLERANCE[unit]:.0%} above the table's {table[name, unit]:,}"
            )
    return found


def excessive_growth(costs: Costs) -> list[str]:
    found = []
    for small, large, limit, is_per_event in GROWTH:
        ratio = costs[large, INSTRUCTIONS] / costs[small, INSTRUCTIONS]
        if is_per_event:
            if not costs[small, EVENTS] or not costs[large, EVENTS]:
                found.append(f"{large}: FAULTLINE_METER counted no events, so the cost per event is unknown")
                continue
            ratio /= costs[large, EVENTS] / costs[small, EVENTS]
        if ratio > limit:
            found.append(f"{large}: {ratio:.2f} times the cost of `{small}`; the limit is {limit}")
    return found


def read_table() -> Costs:
    rows = (line.split("\t") for line in TABLE.read_text().splitlines() if not line.startswith("#"))
    return {(name, unit): int(value) for name, unit, value in rows}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--renew", action="store_true", help="rewrite the table; its commit must say why")
    renews = parser.parse_args().renew
    missing = missing_prerequisite()
    if missing and renews:
        parser.error(f"the table needs {missing}")
    if missing:
        print(f"skipped: counting instructions and code needs {missing}")
        return 77

    measured = measure()
    if renews:
        rows = "".join(f"{name}\t{unit}\t{value}\n" for (name, unit), value in measured.items() if unit in TOLERANCE)
        TABLE.write_text(f"# The debug build's costs. `benches/costs/check.py --renew` writes this file.\n{rows}")

    problems = above_ceilings(read_table(), measured)
    if problems:
        problems.append("If that is intended, run `benches/costs/check.py --renew`, and give the reason in the commit.")
    problems += excessive_growth(measured)
    print("\n".join(problems) or "The costs are within their limits.")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
