"""Campaigns on a real control plane. Start it with `run`, which provides the namespaces, $SIM and $WORK.

Each test has a Kubernetes namespace that enforces the `restricted` Pod Security Standard, and `sim` has only the
rights of the Role in the manual.
"""

import json
import os
import re
import signal
import subprocess
import unittest
from pathlib import Path

from control_plane import ControlPlane, Json, until
from node import Image, Node, index_of, path_of

SIM, WORK = Path(os.environ["SIM"]), Path(os.environ["WORK"])
MANUAL = Path(__file__).parents[3] / "docs/guides/kubernetes.md"
SMALL = ["--duration", "10s", "--partitions", "2", "--rate", "10"]
FUZZ = ["fuzz", "--seeds", "0..32", *SMALL]
# The smallest campaign with two shards.
TINY = ["fuzz", "--seeds", "7..9", *SMALL]
FAILING = ["fuzz", "--seeds", "0..32", "--defect", "no-min-isr", "--profile", "disk", *SMALL]
SURVEY = ["survey", "stretch-cluster", "--seeds", "0..3", "--topics", "1", *SMALL, "--max-outage", "1ms"]
OUTPUTS = ["--out", "out", "--junit", "junit.xml", "--json", "summary.json"]

plane = ControlPlane(WORK)
node = Node(plane)


def setUpModule() -> None:
    unittest.addModuleCleanup(plane.stop)
    plane.start()
    node.start()
    unittest.addModuleCleanup(node.stop)
    node.images["same"] = Image(SIM)


def on_kubernetes(shards: int, image: str = "same") -> list[str]:
    return ["--kubernetes", "--image", image, "--shards", str(shards)]


def another_build() -> Path:
    """Returns a copy of the program that has another version."""
    version = subprocess.run([SIM, "--version"], check=True, capture_output=True).stdout.split(maxsplit=1)[1].strip()
    copy = WORK / "other-sim"
    copy.write_bytes(SIM.read_bytes().replace(version, b"9" + version[1:]))
    copy.chmod(0o755)
    return copy


class Campaigns(unittest.TestCase):
    """Helpers. `sim` runs in the directory `cluster`, or in `local` for the run to compare with."""

    def setUp(self) -> None:
        plane.check()
        node.paused, node.serves_logs = set(), True
        self.namespace = self._testMethodName.replace("_", "-")[:60].strip("-")
        self.core = f"/api/v1/namespaces/{self.namespace}"
        self.directory = WORK / self.namespace
        labels = {"pod-security.kubernetes.io/enforce": "restricted"}
        plane.call("POST", "/api/v1/namespaces", {"metadata": {"name": self.namespace, "labels": labels}})
        [role] = re.findall(r"```yaml\n(apiVersion: rbac.*?)```", MANUAL.read_text(), re.DOTALL)
        self.kubectl("create", "--filename=-", stdin=role)
        self.kubectl("create", "rolebinding", "tester", "--role=faultline", "--user=tester")
        until("the service account", lambda: plane.call("GET", f"{self.core}/serviceaccounts/default"))

    def environment(self, user: str) -> dict[str, str]:
        config = plane.kubeconfig(user, self.namespace)
        return {"PATH": os.environ["PATH"], "HOME": str(WORK), "KUBECONFIG": str(config)}

    def kubectl(self, *words: str, stdin: str = "") -> None:
        command, environment = ["kubectl", *words], self.environment("admin")
        subprocess.run(command, input=stdin.encode(), env=environment, stdout=subprocess.PIPE, check=True, timeout=60)

    def start(self, words: list[str], where: str = "cluster") -> subprocess.Popen[str]:
        directory = self.directory / where
        directory.mkdir(parents=True, exist_ok=True)
        pipe, environment = subprocess.PIPE, self.environment("tester")
        sim = subprocess.Popen([SIM, *words], cwd=directory, env=environment, stdout=pipe, stderr=pipe, text=True)
        self.addCleanup(sim.__exit__, None, None, None)
        self.addCleanup(sim.kill)
        return sim

    def finish(self, sim: subprocess.Popen[str], status: int, *messages: str) -> str:
        """Checks the exit status and standard error, and returns standard output."""
        stdout, stderr = sim.communicate(timeout=400)
        self.assertEqual(sim.returncode, status, stdout + stderr)
        for message in messages:
            self.assertIn(message, stderr)
        return stdout

    def jobs(self) -> list[Json]:
        return plane.items(f"/apis/batch/v1/namespaces/{self.namespace}/jobs")

    def pods(self, phase: str, count: int) -> list[Json]:
        """Waits until `count` pods are in the phase, and returns them in the order of their indexes."""

        def found() -> list[Json] | None:
            pods = plane.items(f"{self.core}/pods?fieldSelector=status.phase={phase}")
            return sorted(pods, key=index_of) if len(pods) == count else None

        return until(f"{count} pods in phase {phase}", found)

    def started(self) -> list[int]:
        return sorted(index for namespace, index in node.started if namespace == self.namespace)

    def stored(self) -> int:
        results = self.directory / "cluster/out/results.jsonl"
        return len(results.read_text().splitlines()) if results.exists() else 0

    def outputs(self, where: str, report: str) -> dict[str, object]:
        """Returns all that a campaign has written, apart from its speed and the order of its results."""
        directory = self.directory / where
        files = {str(path.relative_to(directory)): path.read_bytes() for path in directory.rglob("*") if path.is_file()}
        return {
            **files,
            "report": [line for line in report.splitlines() if "this command ran " not in line],
            "summary.json": {**json.loads(files["summary.json"]), "run_now": None},
            "out/results.jsonl": sorted(files["out/results.jsonl"].splitlines()),
        }

    def assert_like_local(self, campaign: list[str], status: int, report: str) -> None:
        local = self.finish(self.start([*campaign, *OUTPUTS], "local"), status)
        self.assertIn("campaign fingerprint", local)
        self.assertEqual(self.outputs("cluster", report), self.outputs("local", local))
        self.assert_clean()

    def assert_clean(self) -> None:
        self.assertEqual(self.jobs() + plane.items(f"{self.core}/configmaps"), [])
        until("the pods to be deleted", lambda: not plane.items(f"{self.core}/pods"))


