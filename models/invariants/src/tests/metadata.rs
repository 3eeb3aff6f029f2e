//! Test histories for the controller and metadata invariants.

use faultline_types::id::BrokerId;
use faultline_types::kafka::znode;
use faultline_types::observation::{Observation, ServedState};

use crate::tests::history::{History, P};
use crate::tests::{Case, Invariant};

fn ask(h: &mut History, leader_epoch: i32, isr: &[i32]) {
    h.broker(1, Observation::IsrChange { partition: P, leader_epoch, isr: znode::brokers(isr) });
}

fn answer(h: &mut History, isr: &[i32], stored: Option<i32>) {
    h.broker(1, Observation::IsrChangeEnd { partition: P, leader_epoch: 0, isr: znode::brokers(isr), stored });
}

fn load(h: &mut History, epoch: i32, partition_epoch: i32) {
    let leader = Some(BrokerId(1));
    let isr = znode::brokers(&[1, 2, 3]);
    let state = ServedState { partition: P, leader, leader_epoch: 0, isr, partition_epoch };
    h.broker(2, Observation::ControllerLoaded { epoch, states: [state].into() });
}

pub(super) const CASES: &[Case] = &[
    (
        // After a restart, and before it learns its new epoch, a broker applies a request for its previous incarnation.
        Invariant::BrokerEpoch,
        |h| {
            h.down(2, false);
            h.broker(2, Observation::Up);
            h.request((1, 1), (0, -1), true);
        },
        |h| {
            h.down(2, false);
            h.broker(2, Observation::Up);
            h.request((1, 1), (1, -1), true);
            h.request((1, 1), (0, -1), false);
            h.register(2);
            h.request((1, 1), (0, 0), true);
        },
    ),
    (
        Invariant::EpochMonotonic,
        |h| {
            h.elect_controller(2, 3);
            h.elect_controller(3, 2);
        },
        |h| {
            h.elect_controller(2, 3);
            h.elect_controller(3, 4);
        },
    ),
    (
        Invariant::EpochMonotonic,
        |h| {
            h.state(Some(2), 2, &[1, 2, 3]);
            h.state(Some(2), 1, &[1, 2, 3]);
        },
        |h| {
            h.state(Some(2), 2, &[1, 2, 3]);
            h.state(Some(2), 2, &[1, 2]);
            h.state(Some(1), 5, &[1, 2]);
        },
    ),
    (
        Invariant::IsrChangeCas,
        |h| h.state(Some(2), 0, &[1, 2]),
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.state(Some(2), 1, &[1, 2]);
        },
    ),
    (
        Invariant::OneInflightIsrChange,
        |h| {
            ask(h, 0, &[1, 2]);
            ask(h, 0, &[1, 3]);
        },
        |h| {
            ask(h, 0, &[1, 2]);
            answer(h, &[1, 2, 3], None);
            ask(h, 0, &[1, 2]);
            // A new epoch ends the pending change.
            h.begin(1, 1);
            ask(h, 1, &[1, 3]);
        },
    ),
    (
        Invariant::SuccessMeansStored,
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            answer(h, &[1, 3], Some(1));
        },
        // Legal: the ISR was stored in another order, and has been replaced since.
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.state(Some(1), 0, &[1]);
            answer(h, &[2, 1], Some(1));
        },
    ),
    (
        Invariant::ReloadOnElection,
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.elect_controller(2, 2);
            load(h, 2, 0);
        },
        // The controller may or may not load states stored after its election.
        |h| {
            h.elect_controller(2, 2);
            h.state(Some(1), 0, &[1, 2]);
            load(h, 2, 0);
            load(h, 2, 1);
        },
    ),
    (
        Invariant::NoElectOutside,
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.state(Some(3), 1, &[3]);
        },
        |h| {
            h.state(Some(1), 0, &[1, 2]);
            h.state(None, 1, &[2]);
            h.state(Some(2), 2, &[2]);
        },
    ),
    (
        Invariant::AtomicBatch,
        |h| {
            h.state(None, 1, &[2]);
            h.state(Some(2), 2, &[2, 3]);
        },
        |h| {
            h.state(None, 1, &[2]);
            h.state(Some(2), 2, &[2]);
            h.state(Some(2), 2, &[2, 3]);
        },
    ),
];
