//! Renders an audit as text.

use faultline_import::escape_controls;
use faultline_report::html::sheet::Grid;
use faultline_report::text::{details, next_step};

use super::report::{Report, Rows};
use super::sections::Section;

/// Renders labelled lines.
pub fn rows(rows: Rows) -> String {
    let mut out = String::new();
    for (label, lines) in rows {
        details::rows(&mut out, label, lines.iter().map(|line| escape_controls(line).into_owned()));
    }
    out
}

/// Returns the headline and the findings.
pub fn opening(report: &Report) -> String {
    format!("{}\n{}", report.first_line(), rows(report.analysed()))
}

/// Returns the rows on the runs. `repeats_marks` is for a headline that was printed before them.
pub fn simulated(report: &Report, repeats_marks: bool) -> String {
    rows(report.simulated(repeats_marks))
}

/// Returns everything from the fix on.
pub fn closing(report: &Report, is_verbose: bool) -> String {
    let mut out = rows(report.advice());
    out.extend(report.clusters.iter().flat_map(|cluster| report.sections(cluster, is_verbose)).map(section));
    out += &rows(vec![("Input", report.remarks.clone())]);
    if !report.commands.is_empty() {
        out += "\nWhat next\n";
    }
    out.extend(report.commands.iter().map(|command| next_step(command.what, &command.text)));
    out
}

pub(super) fn section(section: Section) -> String {
    match section {
        Section::List(title, lines) => format!("\n{title}\n{}", rows(lines)),
        Section::Table(grid) => format!("\n{}\n{}", grid.title, table(&grid)),
    }
}

/// Renders a table.
pub fn table(grid: &Grid) -> String {
    let head = [grid.corner].into_iter().chain(grid.head.iter().map(String::as_str)).collect();
    let body =
        grid.rows.iter().map(|row| [&*row.name].into_iter().chain(row.cells.iter().map(|cell| &*cell.text)).collect());
    let lines: Vec<Vec<&str>> = [head].into_iter().chain(body).collect();

    let width = |column: usize| lines.iter().map(|line| line[column].chars().count()).max().unwrap_or(0);
    let pad = |(column, cell): (usize, &&str)| format!("  {cell:<0$}", width(column));
    lines.iter().map(|line| line.iter().enumerate().map(pad).collect::<String>().trim_end().to_owned() + "\n").collect()
}
