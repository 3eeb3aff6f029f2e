"""Measure which lines of Kafka a campaign reaches, with JaCoCo.

The arguments are a new directory and flags of `sim fuzz`. The directory gets the campaign, and JaCoCo's report as
`report.csv` and `html/`. The campaign must run one release.
"""

import csv
import os
import subprocess
import sys
import zipfile
from collections import Counter
from pathlib import Path

from common import RELEASES, sim

VERSION = "0.8.14"
JDK = Path(os.environ["FAULTLINE_JDK"]) / "bin"
# A package belongs to the first part that has a prefix of it. Tools and generated messages belong to none.
PARTS = {
    "group coordinator": ("kafka.coordinator.group", "coordinator.group", "coordinator.common"),
    "transaction coordinator": ("kafka.coordinator.transaction", "coordinator.transaction"),
    "share groups": ("kafka.server.share", "coordinator.share", "server.share"),
    "broker": ("kafka.server", "kafka.cluster", "kafka.log", "kafka.network", "server", "storage"),
    "controller and Raft": ("kafka.raft", "kafka.controller", "controller", "raft", "image", "metadata"),
    "producer": ("clients.producer",),
    "consumers": ("clients.consumer",),
    "admin client": ("clients.admin",),
}


def jacoco(work: Path, *words: str) -> None:
    """Run a command of JaCoCo."""
    java = (JDK / "java", "-XX:TieredStopAtLevel=1", "-jar", f"org.jacoco.cli-{VERSION}-nodeps.jar")
    subprocess.run([*java, *words, "--quiet"], cwd=work, check=True)


def prepare_agents(work: Path) -> str:
    """Fetch JaCoCo and build the agent that saves its data. Return the JVM's options."""
    for artifact in (f"org.jacoco.agent:{VERSION}:jar:runtime", f"org.jacoco.cli:{VERSION}:jar:nodeps"):
        copy = ("dependency:copy", f"-Dartifact=org.jacoco:{artifact}", "-DoutputDirectory=.")
        subprocess.run(["mvn", "-q", "-B", *copy], cwd=work, check=True)
    agent = work / f"org.jacoco.agent-{VERSION}-runtime.jar"
    subprocess.run([JDK / "javac", "-cp", agent, "-d", work, Path(__file__).with_name("Dump.java")], check=True)
    with zipfile.ZipFile(work / "dump.jar", "w") as jar:
        jar.writestr("META-INF/MANIFEST.MF", "Premain-Class: Dump\n")
        jar.write(work / "Dump.class", "Dump.class")
    return f"-javaagent:{agent}=output=none,excludes=* -javaagent:{work}/dump.jar={work}"


def instrument(work: Path, rewritten: Path) -> None:
    """Add probes to Kafka's classes in a jar of the cache, and keep those without probes as `classes.jar`.

    An agent cannot do that, because the JVM verifies what an agent has changed, and these classes have no stack maps.
    """
    with zipfile.ZipFile(rewritten) as jar:
        classes = {name: jar.read(name) for name in jar.namelist()}
    with zipfile.ZipFile(work / "classes.jar", "w") as jar:
        for name, code in classes.items():
            if part_of(name.rpartition("/")[0].replace("/", ".")):
                jar.writestr(name, code)

    jacoco(work, "instrument", "classes.jar", "--dest=probed")
    with zipfile.ZipFile(work / "probed/classes.jar") as jar:
        classes |= {name: jar.read(name) for name in jar.namelist()}
    with zipfile.ZipFile(rewritten, "w") as jar:
        for name, code in classes.items():
            jar.writestr(name, code)


def fuzz(*words: str, **environment: str) -> str:
    """Run a campaign with the script's flags, and return its first line."""
    status, output = sim(Path.cwd(), "fuzz", *sys.argv[2:], *words, limit=86_400, **environment)
    if status not in (0, 1):
        sys.exit(output)
    return output.splitlines()[0]


def part_of(package: str) -> str | None:
    """Return the part of Kafka that a package belongs to."""
    if package.endswith(".generated"):
        return None
    short = package.removeprefix("org.apache.kafka.")
    return next((part for part, prefixes in PARTS.items() if short.startswith(prefixes)), None)


def main() -> None:
    """Run the campaign, and print the share of each part's lines that it has reached."""
    work = Path(sys.argv[1]).resolve()
    # The classes with probes must not get into the shared cache.
    cache = work / "cache/faultline"
    cache.mkdir(parents=True)
    RELEASES.mkdir(parents=True, exist_ok=True)
    (cache / "releases").symlink_to(RELEASES)
    os.environ.update(XDG_CACHE_HOME=str(cache.parent), FAULTLINE_FIX_RERUNS="0")
    options = f"{os.environ.get('FAULTLINE_JVM_OPTIONS', '')} {prepare_agents(work)}"

    fuzz("--for=1s")
    [rewritten] = cache.glob("jars-*/classes.jar")
    instrument(work, rewritten)
    print(fuzz(f"--out={work}/campaign", FAULTLINE_JVM_OPTIONS=options))

    dumps = map(str, work.glob("*.exec"))
    jacoco(work, "report", *dumps, "--classfiles=classes.jar", "--csv=report.csv", "--html=html")
    reached: Counter[str | None] = Counter()
    lines: Counter[str | None] = Counter()
    with (work / "report.csv").open() as file:
        for row in csv.DictReader(file):
            reached[part_of(row["PACKAGE"])] += int(row["LINE_COVERED"])
            lines[part_of(row["PACKAGE"])] += int(row["LINE_COVERED"]) + int(row["LINE_MISSED"])
    for part in filter(lines.get, PARTS):
        print(f"{part:<24} {reached[part]:>6} of {lines[part]:>6} lines, {reached[part] / lines[part]:.0%}")


if __name__ == "__main__":
    main()
