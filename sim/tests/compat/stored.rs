//! Every command that reads a replay file, history or inventory takes those of every release.

use models::defect::{Defect, Defects};
use models::time::Instant;
use replay::player::{self, Verdict};
use replay::record::Record;
use scenarios::Scenario;
use serde_json::json;
use sim::run::Simulator;

use super::release::{Directory, assert_has};

const NOTICE: &str = "This run differs from the recording";
const LOSS: Option<&str> = Some("expect.permitted_losses");
const ODDS: &str = "--futures 1 --moments 2 --refine 0 --jobs 1";

/// A stored replay file.
struct Recording<'a> {
    directory: &'a Directory,
    file: &'a str,
    commit: &'a str,
    /// The recorded violation, which the current models must reach too.
    violation: Option<&'a str>,
    /// Whether this build fails it.
    fails: bool,
    record: Record,
    /// Whether this build repeats it event by event.
    is_same: bool,
}

/// Replays and exports each file, given with its violation. The other commands get the first file, or all in a sweep.
fn check_recordings(release: &str, files: &[(&str, Option<&str>)]) {
    let directory = &Directory::of(release);
    let commit = &release[..7];
    for (index, &(file, violation)) in files.iter().enumerate() {
        let record = replay::file::read(&directory.path(file)).unwrap();
        // The runs of the latest release repeat exactly until a model changes.
        let is_same = matches!(player::replay(&record, &Simulator), Ok(Verdict::Same { .. }));
        // That session lost records, which its release did not count as a failure.
        let fails = violation.is_some() || (release, file) == ("83fc46e", "session.flt");
        let line = directory.line(&format!("replay {file}"), fails.into(), "replay");
        assert_eq!(line["same"], is_same, "{file}");
        assert_eq!(line["recorded_violation"], json!(violation), "{file}");
        assert_eq!(line["violation"], json!(violation), "{file}");
        assert_eq!(line["recorded_by"], record.build, "{file}");
        assert_eq!(line["recorded_commit"], commit, "{file}");
        let recording = Recording { directory, file, commit, violation, fails, record, is_same };
        // These commands run a recording a dozen times.
        if index == 0 || sweeps::enabled() {
            recording.check_reports();
            recording.check_searches();
        }
        recording.check_exports();
    }
}

impl Recording<'_> {
    /// Runs a command on the file, and checks that it names the recording build exactly if the run differs.
    #[track_caller]
    fn sim(&self, command: &str, flags: &str, status: i32) -> String {
        let printed = self.directory.sim(&format!("{command} {} {flags}", self.file), &[status]);
        for part in [NOTICE, &format!("check out {}", self.commit)] {
            assert_eq!(printed.contains(part), !self.is_same, "{command} {}: {part}\n{printed}", self.file);
        }
        printed
    }

    fn check_reports(&self) {
        let status = self.fails.into();
        let report = self.sim("report", "-o page.html", status);
        let verdict = report.lines().rev().nth(1).unwrap();
        assert_eq!(verdict.starts_with("FAIL"), self.fails, "{report}");
        assert_eq!(self.directory.read("page.html").contains(&format!("check out {}", self.commit)), !self.is_same);
        // A run that passes is still explained if clients waited long, as they do in this one.
        if verdict.starts_with("PASS") && self.file != "steps.flt" {
            assert_has(&self.sim("explain", "--jobs 1", 2), &["nothing to explain"]);
        } else {
            assert_has(&self.sim("explain", "--jobs 1", status), &[verdict.split_once("  ").unwrap().1]);
        }
        assert_has(&self.sim("diff", self.file, 0), &["They are the same run"]);
        assert_has(&self.sim("replay", "--at 0s", 0), &["controller"]);
    }

    fn check_searches(&self) {
        let Self { directory, file, .. } = self;
        if self.record.scenario.applications.is_some() {
            for command in ["shrink", "odds"] {
                assert_has(&directory.sim(&format!("{command} {file}"), &[2]), &["can only be repeated exactly"]);
            }
            return;
        }
        let Some(violation) = self.violation else {
            assert_has(&self.sim("shrink", "", 1), &["nothing to shrink"]);
            assert_has(&self.sim("odds", ODDS, 2), &["needs a failing run"]);
            return;
        };
        let mut lines = vec![directory.line(&format!("shrink {file} --runs 3 --jobs 1 -o min.flt"), 0, "shrunk")];
        // A missed gate is stored as its flag.
        let gate = if violation.starts_with("--") { violation } else { "" };
        if gate.is_empty() {
            lines.push(directory.line(&format!("odds {file} {ODDS}"), 0, "odds"));
        } else {
            assert_has(&directory.sim(&format!("odds {file} {ODDS}"), &[2]), &["needs a violated invariant"]);
        }
        for line in lines {
            assert_eq!(line["law"], violation, "{file}");
            assert_eq!(line["recording"]["same"], self.is_same, "{file}");
            assert_eq!(line["recording"]["recorded_commit"], self.commit, "{file}");
        }
        assert_same_run(directory, "min", gate);
    }

    fn check_exports(&self) {
        let Self { directory, file, record, .. } = self;
        let script = directory.sim(&format!("export --to shell --allow-missing {file}"), &[0]);
        assert_has(&script, &[&record.scenario.name]);
        // A session's scenario has no clients, so it is not valid as a file.
        let is_session = record.scenario.applications.is_some();
        let small = include_str!("../../../tests/compat/83fc46e/stored/small.yaml");
        directory.write("recorded.yaml", &if is_session { small.to_owned() } else { record.scenario.to_yaml() });
        directory.write("hosts.yaml", &directory.sim("bridge inventory recorded.yaml", &[0]));
        let plan = format!("bridge plan {file} --inventory hosts.yaml");
        if record.schedule.faults.iter().any(|timed| timed.fault.operation().is_some()) {
            assert_has(&directory.sim(&plan, &[2]), &["does not run the step"]);
        } else if record.schedule.faults.is_empty() {
            assert_has(&directory.sim(&plan, &[0]), &["on 0 hosts"]);
        } else {
            assert_has(&directory.sim(&plan, &[0]), &["#!/", &record.scenario.name]);
        }
    }
}

