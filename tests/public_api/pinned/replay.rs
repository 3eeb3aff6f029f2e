// @generated from 5401bd1a by tests/public_api/generator/pin.py. Do not edit.

use crate::any;
fn replay__base__is_path() {
    let _: fn(&str) -> bool = replay::base::is_path;
}
fn replay__base__parse() {
    let _: fn(&std::path::Path, &str) -> std::result::Result<scenarios::Scenario, Vec<scenarios::ScenarioError>> = replay::base::parse;
}
fn replay__bridge__inventory__Listener() {
    use replay::bridge::inventory::Listener as It;
    fields!(It { host: String, addresses: Vec<std::net::IpAddr>, port: u16 });
    all_fields!("replay::bridge::inventory::Listener", It { host: _, addresses: _, port: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::inventory::Listener>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__inventory__Transport() {
    use replay::bridge::inventory::Transport as It;
    fields!(It::Containers { 0: scenarios::bridge::inventory::Engine });
    all_variants!("replay::bridge::inventory::Transport", It::Ssh, It::Containers(_), It::Netns, It::Kubernetes);
    { fn pin(it: Box<replay::bridge::inventory::Transport>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__inventory__draft() {
    let _: fn(&scenarios::Scenario, replay::bridge::inventory::Transport) -> String = replay::bridge::inventory::draft;
}
fn replay__bridge__inventory__draft_with() {
    let _: fn(&scenarios::Scenario, replay::bridge::inventory::Transport, &std::collections::BTreeMap<models::id::ProcessId, replay::bridge::inventory::Listener>) -> String = replay::bridge::inventory::draft_with;
}
fn replay__bridge__observe__history__Clock() {
    use replay::bridge::observe::history::Clock as It;
    fields!(It { began_us: u64, apart_us: u64 });
    all_fields!("replay::bridge::observe::history::Clock", It { began_us: _, apart_us: _ }, It { ..any() });
    let _: fn(&replay::bridge::observe::history::Clock, u64) -> models::time::Instant = <replay::bridge::observe::history::Clock>::instant;
    { fn pin(it: Box<replay::bridge::observe::history::Clock>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::history::Clock>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__history__Entry() {
    use replay::bridge::observe::history::Entry as It;
    fields!(It { at_us: u64, of: String, saw: replay::bridge::observe::history::Saw });
    all_fields!("replay::bridge::observe::history::Entry", It { at_us: _, of: _, saw: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::history::Entry>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::history::Entry>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__history__FORMAT() {
    has_type!(replay::bridge::observe::history::FORMAT, u32);
}
fn replay__bridge__observe__history__Header() {
    use replay::bridge::observe::history::Header as It;
    fields!(It { history: u32, scenario: String, seed: u64, releases: replay::bridge::observe::history::Releases, hosts: std::collections::BTreeMap<String, String>, clock: replay::bridge::observe::history::Clock, sees: Vec<replay::bridge::observe::history::Sees> });
    all_fields!("replay::bridge::observe::history::Header", It { history: _, scenario: _, seed: _, releases: _, hosts: _, clock: _, sees: _ }, It { ..any() });
    let _: fn(&replay::bridge::observe::history::Header) -> models::invariants::Visibility = <replay::bridge::observe::history::Header>::visibility;
    let _: fn(&replay::bridge::observe::history::Header) -> models::invariants::Visibility = <replay::bridge::observe::history::Header>::sight;
    { fn pin(it: Box<replay::bridge::observe::history::Header>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::history::Header>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__history__History() {
    use replay::bridge::observe::history::History as It;
    fields!(It { header: replay::bridge::observe::history::Header, scenario: scenarios::Scenario, deployment: scenarios::deployment::Deployment, entries: Vec<replay::bridge::observe::history::Entry> });
    all_fields!("replay::bridge::observe::history::History", It { header: _, scenario: _, deployment: _, entries: _ }, It { ..any() });
    let _: fn(&replay::bridge::observe::history::History) -> models::time::Instant = <replay::bridge::observe::history::History>::start;
    let _: fn(&replay::bridge::observe::history::History) -> models::invariants::Visibility = <replay::bridge::observe::history::History>::visibility;
    { fn pin(a0: &replay::bridge::observe::history::History, a1: &mut (impl std::ops::FnMut(&models::observation::Observed, replay::bridge::observe::trial::Source))) -> replay::bridge::observe::trial::Verdict { <replay::bridge::observe::history::History>::check(a0, a1) } }
    { fn pin(a0: &replay::bridge::observe::history::History, a1: &mut (impl std::ops::FnMut(&models::observation::Observed, replay::bridge::observe::trial::Source))) -> replay::bridge::observe::trial::Verdict { <replay::bridge::observe::history::History>::judge(a0, a1) } }
    let _: fn(&replay::bridge::observe::history::History) -> Option<String> = <replay::bridge::observe::history::History>::cut_short;
    let _: fn(&replay::bridge::observe::history::History) -> Vec<String> = <replay::bridge::observe::history::History>::blind_spots;
    let _: fn(&str, &str) -> std::result::Result<replay::bridge::observe::history::History, replay::bridge::observe::history::HistoryError> = <replay::bridge::observe::history::History>::read;
    { fn pin(it: Box<replay::bridge::observe::history::History>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__history__HistoryError() {
    use replay::bridge::observe::history::HistoryError as It;
    fields!(It { file: String, line: usize, field: String, what: String });
    all_fields!("replay::bridge::observe::history::HistoryError", It { file: _, line: _, field: _, what: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::history::HistoryError>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::error::Error + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__history__Phase() {
    use replay::bridge::observe::history::Phase as It;
    all_variants!("replay::bridge::observe::history::Phase", It::Faults, It::Quiet, It::LastRead, It::End);
    { fn pin(it: Box<replay::bridge::observe::history::Phase>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::history::Phase>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__history__RUN() {
    has_type!(replay::bridge::observe::history::RUN, &'static str);
}
fn replay__bridge__observe__history__Releases() {
    use replay::bridge::observe::history::Releases as It;
    fields!(It { kafka: String, zookeeper: String });
    all_fields!("replay::bridge::observe::history::Releases", It { kafka: _, zookeeper: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::history::Releases>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::history::Releases>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__history__Saw() {
    use replay::bridge::observe::history::Saw as It;
    fields!(It::Phase { 0: replay::bridge::observe::history::Phase });
    fields!(It::FaultBegins { fault: u32, kind: String, text: String });
    fields!(It::FaultEnds { fault: u32 });
    fields!(It::Exited { why: String });
    fields!(It::Sent { partition: replay::bridge::observe::words::Partition, record: u64 });
    fields!(It::Acknowledged { partition: replay::bridge::observe::words::Partition, record: u64, offset: Option<u64>, took_us: u64 });
    fields!(It::Failed { partition: replay::bridge::observe::words::Partition, record: u64, error: replay::bridge::observe::words::ProtocolError, certainly: bool });
    fields!(It::Assigned { partitions: Vec<replay::bridge::observe::words::Partition> });
    fields!(It::Begins { partition: replay::bridge::observe::words::Partition, offset: u64 });
    fields!(It::Read { partition: replay::bridge::observe::words::Partition, offset: u64, records: Vec<u64> });
    fields!(It::End { partition: replay::bridge::observe::words::Partition, offset: u64 });
    fields!(It::Znode { path: String, created: models::id::Zxid, zxid: models::id::Zxid, version: i32, data: Option<String>, owner: models::id::SessionId });
    fields!(It::Session { state: models::observation::ZkClientState, session: models::id::SessionId });
    fields!(It::Role { role: models::observation::ZkRole, zxid: models::id::Zxid });
    fields!(It::Controller { active: bool });
    fields!(It::Registered { epoch: i64 });
    fields!(It::Tells { partition: replay::bridge::observe::words::Partition, leader: Option<i32>, leader_epoch: i32, isr: Vec<i32> });
    fields!(It::Serves { brokers: Vec<i32>, controller: Option<i32>, partitions: Vec<replay::bridge::observe::state::PartitionState> });
    fields!(It::DescribesQuorum { leader: i32, epoch: i32, high_watermark: u64 });
    fields!(It::Quorum { epoch: i32, leader: Option<i32>, leads_to: Option<u64> });
    fields!(It::Metadata { offset: u64, count: u32, epoch: i32, crc: u32, high_watermark: u64, records: Vec<replay::bridge::observe::state::MetadataRecord> });
    fields!(It::Log { partition: replay::bridge::observe::words::Partition, leads_in: Option<i32>, batches: Vec<replay::bridge::observe::state::LogBatch> });
    fields!(It::Mirrored { partition: replay::bridge::observe::words::Partition, offset: u64, records: Vec<u64> });
    fields!(It::Blocked { for_memory: bool });
    fields!(It::Unblocked { timed_out: bool });
    fields!(It::Reset { partition: replay::bridge::observe::words::Partition, from: u64, to: u64 });
    fields!(It::Joined { member: u64, generation: i32, partitions: Vec<replay::bridge::observe::words::Partition> });
    fields!(It::Revoked { generation: i32, partitions: Vec<replay::bridge::observe::words::Partition>, lost: bool });
    fields!(It::Resumes { generation: i32, offsets: Vec<(replay::bridge::observe::words::Partition, Option<u64>)> });
    fields!(It::Committed { generation: i32, offsets: Vec<(replay::bridge::observe::words::Partition, u64)> });
    fields!(It::Fatal { error: Option<replay::bridge::observe::words::ProtocolError> });
    fields!(It::Requested { 0: faultline_types::kafka::admin::AdminRequest });
    fields!(It::StepEnds { fault: u32, outcome: models::observation::StepOutcome, detail: String });
    all_variants!("replay::bridge::observe::history::Saw", It::Phase(_), It::FaultBegins { fault: _, kind: _, text: _ }, It::FaultEnds { fault: _ }, It::Started, It::Killed, It::Exited { why: _ }, It::Paused, It::Resumed, It::Sent { partition: _, record: _ }, It::Acknowledged { partition: _, record: _, offset: _, took_us: _ }, It::Failed { partition: _, record: _, error: _, certainly: _ }, It::Assigned { partitions: _ }, It::Begins { partition: _, offset: _ }, It::Read { partition: _, offset: _, records: _ }, It::End { partition: _, offset: _ }, It::Znode { path: _, created: _, zxid: _, version: _, data: _, owner: _ }, It::Session { state: _, session: _ }, It::Role { role: _, zxid: _ }, It::Controller { active: _ }, It::Registered { epoch: _ }, It::Tells { partition: _, leader: _, leader_epoch: _, isr: _ }, It::Unreachable, It::Serves { brokers: _, controller: _, partitions: _ }, It::DescribesQuorum { leader: _, epoch: _, high_watermark: _ }, It::Quorum { epoch: _, leader: _, leads_to: _ }, It::Metadata { offset: _, count: _, epoch: _, crc: _, high_watermark: _, records: _ }, It::Log { partition: _, leads_in: _, batches: _ }, It::Mirrored { partition: _, offset: _, records: _ }, It::Blocked { for_memory: _ }, It::Unblocked { timed_out: _ }, It::Reset { partition: _, from: _, to: _ }, It::Joined { member: _, generation: _, partitions: _ }, It::Revoked { generation: _, partitions: _, lost: _ }, It::Resumes { generation: _, offsets: _ }, It::Committed { generation: _, offsets: _ }, It::Fatal { error: _ }, It::Requested(_), It::StepEnds { fault: _, outcome: _, detail: _ });
    { fn pin(it: Box<replay::bridge::observe::history::Saw>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::history::Saw>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__history__Sees() {
    use replay::bridge::observe::history::Sees as It;
    all_variants!("replay::bridge::observe::history::Sees", It::Clients, It::Znodes, It::Roles, It::Brokers, It::Processes, It::Metadata, It::MetadataLog, It::Logs, It::Members);
    { fn pin(it: Box<replay::bridge::observe::history::Sees>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::history::Sees>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__record__Record() {
    use replay::bridge::observe::record::Record as It;
    let _: fn(std::fs::File, &replay::bridge::observe::history::Header, &scenarios::Scenario, &scenarios::deployment::Deployment) -> std::io::Result<replay::bridge::observe::record::Record> = <replay::bridge::observe::record::Record>::new;
    let _: fn(replay::bridge::observe::record::Record, &scenarios::deployment::Deployment) -> replay::bridge::observe::record::Record = <replay::bridge::observe::record::Record>::with_registrations_from_store;
    let _: fn(&mut replay::bridge::observe::record::Record, &str, replay::bridge::observe::history::Saw) -> std::io::Result<()> = <replay::bridge::observe::record::Record>::see;
    let _: fn(&mut replay::bridge::observe::record::Record, replay::bridge::observe::history::Phase) -> std::io::Result<()> = <replay::bridge::observe::record::Record>::enter;
    let _: fn(&mut replay::bridge::observe::record::Record, replay::bridge::observe::history::Entry) -> std::io::Result<()> = <replay::bridge::observe::record::Record>::take;
    let _: fn(&mut replay::bridge::observe::record::Record) -> std::io::Result<()> = <replay::bridge::observe::record::Record>::look;
    let _: for<'this> fn(&'this mut replay::bridge::observe::record::Record) -> &'this mut replay::bridge::observe::trial::PhasedChecker = <replay::bridge::observe::record::Record>::bench;
    let _: fn(&replay::bridge::observe::record::Record) -> bool = <replay::bridge::observe::record::Record>::zookeeper_serves;
    let _: for<'this> fn(&'this replay::bridge::observe::record::Record) -> &'this replay::timeline::roles::Roles = <replay::bridge::observe::record::Record>::roles;
    let _: for<'this> fn(&'this replay::bridge::observe::record::Record, models::id::ClusterId) -> &'this replay::timeline::roles::Roles = <replay::bridge::observe::record::Record>::roles_in;
    let _: fn(replay::bridge::observe::record::Record) -> std::io::Result<u64> = <replay::bridge::observe::record::Record>::finish;
    { fn pin(it: Box<replay::bridge::observe::record::Record>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__record__now_us() {
    let _: fn() -> u64 = replay::bridge::observe::record::now_us;
}
fn replay__bridge__observe__setup__Access() {
    use replay::bridge::observe::setup::Access as It;
    fields!(It { brokers: replay::bridge::observe::setup::Security, controllers: replay::bridge::observe::setup::Security });
    all_fields!("replay::bridge::observe::setup::Access", It { brokers: _, controllers: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::setup::Access>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::setup::Access>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__setup__BUILT_IN() {
    has_type!(replay::bridge::observe::setup::BUILT_IN, &'static str);
}
fn replay__bridge__observe__setup__LogPosition() {
    use replay::bridge::observe::setup::LogPosition as It;
    fields!(It { offset: u64, epoch: i32 });
    all_fields!("replay::bridge::observe::setup::LogPosition", It { offset: _, epoch: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::setup::LogPosition>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::setup::LogPosition>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__setup__Reach() {
    use replay::bridge::observe::setup::Reach as It;
    all_variants!("replay::bridge::observe::setup::Reach", It::OwnTopics, It::Cluster);
    let _: fn(&scenarios::operation::Operation) -> Option<replay::bridge::observe::setup::Reach> = <replay::bridge::observe::setup::Reach>::of;
    { fn pin(it: Box<replay::bridge::observe::setup::Reach>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__setup__Sasl() {
    use replay::bridge::observe::setup::Sasl as It;
    fields!(It { mechanism: String, username: String, password: replay::bridge::observe::setup::Secret<String> });
    all_fields!("replay::bridge::observe::setup::Sasl", It { mechanism: _, username: _, password: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::setup::Sasl>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::setup::Sasl>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__setup__Secret() {
    use replay::bridge::observe::setup::Secret as It;
    { fn pin<T>(_: &replay::bridge::observe::setup::Secret::<T>) { fields!(It::<T> { 0: T }); } }
    { fn pin<T>(_: &replay::bridge::observe::setup::Secret::<T>) { all_fields!("replay::bridge::observe::setup::Secret", It::<T>(_), It::<T> { ..any() }); } }
    { fn pin<'de, T>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + serde::Deserialize<'de>> where T: serde::Deserialize<'de> { it } }
    { fn pin<T: Clone>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<T: Eq>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<T: PartialEq>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<T>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<T>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + Send> where T: Send { it } }
    { fn pin<T>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + Sync> where T: Sync { it } }
    { fn pin<T>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + Unpin> where T: Unpin { it } }
    { fn pin<T>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + serde::Serialize> where T: serde::Serialize { it } }
    { fn pin<T>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where T: std::panic::RefUnwindSafe { it } }
    { fn pin<T>(it: Box<replay::bridge::observe::setup::Secret<T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where T: std::panic::UnwindSafe { it } }
}
fn replay__bridge__observe__setup__Security() {
    use replay::bridge::observe::setup::Security as It;
    fields!(It { bootstrap: Vec<String>, tls: Option<replay::bridge::observe::setup::Tls>, sasl: Option<replay::bridge::observe::setup::Sasl> });
    all_fields!("replay::bridge::observe::setup::Security", It { bootstrap: _, tls: _, sasl: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::setup::Security>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::setup::Security>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__setup__Setup() {
    use replay::bridge::observe::setup::Setup as It;
    fields!(It { scenario: String, seed: u64, host: models::id::HostId, prefix: String, endpoints: std::collections::BTreeMap<String, String>, access: Vec<replay::bridge::observe::setup::Access> });
    all_fields!("replay::bridge::observe::setup::Setup", It { scenario: _, seed: _, host: _, prefix: _, endpoints: _, access: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::setup::Setup>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::setup::Setup>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__setup__Survey() {
    use replay::bridge::observe::setup::Survey as It;
    fields!(It { logs: std::collections::BTreeMap<models::id::ClusterId, replay::bridge::observe::setup::LogPosition>, hidden_controller: Option<String>, hidden_zookeeper: Option<String> });
    all_fields!("replay::bridge::observe::setup::Survey", It { logs: _, hidden_controller: _, hidden_zookeeper: _ }, It { ..any() });
    let _: fn(&mut replay::bridge::observe::setup::Survey, replay::bridge::observe::setup::Survey) = <replay::bridge::observe::setup::Survey>::merge;
    let _: fn(&replay::bridge::observe::setup::Survey, &scenarios::Scenario) -> bool = <replay::bridge::observe::setup::Survey>::reads_metadata_logs;
    { fn pin(it: Box<replay::bridge::observe::setup::Survey>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::setup::Survey>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__setup__Tls() {
    use replay::bridge::observe::setup::Tls as It;
    fields!(It { roots: Vec<Vec<u8>>, chain: Vec<Vec<u8>>, key: Option<replay::bridge::observe::setup::Secret<Vec<u8>>>, verifies_host: bool });
    all_fields!("replay::bridge::observe::setup::Tls", It { roots: _, chain: _, key: _, verifies_host: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::setup::Tls>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::setup::Tls>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__setup__endpoints() {
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Deployment, &scenarios::bridge::inventory::Inventory) -> std::collections::BTreeMap<String, String> = replay::bridge::observe::setup::endpoints;
}
fn replay__bridge__observe__setup__is_built_in() {
    let _: fn(&scenarios::bridge::inventory::Inventory) -> bool = replay::bridge::observe::setup::is_built_in;
}
fn replay__bridge__observe__setup__unsupported() {
    let _: fn(&scenarios::Scenario) -> Vec<String> = replay::bridge::observe::setup::unsupported;
}
fn replay__bridge__observe__state__LogBatch() {
    use replay::bridge::observe::state::LogBatch as It;
    fields!(It { leader_epoch: i32, producer: Option<models::kafka::protocol::ProducerMark>, records: Vec<u64> });
    all_fields!("replay::bridge::observe::state::LogBatch", It { leader_epoch: _, producer: _, records: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::state::LogBatch>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::state::LogBatch>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__state__MetadataRecord() {
    use replay::bridge::observe::state::MetadataRecord as It;
    fields!(It::Leader { 0: i32 });
    fields!(It::Registered { broker: i32, epoch: i64, fenced: bool });
    fields!(It::Broker { broker: i32, epoch: i64, fenced: Option<bool>, shutting_down: bool });
    fields!(It::Partition { 0: replay::bridge::observe::state::PartitionState });
    fields!(It::ClearEligible { 0: Option<replay::bridge::observe::words::Partition> });
    all_variants!("replay::bridge::observe::state::MetadataRecord", It::Leader(_), It::Registered { broker: _, epoch: _, fenced: _ }, It::Broker { broker: _, epoch: _, fenced: _, shutting_down: _ }, It::Partition(_), It::ClearEligible(_));
    { fn pin(it: Box<replay::bridge::observe::state::MetadataRecord>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::state::MetadataRecord>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__state__PartitionState() {
    use replay::bridge::observe::state::PartitionState as It;
    fields!(It { partition: replay::bridge::observe::words::Partition, leader: Option<i32>, leader_epoch: i32, replicas: Vec<i32>, isr: Vec<i32>, adding: Vec<i32>, removing: Vec<i32>, eligible: Vec<i32>, last_known: Vec<i32>, recovering: bool });
    all_fields!("replay::bridge::observe::state::PartitionState", It { partition: _, leader: _, leader_epoch: _, replicas: _, isr: _, adding: _, removing: _, eligible: _, last_known: _, recovering: _ }, It { ..any() });
    let _: fn(replay::bridge::observe::words::Partition) -> replay::bridge::observe::state::PartitionState = <replay::bridge::observe::state::PartitionState>::new;
    { fn pin(it: Box<replay::bridge::observe::state::PartitionState>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::state::PartitionState>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__tasks__changed() {
    let _: fn(&[(&'static str, String)], &[(&'static str, String)]) -> Vec<(&'static str, String)> = replay::bridge::observe::tasks::changed;
}
fn replay__bridge__observe__tasks__hosts() {
    let _: fn(&scenarios::deployment::Deployment) -> Vec<models::id::HostId> = replay::bridge::observe::tasks::hosts;
}
fn replay__bridge__observe__tasks__missing() {
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Deployment) -> Vec<String> = replay::bridge::observe::tasks::missing;
}
fn replay__bridge__observe__tasks__observer_of() {
    let _: fn(models::id::HostId, &scenarios::Scenario, &scenarios::deployment::Deployment) -> models::id::HostId = replay::bridge::observe::tasks::observer_of;
}
fn replay__bridge__observe__tasks__of_host() {
    let _: fn(models::id::HostId, &scenarios::Scenario, &scenarios::deployment::Deployment, &scenarios::bridge::inventory::Inventory) -> String = replay::bridge::observe::tasks::of_host;
}
fn replay__bridge__observe__tasks__unobserved_sites() {
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Deployment) -> Vec<String> = replay::bridge::observe::tasks::unobserved_sites;
}
fn replay__bridge__observe__translate__Translated() {
    use replay::bridge::observe::translate::Translated as It;
    fields!(It { seen: Vec<models::observation::Observed>, retold: Vec<models::observation::Observed> });
    all_fields!("replay::bridge::observe::translate::Translated", It { seen: _, retold: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::translate::Translated>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__translate__Translator() {
    use replay::bridge::observe::translate::Translator as It;
    let _: fn(&scenarios::deployment::Deployment, replay::bridge::observe::history::Clock) -> replay::bridge::observe::translate::Translator = <replay::bridge::observe::translate::Translator>::new;
    let _: fn(&replay::bridge::observe::translate::Translator) -> replay::bridge::observe::history::Clock = <replay::bridge::observe::translate::Translator>::clock;
    let _: fn(&mut replay::bridge::observe::translate::Translator, &replay::bridge::observe::history::Entry, &mut replay::bridge::observe::translate::Translated) = <replay::bridge::observe::translate::Translator>::translate;
    { fn pin(it: Box<replay::bridge::observe::translate::Translator>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__trial__HistoryChecker() {
    use replay::bridge::observe::trial::HistoryChecker as It;
    let _: fn(&replay::bridge::observe::history::Header, &scenarios::Scenario, &scenarios::deployment::Deployment, models::time::Instant) -> replay::bridge::observe::trial::HistoryChecker = <replay::bridge::observe::trial::HistoryChecker>::new;
    { fn pin(a0: &mut replay::bridge::observe::trial::HistoryChecker, a1: &replay::bridge::observe::history::Entry, a2: &mut (impl std::ops::FnMut(&models::observation::Observed, replay::bridge::observe::trial::Source))) { <replay::bridge::observe::trial::HistoryChecker>::take(a0, a1, a2) } }
    let _: fn(&mut replay::bridge::observe::trial::HistoryChecker, u64) = <replay::bridge::observe::trial::HistoryChecker>::wait_until_us;
    let _: for<'this> fn(&'this mut replay::bridge::observe::trial::HistoryChecker) -> &'this mut replay::bridge::observe::trial::PhasedChecker = <replay::bridge::observe::trial::HistoryChecker>::bench;
    let _: fn(replay::bridge::observe::trial::HistoryChecker) -> replay::bridge::observe::trial::Verdict = <replay::bridge::observe::trial::HistoryChecker>::finish;
    { fn pin(it: Box<replay::bridge::observe::trial::HistoryChecker>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__trial__PhasedChecker() {
    use replay::bridge::observe::trial::PhasedChecker as It;
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Deployment, models::time::Instant, models::invariants::Visibility) -> replay::bridge::observe::trial::PhasedChecker = <replay::bridge::observe::trial::PhasedChecker>::new;
    let _: fn(&mut replay::bridge::observe::trial::PhasedChecker, &models::observation::Observed) = <replay::bridge::observe::trial::PhasedChecker>::observe;
    let _: fn(&mut replay::bridge::observe::trial::PhasedChecker, models::time::Instant) = <replay::bridge::observe::trial::PhasedChecker>::wait_until;
    let _: fn(&mut replay::bridge::observe::trial::PhasedChecker, replay::bridge::observe::history::Phase, models::time::Instant) = <replay::bridge::observe::trial::PhasedChecker>::enter;
    let _: fn(&replay::bridge::observe::trial::PhasedChecker) -> bool = <replay::bridge::observe::trial::PhasedChecker>::is_settled;
    let _: fn(&mut replay::bridge::observe::trial::PhasedChecker) -> Vec<models::invariants::Unmet> = <replay::bridge::observe::trial::PhasedChecker>::waits;
    let _: fn(&replay::bridge::observe::trial::PhasedChecker) -> bool = <replay::bridge::observe::trial::PhasedChecker>::has_mirrored_all;
    let _: fn(replay::bridge::observe::trial::PhasedChecker) -> replay::verdict::checker::CheckResults = <replay::bridge::observe::trial::PhasedChecker>::finish;
    let _: fn(replay::bridge::observe::trial::PhasedChecker) -> replay::bridge::observe::trial::Verdict = <replay::bridge::observe::trial::PhasedChecker>::verdict;
    { fn pin(it: Box<replay::bridge::observe::trial::PhasedChecker>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__trial__Source() {
    use replay::bridge::observe::trial::Source as It;
    all_variants!("replay::bridge::observe::trial::Source", It::Observers, It::Store);
    { fn pin(it: Box<replay::bridge::observe::trial::Source>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__trial__Verdict() {
    use replay::bridge::observe::trial::Verdict as It;
    fields!(It { judgement: replay::verdict::checker::CheckResults, clusters: Vec<(String, replay::verdict::checker::CheckResults)>, mirrors: Vec<replay::verdict::mirrors::MirrorVerdict>, start: models::time::Instant, quiet_since: models::time::Instant, ended: models::time::Instant, observations: u64, fingerprint: u64 });
    all_fields!("replay::bridge::observe::trial::Verdict", It { judgement: _, clusters: _, mirrors: _, start: _, quiet_since: _, ended: _, observations: _, fingerprint: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::observe::trial::Verdict>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__watch__Lead() {
    { struct It<Own>(Own);
      impl<Own> replay::bridge::observe::watch::Lead for It<Own> where Self:  { fn watch(self: &mut Self) -> &mut replay::bridge::observe::watch::Watch { any() } fn tick(self: &mut Self) -> std::io::Result<()> { any() } } }
    { struct It<Own>(Own);
      impl<Own> replay::bridge::observe::watch::Lead for It<Own> where Self:  { fn watch(self: &mut Self) -> &mut replay::bridge::observe::watch::Watch { any() } fn tick(self: &mut Self) -> std::io::Result<()> { any() } fn progress(self: &mut Self, _text: &str) { any() } fn until(self: &mut Self, what: &str, timeout: std::time::Duration, holds: (impl std::ops::FnMut(&mut replay::bridge::observe::watch::Watch) -> bool)) -> std::io::Result<()> { any() } fn until_sound(self: &mut Self, timeout: std::time::Duration) -> std::io::Result<()> { any() } fn recover(self: &mut Self) -> std::io::Result<Option<String>> { any() } fn read_all(self: &mut Self) -> std::io::Result<()> { any() } } }
}
fn replay__bridge__observe__watch__Line() {
    use replay::bridge::observe::watch::Line as It;
    fields!(It::Entry { 0: models::id::HostId, 1: String });
    fields!(It::Seen { 0: replay::bridge::observe::history::Entry });
    fields!(It::Said { 0: models::id::HostId, 1: String });
    fields!(It::Remark { 0: models::id::HostId, 1: String });
    all_variants!("replay::bridge::observe::watch::Line", It::Entry(_, _), It::Seen(_), It::Said(_, _), It::Remark(_, _));
    { fn pin(it: Box<replay::bridge::observe::watch::Line>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__watch__Observers() {
    use replay::bridge::observe::watch::Observers as It;
    let _: fn(&replay::bridge::observe::watch::Observers) -> std::sync::mpsc::Sender<replay::bridge::observe::watch::Line> = <replay::bridge::observe::watch::Observers>::sender;
    let _: fn(&replay::bridge::observe::watch::Observers) -> std::sync::mpsc::Sender<replay::bridge::observe::watch::Line> = <replay::bridge::observe::watch::Observers>::ear;
    let _: fn(&mut replay::bridge::observe::watch::Observers, models::id::HostId, &mut std::process::Command, Option<std::fs::File>) -> std::io::Result<()> = <replay::bridge::observe::watch::Observers>::open;
    let _: fn(&mut replay::bridge::observe::watch::Observers, models::id::HostId) -> std::io::Result<u64> = <replay::bridge::observe::watch::Observers>::set_clock;
    let _: fn(&mut replay::bridge::observe::watch::Observers, models::id::HostId, &str) -> std::io::Result<()> = <replay::bridge::observe::watch::Observers>::tell;
    let _: fn(&replay::bridge::observe::watch::Observers, models::id::HostId, &str) -> bool = <replay::bridge::observe::watch::Observers>::has_said;
    { fn pin(it: Box<replay::bridge::observe::watch::Observers>) -> Box<impl ?Sized + Send + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__watch__Watch() {
    use replay::bridge::observe::watch::Watch as It;
    fields!(It { observers: replay::bridge::observe::watch::Observers, record: replay::bridge::observe::record::Record });
    all_fields!("replay::bridge::observe::watch::Watch", It { observers: _, record: _ }, It { ..any() });
    let _: fn(&mut replay::bridge::observe::watch::Watch, std::time::Instant) -> std::io::Result<bool> = <replay::bridge::observe::watch::Watch>::listen;
    { fn pin(it: Box<replay::bridge::observe::watch::Watch>) -> Box<impl ?Sized + Send + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__observe__words__Partition() {
    use replay::bridge::observe::words::Partition as It;
    fields!(It { 0: models::id::TopicPartition });
    all_fields!("replay::bridge::observe::words::Partition", It(_), It { ..any() });
    let _: fn(&str) -> Option<replay::bridge::observe::words::Partition> = <replay::bridge::observe::words::Partition>::parse;
    { fn pin(it: Box<replay::bridge::observe::words::Partition>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::words::Partition>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__observe__words__ProtocolError() {
    use replay::bridge::observe::words::ProtocolError as It;
    fields!(It { 0: String });
    all_fields!("replay::bridge::observe::words::ProtocolError", It(_), It { ..any() });
    let _: fn(&replay::bridge::observe::words::ProtocolError) -> models::kafka::protocol::ErrorCode = <replay::bridge::observe::words::ProtocolError>::code;
    { fn pin(it: Box<replay::bridge::observe::words::ProtocolError>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::bridge::observe::words::ProtocolError>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__bridge__plan__pods() {
    let _: fn(&scenarios::Scenario, &scenarios::bridge::inventory::Inventory) -> std::result::Result<scenarios::experiments::export::Options, Vec<String>> = replay::bridge::plan::pods;
}
fn replay__bridge__run__BuiltIn() {
    use replay::bridge::run::BuiltIn as It;
    fields!(It { program: std::path::PathBuf, version: String, prefix: String, access: Vec<replay::bridge::observe::setup::Access> });
    all_fields!("replay::bridge::run::BuiltIn", It { program: _, version: _, prefix: _, access: _ }, It { ..any() });
    { fn pin(it: Box<replay::bridge::run::BuiltIn>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__run__Desk() {
    { fn pin(_: &dyn replay::bridge::run::Desk) {} }
    { struct It<Own>(Own);
      impl<Own> replay::bridge::run::Desk for It<Own> where Self:  { fn who_is(self: &mut Self, role: &str) -> Option<String> { any() } fn tell(self: &mut Self, event: &replay::bridge::run::Event) { any() } fn is_over(self: &mut Self) -> bool { any() } } }
    { struct It<Own>(Own);
      impl<Own> replay::bridge::run::Desk for It<Own> where Self:  { fn who_is(self: &mut Self, role: &str) -> Option<String> { any() } fn tell(self: &mut Self, event: &replay::bridge::run::Event) { any() } fn is_over(self: &mut Self) -> bool { any() } fn who_is_for(self: &mut Self, role: &str, _fault: models::id::FaultId) -> Option<String> { any() } fn fault_is_due(self: &mut Self, _fault: models::id::FaultId, _observed: &replay::timeline::roles::Roles) { any() } fn remark(self: &mut Self, _text: &str) { any() } fn allows_mismatch(self: &Self) -> bool { any() } } }
}
fn replay__bridge__run__Event() {
    use replay::bridge::run::Event as It;
    fields!(It::Ready { host: String, clock_ahead_ms: Option<(i64, u64)> });
    fields!(It::Started { at: u64 });
    fields!(It::Step { host: String, step: usize, faults: Vec<models::id::FaultId>, is_begin: bool, due_ms: u64, done_ms: (u64, u64), text: String });
    fields!(It::Role { role: String, process: Option<String> });
    fields!(It::Phase { phase: replay::bridge::observe::history::Phase });
    fields!(It::Clean { host: String });
    all_variants!("replay::bridge::run::Event", It::Ready { host: _, clock_ahead_ms: _ }, It::Started { at: _ }, It::Step { host: _, step: _, faults: _, is_begin: _, due_ms: _, done_ms: _, text: _ }, It::Role { role: _, process: _ }, It::Phase { phase: _ }, It::Clean { host: _ });
    { fn pin(it: Box<replay::bridge::run::Event>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__run__LEASE() {
    has_type!(replay::bridge::run::LEASE, std::time::Duration);
}
fn replay__bridge__run__Subject() {
    use replay::bridge::run::Subject as It;
    { fn pin<'a>(_: &replay::bridge::run::Subject::<'a>) { fields!(It::<'a> { scenario: &'a scenarios::Scenario, schedule: &'a scenarios::schedule::Schedule, seed: u64, plan: &'a scenarios::bridge::plan::Plan, inventory: &'a scenarios::bridge::inventory::Inventory }); } }
    { fn pin<'a>(_: &replay::bridge::run::Subject::<'a>) { all_fields!("replay::bridge::run::Subject", It::<'a> { scenario: _, schedule: _, seed: _, plan: _, inventory: _ }, It::<'a> { ..any() }); } }
    { fn pin<'a>(it: Box<replay::bridge::run::Subject<'a>>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__run__Trouble() {
    use replay::bridge::run::Trouble as It;
    fields!(It::Missing { 0: Vec<String> });
    fields!(It::Failed { 0: String });
    fields!(It::Left { 0: Vec<String> });
    all_variants!("replay::bridge::run::Trouble", It::Missing(_), It::Interrupted, It::Failed(_), It::Left(_));
    { fn pin(it: Box<replay::bridge::run::Trouble>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::error::Error + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__bridge__run__apart() {
    let _: fn(&mut std::process::Command) -> &mut std::process::Command = replay::bridge::run::apart;
}
fn replay__bridge__run__check() {
    let _: fn(&scenarios::bridge::plan::Plan, &mut (dyn replay::bridge::run::Desk)) -> std::result::Result<(), replay::bridge::run::Trouble> = replay::bridge::run::check;
}
fn replay__bridge__run__clean() {
    let _: fn(&scenarios::bridge::inventory::Inventory, &mut (dyn replay::bridge::run::Desk)) -> std::result::Result<(), Vec<replay::bridge::run::Trouble>> = replay::bridge::run::clean;
}
fn replay__bridge__run__is_observed() {
    let _: fn(&scenarios::bridge::inventory::Inventory) -> bool = replay::bridge::run::is_observed;
}
fn replay__bridge__run__run() {
    let _: fn(&scenarios::bridge::plan::Plan, &mut (dyn replay::bridge::run::Desk)) -> std::result::Result<(), Vec<replay::bridge::run::Trouble>> = replay::bridge::run::run;
}
fn replay__bridge__run__run_observed() {
    let _: fn(&replay::bridge::run::Subject<'_>, std::fs::File, &mut (dyn replay::bridge::run::Desk)) -> std::result::Result<(), Vec<replay::bridge::run::Trouble>> = replay::bridge::run::run_observed;
}
fn replay__bridge__run__run_with_built_in() {
    let _: fn(&replay::bridge::run::Subject<'_>, &replay::bridge::run::BuiltIn, std::fs::File, &mut (dyn replay::bridge::run::Desk)) -> std::result::Result<(), Vec<replay::bridge::run::Trouble>> = replay::bridge::run::run_with_built_in;
}
fn replay__file__FileError() {
    use replay::file::FileError as It;
    fields!(It::Io { path: std::path::PathBuf, source: std::io::Error });
    fields!(It::Foreign { path: std::path::PathBuf });
    fields!(It::OtherVersion { path: std::path::PathBuf, found: u32, build: String });
    fields!(It::Damaged { path: std::path::PathBuf, how: String });
    all_variants!("replay::file::FileError", It::Io { path: _, source: _ }, It::Foreign { path: _ }, It::OtherVersion { path: _, found: _, build: _ }, It::Damaged { path: _, how: _ });
    { fn pin(it: Box<replay::file::FileError>) -> Box<impl ?Sized + Send + Sync + Unpin + std::error::Error + std::fmt::Debug + std::fmt::Display> { it } }
}
fn replay__file__is_replay() {
    let _: fn(&[u8]) -> bool = replay::file::is_replay;
}
fn replay__file__read() {
    let _: fn(&std::path::Path) -> std::result::Result<replay::record::Record, replay::file::FileError> = replay::file::read;
}
fn replay__file__write() {
    let _: fn(&std::path::Path, &replay::record::Record) -> std::result::Result<(), replay::file::FileError> = replay::file::write;
}
fn replay__file__write_whole() {
    let _: fn(&std::path::Path, &[u8]) -> std::result::Result<(), replay::file::FileError> = replay::file::write_whole;
}
fn replay__impact__BlockedProducer() {
    use replay::impact::BlockedProducer as It;
    fields!(It { producer: models::id::ProcessId, for_memory: bool, from: models::time::Instant, total: models::time::Span, timed_out: u64, unsent: u64 });
    all_fields!("replay::impact::BlockedProducer", It { producer: _, for_memory: _, from: _, total: _, timed_out: _, unsent: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::BlockedProducer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__Cause() {
    use replay::impact::Cause as It;
    fields!(It { id: replay::impact::CauseId, text: String, fix: Option<String>, explains: replay::impact::Symptom, cluster: models::id::ClusterId, at: models::time::Instant, duration: models::time::Span });
    all_fields!("replay::impact::Cause", It { id: _, text: _, fix: _, explains: _, cluster: _, at: _, duration: _ }, It { ..any() });
    let _: fn(replay::impact::CauseId, replay::impact::Symptom, models::time::Instant, String) -> replay::impact::Cause = <replay::impact::Cause>::new;
    { fn pin(a0: replay::impact::Cause, a1: (impl std::convert::Into<String>)) -> replay::impact::Cause { <replay::impact::Cause>::with_fix(a0, a1) } }
    { fn pin(it: Box<replay::impact::Cause>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__CauseId() {
    use replay::impact::CauseId as It;
    all_variants!("replay::impact::CauseId", It::NoQuorum, It::MinoritySide, It::MinIsr, It::ClockSkew, It::OfflineReplica, It::NoReplica, It::ClientIsolated, It::LeaderUnreachable, It::ControllerUnreachable, It::NoIsrCandidate, It::Failover, It::IsrShrink, It::Election, It::StaleLeader, It::NetworkFault, It::DiskFault, It::ProcessFault, It::Reconnect, It::Stuck, It::Overload, It::ClientDown, It::AcksZero, It::AcksOne, It::SingleInSyncReplica, It::UncleanElection, It::UnflushedData, It::DiskLost, It::ReplicasLost, It::IncompleteLeader, It::Retention, It::OffsetReset, It::Truncation, It::DeliveryTimeout, It::NoMetadata, It::BufferFull, It::SendError, It::NoIdempotence, It::StaleController, It::AssignmentNotStored, It::Rebalance, It::FetchSource, It::HighWatermark, It::KnownDefect, It::Violation, It::GuestFaults, It::NotRecovered, It::StaleFollower, It::StepFailed, It::ManualElection, It::ReassignmentCancelled, It::MinIsrLowered, It::EligibleLeadersCleared, It::BrokerRemoved, It::DuplicateBroker, It::Throttle, It::TopicDeleted, It::TopicRecreated, It::CommitAhead, It::OpenTransaction, It::TransactionCoordinator, It::TransactionMarkers, It::HangingTransaction, It::LastStableOffset, It::TransactionTimeout, It::ProducerFenced, It::GroupFenced, It::TransactionError, It::ApplicationStopped, It::DelayedEndTxn, It::UncommittedDecision, It::UnfencedTimeout, It::LateMarker, It::FencedWrite, It::ApplicationMistake, It::BrokenTransaction);
    has_type!(<replay::impact::CauseId>::ALL, &'static [replay::impact::CauseId]);
    let _: fn(replay::impact::CauseId) -> &'static str = <replay::impact::CauseId>::word;
    { fn pin(it: Box<replay::impact::CauseId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__ClientImpact() {
    use replay::impact::ClientImpact as It;
    fields!(It { process: models::id::ProcessId, client_id: String, site: String, acknowledged: u64, without_acks: u64, unacknowledged: u64, lost: u64, lost_offsets: Vec<replay::impact::OffsetRange>, duplicates: u64, write_stall: models::time::Span, fetched: u64, read_stall: models::time::Span, groups: std::collections::BTreeSet<models::id::Group>, rebalances: u64, commits: u64, committed_unread: u64, errors: Vec<replay::impact::RequestErrors> });
    all_fields!("replay::impact::ClientImpact", It { process: _, client_id: _, site: _, acknowledged: _, without_acks: _, unacknowledged: _, lost: _, lost_offsets: _, duplicates: _, write_stall: _, fetched: _, read_stall: _, groups: _, rebalances: _, commits: _, committed_unread: _, errors: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::ClientImpact>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__Downtime() {
    use replay::impact::Downtime as It;
    fields!(It { client: models::id::ProcessId, from: models::time::Instant, until: models::time::Instant });
    all_fields!("replay::impact::Downtime", It { client: _, from: _, until: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::Downtime>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__Ending() {
    use replay::impact::Ending as It;
    all_variants!("replay::impact::Ending", It::Commit, It::Abort, It::Timeout, It::Fencing);
    { const fn pin(a0: replay::impact::Ending) -> &'static str { let _: fn(replay::impact::Ending) -> &'static str = <replay::impact::Ending>::phrase; <replay::impact::Ending>::phrase(a0) } }
    { fn pin(it: Box<replay::impact::Ending>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__Explanation() {
    use replay::impact::Explanation as It;
    fields!(It { invariant: &'static str, cause: replay::impact::CauseId, defect: Option<models::defect::Defect> });
    all_fields!("replay::impact::Explanation", It { invariant: _, cause: _, defect: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::Explanation>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__FailedTransaction() {
    use replay::impact::FailedTransaction as It;
    fields!(It { cluster: models::id::ClusterId, producer: models::id::ProcessId, transactional_id: models::kafka::transaction::TransactionalId, began: models::time::Instant, at: models::time::Instant, unknown: bool, error: Option<models::kafka::protocol::ErrorCode>, ended_by: Option<replay::impact::Ending>, cause: replay::impact::CauseId });
    all_fields!("replay::impact::FailedTransaction", It { cluster: _, producer: _, transactional_id: _, began: _, at: _, unknown: _, error: _, ended_by: _, cause: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::FailedTransaction>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__FatalError() {
    use replay::impact::FatalError as It;
    fields!(It { cluster: models::id::ClusterId, producer: models::id::ProcessId, at: models::time::Instant, call: &'static str, error: models::kafka::protocol::ErrorCode, exception: Option<&'static str>, protocol: Option<u8>, stopped: bool, cause: replay::impact::CauseId });
    all_fields!("replay::impact::FatalError", It { cluster: _, producer: _, at: _, call: _, error: _, exception: _, protocol: _, stopped: _, cause: _ }, It { ..any() });
    let _: fn(&replay::impact::FatalError) -> String = <replay::impact::FatalError>::name;
    { fn pin(it: Box<replay::impact::FatalError>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__Impact() {
    use replay::impact::Impact as It;
    fields!(It { summary: replay::timeline::figures::Summary, clusters: Vec<replay::timeline::figures::Summary>, write_stalls: Vec<replay::impact::WriteStall>, no_producer: Vec<replay::impact::NoProducer>, blocked_producers: Vec<replay::impact::BlockedProducer>, client_downtime: Vec<replay::impact::Downtime>, availability_ppm: Option<u64>, rejected_sends: replay::timeline::errors::Errors, indeterminate_sends: replay::timeline::errors::Errors, losses: Vec<replay::impact::RecordLoss>, duplicates: u64, read_stalls: Vec<replay::impact::ReadStall>, reread_records: u64, skips: Vec<replay::impact::Skip>, failed_rebalances: u64, failed_elections: u64, metadata_stalls: Vec<replay::impact::MetadataStall>, no_controller: models::time::Span, split_brain: models::time::Span, stale_controller_fenced: Option<bool>, replication: Vec<replay::impact::Replication>, partitions: Vec<usize>, steps: Vec<replay::impact::StepResult>, has_faults: bool, impaired_partitions: u64, open_reassignments: u64, applications: Vec<replay::impact::ClientImpact>, transactions: replay::impact::TransactionImpact, causes: Vec<replay::impact::Cause> });
    all_fields!("replay::impact::Impact", It { summary: _, clusters: _, write_stalls: _, no_producer: _, blocked_producers: _, client_downtime: _, availability_ppm: _, rejected_sends: _, indeterminate_sends: _, losses: _, duplicates: _, read_stalls: _, reread_records: _, skips: _, failed_rebalances: _, failed_elections: _, metadata_stalls: _, no_controller: _, split_brain: _, stale_controller_fenced: _, replication: _, partitions: _, steps: _, has_faults: _, impaired_partitions: _, open_reassignments: _, applications: _, transactions: _, causes: _ }, It { ..any() });
    let _: for<'this> fn(&'this replay::impact::Impact) -> Option<&'this replay::impact::WriteStall> = <replay::impact::Impact>::worst_stall;
    let _: fn(&replay::impact::Impact) -> models::time::Span = <replay::impact::Impact>::longest_without_producer;
    let _: fn(&replay::impact::Impact) -> models::time::Span = <replay::impact::Impact>::write_outage;
    let _: fn(&replay::impact::Impact) -> u64 = <replay::impact::Impact>::failed_sends;
    let _: fn(&replay::impact::Impact) -> u64 = <replay::impact::Impact>::lost_records;
    let _: fn(&replay::impact::Impact) -> u64 = <replay::impact::Impact>::skipped_records;
    let _: for<'this> fn(&'this replay::impact::Impact) -> Option<&'this replay::impact::ReadStall> = <replay::impact::Impact>::worst_read_stall;
    let _: fn(&replay::impact::Impact) -> models::time::Span = <replay::impact::Impact>::consumer_delay;
    let _: fn(&replay::impact::Impact) -> models::time::Span = <replay::impact::Impact>::read_outage;
    let _: fn(&replay::impact::Impact) -> u64 = <replay::impact::Impact>::failed_steps;
    let _: fn(&replay::impact::Impact) -> (&'static str, &'static str) = <replay::impact::Impact>::disturbances;
    let _: fn(&replay::impact::Impact) -> models::time::Span = <replay::impact::Impact>::longest_metadata_stall;
    { fn pin(it: Box<replay::impact::Impact>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__LsoStall() {
    use replay::impact::LsoStall as It;
    fields!(It { cluster: models::id::ClusterId, partition: models::id::TopicPartition, offset: u64, transactional_id: models::kafka::transaction::TransactionalId, producer: models::id::ProcessId, from: models::time::Instant, until: models::time::Instant, usual: models::time::Span, resumed: bool, ended_by: Option<replay::impact::Ending>, cause: replay::impact::CauseId });
    all_fields!("replay::impact::LsoStall", It { cluster: _, partition: _, offset: _, transactional_id: _, producer: _, from: _, until: _, usual: _, resumed: _, ended_by: _, cause: _ }, It { ..any() });
    let _: fn(&replay::impact::LsoStall) -> models::time::Span = <replay::impact::LsoStall>::duration;
    { fn pin<'a>(a0: (impl std::iter::Iterator<Item = &'a replay::impact::LsoStall>)) -> Option<&'a replay::impact::LsoStall> { <replay::impact::LsoStall>::example(a0) } }
    { fn pin(it: Box<replay::impact::LsoStall>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__MetadataStall() {
    use replay::impact::MetadataStall as It;
    fields!(It { cluster: models::id::ClusterId, from: models::time::Instant, until: models::time::Instant, failed_elections: u64 });
    all_fields!("replay::impact::MetadataStall", It { cluster: _, from: _, until: _, failed_elections: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::MetadataStall>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__NoProducer() {
    use replay::impact::NoProducer as It;
    fields!(It { cluster: models::id::ClusterId, from: models::time::Instant, until: models::time::Instant });
    all_fields!("replay::impact::NoProducer", It { cluster: _, from: _, until: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::NoProducer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__OffsetRange() {
    use replay::impact::OffsetRange as It;
    fields!(It { topic: String, partition: u16, first: u64, last: u64 });
    all_fields!("replay::impact::OffsetRange", It { topic: _, partition: _, first: _, last: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::OffsetRange>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__ReadStall() {
    use replay::impact::ReadStall as It;
    fields!(It { cluster: models::id::ClusterId, reader: replay::impact::Reader, consumer: models::id::ProcessId, partition: models::id::TopicPartition, from: models::time::Instant, until: models::time::Instant, delay: models::time::Span });
    all_fields!("replay::impact::ReadStall", It { cluster: _, reader: _, consumer: _, partition: _, from: _, until: _, delay: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::ReadStall>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__Reader() {
    use replay::impact::Reader as It;
    fields!(It::Group { 0: models::id::Group });
    fields!(It::Consumer { 0: models::id::ProcessId });
    all_variants!("replay::impact::Reader", It::Group(_), It::Consumer(_));
    let _: fn(&replay::impact::Reader, &scenarios::deployment::Deployment) -> String = <replay::impact::Reader>::name;
    { fn pin(it: Box<replay::impact::Reader>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__RecordLoss() {
    use replay::impact::RecordLoss as It;
    fields!(It { cluster: models::id::ClusterId, partition: models::id::TopicPartition, records: u64, causes: Vec<replay::impact::CauseId>, first: replay::verdict::losses::Acknowledged });
    all_fields!("replay::impact::RecordLoss", It { cluster: _, partition: _, records: _, causes: _, first: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::RecordLoss>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__Recorder() {
    use replay::impact::Recorder as It;
    let _: fn(&scenarios::Scenario) -> replay::impact::Recorder = <replay::impact::Recorder>::new;
    let _: fn(replay::impact::Recorder, &scenarios::schedule::Schedule) -> replay::impact::Recorder = <replay::impact::Recorder>::with_schedule;
    let _: fn(&mut replay::impact::Recorder, &models::observation::Observed) = <replay::impact::Recorder>::observe;
    let _: fn(replay::impact::Recorder, models::time::Instant, &replay::verdict::checker::CheckResults, &[(String, replay::verdict::checker::CheckResults)]) -> replay::impact::Impact = <replay::impact::Recorder>::finish;
    { fn pin(it: Box<replay::impact::Recorder>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + faultline_types::waits::Inspector + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__Replication() {
    use replay::impact::Replication as It;
    fields!(It { under_replicated: u64, under_replicated_max: models::time::Span, under_min_isr: u64, under_min_isr_max: models::time::Span });
    all_fields!("replay::impact::Replication", It { under_replicated: _, under_replicated_max: _, under_min_isr: _, under_min_isr_max: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::Replication>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__RequestErrors() {
    use replay::impact::RequestErrors as It;
    fields!(It { api: std::sync::Arc<str>, error: Option<String>, requests: u64 });
    all_fields!("replay::impact::RequestErrors", It { api: _, error: _, requests: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::RequestErrors>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__STALL() {
    has_type!(replay::impact::STALL, models::time::Span);
}
fn replay__impact__Skip() {
    use replay::impact::Skip as It;
    fields!(It { cluster: models::id::ClusterId, reader: replay::impact::Reader, partition: models::id::TopicPartition, at: models::time::Instant, offset: u64, records: u64, cause: replay::impact::CauseId });
    all_fields!("replay::impact::Skip", It { cluster: _, reader: _, partition: _, at: _, offset: _, records: _, cause: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::Skip>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__Stalled() {
    use replay::impact::Stalled as It;
    fields!(It { from: models::time::Instant, partitions: usize, longest: models::time::Span });
    all_fields!("replay::impact::Stalled", It { from: _, partitions: _, longest: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::Stalled>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__StepResult() {
    use replay::impact::StepResult as It;
    fields!(It { id: models::id::FaultId, kind: std::sync::Arc<str>, text: std::sync::Arc<str>, planned: Option<models::time::Instant>, start: Option<models::time::Instant>, duration: Option<models::time::Span>, outcome: Option<models::observation::StepOutcome>, detail: std::sync::Arc<str> });
    all_fields!("replay::impact::StepResult", It { id: _, kind: _, text: _, planned: _, start: _, duration: _, outcome: _, detail: _ }, It { ..any() });
    let _: fn(&replay::impact::StepResult) -> bool = <replay::impact::StepResult>::has_failed;
    let _: fn(&replay::impact::StepResult) -> &'static str = <replay::impact::StepResult>::status;
    let _: fn(&replay::impact::StepResult) -> String = <replay::impact::StepResult>::name;
    { fn pin(it: Box<replay::impact::StepResult>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__Symptom() {
    use replay::impact::Symptom as It;
    all_variants!("replay::impact::Symptom", It::Violation, It::LostRecords, It::FailedStep, It::SkippedRecords, It::LsoStall, It::WriteOutage, It::NoRecovery, It::UnsettledPartitions, It::FatalProducerError, It::FailedTransactions, It::FailedSends, It::SplitBrain, It::FailedRebalances, It::MetadataStall, It::Duplicates, It::ConsumerDelay);
    { fn pin(it: Box<replay::impact::Symptom>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__TransactionCounts() {
    use replay::impact::TransactionCounts as It;
    fields!(It { committed: u64, aborted_on_purpose: u64, aborted: u64, unknown: u64, open: u64, uncommitted_records: u64 });
    all_fields!("replay::impact::TransactionCounts", It { committed: _, aborted_on_purpose: _, aborted: _, unknown: _, open: _, uncommitted_records: _ }, It { ..any() });
    { const fn pin(a0: &replay::impact::TransactionCounts) -> u64 { let _: fn(&replay::impact::TransactionCounts) -> u64 = <replay::impact::TransactionCounts>::all; <replay::impact::TransactionCounts>::all(a0) } }
    { fn pin(it: Box<replay::impact::TransactionCounts>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::impact::TransactionCounts>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__impact__TransactionImpact() {
    use replay::impact::TransactionImpact as It;
    fields!(It { counts: Vec<replay::impact::TransactionCounts>, lso_stalls: Vec<replay::impact::LsoStall>, waits: Vec<replay::impact::TransactionWait>, failed: Vec<replay::impact::FailedTransaction>, fatal_errors: Vec<replay::impact::FatalError>, unsent: u64, explanation: Option<replay::impact::Explanation>, trace: Option<replay::impact::TransactionTrace> });
    all_fields!("replay::impact::TransactionImpact", It { counts: _, lso_stalls: _, waits: _, failed: _, fatal_errors: _, unsent: _, explanation: _, trace: _ }, It { ..any() });
    let _: fn(&replay::impact::TransactionImpact) -> Option<replay::impact::TransactionCounts> = <replay::impact::TransactionImpact>::total;
    let _: fn(&replay::impact::TransactionImpact) -> models::time::Span = <replay::impact::TransactionImpact>::longest_lso_stall;
    let _: fn(&replay::impact::TransactionImpact) -> models::time::Span = <replay::impact::TransactionImpact>::longest_wait;
    { fn pin(it: Box<replay::impact::TransactionImpact>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__TransactionTrace() {
    use replay::impact::TransactionTrace as It;
    fields!(It { id: models::kafka::transaction::TransactionalId, steps: Vec<(models::time::Instant, String)> });
    all_fields!("replay::impact::TransactionTrace", It { id: _, steps: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::TransactionTrace>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__TransactionWait() {
    use replay::impact::TransactionWait as It;
    fields!(It { cluster: models::id::ClusterId, producer: models::id::ProcessId, from: models::time::Instant, until: models::time::Instant });
    all_fields!("replay::impact::TransactionWait", It { cluster: _, producer: _, from: _, until: _ }, It { ..any() });
    { fn pin(it: Box<replay::impact::TransactionWait>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__WriteStall() {
    use replay::impact::WriteStall as It;
    fields!(It { producer: models::id::ProcessId, partition: models::id::TopicPartition, from: models::time::Instant, until: models::time::Instant, resumed: bool, causes: Vec<replay::impact::CauseId> });
    all_fields!("replay::impact::WriteStall", It { producer: _, partition: _, from: _, until: _, resumed: _, causes: _ }, It { ..any() });
    let _: fn(&replay::impact::WriteStall) -> models::time::Span = <replay::impact::WriteStall>::duration;
    { fn pin(it: Box<replay::impact::WriteStall>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__impact__by_producer() {
    let _: fn(&[replay::impact::WriteStall]) -> std::collections::BTreeMap<models::id::ProcessId, replay::impact::Stalled> = replay::impact::by_producer;
}
fn replay__player__Divergence() {
    use replay::player::Divergence as It;
    fields!(It { agreed_until: models::time::Instant, agreed_events: u64, recorded: Option<replay::record::Checkpoint>, found: Option<replay::record::Checkpoint>, outcome: replay::record::Outcome });
    all_fields!("replay::player::Divergence", It { agreed_until: _, agreed_events: _, recorded: _, found: _, outcome: _ }, It { ..any() });
    { fn pin(it: Box<replay::player::Divergence>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__player__Verdict() {
    use replay::player::Verdict as It;
    fields!(It::Same { checkpoints: usize, outcome: replay::record::Outcome });
    fields!(It::Diverged { 0: replay::player::Divergence });
    all_variants!("replay::player::Verdict", It::Same { checkpoints: _, outcome: _ }, It::Diverged(_));
    { fn pin(it: Box<replay::player::Verdict>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__player__replay() {
    { fn pin<S: replay::subject::Subject>(a0: &replay::record::Record, a1: &S) -> std::result::Result<replay::player::Verdict, S::Error> { let _: fn(&replay::record::Record, &S) -> std::result::Result<replay::player::Verdict, S::Error> = replay::player::replay::<S>; replay::player::replay::<S>(a0, a1) } }
}
fn replay__record__Checkpoint() {
    use replay::record::Checkpoint as It;
    fields!(It { at: models::time::Instant, events: u64, fingerprint: u64 });
    all_fields!("replay::record::Checkpoint", It { at: _, events: _, fingerprint: _ }, It { ..any() });
    { fn pin(it: Box<replay::record::Checkpoint>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::record::Checkpoint>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__record__Outcome() {
    use replay::record::Outcome as It;
    fields!(It { ended: models::time::Instant, events: u64, fingerprint: u64, violation: Option<replay::record::RecordedViolation> });
    all_fields!("replay::record::Outcome", It { ended: _, events: _, fingerprint: _, violation: _ }, It { ..any() });
    { fn pin(it: Box<replay::record::Outcome>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::record::Outcome>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__record__Record() {
    use replay::record::Record as It;
    fields!(It { build: String, scenario: scenarios::Scenario, seeds: scenarios::Seeds, schedule: scenarios::schedule::Schedule, checkpoints: Vec<replay::record::Checkpoint>, outcome: replay::record::Outcome });
    all_fields!("replay::record::Record", It { build: _, scenario: _, seeds: _, schedule: _, checkpoints: _, outcome: _ }, It { ..any() });
    { fn pin(it: Box<replay::record::Record>) -> Box<impl ?Sized + Clone + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'block>(it: Box<replay::shrink::Case>) -> Box<impl ?Sized + std::convert::From<&'block replay::record::Record>> { it } }
    { fn pin<'de>(it: Box<replay::record::Record>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__record__RecordedViolation() {
    use replay::record::RecordedViolation as It;
    fields!(It { law: String, at: models::time::Instant, what: String });
    all_fields!("replay::record::RecordedViolation", It { law: _, at: _, what: _ }, It { ..any() });
    let _: fn(&replay::record::RecordedViolation) -> String = <replay::record::RecordedViolation>::signature;
    { fn pin(it: Box<replay::record::RecordedViolation>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::record::RecordedViolation>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__shrink__Budget() {
    use replay::shrink::Budget as It;
    { fn pin<'a>(_: &replay::shrink::Budget::<'a>) { fields!(It::<'a> { runs: Option<u64>, over: &'a (dyn std::ops::Fn() -> bool + Sync), jobs: usize }); } }
    { fn pin<'a>(_: &replay::shrink::Budget::<'a>) { all_fields!("replay::shrink::Budget", It::<'a> { runs: _, over: _, jobs: _ }, It::<'a> { ..any() }); } }
    { fn pin<'a>(it: Box<replay::shrink::Budget<'a>>) -> Box<impl ?Sized + Send + Sync + Unpin> { it } }
}
fn replay__shrink__Case() {
    use replay::shrink::Case as It;
    fields!(It { scenario: scenarios::Scenario, seeds: scenarios::Seeds });
    all_fields!("replay::shrink::Case", It { scenario: _, seeds: _ }, It { ..any() });
    let _: fn(&scenarios::Scenario, scenarios::Seeds, &scenarios::schedule::Schedule) -> replay::shrink::Case = <replay::shrink::Case>::new;
    { fn pin(it: Box<replay::shrink::Case>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'block>(it: Box<replay::shrink::Case>) -> Box<impl ?Sized + std::convert::From<&'block replay::record::Record>> { it } }
}
fn replay__shrink__Minimal() {
    use replay::shrink::Minimal as It;
    fields!(It { faults: usize, hosts: usize, clients: usize, robustly: bool });
    all_fields!("replay::shrink::Minimal", It { faults: _, hosts: _, clients: _, robustly: _ }, It { ..any() });
    { fn pin(it: Box<replay::shrink::Minimal>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__shrink__NotFailing() {
    use replay::shrink::NotFailing as It;
    all_fields!("replay::shrink::NotFailing", It, It { ..any() });
    { fn pin(it: Box<replay::shrink::NotFailing>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__shrink__Robustness() {
    use replay::shrink::Robustness as It;
    fields!(It { stands: bool, seeds: (usize, usize) });
    all_fields!("replay::shrink::Robustness", It { stands: _, seeds: _ }, It { ..any() });
    { fn pin(it: Box<replay::shrink::Robustness>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__shrink__Shrunk() {
    use replay::shrink::Shrunk as It;
    fields!(It { case: replay::shrink::Case, broken: replay::record::RecordedViolation, original: replay::record::RecordedViolation, runs: u64, wasted: u64, minimal: Option<replay::shrink::Minimal>, robustness: Option<replay::shrink::Robustness>, cut: bool });
    all_fields!("replay::shrink::Shrunk", It { case: _, broken: _, original: _, runs: _, wasted: _, minimal: _, robustness: _, cut: _ }, It { ..any() });
    { fn pin(it: Box<replay::shrink::Shrunk>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__shrink__Size() {
    use replay::shrink::Size as It;
    fields!(It { faults: usize, hosts: usize, brokers: usize, zookeepers: usize, controllers: usize, clients: usize, partitions: u32, replicas: u16, records_per_second: u32, phase: models::time::Span, faulty: models::time::Span, settings: usize });
    all_fields!("replay::shrink::Size", It { faults: _, hosts: _, brokers: _, zookeepers: _, controllers: _, clients: _, partitions: _, replicas: _, records_per_second: _, phase: _, faulty: _, settings: _ }, It { ..any() });
    let _: fn(&scenarios::Scenario) -> replay::shrink::Size = <replay::shrink::Size>::of;
    { fn pin(it: Box<replay::shrink::Size>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__shrink__Target() {
    use replay::shrink::Target as It;
    fields!(It { law: String, signature: Option<String>, seeds: scenarios::Seeds });
    all_fields!("replay::shrink::Target", It { law: _, signature: _, seeds: _ }, It { ..any() });
    { fn pin(it: Box<replay::shrink::Target>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__shrink__Watcher() {
    { fn pin<T: replay::shrink::Watcher>(it: T) -> impl Sync { it } }
    { fn pin(_: &dyn replay::shrink::Watcher) {} }
    { struct It<Own>(Own);
      impl<Own> replay::shrink::Watcher for It<Own> where Self: Sync {  } }
    { struct It<Own>(Own);
      impl<Own> replay::shrink::Watcher for It<Own> where Self: Sync { fn ran(self: &Self) { any() } fn found(self: &Self, _pass: &str, _size: &replay::shrink::Size, _runs: u64) { any() } } }
    { fn pin(it: Box<()>) -> Box<impl ?Sized + replay::shrink::Watcher> { it } }
}
fn replay__shrink__ddmin() {
    { fn pin<T: Clone, E>(a0: &mut Vec<T>, a1: (impl std::ops::FnMut(&[Vec<T>]) -> std::result::Result<Option<usize>, E>)) -> std::result::Result<(), E> { replay::shrink::ddmin::<T, E>(a0, a1) } }
}
fn replay__shrink__disturbed() {
    let _: fn(&scenarios::Scenario) -> Vec<scenarios::Scenario> = replay::shrink::disturbed;
}
fn replay__shrink__shrink() {
    { fn pin<S: replay::subject::Subject + Sync>(a0: &replay::shrink::Case, a1: &replay::shrink::Target, a2: &S, a3: &replay::shrink::Budget<'_>, a4: &(dyn replay::shrink::Watcher)) -> std::result::Result<replay::shrink::Shrunk, replay::shrink::NotFailing> { let _: fn(&replay::shrink::Case, &replay::shrink::Target, &S, &replay::shrink::Budget<'_>, &(dyn replay::shrink::Watcher)) -> std::result::Result<replay::shrink::Shrunk, replay::shrink::NotFailing> = replay::shrink::shrink::<S>; replay::shrink::shrink::<S>(a0, a1, a2, a3, a4) } }
}
fn replay__subject__Subject() {
    { fn pin<Error>(_: &dyn replay::subject::Subject<Error = Error>) {} }
    { struct It<Own, Error>(Own, Error);
      impl<Own, Error> replay::subject::Subject for It<Own, Error> where Self: , Error:  { type Error = Error; fn run(self: &Self, scenario: &scenarios::Scenario, seeds: scenarios::Seeds, schedule: &scenarios::schedule::Schedule, on_checkpoint: &mut (dyn std::ops::FnMut(replay::record::Checkpoint) -> std::ops::ControlFlow<()>)) -> std::result::Result<replay::record::Outcome, Self::Error> { any() } } }
}
fn replay__threads__with_threads() {
    { fn pin<T: Send>(a0: usize, a1: (impl std::ops::FnOnce() -> T + Send)) -> T { replay::threads::with_threads::<T>(a0, a1) } }
}
fn replay__timeline__about() {
    let _: fn(models::time::Span) -> String = replay::timeline::about;
}
fn replay__timeline__builder__Line() {
    use replay::timeline::builder::Line as It;
    fields!(It { at: models::time::Instant, until: models::time::Instant, topic: &'static str, text: String, event: replay::timeline::event::Event });
    all_fields!("replay::timeline::builder::Line", It { at: _, until: _, topic: _, text: _, event: _ }, It { ..any() });
    let _: fn(models::time::Instant, replay::timeline::event::Event, &replay::timeline::names::Names) -> replay::timeline::builder::Line = <replay::timeline::builder::Line>::new;
    { fn pin(it: Box<replay::timeline::builder::Line>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__builder__OUTAGE() {
    has_type!(replay::timeline::builder::OUTAGE, models::time::Span);
}
fn replay__timeline__builder__Timeline() {
    use replay::timeline::builder::Timeline as It;
    let _: fn(replay::timeline::names::Names) -> replay::timeline::builder::Timeline = <replay::timeline::builder::Timeline>::new;
    let _: fn(replay::timeline::names::Names, models::time::Instant) -> replay::timeline::builder::Timeline = <replay::timeline::builder::Timeline>::starting_at;
    let _: fn(&mut replay::timeline::builder::Timeline, &models::observation::Observed) = <replay::timeline::builder::Timeline>::observe;
    let _: fn(replay::timeline::builder::Timeline, models::time::Instant) -> Vec<replay::timeline::builder::Line> = <replay::timeline::builder::Timeline>::finish;
    { fn pin(it: Box<replay::timeline::builder::Timeline>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__errors__Errors() {
    use replay::timeline::errors::Errors as It;
    let _: fn(&mut replay::timeline::errors::Errors, models::kafka::protocol::ErrorCode) = <replay::timeline::errors::Errors>::add;
    let _: fn(&mut replay::timeline::errors::Errors, &replay::timeline::errors::Errors) = <replay::timeline::errors::Errors>::merge;
    let _: fn(&replay::timeline::errors::Errors) -> u64 = <replay::timeline::errors::Errors>::count;
    let _: fn(&replay::timeline::errors::Errors, models::kafka::protocol::ErrorCode) -> u64 = <replay::timeline::errors::Errors>::of;
    { fn pin(it: Box<replay::timeline::errors::Errors>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__errors__error_name() {
    let _: fn(models::kafka::protocol::ErrorCode) -> String = replay::timeline::errors::error_name;
}
fn replay__timeline__event__Event() {
    use replay::timeline::event::Event as It;
    fields!(It::Observed { process: models::id::ProcessId, observation: models::observation::Observation });
    fields!(It::FaultsEnded { faults: Vec<models::id::FaultId> });
    fields!(It::Processes { change: replay::timeline::event::ProcessChange, processes: Vec<models::id::ProcessId> });
    fields!(It::Fencing { fenced: bool, brokers: Vec<models::id::BrokerId> });
    fields!(It::SessionsExpiring { leader: models::id::ProcessId, sessions: usize, owners: Vec<models::id::ProcessId> });
    fields!(It::ZooKeeperLeaderLost { leader: models::id::ProcessId });
    fields!(It::ZooKeeperWritesResumed { client: models::id::ProcessId, after: models::time::Span });
    fields!(It::Controllers { active: Vec<models::id::ProcessId>, elected: Option<(models::id::ProcessId, i32)> });
    fields!(It::Voters { voters: Vec<models::id::BrokerId> });
    fields!(It::StaleRequests { brokers: Vec<models::id::ProcessId>, requests: u64, controller: models::id::BrokerId, epoch: i32 });
    fields!(It::MetadataStalled { duration: models::time::Span, failed_elections: u64 });
    fields!(It::Partitions { change: replay::timeline::event::PartitionChange, first: models::id::TopicPartition, partitions: usize, brokers: Vec<models::id::ProcessId> });
    fields!(It::RecordsMissing { how: replay::timeline::event::Missing, records: u64, first: models::id::TopicPartition, partitions: usize });
    fields!(It::SendsFailed { producer: models::id::ProcessId, indeterminate: bool, errors: replay::timeline::errors::Errors });
    fields!(It::WritesStalled { producers: Vec<models::id::ProcessId>, partitions: usize, of: usize, longest: models::time::Span });
    fields!(It::StallsEnded { resumed: bool });
    fields!(It::NoProducer { duration: models::time::Span });
    fields!(It::Group { group: models::id::Group, change: replay::timeline::event::GroupChange });
    fields!(It::RecordsSkipped { reader: String, records: u64, partitions: usize, cause: replay::impact::CauseId });
    fields!(It::MirrorLagging { mirror: String, records: u64, age: models::time::Span });
    fields!(It::MirrorCaughtUp { mirror: String, after: models::time::Span });
    fields!(It::Cause { id: replay::impact::CauseId, text: std::sync::Arc<str> });
    fields!(It::Repeated { lines: usize, times: usize });
    fields!(It::StepBegan { step: models::id::FaultId, text: std::sync::Arc<str> });
    fields!(It::StepEnded { step: models::id::FaultId, outcome: models::observation::StepOutcome, detail: std::sync::Arc<str>, after: Option<models::time::Span> });
    fields!(It::Operation { effect: replay::timeline::event::OperationEffect });
    fields!(It::Transactions { producer: models::id::ProcessId, change: replay::timeline::transactions::TransactionChange });
    all_variants!("replay::timeline::event::Event", It::Observed { process: _, observation: _ }, It::FaultsEnded { faults: _ }, It::Processes { change: _, processes: _ }, It::Fencing { fenced: _, brokers: _ }, It::SessionsExpiring { leader: _, sessions: _, owners: _ }, It::ZooKeeperLeaderLost { leader: _ }, It::ZooKeeperWritesResumed { client: _, after: _ }, It::Controllers { active: _, elected: _ }, It::Voters { voters: _ }, It::StaleRequests { brokers: _, requests: _, controller: _, epoch: _ }, It::MetadataStalled { duration: _, failed_elections: _ }, It::Partitions { change: _, first: _, partitions: _, brokers: _ }, It::RecordsMissing { how: _, records: _, first: _, partitions: _ }, It::SendsFailed { producer: _, indeterminate: _, errors: _ }, It::WritesStalled { producers: _, partitions: _, of: _, longest: _ }, It::StallsEnded { resumed: _ }, It::NoProducer { duration: _ }, It::Group { group: _, change: _ }, It::RecordsSkipped { reader: _, records: _, partitions: _, cause: _ }, It::MirrorLagging { mirror: _, records: _, age: _ }, It::MirrorCaughtUp { mirror: _, after: _ }, It::Cause { id: _, text: _ }, It::Repeated { lines: _, times: _ }, It::StepBegan { step: _, text: _ }, It::StepEnded { step: _, outcome: _, detail: _, after: _ }, It::Operation { effect: _ }, It::Transactions { producer: _, change: _ });
    { fn pin(it: Box<replay::timeline::event::Event>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__event__GroupChange() {
    use replay::timeline::event::GroupChange as It;
    fields!(It::CoordinatorLost { coordinator: models::id::ProcessId });
    fields!(It::CommitsFailed { errors: replay::timeline::errors::Errors });
    fields!(It::CommitsResumed { after: models::time::Span });
    fields!(It::Lagging { records: u64 });
    fields!(It::LagEnded { after: models::time::Span, skipped: bool });
    fields!(It::StillLagging { after: models::time::Span });
    all_variants!("replay::timeline::event::GroupChange", It::CoordinatorLost { coordinator: _ }, It::CommitsFailed { errors: _ }, It::CommitsResumed { after: _ }, It::Lagging { records: _ }, It::LagEnded { after: _, skipped: _ }, It::StillLagging { after: _ });
    { fn pin(it: Box<replay::timeline::event::GroupChange>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__event__Missing() {
    use replay::timeline::event::Missing as It;
    fields!(It::NewLeader { 0: models::id::ProcessId });
    fields!(It::StaleLeader { 0: models::id::ProcessId });
    all_variants!("replay::timeline::event::Missing", It::NewLeader(_), It::StaleLeader(_), It::Late);
    { fn pin(it: Box<replay::timeline::event::Missing>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__event__OperationEffect() {
    use replay::timeline::event::OperationEffect as It;
    fields!(It::Reassignment { stage: replay::timeline::metadata::Stage, first: models::id::TopicPartition, partitions: usize, from: std::sync::Arc<[models::id::BrokerId]>, to: std::sync::Arc<[models::id::BrokerId]> });
    fields!(It::ConfigApplied { resource: faultline_types::kafka::dynamic_config::Resource, changes: faultline_types::kafka::dynamic_config::PropertyChanges, brokers: Vec<models::id::ProcessId> });
    fields!(It::Throttled { rate: Option<u64>, brokers: Vec<models::id::ProcessId> });
    fields!(It::EligibleCleared { first: models::id::TopicPartition, partitions: usize });
    fields!(It::PartitionsAdded { topic: models::id::Topic, partitions: usize });
    fields!(It::TopicDeleted { topic: models::id::Topic });
    fields!(It::TopicRecreated { topic: models::id::Topic });
    fields!(It::Reinstalled { process: models::id::ProcessId, version: std::sync::Arc<str>, protocol: Option<String> });
    fields!(It::Finalized { level: faultline_types::kafka::kraft::metadata_version::MetadataVersion });
    fields!(It::BrokerAdded { process: models::id::ProcessId });
    fields!(It::BrokerRemoved { process: models::id::ProcessId });
    fields!(It::BrokerReplaced { process: models::id::ProcessId, broker: models::id::BrokerId });
    all_variants!("replay::timeline::event::OperationEffect", It::Reassignment { stage: _, first: _, partitions: _, from: _, to: _ }, It::ConfigApplied { resource: _, changes: _, brokers: _ }, It::Throttled { rate: _, brokers: _ }, It::EligibleCleared { first: _, partitions: _ }, It::PartitionsAdded { topic: _, partitions: _ }, It::TopicDeleted { topic: _ }, It::TopicRecreated { topic: _ }, It::Reinstalled { process: _, version: _, protocol: _ }, It::Finalized { level: _ }, It::BrokerAdded { process: _ }, It::BrokerRemoved { process: _ }, It::BrokerReplaced { process: _, broker: _ });
    { fn pin(it: Box<replay::timeline::event::OperationEffect>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__event__PartitionChange() {
    use replay::timeline::event::PartitionChange as It;
    fields!(It::LeaderMoved { from: models::id::ProcessId, to: models::id::ProcessId });
    fields!(It::IsrShrunk { isr: std::sync::Arc<[models::id::BrokerId]> });
    fields!(It::IsrExpanded { isr: std::sync::Arc<[models::id::BrokerId]> });
    fields!(It::Truncated { from: u64, to: u64 });
    fields!(It::UnflushedLost { from: u64, to: u64 });
    all_variants!("replay::timeline::event::PartitionChange", It::LeaderMoved { from: _, to: _ }, It::IsrShrunk { isr: _ }, It::IsrExpanded { isr: _ }, It::Truncated { from: _, to: _ }, It::UnflushedLost { from: _, to: _ }, It::LogDeleted);
    { fn pin(it: Box<replay::timeline::event::PartitionChange>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__event__ProcessChange() {
    use replay::timeline::event::ProcessChange as It;
    all_variants!("replay::timeline::event::ProcessChange", It::Killed, It::KilledWithLoss, It::PowerLoss, It::PowerLossWithLoss, It::DiskLost, It::Restarted, It::Registered, It::Looking, It::Following, It::Connected, It::Disconnected, It::SessionExpired);
    { fn pin(it: Box<replay::timeline::event::ProcessChange>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__figures__Balance() {
    use replay::timeline::figures::Balance as It;
    fields!(It { partitions: u64, most_led_before: u64, most_led_after: u64 });
    all_fields!("replay::timeline::figures::Balance", It { partitions: _, most_led_before: _, most_led_after: _ }, It { ..any() });
    { fn pin(it: Box<replay::timeline::figures::Balance>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__figures__Counts() {
    use replay::timeline::figures::Counts as It;
    fields!(It { sent: u64, acknowledged: u64, acknowledged_promptly: u64, refused: u64, unknown: u64, controller_elections: u64, controller_changes: u64, zookeeper_elections: u64, sessions_expired: u64, leader_changes: u64, isr_shrinks: u64, isr_expansions: u64, group_rebalances: u64, coordinator_moves: u64, truncations: u64, deaths: u64 });
    all_fields!("replay::timeline::figures::Counts", It { sent: _, acknowledged: _, acknowledged_promptly: _, refused: _, unknown: _, controller_elections: _, controller_changes: _, zookeeper_elections: _, sessions_expired: _, leader_changes: _, isr_shrinks: _, isr_expansions: _, group_rebalances: _, coordinator_moves: _, truncations: _, deaths: _ }, It { ..any() });
    let _: fn(&replay::timeline::figures::Counts) -> u64 = <replay::timeline::figures::Counts>::availability_ppm;
    { fn pin(it: Box<replay::timeline::figures::Counts>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::ops::Add<Output = replay::timeline::figures::Counts> + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__figures__Figures() {
    use replay::timeline::figures::Figures as It;
    let _: fn(models::time::Instant) -> replay::timeline::figures::Figures = <replay::timeline::figures::Figures>::new;
    let _: fn(&mut replay::timeline::figures::Figures, &models::observation::Observed) = <replay::timeline::figures::Figures>::observe;
    let _: fn(&replay::timeline::figures::Figures, models::time::Instant, &replay::verdict::checker::CheckResults) -> replay::timeline::figures::Summary = <replay::timeline::figures::Figures>::of;
    let _: fn(&replay::timeline::figures::Figures, models::time::Instant) -> replay::timeline::figures::Summary = <replay::timeline::figures::Figures>::summary;
    { fn pin(it: Box<replay::timeline::figures::Figures>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__figures__Summary() {
    use replay::timeline::figures::Summary as It;
    fields!(It { counts: replay::timeline::figures::Counts, availability_ppm: u64, latency_p50_ns: models::time::Span, latency_p99_ns: models::time::Span, latency_p999_ns: models::time::Span, latency_max_ns: models::time::Span, latency_p50_us: u64, latency_p99_us: u64, latency_max_us: u64, longest_gap: models::time::Span, longest_gap_partition: Option<models::id::TopicPartition>, longest_outage: models::time::Span, longest_wait: models::time::Span, longest_wait_process: Option<models::id::ProcessId>, lost: replay::verdict::losses::Lost, polled: u64, sessions: replay::timeline::sessions::SessionSummary, phases: Vec<replay::timeline::phases::PhaseSummary>, balance: replay::timeline::figures::Balance });
    all_fields!("replay::timeline::figures::Summary", It { counts: _, availability_ppm: _, latency_p50_ns: _, latency_p99_ns: _, latency_p999_ns: _, latency_max_ns: _, latency_p50_us: _, latency_p99_us: _, latency_max_us: _, longest_gap: _, longest_gap_partition: _, longest_outage: _, longest_wait: _, longest_wait_process: _, lost: _, polled: _, sessions: _, phases: _, balance: _ }, It { ..any() });
    { fn pin(it: Box<replay::timeline::figures::Summary>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__grouped() {
    let _: fn(u64) -> String = replay::timeline::grouped;
}
fn replay__timeline__groups__GroupTimeline() {
    use replay::timeline::groups::GroupTimeline as It;
    let _: fn(replay::timeline::names::Names) -> replay::timeline::groups::GroupTimeline = <replay::timeline::groups::GroupTimeline>::new;
    let _: fn(&mut replay::timeline::groups::GroupTimeline, &models::observation::Observed) = <replay::timeline::groups::GroupTimeline>::observe;
    let _: fn(replay::timeline::groups::GroupTimeline, models::time::Instant) -> Vec<replay::timeline::builder::Line> = <replay::timeline::groups::GroupTimeline>::finish;
    { fn pin(it: Box<replay::timeline::groups::GroupTimeline>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__guests__line() {
    let _: fn(&str, &faultline_types::guest::Report) -> (&'static str, String) = replay::timeline::guests::line;
}
fn replay__timeline__many() {
    let _: fn(u64, &str) -> String = replay::timeline::many;
}
fn replay__timeline__metadata__Change() {
    use replay::timeline::metadata::Change as It;
    fields!(It::Reassigned { partition: models::id::TopicPartition, stage: replay::timeline::metadata::Stage, before: faultline_types::kafka::assignment::Assignment, now: faultline_types::kafka::assignment::Assignment });
    fields!(It::PartitionAdded { 0: models::id::TopicPartition });
    fields!(It::TopicDeleted { 0: models::id::Topic });
    fields!(It::TopicRecreated { 0: models::id::Topic });
    fields!(It::Configured { resource: faultline_types::kafka::dynamic_config::Resource, changes: faultline_types::kafka::dynamic_config::PropertyChanges });
    fields!(It::EligibleCleared { partition: models::id::TopicPartition, replicas: Vec<models::id::BrokerId> });
    fields!(It::Finalized { 0: faultline_types::kafka::kraft::metadata_version::MetadataVersion });
    all_variants!("replay::timeline::metadata::Change", It::Reassigned { partition: _, stage: _, before: _, now: _ }, It::PartitionAdded(_), It::TopicDeleted(_), It::TopicRecreated(_), It::Configured { resource: _, changes: _ }, It::EligibleCleared { partition: _, replicas: _ }, It::Finalized(_));
    { fn pin(it: Box<replay::timeline::metadata::Change>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__metadata__Metadata() {
    use replay::timeline::metadata::Metadata as It;
    let _: fn(&mut replay::timeline::metadata::Metadata, &models::observation::Observed) -> Vec<replay::timeline::metadata::Change> = <replay::timeline::metadata::Metadata>::observe;
    let _: fn(&replay::timeline::metadata::Metadata, &models::observation::Observed) -> bool = <replay::timeline::metadata::Metadata>::is_obsolete;
    let _: for<'this> fn(&'this replay::timeline::metadata::Metadata, models::id::TopicPartition) -> Option<&'this faultline_types::kafka::assignment::Assignment> = <replay::timeline::metadata::Metadata>::assignment;
    let _: fn(&replay::timeline::metadata::Metadata, models::id::TopicPartition) -> Option<usize> = <replay::timeline::metadata::Metadata>::replication_factor;
    let _: fn(&replay::timeline::metadata::Metadata) -> bool = <replay::timeline::metadata::Metadata>::is_operated;
    let _: for<'this> fn(&'this replay::timeline::metadata::Metadata) -> &'this faultline_types::kafka::dynamic_config::DynamicConfigs = <replay::timeline::metadata::Metadata>::configs;
    let _: fn(&replay::timeline::metadata::Metadata, models::id::Topic) -> bool = <replay::timeline::metadata::Metadata>::is_deleted;
    { fn pin(it: Box<replay::timeline::metadata::Metadata>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__metadata__Stage() {
    use replay::timeline::metadata::Stage as It;
    all_variants!("replay::timeline::metadata::Stage", It::Started, It::Completed, It::Cancelled);
    { fn pin(it: Box<replay::timeline::metadata::Stage>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__metadata__is_step() {
    let _: fn(&str) -> bool = replay::timeline::metadata::is_step;
}
fn replay__timeline__mirrors__LATE() {
    has_type!(replay::timeline::mirrors::LATE, models::time::Span);
}
fn replay__timeline__mirrors__lags() {
    let _: fn(&replay::verdict::mirrors::MirrorVerdict) -> Vec<replay::timeline::builder::Line> = replay::timeline::mirrors::lags;
}
fn replay__timeline__mirrors__line() {
    let _: fn(&str, &models::observation::Observation) -> Option<String> = replay::timeline::mirrors::line;
}
fn replay__timeline__names__Names() {
    use replay::timeline::names::Names as It;
    { fn pin(a0: (impl std::iter::IntoIterator<Item = String>)) -> replay::timeline::names::Names { <replay::timeline::names::Names>::new(a0) } }
    let _: fn(replay::timeline::names::Names, replay::timeline::topics::TopicNames) -> replay::timeline::names::Names = <replay::timeline::names::Names>::with_topics;
    let _: for<'this> fn(&'this replay::timeline::names::Names) -> &'this replay::timeline::topics::TopicNames = <replay::timeline::names::Names>::topics;
    let _: fn(&replay::timeline::names::Names, models::id::ProcessId) -> String = <replay::timeline::names::Names>::process;
    let _: fn(&replay::timeline::names::Names, &[models::id::ProcessId]) -> String = <replay::timeline::names::Names>::list;
    let _: fn(&scenarios::deployment::Deployment) -> replay::timeline::names::Names = <replay::timeline::names::Names>::of;
    { fn pin(it: Box<replay::timeline::names::Names>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__per_cluster__PerCluster() {
    use replay::timeline::per_cluster::PerCluster as It;
    { fn pin<T>(a0: &scenarios::deployment::Deployment, a1: (impl std::ops::FnMut(models::id::ClusterId) -> T)) -> replay::timeline::per_cluster::PerCluster<T> { <replay::timeline::per_cluster::PerCluster<T>>::new(a0, a1) } }
    { fn pin<T>(a0: &mut replay::timeline::per_cluster::PerCluster<T>, a1: &models::observation::Observed, a2: (impl std::ops::FnMut(&mut T, &models::observation::Observed))) { <replay::timeline::per_cluster::PerCluster<T>>::show(a0, a1, a2) } }
    { fn pin<'this, T>(a0: &'this replay::timeline::per_cluster::PerCluster<T>, a1: models::id::ClusterId) -> &'this T { let _: fn(&'this replay::timeline::per_cluster::PerCluster<T>, models::id::ClusterId) -> &'this T = <replay::timeline::per_cluster::PerCluster<T>>::of; <replay::timeline::per_cluster::PerCluster<T>>::of(a0, a1) } }
    { fn pin<'this, T>(a0: &'this replay::timeline::per_cluster::PerCluster<T>) -> &'this [T] { let _: fn(&'this replay::timeline::per_cluster::PerCluster<T>) -> &'this [T] = <replay::timeline::per_cluster::PerCluster<T>>::all; <replay::timeline::per_cluster::PerCluster<T>>::all(a0) } }
    { fn pin<'this, T>(a0: &'this mut replay::timeline::per_cluster::PerCluster<T>) -> &'this mut [T] { let _: fn(&'this mut replay::timeline::per_cluster::PerCluster<T>) -> &'this mut [T] = <replay::timeline::per_cluster::PerCluster<T>>::all_mut; <replay::timeline::per_cluster::PerCluster<T>>::all_mut(a0) } }
    { fn pin<T>(a0: replay::timeline::per_cluster::PerCluster<T>) -> Vec<T> { let _: fn(replay::timeline::per_cluster::PerCluster<T>) -> Vec<T> = <replay::timeline::per_cluster::PerCluster<T>>::into_all; <replay::timeline::per_cluster::PerCluster<T>>::into_all(a0) } }
    let _: fn(&mut replay::timeline::per_cluster::PerCluster<replay::timeline::figures::Figures>, &models::observation::Observed) = <replay::timeline::per_cluster::PerCluster<replay::timeline::figures::Figures>>::observe;
    let _: fn(&replay::timeline::per_cluster::PerCluster<replay::timeline::figures::Figures>, models::time::Instant, &replay::verdict::checker::CheckResults, &[(String, replay::verdict::checker::CheckResults)]) -> (replay::timeline::figures::Summary, Vec<replay::timeline::figures::Summary>) = <replay::timeline::per_cluster::PerCluster<replay::timeline::figures::Figures>>::of_run;
    { fn pin<T: Clone>(it: Box<replay::timeline::per_cluster::PerCluster<T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<T: std::fmt::Debug>(it: Box<replay::timeline::per_cluster::PerCluster<T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<T>(it: Box<replay::timeline::per_cluster::PerCluster<T>>) -> Box<impl ?Sized + Send> where T: Send { it } }
    { fn pin<T>(it: Box<replay::timeline::per_cluster::PerCluster<T>>) -> Box<impl ?Sized + Sync> where T: Sync { it } }
    { fn pin<T>(it: Box<replay::timeline::per_cluster::PerCluster<T>>) -> Box<impl ?Sized + Unpin> where T: Unpin { it } }
    { fn pin<T>(it: Box<replay::timeline::per_cluster::PerCluster<T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where T: std::panic::RefUnwindSafe { it } }
    { fn pin<T>(it: Box<replay::timeline::per_cluster::PerCluster<T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where T: std::panic::UnwindSafe { it } }
}
fn replay__timeline__per_cluster__RunTimeline() {
    use replay::timeline::per_cluster::RunTimeline as It;
    let _: fn(&scenarios::deployment::Deployment) -> replay::timeline::per_cluster::RunTimeline = <replay::timeline::per_cluster::RunTimeline>::new;
    let _: fn(&scenarios::deployment::Deployment, models::time::Instant) -> replay::timeline::per_cluster::RunTimeline = <replay::timeline::per_cluster::RunTimeline>::starting_at;
    let _: fn(&scenarios::Scenario) -> replay::timeline::per_cluster::RunTimeline = <replay::timeline::per_cluster::RunTimeline>::of;
    let _: fn(&mut replay::timeline::per_cluster::RunTimeline, &models::observation::Observed) = <replay::timeline::per_cluster::RunTimeline>::observe;
    let _: fn(replay::timeline::per_cluster::RunTimeline, models::time::Instant, &[replay::verdict::mirrors::MirrorVerdict]) -> Vec<replay::timeline::builder::Line> = <replay::timeline::per_cluster::RunTimeline>::finish;
    let _: fn(replay::timeline::per_cluster::RunTimeline, models::time::Instant, &[replay::verdict::mirrors::MirrorVerdict], &replay::impact::Impact, &scenarios::deployment::Deployment) -> Vec<replay::timeline::builder::Line> = <replay::timeline::per_cluster::RunTimeline>::finish_with;
    { fn pin(it: Box<replay::timeline::per_cluster::RunTimeline>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__phases__Phase() {
    use replay::timeline::phases::Phase as It;
    all_variants!("replay::timeline::phases::Phase", It::Before, It::During, It::After);
    { fn pin(it: Box<replay::timeline::phases::Phase>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__phases__PhaseSummary() {
    use replay::timeline::phases::PhaseSummary as It;
    fields!(It { phase: replay::timeline::phases::Phase, sent: u64, availability_ppm: u64, latency_p50_ns: models::time::Span, latency_p99_ns: models::time::Span });
    all_fields!("replay::timeline::phases::PhaseSummary", It { phase: _, sent: _, availability_ppm: _, latency_p50_ns: _, latency_p99_ns: _ }, It { ..any() });
    { fn pin(it: Box<replay::timeline::phases::PhaseSummary>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__phases__Phases() {
    use replay::timeline::phases::Phases as It;
    let _: fn(&mut replay::timeline::phases::Phases, models::time::Instant, &models::observation::Observation) = <replay::timeline::phases::Phases>::observe;
    let _: fn(&mut replay::timeline::phases::Phases, models::time::Instant) = <replay::timeline::phases::Phases>::sent;
    let _: fn(&mut replay::timeline::phases::Phases, models::time::Instant, models::time::Span, bool) = <replay::timeline::phases::Phases>::acknowledged;
    let _: fn(&replay::timeline::phases::Phases) -> Vec<replay::timeline::phases::PhaseSummary> = <replay::timeline::phases::Phases>::summary;
    { fn pin(it: Box<replay::timeline::phases::Phases>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__phases__join() {
    let _: fn(&[replay::timeline::phases::PhaseSummary], &[replay::timeline::phases::PhaseSummary]) -> Vec<replay::timeline::phases::PhaseSummary> = replay::timeline::phases::join;
}
fn replay__timeline__record__Affected() {
    use replay::timeline::record::Affected as It;
    fields!(It { partition: models::id::TopicPartition });
    let _: fn(&replay::impact::Impact, &scenarios::deployment::Deployment) -> Option<replay::timeline::record::Affected> = <replay::timeline::record::Affected>::worst;
    let _: fn(&replay::timeline::record::Affected, &replay::timeline::topics::TopicNames) -> String = <replay::timeline::record::Affected>::partition_name;
    let _: fn(&replay::timeline::record::Affected) -> &'static str = <replay::timeline::record::Affected>::fate;
    { fn pin(it: Box<replay::timeline::record::Affected>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__record__Trace() {
    use replay::timeline::record::Trace as It;
    fields!(It { steps: Vec<(models::time::Instant, models::id::ProcessId, String)>, never_replicated: Vec<models::id::ProcessId> });
    all_fields!("replay::timeline::record::Trace", It { steps: _, never_replicated: _ }, It { ..any() });
    { fn pin(it: Box<replay::timeline::record::Trace>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__record__Tracer() {
    use replay::timeline::record::Tracer as It;
    { fn pin<'a>(a0: replay::timeline::record::Affected, a1: &'a scenarios::deployment::Deployment) -> replay::timeline::record::Tracer<'a> { let _: fn(replay::timeline::record::Affected, &'a scenarios::deployment::Deployment) -> replay::timeline::record::Tracer<'a> = <replay::timeline::record::Tracer<'a>>::new; <replay::timeline::record::Tracer<'a>>::new(a0, a1) } }
    { fn pin<'a>(a0: replay::timeline::record::Tracer<'a>, a1: replay::timeline::topics::TopicNames) -> replay::timeline::record::Tracer<'a> { let _: fn(replay::timeline::record::Tracer<'a>, replay::timeline::topics::TopicNames) -> replay::timeline::record::Tracer<'a> = <replay::timeline::record::Tracer<'a>>::with_topics; <replay::timeline::record::Tracer<'a>>::with_topics(a0, a1) } }
    { fn pin<'a>(a0: &mut replay::timeline::record::Tracer<'a>, a1: &models::observation::Observed) { let _: fn(&mut replay::timeline::record::Tracer<'a>, &models::observation::Observed) = <replay::timeline::record::Tracer<'a>>::observe; <replay::timeline::record::Tracer<'a>>::observe(a0, a1) } }
    { fn pin<'a>(a0: replay::timeline::record::Tracer<'a>) -> replay::timeline::record::Trace { let _: fn(replay::timeline::record::Tracer<'a>) -> replay::timeline::record::Trace = <replay::timeline::record::Tracer<'a>>::finish; <replay::timeline::record::Tracer<'a>>::finish(a0) } }
    { fn pin<'a>(it: Box<replay::timeline::record::Tracer<'a>>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__repeats__collapse_repeats() {
    let _: fn(&[replay::timeline::builder::Line]) -> Vec<replay::timeline::builder::Line> = replay::timeline::repeats::collapse_repeats;
}
fn replay__timeline__roles__Roles() {
    use replay::timeline::roles::Roles as It;
    let _: fn(&mut replay::timeline::roles::Roles, &models::observation::Observed) = <replay::timeline::roles::Roles>::observe;
    let _: fn(&mut replay::timeline::roles::Roles, scenarios::fault::ProcessSelector, models::id::ProcessId) = <replay::timeline::roles::Roles>::assign;
    let _: fn(&replay::timeline::roles::Roles, scenarios::fault::ProcessSelector, &scenarios::deployment::Deployment) -> Option<models::id::ProcessId> = <replay::timeline::roles::Roles>::resolve;
    let _: fn(&replay::timeline::roles::Roles, scenarios::fault::HostSelector, &scenarios::deployment::Deployment) -> Option<models::id::HostId> = <replay::timeline::roles::Roles>::host;
    { fn pin(it: Box<replay::timeline::roles::Roles>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__scope__of() {
    let _: fn(&scenarios::fault::Fault, &scenarios::Scenario, &scenarios::deployment::Deployment, &replay::timeline::roles::Roles) -> (models::observation::FaultScope, String) = replay::timeline::scope::of;
}
fn replay__timeline__sessions__SessionFigures() {
    use replay::timeline::sessions::SessionFigures as It;
    let _: fn(models::time::Instant) -> replay::timeline::sessions::SessionFigures = <replay::timeline::sessions::SessionFigures>::new;
    let _: fn(&mut replay::timeline::sessions::SessionFigures, &models::observation::Observed, Option<models::zk::protocol::ZkError>) -> Option<models::time::Span> = <replay::timeline::sessions::SessionFigures>::ended;
    let _: fn(&mut replay::timeline::sessions::SessionFigures, models::time::Instant) = <replay::timeline::sessions::SessionFigures>::stop;
    let _: fn(&replay::timeline::sessions::SessionFigures, models::time::Instant) -> replay::timeline::sessions::SessionSummary = <replay::timeline::sessions::SessionFigures>::summary;
    { fn pin(it: Box<replay::timeline::sessions::SessionFigures>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__sessions__SessionSummary() {
    use replay::timeline::sessions::SessionSummary as It;
    fields!(It { writes: u64, acknowledged: u64, unknown: u64, longest_gap: models::time::Span, longest_gap_process: Option<models::id::ProcessId> });
    all_fields!("replay::timeline::sessions::SessionSummary", It { writes: _, acknowledged: _, unknown: _, longest_gap: _, longest_gap_process: _ }, It { ..any() });
    { fn pin(it: Box<replay::timeline::sessions::SessionSummary>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__topics__TopicNames() {
    use replay::timeline::topics::TopicNames as It;
    let _: fn(&scenarios::Scenario) -> replay::timeline::topics::TopicNames = <replay::timeline::topics::TopicNames>::of;
    let _: fn(&replay::timeline::topics::TopicNames) -> bool = <replay::timeline::topics::TopicNames>::is_empty;
    let _: fn(&replay::timeline::topics::TopicNames, models::id::ClusterId) -> replay::timeline::topics::TopicNames = <replay::timeline::topics::TopicNames>::in_cluster;
    let _: fn(replay::timeline::topics::TopicNames, &[(String, replay::verdict::checker::CheckResults)], &[replay::verdict::mirrors::MirrorVerdict]) -> replay::timeline::topics::TopicNames = <replay::timeline::topics::TopicNames>::with_results;
    let _: fn(&replay::timeline::topics::TopicNames, models::invariants::Invariant) -> replay::timeline::topics::TopicNames = <replay::timeline::topics::TopicNames>::for_violation;
    let _: fn(&replay::timeline::topics::TopicNames, &models::invariants::InvariantReport) -> models::invariants::InvariantReport = <replay::timeline::topics::TopicNames>::report;
    let _: fn(&replay::timeline::topics::TopicNames, &str) -> replay::timeline::topics::TopicNames = <replay::timeline::topics::TopicNames>::for_message;
    { fn pin<'this>(a0: &'this replay::timeline::topics::TopicNames) -> (impl std::iter::Iterator<Item = (models::id::ClusterId, models::id::Topic, &'this str)>) { <replay::timeline::topics::TopicNames>::all(a0) } }
    let _: fn(&replay::timeline::topics::TopicNames, models::id::Topic) -> String = <replay::timeline::topics::TopicNames>::topic;
    let _: fn(&replay::timeline::topics::TopicNames, models::id::TopicPartition) -> String = <replay::timeline::topics::TopicNames>::partition;
    let _: fn(&replay::timeline::topics::TopicNames, &str) -> String = <replay::timeline::topics::TopicNames>::translate;
    let _: fn(&replay::timeline::topics::TopicNames, &str) -> String = <replay::timeline::topics::TopicNames>::message;
    { fn pin(it: Box<replay::timeline::topics::TopicNames>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__timeline__transactions__TransactionChange() {
    use replay::timeline::transactions::TransactionChange as It;
    fields!(It::LsoStalled { first: models::id::TopicPartition, partitions: usize, longest: models::time::Span });
    fields!(It::LsoStallEnded { resumed: bool, ended_by: Option<replay::impact::Ending> });
    fields!(It::Blocked { duration: models::time::Span });
    fields!(It::Failed { transactions: u64, unknown: bool, ended_by: Option<replay::impact::Ending>, errors: replay::timeline::errors::Errors });
    fields!(It::Fatal { call: &'static str, error: String, times: u64, stopped: bool });
    all_variants!("replay::timeline::transactions::TransactionChange", It::LsoStalled { first: _, partitions: _, longest: _ }, It::LsoStallEnded { resumed: _, ended_by: _ }, It::Blocked { duration: _ }, It::Failed { transactions: _, unknown: _, ended_by: _, errors: _ }, It::Fatal { call: _, error: _, times: _, stopped: _ });
    { fn pin(it: Box<replay::timeline::transactions::TransactionChange>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__checker__CheckResults() {
    use replay::verdict::checker::CheckResults as It;
    fields!(It { reports: Vec<models::invariants::InvariantReport>, expectations: Vec<replay::verdict::expectations::Met>, sessions_expired: u64, controllers: [models::time::Span; 3], controllers_at_end: usize, recovery: Option<models::time::Span>, recovered: replay::verdict::recovery::Recovery, ended_early: bool, defects: models::defect::Defects, coverage: models::invariants::Coverage, service: models::invariants::ServiceLevels, guests: Option<replay::verdict::guests::GuestResults> });
    all_fields!("replay::verdict::checker::CheckResults", It { reports: _, expectations: _, sessions_expired: _, controllers: _, controllers_at_end: _, recovery: _, recovered: _, ended_early: _, defects: _, coverage: _, service: _, guests: _ }, It { ..any() });
    { fn pin<'this>(a0: &'this replay::verdict::checker::CheckResults) -> (impl std::iter::Iterator<Item = (&'static str, &'this models::invariants::Violation)>) { <replay::verdict::checker::CheckResults>::broken(a0) } }
    { fn pin<'this>(a0: &'this replay::verdict::checker::CheckResults) -> (impl std::iter::Iterator<Item = (&'this str, models::time::Instant, &'this str)>) { <replay::verdict::checker::CheckResults>::violations(a0) } }
    let _: fn(&replay::verdict::checker::CheckResults, &scenarios::scenario::Demonstration) -> bool = <replay::verdict::checker::CheckResults>::demonstrates;
    let _: fn(&replay::verdict::checker::CheckResults) -> bool = <replay::verdict::checker::CheckResults>::is_clean;
    let _: fn(&replay::verdict::checker::CheckResults, models::time::Instant) -> Option<(String, models::time::Instant, String)> = <replay::verdict::checker::CheckResults>::first_broken;
    { fn pin(it: Box<replay::verdict::checker::CheckResults>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__checker__RunChecker() {
    use replay::verdict::checker::RunChecker as It;
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Deployment, models::time::Instant) -> replay::verdict::checker::RunChecker = <replay::verdict::checker::RunChecker>::new;
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Deployment, models::time::Instant, models::invariants::Visibility) -> replay::verdict::checker::RunChecker = <replay::verdict::checker::RunChecker>::with_visibility;
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Deployment, models::time::Instant, models::invariants::Visibility) -> replay::verdict::checker::RunChecker = <replay::verdict::checker::RunChecker>::with_sight;
    let _: fn(&mut replay::verdict::checker::RunChecker, &scenarios::schedule::Schedule) = <replay::verdict::checker::RunChecker>::set_schedule;
    let _: fn(&replay::verdict::checker::RunChecker, models::id::ProcessId) -> bool = <replay::verdict::checker::RunChecker>::is_lost;
    let _: fn(&mut replay::verdict::checker::RunChecker, &models::observation::Observed) = <replay::verdict::checker::RunChecker>::observe;
    let _: fn(&mut replay::verdict::checker::RunChecker, models::time::Instant) = <replay::verdict::checker::RunChecker>::faults_begin;
    let _: fn(&mut replay::verdict::checker::RunChecker, models::time::Instant) = <replay::verdict::checker::RunChecker>::recovery_begins;
    let _: fn(&mut replay::verdict::checker::RunChecker, models::time::Instant) = <replay::verdict::checker::RunChecker>::quiet_begins;
    let _: fn(&mut replay::verdict::checker::RunChecker, models::time::Instant) = <replay::verdict::checker::RunChecker>::intervene;
    let _: fn(&mut replay::verdict::checker::RunChecker, models::time::Instant) = <replay::verdict::checker::RunChecker>::look_for_recovery;
    let _: fn(&mut replay::verdict::checker::RunChecker, models::time::Instant) = <replay::verdict::checker::RunChecker>::producers_stop;
    let _: fn(&mut replay::verdict::checker::RunChecker, models::time::Instant) -> bool = <replay::verdict::checker::RunChecker>::is_settled;
    let _: fn(&mut replay::verdict::checker::RunChecker, models::time::Instant) -> Vec<models::invariants::Unmet> = <replay::verdict::checker::RunChecker>::waits;
    let _: fn(&replay::verdict::checker::RunChecker) -> bool = <replay::verdict::checker::RunChecker>::has_running_client;
    let _: fn(&replay::verdict::checker::RunChecker) -> bool = <replay::verdict::checker::RunChecker>::is_broken;
    let _: fn(&replay::verdict::checker::RunChecker, models::id::TopicPartition) -> u64 = <replay::verdict::checker::RunChecker>::acknowledged_end;
    let _: fn(replay::verdict::checker::RunChecker, models::time::Instant, bool) -> replay::verdict::checker::CheckResults = <replay::verdict::checker::RunChecker>::finish;
    { fn pin(it: Box<replay::verdict::checker::RunChecker>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__checker__acks() {
    let _: fn(&scenarios::Scenario) -> models::kafka::config::Acks = replay::verdict::checker::acks;
}
fn replay__verdict__checker__acks_word() {
    let _: fn(&scenarios::Scenario) -> String = replay::verdict::checker::acks_word;
}
fn replay__verdict__checker__min_isr() {
    let _: fn(&scenarios::Scenario) -> u32 = replay::verdict::checker::min_isr;
}
fn replay__verdict__combined__together() {
    let _: fn(&[(String, replay::verdict::checker::CheckResults)]) -> replay::verdict::checker::CheckResults = replay::verdict::combined::together;
}
fn replay__verdict__combined__with_mirrors() {
    let _: fn(replay::verdict::checker::CheckResults, &[replay::verdict::mirrors::MirrorVerdict]) -> replay::verdict::checker::CheckResults = replay::verdict::combined::with_mirrors;
}
fn replay__verdict__expectations__Met() {
    use replay::verdict::expectations::Met as It;
    fields!(It { name: String, met: bool, what: String, expected: String, known: bool, severity: scenarios::expect::Severity, since: Option<models::time::Instant>, check: Option<usize> });
    all_fields!("replay::verdict::expectations::Met", It { name: _, met: _, what: _, expected: _, known: _, severity: _, since: _, check: _ }, It { ..any() });
    let _: fn(&replay::verdict::expectations::Met) -> bool = <replay::verdict::expectations::Met>::fails;
    { fn pin(it: Box<replay::verdict::expectations::Met>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__expectations__Meter() {
    use replay::verdict::expectations::Meter as It;
    let _: fn(&scenarios::Scenario, models::time::Instant) -> replay::verdict::expectations::Meter = <replay::verdict::expectations::Meter>::new;
    let _: fn(&mut replay::verdict::expectations::Meter, &models::observation::Observed, usize, &models::invariants::StoreSummary) = <replay::verdict::expectations::Meter>::observe;
    let _: fn(&mut replay::verdict::expectations::Meter, usize, &models::invariants::StoreSummary) = <replay::verdict::expectations::Meter>::faults_begin;
    let _: fn(replay::verdict::expectations::Meter, models::time::Instant, usize, &models::invariants::StoreSummary, Option<models::time::Span>, &models::invariants::ServiceLevels) -> Vec<replay::verdict::expectations::Met> = <replay::verdict::expectations::Meter>::finish;
    let _: fn(&replay::verdict::expectations::Meter, &models::invariants::StoreSummary) -> u64 = <replay::verdict::expectations::Meter>::sessions_expired;
    { fn pin(it: Box<replay::verdict::expectations::Meter>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__guests__FaultPeriod() {
    use replay::verdict::guests::FaultPeriod as It;
    fields!(It { id: models::id::FaultId, text: std::sync::Arc<str>, from: models::time::Instant, until: Option<models::time::Instant> });
    all_fields!("replay::verdict::guests::FaultPeriod", It { id: _, text: _, from: _, until: _ }, It { ..any() });
    { fn pin(it: Box<replay::verdict::guests::FaultPeriod>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__guests__GuestResults() {
    use replay::verdict::guests::GuestResults as It;
    fields!(It { window: std::ops::RangeInclusive<models::time::Instant>, violations: Vec<replay::verdict::guests::GuestViolation>, passed: std::collections::BTreeSet<std::sync::Arc<str>>, metrics: std::collections::BTreeMap<std::sync::Arc<str>, replay::verdict::guests::Series>, stuck: std::collections::BTreeMap<std::sync::Arc<str>, u64>, exits: std::collections::BTreeMap<models::id::ProcessId, (u64, std::sync::Arc<str>)>, faults: Vec<replay::verdict::guests::FaultPeriod> });
    let _: fn(&scenarios::deployment::Deployment, models::time::Instant) -> Option<replay::verdict::guests::GuestResults> = <replay::verdict::guests::GuestResults>::new;
    let _: fn(&mut replay::verdict::guests::GuestResults, &models::observation::Observed) = <replay::verdict::guests::GuestResults>::observe;
    let _: for<'this> fn(&'this replay::verdict::guests::GuestResults, models::id::ProcessId) -> &'this str = <replay::verdict::guests::GuestResults>::name;
    let _: fn(&replay::verdict::guests::GuestResults) -> bool = <replay::verdict::guests::GuestResults>::has_running_client;
    { fn pin<'this>(a0: &'this replay::verdict::guests::GuestResults) -> (impl std::iter::Iterator<Item = &'this str>) { <replay::verdict::guests::GuestResults>::absent_clients(a0) } }
    let _: fn(&replay::verdict::guests::GuestResults, models::time::Instant) -> models::time::Instant = <replay::verdict::guests::GuestResults>::end_of;
    { fn pin<'this>(a0: &'this replay::verdict::guests::GuestResults) -> (impl std::iter::Iterator<Item = (&'this std::sync::Arc<str>, &'this replay::verdict::guests::Series)>) { <replay::verdict::guests::GuestResults>::operations(a0) } }
    let _: for<'this> fn(&'this replay::verdict::guests::GuestResults, std::ops::RangeInclusive<models::time::Instant>) -> Vec<&'this replay::verdict::guests::FaultPeriod> = <replay::verdict::guests::GuestResults>::faults_around;
    { fn pin(it: Box<replay::verdict::guests::GuestResults>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__guests__GuestViolation() {
    use replay::verdict::guests::GuestViolation as It;
    fields!(It { id: String, at: models::time::Instant, what: String });
    all_fields!("replay::verdict::guests::GuestViolation", It { id: _, at: _, what: _ }, It { ..any() });
    { fn pin(it: Box<replay::verdict::guests::GuestViolation>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__guests__MetricKind() {
    use replay::verdict::guests::MetricKind as It;
    all_variants!("replay::verdict::guests::MetricKind", It::Operation, It::Duration, It::Counter, It::Gauge, It::Role);
    { fn pin(it: Box<replay::verdict::guests::MetricKind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<replay::verdict::guests::MetricKind>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn replay__verdict__guests__STUCK() {
    has_type!(replay::verdict::guests::STUCK, models::time::Span);
}
fn replay__verdict__guests__Sample() {
    use replay::verdict::guests::Sample as It;
    fields!(It { at: models::time::Instant, took: models::time::Span, ok: bool });
    all_fields!("replay::verdict::guests::Sample", It { at: _, took: _, ok: _ }, It { ..any() });
    { fn pin(it: Box<replay::verdict::guests::Sample>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__guests__Series() {
    use replay::verdict::guests::Series as It;
    fields!(It { kind: replay::verdict::guests::MetricKind, samples: models::shared_log::SharedLog<replay::verdict::guests::Sample>, values: models::shared_log::SharedLog<(models::time::Instant, u64)>, first_error: Option<(models::id::ProcessId, std::sync::Arc<str>)> });
    let _: fn(&replay::verdict::guests::Series) -> bool = <replay::verdict::guests::Series>::is_failing;
    let _: fn(&replay::verdict::guests::Series, &std::ops::RangeInclusive<models::time::Instant>) -> Option<(models::time::Span, models::time::Instant)> = <replay::verdict::guests::Series>::outage;
    let _: fn(&replay::verdict::guests::Series, scenarios::guest::Statistic, &std::ops::RangeInclusive<models::time::Instant>) -> Option<u64> = <replay::verdict::guests::Series>::statistic;
    let _: fn(&replay::verdict::guests::Series, &std::ops::RangeInclusive<models::time::Instant>) -> Vec<(models::time::Instant, models::time::Instant, u64)> = <replay::verdict::guests::Series>::periods;
    { fn pin(it: Box<replay::verdict::guests::Series>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__losses__Acknowledged() {
    use replay::verdict::losses::Acknowledged as It;
    fields!(It { value: models::id::ValueId, offset: Option<u64>, producer: models::id::ProcessId, acks: models::kafka::config::Acks, at: models::time::Instant });
    all_fields!("replay::verdict::losses::Acknowledged", It { value: _, offset: _, producer: _, acks: _, at: _ }, It { ..any() });
    { fn pin(it: Box<replay::verdict::losses::Acknowledged>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + faultline_types::packed::Row<Columns = [u64; 7]> + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__losses__Loss() {
    use replay::verdict::losses::Loss as It;
    fields!(It { partition: models::id::TopicPartition, records: u64, how: replay::verdict::losses::LossKind });
    all_fields!("replay::verdict::losses::Loss", It { partition: _, records: _, how: _ }, It { ..any() });
    { fn pin(it: Box<replay::verdict::losses::Loss>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__losses__LossKind() {
    use replay::verdict::losses::LossKind as It;
    fields!(It::NewLeader { 0: models::id::ProcessId });
    fields!(It::OldLeader { 0: models::id::ProcessId });
    all_variants!("replay::verdict::losses::LossKind", It::NewLeader(_), It::OldLeader(_), It::Late);
    { fn pin(it: Box<replay::verdict::losses::LossKind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__losses__Losses() {
    use replay::verdict::losses::Losses as It;
    let _: fn(&mut replay::verdict::losses::Losses, &models::observation::Observed) -> Option<replay::verdict::losses::Loss> = <replay::verdict::losses::Losses>::observe;
    let _: fn(&replay::verdict::losses::Losses) -> u64 = <replay::verdict::losses::Losses>::count;
    let _: fn(&replay::verdict::losses::Losses) -> replay::verdict::losses::Lost = <replay::verdict::losses::Losses>::total;
    { fn pin(a0: &replay::verdict::losses::Losses) -> (impl std::iter::Iterator<Item = (models::id::TopicPartition, replay::verdict::losses::Acknowledged)>) { <replay::verdict::losses::Losses>::missing(a0) } }
    let _: fn(&replay::verdict::losses::Losses) -> u64 = <replay::verdict::losses::Losses>::duplicates;
    let _: fn(&replay::verdict::losses::Losses, models::id::TopicPartition) -> Vec<(u64, models::id::ValueId)> = <replay::verdict::losses::Losses>::final_log;
    let _: fn(&replay::verdict::losses::Losses, models::id::TopicPartition) -> bool = <replay::verdict::losses::Losses>::is_leader_gone;
    { fn pin(it: Box<replay::verdict::losses::Losses>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__losses__Lost() {
    use replay::verdict::losses::Lost as It;
    fields!(It { records: u64, partitions: u64, worst: Option<models::id::TopicPartition> });
    all_fields!("replay::verdict::losses::Lost", It { records: _, partitions: _, worst: _ }, It { ..any() });
    { fn pin(it: Box<replay::verdict::losses::Lost>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__mirrors__MirrorRunChecker() {
    use replay::verdict::mirrors::MirrorRunChecker as It;
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Deployment, models::time::Instant) -> Vec<replay::verdict::mirrors::MirrorRunChecker> = <replay::verdict::mirrors::MirrorRunChecker>::all;
    let _: fn(replay::verdict::mirrors::MirrorRunChecker, bool) -> replay::verdict::mirrors::MirrorRunChecker = <replay::verdict::mirrors::MirrorRunChecker>::without_workers;
    let _: for<'this> fn(&'this replay::verdict::mirrors::MirrorRunChecker, models::time::Instant) -> Option<&'this str> = <replay::verdict::mirrors::MirrorRunChecker>::name_if_behind;
    let _: fn(&replay::verdict::mirrors::MirrorRunChecker) -> models::id::ClusterId = <replay::verdict::mirrors::MirrorRunChecker>::target;
    let _: fn(&mut replay::verdict::mirrors::MirrorRunChecker, &scenarios::schedule::Schedule) = <replay::verdict::mirrors::MirrorRunChecker>::set_schedule;
    let _: fn(&mut replay::verdict::mirrors::MirrorRunChecker, &models::observation::Observed) = <replay::verdict::mirrors::MirrorRunChecker>::observe;
    let _: fn(&mut replay::verdict::mirrors::MirrorRunChecker, models::time::Instant) = <replay::verdict::mirrors::MirrorRunChecker>::look;
    let _: fn(&mut replay::verdict::mirrors::MirrorRunChecker, models::time::Instant) = <replay::verdict::mirrors::MirrorRunChecker>::recovery_begins;
    let _: fn(&mut replay::verdict::mirrors::MirrorRunChecker, models::time::Instant) = <replay::verdict::mirrors::MirrorRunChecker>::quiet_begins;
    let _: fn(&replay::verdict::mirrors::MirrorRunChecker, models::time::Instant) -> bool = <replay::verdict::mirrors::MirrorRunChecker>::is_settled;
    let _: fn(&replay::verdict::mirrors::MirrorRunChecker) -> bool = <replay::verdict::mirrors::MirrorRunChecker>::has_everything;
    let _: fn(&replay::verdict::mirrors::MirrorRunChecker) -> bool = <replay::verdict::mirrors::MirrorRunChecker>::is_broken;
    let _: fn(replay::verdict::mirrors::MirrorRunChecker, models::time::Instant, bool) -> replay::verdict::mirrors::MirrorVerdict = <replay::verdict::mirrors::MirrorRunChecker>::finish;
    { fn pin(it: Box<replay::verdict::mirrors::MirrorRunChecker>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__mirrors__MirrorVerdict() {
    use replay::verdict::mirrors::MirrorVerdict as It;
    fields!(It { name: String, reports: Vec<models::invariants::InvariantReport>, figures: models::invariants::MirrorFigures });
    all_fields!("replay::verdict::mirrors::MirrorVerdict", It { name: _, reports: _, figures: _ }, It { ..any() });
    { fn pin(it: Box<replay::verdict::mirrors::MirrorVerdict>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__recovery__Recovery() {
    use replay::verdict::recovery::Recovery as It;
    fields!(It { healed: Option<models::time::Instant>, took: Option<models::time::Span>, back: Vec<(models::invariants::Invariant, models::time::Span)> });
    all_fields!("replay::verdict::recovery::Recovery", It { healed: _, took: _, back: _ }, It { ..any() });
    { fn pin(it: Box<replay::verdict::recovery::Recovery>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__recovery__Watch() {
    use replay::verdict::recovery::Watch as It;
    let _: fn(models::time::Span) -> replay::verdict::recovery::Watch = <replay::verdict::recovery::Watch>::new;
    let _: fn(&mut replay::verdict::recovery::Watch, &models::observation::Observation, models::time::Instant) -> bool = <replay::verdict::recovery::Watch>::observe;
    let _: fn(&mut replay::verdict::recovery::Watch, models::time::Instant, models::time::Instant) = <replay::verdict::recovery::Watch>::fault_is_permanent;
    let _: fn(&mut replay::verdict::recovery::Watch, models::time::Instant) = <replay::verdict::recovery::Watch>::intervene;
    let _: fn(&mut replay::verdict::recovery::Watch, models::time::Instant) = <replay::verdict::recovery::Watch>::recovery_begins;
    let _: fn(&mut replay::verdict::recovery::Watch, models::time::Instant) = <replay::verdict::recovery::Watch>::quiet_begins;
    let _: fn(&replay::verdict::recovery::Watch) -> bool = <replay::verdict::recovery::Watch>::is_waiting;
    let _: fn(&mut replay::verdict::recovery::Watch, models::time::Instant, &[models::invariants::Unmet]) = <replay::verdict::recovery::Watch>::look;
    let _: fn(&replay::verdict::recovery::Watch, bool) -> replay::verdict::recovery::Recovery = <replay::verdict::recovery::Watch>::finish;
    { fn pin(it: Box<replay::verdict::recovery::Watch>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__sends__Early() {
    use replay::verdict::sends::Early as It;
    let _: fn(&mut replay::verdict::sends::Early, &models::observation::Observation, bool) -> bool = <replay::verdict::sends::Early>::observe;
    { fn pin(it: Box<replay::verdict::sends::Early>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn replay__verdict__sends__Waiting() {
    use replay::verdict::sends::Waiting as It;
    let _: fn(&mut replay::verdict::sends::Waiting, models::time::Instant) = <replay::verdict::sends::Waiting>::sent;
    let _: fn(&mut replay::verdict::sends::Waiting, models::time::Instant) = <replay::verdict::sends::Waiting>::ends;
    let _: fn(&replay::verdict::sends::Waiting) -> Option<models::time::Instant> = <replay::verdict::sends::Waiting>::since;
    let _: fn(&replay::verdict::sends::Waiting, models::time::Instant) -> models::time::Span = <replay::verdict::sends::Waiting>::longest;
    { fn pin(it: Box<replay::verdict::sends::Waiting>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
