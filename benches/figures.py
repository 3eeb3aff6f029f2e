#!/usr/bin/env python3
"""Measure the manual's tables and retake its screenshot.

Each table replaces the text between `<!-- NAME -->` and `<!-- end of NAME -->` in its page, and names the build and
the hardware that produced it. Pass a `dist` build. All parts take about 80 minutes.
"""

import argparse
import json
import os
import platform
import random
import re
import shlex
import shutil
import statistics
import subprocess
import sys
import tempfile
import textwrap
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = dict[str, Any]

REPOSITORY = Path(__file__).resolve().parent.parent
VERDICTS = ("pass", "degraded", "cannot-judge", "fail")
# Exit status 1 reports a violation, which is a result like any other.
RESULT_STATUSES = (0, 1)
# `ru_maxrss` is in bytes on macOS and in KiB elsewhere.
RSS_PER_MIB = 2**20 if sys.platform == "darwin" else 2**10

# Options of `sim fuzz`, and the number of seeds to time.
CAMPAIGNS = (
    ("", 1000),
    ("--scenario kraft-stretch-cluster", 1000),
    ("three-zones", 1000),
    ("three-zones --keep-configuration --topics 1 --partitions 6 --rate 10 --max-lost 0", 200),
    ("three-zones --fault-budget one-site --allow known-bugs --max-lost 0", 512),
    ("--scenario mirror-wan-cut", 200),
    ("--steady", 200),
)
# A list of rare known bugs in `pools/`, the scenario and the profile that it is searched with.
POOLS = (
    ("zookeeper", "stretch-cluster", "everything"),
    ("applications", "kraft-stretch-cluster", "applications"),
    ("operations", "kraft-stretch-cluster", "operations"),
)
# No pool was tuned on these seeds.
FIRST_POOL_SEED = 900_000
# Name, data file and number of seeds. The seeds are those of `.ci/run`.
VALIDATED = (
    ("ZooKeeper 3.8.0", "zookeeper-3.8.0", 50),
    ("Kafka 3.6.2 with ZooKeeper", "kafka-3.6.2", 50),
    ("MirrorMaker 3.6.2", "mirror-maker-3.6.2", 20),
    ("KRaft mode, 4.1.1 and 3.6.2", "kraft-4.1.1", 10),
    ("Reassignments and follower fetching, 4.1.1", "operations-4.1.1", 50),
    ("Transactions, 4.1.1", "transactions-4.1.1", 50),
    ("Consumer groups, 4.1.1", "groups-4.1.1", 50),
)


class MeasurementError(Exception):
    """A command failed, or a page has no place for its table."""


@dataclass(frozen=True)
class Output:
    """Standard output and resource usage of one command."""

    text: str
    cpu_seconds: float
    peak_mib: float

    def lines(self, kind: str) -> list[Json]:
        """Return the JSON lines of one `type`."""
        return [line for line in map(json.loads, self.text.splitlines()) if line["type"] == kind]

    def line(self, kind: str) -> Json:
        """Return the only JSON line of one `type`."""
        (line,) = self.lines(kind)
        return line


@dataclass(frozen=True)
class Session:
    """The program under measurement, and the directory whose pages are rewritten."""

    program: Path
    root: Path
    scratch: Path
    quick: bool
    within: int

    def sim(self, command: str, *paths: Path) -> Output:
        """Run the program in the scratch directory. `paths` follow the words of `command`."""
        words = [str(self.program), *shlex.split(command), *map(str, paths)]
        with tempfile.TemporaryFile("w+") as out, tempfile.TemporaryFile("w+") as errors:
            with subprocess.Popen(words, cwd=self.scratch, stdout=out, stderr=errors) as process:
                _, status, usage = os.wait4(process.pid, 0)
                process.returncode = os.waitstatus_to_exitcode(status)
            if process.returncode not in RESULT_STATUSES:
                errors.seek(0)
                raise MeasurementError(f"{shlex.join(words)} exited with {process.returncode}:\n{errors.read()}")
            out.seek(0)
            return Output(out.read(), usage.ru_utime + usage.ru_stime, usage.ru_maxrss / RSS_PER_MIB)

    def summaries(self, arguments: str, seeds: int) -> list[Json]:
        """Run a scenario to its end with each seed, and return the `summary` lines."""
        command = f"run {arguments} --keep-going --format json --no-observations"
        return [self.sim(f"{command} --seed {seed}").line("summary") for seed in range(seeds)]

    def publish(self, page: str, name: str, body: str, method: str) -> None:
        """Replace a marked block with `body` and a sentence on how it was measured."""
        build = self.sim("--version").text.strip()
        source = paragraph(f"{method} Measured with {build} on {hardware()}.")
        path = self.root / page
        before, begin, rest = path.read_text(encoding="utf-8").partition(f"<!-- {name} -->\n")
        _, end, after = rest.partition(f"<!-- end of {name} -->")
        if not end:
            raise MeasurementError(f"{path} has no block named {name}")
        write_atomically(path, f"{before}{begin}{body}\n\n{source}\n{end}{after}".encode())
        print(f"wrote {name} in {path}", flush=True)


