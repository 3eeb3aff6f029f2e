//! `processIsrChangeNotification`: before protocol 2.7, leaders write the ISR themselves and list the partitions in a
//! notification znode. The controller rereads those partitions and sends UpdateMetadata to all brokers.

use faultline_types::id::TopicPartition;

use super::KafkaController;
use super::failover::{child_names, read_state};
use super::lifecycle::unexpected;
use super::thread::{Call, Continuation, Failure, Frame, Guard, Io, Results};
use crate::kafka::znode::{self, IsrChangeZnode};
use crate::zk::protocol::{ANY_VERSION, Op, OpResult, Path, ZkError};

impl KafkaController {
    /// Lists the notifications and re-arms the watch.
    pub(super) fn read_isr_changes(&mut self, io: &mut Io<'_, '_>) {
        let list = Op::GetChildren { path: znode::ISR_CHANGE_NOTIFICATION.into(), watch: true };
        self.ask(io, vec![list], Continuation::IsrChangeNames);
    }

    pub(super) fn on_isr_change_names(&mut self, io: &mut Io<'_, '_>, results: &Results) -> Result<(), Failure> {
        let names = child_names(results)?;
        self.thread.push([Frame::Guard(Guard::IsrChanges), Frame::Call(Call::DeleteIsrChanges(names.clone()))]);
        let reads = names.iter().map(|name| Op::GetData { path: child(name), watch: false }).collect();
        self.ask(io, reads, Continuation::IsrChanges);
        Ok(())
    }

    pub(super) fn on_isr_changes(&mut self, io: &mut Io<'_, '_>, results: &Results) -> Result<(), Failure> {
        let mut partitions: Vec<TopicPartition> = Vec::new();
        for result in results {
            match result {
                Ok(OpResult::Data { data, .. }) => {
                    // An unparsable notification lists no partitions (`IsrChangeNotificationZNode.decode`).
                    let changes: Option<IsrChangeZnode> = znode::decode(data);
                    partitions.extend(changes.iter().flat_map(IsrChangeZnode::partitions));
                }
                Err(ZkError::NoNode) => {}
                other => return Err(unexpected(Some(other))),
            }
        }
        partitions.sort_unstable();
        partitions.dedup();
        if !partitions.is_empty() {
            let reads = partitions.iter().map(|partition| read_state(*partition)).collect();
            self.ask(io, reads, Continuation::IsrChangeStates(partitions));
        }
        Ok(())
    }

    pub(super) fn on_isr_change_states(
        &mut self,
        io: &mut Io<'_, '_>,
        partitions: Vec<TopicPartition>,
        results: &Results,
    ) -> Result<(), Failure> {
        self.load_states(&partitions, results)?;
        self.advance_reassignments(false, |partition| partitions.contains(&partition));
        let all_brokers = self.context.live_brokers.keys().copied().collect();
        self.send_update_metadata(io, all_brokers, partitions);
        Ok(())
    }

    /// Deletes the listed notifications, whether or not processing succeeded.
    pub(super) fn delete_isr_changes(&mut self, io: &mut Io<'_, '_>, names: &[Path]) {
        let deletes = names.iter().map(|name| Op::Delete { path: child(name), version: ANY_VERSION }).collect();
        self.submit_fenced(io, deletes, Continuation::Ignore);
    }
}

fn child(name: &str) -> Path {
    format!("{}/{name}", znode::ISR_CHANGE_NOTIFICATION).into()
}
