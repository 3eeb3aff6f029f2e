//! Results of `sim dr` as JSON Lines and CSV.

use std::io::{self, Write};

use faultline_audit_core::dr::figures::Failback;
use faultline_types::time::Span;
use serde_json::json;

use super::results::Cell;

/// Writes one JSON object per run. `assumed` has a sentence for each cluster that no file describes.
pub fn json_lines(out: &mut impl Write, cells: &[Cell], assumed: &[String]) -> io::Result<()> {
    for Cell { strategy, disaster, metrics } in cells {
        for (seed, metrics) in metrics {
            let line = json!({
                "type": "disaster",
                "strategy": strategy.word(),
                "disaster": disaster.word(),
                "seed": seed,
                "assumptions": assumed,
                "rto_ns": metrics.rto,
                "rpo_ns": metrics.rpo,
                "write_outage_ns": metrics.write_outage,
                "lost": metrics.lost,
                "stranded": metrics.stranded,
                "again": metrics.again,
                "skipped": metrics.skipped,
                "apart": metrics.apart,
                "behind": metrics.behind.map(|(records, age)| json!({"records": records, "age_ns": age})),
                "between_sites": metrics.between_sites,
                "copies": metrics.copies,
                "back": metrics.back.map(|back| json!({
                    "copied_ns": back.copied,
                    "rto_ns": back.rto,
                    "left": back.left,
                    "duplicates": back.duplicates,
                    "reordered": back.reordered,
                    "again": back.again,
                })),
            });
            writeln!(out, "{line}")?;
        }
    }
    Ok(())
}

/// Writes a header and one row per run.
pub fn csv(out: &mut impl Write, cells: &[Cell]) -> io::Result<()> {
    writeln!(
        out,
        "strategy,disaster,seed,rto_ms,rpo_ms,lost,stranded,again,skipped,between_sites,copies,apart,\
         back_copied_ms,back_rto_ms,back_left,back_duplicates,back_reordered,back_again,write_outage_ms"
    )?;
    for Cell { strategy, disaster, metrics } in cells {
        for (seed, run) in metrics {
            // Empty if writes never resumed.
            let rto = run.rto.map_or_else(String::new, |rto| rto.as_ms().to_string());
            let strategy = strategy.word();
            let disaster = disaster.word();
            let rpo = run.rpo.as_ms();
            writeln!(
                out,
                "{strategy},{disaster},{seed},{rto},{rpo},{},{},{},{},{},{},{},{},{}",
                run.lost,
                run.stranded,
                run.again,
                run.skipped,
                run.between_sites,
                run.copies,
                run.apart,
                failback_columns(run.back),
                run.write_outage.as_ms()
            )?;
        }
    }
    Ok(())
}

/// Formats the failback columns, which are empty without a failback.
fn failback_columns(back: Option<Failback>) -> String {
    let Some(Failback { copied, rto, left, duplicates, reordered, again }) = back else { return ",,,,,".to_owned() };
    let ms = |span: Option<Span>| span.map_or_else(String::new, |span| span.as_ms().to_string());
    format!("{},{},{left},{duplicates},{reordered},{again}", ms(copied), ms(rto))
}
