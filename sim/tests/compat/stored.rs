//! Files written by version 0.1.0 still open, however the models have changed.

use serde_json::json;

use super::{data, run, temp_dir_with};

/// Replay files of format 3: the recorded result is reported, and the scenario runs on the current models.
#[test]
fn old_replay_files_open_and_report_their_recorded_result() {
    for (name, invariant) in
        [("held", "null"), ("not-met", "expect.permitted_losses"), ("broken", "R-CANDIDATE-COMPLETE")]
    {
        let path = data("recorded").join(name).with_extension("flt").display().to_string();
        let (status, printed) = run(temp_dir_with(&[]).path(), &["replay", &path, "--format", "json"]);
        assert!(matches!(status, Some(0 | 1 | 3)), "{name}: a verdict, never a refusal: {status:?} {printed}");
        let output_json: serde_json::Value =
            serde_json::from_str(&printed).unwrap_or_else(|error| panic!("{error}: {printed}"));
        assert!(output_json["same"].is_boolean(), "{printed}");
        assert_eq!(output_json["recorded_violation"].as_str().unwrap_or("null"), invariant);
        assert!(
            output_json["recorded_by"].as_str().is_some_and(|build| build.starts_with("faultline 0.1.0")),
            "{printed}"
        );
    }
}

/// The same command resumes a campaign from its directory, and runs only the missing seeds.
#[test]
fn an_old_campaign_resumes() {
    let folder = temp_dir_with(&["tiny.yaml"]);
    let write =
        |name: &str, text: String| std::fs::write(folder.path().join(name), text).expect("the file can be written");
    std::fs::create_dir(folder.path().join("out")).expect("a directory can be created");
    let scenario = include_str!("data/tiny.yaml").replace("description: \"", "description: \"Since reworded. ");
    let campaign = json!({
        "build": "faultline 0.1.0", "name": "tiny", "scenario": scenario, "profile": "wan",
        "configuration": "kept", "strategy": "random", "from": 0, "to": 3, "shard": [1, 1]
    });
    let result = |seed: u64, failure: serde_json::Value| {
        let result = json!({
            "seed": seed, "fingerprint": 17, "inputs": 5_000, "virtual_ns": 60_000_000_000_u64,
            "reached": ["leader moved"], "failure": failure
        });
        format!("{result}\n")
    };
    let failure = json!({
        "law": "J-LOST-WRITE", "at_ns": 9, "what": "a record of 0.1.0", "signature": "a record", "faults": 2,
        "replay": "failures/1.flt"
    });
    write("out/campaign.json", campaign.to_string());
    write("out/results.jsonl", result(0, serde_json::Value::Null) + &result(1, failure));
    let typed = "fuzz --scenario tiny.yaml --keep-configuration --profile wan --seeds 0..3 --out out";
    let (status, printed) = run(folder.path(), &typed.split(' ').collect::<Vec<_>>());
    assert_eq!(status, Some(1), "stored failures count: {printed}");
    for part in ["out was started by build faultline 0.1.0", "1 run now", "a record of 0.1.0"] {
        assert!(printed.contains(part), "`{part}` is missing in:\n{printed}");
    }
}
