//! The state of a running campaign: stored results, progress display and final report.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use faultline_campaigns::fuzz::case::NOT_REPRODUCIBLE;
use faultline_campaigns::fuzz::guided::Admitted;
use faultline_campaigns::fuzz::guided::corpus::Corpus;
use faultline_campaigns::fuzz::own::{self, Options};
use faultline_campaigns::fuzz::scored::{ScoredCase, ScoredEvent};
use faultline_campaigns::fuzz::spec::Spec;
use faultline_campaigns::fuzz::store::{Store, StoreError, keep_scored, open_scored, write_atomically};
use faultline_campaigns::fuzz::summary::summarise;
use faultline_campaigns::fuzz::{annotate, junit, known_bugs, reduced, shards};
use faultline_record::record::Record;
use faultline_report::report::answer;
use faultline_report::report::gates::Gates;
use faultline_report::rerun::Budget;
use faultline_scenario::Scenario;
use faultline_scenario::swarm::Configuration;

use super::args::{Annotate, Outputs};
use super::causes;
use super::impact::Impacts;
use super::minimal::Minimal;
use super::page;
use super::progress::Progress;
use super::provenance::Provenance;
use super::repeat::Repeat;
use super::report::{self, Report, Speed};
use super::resume::{self, Request};
use super::subject;
use crate::args::Format;
use crate::stopwatch::Stopwatch;
use crate::{Exit, Failure, advice, builds, output, recording};

/// File name of the HTML report in the output directory.
const PAGE: &str = "index.html";

/// A campaign that this process is running.
pub(crate) struct Session {
    store: Option<Store>,
    results: BTreeMap<u64, ScoredCase>,
    /// Whether stored cases must run again, because the gates need metrics or a triage that they lack.
    repeats_cases: bool,
    /// The stored failures that must run again for their triage. Until then they count as failed.
    untriaged: BTreeSet<u64>,
    /// The recording of the smallest seed in each failure group. Used only if there is no output directory.
    records: BTreeMap<(String, String), (u64, Box<Record>)>,
    progress: Progress,
    stopwatch: Stopwatch,
    time: Option<Duration>,
    timed_out: bool,
    ran: (u64, u64),
    stopped: bool,
    /// Whether an error ended the campaign early.
    aborted: bool,
    repeat: Repeat,
    /// The limits of the campaign, and [`Request::notice`].
    notices: Vec<String>,
    /// Warnings about the cluster's settings.
    warnings: Vec<String>,
    not_simulated: Vec<String>,
    limits: Gates,
    /// Whether the coverage states apply, which are those of a cluster.
    has_coverage: bool,
    /// Number of threads for the reruns of the report.
    jobs: usize,
}

