// @generated from 5401bd1a by tests/public_api/generator/pin.py. Do not edit.

use crate::any;
fn sim__Check() {
    use sim::Check as It;
    let _: fn(sim::Check, std::ops::Range<u64>) -> sim::Check = <sim::Check>::seeds;
    let _: fn(sim::Check, u64) -> sim::Check = <sim::Check>::seed;
    let _: fn(sim::Check, usize) -> sim::Check = <sim::Check>::jobs;
    { fn pin(a0: sim::Check, a1: (impl std::convert::Into<std::path::PathBuf>)) -> sim::Check { <sim::Check>::output_dir(a0, a1) } }
    { fn pin(a0: sim::Check, a1: (impl std::convert::Into<std::path::PathBuf>)) -> sim::Check { <sim::Check>::leaves_in(a0, a1) } }
    let _: fn(sim::Check) -> std::result::Result<Option<sim::Failure>, sim::CheckError> = <sim::Check>::run;
    let _: fn(sim::Check) = <sim::Check>::assert_passes;
    let _: fn(sim::Check) = <sim::Check>::assert_lawful;
    { fn pin(it: Box<sim::Check>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug> { it } }
}
fn sim__CheckError() {
    use sim::CheckError as It;
    fields!(It::File { path: std::path::PathBuf, error: std::io::Error });
    fields!(It::Scenario { 0: scenarios::build::BuildError });
    fields!(It::Guests { 0: String });
    fields!(It::NoSeeds { 0: std::ops::Range<u64> });
    all_variants!("sim::CheckError", It::File { path: _, error: _ }, It::Scenario(_), It::Guests(_), It::NoSeeds(_));
    { fn pin(it: Box<sim::CheckError>) -> Box<impl ?Sized + Send + Sync + Unpin + std::convert::From<scenarios::build::BuildError> + std::error::Error + std::fmt::Debug + std::fmt::Display> { it } }
}
fn sim__Failure() {
    use sim::Failure as It;
    fields!(It { scenario: String, seed: u64, law: String, what: String, replay: std::result::Result<std::path::PathBuf, String>, page: std::result::Result<std::path::PathBuf, String> });
    all_fields!("sim::Failure", It { scenario: _, seed: _, law: _, what: _, replay: _, page: _ }, It { ..any() });
    { fn pin(it: Box<sim::Failure>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__VERSION() {
    has_type!(sim::VERSION, &'static str);
}
fn sim__audit__Audit() {
    use sim::audit::Audit as It;
    { fn pin<'a>(_: &sim::audit::Audit::<'a>) { fields!(It::<'a> { goal: &'a sim::audit::Goal, seeds: std::ops::Range<u64>, executor: sim::audit::Executor<'a> }); } }
    { fn pin<'a>(_: &sim::audit::Audit::<'a>) { all_fields!("sim::audit::Audit", It::<'a> { goal: _, seeds: _, executor: _ }, It::<'a> { ..any() }); } }
    { fn pin<'block>(a0: &sim::audit::Audit<'block>, a1: &scenarios::Scenario, a2: &[sim::audit::Outcome]) -> std::result::Result<sim::audit::search::Search, sim::audit::Interrupted> { let _: fn(&sim::audit::Audit<'block>, &scenarios::Scenario, &[sim::audit::Outcome]) -> std::result::Result<sim::audit::search::Search, sim::audit::Interrupted> = <sim::audit::Audit<'block>>::search; <sim::audit::Audit<'block>>::search(a0, a1, a2) } }
    { fn pin<'block>(a0: &sim::audit::Audit<'block>, a1: &scenarios::Scenario) -> std::result::Result<Vec<sim::audit::Outcome>, sim::audit::Interrupted> { let _: fn(&sim::audit::Audit<'block>, &scenarios::Scenario) -> std::result::Result<Vec<sim::audit::Outcome>, sim::audit::Interrupted> = <sim::audit::Audit<'block>>::matrix; <sim::audit::Audit<'block>>::matrix(a0, a1) } }
    { fn pin<'a>(it: Box<sim::audit::Audit<'a>>) -> Box<impl ?Sized + Unpin> { it } }
}
fn sim__audit__Executor() {
    { fn pin<'a, T>(_: &sim::audit::Executor::<'a, T>) { has_type!(*any::<&sim::audit::Executor::<'a, T>>(), &'a (dyn std::ops::Fn(u64, &(dyn std::ops::Fn(u64) -> T + Sync)) -> std::result::Result<Vec<T>, sim::audit::Interrupted>)); } }
}
fn sim__audit__Goal() {
    use sim::audit::Goal as It;
    fields!(It { survive: Vec<sim::audit::failure::Kind>, max_outage: models::time::Span, max_lost: u64 });
    all_fields!("sim::audit::Goal", It { survive: _, max_outage: _, max_lost: _ }, It { ..any() });
    { fn pin(it: Box<sim::audit::Goal>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__Interrupted() {
    use sim::audit::Interrupted as It;
    all_fields!("sim::audit::Interrupted", It, It { ..any() });
    { fn pin(it: Box<sim::audit::Interrupted>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__Outcome() {
    use sim::audit::Outcome as It;
    fields!(It { kind: sim::audit::failure::Kind, failure: String, status: sim::report::answer::Status, headline: String, worst_seed: u64, write_outage_ns: Option<models::time::Span>, covered_outage_ns: models::time::Span, lost_records: u64, failed_sends: u64, split_brain_ns: models::time::Span, availability_ppm: Option<u64>, recovery_ns: Option<models::time::Span>, latency_ns: models::time::Span, meets_goal: Option<bool>, causes: Vec<sim::report::answer::NamedCause>, blocked_seeds: Vec<u64> });
    all_fields!("sim::audit::Outcome", It { kind: _, failure: _, status: _, headline: _, worst_seed: _, write_outage_ns: _, covered_outage_ns: _, lost_records: _, failed_sends: _, split_brain_ns: _, availability_ppm: _, recovery_ns: _, latency_ns: _, meets_goal: _, causes: _, blocked_seeds: _ }, It { ..any() });
    { fn pin(it: Box<sim::audit::Outcome>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__Trial() {
    use sim::audit::Trial as It;
    { fn pin(it: Box<sim::audit::Trial>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__change__Change() {
    use sim::audit::change::Change as It;
    fields!(It::Setting { key: &'static str, value: String });
    fields!(It::TopicSetting { topics: Vec<String>, key: &'static str, value: String });
    fields!(It::AddVoter { id: i32, host: String, site: String });
    fields!(It::MoveVoter { from: String, host: String, site: String });
    fields!(It::AddBroker { id: i32, host: String, site: String });
    all_variants!("sim::audit::change::Change", It::Setting { key: _, value: _ }, It::TopicSetting { topics: _, key: _, value: _ }, It::Racks, It::AddVoter { id: _, host: _, site: _ }, It::MoveVoter { from: _, host: _, site: _ }, It::AddBroker { id: _, host: _, site: _ }, It::Spread);
    let _: fn(&sim::audit::change::Change, &scenarios::Scenario) -> String = <sim::audit::change::Change>::text;
    let _: fn(&sim::audit::change::Change, &scenarios::Scenario) -> Option<String> = <sim::audit::change::Change>::trade_off;
    { fn pin(it: Box<sim::audit::change::Change>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__change__libraries() {
    let _: fn(&scenarios::Scenario) -> std::collections::BTreeSet<models::kafka::profile::ClientProfile> = sim::audit::change::libraries;
}
fn sim__audit__change__producer_option() {
    let _: fn(&str) -> Option<&str> = sim::audit::change::producer_option;
}
fn sim__audit__check() {
    let _: fn(&scenarios::Scenario) -> std::result::Result<(), &'static str> = sim::audit::check;
}
fn sim__audit__emergency__Attempt() {
    use sim::audit::emergency::Attempt as It;
    fields!(It { measures: Vec<sim::audit::emergency::Measure>, worst_seed: u64, resumes_after_ns: Option<models::time::Span>, unavailable_partitions: usize, stalled_groups: usize, lost_records: u64, in_sync_replicas: Option<usize>, error: Option<String>, violation: Option<String> });
    all_fields!("sim::audit::emergency::Attempt", It { measures: _, worst_seed: _, resumes_after_ns: _, unavailable_partitions: _, stalled_groups: _, lost_records: _, in_sync_replicas: _, error: _, violation: _ }, It { ..any() });
    { fn pin(it: Box<sim::audit::emergency::Attempt>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__emergency__Emergency() {
    use sim::audit::emergency::Emergency as It;
    fields!(It { failure: String, seeds: Vec<u64>, unavailable_partitions: usize, lost_records: u64, remedy: Option<sim::audit::emergency::Remedy>, obstacle: Option<sim::audit::emergency::Obstacle>, tried: Vec<sim::audit::emergency::Attempt> });
    all_fields!("sim::audit::emergency::Emergency", It { failure: _, seeds: _, unavailable_partitions: _, lost_records: _, remedy: _, obstacle: _, tried: _ }, It { ..any() });
    { fn pin(it: Box<sim::audit::emergency::Emergency>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__emergency__Instruction() {
    use sim::audit::emergency::Instruction as It;
    fields!(It { yaml: String, command: String });
    all_fields!("sim::audit::emergency::Instruction", It { yaml: _, command: _ }, It { ..any() });
    { fn pin(it: Box<sim::audit::emergency::Instruction>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__emergency__MAX_SEEDS() {
    has_type!(sim::audit::emergency::MAX_SEEDS, usize);
}
fn sim__audit__emergency__Measure() {
    use sim::audit::emergency::Measure as It;
    all_variants!("sim::audit::emergency::Measure", It::ForceQuorum, It::MoveLeaders, It::Reassign, It::UncleanElection, It::LowerMinIsr);
    let _: fn(sim::audit::emergency::Measure) -> &'static str = <sim::audit::emergency::Measure>::text;
    let _: fn(sim::audit::emergency::Measure) -> Option<&'static str> = <sim::audit::emergency::Measure>::caveat;
    { fn pin(it: Box<sim::audit::emergency::Measure>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__emergency__Obstacle() {
    use sim::audit::emergency::Obstacle as It;
    all_variants!("sim::audit::emergency::Obstacle", It::NoBroker, It::NoQuorum, It::NoReplica, It::NoEffect);
    let _: fn(sim::audit::emergency::Obstacle) -> &'static str = <sim::audit::emergency::Obstacle>::text;
    { fn pin(it: Box<sim::audit::emergency::Obstacle>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__emergency__REACTION_TIME() {
    has_type!(sim::audit::emergency::REACTION_TIME, models::time::Span);
}
fn sim__audit__emergency__Remedy() {
    use sim::audit::emergency::Remedy as It;
    fields!(It { attempt: sim::audit::emergency::Attempt, steps: Vec<sim::audit::emergency::Instruction>, admin: String, failure_ns: Option<models::time::Span>, scenario: String });
    all_fields!("sim::audit::emergency::Remedy", It { attempt: _, steps: _, admin: _, failure_ns: _, scenario: _ }, It { ..any() });
    { fn pin(it: Box<sim::audit::emergency::Remedy>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__emergency__rehearse() {
    let _: fn(&scenarios::Scenario, models::time::Span, &[sim::audit::Outcome], sim::audit::Executor<'_, Option<sim::audit::emergency::Emergency>>) -> std::result::Result<Vec<sim::audit::emergency::Emergency>, sim::audit::Interrupted> = sim::audit::emergency::rehearse;
}
fn sim__audit__failure__Failure() {
    use sim::audit::failure::Failure as It;
    fields!(It { kind: sim::audit::failure::Kind, name: String, scenario: scenarios::Scenario, isolated: Option<scenarios::topology::SiteId> });
    all_fields!("sim::audit::failure::Failure", It { kind: _, name: _, scenario: _, isolated: _ }, It { ..any() });
    let _: fn(&sim::audit::failure::Failure) -> Option<scenarios::topology::SiteId> = <sim::audit::failure::Failure>::failed_site;
    { fn pin(it: Box<sim::audit::failure::Failure>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__failure__Kind() {
    use sim::audit::failure::Kind as It;
    all_variants!("sim::audit::failure::Kind", It::SiteLost, It::SiteIsolated, It::LinkCut, It::OneWayCut, It::SlowSite, It::ControllerKilled, It::BrokerKilled, It::RollingRestart);
    { fn pin(it: Box<sim::audit::failure::Kind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + clap::ValueEnum + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::audit::failure::Kind>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__audit__failure__length() {
    let _: fn(models::time::Span) -> models::time::Span = sim::audit::failure::length;
}
fn sim__audit__failure__slug() {
    let _: fn(&str) -> String = sim::audit::failure::slug;
}
fn sim__audit__failure__standard() {
    let _: fn(&scenarios::Scenario, models::time::Span) -> Vec<sim::audit::failure::Failure> = sim::audit::failure::standard;
}
fn sim__audit__failure__without_faults() {
    let _: fn(&scenarios::Scenario) -> scenarios::Scenario = sim::audit::failure::without_faults;
}
fn sim__audit__search__MAX_CANDIDATES() {
    has_type!(sim::audit::search::MAX_CANDIDATES, usize);
}
fn sim__audit__search__Recommendation() {
    use sim::audit::search::Recommendation as It;
    fields!(It { changes: Vec<sim::audit::change::Change>, cluster: scenarios::Scenario, matrix: Vec<sim::audit::Outcome> });
    all_fields!("sim::audit::search::Recommendation", It { changes: _, cluster: _, matrix: _ }, It { ..any() });
    { fn pin(it: Box<sim::audit::search::Recommendation>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__search__Search() {
    use sim::audit::search::Search as It;
    fields!(It { recommendation: Option<sim::audit::search::Recommendation>, tried: usize, hit_limit: bool });
    all_fields!("sim::audit::search::Search", It { recommendation: _, tried: _, hit_limit: _ }, It { ..any() });
    { fn pin(it: Box<sim::audit::search::Search>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__audit__search__meets_goal() {
    let _: fn(&[sim::audit::Outcome]) -> bool = sim::audit::search::meets_goal;
}
fn sim__build_identity() {
    let _: fn() -> String = sim::build_identity;
}
fn sim__check() {
    { fn pin(a0: (impl sim::check::Source)) -> sim::Check { sim::check(a0) } }
}
fn sim__check__Source() {
    { fn pin(_: &dyn sim::check::Source) {} }
    { struct It<Own>(Own);
      impl<Own> sim::check::Source for It<Own> where Self:  { fn scenario(self: Self) -> std::result::Result<scenarios::Scenario, sim::CheckError> { any() } } }
    { fn pin(it: Box<scenarios::Scenario>) -> Box<impl ?Sized + sim::check::Source> { it } }
    { fn pin<'block>(it: Box<&'block std::path::Path>) -> Box<impl ?Sized + sim::check::Source> { it } }
    { fn pin<'block>(it: Box<&'block str>) -> Box<impl ?Sized + sim::check::Source> { it } }
    { fn pin<E: std::convert::Into<sim::CheckError>>(it: Box<std::result::Result<scenarios::Scenario, E>>) -> Box<impl ?Sized + sim::check::Source> { it } }
}
fn sim__check__default_output_dir() {
    let _: fn() -> std::path::PathBuf = sim::check::default_output_dir;
}
fn sim__check__failure() {
    let _: fn(&sim::plan::Plan, &std::path::Path, &[(&'static str, &str)]) -> Option<sim::Failure> = sim::check::failure;
}
fn sim__check__first_failure() {
    let _: fn(&std::sync::Arc<scenarios::Scenario>, std::ops::Range<u64>, usize) -> Option<u64> = sim::check::first_failure;
}
fn sim__cli__Exit() {
    use sim::cli::Exit as It;
    all_variants!("sim::cli::Exit", It::Clean, It::Broken, It::BadInput, It::Internal, It::Interrupted);
    { fn pin(it: Box<sim::cli::Exit>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<std::process::ExitCode>) -> Box<impl ?Sized + std::convert::From<sim::cli::Exit>> { it } }
}
fn sim__cli__Failure() {
    use sim::cli::Failure as It;
    fields!(It::Input { 0: String });
    fields!(It::Internal { 0: anyhow::Error });
    all_variants!("sim::cli::Failure", It::Input(_), It::Internal(_));
    { fn pin(it: Box<sim::cli::Failure>) -> Box<impl ?Sized + Send + Sync + Unpin + std::convert::From<anyhow::Error> + std::convert::From<faultline_audit::Error> + std::convert::From<faultline_campaigns::fuzz::task::InvalidTask> + std::convert::From<faultline_harness::fixture::Error> + std::convert::From<faultline_kubernetes::error::Error> + std::convert::From<faultline_record::writer::ledger::Collision> + std::convert::From<faultline_validation::bridge::own_cluster::Misfit> + std::convert::From<sim::fuzz::merge::MergeError> + std::convert::From<sim::fuzz::store::StoreError> + std::convert::From<std::io::Error> + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__Cli() {
    use sim::cli::args::Cli as It;
    fields!(It { command: Option<sim::cli::args::Command>, run: sim::cli::args::RunFlags, set: sim::cli::set::SetArgs });
    all_fields!("sim::cli::args::Cli", It { command: _, run: _, set: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::args::Cli>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::CommandFactory + clap::FromArgMatches + clap::Parser + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__Command() {
    use sim::cli::args::Command as It;
    fields!(It::Audit { 0: sim::cli::audit::AuditArgs });
    fields!(It::Run { 0: sim::cli::args::RunArgs });
    fields!(It::Serve { 0: _ });
    if let It::Serve { 0: it, .. } = any() { has_type!(it.scenario, Option<String>); has_type!(it.command, Vec<std::ffi::OsString>); has_type!(it.site, Option<String>); has_type!(it.no_faults, bool); has_type!(it.seed, u64); has_type!(it.format, sim::cli::args::Format); has_type!(it.quiet, bool); has_type!(it.verbose, bool); has_type!(it.record, Option<std::path::PathBuf>); has_type!(it.result, Option<std::path::PathBuf>); has_type!(it.max_stored, u64); has_type!(it.addresses, Option<std::path::PathBuf>); has_type!(it.port, Option<u16>); has_type!(it.api_port, Option<u16>); has_type!(it.bind, std::net::IpAddr); has_type!(it.advertise, Option<String>); has_type!(it.cluster, sim::cli::cluster::ClusterArgs); has_type!(it.cut, sim::cli::cut::CutArgs); has_type!(it.gate, sim::cli::gate::GateArgs); }
    fields!(It::Replay { 0: sim::cli::args::ReplayArgs });
    fields!(It::Report { 0: sim::cli::report::ReportArgs });
    fields!(It::Explain { 0: sim::cli::explain::ExplainArgs });
    fields!(It::Diff { 0: sim::cli::diff::DiffArgs });
    fields!(It::Odds { 0: sim::cli::args::OddsArgs });
    fields!(It::Shrink { 0: sim::cli::args::ShrinkArgs });
    fields!(It::Fuzz { 0: _ });
    if let It::Fuzz { 0: it, .. } = any() { has_type!(it.named, Option<String>); has_type!(it.scenario, Option<String>); has_type!(it.cluster, sim::cli::cluster::ClusterArgs); has_type!(it.seeds, Option<(u64, u64)>); has_type!(it.time, Option<String>); has_type!(it.profile, String); has_type!(it.strategy, _); has_type!(it.keep_configuration, bool); has_type!(it.keep_schedule, bool); has_type!(it.steady, bool); has_type!(it.defect, Vec<String>); has_type!(it.jobs, usize); has_type!(it.shard, (u64, u64)); has_type!(it.outputs, _); has_type!(it.outputs.out, Option<std::path::PathBuf>); has_type!(it.outputs.junit, Option<std::path::PathBuf>); has_type!(it.outputs.json, Option<std::path::PathBuf>); has_type!(it.outputs.annotate, Option<_>); has_type!(it.show, bool); has_type!(it.changes, sim::cli::changes::Changes); has_type!(it.gate, sim::cli::gate::GateArgs); has_type!(it.kubernetes, _); has_type!(it.kubernetes.kubernetes, bool); has_type!(it.kubernetes.image, Option<String>); has_type!(it.kubernetes.shards, Option<u64>); has_type!(it.kubernetes.parallelism, Option<u64>); has_type!(it.kubernetes.context, Option<String>); has_type!(it.kubernetes.namespace, Option<String>); has_type!(it.kubernetes.cpu, u64); has_type!(it.kubernetes.memory, Option<u64>); has_type!(it.kubernetes.node_selector, Vec<(String, String)>); has_type!(it.kubernetes.image_pull_secret, Option<String>); has_type!(it.kubernetes.job_prefix, String); has_type!(it.kubernetes.start_timeout, models::time::Span); has_type!(it.kubernetes.max_replays, u64); has_type!(it.kubernetes.print_job, bool); }
    fields!(It::Survey { 0: sim::cli::args::SurveyArgs });
    fields!(It::Merge { 0: _ });
    if let It::Merge { 0: it, .. } = any() { has_type!(it.directories, Vec<std::path::PathBuf>); has_type!(it.outputs, _); has_type!(it.outputs.out, Option<std::path::PathBuf>); has_type!(it.outputs.junit, Option<std::path::PathBuf>); has_type!(it.outputs.json, Option<std::path::PathBuf>); has_type!(it.outputs.annotate, Option<_>); has_type!(it.gate, sim::cli::gate::GateArgs); }
    fields!(It::Outcomes { 0: sim::cli::args::OutcomesArgs });
    fields!(It::Compare { 0: sim::cli::compare::CompareArgs });
    fields!(It::Dr { 0: sim::cli::dr::DrArgs });
    fields!(It::Fidelity { 0: sim::cli::args::FidelityArgs });
    fields!(It::Import { 0: sim::cli::import::ImportArgs });
    fields!(It::Export { 0: sim::cli::export::ExportArgs });
    fields!(It::Laws { 0: _ });
    if let It::Laws { 0: it, .. } = any() { has_type!(it.law, Option<String>); }
    fields!(It::Bridge { 0: sim::cli::bridge::BridgeCommand });
    fields!(It::Scenarios { 0: sim::cli::args::ScenariosCommand });
    fields!(It::Defects { 0: sim::cli::args::DefectsCommand });
    fields!(It::Completions { 0: sim::cli::shell::CompletionsArgs });
    fields!(It::Man { 0: sim::cli::shell::ManArgs });
    fields!(It::KubernetesPod { 0: _ });
    if let It::KubernetesPod { 0: it, .. } = any() { has_type!(it.file, std::path::PathBuf); has_type!(it.shards, _); has_type!(it.index, String); has_type!(it.jobs, usize); }
    all_variants!("sim::cli::args::Command", It::Audit(_), It::Run(_), It::Serve(_), It::Replay(_), It::Report(_), It::Explain(_), It::Diff(_), It::Odds(_), It::Shrink(_), It::Fuzz(_), It::Survey(_), It::Merge(_), It::Outcomes(_), It::Compare(_), It::Dr(_), It::Fidelity(_), It::Import(_), It::Export(_), It::Laws(_), It::Bridge(_), It::Scenarios(_), It::Defects(_), It::Completions(_), It::Man(_), It::KubernetesPod(_));
    { fn pin(it: Box<sim::cli::args::Command>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::FromArgMatches + clap::Subcommand + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__DefectsCommand() {
    use sim::cli::args::DefectsCommand as It;
    fields!(It::Verify { 0: sim::cli::args::VerifyArgs });
    fields!(It::Hunt { 0: Box<sim::cli::args::HuntArgs> });
    all_variants!("sim::cli::args::DefectsCommand", It::List, It::Verify(_), It::Hunt(_));
    { fn pin(it: Box<sim::cli::args::DefectsCommand>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::FromArgMatches + clap::Subcommand + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__FidelityArgs() {
    use sim::cli::args::FidelityArgs as It;
    fields!(It { data: Option<std::path::PathBuf>, case: Vec<String>, seeds: (u64, u64), jobs: usize, at_least: Option<u8>, format: sim::cli::args::Format, rig: Option<u64> });
    all_fields!("sim::cli::args::FidelityArgs", It { data: _, case: _, seeds: _, jobs: _, at_least: _, format: _, rig: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::args::FidelityArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__Format() {
    use sim::cli::args::Format as It;
    all_variants!("sim::cli::args::Format", It::Text, It::Json);
    { fn pin(it: Box<sim::cli::args::Format>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + clap::ValueEnum + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__HuntArgs() {
    use sim::cli::args::HuntArgs as It;
    fields!(It { defects: Vec<String>, within: u64, at_least: u64, strategy: Vec<_>, campaigns: u64, profile: Option<String>, shrink: String, out: Option<std::path::PathBuf>, jobs: usize, scenario: Option<String>, steady: bool, format: sim::cli::args::Format, changes: sim::cli::changes::Changes, set: sim::cli::set::SetArgs });
    all_fields!("sim::cli::args::HuntArgs", It { defects: _, within: _, at_least: _, strategy: _, campaigns: _, profile: _, shrink: _, out: _, jobs: _, scenario: _, steady: _, format: _, changes: _, set: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::args::HuntArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__OddsArgs() {
    use sim::cli::args::OddsArgs as It;
    fields!(It { file: std::path::PathBuf, futures: u64, moments: u64, refine: u32, jobs: usize, format: sim::cli::args::Format });
    all_fields!("sim::cli::args::OddsArgs", It { file: _, futures: _, moments: _, refine: _, jobs: _, format: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::args::OddsArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__OutcomesArgs() {
    use sim::cli::args::OutcomesArgs as It;
    fields!(It { scenario: Option<String>, cluster: sim::cli::cluster::ClusterArgs, variant: Option<String>, cut: Option<String>, seeds: (u64, u64), jobs: usize, page: Option<std::path::PathBuf>, show: bool });
    all_fields!("sim::cli::args::OutcomesArgs", It { scenario: _, cluster: _, variant: _, cut: _, seeds: _, jobs: _, page: _, show: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::args::OutcomesArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__ReplayArgs() {
    use sim::cli::args::ReplayArgs as It;
    fields!(It { file: std::path::PathBuf, format: sim::cli::args::Format, at: Vec<String>, until: Option<String>, step: bool });
    all_fields!("sim::cli::args::ReplayArgs", It { file: _, format: _, at: _, until: _, step: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::args::ReplayArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__RunArgs() {
    use sim::cli::args::RunArgs as It;
    fields!(It { scenario: Option<String>, cluster: sim::cli::cluster::ClusterArgs, flags: sim::cli::args::RunFlags });
    all_fields!("sim::cli::args::RunArgs", It { scenario: _, cluster: _, flags: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::args::RunArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__RunFlags() {
    use sim::cli::args::RunFlags as It;
    fields!(It { seed: Option<u64>, start_up_seed: Option<u64>, output: sim::cli::print::OutputFlags, check_determinism: bool, record: Option<std::path::PathBuf>, result: Option<std::path::PathBuf>, journal: Option<std::path::PathBuf>, keep_going: bool, cut: sim::cli::cut::CutArgs, changes: sim::cli::changes::Changes, gate: sim::cli::gate::GateArgs });
    all_fields!("sim::cli::args::RunFlags", It { seed: _, start_up_seed: _, output: _, check_determinism: _, record: _, result: _, journal: _, keep_going: _, cut: _, changes: _, gate: _ }, It { ..any() });
    let _: fn(&sim::cli::args::RunFlags, &scenarios::Scenario) -> scenarios::Seeds = <sim::cli::args::RunFlags>::seeds;
    { fn pin(it: Box<sim::cli::args::RunFlags>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__ScenariosCommand() {
    use sim::cli::args::ScenariosCommand as It;
    fields!(It::Show { name: String, set: sim::cli::set::SetArgs });
    fields!(It::Settings { 0: Box<sim::cli::scenarios::SettingsArgs> });
    fields!(It::Import { 0: Box<sim::cli::import::ImportArgs> });
    fields!(It::Check { files: Vec<std::path::PathBuf> });
    all_variants!("sim::cli::args::ScenariosCommand", It::List, It::Show { name: _, set: _ }, It::Settings(_), It::Schema, It::Import(_), It::Check { files: _ });
    { fn pin(it: Box<sim::cli::args::ScenariosCommand>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::FromArgMatches + clap::Subcommand + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__ShrinkArgs() {
    use sim::cli::args::ShrinkArgs as It;
    fields!(It { file: Option<std::path::PathBuf>, scenario: Option<String>, seed: Option<u64>, start_up_seed: Option<u64>, same_signature: bool, any_cause: bool, out: Option<std::path::PathBuf>, budget: Option<String>, runs: Option<u64>, jobs: usize, format: sim::cli::args::Format, changes: sim::cli::changes::Changes, set: sim::cli::set::SetArgs });
    all_fields!("sim::cli::args::ShrinkArgs", It { file: _, scenario: _, seed: _, start_up_seed: _, same_signature: _, any_cause: _, out: _, budget: _, runs: _, jobs: _, format: _, changes: _, set: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::args::ShrinkArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__SurveyArgs() {
    use sim::cli::args::SurveyArgs as It;
    fields!(It { scenario: Option<String>, cluster: sim::cli::cluster::ClusterArgs, seeds: (u64, u64), jobs: usize, shard: (u64, u64), queue: sim::kernel::QueueKind, laws: bool, outputs: _, cut: sim::cli::cut::CutArgs, changes: sim::cli::changes::Changes, gate: sim::cli::gate::GateArgs, kubernetes: _ });
    if let It { outputs: it, .. } = any() { has_type!(it.out, Option<std::path::PathBuf>); has_type!(it.junit, Option<std::path::PathBuf>); has_type!(it.json, Option<std::path::PathBuf>); has_type!(it.annotate, Option<_>); }
    if let It { kubernetes: it, .. } = any() { has_type!(it.kubernetes, bool); has_type!(it.image, Option<String>); has_type!(it.shards, Option<u64>); has_type!(it.parallelism, Option<u64>); has_type!(it.context, Option<String>); has_type!(it.namespace, Option<String>); has_type!(it.cpu, u64); has_type!(it.memory, Option<u64>); has_type!(it.node_selector, Vec<(String, String)>); has_type!(it.image_pull_secret, Option<String>); has_type!(it.job_prefix, String); has_type!(it.start_timeout, models::time::Span); has_type!(it.max_replays, u64); has_type!(it.print_job, bool); }
    all_fields!("sim::cli::args::SurveyArgs", It { scenario: _, cluster: _, seeds: _, jobs: _, shard: _, queue: _, laws: _, outputs: _, cut: _, changes: _, gate: _, kubernetes: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::args::SurveyArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__args__VerifyArgs() {
    use sim::cli::args::VerifyArgs as It;
    fields!(It { scenario: Option<String>, seeds: (u64, u64), jobs: usize });
    all_fields!("sim::cli::args::VerifyArgs", It { scenario: _, seeds: _, jobs: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::args::VerifyArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__audit__AuditArgs() {
    use sim::cli::audit::AuditArgs as It;
    fields!(It { scenario: Option<String>, seeds: (u64, u64), jobs: usize, format: sim::cli::args::Format, page: Option<std::path::PathBuf>, out: Option<std::path::PathBuf>, show: Option<String>, survive: Vec<sim::audit::failure::Kind>, max_outage: models::time::Span, max_lost: u64, check: bool, cluster: sim::cli::cluster::ClusterArgs, changes: sim::cli::changes::Changes });
    all_fields!("sim::cli::audit::AuditArgs", It { scenario: _, seeds: _, jobs: _, format: _, page: _, out: _, show: _, survive: _, max_outage: _, max_lost: _, check: _, cluster: _, changes: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::audit::AuditArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__bridge__BridgeCommand() {
    use sim::cli::bridge::BridgeCommand as It;
    fields!(It::Inventory { 0: _ });
    if let It::Inventory { 0: it, .. } = any() { has_type!(it.scenario, Option<String>); has_type!(it.over, _); has_type!(it.live, _); has_type!(it.live.bootstrap_server, Vec<String>); has_type!(it.live.command_config, Option<std::path::PathBuf>); }
    fields!(It::Judge { 0: _ });
    if let It::Judge { 0: it, .. } = any() { has_type!(it.history, std::path::PathBuf); has_type!(it.output, sim::cli::print::OutputFlags); }
    fields!(It::Compare { 0: _ });
    if let It::Compare { 0: it, .. } = any() { has_type!(it.histories, Vec<std::path::PathBuf>); has_type!(it.seeds, (u64, u64)); has_type!(it.jobs, usize); has_type!(it.format, sim::cli::args::Format); }
    fields!(It::Plan { 0: _ });
    if let It::Plan { 0: it, .. } = any() { has_type!(it.of, _); has_type!(it.of.what, String); has_type!(it.of.inventory, std::path::PathBuf); has_type!(it.of.seed, Option<u64>); has_type!(it.of.allow_cluster_changes, bool); has_type!(it.of.set, sim::cli::set::SetArgs); has_type!(it.host, Option<String>); has_type!(it.out, Option<std::path::PathBuf>); has_type!(it.layout, sim::cli::export::LayoutArgs); has_type!(it.format, sim::cli::args::Format); }
    fields!(It::Run { 0: _ });
    if let It::Run { 0: it, .. } = any() { has_type!(it.of, _); has_type!(it.of.what, String); has_type!(it.of.inventory, std::path::PathBuf); has_type!(it.of.seed, Option<u64>); has_type!(it.of.allow_cluster_changes, bool); has_type!(it.of.set, sim::cli::set::SetArgs); has_type!(it.roles, Vec<String>); has_type!(it.ask, Option<String>); has_type!(it.history, Option<std::path::PathBuf>); has_type!(it.compare, Option<(u64, u64)>); has_type!(it.command_config, Vec<String>); has_type!(it.controller_config, Vec<String>); has_type!(it.format, sim::cli::args::Format); }
    fields!(It::Clean { 0: _ });
    if let It::Clean { 0: it, .. } = any() { has_type!(it.inventory, std::path::PathBuf); }
    all_variants!("sim::cli::bridge::BridgeCommand", It::Inventory(_), It::Judge(_), It::Compare(_), It::Plan(_), It::Run(_), It::Clean(_), It::Observe);
    { fn pin(it: Box<sim::cli::bridge::BridgeCommand>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::FromArgMatches + clap::Subcommand + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__changes__Changes() {
    use sim::cli::changes::Changes as It;
    fields!(It { duration: Option<String>, topics: Option<u16>, partitions: Option<u16>, rate: Option<u32>, known_breaches: Vec<String> });
    all_fields!("sim::cli::changes::Changes", It { duration: _, topics: _, partitions: _, rate: _, known_breaches: _ }, It { ..any() });
    let _: fn(&sim::cli::changes::Changes) -> bool = <sim::cli::changes::Changes>::is_any;
    { fn pin(it: Box<sim::cli::changes::Changes>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__cluster__ClusterArgs() {
    use sim::cli::cluster::ClusterArgs as It;
    fields!(It { cluster: Vec<String>, server_properties: Vec<String>, zoo_cfg: Vec<String>, mm2_properties: Option<std::path::PathBuf>, brokers: Option<u16>, kafka_version: Option<scenarios::import::Version<scenarios::import::AnyKafka>>, zookeeper_version: Option<scenarios::import::Version<models::zk::release::ZooKeeperRelease>>, replication_factor: Option<u16>, max_partitions: Option<u16>, sites: Option<scenarios::import::Sites>, wan: Option<models::time::Span>, broker_start_up: Option<(models::time::Span, models::time::Span)>, onto: sim::cli::experiment::ExperimentArgs });
    all_fields!("sim::cli::cluster::ClusterArgs", It { cluster: _, server_properties: _, zoo_cfg: _, mm2_properties: _, brokers: _, kafka_version: _, zookeeper_version: _, replication_factor: _, max_partitions: _, sites: _, wan: _, broker_start_up: _, onto: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::cluster::ClusterArgs>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__compare__CompareArgs() {
    use sim::cli::compare::CompareArgs as It;
    fields!(It { first: Option<String>, second: Option<String>, vary: Vec<_>, first_version: Option<String>, second_version: Option<String>, seeds: (u64, u64), jobs: usize, format: sim::cli::args::Format, page: Option<std::path::PathBuf>, cluster: sim::cli::cluster::ClusterArgs, cut: sim::cli::cut::CutArgs, changes: sim::cli::changes::Changes });
    all_fields!("sim::cli::compare::CompareArgs", It { first: _, second: _, vary: _, first_version: _, second_version: _, seeds: _, jobs: _, format: _, page: _, cluster: _, cut: _, changes: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::compare::CompareArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__cut__CutArgs() {
    use sim::cli::cut::CutArgs as It;
    fields!(It { cut: Option<String>, cut_site: Option<String>, cut_kind: Option<scenarios::wan::SiteFailure>, cut_peer: Option<String> });
    all_fields!("sim::cli::cut::CutArgs", It { cut: _, cut_site: _, cut_kind: _, cut_peer: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::cut::CutArgs>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__diff__DiffArgs() {
    use sim::cli::diff::DiffArgs as It;
    fields!(It { one: String, other: Option<String>, set: Vec<(String, String)> });
    all_fields!("sim::cli::diff::DiffArgs", It { one: _, other: _, set: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::diff::DiffArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__dr__DrArgs() {
    use sim::cli::dr::DrArgs as It;
    fields!(It { scenario: Option<String>, cluster: sim::cli::cluster::ClusterArgs, seeds: (u64, u64), strategy: Option<sim::dr::strategy::Strategy>, disaster: Option<sim::dr::disaster::Disaster>, detect: (models::time::Span, models::time::Span), decide: (models::time::Span, models::time::Span), names: (models::time::Span, models::time::Span), provision: (models::time::Span, models::time::Span), returns: (models::time::Span, models::time::Span), backup_every: models::time::Span, jobs: usize, page: Option<std::path::PathBuf>, format: sim::cli::dr::TableFormat });
    all_fields!("sim::cli::dr::DrArgs", It { scenario: _, cluster: _, seeds: _, strategy: _, disaster: _, detect: _, decide: _, names: _, provision: _, returns: _, backup_every: _, jobs: _, page: _, format: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::dr::DrArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__dr__TableFormat() {
    use sim::cli::dr::TableFormat as It;
    all_variants!("sim::cli::dr::TableFormat", It::Text, It::Json, It::Csv);
    { fn pin(it: Box<sim::cli::dr::TableFormat>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + clap::ValueEnum + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__experiment__CheckArgs() {
    use sim::cli::experiment::CheckArgs as It;
    fields!(It { check: bool, strict: bool, format: sim::cli::experiment::Findings });
    all_fields!("sim::cli::experiment::CheckArgs", It { check: _, strict: _, format: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::experiment::CheckArgs>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__experiment__ExperimentArgs() {
    use sim::cli::experiment::ExperimentArgs as It;
    fields!(It { on: Option<String>, target: Vec<(String, String)>, set: Vec<(String, String)> });
    all_fields!("sim::cli::experiment::ExperimentArgs", It { on: _, target: _, set: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::experiment::ExperimentArgs>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__experiment__Findings() {
    use sim::cli::experiment::Findings as It;
    all_variants!("sim::cli::experiment::Findings", It::Text, It::Json, It::Github);
    { fn pin(it: Box<sim::cli::experiment::Findings>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + clap::ValueEnum + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__explain__ExplainArgs() {
    use sim::cli::explain::ExplainArgs as It;
    fields!(It { run: Option<String>, seed: Option<u64>, start_up_seed: Option<u64>, jobs: usize, exit_zero: bool, cluster: sim::cli::cluster::ClusterArgs, cut: sim::cli::cut::CutArgs, changes: sim::cli::changes::Changes });
    all_fields!("sim::cli::explain::ExplainArgs", It { run: _, seed: _, start_up_seed: _, jobs: _, exit_zero: _, cluster: _, cut: _, changes: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::explain::ExplainArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__export__ExportArgs() {
    use sim::cli::export::ExportArgs as It;
    fields!(It { what: String, to: scenarios::experiments::export::Target, seed: Option<u64>, output: Option<std::path::PathBuf>, name: Vec<(String, String)>, namespace: String, address: Vec<(String, std::net::Ipv4Addr)>, layout: sim::cli::export::LayoutArgs, allow_reboot: bool, allow_missing: bool, set: sim::cli::set::SetArgs });
    all_fields!("sim::cli::export::ExportArgs", It { what: _, to: _, seed: _, output: _, name: _, namespace: _, address: _, layout: _, allow_reboot: _, allow_missing: _, set: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::export::ExportArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__export__LayoutArgs() {
    use sim::cli::export::LayoutArgs as It;
    fields!(It { data_dir: Option<String>, container: Option<String> });
    all_fields!("sim::cli::export::LayoutArgs", It { data_dir: _, container: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::export::LayoutArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__gate__FailOn() {
    use sim::cli::gate::FailOn as It;
    all_variants!("sim::cli::gate::FailOn", It::Degraded, It::Fail);
    { fn pin(it: Box<sim::cli::gate::FailOn>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + clap::ValueEnum + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__gate__GateArgs() {
    use sim::cli::gate::GateArgs as It;
    fields!(It { fail_on: Option<sim::cli::gate::FailOn>, max_outage: Option<models::time::Span>, max_lost: Option<u64>, min_availability: Option<u64> });
    all_fields!("sim::cli::gate::GateArgs", It { fail_on: _, max_outage: _, max_lost: _, min_availability: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::gate::GateArgs>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__import__ImportArgs() {
    use sim::cli::import::ImportArgs as It;
    fields!(It { files: Vec<String>, output: Option<std::path::PathBuf>, cluster: sim::cli::cluster::ClusterArgs, live: _, check: sim::cli::experiment::CheckArgs });
    if let It { live: it, .. } = any() { has_type!(it.bootstrap_server, Vec<String>); has_type!(it.command_config, Option<std::path::PathBuf>); }
    all_fields!("sim::cli::import::ImportArgs", It { files: _, output: _, cluster: _, live: _, check: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::import::ImportArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__main() {
    let _: fn() -> std::process::ExitCode = sim::cli::main;
}
fn sim__cli__print__OutputFlags() {
    use sim::cli::print::OutputFlags as It;
    fields!(It { format: sim::cli::args::Format, no_observations: bool, quiet: bool, laws: bool });
    all_fields!("sim::cli::print::OutputFlags", It { format: _, no_observations: _, quiet: _, laws: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::print::OutputFlags>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__report__Kind() {
    use sim::cli::report::Kind as It;
    all_variants!("sim::cli::report::Kind", It::Page, It::Trace, It::Csv, It::Openmetrics);
    { fn pin(it: Box<sim::cli::report::Kind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + clap::ValueEnum + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__report__ReportArgs() {
    use sim::cli::report::ReportArgs as It;
    fields!(It { run: Option<String>, cluster: sim::cli::cluster::ClusterArgs, seed: Option<u64>, start_up_seed: Option<u64>, keep_going: bool, kind: sim::cli::report::Kind, out: Option<std::path::PathBuf>, exit_zero: bool, cut: sim::cli::cut::CutArgs, changes: sim::cli::changes::Changes });
    all_fields!("sim::cli::report::ReportArgs", It { run: _, cluster: _, seed: _, start_up_seed: _, keep_going: _, kind: _, out: _, exit_zero: _, cut: _, changes: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::report::ReportArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__scenarios__SettingsArgs() {
    use sim::cli::scenarios::SettingsArgs as It;
    fields!(It { scenario: Option<String>, cluster: sim::cli::cluster::ClusterArgs });
    all_fields!("sim::cli::scenarios::SettingsArgs", It { scenario: _, cluster: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::scenarios::SettingsArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__set__SetArgs() {
    use sim::cli::set::SetArgs as It;
    fields!(It { set: Vec<(String, String)> });
    all_fields!("sim::cli::set::SetArgs", It { set: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::set::SetArgs>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__shell__CompletionsArgs() {
    use sim::cli::shell::CompletionsArgs as It;
    fields!(It { shell: clap_complete::Shell, name: String });
    all_fields!("sim::cli::shell::CompletionsArgs", It { shell: _, name: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::shell::CompletionsArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__cli__shell__ManArgs() {
    use sim::cli::shell::ManArgs as It;
    fields!(It { folder: std::path::PathBuf });
    all_fields!("sim::cli::shell::ManArgs", It { folder: _ }, It { ..any() });
    { fn pin(it: Box<sim::cli::shell::ManArgs>) -> Box<impl ?Sized + Send + Sync + Unpin + clap::Args + clap::FromArgMatches + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__clock__ClockProfile() {
    use sim::clock::ClockProfile as It;
    fields!(It { offset_ns: i64, drift_ppb: i32, uptime: models::time::Span });
    all_fields!("sim::clock::ClockProfile", It { offset_ns: _, drift_ppb: _, uptime: _ }, It { ..any() });
    { fn pin(it: Box<sim::clock::ClockProfile>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__clock__WALL_ORIGIN_NS() {
    has_type!(sim::clock::WALL_ORIGIN_NS, u64);
}
fn sim__compare__Difference() {
    use sim::compare::Difference as It;
    fields!(It { id: &'static str, metric: &'static str, label: &'static str, guest_metric: Option<String>, first: f64, second: f64, more: f64, interval: (f64, f64), seeds: usize });
    all_fields!("sim::compare::Difference", It { id: _, metric: _, label: _, guest_metric: _, first: _, second: _, more: _, interval: _, seeds: _ }, It { ..any() });
    let _: fn(&sim::compare::Difference) -> String = <sim::compare::Difference>::title;
    let _: fn(&sim::compare::Difference) -> bool = <sim::compare::Difference>::has_interval;
    let _: fn(&sim::compare::Difference) -> bool = <sim::compare::Difference>::is_sure;
    { fn pin(it: Box<sim::compare::Difference>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__compare__MIN_SEEDS() {
    has_type!(sim::compare::MIN_SEEDS, usize);
}
fn sim__compare__Numbers() {
    use sim::compare::Numbers as It;
    let _: fn(&scenarios::Scenario, u64) -> sim::compare::Numbers = <sim::compare::Numbers>::of;
    let _: fn(&scenarios::Scenario, u64) -> (sim::compare::Numbers, sim::report::answer::Metrics) = <sim::compare::Numbers>::with_metrics;
    { fn pin(it: Box<sim::compare::Numbers>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__compare__differences() {
    let _: fn(&[(sim::compare::Numbers, sim::compare::Numbers)]) -> Vec<sim::compare::Difference> = sim::compare::differences;
}
fn sim__disk__DiskFault() {
    use sim::disk::DiskFault as It;
    fields!(It::Slow { read: models::time::Span, sync: models::time::Span });
    fields!(It::Limited { read: u64, write: u64, iops: u32 });
    fields!(It::Fails { 0: sim::disk::Failing });
    all_variants!("sim::disk::DiskFault", It::Slow { read: _, sync: _ }, It::Limited { read: _, write: _, iops: _ }, It::Stall, It::Fails(_));
    { fn pin(it: Box<sim::disk::DiskFault>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__disk__DiskProfile() {
    use sim::disk::DiskProfile as It;
    fields!(It { capacity: u64, block: u64, fsync: models::time::Span, fsync_jitter: models::time::Span, read: models::time::Span, bandwidth: u64 });
    all_fields!("sim::disk::DiskProfile", It { capacity: _, block: _, fsync: _, fsync_jitter: _, read: _, bandwidth: _ }, It { ..any() });
    { fn pin(it: Box<sim::disk::DiskProfile>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__disk__Failing() {
    use sim::disk::Failing as It;
    fields!(It { error: models::process::DiskError, read: bool, write: bool, sync: bool, share: sim::net::netem::Ppm });
    all_fields!("sim::disk::Failing", It { error: _, read: _, write: _, sync: _, share: _ }, It { ..any() });
    has_type!(<sim::disk::Failing>::ALL, sim::disk::Failing);
    { fn pin(it: Box<sim::disk::Failing>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__dr__disaster__Disaster() {
    use sim::dr::disaster::Disaster as It;
    fields!(It::Cut { 0: models::time::Span });
    all_variants!("sim::dr::disaster::Disaster", It::Cut(_), It::SiteLost, It::SiteDestroyed, It::NarrowThenDestroyed, It::Emptied);
    has_type!(<sim::dr::disaster::Disaster>::ALL, [sim::dr::disaster::Disaster; 7]);
    let _: fn(sim::dr::disaster::Disaster) -> String = <sim::dr::disaster::Disaster>::word;
    { fn pin(it: Box<sim::dr::disaster::Disaster>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__dr__disaster__Operator() {
    use sim::dr::disaster::Operator as It;
    fields!(It { detect: (models::time::Span, models::time::Span), decide: (models::time::Span, models::time::Span), names: (models::time::Span, models::time::Span), provision: (models::time::Span, models::time::Span), backup_every: models::time::Span, returns: (models::time::Span, models::time::Span) });
    all_fields!("sim::dr::disaster::Operator", It { detect: _, decide: _, names: _, provision: _, backup_every: _, returns: _ }, It { ..any() });
    { fn pin(it: Box<sim::dr::disaster::Operator>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__dr__figures__Failback() {
    use sim::dr::figures::Failback as It;
    fields!(It { copied: Option<models::time::Span>, rto: Option<models::time::Span>, left: u64, duplicates: u64, reordered: u64, again: u64 });
    all_fields!("sim::dr::figures::Failback", It { copied: _, rto: _, left: _, duplicates: _, reordered: _, again: _ }, It { ..any() });
    { fn pin(it: Box<sim::dr::figures::Failback>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__dr__figures__Figures() {
    use sim::dr::figures::Figures as It;
    fields!(It { rto: Option<models::time::Span>, rpo: models::time::Span, write_outage: models::time::Span, lost: u64, stranded: u64, again: u64, skipped: u64, apart: u64, back: Option<sim::dr::figures::Failback>, behind: Option<(u64, models::time::Span)>, between_sites: u64, copies: u64 });
    all_fields!("sim::dr::figures::Figures", It { rto: _, rpo: _, write_outage: _, lost: _, stranded: _, again: _, skipped: _, apart: _, back: _, behind: _, between_sites: _, copies: _ }, It { ..any() });
    { fn pin(it: Box<sim::dr::figures::Figures>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__dr__figures__Spread() {
    use sim::dr::figures::Spread as It;
    { fn pin<T>(_: &sim::dr::figures::Spread::<T>) { fields!(It::<T> { min: T, median: T, p99: T, max: T }); } }
    { fn pin<T>(_: &sim::dr::figures::Spread::<T>) { all_fields!("sim::dr::figures::Spread", It::<T> { min: _, median: _, p99: _, max: _ }, It::<T> { ..any() }); } }
    { fn pin<T: Copy + std::cmp::Ord>(a0: (impl std::iter::IntoIterator<Item = T>)) -> Option<sim::dr::figures::Spread<T>> { <sim::dr::figures::Spread<T>>::of(a0) } }
    { fn pin<T: Clone>(it: Box<sim::dr::figures::Spread<T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<T: Copy>(it: Box<sim::dr::figures::Spread<T>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<T: Eq>(it: Box<sim::dr::figures::Spread<T>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<T: PartialEq>(it: Box<sim::dr::figures::Spread<T>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<T: std::fmt::Debug>(it: Box<sim::dr::figures::Spread<T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<T>(it: Box<sim::dr::figures::Spread<T>>) -> Box<impl ?Sized + Send> where T: Send { it } }
    { fn pin<T>(it: Box<sim::dr::figures::Spread<T>>) -> Box<impl ?Sized + Sync> where T: Sync { it } }
    { fn pin<T>(it: Box<sim::dr::figures::Spread<T>>) -> Box<impl ?Sized + Unpin> where T: Unpin { it } }
    { fn pin<T>(it: Box<sim::dr::figures::Spread<T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where T: std::panic::RefUnwindSafe { it } }
    { fn pin<T>(it: Box<sim::dr::figures::Spread<T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where T: std::panic::UnwindSafe { it } }
}
fn sim__dr__figures__rto_or_never() {
    let _: fn(&sim::dr::figures::Figures) -> models::time::Span = sim::dr::figures::rto_or_never;
}
fn sim__dr__measure() {
    let _: fn(&scenarios::Scenario, sim::dr::strategy::Strategy, &[sim::dr::disaster::Disaster], &sim::dr::disaster::Operator, u64) -> std::result::Result<Vec<sim::dr::figures::Figures>, String> = sim::dr::measure;
}
fn sim__dr__strategy__Strategy() {
    use sim::dr::strategy::Strategy as It;
    all_variants!("sim::dr::strategy::Strategy", It::ActivePassive, It::DualWrite, It::Stretch, It::Backup);
    has_type!(<sim::dr::strategy::Strategy>::ALL, [sim::dr::strategy::Strategy; 4]);
    let _: fn(sim::dr::strategy::Strategy) -> &'static str = <sim::dr::strategy::Strategy>::word;
    let _: fn(sim::dr::strategy::Strategy) -> (&'static str, &'static str) = <sim::dr::strategy::Strategy>::adjectives;
    let _: fn(sim::dr::strategy::Strategy) -> &'static str = <sim::dr::strategy::Strategy>::built_in;
    let _: fn(sim::dr::strategy::Strategy, &scenarios::Scenario) -> std::result::Result<(), &'static str> = <sim::dr::strategy::Strategy>::fits;
    let _: fn(sim::dr::strategy::Strategy, &scenarios::Scenario) -> (scenarios::Scenario, Vec<String>) = <sim::dr::strategy::Strategy>::adapted;
    let _: fn(sim::dr::strategy::Strategy) -> scenarios::Scenario = <sim::dr::strategy::Strategy>::scenario;
    { fn pin(it: Box<sim::dr::strategy::Strategy>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__ZOOKEEPER_3_8_0() {
    has_type!(sim::fidelity::ZOOKEEPER_3_8_0, &'static str);
}
fn sim__fidelity__compare__CaseReport() {
    use sim::fidelity::compare::CaseReport as It;
    fields!(It { case: String, real_runs: usize, simulated_runs: usize, findings: Vec<sim::fidelity::compare::Finding> });
    all_fields!("sim::fidelity::compare::CaseReport", It { case: _, real_runs: _, simulated_runs: _, findings: _ }, It { ..any() });
    let _: fn(&str, &[sim::fidelity::metrics::Measures], &[sim::fidelity::metrics::Measures], &[String]) -> sim::fidelity::compare::CaseReport = <sim::fidelity::compare::CaseReport>::new;
    let _: fn(&sim::fidelity::compare::CaseReport) -> bool = <sim::fidelity::compare::CaseReport>::is_possible;
    let _: fn(&sim::fidelity::compare::CaseReport) -> bool = <sim::fidelity::compare::CaseReport>::agrees;
    { fn pin(it: Box<sim::fidelity::compare::CaseReport>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__compare__Finding() {
    use sim::fidelity::compare::Finding as It;
    fields!(It { metric: String, real: String, simulated: String, agree: bool, remark: String, p: Option<f64> });
    all_fields!("sim::fidelity::compare::Finding", It { metric: _, real: _, simulated: _, agree: _, remark: _, p: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::compare::Finding>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__compare__Sample() {
    use sim::fidelity::compare::Sample as It;
    fields!(It { runs: usize, min: f64, low: f64, median: f64, high: f64, max: f64 });
    all_fields!("sim::fidelity::compare::Sample", It { runs: _, min: _, low: _, median: _, high: _, max: _ }, It { ..any() });
    let _: fn(Vec<f64>) -> Option<sim::fidelity::compare::Sample> = <sim::fidelity::compare::Sample>::of;
    { fn pin(it: Box<sim::fidelity::compare::Sample>) -> Box<impl ?Sized + Clone + Copy + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__exact__median_p_value() {
    let _: fn(&[f64], usize, f64) -> f64 = sim::fidelity::exact::median_p_value;
}
fn sim__fidelity__exact__p_value() {
    let _: fn(&[u64], &[u64]) -> f64 = sim::fidelity::exact::p_value;
}
fn sim__fidelity__exact__rank_p_value() {
    let _: fn(usize, usize, usize) -> f64 = sim::fidelity::exact::rank_p_value;
}
fn sim__fidelity__groups__GROUPS_4_1_1() {
    has_type!(sim::fidelity::groups::GROUPS_4_1_1, &'static str);
}
fn sim__fidelity__groups__lab__GroupsRun() {
    use sim::fidelity::groups::lab::GroupsRun as It;
    fields!(It { case: String, kafka: String, protocol: usize, events: sim::fidelity::groups::metrics::RunEvents });
    all_fields!("sim::fidelity::groups::lab::GroupsRun", It { case: _, kafka: _, protocol: _, events: _ }, It { ..any() });
    let _: fn(&str) -> std::result::Result<sim::fidelity::groups::lab::GroupsRun, serde_json::Error> = <sim::fidelity::groups::lab::GroupsRun>::read;
    let _: fn(&sim::fidelity::groups::lab::GroupsRun) -> bool = <sim::fidelity::groups::lab::GroupsRun>::has_newcomer;
    let _: fn(&sim::fidelity::groups::lab::GroupsRun) -> sim::fidelity::metrics::Measures = <sim::fidelity::groups::lab::GroupsRun>::measures;
    { fn pin(it: Box<sim::fidelity::groups::lab::GroupsRun>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__groups__metrics__Callback() {
    use sim::fidelity::groups::metrics::Callback as It;
    fields!(It { at: f64, member: sim::fidelity::groups::metrics::Member, change: sim::fidelity::groups::metrics::Change });
    all_fields!("sim::fidelity::groups::metrics::Callback", It { at: _, member: _, change: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::groups::metrics::Callback>) -> Box<impl ?Sized + Clone + Copy + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__groups__metrics__Category() {
    use sim::fidelity::groups::metrics::Category as It;
    all_variants!("sim::fidelity::groups::metrics::Category", It::Callbacks, It::CommitErrors, It::Skipped);
    let _: fn(sim::fidelity::groups::metrics::Category) -> &'static str = <sim::fidelity::groups::metrics::Category>::name;
    { fn pin(it: Box<sim::fidelity::groups::metrics::Category>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__groups__metrics__Change() {
    use sim::fidelity::groups::metrics::Change as It;
    all_variants!("sim::fidelity::groups::metrics::Change", It::Assigned, It::Revoked, It::Lost);
    { fn pin(it: Box<sim::fidelity::groups::metrics::Change>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::groups::metrics::Change>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__groups__metrics__Member() {
    use sim::fidelity::groups::metrics::Member as It;
    all_variants!("sim::fidelity::groups::metrics::Member", It::A, It::B, It::C, It::D);
    { fn pin(it: Box<sim::fidelity::groups::metrics::Member>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::groups::metrics::Member>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__groups__metrics__Metric() {
    use sim::fidelity::groups::metrics::Metric as It;
    all_variants!("sim::fidelity::groups::metrics::Metric", It::OwnStall, It::OthersStall, It::Reassigned, It::ReadAgainByOthers, It::ReadAgainByMember, It::Lost, It::Rejoined);
    let _: fn(sim::fidelity::groups::metrics::Metric) -> &'static str = <sim::fidelity::groups::metrics::Metric>::name;
    let _: fn(sim::fidelity::groups::metrics::Metric) -> bool = <sim::fidelity::groups::metrics::Metric>::is_count;
    { fn pin(it: Box<sim::fidelity::groups::metrics::Metric>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__groups__metrics__Partition() {
    use sim::fidelity::groups::metrics::Partition as It;
    fields!(It { owner: Option<sim::fidelity::groups::metrics::Member>, no_progress: sim::fidelity::operations::events::Stall, duplicates: std::collections::BTreeMap<sim::fidelity::groups::metrics::Member, u64>, skipped: u64 });
    all_fields!("sim::fidelity::groups::metrics::Partition", It { owner: _, no_progress: _, duplicates: _, skipped: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::groups::metrics::Partition>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__groups__metrics__RunEvents() {
    use sim::fidelity::groups::metrics::RunEvents as It;
    fields!(It { heal: f64, partitions: Vec<sim::fidelity::groups::metrics::Partition>, callbacks: Vec<sim::fidelity::groups::metrics::Callback>, commit_errors: std::collections::BTreeSet<String> });
    all_fields!("sim::fidelity::groups::metrics::RunEvents", It { heal: _, partitions: _, callbacks: _, commit_errors: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::groups::metrics::RunEvents>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__groups__metrics__measure() {
    let _: fn(&sim::fidelity::groups::metrics::RunEvents) -> sim::fidelity::metrics::Measures = sim::fidelity::groups::metrics::measure;
}
fn sim__fidelity__groups__rig__PROTOCOLS() {
    has_type!(sim::fidelity::groups::rig::PROTOCOLS, [(&'static str, &'static str); 3]);
}
fn sim__fidelity__groups__rig__Rig() {
    use sim::fidelity::groups::rig::Rig as It;
    fields!(It { scenario: scenarios::Scenario, group: String, members: std::collections::BTreeMap<models::id::ProcessId, sim::fidelity::groups::metrics::Member>, cut: models::time::Instant });
    all_fields!("sim::fidelity::groups::rig::Rig", It { scenario: _, group: _, members: _, cut: _ }, It { ..any() });
    let _: fn(&sim::fidelity::groups::lab::GroupsRun, &[String], models::time::Instant) -> std::result::Result<sim::fidelity::groups::rig::Rig, String> = <sim::fidelity::groups::rig::Rig>::new;
    { fn pin(it: Box<sim::fidelity::groups::rig::Rig>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__groups__simulate__measures() {
    let _: fn(&sim::fidelity::groups::lab::GroupsRun, u64) -> std::result::Result<sim::fidelity::metrics::Measures, String> = sim::fidelity::groups::simulate::measures;
}
fn sim__fidelity__groups__simulate__rig() {
    let _: fn(&sim::fidelity::groups::lab::GroupsRun, u64) -> std::result::Result<sim::fidelity::groups::rig::Rig, String> = sim::fidelity::groups::simulate::rig;
}
fn sim__fidelity__kafka__KAFKA_3_6_2() {
    has_type!(sim::fidelity::kafka::KAFKA_3_6_2, &'static str);
}
fn sim__fidelity__kafka__lab__KafkaRun() {
    use sim::fidelity::kafka::lab::KafkaRun as It;
    fields!(It { case: String, nth_in_cluster: Option<u32>, versions: sim::fidelity::kafka::lab::Versions, topology: sim::fidelity::kafka::lab::Placement, parameters: std::collections::BTreeMap<String, serde_json::Value>, controller0: u8, zk_leader0: u8, victim: Option<u8> });
    { fn pin<'this>(a0: &'this sim::fidelity::kafka::lab::KafkaRun) -> (impl std::iter::Iterator<Item = &'this str>) { <sim::fidelity::kafka::lab::KafkaRun>::words(a0) } }
    let _: fn(&sim::fidelity::kafka::lab::KafkaRun) -> f64 = <sim::fidelity::kafka::lab::KafkaRun>::duration_ms;
    let _: fn(&sim::fidelity::kafka::lab::KafkaRun) -> sim::fidelity::kafka::lab::Starts = <sim::fidelity::kafka::lab::KafkaRun>::starts;
    let _: fn(&sim::fidelity::kafka::lab::KafkaRun) -> bool = <sim::fidelity::kafka::lab::KafkaRun>::all_started_anew;
    let _: fn(&sim::fidelity::kafka::lab::KafkaRun) -> bool = <sim::fidelity::kafka::lab::KafkaRun>::cuts_line;
    let _: fn(&sim::fidelity::kafka::lab::KafkaRun) -> Option<&'static str> = <sim::fidelity::kafka::lab::KafkaRun>::unfit;
    let _: fn(&sim::fidelity::kafka::lab::KafkaRun) -> sim::fidelity::kafka::story::RunEvents = <sim::fidelity::kafka::lab::KafkaRun>::story;
    { fn pin(it: Box<sim::fidelity::kafka::lab::KafkaRun>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::kafka::lab::KafkaRun>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__kafka__lab__Placement() {
    use sim::fidelity::kafka::lab::Placement as It;
    fields!(It { brokers: std::collections::BTreeMap<u8, sim::fidelity::kafka::story::Site>, zookeepers: std::collections::BTreeMap<u8, sim::fidelity::kafka::story::Site>, one_way_ms: f64 });
    all_fields!("sim::fidelity::kafka::lab::Placement", It { brokers: _, zookeepers: _, one_way_ms: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::kafka::lab::Placement>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::kafka::lab::Placement>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__kafka__lab__SCHEMA() {
    has_type!(sim::fidelity::kafka::lab::SCHEMA, &'static str);
}
fn sim__fidelity__kafka__lab__Starts() {
    use sim::fidelity::kafka::lab::Starts as It;
    fields!(It { brokers: std::collections::BTreeMap<u8, f64>, servers: std::collections::BTreeMap<u8, f64>, later: Option<f64> });
    all_fields!("sim::fidelity::kafka::lab::Starts", It { brokers: _, servers: _, later: _ }, It { ..any() });
    let _: fn(&sim::fidelity::kafka::lab::Starts) -> Option<f64> = <sim::fidelity::kafka::lab::Starts>::least;
    { fn pin(it: Box<sim::fidelity::kafka::lab::Starts>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__kafka__lab__Versions() {
    use sim::fidelity::kafka::lab::Versions as It;
    fields!(It { kafka: String, zookeeper: String });
    all_fields!("sim::fidelity::kafka::lab::Versions", It { kafka: _, zookeeper: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::kafka::lab::Versions>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::kafka::lab::Versions>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__kafka__metrics__Metric() {
    use sim::fidelity::kafka::metrics::Metric as It;
    fields!(It::ProducerGap { 0: sim::fidelity::kafka::story::Site });
    fields!(It::PartitionGap { 0: sim::fidelity::kafka::story::Site });
    fields!(It::Failed { 0: sim::fidelity::kafka::story::Site });
    fields!(It::FirstFailed { 0: sim::fidelity::kafka::story::Site });
    fields!(It::FailedSoon { 0: sim::fidelity::kafka::story::Site });
    fields!(It::ConsumerGap { 0: sim::fidelity::kafka::story::Site });
    all_variants!("sim::fidelity::kafka::metrics::Metric", It::QuorumLost, It::QuorumServes, It::Registered, It::OneController, It::IsrFull, It::Written, It::Everything, It::NoController, It::TwoControllers, It::Controllers, It::SessionsEnded, It::Registrations, It::LeaderChanges, It::IsrShrinks, It::IsrExpansions, It::ProducerGap(_), It::PartitionGap(_), It::Failed(_), It::FirstFailed(_), It::FailedSoon(_), It::ConsumerGap(_), It::Stale);
    let _: fn(sim::fidelity::kafka::metrics::Metric) -> String = <sim::fidelity::kafka::metrics::Metric>::name;
    let _: fn(sim::fidelity::kafka::metrics::Metric) -> bool = <sim::fidelity::kafka::metrics::Metric>::is_count;
    let _: fn(sim::fidelity::kafka::metrics::Metric, f64) -> f64 = <sim::fidelity::kafka::metrics::Metric>::grain;
    let _: fn(sim::fidelity::kafka::metrics::Metric) -> bool = <sim::fidelity::kafka::metrics::Metric>::may_be_late;
    { fn pin(it: Box<sim::fidelity::kafka::metrics::Metric>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__kafka__metrics__measure() {
    let _: fn(&sim::fidelity::kafka::story::RunEvents) -> sim::fidelity::metrics::Measures = sim::fidelity::kafka::metrics::measure;
}
fn sim__fidelity__kafka__rig__scenario() {
    let _: fn(&sim::fidelity::kafka::lab::KafkaRun, models::time::Span) -> std::result::Result<scenarios::Scenario, String> = sim::fidelity::kafka::rig::scenario;
}
fn sim__fidelity__kafka__simulate__scenario() {
    let _: fn(&sim::fidelity::kafka::lab::KafkaRun, u64) -> std::result::Result<(scenarios::Scenario, scenarios::Seeds), String> = sim::fidelity::kafka::simulate::scenario;
}
fn sim__fidelity__kafka__simulate__story() {
    let _: fn(&sim::fidelity::kafka::lab::KafkaRun, u64) -> std::result::Result<sim::fidelity::kafka::story::RunEvents, String> = sim::fidelity::kafka::simulate::story;
}
fn sim__fidelity__kafka__story__AfterHeal() {
    use sim::fidelity::kafka::story::AfterHeal as It;
    fields!(It { zookeeper_quorum: Option<f64>, zookeeper_all: Option<f64>, brokers_registered: Option<f64>, one_controller: Option<f64>, isr_full: Option<f64>, all_partitions_written: Option<f64> });
    all_fields!("sim::fidelity::kafka::story::AfterHeal", It { zookeeper_quorum: _, zookeeper_all: _, brokers_registered: _, one_controller: _, isr_full: _, all_partitions_written: _ }, It { ..any() });
    let _: fn(&sim::fidelity::kafka::story::AfterHeal) -> Option<f64> = <sim::fidelity::kafka::story::AfterHeal>::everything;
    { fn pin(it: Box<sim::fidelity::kafka::story::AfterHeal>) -> Box<impl ?Sized + Clone + Copy + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::kafka::story::AfterHeal>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__kafka__story__Clients() {
    use sim::fidelity::kafka::story::Clients as It;
    fields!(It { consumer_outage_ms: f64, patient: sim::fidelity::kafka::story::Producer, impatient: sim::fidelity::kafka::story::Producer });
    all_fields!("sim::fidelity::kafka::story::Clients", It { consumer_outage_ms: _, patient: _, impatient: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::kafka::story::Clients>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::kafka::story::Clients>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__kafka__story__Producer() {
    use sim::fidelity::kafka::story::Producer as It;
    fields!(It { outage_ms: f64, longest_outage_of_a_partition_ms: f64, failed: u64, first_error: Option<(f64, String)> });
    all_fields!("sim::fidelity::kafka::story::Producer", It { outage_ms: _, longest_outage_of_a_partition_ms: _, failed: _, first_error: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::kafka::story::Producer>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::kafka::story::Producer>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__kafka__story__RunEvents() {
    use sim::fidelity::kafka::story::RunEvents as It;
    fields!(It { recovered: bool, all_started_anew: bool, resolution: f64, quorum_lost: Option<f64>, after_heal: sim::fidelity::kafka::story::AfterHeal, no_controller: f64, two_controllers: f64, znodes: sim::fidelity::kafka::story::Znodes, clients: std::collections::BTreeMap<sim::fidelity::kafka::story::Site, sim::fidelity::kafka::story::Clients>, missing: Option<u64>, stale: Option<u64> });
    all_fields!("sim::fidelity::kafka::story::RunEvents", It { recovered: _, all_started_anew: _, resolution: _, quorum_lost: _, after_heal: _, no_controller: _, two_controllers: _, znodes: _, clients: _, missing: _, stale: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::kafka::story::RunEvents>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__kafka__story__Site() {
    use sim::fidelity::kafka::story::Site as It;
    all_variants!("sim::fidelity::kafka::story::Site", It::London, It::Frankfurt);
    let _: fn(sim::fidelity::kafka::story::Site) -> &'static str = <sim::fidelity::kafka::story::Site>::name;
    has_type!(<sim::fidelity::kafka::story::Site>::ALL, [sim::fidelity::kafka::story::Site; 2]);
    { fn pin(it: Box<sim::fidelity::kafka::story::Site>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::kafka::story::Site>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__kafka__story__Znodes() {
    use sim::fidelity::kafka::story::Znodes as It;
    fields!(It { controllers: u64, sessions_ended: u64, registrations: u64, leader_changes: u64, isr_shrinks: u64, isr_expansions: u64 });
    all_fields!("sim::fidelity::kafka::story::Znodes", It { controllers: _, sessions_ended: _, registrations: _, leader_changes: _, isr_shrinks: _, isr_expansions: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::kafka::story::Znodes>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__kraft__KRAFT_4_1_1() {
    has_type!(sim::fidelity::kraft::KRAFT_4_1_1, &'static str);
}
fn sim__fidelity__kraft__lab__KraftRun() {
    use sim::fidelity::kraft::lab::KraftRun as It;
    fields!(It { case: String, session: String, fault_epoch_ms: f64, versions: sim::fidelity::kraft::lab::Versions, params: sim::fidelity::kraft::lab::Params, leader_before: i32, cut_off: Vec<i32>, t_heal: f64, displaced: Vec<Vec<i32>> });
    let _: fn(sim::fidelity::kraft::lab::KraftRun, &[sim::fidelity::kraft::lab::KraftRun]) -> sim::fidelity::kraft::lab::KraftRun = <sim::fidelity::kraft::lab::KraftRun>::after;
    let _: fn(&sim::fidelity::kraft::lab::KraftRun) -> Vec<i32> = <sim::fidelity::kraft::lab::KraftRun>::brokers;
    let _: fn(&sim::fidelity::kraft::lab::KraftRun) -> bool = <sim::fidelity::kraft::lab::KraftRun>::is_killed;
    let _: fn(&sim::fidelity::kraft::lab::KraftRun) -> bool = <sim::fidelity::kraft::lab::KraftRun>::has_survivor;
    let _: fn(&sim::fidelity::kraft::lab::KraftRun) -> sim::fidelity::kraft::metrics::RunEvents = <sim::fidelity::kraft::lab::KraftRun>::story;
    let _: fn(&sim::fidelity::kraft::lab::KraftRun) -> sim::fidelity::metrics::Measures = <sim::fidelity::kraft::lab::KraftRun>::measures;
    { fn pin(it: Box<sim::fidelity::kraft::lab::KraftRun>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::kraft::lab::KraftRun>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__kraft__lab__Params() {
    use sim::fidelity::kraft::lab::Params as It;
    fields!(It { rate_per_topic_and_client: u32, partitions: u16, delay_ms_one_way: f64 });
    all_fields!("sim::fidelity::kraft::lab::Params", It { rate_per_topic_and_client: _, partitions: _, delay_ms_one_way: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::kraft::lab::Params>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::kraft::lab::Params>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__kraft__lab__SCHEMA() {
    has_type!(sim::fidelity::kraft::lab::SCHEMA, &'static str);
}
fn sim__fidelity__kraft__lab__Versions() {
    use sim::fidelity::kraft::lab::Versions as It;
    fields!(It { kafka: String });
    all_fields!("sim::fidelity::kraft::lab::Versions", It { kafka: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::kraft::lab::Versions>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::kraft::lab::Versions>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__kraft__lab__site() {
    let _: fn(i32) -> u16 = sim::fidelity::kraft::lab::site;
}
fn sim__fidelity__kraft__metrics__Event() {
    use sim::fidelity::kraft::metrics::Event as It;
    fields!(It::Role { node: i32, epoch: i32, leads: bool });
    fields!(It::Active { 0: i32 });
    fields!(It::Fenced { 0: i32 });
    fields!(It::Admitted { 0: i32 });
    all_variants!("sim::fidelity::kraft::metrics::Event", It::Role { node: _, epoch: _, leads: _ }, It::Active(_), It::Fenced(_), It::Admitted(_));
    { fn pin(it: Box<sim::fidelity::kraft::metrics::Event>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__kraft__metrics__Metric() {
    use sim::fidelity::kraft::metrics::Metric as It;
    all_variants!("sim::fidelity::kraft::metrics::Metric", It::StepDown, It::NewLeader, It::NewController, It::Epochs, It::FirstFenced, It::LastFenced, It::LastAdmitted, It::FirstAnswer, It::Gap);
    let _: fn(sim::fidelity::kraft::metrics::Metric) -> &'static str = <sim::fidelity::kraft::metrics::Metric>::name;
    let _: fn(sim::fidelity::kraft::metrics::Metric) -> bool = <sim::fidelity::kraft::metrics::Metric>::is_count;
    let _: fn(sim::fidelity::kraft::metrics::Metric) -> bool = <sim::fidelity::kraft::metrics::Metric>::may_be_late;
    let _: fn(sim::fidelity::kraft::metrics::Metric) -> bool = <sim::fidelity::kraft::metrics::Metric>::may_be_early;
    { fn pin(it: Box<sim::fidelity::kraft::metrics::Metric>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__kraft__metrics__RunEvents() {
    use sim::fidelity::kraft::metrics::RunEvents as It;
    fields!(It { leader: i32, epoch: i32, is_killed: bool, cut_off: Vec<i32>, heal: f64, events: Vec<(f64, sim::fidelity::kraft::metrics::Event)>, silence: Option<f64>, gap: Option<f64> });
    all_fields!("sim::fidelity::kraft::metrics::RunEvents", It { leader: _, epoch: _, is_killed: _, cut_off: _, heal: _, events: _, silence: _, gap: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::kraft::metrics::RunEvents>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__kraft__metrics__measure() {
    let _: fn(&sim::fidelity::kraft::metrics::RunEvents) -> sim::fidelity::metrics::Measures = sim::fidelity::kraft::metrics::measure;
}
fn sim__fidelity__kraft__rig__MOVE() {
    has_type!(sim::fidelity::kraft::rig::MOVE, (models::time::Span, models::time::Span));
}
fn sim__fidelity__kraft__rig__OBSERVATION_PERIOD() {
    has_type!(sim::fidelity::kraft::rig::OBSERVATION_PERIOD, models::time::Span);
}
fn sim__fidelity__kraft__rig__scenario() {
    let _: fn(&sim::fidelity::kraft::lab::KraftRun, u32, Option<(models::id::BrokerId, models::time::Span)>) -> std::result::Result<scenarios::Scenario, String> = sim::fidelity::kraft::rig::scenario;
}
fn sim__fidelity__kraft__simulate__measures() {
    let _: fn(&sim::fidelity::kraft::lab::KraftRun, u64) -> std::result::Result<sim::fidelity::metrics::Measures, String> = sim::fidelity::kraft::simulate::measures;
}
fn sim__fidelity__kraft__simulate__scenario() {
    let _: fn(&sim::fidelity::kraft::lab::KraftRun, u64) -> std::result::Result<scenarios::Scenario, String> = sim::fidelity::kraft::simulate::scenario;
}
fn sim__fidelity__lab__Conf() {
    use sim::fidelity::lab::Conf as It;
    fields!(It { zk: String, tick_time: u32, init_limit: u32, sync_limit: u32, session_ms: u64, pause_ms: u64, extra: Vec<String> });
    all_fields!("sim::fidelity::lab::Conf", It { zk: _, tick_time: _, init_limit: _, sync_limit: _, session_ms: _, pause_ms: _, extra: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::lab::Conf>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::lab::Conf>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__lab__LabRun() {
    use sim::fidelity::lab::LabRun as It;
    fields!(It { case: String, sites: std::collections::BTreeMap<String, String>, leader0: String, fault: String, rtt_ms: f64, conf: sim::fidelity::lab::Conf, recovered: bool });
    let _: fn(&sim::fidelity::lab::LabRun) -> f64 = <sim::fidelity::lab::LabRun>::fault_at_ms;
    let _: fn(&sim::fidelity::lab::LabRun) -> f64 = <sim::fidelity::lab::LabRun>::duration_ms;
    let _: for<'this> fn(&'this sim::fidelity::lab::LabRun) -> Vec<(&'this str, &'this str)> = <sim::fidelity::lab::LabRun>::servers;
    let _: for<'this> fn(&'this sim::fidelity::lab::LabRun) -> &'this str = <sim::fidelity::lab::LabRun>::leader_site;
    let _: fn(&sim::fidelity::lab::LabRun) -> usize = <sim::fidelity::lab::LabRun>::leader;
    let _: fn(&sim::fidelity::lab::LabRun) -> bool = <sim::fidelity::lab::LabRun>::kills;
    let _: fn(&sim::fidelity::lab::LabRun) -> bool = <sim::fidelity::lab::LabRun>::pauses;
    let _: fn(&sim::fidelity::lab::LabRun) -> f64 = <sim::fidelity::lab::LabRun>::heal_recorded_early_ms;
    let _: fn(&sim::fidelity::lab::LabRun) -> Option<f64> = <sim::fidelity::lab::LabRun>::led_since;
    let _: fn(&sim::fidelity::lab::LabRun, &str) -> Vec<u8> = <sim::fidelity::lab::LabRun>::tries;
    let _: fn(&sim::fidelity::lab::LabRun) -> sim::fidelity::story::RunEvents = <sim::fidelity::lab::LabRun>::story;
    { fn pin(it: Box<sim::fidelity::lab::LabRun>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::lab::LabRun>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__lab__Measured() {
    use sim::fidelity::lab::Measured as It;
    fields!(It { cases: std::collections::BTreeMap<String, Vec<sim::fidelity::lab::LabRun>>, skipped: Vec<String> });
    all_fields!("sim::fidelity::lab::Measured", It { cases: _, skipped: _ }, It { ..any() });
    let _: fn(&str) -> sim::fidelity::lab::Measured = <sim::fidelity::lab::Measured>::read;
    { fn pin(it: Box<sim::fidelity::lab::Measured>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__metrics__Branch() {
    use sim::fidelity::metrics::Branch as It;
    all_variants!("sim::fidelity::metrics::Branch", It::NoElection, It::NewElection, It::SecondElection, It::Stall, It::NothingMoved, It::SessionsEnded, It::ControllerMoved, It::TasksKept, It::TasksDropped, It::AllCommitted, It::TransactionFailed, It::NoRebalance, It::Rebalanced);
    let _: fn(sim::fidelity::metrics::Branch) -> &'static str = <sim::fidelity::metrics::Branch>::name;
    has_type!(<sim::fidelity::metrics::Branch>::ALL, [sim::fidelity::metrics::Branch; 13]);
    { fn pin(it: Box<sim::fidelity::metrics::Branch>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__metrics__Category() {
    use sim::fidelity::metrics::Category as It;
    fields!(It::SessionsLost { 0: sim::fidelity::story::Side });
    fields!(It::Operations { 0: sim::fidelity::operations::metrics::Category });
    fields!(It::Transactions { 0: sim::fidelity::transactions::metrics::Category });
    fields!(It::Groups { 0: sim::fidelity::groups::metrics::Category });
    all_variants!("sim::fidelity::metrics::Category", It::SessionsLost(_), It::AcknowledgedLost, It::Leaders, It::Operations(_), It::Transactions(_), It::Groups(_));
    let _: fn(sim::fidelity::metrics::Category) -> String = <sim::fidelity::metrics::Category>::name;
    let _: fn(sim::fidelity::metrics::Category) -> bool = <sim::fidelity::metrics::Category>::is_per_branch;
    { fn pin(it: Box<sim::fidelity::metrics::Category>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__metrics__Measures() {
    use sim::fidelity::metrics::Measures as It;
    fields!(It { branch: sim::fidelity::metrics::Branch, numbers: std::collections::BTreeMap<sim::fidelity::metrics::Metric, f64>, categories: std::collections::BTreeMap<sim::fidelity::metrics::Category, String>, resolution: f64 });
    all_fields!("sim::fidelity::metrics::Measures", It { branch: _, numbers: _, categories: _, resolution: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::metrics::Measures>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__metrics__Metric() {
    use sim::fidelity::metrics::Metric as It;
    fields!(It::FirstContact { 0: sim::fidelity::story::Side });
    fields!(It::LongestGap { 0: sim::fidelity::story::Side });
    fields!(It::Disconnected { 0: sim::fidelity::story::Side });
    fields!(It::Kafka { 0: sim::fidelity::kafka::metrics::Metric });
    fields!(It::Mirror { 0: sim::fidelity::mirror::metrics::Metric });
    fields!(It::Kraft { 0: sim::fidelity::kraft::metrics::Metric });
    fields!(It::Operations { 0: sim::fidelity::operations::metrics::Metric });
    fields!(It::Transactions { 0: sim::fidelity::transactions::metrics::Metric });
    fields!(It::Groups { 0: sim::fidelity::groups::metrics::Metric });
    all_variants!("sim::fidelity::metrics::Metric", It::FarLooking, It::NearLooking, It::StepDown, It::NewLeader, It::ElectedAfterHeal, It::AllServing, It::Overlap, It::FirstExpiry, It::Expiring, It::FirstContact(_), It::LongestGap(_), It::Disconnected(_), It::Unknown, It::UnknownApplied, It::Kafka(_), It::Mirror(_), It::Kraft(_), It::Operations(_), It::Transactions(_), It::Groups(_));
    let _: fn(sim::fidelity::metrics::Metric) -> String = <sim::fidelity::metrics::Metric>::name;
    let _: fn(sim::fidelity::metrics::Metric) -> bool = <sim::fidelity::metrics::Metric>::is_count;
    let _: fn(sim::fidelity::metrics::Metric, f64) -> f64 = <sim::fidelity::metrics::Metric>::grain;
    let _: fn(sim::fidelity::metrics::Metric) -> bool = <sim::fidelity::metrics::Metric>::may_be_late;
    let _: fn(sim::fidelity::metrics::Metric) -> bool = <sim::fidelity::metrics::Metric>::may_be_early;
    { fn pin(it: Box<sim::fidelity::metrics::Metric>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__metrics__measure() {
    let _: fn(&sim::fidelity::story::RunEvents) -> sim::fidelity::metrics::Measures = sim::fidelity::metrics::measure;
}
fn sim__fidelity__mirror__MIRROR_MAKER_3_6_2() {
    has_type!(sim::fidelity::mirror::MIRROR_MAKER_3_6_2, &'static str);
}
fn sim__fidelity__mirror__lab__MirrorRun() {
    use sim::fidelity::mirror::lab::MirrorRun as It;
    fields!(It { case: String, versions: sim::fidelity::mirror::lab::Versions, params: sim::fidelity::mirror::lab::Params, since_replicating_ms: f64, t_heal: Option<f64>, session: String, earlier: Vec<(String, f64, f64)> });
    let _: for<'this> fn(&'this sim::fidelity::mirror::lab::MirrorRun) -> &'this str = <sim::fidelity::mirror::lab::MirrorRun>::fault;
    let _: fn(sim::fidelity::mirror::lab::MirrorRun, &[sim::fidelity::mirror::lab::MirrorRun]) -> sim::fidelity::mirror::lab::MirrorRun = <sim::fidelity::mirror::lab::MirrorRun>::after;
    let _: fn(&sim::fidelity::mirror::lab::MirrorRun) -> Option<&'static str> = <sim::fidelity::mirror::lab::MirrorRun>::unfit;
    let _: fn(&sim::fidelity::mirror::lab::MirrorRun, sim::fidelity::mirror::metrics::Metric) -> bool = <sim::fidelity::mirror::lab::MirrorRun>::tells;
    let _: fn(&sim::fidelity::mirror::lab::MirrorRun) -> sim::fidelity::mirror::metrics::Metric = <sim::fidelity::mirror::lab::MirrorRun>::duplicates;
    let _: fn(&sim::fidelity::mirror::lab::MirrorRun) -> sim::fidelity::metrics::Measures = <sim::fidelity::mirror::lab::MirrorRun>::measures;
    { fn pin(it: Box<sim::fidelity::mirror::lab::MirrorRun>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::mirror::lab::MirrorRun>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__mirror__lab__Params() {
    use sim::fidelity::mirror::lab::Params as It;
    fields!(It { rate: f64, size: u32, partitions: u16, delay_ms_one_way: f64, mm2_at: String, mm2_not_default: Vec<String> });
    all_fields!("sim::fidelity::mirror::lab::Params", It { rate: _, size: _, partitions: _, delay_ms_one_way: _, mm2_at: _, mm2_not_default: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::mirror::lab::Params>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::mirror::lab::Params>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__mirror__lab__SCHEMA() {
    has_type!(sim::fidelity::mirror::lab::SCHEMA, &'static str);
}
fn sim__fidelity__mirror__lab__Versions() {
    use sim::fidelity::mirror::lab::Versions as It;
    fields!(It { kafka: String });
    all_fields!("sim::fidelity::mirror::lab::Versions", It { kafka: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::mirror::lab::Versions>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fidelity::mirror::lab::Versions>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fidelity__mirror__metrics__Metric() {
    use sim::fidelity::mirror::metrics::Metric as It;
    all_variants!("sim::fidelity::mirror::metrics::Metric", It::Lag, It::Latency, It::BehindAtHeal, It::LastCopy, It::FirstCopy, It::TasksDropped, It::Rejoined, It::TasksGiven, It::Duplicates, It::CopiedAgain, It::Lost, It::ReadAgain, It::ReadAgainByCheckpoint);
    let _: fn(sim::fidelity::mirror::metrics::Metric) -> &'static str = <sim::fidelity::mirror::metrics::Metric>::name;
    let _: fn(sim::fidelity::mirror::metrics::Metric) -> bool = <sim::fidelity::mirror::metrics::Metric>::is_count;
    let _: fn(sim::fidelity::mirror::metrics::Metric) -> f64 = <sim::fidelity::mirror::metrics::Metric>::grain;
    let _: fn(sim::fidelity::mirror::metrics::Metric) -> bool = <sim::fidelity::mirror::metrics::Metric>::may_be_late;
    { fn pin(it: Box<sim::fidelity::mirror::metrics::Metric>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__mirror__metrics__NAMES() {
    has_type!(sim::fidelity::mirror::metrics::NAMES, [(&'static str, sim::fidelity::mirror::metrics::Metric, f64); 13]);
}
fn sim__fidelity__mirror__rig__OBSERVATION_PERIOD() {
    has_type!(sim::fidelity::mirror::rig::OBSERVATION_PERIOD, models::time::Span);
}
fn sim__fidelity__mirror__rig__scenario() {
    let _: fn(&sim::fidelity::mirror::lab::MirrorRun, models::time::Span) -> std::result::Result<scenarios::Scenario, String> = sim::fidelity::mirror::rig::scenario;
}
fn sim__fidelity__mirror__simulate__measures() {
    let _: fn(&sim::fidelity::mirror::lab::MirrorRun, u64) -> std::result::Result<sim::fidelity::metrics::Measures, String> = sim::fidelity::mirror::simulate::measures;
}
fn sim__fidelity__mirror__simulate__scenario() {
    let _: fn(&sim::fidelity::mirror::lab::MirrorRun, u64) -> std::result::Result<scenarios::Scenario, String> = sim::fidelity::mirror::simulate::scenario;
}
fn sim__fidelity__noise__CaseRuns() {
    use sim::fidelity::noise::CaseRuns as It;
    fields!(It { case: String, real: Vec<sim::fidelity::metrics::Measures>, simulated: Vec<sim::fidelity::metrics::Measures> });
    all_fields!("sim::fidelity::noise::CaseRuns", It { case: _, real: _, simulated: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::noise::CaseRuns>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__noise__Chance() {
    use sim::fidelity::noise::Chance as It;
    fields!(It { mean: f64, high: f64 });
    all_fields!("sim::fidelity::noise::Chance", It { mean: _, high: _ }, It { ..any() });
    let _: fn(&[sim::fidelity::noise::CaseRuns]) -> Option<sim::fidelity::noise::Chance> = <sim::fidelity::noise::Chance>::of;
    let _: fn(&sim::fidelity::noise::Chance, &[sim::fidelity::compare::CaseReport]) -> bool = <sim::fidelity::noise::Chance>::explains;
    let _: fn(&sim::fidelity::noise::Chance, usize) -> usize = <sim::fidelity::noise::Chance>::max_disagreements;
    { fn pin(it: Box<sim::fidelity::noise::Chance>) -> Box<impl ?Sized + Clone + Copy + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__noise__unlikely() {
    let _: fn(&[sim::fidelity::compare::CaseReport]) -> Vec<(&str, &sim::fidelity::compare::Finding)> = sim::fidelity::noise::unlikely;
}
fn sim__fidelity__operations__OPERATIONS_4_1_1() {
    has_type!(sim::fidelity::operations::OPERATIONS_4_1_1, &'static str);
}
fn sim__fidelity__operations__events__Consumer() {
    use sim::fidelity::operations::events::Consumer as It;
    fields!(It { stall: sim::fidelity::operations::events::Stall, metadata: Vec<f64>, errors: std::collections::BTreeSet<String>, duplicates: u64 });
    all_fields!("sim::fidelity::operations::events::Consumer", It { stall: _, metadata: _, errors: _, duplicates: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::operations::events::Consumer>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__events__Fetch() {
    use sim::fidelity::operations::events::Fetch as It;
    fields!(It { metadata_max_age: f64, consumers: Vec<sim::fidelity::operations::events::Consumer>, without_rack: sim::fidelity::operations::events::Stall, writes: sim::fidelity::operations::events::Stall });
    all_fields!("sim::fidelity::operations::events::Fetch", It { metadata_max_age: _, consumers: _, without_rack: _, writes: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::operations::events::Fetch>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__events__Move() {
    use sim::fidelity::operations::events::Move as It;
    fields!(It { requests: Vec<sim::fidelity::operations::events::Request>, unlisted: Option<f64>, copied_before_cut: Option<u64>, copy_resumed: Option<f64>, copy_ended: Option<f64>, log_deleted: Option<f64>, replicas: Vec<sim::fidelity::operations::events::Role>, leader: Option<sim::fidelity::operations::events::Role>, leader_epoch: i32, slowest_write: f64, failed_writes: u64 });
    all_fields!("sim::fidelity::operations::events::Move", It { requests: _, unlisted: _, copied_before_cut: _, copy_resumed: _, copy_ended: _, log_deleted: _, replicas: _, leader: _, leader_epoch: _, slowest_write: _, failed_writes: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::operations::events::Move>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__events__Request() {
    use sim::fidelity::operations::events::Request as It;
    fields!(It { at: f64, target: Option<Vec<sim::fidelity::operations::events::Role>>, result: String });
    all_fields!("sim::fidelity::operations::events::Request", It { at: _, target: _, result: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::operations::events::Request>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__events__Role() {
    use sim::fidelity::operations::events::Role as It;
    all_variants!("sim::fidelity::operations::events::Role", It::Controller, It::CutOff, It::Third);
    let _: fn(sim::fidelity::operations::events::Role) -> &'static str = <sim::fidelity::operations::events::Role>::name;
    { fn pin(it: Box<sim::fidelity::operations::events::Role>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__events__Roles() {
    has_type!(*any::<&sim::fidelity::operations::events::Roles>(), std::collections::BTreeMap<i32, sim::fidelity::operations::events::Role>);
}
fn sim__fidelity__operations__events__RunEvents() {
    use sim::fidelity::operations::events::RunEvents as It;
    fields!(It { has_election: bool, heal: f64, fenced: Option<f64>, unfenced: Option<f64>, subject: sim::fidelity::operations::events::Subject });
    all_fields!("sim::fidelity::operations::events::RunEvents", It { has_election: _, heal: _, fenced: _, unfenced: _, subject: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::operations::events::RunEvents>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__events__Stall() {
    use sim::fidelity::operations::events::Stall as It;
    fields!(It { begins: f64, ends: f64 });
    all_fields!("sim::fidelity::operations::events::Stall", It { begins: _, ends: _ }, It { ..any() });
    let _: fn(&[f64], f64) -> sim::fidelity::operations::events::Stall = <sim::fidelity::operations::events::Stall>::among;
    let _: fn(sim::fidelity::operations::events::Stall) -> f64 = <sim::fidelity::operations::events::Stall>::length;
    { fn pin(it: Box<sim::fidelity::operations::events::Stall>) -> Box<impl ?Sized + Clone + Copy + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__events__Subject() {
    use sim::fidelity::operations::events::Subject as It;
    fields!(It::Move { 0: sim::fidelity::operations::events::Move });
    fields!(It::Fetch { 0: sim::fidelity::operations::events::Fetch });
    all_variants!("sim::fidelity::operations::events::Subject", It::Move(_), It::Fetch(_));
    { fn pin(it: Box<sim::fidelity::operations::events::Subject>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__lab__OperationsRun() {
    use sim::fidelity::operations::lab::OperationsRun as It;
    fields!(It { case: String, kafka: String, end: f64, events: sim::fidelity::operations::events::RunEvents });
    all_fields!("sim::fidelity::operations::lab::OperationsRun", It { case: _, kafka: _, end: _, events: _ }, It { ..any() });
    let _: fn(&str) -> std::result::Result<sim::fidelity::operations::lab::OperationsRun, serde_json::Error> = <sim::fidelity::operations::lab::OperationsRun>::read;
    let _: fn(&sim::fidelity::operations::lab::OperationsRun) -> bool = <sim::fidelity::operations::lab::OperationsRun>::is_throttled;
    let _: fn(&sim::fidelity::operations::lab::OperationsRun) -> sim::fidelity::metrics::Measures = <sim::fidelity::operations::lab::OperationsRun>::measures;
    { fn pin(it: Box<sim::fidelity::operations::lab::OperationsRun>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__lab__PARTITION_MB() {
    has_type!(sim::fidelity::operations::lab::PARTITION_MB, u64);
}
fn sim__fidelity__operations__lab__SCHEMA() {
    has_type!(sim::fidelity::operations::lab::SCHEMA, &'static str);
}
fn sim__fidelity__operations__metrics__Category() {
    use sim::fidelity::operations::metrics::Category as It;
    all_variants!("sim::fidelity::operations::metrics::Category", It::Requests, It::EndsWhileFenced, It::Replicas, It::Leader, It::FailedWrites, It::StallEnd, It::AsksWhileStalled, It::ConsumerErrors, It::Duplicates);
    let _: fn(sim::fidelity::operations::metrics::Category) -> &'static str = <sim::fidelity::operations::metrics::Category>::name;
    { fn pin(it: Box<sim::fidelity::operations::metrics::Category>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__metrics__Metric() {
    use sim::fidelity::operations::metrics::Metric as It;
    all_variants!("sim::fidelity::operations::metrics::Metric", It::Fenced, It::Unfenced, It::CopiedBeforeCut, It::CopyResumed, It::CopyEnded, It::Unlisted, It::LogDeleted, It::SlowestWrite, It::WriteStall, It::RackStall, It::NoRackStall, It::MetadataRequests, It::FirstMetadata);
    let _: fn(sim::fidelity::operations::metrics::Metric) -> &'static str = <sim::fidelity::operations::metrics::Metric>::name;
    let _: fn(sim::fidelity::operations::metrics::Metric) -> bool = <sim::fidelity::operations::metrics::Metric>::is_count;
    let _: fn(sim::fidelity::operations::metrics::Metric) -> bool = <sim::fidelity::operations::metrics::Metric>::may_be_late;
    { fn pin(it: Box<sim::fidelity::operations::metrics::Metric>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__metrics__measure() {
    let _: fn(&sim::fidelity::operations::events::RunEvents) -> sim::fidelity::metrics::Measures = sim::fidelity::operations::metrics::measure;
}
fn sim__fidelity__operations__rig__OBSERVATION_PERIOD() {
    has_type!(sim::fidelity::operations::rig::OBSERVATION_PERIOD, models::time::Span);
}
fn sim__fidelity__operations__rig__Rig() {
    use sim::fidelity::operations::rig::Rig as It;
    fields!(It { scenario: scenarios::Scenario, nodes: [models::id::BrokerId; 3], cut: models::time::Instant, heal: models::time::Instant, repeated_cancellations: Vec<models::time::Instant> });
    all_fields!("sim::fidelity::operations::rig::Rig", It { scenario: _, nodes: _, cut: _, heal: _, repeated_cancellations: _ }, It { ..any() });
    let _: fn(&sim::fidelity::operations::lab::OperationsRun, models::id::BrokerId, u64) -> std::result::Result<sim::fidelity::operations::rig::Rig, String> = <sim::fidelity::operations::rig::Rig>::new;
    let _: fn(&sim::fidelity::operations::rig::Rig, models::id::BrokerId) -> Option<sim::fidelity::operations::events::Role> = <sim::fidelity::operations::rig::Rig>::role;
    { fn pin(it: Box<sim::fidelity::operations::rig::Rig>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__operations__simulate__measures() {
    let _: fn(&sim::fidelity::operations::lab::OperationsRun, u64) -> std::result::Result<sim::fidelity::metrics::Measures, String> = sim::fidelity::operations::simulate::measures;
}
fn sim__fidelity__operations__simulate__rig() {
    let _: fn(&sim::fidelity::operations::lab::OperationsRun, u64) -> std::result::Result<sim::fidelity::operations::rig::Rig, String> = sim::fidelity::operations::simulate::rig;
}
fn sim__fidelity__outcome__Outcome() {
    use sim::fidelity::outcome::Outcome as It;
    fields!(It { pass: bool, reason: String });
    all_fields!("sim::fidelity::outcome::Outcome", It { pass: _, reason: _ }, It { ..any() });
    let _: fn(&[sim::fidelity::compare::CaseReport], Option<&sim::fidelity::noise::Chance>, Option<u8>) -> sim::fidelity::outcome::Outcome = <sim::fidelity::outcome::Outcome>::of;
    { fn pin(it: Box<sim::fidelity::outcome::Outcome>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__report__case() {
    let _: fn(&sim::fidelity::compare::CaseReport) -> String = sim::fidelity::report::case;
}
fn sim__fidelity__report__verdict() {
    let _: fn(&[sim::fidelity::compare::CaseReport], Option<&sim::fidelity::noise::Chance>) -> String = sim::fidelity::report::verdict;
}
fn sim__fidelity__rig__scenario() {
    let _: fn(&sim::fidelity::lab::LabRun, models::time::Span) -> std::result::Result<scenarios::Scenario, String> = sim::fidelity::rig::scenario;
}
fn sim__fidelity__simulate__scenario() {
    let _: fn(&sim::fidelity::lab::LabRun, u64) -> std::result::Result<scenarios::Scenario, String> = sim::fidelity::simulate::scenario;
}
fn sim__fidelity__simulate__story() {
    let _: fn(&sim::fidelity::lab::LabRun, u64) -> std::result::Result<sim::fidelity::story::RunEvents, String> = sim::fidelity::simulate::story;
}
fn sim__fidelity__story__Role() {
    use sim::fidelity::story::Role as It;
    all_variants!("sim::fidelity::story::Role", It::Looking, It::Elected, It::Leading, It::Following, It::Down);
    { fn pin(it: Box<sim::fidelity::story::Role>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__story__RunEvents() {
    use sim::fidelity::story::RunEvents as It;
    fields!(It { far: Vec<bool>, leader: usize, heal: f64, paused: bool, recovered: bool, roles: Vec<(f64, usize, sim::fidelity::story::Role)>, expiring: Vec<f64>, sessions: std::collections::BTreeMap<sim::fidelity::story::Side, sim::fidelity::story::SessionEvents> });
    all_fields!("sim::fidelity::story::RunEvents", It { far: _, leader: _, heal: _, paused: _, recovered: _, roles: _, expiring: _, sessions: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::story::RunEvents>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__story__SessionEvents() {
    use sim::fidelity::story::SessionEvents as It;
    fields!(It { first_contact: Option<f64>, longest_gap: Option<f64>, disconnected: Option<f64>, expired: u64, unknown: u64, unknown_applied: Option<u64>, lost: Option<u64> });
    all_fields!("sim::fidelity::story::SessionEvents", It { first_contact: _, longest_gap: _, disconnected: _, expired: _, unknown: _, unknown_applied: _, lost: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::story::SessionEvents>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__story__Side() {
    use sim::fidelity::story::Side as It;
    fields!(It { far: bool, local: bool });
    all_fields!("sim::fidelity::story::Side", It { far: _, local: _ }, It { ..any() });
    let _: fn(sim::fidelity::story::Side) -> String = <sim::fidelity::story::Side>::name;
    { fn pin(it: Box<sim::fidelity::story::Side>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__suite__MeasuredRun() {
    use sim::fidelity::suite::MeasuredRun as It;
    fields!(It::ZooKeeper { 0: Box<sim::fidelity::lab::LabRun> });
    fields!(It::Kafka { 0: Box<sim::fidelity::kafka::lab::KafkaRun> });
    fields!(It::MirrorMaker { 0: Box<sim::fidelity::mirror::lab::MirrorRun> });
    fields!(It::Kraft { 0: Box<sim::fidelity::kraft::lab::KraftRun> });
    fields!(It::Operations { 0: Box<sim::fidelity::operations::lab::OperationsRun> });
    fields!(It::Transactions { 0: Box<sim::fidelity::transactions::lab::TransactionsRun> });
    fields!(It::Groups { 0: Box<sim::fidelity::groups::lab::GroupsRun> });
    all_variants!("sim::fidelity::suite::MeasuredRun", It::ZooKeeper(_), It::Kafka(_), It::MirrorMaker(_), It::Kraft(_), It::Operations(_), It::Transactions(_), It::Groups(_));
    let _: fn(&sim::fidelity::suite::MeasuredRun) -> sim::fidelity::metrics::Measures = <sim::fidelity::suite::MeasuredRun>::measures;
    let _: fn(&sim::fidelity::suite::MeasuredRun, u64) -> std::result::Result<scenarios::Scenario, String> = <sim::fidelity::suite::MeasuredRun>::scenario;
    let _: fn(&sim::fidelity::suite::MeasuredRun, u64) -> std::result::Result<sim::fidelity::metrics::Measures, String> = <sim::fidelity::suite::MeasuredRun>::simulate;
    { fn pin(it: Box<sim::fidelity::suite::MeasuredRun>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__suite__Suite() {
    use sim::fidelity::suite::Suite as It;
    fields!(It { cases: std::collections::BTreeMap<(sim::fidelity::suite::System, String), Vec<sim::fidelity::suite::MeasuredRun>>, skipped: Vec<String> });
    all_fields!("sim::fidelity::suite::Suite", It { cases: _, skipped: _ }, It { ..any() });
    let _: fn() -> sim::fidelity::suite::Suite = <sim::fidelity::suite::Suite>::built_in;
    let _: fn(&str) -> sim::fidelity::suite::Suite = <sim::fidelity::suite::Suite>::read;
    { fn pin(it: Box<sim::fidelity::suite::Suite>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__suite__System() {
    use sim::fidelity::suite::System as It;
    all_variants!("sim::fidelity::suite::System", It::ZooKeeper, It::Kafka, It::MirrorMaker, It::Kraft, It::Operations, It::Transactions, It::Groups);
    { fn pin(it: Box<sim::fidelity::suite::System>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__TRANSACTIONS_4_1_1() {
    has_type!(sim::fidelity::transactions::TRANSACTIONS_4_1_1, &'static str);
}
fn sim__fidelity__transactions__events__Client() {
    use sim::fidelity::transactions::events::Client as It;
    fields!(It { calls: Vec<sim::fidelity::transactions::events::Returned>, errors: std::collections::BTreeMap<(String, String), u64> });
    all_fields!("sim::fidelity::transactions::events::Client", It { calls: _, errors: _ }, It { ..any() });
    { fn pin<'this>(a0: &'this sim::fidelity::transactions::events::Client) -> (impl std::iter::Iterator<Item = &'this sim::fidelity::transactions::events::Returned>) { <sim::fidelity::transactions::events::Client>::results(a0) } }
    let _: fn(&sim::fidelity::transactions::events::Client, &[&str]) -> std::collections::BTreeSet<String> = <sim::fidelity::transactions::events::Client>::errors_except;
    { fn pin(it: Box<sim::fidelity::transactions::events::Client>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__events__Marker() {
    use sim::fidelity::transactions::events::Marker as It;
    fields!(It { at: f64, outcome: models::kafka::transaction::Outcome, epoch: u16, coordinator_epoch: i32 });
    all_fields!("sim::fidelity::transactions::events::Marker", It { at: _, outcome: _, epoch: _, coordinator_epoch: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::transactions::events::Marker>) -> Box<impl ?Sized + Clone + Copy + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__events__Reader() {
    use sim::fidelity::transactions::events::Reader as It;
    fields!(It { first_seen: std::collections::BTreeMap<String, f64>, duplicates: u64, stall: Option<sim::fidelity::operations::events::Stall> });
    all_fields!("sim::fidelity::transactions::events::Reader", It { first_seen: _, duplicates: _, stall: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::transactions::events::Reader>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__events__Returned() {
    use sim::fidelity::transactions::events::Returned as It;
    fields!(It { call: models::kafka::transaction::events::Call, begins: f64, ends: f64, error: Option<String>, is_fatal: bool });
    all_fields!("sim::fidelity::transactions::events::Returned", It { call: _, begins: _, ends: _, error: _, is_fatal: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::transactions::events::Returned>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__events__RunEvents() {
    use sim::fidelity::transactions::events::RunEvents as It;
    fields!(It { has_election: bool, fenced: Option<f64>, unfenced: Option<f64>, producer: sim::fidelity::transactions::events::Client, successor: sim::fidelity::transactions::events::Client, markers: std::collections::BTreeMap<u16, Vec<sim::fidelity::transactions::events::Marker>>, script: Option<sim::fidelity::transactions::events::Script>, stream: Option<sim::fidelity::transactions::events::Stream> });
    all_fields!("sim::fidelity::transactions::events::RunEvents", It { has_election: _, fenced: _, unfenced: _, producer: _, successor: _, markers: _, script: _, stream: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::transactions::events::RunEvents>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__events__Script() {
    use sim::fidelity::transactions::events::Script as It;
    fields!(It { records: std::collections::BTreeMap<u16, Vec<u16>>, states: Vec<(String, u16)>, readers: [sim::fidelity::transactions::events::Reader; 2] });
    all_fields!("sim::fidelity::transactions::events::Script", It { records: _, states: _, readers: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::transactions::events::Script>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__events__Stream() {
    use sim::fidelity::transactions::events::Stream as It;
    fields!(It { no_commit: sim::fidelity::operations::events::Stall, stalls: [Vec<sim::fidelity::operations::events::Stall>; 2], lost: u64, duplicates: u64, aborted_reads: u64 });
    all_fields!("sim::fidelity::transactions::events::Stream", It { no_commit: _, stalls: _, lost: _, duplicates: _, aborted_reads: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::transactions::events::Stream>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__events__TIMED_OUT() {
    has_type!(sim::fidelity::transactions::events::TIMED_OUT, &'static str);
}
fn sim__fidelity__transactions__lab__TransactionsRun() {
    use sim::fidelity::transactions::lab::TransactionsRun as It;
    fields!(It { case: String, kafka: String, procedure: sim::fidelity::transactions::procedure::Procedure, events: sim::fidelity::transactions::events::RunEvents });
    all_fields!("sim::fidelity::transactions::lab::TransactionsRun", It { case: _, kafka: _, procedure: _, events: _ }, It { ..any() });
    let _: fn(&str) -> std::result::Result<sim::fidelity::transactions::lab::TransactionsRun, serde_json::Error> = <sim::fidelity::transactions::lab::TransactionsRun>::read;
    let _: fn(&sim::fidelity::transactions::lab::TransactionsRun) -> sim::fidelity::metrics::Measures = <sim::fidelity::transactions::lab::TransactionsRun>::measures;
    { fn pin(it: Box<sim::fidelity::transactions::lab::TransactionsRun>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__metrics__Category() {
    use sim::fidelity::transactions::metrics::Category as It;
    fields!(It::Calls { 0: models::kafka::transaction::TxnVersion });
    fields!(It::SuccessorCalls { 0: models::kafka::transaction::TxnVersion });
    fields!(It::Errors { 0: models::kafka::transaction::TxnVersion });
    fields!(It::States { 0: models::kafka::transaction::TxnVersion });
    fields!(It::Markers { 0: models::kafka::transaction::TxnVersion });
    fields!(It::Records { 0: models::kafka::transaction::TxnVersion });
    fields!(It::Reads { 0: &'static str });
    all_variants!("sim::fidelity::transactions::metrics::Category", It::Calls(_), It::SuccessorCalls(_), It::Errors(_), It::States(_), It::Markers(_), It::Records(_), It::Reads(_), It::Duplicates, It::AbortedReads);
    let _: fn(sim::fidelity::transactions::metrics::Category) -> String = <sim::fidelity::transactions::metrics::Category>::name;
    { fn pin(it: Box<sim::fidelity::transactions::metrics::Category>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__metrics__Metric() {
    use sim::fidelity::transactions::metrics::Metric as It;
    fields!(It::ReadStall { 0: &'static str, 1: u16 });
    fields!(It::Retried { 0: models::kafka::transaction::TxnVersion, 1: &'static str });
    all_variants!("sim::fidelity::transactions::metrics::Metric", It::Fenced, It::Unfenced, It::Aborted, It::CommitReturns, It::SuccessorInit, It::PartlyVisible, It::NoCommit, It::ReadStall(_, _), It::Timeouts, It::Retried(_, _));
    let _: fn(sim::fidelity::transactions::metrics::Metric) -> String = <sim::fidelity::transactions::metrics::Metric>::name;
    let _: fn(sim::fidelity::transactions::metrics::Metric) -> bool = <sim::fidelity::transactions::metrics::Metric>::is_count;
    let _: fn(sim::fidelity::transactions::metrics::Metric) -> bool = <sim::fidelity::transactions::metrics::Metric>::may_be_late;
    { fn pin(it: Box<sim::fidelity::transactions::metrics::Metric>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__metrics__measure() {
    let _: fn(&sim::fidelity::transactions::procedure::Procedure, &sim::fidelity::transactions::events::RunEvents) -> sim::fidelity::metrics::Measures = sim::fidelity::transactions::metrics::measure;
}
fn sim__fidelity__transactions__procedure__Failure() {
    use sim::fidelity::transactions::procedure::Failure as It;
    all_variants!("sim::fidelity::transactions::procedure::Failure", It::Killed, It::Isolated, It::Apart);
    { fn pin(it: Box<sim::fidelity::transactions::procedure::Failure>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__procedure__Kind() {
    use sim::fidelity::transactions::procedure::Kind as It;
    fields!(It::ProducerCut { 0: Vec<sim::fidelity::transactions::procedure::Step> });
    fields!(It::BetweenMarkers { 0: Vec<sim::fidelity::transactions::procedure::Step> });
    fields!(It::Zombie { zombie: Vec<sim::fidelity::transactions::procedure::Step>, successor: Vec<sim::fidelity::transactions::procedure::Step> });
    fields!(It::Stream { failure: sim::fidelity::transactions::procedure::Failure, victim: sim::fidelity::transactions::procedure::Victim });
    all_variants!("sim::fidelity::transactions::procedure::Kind", It::ProducerCut(_), It::BetweenMarkers(_), It::Zombie { zombie: _, successor: _ }, It::Stream { failure: _, victim: _ });
    let _: fn(&sim::fidelity::transactions::procedure::Kind) -> u16 = <sim::fidelity::transactions::procedure::Kind>::partitions;
    { fn pin(it: Box<sim::fidelity::transactions::procedure::Kind>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__procedure__Op() {
    use sim::fidelity::transactions::procedure::Op as It;
    fields!(It::Send { label: String, records: u8 });
    all_variants!("sim::fidelity::transactions::procedure::Op", It::Init, It::Send { label: _, records: _ }, It::Commit);
    { fn pin(it: Box<sim::fidelity::transactions::procedure::Op>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__procedure__Procedure() {
    use sim::fidelity::transactions::procedure::Procedure as It;
    fields!(It { version: models::kafka::transaction::TxnVersion, timeout: models::time::Span, heal: Option<f64>, kind: sim::fidelity::transactions::procedure::Kind });
    all_fields!("sim::fidelity::transactions::procedure::Procedure", It { version: _, timeout: _, heal: _, kind: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::transactions::procedure::Procedure>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__procedure__Step() {
    use sim::fidelity::transactions::procedure::Step as It;
    fields!(It { at: f64, op: sim::fidelity::transactions::procedure::Op });
    all_fields!("sim::fidelity::transactions::procedure::Step", It { at: _, op: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::transactions::procedure::Step>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__procedure__Victim() {
    use sim::fidelity::transactions::procedure::Victim as It;
    fields!(It { is_controller: bool, is_coordinator: bool, is_leader: bool });
    all_fields!("sim::fidelity::transactions::procedure::Victim", It { is_controller: _, is_coordinator: _, is_leader: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::transactions::procedure::Victim>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__rig__Placement() {
    use sim::fidelity::transactions::rig::Placement as It;
    fields!(It { nodes: [models::id::BrokerId; 3], id: String });
    all_fields!("sim::fidelity::transactions::rig::Placement", It { nodes: _, id: _ }, It { ..any() });
    { fn pin(it: Box<sim::fidelity::transactions::rig::Placement>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__rig__Rig() {
    use sim::fidelity::transactions::rig::Rig as It;
    fields!(It { scenario: scenarios::Scenario, placement: sim::fidelity::transactions::rig::Placement, victim: models::id::BrokerId, coordinator: models::id::BrokerId, fault: models::time::Instant, labels: Vec<Vec<String>> });
    all_fields!("sim::fidelity::transactions::rig::Rig", It { scenario: _, placement: _, victim: _, coordinator: _, fault: _, labels: _ }, It { ..any() });
    let _: fn(&sim::fidelity::transactions::lab::TransactionsRun, sim::fidelity::transactions::rig::Placement, u64) -> std::result::Result<sim::fidelity::transactions::rig::Rig, String> = <sim::fidelity::transactions::rig::Rig>::new;
    { fn pin(it: Box<sim::fidelity::transactions::rig::Rig>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fidelity__transactions__simulate__measures() {
    let _: fn(&sim::fidelity::transactions::lab::TransactionsRun, u64) -> std::result::Result<sim::fidelity::metrics::Measures, String> = sim::fidelity::transactions::simulate::measures;
}
fn sim__fidelity__transactions__simulate__rig() {
    let _: fn(&sim::fidelity::transactions::lab::TransactionsRun, u64) -> std::result::Result<sim::fidelity::transactions::rig::Rig, String> = sim::fidelity::transactions::simulate::rig;
}
fn sim__fuzz__annotate__github() {
    { fn pin(a0: &[sim::fuzz::findings::Group], a1: (impl std::ops::Fn(u64) -> String)) -> String { sim::fuzz::annotate::github(a0, a1) } }
}
fn sim__fuzz__campaign__CampaignEvent() {
    use sim::fuzz::campaign::CampaignEvent as It;
    fields!(It::Finished { 0: sim::fuzz::case::CaseResult, 1: Option<Box<replay::record::Record>> });
    all_variants!("sim::fuzz::campaign::CampaignEvent", It::Finished(_, _), It::Tick);
    { fn pin(it: Box<sim::fuzz::campaign::CampaignEvent>) -> Box<impl ?Sized + Send + Sync + Unpin + std::convert::From<faultline_campaigns::fuzz::scored::ScoredEvent> + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__campaign__run() {
    { fn pin<R: sim::fuzz::case::Runner, E>(a0: &sim::fuzz::spec::Spec, a1: &scenarios::swarm::Swarm, a2: &R, a3: usize, a4: &(dyn std::ops::Fn(u64) -> bool + Sync), a5: &std::sync::atomic::AtomicBool, a6: &mut (dyn std::ops::FnMut(sim::fuzz::campaign::CampaignEvent) -> std::result::Result<(), E>)) -> std::result::Result<(), E> { let _: fn(&sim::fuzz::spec::Spec, &scenarios::swarm::Swarm, &R, usize, &(dyn std::ops::Fn(u64) -> bool + Sync), &std::sync::atomic::AtomicBool, &mut (dyn std::ops::FnMut(sim::fuzz::campaign::CampaignEvent) -> std::result::Result<(), E>)) -> std::result::Result<(), E> = sim::fuzz::campaign::run::<R, E>; sim::fuzz::campaign::run::<R, E>(a0, a1, a2, a3, a4, a5, a6) } }
}
fn sim__fuzz__case__CaseResult() {
    use sim::fuzz::case::CaseResult as It;
    fields!(It { seed: u64, fingerprint: u64, inputs: u64, virtual_ns: u64, reached: Vec<String>, failure: Option<sim::fuzz::case::Failure>, metrics: Option<Box<sim::report::answer::Metrics>> });
    all_fields!("sim::fuzz::case::CaseResult", It { seed: _, fingerprint: _, inputs: _, virtual_ns: _, reached: _, failure: _, metrics: _ }, It { ..any() });
    let _: fn(&mut sim::fuzz::case::CaseResult, &sim::report::limits::Limits) = <sim::fuzz::case::CaseResult>::enforce;
    { fn pin(it: Box<faultline_campaigns::fuzz::scored::ScoredCase>) -> Box<impl ?Sized + std::convert::From<sim::fuzz::case::CaseResult>> { it } }
    { fn pin(it: Box<sim::fuzz::case::CaseResult>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fuzz::case::CaseResult>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fuzz__case__Failure() {
    use sim::fuzz::case::Failure as It;
    fields!(It { law: String, at_ns: u64, what: String, signature: String, faults: usize, replay: Option<String> });
    all_fields!("sim::fuzz::case::Failure", It { law: _, at_ns: _, what: _, signature: _, faults: _, replay: _ }, It { ..any() });
    { fn pin(it: Box<sim::fuzz::case::Failure>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fuzz::case::Failure>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fuzz__case__Forks() {
    use sim::fuzz::case::Forks as It;
    all_fields!("sim::fuzz::case::Forks", It, It { ..any() });
    { fn pin(it: Box<sim::fuzz::case::Forks>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + sim::fuzz::case::Runner<World = sim::fuzz::case::StartedUp> + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__case__Guarded() {
    use sim::fuzz::case::Guarded as It;
    { fn pin<S>(_: &sim::fuzz::case::Guarded::<S>) { fields!(It::<S> { 0: S }); } }
    { fn pin<S>(_: &sim::fuzz::case::Guarded::<S>) { all_fields!("sim::fuzz::case::Guarded", It::<S>(_), It::<S> { ..any() }); } }
    { fn pin<S: Clone>(it: Box<sim::fuzz::case::Guarded<S>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<S: Copy>(it: Box<sim::fuzz::case::Guarded<S>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<S: replay::subject::Subject>(it: Box<sim::fuzz::case::Guarded<S>>) -> Box<impl ?Sized + replay::subject::Subject<Error = <S as replay::subject::Subject>::Error>> { it } }
    { fn pin<S: std::default::Default>(it: Box<sim::fuzz::case::Guarded<S>>) -> Box<impl ?Sized + std::default::Default> { it } }
    { fn pin<S: std::fmt::Debug>(it: Box<sim::fuzz::case::Guarded<S>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<S>(it: Box<sim::fuzz::case::Guarded<S>>) -> Box<impl ?Sized + Send> where S: Send { it } }
    { fn pin<S>(it: Box<sim::fuzz::case::Guarded<S>>) -> Box<impl ?Sized + Sync> where S: Sync { it } }
    { fn pin<S>(it: Box<sim::fuzz::case::Guarded<S>>) -> Box<impl ?Sized + Unpin> where S: Unpin { it } }
    { fn pin<S>(it: Box<sim::fuzz::case::Guarded<S>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where S: std::panic::RefUnwindSafe { it } }
    { fn pin<S>(it: Box<sim::fuzz::case::Guarded<S>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where S: std::panic::UnwindSafe { it } }
}
fn sim__fuzz__case__NOT_REPRODUCIBLE() {
    has_type!(sim::fuzz::case::NOT_REPRODUCIBLE, &'static str);
}
fn sim__fuzz__case__Runner() {
    { fn pin<T: sim::fuzz::case::Runner>(it: T) -> impl Sync { it } }
    { struct It<Own, World>(Own, World);
      impl<Own, World> sim::fuzz::case::Runner for It<Own, World> where Self: Sync, World:  { type World = World; fn start_up(self: &Self, scenario: &std::sync::Arc<scenarios::Scenario>, seed: u64, watcher: &mut (impl sim::kernel::Observer)) -> Self::World { any() } fn run(self: &Self, warmed_up: &Self::World, case: &scenarios::swarm::Case, watcher: &mut (impl sim::kernel::Observer), on_checkpoint: &mut (dyn std::ops::FnMut(replay::record::Checkpoint) -> std::ops::ControlFlow<()>)) -> sim::run::Finished { any() } } }
    { struct It<Own, World>(Own, World);
      impl<Own, World> sim::fuzz::case::Runner for It<Own, World> where Self: Sync, World:  { type World = World; fn start_up(self: &Self, scenario: &std::sync::Arc<scenarios::Scenario>, seed: u64, watcher: &mut (impl sim::kernel::Observer)) -> Self::World { any() } fn run(self: &Self, warmed_up: &Self::World, case: &scenarios::swarm::Case, watcher: &mut (impl sim::kernel::Observer), on_checkpoint: &mut (dyn std::ops::FnMut(replay::record::Checkpoint) -> std::ops::ControlFlow<()>)) -> sim::run::Finished { any() } fn run_measured(self: &Self, warmed_up: &Self::World, case: &scenarios::swarm::Case, watcher: &mut (impl sim::kernel::Observer), on_checkpoint: &mut (dyn std::ops::FnMut(replay::record::Checkpoint) -> std::ops::ControlFlow<()>)) -> (sim::run::Finished, Option<sim::report::answer::Metrics>) { any() } fn run_scored(self: &Self, warmed_up: &Self::World, case: &scenarios::swarm::Case, watcher: &mut (impl sim::kernel::Observer), on_checkpoint: &mut (dyn std::ops::FnMut(replay::record::Checkpoint) -> std::ops::ControlFlow<()>)) -> (sim::run::Finished, Option<faultline_report::report::scorecard::Scorecard>) { any() } fn gates(self: &Self) -> Option<&faultline_report::report::gates::Gates> { any() } } }
    { fn pin(it: Box<faultline_campaigns::fuzz::sweep::SweepRunner>) -> Box<impl ?Sized + sim::fuzz::case::Runner<World = ()>> { it } }
    { fn pin(it: Box<sim::fuzz::case::Forks>) -> Box<impl ?Sized + sim::fuzz::case::Runner<World = sim::fuzz::case::StartedUp>> { it } }
    { fn pin<R: sim::fuzz::case::Runner>(it: Box<faultline_campaigns::fuzz::triage::Gated<R>>) -> Box<impl ?Sized + sim::fuzz::case::Runner<World = <R as sim::fuzz::case::Runner>::World>> { it } }
    { fn pin<R: sim::fuzz::case::Runner>(it: Box<sim::fuzz::measured::Measured<R>>) -> Box<impl ?Sized + sim::fuzz::case::Runner<World = (<R as sim::fuzz::case::Runner>::World, Option<replay::impact::Recorder>)>> { it } }
}
fn sim__fuzz__case__StartedUp() {
    use sim::fuzz::case::StartedUp as It;
    { fn pin(it: Box<sim::fuzz::case::StartedUp>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__case__run() {
    { fn pin<R: sim::fuzz::case::Runner>(a0: &R, a1: &R::World, a2: u64, a3: &scenarios::swarm::Case, a4: &mut (impl sim::kernel::Observer)) -> (sim::fuzz::case::CaseResult, Option<Box<replay::record::Record>>) { sim::fuzz::case::run::<R>(a0, a1, a2, a3, a4) } }
}
fn sim__fuzz__findings__Group() {
    use sim::fuzz::findings::Group as It;
    fields!(It { law: String, signature: String, seeds: u64, smallest: u64, what: String, at_ns: u64, faults: usize, replay: Option<String> });
    all_fields!("sim::fuzz::findings::Group", It { law: _, signature: _, seeds: _, smallest: _, what: _, at_ns: _, faults: _, replay: _ }, It { ..any() });
    { fn pin(it: Box<sim::fuzz::findings::Group>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__findings__group() {
    { fn pin<'a>(a0: (impl std::iter::IntoIterator<Item = &'a sim::fuzz::case::CaseResult>)) -> Vec<sim::fuzz::findings::Group> { sim::fuzz::findings::group(a0) } }
}
fn sim__fuzz__guided__Admitted() {
    has_type!(*any::<&sim::fuzz::guided::Admitted>(), (u64, String));
}
fn sim__fuzz__guided__Keep() {
    { fn pin<'a, E>(_: &sim::fuzz::guided::Keep::<'a, E>) { has_type!(*any::<&sim::fuzz::guided::Keep::<'a, E>>(), (dyn std::ops::FnMut(&sim::fuzz::guided::corpus::Corpus, &[sim::fuzz::guided::Admitted]) -> std::result::Result<(), E> + 'a)); } }
}
fn sim__fuzz__guided__corpus__Corpus() {
    use sim::fuzz::guided::corpus::Corpus as It;
    fields!(It { generations: u64, entries: Vec<sim::fuzz::guided::corpus::Entry> });
    let _: fn(&mut sim::fuzz::guided::corpus::Corpus, sim::fuzz::guided::corpus::Found) -> bool = <sim::fuzz::guided::corpus::Corpus>::add;
    let _: for<'this> fn(&'this sim::fuzz::guided::corpus::Corpus, &mut models::random::Random) -> Option<&'this sim::fuzz::guided::corpus::Entry> = <sim::fuzz::guided::corpus::Corpus>::choose;
    let _: for<'this> fn(&'this sim::fuzz::guided::corpus::Corpus, u64, u64, &mut models::random::Random) -> Option<&'this sim::fuzz::guided::corpus::Entry> = <sim::fuzz::guided::corpus::Corpus>::other_of;
    let _: fn(&sim::fuzz::guided::corpus::Corpus) -> usize = <sim::fuzz::guided::corpus::Corpus>::features;
    { fn pin(it: Box<sim::fuzz::guided::corpus::Corpus>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fuzz::guided::corpus::Corpus>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fuzz__guided__corpus__Entry() {
    use sim::fuzz::guided::corpus::Entry as It;
    fields!(It { number: u64, parent: Option<u64>, seeds: scenarios::Seeds, schedule: scenarios::schedule::Schedule, features: Vec<u64>, moments: Vec<models::time::Span> });
    all_fields!("sim::fuzz::guided::corpus::Entry", It { number: _, parent: _, seeds: _, schedule: _, features: _, moments: _ }, It { ..any() });
    { fn pin(it: Box<sim::fuzz::guided::corpus::Entry>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fuzz::guided::corpus::Entry>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fuzz__guided__corpus__Found() {
    use sim::fuzz::guided::corpus::Found as It;
    fields!(It { number: u64, parent: Option<u64>, case: scenarios::swarm::Case, trace: sim::fuzz::guided::trace::Trace });
    all_fields!("sim::fuzz::guided::corpus::Found", It { number: _, parent: _, case: _, trace: _ }, It { ..any() });
    { fn pin(it: Box<sim::fuzz::guided::corpus::Found>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__guided__is_drawn() {
    let _: fn(scenarios::Seeds) -> bool = sim::fuzz::guided::is_drawn;
}
fn sim__fuzz__guided__run() {
    { fn pin<R: sim::fuzz::case::Runner, E>(a0: (&sim::fuzz::spec::Spec, &scenarios::swarm::Swarm), a1: &R, a2: usize, a3: &mut sim::fuzz::guided::corpus::Corpus, a4: (&(dyn std::ops::Fn(u64) -> bool), &std::sync::atomic::AtomicBool), a5: &mut (dyn std::ops::FnMut(sim::fuzz::campaign::CampaignEvent) -> std::result::Result<(), E>), a6: &mut sim::fuzz::guided::Keep<'_, E>) -> std::result::Result<(), E> { let _: fn((&sim::fuzz::spec::Spec, &scenarios::swarm::Swarm), &R, usize, &mut sim::fuzz::guided::corpus::Corpus, (&(dyn std::ops::Fn(u64) -> bool), &std::sync::atomic::AtomicBool), &mut (dyn std::ops::FnMut(sim::fuzz::campaign::CampaignEvent) -> std::result::Result<(), E>), &mut sim::fuzz::guided::Keep<'_, E>) -> std::result::Result<(), E> = sim::fuzz::guided::run::<R, E>; sim::fuzz::guided::run::<R, E>(a0, a1, a2, a3, a4, a5, a6) } }
}
fn sim__fuzz__guided__trace__Trace() {
    use sim::fuzz::guided::trace::Trace as It;
    let _: fn(&scenarios::Scenario) -> sim::fuzz::guided::trace::Trace = <sim::fuzz::guided::trace::Trace>::new;
    let _: fn(sim::fuzz::guided::trace::Trace) -> (std::collections::BTreeSet<u64>, Vec<models::time::Span>) = <sim::fuzz::guided::trace::Trace>::finish;
    { fn pin(it: Box<sim::fuzz::guided::trace::Trace>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + sim::kernel::Observer + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__hunt__FirstFailure() {
    use sim::fuzz::hunt::FirstFailure as It;
    fields!(It { schedules: u64, result: sim::fuzz::case::CaseResult, record: Box<replay::record::Record> });
    all_fields!("sim::fuzz::hunt::FirstFailure", It { schedules: _, result: _, record: _ }, It { ..any() });
    { fn pin(it: Box<sim::fuzz::hunt::FirstFailure>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__hunt__Hunt() {
    use sim::fuzz::hunt::Hunt as It;
    fields!(It { schedules: u64, failures: u64, unrelated: u64, panics: u64, first: Option<sim::fuzz::hunt::FirstFailure>, is_interrupted: bool });
    let _: fn(&sim::fuzz::hunt::Hunt) -> std::time::Duration = <sim::fuzz::hunt::Hunt>::cpu_time;
    { fn pin(it: Box<sim::fuzz::hunt::Hunt>) -> Box<impl ?Sized + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__hunt__Limits() {
    use sim::fuzz::hunt::Limits as It;
    fields!(It { within: u64, at_least: u64 });
    all_fields!("sim::fuzz::hunt::Limits", It { within: _, at_least: _ }, It { ..any() });
    { fn pin(it: Box<sim::fuzz::hunt::Limits>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__hunt__SearchTarget() {
    { fn pin(_: &dyn sim::fuzz::hunt::SearchTarget) {} }
    { struct It<Own>(Own);
      impl<Own> sim::fuzz::hunt::SearchTarget for It<Own> where Self:  { fn did(self: &Self, failed: &replay::record::Record) -> bool { any() } } }
    { fn pin(it: Box<models::defect::Defect>) -> Box<impl ?Sized + sim::fuzz::hunt::SearchTarget> { it } }
}
fn sim__fuzz__hunt__hunt() {
    { fn pin<R: sim::fuzz::case::Runner>(a0: (&sim::fuzz::spec::Spec, &scenarios::swarm::Swarm), a1: (&R, &(dyn sim::fuzz::hunt::SearchTarget)), a2: sim::fuzz::hunt::Limits, a3: (usize, &std::sync::atomic::AtomicBool), a4: &mut (dyn std::ops::FnMut(u64))) -> sim::fuzz::hunt::Hunt { let _: fn((&sim::fuzz::spec::Spec, &scenarios::swarm::Swarm), (&R, &(dyn sim::fuzz::hunt::SearchTarget)), sim::fuzz::hunt::Limits, (usize, &std::sync::atomic::AtomicBool), &mut (dyn std::ops::FnMut(u64))) -> sim::fuzz::hunt::Hunt = sim::fuzz::hunt::hunt::<R>; sim::fuzz::hunt::hunt::<R>(a0, a1, a2, a3, a4) } }
}
fn sim__fuzz__junit__report() {
    { fn pin(a0: &sim::fuzz::spec::Spec, a1: &std::collections::BTreeMap<u64, sim::fuzz::case::CaseResult>, a2: (impl std::ops::Fn(u64) -> String)) -> std::result::Result<String, quick_junit::SerializeError> { sim::fuzz::junit::report(a0, a1, a2) } }
}
fn sim__fuzz__measured__Measured() {
    use sim::fuzz::measured::Measured as It;
    { fn pin<R>(_: &sim::fuzz::measured::Measured::<R>) { fields!(It::<R> { inner: R, enabled: bool }); } }
    { fn pin<R>(_: &sim::fuzz::measured::Measured::<R>) { all_fields!("sim::fuzz::measured::Measured", It::<R> { inner: _, enabled: _ }, It::<R> { ..any() }); } }
    { fn pin<R: Clone>(it: Box<sim::fuzz::measured::Measured<R>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<R: Copy>(it: Box<sim::fuzz::measured::Measured<R>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<R: sim::fuzz::case::Runner>(it: Box<sim::fuzz::measured::Measured<R>>) -> Box<impl ?Sized + sim::fuzz::case::Runner<World = (<R as sim::fuzz::case::Runner>::World, Option<replay::impact::Recorder>)>> { it } }
    { fn pin<R: std::fmt::Debug>(it: Box<sim::fuzz::measured::Measured<R>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<R>(it: Box<sim::fuzz::measured::Measured<R>>) -> Box<impl ?Sized + Send> where R: Send { it } }
    { fn pin<R>(it: Box<sim::fuzz::measured::Measured<R>>) -> Box<impl ?Sized + Sync> where R: Sync { it } }
    { fn pin<R>(it: Box<sim::fuzz::measured::Measured<R>>) -> Box<impl ?Sized + Unpin> where R: Unpin { it } }
    { fn pin<R>(it: Box<sim::fuzz::measured::Measured<R>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where R: std::panic::RefUnwindSafe { it } }
    { fn pin<R>(it: Box<sim::fuzz::measured::Measured<R>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where R: std::panic::UnwindSafe { it } }
}
fn sim__fuzz__measured__Spread() {
    use sim::fuzz::measured::Spread as It;
    fields!(It { min: u64, median: u64, max: u64, worst_seed: u64 });
    all_fields!("sim::fuzz::measured::Spread", It { min: _, median: _, max: _, worst_seed: _ }, It { ..any() });
    { fn pin(a0: (impl std::iter::IntoIterator<Item = (u64, u64)>), a1: bool) -> Option<sim::fuzz::measured::Spread> { <sim::fuzz::measured::Spread>::of(a0, a1) } }
    { fn pin(it: Box<sim::fuzz::measured::Spread>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__measured__causes() {
    { fn pin<'a>(a0: (impl std::iter::IntoIterator<Item = &'a sim::report::answer::Metrics>)) -> Vec<(&'a str, u64, &'a str)> { sim::fuzz::measured::causes(a0) } }
}
fn sim__fuzz__memory__available() {
    let _: fn() -> Option<u64> = sim::fuzz::memory::available;
}
fn sim__fuzz__memory__estimate() {
    let _: fn(&scenarios::Scenario) -> u64 = sim::fuzz::memory::estimate;
}
fn sim__fuzz__memory__peak() {
    let _: fn() -> Option<u64> = sim::fuzz::memory::peak;
}
fn sim__fuzz__merge__MergeError() {
    use sim::fuzz::merge::MergeError as It;
    fields!(It::Refused { 0: Vec<String> });
    fields!(It::Store { 0: sim::fuzz::store::StoreError });
    all_variants!("sim::fuzz::merge::MergeError", It::Refused(_), It::Store(_));
    { fn pin(it: Box<sim::fuzz::merge::MergeError>) -> Box<impl ?Sized + Send + Sync + Unpin + std::convert::From<sim::fuzz::store::StoreError> + std::error::Error + std::fmt::Debug + std::fmt::Display> { it } }
}
fn sim__fuzz__merge__Shards() {
    use sim::fuzz::merge::Shards as It;
    let _: fn(&[std::path::PathBuf]) -> std::result::Result<sim::fuzz::merge::Shards, sim::fuzz::merge::MergeError> = <sim::fuzz::merge::Shards>::read;
    let _: for<'this> fn(&'this sim::fuzz::merge::Shards) -> &'this sim::fuzz::spec::Spec = <sim::fuzz::merge::Shards>::spec;
    { fn pin<'this>(a0: &'this sim::fuzz::merge::Shards) -> (impl std::iter::Iterator<Item = &'this sim::fuzz::store::Stored>) { <sim::fuzz::merge::Shards>::iter(a0) } }
    let _: fn(sim::fuzz::merge::Shards, &std::path::Path) -> std::result::Result<(), sim::fuzz::merge::MergeError> = <sim::fuzz::merge::Shards>::write;
    { fn pin(it: Box<sim::fuzz::merge::Shards>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__shards__most() {
    let _: fn(&sim::fuzz::spec::Spec) -> u64 = sim::fuzz::shards::most;
}
fn sim__fuzz__shards__occupied() {
    { fn pin(a0: &sim::fuzz::spec::Spec) -> (impl std::iter::Iterator<Item = u64>) { sim::fuzz::shards::occupied(a0) } }
}
fn sim__fuzz__shards__seeds() {
    { fn pin(a0: &sim::fuzz::spec::Spec) -> (impl std::iter::Iterator<Item = u64> + use<>) { sim::fuzz::shards::seeds(a0) } }
}
fn sim__fuzz__spec__Spec() {
    use sim::fuzz::spec::Spec as It;
    fields!(It { build: String, name: String, scenario: String, profile: scenarios::swarm::Profile, configuration: scenarios::swarm::Configuration, strategy: sim::fuzz::spec::Strategy, from: u64, to: Option<u64>, shard: (u64, u64) });
    all_fields!("sim::fuzz::spec::Spec", It { build: _, name: _, scenario: _, profile: _, configuration: _, strategy: _, from: _, to: _, shard: _ }, It { ..any() });
    let _: fn(&sim::fuzz::spec::Spec) -> &'static str = <sim::fuzz::spec::Spec>::profile_word;
    let _: fn(&sim::fuzz::spec::Spec) -> std::result::Result<scenarios::swarm::Swarm, String> = <sim::fuzz::spec::Spec>::swarm;
    let _: fn(&sim::fuzz::spec::Spec) -> std::result::Result<scenarios::Scenario, String> = <sim::fuzz::spec::Spec>::base;
    let _: fn(&sim::fuzz::spec::Spec, u64) -> bool = <sim::fuzz::spec::Spec>::includes;
    let _: fn(&sim::fuzz::spec::Spec, u64) -> u64 = <sim::fuzz::spec::Spec>::world_of;
    let _: fn(&sim::fuzz::spec::Spec, u64) -> bool = <sim::fuzz::spec::Spec>::includes_world;
    let _: fn(&sim::fuzz::spec::Spec, &sim::fuzz::spec::Spec) -> Vec<String> = <sim::fuzz::spec::Spec>::differences;
    let _: fn(&sim::fuzz::spec::Spec) -> String = <sim::fuzz::spec::Spec>::seeds;
    { fn pin(it: Box<sim::fuzz::spec::Spec>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fuzz::spec::Spec>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fuzz__spec__Strategy() {
    use sim::fuzz::spec::Strategy as It;
    all_variants!("sim::fuzz::spec::Strategy", It::Random, It::Guided);
    { fn pin(it: Box<sim::fuzz::spec::Strategy>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::fuzz::spec::Strategy>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__fuzz__store__Store() {
    use sim::fuzz::store::Store as It;
    let _: fn(&std::path::Path, &sim::fuzz::spec::Spec) -> std::result::Result<(sim::fuzz::store::Store, std::collections::BTreeMap<u64, sim::fuzz::case::CaseResult>), sim::fuzz::store::StoreError> = <sim::fuzz::store::Store>::open;
    let _: for<'this> fn(&'this sim::fuzz::store::Store, u64) -> &'this str = <sim::fuzz::store::Store>::build_of;
    let _: fn(&mut sim::fuzz::store::Store, &mut sim::fuzz::case::CaseResult, Option<&replay::record::Record>) -> std::result::Result<(), sim::fuzz::store::StoreError> = <sim::fuzz::store::Store>::keep;
    let _: fn(&sim::fuzz::store::Store) -> std::result::Result<sim::fuzz::guided::corpus::Corpus, sim::fuzz::store::StoreError> = <sim::fuzz::store::Store>::corpus;
    let _: fn(&sim::fuzz::store::Store, &sim::fuzz::guided::corpus::Corpus, &[sim::fuzz::guided::Admitted]) -> std::result::Result<(), sim::fuzz::store::StoreError> = <sim::fuzz::store::Store>::keep_corpus;
    let _: for<'this> fn(&'this sim::fuzz::store::Store) -> &'this str = <sim::fuzz::store::Store>::begun_by;
    let _: for<'this> fn(&'this sim::fuzz::store::Store) -> &'this std::path::Path = <sim::fuzz::store::Store>::folder;
    { fn pin(it: Box<sim::fuzz::store::Store>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__store__StoreError() {
    use sim::fuzz::store::StoreError as It;
    fields!(It::Io { path: std::path::PathBuf, source: std::io::Error });
    fields!(It::Other { path: std::path::PathBuf, differences: String });
    fields!(It::InUse { path: std::path::PathBuf });
    fields!(It::Damaged { path: std::path::PathBuf, line: usize, why: String });
    fields!(It::Replay { 0: replay::file::FileError });
    all_variants!("sim::fuzz::store::StoreError", It::Io { path: _, source: _ }, It::Other { path: _, differences: _ }, It::InUse { path: _ }, It::Damaged { path: _, line: _, why: _ }, It::Replay(_));
    { fn pin(it: Box<sim::fuzz::merge::MergeError>) -> Box<impl ?Sized + std::convert::From<sim::fuzz::store::StoreError>> { it } }
    { fn pin(it: Box<sim::fuzz::store::StoreError>) -> Box<impl ?Sized + Send + Sync + Unpin + std::convert::From<replay::file::FileError> + std::error::Error + std::fmt::Debug + std::fmt::Display> { it } }
}
fn sim__fuzz__store__Stored() {
    use sim::fuzz::store::Stored as It;
    fields!(It { folder: std::path::PathBuf, spec: sim::fuzz::spec::Spec, resumed_by: Option<String>, results: std::collections::BTreeMap<u64, sim::fuzz::case::CaseResult> });
    all_fields!("sim::fuzz::store::Stored", It { folder: _, spec: _, resumed_by: _, results: _ }, It { ..any() });
    let _: fn(&std::path::Path) -> std::result::Result<Option<sim::fuzz::store::Stored>, sim::fuzz::store::StoreError> = <sim::fuzz::store::Stored>::read;
    { fn pin(it: Box<sim::fuzz::store::Stored>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__fuzz__store__read_if_present() {
    let _: fn(&std::path::Path) -> std::result::Result<Option<Vec<u8>>, sim::fuzz::store::StoreError> = sim::fuzz::store::read_if_present;
}
fn sim__fuzz__store__read_spec() {
    let _: fn(&std::path::Path) -> std::result::Result<Option<sim::fuzz::spec::Spec>, sim::fuzz::store::StoreError> = sim::fuzz::store::read_spec;
}
fn sim__fuzz__store__write_atomically() {
    let _: fn(&std::path::Path, &[u8]) -> std::result::Result<(), sim::fuzz::store::StoreError> = sim::fuzz::store::write_atomically;
}
fn sim__fuzz__summary__Summary() {
    use sim::fuzz::summary::Summary as It;
    fields!(It { cases: u64, failures: u64, panics: u64, inputs: u64, virtual_ns: u64, fingerprint: u64, reached: std::collections::BTreeMap<String, u64>, groups: Vec<sim::fuzz::findings::Group> });
    all_fields!("sim::fuzz::summary::Summary", It { cases: _, failures: _, panics: _, inputs: _, virtual_ns: _, fingerprint: _, reached: _, groups: _ }, It { ..any() });
    let _: fn(&std::collections::BTreeMap<u64, sim::fuzz::case::CaseResult>) -> sim::fuzz::summary::Summary = <sim::fuzz::summary::Summary>::of;
    { fn pin(it: Box<sim::fuzz::summary::Summary>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__guard__PANIC() {
    has_type!(sim::guard::PANIC, &'static str);
}
fn sim__guard__Panicked() {
    use sim::guard::Panicked as It;
    fields!(It { message: String, place: String });
    all_fields!("sim::guard::Panicked", It { message: _, place: _ }, It { ..any() });
    let _: fn(&sim::guard::Panicked, Option<replay::record::Checkpoint>) -> replay::record::Outcome = <sim::guard::Panicked>::outcome;
    { fn pin(it: Box<sim::guard::Panicked>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__guard__guard() {
    { fn pin<T>(a0: (impl std::ops::FnOnce() -> T)) -> std::result::Result<T, sim::guard::Panicked> { sim::guard::guard::<T>(a0) } }
}
fn sim__interval__wilson() {
    let _: fn(u64, u64) -> (f64, f64) = sim::interval::wilson;
}
fn sim__kernel__EventCounts() {
    use sim::kernel::EventCounts as It;
    fields!(It { starts: u64, messages: u64, datagrams: u64, connections: u64, timers: u64, disk: u64, queued: u64, retransmissions: u64, lost: u64 });
    all_fields!("sim::kernel::EventCounts", It { starts: _, messages: _, datagrams: _, connections: _, timers: _, disk: _, queued: _, retransmissions: _, lost: _ }, It { ..any() });
    let _: fn(&sim::kernel::EventCounts) -> u64 = <sim::kernel::EventCounts>::delivered;
    { fn pin(it: Box<sim::kernel::EventCounts>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__kernel__HostSpec() {
    use sim::kernel::HostSpec as It;
    fields!(It { stream: Option<u64>, site: u16, disk: sim::disk::DiskProfile, clock: sim::clock::ClockProfile, thread_delay: models::time::Span, tcp: Option<sim::net::tcp::TcpConfig> });
    all_fields!("sim::kernel::HostSpec", It { stream: _, site: _, disk: _, clock: _, thread_delay: _, tcp: _ }, It { ..any() });
    { fn pin(it: Box<sim::kernel::HostSpec>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__kernel__LOOPBACK() {
    has_type!(sim::kernel::LOOPBACK, models::time::Span);
}
fn sim__kernel__Observer() {
    { fn pin(_: &dyn sim::kernel::Observer) {} }
    { struct It<Own>(Own);
      impl<Own> sim::kernel::Observer for It<Own> where Self:  { fn observe(self: &mut Self, observed: &models::observation::Observed) { any() } } }
    { struct It<Own>(Own);
      impl<Own> sim::kernel::Observer for It<Own> where Self:  { fn observe(self: &mut Self, observed: &models::observation::Observed) { any() } fn inspector(self: &mut Self) -> Option<&mut (dyn faultline_types::waits::Inspector)> { any() } } }
    { fn pin<'block, A: sim::kernel::Observer, B: sim::kernel::Observer>(it: Box<faultline_engine::kernel::waits::Tee<'block, A, B>>) -> Box<impl ?Sized + sim::kernel::Observer> { it } }
    { fn pin<'block, I: faultline_types::waits::Inspector>(it: Box<faultline_engine::kernel::waits::Inspecting<'block, I>>) -> Box<impl ?Sized + sim::kernel::Observer> { it } }
    { fn pin<F: std::ops::FnMut(&models::observation::Observed)>(it: Box<F>) -> Box<impl ?Sized + sim::kernel::Observer> { it } }
}
fn sim__kernel__ProcessSpec() {
    use sim::kernel::ProcessSpec as It;
    { fn pin<P>(_: &sim::kernel::ProcessSpec::<P>) { fields!(It::<P> { stream: Option<u64>, process: P, host: models::id::HostId, restart: sim::kernel::RestartPolicy, start_at: models::time::Instant, start_up: (models::time::Span, models::time::Span) }); } }
    { fn pin<P>(_: &sim::kernel::ProcessSpec::<P>) { all_fields!("sim::kernel::ProcessSpec", It::<P> { stream: _, process: _, host: _, restart: _, start_at: _, start_up: _ }, It::<P> { ..any() }); } }
    { fn pin<P: Clone>(it: Box<sim::kernel::ProcessSpec<P>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<P: std::fmt::Debug>(it: Box<sim::kernel::ProcessSpec<P>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<P>(it: Box<sim::kernel::ProcessSpec<P>>) -> Box<impl ?Sized + Send> where P: Send { it } }
    { fn pin<P>(it: Box<sim::kernel::ProcessSpec<P>>) -> Box<impl ?Sized + Sync> where P: Sync { it } }
    { fn pin<P>(it: Box<sim::kernel::ProcessSpec<P>>) -> Box<impl ?Sized + Unpin> where P: Unpin { it } }
    { fn pin<P>(it: Box<sim::kernel::ProcessSpec<P>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where P: std::panic::RefUnwindSafe { it } }
    { fn pin<P>(it: Box<sim::kernel::ProcessSpec<P>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where P: std::panic::UnwindSafe { it } }
}
fn sim__kernel__QueueKind() {
    use sim::kernel::QueueKind as It;
    all_variants!("sim::kernel::QueueKind", It::Wheel, It::BinaryHeap, It::QuaternaryHeap, It::RadixHeap);
    has_type!(<sim::kernel::QueueKind>::ALL, [sim::kernel::QueueKind; 4]);
    { const fn pin(a0: sim::kernel::QueueKind) -> &'static str { let _: fn(sim::kernel::QueueKind) -> &'static str = <sim::kernel::QueueKind>::name; <sim::kernel::QueueKind>::name(a0) } }
    let _: fn(&str) -> Option<sim::kernel::QueueKind> = <sim::kernel::QueueKind>::parse;
    { fn pin(it: Box<sim::kernel::QueueKind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__kernel__RestartPolicy() {
    use sim::kernel::RestartPolicy as It;
    fields!(It::After { 0: models::time::Span });
    all_variants!("sim::kernel::RestartPolicy", It::After(_), It::Never);
    { fn pin(it: Box<sim::kernel::RestartPolicy>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__kernel__Simulation() {
    use sim::kernel::Simulation as It;
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId, a2: models::time::Span) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId, models::time::Span) = <sim::kernel::Simulation<P>>::set_input_time; <sim::kernel::Simulation<P>>::set_input_time(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId) = <sim::kernel::Simulation<P>>::kill; <sim::kernel::Simulation<P>>::kill(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId) = <sim::kernel::Simulation<P>>::lose_disk; <sim::kernel::Simulation<P>>::lose_disk(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId, a2: (impl std::ops::FnOnce(&mut P))) { <sim::kernel::Simulation<P>>::edit(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId) = <sim::kernel::Simulation<P>>::terminate; <sim::kernel::Simulation<P>>::terminate(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId, a2: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId, models::id::ProcessId) = <sim::kernel::Simulation<P>>::reroute; <sim::kernel::Simulation<P>>::reroute(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>, a1: models::id::ProcessId) -> models::id::ProcessId { let _: fn(&sim::kernel::Simulation<P>, models::id::ProcessId) -> models::id::ProcessId = <sim::kernel::Simulation<P>>::routed; <sim::kernel::Simulation<P>>::routed(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId) = <sim::kernel::Simulation<P>>::hold_down; <sim::kernel::Simulation<P>>::hold_down(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId) = <sim::kernel::Simulation<P>>::release; <sim::kernel::Simulation<P>>::release(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId) = <sim::kernel::Simulation<P>>::start; <sim::kernel::Simulation<P>>::start(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId, a2: P::Timer) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId, P::Timer) = <sim::kernel::Simulation<P>>::signal; <sim::kernel::Simulation<P>>::signal(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId) = <sim::kernel::Simulation<P>>::pause; <sim::kernel::Simulation<P>>::pause(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId) = <sim::kernel::Simulation<P>>::resume; <sim::kernel::Simulation<P>>::resume(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::HostId, a2: models::process::Loss) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::HostId, models::process::Loss) = <sim::kernel::Simulation<P>>::crash_host; <sim::kernel::Simulation<P>>::crash_host(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::HostId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::HostId) = <sim::kernel::Simulation<P>>::boot_host; <sim::kernel::Simulation<P>>::boot_host(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: sim::net::rule::Rule) -> sim::net::rule::RuleId { let _: fn(&mut sim::kernel::Simulation<P>, sim::net::rule::Rule) -> sim::net::rule::RuleId = <sim::kernel::Simulation<P>>::add_rule; <sim::kernel::Simulation<P>>::add_rule(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::HostId, a2: models::id::HostId, a3: &sim::net::topology::LinkProfile) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::HostId, models::id::HostId, &sim::net::topology::LinkProfile) = <sim::kernel::Simulation<P>>::set_link; <sim::kernel::Simulation<P>>::set_link(a0, a1, a2, a3) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>, a1: models::id::HostId, a2: models::id::HostId) -> bool { let _: fn(&sim::kernel::Simulation<P>, models::id::HostId, models::id::HostId) -> bool = <sim::kernel::Simulation<P>>::is_open; <sim::kernel::Simulation<P>>::is_open(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: sim::net::rule::RuleId) -> bool { let _: fn(&mut sim::kernel::Simulation<P>, sim::net::rule::RuleId) -> bool = <sim::kernel::Simulation<P>>::remove_rule; <sim::kernel::Simulation<P>>::remove_rule(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: &[models::id::HostId], a2: &[models::id::HostId], a3: &[models::id::Port]) { let _: fn(&mut sim::kernel::Simulation<P>, &[models::id::HostId], &[models::id::HostId], &[models::id::Port]) = <sim::kernel::Simulation<P>>::reset_connections; <sim::kernel::Simulation<P>>::reset_connections(a0, a1, a2, a3) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::HostId, a2: sim::disk::DiskFault) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::HostId, sim::disk::DiskFault) = <sim::kernel::Simulation<P>>::set_disk_fault; <sim::kernel::Simulation<P>>::set_disk_fault(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::HostId, a2: sim::disk::DiskFault) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::HostId, sim::disk::DiskFault) = <sim::kernel::Simulation<P>>::clear_disk_fault; <sim::kernel::Simulation<P>>::clear_disk_fault(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId, a2: u8, a3: bool) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId, u8, bool) = <sim::kernel::Simulation<P>>::set_dir_failing; <sim::kernel::Simulation<P>>::set_dir_failing(a0, a1, a2, a3) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::HostId, a2: u64) -> u64 { let _: fn(&mut sim::kernel::Simulation<P>, models::id::HostId, u64) -> u64 = <sim::kernel::Simulation<P>>::set_disk_capacity; <sim::kernel::Simulation<P>>::set_disk_capacity(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::HostId, a2: i32) -> i32 { let _: fn(&mut sim::kernel::Simulation<P>, models::id::HostId, i32) -> i32 = <sim::kernel::Simulation<P>>::set_clock_drift; <sim::kernel::Simulation<P>>::set_clock_drift(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::HostId, a2: i64) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::HostId, i64) = <sim::kernel::Simulation<P>>::jump_clock; <sim::kernel::Simulation<P>>::jump_clock(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::HostId, a2: models::id::HostId, a3: sim::net::resolver::Answer) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::HostId, models::id::HostId, sim::net::resolver::Answer) = <sim::kernel::Simulation<P>>::break_name; <sim::kernel::Simulation<P>>::break_name(a0, a1, a2, a3) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::HostId, a2: models::id::HostId, a3: sim::net::resolver::Answer) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::HostId, models::id::HostId, sim::net::resolver::Answer) = <sim::kernel::Simulation<P>>::mend_name; <sim::kernel::Simulation<P>>::mend_name(a0, a1, a2, a3) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId, a2: models::observation::Observation) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId, models::observation::Observation) = <sim::kernel::Simulation<P>>::observe; <sim::kernel::Simulation<P>>::observe(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId, a2: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId, models::id::ProcessId) = <sim::kernel::Simulation<P>>::join; <sim::kernel::Simulation<P>>::join(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>, a1: models::id::ProcessId) -> bool { let _: fn(&sim::kernel::Simulation<P>, models::id::ProcessId) -> bool = <sim::kernel::Simulation<P>>::is_part; <sim::kernel::Simulation<P>>::is_part(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>) { let _: fn(&mut sim::kernel::Simulation<P>) = <sim::kernel::Simulation<P>>::start_trace; <sim::kernel::Simulation<P>>::start_trace(a0) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>) -> Vec<sim::kernel::trace::TraceEntry<P::Message, P::Timer>> { let _: fn(&mut sim::kernel::Simulation<P>) -> Vec<sim::kernel::trace::TraceEntry<P::Message, P::Timer>> = <sim::kernel::Simulation<P>>::take_trace; <sim::kernel::Simulation<P>>::take_trace(a0) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>) -> Vec<sim::kernel::trace::TraceEntry<P::Message, P::Timer>> { let _: fn(&mut sim::kernel::Simulation<P>) -> Vec<sim::kernel::trace::TraceEntry<P::Message, P::Timer>> = <sim::kernel::Simulation<P>>::end_trace; <sim::kernel::Simulation<P>>::end_trace(a0) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>) -> u64 { let _: fn(&sim::kernel::Simulation<P>) -> u64 = <sim::kernel::Simulation<P>>::bytes_between_sites; <sim::kernel::Simulation<P>>::bytes_between_sites(a0) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>, a1: models::id::ProcessId, a2: models::id::Port) -> bool { let _: fn(&sim::kernel::Simulation<P>, models::id::ProcessId, models::id::Port) -> bool = <sim::kernel::Simulation<P>>::is_listening; <sim::kernel::Simulation<P>>::is_listening(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>, a1: models::id::ProcessId, a2: models::id::ConnId) -> Option<models::id::ProcessId> { let _: fn(&sim::kernel::Simulation<P>, models::id::ProcessId, models::id::ConnId) -> Option<models::id::ProcessId> = <sim::kernel::Simulation<P>>::peer; <sim::kernel::Simulation<P>>::peer(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>) -> Vec<sim::kernel::Unacknowledged> { let _: fn(&sim::kernel::Simulation<P>) -> Vec<sim::kernel::Unacknowledged> = <sim::kernel::Simulation<P>>::unacknowledged; <sim::kernel::Simulation<P>>::unacknowledged(a0) } }
    { fn pin<P: models::process::Process>(a0: sim::kernel::SimulationSpec<P>) -> sim::kernel::Simulation<P> { let _: fn(sim::kernel::SimulationSpec<P>) -> sim::kernel::Simulation<P> = <sim::kernel::Simulation<P>>::new; <sim::kernel::Simulation<P>>::new(a0) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: sim::kernel::ProcessSpec<P>, a2: u64) { let _: fn(&mut sim::kernel::Simulation<P>, sim::kernel::ProcessSpec<P>, u64) = <sim::kernel::Simulation<P>>::add_process; <sim::kernel::Simulation<P>>::add_process(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: &[sim::kernel::HostSpec], a2: u64) { let _: fn(&mut sim::kernel::Simulation<P>, &[sim::kernel::HostSpec], u64) = <sim::kernel::Simulation<P>>::add_hosts; <sim::kernel::Simulation<P>>::add_hosts(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: u64) { let _: fn(&mut sim::kernel::Simulation<P>, u64) = <sim::kernel::Simulation<P>>::rekey; <sim::kernel::Simulation<P>>::rekey(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: sim::kernel::QueueKind) { let _: fn(&mut sim::kernel::Simulation<P>, sim::kernel::QueueKind) = <sim::kernel::Simulation<P>>::use_queue; <sim::kernel::Simulation<P>>::use_queue(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::time::Instant, a2: &mut (impl sim::kernel::Observer)) { <sim::kernel::Simulation<P>>::run_until(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::time::Instant, a2: &mut (impl sim::kernel::Observer)) -> bool { <sim::kernel::Simulation<P>>::step(a0, a1, a2) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>) -> models::time::Instant { let _: fn(&sim::kernel::Simulation<P>) -> models::time::Instant = <sim::kernel::Simulation<P>>::now; <sim::kernel::Simulation<P>>::now(a0) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>) -> Option<models::time::Instant> { let _: fn(&sim::kernel::Simulation<P>) -> Option<models::time::Instant> = <sim::kernel::Simulation<P>>::next_event_at; <sim::kernel::Simulation<P>>::next_event_at(a0) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>) -> u64 { let _: fn(&sim::kernel::Simulation<P>) -> u64 = <sim::kernel::Simulation<P>>::fingerprint; <sim::kernel::Simulation<P>>::fingerprint(a0) } }
    { fn pin<'this, P: models::process::Process>(a0: &'this sim::kernel::Simulation<P>) -> &'this sim::kernel::EventCounts { let _: fn(&'this sim::kernel::Simulation<P>) -> &'this sim::kernel::EventCounts = <sim::kernel::Simulation<P>>::events; <sim::kernel::Simulation<P>>::events(a0) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>) -> usize { let _: fn(&sim::kernel::Simulation<P>) -> usize = <sim::kernel::Simulation<P>>::process_count; <sim::kernel::Simulation<P>>::process_count(a0) } }
    { fn pin<'this, P: models::process::Process>(a0: &'this sim::kernel::Simulation<P>, a1: models::id::ProcessId) -> &'this P { let _: fn(&'this sim::kernel::Simulation<P>, models::id::ProcessId) -> &'this P = <sim::kernel::Simulation<P>>::process; <sim::kernel::Simulation<P>>::process(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>) -> Vec<u64> { let _: fn(&sim::kernel::Simulation<P>) -> Vec<u64> = <sim::kernel::Simulation<P>>::states; <sim::kernel::Simulation<P>>::states(a0) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: models::id::ProcessId) { let _: fn(&mut sim::kernel::Simulation<P>, models::id::ProcessId) = <sim::kernel::Simulation<P>>::separate_link_randomness; <sim::kernel::Simulation<P>>::separate_link_randomness(a0, a1) } }
    { fn pin<'this, P: models::process::Process>(a0: &'this mut sim::kernel::Simulation<P>, a1: models::id::ProcessId) -> &'this mut P { let _: fn(&'this mut sim::kernel::Simulation<P>, models::id::ProcessId) -> &'this mut P = <sim::kernel::Simulation<P>>::process_mut; <sim::kernel::Simulation<P>>::process_mut(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>, a1: models::id::ProcessId) -> bool { let _: fn(&sim::kernel::Simulation<P>, models::id::ProcessId) -> bool = <sim::kernel::Simulation<P>>::is_up; <sim::kernel::Simulation<P>>::is_up(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>, a1: models::id::ProcessId) -> bool { let _: fn(&sim::kernel::Simulation<P>, models::id::ProcessId) -> bool = <sim::kernel::Simulation<P>>::is_paused; <sim::kernel::Simulation<P>>::is_paused(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>, a1: models::id::HostId) -> bool { let _: fn(&sim::kernel::Simulation<P>, models::id::HostId) -> bool = <sim::kernel::Simulation<P>>::is_host_up; <sim::kernel::Simulation<P>>::is_host_up(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>, a1: models::id::ProcessId) -> u32 { let _: fn(&sim::kernel::Simulation<P>, models::id::ProcessId) -> u32 = <sim::kernel::Simulation<P>>::incarnation; <sim::kernel::Simulation<P>>::incarnation(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &sim::kernel::Simulation<P>, a1: models::id::ProcessId) -> models::id::HostId { let _: fn(&sim::kernel::Simulation<P>, models::id::ProcessId) -> models::id::HostId = <sim::kernel::Simulation<P>>::host_of; <sim::kernel::Simulation<P>>::host_of(a0, a1) } }
    { fn pin<'this, P: models::process::Process>(a0: &'this sim::kernel::Simulation<P>, a1: models::id::HostId) -> &'this models::process::DiskState { let _: fn(&'this sim::kernel::Simulation<P>, models::id::HostId) -> &'this models::process::DiskState = <sim::kernel::Simulation<P>>::disk; <sim::kernel::Simulation<P>>::disk(a0, a1) } }
    { fn pin<P: models::process::Process>(a0: &mut sim::kernel::Simulation<P>, a1: &mut (impl sim::kernel::Observer)) { <sim::kernel::Simulation<P>>::show(a0, a1) } }
    { fn pin<P: Clone + models::process::Process>(it: Box<sim::kernel::Simulation<P>>) -> Box<impl ?Sized + Clone> where P::Timer: Clone, P::Message: Clone { it } }
    { fn pin<P: models::process::Process>(it: Box<sim::kernel::Simulation<P>>) -> Box<impl ?Sized + Send> where P: Send, <P as models::process::Process>::Message: Send, <P as models::process::Process>::Timer: Send { it } }
    { fn pin<P: models::process::Process>(it: Box<sim::kernel::Simulation<P>>) -> Box<impl ?Sized + Sync> where P: Sync, <P as models::process::Process>::Message: Sync, <P as models::process::Process>::Timer: Sync { it } }
    { fn pin<P: models::process::Process>(it: Box<sim::kernel::Simulation<P>>) -> Box<impl ?Sized + Unpin> where P: Unpin, <P as models::process::Process>::Message: Unpin, <P as models::process::Process>::Timer: Unpin { it } }
    { fn pin<P: models::process::Process>(it: Box<sim::kernel::Simulation<P>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where P: std::panic::RefUnwindSafe, <P as models::process::Process>::Message: std::panic::RefUnwindSafe, <P as models::process::Process>::Timer: std::panic::RefUnwindSafe { it } }
    { fn pin<P: models::process::Process>(it: Box<sim::kernel::Simulation<P>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where P: std::panic::UnwindSafe, <P as models::process::Process>::Message: std::panic::UnwindSafe, <P as models::process::Process>::Timer: std::panic::UnwindSafe { it } }
    { fn pin<P: std::fmt::Debug + models::process::Process>(it: Box<sim::kernel::Simulation<P>>) -> Box<impl ?Sized + std::fmt::Debug> where P::Timer: std::fmt::Debug, P::Message: std::fmt::Debug { it } }
}
fn sim__kernel__SimulationSpec() {
    use sim::kernel::SimulationSpec as It;
    { fn pin<P>(_: &sim::kernel::SimulationSpec::<P>) { fields!(It::<P> { seed: u64, sites: sim::net::topology::SiteGraph, loopback: models::time::Span, tcp: sim::net::tcp::TcpConfig, hosts: Vec<sim::kernel::HostSpec>, processes: Vec<sim::kernel::ProcessSpec<P>> }); } }
    { fn pin<P>(_: &sim::kernel::SimulationSpec::<P>) { all_fields!("sim::kernel::SimulationSpec", It::<P> { seed: _, sites: _, loopback: _, tcp: _, hosts: _, processes: _ }, It::<P> { ..any() }); } }
    { fn pin<P: Clone>(it: Box<sim::kernel::SimulationSpec<P>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<P: std::fmt::Debug>(it: Box<sim::kernel::SimulationSpec<P>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<P>(it: Box<sim::kernel::SimulationSpec<P>>) -> Box<impl ?Sized + Send> where P: Send { it } }
    { fn pin<P>(it: Box<sim::kernel::SimulationSpec<P>>) -> Box<impl ?Sized + Sync> where P: Sync { it } }
    { fn pin<P>(it: Box<sim::kernel::SimulationSpec<P>>) -> Box<impl ?Sized + Unpin> where P: Unpin { it } }
    { fn pin<P>(it: Box<sim::kernel::SimulationSpec<P>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where P: std::panic::RefUnwindSafe { it } }
    { fn pin<P>(it: Box<sim::kernel::SimulationSpec<P>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where P: std::panic::UnwindSafe { it } }
}
fn sim__kernel__Unacknowledged() {
    use sim::kernel::Unacknowledged as It;
    fields!(It { from: models::id::ProcessId, to: models::id::ProcessId, sent: u32, waiting: u32, since: models::time::Instant, backoff: u32, retransmission: models::time::Instant, round_trip: models::time::Span, timeout: models::time::Span, congestion_window: u32, is_half_open: bool });
    all_fields!("sim::kernel::Unacknowledged", It { from: _, to: _, sent: _, waiting: _, since: _, backoff: _, retransmission: _, round_trip: _, timeout: _, congestion_window: _, is_half_open: _ }, It { ..any() });
    { fn pin(it: Box<sim::kernel::Unacknowledged>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__kernel__queue__Queue() {
    use sim::kernel::queue::Queue as It;
    { fn pin<E>(a0: sim::kernel::QueueKind) -> sim::kernel::queue::Queue<E> { let _: fn(sim::kernel::QueueKind) -> sim::kernel::queue::Queue<E> = <sim::kernel::queue::Queue<E>>::new; <sim::kernel::queue::Queue<E>>::new(a0) } }
    { fn pin<E>(a0: &mut sim::kernel::queue::Queue<E>, a1: sim::kernel::QueueKind) { let _: fn(&mut sim::kernel::queue::Queue<E>, sim::kernel::QueueKind) = <sim::kernel::queue::Queue<E>>::reorder; <sim::kernel::queue::Queue<E>>::reorder(a0, a1) } }
    { fn pin<E>(a0: &mut sim::kernel::queue::Queue<E>, a1: (impl std::ops::FnMut(&E, models::time::Instant) -> models::time::Instant)) { <sim::kernel::queue::Queue<E>>::retime(a0, a1) } }
    { fn pin<E>(a0: &mut sim::kernel::queue::Queue<E>, a1: models::time::Instant, a2: E) -> sim::kernel::queue::Ticket { let _: fn(&mut sim::kernel::queue::Queue<E>, models::time::Instant, E) -> sim::kernel::queue::Ticket = <sim::kernel::queue::Queue<E>>::push; <sim::kernel::queue::Queue<E>>::push(a0, a1, a2) } }
    { fn pin<E>(a0: &mut sim::kernel::queue::Queue<E>, a1: sim::kernel::queue::Ticket) -> bool { let _: fn(&mut sim::kernel::queue::Queue<E>, sim::kernel::queue::Ticket) -> bool = <sim::kernel::queue::Queue<E>>::cancel; <sim::kernel::queue::Queue<E>>::cancel(a0, a1) } }
    { fn pin<E>(a0: &mut sim::kernel::queue::Queue<E>, a1: models::time::Instant) -> Option<(models::time::Instant, E)> { let _: fn(&mut sim::kernel::queue::Queue<E>, models::time::Instant) -> Option<(models::time::Instant, E)> = <sim::kernel::queue::Queue<E>>::pop_until; <sim::kernel::queue::Queue<E>>::pop_until(a0, a1) } }
    { fn pin<E>(a0: &sim::kernel::queue::Queue<E>) -> Option<models::time::Instant> { let _: fn(&sim::kernel::queue::Queue<E>) -> Option<models::time::Instant> = <sim::kernel::queue::Queue<E>>::next_at; <sim::kernel::queue::Queue<E>>::next_at(a0) } }
    { fn pin<E: Clone>(it: Box<sim::kernel::queue::Queue<E>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<E: std::fmt::Debug>(it: Box<sim::kernel::queue::Queue<E>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<E>(it: Box<sim::kernel::queue::Queue<E>>) -> Box<impl ?Sized + std::default::Default> { it } }
    { fn pin<E>(it: Box<sim::kernel::queue::Queue<E>>) -> Box<impl ?Sized + Send> where E: Send { it } }
    { fn pin<E>(it: Box<sim::kernel::queue::Queue<E>>) -> Box<impl ?Sized + Sync> where E: Sync { it } }
    { fn pin<E>(it: Box<sim::kernel::queue::Queue<E>>) -> Box<impl ?Sized + Unpin> where E: Unpin { it } }
    { fn pin<E>(it: Box<sim::kernel::queue::Queue<E>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where E: std::panic::RefUnwindSafe { it } }
    { fn pin<E>(it: Box<sim::kernel::queue::Queue<E>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where E: std::panic::UnwindSafe { it } }
}
fn sim__kernel__queue__Ticket() {
    use sim::kernel::queue::Ticket as It;
    { fn pin(it: Box<sim::kernel::queue::Ticket>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__kernel__trace__TraceEntry() {
    use sim::kernel::trace::TraceEntry as It;
    { fn pin<M, T>(_: &sim::kernel::trace::TraceEntry::<M, T>) { fields!(It::<M, T> { at: models::time::Instant, process: models::id::ProcessId, incarnation: u32, what: sim::kernel::trace::What<M, T> }); } }
    { fn pin<M, T>(_: &sim::kernel::trace::TraceEntry::<M, T>) { all_fields!("sim::kernel::trace::TraceEntry", It::<M, T> { at: _, process: _, incarnation: _, what: _ }, It::<M, T> { ..any() }); } }
    { fn pin<M: models::process::Payload, T: std::hash::Hash>(a0: &sim::kernel::trace::TraceEntry<M, T>) -> u64 { let _: fn(&sim::kernel::trace::TraceEntry<M, T>) -> u64 = <sim::kernel::trace::TraceEntry<M, T>>::digest; <sim::kernel::trace::TraceEntry<M, T>>::digest(a0) } }
    { fn pin<M, T>(it: Box<sim::kernel::trace::TraceEntry<M, T>>) -> Box<impl ?Sized + Send> where M: Send, T: Send { it } }
    { fn pin<M, T>(it: Box<sim::kernel::trace::TraceEntry<M, T>>) -> Box<impl ?Sized + Sync> where M: Sync, T: Sync { it } }
    { fn pin<M, T>(it: Box<sim::kernel::trace::TraceEntry<M, T>>) -> Box<impl ?Sized + Unpin> where M: Unpin, T: Unpin { it } }
    { fn pin<M, T>(it: Box<sim::kernel::trace::TraceEntry<M, T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where M: std::panic::RefUnwindSafe, T: std::panic::RefUnwindSafe { it } }
    { fn pin<M, T>(it: Box<sim::kernel::trace::TraceEntry<M, T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where M: std::panic::UnwindSafe, T: std::panic::UnwindSafe { it } }
    { fn pin<M: Clone, T: Clone>(it: Box<sim::kernel::trace::TraceEntry<M, T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(it: Box<sim::kernel::trace::TraceEntry<M, T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
}
fn sim__kernel__trace__What() {
    use sim::kernel::trace::What as It;
    { fn pin<M, T>(_: &sim::kernel::trace::What::<M, T>) { fields!(It::Input::<M, T> { 0: models::process::Input<M, T> }); } }
    { fn pin<M, T>(_: &sim::kernel::trace::What::<M, T>) { fields!(It::Effect::<M, T> { 0: models::process::Effect<M, T> }); } }
    { fn pin<M, T>(_: &sim::kernel::trace::What::<M, T>) { fields!(It::Observed::<M, T> { 0: models::observation::Observation }); } }
    { fn pin<M, T>(_: &sim::kernel::trace::What::<M, T>) { all_variants!("sim::kernel::trace::What", It::Input::<M, T>(_), It::Effect::<M, T>(_), It::Observed::<M, T>(_)); } }
    { fn pin<M, T>(a0: &sim::kernel::trace::What<M, T>) -> &'static str { let _: fn(&sim::kernel::trace::What<M, T>) -> &'static str = <sim::kernel::trace::What<M, T>>::kind; <sim::kernel::trace::What<M, T>>::kind(a0) } }
    { fn pin<M, T>(it: Box<sim::kernel::trace::What<M, T>>) -> Box<impl ?Sized + Send> where M: Send, T: Send { it } }
    { fn pin<M, T>(it: Box<sim::kernel::trace::What<M, T>>) -> Box<impl ?Sized + Sync> where M: Sync, T: Sync { it } }
    { fn pin<M, T>(it: Box<sim::kernel::trace::What<M, T>>) -> Box<impl ?Sized + Unpin> where M: Unpin, T: Unpin { it } }
    { fn pin<M, T>(it: Box<sim::kernel::trace::What<M, T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where M: std::panic::RefUnwindSafe, T: std::panic::RefUnwindSafe { it } }
    { fn pin<M, T>(it: Box<sim::kernel::trace::What<M, T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where M: std::panic::UnwindSafe, T: std::panic::UnwindSafe { it } }
    { fn pin<M: Clone, T: Clone>(it: Box<sim::kernel::trace::What<M, T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(it: Box<sim::kernel::trace::What<M, T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
}
fn sim__net__netem__Chance() {
    use sim::net::netem::Chance as It;
    fields!(It { probability: sim::net::netem::Ppm, correlation: sim::net::netem::Ppm });
    all_fields!("sim::net::netem::Chance", It { probability: _, correlation: _ }, It { ..any() });
    { fn pin(it: Box<sim::net::netem::Chance>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__netem__Distribution() {
    use sim::net::netem::Distribution as It;
    all_variants!("sim::net::netem::Distribution", It::Uniform, It::Normal, It::Pareto, It::ParetoNormal);
    { fn pin(it: Box<sim::net::netem::Distribution>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__netem__Loss() {
    use sim::net::netem::Loss as It;
    fields!(It::Random { 0: sim::net::netem::Chance });
    fields!(It::GilbertElliott { p: sim::net::netem::Ppm, r: sim::net::netem::Ppm, bad: sim::net::netem::Ppm, good: sim::net::netem::Ppm });
    fields!(It::FourState { p13: sim::net::netem::Ppm, p31: sim::net::netem::Ppm, p32: sim::net::netem::Ppm, p23: sim::net::netem::Ppm, p14: sim::net::netem::Ppm });
    all_variants!("sim::net::netem::Loss", It::None, It::Random(_), It::GilbertElliott { p: _, r: _, bad: _, good: _ }, It::FourState { p13: _, p31: _, p32: _, p23: _, p14: _ });
    { fn pin(it: Box<sim::net::netem::Loss>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__netem__Netem() {
    use sim::net::netem::Netem as It;
    fields!(It { delay: models::time::Span, jitter: models::time::Span, delay_correlation: sim::net::netem::Ppm, distribution: sim::net::netem::Distribution, loss: sim::net::netem::Loss, duplicate: sim::net::netem::Chance, corrupt: sim::net::netem::Chance, reorder: sim::net::netem::Chance, gap: u32, rate: u64, overhead: i32, cell: u32, keep_order: bool, slot: Option<sim::net::netem::Slot>, limit: u32, shared: bool });
    all_fields!("sim::net::netem::Netem", It { delay: _, jitter: _, delay_correlation: _, distribution: _, loss: _, duplicate: _, corrupt: _, reorder: _, gap: _, rate: _, overhead: _, cell: _, keep_order: _, slot: _, limit: _, shared: _ }, It { ..any() });
    { fn pin(it: Box<sim::net::netem::Netem>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__netem__Ppm() {
    use sim::net::netem::Ppm as It;
    fields!(It { 0: u32 });
    all_fields!("sim::net::netem::Ppm", It(_), It { ..any() });
    has_type!(<sim::net::netem::Ppm>::NEVER, sim::net::netem::Ppm);
    has_type!(<sim::net::netem::Ppm>::ALWAYS, sim::net::netem::Ppm);
    { fn pin(it: Box<sim::net::netem::Ppm>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__netem__Slot() {
    use sim::net::netem::Slot as It;
    fields!(It { min: models::time::Span, max: models::time::Span, packets: u32, bytes: u32 });
    all_fields!("sim::net::netem::Slot", It { min: _, max: _, packets: _, bytes: _ }, It { ..any() });
    { fn pin(it: Box<sim::net::netem::Slot>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__resolver__Answer() {
    use sim::net::resolver::Answer as It;
    fields!(It::Host { 0: models::id::HostId });
    fields!(It::Fails { 0: models::time::Span });
    all_variants!("sim::net::resolver::Answer", It::Right, It::Host(_), It::Nobody, It::Fails(_));
    { fn pin(it: Box<sim::net::resolver::Answer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__rule__Effect() {
    use sim::net::rule::Effect as It;
    fields!(It::Above { 0: u32 });
    fields!(It::Flows { flows: sim::net::netem::Ppm, packets: sim::net::netem::Ppm });
    fields!(It::Netem { 0: sim::net::netem::Netem });
    all_variants!("sim::net::rule::Effect", It::Cut, It::Reset, It::RefuseNew, It::DropNew, It::NoRoute, It::Above(_), It::Flows { flows: _, packets: _ }, It::Netem(_));
    { fn pin(it: Box<sim::net::rule::Effect>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__rule__PortFilter() {
    use sim::net::rule::PortFilter as It;
    fields!(It { src: Vec<models::id::Port>, dst: Vec<models::id::Port> });
    all_fields!("sim::net::rule::PortFilter", It { src: _, dst: _ }, It { ..any() });
    let _: fn(&sim::net::rule::PortFilter) -> bool = <sim::net::rule::PortFilter>::is_all;
    { fn pin(it: Box<sim::net::rule::PortFilter>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__rule__Rule() {
    use sim::net::rule::Rule as It;
    fields!(It { from: Vec<models::id::HostId>, to: Vec<models::id::HostId>, ports: sim::net::rule::PortFilter, effect: sim::net::rule::Effect });
    all_fields!("sim::net::rule::Rule", It { from: _, to: _, ports: _, effect: _ }, It { ..any() });
    let _: fn(Vec<models::id::HostId>, Vec<models::id::HostId>) -> sim::net::rule::Rule = <sim::net::rule::Rule>::cut;
    let _: fn(Vec<models::id::HostId>, Vec<models::id::HostId>, sim::net::netem::Netem) -> sim::net::rule::Rule = <sim::net::rule::Rule>::netem;
    let _: fn(Vec<models::id::HostId>, Vec<models::id::HostId>, sim::net::rule::Effect) -> sim::net::rule::Rule = <sim::net::rule::Rule>::new;
    { fn pin(it: Box<sim::net::rule::Rule>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__rule__RuleId() {
    use sim::net::rule::RuleId as It;
    { fn pin(it: Box<sim::net::rule::RuleId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__tcp__TcpConfig() {
    use sim::net::tcp::TcpConfig as It;
    fields!(It { rto_min: models::time::Span, rto_initial: models::time::Span, rto_max: models::time::Span, retries2: u32, orphan_retries: u32, syn_retries: u32, syn_linear_timeouts: u32, synack_retries: u32, receive_buffer: u32, ack_delay: models::time::Span });
    all_fields!("sim::net::tcp::TcpConfig", It { rto_min: _, rto_initial: _, rto_max: _, retries2: _, orphan_retries: _, syn_retries: _, syn_linear_timeouts: _, synack_retries: _, receive_buffer: _, ack_delay: _ }, It { ..any() });
    { fn pin(it: Box<sim::net::tcp::TcpConfig>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__topology__LinkProfile() {
    use sim::net::topology::LinkProfile as It;
    fields!(It { delay: models::time::Span, jitter: models::time::Span, loss: sim::net::netem::Ppm, rate: u64, queue: models::time::Span, netem: Option<sim::net::netem::Netem> });
    all_fields!("sim::net::topology::LinkProfile", It { delay: _, jitter: _, loss: _, rate: _, queue: _, netem: _ }, It { ..any() });
    { fn pin(it: Box<sim::net::topology::LinkProfile>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__topology__Site() {
    use sim::net::topology::Site as It;
    fields!(It { name: std::sync::Arc<str>, inside: sim::net::topology::LinkProfile });
    all_fields!("sim::net::topology::Site", It { name: _, inside: _ }, It { ..any() });
    { fn pin(it: Box<sim::net::topology::Site>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__net__topology__SiteGraph() {
    has_type!(*any::<&sim::net::topology::SiteGraph>(), petgraph::stable_graph::StableDiGraph<sim::net::topology::Site, sim::net::topology::LinkProfile>);
}
fn sim__page__Cause() {
    use sim::page::Cause as It;
    fields!(It { from: f64, to: f64, sender: Option<u16>, lane: u16, text: String });
    all_fields!("sim::page::Cause", It { from: _, to: _, sender: _, lane: _, text: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::Cause>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__Collector() {
    use sim::page::Collector as It;
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Deployment, scenarios::Seeds) -> sim::page::Collector = <sim::page::Collector>::new;
    let _: fn(sim::page::Collector, &scenarios::schedule::Schedule) -> sim::page::Collector = <sim::page::Collector>::with_schedule;
    let _: fn(sim::page::Collector, &sim::run::Finished) -> sim::page::Page = <sim::page::Collector>::finish;
    { fn pin(it: Box<sim::page::Collector>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + sim::kernel::Observer + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__Command() {
    use sim::page::Command as It;
    fields!(It { what: &'static str, text: String });
    all_fields!("sim::page::Command", It { what: _, text: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::Command>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__Messages() {
    use sim::page::Messages as It;
    fields!(It { names: Vec<String>, sent: Vec<(f64, Option<f64>, u16, u16, u32)> });
    all_fields!("sim::page::Messages", It { names: _, sent: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::Messages>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__Page() {
    use sim::page::Page as It;
    fields!(It { title: String, verdict: String, header: Option<_>, clean: bool, from: f64, quiet: f64, to: f64, broken: Vec<sim::page::ViolationMarker>, faults: Vec<_>, steps: Vec<_>, links: Vec<_>, lanes: Vec<_>, partitions: Vec<_>, plots: Vec<_>, causes: Vec<sim::page::Cause>, messages: sim::page::Messages, story: Vec<_>, commands: Vec<sim::page::Command> });
    if let It { header: it, .. } = any() { has_type!(it.as_ref().unwrap().status, sim::report::answer::Status); has_type!(it.as_ref().unwrap().headline, String); has_type!(it.as_ref().unwrap().rows, Vec<faultline_report::html::Row>); }
    if let It { faults: it, .. } = any() { has_type!(it[0].name, String); has_type!(it[0].text, String); has_type!(it[0].from, f64); has_type!(it[0].to, f64); has_type!(it[0].open, bool); has_type!(it[0].lanes, Vec<u16>); has_type!(it[0].network, Option<_>); has_type!(it[0].network.as_ref().unwrap().kind, _); has_type!(it[0].network.as_ref().unwrap().label, String); has_type!(it[0].network.as_ref().unwrap().paths, Vec<(Vec<u16>, Vec<u16>)>); has_type!(it[0].network.as_ref().unwrap().flap, Option<(f64, f64)>); }
    if let It { steps: it, .. } = any() { has_type!(it[0].name, String); has_type!(it[0].text, String); has_type!(it[0].planned, Option<f64>); has_type!(it[0].ran, Option<(f64, f64)>); has_type!(it[0].outcome, &'static str); }
    if let It { links: it, .. } = any() { has_type!(it[0].from, String); has_type!(it[0].to, String); has_type!(it[0].delay_ms, f64); }
    if let It { lanes: it, .. } = any() { has_type!(it[0].name, String); has_type!(it[0].host, String); has_type!(it[0].host_id, u16); has_type!(it[0].site, String); has_type!(it[0].kind, &'static str); has_type!(it[0].states, Vec<_>); has_type!(it[0].states[0].from, f64); has_type!(it[0].states[0].to, f64); has_type!(it[0].states[0].state, &'static str); has_type!(it[0].states[0].more, String); has_type!(it[0].session, Vec<_>); has_type!(it[0].session[0].from, f64); has_type!(it[0].session[0].to, f64); has_type!(it[0].session[0].state, &'static str); has_type!(it[0].session[0].more, String); has_type!(it[0].leader_counts, Vec<(f64, u64)>); }
    if let It { partitions: it, .. } = any() { has_type!(it[0].name, String); has_type!(it[0].replicas, u16); has_type!(it[0].leaders, Vec<_>); has_type!(it[0].leaders[0].from, f64); has_type!(it[0].leaders[0].to, f64); has_type!(it[0].leaders[0].leader, Option<String>); has_type!(it[0].leaders[0].epoch, i32); has_type!(it[0].leaders[0].isr, Vec<i32>); has_type!(it[0].leaders[0].replicas, usize); }
    if let It { plots: it, .. } = any() { has_type!(it[0].title, String); has_type!(it[0].label, String); has_type!(it[0].unit, &'static str); has_type!(it[0].scale, _); has_type!(it[0].at, Vec<f64>); has_type!(it[0].curves, Vec<_>); has_type!(it[0].curves[0].name, String); has_type!(it[0].curves[0].tone, Option<_>); has_type!(it[0].curves[0].values, Vec<Option<f64>>); has_type!(it[0].points, Vec<_>); has_type!(it[0].points[0].name, &'static str); has_type!(it[0].points[0].tone, _); has_type!(it[0].points[0].values, Vec<(f64, f64)>); }
    if let It { story: it, .. } = any() { has_type!(it[0].at, f64); has_type!(it[0].topic, &'static str); has_type!(it[0].text, String); }
    all_fields!("sim::page::Page", It { title: _, verdict: _, header: _, clean: _, from: _, quiet: _, to: _, broken: _, faults: _, steps: _, links: _, lanes: _, partitions: _, plots: _, causes: _, messages: _, story: _, commands: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::Page>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__ViolationMarker() {
    use sim::page::ViolationMarker as It;
    fields!(It { law: String, says: String, at: f64, what: String });
    all_fields!("sim::page::ViolationMarker", It { law: _, says: _, at: _, what: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::ViolationMarker>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__add_details() {
    let _: fn(sim::page::Page, &sim::plan::Plan, sim::run::Run) -> sim::page::Page = sim::page::add_details;
}
fn sim__page__export__OpenMetrics() {
    use sim::page::export::OpenMetrics as It;
    let _: fn(replay::timeline::names::Names) -> sim::page::export::OpenMetrics = <sim::page::export::OpenMetrics>::new;
    let _: fn(&sim::page::export::OpenMetrics) -> String = <sim::page::export::OpenMetrics>::text;
    { fn pin(it: Box<sim::page::export::OpenMetrics>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + sim::kernel::Observer + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__export__csv() {
    let _: fn(&sim::page::Page) -> String = sim::page::export::csv;
}
fn sim__page__export__trace() {
    let _: fn(&sim::page::Page) -> String = sim::page::export::trace;
}
fn sim__page__html() {
    let _: fn(&sim::page::Page) -> String = sim::page::html;
}
fn sim__page__sheet__Bars() {
    use sim::page::sheet::Bars as It;
    fields!(It { title: String, bars: Vec<(String, f64)> });
    all_fields!("sim::page::sheet::Bars", It { title: _, bars: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::sheet::Bars>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__Cases() {
    use sim::page::sheet::Cases as It;
    fields!(It { one: &'static str, ran: Vec<(u64, u64)>, failed: Vec<(u64, usize)>, failures: Vec<sim::page::sheet::FailureKind> });
    all_fields!("sim::page::sheet::Cases", It { one: _, ran: _, failed: _, failures: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::sheet::Cases>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__Cell() {
    use sim::page::sheet::Cell as It;
    fields!(It { text: String, tone: sim::page::sheet::Tone, runs: Vec<(sim::page::sheet::Tone, u64)> });
    all_fields!("sim::page::sheet::Cell", It { text: _, tone: _, runs: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::sheet::Cell>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__DotRow() {
    use sim::page::sheet::DotRow as It;
    fields!(It { group: String, name: String, values: Vec<Option<f64>>, text: String });
    all_fields!("sim::page::sheet::DotRow", It { group: _, name: _, values: _, text: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::sheet::DotRow>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__DotUnit() {
    use sim::page::sheet::DotUnit as It;
    all_variants!("sim::page::sheet::DotUnit", It::Seconds, It::Records);
    { fn pin(it: Box<sim::page::sheet::DotUnit>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__Dots() {
    use sim::page::sheet::Dots as It;
    fields!(It { title: String, unit: sim::page::sheet::DotUnit, rows: Vec<sim::page::sheet::DotRow> });
    all_fields!("sim::page::sheet::Dots", It { title: _, unit: _, rows: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::sheet::Dots>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__FailureKind() {
    use sim::page::sheet::FailureKind as It;
    fields!(It { law: String, what: String, seeds: u64, commands: Vec<sim::page::Command> });
    all_fields!("sim::page::sheet::FailureKind", It { law: _, what: _, seeds: _, commands: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::sheet::FailureKind>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__Grid() {
    use sim::page::sheet::Grid as It;
    fields!(It { title: String, corner: &'static str, head: Vec<String>, rows: Vec<sim::page::sheet::Row> });
    all_fields!("sim::page::sheet::Grid", It { title: _, corner: _, head: _, rows: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::sheet::Grid>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__Part() {
    use sim::page::sheet::Part as It;
    fields!(It::Cases { 0: sim::page::sheet::Cases });
    fields!(It::Bars { 0: sim::page::sheet::Bars });
    fields!(It::Grid { 0: sim::page::sheet::Grid });
    fields!(It::Dots { 0: sim::page::sheet::Dots });
    all_variants!("sim::page::sheet::Part", It::Cases(_), It::Bars(_), It::Grid(_), It::Dots(_));
    { fn pin(it: Box<sim::page::sheet::Part>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__Row() {
    use sim::page::sheet::Row as It;
    fields!(It { name: String, about: String, cells: Vec<sim::page::sheet::Cell> });
    all_fields!("sim::page::sheet::Row", It { name: _, about: _, cells: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::sheet::Row>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__Sheet() {
    use sim::page::sheet::Sheet as It;
    fields!(It { title: String, verdict: String, clean: bool, parts: Vec<sim::page::sheet::Part>, commands: Vec<sim::page::Command> });
    all_fields!("sim::page::sheet::Sheet", It { title: _, verdict: _, clean: _, parts: _, commands: _ }, It { ..any() });
    { fn pin(it: Box<sim::page::sheet::Sheet>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__Tone() {
    use sim::page::sheet::Tone as It;
    all_variants!("sim::page::sheet::Tone", It::None, It::Good, It::Slight, It::Bad);
    { fn pin(it: Box<sim::page::sheet::Tone>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::convert::From<sim::report::answer::Status> + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__page__sheet__html() {
    let _: fn(&sim::page::sheet::Sheet) -> String = sim::page::sheet::html;
}
fn sim__plan__Plan() {
    use sim::plan::Plan as It;
    fields!(It { scenario: std::sync::Arc<scenarios::Scenario>, seeds: scenarios::Seeds, schedule: scenarios::schedule::Schedule });
    all_fields!("sim::plan::Plan", It { scenario: _, seeds: _, schedule: _ }, It { ..any() });
    { fn pin(a0: (impl std::convert::Into<std::sync::Arc<scenarios::Scenario>>), a1: scenarios::Seeds) -> sim::plan::Plan { <sim::plan::Plan>::new(a0, a1) } }
    let _: fn(&sim::plan::Plan) -> sim::run::Run = <sim::plan::Plan>::begin;
    let _: fn(&sim::plan::Plan, &sim::run::Finished, Vec<replay::record::Checkpoint>) -> replay::record::Record = <sim::plan::Plan>::record;
    { fn pin(it: Box<sim::plan::Plan>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__report__answer__Answer() {
    use sim::report::answer::Answer as It;
    fields!(It { status: sim::report::answer::Status, effects: Vec<sim::report::answer::Effect>, causes: Vec<replay::impact::Cause>, minor_causes: Vec<replay::impact::Cause>, not_simulated: Vec<String>, recovery: Option<models::time::Span>, impact: replay::impact::Impact, topics: replay::timeline::topics::TopicNames, guests: Option<sim::report::guest_metrics::GuestMetrics> });
    all_fields!("sim::report::answer::Answer", It { status: _, effects: _, causes: _, minor_causes: _, not_simulated: _, recovery: _, impact: _, topics: _, guests: _ }, It { ..any() });
    let _: fn(&scenarios::Scenario, &sim::run::Finished, replay::impact::Recorder) -> sim::report::answer::Answer = <sim::report::answer::Answer>::new;
    let _: fn(sim::run::Run) -> (sim::run::Finished, sim::report::answer::Answer) = <sim::report::answer::Answer>::of_run;
    let _: fn(&mut sim::report::answer::Answer, &sim::report::limits::Limits) = <sim::report::answer::Answer>::enforce;
    let _: for<'this> fn(&'this sim::report::answer::Answer) -> &'this str = <sim::report::answer::Answer>::headline;
    let _: fn(&sim::report::answer::Answer) -> sim::report::answer::Metrics = <sim::report::answer::Answer>::metrics;
    { fn pin(it: Box<sim::report::answer::Answer>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::convert::From<faultline_report::result::RunResult> + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__report__answer__Effect() {
    use sim::report::answer::Effect as It;
    fields!(It { id: &'static str, status: sim::report::answer::Status, text: String });
    all_fields!("sim::report::answer::Effect", It { id: _, status: _, text: _ }, It { ..any() });
    { fn pin(it: Box<sim::report::answer::Effect>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__report__answer__MAX_PASSING_OUTAGE() {
    has_type!(sim::report::answer::MAX_PASSING_OUTAGE, models::time::Span);
}
fn sim__report__answer__Metrics() {
    use sim::report::answer::Metrics as It;
    fields!(It { status: sim::report::answer::Status, headline: String, write_outage_ns: models::time::Span, lost_records: u64, failed_sends: u64, duplicates: u64, skipped_records: u64, split_brain_ns: models::time::Span, recovered: bool, recovery_ns: Option<models::time::Span>, availability_ppm: Option<u64>, consumer_delay_ns: models::time::Span, reread_records: u64, causes: Vec<sim::report::answer::NamedCause>, guests: Option<sim::report::guest_metrics::GuestMetrics>, transactions: Option<sim::report::transactions::TransactionMetrics> });
    all_fields!("sim::report::answer::Metrics", It { status: _, headline: _, write_outage_ns: _, lost_records: _, failed_sends: _, duplicates: _, skipped_records: _, split_brain_ns: _, recovered: _, recovery_ns: _, availability_ppm: _, consumer_delay_ns: _, reread_records: _, causes: _, guests: _, transactions: _ }, It { ..any() });
    let _: fn(&sim::report::answer::Metrics) -> bool = <sim::report::answer::Metrics>::has_cluster;
    let _: fn(&sim::report::answer::Metrics) -> models::time::Span = <sim::report::answer::Metrics>::outage;
    let _: fn(&sim::report::answer::Metrics) -> serde_json::Value = <sim::report::answer::Metrics>::json;
    { fn pin(it: Box<sim::report::answer::Metrics>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::report::answer::Metrics>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__report__answer__NamedCause() {
    use sim::report::answer::NamedCause as It;
    fields!(It { id: String, text: String });
    all_fields!("sim::report::answer::NamedCause", It { id: _, text: _ }, It { ..any() });
    { fn pin(it: Box<sim::report::answer::NamedCause>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'block>(it: Box<sim::report::answer::NamedCause>) -> Box<impl ?Sized + std::convert::From<&'block replay::impact::Cause>> { it } }
    { fn pin<'de>(it: Box<sim::report::answer::NamedCause>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__report__answer__Status() {
    use sim::report::answer::Status as It;
    all_variants!("sim::report::answer::Status", It::Pass, It::Degraded, It::Fail);
    { fn pin(it: Box<sim::page::sheet::Tone>) -> Box<impl ?Sized + std::convert::From<sim::report::answer::Status>> { it } }
    { fn pin(it: Box<sim::report::answer::Status>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::report::answer::Status>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__report__answer__not_simulated() {
    let _: fn(&scenarios::Scenario) -> Vec<String> = sim::report::answer::not_simulated;
}
fn sim__report__applications__NOT_CHECKED() {
    has_type!(sim::report::applications::NOT_CHECKED, [&'static str; 3]);
}
fn sim__report__board__Board() {
    use sim::report::board::Board as It;
    let _: fn(std::sync::Arc<scenarios::deployment::Deployment>) -> sim::report::board::Board = <sim::report::board::Board>::new;
    let _: fn(sim::report::board::Board, replay::timeline::topics::TopicNames) -> sim::report::board::Board = <sim::report::board::Board>::with_topics;
    let _: fn(&sim::report::board::Board, &sim::kernel::Simulation<models::node::Node>, models::time::Instant) -> String = <sim::report::board::Board>::text;
    { fn pin(it: Box<sim::report::board::Board>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + sim::kernel::Observer + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__report__board__moment() {
    let _: fn(models::time::Instant, models::time::Instant) -> String = sim::report::board::moment;
}
fn sim__report__command__command() {
    { fn pin<W: std::convert::AsRef<str>>(a0: (impl std::iter::IntoIterator<Item = W>)) -> String { sim::report::command::command::<W>(a0) } }
}
fn sim__report__command__name() {
    let _: fn() -> String = sim::report::command::name;
}
fn sim__report__command__program() {
    let _: fn() -> String = sim::report::command::program;
}
fn sim__report__command__quoted() {
    { fn pin<W: std::convert::AsRef<str>>(a0: (impl std::iter::IntoIterator<Item = W>)) -> String { sim::report::command::quoted::<W>(a0) } }
}
fn sim__report__findings__Finding() {
    use sim::report::findings::Finding as It;
    fields!(It { weight: sim::report::findings::Weight, class: &'static str, text: String });
    all_fields!("sim::report::findings::Finding", It { weight: _, class: _, text: _ }, It { ..any() });
    { fn pin(it: Box<sim::report::findings::Finding>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__report__findings__Weight() {
    use sim::report::findings::Weight as It;
    all_variants!("sim::report::findings::Weight", It::High, It::Medium);
    { fn pin(it: Box<sim::report::findings::Weight>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__report__findings__findings() {
    let _: fn(&replay::timeline::figures::Summary, &replay::verdict::checker::CheckResults, bool) -> Vec<sim::report::findings::Finding> = sim::report::findings::findings;
}
fn sim__report__glance__of_run() {
    let _: fn(&sim::run::Finished, &replay::timeline::figures::Summary, &[replay::timeline::figures::Summary], &replay::timeline::names::Names) -> Vec<String> = sim::report::glance::of_run;
}
fn sim__report__guest_metrics__Field() {
    use sim::report::guest_metrics::Field as It;
    all_variants!("sim::report::guest_metrics::Field", It::Count, It::Failures, It::SuccessPpm, It::OutageNs, It::P50Ns, It::P99Ns, It::MaxNs, It::Lowest, It::Highest);
    let _: fn(sim::report::guest_metrics::Field) -> &'static str = <sim::report::guest_metrics::Field>::label;
    let _: fn(sim::report::guest_metrics::Field) -> scenarios::expect::Unit = <sim::report::guest_metrics::Field>::unit;
    let _: fn(sim::report::guest_metrics::Field, u64) -> String = <sim::report::guest_metrics::Field>::show;
    let _: fn(sim::report::guest_metrics::Field) -> bool = <sim::report::guest_metrics::Field>::is_higher_worse;
    { fn pin(it: Box<sim::report::guest_metrics::Field>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::report::guest_metrics::Field>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__report__guest_metrics__GuestMetric() {
    use sim::report::guest_metrics::GuestMetric as It;
    fields!(It { kind: replay::verdict::guests::MetricKind, values: std::collections::BTreeMap<sim::report::guest_metrics::Field, u64> });
    all_fields!("sim::report::guest_metrics::GuestMetric", It { kind: _, values: _ }, It { ..any() });
    { fn pin(it: Box<sim::report::guest_metrics::GuestMetric>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::report::guest_metrics::GuestMetric>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__report__guest_metrics__GuestMetrics() {
    use sim::report::guest_metrics::GuestMetrics as It;
    fields!(It { has_cluster: bool, sent_records: u64, metrics: std::collections::BTreeMap<String, sim::report::guest_metrics::GuestMetric> });
    all_fields!("sim::report::guest_metrics::GuestMetrics", It { has_cluster: _, sent_records: _, metrics: _ }, It { ..any() });
    let _: fn(&sim::report::guest_metrics::GuestMetrics, &str, sim::report::guest_metrics::Field) -> Option<u64> = <sim::report::guest_metrics::GuestMetrics>::value;
    let _: for<'this> fn(&'this sim::report::guest_metrics::GuestMetrics, sim::report::guest_metrics::Field) -> Option<(&'this str, u64)> = <sim::report::guest_metrics::GuestMetrics>::worst;
    { fn pin<'a>(a0: (impl std::iter::IntoIterator<Item = &'a sim::report::guest_metrics::GuestMetrics>)) -> std::collections::BTreeSet<(&'a str, sim::report::guest_metrics::Field)> { <sim::report::guest_metrics::GuestMetrics>::fields(a0) } }
    { fn pin<'a>(a0: (impl std::iter::IntoIterator<Item = &'a sim::report::guest_metrics::GuestMetrics>)) -> std::collections::BTreeSet<(&'a str, sim::report::guest_metrics::Field)> { <sim::report::guest_metrics::GuestMetrics>::main_fields(a0) } }
    { fn pin(it: Box<sim::report::guest_metrics::GuestMetrics>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::report::guest_metrics::GuestMetrics>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__report__guests__summary() {
    let _: fn(&replay::verdict::guests::Series, &std::ops::RangeInclusive<models::time::Instant>) -> Option<String> = sim::report::guests::summary;
}
fn sim__report__invariants__families() {
    let _: fn(&[models::invariants::InvariantReport]) -> String = sim::report::invariants::families;
}
fn sim__report__invariants__permitted() {
    let _: fn(&[models::invariants::InvariantReport]) -> String = sim::report::invariants::permitted;
}
fn sim__report__invariants__table() {
    let _: fn(&[models::invariants::InvariantReport]) -> String = sim::report::invariants::table;
}
fn sim__report__json__JsonLines() {
    use sim::report::json::JsonLines as It;
    { fn pin<W: std::io::Write>(a0: W) -> sim::report::json::JsonLines<W> { let _: fn(W) -> sim::report::json::JsonLines<W> = <sim::report::json::JsonLines<W>>::new; <sim::report::json::JsonLines<W>>::new(a0) } }
    { fn pin<W: std::io::Write>(a0: &mut sim::report::json::JsonLines<W>, a1: &scenarios::Scenario, a2: &scenarios::deployment::Deployment, a3: scenarios::Seeds, a4: &scenarios::schedule::Schedule, a5: &[String]) { let _: fn(&mut sim::report::json::JsonLines<W>, &scenarios::Scenario, &scenarios::deployment::Deployment, scenarios::Seeds, &scenarios::schedule::Schedule, &[String]) = <sim::report::json::JsonLines<W>>::run; <sim::report::json::JsonLines<W>>::run(a0, a1, a2, a3, a4, a5) } }
    { fn pin<W: std::io::Write>(a0: &mut sim::report::json::JsonLines<W>, a1: &str, a2: &replay::timeline::figures::Summary, a3: &replay::verdict::checker::CheckResults) { let _: fn(&mut sim::report::json::JsonLines<W>, &str, &replay::timeline::figures::Summary, &replay::verdict::checker::CheckResults) = <sim::report::json::JsonLines<W>>::cluster; <sim::report::json::JsonLines<W>>::cluster(a0, a1, a2, a3) } }
    { fn pin<W: std::io::Write>(a0: &mut sim::report::json::JsonLines<W>, a1: &replay::verdict::mirrors::MirrorVerdict) { let _: fn(&mut sim::report::json::JsonLines<W>, &replay::verdict::mirrors::MirrorVerdict) = <sim::report::json::JsonLines<W>>::mirror; <sim::report::json::JsonLines<W>>::mirror(a0, a1) } }
    { fn pin<W: std::io::Write>(a0: &mut sim::report::json::JsonLines<W>, a1: &sim::run::Finished, a2: &replay::timeline::figures::Summary, a3: Option<&str>, a4: u8) { let _: fn(&mut sim::report::json::JsonLines<W>, &sim::run::Finished, &replay::timeline::figures::Summary, Option<&str>, u8) = <sim::report::json::JsonLines<W>>::end; <sim::report::json::JsonLines<W>>::end(a0, a1, a2, a3, a4) } }
    { fn pin<W: std::io::Write>(a0: &mut sim::report::json::JsonLines<W>, a1: &sim::run::Finished, a2: &str, a3: u8) { let _: fn(&mut sim::report::json::JsonLines<W>, &sim::run::Finished, &str, u8) = <sim::report::json::JsonLines<W>>::not_reproducible; <sim::report::json::JsonLines<W>>::not_reproducible(a0, a1, a2, a3) } }
    { fn pin<W: std::io::Write>(a0: sim::report::json::JsonLines<W>) -> std::io::Result<()> { let _: fn(sim::report::json::JsonLines<W>) -> std::io::Result<()> = <sim::report::json::JsonLines<W>>::finish; <sim::report::json::JsonLines<W>>::finish(a0) } }
    { fn pin<W: std::io::Write>(a0: &mut sim::report::json::JsonLines<W>, a1: &sim::run::Finished, a2: &sim::report::outcome::Report, a3: Option<&str>, a4: u8) { let _: fn(&mut sim::report::json::JsonLines<W>, &sim::run::Finished, &sim::report::outcome::Report, Option<&str>, u8) = <sim::report::json::JsonLines<W>>::report; <sim::report::json::JsonLines<W>>::report(a0, a1, a2, a3, a4) } }
    { fn pin<W: std::io::Write>(it: Box<sim::report::json::JsonLines<W>>) -> Box<impl ?Sized + sim::kernel::Observer> { it } }
    { fn pin<W>(it: Box<sim::report::json::JsonLines<W>>) -> Box<impl ?Sized + Send> where W: Send { it } }
    { fn pin<W>(it: Box<sim::report::json::JsonLines<W>>) -> Box<impl ?Sized + Sync> where W: Sync { it } }
    { fn pin<W>(it: Box<sim::report::json::JsonLines<W>>) -> Box<impl ?Sized + Unpin> where W: Unpin { it } }
}
fn sim__report__json__session_verdict() {
    let _: fn(&sim::run::Finished, &sim::report::answer::Answer) -> serde_json::Value = sim::report::json::session_verdict;
}
fn sim__report__limits__FAIL_ON_DEGRADED() {
    has_type!(sim::report::limits::FAIL_ON_DEGRADED, &'static str);
}
fn sim__report__limits__Limits() {
    use sim::report::limits::Limits as It;
    fields!(It { fail_on_degraded: bool, max_outage: Option<models::time::Span>, max_lost: Option<u64>, min_availability_ppm: Option<u64> });
    all_fields!("sim::report::limits::Limits", It { fail_on_degraded: _, max_outage: _, max_lost: _, min_availability_ppm: _ }, It { ..any() });
    let _: fn(&sim::report::limits::Limits) -> bool = <sim::report::limits::Limits>::is_any;
    let _: fn(&sim::report::limits::Limits, &sim::report::answer::Metrics) -> Vec<(&'static str, String)> = <sim::report::limits::Limits>::exceeded;
    let _: fn(&sim::report::limits::Limits, &sim::report::answer::Metrics) -> Option<(&'static str, String)> = <sim::report::limits::Limits>::first_failure;
    { fn pin(it: Box<faultline_report::report::gates::Gates>) -> Box<impl ?Sized + std::convert::From<sim::report::limits::Limits>> { it } }
    { fn pin(it: Box<sim::report::limits::Limits>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::report::limits::Limits>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__report__mirrors__json() {
    let _: fn(&replay::verdict::mirrors::MirrorVerdict) -> serde_json::Value = sim::report::mirrors::json;
}
fn sim__report__mirrors__text() {
    let _: fn(&[replay::verdict::mirrors::MirrorVerdict], models::time::Instant) -> String = sim::report::mirrors::text;
}
fn sim__report__numbers__figures() {
    let _: fn(&str, &replay::timeline::figures::Summary, &replay::verdict::checker::CheckResults) -> String = sim::report::numbers::figures;
}
fn sim__report__numbers__percent() {
    let _: fn(u64) -> String = sim::report::numbers::percent;
}
fn sim__report__outcome__Report() {
    use sim::report::outcome::Report as It;
    fields!(It { answer: sim::report::answer::Answer, timeline: Vec<replay::timeline::builder::Line> });
    all_fields!("sim::report::outcome::Report", It { answer: _, timeline: _ }, It { ..any() });
    let _: fn(&sim::report::outcome::Report, &sim::run::Finished, bool) -> String = <sim::report::outcome::Report>::details;
    { fn pin(it: Box<sim::report::outcome::Report>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__report__outcome__Reporter() {
    use sim::report::outcome::Reporter as It;
    let _: fn(sim::report::outcome::Reporter, &sim::run::Finished) -> sim::report::outcome::Report = <sim::report::outcome::Reporter>::finish;
    let _: fn(&scenarios::Scenario) -> sim::report::outcome::Reporter = <sim::report::outcome::Reporter>::new;
    let _: fn(sim::report::outcome::Reporter, &scenarios::schedule::Schedule) -> sim::report::outcome::Reporter = <sim::report::outcome::Reporter>::with_schedule;
    { fn pin(it: Box<sim::report::outcome::Reporter>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + sim::kernel::Observer + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__report__parts__Parts() {
    use sim::report::parts::Parts as It;
    let _: fn(&sim::plan::Plan, &sim::run::Finished, &sim::report::answer::Answer, &[String]) -> sim::report::parts::Parts = <sim::report::parts::Parts>::of;
    let _: fn(&sim::plan::Plan, &sim::run::Finished, &[String], &[String]) -> sim::report::parts::Parts = <sim::report::parts::Parts>::new;
    let _: fn(&sim::report::parts::Parts) -> String = <sim::report::parts::Parts>::text;
    let _: fn(&sim::report::parts::Parts) -> serde_json::Value = <sim::report::parts::Parts>::json;
    { fn pin(it: Box<sim::report::parts::Parts>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__report__plain__plain() {
    { fn pin(a0: &(impl std::fmt::Debug)) -> String { sim::report::plain::plain(a0) } }
}
fn sim__report__plain__spaced() {
    let _: fn(&str, char) -> String = sim::report::plain::spaced;
}
fn sim__report__steps__table() {
    let _: fn(&[replay::impact::StepResult], models::time::Instant) -> String = sim::report::steps::table;
}
fn sim__report__text__expectations() {
    let _: fn(&replay::verdict::checker::CheckResults) -> String = sim::report::text::expectations;
}
fn sim__report__text__fault() {
    let _: fn(&scenarios::schedule::Timed, &scenarios::Scenario) -> String = sim::report::text::fault;
}
fn sim__report__text__figures() {
    let _: fn(&replay::timeline::figures::Summary, &replay::verdict::checker::CheckResults) -> String = sim::report::text::figures;
}
fn sim__report__text__header() {
    let _: fn(&scenarios::Scenario, scenarios::Seeds, &scenarios::schedule::Schedule) -> String = sim::report::text::header;
}
fn sim__report__text__members() {
    let _: fn(&scenarios::cluster::Cluster) -> String = sim::report::text::members;
}
fn sim__report__text__moment() {
    let _: fn(models::time::Instant, models::time::Instant) -> String = sim::report::text::moment;
}
fn sim__report__text__next() {
    let _: fn(&sim::run::Finished, &str, &str, Option<&str>) -> String = sim::report::text::next;
}
fn sim__report__text__next_step() {
    let _: fn(&str, &str) -> String = sim::report::text::next_step;
}
fn sim__report__text__processes() {
    let _: fn(&scenarios::Scenario) -> String = sim::report::text::processes;
}
fn sim__report__text__timeline() {
    let _: fn(&[replay::timeline::builder::Line], models::time::Instant) -> String = sim::report::text::timeline;
}
fn sim__report__text__verdict() {
    let _: fn(&sim::run::Finished, &str, scenarios::Seeds, Option<&str>) -> String = sim::report::text::verdict;
}
fn sim__report__transactions__TransactionMetrics() {
    use sim::report::transactions::TransactionMetrics as It;
    fields!(It { counts: replay::impact::TransactionCounts, fatal_errors: u64, lso_stall_ns: models::time::Span, blocked_ns: models::time::Span });
    all_fields!("sim::report::transactions::TransactionMetrics", It { counts: _, fatal_errors: _, lso_stall_ns: _, blocked_ns: _ }, It { ..any() });
    let _: fn(&replay::impact::TransactionImpact) -> Option<sim::report::transactions::TransactionMetrics> = <sim::report::transactions::TransactionMetrics>::of;
    { fn pin(it: Box<sim::report::transactions::TransactionMetrics>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<sim::report::transactions::TransactionMetrics>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn sim__report__transactions__trace() {
    { fn pin(a0: &replay::impact::TransactionTrace, a1: (impl std::iter::IntoIterator<Item = (models::time::Instant, String)>), a2: models::time::Instant) -> String { sim::report::transactions::trace(a0, a1, a2) } }
}
fn sim__report__verdict__causes() {
    let _: fn(&sim::report::answer::Answer, bool) -> String = sim::report::verdict::causes;
}
fn sim__report__verdict__headline() {
    let _: fn(&sim::report::answer::Answer) -> String = sim::report::verdict::headline;
}
fn sim__report__verdict__rows() {
    { fn pin(a0: &mut String, a1: &str, a2: (impl std::iter::IntoIterator<Item = String>)) { sim::report::verdict::rows(a0, a1, a2) } }
}
fn sim__report__verdict__text() {
    let _: fn(&sim::report::answer::Answer, &replay::verdict::checker::CheckResults, bool) -> String = sim::report::verdict::text;
}
fn sim__report__verdict__verdict() {
    let _: fn(&sim::run::Finished, &[String]) -> String = sim::report::verdict::verdict;
}
fn sim__report__violations__fix() {
    let _: fn(models::defect::Defect) -> String = sim::report::violations::fix;
}
fn sim__report__violations__known_defect() {
    let _: fn(&str, models::time::Instant, models::defect::Defects) -> Option<replay::impact::Cause> = sim::report::violations::known_defect;
}
fn sim__report__violations__suspects() {
    let _: fn(&str, models::defect::Defects) -> Vec<models::defect::Defect> = sim::report::violations::suspects;
}
fn sim__report__violations__violated() {
    let _: fn(&str, models::time::Instant, models::time::Instant, &str) -> String = sim::report::violations::violated;
}
fn sim__run__Finished() {
    use sim::run::Finished as It;
    fields!(It { outcome: replay::record::Outcome, recorded: replay::record::Outcome, judgement: replay::verdict::checker::CheckResults, clusters: Vec<(String, replay::verdict::checker::CheckResults)>, mirrors: Vec<replay::verdict::mirrors::MirrorVerdict>, start: models::time::Instant, quiet_since: models::time::Instant, delivered: u64 });
    all_fields!("sim::run::Finished", It { outcome: _, recorded: _, judgement: _, clusters: _, mirrors: _, start: _, quiet_since: _, delivered: _ }, It { ..any() });
    { fn pin(it: Box<sim::run::Finished>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__run__Phase() {
    use sim::run::Phase as It;
    fields!(It::LastRead { deadline: models::time::Instant });
    fields!(It::Over { early: bool });
    all_variants!("sim::run::Phase", It::StartUp, It::Faults, It::Quiet, It::LastRead { deadline: _ }, It::Over { early: _ });
    { fn pin(it: Box<sim::run::Phase>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__run__Run() {
    use sim::run::Run as It;
    { fn pin(a0: (impl std::convert::Into<std::sync::Arc<scenarios::Scenario>>), a1: (impl std::convert::Into<scenarios::Seeds>), a2: &scenarios::schedule::Schedule) -> sim::run::Run { <sim::run::Run>::new(a0, a1, a2) } }
    { fn pin(a0: (impl std::convert::Into<std::sync::Arc<scenarios::Scenario>>), a1: u64) -> sim::run::Run { <sim::run::Run>::start_up(a0, a1) } }
    let _: fn(&sim::run::Run, u64, &scenarios::schedule::Schedule) -> sim::run::Run = <sim::run::Run>::fork;
    let _: fn(&sim::run::Run, &scenarios::swarm::Case) -> sim::run::Run = <sim::run::Run>::fork_for;
    let _: fn(&sim::run::Run, u64) -> sim::run::Run = <sim::run::Run>::branch;
    let _: fn(sim::run::Run) -> sim::run::Run = <sim::run::Run>::beyond_violations;
    let _: fn(sim::run::Run) -> sim::run::Run = <sim::run::Run>::without_invariants;
    let _: fn(&sim::run::Run, &scenarios::schedule::Schedule) -> sim::run::Run = <sim::run::Run>::with_schedule;
    let _: for<'this> fn(&'this sim::run::Run) -> &'this std::sync::Arc<scenarios::Scenario> = <sim::run::Run>::scenario;
    let _: for<'this> fn(&'this sim::run::Run) -> &'this std::sync::Arc<scenarios::deployment::Deployment> = <sim::run::Run>::deployment;
    let _: fn(&sim::run::Run) -> models::time::Instant = <sim::run::Run>::now;
    let _: fn(&sim::run::Run) -> models::time::Instant = <sim::run::Run>::start;
    let _: fn(&sim::run::Run) -> models::time::Instant = <sim::run::Run>::faults_end;
    let _: fn(&sim::run::Run) -> u64 = <sim::run::Run>::weight;
    let _: fn(&sim::run::Run) -> sim::run::Phase = <sim::run::Run>::phase;
    let _: fn(&sim::run::Run) -> bool = <sim::run::Run>::is_over;
    let _: fn(&sim::run::Run) -> bool = <sim::run::Run>::is_broken;
    let _: for<'this> fn(&'this sim::run::Run) -> &'this sim::kernel::Simulation<models::node::Node> = <sim::run::Run>::simulation;
    let _: for<'this> fn(&'this mut sim::run::Run) -> &'this mut sim::kernel::Simulation<models::node::Node> = <sim::run::Run>::simulation_mut;
    let _: fn(&sim::run::Run) -> replay::record::Checkpoint = <sim::run::Run>::checkpoint;
    let _: fn(sim::run::Run, &mut (dyn sim::kernel::Observer), &mut (dyn std::ops::FnMut(replay::record::Checkpoint) -> std::ops::ControlFlow<()>)) -> sim::run::Finished = <sim::run::Run>::finish;
    let _: fn(&mut sim::run::Run, models::time::Instant, &mut (dyn sim::kernel::Observer), &mut (dyn std::ops::FnMut(replay::record::Checkpoint) -> std::ops::ControlFlow<()>)) = <sim::run::Run>::advance_to;
    let _: fn(&mut sim::run::Run, models::time::Instant, &mut (dyn sim::kernel::Observer), &mut (dyn std::ops::FnMut(replay::record::Checkpoint) -> std::ops::ControlFlow<()>)) -> bool = <sim::run::Run>::step_until;
    { fn pin(it: Box<sim::run::Run>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__run__Simulator() {
    use sim::run::Simulator as It;
    all_fields!("sim::run::Simulator", It, It { ..any() });
    { fn pin(it: Box<sim::run::Simulator>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + replay::subject::Subject<Error = std::convert::Infallible> + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__run__live__LiveRun() {
    use sim::run::live::LiveRun as It;
    let _: fn(&scenarios::Scenario, u64, scenarios::schedule::Schedule, &mut (dyn sim::kernel::Observer)) -> sim::run::live::LiveRun = <sim::run::live::LiveRun>::new;
    let _: for<'this> fn(&'this sim::run::live::LiveRun) -> &'this sim::run::Run = <sim::run::live::LiveRun>::run;
    let _: for<'this> fn(&'this sim::run::live::LiveRun) -> &'this scenarios::schedule::Schedule = <sim::run::live::LiveRun>::schedule;
    let _: for<'this> fn(&'this sim::run::live::LiveRun) -> &'this models::application::Applications = <sim::run::live::LiveRun>::applications;
    let _: fn(&mut sim::run::live::LiveRun, models::time::Instant, &mut (dyn sim::kernel::Observer)) = <sim::run::live::LiveRun>::advance_to;
    let _: fn(&sim::run::live::LiveRun) -> models::time::Instant = <sim::run::live::LiveRun>::next_event_at;
    let _: fn(&mut sim::run::live::LiveRun, models::time::Instant, &mut (dyn sim::kernel::Observer)) = <sim::run::live::LiveRun>::set_clocks;
    let _: fn(&mut sim::run::live::LiveRun, models::application::Client, &mut (dyn sim::kernel::Observer)) -> u16 = <sim::run::live::LiveRun>::add_client;
    let _: fn(&mut sim::run::live::LiveRun, u16, models::application::ClientInput, &mut (dyn sim::kernel::Observer)) = <sim::run::live::LiveRun>::submit;
    let _: fn(&mut sim::run::live::LiveRun) -> Vec<models::application::ClientOutput> = <sim::run::live::LiveRun>::take_output;
    let _: fn(&sim::run::live::LiveRun, models::id::HostId, models::id::BrokerId) -> sim::run::live::Reachability = <sim::run::live::LiveRun>::reachability;
    let _: fn(&mut sim::run::live::LiveRun, scenarios::schedule::Timed, &mut (dyn sim::kernel::Observer)) -> models::id::FaultId = <sim::run::live::LiveRun>::add_fault;
    { fn pin<'this>(a0: &'this sim::run::live::LiveRun) -> (impl std::iter::Iterator<Item = &'this scenarios::schedule::Timed>) { <sim::run::live::LiveRun>::active_faults(a0) } }
    let _: fn(&mut sim::run::live::LiveRun, &mut (dyn sim::kernel::Observer)) -> Vec<models::id::FaultId> = <sim::run::live::LiveRun>::heal;
    let _: fn(&sim::run::live::LiveRun, Vec<String>, Vec<String>, Vec<models::application::Backlog>) -> sim::run::live::Recording = <sim::run::live::LiveRun>::recording;
    { fn pin(it: Box<sim::run::live::LiveRun>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__run__live__OPEN_ENDED() {
    has_type!(sim::run::live::OPEN_ENDED, models::time::Span);
}
fn sim__run__live__Reachability() {
    use sim::run::live::Reachability as It;
    all_variants!("sim::run::live::Reachability", It::Open, It::Refused, It::Silent);
    { fn pin(it: Box<sim::run::live::Reachability>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__run__live__Recording() {
    use sim::run::live::Recording as It;
    fields!(It { scenario: scenarios::Scenario, schedule: scenarios::schedule::Schedule, checkpoints: Vec<replay::record::Checkpoint> });
    all_fields!("sim::run::live::Recording", It { scenario: _, schedule: _, checkpoints: _ }, It { ..any() });
    { fn pin(it: Box<sim::run::live::Recording>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__travel__cause__ExplainedViolation() {
    use sim::travel::cause::ExplainedViolation as It;
    all_variants!("sim::travel::cause::ExplainedViolation", It::Law, It::Loss);
    { fn pin(it: Box<sim::travel::cause::ExplainedViolation>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__travel__cause__Link() {
    use sim::travel::cause::Link as It;
    fields!(It { at: models::time::Instant, since: models::time::Instant, process: models::id::ProcessId, from: Option<models::id::ProcessId>, what: String });
    all_fields!("sim::travel::cause::Link", It { at: _, since: _, process: _, from: _, what: _ }, It { ..any() });
    { fn pin(it: Box<sim::travel::cause::Link>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__travel__cause__of_violation() {
    let _: fn(sim::run::Run, sim::travel::cause::ExplainedViolation) -> Vec<sim::travel::cause::Link> = sim::travel::cause::of_violation;
}
fn sim__travel__doctor__Diagnosis() {
    use sim::travel::doctor::Diagnosis as It;
    { fn pin<M, T>(_: &sim::travel::doctor::Diagnosis::<M, T>) { fields!(It::Deterministic::<M, T> { compared: u64, fingerprint: u64 }); } }
    { fn pin<M, T>(_: &sim::travel::doctor::Diagnosis::<M, T>) { fields!(It::Parted::<M, T> { 0: Box<sim::travel::doctor::Difference<M, T>> }); } }
    { fn pin<M, T>(_: &sim::travel::doctor::Diagnosis::<M, T>) { fields!(It::Remembers::<M, T> { process: models::id::ProcessId, until: models::time::Instant }); } }
    { fn pin<M, T>(_: &sim::travel::doctor::Diagnosis::<M, T>) { all_variants!("sim::travel::doctor::Diagnosis", It::Deterministic::<M, T> { compared: _, fingerprint: _ }, It::Parted::<M, T>(_), It::Remembers::<M, T> { process: _, until: _ }); } }
    { fn pin<M, T>(it: Box<sim::travel::doctor::Diagnosis<M, T>>) -> Box<impl ?Sized + Unpin> { it } }
    { fn pin<M, T>(it: Box<sim::travel::doctor::Diagnosis<M, T>>) -> Box<impl ?Sized + Send> where M: Send, T: Send { it } }
    { fn pin<M, T>(it: Box<sim::travel::doctor::Diagnosis<M, T>>) -> Box<impl ?Sized + Sync> where M: Sync, T: Sync { it } }
    { fn pin<M, T>(it: Box<sim::travel::doctor::Diagnosis<M, T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where M: std::panic::RefUnwindSafe, T: std::panic::RefUnwindSafe { it } }
    { fn pin<M, T>(it: Box<sim::travel::doctor::Diagnosis<M, T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where M: std::panic::UnwindSafe, T: std::panic::UnwindSafe { it } }
    { fn pin<M: Clone, T: Clone>(it: Box<sim::travel::doctor::Diagnosis<M, T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(it: Box<sim::travel::doctor::Diagnosis<M, T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
}
fn sim__travel__doctor__Difference() {
    use sim::travel::doctor::Difference as It;
    { fn pin<M, T>(_: &sim::travel::doctor::Difference::<M, T>) { fields!(It::<M, T> { agreed: u64, first: Option<sim::kernel::trace::TraceEntry<M, T>>, second: Option<sim::kernel::trace::TraceEntry<M, T>>, handling: Option<sim::kernel::trace::TraceEntry<M, T>>, reordered: bool }); } }
    { fn pin<M, T>(_: &sim::travel::doctor::Difference::<M, T>) { all_fields!("sim::travel::doctor::Difference", It::<M, T> { agreed: _, first: _, second: _, handling: _, reordered: _ }, It::<M, T> { ..any() }); } }
    { fn pin<M, T>(a0: &sim::travel::doctor::Difference<M, T>) -> Option<models::id::ProcessId> { let _: fn(&sim::travel::doctor::Difference<M, T>) -> Option<models::id::ProcessId> = <sim::travel::doctor::Difference<M, T>>::process; <sim::travel::doctor::Difference<M, T>>::process(a0) } }
    { fn pin<M, T>(a0: &sim::travel::doctor::Difference<M, T>) -> Option<models::time::Instant> { let _: fn(&sim::travel::doctor::Difference<M, T>) -> Option<models::time::Instant> = <sim::travel::doctor::Difference<M, T>>::at; <sim::travel::doctor::Difference<M, T>>::at(a0) } }
    { fn pin<M, T>(a0: &sim::travel::doctor::Difference<M, T>) -> Vec<&'static str> { let _: fn(&sim::travel::doctor::Difference<M, T>) -> Vec<&'static str> = <sim::travel::doctor::Difference<M, T>>::suspects; <sim::travel::doctor::Difference<M, T>>::suspects(a0) } }
    { fn pin<M, T>(it: Box<sim::travel::doctor::Difference<M, T>>) -> Box<impl ?Sized + Send> where M: Send, T: Send { it } }
    { fn pin<M, T>(it: Box<sim::travel::doctor::Difference<M, T>>) -> Box<impl ?Sized + Sync> where M: Sync, T: Sync { it } }
    { fn pin<M, T>(it: Box<sim::travel::doctor::Difference<M, T>>) -> Box<impl ?Sized + Unpin> where M: Unpin, T: Unpin { it } }
    { fn pin<M, T>(it: Box<sim::travel::doctor::Difference<M, T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where M: std::panic::RefUnwindSafe, T: std::panic::RefUnwindSafe { it } }
    { fn pin<M, T>(it: Box<sim::travel::doctor::Difference<M, T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where M: std::panic::UnwindSafe, T: std::panic::UnwindSafe { it } }
    { fn pin<M: Clone, T: Clone>(it: Box<sim::travel::doctor::Difference<M, T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(it: Box<sim::travel::doctor::Difference<M, T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
}
fn sim__travel__doctor__Examinable() {
    { fn pin<T: sim::travel::doctor::Examinable>(it: T::Message) -> impl models::process::Payload + Send { it } }
    { fn pin<T: sim::travel::doctor::Examinable>(it: T::Timer) -> impl Copy + std::fmt::Debug + std::hash::Hash + Send { it } }
    { fn pin<Message, Timer>(_: &dyn sim::travel::doctor::Examinable<Message = Message, Timer = Timer>) {} }
    { struct It<Own, Message, Timer>(Own, Message, Timer);
      impl<Own, Message, Timer> sim::travel::doctor::Examinable for It<Own, Message, Timer> where Self: , Message: models::process::Payload + Send, Timer: Copy + std::fmt::Debug + std::hash::Hash + Send { type Message = Message; type Timer = Timer; fn watch(self: &mut Self) { any() } fn advance(self: &mut Self, until: models::time::Instant) -> Option<Vec<sim::kernel::trace::TraceEntry<Self::Message, Self::Timer>>> { any() } fn fingerprint(self: &Self) -> u64 { any() } fn states(self: &Self) -> Vec<u64> { any() } } }
    { fn pin(it: Box<sim::run::Run>) -> Box<impl ?Sized + sim::travel::doctor::Examinable<Message = models::world::Message, Timer = models::world::Timer>> { it } }
    { fn pin<P>(it: Box<sim::kernel::Simulation<P>>) -> Box<impl ?Sized + sim::travel::doctor::Examinable<Message = <P as models::process::Process>::Message, Timer = <P as models::process::Process>::Timer>> where P: models::process::Process, P::Message: Send, P::Timer: Send { it } }
}
fn sim__travel__doctor__check_run() {
    { fn pin(a0: &(impl std::ops::Fn() -> sim::run::Run + Sync), a1: models::time::Instant) -> (bool, String) { sim::travel::doctor::check_run(a0, a1) } }
}
fn sim__travel__doctor__compare_runs() {
    { fn pin<P: sim::travel::doctor::Examinable>(a0: &(impl std::ops::Fn() -> P + Sync), a1: &(impl std::ops::Fn() -> P + Sync), a2: models::time::Instant) -> sim::travel::doctor::Diagnosis<P::Message, P::Timer> { sim::travel::doctor::compare_runs::<P>(a0, a1, a2) } }
}
fn sim__travel__doctor__confirm() {
    { fn pin(a0: &(impl std::ops::Fn() -> sim::run::Run + Sync), a1: &replay::record::Outcome) -> Option<String> { sim::travel::doctor::confirm(a0, a1) } }
}
fn sim__travel__doctor__examine() {
    { fn pin<P: sim::travel::doctor::Examinable>(a0: (impl std::ops::Fn() -> P + Sync), a1: models::time::Instant) -> sim::travel::doctor::Diagnosis<P::Message, P::Timer> { sim::travel::doctor::examine::<P>(a0, a1) } }
}
fn sim__travel__doctor__passed_when_repeated() {
    let _: fn() -> String = sim::travel::doctor::passed_when_repeated;
}
fn sim__travel__doctor__sides() {
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(a0: &sim::travel::doctor::Difference<M, T>, a1: models::time::Instant, a2: &(impl std::ops::Fn(models::id::ProcessId) -> String)) -> String { sim::travel::doctor::sides::<M, T>(a0, a1, a2) } }
}
fn sim__travel__doctor__sides_with() {
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(a0: &sim::travel::doctor::Difference<M, T>, a1: models::time::Instant, a2: &(impl sim::travel::words::Names)) -> String { sim::travel::doctor::sides_with::<M, T>(a0, a1, a2) } }
}
fn sim__travel__doctor__text() {
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(a0: &sim::travel::doctor::Difference<M, T>, a1: models::time::Instant, a2: (impl std::ops::Fn(models::id::ProcessId) -> String)) -> String { sim::travel::doctor::text::<M, T>(a0, a1, a2) } }
}
fn sim__travel__odds__Effort() {
    use sim::travel::odds::Effort as It;
    fields!(It { futures: u64, moments: u64, refinements: u32 });
    all_fields!("sim::travel::odds::Effort", It { futures: _, moments: _, refinements: _ }, It { ..any() });
    { fn pin(it: Box<sim::travel::odds::Effort>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__travel__odds__Fate() {
    use sim::travel::odds::Fate as It;
    all_variants!("sim::travel::odds::Fate", It::Broke, It::BrokeAnother, It::Held);
    { fn pin(it: Box<sim::travel::odds::Fate>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__travel__odds__Jump() {
    use sim::travel::odds::Jump as It;
    fields!(It { from: sim::travel::odds::Point, to: sim::travel::odds::Point, is_significant: bool, story: Vec<replay::timeline::builder::Line> });
    all_fields!("sim::travel::odds::Jump", It { from: _, to: _, is_significant: _, story: _ }, It { ..any() });
    { fn pin(it: Box<sim::travel::odds::Jump>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__travel__odds__Map() {
    { fn pin<'a>(_: &sim::travel::odds::Map::<'a>) { has_type!(*any::<&sim::travel::odds::Map::<'a>>(), &'a (dyn std::ops::Fn(u64, &(dyn std::ops::Fn(u64) -> sim::travel::odds::Fate + Sync)) -> Vec<sim::travel::odds::Fate>)); } }
}
fn sim__travel__odds__Odds() {
    use sim::travel::odds::Odds as It;
    fields!(It { law: String, broken_at: models::time::Instant, start: models::time::Instant, points: Vec<sim::travel::odds::Point>, jump: Option<sim::travel::odds::Jump> });
    all_fields!("sim::travel::odds::Odds", It { law: _, broken_at: _, start: _, points: _, jump: _ }, It { ..any() });
    { fn pin(it: Box<sim::travel::odds::Odds>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__travel__odds__Point() {
    use sim::travel::odds::Point as It;
    fields!(It { at: models::time::Instant, futures: u64, broke: u64, broke_another: u64 });
    all_fields!("sim::travel::odds::Point", It { at: _, futures: _, broke: _, broke_another: _ }, It { ..any() });
    let _: fn(&sim::travel::odds::Point) -> f64 = <sim::travel::odds::Point>::share;
    let _: fn(&sim::travel::odds::Point) -> (f64, f64) = <sim::travel::odds::Point>::interval;
    let _: fn(&sim::travel::odds::Point, &sim::travel::odds::Point) -> bool = <sim::travel::odds::Point>::is_below;
    { fn pin(it: Box<sim::travel::odds::Point>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__travel__odds__ask() {
    let _: fn(&replay::record::Record, sim::travel::odds::Effort, sim::travel::odds::Map<'_>) -> Option<sim::travel::odds::Odds> = sim::travel::odds::ask;
}
fn sim__travel__post__InFlight() {
    use sim::travel::post::InFlight as It;
    { fn pin<T>(a0: &mut sim::travel::post::InFlight<T>, a1: models::id::ProcessId, a2: models::id::ProcessId, a3: &(impl models::process::Payload), a4: T) { <sim::travel::post::InFlight<T>>::send(a0, a1, a2, a3, a4) } }
    { fn pin<T>(a0: &mut sim::travel::post::InFlight<T>, a1: models::id::ProcessId, a2: models::id::ProcessId, a3: &(impl models::process::Payload)) -> Option<T> { <sim::travel::post::InFlight<T>>::arrive(a0, a1, a2, a3) } }
    { fn pin<T>(a0: &mut sim::travel::post::InFlight<T>) { let _: fn(&mut sim::travel::post::InFlight<T>) = <sim::travel::post::InFlight<T>>::clear; <sim::travel::post::InFlight<T>>::clear(a0) } }
    { fn pin<T: std::fmt::Debug>(it: Box<sim::travel::post::InFlight<T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<T>(it: Box<sim::travel::post::InFlight<T>>) -> Box<impl ?Sized + Unpin + std::default::Default> { it } }
    { fn pin<T>(it: Box<sim::travel::post::InFlight<T>>) -> Box<impl ?Sized + Send> where T: Send { it } }
    { fn pin<T>(it: Box<sim::travel::post::InFlight<T>>) -> Box<impl ?Sized + Sync> where T: Sync { it } }
    { fn pin<T>(it: Box<sim::travel::post::InFlight<T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe + std::panic::UnwindSafe> where T: std::panic::RefUnwindSafe { it } }
}
fn sim__travel__tape__Head() {
    use sim::travel::tape::Head as It;
    fields!(It { run: sim::run::Run, board: sim::report::board::Board, steps: u64 });
    all_fields!("sim::travel::tape::Head", It { run: _, board: _, steps: _ }, It { ..any() });
    let _: fn(sim::run::Run) -> sim::travel::tape::Head = <sim::travel::tape::Head>::new;
    { fn pin(a0: &mut sim::travel::tape::Head, a1: models::time::Instant, a2: &mut (impl std::ops::FnMut(&models::observation::Observed)), a3: &mut (dyn std::ops::FnMut(replay::record::Checkpoint))) { <sim::travel::tape::Head>::advance_to(a0, a1, a2, a3) } }
    { fn pin(it: Box<sim::travel::tape::Head>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__travel__tape__NodeNoted() {
    has_type!(*any::<&sim::travel::tape::NodeNoted>(), sim::kernel::trace::TraceEntry<<models::node::Node as models::process::Process>::Message, <models::node::Node as models::process::Process>::Timer>);
}
fn sim__travel__tape__SNAPSHOTS() {
    has_type!(sim::travel::tape::SNAPSHOTS, usize);
}
fn sim__travel__tape__Tape() {
    use sim::travel::tape::Tape as It;
    let _: fn(sim::run::Run, usize, &mut (dyn std::ops::FnMut(replay::record::Checkpoint))) -> sim::travel::tape::Tape = <sim::travel::tape::Tape>::record;
    let _: fn(&sim::run::Run) -> usize = <sim::travel::tape::Tape>::room;
    let _: for<'this> fn(&'this sim::travel::tape::Tape) -> &'this sim::travel::tape::Head = <sim::travel::tape::Tape>::head;
    let _: fn(&sim::travel::tape::Tape) -> models::time::Instant = <sim::travel::tape::Tape>::end;
    let _: fn(&sim::travel::tape::Tape) -> u64 = <sim::travel::tape::Tape>::steps;
    let _: fn(&sim::travel::tape::Tape) -> (usize, u64) = <sim::travel::tape::Tape>::density;
    let _: fn(&mut sim::travel::tape::Tape, models::time::Instant) = <sim::travel::tape::Tape>::wind_to;
    let _: fn(&mut sim::travel::tape::Tape, u64) = <sim::travel::tape::Tape>::wind_to_step;
    { fn pin(a0: &mut sim::travel::tape::Tape, a1: (impl std::ops::Fn(&sim::travel::tape::NodeNoted) -> bool)) -> Option<Vec<sim::travel::tape::NodeNoted>> { <sim::travel::tape::Tape>::forward(a0, a1) } }
    { fn pin(a0: &mut sim::travel::tape::Tape, a1: (impl std::ops::Fn(&sim::travel::tape::NodeNoted) -> bool)) -> Option<Vec<sim::travel::tape::NodeNoted>> { <sim::travel::tape::Tape>::back(a0, a1) } }
    { fn pin(a0: &sim::travel::tape::Tape, a1: usize, a2: (impl std::ops::Fn(&sim::travel::tape::NodeNoted) -> bool)) -> Vec<sim::travel::tape::NodeNoted> { <sim::travel::tape::Tape>::ahead(a0, a1, a2) } }
    { fn pin(it: Box<sim::travel::tape::Tape>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn sim__travel__words__Names() {
    { fn pin(_: &dyn sim::travel::words::Names) {} }
    { struct It<Own>(Own);
      impl<Own> sim::travel::words::Names for It<Own> where Self:  { fn process(self: &Self, process: models::id::ProcessId) -> String { any() } fn peer(self: &Self, process: models::id::ProcessId, conn: models::id::ConnId) -> Option<models::id::ProcessId> { any() } } }
    { struct It<Own>(Own);
      impl<Own> sim::travel::words::Names for It<Own> where Self:  { fn process(self: &Self, process: models::id::ProcessId) -> String { any() } fn peer(self: &Self, process: models::id::ProcessId, conn: models::id::ConnId) -> Option<models::id::ProcessId> { any() } fn topics(self: &Self, _process: models::id::ProcessId) -> replay::timeline::topics::TopicNames { any() } } }
    { fn pin(it: Box<sim::run::Run>) -> Box<impl ?Sized + sim::travel::words::Names> { it } }
}
fn sim__travel__words__message() {
    { fn pin(a0: &(impl std::fmt::Debug)) -> String { sim::travel::words::message(a0) } }
}
fn sim__travel__words__noted() {
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(a0: &sim::kernel::trace::TraceEntry<M, T>, a1: &(impl sim::travel::words::Names)) -> String { sim::travel::words::noted::<M, T>(a0, a1) } }
}
fn sim__travel__words__observation() {
    let _: fn(&models::observation::Observation) -> String = sim::travel::words::observation;
}
fn sim__travel__words__trigger() {
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(a0: &models::process::Input<M, T>) -> String { let _: fn(&models::process::Input<M, T>) -> String = sim::travel::words::trigger::<M, T>; sim::travel::words::trigger::<M, T>(a0) } }
}
