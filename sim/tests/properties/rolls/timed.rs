//! The verdict on two stops at fixed times, against a run of them.

use sweeps::property_seeds;

use super::{RollCase, VERDICTS, answer, rank, run};

#[test]
fn safe_timed_stops_have_no_partition_out_of_service_in_their_run() {
    let seeds = property_seeds(8, 200);
    let (mut counts, mut outages) = ([0; 3], 0);
    for seed in seeds.clone() {
        let mut case = RollCase::generate(seed);
        // After a stop that is in effect a kill, partitions have no leader for a while, which the check calls a stall.
        case.sets.clear();
        let (yaml, stops) = (case.yaml().replace("  nodes:\n", ""), case.timed_stops(seed));
        let verdict = answer(&yaml, &stops).unwrap_or_else(|why| panic!("seed {seed}: {why}\n{yaml}"));
        counts[rank(&verdict)] += 1;

        if verdict["verdict"] == "SAFE"
            && let Some(outage) = run(&yaml, &stops, seed).unwrap().outage(&case)
        {
            println!("seed {seed}: after {stops}, {outage}\n{yaml}");
            outages += 1;
        }
    }

    println!("seeds {seeds:?}: {VERDICTS:?} are {counts:?}, and {outages} SAFE schedules had an outage");
    assert_eq!(outages, 0);
    if seeds.count() >= 30 {
        assert!(counts.iter().all(|count| *count > 0));
    }
}