impl Session {
    /// Starts a campaign, or resumes the one stored in `outputs`. Cases are generated from `base`.
    ///
    /// # Errors
    /// The output directory cannot be used.
    pub(crate) fn new(
        outputs: &Outputs,
        request: &Request,
        base: &Scenario,
        time: Option<Duration>,
        limits: Gates,
        jobs: usize,
    ) -> Result<Self, Failure> {
        let spec = &request.spec;
        let mut repeat = request.repeat.clone();
        let warnings = advice::warnings(base);
        warnings.iter().for_each(|warning| output::print_stderr(format_args!("warning: {warning}")));
        let (store, mut results) = match &outputs.out {
            Some(dir) => {
                let (store, results) = match open_scored(dir, spec) {
                    Err(error @ StoreError::Other { .. }) => {
                        return Err(Failure::Input(request.explain_refusal(&error, dir)?));
                    }
                    opened => opened?,
                };
                if store.begun_by() != spec.build {
                    let dir = dir.display();
                    output::print_stderr(format_args!(
                        "{dir} was started by build {}, and this is {}: existing results are kept, and this \
                         build runs the rest",
                        store.begun_by(),
                        spec.build
                    ));
                }
                repeat.save(dir)?;
                if request.notice.is_some() {
                    repeat = resume::export_scenario(spec, dir, repeat.gates())?;
                }
                (Some(store), results)
            }
            None => (None, BTreeMap::new()),
        };
        let stored = results.len();
        // CI gates need the impact of each run, so drop the results without one. Those cases run again.
        results.retain(|_, result| result.decides(&limits));
        results.values_mut().for_each(|result| result.enforce(&limits));
        // A rerun would replace the result of another build, which only a proof of known bugs is worth.
        let is_own = |seed| store.as_ref().is_some_and(|it| it.build_of(seed) == faultline_report::build_identity());
        let untriaged = results.values().filter(|result| result.lacks_triage(&limits)).map(|result| result.seed);
        let untriaged: BTreeSet<u64> = untriaged.filter(|seed| limits.allows_bugs() || is_own(*seed)).collect();
        let done = (results.len() - untriaged.len()) as u64;
        let total = spec.to.map(|_| shards::seeds(spec).count() as u64);
        let is_unfinished_shard = spec.shard.1 > 1 && total.is_none_or(|total| done < total);
        if let Some(store) = store.as_ref().filter(|store| is_unfinished_shard && store.begun_by() != spec.build) {
            output::print_stderr(format_args!(
                "warning: `sim merge` will refuse {} once it has results of two builds. To merge, rerun this shard \
                 with build {} or every shard with this build, with a new `--out` in either case",
                store.folder().display(),
                builds::name(store.begun_by())
            ));
        }
        let failures = results.values().filter(|result| result.failure.is_some()).count() - untriaged.len();
        let stopwatch = Stopwatch::start();
        let progress = Progress::new(report::case_noun(spec), total, done, failures as u64);
        Ok(Self {
            store,
            repeats_cases: done < stored as u64,
            untriaged,
            results,
            records: BTreeMap::new(),
            progress,
            stopwatch,
            time,
            timed_out: false,
            ran: (0, 0),
            stopped: false,
            aborted: false,
            repeat,
            notices: super::subject::notices(spec, base).into_iter().chain(request.notice.clone()).collect(),
            warnings,
            not_simulated: answer::not_simulated(base),
            limits,
            has_coverage: base.has_cluster(),
            jobs,
        })
    }

    pub(crate) fn corpus(&self) -> Result<Corpus, Failure> {
        // A guided search reaches an earlier case only by starting over.
        Ok(self.store.as_ref().filter(|_| !self.repeats_cases).map(Store::corpus).transpose()?.unwrap_or_default())
    }

    pub(crate) fn keep_corpus(&self, corpus: &Corpus, admitted: &[Admitted]) -> Result<(), Failure> {
        Ok(self.store.as_ref().map_or(Ok(()), |store| store.keep_corpus(corpus, admitted))?)
    }

    pub(crate) fn on_progress(&mut self, event: ScoredEvent, stop: &AtomicBool) -> Result<(), Failure> {
        if let ScoredEvent::Finished(mut result, record) = event {
            let kept = self.store.as_mut().map_or(Ok(()), |store| keep_scored(store, &mut result, record.as_deref()));
            // Apply the CI gates only after storing the result, so that the campaign can be resumed with other gates.
            result.enforce(&self.limits);
            if self.store.is_none() {
                self.hold(&result, record);
            }
            if !self.untriaged.remove(&result.seed) {
                self.ran = (self.ran.0 + 1, self.ran.1 + result.inputs);
            }
            self.progress.finished(result.failure.is_some());
            self.results.insert(result.seed, *result);
            kept?;
        }
        let elapsed = self.stopwatch.elapsed();
        if let Some(line) = self.progress.tick(elapsed) {
            output::print_stderr(line);
        }
        if self.time.is_some_and(|time| elapsed >= time) {
            self.timed_out = true;
            stop.store(true, Ordering::Relaxed);
        }
        self.stopped = stop.load(Ordering::Relaxed) && !self.timed_out;
        Ok(())
    }

