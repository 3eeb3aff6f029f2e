"""Test the six commands that take --kafka-jars on Kafka's real jars.

SIM names the program, and KAFKA_JARS the directory of the jars.
"""

import json
import subprocess
import tempfile
import unittest
import zipfile
from pathlib import Path

from common import JARS, SIM

# With a single replica, the writes stall for as long as its broker is down, whatever the seed.
SCENARIO = """
name: small
base: three-zones
workload: {topics: 1, partitions: 3, replication_factor: 1, records_per_second: 3}
phases: {warm_up: 10s, faults: 12s, quiet_hold: 2s}
expect:
"""
RUN = ("run", "small.yaml", "--seed", "0", "--fault", "pause broker1 at 1s for 6s")
GATE = ("--max-outage", "3s")


class Commands(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = Path(directory.name)
        (self.directory / "small.yaml").write_text(SCENARIO)

    def sim(self, status: int, *words: str) -> str:
        """Run the program, check its exit status, and return its standard output."""
        done = subprocess.run(
            [SIM, *words], cwd=self.directory, capture_output=True, text=True, timeout=600, check=False
        )
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def hosted(self, status: int, *words: str) -> str:
        adapters = ["--set=kafka_code=both"] if words[0] in ("run", "fuzz") else []
        return self.sim(status, *words, *adapters, "--kafka-jars", str(JARS))

    def read(self, name: str) -> str:
        return (self.directory / name).read_text()

    def test_a_passing_run_names_its_code_and_replays_with_the_same_log(self) -> None:
        self.assertRegex(self.hosted(0, *RUN, "--record", "a.flt"), r"Code +Kafka 4\S+ ran the controllers")
        log = self.read("a.kafka.log")
        self.assertRegex(log, r"(?m)^ *\d+\.\d+ \S+ INFO ")

        (self.directory / "a.kafka.log").unlink()
        self.assertIn("the same run", self.hosted(0, "replay", "a.flt"))
        self.assertEqual(self.read("a.kafka.log").count("\n"), log.count("\n"))

    def test_a_failure_of_the_models_is_confirmed_and_examined(self) -> None:
        self.sim(1, *RUN, *GATE, "--record", "a.flt")
        self.assertIn("ran the controllers", self.hosted(1, "explain", "a.flt", "--jobs", "1"))

        self.assertNotIn("differs", self.hosted(1, "report", "a.hosted.flt", "-o", "a.html"))
        self.assertIn("ran the controllers", self.read("a.html"))

        self.assertIn("--kafka-jars", self.hosted(0, "shrink", "a.hosted.flt", "--runs", "3", "--jobs", "1"))
        self.assertIn("kafka_code: both", self.read("a.hosted.min.yaml"))

        patched = "kafka/cluster/Partition.class"
        with zipfile.ZipFile(next(JARS.glob("kafka_2.13-*[0-9T].jar"))) as jar:
            jar.extract(patched, self.directory / "patch")
        answer = json.loads(self.hosted(1, "replay", "a.hosted.flt", "--format", "json", "--kafka-jars", "patch"))
        self.assertEqual(
            (answer["answer"], answer["reproduced"], answer["differing_files"]), ("reproduced", 8, [patched])
        )

    def test_an_allowed_loss_is_reproduced_only_by_a_loss(self) -> None:
        words = ("run", "small.yaml", "--seed", "0", "--fault", "lose-disk broker1 at 5s for 1s", "--record", "a.flt")
        self.assertIn("DEGRADED  DATA LOSS", self.sim(0, *words, "--allow", "lost-records"))
        self.assertRegex(self.hosted(0, "replay", "a.flt"), "^reproduced: lost-records")

    def test_a_campaign_runs_on_the_jars(self) -> None:
        self.hosted(0, "fuzz", "small.yaml", "--profile", "wan", "--seeds", "0..2", "--jobs", "1", "--out", "out")
        self.assertIn("kafka_code: both", self.read("out/campaign.json"))
        self.assertIn("2 schedules", self.hosted(0, "merge", "out", "--out", "merged"))


if __name__ == "__main__":
    unittest.main()
