//! One source, compiled against turmoil and against this crate, sees the same on a healthy network.

macro_rules! transcript {
    ($name:ident, $runtime:ident) => {
        fn $name() -> Vec<String> {
            use std::cell::RefCell;
            use std::rc::Rc;
            use std::time::Duration;

            use tokio::io::{AsyncReadExt, AsyncWriteExt};
            use $runtime::net::{TcpListener, TcpStream, UdpSocket, lookup_host};

            let latency = Duration::from_millis(15);
            let seen = Rc::new(RefCell::new(Vec::new()));
            let log = |seen: &Rc<RefCell<Vec<String>>>| {
                let seen = Rc::clone(seen);
                move |line: String| seen.borrow_mut().push(line)
            };
            let mut sim = $runtime::Builder::new().min_message_latency(latency).max_message_latency(latency).build();
            sim.host("server", || {
                let log = log(&seen);
                async move {
                    let listener = TcpListener::bind("0.0.0.0:80").await?;
                    let socket = UdpSocket::bind("0.0.0.0:53").await?;
                    log(format!("second bind: {:?}", TcpListener::bind("0.0.0.0:80").await.err().map(|it| it.kind())));
                    let (mut stream, peer) = listener.accept().await?;
                    log(format!("accepted {peer} on {}", stream.local_addr()?));
                    let mut request = Vec::new();
                    stream.read_to_end(&mut request).await?;
                    stream.write_all(&request.to_ascii_uppercase()).await?;
                    drop(stream);
                    let mut buffer = [0; 4];
                    let (length, from) = socket.recv_from(&mut buffer).await?;
                    log(format!("datagram {:?} from {from}", &buffer[..length]));
                    socket.send_to(b"pong", from).await?;
                    std::future::pending().await
                }
            });
            let log = log(&seen);
            sim.client("client", async move {
                tokio::time::sleep(Duration::from_secs(1)).await;
                log(format!("elapsed {:?}, {:?}", $runtime::elapsed(), lookup_host("server:80").await?.next()));
                let mut stream = TcpStream::connect("server:80").await?;
                log(format!("connected {} to {}", stream.local_addr()?, stream.peer_addr()?));
                stream.write_all(&b"half-close ".repeat(500)).await?;
                stream.shutdown().await?;
                log(format!("write after shutdown: {:?}", stream.write(b"x").await.map_err(|it| it.kind())));
                let mut reply = String::new();
                stream.read_to_string(&mut reply).await?;
                log(format!("{} bytes, {:?}", reply.len(), &reply[..11]));
                for address in ["server:81", "nobody:80"] {
                    log(format!("{address}: {:?}", TcpStream::connect(address).await.err().map(|it| it.kind())));
                }
                let (socket, sent) = (UdpSocket::bind("0.0.0.0:5353").await?, $runtime::elapsed());
                socket.send_to(b"truncated", "server:53").await?;
                let (length, from) = socket.recv_from(&mut [0; 16]).await?;
                log(format!("{length} bytes from {from} after {:?}", $runtime::elapsed() - sent));
                Ok(())
            });
            sim.run().unwrap();
            drop(sim);
            // `connect` returns before `accept` here, and after it in turmoil.
            let mut seen = seen.take();
            seen.sort();
            seen
        }
    };
}

transcript!(on_turmoil, turmoil);
transcript!(on_faultline, faultline_guest);

#[test]
fn a_host_sees_the_same_addresses_bytes_errors_and_latency() {
    let seen = on_faultline();
    assert_eq!(seen, on_turmoil());
    assert_eq!(seen.len(), 10, "{seen:#?}");
}
