//! The runs of `sim dr`, and their results by strategy and disaster.

use std::collections::BTreeMap;
use std::ops::Range;

use faultline_audit_core::dr::disaster::{Disaster, Operator};
use faultline_audit_core::dr::figures::Figures;
use faultline_audit_core::dr::measure;
use faultline_audit_core::dr::strategy::Strategy;
use faultline_report::result::Kind;
use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;
use faultline_scenario::expect::DecisiveFindings;

/// Results of one strategy in one disaster, by seed.
pub struct Cell {
    pub(super) strategy: Strategy,
    pub(super) disaster: Disaster,
    pub(super) metrics: Vec<(u64, Figures)>,
}

impl Cell {
    /// Returns the findings that fail each run under the gates.
    pub fn failures(&self, gates: &Gates) -> impl Iterator<Item = DecisiveFindings> {
        self.metrics.iter().map(|(_, figures)| {
            let fails = |id| match Kind::named(id) {
                Kind::LostRecords if gates.limits.max_lost.is_some() => Some(figures.lost) > gates.limits.max_lost,
                _ if gates.accepted.has(id) => false,
                Kind::LostRecords => figures.lost > 0,
                Kind::SkippedRecords => figures.skipped > 0,
                Kind::NotRecovered => figures.rto.is_none(),
                _ => false,
            };
            DecisiveFindings::of(fails)
        })
    }
}

/// All combinations to run. Each numbered task takes one strategy through every disaster with one seed.
pub struct Matrix {
    /// The strategies, each with its scenario.
    pub strategies: Vec<(Strategy, Scenario)>,
    /// The disasters that each strategy meets.
    pub disasters: Vec<Disaster>,
    /// The operator's reaction times.
    pub operator: Operator,
    /// The seeds of each cell.
    pub seeds: Range<u64>,
}

impl Matrix {
    /// Returns the number of tasks.
    pub fn tasks(&self) -> u64 {
        (self.seeds.end - self.seeds.start).saturating_mul(self.strategies.len() as u64)
    }

    /// Returns the index of a task's strategy, and its seed.
    fn task(&self, number: u64) -> (usize, u64) {
        let seeds = self.seeds.end - self.seeds.start;
        // The last strategies take longest. Start them first, so that no core is idle at the end.
        (self.strategies.len() - 1 - (number / seeds) as usize, self.seeds.start + number % seeds)
    }

    /// Runs a task, and returns the metrics of each disaster.
    ///
    /// # Errors
    /// Those of [`measure()`].
    pub fn run(&self, number: u64) -> Result<Vec<Figures>, String> {
        let (index, seed) = self.task(number);
        let (strategy, scenario) = &self.strategies[index];
        measure(scenario, *strategy, &self.disasters, &self.operator, seed)
    }

    /// Sorts the results of the finished tasks into cells.
    ///
    /// # Errors
    /// That of the first task that failed.
    pub fn cells(&self, runs: BTreeMap<u64, Result<Vec<Figures>, String>>) -> Result<Vec<Cell>, String> {
        let mut cells = Vec::new();
        for &(strategy, _) in &self.strategies {
            for &disaster in &self.disasters {
                cells.push(Cell { strategy, disaster, metrics: Vec::new() });
            }
        }

        for (number, metrics) in runs {
            let (index, seed) = self.task(number);
            let own = &mut cells[index * self.disasters.len()..][..self.disasters.len()];
            for (cell, metrics) in own.iter_mut().zip(metrics?) {
                cell.metrics.push((seed, metrics));
            }
        }
        Ok(cells)
    }
}
