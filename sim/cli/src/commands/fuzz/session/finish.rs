//! Reports on a campaign. The files are written before the reruns and again after them, so a kill loses no verdict.

use std::collections::BTreeMap;
use std::io::Write;
use std::path::{Path, PathBuf};

use faultline_audit::settle::SETTLE_ALL;
use faultline_campaigns::fuzz::baseline::{Baseline, verdict};
use faultline_campaigns::fuzz::case::NOT_REPRODUCIBLE;
use faultline_campaigns::fuzz::own::{self, Options};
use faultline_campaigns::fuzz::report::ending::{Ending, Stop};
use faultline_campaigns::fuzz::report::impact::Impacts;
use faultline_campaigns::fuzz::report::provenance::Provenance;
use faultline_campaigns::fuzz::report::reruns::{Replays, Reruns};
use faultline_campaigns::fuzz::report::{self, Report, Speed, causes, notices, page};
use faultline_campaigns::fuzz::spec::Spec;
use faultline_campaigns::fuzz::store::{Store, write_atomically};
use faultline_campaigns::fuzz::summary::summarise;
use faultline_campaigns::fuzz::{annotate, junit, known_bugs, reduced};
use faultline_report::text::next_step;
use faultline_scenario::swarm::Configuration;

use super::{Session, wants_annotations};
use crate::commands::fuzz::args::Outputs;
use crate::commands::fuzz::shrinking;
use crate::options::args::Format;
use crate::{Exit, Failure, output, signal};

/// File name of the HTML report in the output directory.
const PAGE: &str = "index.html";

/// The format of a report file.
#[derive(Clone, Copy)]
enum Kind<'a> {
    Junit,
    Json,
    /// The HTML report of this output directory.
    Page(&'a Path),
}

impl Session {
    /// Prints the report and writes the output files. The extra text in `more` is printed before the failures. If `ran`
    /// is an error, such as a full disk, the findings up to it are still reported.
    ///
    /// # Errors
    /// No case was run, or whole Kafka was not deterministic.
    pub(crate) fn finish(
        mut self,
        ran: Result<(), Failure>,
        outputs: &Outputs,
        spec: &Spec,
        more: &str,
    ) -> Result<Exit, Failure> {
        self.progress.clear();
        let stop = match ran {
            Err(failure) if self.results.is_empty() || self.has_diverged => return Err(failure),
            Err(_) => Stop::Error,
            Ok(()) if self.has_all_seeds() => Stop::LastSeed,
            Ok(()) if signal::has_arrived() => Stop::Signal,
            // That includes a merge of shards that ran with `--for`.
            Ok(()) => Stop::TimeLimit,
        };
        signal::rearm()?;

        let mut errors = self.write_kept_recordings(spec);
        self.comparison = Baseline::of(spec).map(|baseline| verdict::settle(baseline, &mut self.results));
        let exit = self.with_report(spec, stop, |report| self.publish(report, outputs, more, &mut errors))??;
        Ok(exit.with_output_errors(errors.into_iter().chain(ran.err())))
    }

    /// Replaces the reports of an earlier command, which would pass for this one's if it were killed.
    pub(super) fn replace_stale_reports(&self, outputs: &Outputs, spec: &Spec) -> Result<(), Failure> {
        let mut files = self.files(outputs);
        files.retain(|(_, path)| path.is_file());
        if files.is_empty() || self.has_all_seeds() {
            return Ok(());
        }
        self.with_report(spec, Stop::Pending, |report| self.write_early(&report, &files))
    }

    fn has_all_seeds(&self) -> bool {
        self.untriaged.is_empty() && self.planned.is_some_and(|planned| self.results.len() as u64 >= planned)
    }

    fn dir(&self) -> Option<&Path> {
        self.store.as_ref().map(Store::folder)
    }

