// @generated from 5401bd1a by tests/public_api/generator/pin.py. Do not edit.

use crate::any;
fn faultline_analysis__impact__consumption__MirrorProgress() {
    use faultline_analysis::impact::consumption::MirrorProgress as It;
    fields!(It { workers: Vec<models::id::ProcessId>, has_started: bool, stalls: Vec<replay::impact::ReadStall>, late: Vec<(models::time::Instant, models::time::Instant)>, pauses: Vec<(models::time::Instant, models::time::Instant)>, unmirrored: u64, groups: std::collections::BTreeMap<models::id::Group, faultline_analysis::impact::consumption::TranslatedGroup> });
    all_fields!("faultline_analysis::impact::consumption::MirrorProgress", It { workers: _, has_started: _, stalls: _, late: _, pauses: _, unmirrored: _, groups: _ }, It { ..any() });
    { fn pin(it: Box<faultline_analysis::impact::consumption::MirrorProgress>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_analysis__impact__consumption__TranslatedGroup() {
    use faultline_analysis::impact::consumption::TranslatedGroup as It;
    fields!(It { without_sync: models::time::Span, largest_lag: u64 });
    all_fields!("faultline_analysis::impact::consumption::TranslatedGroup", It { without_sync: _, largest_lag: _ }, It { ..any() });
    { fn pin(it: Box<faultline_analysis::impact::consumption::TranslatedGroup>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_analysis__impact__served__Finding() {
    use faultline_analysis::impact::served::Finding as It;
    fields!(It { kind: faultline_analysis::impact::served::FindingKind, degrades: bool, clients: Vec<String>, group: Option<models::id::Group>, records: Option<u64>, text: String, cause: replay::impact::Cause });
    all_fields!("faultline_analysis::impact::served::Finding", It { kind: _, degrades: _, clients: _, group: _, records: _, text: _, cause: _ }, It { ..any() });
    { fn pin(it: Box<faultline_analysis::impact::served::Finding>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_analysis__impact__served__FindingKind() {
    use faultline_analysis::impact::served::FindingKind as It;
    all_variants!("faultline_analysis::impact::served::FindingKind", It::ClientDown, It::SilentProducer, It::StoppedConsumer, It::StalledConsumer, It::ExpiredRecords, It::SkippedStart, It::NoCommits, It::SingleBootstrap, It::Duplicates, It::InterruptedWrites);
    { const fn pin(a0: faultline_analysis::impact::served::FindingKind) -> &'static str { let _: fn(faultline_analysis::impact::served::FindingKind) -> &'static str = <faultline_analysis::impact::served::FindingKind>::word; <faultline_analysis::impact::served::FindingKind>::word(a0) } }
    { fn pin(it: Box<faultline_analysis::impact::served::FindingKind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_analysis__impact__served__GroupLag() {
    use faultline_analysis::impact::served::GroupLag as It;
    fields!(It { cluster: models::id::ClusterId, group: models::id::Group, records: u64, idle: models::time::Span });
    all_fields!("faultline_analysis::impact::served::GroupLag", It { cluster: _, group: _, records: _, idle: _ }, It { ..any() });
    { fn pin(it: Box<faultline_analysis::impact::served::GroupLag>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_analysis__impact__served__Review() {
    use faultline_analysis::impact::served::Review as It;
    fields!(It { findings: Vec<faultline_analysis::impact::served::Finding>, lags: Vec<faultline_analysis::impact::served::GroupLag> });
    all_fields!("faultline_analysis::impact::served::Review", It { findings: _, lags: _ }, It { ..any() });
    let _: fn(&replay::impact::Recorder) -> faultline_analysis::impact::served::Review = <faultline_analysis::impact::served::Review>::of;
    { fn pin(it: Box<faultline_analysis::impact::served::Review>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_audit__Error() {
    use faultline_audit::Error as It;
    fields!(It::Input { 0: String });
    all_variants!("faultline_audit::Error", It::Input(_), It::Interrupted);
    { fn pin(it: Box<faultline_audit::Error>) -> Box<impl ?Sized + Send + Sync + Unpin + std::convert::From<sim::audit::Interrupted> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_campaigns__fuzz__scored__ScoredCase() {
    use faultline_campaigns::fuzz::scored::ScoredCase as It;
    fields!(It { result: sim::fuzz::case::CaseResult, more: faultline_report::report::scorecard::MoreMetrics, triage: Option<faultline_campaigns::fuzz::triage::Triage>, allowed: Option<sim::fuzz::case::Failure> });
    all_fields!("faultline_campaigns::fuzz::scored::ScoredCase", It { result: _, more: _, triage: _, allowed: _ }, It { ..any() });
    let _: fn(&faultline_campaigns::fuzz::scored::ScoredCase, &faultline_report::report::gates::Gates) -> bool = <faultline_campaigns::fuzz::scored::ScoredCase>::decides;
    let _: fn(&mut faultline_campaigns::fuzz::scored::ScoredCase, &faultline_report::report::gates::Gates) = <faultline_campaigns::fuzz::scored::ScoredCase>::enforce;
    let _: fn(&faultline_campaigns::fuzz::scored::ScoredCase, &faultline_report::report::gates::Gates) -> bool = <faultline_campaigns::fuzz::scored::ScoredCase>::lacks_triage;
    let _: for<'this> fn(&'this faultline_campaigns::fuzz::scored::ScoredCase) -> Option<&'this sim::fuzz::case::Failure> = <faultline_campaigns::fuzz::scored::ScoredCase>::finding;
    let _: for<'this> fn(&'this faultline_campaigns::fuzz::scored::ScoredCase) -> Option<&'this sim::report::answer::NamedCause> = <faultline_campaigns::fuzz::scored::ScoredCase>::cause;
    let _: for<'this> fn(&'this faultline_campaigns::fuzz::scored::ScoredCase) -> &'this [faultline_report::rerun::allowance::KnownBug] = <faultline_campaigns::fuzz::scored::ScoredCase>::known_bugs;
    let _: for<'this> fn(&'this faultline_campaigns::fuzz::scored::ScoredCase) -> Option<&'this str> = <faultline_campaigns::fuzz::scored::ScoredCase>::refusal;
    let _: fn(&faultline_campaigns::fuzz::scored::ScoredCase) -> Option<String> = <faultline_campaigns::fuzz::scored::ScoredCase>::allowed_headline;
    let _: fn(&faultline_campaigns::fuzz::scored::ScoredCase, &str) -> String = <faultline_campaigns::fuzz::scored::ScoredCase>::marked;
    { fn pin(it: Box<faultline_campaigns::fuzz::scored::ScoredCase>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::convert::From<sim::fuzz::case::CaseResult> + std::convert::TryFrom<serde_json::Value, Error = serde_json::Error> + std::fmt::Debug + std::ops::Deref<Target = sim::fuzz::case::CaseResult> + std::ops::DerefMut + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<serde_json::Value>) -> Box<impl ?Sized + std::convert::From<faultline_campaigns::fuzz::scored::ScoredCase>> { it } }
    { fn pin<'de>(it: Box<faultline_campaigns::fuzz::scored::ScoredCase>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_campaigns__fuzz__scored__ScoredEvent() {
    use faultline_campaigns::fuzz::scored::ScoredEvent as It;
    fields!(It::Finished { 0: Box<faultline_campaigns::fuzz::scored::ScoredCase>, 1: Option<Box<replay::record::Record>> });
    all_variants!("faultline_campaigns::fuzz::scored::ScoredEvent", It::Finished(_, _), It::Tick);
    { fn pin(it: Box<faultline_campaigns::fuzz::scored::ScoredEvent>) -> Box<impl ?Sized + Send + Sync + Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<sim::fuzz::campaign::CampaignEvent>) -> Box<impl ?Sized + std::convert::From<faultline_campaigns::fuzz::scored::ScoredEvent>> { it } }
}
fn faultline_campaigns__fuzz__sweep__SweepRunner() {
    use faultline_campaigns::fuzz::sweep::SweepRunner as It;
    let _: fn(sim::kernel::QueueKind) -> faultline_campaigns::fuzz::sweep::SweepRunner = <faultline_campaigns::fuzz::sweep::SweepRunner>::new;
    let _: fn(faultline_campaigns::fuzz::sweep::SweepRunner) -> String = <faultline_campaigns::fuzz::sweep::SweepRunner>::text;
    { fn pin(it: Box<faultline_campaigns::fuzz::sweep::SweepRunner>) -> Box<impl ?Sized + Send + Sync + Unpin + sim::fuzz::case::Runner<World = ()> + std::default::Default + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_campaigns__fuzz__task__InvalidTask() {
    use faultline_campaigns::fuzz::task::InvalidTask as It;
    fields!(It { 0: String });
    all_fields!("faultline_campaigns::fuzz::task::InvalidTask", It(_), It { ..any() });
    { fn pin(it: Box<faultline_campaigns::fuzz::task::InvalidTask>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_campaigns__fuzz__triage__Gated() {
    use faultline_campaigns::fuzz::triage::Gated as It;
    { fn pin<R>(_: &faultline_campaigns::fuzz::triage::Gated::<R>) { fields!(It::<R> { inner: R, gates: faultline_report::report::gates::Gates }); } }
    { fn pin<R>(_: &faultline_campaigns::fuzz::triage::Gated::<R>) { all_fields!("faultline_campaigns::fuzz::triage::Gated", It::<R> { inner: _, gates: _ }, It::<R> { ..any() }); } }
    { fn pin<R: Clone>(it: Box<faultline_campaigns::fuzz::triage::Gated<R>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<R: Copy>(it: Box<faultline_campaigns::fuzz::triage::Gated<R>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<R: sim::fuzz::case::Runner>(it: Box<faultline_campaigns::fuzz::triage::Gated<R>>) -> Box<impl ?Sized + sim::fuzz::case::Runner<World = <R as sim::fuzz::case::Runner>::World>> { it } }
    { fn pin<R: std::fmt::Debug>(it: Box<faultline_campaigns::fuzz::triage::Gated<R>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<R>(it: Box<faultline_campaigns::fuzz::triage::Gated<R>>) -> Box<impl ?Sized + Send> where R: Send { it } }
    { fn pin<R>(it: Box<faultline_campaigns::fuzz::triage::Gated<R>>) -> Box<impl ?Sized + Sync> where R: Sync { it } }
    { fn pin<R>(it: Box<faultline_campaigns::fuzz::triage::Gated<R>>) -> Box<impl ?Sized + Unpin> where R: Unpin { it } }
    { fn pin<R>(it: Box<faultline_campaigns::fuzz::triage::Gated<R>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where R: std::panic::RefUnwindSafe { it } }
    { fn pin<R>(it: Box<faultline_campaigns::fuzz::triage::Gated<R>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where R: std::panic::UnwindSafe { it } }
}
fn faultline_campaigns__fuzz__triage__Triage() {
    use faultline_campaigns::fuzz::triage::Triage as It;
    fields!(It { gates: Vec<String>, faults: usize, replay: Option<String>, cause: Option<sim::report::answer::NamedCause>, known_bugs: Option<faultline_report::rerun::allowance::Allowance>, unmasked: Option<sim::fuzz::case::Failure> });
    all_fields!("faultline_campaigns::fuzz::triage::Triage", It { gates: _, faults: _, replay: _, cause: _, known_bugs: _, unmasked: _ }, It { ..any() });
    { fn pin(it: Box<faultline_campaigns::fuzz::triage::Triage>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_campaigns::fuzz::triage::Triage>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_cluster__guest__Backend() {
    { fn pin<T: faultline_cluster::guest::Backend>(it: T) -> impl std::fmt::Debug + Send + Sync + std::panic::RefUnwindSafe { it } }
    { fn pin(_: &dyn faultline_cluster::guest::Backend) {} }
    { struct It<Own>(Own);
      impl<Own> faultline_cluster::guest::Backend for It<Own> where Self: std::fmt::Debug + Send + Sync + std::panic::RefUnwindSafe { fn on_input(self: &Self, input: models::world::In, phase: faultline_guest::Phase, ctx: &mut models::world::Ctx<'_>) { any() } fn crash(self: &Self, guest: models::id::ProcessId, loss: models::process::Loss, random: &mut models::random::Random) -> bool { any() } fn fork(self: &Self) -> std::sync::Arc<(dyn faultline_cluster::guest::Backend)> { any() } } }
}
fn faultline_cluster__guest__Guest() {
    use faultline_cluster::guest::Guest as It;
    let _: fn(models::id::ProcessId) -> faultline_cluster::guest::Guest = <faultline_cluster::guest::Guest>::new;
    let _: fn(&mut faultline_cluster::guest::Guest, std::sync::Arc<(dyn faultline_cluster::guest::Backend)>) = <faultline_cluster::guest::Guest>::attach;
    let _: fn(&mut faultline_cluster::guest::Guest, faultline_guest::Phase) = <faultline_cluster::guest::Guest>::set_phase;
    { fn pin(it: Box<faultline_cluster::guest::Guest>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_cluster__guest__GuestTimer() {
    use faultline_cluster::guest::GuestTimer as It;
    all_variants!("faultline_cluster::guest::GuestTimer", It::Wake, It::End);
    { fn pin(it: Box<faultline_cluster::guest::GuestTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_cluster__kafka__kraft__migration__MigrationTimer() {
    use faultline_cluster::kafka::kraft::migration::MigrationTimer as It;
    all_variants!("faultline_cluster::kafka::kraft::migration::MigrationTimer", It::Poll, It::ConnectDeadline);
    { fn pin(it: Box<faultline_cluster::kafka::kraft::migration::MigrationTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_engine__kernel__waits__Inspecting() {
    use faultline_engine::kernel::waits::Inspecting as It;
    { fn pin<'a, I>(_: &faultline_engine::kernel::waits::Inspecting::<'a, I>) { fields!(It::<'a, I> { 0: &'a mut I }); } }
    { fn pin<'a, I>(_: &faultline_engine::kernel::waits::Inspecting::<'a, I>) { all_fields!("faultline_engine::kernel::waits::Inspecting", It::<'a, I>(_), It::<'a, I> { ..any() }); } }
    { fn pin<'a, I: std::fmt::Debug>(it: Box<faultline_engine::kernel::waits::Inspecting<'a, I>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<'a, I>(it: Box<faultline_engine::kernel::waits::Inspecting<'a, I>>) -> Box<impl ?Sized + Unpin> { it } }
    { fn pin<'a, I>(it: Box<faultline_engine::kernel::waits::Inspecting<'a, I>>) -> Box<impl ?Sized + Send> where I: Send { it } }
    { fn pin<'a, I>(it: Box<faultline_engine::kernel::waits::Inspecting<'a, I>>) -> Box<impl ?Sized + Sync> where I: Sync { it } }
    { fn pin<'a, I>(it: Box<faultline_engine::kernel::waits::Inspecting<'a, I>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where I: std::panic::RefUnwindSafe { it } }
    { fn pin<'block, I: faultline_types::waits::Inspector>(it: Box<faultline_engine::kernel::waits::Inspecting<'block, I>>) -> Box<impl ?Sized + sim::kernel::Observer> { it } }
}
fn faultline_engine__kernel__waits__Tee() {
    use faultline_engine::kernel::waits::Tee as It;
    { fn pin<'a, A, B>(_: &faultline_engine::kernel::waits::Tee::<'a, A, B>) { fields!(It::<'a, A, B> { 0: &'a mut A, 1: &'a mut B }); } }
    { fn pin<'a, A, B>(_: &faultline_engine::kernel::waits::Tee::<'a, A, B>) { all_fields!("faultline_engine::kernel::waits::Tee", It::<'a, A, B>(_, _), It::<'a, A, B> { ..any() }); } }
    { fn pin<'a, A, B>(it: Box<faultline_engine::kernel::waits::Tee<'a, A, B>>) -> Box<impl ?Sized + Unpin> { it } }
    { fn pin<'a, A, B>(it: Box<faultline_engine::kernel::waits::Tee<'a, A, B>>) -> Box<impl ?Sized + Send> where A: Send, B: Send { it } }
    { fn pin<'a, A, B>(it: Box<faultline_engine::kernel::waits::Tee<'a, A, B>>) -> Box<impl ?Sized + Sync> where A: Sync, B: Sync { it } }
    { fn pin<'a, A, B>(it: Box<faultline_engine::kernel::waits::Tee<'a, A, B>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where A: std::panic::RefUnwindSafe, B: std::panic::RefUnwindSafe { it } }
    { fn pin<'a, A: std::fmt::Debug, B: std::fmt::Debug>(it: Box<faultline_engine::kernel::waits::Tee<'a, A, B>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<'block, A: sim::kernel::Observer, B: sim::kernel::Observer>(it: Box<faultline_engine::kernel::waits::Tee<'block, A, B>>) -> Box<impl ?Sized + sim::kernel::Observer> { it } }
}
fn faultline_harness__fixture__Error() {
    use faultline_harness::fixture::Error as It;
    fields!(It::Input { 0: String });
    fields!(It::Internal { 0: String });
    all_variants!("faultline_harness::fixture::Error", It::Input(_), It::Internal(_));
    { fn pin(it: Box<faultline_harness::fixture::Error>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_kubernetes__error__Error() {
    use faultline_kubernetes::error::Error as It;
    fields!(It::Input { 0: String });
    fields!(It::Internal { 0: anyhow::Error });
    all_variants!("faultline_kubernetes::error::Error", It::Input(_), It::Internal(_));
    { fn pin(it: Box<faultline_kubernetes::error::Error>) -> Box<impl ?Sized + Send + Sync + Unpin + std::convert::From<anyhow::Error> + std::convert::From<faultline_campaigns::fuzz::task::InvalidTask> + std::convert::From<std::io::Error> + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_record__writer__ledger__Collision() {
    use faultline_record::writer::ledger::Collision as It;
    fields!(It::Input { output: String, input: std::path::PathBuf });
    fields!(It::Outputs { 0: String, 1: String });
    all_variants!("faultline_record::writer::ledger::Collision", It::Input { output: _, input: _ }, It::Outputs(_, _));
    { fn pin(it: Box<faultline_record::writer::ledger::Collision>) -> Box<impl ?Sized + Send + Sync + Unpin + std::error::Error + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_report__hosted__Code() {
    use faultline_report::hosted::Code as It;
    let _: fn(&scenarios::Scenario) -> Option<faultline_report::hosted::Code> = <faultline_report::hosted::Code>::of;
    let _: fn(&faultline_report::hosted::Code) -> Vec<String> = <faultline_report::hosted::Code>::lines;
    { fn pin(it: Box<faultline_report::hosted::Code>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_report__html__Item() {
    use faultline_report::html::Item as It;
    fields!(It { text: String, status: Option<sim::report::answer::Status>, at: Option<f64> });
    all_fields!("faultline_report::html::Item", It { text: _, status: _, at: _ }, It { ..any() });
    { fn pin(it: Box<faultline_report::html::Item>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_report__html__Row() {
    use faultline_report::html::Row as It;
    fields!(It { label: &'static str, collapsed: bool, items: Vec<faultline_report::html::Item> });
    all_fields!("faultline_report::html::Row", It { label: _, collapsed: _, items: _ }, It { ..any() });
    { fn pin(it: Box<faultline_report::html::Row>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_report__report__failover__Failover() {
    use faultline_report::report::failover::Failover as It;
    fields!(It { mirror: usize, at: models::time::Instant, disaster: models::time::Instant, unmirrored: u64, rpo: models::time::Span, rto: Option<models::time::Span>, failback: Option<(models::time::Instant, Option<models::time::Span>)> });
    all_fields!("faultline_report::report::failover::Failover", It { mirror: _, at: _, disaster: _, unmirrored: _, rpo: _, rto: _, failback: _ }, It { ..any() });
    { fn pin(it: Box<faultline_report::report::failover::Failover>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_report__report__gates__Gates() {
    use faultline_report::report::gates::Gates as It;
    fields!(It { limits: sim::report::limits::Limits, max_read_outage: Option<models::time::Span>, max_duplicates: Option<u64>, max_lag: Option<u64>, fail_on_split_brain: bool, fail_on_no_recovery: bool, allowed_bugs: models::defect::Defects });
    all_fields!("faultline_report::report::gates::Gates", It { limits: _, max_read_outage: _, max_duplicates: _, max_lag: _, fail_on_split_brain: _, fail_on_no_recovery: _, allowed_bugs: _ }, It { ..any() });
    let _: fn(&faultline_report::report::gates::Gates, &sim::report::answer::Answer) -> bool = <faultline_report::report::gates::Gates>::have_measured;
    let _: fn(&faultline_report::report::gates::Gates, &mut sim::run::Finished, &mut sim::report::answer::Answer) = <faultline_report::report::gates::Gates>::apply;
    let _: fn(&faultline_report::report::gates::Gates, &mut sim::report::answer::Answer) = <faultline_report::report::gates::Gates>::enforce;
    let _: fn(&faultline_report::report::gates::Gates, &faultline_analysis::impact::served::Review, &mut sim::report::answer::Answer) = <faultline_report::report::gates::Gates>::enforce_lag;
    let _: fn(&faultline_report::report::gates::Gates) -> bool = <faultline_report::report::gates::Gates>::is_any;
    let _: fn(&faultline_report::report::gates::Gates) -> bool = <faultline_report::report::gates::Gates>::allows_bugs;
    let _: fn(&faultline_report::report::gates::Gates) -> Vec<String> = <faultline_report::report::gates::Gates>::flags;
    let _: fn(&faultline_report::report::gates::Gates, &faultline_report::report::scorecard::MoreMetrics) -> bool = <faultline_report::report::gates::Gates>::apply_to;
    let _: fn(&faultline_report::report::gates::Gates, &sim::report::answer::Metrics, &faultline_report::report::scorecard::MoreMetrics) -> Vec<(&'static str, String)> = <faultline_report::report::gates::Gates>::exceeded;
    let _: fn(&faultline_report::report::gates::Gates, &sim::report::answer::Metrics, &faultline_report::report::scorecard::MoreMetrics) -> Option<(&'static str, String)> = <faultline_report::report::gates::Gates>::first_failure;
    let _: fn(&faultline_report::report::gates::Gates, &mut replay::record::Outcome, &sim::report::answer::Metrics, &faultline_report::report::scorecard::MoreMetrics) = <faultline_report::report::gates::Gates>::record;
    let _: fn(&faultline_report::report::gates::Gates, sim::report::answer::Status) -> bool = <faultline_report::report::gates::Gates>::rejects;
    { fn pin(it: Box<faultline_report::report::gates::Gates>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + replay::subject::Subject<Error = std::convert::Infallible> + serde::Serialize + std::convert::From<sim::report::limits::Limits> + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_report::report::gates::Gates>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_report__report__marks__Mark() {
    use faultline_report::report::marks::Mark as It;
    all_variants!("faultline_report::report::marks::Mark", It::DataLoss, It::NoRecovery);
    has_type!(<faultline_report::report::marks::Mark>::ALL, [faultline_report::report::marks::Mark; 2]);
    let _: fn(faultline_report::report::marks::Mark) -> &'static str = <faultline_report::report::marks::Mark>::label;
    { fn pin(it: Box<faultline_report::report::marks::Mark>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_report::report::marks::Mark>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_report__report__marks__Marks() {
    use faultline_report::report::marks::Marks as It;
    let _: fn(&sim::report::answer::Answer) -> faultline_report::report::marks::Marks = <faultline_report::report::marks::Marks>::of;
    let _: fn(u64, bool) -> faultline_report::report::marks::Marks = <faultline_report::report::marks::Marks>::new;
    { fn pin<'a>(a0: (impl std::iter::IntoIterator<Item = &'a faultline_report::report::marks::Marks>)) -> faultline_report::report::marks::Marks { <faultline_report::report::marks::Marks>::union(a0) } }
    { fn pin<'a>(a0: (impl std::iter::IntoIterator<Item = &'a faultline_report::report::marks::Marks>), a1: &str) -> String { <faultline_report::report::marks::Marks>::counted(a0, a1) } }
    let _: fn(&faultline_report::report::marks::Marks) -> bool = <faultline_report::report::marks::Marks>::is_empty;
    let _: fn(&faultline_report::report::marks::Marks, faultline_report::report::marks::Mark) -> bool = <faultline_report::report::marks::Marks>::has;
    let _: fn(&faultline_report::report::marks::Marks, &str) -> String = <faultline_report::report::marks::Marks>::before;
    { fn pin(a0: &faultline_report::report::marks::Marks, a1: (impl std::fmt::Display)) -> String { <faultline_report::report::marks::Marks>::after(a0, a1) } }
    { fn pin(it: Box<faultline_report::report::marks::Marks>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_report::report::marks::Marks>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_report__report__scorecard__MoreMetrics() {
    use faultline_report::report::scorecard::MoreMetrics as It;
    fields!(It { read_outage_ns: Option<models::time::Span>, reads_measured: bool, marks: faultline_report::report::marks::Marks });
    all_fields!("faultline_report::report::scorecard::MoreMetrics", It { read_outage_ns: _, reads_measured: _, marks: _ }, It { ..any() });
    let _: fn(&sim::report::answer::Answer) -> faultline_report::report::scorecard::MoreMetrics = <faultline_report::report::scorecard::MoreMetrics>::of;
    let _: fn(&sim::report::answer::Metrics) -> faultline_report::report::scorecard::MoreMetrics = <faultline_report::report::scorecard::MoreMetrics>::implied_by;
    { fn pin<'a>(a0: (impl std::iter::Iterator<Item = &'a faultline_report::report::scorecard::MoreMetrics> + Clone)) -> faultline_report::report::scorecard::MoreMetrics { <faultline_report::report::scorecard::MoreMetrics>::worst(a0) } }
    let _: fn(&faultline_report::report::scorecard::MoreMetrics) -> Option<models::time::Span> = <faultline_report::report::scorecard::MoreMetrics>::read_outage;
    let _: fn(&faultline_report::report::scorecard::MoreMetrics) -> String = <faultline_report::report::scorecard::MoreMetrics>::read_outage_text;
    let _: fn(&faultline_report::report::scorecard::MoreMetrics, &mut serde_json::Value) = <faultline_report::report::scorecard::MoreMetrics>::add_to;
    { fn pin(it: Box<faultline_report::report::scorecard::MoreMetrics>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_report::report::scorecard::MoreMetrics>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_report__report__scorecard__Scorecard() {
    use faultline_report::report::scorecard::Scorecard as It;
    fields!(It { metrics: sim::report::answer::Metrics, more: faultline_report::report::scorecard::MoreMetrics });
    all_fields!("faultline_report::report::scorecard::Scorecard", It { metrics: _, more: _ }, It { ..any() });
    let _: fn(&sim::report::answer::Answer) -> faultline_report::report::scorecard::Scorecard = <faultline_report::report::scorecard::Scorecard>::of;
    let _: fn(&faultline_report::report::scorecard::Scorecard) -> serde_json::Value = <faultline_report::report::scorecard::Scorecard>::json;
    { fn pin(it: Box<faultline_report::report::scorecard::Scorecard>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::ops::Deref<Target = sim::report::answer::Metrics> + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_report__rerun__allowance__Allowance() {
    use faultline_report::rerun::allowance::Allowance as It;
    fields!(It::Granted { 0: Vec<faultline_report::rerun::allowance::KnownBug> });
    fields!(It::Refused { reason: String, hidden: Option<String> });
    all_variants!("faultline_report::rerun::allowance::Allowance", It::Granted(_), It::Refused { reason: _, hidden: _ });
    let _: fn(&faultline_report::rerun::allowance::Allowance, &mut sim::report::answer::Answer) = <faultline_report::rerun::allowance::Allowance>::apply;
    let _: fn(&sim::plan::Plan, &faultline_report::report::gates::Gates) -> faultline_report::rerun::allowance::Allowance = <faultline_report::rerun::allowance::Allowance>::of;
    let _: for<'this> fn(&'this faultline_report::rerun::allowance::Allowance) -> &'this [faultline_report::rerun::allowance::KnownBug] = <faultline_report::rerun::allowance::Allowance>::bugs;
    let _: for<'this> fn(&'this faultline_report::rerun::allowance::Allowance) -> Option<&'this str> = <faultline_report::rerun::allowance::Allowance>::refusal;
    { fn pin(it: Box<faultline_report::rerun::allowance::Allowance>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_report::rerun::allowance::Allowance>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_report__rerun__allowance__KnownBug() {
    use faultline_report::rerun::allowance::KnownBug as It;
    fields!(It { name: String, ticket: String, fixed_in: Option<String> });
    all_fields!("faultline_report::rerun::allowance::KnownBug", It { name: _, ticket: _, fixed_in: _ }, It { ..any() });
    let _: fn(&faultline_report::rerun::allowance::KnownBug) -> String = <faultline_report::rerun::allowance::KnownBug>::text;
    { fn pin(it: Box<faultline_report::rerun::allowance::KnownBug>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_report::rerun::allowance::KnownBug>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_report__result__Finding() {
    use faultline_report::result::Finding as It;
    fields!(It { kind: faultline_report::result::Kind, status: sim::report::answer::Status, text: String });
    all_fields!("faultline_report::result::Finding", It { kind: _, status: _, text: _ }, It { ..any() });
    { fn pin(a0: faultline_report::result::Kind, a1: (impl std::convert::Into<String>)) -> faultline_report::result::Finding { <faultline_report::result::Finding>::new(a0, a1) } }
    let _: fn(&faultline_report::result::Finding) -> bool = <faultline_report::result::Finding>::is_deniable;
    { fn pin(it: Box<faultline_report::result::Finding>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_report__result__Kind() {
    use faultline_report::result::Kind as It;
    fields!(It::Other { 0: &'static str });
    all_variants!("faultline_report::result::Kind", It::Invariant, It::Expectation, It::Limit, It::IncompleteHistory, It::UntestedFaults, It::UnobservedControllers, It::UnobservedLogs, It::Unobservable, It::MissedFaults, It::NoClients, It::RejectedConnections, It::Stopped, It::LostRecords, It::SkippedRecords, It::LostMetadata, It::LostOffsets, It::BrokenTransactions, It::NotRecovered, It::WriteOutage, It::NoProducer, It::BlockedSends, It::SlowWrites, It::FailedSends, It::Duplicates, It::Availability, It::ConsumerDelay, It::CommitOutage, It::MirrorLag, It::StuckCheckpoints, It::SlowReads, It::UnreadRecords, It::FinalLag, It::LsoStall, It::BlockedTransactions, It::UnknownTransactions, It::AbortedTransactions, It::FatalProducerError, It::ApplicationStopped, It::SplitBrain, It::MetadataStall, It::ZooKeeperOutage, It::NoController, It::FailedRebalances, It::ClientDowntime, It::FailedStep, It::SkippedSteps, It::ImpairedPartitions, It::OpenReassignments, It::ClientDown, It::SilentProducer, It::StoppedConsumer, It::StalledConsumer, It::ExpiredRecords, It::SkippedStart, It::NoCommits, It::SingleBootstrap, It::InterruptedWrites, It::GuestOperations, It::GuestExits, It::GuestsRan, It::NoRecords, It::NoOutage, It::NoLoss, It::NoMirrorLag, It::TransactionsCommitted, It::StepsDone, It::Recovered, It::Other(_));
    has_type!(<faultline_report::result::Kind>::ALL, &'static [faultline_report::result::Kind]);
    let _: fn(faultline_report::result::Kind) -> &'static str = <faultline_report::result::Kind>::id;
    let _: fn(&'static str) -> faultline_report::result::Kind = <faultline_report::result::Kind>::named;
    let _: fn(faultline_report::result::Kind) -> &'static str = <faultline_report::result::Kind>::description;
    let _: fn(faultline_report::result::Kind) -> Option<models::time::Span> = <faultline_report::result::Kind>::limit;
    let _: fn(faultline_report::result::Kind) -> Option<replay::impact::Symptom> = <faultline_report::result::Kind>::symptom;
    { fn pin(it: Box<faultline_report::result::Kind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_report__result__RunResult() {
    use faultline_report::result::RunResult as It;
    fields!(It { causes: Vec<replay::impact::Cause>, minor_causes: Vec<replay::impact::Cause>, bugs: Vec<models::defect::Defect>, fixes: Vec<String>, rerun_notes: Vec<String>, not_simulated: Vec<String>, recovery: Option<models::time::Span>, impact: replay::impact::Impact, mirrors: Vec<faultline_analysis::impact::consumption::MirrorProgress>, failover: Option<faultline_report::report::failover::Failover>, review: faultline_analysis::impact::served::Review, topics: replay::timeline::topics::TopicNames, guests: Option<sim::report::guest_metrics::GuestMetrics>, code: Option<faultline_report::hosted::Code> });
    let _: fn(&scenarios::Scenario, &sim::run::Finished, replay::impact::Recorder) -> faultline_report::result::RunResult = <faultline_report::result::RunResult>::new;
    let _: fn(sim::run::Run) -> (sim::run::Finished, faultline_report::result::RunResult) = <faultline_report::result::RunResult>::of_run;
    let _: fn(&faultline_report::result::RunResult) -> sim::report::answer::Status = <faultline_report::result::RunResult>::status;
    let _: for<'this> fn(&'this faultline_report::result::RunResult) -> &'this str = <faultline_report::result::RunResult>::headline;
    let _: for<'this> fn(&'this faultline_report::result::RunResult) -> &'this [faultline_report::result::Finding] = <faultline_report::result::RunResult>::findings;
    { fn pin<'this>(a0: &'this faultline_report::result::RunResult) -> (impl std::iter::Iterator<Item = (&'this faultline_report::result::Finding, &'this str)>) { <faultline_report::result::RunResult>::statements(a0) } }
    let _: fn(&faultline_report::result::RunResult) -> faultline_report::report::scorecard::Scorecard = <faultline_report::result::RunResult>::scorecard;
    let _: for<'this> fn(&'this faultline_report::result::RunResult) -> &'this faultline_report::report::gates::Gates = <faultline_report::result::RunResult>::gates;
    let _: for<'this> fn(&'this faultline_report::result::RunResult) -> &'this [faultline_report::rerun::allowance::KnownBug] = <faultline_report::result::RunResult>::allowed_bugs;
    let _: for<'this> fn(&'this faultline_report::result::RunResult) -> &'this [(&'static str, String)] = <faultline_report::result::RunResult>::missed_gates;
    let _: fn(&mut faultline_report::result::RunResult, &faultline_report::report::gates::Gates) = <faultline_report::result::RunResult>::enforce;
    let _: fn(&mut faultline_report::result::RunResult, &faultline_report::report::gates::Gates, &mut sim::run::Finished) = <faultline_report::result::RunResult>::apply;
    { fn pin(a0: &mut faultline_report::result::RunResult, a1: (impl std::ops::Fn(&str) -> bool)) { <faultline_report::result::RunResult>::deny(a0, a1) } }
    { fn pin(a0: &mut faultline_report::result::RunResult, a1: (impl std::iter::IntoIterator<Item = String>), a2: usize) { <faultline_report::result::RunResult>::add_untested_faults(a0, a1, a2) } }
    let _: fn(&mut faultline_report::result::RunResult, String) = <faultline_report::result::RunResult>::fail_as_incomplete;
    let _: fn(&mut faultline_report::result::RunResult, faultline_report::result::Finding) = <faultline_report::result::RunResult>::add_unobserved;
    { fn pin(it: Box<faultline_report::result::RunResult>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<sim::report::answer::Answer>) -> Box<impl ?Sized + std::convert::From<faultline_report::result::RunResult>> { it } }
}
fn faultline_run__guests__Launcher() {
    { fn pin<T: faultline_run::guests::Launcher>(it: T) -> impl std::fmt::Debug + Send + Sync { it } }
    { fn pin(_: &dyn faultline_run::guests::Launcher) {} }
    { struct It<Own>(Own);
      impl<Own> faultline_run::guests::Launcher for It<Own> where Self: std::fmt::Debug + Send + Sync { fn programs(self: &Self) -> Vec<String> { any() } fn is_client(self: &Self, program: &str) -> bool { any() } fn launch(self: &Self, scenario: &std::sync::Arc<scenarios::Scenario>, seeds: scenarios::Seeds) -> std::sync::Arc<(dyn faultline_cluster::guest::Backend)> { any() } } }
}
fn faultline_scenario__operation__migration__Goal() {
    use faultline_scenario::operation::migration::Goal as It;
    all_variants!("faultline_scenario::operation::migration::Goal", It::Quorum, It::DualWrite, It::KraftBrokers, It::Finalized, It::BackToDualWrite, It::BackToZooKeeperController, It::BackToZooKeeper);
    has_type!(<faultline_scenario::operation::migration::Goal>::FORWARD, &'static [(&'static str, faultline_scenario::operation::migration::Goal)]);
    has_type!(<faultline_scenario::operation::migration::Goal>::BACKWARD, &'static [(&'static str, faultline_scenario::operation::migration::Goal)]);
    let _: fn(faultline_scenario::operation::migration::Goal) -> bool = <faultline_scenario::operation::migration::Goal>::is_rollback;
    let _: fn(faultline_scenario::operation::migration::Goal) -> &'static str = <faultline_scenario::operation::migration::Goal>::word;
    { fn pin(a0: faultline_scenario::operation::migration::Goal) -> (impl std::iter::Iterator<Item = faultline_scenario::operation::migration::Goal>) { <faultline_scenario::operation::migration::Goal>::earlier(a0) } }
    { fn pin(it: Box<faultline_scenario::operation::migration::Goal>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_scenario::operation::migration::Goal>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_scenario__operation__migration__MigrationStep() {
    use faultline_scenario::operation::migration::MigrationStep as It;
    fields!(It { goal: faultline_scenario::operation::migration::Goal, nodes: Vec<models::id::BrokerId>, mistakes: Vec<faultline_scenario::operation::migration::Mistake>, timeout: models::time::Span, grace: models::time::Span });
    all_fields!("faultline_scenario::operation::migration::MigrationStep", It { goal: _, nodes: _, mistakes: _, timeout: _, grace: _ }, It { ..any() });
    has_type!(<faultline_scenario::operation::migration::MigrationStep>::MIGRATE, &'static str);
    has_type!(<faultline_scenario::operation::migration::MigrationStep>::ROLL_BACK, &'static str);
    let _: fn(faultline_scenario::operation::migration::Goal) -> faultline_scenario::operation::migration::MigrationStep = <faultline_scenario::operation::migration::MigrationStep>::to;
    let _: fn(&faultline_scenario::operation::migration::MigrationStep, faultline_scenario::operation::migration::Mistake) -> bool = <faultline_scenario::operation::migration::MigrationStep>::makes;
    { fn pin(it: Box<faultline_scenario::operation::migration::MigrationStep>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_scenario::operation::migration::MigrationStep>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_scenario__operation__migration__Mistake() {
    use faultline_scenario::operation::migration::Mistake as It;
    all_variants!("faultline_scenario::operation::migration::Mistake", It::NoDualWriteCheck, It::NoIsrCheck, It::FinalizeEarly, It::EmptyMigrationZnode, It::KeepControllerEpoch, It::KeepMigrationZnode, It::NoControllerCheck);
    has_type!(<faultline_scenario::operation::migration::Mistake>::FORWARD, &'static [(&'static str, faultline_scenario::operation::migration::Mistake)]);
    has_type!(<faultline_scenario::operation::migration::Mistake>::BACKWARD, &'static [(&'static str, faultline_scenario::operation::migration::Mistake)]);
    let _: fn(faultline_scenario::operation::migration::Mistake) -> &'static str = <faultline_scenario::operation::migration::Mistake>::word;
    { fn pin(it: Box<faultline_scenario::operation::migration::Mistake>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_scenario::operation::migration::Mistake>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__draw__Draw() {
    use faultline_types::draw::Draw as It;
    fields!(It::Always { 0: &'static [u64] });
    fields!(It::OneOf { 0: &'static [&'static str] });
    fields!(It::Between { 0: u64, 1: u64 });
    fields!(It::Never { 0: &'static str });
    all_variants!("faultline_types::draw::Draw", It::Always(_), It::OneOf(_), It::Between(_, _), It::Coupled, It::Never(_));
    { fn pin(it: Box<faultline_types::draw::Draw>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__draw__Table() {
    { fn pin<T: faultline_types::draw::Table>(it: T) -> impl std::default::Default { it } }
    { struct It<Own>(Own);
      impl<Own> faultline_types::draw::Table for It<Own> where Self: std::default::Default { const DRAWS: &'static [(&'static str, faultline_types::draw::Draw)] = panic!(); fn assign(self: &mut Self, name: &str, value: &str) -> std::result::Result<(), models::options::OptionError> { any() } fn current(self: &Self) -> Vec<(&'static str, String)> { any() } } }
    { fn pin(it: Box<models::kafka::config::BrokerConfig>) -> Box<impl ?Sized + faultline_types::draw::Table> { it } }
    { fn pin(it: Box<models::kafka::config::ConsumerConfig>) -> Box<impl ?Sized + faultline_types::draw::Table> { it } }
    { fn pin(it: Box<models::kafka::config::ProducerConfig>) -> Box<impl ?Sized + faultline_types::draw::Table> { it } }
    { fn pin(it: Box<models::kafka::connect::ConnectConfig>) -> Box<impl ?Sized + faultline_types::draw::Table> { it } }
    { fn pin(it: Box<models::kafka::connect::SourceWorkerConfig>) -> Box<impl ?Sized + faultline_types::draw::Table> { it } }
    { fn pin(it: Box<models::kafka::kraft::config::QuorumConfig>) -> Box<impl ?Sized + faultline_types::draw::Table> { it } }
    { fn pin(it: Box<models::zk::config::ZooKeeperConfig>) -> Box<impl ?Sized + faultline_types::draw::Table> { it } }
}
fn faultline_types__guest__Detail() {
    use faultline_types::guest::Detail as It;
    fields!(It { 0: std::sync::Arc<str> });
    all_fields!("faultline_types::guest::Detail", It(_), It { ..any() });
    { fn pin(it: Box<faultline_types::guest::Detail>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::guest::Detail>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__guest__Endpoint() {
    has_type!(*any::<&faultline_types::guest::Endpoint>(), (u128, u16));
}
fn faultline_types__guest__Packet() {
    use faultline_types::guest::Packet as It;
    fields!(It::Addresses { 0: Box<[faultline_types::guest::Endpoint; 2]> });
    fields!(It::Data { bytes: std::sync::Arc<[u8]>, size: u32 });
    fields!(It::Window { 0: u32 });
    fields!(It::Datagram { addresses: Box<[faultline_types::guest::Endpoint; 2]>, bytes: std::sync::Arc<[u8]> });
    all_variants!("faultline_types::guest::Packet", It::Addresses(_), It::Data { bytes: _, size: _ }, It::Window(_), It::Fin, It::Reset, It::Datagram { addresses: _, bytes: _ });
    let _: fn(&faultline_types::guest::Packet) -> u32 = <faultline_types::guest::Packet>::size;
    { fn pin(it: Box<faultline_types::guest::Packet>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__guest__Report() {
    use faultline_types::guest::Report as It;
    fields!(It::Event { text: std::sync::Arc<str> });
    fields!(It::RoleBegin { name: std::sync::Arc<str>, epoch: u64 });
    fields!(It::RoleEnd { name: std::sync::Arc<str> });
    fields!(It::OperationBegin { name: std::sync::Arc<str>, id: u64 });
    fields!(It::OperationEnd { name: std::sync::Arc<str>, id: u64, error: Option<faultline_types::guest::Detail> });
    fields!(It::Duration { name: std::sync::Arc<str>, took: models::time::Span });
    fields!(It::Count { name: std::sync::Arc<str> });
    fields!(It::Gauge { name: std::sync::Arc<str>, value: u64 });
    fields!(It::Checked { name: std::sync::Arc<str> });
    fields!(It::Violation { name: std::sync::Arc<str>, detail: faultline_types::guest::Detail });
    fields!(It::Returned { error: Option<faultline_types::guest::Detail> });
    all_variants!("faultline_types::guest::Report", It::Event { text: _ }, It::RoleBegin { name: _, epoch: _ }, It::RoleEnd { name: _ }, It::OperationBegin { name: _, id: _ }, It::OperationEnd { name: _, id: _, error: _ }, It::Duration { name: _, took: _ }, It::Count { name: _ }, It::Gauge { name: _, value: _ }, It::Checked { name: _ }, It::Violation { name: _, detail: _ }, It::Returned { error: _ });
    { fn pin(it: Box<faultline_types::guest::Report>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::guest::Report>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__journal__Annotation() {
    use faultline_types::journal::Annotation as It;
    fields!(It::Block { 0: faultline_types::journal::Block });
    fields!(It::Rejection { 0: faultline_types::journal::Rejection });
    all_variants!("faultline_types::journal::Annotation", It::Block(_), It::Rejection(_), _);
    let _: fn(faultline_types::journal::Annotation) -> models::application::Action = <faultline_types::journal::Annotation>::into_action;
    { fn pin(it: Box<faultline_types::journal::Annotation>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::journal::Annotation>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__journal__Block() {
    use faultline_types::journal::Block as It;
    { fn pin(it: Box<faultline_types::journal::Block>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::convert::TryFrom<serde_bytes::ByteBuf, Error = String> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<serde_bytes::ByteBuf>) -> Box<impl ?Sized + std::convert::From<faultline_types::journal::Block>> { it } }
    { fn pin<'de>(it: Box<faultline_types::journal::Block>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__journal__Rejection() {
    use faultline_types::journal::Rejection as It;
    fields!(It { client: String, reason: String, connections: u64 });
    all_fields!("faultline_types::journal::Rejection", It { client: _, reason: _, connections: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::journal::Rejection>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::journal::Rejection>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__admin__AdminRequest() {
    use faultline_types::kafka::admin::AdminRequest as It;
    fields!(It::CreateTopics { 0: Vec<faultline_types::kafka::admin::TopicDefinition> });
    fields!(It::DeleteTopic { 0: models::id::Topic });
    fields!(It::CreatePartitions { topic: models::id::Topic, count: u16 });
    fields!(It::AlterConfigs { resource: faultline_types::kafka::dynamic_config::Resource, changes: faultline_types::kafka::dynamic_config::PropertyChanges });
    fields!(It::ElectLeaders { election: faultline_types::kafka::admin::ElectionType, partitions: Vec<models::id::TopicPartition> });
    fields!(It::Reassign { 0: Vec<(models::id::TopicPartition, Option<std::sync::Arc<[models::id::BrokerId]>>)> });
    fields!(It::UnregisterBroker { 0: models::id::BrokerId });
    fields!(It::UpdateMetadataVersion { 0: faultline_types::kafka::kraft::metadata_version::MetadataVersion });
    all_variants!("faultline_types::kafka::admin::AdminRequest", It::Describe, It::CreateTopics(_), It::DeleteTopic(_), It::CreatePartitions { topic: _, count: _ }, It::AlterConfigs { resource: _, changes: _ }, It::ElectLeaders { election: _, partitions: _ }, It::Reassign(_), It::ListReassignments, It::UnregisterBroker(_), It::UpdateMetadataVersion(_));
    let _: fn(&faultline_types::kafka::admin::AdminRequest) -> bool = <faultline_types::kafka::admin::AdminRequest>::is_read_only;
    let _: fn(&faultline_types::kafka::admin::AdminRequest) -> u32 = <faultline_types::kafka::admin::AdminRequest>::wire_size;
    { fn pin(it: Box<faultline_types::kafka::admin::AdminRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::admin::AdminRequest>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__admin__AdminResponse() {
    use faultline_types::kafka::admin::AdminResponse as It;
    fields!(It::Failed { 0: models::kafka::protocol::ErrorCode });
    fields!(It::Topics { 0: Vec<(models::id::Topic, models::kafka::protocol::ErrorCode)> });
    fields!(It::Partitions { 0: Vec<(models::id::TopicPartition, models::kafka::protocol::ErrorCode)> });
    fields!(It::Reassignments { 0: Vec<(models::id::TopicPartition, faultline_types::kafka::assignment::Assignment)> });
    fields!(It::Description { brokers: Vec<models::id::BrokerId>, partitions: Vec<models::kafka::protocol::PartitionLeadership> });
    all_variants!("faultline_types::kafka::admin::AdminResponse", It::Done, It::Failed(_), It::Topics(_), It::Partitions(_), It::Reassignments(_), It::Description { brokers: _, partitions: _ });
    let _: fn(&faultline_types::kafka::admin::AdminResponse) -> u32 = <faultline_types::kafka::admin::AdminResponse>::wire_size;
    { fn pin(it: Box<faultline_types::kafka::admin::AdminResponse>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::convert::From<std::result::Result<(), models::kafka::protocol::ErrorCode>> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__admin__ElectionType() {
    use faultline_types::kafka::admin::ElectionType as It;
    all_variants!("faultline_types::kafka::admin::ElectionType", It::Preferred, It::Unclean);
    { fn pin(it: Box<faultline_types::kafka::admin::ElectionType>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::admin::ElectionType>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__admin__TopicDefinition() {
    use faultline_types::kafka::admin::TopicDefinition as It;
    fields!(It { topic: models::id::Topic, id: models::id::TopicId, partitions: u16, replication_factor: u16, assignment: Vec<std::sync::Arc<[models::id::BrokerId]>>, properties: faultline_types::kafka::dynamic_config::Properties });
    all_fields!("faultline_types::kafka::admin::TopicDefinition", It { topic: _, id: _, partitions: _, replication_factor: _, assignment: _, properties: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::admin::TopicDefinition>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::admin::TopicDefinition>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__assignment__Assignment() {
    use faultline_types::kafka::assignment::Assignment as It;
    fields!(It { replicas: std::sync::Arc<[models::id::BrokerId]>, adding: std::sync::Arc<[models::id::BrokerId]>, removing: std::sync::Arc<[models::id::BrokerId]> });
    all_fields!("faultline_types::kafka::assignment::Assignment", It { replicas: _, adding: _, removing: _ }, It { ..any() });
    { fn pin(a0: (impl std::convert::Into<std::sync::Arc<[models::id::BrokerId]>>)) -> faultline_types::kafka::assignment::Assignment { <faultline_types::kafka::assignment::Assignment>::settled(a0) } }
    let _: fn(&[models::id::BrokerId], &[models::id::BrokerId]) -> faultline_types::kafka::assignment::Assignment = <faultline_types::kafka::assignment::Assignment>::moving;
    let _: fn(&faultline_types::kafka::assignment::Assignment) -> bool = <faultline_types::kafka::assignment::Assignment>::is_moving;
    let _: fn(&faultline_types::kafka::assignment::Assignment) -> std::sync::Arc<[models::id::BrokerId]> = <faultline_types::kafka::assignment::Assignment>::original;
    let _: fn(&faultline_types::kafka::assignment::Assignment) -> std::sync::Arc<[models::id::BrokerId]> = <faultline_types::kafka::assignment::Assignment>::target;
    { fn pin(it: Box<faultline_types::kafka::assignment::Assignment>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::assignment::Assignment>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__bootstrap__BootstrapList() {
    use faultline_types::kafka::bootstrap::BootstrapList as It;
    let _: fn(&faultline_types::kafka::bootstrap::BootstrapList, models::id::BrokerId) -> bool = <faultline_types::kafka::bootstrap::BootstrapList>::includes;
    let _: fn(&faultline_types::kafka::bootstrap::BootstrapList) -> bool = <faultline_types::kafka::bootstrap::BootstrapList>::is_all;
    { fn pin<'this>(a0: &'this faultline_types::kafka::bootstrap::BootstrapList) -> (impl std::iter::Iterator<Item = models::id::BrokerId> + 'this) { <faultline_types::kafka::bootstrap::BootstrapList>::listed(a0) } }
    { fn pin(it: Box<faultline_types::kafka::bootstrap::BootstrapList>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::iter::FromIterator<models::id::BrokerId> + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::bootstrap::BootstrapList>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__cleanup__Cleaned() {
    use faultline_types::kafka::cleanup::Cleaned as It;
    fields!(It { removed: faultline_types::ranges::Ranges, empty: std::collections::BTreeSet<u64>, horizons: std::collections::BTreeMap<u64, models::time::Instant> });
    all_fields!("faultline_types::kafka::cleanup::Cleaned", It { removed: _, empty: _, horizons: _ }, It { ..any() });
    let _: fn(&faultline_types::kafka::cleanup::Cleaned, u64, u64) -> bool = <faultline_types::kafka::cleanup::Cleaned>::is_gone;
    let _: fn(&faultline_types::kafka::cleanup::Cleaned, u64, u64, u32) -> u32 = <faultline_types::kafka::cleanup::Cleaned>::size;
    let _: fn(&mut faultline_types::kafka::cleanup::Cleaned, &faultline_types::kafka::cleanup::Cleaned, u64, u64) = <faultline_types::kafka::cleanup::Cleaned>::copy_batch;
    let _: fn(&mut faultline_types::kafka::cleanup::Cleaned, u64) = <faultline_types::kafka::cleanup::Cleaned>::truncate;
    { fn pin(it: Box<faultline_types::kafka::cleanup::Cleaned>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__cleanup__Key() {
    use faultline_types::kafka::cleanup::Key as It;
    has_type!(<faultline_types::kafka::cleanup::Key>::UNIQUE, faultline_types::kafka::cleanup::Key);
    has_type!(<faultline_types::kafka::cleanup::Key>::NULL, faultline_types::kafka::cleanup::Key);
    { const fn pin(a0: u64, a1: bool) -> faultline_types::kafka::cleanup::Key { let _: fn(u64, bool) -> faultline_types::kafka::cleanup::Key = <faultline_types::kafka::cleanup::Key>::new; <faultline_types::kafka::cleanup::Key>::new(a0, a1) } }
    { const fn pin(a0: faultline_types::kafka::cleanup::Key) -> Option<u64> { let _: fn(faultline_types::kafka::cleanup::Key) -> Option<u64> = <faultline_types::kafka::cleanup::Key>::id; <faultline_types::kafka::cleanup::Key>::id(a0) } }
    { const fn pin(a0: faultline_types::kafka::cleanup::Key) -> bool { let _: fn(faultline_types::kafka::cleanup::Key) -> bool = <faultline_types::kafka::cleanup::Key>::is_tombstone; <faultline_types::kafka::cleanup::Key>::is_tombstone(a0) } }
    { fn pin(it: Box<faultline_types::kafka::cleanup::Key>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + faultline_types::packed::Row<Columns = [u64; 1]> + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::cleanup::Key>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__cleanup__config__CleanupPolicy() {
    use faultline_types::kafka::cleanup::config::CleanupPolicy as It;
    fields!(It { compacts: bool, deletes: bool });
    has_type!(<faultline_types::kafka::cleanup::config::CleanupPolicy>::DELETE, faultline_types::kafka::cleanup::config::CleanupPolicy);
    { fn pin(it: Box<faultline_types::kafka::cleanup::config::CleanupPolicy>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::cleanup::config::CleanupPolicy>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__cleanup__config__Ratio() {
    use faultline_types::kafka::cleanup::config::Ratio as It;
    has_type!(<faultline_types::kafka::cleanup::config::Ratio>::ZERO, faultline_types::kafka::cleanup::config::Ratio);
    has_type!(<faultline_types::kafka::cleanup::config::Ratio>::HALF, faultline_types::kafka::cleanup::config::Ratio);
    { const fn pin(a0: faultline_types::kafka::cleanup::config::Ratio, a1: u64) -> u64 { let _: fn(faultline_types::kafka::cleanup::config::Ratio, u64) -> u64 = <faultline_types::kafka::cleanup::config::Ratio>::of; <faultline_types::kafka::cleanup::config::Ratio>::of(a0, a1) } }
    { fn pin(it: Box<faultline_types::kafka::cleanup::config::Ratio>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::cleanup::config::Ratio>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__cleanup__events__CleanupEvent() {
    use faultline_types::kafka::cleanup::events::CleanupEvent as It;
    fields!(It::Keys { partition: models::id::TopicPartition, values: std::sync::Arc<[models::id::ValueId]>, keys: Vec<faultline_types::kafka::cleanup::Key> });
    fields!(It::Compacted { partition: models::id::TopicPartition, removed: faultline_types::ranges::Ranges, is_copied: bool });
    fields!(It::RecordsDeleted { partition: models::id::TopicPartition, below: u64 });
    fields!(It::DeletionConfirmed { partition: models::id::TopicPartition, below: u64, live: Vec<models::id::BrokerId> });
    all_variants!("faultline_types::kafka::cleanup::events::CleanupEvent", It::Keys { partition: _, values: _, keys: _ }, It::Compacted { partition: _, removed: _, is_copied: _ }, It::RecordsDeleted { partition: _, below: _ }, It::DeletionConfirmed { partition: _, below: _, live: _ });
    { const fn pin(a0: &faultline_types::kafka::cleanup::events::CleanupEvent) -> models::id::TopicPartition { let _: fn(&faultline_types::kafka::cleanup::events::CleanupEvent) -> models::id::TopicPartition = <faultline_types::kafka::cleanup::events::CleanupEvent>::partition; <faultline_types::kafka::cleanup::events::CleanupEvent>::partition(a0) } }
    { fn pin(it: Box<faultline_types::kafka::cleanup::events::CleanupEvent>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<models::observation::Observation>) -> Box<impl ?Sized + std::convert::From<faultline_types::kafka::cleanup::events::CleanupEvent>> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::cleanup::events::CleanupEvent>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__cleanup__events__ExpiredOffsets() {
    use faultline_types::kafka::cleanup::events::ExpiredOffsets as It;
    fields!(It { group: models::id::Group, state: models::observation::GroupState, subscribed: Vec<models::id::Topic>, offsets: Vec<(models::id::TopicPartition, models::time::Span)>, retention: models::time::Span });
    all_fields!("faultline_types::kafka::cleanup::events::ExpiredOffsets", It { group: _, state: _, subscribed: _, offsets: _, retention: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::cleanup::events::ExpiredOffsets>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::cleanup::events::ExpiredOffsets>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__cleanup__messages__DeleteRecords() {
    use faultline_types::kafka::cleanup::messages::DeleteRecords as It;
    fields!(It { offsets: Vec<(models::id::TopicPartition, Option<u64>)>, timeout: models::time::Span });
    all_fields!("faultline_types::kafka::cleanup::messages::DeleteRecords", It { offsets: _, timeout: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::cleanup::messages::DeleteRecords>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::cleanup::messages::DeleteRecords>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__cleanup__messages__FetchDetail() {
    use faultline_types::kafka::cleanup::messages::FetchDetail as It;
    fields!(It { keys: Vec<faultline_types::kafka::cleanup::Key>, cleaned: faultline_types::kafka::cleanup::Cleaned });
    all_fields!("faultline_types::kafka::cleanup::messages::FetchDetail", It { keys: _, cleaned: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::cleanup::messages::FetchDetail>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__cleanup__messages__FetchDetails() {
    has_type!(*any::<&faultline_types::kafka::cleanup::messages::FetchDetails>(), std::collections::BTreeMap<models::id::TopicPartition, faultline_types::kafka::cleanup::messages::FetchDetail>);
}
fn faultline_types__kafka__cleanup__messages__KeyedFetch() {
    use faultline_types::kafka::cleanup::messages::KeyedFetch as It;
    fields!(It { response: models::kafka::protocol::FetchResponse, details: faultline_types::kafka::cleanup::messages::FetchDetails });
    all_fields!("faultline_types::kafka::cleanup::messages::KeyedFetch", It { response: _, details: _ }, It { ..any() });
    let _: fn(&faultline_types::kafka::cleanup::messages::KeyedFetch) -> u32 = <faultline_types::kafka::cleanup::messages::KeyedFetch>::wire_size;
    { fn pin(it: Box<faultline_types::kafka::cleanup::messages::KeyedFetch>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__cleanup__messages__KeyedProduce() {
    use faultline_types::kafka::cleanup::messages::KeyedProduce as It;
    fields!(It { request: models::kafka::protocol::ProduceRequest, keys: Vec<faultline_types::kafka::cleanup::Key> });
    all_fields!("faultline_types::kafka::cleanup::messages::KeyedProduce", It { request: _, keys: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::cleanup::messages::KeyedProduce>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::cleanup::messages::KeyedProduce>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__cleanup__messages__LowWatermark() {
    has_type!(*any::<&faultline_types::kafka::cleanup::messages::LowWatermark>(), (models::id::TopicPartition, std::result::Result<u64, models::kafka::protocol::ErrorCode>));
}
fn faultline_types__kafka__cleanup__messages__TimestampCandidates() {
    use faultline_types::kafka::cleanup::messages::TimestampCandidates as It;
    fields!(It { batches: Vec<std::sync::Arc<models::kafka::protocol::RecordBatch>>, hidden: faultline_types::ranges::Ranges });
    all_fields!("faultline_types::kafka::cleanup::messages::TimestampCandidates", It { batches: _, hidden: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::cleanup::messages::TimestampCandidates>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__cleanup__messages__TimestampSearch() {
    use faultline_types::kafka::cleanup::messages::TimestampSearch as It;
    fields!(It { partition: models::id::TopicPartition, current_leader_epoch: Option<i32>, since: Option<models::time::Instant> });
    all_fields!("faultline_types::kafka::cleanup::messages::TimestampSearch", It { partition: _, current_leader_epoch: _, since: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::cleanup::messages::TimestampSearch>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::cleanup::messages::TimestampSearch>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__connect__MirrorMode() {
    use faultline_types::kafka::connect::MirrorMode as It;
    all_variants!("faultline_types::kafka::connect::MirrorMode", It::Dedicated, It::Connect, _);
    { fn pin(it: Box<faultline_types::kafka::connect::MirrorMode>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::connect::MirrorMode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__connect__SyncLocation() {
    use faultline_types::kafka::connect::SyncLocation as It;
    all_variants!("faultline_types::kafka::connect::SyncLocation", It::Source, It::Target, _);
    { fn pin(it: Box<faultline_types::kafka::connect::SyncLocation>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::connect::SyncLocation>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__connect__Tolerance() {
    use faultline_types::kafka::connect::Tolerance as It;
    all_variants!("faultline_types::kafka::connect::Tolerance", It::None, It::All, _);
    { fn pin(it: Box<faultline_types::kafka::connect::Tolerance>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::connect::Tolerance>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__constraints__Constraints() {
    use faultline_types::kafka::constraints::Constraints as It;
    fields!(It { replicas: Vec<faultline_types::kafka::constraints::RackCount>, observers: Vec<faultline_types::kafka::constraints::RackCount>, promotion: faultline_types::kafka::constraints::Promotion });
    all_fields!("faultline_types::kafka::constraints::Constraints", It { replicas: _, observers: _, promotion: _ }, It { ..any() });
    let _: fn(&str) -> std::result::Result<faultline_types::kafka::constraints::Constraints, String> = <faultline_types::kafka::constraints::Constraints>::parse;
    let _: fn(usize, usize, faultline_types::kafka::constraints::Promotion) -> faultline_types::kafka::constraints::Constraints = <faultline_types::kafka::constraints::Constraints>::of_counts;
    let _: fn(&faultline_types::kafka::constraints::Constraints) -> String = <faultline_types::kafka::constraints::Constraints>::to_json;
    let _: fn(&faultline_types::kafka::constraints::Constraints) -> usize = <faultline_types::kafka::constraints::Constraints>::synchronous_count;
    let _: fn(&faultline_types::kafka::constraints::Constraints) -> usize = <faultline_types::kafka::constraints::Constraints>::observer_count;
    let _: fn(&faultline_types::kafka::constraints::Constraints) -> usize = <faultline_types::kafka::constraints::Constraints>::factor;
    { fn pin<'a>(a0: &faultline_types::kafka::constraints::Constraints, a1: &'a [models::id::BrokerId]) -> &'a [models::id::BrokerId] { let _: fn(&faultline_types::kafka::constraints::Constraints, &'a [models::id::BrokerId]) -> &'a [models::id::BrokerId] = <faultline_types::kafka::constraints::Constraints>::observers_of; <faultline_types::kafka::constraints::Constraints>::observers_of(a0, a1) } }
    let _: fn(&faultline_types::kafka::constraints::Constraints, usize, bool) -> usize = <faultline_types::kafka::constraints::Constraints>::isr_target;
    let _: fn(&faultline_types::kafka::constraints::Constraints, &[(models::id::BrokerId, Option<&str>)], usize) -> Option<Vec<models::id::BrokerId>> = <faultline_types::kafka::constraints::Constraints>::place;
    { fn pin(it: Box<faultline_types::kafka::constraints::Constraints>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__constraints__Promotion() {
    use faultline_types::kafka::constraints::Promotion as It;
    all_variants!("faultline_types::kafka::constraints::Promotion", It::UnderMinIsr, It::UnderReplicated, It::LeaderIsObserver);
    has_type!(<faultline_types::kafka::constraints::Promotion>::ALL, [faultline_types::kafka::constraints::Promotion; 3]);
    { const fn pin(a0: faultline_types::kafka::constraints::Promotion) -> &'static str { let _: fn(faultline_types::kafka::constraints::Promotion) -> &'static str = <faultline_types::kafka::constraints::Promotion>::word; <faultline_types::kafka::constraints::Promotion>::word(a0) } }
    { const fn pin(a0: faultline_types::kafka::constraints::Promotion, a1: usize, a2: usize, a3: bool) -> usize { let _: fn(faultline_types::kafka::constraints::Promotion, usize, usize, bool) -> usize = <faultline_types::kafka::constraints::Promotion>::target; <faultline_types::kafka::constraints::Promotion>::target(a0, a1, a2, a3) } }
    { fn pin(it: Box<faultline_types::kafka::constraints::Promotion>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__constraints__RackCount() {
    use faultline_types::kafka::constraints::RackCount as It;
    fields!(It { count: u16, rack: Option<String> });
    all_fields!("faultline_types::kafka::constraints::RackCount", It { count: _, rack: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::constraints::RackCount>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__dynamic_config__DynamicConfigs() {
    use faultline_types::kafka::dynamic_config::DynamicConfigs as It;
    let _: fn(&faultline_types::kafka::dynamic_config::DynamicConfigs) -> bool = <faultline_types::kafka::dynamic_config::DynamicConfigs>::is_empty;
    { fn pin<'this>(a0: &'this faultline_types::kafka::dynamic_config::DynamicConfigs) -> (impl std::iter::Iterator<Item = (faultline_types::kafka::dynamic_config::Resource, &'this faultline_types::kafka::dynamic_config::Properties)>) { <faultline_types::kafka::dynamic_config::DynamicConfigs>::iter(a0) } }
    let _: for<'this> fn(&'this faultline_types::kafka::dynamic_config::DynamicConfigs, faultline_types::kafka::dynamic_config::Resource, &str) -> Option<&'this str> = <faultline_types::kafka::dynamic_config::DynamicConfigs>::get;
    let _: fn(&mut faultline_types::kafka::dynamic_config::DynamicConfigs, faultline_types::kafka::dynamic_config::Resource, &faultline_types::kafka::dynamic_config::PropertyChanges) = <faultline_types::kafka::dynamic_config::DynamicConfigs>::alter;
    let _: fn(&mut faultline_types::kafka::dynamic_config::DynamicConfigs, faultline_types::kafka::dynamic_config::Resource, faultline_types::kafka::dynamic_config::Properties) = <faultline_types::kafka::dynamic_config::DynamicConfigs>::replace;
    let _: fn(&faultline_types::kafka::dynamic_config::DynamicConfigs) -> bool = <faultline_types::kafka::dynamic_config::DynamicConfigs>::enables_unclean_elections;
    let _: fn(&faultline_types::kafka::dynamic_config::DynamicConfigs, faultline_types::kafka::dynamic_config::Resource, &models::kafka::config::BrokerConfig) -> Option<models::kafka::config::BrokerConfig> = <faultline_types::kafka::dynamic_config::DynamicConfigs>::overlay;
    let _: fn(&faultline_types::kafka::dynamic_config::DynamicConfigs, models::id::BrokerId, &models::kafka::config::BrokerConfig) -> models::kafka::config::BrokerConfig = <faultline_types::kafka::dynamic_config::DynamicConfigs>::of_broker;
    { fn pin<T: models::options::OptionValue>(a0: &faultline_types::kafka::dynamic_config::DynamicConfigs, a1: models::id::Topic, a2: &str) -> Option<T> { let _: fn(&faultline_types::kafka::dynamic_config::DynamicConfigs, models::id::Topic, &str) -> Option<T> = <faultline_types::kafka::dynamic_config::DynamicConfigs>::of_topic::<T>; <faultline_types::kafka::dynamic_config::DynamicConfigs>::of_topic::<T>(a0, a1, a2) } }
    let _: fn(&faultline_types::kafka::dynamic_config::DynamicConfigs, faultline_types::kafka::dynamic_config::Throttle, models::id::BrokerId) -> Option<u64> = <faultline_types::kafka::dynamic_config::DynamicConfigs>::throttle_rate;
    let _: fn(&faultline_types::kafka::dynamic_config::DynamicConfigs, faultline_types::kafka::dynamic_config::Throttle, models::id::TopicPartition, models::id::BrokerId) -> bool = <faultline_types::kafka::dynamic_config::DynamicConfigs>::is_throttled;
    { fn pin(it: Box<Vec<(faultline_types::kafka::dynamic_config::Resource, faultline_types::kafka::dynamic_config::Properties)>>) -> Box<impl ?Sized + std::convert::From<faultline_types::kafka::dynamic_config::DynamicConfigs>> { it } }
    { fn pin(it: Box<faultline_types::kafka::dynamic_config::DynamicConfigs>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::convert::From<Vec<(faultline_types::kafka::dynamic_config::Resource, std::collections::BTreeMap<String, String>)>> + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::dynamic_config::DynamicConfigs>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__dynamic_config__Properties() {
    has_type!(*any::<&faultline_types::kafka::dynamic_config::Properties>(), std::collections::BTreeMap<String, String>);
}
fn faultline_types__kafka__dynamic_config__PropertyChanges() {
    has_type!(*any::<&faultline_types::kafka::dynamic_config::PropertyChanges>(), std::collections::BTreeMap<String, Option<String>>);
}
fn faultline_types__kafka__dynamic_config__Resource() {
    use faultline_types::kafka::dynamic_config::Resource as It;
    fields!(It::Broker { 0: models::id::BrokerId });
    fields!(It::Topic { 0: models::id::Topic });
    all_variants!("faultline_types::kafka::dynamic_config::Resource", It::Cluster, It::Broker(_), It::Topic(_));
    let _: fn(faultline_types::kafka::dynamic_config::Resource) -> Vec<&'static str> = <faultline_types::kafka::dynamic_config::Resource>::properties;
    let _: fn(faultline_types::kafka::dynamic_config::Resource, &str, &str) -> std::result::Result<(), models::options::OptionError> = <faultline_types::kafka::dynamic_config::Resource>::check;
    { fn pin(it: Box<faultline_types::kafka::dynamic_config::Resource>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::dynamic_config::Resource>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__dynamic_config__Throttle() {
    use faultline_types::kafka::dynamic_config::Throttle as It;
    all_variants!("faultline_types::kafka::dynamic_config::Throttle", It::Leader, It::Follower);
    has_type!(<faultline_types::kafka::dynamic_config::Throttle>::ALL, [faultline_types::kafka::dynamic_config::Throttle; 2]);
    { const fn pin(a0: faultline_types::kafka::dynamic_config::Throttle) -> &'static str { let _: fn(faultline_types::kafka::dynamic_config::Throttle) -> &'static str = <faultline_types::kafka::dynamic_config::Throttle>::rate_property; <faultline_types::kafka::dynamic_config::Throttle>::rate_property(a0) } }
    { const fn pin(a0: faultline_types::kafka::dynamic_config::Throttle) -> &'static str { let _: fn(faultline_types::kafka::dynamic_config::Throttle) -> &'static str = <faultline_types::kafka::dynamic_config::Throttle>::replicas_property; <faultline_types::kafka::dynamic_config::Throttle>::replicas_property(a0) } }
    { fn pin(it: Box<faultline_types::kafka::dynamic_config::Throttle>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__group__consumer__ConsumerGroupState() {
    use faultline_types::kafka::group::consumer::ConsumerGroupState as It;
    fields!(It { group: models::id::Group, epoch: i32, target_epoch: i32, metadata_hash: u64, members: std::collections::BTreeMap<models::id::MemberId, faultline_types::kafka::group::consumer::ConsumerMember> });
    all_fields!("faultline_types::kafka::group::consumer::ConsumerGroupState", It { group: _, epoch: _, target_epoch: _, metadata_hash: _, members: _ }, It { ..any() });
    { const fn pin(a0: models::id::Group) -> faultline_types::kafka::group::consumer::ConsumerGroupState { let _: fn(models::id::Group) -> faultline_types::kafka::group::consumer::ConsumerGroupState = <faultline_types::kafka::group::consumer::ConsumerGroupState>::new; <faultline_types::kafka::group::consumer::ConsumerGroupState>::new(a0) } }
    let _: fn(&faultline_types::kafka::group::consumer::ConsumerGroupState) -> models::observation::GroupState = <faultline_types::kafka::group::consumer::ConsumerGroupState>::state;
    { fn pin(it: Box<faultline_types::kafka::group::consumer::ConsumerGroupState>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::group::consumer::ConsumerGroupState>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__group__consumer__ConsumerHeartbeat() {
    use faultline_types::kafka::group::consumer::ConsumerHeartbeat as It;
    fields!(It { group: models::id::Group, member: models::id::MemberId, member_epoch: i32, instance: models::application::Blob, rebalance_timeout: Option<models::time::Span>, topics: Option<std::sync::Arc<[models::id::Topic]>>, assignor: Option<models::kafka::group::config::ServerAssignor>, owned: Option<std::sync::Arc<[models::id::TopicPartition]>> });
    all_fields!("faultline_types::kafka::group::consumer::ConsumerHeartbeat", It { group: _, member: _, member_epoch: _, instance: _, rebalance_timeout: _, topics: _, assignor: _, owned: _ }, It { ..any() });
    has_type!(<faultline_types::kafka::group::consumer::ConsumerHeartbeat>::JOIN, i32);
    has_type!(<faultline_types::kafka::group::consumer::ConsumerHeartbeat>::LEAVE, i32);
    has_type!(<faultline_types::kafka::group::consumer::ConsumerHeartbeat>::LEAVE_TEMPORARILY, i32);
    { fn pin(it: Box<faultline_types::kafka::group::consumer::ConsumerHeartbeat>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::group::consumer::ConsumerHeartbeat>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__group__consumer__ConsumerHeartbeatResponse() {
    use faultline_types::kafka::group::consumer::ConsumerHeartbeatResponse as It;
    fields!(It { member_epoch: i32, heartbeat_interval: models::time::Span, assignment: Option<std::sync::Arc<[models::id::TopicPartition]>> });
    all_fields!("faultline_types::kafka::group::consumer::ConsumerHeartbeatResponse", It { member_epoch: _, heartbeat_interval: _, assignment: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::group::consumer::ConsumerHeartbeatResponse>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__group__consumer__ConsumerMember() {
    use faultline_types::kafka::group::consumer::ConsumerMember as It;
    fields!(It { instance: models::application::Blob, rebalance_timeout: models::time::Span, topics: std::sync::Arc<[models::id::Topic]>, assignor: Option<models::kafka::group::config::ServerAssignor>, state: faultline_types::kafka::group::consumer::MemberState, epoch: i32, previous_epoch: i32, target: std::sync::Arc<[models::id::TopicPartition]>, assigned: std::sync::Arc<[(models::id::TopicPartition, i32)]>, revoking: std::sync::Arc<[(models::id::TopicPartition, i32)]> });
    all_fields!("faultline_types::kafka::group::consumer::ConsumerMember", It { instance: _, rebalance_timeout: _, topics: _, assignor: _, state: _, epoch: _, previous_epoch: _, target: _, assigned: _, revoking: _ }, It { ..any() });
    { fn pin(a0: &faultline_types::kafka::group::consumer::ConsumerMember) -> (impl std::iter::Iterator<Item = (models::id::TopicPartition, i32)>) { <faultline_types::kafka::group::consumer::ConsumerMember>::held(a0) } }
    let _: fn(&faultline_types::kafka::group::consumer::ConsumerMember) -> std::sync::Arc<[models::id::TopicPartition]> = <faultline_types::kafka::group::consumer::ConsumerMember>::assignment;
    let _: fn(&faultline_types::kafka::group::consumer::ConsumerMember, i32) -> bool = <faultline_types::kafka::group::consumer::ConsumerMember>::is_reconciled_to;
    { fn pin(it: Box<faultline_types::kafka::group::consumer::ConsumerMember>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::group::consumer::ConsumerMember>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__group__consumer__MemberState() {
    use faultline_types::kafka::group::consumer::MemberState as It;
    all_variants!("faultline_types::kafka::group::consumer::MemberState", It::Stable, It::UnrevokedPartitions, It::UnreleasedPartitions);
    { fn pin(it: Box<faultline_types::kafka::group::consumer::MemberState>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::group::consumer::MemberState>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__kraft__metadata_version__MetadataVersion() {
    use faultline_types::kafka::kraft::metadata_version::MetadataVersion as It;
    fields!(It { major: u8, minor: u8 });
    all_fields!("faultline_types::kafka::kraft::metadata_version::MetadataVersion", It { major: _, minor: _ }, It { ..any() });
    has_type!(<faultline_types::kafka::kraft::metadata_version::MetadataVersion>::LOG_DIRS, faultline_types::kafka::kraft::metadata_version::MetadataVersion);
    let _: fn(faultline_types::kafka::kraft::metadata_version::MetadataVersion, faultline_types::kafka::kraft::metadata_version::MetadataVersion) -> bool = <faultline_types::kafka::kraft::metadata_version::MetadataVersion>::can_downgrade_to;
    { fn pin(it: Box<faultline_types::kafka::kraft::metadata_version::MetadataVersion>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::kraft::metadata_version::MetadataVersion>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__migration__DriverError() {
    use faultline_types::kafka::migration::DriverError as It;
    all_variants!("faultline_types::kafka::migration::DriverError", It::BadVersion, It::SessionExpired, It::ControllerMoved, It::NoNode, It::NodeExists, It::Unreadable);
    { fn pin(it: Box<faultline_types::kafka::migration::DriverError>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::migration::DriverError>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__migration__DriverState() {
    use faultline_types::kafka::migration::DriverState as It;
    all_variants!("faultline_types::kafka::migration::DriverState", It::Uninitialized, It::Inactive, It::WaitForControllerQuorum, It::WaitForBrokers, It::BecomeController, It::ZkMigration, It::SyncKraftToZk, It::KraftControllerToBrokerComm, It::DualWrite);
    { fn pin(it: Box<faultline_types::kafka::migration::DriverState>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::migration::DriverState>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__migration__KraftControl() {
    use faultline_types::kafka::migration::KraftControl as It;
    fields!(It::LeaderAndIsr { request: models::kafka::protocol::LeaderAndIsrRequest, is_full: bool });
    fields!(It::UpdateMetadata { request: models::kafka::protocol::UpdateMetadataRequest, is_full: bool });
    fields!(It::StopReplica { 0: models::kafka::protocol::StopReplicaRequest });
    all_variants!("faultline_types::kafka::migration::KraftControl", It::LeaderAndIsr { request: _, is_full: _ }, It::UpdateMetadata { request: _, is_full: _ }, It::StopReplica(_));
    let _: fn(&faultline_types::kafka::migration::KraftControl) -> u32 = <faultline_types::kafka::migration::KraftControl>::wire_size;
    { fn pin(it: Box<faultline_types::kafka::migration::KraftControl>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__migration__MigrationEvent() {
    use faultline_types::kafka::migration::MigrationEvent as It;
    fields!(It::Restarted { mode: faultline_types::kafka::migration::NodeMode });
    fields!(It::Registered { broker_epoch: i64 });
    fields!(It::Driver { state: faultline_types::kafka::migration::DriverState });
    fields!(It::DriverFailed { state: faultline_types::kafka::migration::DriverState, error: faultline_types::kafka::migration::DriverError });
    fields!(It::ControllerKind { is_kraft: bool });
    all_variants!("faultline_types::kafka::migration::MigrationEvent", It::QuorumCreated, It::QuorumRemoved, It::Restarted { mode: _ }, It::Registered { broker_epoch: _ }, It::Driver { state: _ }, It::DriverFailed { state: _, error: _ }, It::DriverRecovered, It::ControllerKind { is_kraft: _ }, It::FullRequest, It::LagHidden);
    { fn pin(it: Box<faultline_types::kafka::migration::MigrationEvent>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::migration::MigrationEvent>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__migration__MigrationState() {
    use faultline_types::kafka::migration::MigrationState as It;
    all_variants!("faultline_types::kafka::migration::MigrationState", It::PreMigration, It::Migration, It::PostMigration);
    { fn pin(it: Box<faultline_types::kafka::migration::MigrationState>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::migration::MigrationState>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__migration__NodeMode() {
    use faultline_types::kafka::migration::NodeMode as It;
    all_variants!("faultline_types::kafka::migration::NodeMode", It::ZooKeeper, It::Migrating, It::Kraft);
    { fn pin(it: Box<faultline_types::kafka::migration::NodeMode>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::migration::NodeMode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__start__Backlog() {
    use faultline_types::kafka::start::Backlog as It;
    fields!(It::Bytes { 0: u64 });
    all_variants!("faultline_types::kafka::start::Backlog", It::Bytes(_), It::Stuck);
    { fn pin(it: Box<faultline_types::kafka::start::Backlog>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::start::Backlog>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__start__GroupStart() {
    use faultline_types::kafka::start::GroupStart as It;
    fields!(It { lag: u64, is_stopped: bool });
    all_fields!("faultline_types::kafka::start::GroupStart", It { lag: _, is_stopped: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::start::GroupStart>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::start::GroupStart>) -> Box<impl ?Sized + serde::Deserialize<'de>> where faultline_types::kafka::start::GroupStart: std::default::Default { it } }
}
fn faultline_types__kafka__start__PartitionPreset() {
    use faultline_types::kafka::start::PartitionPreset as It;
    fields!(It { isr: Vec<models::id::BrokerId>, eligible: Vec<models::id::BrokerId>, behind: std::collections::BTreeMap<models::id::BrokerId, faultline_types::kafka::start::Backlog>, size: u64 });
    all_fields!("faultline_types::kafka::start::PartitionPreset", It { isr: _, eligible: _, behind: _, size: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::start::PartitionPreset>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__start__PartitionStart() {
    use faultline_types::kafka::start::PartitionStart as It;
    fields!(It { leader: Option<models::id::BrokerId>, isr: Option<Vec<models::id::BrokerId>>, eligible: Vec<models::id::BrokerId>, moving_to: Vec<models::id::BrokerId>, size: u64, lag: std::collections::BTreeMap<models::id::BrokerId, u64> });
    all_fields!("faultline_types::kafka::start::PartitionStart", It { leader: _, isr: _, eligible: _, moving_to: _, size: _, lag: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::start::PartitionStart>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::start::PartitionStart>) -> Box<impl ?Sized + serde::Deserialize<'de>> where faultline_types::kafka::start::PartitionStart: std::default::Default { it } }
}
fn faultline_types__kafka__start__Preset() {
    use faultline_types::kafka::start::Preset as It;
    let _: fn(faultline_types::kafka::start::PresetTables) -> faultline_types::kafka::start::Preset = <faultline_types::kafka::start::Preset>::new;
    let _: for<'this> fn(&'this faultline_types::kafka::start::Preset, models::id::Topic) -> Option<&'this faultline_types::kafka::constraints::Constraints> = <faultline_types::kafka::start::Preset>::constraints;
    { fn pin<'a>(a0: &faultline_types::kafka::start::Preset, a1: models::id::Topic, a2: &'a [models::id::BrokerId]) -> &'a [models::id::BrokerId] { let _: fn(&faultline_types::kafka::start::Preset, models::id::Topic, &'a [models::id::BrokerId]) -> &'a [models::id::BrokerId] = <faultline_types::kafka::start::Preset>::observers; <faultline_types::kafka::start::Preset>::observers(a0, a1, a2) } }
    let _: fn(&faultline_types::kafka::start::Preset, models::id::Topic, usize) -> usize = <faultline_types::kafka::start::Preset>::synchronous_count;
    let _: fn(&faultline_types::kafka::start::Preset, models::id::Topic, &[models::id::BrokerId]) -> Vec<models::id::BrokerId> = <faultline_types::kafka::start::Preset>::synchronous;
    let _: for<'this> fn(&'this faultline_types::kafka::start::Preset, models::id::TopicPartition) -> Option<&'this faultline_types::kafka::start::PartitionPreset> = <faultline_types::kafka::start::Preset>::partition;
    let _: fn(&faultline_types::kafka::start::Preset, models::id::TopicPartition, &[models::id::BrokerId], bool) -> Vec<models::id::BrokerId> = <faultline_types::kafka::start::Preset>::first_isr;
    let _: fn(&faultline_types::kafka::start::Preset) -> Option<u64> = <faultline_types::kafka::start::Preset>::copy_rate;
    { fn pin(it: Box<faultline_types::kafka::start::Preset>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__start__PresetTables() {
    use faultline_types::kafka::start::PresetTables as It;
    fields!(It { constraints: std::collections::BTreeMap<models::id::Topic, faultline_types::kafka::constraints::Constraints>, partitions: std::collections::BTreeMap<models::id::TopicPartition, faultline_types::kafka::start::PartitionPreset>, copy_rate: u64 });
    all_fields!("faultline_types::kafka::start::PresetTables", It { constraints: _, partitions: _, copy_rate: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::start::PresetTables>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__start__StartState() {
    use faultline_types::kafka::start::StartState as It;
    fields!(It { stopped: std::collections::BTreeSet<models::id::BrokerId>, stopped_servers: std::collections::BTreeSet<models::id::Sid>, partitions: std::collections::BTreeMap<String, std::collections::BTreeMap<u16, faultline_types::kafka::start::PartitionStart>>, groups: std::collections::BTreeMap<String, faultline_types::kafka::start::GroupStart>, copy_rate: Option<u64> });
    all_fields!("faultline_types::kafka::start::StartState", It { stopped: _, stopped_servers: _, partitions: _, groups: _, copy_rate: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::start::StartState>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::start::StartState>) -> Box<impl ?Sized + serde::Deserialize<'de>> where faultline_types::kafka::start::StartState: std::default::Default { it } }
}
fn faultline_types__kafka__tools__ActiveProducer() {
    use faultline_types::kafka::tools::ActiveProducer as It;
    fields!(It { producer: models::kafka::transaction::ProducerEpoch, last_sequence: Option<u32>, last_timestamp: models::time::Instant, coordinator_epoch: i32, transaction_start: Option<u64> });
    all_fields!("faultline_types::kafka::tools::ActiveProducer", It { producer: _, last_sequence: _, last_timestamp: _, coordinator_epoch: _, transaction_start: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::tools::ActiveProducer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__tools__Change() {
    use faultline_types::kafka::tools::Change as It;
    fields!(It::CreateTopic { definition: faultline_types::kafka::admin::TopicDefinition, colliding: Vec<models::id::Topic> });
    fields!(It::DeleteTopic { topic: models::id::Topic, id: models::id::TopicId });
    fields!(It::CreatePartitions { topic: models::id::Topic, count: u16, assignment: Vec<std::sync::Arc<[models::id::BrokerId]>> });
    fields!(It::EditConfigs { 0: faultline_types::kafka::tools::ConfigEdit });
    fields!(It::ElectLeaders { election: faultline_types::kafka::admin::ElectionType, partitions: Option<Vec<models::id::TopicPartition>> });
    fields!(It::Reassign { moves: Vec<(models::id::TopicPartition, Option<std::sync::Arc<[models::id::BrokerId]>>)>, keeps_factor: bool });
    fields!(It::UpdateMetadataVersion { level: faultline_types::kafka::kraft::metadata_version::MetadataVersion, may_downgrade: bool });
    all_variants!("faultline_types::kafka::tools::Change", It::CreateTopic { definition: _, colliding: _ }, It::DeleteTopic { topic: _, id: _ }, It::CreatePartitions { topic: _, count: _, assignment: _ }, It::EditConfigs(_), It::ElectLeaders { election: _, partitions: _ }, It::Reassign { moves: _, keeps_factor: _ }, It::UpdateMetadataVersion { level: _, may_downgrade: _ });
    { fn pin(it: Box<faultline_types::kafka::tools::Change>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::tools::Change>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__tools__ConfigEdit() {
    use faultline_types::kafka::tools::ConfigEdit as It;
    fields!(It { resource: faultline_types::kafka::dynamic_config::Resource, edits: std::collections::BTreeMap<String, faultline_types::kafka::tools::PropertyEdit>, deletes_others: bool });
    all_fields!("faultline_types::kafka::tools::ConfigEdit", It { resource: _, edits: _, deletes_others: _ }, It { ..any() });
    let _: fn(&faultline_types::kafka::tools::ConfigEdit, &faultline_types::kafka::dynamic_config::Properties) -> std::result::Result<faultline_types::kafka::dynamic_config::PropertyChanges, models::kafka::protocol::ErrorCode> = <faultline_types::kafka::tools::ConfigEdit>::resolve;
    { fn pin(it: Box<faultline_types::kafka::tools::ConfigEdit>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::tools::ConfigEdit>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__tools__GroupDescription() {
    use faultline_types::kafka::tools::GroupDescription as It;
    fields!(It::Classic { 0: models::kafka::group::messages::DescribedGroup });
    fields!(It::Consumer { 0: std::sync::Arc<faultline_types::kafka::group::consumer::ConsumerGroupState> });
    all_variants!("faultline_types::kafka::tools::GroupDescription", It::Classic(_), It::Consumer(_));
    { fn pin(it: Box<faultline_types::kafka::tools::GroupDescription>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__tools__LogDir() {
    use faultline_types::kafka::tools::LogDir as It;
    fields!(It { path: String, is_online: bool, replicas: Vec<(models::id::TopicPartition, u64)>, total_bytes: u64, usable_bytes: u64 });
    all_fields!("faultline_types::kafka::tools::LogDir", It { path: _, is_online: _, replicas: _, total_bytes: _, usable_bytes: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::tools::LogDir>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__tools__PropertyEdit() {
    use faultline_types::kafka::tools::PropertyEdit as It;
    fields!(It::Set { 0: String });
    fields!(It::Append { items: String, default: String });
    fields!(It::Subtract { items: String, default: String });
    all_variants!("faultline_types::kafka::tools::PropertyEdit", It::Set(_), It::Delete, It::Append { items: _, default: _ }, It::Subtract { items: _, default: _ });
    { fn pin(it: Box<faultline_types::kafka::tools::PropertyEdit>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::tools::PropertyEdit>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__tools__QuorumDescription() {
    use faultline_types::kafka::tools::QuorumDescription as It;
    fields!(It { leader: models::id::BrokerId, epoch: i32, high_watermark: Option<u64>, voters: Vec<(models::kafka::kraft::voters::Replica, Option<faultline_types::kafka::tools::QuorumProgress>)>, observers: Vec<(models::kafka::kraft::voters::Replica, faultline_types::kafka::tools::QuorumProgress)> });
    all_fields!("faultline_types::kafka::tools::QuorumDescription", It { leader: _, epoch: _, high_watermark: _, voters: _, observers: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::tools::QuorumDescription>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__tools__QuorumProgress() {
    use faultline_types::kafka::tools::QuorumProgress as It;
    fields!(It { log_end: u64, fetched_at: models::time::Instant, caught_up_at: Option<models::time::Instant> });
    all_fields!("faultline_types::kafka::tools::QuorumProgress", It { log_end: _, fetched_at: _, caught_up_at: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::tools::QuorumProgress>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__tools__ReplicaDetails() {
    use faultline_types::kafka::tools::ReplicaDetails as It;
    fields!(It { eligible: std::sync::Arc<[models::id::BrokerId]>, last_known_leader: Option<models::id::BrokerId>, in_failed_dirs: Vec<models::id::BrokerId> });
    all_fields!("faultline_types::kafka::tools::ReplicaDetails", It { eligible: _, last_known_leader: _, in_failed_dirs: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::tools::ReplicaDetails>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__kafka__tools__ToolRequest() {
    use faultline_types::kafka::tools::ToolRequest as It;
    fields!(It::Change { change: faultline_types::kafka::tools::Change, is_dry_run: bool });
    fields!(It::DescribeConfigs { 0: faultline_types::kafka::dynamic_config::Resource });
    fields!(It::DescribeGroups { 0: Option<models::id::Group> });
    fields!(It::DeleteOffsets { group: models::id::Group, has_consumers: bool, partitions: Vec<models::id::TopicPartition> });
    fields!(It::DescribeProducers { 0: Vec<models::id::TopicPartition> });
    fields!(It::DescribeTransactions { 0: Option<models::kafka::transaction::TransactionalId> });
    fields!(It::WriteMarkers { 0: Vec<(models::kafka::transaction::messages::Marker, models::id::TopicPartition)> });
    all_variants!("faultline_types::kafka::tools::ToolRequest", It::Change { change: _, is_dry_run: _ }, It::DescribeConfigs(_), It::DescribeLogDirs, It::DescribeQuorum, It::DescribeImage, It::DescribeGroups(_), It::DeleteOffsets { group: _, has_consumers: _, partitions: _ }, It::DescribeProducers(_), It::DescribeTransactions(_), It::WriteMarkers(_), _);
    { fn pin(it: Box<faultline_types::kafka::tools::ToolRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<models::kafka::protocol::Request>) -> Box<impl ?Sized + std::convert::From<faultline_types::kafka::tools::ToolRequest>> { it } }
    { fn pin<'de>(it: Box<faultline_types::kafka::tools::ToolRequest>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__kafka__tools__ToolResponse() {
    use faultline_types::kafka::tools::ToolResponse as It;
    fields!(It::Failed { 0: models::kafka::protocol::ErrorCode });
    fields!(It::Configs { file: std::sync::Arc<models::kafka::config::BrokerConfig>, dynamic: std::sync::Arc<faultline_types::kafka::dynamic_config::DynamicConfigs> });
    fields!(It::LogDirs { 0: Vec<faultline_types::kafka::tools::LogDir> });
    fields!(It::Quorum { 0: faultline_types::kafka::tools::QuorumDescription });
    fields!(It::Image { fenced: Vec<models::id::BrokerId>, partitions: Vec<(models::id::TopicPartition, faultline_types::kafka::tools::ReplicaDetails)> });
    fields!(It::Groups { 0: Vec<faultline_types::kafka::tools::GroupDescription> });
    fields!(It::OffsetsDeleted { 0: Vec<(models::id::TopicPartition, models::kafka::protocol::ErrorCode)> });
    fields!(It::Producers { 0: Vec<(models::id::TopicPartition, std::result::Result<Vec<faultline_types::kafka::tools::ActiveProducer>, models::kafka::protocol::ErrorCode>)> });
    fields!(It::Transactions { states: Vec<models::kafka::transaction::TxnRecord>, wall: models::time::Instant });
    all_variants!("faultline_types::kafka::tools::ToolResponse", It::Failed(_), It::Configs { file: _, dynamic: _ }, It::LogDirs(_), It::Quorum(_), It::Image { fenced: _, partitions: _ }, It::Groups(_), It::OffsetsDeleted(_), It::Producers(_), It::Transactions { states: _, wall: _ }, _);
    { fn pin(it: Box<faultline_types::kafka::tools::ToolResponse>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<models::kafka::protocol::Response>) -> Box<impl ?Sized + std::convert::From<faultline_types::kafka::tools::ToolResponse>> { it } }
}
fn faultline_types__opaque__StoredCode() {
    use faultline_types::opaque::StoredCode as It;
    { fn pin(it: Box<faultline_types::opaque::StoredCode>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::opaque::StoredCode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__opaque__StoredEvent() {
    use faultline_types::opaque::StoredEvent as It;
    { fn pin(it: Box<faultline_types::opaque::StoredEvent>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::opaque::StoredEvent>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__opaque__StoredLogs() {
    use faultline_types::opaque::StoredLogs as It;
    { fn pin(it: Box<faultline_types::opaque::StoredLogs>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::opaque::StoredLogs>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__opaque__StoredSupervision() {
    use faultline_types::opaque::StoredSupervision as It;
    { fn pin(it: Box<faultline_types::opaque::StoredSupervision>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::opaque::StoredSupervision>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__packed__Row() {
    { fn pin<T: faultline_types::packed::Row>(it: T) -> impl Copy { it } }
    { fn pin<T: faultline_types::packed::Row>(it: T::Columns) -> impl std::default::Default + std::convert::AsRef<[u64]> + std::convert::AsMut<[u64]> { it } }
    { struct It<Own, Columns>(Own, Columns);
      impl<Own, Columns> faultline_types::packed::Row for It<Own, Columns> where Self: Copy, Columns: std::default::Default + std::convert::AsRef<[u64]> + std::convert::AsMut<[u64]> { type Columns = Columns; fn to_columns(self: Self) -> Self::Columns { any() } fn from_columns(columns: Self::Columns) -> Self { any() } } }
    { fn pin(it: Box<Option<models::kafka::protocol::ProducerMark>>) -> Box<impl ?Sized + faultline_types::packed::Row<Columns = [u64; 3]>> { it } }
    { fn pin(it: Box<faultline_types::kafka::cleanup::Key>) -> Box<impl ?Sized + faultline_types::packed::Row<Columns = [u64; 1]>> { it } }
    { fn pin(it: Box<models::id::ValueId>) -> Box<impl ?Sized + faultline_types::packed::Row<Columns = [u64; 2]>> { it } }
    { fn pin(it: Box<models::kafka::config::Acks>) -> Box<impl ?Sized + faultline_types::packed::Row<Columns = [u64; 1]>> { it } }
    { fn pin(it: Box<u64>) -> Box<impl ?Sized + faultline_types::packed::Row<Columns = [u64; 1]>> { it } }
}
fn faultline_types__ranges__Ranges() {
    use faultline_types::ranges::Ranges as It;
    let _: fn(&mut faultline_types::ranges::Ranges, u64, u64) = <faultline_types::ranges::Ranges>::add;
    let _: fn(&mut faultline_types::ranges::Ranges, u64) = <faultline_types::ranges::Ranges>::truncate;
    let _: fn(&faultline_types::ranges::Ranges) -> u64 = <faultline_types::ranges::Ranges>::first_gap;
    let _: fn(&mut faultline_types::ranges::Ranges, &faultline_types::ranges::Ranges) = <faultline_types::ranges::Ranges>::add_all;
    let _: fn(&faultline_types::ranges::Ranges) -> bool = <faultline_types::ranges::Ranges>::is_empty;
    { fn pin(a0: &faultline_types::ranges::Ranges, a1: u64, a2: u64) -> (impl std::iter::Iterator<Item = (u64, u64)>) { <faultline_types::ranges::Ranges>::within(a0, a1, a2) } }
    let _: fn(&faultline_types::ranges::Ranges, u64, u64) -> u64 = <faultline_types::ranges::Ranges>::count;
    let _: fn(&faultline_types::ranges::Ranges, u64) -> u64 = <faultline_types::ranges::Ranges>::next_gap;
    { fn pin(a0: &faultline_types::ranges::Ranges, a1: u64, a2: u64) -> (impl std::iter::Iterator<Item = u64>) { <faultline_types::ranges::Ranges>::gaps(a0, a1, a2) } }
    let _: fn(&faultline_types::ranges::Ranges, u64) -> bool = <faultline_types::ranges::Ranges>::contains;
    { fn pin(a0: &faultline_types::ranges::Ranges) -> (impl std::iter::Iterator<Item = u64>) { <faultline_types::ranges::Ranges>::iter(a0) } }
    { fn pin(it: Box<faultline_types::ranges::Ranges>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<faultline_types::ranges::Ranges>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn faultline_types__waits__Bottleneck() {
    use faultline_types::waits::Bottleneck as It;
    { fn pin<S>(_: &faultline_types::waits::Bottleneck::<S>) { fields!(It::<S> { since: models::time::Instant, is_response: bool, rate: u64, round_trip: models::time::Span, limit: faultline_types::waits::Limit, by: Option<S> }); } }
    { fn pin<S>(_: &faultline_types::waits::Bottleneck::<S>) { all_fields!("faultline_types::waits::Bottleneck", It::<S> { since: _, is_response: _, rate: _, round_trip: _, limit: _, by: _ }, It::<S> { ..any() }); } }
    { fn pin<S: Clone>(it: Box<faultline_types::waits::Bottleneck<S>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<S: Copy>(it: Box<faultline_types::waits::Bottleneck<S>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<S: Eq>(it: Box<faultline_types::waits::Bottleneck<S>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<S: PartialEq>(it: Box<faultline_types::waits::Bottleneck<S>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<S: std::fmt::Debug>(it: Box<faultline_types::waits::Bottleneck<S>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Bottleneck<S>>) -> Box<impl ?Sized + Send> where S: Send { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Bottleneck<S>>) -> Box<impl ?Sized + Sync> where S: Sync { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Bottleneck<S>>) -> Box<impl ?Sized + Unpin> where S: Unpin { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Bottleneck<S>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where S: std::panic::RefUnwindSafe { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Bottleneck<S>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where S: std::panic::UnwindSafe { it } }
}
fn faultline_types__waits__Connection() {
    use faultline_types::waits::Connection as It;
    { fn pin<S>(_: &faultline_types::waits::Connection::<S>) { fields!(It::<S> { is_open: bool, stalled_since: Option<models::time::Instant>, blocked: Option<faultline_types::waits::Dropped<S>>, lost: Option<faultline_types::waits::Dropped<S>>, delay: faultline_types::waits::Delay<S>, bottleneck: Option<faultline_types::waits::Bottleneck<S>> }); } }
    { fn pin<S>(_: &faultline_types::waits::Connection::<S>) { all_fields!("faultline_types::waits::Connection", It::<S> { is_open: _, stalled_since: _, blocked: _, lost: _, delay: _, bottleneck: _ }, It::<S> { ..any() }); } }
    { fn pin<S: Clone>(it: Box<faultline_types::waits::Connection<S>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<S: Copy>(it: Box<faultline_types::waits::Connection<S>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<S: Eq>(it: Box<faultline_types::waits::Connection<S>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<S: PartialEq>(it: Box<faultline_types::waits::Connection<S>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<S: std::fmt::Debug>(it: Box<faultline_types::waits::Connection<S>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Connection<S>>) -> Box<impl ?Sized + Send> where S: Send { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Connection<S>>) -> Box<impl ?Sized + Sync> where S: Sync { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Connection<S>>) -> Box<impl ?Sized + Unpin> where S: Unpin { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Connection<S>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where S: std::panic::RefUnwindSafe { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Connection<S>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where S: std::panic::UnwindSafe { it } }
}
fn faultline_types__waits__Coordinator() {
    use faultline_types::waits::Coordinator as It;
    fields!(It::InitialDelay { 0: models::time::Span });
    fields!(It::Members { 0: Vec<(models::id::MemberId, models::time::Span)> });
    all_variants!("faultline_types::waits::Coordinator", It::Loading, It::InitialDelay(_), It::Members(_));
    { fn pin(it: Box<faultline_types::waits::Coordinator>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__waits__Delay() {
    use faultline_types::waits::Delay as It;
    { fn pin<S>(_: &faultline_types::waits::Delay::<S>) { fields!(It::<S> { length: models::time::Span, by: Option<S> }); } }
    { fn pin<S>(_: &faultline_types::waits::Delay::<S>) { all_fields!("faultline_types::waits::Delay", It::<S> { length: _, by: _ }, It::<S> { ..any() }); } }
    { fn pin<S: Clone>(it: Box<faultline_types::waits::Delay<S>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<S: Copy>(it: Box<faultline_types::waits::Delay<S>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<S: Eq>(it: Box<faultline_types::waits::Delay<S>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<S: PartialEq>(it: Box<faultline_types::waits::Delay<S>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<S: std::fmt::Debug>(it: Box<faultline_types::waits::Delay<S>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Delay<S>>) -> Box<impl ?Sized + Send> where S: Send { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Delay<S>>) -> Box<impl ?Sized + Sync> where S: Sync { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Delay<S>>) -> Box<impl ?Sized + Unpin> where S: Unpin { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Delay<S>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where S: std::panic::RefUnwindSafe { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Delay<S>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where S: std::panic::UnwindSafe { it } }
}
fn faultline_types__waits__Dropped() {
    use faultline_types::waits::Dropped as It;
    { fn pin<S>(_: &faultline_types::waits::Dropped::<S>) { fields!(It::<S> { at: models::time::Instant, by: Option<S>, is_active: bool }); } }
    { fn pin<S>(_: &faultline_types::waits::Dropped::<S>) { all_fields!("faultline_types::waits::Dropped", It::<S> { at: _, by: _, is_active: _ }, It::<S> { ..any() }); } }
    { fn pin<S: Clone>(it: Box<faultline_types::waits::Dropped<S>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<S: Copy>(it: Box<faultline_types::waits::Dropped<S>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<S: Eq>(it: Box<faultline_types::waits::Dropped<S>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<S: PartialEq>(it: Box<faultline_types::waits::Dropped<S>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<S: std::fmt::Debug>(it: Box<faultline_types::waits::Dropped<S>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Dropped<S>>) -> Box<impl ?Sized + Send> where S: Send { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Dropped<S>>) -> Box<impl ?Sized + Sync> where S: Sync { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Dropped<S>>) -> Box<impl ?Sized + Unpin> where S: Unpin { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Dropped<S>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where S: std::panic::RefUnwindSafe { it } }
    { fn pin<S>(it: Box<faultline_types::waits::Dropped<S>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where S: std::panic::UnwindSafe { it } }
}
fn faultline_types__waits__Facts() {
    { fn pin(_: &dyn faultline_types::waits::Facts) {} }
    { struct It<Own>(Own);
      impl<Own> faultline_types::waits::Facts for It<Own> where Self:  { fn writer(self: &Self, client: models::id::ProcessId, partition: models::id::TopicPartition) -> Option<faultline_types::waits::Request> { any() } fn reader(self: &Self, client: models::id::ProcessId, partition: models::id::TopicPartition) -> Option<faultline_types::waits::Read> { any() } fn member_id(self: &Self, consumer: models::id::ProcessId) -> Option<models::id::MemberId> { any() } fn replica(self: &Self, broker: models::id::ProcessId, partition: models::id::TopicPartition) -> faultline_types::waits::Replica { any() } fn delayed_produce(self: &Self, broker: models::id::ProcessId, client: models::id::ProcessId) -> Option<models::id::TopicPartition> { any() } fn coordinator(self: &Self, broker: models::id::ProcessId, group: &models::id::Group, partition: models::id::TopicPartition) -> Option<faultline_types::waits::Coordinator> { any() } fn connection(self: &Self, from: models::id::ProcessId, to: models::id::ProcessId) -> faultline_types::waits::Connection { any() } fn cpu(self: &Self, process: models::id::ProcessId) -> Option<faultline_types::waits::Delay> { any() } fn disk(self: &Self, process: models::id::ProcessId) -> Option<faultline_types::waits::Delay> { any() } } }
    { struct It<Own>(Own);
      impl<Own> faultline_types::waits::Facts for It<Own> where Self:  { fn writer(self: &Self, client: models::id::ProcessId, partition: models::id::TopicPartition) -> Option<faultline_types::waits::Request> { any() } fn reader(self: &Self, client: models::id::ProcessId, partition: models::id::TopicPartition) -> Option<faultline_types::waits::Read> { any() } fn member_id(self: &Self, consumer: models::id::ProcessId) -> Option<models::id::MemberId> { any() } fn replica(self: &Self, broker: models::id::ProcessId, partition: models::id::TopicPartition) -> faultline_types::waits::Replica { any() } fn delayed_produce(self: &Self, broker: models::id::ProcessId, client: models::id::ProcessId) -> Option<models::id::TopicPartition> { any() } fn coordinator(self: &Self, broker: models::id::ProcessId, group: &models::id::Group, partition: models::id::TopicPartition) -> Option<faultline_types::waits::Coordinator> { any() } fn connection(self: &Self, from: models::id::ProcessId, to: models::id::ProcessId) -> faultline_types::waits::Connection { any() } fn cpu(self: &Self, process: models::id::ProcessId) -> Option<faultline_types::waits::Delay> { any() } fn disk(self: &Self, process: models::id::ProcessId) -> Option<faultline_types::waits::Delay> { any() } fn copies(self: &Self) -> &(dyn std::any::Any) { any() } } }
}
fn faultline_types__waits__Inspector() {
    { fn pin(_: &dyn faultline_types::waits::Inspector) {} }
    { struct It<Own>(Own);
      impl<Own> faultline_types::waits::Inspector for It<Own> where Self:  { fn record(self: &mut Self, seen: &models::observation::Observed) { any() } fn next_inspection(self: &Self) -> models::time::Instant { any() } fn inspect(self: &mut Self, facts: &(dyn faultline_types::waits::Facts)) { any() } } }
}
fn faultline_types__waits__Leader() {
    use faultline_types::waits::Leader as It;
    fields!(It { epoch: i32, high_watermark: u64, in_sync: usize, awaited: Vec<models::id::BrokerId>, is_changing_isr: bool, writes_isr: bool, is_flushing: bool });
    all_fields!("faultline_types::waits::Leader", It { epoch: _, high_watermark: _, in_sync: _, awaited: _, is_changing_isr: _, writes_isr: _, is_flushing: _ }, It { ..any() });
    { fn pin(it: Box<faultline_types::waits::Leader>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__waits__Limit() {
    use faultline_types::waits::Limit as It;
    fields!(It::Buffers { 0: u32 });
    fields!(It::Bandwidth { 0: u64 });
    all_variants!("faultline_types::waits::Limit", It::Buffers(_), It::Loss, It::Bandwidth(_), It::SlowStart);
    { fn pin(it: Box<faultline_types::waits::Limit>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__waits__Read() {
    use faultline_types::waits::Read as It;
    fields!(It::Fetch { request: faultline_types::waits::Request, position: Option<u64>, is_from_follower: bool });
    fields!(It::Output { 0: Option<models::id::TopicPartition> });
    all_variants!("faultline_types::waits::Read", It::Fetch { request: _, position: _, is_from_follower: _ }, It::Coordinator, It::Output(_), It::Halted);
    { fn pin(it: Box<faultline_types::waits::Read>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__waits__Replica() {
    use faultline_types::waits::Replica as It;
    fields!(It::Follower { epoch: i32, is_flushing: bool, is_backing_off: bool });
    fields!(It::Leader { 0: faultline_types::waits::Leader });
    all_variants!("faultline_types::waits::Replica", It::Idle, It::Offline, It::Follower { epoch: _, is_flushing: _, is_backing_off: _ }, It::Leader(_));
    { fn pin(it: Box<faultline_types::waits::Replica>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_types__waits__Request() {
    use faultline_types::waits::Request as It;
    fields!(It::Broker { 0: models::id::BrokerId });
    fields!(It::Stranded { 0: models::id::BrokerId });
    fields!(It::Saturated { 0: models::id::BrokerId });
    fields!(It::Backoff { 0: models::id::BrokerId, 1: models::time::Span });
    fields!(It::Metadata { 0: Option<models::id::ProcessId> });
    fields!(It::Bootstrap { 0: Option<models::id::ProcessId> });
    fields!(It::ProducerId { 0: Option<models::id::ProcessId> });
    all_variants!("faultline_types::waits::Request", It::Broker(_), It::Stranded(_), It::Saturated(_), It::Backoff(_, _), It::Metadata(_), It::Bootstrap(_), It::ProducerId(_));
    { fn pin(it: Box<faultline_types::waits::Request>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_validation__bridge__own_cluster__Misfit() {
    use faultline_validation::bridge::own_cluster::Misfit as It;
    fields!(It { 0: String });
    all_fields!("faultline_validation::bridge::own_cluster::Misfit", It(_), It { ..any() });
    { fn pin(it: Box<faultline_validation::bridge::own_cluster::Misfit>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
