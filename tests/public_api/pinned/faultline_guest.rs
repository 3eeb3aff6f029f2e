// @generated from 5401bd1a by tests/public_api/generator/pin.py. Do not edit.

use crate::any;
fn faultline_guest__Builder() {
    use faultline_guest::Builder as It;
    let _: fn() -> faultline_guest::Builder = <faultline_guest::Builder>::new;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, std::time::SystemTime) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::epoch;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, std::time::Duration) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::simulation_duration;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, std::time::Duration) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::tick_duration;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, faultline_guest::IpVersion) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::ip_version;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, std::time::Duration) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::min_message_latency;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, std::time::Duration) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::max_message_latency;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, f64) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::fail_rate;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, f64) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::repair_rate;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, std::ops::RangeInclusive<u16>) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::ephemeral_ports;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, usize) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::tcp_capacity;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, usize) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::udp_capacity;
    let _: for<'this> fn(&'this mut faultline_guest::Builder) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::enable_tokio_io;
    let _: for<'this> fn(&'this mut faultline_guest::Builder) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::enable_random_order;
    let _: for<'this> fn(&'this mut faultline_guest::Builder, u64) -> &'this mut faultline_guest::Builder = <faultline_guest::Builder>::rng_seed;
    { fn pin<'a>(a0: &faultline_guest::Builder) -> faultline_guest::Sim<'a> { let _: fn(&faultline_guest::Builder) -> faultline_guest::Sim<'a> = <faultline_guest::Builder>::build; <faultline_guest::Builder>::build(a0) } }
    { fn pin<'a>(a0: &faultline_guest::Builder, a1: Box<(dyn rand_core::RngCore)>) -> faultline_guest::Sim<'a> { let _: fn(&faultline_guest::Builder, Box<(dyn rand_core::RngCore)>) -> faultline_guest::Sim<'a> = <faultline_guest::Builder>::build_with_rng; <faultline_guest::Builder>::build_with_rng(a0, a1) } }
    { fn pin(it: Box<faultline_guest::Builder>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_guest__Check() {
    use faultline_guest::Check as It;
    { fn pin(a0: faultline_guest::Check, a1: (impl sim::check::Source)) -> faultline_guest::Check { <faultline_guest::Check>::scenario(a0, a1) } }
    { fn pin(a0: faultline_guest::Check, a1: &str, a2: (impl std::string::ToString)) -> faultline_guest::Check { <faultline_guest::Check>::set(a0, a1, a2) } }
    let _: fn(faultline_guest::Check, std::ops::Range<u64>) -> faultline_guest::Check = <faultline_guest::Check>::seeds;
    let _: fn(faultline_guest::Check, u64) -> faultline_guest::Check = <faultline_guest::Check>::seed;
    let _: fn(faultline_guest::Check, usize) -> faultline_guest::Check = <faultline_guest::Check>::jobs;
    let _: fn(faultline_guest::Check, u64) -> faultline_guest::Check = <faultline_guest::Check>::shrink_runs;
    { fn pin(a0: faultline_guest::Check, a1: (impl std::convert::Into<std::path::PathBuf>)) -> faultline_guest::Check { <faultline_guest::Check>::output_dir(a0, a1) } }
    { fn pin(a0: faultline_guest::Check, a1: (impl std::convert::Into<std::path::PathBuf>)) -> faultline_guest::Check { <faultline_guest::Check>::leaves_in(a0, a1) } }
    let _: fn(faultline_guest::Check) -> std::result::Result<Option<faultline_guest::Failure>, sim::CheckError> = <faultline_guest::Check>::run;
    let _: fn(faultline_guest::Check) = <faultline_guest::Check>::assert_passes;
    { fn pin(it: Box<faultline_guest::Check>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug> { it } }
}
fn faultline_guest__Failure() {
    use faultline_guest::Failure as It;
    fields!(It { scenario: String, seed: u64, invariant: String, what: String, shrunk: Option<scenarios::Scenario>, files: Vec<(&'static str, std::result::Result<std::path::PathBuf, String>)> });
    all_fields!("faultline_guest::Failure", It { scenario: _, seed: _, invariant: _, what: _, shrunk: _, files: _ }, It { ..any() });
    { fn pin(it: Box<faultline_guest::Failure>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_guest__Guests() {
    use faultline_guest::Guests as It;
    let _: fn(&faultline_guest::Guests) -> faultline_guest::Check = <faultline_guest::Guests>::check;
    let _: fn(faultline_guest::Guests) -> std::process::ExitCode = <faultline_guest::Guests>::main;
    let _: fn() -> faultline_guest::Guests = <faultline_guest::Guests>::new;
    { fn pin<F, Fut>(a0: faultline_guest::Guests, a1: &str, a2: F) -> faultline_guest::Guests where F: std::ops::Fn() -> Fut + Send + Sync + 'static, Fut: std::future::Future<Output = faultline_guest::Result> + 'static { let _: fn(faultline_guest::Guests, &str, F) -> faultline_guest::Guests = <faultline_guest::Guests>::host::<F, Fut>; <faultline_guest::Guests>::host::<F, Fut>(a0, a1, a2) } }
    { fn pin<F, Fut>(a0: faultline_guest::Guests, a1: &str, a2: F) -> faultline_guest::Guests where F: std::ops::Fn() -> Fut + Send + Sync + 'static, Fut: std::future::Future<Output = faultline_guest::Result> + 'static { let _: fn(faultline_guest::Guests, &str, F) -> faultline_guest::Guests = <faultline_guest::Guests>::client::<F, Fut>; <faultline_guest::Guests>::client::<F, Fut>(a0, a1, a2) } }
    let _: fn(faultline_guest::Guests, std::time::Duration) -> faultline_guest::Guests = <faultline_guest::Guests>::hang_limit;
    let _: fn(&faultline_guest::Guests, scenarios::Scenario) -> scenarios::Scenario = <faultline_guest::Guests>::attach;
    { fn pin(it: Box<faultline_guest::Guests>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + faultline_run::guests::Launcher + std::default::Default + std::fmt::Debug> { it } }
}
fn faultline_guest__IpVersion() {
    use faultline_guest::IpVersion as It;
    all_variants!("faultline_guest::IpVersion", It::V4, It::V6);
    { fn pin(it: Box<faultline_guest::IpVersion>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_guest__Operation() {
    use faultline_guest::Operation as It;
    let _: fn(&str) -> faultline_guest::Operation = <faultline_guest::Operation>::begin;
    let _: fn(faultline_guest::Operation) = <faultline_guest::Operation>::succeed;
    { fn pin(a0: faultline_guest::Operation, a1: (impl std::fmt::Display)) { <faultline_guest::Operation>::fail(a0, a1) } }
    { fn pin(it: Box<faultline_guest::Operation>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_guest__Phase() {
    use faultline_guest::Phase as It;
    all_variants!("faultline_guest::Phase", It::WarmUp, It::Faults, It::Recovery, It::Final);
    { fn pin(it: Box<faultline_guest::Phase>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_guest__Result() {
    { fn pin<T>(_: &faultline_guest::Result::<T>) { has_type!(*any::<&faultline_guest::Result::<T>>(), std::result::Result<T, Box<(dyn std::error::Error)>>); } }
}
fn faultline_guest__Sim() {
    use faultline_guest::Sim as It;
    { fn pin<'a>(a0: &faultline_guest::Sim<'a>) -> std::time::Duration { let _: fn(&faultline_guest::Sim<'a>) -> std::time::Duration = <faultline_guest::Sim<'a>>::elapsed; <faultline_guest::Sim<'a>>::elapsed(a0) } }
    { fn pin<'a>(a0: &faultline_guest::Sim<'a>) -> std::time::Duration { let _: fn(&faultline_guest::Sim<'a>) -> std::time::Duration = <faultline_guest::Sim<'a>>::since_epoch; <faultline_guest::Sim<'a>>::since_epoch(a0) } }
    { fn pin<'a, F: std::future::Future<Output = faultline_guest::Result> + 'static>(a0: &mut faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddr), a2: F) { <faultline_guest::Sim<'a>>::client::<F>(a0, a1, a2) } }
    { fn pin<'a, F: std::ops::Fn() -> Fut + 'a, Fut: std::future::Future<Output = faultline_guest::Result> + 'static>(a0: &mut faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddr), a2: F) { <faultline_guest::Sim<'a>>::host::<F, Fut>(a0, a1, a2) } }
    { fn pin<'a>(a0: &mut faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddrs)) { <faultline_guest::Sim<'a>>::crash(a0, a1) } }
    { fn pin<'a>(a0: &mut faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddrs)) { <faultline_guest::Sim<'a>>::power_loss(a0, a1) } }
    { fn pin<'a>(a0: &mut faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddrs)) { <faultline_guest::Sim<'a>>::bounce(a0, a1) } }
    { fn pin<'a>(a0: &mut faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddr)) -> bool { <faultline_guest::Sim<'a>>::is_host_running(a0, a1) } }
    { fn pin<'a>(a0: &faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddr)) -> std::net::IpAddr { <faultline_guest::Sim<'a>>::lookup(a0, a1) } }
    { fn pin<'a>(a0: &faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddrs)) -> Vec<std::net::IpAddr> { <faultline_guest::Sim<'a>>::lookup_many(a0, a1) } }
    { fn pin<'a>(a0: &faultline_guest::Sim<'a>, a1: std::net::IpAddr) -> Option<String> { let _: fn(&faultline_guest::Sim<'a>, std::net::IpAddr) -> Option<String> = <faultline_guest::Sim<'a>>::reverse_lookup; <faultline_guest::Sim<'a>>::reverse_lookup(a0, a1) } }
    { fn pin<'a>(a0: &faultline_guest::Sim<'a>, a1: (std::net::IpAddr, std::net::IpAddr)) -> (String, String) { let _: fn(&faultline_guest::Sim<'a>, (std::net::IpAddr, std::net::IpAddr)) -> (String, String) = <faultline_guest::Sim<'a>>::reverse_lookup_pair; <faultline_guest::Sim<'a>>::reverse_lookup_pair(a0, a1) } }
    { fn pin<'a>(a0: &faultline_guest::Sim<'a>, a1: std::time::Duration) { let _: fn(&faultline_guest::Sim<'a>, std::time::Duration) = <faultline_guest::Sim<'a>>::set_max_message_latency; <faultline_guest::Sim<'a>>::set_max_message_latency(a0, a1) } }
    { fn pin<'a>(a0: &faultline_guest::Sim<'a>, a1: f64) { let _: fn(&faultline_guest::Sim<'a>, f64) = <faultline_guest::Sim<'a>>::set_message_latency_curve; <faultline_guest::Sim<'a>>::set_message_latency_curve(a0, a1) } }
    { fn pin<'a>(a0: &mut faultline_guest::Sim<'a>, a1: f64) { let _: fn(&mut faultline_guest::Sim<'a>, f64) = <faultline_guest::Sim<'a>>::set_fail_rate; <faultline_guest::Sim<'a>>::set_fail_rate(a0, a1) } }
    { fn pin<'a>(a0: &faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddrs), a2: (impl faultline_guest::ToIpAddrs), a3: std::time::Duration) { <faultline_guest::Sim<'a>>::set_link_latency(a0, a1, a2, a3) } }
    { fn pin<'a>(a0: &faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddrs), a2: (impl faultline_guest::ToIpAddrs), a3: std::time::Duration) { <faultline_guest::Sim<'a>>::set_link_max_message_latency(a0, a1, a2, a3) } }
    { fn pin<'a>(a0: &mut faultline_guest::Sim<'a>, a1: (impl faultline_guest::ToIpAddrs), a2: (impl faultline_guest::ToIpAddrs), a3: f64) { <faultline_guest::Sim<'a>>::set_link_fail_rate(a0, a1, a2, a3) } }
    { fn pin<'a>(a0: &mut faultline_guest::Sim<'a>) -> faultline_guest::Result { let _: fn(&mut faultline_guest::Sim<'a>) -> faultline_guest::Result = <faultline_guest::Sim<'a>>::run; <faultline_guest::Sim<'a>>::run(a0) } }
    { fn pin<'a>(a0: &mut faultline_guest::Sim<'a>) -> faultline_guest::Result<bool> { let _: fn(&mut faultline_guest::Sim<'a>) -> faultline_guest::Result<bool> = <faultline_guest::Sim<'a>>::step; <faultline_guest::Sim<'a>>::step(a0) } }
    { fn pin<'block>(a0: &faultline_guest::Sim<'block>, a1: (impl faultline_guest::ToIpAddrs), a2: (impl faultline_guest::ToIpAddrs)) { <faultline_guest::Sim<'block>>::partition(a0, a1, a2) } }
    { fn pin<'block>(a0: &faultline_guest::Sim<'block>, a1: (impl faultline_guest::ToIpAddrs), a2: (impl faultline_guest::ToIpAddrs)) { <faultline_guest::Sim<'block>>::partition_oneway(a0, a1, a2) } }
    { fn pin<'block>(a0: &faultline_guest::Sim<'block>, a1: (impl faultline_guest::ToIpAddrs), a2: (impl faultline_guest::ToIpAddrs)) { <faultline_guest::Sim<'block>>::repair(a0, a1, a2) } }
    { fn pin<'block>(a0: &faultline_guest::Sim<'block>, a1: (impl faultline_guest::ToIpAddrs), a2: (impl faultline_guest::ToIpAddrs)) { <faultline_guest::Sim<'block>>::repair_oneway(a0, a1, a2) } }
    { fn pin<'block>(a0: &faultline_guest::Sim<'block>, a1: (impl faultline_guest::ToIpAddrs), a2: (impl faultline_guest::ToIpAddrs)) { <faultline_guest::Sim<'block>>::hold(a0, a1, a2) } }
    { fn pin<'block>(a0: &faultline_guest::Sim<'block>, a1: (impl faultline_guest::ToIpAddrs), a2: (impl faultline_guest::ToIpAddrs)) { <faultline_guest::Sim<'block>>::release(a0, a1, a2) } }
    { fn pin<'a>(it: Box<faultline_guest::Sim<'a>>) -> Box<impl ?Sized + Unpin> { it } }
}
fn faultline_guest__ToIpAddr() {
    { fn pin(_: &dyn faultline_guest::ToIpAddr) {} }
    { fn pin(it: Box<String>) -> Box<impl ?Sized + faultline_guest::ToIpAddr> { it } }
    { fn pin(it: Box<std::net::IpAddr>) -> Box<impl ?Sized + faultline_guest::ToIpAddr> { it } }
    { fn pin(it: Box<std::net::Ipv4Addr>) -> Box<impl ?Sized + faultline_guest::ToIpAddr> { it } }
    { fn pin(it: Box<std::net::Ipv6Addr>) -> Box<impl ?Sized + faultline_guest::ToIpAddr> { it } }
    { fn pin<'block>(it: Box<&'block str>) -> Box<impl ?Sized + faultline_guest::ToIpAddr> { it } }
}
fn faultline_guest__ToIpAddrs() {
    { fn pin(_: &dyn faultline_guest::ToIpAddrs) {} }
    { fn pin(it: Box<regex::Regex>) -> Box<impl ?Sized + faultline_guest::ToIpAddrs> { it } }
    { fn pin<T: faultline_guest::ToIpAddr>(it: Box<T>) -> Box<impl ?Sized + faultline_guest::ToIpAddrs> { it } }
}
fn faultline_guest__ToSocketAddrs() {
    { fn pin(_: &dyn faultline_guest::ToSocketAddrs) {} }
    { fn pin(it: Box<(String, u16)>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
    { fn pin(it: Box<(std::net::IpAddr, u16)>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
    { fn pin(it: Box<(std::net::Ipv4Addr, u16)>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
    { fn pin(it: Box<(std::net::Ipv6Addr, u16)>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
    { fn pin(it: Box<String>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
    { fn pin(it: Box<std::net::SocketAddr>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
    { fn pin(it: Box<std::net::SocketAddrV4>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
    { fn pin(it: Box<std::net::SocketAddrV6>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
    { fn pin(it: Box<str>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
    { fn pin<'block, T: faultline_guest::ToSocketAddrs + ?std::marker::Sized>(it: Box<&'block T>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
    { fn pin<'block>(it: Box<(&'block str, u16)>) -> Box<impl ?Sized + faultline_guest::ToSocketAddrs> { it } }
}
fn faultline_guest__announce() {
    let _: fn(&str, u64) = faultline_guest::announce;
}
fn faultline_guest__count() {
    let _: fn(&str) = faultline_guest::count;
}
fn faultline_guest__duration() {
    let _: fn(&str, std::time::Duration) = faultline_guest::duration;
}
fn faultline_guest__elapsed() {
    let _: fn() -> std::time::Duration = faultline_guest::elapsed;
}
fn faultline_guest__established_tcp_stream_count() {
    let _: fn() -> usize = faultline_guest::established_tcp_stream_count;
}
fn faultline_guest__established_tcp_stream_count_on() {
    { fn pin(a0: (impl faultline_guest::ToIpAddr)) -> usize { faultline_guest::established_tcp_stream_count_on(a0) } }
}
fn faultline_guest__event() {
    { fn pin(a0: (impl std::fmt::Display)) { faultline_guest::event(a0) } }
}
fn faultline_guest__gauge() {
    let _: fn(&str, u64) = faultline_guest::gauge;
}
fn faultline_guest__hold() {
    { fn pin(a0: (impl faultline_guest::ToIpAddrs), a1: (impl faultline_guest::ToIpAddrs)) { faultline_guest::hold(a0, a1) } }
}
fn faultline_guest__in_simulation() {
    let _: fn() -> bool = faultline_guest::in_simulation;
}
fn faultline_guest__invariant() {
    { fn pin<D: std::fmt::Display>(a0: &str, a1: bool, a2: (impl std::ops::FnOnce() -> D)) { faultline_guest::invariant::<D>(a0, a1, a2) } }
}
fn faultline_guest__lookup() {
    { fn pin(a0: (impl faultline_guest::ToIpAddr)) -> std::net::IpAddr { faultline_guest::lookup(a0) } }
}
fn faultline_guest__lookup_many() {
    { fn pin(a0: (impl faultline_guest::ToIpAddrs)) -> Vec<std::net::IpAddr> { faultline_guest::lookup_many(a0) } }
}
fn faultline_guest__measure() {
    { async fn pin<T, E: std::fmt::Display>(a0: &str, a1: (impl std::future::Future<Output = std::result::Result<T, E>>)) -> std::result::Result<T, E> { faultline_guest::measure::<T, E>(a0, a1).await } fn send<T, E: std::fmt::Display>(a0: &str, a1: (impl Send + std::future::Future<Output = std::result::Result<T, E>>)) -> impl Send where T: Send, E: Send, { faultline_guest::measure::<T, E>(a0, a1) } }
}
fn faultline_guest__name() {
    let _: fn() -> String = faultline_guest::name;
}
fn faultline_guest__net__Connector() {
    use faultline_guest::net::Connector as It;
    all_fields!("faultline_guest::net::Connector", It, It { ..any() });
    { fn pin(it: Box<faultline_guest::net::Connector>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe + tower_service::Service<axum::http::Uri, Response = hyper_util::rt::TokioIo<faultline_guest::net::TcpStream>, Error = std::io::Error, Future = std::pin::Pin<Box<(dyn std::future::Future<Output = std::result::Result<<faultline_guest::net::Connector as tower_service::Service<axum::http::Uri>>::Response, std::io::Error>> + Send)>>>> { it } }
}
fn faultline_guest__net__TcpListener() {
    use faultline_guest::net::TcpListener as It;
    { async fn pin<A: faultline_guest::ToSocketAddrs>(a0: A) -> std::io::Result<faultline_guest::net::TcpListener> { <faultline_guest::net::TcpListener>::bind::<A>(a0).await } fn send<A: faultline_guest::ToSocketAddrs>(a0: A) -> impl Send where A: Send, { <faultline_guest::net::TcpListener>::bind::<A>(a0) } }
    { async fn pin(a0: &faultline_guest::net::TcpListener) -> std::io::Result<(faultline_guest::net::TcpStream, std::net::SocketAddr)> { <faultline_guest::net::TcpListener>::accept(a0).await } fn send(a0: &faultline_guest::net::TcpListener) -> impl Send where { <faultline_guest::net::TcpListener>::accept(a0) } }
    let _: fn(&faultline_guest::net::TcpListener, &mut std::task::Context<'_>) -> std::task::Poll<std::io::Result<(faultline_guest::net::TcpStream, std::net::SocketAddr)>> = <faultline_guest::net::TcpListener>::poll_accept;
    let _: fn(&faultline_guest::net::TcpListener) -> std::io::Result<std::net::SocketAddr> = <faultline_guest::net::TcpListener>::local_addr;
    { fn pin(it: Box<faultline_guest::net::TcpListener>) -> Box<impl ?Sized + Send + Sync + Unpin + axum::serve::Listener<Io = faultline_guest::net::TcpStream, Addr = std::net::SocketAddr> + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_guest__net__TcpStream() {
    use faultline_guest::net::TcpStream as It;
    { async fn pin<A: faultline_guest::ToSocketAddrs>(a0: A) -> std::io::Result<faultline_guest::net::TcpStream> { <faultline_guest::net::TcpStream>::connect::<A>(a0).await } fn send<A: faultline_guest::ToSocketAddrs>(a0: A) -> impl Send where A: Send, { <faultline_guest::net::TcpStream>::connect::<A>(a0) } }
    let _: fn(faultline_guest::net::TcpStream) -> (faultline_guest::net::tcp::OwnedReadHalf, faultline_guest::net::tcp::OwnedWriteHalf) = <faultline_guest::net::TcpStream>::into_split;
    let _: fn(&faultline_guest::net::TcpStream, bool) -> std::io::Result<()> = <faultline_guest::net::TcpStream>::set_nodelay;
    let _: fn(&faultline_guest::net::TcpStream) -> std::io::Result<std::net::SocketAddr> = <faultline_guest::net::TcpStream>::local_addr;
    let _: fn(&faultline_guest::net::TcpStream) -> std::io::Result<std::net::SocketAddr> = <faultline_guest::net::TcpStream>::peer_addr;
    { async fn pin(a0: &faultline_guest::net::TcpStream, a1: &mut [u8]) -> std::io::Result<usize> { <faultline_guest::net::TcpStream>::peek(a0, a1).await } fn send(a0: &faultline_guest::net::TcpStream, a1: &mut [u8]) -> impl Send where { <faultline_guest::net::TcpStream>::peek(a0, a1) } }
    let _: fn(&faultline_guest::net::TcpStream, &mut std::task::Context<'_>, &mut tokio::io::ReadBuf<'_>) -> std::task::Poll<std::io::Result<usize>> = <faultline_guest::net::TcpStream>::poll_peek;
    { async fn pin(a0: &faultline_guest::net::TcpStream) -> std::io::Result<()> { <faultline_guest::net::TcpStream>::readable(a0).await } fn send(a0: &faultline_guest::net::TcpStream) -> impl Send where { <faultline_guest::net::TcpStream>::readable(a0) } }
    let _: fn(&faultline_guest::net::TcpStream, &mut [u8]) -> std::io::Result<usize> = <faultline_guest::net::TcpStream>::try_read;
    { async fn pin(a0: &faultline_guest::net::TcpStream) -> std::io::Result<()> { <faultline_guest::net::TcpStream>::writable(a0).await } fn send(a0: &faultline_guest::net::TcpStream) -> impl Send where { <faultline_guest::net::TcpStream>::writable(a0) } }
    let _: fn(&faultline_guest::net::TcpStream, &[u8]) -> std::io::Result<usize> = <faultline_guest::net::TcpStream>::try_write;
    { fn pin(it: Box<faultline_guest::net::TcpStream>) -> Box<impl ?Sized + Send + Sync + Unpin + hyper_util::client::legacy::connect::Connection + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe + tokio::io::AsyncRead + tokio::io::AsyncWrite + tonic::transport::server::Connected<ConnectInfo = tonic::transport::server::TcpConnectInfo>> { it } }
}
fn faultline_guest__net__UdpSocket() {
    use faultline_guest::net::UdpSocket as It;
    { async fn pin<A: faultline_guest::ToSocketAddrs>(a0: A) -> std::io::Result<faultline_guest::net::UdpSocket> { <faultline_guest::net::UdpSocket>::bind::<A>(a0).await } fn send<A: faultline_guest::ToSocketAddrs>(a0: A) -> impl Send where A: Send, { <faultline_guest::net::UdpSocket>::bind::<A>(a0) } }
    let _: fn(&faultline_guest::net::UdpSocket) -> std::io::Result<std::net::SocketAddr> = <faultline_guest::net::UdpSocket>::local_addr;
    let _: fn(&faultline_guest::net::UdpSocket) -> std::io::Result<std::net::SocketAddr> = <faultline_guest::net::UdpSocket>::peer_addr;
    { async fn pin<A: faultline_guest::ToSocketAddrs>(a0: &faultline_guest::net::UdpSocket, a1: A) -> std::io::Result<()> { <faultline_guest::net::UdpSocket>::connect::<A>(a0, a1).await } fn send<A: faultline_guest::ToSocketAddrs>(a0: &faultline_guest::net::UdpSocket, a1: A) -> impl Send where A: Send, { <faultline_guest::net::UdpSocket>::connect::<A>(a0, a1) } }
    { async fn pin(a0: &faultline_guest::net::UdpSocket, a1: &[u8]) -> std::io::Result<usize> { <faultline_guest::net::UdpSocket>::send(a0, a1).await } fn send(a0: &faultline_guest::net::UdpSocket, a1: &[u8]) -> impl Send where { <faultline_guest::net::UdpSocket>::send(a0, a1) } }
    let _: fn(&faultline_guest::net::UdpSocket, &[u8]) -> std::io::Result<usize> = <faultline_guest::net::UdpSocket>::try_send;
    { async fn pin<A: faultline_guest::ToSocketAddrs>(a0: &faultline_guest::net::UdpSocket, a1: &[u8], a2: A) -> std::io::Result<usize> { <faultline_guest::net::UdpSocket>::send_to::<A>(a0, a1, a2).await } fn send<A: faultline_guest::ToSocketAddrs>(a0: &faultline_guest::net::UdpSocket, a1: &[u8], a2: A) -> impl Send where A: Send, { <faultline_guest::net::UdpSocket>::send_to::<A>(a0, a1, a2) } }
    { fn pin<A: faultline_guest::ToSocketAddrs>(a0: &faultline_guest::net::UdpSocket, a1: &[u8], a2: A) -> std::io::Result<usize> { let _: fn(&faultline_guest::net::UdpSocket, &[u8], A) -> std::io::Result<usize> = <faultline_guest::net::UdpSocket>::try_send_to::<A>; <faultline_guest::net::UdpSocket>::try_send_to::<A>(a0, a1, a2) } }
    { async fn pin(a0: &faultline_guest::net::UdpSocket) -> std::io::Result<()> { <faultline_guest::net::UdpSocket>::writable(a0).await } fn send(a0: &faultline_guest::net::UdpSocket) -> impl Send where { <faultline_guest::net::UdpSocket>::writable(a0) } }
    { async fn pin(a0: &faultline_guest::net::UdpSocket) -> std::io::Result<()> { <faultline_guest::net::UdpSocket>::readable(a0).await } fn send(a0: &faultline_guest::net::UdpSocket) -> impl Send where { <faultline_guest::net::UdpSocket>::readable(a0) } }
    { async fn pin(a0: &faultline_guest::net::UdpSocket, a1: &mut [u8]) -> std::io::Result<(usize, std::net::SocketAddr)> { <faultline_guest::net::UdpSocket>::recv_from(a0, a1).await } fn send(a0: &faultline_guest::net::UdpSocket, a1: &mut [u8]) -> impl Send where { <faultline_guest::net::UdpSocket>::recv_from(a0, a1) } }
    { async fn pin(a0: &faultline_guest::net::UdpSocket, a1: &mut [u8]) -> std::io::Result<usize> { <faultline_guest::net::UdpSocket>::recv(a0, a1).await } fn send(a0: &faultline_guest::net::UdpSocket, a1: &mut [u8]) -> impl Send where { <faultline_guest::net::UdpSocket>::recv(a0, a1) } }
    let _: fn(&faultline_guest::net::UdpSocket, &mut [u8]) -> std::io::Result<(usize, std::net::SocketAddr)> = <faultline_guest::net::UdpSocket>::try_recv_from;
    let _: fn(&faultline_guest::net::UdpSocket, &mut [u8]) -> std::io::Result<usize> = <faultline_guest::net::UdpSocket>::try_recv;
    let _: fn(&faultline_guest::net::UdpSocket) -> std::io::Result<bool> = <faultline_guest::net::UdpSocket>::broadcast;
    let _: fn(&faultline_guest::net::UdpSocket, bool) -> std::io::Result<()> = <faultline_guest::net::UdpSocket>::set_broadcast;
    let _: fn(&faultline_guest::net::UdpSocket) -> std::io::Result<bool> = <faultline_guest::net::UdpSocket>::multicast_loop_v4;
    let _: fn(&faultline_guest::net::UdpSocket, bool) -> std::io::Result<()> = <faultline_guest::net::UdpSocket>::set_multicast_loop_v4;
    let _: fn(&faultline_guest::net::UdpSocket) -> std::io::Result<bool> = <faultline_guest::net::UdpSocket>::multicast_loop_v6;
    let _: fn(&faultline_guest::net::UdpSocket, bool) -> std::io::Result<()> = <faultline_guest::net::UdpSocket>::set_multicast_loop_v6;
    let _: fn(&faultline_guest::net::UdpSocket, std::net::Ipv4Addr, std::net::Ipv4Addr) -> std::io::Result<()> = <faultline_guest::net::UdpSocket>::join_multicast_v4;
    let _: fn(&faultline_guest::net::UdpSocket, &std::net::Ipv6Addr, u32) -> std::io::Result<()> = <faultline_guest::net::UdpSocket>::join_multicast_v6;
    let _: fn(&faultline_guest::net::UdpSocket, std::net::Ipv4Addr, std::net::Ipv4Addr) -> std::io::Result<()> = <faultline_guest::net::UdpSocket>::leave_multicast_v4;
    let _: fn(&faultline_guest::net::UdpSocket, &std::net::Ipv6Addr, u32) -> std::io::Result<()> = <faultline_guest::net::UdpSocket>::leave_multicast_v6;
    { fn pin(it: Box<faultline_guest::net::UdpSocket>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_guest__net__lookup_host() {
    { async fn pin<T: faultline_guest::ToSocketAddrs>(a0: T) -> std::io::Result<(impl std::iter::Iterator<Item = std::net::SocketAddr>)> { faultline_guest::net::lookup_host::<T>(a0).await } fn send<T: faultline_guest::ToSocketAddrs>(a0: T) -> impl Send where T: Send, { faultline_guest::net::lookup_host::<T>(a0) } }
}
fn faultline_guest__net__tcp__OwnedReadHalf() {
    use faultline_guest::net::tcp::OwnedReadHalf as It;
    let _: fn(faultline_guest::net::tcp::OwnedReadHalf, faultline_guest::net::tcp::OwnedWriteHalf) -> std::result::Result<faultline_guest::net::TcpStream, faultline_guest::net::tcp::ReuniteError> = <faultline_guest::net::tcp::OwnedReadHalf>::reunite;
    let _: fn(&faultline_guest::net::tcp::OwnedReadHalf) -> std::io::Result<std::net::SocketAddr> = <faultline_guest::net::tcp::OwnedReadHalf>::local_addr;
    let _: fn(&faultline_guest::net::tcp::OwnedReadHalf) -> std::io::Result<std::net::SocketAddr> = <faultline_guest::net::tcp::OwnedReadHalf>::peer_addr;
    { async fn pin(a0: &faultline_guest::net::tcp::OwnedReadHalf, a1: &mut [u8]) -> std::io::Result<usize> { <faultline_guest::net::tcp::OwnedReadHalf>::peek(a0, a1).await } fn send(a0: &faultline_guest::net::tcp::OwnedReadHalf, a1: &mut [u8]) -> impl Send where { <faultline_guest::net::tcp::OwnedReadHalf>::peek(a0, a1) } }
    let _: fn(&faultline_guest::net::tcp::OwnedReadHalf, &mut std::task::Context<'_>, &mut tokio::io::ReadBuf<'_>) -> std::task::Poll<std::io::Result<usize>> = <faultline_guest::net::tcp::OwnedReadHalf>::poll_peek;
    { async fn pin(a0: &faultline_guest::net::tcp::OwnedReadHalf) -> std::io::Result<()> { <faultline_guest::net::tcp::OwnedReadHalf>::readable(a0).await } fn send(a0: &faultline_guest::net::tcp::OwnedReadHalf) -> impl Send where { <faultline_guest::net::tcp::OwnedReadHalf>::readable(a0) } }
    let _: fn(&faultline_guest::net::tcp::OwnedReadHalf, &mut [u8]) -> std::io::Result<usize> = <faultline_guest::net::tcp::OwnedReadHalf>::try_read;
    { fn pin(it: Box<faultline_guest::net::tcp::OwnedReadHalf>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe + tokio::io::AsyncRead> { it } }
}
fn faultline_guest__net__tcp__OwnedWriteHalf() {
    use faultline_guest::net::tcp::OwnedWriteHalf as It;
    let _: fn(faultline_guest::net::tcp::OwnedWriteHalf, faultline_guest::net::tcp::OwnedReadHalf) -> std::result::Result<faultline_guest::net::TcpStream, faultline_guest::net::tcp::ReuniteError> = <faultline_guest::net::tcp::OwnedWriteHalf>::reunite;
    let _: fn(&faultline_guest::net::tcp::OwnedWriteHalf) -> std::io::Result<std::net::SocketAddr> = <faultline_guest::net::tcp::OwnedWriteHalf>::local_addr;
    let _: fn(&faultline_guest::net::tcp::OwnedWriteHalf) -> std::io::Result<std::net::SocketAddr> = <faultline_guest::net::tcp::OwnedWriteHalf>::peer_addr;
    { async fn pin(a0: &faultline_guest::net::tcp::OwnedWriteHalf) -> std::io::Result<()> { <faultline_guest::net::tcp::OwnedWriteHalf>::writable(a0).await } fn send(a0: &faultline_guest::net::tcp::OwnedWriteHalf) -> impl Send where { <faultline_guest::net::tcp::OwnedWriteHalf>::writable(a0) } }
    let _: fn(&faultline_guest::net::tcp::OwnedWriteHalf, &[u8]) -> std::io::Result<usize> = <faultline_guest::net::tcp::OwnedWriteHalf>::try_write;
    { fn pin(it: Box<faultline_guest::net::tcp::OwnedWriteHalf>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe + tokio::io::AsyncWrite> { it } }
}
fn faultline_guest__net__tcp__ReuniteError() {
    use faultline_guest::net::tcp::ReuniteError as It;
    fields!(It { 0: faultline_guest::net::tcp::OwnedReadHalf, 1: faultline_guest::net::tcp::OwnedWriteHalf });
    all_fields!("faultline_guest::net::tcp::ReuniteError", It(_, _), It { ..any() });
    { fn pin(it: Box<faultline_guest::net::tcp::ReuniteError>) -> Box<impl ?Sized + Send + Sync + Unpin + std::error::Error + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn faultline_guest__option() {
    let _: fn(&str) -> Option<String> = faultline_guest::option;
}
fn faultline_guest__partition() {
    { fn pin(a0: (impl faultline_guest::ToIpAddrs), a1: (impl faultline_guest::ToIpAddrs)) { faultline_guest::partition(a0, a1) } }
}
fn faultline_guest__partition_oneway() {
    { fn pin(a0: (impl faultline_guest::ToIpAddrs), a1: (impl faultline_guest::ToIpAddrs)) { faultline_guest::partition_oneway(a0, a1) } }
}
fn faultline_guest__peers() {
    let _: fn(&str) -> Vec<String> = faultline_guest::peers;
}
fn faultline_guest__phase() {
    let _: fn() -> faultline_guest::Phase = faultline_guest::phase;
}
fn faultline_guest__random() {
    let _: fn() -> u64 = faultline_guest::random;
}
fn faultline_guest__reached() {
    { async fn pin(a0: faultline_guest::Phase) { faultline_guest::reached(a0).await } fn send(a0: faultline_guest::Phase) -> impl Send where { faultline_guest::reached(a0) } }
}
fn faultline_guest__release() {
    { fn pin(a0: (impl faultline_guest::ToIpAddrs), a1: (impl faultline_guest::ToIpAddrs)) { faultline_guest::release(a0, a1) } }
}
fn faultline_guest__repair() {
    { fn pin(a0: (impl faultline_guest::ToIpAddrs), a1: (impl faultline_guest::ToIpAddrs)) { faultline_guest::repair(a0, a1) } }
}
fn faultline_guest__repair_oneway() {
    { fn pin(a0: (impl faultline_guest::ToIpAddrs), a1: (impl faultline_guest::ToIpAddrs)) { faultline_guest::repair_oneway(a0, a1) } }
}
fn faultline_guest__resign() {
    let _: fn(&str) = faultline_guest::resign;
}
fn faultline_guest__reverse_lookup() {
    let _: fn(std::net::IpAddr) -> Option<String> = faultline_guest::reverse_lookup;
}
fn faultline_guest__sim_elapsed() {
    let _: fn() -> Option<std::time::Duration> = faultline_guest::sim_elapsed;
}
fn faultline_guest__since_epoch() {
    let _: fn() -> Option<std::time::Duration> = faultline_guest::since_epoch;
}
fn faultline_guest__store__append() {
    { fn pin(a0: &str, a1: (impl std::convert::AsRef<[u8]>)) -> std::io::Result<()> { faultline_guest::store::append(a0, a1) } }
}
fn faultline_guest__store__list() {
    let _: fn() -> Vec<String> = faultline_guest::store::list;
}
fn faultline_guest__store__read() {
    let _: fn(&str) -> Option<Vec<u8>> = faultline_guest::store::read;
}
fn faultline_guest__store__remove() {
    let _: fn(&str) -> std::io::Result<()> = faultline_guest::store::remove;
}
fn faultline_guest__store__sync() {
    { async fn pin() -> std::io::Result<()> { faultline_guest::store::sync().await } fn send() -> impl Send where { faultline_guest::store::sync() } }
}
fn faultline_guest__store__write() {
    { fn pin(a0: &str, a1: (impl std::convert::AsRef<[u8]>)) -> std::io::Result<()> { faultline_guest::store::write(a0, a1) } }
}
fn faultline_guest__terminated() {
    { async fn pin() { faultline_guest::terminated().await } fn send() -> impl Send where { faultline_guest::terminated() } }
}
fn faultline_guest__with_shared() {
    { fn pin<T: std::default::Default + 'static, R>(a0: (impl std::ops::FnOnce(&mut T) -> R)) -> R { faultline_guest::with_shared::<T, R>(a0) } }
}
