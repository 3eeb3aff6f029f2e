//! The edits and commands that make a tested fix, as rows under its sentence.

use super::RunResult;

/// Lines under their labels.
pub type Rows = Vec<(&'static str, Vec<String>)>;

/// The instructions of one fix.
#[derive(Clone, Debug, Default)]
pub struct Steps {
    /// The rows for the first block.
    pub brief: Rows,
    /// The same with the warnings and the rollback.
    pub complete: Rows,
}

/// Stores the instructions of the fix that has these `texts`.
pub fn set(result: &mut RunResult, texts: impl IntoIterator<Item = String>, steps: &Steps) {
    result.steps.extend(texts.into_iter().map(|text| (text, steps.clone())));
}

/// Returns `Fix` rows with these texts, each followed by its instructions if it has any.
pub fn rows(result: &RunResult, fixes: impl IntoIterator<Item = String>, is_complete: bool) -> Rows {
    let mut rows = Rows::new();
    for fix in fixes {
        let own = result.steps.get(&fix).map(|steps| if is_complete { &steps.complete } else { &steps.brief });
        match rows.last_mut() {
            Some(("Fix", lines)) => lines.push(fix),
            _ => rows.push(("Fix", vec![fix])),
        }
        rows.extend(own.into_iter().flatten().cloned());
    }
    rows
}