    /// Calls `then` with the report on the results so far, without anything that needs a rerun.
    fn with_report<T>(&self, spec: &Spec, stop: Stop, then: impl FnOnce(Report<'_>) -> T) -> Result<T, Failure> {
        let this_build = faultline_report::build_identity();
        let seeds: Vec<u64> = self.results.keys().copied().collect();
        let provenance = Provenance::new(&self.repeat, self.store.as_ref(), &this_build, &seeds);
        let mut summary = summarise(self.results.values().map(|case| &case.result));
        if !self.has_coverage {
            summary.reached.clear();
        }
        if self.logs.is_some() {
            // Whole Kafka's Metadata responses show no truncation. They cannot tell an expired session from a controlled
            // shutdown either, or an unclean election from that of an eligible leader replica.
            for unobserved in ["truncation", "session expired", "unclean election"] {
                summary.reached.remove(unobserved);
            }
        }
        let speed = Speed { cases: self.ran.0, inputs: self.ran.1, elapsed: self.stopwatch.elapsed() };

        let base = spec.base().map_err(Failure::Input)?;
        let ending = Ending { stop, done: summary.cases, planned: self.planned, one: report::case_noun(spec) };
        let mut impacts = Impacts::new(&self.results, self.limits, &self.cluster, ending, &self.not_simulated);
        impacts.comparison = self.comparison.as_ref();
        impacts.unread = own::unread(spec);
        impacts.assumed.clone_from(&self.assumed);
        impacts.covered = report::covered(spec, &summary);
        let swarm = spec.swarm().map_err(Failure::Input)?;
        impacts.stranded = notices::stranded(spec, &swarm, &self.results);
        impacts.untested.extend(notices::spared(spec, &swarm, &seeds));
        impacts.untested.extend(notices::untested(spec, &base));

        let reduction = reduced::notice(&base, spec.configuration, Options::of(spec), &seeds);
        Ok(then(Report {
            spec,
            summary: &summary,
            speed: &speed,
            impacts: &impacts,
            provenance: &provenance,
            notices: self.notices.iter().cloned().chain(provenance.notice()).collect(),
            sampling: self.sampling.iter().cloned().chain(reduction).collect(),
            causes: causes::of_limits(&summary.groups, &self.results),
            classes: BTreeMap::new(),
            fixes: BTreeMap::new(),
            extents: BTreeMap::new(),
            minimal: None,
            results: &self.results,
            known_bugs: known_bugs::count(&self.results),
            is_interrupted: true,
        }))
    }

    /// Completes the report and writes it in every format. Adds the files that could not be written to `errors`.
    fn publish(
        &self,
        mut report: Report<'_>,
        outputs: &Outputs,
        more: &str,
        errors: &mut Vec<Failure>,
    ) -> Result<Exit, Failure> {
        let files = self.files(outputs);
        let has_reruns = !report.summary.groups.is_empty();
        if has_reruns {
            self.write_early(&report, &files);
        }
        let mut out = output::report(Format::Text);
        write!(out, "{}", report.impacts.opening())?;
        out.flush()?;

        if has_reruns {
            errors.extend(self.rerun(&mut report));
        }
        // Read once, so that the files and the exit status agree.
        let has_signal = signal::has_arrived();
        report.is_interrupted = has_signal || report.impacts.ending.stop == Stop::Error;

        writeln!(out, "{}{}", report.closing(), report.impacts.figures())?;
        write!(out, "{}", report::text(&report, self.dir(), more, self.is_verbose))?;
        if let Some(command) = self.settle_command.as_ref().filter(|_| report.impacts.is_undecided()) {
            write!(out, "\nWhat next\n{}", next_step(SETTLE_ALL, command))?;
        }
        if wants_annotations(outputs.annotate) {
            out.write_annotations(&annotations(&report))?;
        }
        for (kind, path) in &files {
            match (self.write(&report, *kind, path), kind) {
                (Ok(()), Kind::Page(_)) => output::print_stderr(format_args!("Wrote {}", path.display())),
                (written, _) => errors.extend(written.err()),
            }
        }

        if has_signal {
            let how = if self.store.is_some() { "; run the same command to resume" } else { "" };
            writeln!(out, "interrupted{how}")?;
            return Ok(Exit::Interrupted);
        }
        exit(&report)
    }

    /// Adds the results of the reruns, and returns the errors in storing them.
    fn rerun(&self, report: &mut Report<'_>) -> Vec<Failure> {
        let Self { limits: gates, budget, jobs, .. } = *self;
        let replays = Replays { dir: self.dir(), is_interrupted: &signal::has_arrived };
        let mut reruns = Reruns {
            results: &self.results,
            gates,
            origin: &self.sources,
            budget,
            replays,
            jobs,
            warn: &output::print_stderr,
            errors: Vec::new(),
        };
        reruns.explain(report);

        let mut shrink_error = None;
        // A survey's schedule is the user's own, and an unfinished campaign may yet find a worse failure.
        if budget.runs > 0
            && report.spec.configuration != Configuration::AsWritten
            && report.impacts.ending.is_complete()
            && let Some(worst) = report.impacts.worst_group(&report.summary.groups)
        {
            match reruns.shrink(worst, || shrinking::minimise(worst, self.dir(), jobs)) {
                Ok(minimal) => report.minimal = minimal,
                Err(failure) => shrink_error = Some(failure),
            }
        }
        reruns.errors.into_iter().map(Failure::Input).chain(shrink_error).collect()
    }

    /// Lists the report files. The page comes last, since it takes the most space on a disk that may be filling up.
    fn files(&self, outputs: &Outputs) -> Vec<(Kind<'_>, PathBuf)> {
        let junit = outputs.junit.clone().map(|path| (Kind::Junit, path));
        let json = outputs.json.clone().map(|path| (Kind::Json, path));
        let page = self.dir().map(|dir| (Kind::Page(dir), dir.join(PAGE)));
        [junit, json, page].into_iter().flatten().collect()
    }

    /// Writes a preliminary report. A stream gets none, because its reader would receive two documents.
    fn write_early(&self, report: &Report<'_>, files: &[(Kind<'_>, PathBuf)]) {
        for (kind, path) in files.iter().filter(|(_, path)| !output::is_stream(path)) {
            if let Err(failure) = self.write(report, *kind, path) {
                // The final write reports an error that lasts.
                tracing::debug!(?failure, "cannot write a preliminary report");
            }
        }
    }

    fn write(&self, report: &Report<'_>, kind: Kind<'_>, path: &Path) -> Result<(), Failure> {
        let text = match kind {
            Kind::Junit => {
                let of_seeds = junit::of_campaign(report);
                report.impacts.ending.add_to_junit(of_seeds.map_err(anyhow::Error::from)?)?
            }
            Kind::Json => report::json(report, self.dir(), &self.warnings, &self.not_simulated),
            Kind::Page(dir) => page::html(report, dir),
        };
        Ok(write_atomically(path, text.as_bytes())?)
    }
}

