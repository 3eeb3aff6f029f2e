//! The cost of cloning a run and advancing the clone by 100 virtual milliseconds. One element is one such fork.
//!
//! ```text
//! cargo bench -p benches --bench forks
//! ```

use std::hint::black_box;
use std::ops::ControlFlow;

use benches::w1::{self, Transport};
use criterion::measurement::WallTime;
use criterion::{BatchSize, BenchmarkGroup, Criterion, Throughput, criterion_group, criterion_main};
use models::observation::Observed;
use models::time::{Instant, Span};
use scenarios::schedule::Schedule;
use sim::run::Run;

const SEED: u64 = 7;
/// Virtual time by which a fork advances.
const STRETCH: Span = Span::from_ms(100);
/// Time of the fork: mid-run, with accumulated state.
const MOMENT: Instant = Instant::from_ns(200_000_000_000);

/// Measures clones and forks.
fn measure<R: Clone>(group: &mut BenchmarkGroup<'_, WallTime>, run: &R, advance: impl Fn(&mut R)) {
    group.throughput(Throughput::Elements(1));
    group.bench_function("clone-and-drop", |bencher| bencher.iter(|| drop(black_box(run.clone()))));
    group.bench_function("fork-100ms", |bencher| {
        bencher.iter(|| {
            let mut fork = run.clone();
            advance(&mut fork);
            black_box(fork)
        });
    });
    // Excludes the clone and the drop, but includes the copying that the clone deferred.
    group.bench_function("go-on-100ms", |bencher| {
        bencher.iter_batched_ref(|| run.clone(), &advance, BatchSize::SmallInput);
    });
}

fn engine(criterion: &mut Criterion) {
    let no_observer = &mut |_: &Observed| {};
    for (name, transport) in [("w1-forks/datagrams", Transport::Datagram), ("w1-forks/streams", Transport::Stream)] {
        let mut sim = w1::simulation(SEED, transport, w1::FULL);
        sim.run_until(MOMENT, no_observer);
        measure(&mut criterion.benchmark_group(name), &sim, |sim| {
            sim.run_until(sim.now() + STRETCH, &mut |_: &Observed| {});
        });
    }
}

fn stretch_cluster(criterion: &mut Criterion) {
    let scenario = scenarios::library::find("stretch-cluster").expect("it is the default").scenario();
    let mut scenario = scenario.unwrap_or_else(|errors| panic!("{errors:?}"));
    // The default of 100 partitions, and the 10 that fuzzing uses.
    for partitions in [100, 10] {
        (scenario.workload.topics, scenario.workload.partitions) = (partitions / 10, 10);
        let schedule = Schedule::draw(&scenario, SEED);
        let mut run = Run::new(scenario.clone(), SEED, &schedule);
        let advance = |run: &mut Run, until| {
            run.advance_to(until, &mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()));
        };
        advance(&mut run, MOMENT);
        assert!(!run.is_over(), "seed {SEED} with {partitions} partitions ended at {}", run.now());
        let mut group = criterion.benchmark_group(format!("stretch-cluster-forks/{partitions}-partitions"));
        measure(&mut group, &run, |run| advance(run, run.now() + STRETCH));
    }
}

criterion_group!(forks, engine, stretch_cluster);
criterion_main!(forks);
