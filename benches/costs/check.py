#!/usr/bin/env python3
"""Compares the cost of everyday commands and of the first build with table.tsv. It measures no time."""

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

TABLE = commands.HERE / "table.tsv"
# Instructions and code sizes hold for one compiler and target.
TOOLCHAIN = ("rustc 1.95.", "host: x86_64-unknown-linux-gnu")
# Share by which a figure may differ from the table. The C library and a checkout's path change these two a little.
# Simulations, events and packages are exact.
TOLERANCE = {"million instructions": 0.03, "weighted kB of code": 0.02}
# Relative compile time of a byte of machine code by optimisation level, fitted to the CPU times of the crates.
COMPILE_COST = {"0": 1, "1": 10, "2": 17}
# Pairs whose input differs tenfold, and the limit on their ratio of instructions: per event if they simulate.
GROWTH = [
    ("run", "run, 10 times the partitions", 1.5),
    ("outage", "outage, 10 times as long", 1.5),
    ("import 300 hosts", "import 3000 hosts", 12),
    ("import 100 services", "import 1000 services", 12),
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
    weight, packages = 0, set()
    for artifact in artifacts:
        if not artifact["package_id"].startswith("path+"):
            packages.add(artifact["package_id"])
        elif artifact["target"]["kind"] == ["lib"]:
            sections = output("size", "-A", artifact["filenames"][0]).splitlines()
            code = sum(int(line.split()[1]) for line in sections if line.startswith(".text"))
            weight += code * COMPILE_COST[artifact["profile"]["opt_level"]]
    return {("first build", "weighted kB of code"): weight // 1000, ("first build", "dependencies"): len(packages)}


def measure(is_complete: bool) -> Costs:
    messages = output("cargo", "build", "--locked", "-p", "sim", "--message-format=json-render-diagnostics")
    artifacts = [it for it in map(json.loads, messages.splitlines()) if it["reason"] == "compiler-artifact"]
    program = next(Path(it["executable"]) for it in artifacts if it["executable"] and it["target"]["name"] == "sim")
    costs = compiled_code(artifacts) if is_complete else {}

    with tempfile.TemporaryDirectory() as temporary:
        directory = Path(temporary)
        commands.write_inputs(directory)
        if is_complete:
            # Valgrind would take longer to read the symbols than to run most commands.
            output("strip", "-o", str(directory / "sim"), str(program))
            program = directory / "sim"
        measure_one = partial(commands.measure, program=program, directory=directory, with_instructions=is_complete)
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            first = [name for name in commands.COMMANDS if name not in commands.READ_RECORDING]
            results = {}
            for names in (first, commands.READ_RECORDING):
                results.update(dict(zip(names, pool.map(measure_one, names), strict=True)))

    for name in commands.COMMANDS:
        print(f"{name}: {', '.join(f'{value:,} {unit}' for unit, value in results[name].items())}")
        costs.update({(name, unit): value for unit, value in results[name].items()})
    return costs


def differences(table: Costs, measured: Costs) -> list[str]:
    """Describes the figures that have changed. A gain counts too, or it would hide the next loss."""
    found = []
    for (name, unit), value in measured.items():
        expected = table.get((name, unit), 0)
        if abs(value - expected) > expected * TOLERANCE.get(unit, 0):
            found.append(f"{name}: {value:,} {unit}, but the table has {expected:,}")
    return found


def excessive_growth(costs: Costs) -> list[str]:
    found = []
    for small, large, limit in GROWTH:
        before, after = (
            costs[name, "million instructions"] / costs.get((name, "events"), 1) for name in (small, large)
        )
        if after > before * limit:
            found.append(f"{large}: {after / before:.2f} times the cost of `{small}`; the limit is {limit}")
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

    measured = measure(is_complete=not missing)
    if renews:
        rows = "".join(f"{name}\t{unit}\t{value}\n" for (name, unit), value in measured.items())
        TABLE.write_text(f"# The debug build's costs. `benches/costs/check.py --renew` writes this file.\n{rows}")

    table = read_table()
    # A command that no longer simulates has lost its figures.
    problems = differences(table, measured if missing else dict.fromkeys(table, 0) | measured)
    if problems:
        problems.append("If that is intended, run `benches/costs/check.py --renew`, and give the reason in the commit.")
    if not missing:
        problems += excessive_growth(measured)
    print("\n".join(problems) or "The costs match the table.")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
