//! The scenarios that `sim compare` runs: one or two named scenarios, each combined with every value of `--vary`.

use faultline_campaigns::compare::results::{RepeatSeed, Variant};
use faultline_import::{AnyKafka, Version};
use faultline_report::text::command::command;
use faultline_report::text::processes;
use faultline_scenario::Scenario;
use faultline_scenario::expect::Expect;

use super::CompareArgs;
use crate::Failure;
use crate::input::replay_file::is_replay;
use crate::options::cluster::Chosen;
use crate::options::invocation::Invocation;
use crate::options::plan;
use crate::options::repeat::RepeatCommand;
use crate::options::set::Wording;

/// Maximum number of variants in a comparison.
const MAX_VARIANTS: usize = 32;

type Pair = (String, String);

/// A setting and the values to try.
#[derive(Clone, Debug)]
pub struct Varied {
    key: String,
    values: Vec<String>,
}

impl Varied {
    /// Parses `KEY=A,B,C`.
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let expected = "expected a key and two or more different values, such as min.insync.replicas=1,2,3";
        let (key, list) = text.split_once('=').filter(|(key, _)| !key.trim().is_empty()).ok_or(expected)?;
        let values: Vec<String> = list.split(',').map(|value| value.trim().to_owned()).collect();
        let repeats = values.iter().enumerate().any(|(index, value)| values[..index].contains(value));
        if values.len() < 2 || repeats {
            Err(expected.to_owned())
        } else {
            Ok(Self { key: key.trim().to_owned(), values })
        }
    }
}

/// Returns the variants, the baseline first, and the remarks to print above the comparison.
///
/// # Errors
/// There are fewer than two variants or too many, or a variant is invalid.
pub(super) fn all(args: &CompareArgs, invocation: &Invocation) -> Result<(Vec<Variant>, Vec<String>), Failure> {
    check(args, invocation)?;
    let mut sources = vec![("first", args.first.as_deref(), args.first_version.as_deref())];
    sources.extend(args.second.as_deref().map(|name| ("second", Some(name), args.second_version.as_deref())));
    let mut variants = Vec::<Variant>::new();
    let mut remarks = Vec::new();
    for (label, named, release) in sources {
        for pairs in combinations(&args.vary)? {
            let Chosen { mut scenario, words, remarks: mut own, .. } =
                choose(args, label, named, release, &pairs, invocation)?;
            let origin = named.filter(|_| !args.cluster.has_files(invocation));
            if args.second.is_some() && !scenario.others.is_empty() {
                let what = "has several clusters; compare its settings with --vary, or write one cluster into a file of its own";
                return Err(Failure::Input(format!("{}: {what}", scenario.name)));
            }
            // Drop a built-in scenario's expectations, which hold only for its own faults and settings. Expectations in
            // a user's file are SLOs, so they stay.
            if origin.is_some_and(|name| faultline_scenario::library::find(name).is_ok()) {
                scenario = scenario.in_each_cluster(|cluster| {
                    let Expect { known_breaches, accept, .. } = cluster.expect.clone();
                    cluster.expect = Expect { known_breaches, accept, ..Expect::default() };
                });
            }

            let borrows_faults = label == "second" && !args.cut.is_given(invocation);
            if borrows_faults {
                let (under, more) = under_faults_of(scenario, &variants[0].scenario)?;
                scenario = under;
                own.extend(more);
            }
            let mut scenario = args.cut.apply_with(&args.changes, scenario, &mut own, invocation)?;
            plan::change(&mut scenario, &args.changes, invocation)?;
            for remark in own {
                if !remarks.contains(&remark) {
                    remarks.push(remark);
                }
            }

            let settings = pairs.iter().map(|(key, value)| format!("{key}={value}"));
            let name: Vec<String> =
                args.second.as_ref().map(|_| label.to_owned()).into_iter().chain(settings).collect();
            let clusters: Vec<String> = scenario.cluster_ids().map(|id| processes(&scenario.seen_from(id))).collect();
            let about = format!("{}: {}", origin.unwrap_or("your cluster"), clusters.join("; "));
            let again = if borrows_faults { None } else { Some(repeat_seed(words, invocation)) };
            variants.push(Variant { name: name.join(" "), about, scenario, again });
        }
    }

    if args.second.is_none() && variants.iter().all(|variant| variant.scenario == variants[0].scenario) {
        let why = "the values mean the same, or another flag overrides them";
        return Err(Failure::Input(format!("--vary {}: all variants are identical; {why}", args.vary[0].key)));
    }
    if !args.vary.is_empty() && !args.cluster.onto.set.is_empty() {
        let settings: Vec<String> = args.cluster.onto.set.iter().map(|(key, value)| format!("{key}={value}")).collect();
        remarks.push(format!("changed in all variants: {}", settings.join("; ")));
    }
    Ok((variants, remarks))
}

fn repeat_seed(mut words: Vec<String>, invocation: &Invocation) -> RepeatSeed {
    words.push("--keep-going".to_owned());
    let command = RepeatCommand::run(&words, invocation);
    Box::new(move |seed| command.with(&format!("--seed {seed}")))
}

