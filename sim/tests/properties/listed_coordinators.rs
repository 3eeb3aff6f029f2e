//! A run's groups have the coordinators that a listing shows.
//!
//! Each case lists `__consumer_offsets` with random replicas, ISRs and min ISR, and kills one broker. The listing alone
//! decides whether the group can still commit. `ANSWERS_PROGRAM` selects another build of `sim`.

use std::fmt::Write as _;
use std::process::Command;

use models::id::Group;
use models::kafka::group::offsets_partition;
use models::random::Random;
use sweeps::property_seeds;

use super::harness::{Case, Report, ensure, for_each_seed};
use crate::common::savings::{LONG_POLLS, SHORT_RECOVERY};
use crate::common::{program, write};

const BROKERS: [u64; 4] = [1, 2, 3, 4];
const GROUP: &str = "billing";
/// Seconds for which the broker is down.
const DOWN: u64 = 90;
/// A failover and a rebalance end well before this many seconds.
const LONGEST_FAILOVER: u64 = 65;

/// A partition of `__consumer_offsets`. The first member of its ISR leads it.
struct Partition {
    replicas: Vec<u64>,
    isr: Vec<u64>,
}

fn partition(factor: usize, min_isr: usize, random: &mut Random) -> Partition {
    let mut others = BROKERS.to_vec();
    let replicas = Vec::from_iter((0..factor).map(|_| others.remove(random.below(others.len() as u64) as usize)));
    let mut isr = replicas.clone();
    while isr.len() > min_isr && random.chance(1, 3) {
        isr.remove(random.below(isr.len() as u64) as usize);
    }
    Partition { replicas, isr }
}

fn describe(topic: &str, min_isr: usize, partitions: &[Partition]) -> String {
    let ids = |ids: &[u64]| Vec::from_iter(ids.iter().map(u64::to_string)).join(",");
    let (count, factor) = (partitions.len(), partitions[0].replicas.len());
    let mut text = format!("Topic: {topic}\tPartitionCount: {count}\tReplicationFactor: {factor}\t");
    writeln!(text, "Configs: min.insync.replicas={min_isr}").unwrap();
    for (number, Partition { replicas, isr }) in partitions.iter().enumerate() {
        let (leader, replicas, isr) = (isr[0], ids(replicas), ids(isr));
        writeln!(text, "\tTopic: {topic}\tPartition: {number}\tLeader: {leader}\tReplicas: {replicas}\tIsr: {isr}")
            .unwrap();
    }
    text
}

/// Writes the files of four brokers and a consumer. Returns the flag with their version.
fn write_cluster(case: &mut Case) -> String {
    let is_kraft = case.random.chance(1, 2);
    let min_isr = case.random.within(1, 2);
    let voters = "controller.quorum.voters=101@q1:9093\ncontroller.listener.names=CONTROLLER\n";
    for id in BROKERS {
        let mode = if is_kraft {
            format!("process.roles=broker\nnode.id={id}\n{voters}")
        } else {
            format!("broker.id={id}\nzookeeper.connect=q1:2181\n")
        };
        let text = format!("{mode}listeners=PLAINTEXT://k{id}:9092\nmin.insync.replicas={min_isr}\n");
        write(&case.directory, &format!("conf/broker-{id}.properties"), text);
    }
    if is_kraft {
        let text = format!("process.roles=controller\nnode.id=101\nlisteners=CONTROLLER://q1:9093\n{voters}");
        write(&case.directory, "conf/controller.properties", text);
    }

    write(&case.directory, "conf/consumer.properties", format!("group.id={GROUP}\n"));
    let versions = if is_kraft { ["3.6.2", "4.1.1"] } else { ["2.8.2", "3.9.1"] };
    format!("--kafka-version={}", case.random.pick(&versions))
}

#[test]
fn a_group_loses_its_commits_exactly_if_the_listing_says_so() {
    let seeds = property_seeds(6, 60);
    let mut outages = 0;
    for_each_seed("listed-coordinators", seeds.clone(), |case| {
        let version = write_cluster(case);
        let random = &mut case.random;
        let factor = random.within(1, 3) as usize;
        let min_isr = random.within(1, factor.min(2) as u64) as usize;
        let offsets = Vec::from_iter((0..random.within(1, 3)).map(|_| partition(factor, min_isr, random)));
        // Every broker is in an ISR, so none counts as stopped.
        let orders = [Partition { replicas: BROKERS.to_vec(), isr: BROKERS.to_vec() }];
        let listing = describe("orders", 1, &orders) + &describe("__consumer_offsets", min_isr, &offsets);
        write(&case.directory, "conf/topics.txt", listing);

        let own = &offsets[usize::from(offsets_partition(&Group(GROUP.into()), offsets.len() as u32).partition)];
        let candidates = if random.chance(2, 3) { &own.replicas[..] } else { &BROKERS[..] };
        let victim = *random.pick(candidates);
        let is_blocked = own.isr.iter().filter(|id| **id != victim).count() < min_isr;
        outages += u64::from(is_blocked);

        let mut sim = std::env::var_os("ANSWERS_PROGRAM").map_or_else(program, Command::new);
        sim.current_dir(&case.directory).env("FAULTLINE_FIX_RERUNS", "0");
        sim.args(["run", "--cluster=conf", "--format=json", "--rate=1", &version]).arg(format!("--seed={}", case.seed));
        sim.arg(format!("--fault=kill broker{victim} for {DOWN}s"));
        let report = Report::of(&sim.args(LONG_POLLS.split(' ')).args(SHORT_RECOVERY.split(' ')).output().unwrap())?;

        let seconds = report.summary()["read_outage_ns"].as_u64().unwrap() / 1_000_000_000;
        let (replicas, isr) = (&own.replicas, &own.isr);
        ensure!(
            is_blocked == (seconds > LONGEST_FAILOVER),
            "killing broker {victim} stalled the group for {seconds} s; replicas {replicas:?}, ISR {isr:?}, min {min_isr}"
        );
        Ok(())
    });
    assert!(seeds.clone().count() < 6 || (1..seeds.count() as u64).contains(&outages), "{outages} outages");
}
