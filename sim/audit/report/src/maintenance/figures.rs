//! The lines on what a maintenance costs: the stall, the time to catch up, and the margin.

use faultline_analysis::timeline::{about, many, size};
use faultline_audit_core::maintenance::{Condition, Effect, RollTiming, Timing};
use faultline_types::time::Span;

use super::coordinators::LoadStalls;
use super::{Report, named, weakest_broker, words};

impl Report {
    pub(super) fn margin(&self, effect: &Effect) -> Vec<String> {
        if !self.is_safe() {
            return Vec::new();
        }
        let mut lines = vec![match weakest_broker(effect) {
            None => match self.timing.as_ref().and_then(|timing| timing.lost_margin.as_ref()) {
                Some(why) => format!("None. Another failure could take partitions out of service: {why}."),
                None => "Any one more broker may fail.".to_owned(),
            },
            Some((id, _)) => {
                let harms = effect.next_failure[&id]
                    .iter()
                    .map(|(condition, count)| format!("{} {}", many(*count, "partition"), words(*condition)));
                let others = named("broker", effect.next_failure.keys().filter(|other| **other != id));
                let more = others.map(|others| format!(" Partitions also depend on {others}.")).unwrap_or_default();
                format!("None. A failure of broker {id} would leave {}.{more}", Vec::from_iter(harms).join(" and "))
            }
        }];

        if effect.quorum.margin() == Some(0) && effect.quorum.stopping + effect.quorum.stopped.len() > 0 {
            lines.push(format!("The quorum cannot lose another {}.", self.voter()));
        }
        lines
    }
}

/// Describes the stall. The sample's coordinators load nothing, so the real loads are added to it.
pub(super) fn stall(timing: &Timing, effect: &Effect, loads: LoadStalls) -> String {
    if timing.roll_harm.is_some() && timing.harm.is_none() && !effect.is_unsafe() {
        return "Unknown. The simulation did no harm, but its brokers are quicker than the real ones.".to_owned();
    }
    if !effect.stranded.is_empty() {
        return "A broker that has lost its session keeps answering with outdated leaders, so its clients may stall \
                until the server is back."
            .to_owned();
    }
    if effect.affected.contains_key(&Condition::Offline) {
        let mut text = "All reads and writes of an offline partition fail until it has a leader again.".to_owned();
        if effect.affected.len() > 1 {
            text += " Writes with acks=all to the others fail until enough replicas are back.";
        }
        return text;
    }
    if effect.is_unsafe() && !effect.affected.is_empty() {
        return "Writes with acks=all to these partitions fail until enough replicas are back.".to_owned();
    }
    if effect.quorum.margin().is_none() {
        return "No leader can be elected and no ISR can change until the quorum is back.".to_owned();
    }

    let length =
        |span: Span| if span == Span::ZERO { "less than 1 s".to_owned() } else { format!("up to {}", about(span)) };
    let basis = format!("{} of a sample", many(timing.runs as u64, "simulated run"));
    let basis = if timing.stalled_runs > 0 { format!("in {} of {basis}", timing.stalled_runs) } else { basis };
    let cause = timing.stall_cause.as_ref().map(|cause| format!(" {cause}")).unwrap_or_default();
    let writes = if loads.transactions > timing.write_stall_ns { "Writes outside transactions" } else { "Writes" };
    let mut text = format!("{writes} stall for {}", length(timing.write_stall_ns));
    // An open transaction holds back the readers with `read_committed` too.
    if loads.groups.max(loads.transactions) <= timing.read_stall_ns {
        let reads = timing.read_stall_ns;
        let reads = if timing.is_read_stall_longer { format!("at least {}", about(reads)) } else { length(reads) };
        text += &format!(", and reads for {reads}");
    }
    text += &format!(" ({basis}).{cause}");

    for (clients, load) in [("Groups", loads.groups), ("Transactions", loads.transactions)] {
        if load > Span::ZERO {
            text += &format!(" {clients} wait for their coordinator for {}.", length(load));
        }
    }
    text
}

pub(super) fn catch_up(timing: &Timing) -> Vec<String> {
    if timing.crash_loop.is_some() {
        return vec!["Never, unless the probe allows more time or the broker stops cleanly.".to_owned()];
    }
    after_stop(timing).into_iter().chain(timing.roll.as_ref().map(after_roll)).collect()
}

/// Returns the write rate on which the figures of a roll rest.
pub(super) fn write_rate(timing: &Timing) -> Option<String> {
    timing.roll.as_ref()?;
    Some(match (timing.write_rate, timing.simulated_write_rate) {
        (Some(rate), _) => format!("A broker's logs keep growing by at most {}/s, as measured now.", size(rate)),
        (None, Some(rate)) => {
            format!("A broker's logs grow by at most the workload's {}/s (--rate, --set record.size).", size(rate))
        }
        (None, None) => "A restarted broker has nothing to copy. Its write rate could not be measured.".to_owned(),
    })
}

fn after_roll(roll: &RollTiming) -> String {
    let (broker, rate) = (roll.broker, roll.copy.describe_rate());
    let Some(needed) = roll.catch_up_ns else {
        return format!("Never for broker {broker} at {rate}, of which new writes need {}/s.", size(roll.copy.load));
    };

    let mut text = format!("Broker {broker} is in sync {} after its start", about(needed));
    if roll.missed_bytes > 0 {
        text += &format!(", with {} to copy at {rate}", size(roll.missed_bytes));
    }
    let Some(allowed) = roll.next_stop_ns else { return text + "." };
    let slack = if allowed > needed {
        format!("leaves {} of slack", about(allowed - needed))
    } else if allowed < needed {
        format!("is {} too early", about(needed - allowed))
    } else {
        "leaves no slack".to_owned()
    };
    format!("{text}. The next stop can come after {}, which {slack}.", about(allowed))
}

fn after_stop(timing: &Timing) -> Option<String> {
    let rejoin = timing.rejoin_ns?;
    let rate = timing.copy.map(|copy| copy.describe_rate()).unwrap_or_default();
    let Some(copy) = timing.copy_ns else {
        return Some(format!("Never at {rate}, since new writes need all of that."));
    };
    if let Some(throttle) = timing.throttle {
        let (throttle, missed) = (size(throttle), size(timing.missed_bytes));
        return Some(format!(
            "Unknown, and perhaps never: it would copy {missed} under a replication throttle of {throttle}/s, which it \
             shares with new writes and any reassignment."
        ));
    }

    let recovery = timing.log_recovery.map_or(Span::ZERO, |recovery| recovery.duration_ns);
    let mut text = format!("{} after the restart", about(rejoin + recovery + copy));
    if timing.missed_bytes > 0 {
        text += &format!(", including {} to copy at {rate}", size(timing.missed_bytes));
    }
    if let Some(writes) = timing.simulated_write_rate {
        text += &format!(", if it gets the workload's {}/s (--rate, --set record.size)", size(writes));
    } else if timing.write_rate.is_none() {
        text += ", plus the time to copy the missed writes, whose rate is unknown";
    }
    if timing.session_delay > Span::ZERO {
        text += &format!(". The killed broker's old session delays its start by {}", about(timing.session_delay));
    }
    if let Some(recovery) = timing.log_recovery {
        text += &format!(
            ". Log recovery takes {} of that: up to {} of active segments, at an assumed {}/s per thread (--set \
             start.recovery_rate) from a disk that reads {}/s",
            about(recovery.duration_ns),
            size(recovery.bytes),
            size(recovery.thread_rate),
            size(recovery.disk_rate)
        );
    }
    Some(text + ".")
}