/// Returns `second` with the faults of `first`, and remarks about those that do not fit.
fn under_faults_of(mut second: Scenario, first: &Scenario) -> Result<(Scenario, Vec<String>), Failure> {
    if first.guests.is_empty() && second.guests.is_empty() {
        return second.under_faults_of(first).map_err(Failure::Input);
    }
    // Faults refer to their targets by position, and nothing tells which of other guests would correspond to them.
    let targets = |scenario: &Scenario| {
        let deployment = scenario.deployment();
        let hosts: Vec<String> = scenario.topology.hosts.iter().map(|host| host.name.clone()).collect();
        let processes: Vec<String> = deployment.processes.iter().map(|process| process.name.clone()).collect();
        let roles: Vec<String> = deployment.roles().into_iter().map(String::from).collect();
        (scenario.topology.sites.clone(), hosts, processes, roles)
    };
    if targets(first) != targets(&second) {
        return Err(Failure::Input(format!(
            "the faults of `{}` cannot be applied to `{}`: with guests, both need the same sites, hosts, processes and \
             roles, in the same order; --cut applies one partition to any two scenarios",
            first.name, second.name
        )));
    }
    let Scenario { faults, chaos, rollback, .. } = first.clone();
    (second.faults, second.chaos, second.rollback, second.phases.faults) =
        (faults, chaos, rollback, first.phases.faults);
    Ok((second, Vec::new()))
}

fn check(args: &CompareArgs, invocation: &Invocation) -> Result<(), Failure> {
    if let (Some(first), Some(second)) = (&args.first, &args.second)
        && let Some(file) = [first, second].into_iter().find(|named| is_replay(named))
    {
        return Err(Failure::Input(format!(
            "{file}: this is a replay file, and `compare` takes scenarios; compare two runs with `{}`",
            command(["diff", first, second])
        )));
    }
    let has_files = args.cluster.has_files(invocation);
    let is_incomplete = args.first.is_none() && !has_files || args.second.is_none() && args.vary.is_empty();
    let why = if is_incomplete && faultline_run::guests::is_installed() {
        "expected two scenario files, or one with --vary, such as `--vary guest.timeout=1s,5s`"
    } else if is_incomplete {
        "expected two scenarios, or one scenario or --cluster FILES with --vary: `sim compare three-zones --vary acks=1,all`"
    } else if has_files && args.second.is_some() {
        "--cluster replaces the cluster of both scenarios; use --vary, or `sim import` the files and name the result"
    } else if has_files && args.first_version.is_some() {
        "--first-version needs a scenario; with --cluster, use --kafka-version or --vary kafka.version=A,B"
    } else {
        return Ok(());
    };
    Err(Failure::Input(why.to_owned()))
}

/// Returns every combination of the varied values; one empty combination without `--vary`.
fn combinations(varied: &[Varied]) -> Result<Vec<Vec<Pair>>, Failure> {
    let count = varied.iter().fold(1_usize, |count, one| count.saturating_mul(one.values.len()));
    if count > MAX_VARIANTS {
        return Err(Failure::Input(format!("--vary: {count} combinations; at most {MAX_VARIANTS} can be compared")));
    }
    let mut all = vec![Vec::new()];
    for (index, Varied { key, values }) in varied.iter().enumerate() {
        if varied[..index].iter().any(|other| other.key == *key) {
            return Err(Failure::Input(format!("--vary {key}: given twice; list its values in one flag")));
        }
        let extend = |pairs: &Vec<Pair>| {
            let with = |value: &String| [pairs.clone(), vec![(key.clone(), value.clone())]].concat();
            values.iter().map(with).collect::<Vec<_>>()
        };
        all = all.iter().flat_map(extend).collect();
    }
    Ok(all)
}

/// Loads one variant. The values of `--vary` are added to those of `--set`, so that both are validated together.
fn choose(
    args: &CompareArgs,
    label: &str,
    named: Option<&str>,
    release: Option<&str>,
    pairs: &[Pair],
    invocation: &Invocation,
) -> Result<Chosen, Failure> {
    let mut cluster = args.cluster.clone();
    cluster.onto.set.extend(pairs.iter().cloned());
    let flag = format!("--{label}-version");
    if let Some(release) = release {
        let version = Version::parse(release, AnyKafka::parse);
        cluster.kafka_version = Some(version.map_err(|why| Failure::Input(format!("{flag} {release}: {why}")))?);
    }
    let changed = if args.second.is_some() { &format!("changed in the {label}") } else { "changed" };
    let wording = Wording {
        version_flag: if release.is_some() { &flag } else { Wording::USUAL.version_flag },
        varied: pairs,
        // With `--vary`, the table of settings shows the changes.
        changed: pairs.is_empty().then_some(changed),
    };
    cluster.choose_with_wan_as(named, "", args.cut.cut.is_some(), &wording, invocation)
}