/// Formats the report as workflow commands of GitHub Actions.
fn annotations(report: &Report<'_>) -> String {
    let repeat = |seed| report.provenance.command(seed);
    let mut text = report.impacts.ending.annotation().unwrap_or_default();
    text += &annotate::github_warnings(&report.known_bugs, repeat);
    let mut groups = report.summary.groups.clone();
    for group in &mut groups {
        group.what = report.results[&group.smallest].printed(&group.what);
    }
    text += &annotate::github(&groups, repeat);

    let files = crate::options::cluster::last_files();
    for group in &report.summary.groups {
        if let Some(cause) = report.results[&group.smallest].cause()
            && let Some(diagnostic) = faultline_audit::cause_place(cause, &files)
        {
            text += &diagnostic.github();
        }
    }
    text
}

/// Returns the exit status of the results alone. An error that ended the campaign replaces a status of 0.
fn exit(report: &Report<'_>) -> Result<Exit, Failure> {
    let summary = report.summary;
    if summary.cases == 0 {
        return Err(Failure::Input("no schedule was run; allow more time with --for".to_owned()));
    }
    if summary.panics > 0 || summary.groups.iter().any(|group| group.law == NOT_REPRODUCIBLE) {
        return Ok(Exit::Internal);
    }
    Ok(if summary.failures > 0 { Exit::Broken } else { report.impacts.status().into() })
}
