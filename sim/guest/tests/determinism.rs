//! Runs repeat exactly, snapshots continue exactly, and a guest that breaks this is named.

use std::ops::ControlFlow;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use axum::{Router, routing::get};
use bytes::Bytes;
use faultline_guest::net::{Connector, TcpListener};
use faultline_guest::{self as guest, Guests, Phase, Result};
use faultline_report::plan::Plan;
use faultline_run::run::Run;
use faultline_types::observation::Observed;
use faultline_types::time::{Instant, Span};
use http_body_util::{BodyExt, Empty};
use hyper_util::{client::legacy::Client, rt::TokioExecutor};
use tokio::time::{sleep, timeout};

use crate::findings::backend;
use crate::{run, scenario};

const SECOND: Duration = Duration::from_secs(1);
const GUESTS: &str = "a: {}, user: {client: true}";

/// Sends requests at random times, and lets `select!` choose between ready branches.
async fn caller(is_http2: bool) -> Result {
    let client = Client::builder(TokioExecutor::new()).http2_only(is_http2).build::<_, Empty<Bytes>>(Connector);
    while guest::phase() < Phase::Final {
        let _ = timeout(SECOND, guest::measure("get", client.get("http://a/".parse()?))).await;
        let pause = tokio::select! { () = async {} => 300, () = async {} => 700 };
        sleep(Duration::from_millis(pause + guest::random() % 100)).await;
        guest::with_shared(|calls: &mut u64| {
            *calls += 1;
            guest::gauge("calls", *calls);
        });
    }
    Ok(())
}

fn finish(run: Run) -> faultline_record::record::Outcome {
    run.finish(&mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(())).outcome
}

#[test]
fn a_snapshot_continues_like_the_original_on_any_thread() {
    let guests = Guests::new().host("a", backend).client("user", || caller(false));
    let scenario = guests.attach(scenario(GUESTS, "schedule: {chaos: {faults: 6, lengths: 1s..10s}}"));
    let mut fingerprints = std::collections::BTreeSet::new();
    for seed in 0..6 {
        let plan = Plan::new(scenario.clone(), seed.into());
        let mut run = plan.begin();
        run.advance_to(Instant::ZERO + Span::from_secs(40), &mut |_: &Observed| {}, &mut |_| ControlFlow::Continue(()));
        let copy = run.clone();
        let moved = run.clone();
        let expected = finish(plan.begin());
        assert_eq!(std::thread::scope(|scope| scope.spawn(|| finish(moved)).join().unwrap()), expected);
        assert_eq!([finish(copy), finish(run)], [expected.clone(), expected.clone()]);
        assert_eq!(expected.violation, None);
        fingerprints.insert(expected.fingerprint);
    }
    assert_eq!(fingerprints.len(), 6);
}

#[test]
fn the_date_header_does_not_change_a_run() {
    // Dates of the same length, of which HPACK compresses one better and sends a repeated one as an index.
    let dates: [fn(u64) -> String; 2] =
        [|_| "Sat, 11 Oct 2021 11:11:11 GMT".to_owned(), |call| format!("Wed, 28 Feb 2048 08:{:02}:49 GMT", call % 60)];
    for is_http2 in [false, true] {
        let outcomes = dates.map(|date| {
            let server = move || async move {
                let next = |calls: &mut u32| std::mem::replace(calls, *calls + 1).into();
                let app = Router::new()
                    .route("/", get(move || async move { ([("date", date(guest::with_shared(next)))], "hi") }));
                Ok(axum::serve(TcpListener::bind("0.0.0.0:80").await?, app).await?)
            };
            let guests = Guests::new().host("a", server).client("user", move || caller(is_http2));
            let slow = "schedule: {faults: [{at: 1s, for: 50s, fault: rate, between: [a, user], rate: 64kbit}]}";
            let ran = run(&guests, scenario(GUESTS, slow), 0);
            assert!(ran.answer.headline().ends_with("without a failure"), "{}", ran.answer.headline());
            ran.finished.outcome
        });
        assert_eq!(outcomes[0], outcomes[1], "HTTP/2: {is_http2}");
    }
}

