//! A test names the failing seed and leaves a shrunk schedule.

use std::time::Duration;

use axum::{Router, routing::get};
use bytes::Bytes;
use faultline_guest::net::{Connector, TcpListener, TcpStream};
use faultline_guest::{self as guest, Failure, Guests, Phase, Result};
use http_body_util::Empty;
use hyper_util::{client::legacy::Client, rt::TokioExecutor};
use tokio::io::AsyncReadExt;
use tokio::time::{Instant, sleep, timeout};

use crate::{run, scenario};

const SECOND: Duration = Duration::from_secs(1);

pub(crate) async fn backend() -> Result {
    let app = Router::new().route("/", get(|| async { "hello" }));
    Ok(axum::serve(TcpListener::bind("0.0.0.0:80").await?, app).await?)
}

/// Calls the backend once a second, and requires every call to end within 5 s.
async fn caller(limit: Duration) -> Result {
    let client = Client::builder(TokioExecutor::new()).build::<_, Empty<Bytes>>(Connector);
    while guest::phase() < Phase::Final {
        let began = Instant::now();
        let _ = timeout(limit, guest::measure("get", client.get("http://backend/".parse()?))).await;
        guest::invariant("prompt", began.elapsed() < SECOND * 5, || format!("a call took {:?}", began.elapsed()));
        sleep(SECOND).await;
    }
    Ok(())
}

fn failure(guests: &Guests) -> Failure {
    let dir = tempfile::tempdir().unwrap();
    guests.check().shrink_runs(0).output_dir(dir.path()).run().unwrap().expect("the run fails")
}

fn alone<F: Future<Output = Result> + 'static>(program: fn() -> F) -> Guests {
    Guests::new().host("backend", backend).client("user", program)
}

#[test]
fn a_missing_timeout_is_found_shrunk_and_repeated_from_its_files() {
    let with_limit = |limit| Guests::new().host("backend", backend).client("user", move || caller(limit));
    with_limit(SECOND * 3).check().seeds(0..10).assert_passes();

    let dir = tempfile::tempdir().unwrap();
    let guests = with_limit(SECOND * 3_600);
    let failure = guests.check().seeds(0..10).output_dir(dir.path()).run().unwrap().expect("a seed fails");
    assert_eq!((failure.invariant.as_str(), failure.shrunk.as_ref().unwrap().faults.len()), ("guest.prompt", 1));
    let text = failure.to_string();
    assert!(
        text.contains(&format!("seed {}: guest.prompt", failure.seed)) && text.contains("Shrunk schedule\n  f0 at"),
        "{text}"
    );

    let [replay, page, shrunk] = [0, 1, 2].map(|index| failure.files[index].1.clone().unwrap());
    assert!(std::fs::read_to_string(page).unwrap().contains("guest.prompt"));
    let record = faultline_record::file::read(&replay).unwrap();
    assert_eq!(run(&guests, record.scenario, failure.seed).finished.outcome, record.outcome);
    let again = guests.check().scenario(shrunk.as_path()).seed(failure.seed).shrink_runs(0).output_dir(dir.path());
    assert_eq!(again.run().unwrap().unwrap().invariant, "guest.prompt");
}

#[test]
fn a_panic_in_a_spawned_task_names_its_guest_and_line() {
    let failure = failure(&alone(|| async {
        tokio::spawn(async { panic!("planted {}", 1) });
        std::future::pending().await
    }));
    assert_eq!(failure.invariant, "guest.panic");
    assert!(
        failure.what.contains(concat!("user: panicked at ", file!())) && failure.what.contains("planted 1"),
        "{failure}"
    );
}

#[test]
fn tasks_that_never_wait_are_findings() {
    let yielding = alone(|| async {
        loop {
            tokio::task::yield_now().await;
        }
    });
    let ignoring_eof = alone(|| async {
        let mut stream = TcpStream::connect("backend:80").await?;
        tokio::io::AsyncWriteExt::shutdown(&mut stream).await?;
        loop {
            let _ = stream.read(&mut [0]).await?;
        }
    });
    let blocking = alone(|| async {
        loop {
            std::thread::park();
        }
    });
    for (guests, text) in [(yielding, "polled"), (ignoring_eof, "calls"), (blocking.hang_limit(SECOND / 5), "`.await`")]
    {
        let failure = failure(&guests);
        assert!(
            failure.invariant == "guest.busy" && failure.what.contains("user: ") && failure.what.contains(text),
            "{failure}"
        );
    }
}

#[test]
fn a_client_must_return_successfully() {
    let refused = failure(&alone(|| async { Ok(TcpStream::connect("backend:81").await.map(drop)?) }));
    assert!(refused.invariant == "guest.error" && refused.what.contains("connection refused"), "{refused}");
    let slow = failure(&alone(|| async {
        guest::reached(Phase::Final).await;
        sleep(SECOND * 21).await;
        Ok(())
    }));
    assert_eq!(slow.invariant, "guest.unfinished");
    let hung = failure(&Guests::new().client("alone", std::future::pending));
    assert_eq!(hung.invariant, "guest.unfinished");
}

#[test]
fn a_server_that_keeps_exiting_after_the_faults_fails_the_run() {
    let failure = failure(&Guests::new().host("a", || async {
        let _first = TcpListener::bind("0.0.0.0:80").await?;
        Ok(TcpListener::bind("0.0.0.0:80").await.map(drop)?)
    }));
    assert!(failure.invariant == "guest.error" && failure.what.contains("had ended: address in use"), "{failure}");
}

#[test]
#[should_panic(expected = "the program `backend` is registered twice")]
fn a_program_cannot_replace_another() {
    drop(alone(backend).host("backend", backend));
}

#[test]
fn misuse_is_explained() {
    let missing = alone(backend).check().scenario(scenario("a: {program: typo}", "")).run().unwrap_err().to_string();
    assert_eq!(missing, "guest `a` runs the program `typo`, which is not registered; registered: backend, user");
    let demoted = alone(backend).check().scenario(scenario("user: {}", "")).run().unwrap_err().to_string();
    assert!(demoted.ends_with("add `client: true` to it"), "{demoted}");
    let plain = faultline_campaigns::check::check(scenario("a: {}", "")).run().unwrap_err().to_string();
    assert!(plain.contains("this executable does not contain their code"), "{plain}");
    let role = failure(&alone(|| async {
        guest::announce("leader", 0);
        Ok(())
    }));
    assert!(role.what.contains("add `roles: [leader]` to `user`"), "{role}");
    let real = failure(&alone(|| async { Ok(tokio::net::TcpListener::bind("127.0.0.1:0").await.map(drop)?) }));
    assert!(real.invariant == "guest.panic" && real.what.contains("use `faultline_guest::net`"), "{real}");
}

#[test]
fn a_guests_text_cannot_control_the_terminal() {
    let guests = Guests::new().host("a", || async {
        guest::event("one\n\x1b[2Jtwo");
        Ok(())
    });
    assert_eq!(run(&guests, scenario("a: {}", ""), 0).times("a: one  [2Jtwo").len(), 1);
}
