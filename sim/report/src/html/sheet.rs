//! HTML report of many runs: a campaign, a table of outcomes, a disaster recovery comparison.
//!
//! A [`Sheet`] is a list of parts. All text is shown as text, never as markup, except that a span between backticks is
//! set as code.

use serde::Serialize;

use super::Command;
use crate::result::answer::Status;

/// Report of many runs.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Sheet {
    /// Page heading.
    pub title: String,
    /// Summary: a headline, then any further lines. A leading `PASS`, `DEGRADED` or `FAIL` becomes a green, amber or
    /// red badge and colours the header.
    pub verdict: String,
    /// Colour of a header whose verdict has no status word: green if true, otherwise red.
    pub clean: bool,
    /// Sections, in page order.
    pub parts: Vec<Part>,
    /// Suggested follow-up commands.
    pub commands: Vec<Command>,
}

/// Section of a sheet.
#[derive(Clone, Debug, Serialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub enum Part {
    /// One square per seed, coloured by the kind of failure.
    Cases(Cases),
    /// Bar chart of shares.
    Bars(Bars),
    /// Table with coloured cells.
    Grid(Grid),
    /// One dot per run, on a logarithmic axis.
    Dots(Dots),
}

/// Seeds of a campaign and their failures.
#[derive(Clone, Debug, Serialize)]
pub struct Cases {
    /// Singular noun for a case: `schedule`, `run`.
    pub one: &'static str,
    /// Seeds that were run, as ascending inclusive ranges.
    pub ran: Vec<(u64, u64)>,
    /// Seeds that failed, each with an index into `failures`.
    pub failed: Vec<(u64, usize)>,
    /// Kinds of failure, most frequent first.
    pub failures: Vec<FailureKind>,
}

/// Seeds of a campaign that have the same verdict and marks.
#[derive(Clone, Debug, Serialize)]
pub struct SeedVerdict {
    /// The verdict.
    pub status: Status,
    /// The marks as text; may be empty.
    pub marks: String,
    /// The seeds, as ascending inclusive ranges.
    pub seeds: Vec<(u64, u64)>,
}

/// Failures with the same signature.
#[derive(Clone, Debug, Serialize)]
pub struct FailureKind {
    /// Title: the violated invariant or the missed limit, with whatever tells this kind from others.
    pub law: String,
    /// Description of the failure in the smallest seed. Labelled rows may follow, laid out as on the terminal.
    pub what: String,
    /// Number of seeds that failed this way.
    pub seeds: u64,
    /// Commands that reproduce it.
    pub commands: Vec<Command>,
}

/// Bar chart of shares.
#[derive(Clone, Debug, Serialize)]
pub struct Bars {
    /// Section heading.
    pub title: String,
    /// Label and share, from 0 to 1, of each bar.
    pub bars: Vec<(String, f64)>,
}

/// Severity of a result, shown as a colour and a symbol.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Tone {
    /// No colour: informational.
    #[default]
    None,
    /// Green: PASS.
    Good,
    /// Amber: DEGRADED.
    Slight,
    /// Red: FAIL.
    Bad,
}

impl From<Status> for Tone {
    fn from(status: Status) -> Self {
        match status {
            Status::Pass => Self::Good,
            Status::Degraded | Status::CannotJudge => Self::Slight,
            Status::Fail => Self::Bad,
        }
    }
}

/// Table.
#[derive(Clone, Debug, Serialize)]
pub struct Grid {
    /// Section heading.
    pub title: String,
    /// Heading of the column of row names.
    pub corner: &'static str,
    /// Headings of the other columns.
    pub head: Vec<String>,
    /// Rows, from the top.
    pub rows: Vec<Row>,
}

/// Table row.
#[derive(Clone, Debug, Serialize)]
pub struct Row {
    /// Row heading.
    pub name: String,
    /// Description below the heading; may be empty.
    pub about: String,
    /// One cell per column.
    pub cells: Vec<Cell>,
}

/// Table cell.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Cell {
    /// Content; line breaks are kept.
    pub text: String,
    /// Background colour.
    pub tone: Tone,
    /// Number of runs per tone, drawn as a stacked bar; may be empty.
    pub runs: Vec<(Tone, u64)>,
}

/// Dot plot of one metric over many runs.
#[derive(Clone, Debug, Serialize)]
pub struct Dots {
    /// Section heading.
    pub title: String,
    /// Unit of the values.
    pub unit: DotUnit,
    /// Rows, from the top.
    pub rows: Vec<DotRow>,
}

/// Unit of a dot plot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum DotUnit {
    /// Seconds.
    Seconds,
    /// Records.
    Records,
}

/// Runs of one configuration.
#[derive(Clone, Debug, Serialize)]
pub struct DotRow {
    /// Heading shared by adjacent rows.
    pub group: String,
    /// Row label.
    pub name: String,
    /// One value per run; `None` is drawn as "never".
    pub values: Vec<Option<f64>>,
    /// Median and worst value, formatted.
    pub text: String,
}

/// Renders the sheet as one self-contained HTML file.
///
/// # Panics
/// Never: every part of a sheet can be serialised as JSON.
pub fn html(sheet: &Sheet) -> String {
    html_with_verdicts(sheet, &[])
}

/// Like [`html`], and draws the squares of [`Cases`] by their verdicts.
///
/// # Panics
/// Never: every part of a sheet can be serialised as JSON.
pub fn html_with_verdicts(sheet: &Sheet, verdicts: &[SeedVerdict]) -> String {
    #[derive(Serialize)]
    struct Data<'a> {
        #[serde(flatten)]
        sheet: &'a Sheet,
        verdicts: &'a [SeedVerdict],
    }
    super::filled(
        include_str!("sheet.html"),
        &[("{{sheet.css}}", include_str!("sheet.css")), ("{{sheet.js}}", include_str!("sheet.js"))],
        &serde_json::to_string(&Data { sheet, verdicts }).expect("a sheet has only string keys"),
    )
}

#[test]
fn user_text_is_not_interpreted_as_markup() {
    let name = "</script><script>alert(1)</script>{{sheet.js}}";
    let html = html(&Sheet { title: name.to_owned(), ..Sheet::default() });
    assert!(!html.contains("<script>alert") && html.contains("\\u003c/script>\\u003cscript>alert(1)"));
    assert_eq!(html.matches("{{").count(), 1, "only the name has braces, and it was not expanded");
}