#[test]
#[expect(clippy::disallowed_types, reason = "the planted bug")]
fn hash_order_is_reported_with_the_guest_and_the_first_difference() {
    let guests = Guests::new().host("backend", backend).client("user", || async {
        for port in (1..50).collect::<std::collections::HashSet<u16>>() {
            let _ = guest::net::TcpStream::connect(("backend", port)).await;
        }
        Ok(())
    });
    let failure = guests.check().run().unwrap().expect("the runs differ");
    assert_eq!(failure.invariant, "guest.not-reproducible");
    for text in
        [", in user (", "one run ", "user -> connect to backend, port", "hash order", "the wall clock", "threads"]
    {
        assert!(failure.what.contains(text), "{text}: {failure}");
    }
}

#[test]
fn a_failure_that_depends_on_a_static_is_not_passed_over() {
    static STARTS: AtomicU64 = AtomicU64::new(0);
    let guests = Guests::new().host("backend", backend).client("user", || async {
        guest::invariant("first", STARTS.fetch_add(1, Ordering::Relaxed) > 0, || "only the first run fails");
        Ok(())
    });
    let failure = guests.check().run().unwrap().expect("one run fails");
    assert!(
        failure.invariant == "guest.not-reproducible" && failure.what.contains("passed when it was repeated"),
        "{failure}"
    );
}

#[test]
fn a_snapshot_that_cannot_be_restored_fails_its_run() {
    static STARTS: AtomicU64 = AtomicU64::new(1);
    let guests = Guests::new().host("a", || async {
        guest::gauge("starts", STARTS.fetch_add(1, Ordering::Relaxed));
        Ok(())
    });
    let outcome = finish(Run::start_up(guests.attach(scenario("a: {}", "")), 0).fork(1, &Default::default()));
    assert_eq!(outcome.violation.unwrap().law, "guest.not-reproducible");
}

#[test]
fn the_order_in_which_tokio_drops_tasks_does_not_change_a_run() {
    let crowd = || async {
        let mut streams = tokio::task::JoinSet::new();
        for index in 0..7 {
            let stream = guest::net::TcpStream::connect("a:80").await?;
            streams
                .spawn(async move { stream.readable().await.map(|()| guest::event(format_args!("closed {index}"))) });
        }
        streams.join_all().await.into_iter().try_for_each(|closed| Ok(closed?))
    };
    let guests = Guests::new().host("a", backend).client("user", crowd);
    let fingerprints = [1, 2, 3, 5].map(|skipped_task_ids| {
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        (0..skipped_task_ids).for_each(|_| drop(runtime.spawn(async {})));
        let ran = run(&guests, scenario(GUESTS, "schedule: {faults: [{at: 1s, for: 5s, fault: stop, process: a}]}"), 0);
        assert_eq!(ran.times("closed").len(), 7);
        ran.finished.outcome.fingerprint
    });
    assert_eq!(fingerprints, [fingerprints[0]; 4]);
}

#[test]
fn the_order_in_which_a_pool_closes_connections_does_not_change_a_run() {
    let pool = || async {
        let client = Client::builder(TokioExecutor::new()).build::<_, Empty<Bytes>>(Connector);
        for host in ["a", "b", "192.168.0.1", "192.168.0.2"] {
            client.get(format!("http://{host}/").parse()?).await?.into_body().collect().await?;
        }
        sleep(SECOND).await;
        drop(client);
        sleep(SECOND).await;
        Ok(())
    };
    let guests = Guests::new().host("a", backend).host("b", backend).client("user", pool);
    let outcomes =
        [(); 5].map(|()| run(&guests, scenario("a: {}, b: {}, user: {client: true}", ""), 0).finished.outcome);
    assert!(outcomes.iter().all(|outcome| *outcome == outcomes[0] && outcome.violation.is_none()), "{outcomes:?}");
}
