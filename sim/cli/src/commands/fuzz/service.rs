//! `sim fuzz -- COMMAND`: a campaign against a user's Java service.

use std::ffi::OsString;
use std::sync::atomic::AtomicBool;

use clap::Args;
use faultline_harness::formats;
use faultline_harness::plan::Goal;
use faultline_scenario::Scenario;
use faultline_types::time::Span;

use super::args::FuzzArgs;
use crate::commands::audit::application::{TrafficArgs, settings, simulated};
use crate::options::invocation::Invocation;
use crate::{Failure, campaign, output};

/// The fault phase. An instance's loss takes a session timeout to pass, so a longer one mostly adds waiting.
const DEFAULT_DURATION: Span = Span::from_secs(40);

/// Records per second. Most of a run's cost is Kafka's handling of them, and an outage lasts seconds.
const DEFAULT_RATE: u32 = 5;

/// The flags of a campaign against a service.
#[derive(Debug, Default, Args)]
pub(crate) struct ServiceArgs {
    /// A Java service to test on whole Kafka, as in `sim audit`: `java -jar app.jar`. It needs --kafka-jars. `--rate`
    /// (5) and `--partitions` then apply to its input, and `--duration` is 40s.
    #[arg(last = true, value_name = "COMMAND")]
    pub(super) command: Vec<OsString>,
    #[command(flatten)]
    traffic: TrafficArgs,
}

impl ServiceArgs {
    /// Returns the words that end a command which repeats the campaign.
    pub(super) fn words(&self) -> Vec<String> {
        let command = self.command.iter().map(|word| word.to_string_lossy().into_owned());
        if self.command.is_empty() { Vec::new() } else { ["--".to_owned()].into_iter().chain(command).collect() }
    }

    /// Returns the base scenario, in which the service replaces the clients of `cluster`. It runs the service's baseline.
    pub(super) fn scenario(
        &self,
        cluster: &Scenario,
        args: &FuzzArgs,
        invocation: &Invocation,
    ) -> Result<Scenario, Failure> {
        if invocation.jars.given().is_none() {
            let why = "a campaign runs a service only inside the simulation; add --kafka-jars, such as 3.9.1";
            return Err(Failure::Input(why.to_owned()));
        }
        if !["everything", "wan", "disk", "clock", "flap"].contains(&args.profile.as_str()) || args.keep_schedule {
            let why = "a service takes the profiles everything, wan, disk, clock and flap, and no --keep-schedule";
            return Err(Failure::Input(why.to_owned()));
        }

        let gates = &invocation.gates;
        let goal = Goal {
            max_outage: gates.limits.max_outage.unwrap_or(settings::DEFAULT_OUTAGE),
            enforces_outage: gates.limits.max_outage.is_some(),
            max_lost: gates.limits.max_lost.unwrap_or(0),
            max_duplicates: gates.max_duplicates,
        };
        let subject = settings::Subject { command: &self.command, traffic: &self.traffic, changes: &args.changes };
        let (mut settings, _) = subject.settings(cluster, 0, (goal, DEFAULT_DURATION), invocation)?;
        if let Some(input) = settings.input.as_mut().filter(|_| args.changes.rate.is_none()) {
            input.rate = DEFAULT_RATE;
        }
        let mut simulator = simulated::start(&settings, 0, campaign::threads(args.jobs), invocation)?;

        output::print_stderr("Running the service's baseline, without faults.");
        let baseline = simulator.run_baseline(&settings, false, &AtomicBool::new(false));
        let baseline = baseline.map_err(|error| Failure::Input(error.to_string()))?;
        simulated::note_loader(&simulator);
        if let Some(reason) = formats::failure(&baseline) {
            let advice = "`audit` with the same arguments keeps its logs.";
            let verb =
                if baseline.tested { "the service fails" } else { "CANNOT JUDGE  the service was not tested even" };
            return Err(Failure::Input(format!("{verb} without any fault: {reason}\n{advice}")));
        }
        settings.learn(&baseline);
        Ok(simulator.campaign(&settings))
    }
}
