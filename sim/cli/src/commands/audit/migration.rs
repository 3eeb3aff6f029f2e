//! `sim audit --migration`: rehearses a cluster's migration from ZooKeeper to KRaft, and its rollback.

use std::io::Write;

use clap::ValueEnum;
use faultline_audit::migration::Planned;
use faultline_audit::{Input, Request};

use super::{AuditArgs, AuditOptions, same_audit, settle_all, show, start, timelines, write};
use crate::options::args::Format;
use crate::options::invocation::Invocation;
use crate::{Exit, Failure, output};

/// Audits the migration of the cluster that `chosen` names on the command line.
///
/// # Errors
/// The input is bad, or the output cannot be written.
pub(super) fn audit(
    input: Input,
    chosen: &[String],
    request: &Request,
    args: &AuditArgs,
    options: &AuditOptions,
    invocation: &Invocation,
) -> Result<Exit, Failure> {
    let remarks = input.remarks.clone();
    let planned = Planned::new(input, request, &options.controller_sites).map_err(Failure::Input)?;
    let failures = planned.failures();
    if let Some(wanted) = &args.show {
        return show(&failures, wanted, None);
    }
    let work = start(&failures, args)?;
    let report = planned.simulate(&work);
    if let Some(interrupted) = work.end() {
        return Ok(interrupted);
    }
    let mut report = report?;
    let mut words = same_audit(chosen, invocation);
    words.push("--migration".to_owned());
    if !options.controller_sites.is_empty() {
        words.extend(["--controller-sites".to_owned(), options.controller_sites.join(",")]);
    }
    if invocation.typed.has("survive") {
        let kinds = args.survive.iter().filter_map(|kind| Some(kind.to_possible_value()?.get_name().to_owned()));
        words.extend(["--survive".to_owned(), Vec::from_iter(kinds).join(",")]);
    }
    report.commands = Vec::from_iter(settle_all(&report.settlement(), args, invocation));
    report.commands.extend(timelines(&words, report.notable()));
    let mut out = output::report(args.format);
    match args.format {
        Format::Text => write!(out, "{}", report.text())?,
        Format::Json => {
            remarks.iter().for_each(output::print_stderr);
            report.json().iter().try_for_each(|line| writeln!(out, "{line}"))?;
        }
    }
    out.flush()?;
    let written = [
        output::page(args.page.as_deref(), || report.html()),
        args.out.as_deref().map_or(Ok(()), |path| write(path, &report.runbook().to_yaml())),
    ];
    Ok(Exit::from(report.status(&invocation.gates)).with_output_errors(written.into_iter().filter_map(Result::err)))
}