/// Checks that the scenario file that `sim shrink` wrote gives the run in its replay file.
fn assert_same_run(directory: &Directory, stem: &str, gate: &str) {
    let record = replay::file::read(&directory.path(&format!("{stem}.flt"))).unwrap();
    let end = directory.line(&format!("run {stem}.yaml {} {gate} --no-observations", record.seeds.flags()), 1, "end");
    assert_eq!(end["fingerprint"], format!("{:016x}", record.outcome.fingerprint));
}

#[test]
fn every_command_takes_the_replay_files_of_35fe9e5() {
    let files = [("not-met.flt", LOSS), ("held.flt", None), ("broken.flt", Some("R-CANDIDATE-COMPLETE"))];
    check_recordings("35fe9e5", &files);
}

#[test]
fn every_command_takes_the_replay_files_of_6c528cb() {
    let files = [
        ("broken.flt", Some("R-CANDIDATE-COMPLETE")),
        ("kraft.flt", None),
        ("mirror.flt", None),
        ("two-clusters.flt", None),
    ];
    check_recordings("6c528cb", &files);
}

#[test]
fn every_command_takes_the_replay_files_of_83fc46e() {
    let files = [
        ("loss.flt", LOSS),
        ("torn.flt", Some("T-DECISION-STABLE")),
        ("transactions.flt", None),
        ("steps.flt", None),
        ("session.flt", None),
        ("shard-1/failures/0.flt", LOSS),
        ("shard-2/failures/1.flt", LOSS),
    ];
    check_recordings("83fc46e", &files);
}

#[test]
fn every_command_takes_the_replay_files_of_f5854cfa() {
    let files = [
        ("keys.flt", Some("totals.lost_records")),
        ("gate.flt", Some("--fail-on split-brain")),
        ("migration.flt", None),
        ("session.flt", None),
    ];
    check_recordings("f5854cfa", &files);
}

#[test]
fn old_recordings_keep_their_bugs_and_can_be_written_as_scenario_files() {
    for data in ["recorded", "6c528cb/stored"] {
        let scenario = replay::file::read(&super::released(data).join("broken.flt")).unwrap().scenario;
        assert_eq!(scenario.defects(), Defects::NONE.with(Defect::HwTruncation));
        assert!(scenario.round_trips(), "{data}");
    }
}

/// Options that an old file lacks get their general defaults, which `sim shrink` must be able to write for any version.
#[test]
fn an_old_recording_of_any_kafka_version_gives_a_valid_scenario_file() {
    let files = [
        ("recorded/held.flt", ["0.11.0", "1.1", "2.4", "2.8", "3.6"]),
        ("6c528cb/stored/kraft.flt", ["3.6", "3.7", "3.9", "4.0", "4.1"]),
    ];
    for (file, versions) in files {
        let mut scenario = replay::file::read(&super::released(file)).unwrap().scenario;
        for version in versions {
            scenario.cluster.kafka.version = version.to_owned();
            assert!(Scenario::parse(version, &scenario.to_yaml()).unwrap().round_trips(), "{file}, {version}");
        }
    }
}

