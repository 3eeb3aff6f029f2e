"""Measure which branches of Kafka's deciding classes the generated schedules reach, with JaCoCo.

It prints a table of the classes, and writes the methods with unreached branches to OUT/unreached.tsv.
"""

import argparse
import os
import socket
import subprocess
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

from common import JARS, command, fuzz_words

JACOCO = Path(os.environ["JACOCO"])
CLI: list[str | Path] = ["java", "-XX:TieredStopAtLevel=1", "-jar", JACOCO / "org.jacoco.cli-nodeps.jar"]
DUMP_SECONDS = 10
PROFILES = ("everything", "operations")
CLASSES = {
    "org/apache/kafka/controller": (
        "ReplicationControlManager PartitionChangeBuilder PartitionReassignmentReplicas PartitionReassignmentRevert "
        "ClusterControlManager BrokerHeartbeatManager BrokersToIsrs BrokersToElrs QuorumController"
    ),
    "org/apache/kafka/raft": "KafkaRaftClient QuorumState LeaderState FollowerState",
    "org/apache/kafka/raft/internals": "AddVoterHandler RemoveVoterHandler",
    "kafka/cluster": "Partition",
    "kafka/server": "ReplicaManager AbstractFetcherThread ReplicaFetcherThread",
}
NAMES = [f"{package}/{name}" for package, names in CLASSES.items() for name in names.split()]


def record(profile: str, seeds: str, out: Path) -> None:
    """Run a campaign. Its JVM is killed at the end, so the coverage is read periodically and lacks the last seconds."""
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = str(unused.getsockname()[1])
    includes = ":".join(name.replace("/", ".") + "*" for name in NAMES)
    options = f"output=tcpserver,address=127.0.0.1,port={port},includes={includes}"
    environment = os.environ | {"JAVA_TOOL_OPTIONS": f"-javaagent:{JACOCO}/org.jacoco.agent-runtime.jar={options}"}
    dump = [*CLI, "dump", "--address", "127.0.0.1", "--port", port, "--retry", "0", "--destfile", out / "jacoco.exec"]

    words = command(*fuzz_words("both", seeds, out / profile), f"--profile={profile}")
    with (out / f"{profile}.txt").open("w") as report, subprocess.Popen(words, env=environment, stdout=report) as sim:
        while sim.returncode is None:
            try:
                sim.wait(DUMP_SECONDS)
            except subprocess.TimeoutExpired:
                # This fails while no JVM runs. The report fails if no dump has succeeded.
                subprocess.run(dump, capture_output=True, check=False)
    if sim.returncode not in (0, 1):
        raise RuntimeError(f"the campaign of `{profile}` exited with status {sim.returncode}")


def summarise(out: Path) -> None:
    """Print the branches of each class, including those of its inner classes."""
    report = [*CLI, "report", out / "jacoco.exec", "--quiet", "--xml", out / "jacoco.xml"]
    for pattern in ("kafka_*.jar", "kafka-metadata*.jar", "kafka-raft*.jar"):
        report += ["--classfiles", next(JARS.glob(pattern))]
    subprocess.run(report, check=True)

    reached: Counter[str] = Counter()
    missed: Counter[str] = Counter()
    methods = []
    for element in ElementTree.parse(out / "jacoco.xml").iter("class"):
        name = element.attrib["name"].partition("$")[0]
        if name not in NAMES:
            continue
        name = name.rpartition("/")[2]
        for method in element.iter("method"):
            for counter in method.findall("counter[@type='BRANCH']"):
                hits, misses = int(counter.attrib["covered"]), int(counter.attrib["missed"])
                reached[name] += hits
                missed[name] += misses
                methods.append((misses, hits, f"{name}.{method.attrib['name']}"))

    rows = [f"{misses}\t{hits}\t{method}\n" for misses, hits, method in sorted(methods, reverse=True) if misses]
    (out / "unreached.tsv").write_text("unreached\treached\tmethod\n" + "".join(rows))
    print("| class | branches | reached |\n|---|---|---|")
    for name in sorted(reached):
        print(f"| `{name}` | {reached[name] + missed[name]} | {reached[name]} |")
    print(f"| all | {reached.total() + missed.total()} | {reached.total()} |")


def main() -> None:
    """Run a campaign of each profile, and report their joint coverage."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, help="a new directory for the campaigns and the report")
    parser.add_argument("--seeds", default="0..96", help="the seeds of each profile")
    args = parser.parse_args()
    args.out.mkdir()
    for profile in PROFILES:
        record(profile, args.seeds, args.out)
    summarise(args.out)


if __name__ == "__main__":
    main()