def write_atomically(path: Path, content: bytes) -> None:
    """Replace a file so that an interruption leaves either the old or the new content."""
    temporary = path.with_name(f".{path.name}.{os.getpid()}")
    try:
        temporary.write_bytes(content)
        temporary.replace(path)
    finally:
        temporary.unlink(missing_ok=True)


def hardware() -> str:
    """Describe this machine's processor."""
    cpuinfo = Path("/proc/cpuinfo")
    model = re.search(r"^model name\s*: (.+)$", cpuinfo.read_text(), re.MULTILINE) if cpuinfo.exists() else None
    return f"{model[1] if model else platform.machine()}, {os.cpu_count()} cores"


def paragraph(text: str) -> str:
    """Wrap text at the manual's width."""
    return textwrap.fill(text, 120, break_long_words=False, break_on_hyphens=False)


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Format a Markdown table."""
    first, *others = (f"| {' | '.join(row)} |" for row in (head, *rows))
    return "\n".join([first, "|---" * len(head) + "|", *others])


def duration(nanoseconds: float | None) -> str:
    """Format a duration. `None` stands for something that did not happen before the run ended."""
    if nanoseconds is None:
        return "never"
    seconds = nanoseconds / 1e9
    if seconds == 0:
        return "0"
    if seconds < 1:
        return f"{seconds * 1000:.0f} ms"
    if seconds < 10:
        return f"{seconds:.1f} s"
    minutes, rest = divmod(round(seconds), 60)
    return f"{seconds:.0f} s" if minutes < 2 else f"{minutes} min {rest} s"


def worst(runs: Sequence[Json], field: str) -> int | None:
    """Return the largest value of a field, or `None` if it is null in any run."""
    values = [run[field] for run in runs]
    return None if None in values else int(max(values))


def median_and_worst(runs: Sequence[Json], field: str) -> str:
    """Format the median and, in brackets, the largest value of a duration."""
    median = statistics.median(float("inf") if run[field] is None else run[field] for run in runs)
    return f"{duration(None if median == float('inf') else median)} ({duration(worst(runs, field))})"


def verdict(runs: Sequence[Json]) -> str:
    """Format the worst verdict, with its frequency unless all runs share it."""
    statuses: list[str] = [run["status"] for run in runs]
    status = max(statuses, key=VERDICTS.index)
    count = statuses.count(status)
    return status.upper() + ("" if count == len(runs) else f" in {count} of {len(runs)}")


def split_brain(session: Session) -> None:
    """Measure a WAN cut for each variant of `sim outcomes`, and for three choices of settings."""
    page, seeds = "docs/findings/split-brain.md", 1 if session.quick else 8
    # `sim outcomes` prints no JSON, so its scenarios are run one by one.
    scenarios = re.split(r"^(?=name: )", session.sim("outcomes --cut 30s --show").text, flags=re.MULTILINE)
    rows = []
    for scenario in filter(None, scenarios):
        header = re.match(r'name: wan-cut-(.+)-30s\ndescription: (".*")\n', scenario)
        if not header:
            raise MeasurementError(f"unexpected scenario from `sim outcomes --show`: {scenario[:80]}")
        (session.scratch / "variant.yaml").write_text(scenario, encoding="utf-8")
        runs = session.summaries("variant.yaml", seeds)
        split = sum(run["split_brain_ns"] > 0 for run in runs)
        rows.append(
            [
                f"`{header[1]}`: {json.loads(header[2])}",
                verdict(runs),
                duration(worst(runs, "write_outage_ns")),
                f"{worst(runs, 'lost_records'):,}",
                f"{duration(worst(runs, 'split_brain_ns'))} ({split}/{seeds})" if split else "none",
                duration(worst(runs, "recovery_ns")),
            ]
        )
    head = ["variant", "verdict", "write outage", "lost records", "split brain (runs)", "recovery"]
    method = f"Worst values of the first {seeds} seeds of the scenarios from `sim outcomes --cut 30s --show`."
    session.publish(page, "variants", table(head, rows), method)

    rows = []
    for min_isr, acks in ((3, "all"), (2, "all"), (2, "1")):
        settings = f"--set min.insync.replicas={min_isr} --set acks={acks}"
        command = f"run three-zookeepers-2-1 --cut 60s {settings} --keep-going --format json --no-observations"
        runs = []
        for seed in range(seeds):
            output = session.sim(f"{command} --seed {seed}")
            runs.append(output.line("summary") | {"total": output.line("figures")["figures"]["longest_outage"]})
        rows.append([str(min_isr), acks, duration(worst(runs, "total")), f"{worst(runs, 'lost_records'):,}"])
    head = ["`min.insync.replicas`", "`acks`", "total outage", "lost records"]
    method = f"Worst values of the first {seeds} seeds of `sim run three-zookeepers-2-1 --cut 60s`."
    session.publish(page, "settings", table(head, rows), method)


def incidents(session: Session) -> None:
    """Measure the built-in scenarios of full disks, kills and restarts."""
    seeds = 1 if session.quick else 4
    rows = []
    for name in ("skewed-disk-full", "kill-everything", "power-loss-everywhere", "rolling-restart"):
        runs = session.summaries(name, seeds)
        outage, recovery = (duration(worst(runs, field)) for field in ("write_outage_ns", "recovery_ns"))
        rows.append([f"`{name}`", outage, f"{worst(runs, 'lost_records'):,}", recovery])
    body = table(["scenario", "write outage", "lost records", "recovery"], rows)
    session.publish(
        "docs/findings/crashes.md", "incidents", body, f"Worst values of the first {seeds} seeds of `sim run`."
    )


def rto_rpo(session: Session) -> None:
    """Measure each disaster recovery strategy when a site is destroyed."""
    options = "--seeds 0..1 --strategy stretch" if session.quick else "--seeds 0..10"
    rows = []
    for disaster, link in (("site-destroyed", "healthy"), ("narrow-line-then-destroyed", "bandwidth-limited")):
        lines = session.sim(f"dr --disaster {disaster} {options} --format json").lines("disaster")
        for strategy in dict.fromkeys(line["strategy"] for line in lines):
            runs = [line for line in lines if line["strategy"] == strategy]
            rto, rpo = (median_and_worst(runs, field) for field in ("rto_ns", "rpo_ns"))
            rows.append([f"`{strategy}`", link, rto, rpo, f"{worst(runs, 'lost'):,}"])
    body = table(["strategy", "link before the disaster", "RTO", "RPO", "most records lost"], rows)
    method = (
        f"Median and, in brackets, worst value of `sim dr {options}` with the disasters `site-destroyed` and "
        "`narrow-line-then-destroyed`."
    )
    session.publish("docs/findings/rto-rpo.md", "strategies", body, method)


def validation(session: Session) -> None:
    """Compare the models with the measured runs of real clusters."""
    rows = []
    for system, data, full_seeds in VALIDATED[:1] if session.quick else VALIDATED:
        seeds = 2 if session.quick else full_seeds
        output = session.sim(f"fidelity --seeds {seeds} --format json --data", REPOSITORY / f"sim/data/{data}.jsonl")
        cases = output.lines("case")
        listed = [finding for case in cases for finding in case["findings"]]
        findings = [finding["agree"] for finding in listed if finding["compared"]]
        baseline = [f"{len(findings) * (1 - chance['mean']):.0f}" for chance in output.lines("chance")]
        rows.append(
            [
                system,
                str(sum(case["real_runs"] for case in cases)),
                str(seeds),
                f"{sum(findings)} of {len(findings)}",
                str(len(listed) - len(findings)),
                baseline[0] if baseline else "too few seeds",
                "yes" if output.line("outcome")["pass"] else "no",
            ]
        )
    head = ["system", "real runs", "seeds", "findings that agree", "not compared", "baseline", "explained by chance"]
    method = "From `sim fidelity --data sim/data/FILE --seeds N`."
    session.publish("docs/findings/validation.md", "agreement", table(head, rows), method)


def bug_search(session: Session) -> None:
    """Measure the CPU time that fuzzing needs to find each known bug."""
    defects = "no-min-isr fetch-without-epoch" if session.quick else ""
    options = f"--within {8 if session.quick else session.within} --at-least 1 --shrink 0s --jobs 1"
    output = session.sim(f"defects hunt {defects} {options} --format json")
    found, missed = [], []
    for line in output.lines("defect"):
        (run,) = line["campaigns"]
        cells = [f"`{line['defect']}`", line["scope"], search_conditions(line)]
        if run["first_at"]:
            found.append([*cells, f"{run['first_at']:,}", cpu_cost(line), run["law"]])
        else:
            missed.append([*cells, f"{run['schedules']:,}"])
    skipped = [[f"`{line['defect']}`", f"It {line['reason']}."] for line in output.lines("skipped")]
    summary = output.line("summary")
    scopes = summary["found_by_scope"]
    result = (
        f"The search found {summary['found']} of {summary['defects'] + len(skipped)} known bugs: "
        f"{scopes['generated']} on generated clusters, {scopes['scenario']} on the cluster of the bug's scenario, and "
        f"{scopes['narrowed']} there with narrowed fault kinds. It missed {len(missed)}, and did not search for "
        f"{len(skipped)}. The geometric mean of the CPU seconds per searched bug is {cpu_cost(summary)}."
    )
    conditions = ["scope", "faults and settings"]
    tables = [
        (["found", *conditions, "first failing schedule", "CPU seconds", "violated invariant"], found),
        (["missed", *conditions, "schedules"], missed),
        (["not searched", "reason"], skipped),
    ]
    body = "\n\n".join([paragraph(result), *(table(head, rows) for head, rows in tables if rows)])
    session.publish("docs/findings/bug-search.md", "hunts", body, f"From `sim defects hunt {options}`.")


def pools(session: Session) -> None:
    """Measure the finds per CPU second in each pool of rare bugs."""
    seeds = f"{FIRST_POOL_SEED}..{FIRST_POOL_SEED + (8 if session.quick else 2048)}"
    rows = []
    for name, scenario, profile in POOLS:
        bugs = (REPOSITORY / f"benches/pools/{name}.txt").read_text().split()
        options = f"--scenario {scenario} --profile {profile} --pool {seeds} --jobs 1 --format json"
        output = session.sim(f"defects hunt {' '.join(bugs)} {options}")
        result = output.line("pool")
        found = [f"`{line['defect']}` {line['clusters']}" for line in output.lines("finds") if line["clusters"]]
        rate = f"{result['finds_per_cpu_second']:.2f}"
        rows.append([f"`{name}`", rate, f"{result['found']} of {len(bugs)}", ", ".join(found)])
    body = table(["pool", "finds per CPU second", "bugs found", "finds by bug"], rows)
    session.publish("docs/findings/bug-search.md", "pools", body, f"From `sim defects hunt BUGS --pool {seeds}`.")


def search_conditions(line: Json) -> str:
    """Describe the faults and settings with which a bug was searched."""
    faults = line["profile"]
    if line["kinds"]:
        faults = f"only {', '.join(line['kinds'])}" + (", with operations" if faults == "operations" else "")
    return "; ".join([faults, *(f"`{setting}`" for setting in line["settings"])])


def cpu_cost(line: Json) -> str:
    """Format the CPU seconds to the first failure."""
    seconds = line["cpu_seconds"]
    return ("over " if line["lower_bound"] else "") + (f"{seconds:.2f}" if seconds < 10 else f"{seconds:.0f}")


def sized_cluster(brokers: int, partitions: int, seconds: int) -> Json:
    """Return a scenario with a cluster of the given size in two sites, and one cut of 10 s."""
    sites = ("a", "b")
    hosts = {f"kafka{n}": {"site": sites[n % 2]} for n in range(1, brokers + 1)}
    hosts |= {f"zk{n}": {"site": sites[n % 2]} for n in (1, 2, 3)} | {"app": {"site": "b"}}
    return {
        "topology": {"sites": sites, "hosts": hosts, "links": [{"between": sites, "delay": "15ms"}]},
        "cluster": {
            "zookeeper": {"servers": {n: {"host": f"zk{n}"} for n in (1, 2, 3)}},
            "kafka": {"brokers": {n: {"host": f"kafka{n}"} for n in range(1, brokers + 1)}},
        },
        "workload": {
            "topics": partitions // 10,
            "partitions": 10,
            "replication_factor": 3,
            "records_per_second": 100,
            "producers": [{"host": "app"}],
            "consumers": [{"host": "app"}],
        },
        "phases": {"faults": f"{seconds}s"},
        "schedule": {"faults": [{"at": "10s", "for": "10s", "fault": "cut", "between": sites}]},
    }


def run_cost(output: Output) -> list[str]:
    """Format the events, CPU time and peak memory of one run."""
    return [f"{output.line('end')['events']:,}", f"{output.cpu_seconds:.2f} s", f"{output.peak_mib:,.0f} MiB"]


def performance(session: Session) -> None:
    """Measure the cost of single runs by size, and the speed of fuzzing."""
    page = "docs/findings/performance.md"
    sizes = [(4, 100, 60), (64, 100, 60), (256, 100, 60), (4, 1_000, 60), (4, 10_000, 60), (4, 100, 3_600)]
    rows = []
    for size in sizes[:2] if session.quick else sizes:
        (session.scratch / "sized.yaml").write_text(json.dumps(sized_cluster(*size)), encoding="utf-8")
        output = session.sim("run sized.yaml --keep-going --format json --no-observations")
        rows.append([f"{size[0]}", f"{size[1]:,}", f"{size[2]:,} s", *run_cost(output)])
    head = ["brokers", "partitions", "fault phase", "events", "CPU time", "peak memory"]
    method = "One `sim run` each, with ZooKeeper, 100 records/s, replication factor 3 and one cut of 10 s."
    session.publish(page, "runs", table(head, rows), method)

    rows = []
    for options, full_count in CAMPAIGNS:
        count = 2 if session.quick else full_count
        command = f"fuzz --seeds 0..{count} {options}".strip()
        cpu_seconds = session.sim(f"{command} --jobs 1 --json fuzz.json").cpu_seconds
        result = json.loads((session.scratch / "fuzz.json").read_text(encoding="utf-8"))
        each = cpu_seconds / result["schedules"]
        rows.append([f"`sim {command}`", f"{cpu_seconds:.0f}", f"{1 / each:.1f}", f"{each * 1e6 / 3600:.0f}"])
    head = ["campaign", "CPU seconds", "schedules per CPU second", "core-hours per million schedules"]
    session.publish(page, "campaigns", table(head, rows), "One run each, with `--jobs 1`.")


def write_brokers(directory: Path, brokers: int) -> None:
    """Create a directory with the properties of KRaft brokers in three zones."""
    directory.mkdir()
    voters = ",".join(f"{901 + zone}@controller.zone-{zone}.example:9093" for zone in range(3))
    for broker in range(brokers):
        (directory / f"broker{broker}.properties").write_text(
            f"process.roles=broker\nnode.id={broker}\nbroker.rack=zone-{broker % 3}\nmin.insync.replicas=2\n"
            f"controller.quorum.voters={voters}\ncontroller.listener.names=CONTROLLER\n"
            f"listeners=PLAINTEXT://kafka{broker}.zone-{broker % 3}.example:9092\n",
            encoding="utf-8",
        )


def write_scattered_topics(directory: Path, brokers: int, topics: int) -> None:
    """Write topics of 100 partitions with a random replica in each zone, so that most pairs of brokers replicate."""
    generator = random.Random(1)
    with (directory / "topics.txt").open("w", encoding="utf-8") as listing:
        for topic in range(topics):
            listing.write(f"Topic: t{topic}\tPartitionCount: 100\tReplicationFactor: 3\tConfigs: \n")
            for partition in range(100):
                replicas = [generator.randrange((topic + partition + index) % 3, brokers, 3) for index in range(3)]
                ids = ",".join(map(str, replicas))
                state = f"Leader: {replicas[0]}\tReplicas: {ids}\tIsr: {ids}"
                listing.write(f"\tTopic: t{topic}\tPartition: {partition}\t{state}\n")


def large_runs(session: Session) -> None:
    """Measure the loss of a zone in a large cluster, by number of partitions and by load."""
    brokers = 6 if session.quick else 36
    fault = "--duration 100s --cut forever --cut-site zone-0 --cut-kind power-loss"
    rows = []
    for topics, rate in [(1, 30)] if session.quick else [(1, 300), (10, 300), (100, 300), (10, 3_000)]:
        directory = session.scratch / f"cluster-{topics}-{rate}"
        write_brokers(directory, brokers)
        write_scattered_topics(directory, brokers, topics)
        size = f"--max-partitions {topics * 100} --rate {rate}"
        output = session.sim(f"run {fault} {size} --format json --no-observations --cluster", directory)
        rows.append([f"{topics * 100:,}", f"{rate:,}", *run_cost(output)])
    head = ["partitions", "records/s", "events", "CPU time", "peak memory"]
    method = f"One `sim run --cluster DIR {fault}` each, with {brokers} KRaft brokers in three zones."
    session.publish("docs/findings/performance.md", "large-runs", table(head, rows), method)


def write_large_cluster(directory: Path, brokers: int, topics: int) -> None:
    """Write the files of a three-zone cluster with 100 partitions per topic. Only `t7-77` is misplaced."""
    write_brokers(directory, brokers)
    with (directory / "topics.txt").open("w", encoding="utf-8") as listing:
        for topic in range(topics):
            listing.write(f"Topic: t{topic}\tPartitionCount: 100\tReplicationFactor: 3\tConfigs: \n")
            for partition in range(100):
                leader = (topic + partition) % brokers
                step = (3 if (topic, partition) == (7, 77) else 1) * (1 if leader < brokers // 2 else -1)
                ids = ",".join(str(leader + step * index) for index in range(3))
                state = f"Leader: {leader}\tReplicas: {ids}\tIsr: {ids}"
                listing.write(f"\tTopic: t{topic}\tPartition: {partition}\t{state}\n")


def audits(session: Session) -> None:
    """Measure audits of large clusters, up to their first line and to their end."""
    rows = []
    for brokers, topics in [(12, 20)] if session.quick else [(36, 210), (100, 2_000)]:
        directory = session.scratch / f"cluster-{brokers}"
        write_large_cluster(directory, brokers, topics)
        words = [str(session.program), "audit", "--cluster", str(directory)]
        start = time.monotonic()
        with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
            lines = [(time.monotonic() - start, line) for line in process.stdout or []]
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode != 0 or "t7-77 goes offline" not in lines[0][1]:
            raise MeasurementError(f"{shlex.join(words)} did not name the misplaced partition")
        times = [f"{lines[index][0]:.1f} s" for index in (0, -1)]
        rows.append([f"{brokers}", f"{topics * 100:,}", *times, f"{usage.ru_maxrss / RSS_PER_MIB:,.0f} MiB"])
    head = ["brokers", "partitions", "first findings", "whole audit", "peak memory"]
    method = "Wall-clock time of one `sim audit --cluster DIR` each, which names and fixes one misplaced partition."
    session.publish("docs/findings/performance.md", "audits", table(head, rows), method)


def search(session: Session) -> None:
    """Measure the search of a large repository for its only deployment."""
    count, log_mib = (500, 1) if session.quick else (50_000, 1_024)
    root = session.scratch / "repository"
    endings = ("yaml", "json", "properties", "java", "txt")
    for number in range(count):
        path = root / f"team-{number % 50}" / f"service-{number % 1_000}" / f"{number}.{endings[number // 1_000 % 5]}"
        path.parent.mkdir(parents=True, exist_ok=True)
        subject = "kafka" if number % 20 == 0 else "http"
        path.write_text("".join(f"{subject}_{line}: {number}\n" for line in range(100)), encoding="utf-8")
    write_brokers(root / "deploy", 6)
    with (root / "deploy" / "server.log").open("w", encoding="utf-8") as log:
        for _ in range(log_mib):
            log.write("INFO [Broker id=1] Kafka started\n" * (2**20 // 33))
    start = time.monotonic()
    output = session.sim("import repository")
    row = [f"{count:,}", f"{log_mib:,} MiB", f"{time.monotonic() - start:.1f} s", f"{output.peak_mib:,.0f} MiB"]
    method = "Wall-clock time of one `sim import DIR` with a warm page cache. One file in twenty mentions Kafka."
    figures = table(["files", "log", "time", "peak memory"], [row])
    session.publish("docs/findings/performance.md", "search", figures, method)


def screenshot(session: Session) -> None:
    """Retake the picture of the HTML report."""
    names = (os.environ.get("CHROMIUM"), "chromium", "chromium-browser", "google-chrome")
    browser = next((path for name in names if name and (path := shutil.which(name))), None)
    if not browser:
        print("skipped: the screenshot needs Chromium on the PATH or in CHROMIUM")
        return
    command = "report two-sites-witness --seed 0"
    session.sim(f"{command} -o run.html")
    picture = session.scratch / "run.png"
    flags = [
        "--headless",
        "--disable-gpu",
        "--hide-scrollbars",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        # The report is self-contained, so the browser needs no network.
        "--host-resolver-rules=MAP * ~NOTFOUND",
        "--window-size=1440,1360",
        "--virtual-time-budget=5000",
        f"--user-data-dir={session.scratch / 'browser'}",
        f"--screenshot={picture}",
    ]
    if os.geteuid() == 0:
        flags.append("--no-sandbox")  # Chromium's sandbox does not start as root.
    url = (session.scratch / "run.html").as_uri()
    done = subprocess.run([browser, *flags, url], capture_output=True, text=True, timeout=300, check=False)
    if not picture.exists():
        raise MeasurementError(f"{browser} took no screenshot:\n{done.stderr}")
    write_atomically(session.root / "docs/report.png", picture.read_bytes())
    body = "![HTML report of a network partition between two data centres with a witness](../report.png)"
    session.publish("docs/guides/reports.md", "screenshot", body, f"From `sim {command}`.")


PARTS: dict[str, Callable[[Session], None]] = {
    "performance": performance,
    "large-runs": large_runs,
    "audits": audits,
    "search": search,
    "split-brain": split_brain,
    "incidents": incidents,
    "rto-rpo": rto_rpo,
    "screenshot": screenshot,
    "validation": validation,
    "bug-search": bug_search,
    "pools": pools,
}


def main() -> int:
    """Run the selected parts and return the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sim", type=Path, help="the program to measure, such as target/dist/sim")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=list(PARTS), help="run only these parts")
    parser.add_argument("--within", type=int, default=2048, metavar="N", help="schedules per search (default: 2048)")
    parser.add_argument("--quick", action="store_true", help="test this script: tiny sizes, written to target/figures")
    arguments = parser.parse_args()
    root = REPOSITORY / "target/figures" if arguments.quick else REPOSITORY
    try:
        if arguments.quick:
            shutil.copytree(REPOSITORY / "docs", root / "docs", dirs_exist_ok=True)
        for name in arguments.only:
            with tempfile.TemporaryDirectory() as scratch:
                PARTS[name](Session(arguments.sim.resolve(), root, Path(scratch), arguments.quick, arguments.within))
    except (MeasurementError, OSError, subprocess.TimeoutExpired) as error:
        print(f"error: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
