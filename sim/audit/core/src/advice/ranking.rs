//! The order of the fixes of one run.

use super::Fix;
use super::figure::{Figure, Shift};

/// Sorts fixes, the best first, and drops those that a dependable one supersedes. `missed` has the figures that need a
/// fix, starting with that of the headline. `is_red` says whether the command fails.
pub(super) fn sort(fixes: &mut Vec<Fix>, missed: &[Figure], is_red: bool) {
    if fixes.iter().any(|fix| fix.is_sound() && fix.always_passes()) {
        fixes.retain(|fix| !fix.is_marginal);
    }

    let standing = |fix: &Fix| {
        let figure = missed.iter().position(|figure| *figure == fix.gains[0].figure).unwrap_or(0);
        // Each warning has fixes of its own, while one that makes the command pass is for all figures.
        let warning = if is_red { 0 } else { figure };
        let short_of = if fix.unmet.is_empty() { None } else { Some(figure) };
        // A fix that stops writes is last even if it alone passes: it would turn every restart into an outage.
        (warning, fix.side_effects.stops_writes, fix.is_harmful(), short_of, fix.is_marginal, fix.shortfall)
    };
    let key = |fix: &Fix| {
        let is_beaten = fixes.iter().any(|other| standing(other) <= standing(fix) && dominates(other, fix));
        let needs_machines = !fix.instructions.needs.is_empty();
        (standing(fix), is_beaten, fix.side_effects.is_worse(), needs_machines, fix.drawbacks(), fix.gains[0].after)
    };

    let keys = Vec::from_iter(fixes.iter().map(key));
    let mut ranked = Vec::from_iter(keys.into_iter().zip(fixes.drain(..)));
    ranked.sort_by_key(|(key, _)| *key);
    fixes.extend(ranked.into_iter().map(|(_, fix)| fix));
}

/// Returns whether `fix` is clearly better than `other` on some figure, and worse on no measure.
fn dominates(fix: &Fix, other: &Fix) -> bool {
    let is_worse = fix.side_effects.is_worse() && !other.side_effects.is_worse()
        || fix.instructions.needs.len() > other.instructions.needs.len();
    let mut pairs = fix.figures.iter().zip(&other.figures);
    !is_worse
        && !pairs.clone().any(|(own, other)| between(other, own).is_cost())
        && pairs.any(|(own, other)| between(own, other).is_cost())
}

/// Returns the step from a figure after one fix to the same figure after another.
fn between(from: &Shift, to: &Shift) -> Shift {
    Shift { before: from.after, is_open: [from.is_open[1], to.is_open[1]], ..*to }
}
