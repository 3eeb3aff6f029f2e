//! A controller's periodic tasks and responses as JSON.

use faultline_cluster::kafka::kraft::KraftTimer;
use faultline_cluster::kafka::protocol::{ErrorCode, LeaderAndIsr, Response};
use faultline_hosted::wire::requests::name;
use faultline_types::kafka::admin::AdminResponse;
use serde_json::{Value, json};

/// Returns the periodic task of `QuorumController` that a timer stands for.
pub(crate) fn task(timer: KraftTimer) -> Option<Value> {
    let name = match timer {
        KraftTimer::NoOp => "writeNoOpRecord",
        KraftTimer::Fencing => "maybeFenceStaleBroker",
        KraftTimer::Balance => "electPreferred",
        KraftTimer::UncleanElection => "electUnclean",
        _ => return None,
    };
    Some(json!({"kind": name}))
}

/// Returns a response of the controller. An error for the whole request is its name alone.
pub(crate) fn response(response: &Response) -> Option<Value> {
    Some(match response {
        Response::BrokerRegistration(Err(error))
        | Response::BrokerHeartbeat(Err(error))
        | Response::AllocateProducerIds(Err(error)) => error.name().into(),
        Response::BrokerRegistration(Ok(epoch)) => json!({"epoch": epoch}),
        Response::BrokerHeartbeat(Ok(answer)) => {
            json!({"caught_up": answer.is_caught_up, "fenced": answer.is_fenced, "shut_down": answer.should_shut_down})
        }
        Response::AllocateProducerIds(Ok((start, length))) => json!({"start": start, "length": length}),
        Response::AlterPartition(response) if response.error != ErrorCode::None => response.error.name().into(),
        Response::AlterPartition(response) => response.partitions.iter().map(|(_, result)| altered(result)).collect(),
        // `ControllerApis` repeats this error for each topic.
        Response::CreateTopics(topics) if matches!(topics[..], [(_, ErrorCode::NotController), ..]) => {
            ErrorCode::NotController.name().into()
        }
        Response::CreateTopics(topics) => errors(topics),
        Response::Admin(response) => match &**response {
            AdminResponse::Done => ErrorCode::None.name().into(),
            AdminResponse::Failed(error) => error.name().into(),
            AdminResponse::Topics(topics) => errors(topics),
            AdminResponse::Partitions(partitions) => errors(partitions),
            AdminResponse::Reassignments(moves) => moves.iter().map(|(id, lists)| (name(*id), json!(lists))).collect(),
            _ => return None,
        },
        _ => return None,
    })
}

fn altered(result: &Result<LeaderAndIsr, ErrorCode>) -> Value {
    match result {
        Ok(state) => json!({
            "leader": state.leader,
            "leader_epoch": state.leader_epoch,
            "isr": state.isr,
            "partition_epoch": state.partition_epoch,
            "recovering": state.recovering,
        }),
        Err(error) => error.name().into(),
    }
}

fn errors<K>(results: &[(K, ErrorCode)]) -> Value {
    results.iter().map(|(_, error)| error.name()).collect()
}