class Short(Campaigns):
    """The tests that CI runs."""

    def test_lost_pods_and_a_killed_client_change_nothing(self) -> None:
        command = [*FUZZ, *OUTPUTS, *on_kubernetes(4)]
        node.paused = {1, 2, 3}
        sim = self.start(command)
        until("the first shard", lambda: self.stored() == 8)
        deleted, evicted, _ = self.pods("Running", 3)
        plane.call("DELETE", path_of(deleted))
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": evicted["metadata"]["name"]}}
        plane.call("POST", f"{path_of(evicted)}/eviction", eviction)
        sim.kill()
        self.finish(sim, -signal.SIGKILL, "Created Job")
        self.pods("Running", 1)
        node.paused = set()
        report = self.finish(self.start(command), 0, "Reattached to Job")
        self.assertEqual(self.started(), [0, 1, 1, 2, 2, 3], "only the lost pods' shards run twice")
        self.assert_like_local(FUZZ, 0, report)

    def test_failures_get_their_replay_files(self) -> None:
        report = self.finish(self.start([*FAILING, *OUTPUTS, *on_kubernetes(2)]), 1)
        self.assertEqual(self.started(), [0, 1], "a shard with failures is not retried")
        self.assertTrue(list((self.directory / "cluster/out/failures").iterdir()))
        self.assert_like_local(FAILING, 1, report)

    def test_a_survey_with_a_gate(self) -> None:
        flags = ["--context", "test", "--namespace", self.namespace, "--node-selector", "pool=test"]
        report = self.finish(self.start([*SURVEY, *OUTPUTS, *on_kubernetes(3), *flags]), 1)
        self.assert_like_local(SURVEY, 1, report)

    def test_another_build_is_refused(self) -> None:
        node.images["other"] = Image(another_build())
        sim = self.start([*FUZZ, *on_kubernetes(4, "other"), "--parallelism", "1"])
        self.assertEqual(self.finish(sim, 2, "image other refused", "the image has build faultline 9"), "")
        self.assertEqual(self.started(), [0])
        self.assert_clean()