/// Returns the files of 83fc46e after a change to `loss.flt`.
fn with_changed_loss(change: impl FnOnce(&mut Record)) -> Directory {
    let directory = Directory::of("83fc46e");
    let mut record = replay::file::read(&directory.path("loss.flt")).unwrap();
    record.checkpoints[0].fingerprint ^= 1;
    change(&mut record);
    replay::file::write(&directory.path("loss.flt"), &record).unwrap();
    directory
}

#[test]
fn a_recording_shrinks_although_its_version_has_gained_bugs() {
    let directory = with_changed_loss(|record| record.scenario.cluster.kafka.defects = Defects::NONE);
    assert_has(&directory.sim("shrink loss.flt --runs 3 --jobs 1", &[0]), &[NOTICE, "more known bugs: "]);
    assert_same_run(&directory, "loss.min", "");
}

#[test]
fn shrink_names_the_field_that_a_scenario_file_rejects() {
    let directory = with_changed_loss(|record| record.scenario.cluster.kafka.version = "0.1".to_owned());
    assert_has(&directory.sim("shrink loss.flt", &[2]), &["as a scenario file: cluster.kafka.version: `0.1`"]);
}

#[test]
fn a_failure_that_is_gone_is_reported_with_the_build_that_has_it() {
    let directory = with_changed_loss(|record| record.schedule.faults.clear());
    for (command, status) in [("replay", 0), ("report", 0), ("explain", 2), ("shrink", 1), ("odds", 2)] {
        let printed = directory.sim(&format!("{command} loss.flt"), &[status]);
        assert_has(&printed, &[NOTICE, "permitted_losses", "no invariant or expectation failed", "check out 83fc46e"]);
    }
    for flags in ["--until 1s", "--step"] {
        let command = format!("replay loss.flt {flags}");
        assert_has(&directory.sim(&command, &[0]), &[NOTICE, "check out 83fc46e", &command]);
    }
}

#[test]
fn odds_examines_the_violation_of_the_current_run() {
    let directory = with_changed_loss(|record| {
        let violation = record.outcome.violation.as_mut().unwrap();
        violation.law = "R-ACK-RULE".to_owned();
        violation.at = Instant::ZERO;
    });
    let line = directory.line(&format!("odds loss.flt {ODDS}"), 0, "odds");
    assert_eq!(line["law"], json!(LOSS));
    assert!(line["broken_at"].as_u64() > line["start"].as_u64(), "{line}");
}

#[test]
fn a_recording_of_this_build_gets_no_notice() {
    let directory = Directory::of("83fc46e");
    directory.sim("run hw-truncation --seed 1 --record now", &[1]);
    for command in ["replay now", "report now", "report now --keep-going", "explain now", "export --to shell now"] {
        assert!(!directory.sim(command, &[0, 1]).contains(NOTICE), "{command}");
    }
}

#[test]
fn old_histories_are_checked_and_compared() {
    let histories = [
        ("6c528cb", "history.jsonl", "fail"),
        ("83fc46e", "kraft-steps.jsonl", "pass"),
        ("83fc46e", "kraft-mirror-cut.jsonl", "pass"),
    ];
    for (data, file, status) in histories {
        let directory = Directory::of(data);
        let summary =
            directory.line(&format!("bridge judge {file} --no-observations"), (status == "fail").into(), "summary");
        assert_eq!(summary["status"], status, "{file}");
        let compared = directory.sim(&format!("bridge compare {file} --seeds 1 --jobs 1"), &[0, 1]);
        assert!(compared.contains(" findings agree") && !compared.contains("\n0 of "), "{compared}");
    }
}

#[test]
fn an_old_inventory_experiment_and_imported_cluster_are_read() {
    let directory = Directory::of("6c528cb");
    assert_has(&directory.sim("bridge plan one-way-wan-cut --inventory inventory.yaml", &[0]), &["198.18.5.2"]);
    assert_has(&directory.sim("import experiment.yaml", &[0]), &["fault: "]);
    assert_has(&directory.sim("scenarios show imported-cluster.yaml", &[0]), &["brokers:"]);
}

#[test]
fn a_campaign_directory_in_place_of_a_replay_file_points_to_its_files() {
    let directory = Directory::of("83fc46e");
    for command in ["replay shard-1", "report shard-1"] {
        assert_has(&directory.sim(command, &[2]), &["this is a campaign directory", "index.html"]);
    }
}
