//! The same HTTP and TCP hosts on turmoil and on `faultline-guest`, alone and next to many idle hosts.

use std::hint::black_box;

use criterion::{Criterion, SamplingMode, criterion_group, criterion_main};

/// Number of requests of each client. They are 100 ms apart, so a run takes 30 virtual seconds.
const REQUESTS: u32 = 300;

/// Defines a function that runs two servers, three clients and `idle` more hosts, and returns the bytes that the
/// clients received.
macro_rules! workload {
    ($name:ident, $runtime:ident) => {
        fn $name(idle: usize) -> usize {
            use std::cell::Cell;
            use std::convert::Infallible;
            use std::time::Duration;

            use bytes::Bytes;
            use http_body_util::{BodyExt, Empty, Full};
            use hyper::{Request, Response, client::conn::http1 as client, server::conn::http1 as server};
            use hyper_util::rt::TokioIo;
            use tokio::io::{AsyncReadExt, AsyncWriteExt};
            use $runtime::Result;
            use $runtime::net::{TcpListener, TcpStream};

            const PAUSE: Duration = Duration::from_millis(100);

            async fn web() -> Result {
                let listener = TcpListener::bind("0.0.0.0:80").await?;
                let hello = |_| async { Ok::<_, Infallible>(Response::new(Full::new(Bytes::from("hello")))) };
                loop {
                    let stream = TokioIo::new(listener.accept().await?.0);
                    tokio::spawn(server::Builder::new().serve_connection(stream, hyper::service::service_fn(hello)));
                }
            }

            async fn echo() -> Result {
                let listener = TcpListener::bind("0.0.0.0:7").await?;
                let (mut reader, mut writer) = listener.accept().await?.0.into_split();
                tokio::io::copy(&mut reader, &mut writer).await?;
                Ok(())
            }

            async fn browse(received: std::rc::Rc<Cell<usize>>) -> Result {
                let (mut sender, connection) =
                    client::handshake(TokioIo::new(TcpStream::connect("web:80").await?)).await?;
                tokio::spawn(connection);
                let mut ticks = tokio::time::interval(PAUSE);
                for _ in 0..REQUESTS {
                    ticks.tick().await;
                    let body = sender.send_request(Request::new(Empty::<Bytes>::new())).await?.collect().await?;
                    received.update(|bytes| bytes + body.to_bytes().len());
                }
                Ok(())
            }

            async fn ping(received: std::rc::Rc<Cell<usize>>) -> Result {
                let (mut stream, mut ticks) = (TcpStream::connect("echo:7").await?, tokio::time::interval(PAUSE));
                for _ in 0..REQUESTS {
                    ticks.tick().await;
                    stream.write_all(b"hello").await?;
                    let count = stream.read_exact(&mut [0; 5]).await?;
                    received.update(|bytes| bytes + count);
                }
                Ok(())
            }

            let (latency, received) = (Duration::from_millis(15), std::rc::Rc::new(Cell::new(0)));
            let mut builder = $runtime::Builder::new();
            builder.min_message_latency(latency).max_message_latency(latency);
            let mut sim = builder.simulation_duration(Duration::from_secs(60)).rng_seed(1).build();
            sim.host("web", web);
            sim.host("echo", echo);
            (0..idle).for_each(|index| sim.host(format!("idle{index}"), web));
            sim.client("browser1", browse(received.clone()));
            sim.client("browser2", browse(received.clone()));
            sim.client("pinger", ping(received.clone()));
            sim.run().expect("the clients finish");
            received.get()
        }
    };
}

workload!(on_turmoil, turmoil);
workload!(on_faultline, faultline_guest);

fn side_by_side(criterion: &mut Criterion) {
    for idle in [0, 124] {
        let mut group = criterion.benchmark_group(format!("guests-{}-hosts", 5 + idle));
        // turmoil takes over a minute per run with many hosts; flat sampling runs it once per sample.
        group.sample_size(10).sampling_mode(SamplingMode::Flat);
        for (name, run) in [("faultline", on_faultline as fn(usize) -> usize), ("turmoil", on_turmoil)] {
            group.bench_function(name, |bencher| {
                bencher.iter(|| assert_eq!(run(black_box(idle)), 3 * 5 * REQUESTS as usize));
            });
        }
        group.finish();
    }
}

criterion_group!(guests, side_by_side);
criterion_main!(guests);