class Long(Campaigns):
    """Further ways in which a cluster fails."""

    def test_ctrl_c_leaves_the_job_and_a_lost_log_is_made_up_for(self) -> None:
        command = [*TINY, *OUTPUTS, *on_kubernetes(2)]
        node.paused = {0, 1}
        sim = self.start([*command, "--parallelism", "1"])
        self.pods("Running", 1)
        sim.send_signal(signal.SIGINT)
        self.finish(sim, 130, "Run the same command to reattach")
        self.finish(self.start([*command, "--cpu", "2"]), 2, "already runs this campaign with `--image same")
        sim = self.start([*command, "--parallelism", "2"])
        self.pods("Running", 2)
        sim.terminate()
        self.finish(sim, 143)
        node.paused = set()
        until("the Job to complete", lambda: "completionTime" in self.jobs()[0]["status"])
        plane.call("DELETE", path_of(self.pods("Succeeded", 2)[1]))
        report = self.finish(self.start(command), 0, "whose results were lost: 2")
        self.assert_like_local(TINY, 0, report)

    def test_the_printed_manifest_is_valid_and_can_be_attached_to(self) -> None:
        command = [*TINY, *OUTPUTS, *on_kubernetes(2), "--image-pull-secret", "registry", "--job-prefix", "x" * 40]
        self.kubectl("create", "--filename=-", stdin=self.finish(self.start([*command, "--print-job"]), 0))
        self.assert_like_local(TINY, 0, self.finish(self.start(command), 0, "Reattached to Job"))

    def test_two_hundred_shards(self) -> None:
        campaign = ["fuzz", "--seeds", "0..1600", "--duration", "5s", "--partitions", "1", "--rate", "1"]
        sim = self.start([*campaign, *OUTPUTS, *on_kubernetes(200)])
        self.assert_like_local(campaign, 0, self.finish(sim, 0, " of 200 done, "))
        self.assertEqual(self.started(), list(range(200)))

    def test_max_replays_is_not_silent(self) -> None:
        sim = self.start([*FAILING, *OUTPUTS, *on_kubernetes(1), "--max-replays", "0"])
        self.finish(sim, 1, "no replay file because of --max-replays 0")
        groups = json.loads((self.directory / "cluster/summary.json").read_text())["groups"]
        out = self.directory / "cluster/out"
        self.assertEqual({out / group["replay"] for group in groups}, set((out / "failures").iterdir()))

    def test_an_image_that_runs_differently_is_refused(self) -> None:
        node.images["edited"] = Image(SIM, edit_mounted_file=lambda text: text.replace('"everything"', '"wan"'))
        self.finish(self.start([*TINY, *OUTPUTS, *on_kubernetes(2, "edited")]), 3, "in image edited, but fingerprint")
        self.assertEqual(self.stored(), 0)
        self.assert_clean()

    def test_a_cut_log_is_not_taken_for_results(self) -> None:
        node.images["cut"] = Image(SIM, edit_log=lambda log: log[:-9])
        self.finish(self.start([*TINY, *on_kubernetes(2, "cut")]), 2, "is incomplete", "use more --shards")
        self.assert_clean()

    def test_unreadable_logs_keep_the_job(self) -> None:
        command = [*TINY, *OUTPUTS, *on_kubernetes(2)]
        node.serves_logs = False
        self.finish(self.start(command), 2, "`kubectl logs", "is left as it is")
        node.serves_logs = True
        self.assert_like_local(TINY, 0, self.finish(self.start(command), 0))
        self.assertEqual(self.started(), [0, 1])

    def test_a_shard_that_always_crashes_fails_the_job(self) -> None:
        crashing = WORK / "crashing-sim"
        crashing.write_text(f'#!/bin/sh\ncase "$*" in *--index=1*) echo crashed; exit 3;; esac\nexec "{SIM}" "$@"\n')
        crashing.chmod(0o755)
        node.images["crashing"] = Image(crashing)
        sim = self.start([*TINY, *OUTPUTS, *on_kubernetes(2, "crashing")])
        self.finish(sim, 2, "has failed", "exited with status 3: crashed")
        self.assertTrue(json.loads((self.directory / "cluster/summary.json").read_text())["interrupted"])
        report = self.finish(self.start([*TINY, *OUTPUTS, *on_kubernetes(2)]), 0, ": 1 shard\n")
        self.assert_like_local(TINY, 0, report)

    def test_pods_that_cannot_start_are_reported(self) -> None:
        def fails(flags: list[str], message: str) -> None:
            self.finish(self.start([*TINY, *flags, "--start-timeout", "5s"]), 2, "no pod has run for 5s", message)
            self.assert_clean()

        fails(on_kubernetes(2, "absent"), "image absent cannot be pulled: manifest unknown")
        fails([*on_kubernetes(2), "--cpu", "64"], "Insufficient cpu")
        self.kubectl("create", "quota", "none", "--hard=pods=0")
        until("the quota", lambda: plane.call("GET", f"{self.core}/resourcequotas/none")["status"])
        fails(on_kubernetes(2), "exceeded quota")

    def test_deleting_the_job_cancels_the_campaign(self) -> None:
        node.paused = {0, 1}
        sim = self.start([*TINY, *on_kubernetes(2)])
        self.pods("Running", 2)
        self.kubectl("delete", "job", self.jobs()[0]["metadata"]["name"])
        self.finish(sim, 2, "was deleted before it had finished")
        until("the ConfigMap to be deleted with its Job", lambda: not plane.items(f"{self.core}/configmaps"))

    def test_kubectl_errors_are_shown(self) -> None:
        self.finish(self.start([*TINY, *on_kubernetes(2), "--namespace", "default"]), 2, "forbidden")
        self.finish(self.start([*TINY, *on_kubernetes(2), "--context", "absent"]), 2, "absent")


if __name__ == "__main__":
    unittest.main()
