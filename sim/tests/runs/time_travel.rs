//! `sim replay --at/--until/--step`, `sim odds` and `sim run --check-determinism`, as a user runs them.

use std::io::Write;
use std::path::Path;
use std::process::{Output, Stdio};

use crate::common::{assert_exit, assert_refused, command, parse_lines, sim, sim_line, test_dir, text, write};

fn sim_with_input(dir: &Path, args: &[&str], input: &str) -> Output {
    let child = command(dir).args(args).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
    let mut child = child.expect("the binary runs");
    child.stdin.take().expect("it is piped").write_all(input.as_bytes()).expect("it reads its commands");
    child.wait_with_output().expect("the process exits")
}

/// Returns a directory with a recorded run of a small stretch cluster whose WAN is cut at +5 s for 12 s.
fn recorded() -> tempfile::TempDir {
    let dir = test_dir();
    let library = text(&sim(dir.path(), &["scenarios", "show", "acks-1-loss"]));
    let (head, _) = library.split_once("schedule:").expect("the scenario has a schedule");
    let cut = "schedule:\n  faults:\n    - {at: 5s, for: 12s, fault: cut, between: [london, frankfurt]}\n";
    write(dir.path(), "cut.yaml", format!("{head}{cut}"));
    let args = ["run", "cut.yaml", "--seed", "3", "--duration", "20s", "--topics", "1", "--partitions", "3"];
    assert_exit(&sim(dir.path(), &[&args[..], &["--rate", "20", "--record", "cut.flt", "-q"]].concat()), 0);
    dir
}

#[test]
fn a_jump_shows_the_state_and_what_comes_next() {
    let dir = recorded();
    let shown = assert_exit(&sim(dir.path(), &["replay", "cut.flt", "--at", "16s", "--at", "8s", "--at", "-1s"]), 0);
    let (later, shown) = shown.split_once("At +8.000s").expect("moments are shown in their order");
    assert!(later.contains("half-open: the peer is gone"), "{later}");
    let shown = format!("At +8.000s{shown}");
    let (cut, before) = shown.split_once("At -1.000s (warm-up)").expect("both moments are shown");
    for part in [
        "At +8.000s (fault phase), step ",
        "fault        f0 since +5.000s: cut london <-> frankfurt",
        "controller   broker",
        "leading, epoch 1",
        "session      broker1",
        "partition    topic-0-2: broker",
        "timeout doubled 3 times to 1.856 s, round trip 30",
        ", window of 1 packet, retransmission in ",
        "\nnext\n",
    ] {
        assert!(cut.contains(part), "`{part}` is missing in:\n{cut}");
    }
    assert!(before.contains("fault        none"), "{before}");
    assert!(before.contains(", 0 of them for over 200 ms"), "{before}");
}

#[test]
fn until_prints_the_timeline_up_to_a_moment() {
    let dir = recorded();
    let shown = assert_exit(&sim(dir.path(), &["replay", "cut.flt", "--until", "6s"]), 0);
    assert!(shown.contains("f0 begins: cut london <-> frankfurt"), "{shown}");
    assert!(!shown.contains("f0 ends"), "{shown}");
    assert!(shown.contains("At +6.000s (fault phase)"), "{shown}");
}

#[test]
fn a_run_can_be_stepped_both_ways() {
    let dir = recorded();
    let output = sim_with_input(
        dir.path(),
        &["replay", "cut.flt", "--step"],
        "n\nn 2\nb\nb 2\n@1s\n+1500ms\n-0.5s\n/fault_begin\no\np\n?zk_role\nxyzzy\n+soon\n@9s\ns\nq\n",
    );
    let shown = assert_exit(&output, 0);
    let places: Vec<_> = shown.lines().filter(|line| line.starts_with("At ")).collect();
    let step = |place: &str| {
        let (_, step) = place.split_once("step ").expect("a position includes its step");
        step.split(' ').next().and_then(|word| word.parse::<u64>().ok()).expect("a step is a number")
    };
    // The positions are: the start, after one `n`, after three, then after one `b` and after three. Stepping back
    // visits the inputs in reverse, starting with the last but one.
    assert!(places[0].starts_with("At +0.000s"), "{shown}");
    assert_eq!(places[4], places[2], "back over the third input\n{shown}");
    assert_eq!(places[5], places[1], "back over the second\n{shown}");
    assert!(step(places[6]) < step(places[1]), "{shown}");
    let rest: Vec<_> = places[7..].iter().map(|place| place.split(" (").next().unwrap_or(place)).collect();
    assert_eq!(rest[..4], ["At +1.000s", "At +2.500s", "At +2.000s", "At +5.000s"], "{shown}");
    assert_eq!(places[10], places[12], "on to an observation and back\n{shown}");
    assert!(rest[6].starts_with("At -2"), "servers took their roles during the warm-up\n{shown}");
    assert!(shown.contains("xyzzy: no such command"), "{shown}");
    assert!(shown.contains("+soon: expected a duration, such as +100ms or +5s"), "{shown}");
    assert!(shown.contains("fault        f0 since +5.000s"), "{shown}");
}

