//! Turns what the clients and the probes saw into observations, as for a run on real hosts.

use faultline_analysis::checks::partial::WHOLE_KAFKA;
use faultline_bridge::observe::history::{Clock, Entry, Saw};
use faultline_bridge::observe::translate::{Translated, Translator, protocol_translator};
use faultline_jvm::Output;
use faultline_scenario::deployment::Process;
use faultline_types::observation::{Observation, ZkRole};
use faultline_types::time::Instant;

use super::layout::Layout;
use super::tap::Tap;

/// The entries of a run so far.
#[derive(Clone, Debug)]
pub(super) struct History(Translator);

impl History {
    pub(super) fn new(layout: &Layout) -> Self {
        let clock = Clock { began_us: 0, apart_us: 0 };
        Self(protocol_translator(&layout.scenario, &layout.deployment, clock, WHOLE_KAFKA))
    }

    /// Adds an entry, and reports the observations that follow from it. `tap` knows what the translator must guess.
    pub(super) fn record(&mut self, process: &Process, saw: Saw, now: Instant, tap: &mut Tap, out: &mut Output) {
        let mut translated = Translated::default();
        self.0.translate(&Entry { at_us: now.as_ns() / 1_000, of: process.name.clone(), saw }, &mut translated);
        for seen in translated.seen {
            match seen.what {
                // The engine observes these itself. Faults, steps and phases are not in the history at all.
                Observation::Up | Observation::Down { .. } | Observation::Pause | Observation::Resume => {}
                // The translator lets a member report its group's state, and the timeline would take it for the
                // coordinator.
                Observation::GroupState { .. } => {}
                Observation::CommitAccepted { member, offsets, .. } => {
                    tap.on_committed(process, member, &offsets);
                    tap.flush(out);
                }
                Observation::ZkRole { role: role @ ZkRole::Leading, epoch, last_zxid } => {
                    let last_zxid = tap.last_before(process.cluster, seen.process, epoch).unwrap_or(last_zxid);
                    out.observe(seen.process, Observation::ZkRole { role, epoch, last_zxid });
                }
                what => out.observe(seen.process, what),
            }
        }
    }
}
