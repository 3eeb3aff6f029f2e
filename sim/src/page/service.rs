//! Service that clients get, drawn over the state of their processes.

use super::data::Stretch;

/// Replaces the parts of `states` in which the process was running normally, or waiting, with the `service` stretches
/// that cover them. Both lists must be in order of time and free of overlaps.
pub(super) fn overlay(states: &[Stretch], service: &[Stretch]) -> Vec<Stretch> {
    let mut merged = Vec::new();
    for state in states {
        let mut from = state.from;
        if matches!(state.state, "up" | "waiting") {
            let overlapping = &service[service.partition_point(|one| one.to <= state.from)..];
            for one in overlapping.iter().take_while(|one| one.from < state.to).filter(|one| one.from < one.to) {
                if one.from > from {
                    merged.push(Stretch { from, to: one.from, ..state.clone() });
                }
                let more = match state.state {
                    "waiting" => format!("{} ({})", one.more, state.more),
                    _ => one.more.clone(),
                };
                let to = one.to.min(state.to);
                merged.push(Stretch { from: one.from.max(from), to, state: one.state, more });
                from = to;
            }
        }
        if from < state.to {
            merged.push(Stretch { from, ..state.clone() });
        }
    }
    merged
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stretches(list: &[(f64, f64, &'static str)]) -> Vec<Stretch> {
        list.iter().map(|&(from, to, state)| Stretch { from, to, state, more: String::new() }).collect()
    }

    #[test]
    fn a_stall_does_not_hide_that_the_process_is_down() {
        let states = stretches(&[(0.0, 10.0, "up"), (10.0, 20.0, "down"), (20.0, 30.0, "up")]);
        let merged = overlay(&states, &stretches(&[(5.0, 25.0, "unavailable")]));
        let expected = [
            (0.0, 5.0, "up"),
            (5.0, 10.0, "unavailable"),
            (10.0, 20.0, "down"),
            (20.0, 25.0, "unavailable"),
            (25.0, 30.0, "up"),
        ];
        assert_eq!(merged, stretches(&expected));
    }
}