#[test]
fn bad_moments_are_refused() {
    let dir = recorded();
    let table: &[(&[&str], &str)] = &[
        (&["--at", "soon"], "--at soon: expected a time relative to the end of the warm-up, such as 95.5s, 2m or -3s"),
        (&["--at", "2h"], "the run ends at +"),
        (&["--until", "x"], "--until x: expected a time"),
        (&["--at", "1s", "--step"], "cannot be used with"),
        (&["--step", "--format", "json"], "--at, --until and --step print text only"),
    ];
    for (args, expected) in table {
        assert_refused(&sim(dir.path(), &[&["replay", "cut.flt"], *args].concat()), expected);
    }
}

#[test]
fn a_diverging_replay_is_distinguished_from_nondeterminism() {
    let dir = recorded();
    let path = dir.path().join("cut.flt");
    let mut record = replay::file::read(&path).expect("it was just written");
    record.checkpoints[20].fingerprint ^= 1;
    replay::file::write(&path, &record).expect("a file can be written");
    let output = sim(dir.path(), &["replay", "cut.flt"]);
    assert_eq!(output.status.code(), Some(3));
    let shown = text(&output);
    assert!(shown.contains("DIVERGED after -10.000s"), "{shown}");
    assert!(shown.contains("two runs of it are identical up to that point"), "{shown}");
    let output = sim(dir.path(), &["replay", "cut.flt", "--at", "1s"]);
    assert_eq!(output.status.code(), Some(3));
    assert!(text(&output).contains("The fingerprints differ after -10.000s"), "{}", text(&output));
}

#[test]
fn the_determinism_check_passes_on_this_build() {
    let dir = test_dir();
    let args = ["run", "--seed", "5", "--duration", "20s", "--topics", "1", "--partitions", "4", "--rate", "20"];
    let run = text(&sim(dir.path(), &args));
    let shown = assert_exit(&sim(dir.path(), &[&args[..], &["--check-determinism"]].concat()), 0);
    let (_, fingerprint) = run.split_once("fingerprint ").expect("a run prints its fingerprint");
    let expected = format!("inputs, effects and observations, fingerprint {}", &fingerprint[..16]);
    assert!(shown.contains("deterministic: two runs agree in "), "{shown}");
    assert!(shown.contains(&expected), "{shown}\n{run}");
}

/// The warm-up may have its own seed, which is reported and reproduces the run.
#[test]
fn both_seeds_can_be_given_and_are_reported() {
    let dir = test_dir();
    let args = ["run", "--duration", "20s", "--topics", "1", "--partitions", "2", "--rate", "10", "--seed", "5"];
    let fingerprint = |more: &[&str]| {
        let shown = text(&sim(dir.path(), &[&args[..], more].concat()));
        shown.split_once("fingerprint ").map(|(_, rest)| rest[..16].to_owned()).expect("a run prints its fingerprint")
    };
    assert_eq!(fingerprint(&[]), fingerprint(&["--start-up-seed", "5"]));
    assert_ne!(fingerprint(&[]), fingerprint(&["--start-up-seed", "6"]));
    sim(dir.path(), &[&args[..], &["--start-up-seed", "6", "--record", "two.flt"]].concat());
    let replay = text(&sim(dir.path(), &["replay", "two.flt"]));
    assert!(replay.contains("(seed 5, after the warm-up of seed 6)"), "{replay}");
    assert!(replay.contains("the same run"), "{replay}");
}

/// The violation depends on millisecond timing: it is unlikely before the power loss and certain well after it.
#[test]
fn odds_name_the_moment_at_which_a_loss_became_likely() {
    let dir = test_dir();
    let scenario = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/last-moment.yaml").display().to_string();
    // Most seeds that lose a record are certain to from the start. With this one, the loss is decided later.
    assert_exit(&sim(dir.path(), &["run", &scenario, "--duration", "36s", "-q", "--seed", "172"]), 1);
    let ask = |flags: &str| assert_exit(&sim_line(dir.path(), &format!("odds last-moment-172.flt {flags}")), 0);
    let few = |jobs| ask(&format!("--forks 3 --moments 2 --refine 1 --format json --jobs {jobs}"));
    assert_eq!(few(1), few(3), "the answer does not depend on the threads");
    let lines = parse_lines(&ask("--forks 20 --moments 3 --refine 2 --format json"));
    let (odds, moments) = lines.split_last().expect("there is a last line");
    let broke = |line: &serde_json::Value| line["broke"].as_u64().expect("a count");
    assert!(broke(&moments[0]) <= 16, "the failure is uncertain at first: {}", moments[0]);
    assert!(
        broke(&moments[moments.len() - 1]) >= 19,
        "the failure is certain just before it occurs: {}",
        moments[moments.len() - 1]
    );
    assert!(moments.len() > 3, "the jump was refined with more moments");
    assert_eq!(odds["law"], "expect.permitted_losses");
    assert_eq!(odds["jump"]["significant"], true, "{odds}");
    let shown = ask("--forks 20 --moments 2 --refine 0");
    assert!(shown.contains("It became likely between +"), "{shown}");
    assert!(shown.contains("<- here"), "{shown}");
}

#[test]
fn odds_needs_a_failing_run() {
    let dir = recorded();
    let output = sim(dir.path(), &["odds", "cut.flt"]);
    assert_refused(&output, "cut.flt: the recorded run violated no invariant or expectation");
}