    /// Keeps the recording of the smallest seed in each failure group.
    fn hold(&mut self, result: &ScoredCase, record: Option<Box<Record>>) {
        let (Some(failure), Some(record)) = (result.finding(), record) else { return };
        let key = (failure.law.clone(), failure.signature.clone());
        if self.records.get(&key).is_none_or(|(seed, _)| result.seed < *seed) {
            self.records.insert(key, (result.seed, record));
        }
    }

    /// Writes the kept recordings to the current directory. Returns the errors for those that could not be written.
    fn write_kept_recordings(&mut self) -> Vec<Failure> {
        let mut missing = Vec::new();
        for (seed, record) in std::mem::take(&mut self.records).into_values() {
            let name = recording::default_file_name(&record);
            if let Err(error) = faultline_record::file::write(&name, &record) {
                missing.push(StoreError::from(error).into());
                continue;
            }
            let result =
                self.results.get_mut(&seed).and_then(|case| case.result.failure.as_mut().or(case.allowed.as_mut()));
            if let Some(failure) = result {
                failure.replay = Some(name.display().to_string());
            }
        }
        missing
    }

    /// Returns the finished seeds in ascending order.
    pub(crate) fn done(&self) -> Vec<u64> {
        self.results.keys().copied().filter(|seed| self.is_done(*seed)).collect()
    }

    /// Returns whether a seed need not run.
    pub(crate) fn is_done(&self, seed: u64) -> bool {
        self.results.contains_key(&seed) && !self.untriaged.contains(&seed)
    }

    /// Returns the finished cases by seed.
    pub(crate) fn results(&self) -> &BTreeMap<u64, ScoredCase> {
        &self.results
    }

    /// Sets the text that follows the counts in the progress display.
    pub(crate) fn set_note(&mut self, note: &str) {
        self.progress.set_note(note);
    }

    /// Prints a line to standard error without garbling the progress display.
    pub(crate) fn print(&self, line: impl Display) {
        self.progress.suspend(|| output::print_stderr(line));
    }

    /// Prints the report and writes the output files. The extra text in `more` is printed before the failures. If `ran`
    /// is an error, such as a full disk, the findings up to it are still reported.
    ///
    /// # Errors
    /// No case was run.
    pub(crate) fn finish(
        mut self,
        ran: Result<(), Failure>,
        outputs: &Outputs,
        spec: &Spec,
        more: &str,
    ) -> Result<Exit, Failure> {
        self.progress.clear();
        self.aborted = ran.is_err();
        match ran {
            Err(failure) if self.results.is_empty() => Err(failure),
            ran => Ok(self.report(outputs, spec, more)?.with_output_errors(ran.err())),
        }
    }

