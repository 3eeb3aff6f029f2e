//! Counts the results in each output. A dead-letter topic may take single records, but an application that sends all
//! of them there has not done its work.

use faultline_analysis::timeline::{grouped, many};
use faultline_report::result::answer::Status;
use faultline_types::id::Topic;

use super::{Diagnosis, Explanation};
use crate::outcome::Output;
use crate::plan::Failure;
use crate::progress::Trace;

const EMPTY_OUTPUT: &str = "empty-output";
/// Fewer records in a row may miss the main output by coincidence.
const MIN_DIVERTED: usize = 20;

#[derive(Clone, Copy)]
enum Place {
    Topic(Topic),
    File,
}

impl Diagnosis<'_> {
    /// Returns the outputs with their names, the main one first.
    fn places(&self) -> Vec<(Place, String)> {
        let settings = &self.run.settings;
        let Some(input) = &settings.input else { return Vec::new() };
        let topics = input.output_topics.iter().map(|topic| Place::Topic(*topic));
        let mut places = Vec::from_iter(topics.zip(settings.topic_names(&input.output_topics)));
        if let Some(file) = &input.output_file {
            let position = if input.is_file_first { 0 } else { places.len() };
            places.insert(position, (Place::File, file.display().to_string()));
        }
        places
    }

    fn has_result(&self, trace: &Trace, place: Place) -> bool {
        match place {
            Place::Topic(topic) => trace.has_result_in(topic),
            Place::File => {
                let lines = trace.number.and_then(|number| self.run.ledger.lines.get(&number));
                lines.is_some_and(|(_, count)| *count > 0)
            }
        }
    }

    /// Counts the results, and checks those of the main output.
    pub(super) fn outputs(&mut self) {
        let cutoff = self.run.cutoff.unwrap_or_default();
        let checked =
            Vec::from_iter(self.progress.0.iter().filter(|trace| trace.number.is_some() && trace.created <= cutoff));
        let places = self.places();
        for (place, name) in &places {
            let results = checked.iter().filter(|trace| self.has_result(trace, *place)).count() as u64;
            self.outcome.outputs.push(Output { name: name.clone(), results });
        }
        let Some((main, name)) = places.first().filter(|_| self.outcome.tested) else { return };

        if self.outcome.outputs[0].results == 0 {
            let others = self.outcome.outputs[1..].iter().filter(|output| output.results > 0);
            let others =
                String::from_iter(others.map(|output| format!(" {} has {}.", output.name, grouped(output.results))));
            let cause = format!("{name} has a result for none of {}.{others}", many(checked.len() as u64, "record"));
            let fix = "Give the application records that it accepts, with --input-value or --feed. If it is right to \
                       leave this output empty, name another one first.";
            // A loss stands, whatever else was not tested.
            self.outcome.tested = self.has_failed();
            let why = Explanation::new(EMPTY_OUTPUT, cause).with_usage(fix);
            return self.add(Status::CannotJudge, format!("the main output {name} stayed empty"), why);
        }

        // Generated faults may leave the main output without a leader.
        if matches!(self.run.case.failure, Failure::None | Failure::Generated) {
            return;
        }
        let in_main = |traces: &[&Trace]| traces.iter().filter(|trace| self.has_result(trace, *main)).count();
        let before = Vec::from_iter(checked.iter().copied().filter(|trace| trace.created < self.window.began));
        let after = checked.iter().copied().filter(|trace| trace.created > self.window.ended && trace.done.is_some());
        let after = Vec::from_iter(after);
        if in_main(&before) * 2 > before.len() && after.len() >= MIN_DIVERTED && in_main(&after) == 0 {
            let records = many(after.len() as u64, "record");
            let cause =
                format!("Most results went to {name} until the failure. All {records} after it went elsewhere.");
            let why = Explanation::new(EMPTY_OUTPUT, cause)
                .with_fix("Treat only the failed record as a dead letter, and replace a producer after a fatal error.");
            self.has_resumed = false;
            self.add(Status::Fail, format!("the application did not resume writing to {name}"), why);
        }
    }
}
