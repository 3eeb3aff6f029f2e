//! The first stages of `sim shrink --real-hosts`: find the failure again with the faults that real hosts can apply, and
//! then on the user's own cluster.

use faultline_campaigns::same_cause::ExaminedRun;
use faultline_record::shrink::{Budget, Case, Shrunk};
use faultline_report::recording::shrinking::beyond_real_hosts;
use faultline_scenario::Scenario;
use faultline_validation::bridge::own_cluster::{OwnCluster, Sought};

use super::input::ShrinkInput;
use super::{Kept, plan, search};
use crate::Failure;
use crate::options::gate;

/// Replaces the faults that real hosts cannot apply. If that ends the failure, it is shrunk first: many substitutes are
/// needed only because of an overlap with a fault that does not matter.
///
/// # Errors
/// The scenario cannot run on real hosts.
pub(super) fn fit_faults(given: &mut ShrinkInput, kept: Kept, limits: &Budget<'_>) -> Result<(), Failure> {
    let recorded = given.case.clone();
    given.fit_real_hosts()?;
    if given.case == recorded || given.violation(&ExaminedRun::new(plan(&given.case), given.gates).outcome).is_ok() {
        return Ok(());
    }

    let run = ExaminedRun::new(plan(&recorded), given.gates);
    let Ok(violation) = given.violation(&run.outcome) else { return Ok(()) };
    // The search preserves the cause, so no smaller case could do without the lost data.
    if run.cause().is_some_and(|cause| beyond_real_hosts(cause.id.word()).is_some()) {
        return Ok(());
    }
    let gate = gate::missed(&run.outcome).map_err(Failure::Input)?;
    if let Some(shrunk) = search((&recorded, &run), violation, gate, kept, limits, &()) {
        given.case = shrunk.case;
        given.fit_real_hosts()?;
    }
    Ok(())
}

/// The result of moving a failure to the user's cluster.
pub(super) enum Move {
    /// The run has that cluster already.
    NotNeeded,
    /// The failure occurs there too. `changes` describes how the cluster differs from the recorded one.
    Recurs { case: Box<Case>, changes: Vec<String> },
    /// It does not, for this reason.
    Vanishes(String),
}

/// Moves a failing case to the servers of `origin`. `strengthen` looks for a likelier form of it.
///
/// # Errors
/// Its faults do not fit those servers.
pub(super) fn move_to_own_cluster(
    case: &Case,
    origin: &Scenario,
    sought: &Sought<'_>,
    strengthen: &dyn Fn() -> Option<Shrunk>,
) -> Result<Move, Failure> {
    let Some(mut own) = OwnCluster::of(case, origin)? else { return Ok(Move::NotNeeded) };
    let mut seeds = own.failing_seeds(sought);

    // A race does not survive the move, but its form with longer faults that follow a role often does.
    if seeds.is_none()
        && let Some(stronger) = strengthen()
        && let Some(moved) = OwnCluster::of(&stronger.case, origin)?
    {
        seeds = moved.failing_seeds(sought);
        own = moved;
    }

    Ok(match seeds {
        Some(seeds) => Move::Recurs { changes: own.changes(), case: Box::new(Case { scenario: own.scenario, seeds }) },
        None => Move::Vanishes(own.why_not(sought)),
    })
}
