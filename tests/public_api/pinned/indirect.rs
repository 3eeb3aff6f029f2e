// @generated from 83fc46e by tests/public_api/generator/pin.py. Do not edit.

use crate::any;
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
fn faultline_run__guests__Launcher() {
    { fn pin<T: faultline_run::guests::Launcher>(it: T) -> impl std::fmt::Debug + Send + Sync { it } }
    { fn pin(_: &dyn faultline_run::guests::Launcher) {} }
    { struct It<Own>(Own);
      impl<Own> faultline_run::guests::Launcher for It<Own> where Self: std::fmt::Debug + Send + Sync { fn programs(self: &Self) -> Vec<String> { any() } fn is_client(self: &Self, program: &str) -> bool { any() } fn launch(self: &Self, scenario: &std::sync::Arc<scenarios::Scenario>, seeds: scenarios::Seeds) -> std::sync::Arc<(dyn faultline_cluster::guest::Backend)> { any() } } }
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
fn faultline_types__packed__Row() {
    { fn pin<T: faultline_types::packed::Row>(it: T) -> impl Copy { it } }
    { fn pin<T: faultline_types::packed::Row>(it: T::Columns) -> impl std::default::Default + std::convert::AsRef<[u64]> + std::convert::AsMut<[u64]> { it } }
    { struct It<Own, Columns>(Own, Columns);
      impl<Own, Columns> faultline_types::packed::Row for It<Own, Columns> where Self: Copy, Columns: std::default::Default + std::convert::AsRef<[u64]> + std::convert::AsMut<[u64]> { type Columns = Columns; fn to_columns(self: Self) -> Self::Columns { any() } fn from_columns(columns: Self::Columns) -> Self { any() } } }
    { fn pin(it: Box<Option<models::kafka::protocol::ProducerMark>>) -> Box<impl ?Sized + faultline_types::packed::Row<Columns = [u64; 3]>> { it } }
    { fn pin(it: Box<models::id::ValueId>) -> Box<impl ?Sized + faultline_types::packed::Row<Columns = [u64; 2]>> { it } }
    { fn pin(it: Box<models::kafka::config::Acks>) -> Box<impl ?Sized + faultline_types::packed::Row<Columns = [u64; 1]>> { it } }
    { fn pin(it: Box<u64>) -> Box<impl ?Sized + faultline_types::packed::Row<Columns = [u64; 1]>> { it } }
}