    fn report(mut self, outputs: &Outputs, spec: &Spec, more: &str) -> Result<Exit, Failure> {
        let mut missing = self.write_kept_recordings();
        let this_build = faultline_report::build_identity();
        let seeds: Vec<u64> = self.results.keys().copied().collect();
        let provenance = Provenance::new(&self.repeat, self.store.as_ref(), &this_build, &seeds);
        let mut summary = summarise(self.results.values().map(|case| &case.result));
        if !self.has_coverage {
            summary.reached.clear();
        }
        let speed = Speed { cases: self.ran.0, inputs: self.ran.1, elapsed: self.stopwatch.elapsed() };
        let dir = self.store.as_ref().map(Store::folder);
        let mut out = output::report(Format::Text);
        let mut impacts = Impacts::new(&self.results, self.limits, report::case_noun(spec), &self.not_simulated);
        impacts.unread = own::unread(spec);
        let base = spec.base().map_err(Failure::Input)?;
        impacts.covered = report::covered(spec, &summary);
        impacts.untested.extend(subject::spared(spec, &spec.swarm().map_err(Failure::Input)?, &seeds));
        impacts.untested.extend(subject::untested(spec, &base));
        if summary.cases > 0 {
            writeln!(out, "{}", impacts.text())?;
        }
        out.flush()?;

        let budget = crate::reruns::budget(Budget::QUICK)?;
        let rerun = if self.stopped { &[] } else { &summary.groups[..] };
        // A survey's schedule is the user's own.
        let shrinks = budget.runs > 0 && spec.configuration != Configuration::AsWritten;
        let worst = impacts.worst_group(rerun).filter(|_| shrinks);
        let minimal = worst.map_or(Ok(None), |group| Minimal::of(group, dir, self.jobs)).unwrap_or_else(|failure| {
            missing.push(failure);
            None
        });
        let reduction = reduced::notice(&base, spec.configuration, Options::of(spec), &seeds);
        let report = Report {
            spec,
            summary: &summary,
            speed: &speed,
            impacts: &impacts,
            provenance: &provenance,
            notices: self.notices.iter().cloned().chain(reduction).chain(provenance.notice()).collect(),
            causes: causes::of(&summary.groups, &self.results, dir, self.stopped, self.jobs),
            fixes: causes::fixes(rerun, &self.results, &self.limits, budget, dir, self.jobs),
            extents: causes::extents(rerun, dir),
            minimal,
            results: &self.results,
            known_bugs: known_bugs::count(&self.results),
        };
        write!(out, "{}", report::text(&report, dir, more))?;
        if wants_annotations(outputs.annotate) {
            write!(out, "{}", annotate::github_warnings(&report.known_bugs, |seed| provenance.command(seed)))?;
            write!(out, "{}", annotate::github(&summary.groups, |seed| provenance.command(seed)))?;
            let files = crate::cluster::last_files();
            for group in &summary.groups {
                let cause = self.results[&group.smallest].cause();
                let placed = cause.and_then(|cause| faultline_audit::cause_place(cause, &files));
                write!(out, "{}", placed.map(|diagnostic| diagnostic.github()).unwrap_or_default())?;
            }
        }
        if let Some(dir) = dir {
            let path = dir.join(PAGE);
            let text = page::html(&report, dir);
            match write_atomically(&path, text.as_bytes()) {
                Ok(()) => output::print_stderr(format_args!("Wrote {}", path.display())),
                Err(error) => missing.push(error.into()),
            }
        }
        if let Some(path) = &outputs.json {
            let text = report::json(&report, self.stopped || self.aborted, &self.warnings, &self.not_simulated);
            missing.extend(write_atomically(path, text.as_bytes()).err().map(Failure::from));
        }
        if let Some(path) = &outputs.junit {
            let text = junit::report_scored(spec, &self.results, |seed| provenance.command(seed));
            let text = text.map_err(|error| Failure::Internal(error.into()))?;
            missing.extend(write_atomically(path, text.as_bytes()).err().map(Failure::from));
        }
        if self.stopped {
            let how = if dir.is_some() { "; run the same command to resume" } else { "" };
            writeln!(out, "interrupted{how}")?;
            return Ok(Exit::Interrupted.with_output_errors(missing));
        }
        if summary.cases == 0 {
            return Err(Failure::Input("no schedule was run; allow more time with --for".to_owned()));
        }
        let verdict = match (summary.panics, summary.failures) {
            _ if summary.groups.iter().any(|group| group.law == NOT_REPRODUCIBLE) => Exit::Internal,
            (0, 0) if !impacts.is_undecided() => Exit::Clean,
            (0, _) => Exit::Broken,
            _ => Exit::Internal,
        };
        Ok(verdict.with_output_errors(missing))
    }
}

pub(crate) fn wants_annotations(annotate: Option<Annotate>) -> bool {
    match annotate {
        Some(annotate) => annotate == Annotate::Github,
        None => std::env::var_os("GITHUB_ACTIONS").is_some_and(|value| value == "true"),
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        // An unusable directory counts as bad input, since the user must fix it.
        Self::Input(error.to_string())
    }
}
