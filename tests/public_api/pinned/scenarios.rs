// @generated from 5401bd1a by tests/public_api/generator/pin.py. Do not edit.

use crate::any;
fn scenarios__NotSimulated() {
    use scenarios::NotSimulated as It;
    fields!(It { setting: String, feature: String });
    all_fields!("scenarios::NotSimulated", It { setting: _, feature: _ }, It { ..any() });
    { fn pin(a0: (impl std::convert::Into<String>), a1: (impl std::convert::Into<String>)) -> scenarios::NotSimulated { <scenarios::NotSimulated>::new(a0, a1) } }
    let _: fn(&str, &str) -> Option<scenarios::NotSimulated> = <scenarios::NotSimulated>::of;
    let _: fn(&str) -> Option<&'static str> = <scenarios::NotSimulated>::feature_of;
    { fn pin(it: Box<scenarios::NotSimulated>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::NotSimulated>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__Scenario() {
    use scenarios::Scenario as It;
    fields!(It { name: String, description: String, topology: scenarios::topology::Topology, cluster_id: models::id::ClusterId, cluster_name: String, cluster: scenarios::cluster::Cluster, workload: scenarios::workload::Workload, others: Vec<scenarios::scenario::NamedCluster>, mirrors: Vec<scenarios::mirror::Mirror>, supervisor: scenarios::scenario::Restart, start_up: (models::time::Span, models::time::Span), broker_start_up: Option<(models::time::Span, models::time::Span)>, tcp: scenarios::scenario::Tcp, monitoring: scenarios::monitoring::Monitoring, phases: scenarios::scenario::Phases, faults: Vec<scenarios::schedule::Planned>, chaos: Option<scenarios::chaos::ChaosProfile>, expect: scenarios::expect::Expect, rollback: scenarios::scenario::Rollback, demonstrates: Option<scenarios::scenario::Demonstration>, not_simulated: Vec<scenarios::NotSimulated>, applications: Option<std::sync::Arc<models::application::Applications>>, guests: scenarios::guest::Guests });
    all_fields!("scenarios::Scenario", It { name: _, description: _, topology: _, cluster_id: _, cluster_name: _, cluster: _, workload: _, others: _, mirrors: _, supervisor: _, start_up: _, broker_start_up: _, tcp: _, monitoring: _, phases: _, faults: _, chaos: _, expect: _, rollback: _, demonstrates: _, not_simulated: _, applications: _, guests: _ }, It { ..any() });
    let _: fn(&scenarios::Scenario, u64) -> std::result::Result<scenarios::applications::Served, String> = <scenarios::Scenario>::for_applications;
    let _: fn(&str) -> std::result::Result<scenarios::Scenario, scenarios::build::BuildError> = <scenarios::Scenario>::library;
    let _: fn(scenarios::Scenario, models::time::Span, models::time::Span, scenarios::build::What) -> std::result::Result<scenarios::Scenario, scenarios::build::BuildError> = <scenarios::Scenario>::fault;
    let _: fn(&scenarios::Scenario, models::id::Topic) -> u16 = <scenarios::Scenario>::partitions_of;
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Process) -> Option<models::id::TopicPartition> = <scenarios::Scenario>::transaction_partition;
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Process) -> Option<models::id::TopicPartition> = <scenarios::Scenario>::group_partition;
    let _: fn(&mut scenarios::Scenario) -> Option<String> = <scenarios::Scenario>::drop_schedule_expectations;
    let _: fn(&scenarios::Scenario) -> bool = <scenarios::Scenario>::has_cluster;
    let _: fn(&scenarios::Scenario) -> bool = <scenarios::Scenario>::has_real_clients;
    let _: fn(Vec<(String, scenarios::Scenario)>, &scenarios::netem::Netem) -> scenarios::Scenario = <scenarios::Scenario>::joined;
    let _: fn(&scenarios::Scenario, &scenarios::mirror::Mirror) -> Option<models::kafka::kraft::rules::KraftRelease> = <scenarios::Scenario>::client_release_of_mirror;
    let _: fn(&scenarios::Scenario, models::id::ClusterId) -> models::kafka::connect::MirrorConfig = <scenarios::Scenario>::mirror_defaults;
    let _: fn(&scenarios::Scenario, &scenarios::mirror::Mirror) -> models::kafka::connect::DeploymentContext = <scenarios::Scenario>::mirror_context;
    let _: fn(&scenarios::Scenario, &scenarios::mirror::Mirror) -> Option<u32> = <scenarios::Scenario>::unreachable_min_isr;
    let _: fn(&scenarios::Scenario, &scenarios::mirror::Mirror) -> (Vec<models::id::TopicPartition>, Vec<models::id::TopicPartition>) = <scenarios::Scenario>::mirrored;
    let _: fn(&scenarios::Scenario, &scenarios::mirror::Mirror) -> Vec<models::id::Group> = <scenarios::Scenario>::groups_of_mirror;
    let _: fn(&scenarios::Scenario, &scenarios::mirror::Mirror) -> String = <scenarios::Scenario>::name_of_mirror;
    let _: fn(&scenarios::Scenario) -> Vec<(models::id::Topic, u16, u16)> = <scenarios::Scenario>::topics_of_mirrors;
    let _: fn(&scenarios::Scenario) -> Vec<(scenarios::topology::SiteId, models::id::HostId)> = <scenarios::Scenario>::monitors;
    let _: fn(&scenarios::Scenario) -> Vec<scenarios::NotSimulated> = <scenarios::Scenario>::not_simulated;
    { fn pin(a0: &mut scenarios::Scenario, a1: (impl std::iter::IntoIterator<Item = scenarios::NotSimulated>)) { <scenarios::Scenario>::add_not_simulated(a0, a1) } }
    let _: fn(&scenarios::Scenario, &scenarios::reduce::Removal) -> Option<scenarios::Scenario> = <scenarios::Scenario>::without;
    let _: fn(&scenarios::Scenario, bool) -> Option<scenarios::Scenario> = <scenarios::Scenario>::with_fewer_replicas;
    let _: fn(&scenarios::Scenario) -> Vec<scenarios::reduce::Setting> = <scenarios::Scenario>::settings;
    let _: fn(&mut scenarios::Scenario, u16, u16) = <scenarios::Scenario>::limit_topics;
    let _: fn(&scenarios::Scenario) -> bool = <scenarios::Scenario>::round_trips;
    let _: fn(&scenarios::Scenario) -> bool = <scenarios::Scenario>::is_sound;
    let _: fn(&str, &str) -> std::result::Result<scenarios::Scenario, Vec<scenarios::ScenarioError>> = <scenarios::Scenario>::parse;
    let _: fn(&str, &str, &(dyn std::ops::Fn(&str) -> std::result::Result<String, String>)) -> std::result::Result<scenarios::Scenario, Vec<scenarios::ScenarioError>> = <scenarios::Scenario>::parse_upon;
    let _: fn(&scenarios::Scenario) -> String = <scenarios::Scenario>::to_yaml;
    let _: fn(&scenarios::Scenario) -> scenarios::Scenario = <scenarios::Scenario>::repaired;
    let _: fn(&scenarios::Scenario) -> models::defect::Defects = <scenarios::Scenario>::defects;
    let _: fn(&scenarios::Scenario, models::defect::Defect) -> scenarios::Scenario = <scenarios::Scenario>::repaired_of;
    let _: fn(&scenarios::Scenario) -> (models::time::Span, models::time::Span) = <scenarios::Scenario>::broker_restart_time;
    let _: fn(&scenarios::Scenario) -> bool = <scenarios::Scenario>::is_kraft;
    { fn pin(a0: &scenarios::Scenario) -> (impl std::iter::Iterator<Item = models::id::ClusterId> + use<>) { <scenarios::Scenario>::cluster_ids(a0) } }
    let _: for<'this> fn(&'this scenarios::Scenario, models::id::ClusterId) -> Option<&'this str> = <scenarios::Scenario>::name_of_cluster;
    let _: fn(&scenarios::Scenario, models::id::ClusterId) -> scenarios::Scenario = <scenarios::Scenario>::seen_from;
    { fn pin(a0: &scenarios::Scenario, a1: (impl std::ops::FnMut(&mut scenarios::Scenario))) -> scenarios::Scenario { <scenarios::Scenario>::in_each_cluster(a0, a1) } }
    { fn pin<E>(a0: &scenarios::Scenario, a1: (impl std::ops::FnMut(&mut scenarios::Scenario) -> std::result::Result<(), E>)) -> std::result::Result<scenarios::Scenario, E> { <scenarios::Scenario>::try_in_each_cluster::<E>(a0, a1) } }
    let _: fn(&scenarios::Scenario) -> scenarios::deployment::Deployment = <scenarios::Scenario>::deployment;
    let _: fn(&mut scenarios::Scenario, u16) -> std::result::Result<(), String> = <scenarios::Scenario>::set_topic_count;
    let _: fn(&scenarios::Scenario, &str, &str) -> std::result::Result<scenarios::Scenario, String> = <scenarios::Scenario>::with_setting;
    { fn pin(a0: &scenarios::Scenario, a1: &[((impl std::convert::AsRef<str>), (impl std::convert::AsRef<str>))]) -> std::result::Result<scenarios::Scenario, String> { <scenarios::Scenario>::with_settings(a0, a1) } }
    let _: fn(&scenarios::Scenario) -> std::collections::BTreeMap<String, String> = <scenarios::Scenario>::setting_values;
    let _: fn(&scenarios::Scenario, &str) -> bool = <scenarios::Scenario>::is_setting;
    let _: fn(&scenarios::Scenario, &scenarios::Scenario) -> std::result::Result<(scenarios::Scenario, Vec<String>), String> = <scenarios::Scenario>::under_faults_of;
    let _: fn(&scenarios::Scenario, Vec<scenarios::workload::TopicSpec>) -> std::result::Result<(scenarios::Scenario, Vec<String>), String> = <scenarios::Scenario>::with_topics;
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Process) -> bool = <scenarios::Scenario>::is_started_by_step;
    let _: fn(&scenarios::Scenario, &str, scenarios::fault::Fault, models::time::Span) -> scenarios::Scenario = <scenarios::Scenario>::only;
    let _: fn(&scenarios::Scenario, Vec<scenarios::fault::Fault>, models::time::Span) -> scenarios::Scenario = <scenarios::Scenario>::only_all;
    { fn pin(it: Box<scenarios::Scenario>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::Scenario>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__ScenarioError() {
    use scenarios::ScenarioError as It;
    fields!(It { file: String, line: usize, column: usize, field: String, message: String });
    all_fields!("scenarios::ScenarioError", It { file: _, line: _, column: _, field: _, message: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::ScenarioError>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::error::Error + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__Seeds() {
    use scenarios::Seeds as It;
    fields!(It { start_up: u64, faults: u64 });
    all_fields!("scenarios::Seeds", It { start_up: _, faults: _ }, It { ..any() });
    let _: fn(scenarios::Seeds) -> Option<u64> = <scenarios::Seeds>::rekeyed;
    let _: fn(scenarios::Seeds) -> String = <scenarios::Seeds>::flags;
    { fn pin(it: Box<scenarios::Seeds>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::convert::From<u64> + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::Seeds>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__advice__Risk() {
    use scenarios::advice::Risk as It;
    fields!(It { id: &'static str, cause: String, fix: String });
    all_fields!("scenarios::advice::Risk", It { id: _, cause: _, fix: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::advice::Risk>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__advice__SessionsAtRisk() {
    use scenarios::advice::SessionsAtRisk as It;
    let _: fn(&scenarios::Scenario) -> Option<scenarios::advice::SessionsAtRisk> = <scenarios::advice::SessionsAtRisk>::of;
    { fn pin(it: Box<scenarios::advice::SessionsAtRisk>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__advice__TransactionLog() {
    use scenarios::advice::TransactionLog as It;
    let _: fn(&scenarios::Scenario) -> Option<scenarios::advice::TransactionLog> = <scenarios::advice::TransactionLog>::of;
    let _: fn(&scenarios::advice::TransactionLog) -> bool = <scenarios::advice::TransactionLog>::has_racks;
    let _: fn(&scenarios::advice::TransactionLog) -> Option<(&'static str, u32)> = <scenarios::advice::TransactionLog>::sufficient_factor;
    { fn pin(it: Box<scenarios::advice::TransactionLog>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__advice__ineffective_settings() {
    let _: fn(&scenarios::Scenario) -> Vec<String> = scenarios::advice::ineffective_settings;
}
fn scenarios__advice__native_setting() {
    let _: fn(models::kafka::profile::ClientProfile, &str, &str) -> String = scenarios::advice::native_setting;
}
fn scenarios__advice__risks() {
    let _: fn(&scenarios::Scenario) -> Vec<scenarios::advice::Risk> = scenarios::advice::risks;
}
fn scenarios__applications__Served() {
    use scenarios::applications::Served as It;
    fields!(It { scenario: scenarios::Scenario, schedule: scenarios::schedule::Schedule, sites: Vec<(scenarios::topology::SiteId, models::id::HostId)>, remarks: Vec<String> });
    all_fields!("scenarios::applications::Served", It { scenario: _, schedule: _, sites: _, remarks: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::applications::Served>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__inventory__Engine() {
    use scenarios::bridge::inventory::Engine as It;
    all_variants!("scenarios::bridge::inventory::Engine", It::Docker, It::Podman);
    let _: fn(scenarios::bridge::inventory::Engine) -> &'static str = <scenarios::bridge::inventory::Engine>::command;
    { fn pin(it: Box<scenarios::bridge::inventory::Engine>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__inventory__Find() {
    use scenarios::bridge::inventory::Find as It;
    fields!(It::PidFile { 0: String });
    fields!(It::CommandLine { 0: String });
    all_variants!("scenarios::bridge::inventory::Find", It::PidFile(_), It::CommandLine(_));
    { fn pin(it: Box<scenarios::bridge::inventory::Find>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__inventory__HostAccess() {
    use scenarios::bridge::inventory::HostAccess as It;
    fields!(It { ssh: Option<String>, inside: scenarios::bridge::inventory::Inside });
    all_fields!("scenarios::bridge::inventory::HostAccess", It { ssh: _, inside: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::bridge::inventory::HostAccess>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__inventory__Inside() {
    use scenarios::bridge::inventory::Inside as It;
    fields!(It::Netns { 0: String });
    fields!(It::Container { 0: scenarios::bridge::inventory::Engine, 1: String });
    all_variants!("scenarios::bridge::inventory::Inside", It::Machine, It::Netns(_), It::Container(_, _));
    { fn pin(it: Box<scenarios::bridge::inventory::Inside>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__inventory__Inventory() {
    use scenarios::bridge::inventory::Inventory as It;
    fields!(It { hosts: Vec<scenarios::bridge::inventory::RealHost>, pods: std::collections::BTreeMap<String, scenarios::bridge::pods::Pods> });
    all_fields!("scenarios::bridge::inventory::Inventory", It { hosts: _, pods: _ }, It { ..any() });
    let _: fn(&str, &str) -> std::result::Result<scenarios::bridge::inventory::Inventory, Vec<scenarios::ScenarioError>> = <scenarios::bridge::inventory::Inventory>::parse;
    let _: for<'this> fn(&'this scenarios::bridge::inventory::Inventory, &str) -> Option<&'this scenarios::bridge::inventory::RealHost> = <scenarios::bridge::inventory::Inventory>::host;
    { fn pin(it: Box<scenarios::bridge::inventory::Inventory>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__inventory__JMX_PORT() {
    has_type!(scenarios::bridge::inventory::JMX_PORT, models::id::Port);
}
fn scenarios__bridge__inventory__RealHost() {
    use scenarios::bridge::inventory::RealHost as It;
    fields!(It { name: String, way: scenarios::bridge::inventory::HostAccess, addresses: Vec<std::net::IpAddr>, interface: String, disk: Option<String>, ports: Vec<(models::id::Port, u16)>, processes: Vec<(String, scenarios::bridge::inventory::Service)>, observer: Option<String> });
    all_fields!("scenarios::bridge::inventory::RealHost", It { name: _, way: _, addresses: _, interface: _, disk: _, ports: _, processes: _, observer: _ }, It { ..any() });
    let _: fn(&scenarios::bridge::inventory::RealHost, models::id::Port) -> u16 = <scenarios::bridge::inventory::RealHost>::port;
    let _: for<'this> fn(&'this scenarios::bridge::inventory::RealHost, &str) -> Option<&'this scenarios::bridge::inventory::Service> = <scenarios::bridge::inventory::RealHost>::service;
    { fn pin(it: Box<scenarios::bridge::inventory::RealHost>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__inventory__Service() {
    use scenarios::bridge::inventory::Service as It;
    fields!(It::Systemd { 0: String });
    fields!(It::Process { find: scenarios::bridge::inventory::Find, start: Option<String> });
    all_variants!("scenarios::bridge::inventory::Service", It::Systemd(_), It::Container, It::Process { find: _, start: _ });
    { fn pin(it: Box<scenarios::bridge::inventory::Service>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__plan__Holder() {
    use scenarios::bridge::plan::Holder as It;
    fields!(It { role: String, process: String });
    all_fields!("scenarios::bridge::plan::Holder", It { role: _, process: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::bridge::plan::Holder>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__plan__HostAction() {
    use scenarios::bridge::plan::HostAction as It;
    fields!(It::Filter { rules: Vec<String>, silences: Vec<String> });
    fields!(It::Shape { netem: String, matches: Vec<(&'static str, String)> });
    fields!(It::LoseRoutes { kind: &'static str, to: Vec<String> });
    fields!(It::Reset { 0: Vec<String> });
    fields!(It::Kill { process: String });
    fields!(It::Stop { process: String, grace: u64, again: Option<u64> });
    fields!(It::Pause { process: String });
    fields!(It::Fill { directory: String, leave: u64 });
    fields!(It::LimitDisk { process: String, directory: String, bounds: String });
    fields!(It::MoveClock { by_ns: i64 });
    all_variants!("scenarios::bridge::plan::HostAction", It::Filter { rules: _, silences: _ }, It::Shape { netem: _, matches: _ }, It::LoseRoutes { kind: _, to: _ }, It::Reset(_), It::Kill { process: _ }, It::Stop { process: _, grace: _, again: _ }, It::Pause { process: _ }, It::Fill { directory: _, leave: _ }, It::LimitDisk { process: _, directory: _, bounds: _ }, It::MoveClock { by_ns: _ });
    { fn pin(it: Box<scenarios::bridge::plan::HostAction>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__plan__HostPlan() {
    use scenarios::bridge::plan::HostPlan as It;
    fields!(It { host: scenarios::bridge::inventory::RealHost, steps: Vec<scenarios::bridge::plan::Step> });
    all_fields!("scenarios::bridge::plan::HostPlan", It { host: _, steps: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::bridge::plan::HostPlan>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__plan__Plan() {
    use scenarios::bridge::plan::Plan as It;
    fields!(It { scenario: String, hosts: Vec<scenarios::bridge::plan::HostPlan>, refused: Vec<scenarios::bridge::plan::Refusal>, remarks: Vec<String>, end: models::time::Span });
    all_fields!("scenarios::bridge::plan::Plan", It { scenario: _, hosts: _, refused: _, remarks: _, end: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::bridge::plan::Plan>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__plan__Purpose() {
    use scenarios::bridge::plan::Purpose as It;
    all_variants!("scenarios::bridge::plan::Purpose", It::Bridge, It::Export);
    { fn pin(it: Box<scenarios::bridge::plan::Purpose>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__plan__Refusal() {
    use scenarios::bridge::plan::Refusal as It;
    fields!(It { fault: models::id::FaultId, text: String, reason: String });
    all_fields!("scenarios::bridge::plan::Refusal", It { fault: _, text: _, reason: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::bridge::plan::Refusal>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__plan__Step() {
    use scenarios::bridge::plan::Step as It;
    fields!(It { at: models::time::Span, until: models::time::Span, faults: Vec<models::id::FaultId>, text: String, only_if: Vec<scenarios::bridge::plan::Holder>, deed: scenarios::bridge::plan::HostAction });
    all_fields!("scenarios::bridge::plan::Step", It { at: _, until: _, faults: _, text: _, only_if: _, deed: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::bridge::plan::Step>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__plan__address_variable() {
    let _: fn(models::id::HostId) -> String = scenarios::bridge::plan::address_variable;
}
fn scenarios__bridge__plan__check_hosts() {
    let _: fn(&scenarios::Scenario, &scenarios::deployment::Deployment, &[&str]) -> std::result::Result<(), Vec<String>> = scenarios::bridge::plan::check_hosts;
}
fn scenarios__bridge__plan__compile() {
    let _: fn(&scenarios::Scenario, &scenarios::schedule::Schedule, &scenarios::bridge::inventory::Inventory) -> std::result::Result<scenarios::bridge::plan::Plan, Vec<String>> = scenarios::bridge::plan::compile;
}
fn scenarios__bridge__plan__compile_for() {
    let _: fn(scenarios::bridge::plan::Purpose, &scenarios::Scenario, &scenarios::schedule::Schedule, &scenarios::bridge::inventory::Inventory) -> (scenarios::bridge::plan::Plan, Vec<(models::id::FaultId, String)>) = scenarios::bridge::plan::compile_for;
}
fn scenarios__bridge__plan__role() {
    let _: fn(&str) -> Option<scenarios::fault::ProcessSelector> = scenarios::bridge::plan::role;
}
fn scenarios__bridge__pods__By() {
    use scenarios::bridge::pods::By as It;
    fields!(It::Name { 0: String });
    fields!(It::Label { key: String, value: String });
    all_variants!("scenarios::bridge::pods::By", It::Name(_), It::Label { key: _, value: _ });
    { fn pin(it: Box<scenarios::bridge::pods::By>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__pods__Pods() {
    use scenarios::bridge::pods::Pods as It;
    fields!(It { namespace: String, by: scenarios::bridge::pods::By });
    all_fields!("scenarios::bridge::pods::Pods", It { namespace: _, by: _ }, It { ..any() });
    let _: fn(&str) -> Option<scenarios::bridge::pods::Pods> = <scenarios::bridge::pods::Pods>::parse;
    { fn pin(it: Box<scenarios::bridge::pods::Pods>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__script__Action() {
    use scenarios::bridge::script::Action as It;
    fields!(It { at: models::time::Span, until: models::time::Span, text: String, only_if: Vec<scenarios::bridge::plan::Holder>, shell: scenarios::bridge::script::Shell });
    all_fields!("scenarios::bridge::script::Action", It { at: _, until: _, text: _, only_if: _, shell: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::bridge::script::Action>) -> Box<impl ?Sized + Send + Sync + Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__script__LIBRARY() {
    has_type!(scenarios::bridge::script::LIBRARY, &'static str);
}
fn scenarios__bridge__script__Shell() {
    use scenarios::bridge::script::Shell as It;
    fields!(It { act: String });
    let _: fn(&[String], &[String], Vec<String>) -> scenarios::bridge::script::Shell = <scenarios::bridge::script::Shell>::new;
    { fn pin(it: Box<scenarios::bridge::script::Shell>) -> Box<impl ?Sized + Send + Sync + Unpin + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__bridge__script__cleanup_script() {
    let _: fn(&scenarios::bridge::inventory::RealHost) -> String = scenarios::bridge::script::cleanup_script;
}
fn scenarios__bridge__script__comment() {
    let _: fn(&str) -> String = scenarios::bridge::script::comment;
}
fn scenarios__bridge__script__definitions() {
    let _: fn(&scenarios::bridge::inventory::RealHost, &[String], &[scenarios::bridge::script::Action]) -> String = scenarios::bridge::script::definitions;
}
fn scenarios__bridge__script__events() {
    let _: fn(&[scenarios::bridge::plan::Step]) -> Vec<(models::time::Span, bool, usize)> = scenarios::bridge::script::events;
}
fn scenarios__bridge__script__file_name() {
    let _: fn(&scenarios::bridge::inventory::RealHost) -> String = scenarios::bridge::script::file_name;
}
fn scenarios__bridge__script__quoted() {
    let _: fn(&str) -> String = scenarios::bridge::script::quoted;
}
fn scenarios__bridge__script__script() {
    let _: fn(&str, &scenarios::bridge::plan::HostPlan) -> String = scenarios::bridge::script::script;
}
fn scenarios__bridge__script__shell() {
    let _: fn(usize, &scenarios::bridge::plan::HostAction, scenarios::bridge::plan::Purpose) -> scenarios::bridge::script::Shell = scenarios::bridge::script::shell;
}
fn scenarios__build__BuildError() {
    use scenarios::build::BuildError as It;
    fields!(It::Unknown { 0: String });
    fields!(It::Invalid { 0: Vec<scenarios::ScenarioError> });
    fields!(It::Fault { 0: Vec<scenarios::ScenarioError> });
    all_variants!("scenarios::build::BuildError", It::Unknown(_), It::Invalid(_), It::Fault(_));
    { fn pin(it: Box<scenarios::build::BuildError>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::convert::From<Vec<scenarios::ScenarioError>> + std::error::Error + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__build__FOREVER() {
    has_type!(scenarios::build::FOREVER, models::time::Span);
}
fn scenarios__build__What() {
    use scenarios::build::What as It;
    { fn pin(a0: scenarios::build::What, a1: &str, a2: (impl std::fmt::Display)) -> scenarios::build::What { <scenarios::build::What>::with(a0, a1, a2) } }
    { fn pin(it: Box<scenarios::build::What>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__build__at() {
    let _: fn(u64) -> models::time::Span = scenarios::build::at;
}
fn scenarios__build__cut() {
    let _: fn(&str, &str) -> scenarios::build::What = scenarios::build::cut;
}
fn scenarios__build__fault() {
    let _: fn(&str) -> scenarios::build::What = scenarios::build::fault;
}
fn scenarios__build__kill() {
    let _: fn(&str) -> scenarios::build::What = scenarios::build::kill;
}
fn scenarios__build__lasting() {
    let _: fn(u64) -> models::time::Span = scenarios::build::lasting;
}
fn scenarios__build__pause() {
    let _: fn(&str) -> scenarios::build::What = scenarios::build::pause;
}
fn scenarios__build__power_loss() {
    let _: fn(&str) -> scenarios::build::What = scenarios::build::power_loss;
}
fn scenarios__chaos__ChaosKind() {
    use scenarios::chaos::ChaosKind as It;
    all_variants!("scenarios::chaos::ChaosKind", It::WanCut, It::OneWayCut, It::Isolate, It::Loss, It::Delay, It::Flap, It::Kill, It::Pause, It::HostCrash, It::SlowDisk, It::Stop, It::PairCut, It::Burst, It::Duplicate, It::Reorder, It::Corrupt, It::Rate, It::Reset, It::StallDisk, It::FailDisk, It::FillDisk, It::ClockJump, It::ClockDrift, It::AuthFailed, It::DeleteController, It::Split, It::Bridge, It::Ring, It::Primaries, It::RejectingCut, It::MtuHole, It::FlowLoss, It::Slot, It::RouteLost, It::LinkDown, It::Dns, It::Restart, It::RollingRestart, It::Gc, It::Cpu, It::SiteCrash, It::LimitDisk, It::DamageIndexes, It::ClockStrobe, It::ZooKeeperCut, It::ZooKeeperDelay, It::HostDelay, It::PairDelay, It::HostFlap, It::HostReset, It::ClientCut, It::OustedController, It::BadReturn, It::SeeSaw, It::DeafBroker, It::RoughSync, It::DarkReturn, It::LoseDisk, It::KillMirror, It::CutMirror, It::ChangeVoters, It::ReplaceController, It::UpgradeKraftVersion, It::CoordinatorCut, It::KillCoordinator, It::IsolateCoordinator, It::KillClient, It::RestartClient, It::PauseClient, It::IsolateClient, It::LateRequest, It::FlowDelay, It::FlowStall, It::PortCut, It::ClientDelay, It::RoughRebalance, It::WrongAddress, It::RoughVoterChange);
    has_type!(<scenarios::chaos::ChaosKind>::ALL, &'static [scenarios::chaos::ChaosKind]);
    let _: fn(scenarios::chaos::ChaosKind) -> &'static str = <scenarios::chaos::ChaosKind>::word;
    let _: fn(scenarios::chaos::ChaosKind) -> scenarios::chaos::Needs = <scenarios::chaos::ChaosKind>::needs;
    let _: fn(scenarios::chaos::ChaosKind) -> bool = <scenarios::chaos::ChaosKind>::needs_kafka;
    let _: fn(scenarios::chaos::ChaosKind) -> &'static [(scenarios::chaos::Group, u32)] = <scenarios::chaos::ChaosKind>::groups;
    let _: fn(scenarios::chaos::ChaosKind) -> bool = <scenarios::chaos::ChaosKind>::needs_wan;
    let _: fn(scenarios::chaos::ChaosKind, &scenarios::Scenario) -> bool = <scenarios::chaos::ChaosKind>::is_possible;
    { fn pin(it: Box<scenarios::chaos::ChaosKind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::chaos::ChaosKind>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__chaos__ChaosProfile() {
    use scenarios::chaos::ChaosProfile as It;
    fields!(It { faults: (u32, u32), lengths: (models::time::Span, models::time::Span), loss: (scenarios::units::Share, scenarios::units::Share), delay: (models::time::Span, models::time::Span), disk_latency: (models::time::Span, models::time::Span), stretch: Option<(models::time::Span, models::time::Span)>, victims: Option<(u32, u32)>, weights: scenarios::chaos::Weights, operations: (u32, u32) });
    all_fields!("scenarios::chaos::ChaosProfile", It { faults: _, lengths: _, loss: _, delay: _, disk_latency: _, stretch: _, victims: _, weights: _, operations: _ }, It { ..any() });
    let _: fn(&scenarios::chaos::ChaosProfile, &scenarios::Scenario, u64) -> Vec<scenarios::schedule::Planned> = <scenarios::chaos::ChaosProfile>::draw;
    let _: fn(&scenarios::chaos::ChaosProfile, &scenarios::Scenario, u64, u64) -> Vec<scenarios::schedule::Planned> = <scenarios::chaos::ChaosProfile>::fault;
    { fn pin(it: Box<scenarios::chaos::ChaosProfile>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::chaos::ChaosProfile>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__chaos__Group() {
    use scenarios::chaos::Group as It;
    all_variants!("scenarios::chaos::Group", It::Wan, It::Machines, It::Disk, It::Clock, It::Flap, It::Control, It::Mirrors, It::Stories, It::Applications);
    let _: fn(scenarios::chaos::Group) -> Vec<(scenarios::chaos::ChaosKind, u32)> = <scenarios::chaos::Group>::kinds;
    { fn pin(it: Box<scenarios::chaos::Group>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__chaos__Needs() {
    use scenarios::chaos::Needs as It;
    all_variants!("scenarios::chaos::Needs", It::Servers, It::Ensemble, It::Sites, It::Kafka, It::ZooKeeper, It::Mirrors, It::Disks, It::Voters, It::Upgrade, It::Coordinators, It::Transactions);
    { fn pin(it: Box<scenarios::chaos::Needs>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__chaos__Weights() {
    use scenarios::chaos::Weights as It;
    let _: fn(&scenarios::chaos::Weights, scenarios::chaos::ChaosKind) -> u32 = <scenarios::chaos::Weights>::of;
    { fn pin(a0: &scenarios::chaos::Weights) -> (impl std::iter::Iterator<Item = (scenarios::chaos::ChaosKind, u32)>) { <scenarios::chaos::Weights>::iter(a0) } }
    let _: fn(&scenarios::chaos::Weights) -> bool = <scenarios::chaos::Weights>::is_empty;
    { fn pin(a0: scenarios::chaos::Weights, a1: (impl std::ops::FnMut(scenarios::chaos::ChaosKind) -> bool)) -> scenarios::chaos::Weights { <scenarios::chaos::Weights>::only(a0, a1) } }
    { fn pin(it: Box<scenarios::chaos::Weights>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::iter::FromIterator<(scenarios::chaos::ChaosKind, u32)> + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::chaos::Weights>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__choice__AnyOf() {
    use scenarios::choice::AnyOf as It;
    { fn pin<T>(_: &scenarios::choice::AnyOf::<T>) { fields!(It::<T> { count: u32, of: Vec<T> }); } }
    { fn pin<T>(_: &scenarios::choice::AnyOf::<T>) { all_fields!("scenarios::choice::AnyOf", It::<T> { count: _, of: _ }, It::<T> { ..any() }); } }
    { fn pin<'de, T>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + serde::Deserialize<'de>> where T: serde::Deserialize<'de> { it } }
    { fn pin<T: Clone>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<T: Eq>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<T: PartialEq>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<T: std::fmt::Debug>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<T>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + Send> where T: Send { it } }
    { fn pin<T>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + Sync> where T: Sync { it } }
    { fn pin<T>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + Unpin> where T: Unpin { it } }
    { fn pin<T>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + serde::Serialize> where T: serde::Serialize { it } }
    { fn pin<T>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where T: std::panic::RefUnwindSafe { it } }
    { fn pin<T>(it: Box<scenarios::choice::AnyOf<T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where T: std::panic::UnwindSafe { it } }
}
fn scenarios__choice__Choice() {
    use scenarios::choice::Choice as It;
    fields!(It::Processes { any: scenarios::choice::AnyOf<scenarios::fault::ProcessSelector>, every: models::time::Span });
    fields!(It::Hosts { any: scenarios::choice::AnyOf<scenarios::fault::HostSelector>, every: models::time::Span });
    fields!(It::From { 0: scenarios::choice::AnyOf<scenarios::fault::Place> });
    fields!(It::To { 0: scenarios::choice::AnyOf<scenarios::fault::Place> });
    fields!(It::Split { shape: scenarios::choice::Shape, hosts: Vec<models::id::HostId> });
    all_variants!("scenarios::choice::Choice", It::Processes { any: _, every: _ }, It::Hosts { any: _, every: _ }, It::From(_), It::To(_), It::Split { shape: _, hosts: _ });
    { fn pin(it: Box<scenarios::choice::Choice>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::choice::Choice>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__choice__Shape() {
    use scenarios::choice::Shape as It;
    all_variants!("scenarios::choice::Shape", It::Halves, It::One, It::Majority, It::MinorityThird, It::MajoritiesRing, It::Bridge, It::Primaries);
    has_type!(<scenarios::choice::Shape>::WORDS, &'static [(&'static str, scenarios::choice::Shape)]);
    let _: fn(scenarios::choice::Shape) -> &'static str = <scenarios::choice::Shape>::word;
    let _: fn(scenarios::choice::Shape) -> usize = <scenarios::choice::Shape>::least_hosts;
    let _: fn(scenarios::choice::Shape, &[models::id::HostId], scenarios::fault::Mode, &scenarios::Scenario, &mut models::random::Random) -> scenarios::fault::Fault = <scenarios::choice::Shape>::split;
    { fn pin(it: Box<scenarios::choice::Shape>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::choice::Shape>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__clients__idempotent_in_flight() {
    { const fn pin(a0: models::kafka::profile::ClientProfile) -> u32 { let _: fn(models::kafka::profile::ClientProfile) -> u32 = scenarios::clients::idempotent_in_flight; scenarios::clients::idempotent_in_flight(a0) } }
}
fn scenarios__cluster__Broker() {
    use scenarios::cluster::Broker as It;
    fields!(It { id: models::id::BrokerId, host: models::id::HostId, zookeeper_connect: Vec<models::id::Sid>, config: models::kafka::config::BrokerConfig, stands_by: bool, replacement: Option<models::id::HostId> });
    all_fields!("scenarios::cluster::Broker", It { id: _, host: _, zookeeper_connect: _, config: _, stands_by: _, replacement: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::cluster::Broker>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::cluster::Broker>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__cluster__Cluster() {
    use scenarios::cluster::Cluster as It;
    fields!(It { zookeeper: scenarios::cluster::ZooKeeper, kafka: scenarios::cluster::Kafka });
    all_fields!("scenarios::cluster::Cluster", It { zookeeper: _, kafka: _ }, It { ..any() });
    let _: fn(&scenarios::cluster::Cluster) -> Vec<String> = <scenarios::cluster::Cluster>::gaps;
    let _: fn(&scenarios::cluster::Cluster, bool) -> Vec<String> = <scenarios::cluster::Cluster>::gaps_for;
    let _: fn(&scenarios::cluster::Cluster) -> bool = <scenarios::cluster::Cluster>::has_kafka;
    { fn pin(it: Box<scenarios::cluster::Cluster>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::cluster::Cluster>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__cluster__Controller() {
    use scenarios::cluster::Controller as It;
    fields!(It { id: models::id::BrokerId, host: models::id::HostId });
    all_fields!("scenarios::cluster::Controller", It { id: _, host: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::cluster::Controller>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::cluster::Controller>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__cluster__FIXED() {
    has_type!(scenarios::cluster::FIXED, &'static str);
}
fn scenarios__cluster__Kafka() {
    use scenarios::cluster::Kafka as It;
    fields!(It { version: String, defects: models::defect::Defects, brokers: Vec<scenarios::cluster::Broker>, quorum: Option<scenarios::cluster::Quorum> });
    all_fields!("scenarios::cluster::Kafka", It { version: _, defects: _, brokers: _, quorum: _ }, It { ..any() });
    let _: fn(&scenarios::cluster::Kafka, models::kafka::profile::ClientProfile, bool) -> models::kafka::config::ProducerConfig = <scenarios::cluster::Kafka>::producer_defaults_of;
    let _: fn(&scenarios::cluster::Kafka, models::kafka::profile::ClientProfile, bool) -> models::kafka::config::ConsumerConfig = <scenarios::cluster::Kafka>::consumer_defaults_of;
    let _: for<'this> fn(&'this scenarios::cluster::Kafka, models::id::BrokerId) -> Option<&'this scenarios::cluster::Broker> = <scenarios::cluster::Kafka>::broker;
    { fn pin<'this>(a0: &'this scenarios::cluster::Kafka) -> (impl std::iter::Iterator<Item = &'this scenarios::cluster::Broker>) { <scenarios::cluster::Kafka>::initial_brokers(a0) } }
    let _: fn(&scenarios::cluster::Kafka, models::id::BrokerId) -> bool = <scenarios::cluster::Kafka>::is_controller;
    let _: fn(&scenarios::cluster::Kafka, Option<&str>, &faultline_types::kafka::dynamic_config::Properties) -> scenarios::cluster::Kafka = <scenarios::cluster::Kafka>::reinstalled;
    let _: fn(&scenarios::cluster::Kafka) -> Option<models::kafka::release::KafkaRelease> = <scenarios::cluster::Kafka>::release;
    let _: fn(&scenarios::cluster::Kafka) -> models::kafka::kraft::rules::KraftRelease = <scenarios::cluster::Kafka>::kraft_release;
    let _: fn(&scenarios::cluster::Kafka) -> models::defect::Defects = <scenarios::cluster::Kafka>::known_defects;
    let _: fn(&scenarios::cluster::Kafka) -> models::kafka::config::BrokerConfig = <scenarios::cluster::Kafka>::broker_defaults;
    let _: fn(&scenarios::cluster::Kafka) -> bool = <scenarios::cluster::Kafka>::has_strict_min_isr;
    let _: fn(&scenarios::cluster::Kafka, u32) -> u32 = <scenarios::cluster::Kafka>::min_isr;
    let _: fn(&scenarios::cluster::Kafka, u32) -> Option<u32> = <scenarios::cluster::Kafka>::unreachable_min_isr;
    let _: fn(&scenarios::cluster::Kafka) -> bool = <scenarios::cluster::Kafka>::allows_unclean_election;
    let _: fn(&scenarios::cluster::Kafka) -> models::kafka::transaction::TxnVersion = <scenarios::cluster::Kafka>::transaction_version;
    let _: fn(&scenarios::cluster::Kafka, &models::kafka::transaction::workload::Transactions, &models::kafka::config::ProducerConfig) -> models::kafka::transaction::TxnVersion = <scenarios::cluster::Kafka>::transaction_version_of;
    let _: fn(&scenarios::cluster::Kafka) -> models::kafka::config::ProducerConfig = <scenarios::cluster::Kafka>::producer_defaults;
    let _: fn(&scenarios::cluster::Kafka) -> models::kafka::config::ConsumerConfig = <scenarios::cluster::Kafka>::consumer_defaults;
    let _: fn(&mut scenarios::cluster::Kafka) = <scenarios::cluster::Kafka>::repair;
    let _: fn(&mut scenarios::cluster::Kafka, models::defect::Defect) = <scenarios::cluster::Kafka>::repair_one;
    let _: fn(&scenarios::cluster::Kafka) -> Option<models::time::Span> = <scenarios::cluster::Kafka>::session_timeout;
    let _: fn(&scenarios::cluster::Kafka, &models::kafka::config::ConsumerConfig) -> std::result::Result<(), String> = <scenarios::cluster::Kafka>::check_member;
    let _: fn(&scenarios::cluster::Kafka, &mut models::kafka::config::ConsumerConfig, models::kafka::group::config::Rebalancing) = <scenarios::cluster::Kafka>::set_rebalancing;
    let _: fn(&scenarios::cluster::Kafka) -> bool = <scenarios::cluster::Kafka>::migrates;
    let _: fn(&scenarios::cluster::Kafka) -> bool = <scenarios::cluster::Kafka>::is_kraft;
    let _: for<'this> fn(&'this scenarios::cluster::Kafka) -> Option<&'this scenarios::cluster::Quorum> = <scenarios::cluster::Kafka>::kraft_quorum;
    { fn pin(a0: &scenarios::cluster::Kafka, a1: &str, a2: (impl std::fmt::Display)) -> String { <scenarios::cluster::Kafka>::instruction(a0, a1, a2) } }
    let _: fn(&mut scenarios::cluster::Kafka, &scenarios::node_options::NodeOptions) = <scenarios::cluster::Kafka>::configure_controllers;
    { fn pin(it: Box<scenarios::cluster::Kafka>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::cluster::Kafka>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__cluster__Quorum() {
    use scenarios::cluster::Quorum as It;
    fields!(It { config: models::kafka::kraft::config::QuorumConfig, broker_config: Option<models::kafka::kraft::config::QuorumConfig>, misplaced: Vec<scenarios::node_options::Misplaced>, controllers: Vec<scenarios::cluster::Controller>, initial: Option<Vec<models::id::BrokerId>>, bootstrap: Option<Vec<models::id::BrokerId>> });
    all_fields!("scenarios::cluster::Quorum", It { config: _, broker_config: _, misplaced: _, controllers: _, initial: _, bootstrap: _ }, It { ..any() });
    let _: for<'this> fn(&'this scenarios::cluster::Quorum) -> &'this models::kafka::kraft::config::QuorumConfig = <scenarios::cluster::Quorum>::of_brokers;
    let _: fn(&mut scenarios::cluster::Quorum, &str, &str) -> std::result::Result<(), models::options::OptionError> = <scenarios::cluster::Quorum>::set;
    { fn pin(it: Box<scenarios::cluster::Quorum>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::cluster::Quorum>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__cluster__ZooKeeper() {
    use scenarios::cluster::ZooKeeper as It;
    fields!(It { version: String, defects: models::defect::Defects, config: models::zk::config::ZooKeeperConfig, servers: Vec<scenarios::cluster::ZooKeeperServer> });
    all_fields!("scenarios::cluster::ZooKeeper", It { version: _, defects: _, config: _, servers: _ }, It { ..any() });
    let _: fn() -> scenarios::cluster::ZooKeeper = <scenarios::cluster::ZooKeeper>::none;
    let _: fn(&scenarios::cluster::ZooKeeper) -> Option<models::zk::release::ZooKeeperRelease> = <scenarios::cluster::ZooKeeper>::release;
    let _: fn(&scenarios::cluster::ZooKeeper) -> models::zk::config::ZooKeeperConfig = <scenarios::cluster::ZooKeeper>::server_defaults;
    let _: fn(&mut scenarios::cluster::ZooKeeper) = <scenarios::cluster::ZooKeeper>::repair;
    let _: fn(&mut scenarios::cluster::ZooKeeper, models::defect::Defect) = <scenarios::cluster::ZooKeeper>::repair_one;
    let _: fn(&scenarios::cluster::ZooKeeper) -> usize = <scenarios::cluster::ZooKeeper>::quorum;
    { fn pin(it: Box<scenarios::cluster::ZooKeeper>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::cluster::ZooKeeper>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__cluster__ZooKeeperServer() {
    use scenarios::cluster::ZooKeeperServer as It;
    fields!(It { sid: models::id::Sid, host: models::id::HostId, start: models::time::Span });
    all_fields!("scenarios::cluster::ZooKeeperServer", It { sid: _, host: _, start: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::cluster::ZooKeeperServer>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::cluster::ZooKeeperServer>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__deployment__Deployment() {
    use scenarios::deployment::Deployment as It;
    fields!(It { cluster: models::id::ClusterId, processes: Vec<scenarios::deployment::Process> });
    all_fields!("scenarios::deployment::Deployment", It { cluster: _, processes: _ }, It { ..any() });
    let _: for<'this> fn(&'this scenarios::deployment::Deployment, models::id::ClusterId) -> &'this str = <scenarios::deployment::Deployment>::cluster_name;
    let _: for<'this> fn(&'this scenarios::deployment::Deployment, models::id::ProcessId) -> Option<&'this scenarios::deployment::Process> = <scenarios::deployment::Deployment>::process;
    let _: for<'this> fn(&'this scenarios::deployment::Deployment, models::id::ProcessId) -> &'this str = <scenarios::deployment::Deployment>::name;
    let _: fn(&scenarios::deployment::Deployment, &str) -> Option<models::id::ProcessId> = <scenarios::deployment::Deployment>::named;
    { fn pin<'this>(a0: &'this scenarios::deployment::Deployment) -> (impl std::iter::Iterator<Item = &'this scenarios::deployment::Process>) { <scenarios::deployment::Deployment>::own(a0) } }
    let _: fn(&scenarios::deployment::Deployment, models::id::ClusterId) -> scenarios::deployment::Deployment = <scenarios::deployment::Deployment>::seen_from;
    let _: fn(&scenarios::deployment::Deployment) -> Option<models::id::ProcessId> = <scenarios::deployment::Deployment>::admin;
    { fn pin<'this>(a0: &'this scenarios::deployment::Deployment) -> (impl std::iter::Iterator<Item = &'this scenarios::deployment::Process>) { <scenarios::deployment::Deployment>::clients(a0) } }
    let _: fn(&scenarios::deployment::Deployment) -> Vec<(models::id::ProcessId, models::id::ProcessId)> = <scenarios::deployment::Deployment>::counterparts;
    let _: fn(&scenarios::deployment::Deployment, models::id::BrokerId) -> Option<models::id::ProcessId> = <scenarios::deployment::Deployment>::broker;
    let _: fn(&scenarios::deployment::Deployment, models::id::BrokerId) -> Option<models::id::ProcessId> = <scenarios::deployment::Deployment>::replacement;
    let _: fn(&scenarios::deployment::Deployment, models::id::Sid) -> Option<models::id::ProcessId> = <scenarios::deployment::Deployment>::zookeeper;
    { fn pin(a0: &scenarios::deployment::Deployment) -> (impl std::iter::Iterator<Item = (models::id::BrokerId, models::id::ProcessId)>) { <scenarios::deployment::Deployment>::brokers(a0) } }
    { fn pin(a0: &scenarios::deployment::Deployment) -> (impl std::iter::Iterator<Item = (models::id::Sid, models::id::ProcessId)>) { <scenarios::deployment::Deployment>::zookeepers(a0) } }
    { fn pin<'this>(a0: &'this scenarios::deployment::Deployment) -> (impl std::iter::Iterator<Item = (models::id::ProcessId, &'this scenarios::guest::Guest)>) { <scenarios::deployment::Deployment>::guests(a0) } }
    let _: for<'this> fn(&'this scenarios::deployment::Deployment) -> Vec<&'this str> = <scenarios::deployment::Deployment>::roles;
    { fn pin<'this>(a0: &'this scenarios::deployment::Deployment, a1: models::id::HostId) -> (impl std::iter::Iterator<Item = &'this scenarios::deployment::Process>) { <scenarios::deployment::Deployment>::on_host(a0, a1) } }
    { fn pin(a0: &scenarios::deployment::Deployment) -> (impl std::iter::Iterator<Item = (models::id::BrokerId, models::id::ProcessId)>) { <scenarios::deployment::Deployment>::controllers(a0) } }
    { fn pin(a0: &scenarios::deployment::Deployment) -> (impl std::iter::Iterator<Item = (models::id::ProcessId, models::id::ProcessId)>) { <scenarios::deployment::Deployment>::combined(a0) } }
    let _: fn(&scenarios::deployment::Deployment, models::id::ProcessId) -> Option<models::id::ProcessId> = <scenarios::deployment::Deployment>::combined_peer;
    let _: fn(&scenarios::deployment::Deployment, models::id::ProcessId) -> Option<models::id::ProcessId> = <scenarios::deployment::Deployment>::other_half;
    let _: fn(&scenarios::deployment::Deployment) -> std::collections::BTreeMap<models::id::BrokerId, models::id::Address> = <scenarios::deployment::Deployment>::controller_addresses;
    let _: fn(&scenarios::deployment::Deployment) -> std::collections::BTreeMap<models::id::BrokerId, models::id::Address> = <scenarios::deployment::Deployment>::broker_addresses;
    let _: fn(&scenarios::deployment::Deployment, &[models::id::Sid]) -> Vec<models::id::Address> = <scenarios::deployment::Deployment>::zookeeper_connect;
    { fn pin(it: Box<scenarios::deployment::Deployment>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__deployment__Process() {
    use scenarios::deployment::Process as It;
    fields!(It { id: models::id::ProcessId, name: String, cluster: models::id::ClusterId, host: models::id::HostId, kind: scenarios::deployment::ProcessKind });
    all_fields!("scenarios::deployment::Process", It { id: _, name: _, cluster: _, host: _, kind: _ }, It { ..any() });
    let _: fn(&scenarios::deployment::Process) -> bool = <scenarios::deployment::Process>::is_server;
    let _: fn(&scenarios::deployment::Process) -> Option<models::kafka::transaction::TransactionalId> = <scenarios::deployment::Process>::transactional_id;
    let _: fn(&scenarios::deployment::Process) -> scenarios::fault::ProcessSelector = <scenarios::deployment::Process>::selector;
    { fn pin(it: Box<scenarios::deployment::Process>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__deployment__ProcessKind() {
    use scenarios::deployment::ProcessKind as It;
    fields!(It::ZooKeeper { sid: models::id::Sid });
    fields!(It::Controller { node: models::id::BrokerId });
    fields!(It::Broker { broker: models::id::BrokerId });
    fields!(It::Producer { ordinal: u32, of: u32, config: models::kafka::config::ProducerConfig, topics: Vec<models::id::Topic>, keyless: bool, transactions: Option<Box<models::kafka::transaction::workload::Transactions>> });
    fields!(It::Consumer { ordinal: u32, group: Option<models::id::Group>, partitions: Vec<models::id::TopicPartition>, config: models::kafka::config::ConsumerConfig, closes: bool, transform: Option<Box<models::kafka::transaction::workload::Transform>> });
    fields!(It::Session { config: scenarios::workload::SessionConfig });
    fields!(It::Mirror { mirror: usize, from: models::id::ClusterId });
    fields!(It::Replacement { broker: models::id::BrokerId });
    fields!(It::Guest { 0: scenarios::guest::Guest });
    all_variants!("scenarios::deployment::ProcessKind", It::ZooKeeper { sid: _ }, It::Controller { node: _ }, It::Broker { broker: _ }, It::Admin, It::Producer { ordinal: _, of: _, config: _, topics: _, keyless: _, transactions: _ }, It::Consumer { ordinal: _, group: _, partitions: _, config: _, closes: _, transform: _ }, It::Session { config: _ }, It::Mirror { mirror: _, from: _ }, It::Replacement { broker: _ }, It::Application, It::Guest(_));
    { fn pin(it: Box<scenarios::deployment::ProcessKind>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__encoding__EncodingError() {
    use scenarios::encoding::EncodingError as It;
    fields!(It::NotUtf8 { line: usize });
    all_variants!("scenarios::encoding::EncodingError", It::NotUtf8 { line: _ }, It::DamagedUtf16);
    { fn pin(it: Box<scenarios::encoding::EncodingError>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::error::Error + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__encoding__decode() {
    let _: fn(&[u8]) -> std::result::Result<String, scenarios::encoding::EncodingError> = scenarios::encoding::decode;
}
fn scenarios__encoding__decode_properties() {
    let _: fn(&[u8]) -> std::result::Result<String, scenarios::encoding::EncodingError> = scenarios::encoding::decode_properties;
}
fn scenarios__expect__Bound() {
    use scenarios::expect::Bound as It;
    fields!(It { min: u64, max: u64 });
    all_fields!("scenarios::expect::Bound", It { min: _, max: _ }, It { ..any() });
    { const fn pin(a0: u64) -> scenarios::expect::Bound { let _: fn(u64) -> scenarios::expect::Bound = <scenarios::expect::Bound>::exactly; <scenarios::expect::Bound>::exactly(a0) } }
    { const fn pin(a0: scenarios::expect::Bound, a1: u64) -> bool { let _: fn(scenarios::expect::Bound, u64) -> bool = <scenarios::expect::Bound>::holds; <scenarios::expect::Bound>::holds(a0, a1) } }
    let _: fn(scenarios::expect::Bound, scenarios::expect::Unit) -> String = <scenarios::expect::Bound>::text;
    { fn pin(it: Box<scenarios::expect::Bound>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::expect::Bound>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__expect__Check() {
    use scenarios::expect::Check as It;
    fields!(It { name: String, what: scenarios::expect::Measure, bound: scenarios::expect::Bound, from: models::time::Span, until: Option<models::time::Span>, over: models::time::Span, patience: models::time::Span, severity: scenarios::expect::Severity });
    all_fields!("scenarios::expect::Check", It { name: _, what: _, bound: _, from: _, until: _, over: _, patience: _, severity: _ }, It { ..any() });
    has_type!(<scenarios::expect::Check>::OVER, models::time::Span);
    let _: fn(scenarios::expect::Measure, scenarios::expect::Bound) -> scenarios::expect::Check = <scenarios::expect::Check>::new;
    let _: fn(scenarios::expect::Check, models::time::Span) -> scenarios::expect::Check = <scenarios::expect::Check>::at;
    { fn pin(a0: scenarios::expect::Check, a1: (impl std::convert::Into<String>)) -> scenarios::expect::Check { <scenarios::expect::Check>::named(a0, a1) } }
    let _: fn(&scenarios::expect::Check) -> String = <scenarios::expect::Check>::when;
    { fn pin(it: Box<scenarios::expect::Check>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::expect::Check>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__expect__Expect() {
    use scenarios::expect::Expect as It;
    fields!(It { permitted_losses: Option<u64>, known_breaches: Vec<models::invariants::Invariant>, steady_state: Vec<(scenarios::expect::Gauge, scenarios::expect::Bound)>, throughout: Vec<(scenarios::expect::Gauge, scenarios::expect::Bound)>, at_end: Vec<(scenarios::expect::Gauge, scenarios::expect::Bound)>, totals: Vec<(scenarios::expect::Total, scenarios::expect::Bound)>, checks: Vec<scenarios::expect::Check>, guests: Vec<scenarios::guest::MetricCheck> });
    all_fields!("scenarios::expect::Expect", It { permitted_losses: _, known_breaches: _, steady_state: _, throughout: _, at_end: _, totals: _, checks: _, guests: _ }, It { ..any() });
    { fn pin(a0: &scenarios::expect::Expect) -> (impl std::iter::Iterator<Item = scenarios::expect::Gauge>) { <scenarios::expect::Expect>::gauges(a0) } }
    { fn pin(it: Box<scenarios::expect::Expect>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::expect::Expect>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__expect__Gauge() {
    use scenarios::expect::Gauge as It;
    fields!(It::ControllersSeenFrom { 0: scenarios::topology::SiteId });
    fields!(It::Metric { 0: models::kafka::metrics::Metric });
    all_variants!("scenarios::expect::Gauge", It::Controllers, It::Brokers, It::ZooKeeperLeaders, It::ZooKeeperServing, It::UnderReplicated, It::Offline, It::ControllersSeenFrom(_), It::Metric(_));
    has_type!(<scenarios::expect::Gauge>::WORDS, &'static [(&'static str, scenarios::expect::Gauge)]);
    let _: fn(scenarios::expect::Gauge) -> &'static str = <scenarios::expect::Gauge>::word;
    let _: fn(scenarios::expect::Gauge) -> scenarios::expect::Unit = <scenarios::expect::Gauge>::unit;
    { fn pin(it: Box<scenarios::expect::Gauge>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::expect::Gauge>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__expect__Level() {
    use scenarios::expect::Level as It;
    all_variants!("scenarios::expect::Level", It::Availability, It::LatencyP50, It::LatencyP95, It::LatencyP99);
    has_type!(<scenarios::expect::Level>::WORDS, &'static [(&'static str, scenarios::expect::Level)]);
    let _: fn(scenarios::expect::Level) -> &'static str = <scenarios::expect::Level>::word;
    let _: fn(scenarios::expect::Level) -> scenarios::expect::Unit = <scenarios::expect::Level>::unit;
    { fn pin(it: Box<scenarios::expect::Level>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::expect::Level>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__expect__Measure() {
    use scenarios::expect::Measure as It;
    fields!(It::Gauge { 0: scenarios::expect::Gauge });
    fields!(It::Level { 0: scenarios::expect::Level });
    fields!(It::Total { 0: scenarios::expect::Total });
    all_variants!("scenarios::expect::Measure", It::Gauge(_), It::Level(_), It::Total(_));
    let _: fn(scenarios::expect::Measure) -> &'static str = <scenarios::expect::Measure>::word;
    let _: fn(scenarios::expect::Measure) -> scenarios::expect::Unit = <scenarios::expect::Measure>::unit;
    { fn pin(it: Box<scenarios::expect::Measure>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::expect::Measure>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__expect__Severity() {
    use scenarios::expect::Severity as It;
    all_variants!("scenarios::expect::Severity", It::Critical, It::Warning);
    has_type!(<scenarios::expect::Severity>::WORDS, &'static [(&'static str, scenarios::expect::Severity)]);
    let _: fn(scenarios::expect::Severity) -> &'static str = <scenarios::expect::Severity>::word;
    { fn pin(it: Box<scenarios::expect::Severity>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::expect::Severity>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__expect__Total() {
    use scenarios::expect::Total as It;
    all_variants!("scenarios::expect::Total", It::ControllerChanges, It::SessionsExpired, It::Registrations, It::LeaderElections, It::IsrShrinks, It::Truncations, It::LossyRestarts, It::AmbiguousWrites, It::GroupRebalances, It::MembersExpired, It::QuorumLosses, It::ZooKeeperElections, It::LongestOutage, It::DetectTime, It::FailoverTime, It::Unavailability, It::ReplicationLag, It::UnderReplicatedTime, It::UnderMinIsrTime, It::StaleRead, It::Recovery, It::Acknowledged, It::FailedSteps);
    has_type!(<scenarios::expect::Total>::WORDS, &'static [(&'static str, scenarios::expect::Total)]);
    let _: fn(scenarios::expect::Total) -> &'static str = <scenarios::expect::Total>::word;
    let _: fn(scenarios::expect::Total) -> scenarios::expect::Unit = <scenarios::expect::Total>::unit;
    { fn pin(it: Box<scenarios::expect::Total>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::expect::Total>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__expect__Unit() {
    use scenarios::expect::Unit as It;
    all_variants!("scenarios::expect::Unit", It::Count, It::Span, It::Share);
    let _: fn(scenarios::expect::Unit, u64) -> String = <scenarios::expect::Unit>::show;
    { fn pin(it: Box<scenarios::expect::Unit>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Activity() {
    use scenarios::experiments::Activity as It;
    fields!(It { json: serde_json::Value, refused: Option<String>, at: models::time::Span, until: models::time::Span });
    all_fields!("scenarios::experiments::Activity", It { json: _, refused: _, at: _, until: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Activity>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__AssertionKind() {
    use scenarios::experiments::AssertionKind as It;
    fields!(It::Check { 0: scenarios::expect::Check });
    all_variants!("scenarios::experiments::AssertionKind", It::Check(_), It::NoLoss);
    { fn pin(it: Box<scenarios::experiments::AssertionKind>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Experiment() {
    use scenarios::experiments::Experiment as It;
    fields!(It { title: String, steps: Vec<scenarios::experiments::Step>, hits: Vec<scenarios::experiments::Hit>, wishes: Vec<scenarios::experiments::ImportedAssertion>, lasts: models::time::Span });
    all_fields!("scenarios::experiments::Experiment", It { title: _, steps: _, hits: _, wishes: _, lasts: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Experiment>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Given() {
    use scenarios::experiments::Given as It;
    fields!(It { values: std::collections::BTreeMap<String, String>, targets: std::collections::BTreeMap<String, String>, scripts: std::collections::BTreeMap<String, String> });
    all_fields!("scenarios::experiments::Given", It { values: _, targets: _, scripts: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Given>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__HERE() {
    has_type!(scenarios::experiments::HERE, &'static str);
}
fn scenarios__experiments__Hit() {
    use scenarios::experiments::Hit as It;
    fields!(It { line: usize, words: String, at: models::time::Span, until: Option<models::time::Span>, fault: scenarios::fault::Fault, whom: scenarios::experiments::TargetSelector, toward: scenarios::experiments::TargetSelector });
    all_fields!("scenarios::experiments::Hit", It { line: _, words: _, at: _, until: _, fault: _, whom: _, toward: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Hit>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__HypothesisStrategy() {
    use scenarios::experiments::HypothesisStrategy as It;
    fields!(It { before: bool, during: bool, after: bool });
    all_fields!("scenarios::experiments::HypothesisStrategy", It { before: _, during: _, after: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::HypothesisStrategy>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__ImportedAssertion() {
    use scenarios::experiments::ImportedAssertion as It;
    fields!(It { line: usize, what: scenarios::experiments::AssertionKind });
    all_fields!("scenarios::experiments::ImportedAssertion", It { line: _, what: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::ImportedAssertion>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Line() {
    use scenarios::experiments::Line as It;
    fields!(It { line: usize, text: String, is_taken: bool });
    all_fields!("scenarios::experiments::Line", It { line: _, text: _, is_taken: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Line>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Outline() {
    use scenarios::experiments::Outline as It;
    fields!(It { experiment: serde_json::Value, probes: Vec<scenarios::experiments::Activity>, answers: Vec<[Option<usize>; 3]>, method: Vec<scenarios::experiments::Activity>, rollbacks: Vec<scenarios::experiments::Activity>, end: models::time::Span, asks: scenarios::experiments::HypothesisStrategy });
    all_fields!("scenarios::experiments::Outline", It { experiment: _, probes: _, answers: _, method: _, rollbacks: _, end: _, asks: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Outline>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Pick() {
    use scenarios::experiments::Pick as It;
    fields!(It::Some { 0: u32 });
    fields!(It::Percent { 0: u32 });
    fields!(It::First { 0: u32 });
    fields!(It::FirstPercent { 0: u32 });
    all_variants!("scenarios::experiments::Pick", It::All, It::Some(_), It::Percent(_), It::First(_), It::FirstPercent(_));
    { fn pin(it: Box<scenarios::experiments::Pick>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Placed() {
    use scenarios::experiments::Placed as It;
    fields!(It { scenario: scenarios::Scenario, lines: Vec<scenarios::experiments::Line>, assumed: Vec<String> });
    all_fields!("scenarios::experiments::Placed", It { scenario: _, lines: _, assumed: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Placed>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Problem() {
    use scenarios::experiments::Problem as It;
    fields!(It { line: usize, text: String });
    all_fields!("scenarios::experiments::Problem", It { line: _, text: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Problem>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Question() {
    use scenarios::experiments::Question as It;
    fields!(It { name: String, why: String });
    all_fields!("scenarios::experiments::Question", It { name: _, why: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Question>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Remark() {
    use scenarios::experiments::Remark as It;
    fields!(It { severity: scenarios::experiments::Severity, text: String });
    all_fields!("scenarios::experiments::Remark", It { severity: _, text: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Remark>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Severity() {
    use scenarios::experiments::Severity as It;
    all_variants!("scenarios::experiments::Severity", It::Notice, It::Warning, It::Error);
    let _: fn(scenarios::experiments::Severity) -> &'static str = <scenarios::experiments::Severity>::word;
    { fn pin(it: Box<scenarios::experiments::Severity>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Step() {
    use scenarios::experiments::Step as It;
    fields!(It { line: usize, words: String, verdict: scenarios::experiments::Verdict, remarks: Vec<scenarios::experiments::Remark> });
    all_fields!("scenarios::experiments::Step", It { line: _, words: _, verdict: _, remarks: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::Step>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__TargetSelector() {
    use scenarios::experiments::TargetSelector as It;
    fields!(It { names: Vec<String>, program: Option<String>, pick: scenarios::experiments::Pick });
    all_fields!("scenarios::experiments::TargetSelector", It { names: _, program: _, pick: _ }, It { ..any() });
    { fn pin(a0: (impl std::convert::Into<String>)) -> scenarios::experiments::TargetSelector { <scenarios::experiments::TargetSelector>::named(a0) } }
    { fn pin(a0: (impl std::convert::Into<String>), a1: (impl std::convert::Into<String>)) -> scenarios::experiments::TargetSelector { <scenarios::experiments::TargetSelector>::running(a0, a1) } }
    let _: fn(&scenarios::experiments::TargetSelector) -> String = <scenarios::experiments::TargetSelector>::text;
    { fn pin(it: Box<scenarios::experiments::TargetSelector>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Tool() {
    use scenarios::experiments::Tool as It;
    all_variants!("scenarios::experiments::Tool", It::Shell, It::ChaosMesh, It::ChaosBlade, It::Litmus, It::Toxiproxy, It::ChaosToolkit, It::Runbook);
    { fn pin(it: Box<scenarios::experiments::Tool>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__Verdict() {
    use scenarios::experiments::Verdict as It;
    fields!(It::Differs { 0: String });
    fields!(It::Refused { 0: String });
    all_variants!("scenarios::experiments::Verdict", It::Taken, It::Differs(_), It::Refused(_), It::Aside);
    { fn pin(it: Box<scenarios::experiments::Verdict>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__containers_started() {
    let _: fn(&str) -> (Vec<(usize, Vec<String>)>, usize) = scenarios::experiments::containers_started;
}
fn scenarios__experiments__document__without_copy_artefacts() {
    let _: fn(&str) -> std::borrow::Cow<'_, str> = scenarios::experiments::document::without_copy_artefacts;
}
fn scenarios__experiments__export__Does() {
    use scenarios::experiments::export::Does as It;
    fields!(It::Packets { pairs: Vec<(models::id::HostId, models::id::HostId)>, fault: scenarios::fault::Fault });
    fields!(It::Process { process: models::id::ProcessId, fault: scenarios::fault::Fault });
    fields!(It::Host { host: models::id::HostId, fault: scenarios::fault::Fault });
    fields!(It::Operator { 0: scenarios::fault::Fault });
    all_variants!("scenarios::experiments::export::Does", It::Packets { pairs: _, fault: _ }, It::Process { process: _, fault: _ }, It::Host { host: _, fault: _ }, It::Operator(_));
    { fn pin(it: Box<scenarios::experiments::export::Does>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__export__Exported() {
    use scenarios::experiments::export::Exported as It;
    fields!(It { text: String, notes: Vec<scenarios::experiments::export::Note> });
    all_fields!("scenarios::experiments::export::Exported", It { text: _, notes: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::export::Exported>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__export__Note() {
    use scenarios::experiments::export::Note as It;
    fields!(It { fault: usize, what: String, why: String, missing: bool });
    all_fields!("scenarios::experiments::export::Note", It { fault: _, what: _, why: _, missing: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::export::Note>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__export__Options() {
    use scenarios::experiments::export::Options as It;
    fields!(It { names: std::collections::BTreeMap<String, String>, namespace: String, pods: std::collections::BTreeMap<String, scenarios::bridge::pods::Pods> });
    all_fields!("scenarios::experiments::export::Options", It { names: _, namespace: _, pods: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::export::Options>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__export__ResolvedFault() {
    use scenarios::experiments::export::ResolvedFault as It;
    fields!(It { fault: usize, at: models::time::Span, end: models::time::Span, does: scenarios::experiments::export::Does });
    all_fields!("scenarios::experiments::export::ResolvedFault", It { fault: _, at: _, end: _, does: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::experiments::export::ResolvedFault>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__export__Settings() {
    use scenarios::experiments::export::Settings as It;
    fields!(It { allow_reboot: bool, addresses: std::collections::BTreeMap<String, std::net::Ipv4Addr>, data_dir: String, container: Option<String> });
    { fn pin(it: Box<scenarios::experiments::export::Settings>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__export__Target() {
    use scenarios::experiments::export::Target as It;
    all_variants!("scenarios::experiments::export::Target", It::Shell, It::ChaosMesh, It::ChaosToolkit, It::ChaosBlade, It::Toxiproxy, It::Pumba);
    has_type!(<scenarios::experiments::export::Target>::WORDS, &'static [(&'static str, scenarios::experiments::export::Target)]);
    { fn pin(it: Box<scenarios::experiments::export::Target>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__experiments__export__deeds() {
    let _: fn(&scenarios::Scenario, &scenarios::schedule::Schedule) -> (Vec<scenarios::experiments::export::ResolvedFault>, Vec<scenarios::experiments::export::Note>) = scenarios::experiments::export::deeds;
}
fn scenarios__experiments__export__write() {
    let _: fn(scenarios::experiments::export::Target, &scenarios::Scenario, &scenarios::schedule::Schedule, &scenarios::experiments::export::Options) -> scenarios::experiments::export::Exported = scenarios::experiments::export::write;
}
fn scenarios__experiments__export__write_with() {
    let _: fn(scenarios::experiments::export::Target, &scenarios::Scenario, &scenarios::schedule::Schedule, &scenarios::experiments::export::Options, &scenarios::experiments::export::Settings) -> scenarios::experiments::export::Exported = scenarios::experiments::export::write_with;
}
fn scenarios__experiments__onto() {
    let _: fn(&scenarios::experiments::Experiment, &scenarios::Scenario, &scenarios::experiments::Given) -> std::result::Result<scenarios::experiments::Placed, Vec<(usize, scenarios::experiments::Question)>> = scenarios::experiments::onto;
}
fn scenarios__experiments__outlined() {
    let _: fn(&str, &scenarios::experiments::Given) -> std::result::Result<(scenarios::experiments::Experiment, scenarios::experiments::Outline), scenarios::experiments::Problem> = scenarios::experiments::outlined;
}
fn scenarios__experiments__read() {
    let _: fn(scenarios::experiments::Tool, &str, &scenarios::experiments::Given) -> std::result::Result<scenarios::experiments::Experiment, scenarios::experiments::Problem> = scenarios::experiments::read;
}
fn scenarios__experiments__recognise() {
    let _: fn(&str, &str) -> Option<scenarios::experiments::Tool> = scenarios::experiments::recognise;
}
fn scenarios__fault__DiskOps() {
    use scenarios::fault::DiskOps as It;
    fields!(It { read: bool, write: bool, sync: bool });
    all_fields!("scenarios::fault::DiskOps", It { read: _, write: _, sync: _ }, It { ..any() });
    has_type!(<scenarios::fault::DiskOps>::ALL, scenarios::fault::DiskOps);
    has_type!(<scenarios::fault::DiskOps>::WRITING, scenarios::fault::DiskOps);
    let _: fn(scenarios::fault::Errno) -> scenarios::fault::DiskOps = <scenarios::fault::DiskOps>::of;
    let _: fn(scenarios::fault::DiskOps) -> Vec<&'static str> = <scenarios::fault::DiskOps>::words;
    { fn pin(it: Box<scenarios::fault::DiskOps>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::DiskOps>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__DnsAnswer() {
    use scenarios::fault::DnsAnswer as It;
    fields!(It::Host { 0: models::id::HostId });
    all_variants!("scenarios::fault::DnsAnswer", It::Host(_), It::Error, It::Timeout, It::Stale);
    { fn pin(it: Box<scenarios::fault::DnsAnswer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::DnsAnswer>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__Errno() {
    use scenarios::fault::Errno as It;
    all_variants!("scenarios::fault::Errno", It::Io, It::NoSpace, It::ReadOnly);
    has_type!(<scenarios::fault::Errno>::WORDS, &'static [(&'static str, scenarios::fault::Errno)]);
    let _: fn(scenarios::fault::Errno) -> &'static str = <scenarios::fault::Errno>::word;
    { fn pin(it: Box<scenarios::fault::Errno>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::Errno>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__Fault() {
    use scenarios::fault::Fault as It;
    fields!(It::Cut { route: scenarios::fault::Route, mode: scenarios::fault::Mode });
    fields!(It::Partition { groups: Vec<Vec<scenarios::fault::Place>>, mode: scenarios::fault::Mode });
    fields!(It::Impair { route: scenarios::fault::Route, netem: scenarios::netem::Netem });
    fields!(It::MtuHole { route: scenarios::fault::Route, above: u32 });
    fields!(It::FlowLoss { route: scenarios::fault::Route, flows: scenarios::units::Share, packets: scenarios::units::Share });
    fields!(It::Flap { route: scenarios::fault::Route, down: models::time::Span, up: models::time::Span });
    fields!(It::RouteLost { route: scenarios::fault::Route, kind: scenarios::fault::LostRoute });
    fields!(It::LinkDown { host: scenarios::fault::HostSelector });
    fields!(It::Dns { host: scenarios::fault::HostSelector, name: models::id::HostId, answer: scenarios::fault::DnsAnswer });
    fields!(It::Kill { process: scenarios::fault::ProcessSelector });
    fields!(It::Stop { process: scenarios::fault::ProcessSelector, grace: models::time::Span });
    fields!(It::Restart { process: scenarios::fault::ProcessSelector, grace: models::time::Span, delay: models::time::Span });
    fields!(It::Pause { process: scenarios::fault::ProcessSelector });
    fields!(It::Gc { process: scenarios::fault::ProcessSelector, pause: models::time::Span, period: models::time::Span });
    fields!(It::Cpu { process: scenarios::fault::ProcessSelector, delay: models::time::Span });
    fields!(It::AuthFailed { process: scenarios::fault::ProcessSelector });
    fields!(It::FailOver { first: models::time::Span, last: models::time::Span });
    fields!(It::HostCrash { host: scenarios::fault::HostSelector, unsynced: scenarios::fault::Unsynced });
    fields!(It::SlowDisk { host: scenarios::fault::HostSelector, read: models::time::Span, sync: models::time::Span });
    fields!(It::DiskRate { host: scenarios::fault::HostSelector, read: Option<u64>, write: Option<u64>, iops: Option<u32> });
    fields!(It::StallDisk { host: scenarios::fault::HostSelector });
    fields!(It::FailDisk { host: scenarios::fault::HostSelector, dir: Option<String>, errno: scenarios::fault::Errno, ops: scenarios::fault::DiskOps, share: scenarios::units::Share });
    fields!(It::FillDisk { host: scenarios::fault::HostSelector, leave: u64 });
    fields!(It::DamageIndexes { process: scenarios::fault::ProcessSelector });
    fields!(It::LoseDisk { process: scenarios::fault::ProcessSelector });
    fields!(It::ClockJump { host: scenarios::fault::HostSelector, by_ns: i64 });
    fields!(It::ClockDrift { host: scenarios::fault::HostSelector, ppm: i32 });
    fields!(It::ClockStrobe { host: scenarios::fault::HostSelector, by_ns: i64, period: models::time::Span });
    fields!(It::ResetConnections { 0: scenarios::fault::Route });
    fields!(It::Reconfigure { servers: Vec<models::id::Sid> });
    fields!(It::Redirect { first: models::time::Span, last: models::time::Span });
    fields!(It::FailBack { first: models::time::Span, last: models::time::Span });
    fields!(It::Start { process: scenarios::fault::ProcessSelector });
    fields!(It::AddController { process: scenarios::fault::ProcessSelector });
    fields!(It::RemoveController { process: scenarios::fault::ProcessSelector });
    fields!(It::Step { 0: Box<scenarios::operation::Step> });
    fields!(It::FlowDelay { route: scenarios::fault::Route, flows: scenarios::units::Share, delay: models::time::Span });
    all_variants!("scenarios::fault::Fault", It::Cut { route: _, mode: _ }, It::Partition { groups: _, mode: _ }, It::Impair { route: _, netem: _ }, It::MtuHole { route: _, above: _ }, It::FlowLoss { route: _, flows: _, packets: _ }, It::Flap { route: _, down: _, up: _ }, It::RouteLost { route: _, kind: _ }, It::LinkDown { host: _ }, It::Dns { host: _, name: _, answer: _ }, It::Kill { process: _ }, It::Stop { process: _, grace: _ }, It::Restart { process: _, grace: _, delay: _ }, It::Pause { process: _ }, It::Gc { process: _, pause: _, period: _ }, It::Cpu { process: _, delay: _ }, It::AuthFailed { process: _ }, It::DeleteController, It::FailOver { first: _, last: _ }, It::HostCrash { host: _, unsynced: _ }, It::SlowDisk { host: _, read: _, sync: _ }, It::DiskRate { host: _, read: _, write: _, iops: _ }, It::StallDisk { host: _ }, It::FailDisk { host: _, dir: _, errno: _, ops: _, share: _ }, It::FillDisk { host: _, leave: _ }, It::DamageIndexes { process: _ }, It::LoseDisk { process: _ }, It::ClockJump { host: _, by_ns: _ }, It::ClockDrift { host: _, ppm: _ }, It::ClockStrobe { host: _, by_ns: _, period: _ }, It::ResetConnections(_), It::Reconfigure { servers: _ }, It::Redirect { first: _, last: _ }, It::FailBack { first: _, last: _ }, It::Start { process: _ }, It::AddController { process: _ }, It::RemoveController { process: _ }, It::UpgradeKraftVersion, It::Step(_), It::FlowDelay { route: _, flows: _, delay: _ });
    let _: fn(&scenarios::fault::Fault) -> &'static str = <scenarios::fault::Fault>::word;
    let _: for<'this> fn(&'this scenarios::fault::Fault) -> scenarios::fault::Victim<'this> = <scenarios::fault::Fault>::victim;
    let _: fn(&scenarios::fault::Fault) -> &'static [scenarios::chaos::ChaosKind] = <scenarios::fault::Fault>::drawn_as;
    let _: fn(&scenarios::fault::Fault, &scenarios::Scenario) -> String = <scenarios::fault::Fault>::text;
    let _: fn(scenarios::fault::Route) -> scenarios::fault::Fault = <scenarios::fault::Fault>::cut;
    let _: fn(scenarios::operation::Operation) -> scenarios::fault::Fault = <scenarios::fault::Fault>::step;
    let _: for<'this> fn(&'this scenarios::fault::Fault) -> Option<&'this scenarios::operation::Operation> = <scenarios::fault::Fault>::operation;
    let _: fn(&scenarios::fault::Fault, scenarios::fault::ProcessSelector) -> scenarios::fault::Fault = <scenarios::fault::Fault>::with_process;
    let _: fn(&scenarios::fault::Fault, scenarios::fault::HostSelector) -> scenarios::fault::Fault = <scenarios::fault::Fault>::with_host;
    { fn pin(a0: &scenarios::fault::Fault, a1: (impl std::ops::FnOnce(&mut scenarios::fault::Route))) -> scenarios::fault::Fault { <scenarios::fault::Fault>::with_route(a0, a1) } }
    let _: for<'this> fn(&'this scenarios::fault::Fault) -> Option<&'this scenarios::fault::Route> = <scenarios::fault::Fault>::route;
    let _: fn(&scenarios::fault::Fault) -> Option<scenarios::fault::ProcessSelector> = <scenarios::fault::Fault>::process;
    let _: fn(&scenarios::fault::Fault) -> Option<scenarios::fault::HostSelector> = <scenarios::fault::Fault>::host;
    let _: fn(&scenarios::fault::Fault) -> &'static str = <scenarios::fault::Fault>::kind;
    let _: for<'this> fn(&'this mut scenarios::fault::Fault) -> Vec<&'this mut scenarios::fault::ProcessSelector> = <scenarios::fault::Fault>::processes_mut;
    let _: fn(&scenarios::fault::Fault, &scenarios::Scenario) -> Vec<scenarios::fault::Fault> = <scenarios::fault::Fault>::simpler;
    let _: fn(scenarios::fault::Fault) -> scenarios::fault::Fault = <scenarios::fault::Fault>::as_written;
    let _: fn(&scenarios::fault::Fault, &scenarios::Scenario) -> Vec<(&'static str, String)> = <scenarios::fault::Fault>::fields;
    { fn pin(it: Box<scenarios::fault::Fault>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::Fault>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__Hits() {
    use scenarios::fault::Hits as It;
    all_variants!("scenarios::fault::Hits", It::Route, It::Groups, It::Host, It::Process, It::Servers, It::Cluster);
    { fn pin(it: Box<scenarios::fault::Hits>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__fault__HostSelector() {
    use scenarios::fault::HostSelector as It;
    fields!(It::Host { 0: models::id::HostId });
    fields!(It::Of { 0: scenarios::fault::ProcessSelector });
    all_variants!("scenarios::fault::HostSelector", It::Host(_), It::Of(_));
    let _: fn(scenarios::fault::HostSelector) -> Option<scenarios::fault::ProcessSelector> = <scenarios::fault::HostSelector>::process;
    let _: fn(scenarios::fault::HostSelector, &scenarios::deployment::Deployment) -> Option<models::id::HostId> = <scenarios::fault::HostSelector>::fixed;
    { fn pin(it: Box<scenarios::fault::HostSelector>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::HostSelector>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__Kind() {
    use scenarios::fault::Kind as It;
    fields!(It { word: &'static str, aliases: &'static [&'static str], hits: scenarios::fault::Hits, length: scenarios::fault::Length, params: &'static [scenarios::fault::Param], does: &'static str });
    has_type!(<scenarios::fault::Kind>::ALL, &'static [scenarios::fault::Kind]);
    let _: fn(&str) -> Option<&'static scenarios::fault::Kind> = <scenarios::fault::Kind>::named;
    { fn pin(it: Box<scenarios::fault::Kind>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__fault__Length() {
    use scenarios::fault::Length as It;
    all_variants!("scenarios::fault::Length", It::Given, It::Restart, It::Free);
    { fn pin(it: Box<scenarios::fault::Length>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__fault__LostRoute() {
    use scenarios::fault::LostRoute as It;
    all_variants!("scenarios::fault::LostRoute", It::Blackhole, It::Unreachable, It::Prohibit);
    has_type!(<scenarios::fault::LostRoute>::WORDS, &'static [(&'static str, scenarios::fault::LostRoute)]);
    let _: fn(scenarios::fault::LostRoute) -> &'static str = <scenarios::fault::LostRoute>::word;
    { fn pin(it: Box<scenarios::fault::LostRoute>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::LostRoute>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__Mode() {
    use scenarios::fault::Mode as It;
    all_variants!("scenarios::fault::Mode", It::Silent, It::Reset, It::Refuse, It::NewOnly);
    has_type!(<scenarios::fault::Mode>::WORDS, &'static [(&'static str, scenarios::fault::Mode)]);
    let _: fn(scenarios::fault::Mode) -> &'static str = <scenarios::fault::Mode>::word;
    { fn pin(it: Box<scenarios::fault::Mode>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::Mode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__Param() {
    use scenarios::fault::Param as It;
    fields!(It { name: &'static str, value: scenarios::fault::Value });
    all_fields!("scenarios::fault::Param", It { name: _, value: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::fault::Param>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__fault__Place() {
    use scenarios::fault::Place as It;
    fields!(It::Site { 0: scenarios::topology::SiteId });
    fields!(It::Host { 0: scenarios::fault::HostSelector });
    all_variants!("scenarios::fault::Place", It::Site(_), It::Host(_));
    let _: fn(scenarios::fault::Place) -> Option<scenarios::fault::ProcessSelector> = <scenarios::fault::Place>::process;
    { fn pin(it: Box<scenarios::fault::Place>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::Place>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__Ports() {
    use scenarios::fault::Ports as It;
    fields!(It { src: Vec<models::id::Port>, dst: Vec<models::id::Port> });
    all_fields!("scenarios::fault::Ports", It { src: _, dst: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::fault::Ports>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::Ports>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__ProcessSelector() {
    use scenarios::fault::ProcessSelector as It;
    fields!(It::Process { 0: models::id::ProcessId });
    fields!(It::Broker { 0: models::id::BrokerId });
    fields!(It::ZooKeeper { 0: models::id::Sid });
    fields!(It::LeaderOf { 0: models::id::TopicPartition });
    fields!(It::Role { 0: u16 });
    all_variants!("scenarios::fault::ProcessSelector", It::Process(_), It::Broker(_), It::ZooKeeper(_), It::Controller, It::ZooKeeperLeader, It::LeaderOf(_), It::Role(_));
    let _: fn(scenarios::fault::ProcessSelector, &scenarios::deployment::Deployment) -> Option<models::id::ProcessId> = <scenarios::fault::ProcessSelector>::fixed;
    { fn pin(it: Box<scenarios::fault::ProcessSelector>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::ProcessSelector>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__Route() {
    use scenarios::fault::Route as It;
    fields!(It { from: Vec<scenarios::fault::Place>, to: Vec<scenarios::fault::Place>, both_ways: bool, ports: scenarios::fault::Ports });
    all_fields!("scenarios::fault::Route", It { from: _, to: _, both_ways: _, ports: _ }, It { ..any() });
    let _: fn(scenarios::fault::Place, scenarios::fault::Place) -> scenarios::fault::Route = <scenarios::fault::Route>::between;
    let _: fn(Vec<scenarios::fault::Place>, Vec<scenarios::fault::Place>) -> scenarios::fault::Route = <scenarios::fault::Route>::mutual;
    let _: fn(scenarios::fault::Place, scenarios::fault::Place) -> scenarios::fault::Route = <scenarios::fault::Route>::one_way;
    let _: fn(&scenarios::fault::Route, &scenarios::Scenario, &scenarios::deployment::Deployment) -> bool = <scenarios::fault::Route>::is_self_route;
    { fn pin(a0: &scenarios::fault::Route, a1: &scenarios::Scenario, a2: (impl std::ops::FnMut(scenarios::fault::HostSelector) -> Option<models::id::HostId>)) -> Vec<(models::id::HostId, models::id::HostId)> { <scenarios::fault::Route>::pairs(a0, a1, a2) } }
    { fn pin(it: Box<scenarios::fault::Route>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::Route>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__Unsynced() {
    use scenarios::fault::Unsynced as It;
    all_variants!("scenarios::fault::Unsynced", It::Lose, It::Keep, It::Torn);
    has_type!(<scenarios::fault::Unsynced>::WORDS, &'static [(&'static str, scenarios::fault::Unsynced)]);
    let _: fn(scenarios::fault::Unsynced) -> &'static str = <scenarios::fault::Unsynced>::word;
    { fn pin(it: Box<scenarios::fault::Unsynced>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::fault::Unsynced>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__fault__Value() {
    use scenarios::fault::Value as It;
    fields!(It::Words { 0: fn() -> Vec<&'static str> });
    fields!(It::List { 0: &'static scenarios::fault::Value });
    fields!(It::Map { 0: &'static [scenarios::fault::Param] });
    fields!(It::Either { 0: &'static [scenarios::fault::Value] });
    all_variants!("scenarios::fault::Value", It::Span, It::Spans, It::SignedSpan, It::Share, It::Size, It::Rate, It::RateOfBytes, It::Drift, It::Whole, It::YesNo, It::Text, It::Properties, It::Host, It::Words(_), It::List(_), It::Map(_), It::Either(_));
    has_type!(<scenarios::fault::Value>::DISTRIBUTION, scenarios::fault::Value);
    has_type!(<scenarios::fault::Value>::SLOT, &'static [scenarios::fault::Param]);
    has_type!(<scenarios::fault::Value>::GEMODEL, &'static [scenarios::fault::Param]);
    has_type!(<scenarios::fault::Value>::STATE, &'static [scenarios::fault::Param]);
    has_type!(<scenarios::fault::Value>::CORRELATED, scenarios::fault::Value);
    has_type!(<scenarios::fault::Value>::LOSS, scenarios::fault::Value);
    let _: fn(scenarios::fault::Value) -> serde_json::Value = <scenarios::fault::Value>::schema;
    { fn pin(it: Box<scenarios::fault::Value>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__fault__Victim() {
    use scenarios::fault::Victim as It;
    { fn pin<'a>(_: &scenarios::fault::Victim::<'a>) { fields!(It::Route::<'a> { 0: &'a scenarios::fault::Route }); } }
    { fn pin<'a>(_: &scenarios::fault::Victim::<'a>) { fields!(It::Groups::<'a> { 0: &'a [Vec<scenarios::fault::Place>] }); } }
    { fn pin<'a>(_: &scenarios::fault::Victim::<'a>) { fields!(It::Host::<'a> { 0: &'a scenarios::fault::HostSelector }); } }
    { fn pin<'a>(_: &scenarios::fault::Victim::<'a>) { fields!(It::Process::<'a> { 0: &'a scenarios::fault::ProcessSelector }); } }
    { fn pin<'a>(_: &scenarios::fault::Victim::<'a>) { fields!(It::Servers::<'a> { 0: &'a [models::id::Sid] }); } }
    { fn pin<'a>(_: &scenarios::fault::Victim::<'a>) { all_variants!("scenarios::fault::Victim", It::Route::<'a>(_), It::Groups::<'a>(_), It::Host::<'a>(_), It::Process::<'a>(_), It::Servers::<'a>(_), It::Cluster::<'a>); } }
    { fn pin<'a>(it: Box<scenarios::fault::Victim<'a>>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__fault__scope__of() {
    { fn pin(a0: &scenarios::fault::Fault, a1: &scenarios::Scenario, a2: &scenarios::deployment::Deployment, a3: (impl std::ops::Fn(scenarios::fault::ProcessSelector) -> Option<models::id::ProcessId>)) -> (models::observation::FaultScope, String) { scenarios::fault::scope::of(a0, a1, a2, a3) } }
}
fn scenarios__guest__Code() {
    use scenarios::guest::Code as It;
    fields!(It { 0: Option<std::sync::Arc<(dyn std::any::Any + Send + Sync)>> });
    all_fields!("scenarios::guest::Code", It(_), It { ..any() });
    { fn pin(it: Box<scenarios::guest::Code>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__guest__Guest() {
    use scenarios::guest::Guest as It;
    fields!(It { name: String, program: String, host: models::id::HostId, is_client: bool, roles: Vec<String>, start: Option<models::time::Span>, options: std::collections::BTreeMap<String, String> });
    all_fields!("scenarios::guest::Guest", It { name: _, program: _, host: _, is_client: _, roles: _, start: _, options: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::guest::Guest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::guest::Guest>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__guest__Guests() {
    use scenarios::guest::Guests as It;
    fields!(It { processes: Vec<scenarios::guest::Guest>, options: std::collections::BTreeMap<String, String>, code: scenarios::guest::Code });
    all_fields!("scenarios::guest::Guests", It { processes: _, options: _, code: _ }, It { ..any() });
    let _: fn(&scenarios::guest::Guests) -> bool = <scenarios::guest::Guests>::is_empty;
    { fn pin<'a>(a0: &'a scenarios::guest::Guests, a1: &'a scenarios::guest::Guest, a2: &str) -> Option<&'a str> { let _: fn(&'a scenarios::guest::Guests, &'a scenarios::guest::Guest, &str) -> Option<&'a str> = <scenarios::guest::Guests>::option; <scenarios::guest::Guests>::option(a0, a1, a2) } }
    { fn pin(it: Box<scenarios::guest::Guests>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::guest::Guests>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__guest__MetricCheck() {
    use scenarios::guest::MetricCheck as It;
    fields!(It { name: String, metric: String, statistic: scenarios::guest::Statistic, bound: scenarios::expect::Bound, from: models::time::Span, until: Option<models::time::Span>, at_end: bool, patience: models::time::Span, severity: scenarios::expect::Severity });
    all_fields!("scenarios::guest::MetricCheck", It { name: _, metric: _, statistic: _, bound: _, from: _, until: _, at_end: _, patience: _, severity: _ }, It { ..any() });
    let _: fn(&scenarios::guest::MetricCheck) -> String = <scenarios::guest::MetricCheck>::text;
    { fn pin(it: Box<scenarios::guest::MetricCheck>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::guest::MetricCheck>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__guest__Statistic() {
    use scenarios::guest::Statistic as It;
    all_variants!("scenarios::guest::Statistic", It::Count, It::Failures, It::Success, It::P50, It::P95, It::P99, It::Max, It::Outage, It::Value);
    has_type!(<scenarios::guest::Statistic>::WORDS, &'static [(&'static str, scenarios::guest::Statistic)]);
    let _: fn(scenarios::guest::Statistic) -> &'static str = <scenarios::guest::Statistic>::word;
    let _: fn(scenarios::guest::Statistic) -> scenarios::expect::Unit = <scenarios::guest::Statistic>::unit;
    { fn pin(it: Box<scenarios::guest::Statistic>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::guest::Statistic>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__guest__is_name() {
    let _: fn(&str) -> bool = scenarios::guest::is_name;
}
fn scenarios__import__Answers() {
    use scenarios::import::Answers as It;
    fields!(It { brokers: Option<u16>, kafka: Option<scenarios::import::Version<scenarios::import::AnyKafka>>, zookeeper: Option<scenarios::import::Version<models::zk::release::ZooKeeperRelease>>, replication_factor: Option<u16>, sites: scenarios::import::Sites, wan_delay: Option<models::time::Span>, broker_start_up: Option<(models::time::Span, models::time::Span)>, max_partitions: Option<u16> });
    all_fields!("scenarios::import::Answers", It { brokers: _, kafka: _, zookeeper: _, replication_factor: _, sites: _, wan_delay: _, broker_start_up: _, max_partitions: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::import::Answers>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__AnyKafka() {
    use scenarios::import::AnyKafka as It;
    fields!(It::ZooKeeper { 0: models::kafka::release::KafkaRelease });
    fields!(It::Either { 0: models::kafka::release::KafkaRelease, 1: models::kafka::kraft::rules::KraftRelease });
    fields!(It::Kraft { 0: models::kafka::kraft::rules::KraftRelease });
    all_variants!("scenarios::import::AnyKafka", It::ZooKeeper(_), It::Either(_, _), It::Kraft(_));
    let _: fn(&str) -> std::result::Result<scenarios::import::AnyKafka, String> = <scenarios::import::AnyKafka>::parse;
    let _: fn(scenarios::import::AnyKafka) -> Option<models::kafka::release::KafkaRelease> = <scenarios::import::AnyKafka>::with_zookeeper;
    let _: fn(scenarios::import::AnyKafka) -> Option<models::kafka::kraft::rules::KraftRelease> = <scenarios::import::AnyKafka>::in_kraft;
    { fn pin(it: Box<scenarios::import::AnyKafka>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__Assumption() {
    use scenarios::import::Assumption as It;
    fields!(It { file: String, line: usize, text: String });
    all_fields!("scenarios::import::Assumption", It { file: _, line: _, text: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::import::Assumption>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__Beside() {
    { fn pin<'a>(_: &scenarios::import::Beside::<'a>) { has_type!(*any::<&scenarios::import::Beside::<'a>>(), &'a (dyn std::ops::Fn(&str) -> Option<String>)); } }
}
fn scenarios__import__DEFAULT_MAX_PARTITIONS() {
    has_type!(scenarios::import::DEFAULT_MAX_PARTITIONS, u16);
}
fn scenarios__import__FILE_MARK() {
    has_type!(scenarios::import::FILE_MARK, &'static str);
}
fn scenarios__import__File() {
    { fn pin<'a>(_: &scenarios::import::File::<'a>) { has_type!(*any::<&scenarios::import::File::<'a>>(), (&'a str, &'a str)); } }
}
fn scenarios__import__Files() {
    use scenarios::import::Files as It;
    { fn pin<'a>(_: &scenarios::import::Files::<'a>) { fields!(It::<'a> { brokers: &'a [scenarios::import::File<'a>], ensembles: &'a [scenarios::import::File<'a>], descriptions: &'a [scenarios::import::File<'a>], mirror_makers: &'a [scenarios::import::File<'a>], deployments: &'a [scenarios::import::File<'a>], topics: &'a [scenarios::import::File<'a>] }); } }
    { fn pin<'a>(_: &scenarios::import::Files::<'a>) { all_fields!("scenarios::import::Files", It::<'a> { brokers: _, ensembles: _, descriptions: _, mirror_makers: _, deployments: _, topics: _ }, It::<'a> { ..any() }); } }
    { fn pin<'a>(it: Box<scenarios::import::Files<'a>>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__ImportError() {
    use scenarios::import::ImportError as It;
    fields!(It { file: String, line: usize, message: String });
    all_fields!("scenarios::import::ImportError", It { file: _, line: _, message: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::import::ImportError>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::error::Error + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__Imported() {
    use scenarios::import::Imported as It;
    fields!(It { clusters: Vec<(String, scenarios::import::ImportedCluster)> });
    let _: fn(scenarios::import::Imported, &str) -> std::result::Result<(scenarios::Scenario, Vec<String>), Vec<scenarios::import::ImportError>> = <scenarios::import::Imported>::scenario;
    { fn pin(it: Box<scenarios::import::Imported>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__ImportedCluster() {
    use scenarios::import::ImportedCluster as It;
    fields!(It { topology: scenarios::topology::Topology, cluster: scenarios::cluster::Cluster, not_modelled: Vec<scenarios::import::NotModelled>, not_simulated: Vec<scenarios::import::NotSimulatedAt>, assumptions: Vec<scenarios::import::Assumption>, refusals: Vec<scenarios::import::ImportError>, answers: scenarios::import::Answers });
    all_fields!("scenarios::import::ImportedCluster", It { topology: _, cluster: _, not_modelled: _, not_simulated: _, assumptions: _, refusals: _, answers: _ }, It { ..any() });
    let _: fn(&scenarios::import::ImportedCluster, &str) -> scenarios::Scenario = <scenarios::import::ImportedCluster>::scenario;
    let _: fn(&scenarios::import::ImportedCluster) -> Vec<String> = <scenarios::import::ImportedCluster>::remarks;
    { fn pin(it: Box<scenarios::import::ImportedCluster>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__Kind() {
    use scenarios::import::Kind as It;
    all_variants!("scenarios::import::Kind", It::Broker, It::Ensemble, It::Client, It::Description, It::MirrorMaker, It::Deployment, It::Topics);
    { fn pin(it: Box<scenarios::import::Kind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__MOST_PARTITIONS() {
    has_type!(scenarios::import::MOST_PARTITIONS, u16);
}
fn scenarios__import__NotModelled() {
    use scenarios::import::NotModelled as It;
    fields!(It { file: String, line: usize, option: String, nearest: Option<String> });
    all_fields!("scenarios::import::NotModelled", It { file: _, line: _, option: _, nearest: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::import::NotModelled>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__NotSimulatedAt() {
    use scenarios::import::NotSimulatedAt as It;
    fields!(It { file: String, line: usize, what: scenarios::NotSimulated });
    all_fields!("scenarios::import::NotSimulatedAt", It { file: _, line: _, what: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::import::NotSimulatedAt>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__Sites() {
    use scenarios::import::Sites as It;
    fields!(It::Spread { 0: u16 });
    all_variants!("scenarios::import::Sites", It::Rack, It::Host, It::Subnet, It::Spread(_));
    let _: fn(&str) -> std::result::Result<scenarios::import::Sites, String> = <scenarios::import::Sites>::parse;
    { fn pin(it: Box<scenarios::import::Sites>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__import__Version() {
    use scenarios::import::Version as It;
    { fn pin<R>(_: &scenarios::import::Version::<R>) { fields!(It::Release::<R> { 0: R }); } }
    { fn pin<R>(_: &scenarios::import::Version::<R>) { all_variants!("scenarios::import::Version", It::Release::<R>(_), It::Fixed::<R>); } }
    { fn pin<R: Copy>(a0: &str, a1: (impl std::ops::Fn(&str) -> std::result::Result<R, String>)) -> std::result::Result<scenarios::import::Version<R>, String> { <scenarios::import::Version<R>>::parse(a0, a1) } }
    { fn pin<R: Copy>(a0: scenarios::import::Version<R>) -> Option<R> { let _: fn(scenarios::import::Version<R>) -> Option<R> = <scenarios::import::Version<R>>::release; <scenarios::import::Version<R>>::release(a0) } }
    { fn pin<R: Clone>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<R: Copy>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<R: Eq>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<R: PartialEq>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<R: std::fmt::Debug>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<R: std::fmt::Display>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + std::fmt::Display> { it } }
    { fn pin<R>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + Send> where R: Send { it } }
    { fn pin<R>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + Sync> where R: Sync { it } }
    { fn pin<R>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + Unpin> where R: Unpin { it } }
    { fn pin<R>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where R: std::panic::RefUnwindSafe { it } }
    { fn pin<R>(it: Box<scenarios::import::Version<R>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where R: std::panic::UnwindSafe { it } }
}
fn scenarios__import__clients() {
    let _: fn(&mut scenarios::Scenario, &[(&str, &str)]) -> std::result::Result<Vec<String>, Vec<scenarios::import::ImportError>> = scenarios::import::clients;
}
fn scenarios__import__cluster() {
    let _: fn(&[(&str, &str)], (&str, &str)) -> std::result::Result<scenarios::import::ImportedCluster, Vec<scenarios::import::ImportError>> = scenarios::import::cluster;
}
fn scenarios__import__clusters() {
    let _: fn(&scenarios::import::Files<'_>, scenarios::import::Beside<'_>, &scenarios::import::Answers) -> std::result::Result<scenarios::import::Imported, Vec<scenarios::import::ImportError>> = scenarios::import::clusters;
}
fn scenarios__import__dynamic_config_file() {
    let _: fn(&str) -> Option<String> = scenarios::import::dynamic_config_file;
}
fn scenarios__import__files() {
    let _: fn(&[(&str, &str)], &[(&str, &str)], &scenarios::import::Answers) -> std::result::Result<scenarios::import::ImportedCluster, Vec<scenarios::import::ImportError>> = scenarios::import::files;
}
fn scenarios__import__is_detail() {
    let _: fn(&str) -> bool = scenarios::import::is_detail;
}
fn scenarios__import__is_setup() {
    let _: fn(&str, &str) -> bool = scenarios::import::is_setup;
}
fn scenarios__import__is_terraform() {
    let _: fn(&str) -> bool = scenarios::import::is_terraform;
}
fn scenarios__import__is_topics() {
    let _: fn(&str, &str) -> bool = scenarios::import::is_topics;
}
fn scenarios__import__is_values_of_known_chart() {
    let _: fn(&str) -> bool = scenarios::import::is_values_of_known_chart;
}
fn scenarios__import__is_yaml() {
    let _: fn(&str) -> bool = scenarios::import::is_yaml;
}
fn scenarios__import__kind() {
    let _: fn(&str, &str) -> Option<scenarios::import::Kind> = scenarios::import::kind;
}
fn scenarios__import__properties() {
    let _: fn(&str, &str) -> std::result::Result<Vec<(usize, String, String)>, Vec<scenarios::import::ImportError>> = scenarios::import::properties;
}
fn scenarios__import__summary() {
    let _: fn(&scenarios::Scenario) -> Vec<String> = scenarios::import::summary;
}
fn scenarios__import__topics() {
    let _: fn(&mut scenarios::Scenario, &[scenarios::import::File<'_>], &scenarios::import::Answers) -> std::result::Result<Vec<String>, Vec<scenarios::import::ImportError>> = scenarios::import::topics;
}
fn scenarios__import__variants() {
    let _: fn(&[scenarios::import::File<'_>]) -> Vec<(String, String)> = scenarios::import::variants;
}
fn scenarios__library__Entry() {
    use scenarios::library::Entry as It;
    fields!(It { name: &'static str, text: &'static str });
    all_fields!("scenarios::library::Entry", It { name: _, text: _ }, It { ..any() });
    let _: fn(&scenarios::library::Entry) -> std::result::Result<scenarios::Scenario, Vec<scenarios::ScenarioError>> = <scenarios::library::Entry>::scenario;
    { fn pin(it: Box<scenarios::library::Entry>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__library__STRETCH_CLUSTER_BROKERS() {
    has_type!(scenarios::library::STRETCH_CLUSTER_BROKERS, &'static [(&'static str, &'static str)]);
}
fn scenarios__library__STRETCH_CLUSTER_ZOO_CFG() {
    has_type!(scenarios::library::STRETCH_CLUSTER_ZOO_CFG, (&'static str, &'static str));
}
fn scenarios__library__defects() {
    let _: fn() -> &'static [scenarios::library::Entry] = scenarios::library::defects;
}
fn scenarios__library__find() {
    let _: fn(&str) -> std::result::Result<&'static scenarios::library::Entry, String> = scenarios::library::find;
}
fn scenarios__library__list() {
    let _: fn() -> &'static [scenarios::library::Entry] = scenarios::library::list;
}
fn scenarios__librdkafka__CONSUMER_DEFAULTS() {
    has_type!(scenarios::librdkafka::CONSUMER_DEFAULTS, &'static [(&'static str, &'static str)]);
}
fn scenarios__librdkafka__PRODUCER_DEFAULTS() {
    has_type!(scenarios::librdkafka::PRODUCER_DEFAULTS, &'static [(&'static str, &'static str)]);
}
fn scenarios__librdkafka__is_specific() {
    let _: fn(&str, &str) -> bool = scenarios::librdkafka::is_specific;
}
fn scenarios__librdkafka__translate() {
    { fn pin<'a>(a0: &'a str, a1: &str) -> Option<(&'a str, String)> { let _: fn(&'a str, &str) -> Option<(&'a str, String)> = scenarios::librdkafka::translate; scenarios::librdkafka::translate(a0, a1) } }
}
fn scenarios__limits__LIMIT_PREFIX() {
    has_type!(scenarios::limits::LIMIT_PREFIX, &'static str);
}
fn scenarios__limits__Limits() {
    use scenarios::limits::Limits as It;
    { fn pin<P>(a0: &scenarios::limits::Limits<P>, a1: P, a2: (impl std::fmt::Display)) { <scenarios::limits::Limits<P>>::reach(a0, a1, a2) } }
    { fn pin<P>(a0: &scenarios::limits::Limits<P>) -> (impl std::iter::Iterator<Item = (String, P)> + use<P>) { <scenarios::limits::Limits<P>>::take(a0) } }
    { fn pin<P: Clone>(it: Box<scenarios::limits::Limits<P>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<P: std::default::Default>(it: Box<scenarios::limits::Limits<P>>) -> Box<impl ?Sized + std::default::Default> { it } }
    { fn pin<P: std::fmt::Debug>(it: Box<scenarios::limits::Limits<P>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<P>(it: Box<scenarios::limits::Limits<P>>) -> Box<impl ?Sized + Unpin> { it } }
}
fn scenarios__limits__reached() {
    { fn pin(a0: (impl std::fmt::Display)) -> String { scenarios::limits::reached(a0) } }
}
fn scenarios__mirror__LagBound() {
    use scenarios::mirror::LagBound as It;
    fields!(It { records: Option<u64>, time: Option<models::time::Span> });
    all_fields!("scenarios::mirror::LagBound", It { records: _, time: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::mirror::LagBound>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::mirror::LagBound>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__mirror__Mirror() {
    use scenarios::mirror::Mirror as It;
    fields!(It { from: models::id::ClusterId, to: models::id::ClusterId, workers: Vec<models::id::HostId>, config: models::kafka::connect::MirrorConfig, lag: scenarios::mirror::LagBound, stands_by: bool });
    all_fields!("scenarios::mirror::Mirror", It { from: _, to: _, workers: _, config: _, lag: _, stands_by: _ }, It { ..any() });
    let _: fn(&scenarios::mirror::Mirror) -> bool = <scenarios::mirror::Mirror>::keeps_names;
    { fn pin(it: Box<scenarios::mirror::Mirror>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::mirror::Mirror>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__monitoring__Monitoring() {
    use scenarios::monitoring::Monitoring as It;
    fields!(It { interval: models::time::Span, timeout: models::time::Span, hosts: Option<Vec<models::id::HostId>> });
    all_fields!("scenarios::monitoring::Monitoring", It { interval: _, timeout: _, hosts: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::monitoring::Monitoring>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::monitoring::Monitoring>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__nearest__hint() {
    { fn pin<'a>(a0: &str, a1: (impl std::iter::IntoIterator<Item = &'a str>)) -> String { scenarios::nearest::hint(a0, a1) } }
}
fn scenarios__nearest__nearest() {
    { fn pin<'a>(a0: &str, a1: (impl std::iter::IntoIterator<Item = &'a str>)) -> Option<&'a str> { scenarios::nearest::nearest(a0, a1) } }
}
fn scenarios__netem__Correlated() {
    use scenarios::netem::Correlated as It;
    fields!(It { share: scenarios::units::Share, correlation: scenarios::units::Share });
    all_fields!("scenarios::netem::Correlated", It { share: _, correlation: _ }, It { ..any() });
    { const fn pin(a0: scenarios::units::Share) -> scenarios::netem::Correlated { let _: fn(scenarios::units::Share) -> scenarios::netem::Correlated = <scenarios::netem::Correlated>::independent; <scenarios::netem::Correlated>::independent(a0) } }
    let _: fn(scenarios::netem::Correlated) -> scenarios::units::Share = <scenarios::netem::Correlated>::effective;
    { fn pin(it: Box<scenarios::netem::Correlated>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::netem::Correlated>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__netem__Distribution() {
    use scenarios::netem::Distribution as It;
    all_variants!("scenarios::netem::Distribution", It::Uniform, It::Normal, It::Pareto, It::ParetoNormal);
    has_type!(<scenarios::netem::Distribution>::WORDS, &'static [(&'static str, scenarios::netem::Distribution)]);
    let _: fn(scenarios::netem::Distribution) -> &'static str = <scenarios::netem::Distribution>::word;
    { fn pin(it: Box<scenarios::netem::Distribution>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::netem::Distribution>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__netem__Loss() {
    use scenarios::netem::Loss as It;
    fields!(It::Random { 0: scenarios::netem::Correlated });
    fields!(It::State { p13: scenarios::units::Share, p31: scenarios::units::Share, p32: scenarios::units::Share, p23: scenarios::units::Share, p14: scenarios::units::Share });
    fields!(It::GilbertElliott { p: scenarios::units::Share, r: scenarios::units::Share, one_minus_h: scenarios::units::Share, one_minus_k: scenarios::units::Share });
    all_variants!("scenarios::netem::Loss", It::Random(_), It::State { p13: _, p31: _, p32: _, p23: _, p14: _ }, It::GilbertElliott { p: _, r: _, one_minus_h: _, one_minus_k: _ });
    { fn pin(it: Box<scenarios::netem::Loss>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::netem::Loss>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__netem__Netem() {
    use scenarios::netem::Netem as It;
    fields!(It { delay: models::time::Span, jitter: models::time::Span, correlation: scenarios::units::Share, distribution: scenarios::netem::Distribution, loss: scenarios::netem::Loss, duplicate: scenarios::netem::Correlated, corrupt: scenarios::netem::Correlated, reorder: scenarios::netem::Correlated, gap: u32, rate: Option<u64>, overhead: i32, cell: u32, limit: Option<u32>, keep_order: bool, slot: Option<scenarios::netem::Slot>, shared: bool });
    all_fields!("scenarios::netem::Netem", It { delay: _, jitter: _, correlation: _, distribution: _, loss: _, duplicate: _, corrupt: _, reorder: _, gap: _, rate: _, overhead: _, cell: _, limit: _, keep_order: _, slot: _, shared: _ }, It { ..any() });
    let _: fn(models::time::Span) -> scenarios::netem::Netem = <scenarios::netem::Netem>::delay;
    let _: fn(scenarios::units::Share) -> scenarios::netem::Netem = <scenarios::netem::Netem>::loss;
    let _: fn(&scenarios::netem::Netem) -> scenarios::netem::Correlated = <scenarios::netem::Netem>::duplicates;
    let _: fn(&scenarios::netem::Netem) -> String = <scenarios::netem::Netem>::text;
    { fn pin(it: Box<scenarios::netem::Netem>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::netem::Netem>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__netem__Slot() {
    use scenarios::netem::Slot as It;
    fields!(It { min: models::time::Span, max: models::time::Span, packets: u32, bytes: u32 });
    all_fields!("scenarios::netem::Slot", It { min: _, max: _, packets: _, bytes: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::netem::Slot>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::netem::Slot>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__node_options__Misplaced() {
    use scenarios::node_options::Misplaced as It;
    fields!(It { option: String, value: String, effective: String, is_on_broker: bool });
    all_fields!("scenarios::node_options::Misplaced", It { option: _, value: _, effective: _, is_on_broker: _ }, It { ..any() });
    { fn pin(a0: models::kafka::kraft::rules::KraftRelease, a1: bool, a2: [&scenarios::node_options::NodeOptions; 3]) -> (impl std::iter::Iterator<Item = scenarios::node_options::Misplaced>) { <scenarios::node_options::Misplaced>::find(a0, a1, a2) } }
    let _: fn(Vec<scenarios::node_options::Misplaced>) -> Vec<scenarios::node_options::Misplaced> = <scenarios::node_options::Misplaced>::one_each;
    { fn pin(it: Box<scenarios::node_options::Misplaced>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::node_options::Misplaced>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__node_options__NodeOptions() {
    use scenarios::node_options::NodeOptions as It;
    fields!(It { broker: models::kafka::config::BrokerConfig, quorum: models::kafka::kraft::config::QuorumConfig });
    all_fields!("scenarios::node_options::NodeOptions", It { broker: _, quorum: _ }, It { ..any() });
    let _: fn(&mut scenarios::node_options::NodeOptions, &str, &str) -> std::result::Result<(), models::options::OptionError> = <scenarios::node_options::NodeOptions>::set;
    let _: fn(&scenarios::node_options::NodeOptions) -> Vec<(&'static str, String)> = <scenarios::node_options::NodeOptions>::values;
    let _: fn(&scenarios::node_options::NodeOptions, &str) -> Option<String> = <scenarios::node_options::NodeOptions>::get;
    { fn pin(it: Box<scenarios::node_options::NodeOptions>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__not_simulated__OBSERVERS() {
    has_type!(scenarios::not_simulated::OBSERVERS, &'static str);
}
fn scenarios__not_simulated__first_few() {
    { fn pin(a0: &[(impl std::convert::AsRef<str>)]) -> String { scenarios::not_simulated::first_few(a0) } }
}
fn scenarios__operation__Condition() {
    use scenarios::operation::Condition as It;
    all_variants!("scenarios::operation::Condition", It::NoUnderReplicated, It::NoOffline, It::NoReassignments, It::Reachable);
    has_type!(<scenarios::operation::Condition>::WORDS, &'static [(&'static str, scenarios::operation::Condition)]);
    let _: fn(scenarios::operation::Condition) -> &'static str = <scenarios::operation::Condition>::word;
    { const fn pin(a0: scenarios::operation::Condition) -> &'static str { let _: fn(scenarios::operation::Condition) -> &'static str = <scenarios::operation::Condition>::text; <scenarios::operation::Condition>::text(a0) } }
    { fn pin(it: Box<scenarios::operation::Condition>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::operation::Condition>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__operation__DEFAULT_GRACE() {
    has_type!(scenarios::operation::DEFAULT_GRACE, models::time::Span);
}
fn scenarios__operation__DEFAULT_TIMEOUT() {
    has_type!(scenarios::operation::DEFAULT_TIMEOUT, models::time::Span);
}
fn scenarios__operation__Operation() {
    use scenarios::operation::Operation as It;
    fields!(It::SetConfig { resource: faultline_types::kafka::dynamic_config::Resource, changes: faultline_types::kafka::dynamic_config::PropertyChanges });
    fields!(It::ElectLeaders { election: faultline_types::kafka::admin::ElectionType, partitions: scenarios::operation::Partitions });
    fields!(It::Reassign { moves: Vec<(models::id::TopicPartition, Vec<models::id::BrokerId>)>, throttle: Option<u64> });
    fields!(It::CancelReassignment { partitions: scenarios::operation::Partitions });
    fields!(It::VerifyReassignment { timeout: models::time::Span });
    fields!(It::AddBroker { broker: models::id::BrokerId, timeout: models::time::Span });
    fields!(It::DecommissionBroker { broker: models::id::BrokerId, throttle: Option<u64>, timeout: models::time::Span });
    fields!(It::RemoveBroker { broker: models::id::BrokerId });
    fields!(It::ReplaceBroker { broker: models::id::BrokerId, keep_old: bool, timeout: models::time::Span });
    fields!(It::AddPartitions { topic: models::id::Topic, count: u16 });
    fields!(It::DeleteTopic { topic: models::id::Topic });
    fields!(It::CreateTopic { topic: models::id::Topic });
    fields!(It::Roll { 0: scenarios::operation::Roll });
    fields!(It::FinalizeUpgrade { version: Option<String>, timeout: models::time::Span });
    fields!(It::Wait { until: scenarios::operation::Condition, timeout: models::time::Span });
    fields!(It::ExecutePlan { moves: Vec<(models::id::TopicPartition, Vec<models::id::BrokerId>)>, throttle: Option<u64>, additional: bool });
    fields!(It::DeleteRecords { partitions: scenarios::operation::Partitions, offset: Option<u64> });
    fields!(It::Migrate { 0: faultline_scenario::operation::migration::MigrationStep });
    all_variants!("scenarios::operation::Operation", It::SetConfig { resource: _, changes: _ }, It::ElectLeaders { election: _, partitions: _ }, It::Reassign { moves: _, throttle: _ }, It::CancelReassignment { partitions: _ }, It::VerifyReassignment { timeout: _ }, It::AddBroker { broker: _, timeout: _ }, It::DecommissionBroker { broker: _, throttle: _, timeout: _ }, It::RemoveBroker { broker: _ }, It::ReplaceBroker { broker: _, keep_old: _, timeout: _ }, It::AddPartitions { topic: _, count: _ }, It::DeleteTopic { topic: _ }, It::CreateTopic { topic: _ }, It::Roll(_), It::FinalizeUpgrade { version: _, timeout: _ }, It::Wait { until: _, timeout: _ }, It::ExecutePlan { moves: _, throttle: _, additional: _ }, It::DeleteRecords { partitions: _, offset: _ }, It::Migrate(_));
    let _: fn(&scenarios::operation::Operation, &scenarios::workload::Workload) -> String = <scenarios::operation::Operation>::text;
    let _: fn(&scenarios::operation::Operation) -> &'static str = <scenarios::operation::Operation>::word;
    { fn pin(it: Box<scenarios::operation::Operation>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::operation::Operation>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__operation__Partitions() {
    use scenarios::operation::Partitions as It;
    fields!(It { topic: Option<models::id::Topic>, numbers: Vec<u16> });
    all_fields!("scenarios::operation::Partitions", It { topic: _, numbers: _ }, It { ..any() });
    let _: fn(&scenarios::operation::Partitions, models::id::TopicPartition) -> bool = <scenarios::operation::Partitions>::contains;
    { fn pin(it: Box<scenarios::operation::Partitions>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::operation::Partitions>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__operation__Roll() {
    use scenarios::operation::Roll as It;
    fields!(It { nodes: Vec<models::id::BrokerId>, version: Option<String>, properties: faultline_types::kafka::dynamic_config::Properties, until: scenarios::operation::Condition, timeout: models::time::Span, grace: models::time::Span });
    all_fields!("scenarios::operation::Roll", It { nodes: _, version: _, properties: _, until: _, timeout: _, grace: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::operation::Roll>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::operation::Roll>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__operation__Step() {
    use scenarios::operation::Step as It;
    fields!(It { operation: scenarios::operation::Operation, continue_on_error: bool });
    all_fields!("scenarios::operation::Step", It { operation: _, continue_on_error: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::operation::Step>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::operation::Step>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__operation__table__StepKind() {
    use scenarios::operation::table::StepKind as It;
    fields!(It { word: &'static str, params: &'static [scenarios::fault::Param], does: &'static str });
    has_type!(<scenarios::operation::table::StepKind>::ALL, &'static [scenarios::operation::table::StepKind]);
    let _: fn(&str) -> Option<&'static scenarios::operation::table::StepKind> = <scenarios::operation::table::StepKind>::named;
    { fn pin(it: Box<scenarios::operation::table::StepKind>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__reduce__Application() {
    use scenarios::reduce::Application as It;
    fields!(It::Producer { 0: usize });
    fields!(It::Transform { 0: usize });
    all_variants!("scenarios::reduce::Application", It::Producer(_), It::Transform(_));
    { fn pin(it: Box<scenarios::reduce::Application>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__reduce__Part() {
    use scenarios::reduce::Part as It;
    fields!(It::Call { 0: usize });
    fields!(It::ProducerOption { 0: &'static str });
    all_variants!("scenarios::reduce::Part", It::Whole, It::Id, It::CommitInterval, It::Aborts, It::Protocol, It::OnFatal, It::Call(_), It::Mistake, It::ProducerOption(_));
    { fn pin(it: Box<scenarios::reduce::Part>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__reduce__Removal() {
    use scenarios::reduce::Removal as It;
    fields!(It { processes: std::collections::BTreeSet<models::id::ProcessId>, hosts: std::collections::BTreeSet<models::id::HostId>, clusters: std::collections::BTreeSet<models::id::ClusterId> });
    all_fields!("scenarios::reduce::Removal", It { processes: _, hosts: _, clusters: _ }, It { ..any() });
    let _: fn(models::id::ProcessId) -> scenarios::reduce::Removal = <scenarios::reduce::Removal>::process;
    let _: fn(models::id::ClusterId) -> scenarios::reduce::Removal = <scenarios::reduce::Removal>::cluster;
    let _: fn(models::id::HostId) -> scenarios::reduce::Removal = <scenarios::reduce::Removal>::host;
    { fn pin(it: Box<scenarios::reduce::Removal>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__reduce__Setting() {
    use scenarios::reduce::Setting as It;
    fields!(It::Broker { 0: &'static str });
    fields!(It::ZooKeeper { 0: &'static str });
    fields!(It::Quorum { 0: &'static str });
    fields!(It::Producer { 0: usize, 1: &'static str });
    fields!(It::Consumer { 0: usize, 1: &'static str });
    fields!(It::KafkaDefect { 0: models::defect::Defect });
    fields!(It::ZooKeeperDefect { 0: models::defect::Defect });
    fields!(It::Expectation { 0: usize, 1: usize });
    fields!(It::KnownBreach { 0: usize });
    fields!(It::Host { 0: usize });
    fields!(It::Link { 0: usize });
    fields!(It::Topic { 0: usize, 1: String });
    fields!(It::Assignment { 0: usize });
    fields!(It::Replacement { 0: usize });
    fields!(It::Transactions { 0: scenarios::reduce::Application, 1: scenarios::reduce::Part });
    all_variants!("scenarios::reduce::Setting", It::Broker(_), It::ZooKeeper(_), It::Quorum(_), It::Producer(_, _), It::Consumer(_, _), It::KafkaVersion, It::ZooKeeperVersion, It::KafkaDefect(_), It::ZooKeeperDefect(_), It::Expectation(_, _), It::PermittedLosses, It::KnownBreach(_), It::Supervisor, It::StartUp, It::Tcp, It::Monitoring, It::Rollback, It::Host(_), It::Link(_), It::Lan, It::Loopback, It::Skew, It::EndOffsets, It::AutoCreation, It::Topic(_, _), It::Assignment(_), It::Replacement(_), It::Transactions(_, _));
    let _: fn(&scenarios::reduce::Setting, &mut scenarios::Scenario) = <scenarios::reduce::Setting>::reset;
    { fn pin(it: Box<scenarios::reduce::Setting>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__reduce__round_spans() {
    let _: fn(models::time::Span) -> Vec<models::time::Span> = scenarios::reduce::round_spans;
}
fn scenarios__reduce__round_values() {
    let _: fn(u64) -> Vec<u64> = scenarios::reduce::round_values;
}
fn scenarios__scenario__Demonstration() {
    use scenarios::scenario::Demonstration as It;
    fields!(It { law: String, within: u32 });
    all_fields!("scenarios::scenario::Demonstration", It { law: _, within: _ }, It { ..any() });
    has_type!(<scenarios::scenario::Demonstration>::STALE_READ, &'static str);
    { fn pin(it: Box<scenarios::scenario::Demonstration>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::scenario::Demonstration>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__scenario__NamedCluster() {
    use scenarios::scenario::NamedCluster as It;
    fields!(It { id: models::id::ClusterId, name: String, cluster: scenarios::cluster::Cluster, workload: scenarios::workload::Workload, expect: scenarios::expect::Expect });
    all_fields!("scenarios::scenario::NamedCluster", It { id: _, name: _, cluster: _, workload: _, expect: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::scenario::NamedCluster>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::scenario::NamedCluster>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__scenario__Phases() {
    use scenarios::scenario::Phases as It;
    fields!(It { warm_up: models::time::Span, faults: models::time::Span, quiet_hold: models::time::Span, quiet_limit: Option<models::time::Span>, random_timers: bool });
    all_fields!("scenarios::scenario::Phases", It { warm_up: _, faults: _, quiet_hold: _, quiet_limit: _, random_timers: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::scenario::Phases>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::scenario::Phases>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__scenario__Restart() {
    use scenarios::scenario::Restart as It;
    fields!(It::After { 0: models::time::Span });
    all_variants!("scenarios::scenario::Restart", It::After(_), It::Never);
    { fn pin(it: Box<scenarios::scenario::Restart>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::scenario::Restart>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__scenario__Rollback() {
    use scenarios::scenario::Rollback as It;
    fields!(It { restart: Vec<scenarios::fault::ProcessSelector> });
    all_fields!("scenarios::scenario::Rollback", It { restart: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::scenario::Rollback>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::scenario::Rollback>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__scenario__Tcp() {
    use scenarios::scenario::Tcp as It;
    fields!(It { rto_min: models::time::Span, rto_max: models::time::Span, rto_initial: models::time::Span, retries2: u32, syn_retries: u32, syn_linear_timeouts: u32 });
    all_fields!("scenarios::scenario::Tcp", It { rto_min: _, rto_max: _, rto_initial: _, retries2: _, syn_retries: _, syn_linear_timeouts: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::scenario::Tcp>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::scenario::Tcp>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__schedule__Planned() {
    use scenarios::schedule::Planned as It;
    fields!(It { name: Option<String>, at: models::time::Span, duration: models::time::Span, fault: scenarios::fault::Fault, choice: Option<scenarios::choice::Choice>, cluster: models::id::ClusterId });
    all_fields!("scenarios::schedule::Planned", It { name: _, at: _, duration: _, fault: _, choice: _, cluster: _ }, It { ..any() });
    let _: fn(models::time::Span, models::time::Span, scenarios::fault::Fault) -> scenarios::schedule::Planned = <scenarios::schedule::Planned>::new;
    let _: fn(models::time::Span, scenarios::fault::Fault) -> scenarios::schedule::Planned = <scenarios::schedule::Planned>::permanent;
    let _: fn(&scenarios::schedule::Planned) -> bool = <scenarios::schedule::Planned>::is_permanent;
    let _: fn(&scenarios::schedule::Planned) -> models::time::Span = <scenarios::schedule::Planned>::end;
    let _: fn(&scenarios::schedule::Planned) -> models::time::Span = <scenarios::schedule::Planned>::last_event;
    let _: fn(&scenarios::schedule::Planned) -> bool = <scenarios::schedule::Planned>::names_by_cluster;
    { fn pin(it: Box<scenarios::schedule::Planned>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::schedule::Planned>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__schedule__Schedule() {
    use scenarios::schedule::Schedule as It;
    fields!(It { faults: Vec<scenarios::schedule::Timed> });
    all_fields!("scenarios::schedule::Schedule", It { faults: _ }, It { ..any() });
    let _: fn(&scenarios::Scenario, u64) -> scenarios::schedule::Schedule = <scenarios::schedule::Schedule>::draw;
    let _: fn(Vec<scenarios::schedule::Planned>) -> scenarios::schedule::Schedule = <scenarios::schedule::Schedule>::new;
    let _: fn(&scenarios::schedule::Schedule, &scenarios::Scenario) -> scenarios::Scenario = <scenarios::schedule::Schedule>::written_into;
    let _: fn(&scenarios::schedule::Schedule) -> models::time::Span = <scenarios::schedule::Schedule>::end;
    { fn pin(it: Box<scenarios::schedule::Schedule>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::schedule::Schedule>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__schedule__Timed() {
    use scenarios::schedule::Timed as It;
    fields!(It { id: models::id::FaultId, name: Option<String>, at: models::time::Span, duration: models::time::Span, fault: scenarios::fault::Fault, cluster: models::id::ClusterId });
    all_fields!("scenarios::schedule::Timed", It { id: _, name: _, at: _, duration: _, fault: _, cluster: _ }, It { ..any() });
    let _: fn(&scenarios::schedule::Timed) -> bool = <scenarios::schedule::Timed>::is_permanent;
    let _: fn(&scenarios::schedule::Timed) -> models::time::Span = <scenarios::schedule::Timed>::end;
    let _: fn(&scenarios::schedule::Timed) -> models::time::Span = <scenarios::schedule::Timed>::last_event;
    let _: fn(&scenarios::schedule::Timed) -> scenarios::schedule::Planned = <scenarios::schedule::Timed>::planned;
    let _: fn(&scenarios::schedule::Timed, &scenarios::Scenario) -> String = <scenarios::schedule::Timed>::text;
    { fn pin(it: Box<scenarios::schedule::Timed>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::schedule::Timed>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__schema__schema() {
    let _: fn() -> serde_json::Value = scenarios::schema::schema;
}
fn scenarios__settings__Difference() {
    use scenarios::settings::Difference as It;
    fields!(It { key: String, values: Vec<Option<String>> });
    all_fields!("scenarios::settings::Difference", It { key: _, values: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::settings::Difference>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__settings__differences() {
    let _: fn(&[&scenarios::Scenario]) -> Vec<scenarios::settings::Difference> = scenarios::settings::differences;
}
fn scenarios__swarm__Case() {
    use scenarios::swarm::Case as It;
    fields!(It { scenario: std::sync::Arc<scenarios::Scenario>, seeds: scenarios::Seeds, schedule: scenarios::schedule::Schedule });
    all_fields!("scenarios::swarm::Case", It { scenario: _, seeds: _, schedule: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::swarm::Case>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__swarm__Configuration() {
    use scenarios::swarm::Configuration as It;
    all_variants!("scenarios::swarm::Configuration", It::Drawn, It::Kept, It::AsWritten, It::Varied, It::KeptSchedule);
    { const fn pin(a0: scenarios::swarm::Configuration) -> bool { let _: fn(scenarios::swarm::Configuration) -> bool = <scenarios::swarm::Configuration>::is_generated; <scenarios::swarm::Configuration>::is_generated(a0) } }
    { const fn pin(a0: scenarios::swarm::Configuration) -> u64 { let _: fn(scenarios::swarm::Configuration) -> u64 = <scenarios::swarm::Configuration>::seeds_per_world; <scenarios::swarm::Configuration>::seeds_per_world(a0) } }
    { fn pin(it: Box<scenarios::swarm::Configuration>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::swarm::Configuration>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__swarm__Profile() {
    use scenarios::swarm::Profile as It;
    all_variants!("scenarios::swarm::Profile", It::Wan, It::Disk, It::Clock, It::Flap, It::Everything, It::Operations, It::Applications);
    has_type!(<scenarios::swarm::Profile>::ALL, [scenarios::swarm::Profile; 7]);
    let _: fn(scenarios::swarm::Profile) -> &'static str = <scenarios::swarm::Profile>::word;
    let _: fn(&str) -> std::result::Result<scenarios::swarm::Profile, String> = <scenarios::swarm::Profile>::parse;
    { fn pin(it: Box<scenarios::swarm::Profile>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::swarm::Profile>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__swarm__SEEDS_PER_WORLD() {
    has_type!(scenarios::swarm::SEEDS_PER_WORLD, u64);
}
fn scenarios__swarm__Swarm() {
    use scenarios::swarm::Swarm as It;
    fields!(It { base: scenarios::Scenario, profile: scenarios::swarm::Profile, configuration: scenarios::swarm::Configuration });
    all_fields!("scenarios::swarm::Swarm", It { base: _, profile: _, configuration: _ }, It { ..any() });
    let _: fn(&scenarios::swarm::Swarm, u64) -> scenarios::Scenario = <scenarios::swarm::Swarm>::world;
    let _: fn(&scenarios::swarm::Swarm, &scenarios::Scenario) -> scenarios::chaos::Weights = <scenarios::swarm::Swarm>::every_kind;
    let _: fn(&scenarios::swarm::Swarm, u64) -> scenarios::swarm::Case = <scenarios::swarm::Swarm>::case;
    let _: fn(&scenarios::swarm::Swarm, std::sync::Arc<scenarios::Scenario>, u64) -> scenarios::swarm::Case = <scenarios::swarm::Swarm>::case_in;
    let _: fn(&scenarios::swarm::Swarm, std::sync::Arc<scenarios::Scenario>, scenarios::Seeds, scenarios::schedule::Schedule) -> scenarios::swarm::Case = <scenarios::swarm::Swarm>::case_with;
    { fn pin(it: Box<scenarios::swarm::Swarm>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__swarm__mutate__Material() {
    use scenarios::swarm::mutate::Material as It;
    { fn pin<'a>(_: &scenarios::swarm::mutate::Material::<'a>) { fields!(It::<'a> { scenario: &'a scenarios::Scenario, every_kind: &'a scenarios::chaos::Weights, moments: &'a [models::time::Span], other: Option<&'a scenarios::schedule::Schedule> }); } }
    { fn pin<'a>(_: &scenarios::swarm::mutate::Material::<'a>) { all_fields!("scenarios::swarm::mutate::Material", It::<'a> { scenario: _, every_kind: _, moments: _, other: _ }, It::<'a> { ..any() }); } }
    { fn pin<'a>(it: Box<scenarios::swarm::mutate::Material<'a>>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__swarm__mutate__mutate() {
    let _: fn(&scenarios::schedule::Schedule, scenarios::swarm::mutate::Material<'_>, &mut models::random::Random) -> scenarios::schedule::Schedule = scenarios::swarm::mutate::mutate;
}
fn scenarios__swarm__seeds_of() {
    { const fn pin(a0: u64) -> scenarios::Seeds { let _: fn(u64) -> scenarios::Seeds = scenarios::swarm::seeds_of; scenarios::swarm::seeds_of(a0) } }
}
fn scenarios__swarm__world_of() {
    { const fn pin(a0: u64) -> u64 { let _: fn(u64) -> u64 = scenarios::swarm::world_of; scenarios::swarm::world_of(a0) } }
}
fn scenarios__topology__Clock() {
    use scenarios::topology::Clock as It;
    fields!(It { offset_ns: i64, drift_ppm: i32, uptime: models::time::Span });
    all_fields!("scenarios::topology::Clock", It { offset_ns: _, drift_ppm: _, uptime: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::topology::Clock>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::topology::Clock>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__topology__Disk() {
    use scenarios::topology::Disk as It;
    fields!(It { fsync: models::time::Span, fsync_jitter: models::time::Span, read: models::time::Span, bandwidth: u64, capacity: u64, block: u64 });
    all_fields!("scenarios::topology::Disk", It { fsync: _, fsync_jitter: _, read: _, bandwidth: _, capacity: _, block: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::topology::Disk>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::topology::Disk>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__topology__Host() {
    use scenarios::topology::Host as It;
    fields!(It { name: String, site: scenarios::topology::SiteId, disk: scenarios::topology::Disk, clock: scenarios::topology::Clock, thread_delay: models::time::Span, tcp: Option<scenarios::scenario::Tcp> });
    all_fields!("scenarios::topology::Host", It { name: _, site: _, disk: _, clock: _, thread_delay: _, tcp: _ }, It { ..any() });
    has_type!(<scenarios::topology::Host>::THREAD_DELAY, models::time::Span);
    { fn pin(it: Box<scenarios::topology::Host>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::topology::Host>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__topology__Link() {
    use scenarios::topology::Link as It;
    fields!(It { from: scenarios::topology::SiteId, to: scenarios::topology::SiteId, netem: scenarios::netem::Netem });
    all_fields!("scenarios::topology::Link", It { from: _, to: _, netem: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::topology::Link>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::topology::Link>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__topology__SiteId() {
    use scenarios::topology::SiteId as It;
    fields!(It { 0: u16 });
    all_fields!("scenarios::topology::SiteId", It(_), It { ..any() });
    { fn pin(it: Box<scenarios::topology::SiteId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::topology::SiteId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__topology__Topology() {
    use scenarios::topology::Topology as It;
    fields!(It { sites: Vec<String>, hosts: Vec<scenarios::topology::Host>, lan: scenarios::netem::Netem, loopback: scenarios::netem::Netem, links: Vec<scenarios::topology::Link> });
    all_fields!("scenarios::topology::Topology", It { sites: _, hosts: _, lan: _, loopback: _, links: _ }, It { ..any() });
    has_type!(<scenarios::topology::Topology>::LAN_DELAY, models::time::Span);
    has_type!(<scenarios::topology::Topology>::LOOPBACK_DELAY, models::time::Span);
    let _: for<'this> fn(&'this scenarios::topology::Topology, models::id::HostId, models::id::HostId) -> Option<&'this scenarios::netem::Netem> = <scenarios::topology::Topology>::path;
    { fn pin(a0: &scenarios::topology::Topology, a1: scenarios::topology::SiteId) -> (impl std::iter::Iterator<Item = models::id::HostId>) { <scenarios::topology::Topology>::hosts_of(a0, a1) } }
    { fn pin(a0: &scenarios::topology::Topology) -> (impl std::iter::Iterator<Item = models::id::HostId>) { <scenarios::topology::Topology>::host_ids(a0) } }
    { fn pin(a0: &scenarios::topology::Topology) -> (impl std::iter::Iterator<Item = scenarios::topology::SiteId> + use<>) { <scenarios::topology::Topology>::site_ids(a0) } }
    let _: fn(&scenarios::topology::Topology, &str) -> Option<scenarios::topology::SiteId> = <scenarios::topology::Topology>::site;
    let _: fn(&scenarios::topology::Topology, &str) -> Option<models::id::HostId> = <scenarios::topology::Topology>::host;
    let _: for<'this> fn(&'this scenarios::topology::Topology, scenarios::topology::SiteId) -> &'this str = <scenarios::topology::Topology>::site_name;
    let _: for<'this> fn(&'this scenarios::topology::Topology, models::id::HostId) -> &'this str = <scenarios::topology::Topology>::host_name;
    let _: for<'this> fn(&'this scenarios::topology::Topology, models::id::HostId) -> &'this str = <scenarios::topology::Topology>::site_name_of;
    { fn pin(it: Box<scenarios::topology::Topology>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::topology::Topology>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__units__PERMANENT() {
    has_type!(scenarios::units::PERMANENT, &'static str);
}
fn scenarios__units__Share() {
    use scenarios::units::Share as It;
    has_type!(<scenarios::units::Share>::NONE, scenarios::units::Share);
    has_type!(<scenarios::units::Share>::ALL, scenarios::units::Share);
    { const fn pin(a0: u32) -> scenarios::units::Share { let _: fn(u32) -> scenarios::units::Share = <scenarios::units::Share>::from_ppm; <scenarios::units::Share>::from_ppm(a0) } }
    { const fn pin(a0: scenarios::units::Share) -> u32 { let _: fn(scenarios::units::Share) -> u32 = <scenarios::units::Share>::ppm; <scenarios::units::Share>::ppm(a0) } }
    { fn pin(it: Box<scenarios::units::Share>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::units::Share>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__units__expected_span() {
    let _: fn(&str) -> &'static str = scenarios::units::expected_span;
}
fn scenarios__units__parse_duration() {
    let _: fn(&str) -> Option<models::time::Span> = scenarios::units::parse_duration;
}
fn scenarios__units__parse_share() {
    let _: fn(&str) -> Option<scenarios::units::Share> = scenarios::units::parse_share;
}
fn scenarios__units__parse_size() {
    let _: fn(&str) -> Option<u64> = scenarios::units::parse_size;
}
fn scenarios__units__parse_span() {
    let _: fn(&str) -> Option<models::time::Span> = scenarios::units::parse_span;
}
fn scenarios__units__say_span() {
    let _: fn(models::time::Span) -> String = scenarios::units::say_span;
}
fn scenarios__units__show_duration() {
    let _: fn(models::time::Span) -> String = scenarios::units::show_duration;
}
fn scenarios__units__show_rate() {
    let _: fn(u64) -> String = scenarios::units::show_rate;
}
fn scenarios__units__show_size() {
    let _: fn(u64) -> String = scenarios::units::show_size;
}
fn scenarios__units__show_span() {
    let _: fn(models::time::Span) -> String = scenarios::units::show_span;
}
fn scenarios__wan__CUT_AT() {
    has_type!(scenarios::wan::CUT_AT, models::time::Span);
}
fn scenarios__wan__PERMANENT_PHASE() {
    has_type!(scenarios::wan::PERMANENT_PHASE, models::time::Span);
}
fn scenarios__wan__SLOW_DELAY() {
    has_type!(scenarios::wan::SLOW_DELAY, models::time::Span);
}
fn scenarios__wan__SiteFailure() {
    use scenarios::wan::SiteFailure as It;
    all_variants!("scenarios::wan::SiteFailure", It::Isolate, It::OneWay, It::Slow, It::PowerLoss);
    has_type!(<scenarios::wan::SiteFailure>::WORDS, [(&'static str, scenarios::wan::SiteFailure); 4]);
    let _: fn(scenarios::wan::SiteFailure, &scenarios::topology::Topology, scenarios::topology::SiteId, Option<scenarios::topology::SiteId>) -> Vec<scenarios::fault::Fault> = <scenarios::wan::SiteFailure>::faults;
    let _: fn(scenarios::wan::SiteFailure, &scenarios::topology::Topology, scenarios::topology::SiteId, Vec<scenarios::fault::Place>, models::time::Span) -> Vec<scenarios::fault::Fault> = <scenarios::wan::SiteFailure>::towards;
    { fn pin(it: Box<scenarios::wan::SiteFailure>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__wan__cut() {
    let _: fn(&scenarios::topology::Topology, Option<scenarios::topology::SiteId>) -> Option<scenarios::fault::Fault> = scenarios::wan::cut;
}
fn scenarios__wan__sites_with_hosts() {
    let _: fn(&scenarios::topology::Topology) -> Vec<scenarios::topology::SiteId> = scenarios::wan::sites_with_hosts;
}
fn scenarios__wan_cut__ARTICLE() {
    has_type!(scenarios::wan_cut::ARTICLE, &'static str);
}
fn scenarios__wan_cut__Case() {
    use scenarios::wan_cut::Case as It;
    fields!(It { name: String, text: String });
    let _: fn(&scenarios::Scenario) -> Vec<scenarios::wan_cut::Case> = <scenarios::wan_cut::Case>::all;
    let _: fn(&scenarios::Scenario) -> Vec<models::time::Span> = <scenarios::wan_cut::Case>::durations;
    let _: fn(&scenarios::wan_cut::Case, &scenarios::Scenario, models::time::Span) -> Option<scenarios::Scenario> = <scenarios::wan_cut::Case>::scenario;
    { fn pin(it: Box<scenarios::wan_cut::Case>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__wan_cut__LENGTHS() {
    has_type!(scenarios::wan_cut::LENGTHS, [models::time::Span; 8]);
}
fn scenarios__wan_cut__Variant() {
    use scenarios::wan_cut::Variant as It;
    all_variants!("scenarios::wan_cut::Variant", It::Plain, It::OneWay, It::Flapping, It::ShortSessions, It::ControllerPause, It::BrokersRestarted, It::ZooKeepersRestarted, It::BrokerOnly, It::ZooKeeperOnly, It::ThreeAndOne, It::OwnQuorums, It::HungEventThread, It::NoTickTime, It::LongSyncLimit);
    has_type!(<scenarios::wan_cut::Variant>::ALL, [scenarios::wan_cut::Variant; 14]);
    let _: fn(scenarios::wan_cut::Variant) -> &'static str = <scenarios::wan_cut::Variant>::word;
    let _: fn(scenarios::wan_cut::Variant) -> &'static str = <scenarios::wan_cut::Variant>::text;
    let _: fn(scenarios::wan_cut::Variant, models::time::Span) -> scenarios::Scenario = <scenarios::wan_cut::Variant>::scenario;
    let _: fn(scenarios::wan_cut::Variant, &scenarios::Scenario, models::time::Span) -> Option<scenarios::Scenario> = <scenarios::wan_cut::Variant>::of;
    { fn pin(it: Box<scenarios::wan_cut::Variant>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__workload__Bursts() {
    use scenarios::workload::Bursts as It;
    fields!(It { records_per_second: u32, before: models::time::Span, after: models::time::Span });
    all_fields!("scenarios::workload::Bursts", It { records_per_second: _, before: _, after: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::workload::Bursts>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::workload::Bursts>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__workload__ClientGroup() {
    use scenarios::workload::ClientGroup as It;
    { fn pin<C>(_: &scenarios::workload::ClientGroup::<C>) { fields!(It::<C> { host: models::id::HostId, count: u16, group: Option<models::id::Group>, config: C, topics: Vec<models::id::Topic>, keyless: bool, closes: bool, transactions: Option<models::kafka::transaction::workload::Transactions>, transform: Option<models::kafka::transaction::workload::Transform> }); } }
    { fn pin<C>(_: &scenarios::workload::ClientGroup::<C>) { all_fields!("scenarios::workload::ClientGroup", It::<C> { host: _, count: _, group: _, config: _, topics: _, keyless: _, closes: _, transactions: _, transform: _ }, It::<C> { ..any() }); } }
    let _: fn(&mut scenarios::workload::ClientGroup<models::kafka::config::ProducerConfig>, &scenarios::cluster::Kafka, models::kafka::profile::ClientProfile) = <scenarios::workload::ClientGroup<models::kafka::config::ProducerConfig>>::set_client;
    let _: fn(&mut scenarios::workload::ClientGroup<models::kafka::config::ProducerConfig>, &scenarios::cluster::Kafka, bool) = <scenarios::workload::ClientGroup<models::kafka::config::ProducerConfig>>::set_transactional;
    let _: fn(&mut scenarios::workload::ClientGroup<models::kafka::config::ConsumerConfig>, &scenarios::cluster::Kafka, models::kafka::profile::ClientProfile) = <scenarios::workload::ClientGroup<models::kafka::config::ConsumerConfig>>::set_client;
    let _: fn(&mut scenarios::workload::ClientGroup<models::kafka::config::ConsumerConfig>, Option<models::kafka::transaction::workload::Mistake>) = <scenarios::workload::ClientGroup<models::kafka::config::ConsumerConfig>>::set_mistake;
    { const fn pin<C>(a0: models::id::HostId, a1: u16, a2: C) -> scenarios::workload::ClientGroup<C> { let _: fn(models::id::HostId, u16, C) -> scenarios::workload::ClientGroup<C> = <scenarios::workload::ClientGroup<C>>::new; <scenarios::workload::ClientGroup<C>>::new(a0, a1, a2) } }
    { fn pin<'de, C>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + serde::Deserialize<'de>> where C: serde::Deserialize<'de> { it } }
    { fn pin<C: Clone>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<C: Eq>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<C: PartialEq>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<C: std::fmt::Debug>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<C>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + Send> where C: Send { it } }
    { fn pin<C>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + Sync> where C: Sync { it } }
    { fn pin<C>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + Unpin> where C: Unpin { it } }
    { fn pin<C>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + serde::Serialize> where C: serde::Serialize { it } }
    { fn pin<C>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where C: std::panic::RefUnwindSafe { it } }
    { fn pin<C>(it: Box<scenarios::workload::ClientGroup<C>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where C: std::panic::UnwindSafe { it } }
}
fn scenarios__workload__SessionConfig() {
    use scenarios::workload::SessionConfig as It;
    fields!(It { servers: Vec<models::id::Sid>, shuffle: bool, session_timeout: models::time::Span, pause: models::time::Span });
    all_fields!("scenarios::workload::SessionConfig", It { servers: _, shuffle: _, session_timeout: _, pause: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::workload::SessionConfig>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::workload::SessionConfig>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__workload__TopicSpec() {
    use scenarios::workload::TopicSpec as It;
    fields!(It { name: String, partitions: u16, replication_factor: u16, assignment: Vec<Vec<models::id::BrokerId>>, properties: faultline_types::kafka::dynamic_config::Properties });
    all_fields!("scenarios::workload::TopicSpec", It { name: _, partitions: _, replication_factor: _, assignment: _, properties: _ }, It { ..any() });
    let _: fn(&mut scenarios::workload::TopicSpec, u16) = <scenarios::workload::TopicSpec>::set_partitions;
    let _: fn(&mut scenarios::workload::TopicSpec, u16) = <scenarios::workload::TopicSpec>::set_replication_factor;
    let _: fn(&scenarios::workload::TopicSpec, &scenarios::cluster::Kafka) -> std::result::Result<(), String> = <scenarios::workload::TopicSpec>::check;
    let _: fn(&str) -> std::result::Result<(), String> = <scenarios::workload::TopicSpec>::check_name;
    { fn pin(it: Box<scenarios::workload::TopicSpec>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::workload::TopicSpec>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__workload__Workload() {
    use scenarios::workload::Workload as It;
    fields!(It { topics: u16, named_topics: Vec<scenarios::workload::TopicSpec>, partitions: u16, replication_factor: u16, records_per_second: u32, bursts: Option<scenarios::workload::Bursts>, record_size: u32, end_offsets_every: Option<models::time::Span>, skew: scenarios::units::Share, auto_create_topics: bool, stands_by: bool, admin: models::id::HostId, producers: Vec<scenarios::workload::ClientGroup<models::kafka::config::ProducerConfig>>, consumers: Vec<scenarios::workload::ClientGroup<models::kafka::config::ConsumerConfig>>, sessions: Vec<scenarios::workload::ClientGroup<scenarios::workload::SessionConfig>> });
    all_fields!("scenarios::workload::Workload", It { topics: _, named_topics: _, partitions: _, replication_factor: _, records_per_second: _, bursts: _, record_size: _, end_offsets_every: _, skew: _, auto_create_topics: _, stands_by: _, admin: _, producers: _, consumers: _, sessions: _ }, It { ..any() });
    { fn pin(a0: &scenarios::workload::Workload) -> (impl std::iter::Iterator<Item = models::id::Topic> + use<>) { <scenarios::workload::Workload>::internal_topics(a0) } }
    let _: fn(&mut scenarios::workload::Workload, u16) = <scenarios::workload::Workload>::set_partitions;
    let _: fn(&mut scenarios::workload::Workload, u16) = <scenarios::workload::Workload>::set_replication_factor;
    { fn pin<'this>(a0: &'this scenarios::workload::Workload) -> (impl std::iter::Iterator<Item = &'this models::kafka::transaction::workload::Transform>) { <scenarios::workload::Workload>::transforms(a0) } }
    { fn pin<'this>(a0: &'this mut scenarios::workload::Workload) -> (impl std::iter::Iterator<Item = (&'this mut models::kafka::transaction::workload::Transactions, &'this mut models::kafka::config::ProducerConfig)>) { <scenarios::workload::Workload>::transactional_mut(a0) } }
    let _: fn(&scenarios::workload::Workload) -> std::collections::BTreeSet<models::id::Topic> = <scenarios::workload::Workload>::transactional_topics;
    let _: fn(&scenarios::workload::Workload) -> std::collections::BTreeSet<models::id::Topic> = <scenarios::workload::Workload>::transform_topics;
    let _: fn(&scenarios::workload::Workload, &scenarios::cluster::Kafka) -> std::result::Result<(), String> = <scenarios::workload::Workload>::check_transactions;
    has_type!(<scenarios::workload::Workload>::MAX_PARTITIONS_PER_TOPIC, u16);
    let _: fn(&mut scenarios::workload::Workload, Vec<scenarios::workload::TopicSpec>) = <scenarios::workload::Workload>::set_topics;
    { fn pin(a0: &scenarios::workload::Workload) -> (impl std::iter::Iterator<Item = models::id::Topic> + use<>) { <scenarios::workload::Workload>::all_topics(a0) } }
    let _: for<'this> fn(&'this scenarios::workload::Workload, models::id::Topic) -> Option<&'this scenarios::workload::TopicSpec> = <scenarios::workload::Workload>::spec;
    let _: fn(&scenarios::workload::Workload, models::id::Topic) -> String = <scenarios::workload::Workload>::topic_name;
    let _: fn(&scenarios::workload::Workload, models::id::TopicPartition) -> String = <scenarios::workload::Workload>::partition_name;
    let _: fn(&scenarios::workload::Workload, &str) -> Option<models::id::Topic> = <scenarios::workload::Workload>::topic_named;
    let _: fn(&scenarios::workload::Workload, &str) -> Option<models::id::TopicPartition> = <scenarios::workload::Workload>::partition_named;
    let _: fn(&scenarios::workload::Workload, models::id::Topic) -> u16 = <scenarios::workload::Workload>::partitions_of;
    let _: fn(&scenarios::workload::Workload, models::id::Topic) -> u16 = <scenarios::workload::Workload>::replication_factor_of;
    let _: fn(&scenarios::workload::Workload) -> u32 = <scenarios::workload::Workload>::partition_count;
    let _: fn(&scenarios::workload::Workload, models::id::Topic, models::id::TopicId) -> faultline_types::kafka::admin::TopicDefinition = <scenarios::workload::Workload>::definition;
    let _: fn(&scenarios::workload::Workload) -> std::result::Result<(), String> = <scenarios::workload::Workload>::check_size;
    let _: fn(&scenarios::workload::Workload, u32) -> models::time::Span = <scenarios::workload::Workload>::interval;
    { fn pin(a0: &scenarios::workload::Workload) -> (impl std::iter::Iterator<Item = models::id::TopicPartition> + use<>) { <scenarios::workload::Workload>::all_partitions(a0) } }
    { fn pin<C>(a0: &scenarios::workload::Workload, a1: &scenarios::workload::ClientGroup<C>) -> Vec<models::id::Topic> { let _: fn(&scenarios::workload::Workload, &scenarios::workload::ClientGroup<C>) -> Vec<models::id::Topic> = <scenarios::workload::Workload>::topics_of::<C>; <scenarios::workload::Workload>::topics_of::<C>(a0, a1) } }
    { fn pin(a0: &scenarios::workload::Workload, a1: &[models::id::Topic]) -> (impl std::iter::Iterator<Item = models::id::TopicPartition>) { <scenarios::workload::Workload>::partitions_in(a0, a1) } }
    let _: fn(&scenarios::workload::Workload) -> std::collections::BTreeSet<models::id::Topic> = <scenarios::workload::Workload>::keyed_topics;
    let _: fn(&scenarios::workload::Workload) -> std::collections::BTreeSet<models::id::Group> = <scenarios::workload::Workload>::groups;
    { fn pin<'this>(a0: &'this scenarios::workload::Workload) -> (impl std::iter::Iterator<Item = (&'this models::kafka::transaction::workload::Transactions, &'this models::kafka::config::ProducerConfig)>) { <scenarios::workload::Workload>::transactional(a0) } }
    let _: fn(&scenarios::workload::Workload) -> bool = <scenarios::workload::Workload>::has_transactions;
    let _: fn(&scenarios::workload::Workload) -> u32 = <scenarios::workload::Workload>::producer_count;
    { fn pin(it: Box<scenarios::workload::Workload>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<scenarios::workload::Workload>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn scenarios__yaml__Fields() {
    use scenarios::yaml::Fields as It;
    { fn pin<'a>(a0: &mut scenarios::yaml::Fields<'a>, a1: &'static str) -> Option<scenarios::yaml::Item<'a>> { let _: fn(&mut scenarios::yaml::Fields<'a>, &'static str) -> Option<scenarios::yaml::Item<'a>> = <scenarios::yaml::Fields<'a>>::optional; <scenarios::yaml::Fields<'a>>::optional(a0, a1) } }
    { fn pin<'a>(a0: &mut scenarios::yaml::Fields<'a>, a1: &'static str) -> Option<scenarios::yaml::Item<'a>> { let _: fn(&mut scenarios::yaml::Fields<'a>, &'static str) -> Option<scenarios::yaml::Item<'a>> = <scenarios::yaml::Fields<'a>>::required; <scenarios::yaml::Fields<'a>>::required(a0, a1) } }
    { fn pin<'a>(a0: &scenarios::yaml::Fields<'a>, a1: &str) { let _: fn(&scenarios::yaml::Fields<'a>, &str) = <scenarios::yaml::Fields<'a>>::missing; <scenarios::yaml::Fields<'a>>::missing(a0, a1) } }
    { fn pin<'a>(a0: &mut scenarios::yaml::Fields<'a>, a1: &'static str, a2: models::time::Span) -> models::time::Span { let _: fn(&mut scenarios::yaml::Fields<'a>, &'static str, models::time::Span) -> models::time::Span = <scenarios::yaml::Fields<'a>>::span; <scenarios::yaml::Fields<'a>>::span(a0, a1, a2) } }
    { fn pin<'a>(a0: &mut scenarios::yaml::Fields<'a>, a1: &'static str) -> scenarios::units::Share { let _: fn(&mut scenarios::yaml::Fields<'a>, &'static str) -> scenarios::units::Share = <scenarios::yaml::Fields<'a>>::share; <scenarios::yaml::Fields<'a>>::share(a0, a1) } }
    { fn pin<'a>(a0: &mut scenarios::yaml::Fields<'a>, a1: &'static str) -> models::time::Span { let _: fn(&mut scenarios::yaml::Fields<'a>, &'static str) -> models::time::Span = <scenarios::yaml::Fields<'a>>::required_span; <scenarios::yaml::Fields<'a>>::required_span(a0, a1) } }
    { fn pin<'a, 'this>(a0: &'this scenarios::yaml::Fields<'a>) -> &'this scenarios::yaml::Item<'a> { let _: fn(&'this scenarios::yaml::Fields<'a>) -> &'this scenarios::yaml::Item<'a> = <scenarios::yaml::Fields<'a>>::item; <scenarios::yaml::Fields<'a>>::item(a0) } }
    { fn pin<'a>(a0: scenarios::yaml::Fields<'a>) { let _: fn(scenarios::yaml::Fields<'a>) = <scenarios::yaml::Fields<'a>>::finish; <scenarios::yaml::Fields<'a>>::finish(a0) } }
    { fn pin<'a>(it: Box<scenarios::yaml::Fields<'a>>) -> Box<impl ?Sized + Unpin> { it } }
}
fn scenarios__yaml__Item() {
    use scenarios::yaml::Item as It;
    { fn pin<'a>(_: &scenarios::yaml::Item::<'a>) { fields!(It::<'a> { node: &'a scenarios::yaml::Node, path: String }); } }
    { fn pin<'a>(a0: &scenarios::yaml::Item<'a>, a1: (impl std::convert::Into<String>)) { <scenarios::yaml::Item<'a>>::error(a0, a1) } }
    { fn pin<'a>(a0: &scenarios::yaml::Item<'a>, a1: &str) -> Option<&'a str> { let _: fn(&scenarios::yaml::Item<'a>, &str) -> Option<&'a str> = <scenarios::yaml::Item<'a>>::text; <scenarios::yaml::Item<'a>>::text(a0, a1) } }
    { fn pin<'a, T>(a0: &scenarios::yaml::Item<'a>, a1: &str, a2: (impl std::ops::FnOnce(&str) -> Option<T>)) -> Option<T> { <scenarios::yaml::Item<'a>>::parsed::<T>(a0, a1, a2) } }
    { fn pin<'a>(a0: &scenarios::yaml::Item<'a>) -> Option<models::time::Span> { let _: fn(&scenarios::yaml::Item<'a>) -> Option<models::time::Span> = <scenarios::yaml::Item<'a>>::span; <scenarios::yaml::Item<'a>>::span(a0) } }
    { fn pin<'a>(a0: &scenarios::yaml::Item<'a>) -> Option<models::time::Span> { let _: fn(&scenarios::yaml::Item<'a>) -> Option<models::time::Span> = <scenarios::yaml::Item<'a>>::positive_span; <scenarios::yaml::Item<'a>>::positive_span(a0) } }
    { fn pin<'a>(a0: &scenarios::yaml::Item<'a>) -> Option<models::time::Span> { let _: fn(&scenarios::yaml::Item<'a>) -> Option<models::time::Span> = <scenarios::yaml::Item<'a>>::interval; <scenarios::yaml::Item<'a>>::interval(a0) } }
    { fn pin<'a>(a0: &scenarios::yaml::Item<'a>) -> Option<scenarios::units::Share> { let _: fn(&scenarios::yaml::Item<'a>) -> Option<scenarios::units::Share> = <scenarios::yaml::Item<'a>>::share; <scenarios::yaml::Item<'a>>::share(a0) } }
    { fn pin<'a, T>(a0: &scenarios::yaml::Item<'a>, a1: std::ops::RangeInclusive<T>) -> Option<T> where T: std::str::FromStr + std::cmp::PartialOrd + std::fmt::Display { let _: fn(&scenarios::yaml::Item<'a>, std::ops::RangeInclusive<T>) -> Option<T> = <scenarios::yaml::Item<'a>>::integer::<T>; <scenarios::yaml::Item<'a>>::integer::<T>(a0, a1) } }
    { fn pin<'a, T: std::cmp::PartialOrd>(a0: &scenarios::yaml::Item<'a>, a1: &str, a2: (impl std::ops::Fn(&str) -> Option<T>)) -> Option<(T, T)> { <scenarios::yaml::Item<'a>>::range::<T>(a0, a1, a2) } }
    { fn pin<'a, T: Copy>(a0: &scenarios::yaml::Item<'a>, a1: &[(&str, T)]) -> Option<T> { let _: fn(&scenarios::yaml::Item<'a>, &[(&str, T)]) -> Option<T> = <scenarios::yaml::Item<'a>>::choice::<T>; <scenarios::yaml::Item<'a>>::choice::<T>(a0, a1) } }
    { fn pin<'a>(a0: &scenarios::yaml::Item<'a>) -> Vec<scenarios::yaml::Item<'a>> { let _: fn(&scenarios::yaml::Item<'a>) -> Vec<scenarios::yaml::Item<'a>> = <scenarios::yaml::Item<'a>>::list; <scenarios::yaml::Item<'a>>::list(a0) } }
    { fn pin<'a>(a0: &scenarios::yaml::Item<'a>, a1: &str) -> Vec<(&'a scenarios::yaml::Key, scenarios::yaml::Item<'a>)> { let _: fn(&scenarios::yaml::Item<'a>, &str) -> Vec<(&'a scenarios::yaml::Key, scenarios::yaml::Item<'a>)> = <scenarios::yaml::Item<'a>>::entries; <scenarios::yaml::Item<'a>>::entries(a0, a1) } }
    { fn pin<'a>(a0: &scenarios::yaml::Item<'a>) -> scenarios::yaml::Fields<'a> { let _: fn(&scenarios::yaml::Item<'a>) -> scenarios::yaml::Fields<'a> = <scenarios::yaml::Item<'a>>::fields; <scenarios::yaml::Item<'a>>::fields(a0) } }
    { fn pin<'a>(it: Box<scenarios::yaml::Item<'a>>) -> Box<impl ?Sized + Clone + Unpin> { it } }
}
fn scenarios__yaml__Key() {
    use scenarios::yaml::Key as It;
    fields!(It { at: scenarios::yaml::Position, name: String });
    all_fields!("scenarios::yaml::Key", It { at: _, name: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::yaml::Key>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__yaml__Node() {
    use scenarios::yaml::Node as It;
    fields!(It { at: scenarios::yaml::Position, value: scenarios::yaml::Value });
    all_fields!("scenarios::yaml::Node", It { at: _, value: _ }, It { ..any() });
    let _: fn(&scenarios::yaml::Node) -> &'static str = <scenarios::yaml::Node>::kind;
    let _: for<'this> fn(&'this scenarios::yaml::Node) -> &'this [(scenarios::yaml::Key, scenarios::yaml::Node)] = <scenarios::yaml::Node>::entries;
    let _: for<'this> fn(&'this scenarios::yaml::Node) -> &'this [scenarios::yaml::Node] = <scenarios::yaml::Node>::items;
    let _: for<'this> fn(&'this scenarios::yaml::Node, &str) -> Option<&'this scenarios::yaml::Node> = <scenarios::yaml::Node>::get;
    let _: for<'this> fn(&'this scenarios::yaml::Node) -> Option<&'this str> = <scenarios::yaml::Node>::scalar;
    let _: for<'this> fn(&'this scenarios::yaml::Node, &str) -> Option<&'this str> = <scenarios::yaml::Node>::text;
    { fn pin<'a>(a0: &'a scenarios::yaml::Node, a1: &mut Vec<&'a str>) { let _: fn(&'a scenarios::yaml::Node, &mut Vec<&'a str>) = <scenarios::yaml::Node>::scalars; <scenarios::yaml::Node>::scalars(a0, a1) } }
    { fn pin(it: Box<scenarios::yaml::Node>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__yaml__Position() {
    use scenarios::yaml::Position as It;
    fields!(It { line: usize, column: usize });
    all_fields!("scenarios::yaml::Position", It { line: _, column: _ }, It { ..any() });
    { fn pin(it: Box<scenarios::yaml::Position>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::convert::From<saphyr_parser::Span> + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__yaml__UNSIMULATED_PROPERTIES() {
    has_type!(scenarios::yaml::UNSIMULATED_PROPERTIES, &'static [&'static str]);
}
fn scenarios__yaml__Value() {
    use scenarios::yaml::Value as It;
    fields!(It::Scalar { 0: String });
    fields!(It::List { 0: Vec<scenarios::yaml::Node> });
    fields!(It::Map { 0: Vec<(scenarios::yaml::Key, scenarios::yaml::Node)> });
    all_variants!("scenarios::yaml::Value", It::Scalar(_), It::List(_), It::Map(_));
    { fn pin(it: Box<scenarios::yaml::Value>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn scenarios__yaml__base__merged() {
    let _: fn(scenarios::yaml::Node, scenarios::yaml::Node, &str) -> scenarios::yaml::Node = scenarios::yaml::base::merged;
}
fn scenarios__yaml__name__of_file() {
    let _: fn(&str) -> Option<String> = scenarios::yaml::name::of_file;
}
fn scenarios__yaml__node__documents() {
    let _: fn(&str) -> std::result::Result<Vec<scenarios::yaml::Node>, (scenarios::yaml::Position, String)> = scenarios::yaml::node::documents;
}
fn scenarios__yaml__read() {
    { fn pin<T>(a0: &str, a1: &str, a2: &str, a3: (impl std::ops::FnOnce(&scenarios::yaml::Item<'_>) -> T)) -> std::result::Result<T, Vec<scenarios::ScenarioError>> { scenarios::yaml::read::<T>(a0, a1, a2, a3) } }
}
fn scenarios__yaml__scalar() {
    let _: fn(&str) -> String = scenarios::yaml::scalar;
}
fn scenarios__yaml__unknown() {
    let _: fn(&str, &str, &[&str]) -> String = scenarios::yaml::unknown;
}
