"""Test that Kafka's classes behave in the harness as they would on hosts, and that their runs are deterministic."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from common import HERE, JARS, SIM, command, fuzz, patch

SCENARIO = """
name: small
topology:
  sites: [a]
  hosts: {k1: {site: a}, k2: {site: a}, k3: {site: a}, c1: {site: a}, c2: {site: a}, c3: {site: a}, app: {site: a}}
cluster:
  kafka:
    mode: kraft
    version: 4.4.0
    controllers: {101: c1, 102: c2, 103: c3}
    initial_controllers: [101, 102, 103]
    brokers: {1: k1, 2: k2, 3: k3}
    options:
      min.insync.replicas: 2
      replica.fetch.max.bytes: 9000
      metadata.log.max.record.bytes.between.snapshots: 2000
workload:
  topics: [{name: orders, assignment: [[1, 2]]}]
  records_per_second: 4
  producers: [{host: app}]
  consumers: [{host: app, options: {auto.offset.reset: earliest}}]
phases: {faults: 40s, quiet_hold: 5s}
"""


class Behaviour(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = Path(directory.name)

    def call(self, status: int, words: list[str | Path]) -> str:
        done = subprocess.run(words, cwd=self.directory, capture_output=True, text=True, timeout=600, check=False)
        self.assertEqual(done.returncode, status, done.stdout[-3000:] + done.stderr)
        return done.stdout + done.stderr if status else done.stdout

    def observe(self, schedule: str, is_hosted: bool = True) -> list[dict[str, Any]]:
        """Run a schedule that must pass, and return its observations, each with its time in seconds."""
        (self.directory / "small.yaml").write_text(f"{SCENARIO}schedule: {{{schedule}}}\n")
        words = ("run", "small.yaml", "--seed=1", "--format=json")
        lines = map(json.loads, self.call(0, command(*words) if is_hosted else [SIM, *words]).splitlines())
        return [{**line["what"], "at": line["at"] / 1e9} for line in lines if line["type"] == "observation"]

    def test_the_release_loses_records_and_the_guides_patch_keeps_them(self) -> None:
        words = ("run", "forgotten-isr-expansion", "--seed=1")
        self.assertRegex(self.call(1, command(*words)), r"(?s)DATA LOSS.*known bug forgotten-isr-expansion")

        guide = (HERE.parents[2] / "docs/guides/kafka-code.md").read_text()
        (self.directory / "Fix.java").write_text(re.findall(r"(?s)```java\n(.*?)```", guide)[0])
        self.call(0, ["java", "-cp", f"{os.environ['JAVASSIST']}:{JARS}/*", "Fix.java"])
        self.assertIn("Nothing was lost", self.call(0, command(*words, patched=self.directory / "patched")))

    def test_a_controller_with_a_new_disk_loads_a_snapshot_and_becomes_a_voter_again(self) -> None:
        seen = self.observe("""faults: [{at: 1s, for: 2s, fault: lose-disk, process: controller103},
            {at: 1s, for: 2s, fault: lose-disk, process: broker2},
            {at: 15s, fault: remove-controller, process: controller103},
            {at: 25s, fault: add-controller, process: controller103}]""")
        self.assertEqual(sum(one["kind"] == "metadata_snapshot_loaded" and one["at"] > 30 for one in seen), 2)
        self.assertEqual([one["end"] for one in seen if one["kind"] == "quorum_voter_change"], ["done", "done"])

    def test_a_power_loss_tears_the_log_and_a_kill_does_not(self) -> None:
        for fault, cuts in (("host-crash, host: k2, unsynced: lose", 1), ("kill, process: broker2", 0)):
            seen = self.observe(f"faults: [{{at: 5s, for: 5s, fault: {fault}}}]")
            self.assertEqual(sum(one.get("reason") == "recovery" for one in seen), cuts, fault)

    def test_a_follower_rejoins_when_the_model_does_after_its_eligibility_was_cleared(self) -> None:
        schedule = """faults: [{at: 1s, for: 20s, fault: pause, process: broker2}],
            steps: [{at: 14s, step: set-config, topic: orders, options: {min.insync.replicas: 1}}]"""
        runs = [self.observe(schedule, is_hosted) for is_hosted in (True, False)]
        kafka, model = (max(one["at"] for one in seen if one["kind"] == "isr_change_end") for seen in runs)
        self.assertAlmostEqual(kafka, model, delta=1)

    def test_a_throttle_slows_a_reassignment_as_in_the_model(self) -> None:
        schedule = """steps: [
            {at: 1s, step: reassign, topic: orders, partitions: 0, replicas: [1, 3], throttle: 14kB/s},
            {step: verify-reassignment}, {step: replace-broker, broker: 3}]"""
        runs = [self.observe(schedule, is_hosted) for is_hosted in (True, False)]
        kafka, model = (min(one["at"] for one in seen if one["kind"] == "log_deleted") for seen in runs)
        self.assertGreater(kafka, 33, "an unthrottled copy ends at 31 s")
        self.assertAlmostEqual(kafka, model, delta=3)

    def test_an_exception_is_a_finding_and_a_class_that_does_not_fit_is_none(self) -> None:
        cases = (("IllegalStateException", 1, r"(?s)KAFKA-EXCEPTION.*Raft"), ("NoSuchMethodError", 3, "no verdict"))
        for thrown, status, expected in cases:
            code = f'if ($1 > 0L) throw new {thrown}("planted");'
            patched = patch(self.directory / thrown, "org.apache.kafka.raft.KafkaRaftClient", "pollLeader", code)
            self.assertRegex(self.call(status, command("run", "--seed=1", patched=patched)), expected)

    def test_an_exception_of_the_unmodified_release_is_named(self) -> None:
        printed = self.call(1, command("run", "controllers-without-volumes", "--seed=1", "--rate=4"))
        self.assertRegex(printed, "(?s)KAFKA-EXCEPTION.*known to throw this if a former leader")

    def test_kafka_and_the_model_refuse_a_segment_below_one_mebibyte(self) -> None:
        schedule = "steps: [{at: 1s, step: set-config, topic: orders, options: {segment.bytes: 1000}}]"
        for is_hosted in (True, False):
            self.assertIn("INVALID_CONFIG", str(self.observe(schedule, is_hosted)))

    def test_a_linkage_error_that_kafka_catches_gives_no_verdict(self) -> None:
        code = "if ($1 != null) throw new NoSuchMethodError();"
        patched = patch(self.directory, "kafka.cluster.Partition", "appendRecordsToLeader", code)
        self.assertIn("no verdict", self.call(3, command("run", "--seed=1", patched=patched)))

    def test_a_patch_outside_the_hosted_parts_gets_a_warning(self) -> None:
        patched = patch(self.directory, "kafka.server.KafkaApis", "handleFetchRequest", "{}")
        printed = self.call(1, command("run", "forgotten-isr-expansion", "--seed=1", patched=patched))
        self.assertIn("not tested: kafka/server/KafkaApis.class", printed)

    def test_a_seed_depends_neither_on_its_jvm_nor_on_the_seeds_before_it(self) -> None:
        first = fuzz("both", "12..20", self.directory / "first")
        again = fuzz("both", "15..20", self.directory / "again", jobs=2)
        self.assertEqual(again, {seed: first[seed] for seed in range(15, 20)})
        self.assertEqual([result["failure"] for result in first.values()], [None] * 8)


if __name__ == "__main__":
    unittest.main()
