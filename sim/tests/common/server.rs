//! A process of `sim serve`, and its HTTP API.

use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};

use serde_json::Value;

pub(crate) struct Server {
    pub(crate) child: Child,
    pub(crate) output: BufReader<ChildStdout>,
    pub(crate) addresses: Value,
}

impl Server {
    pub(crate) fn start(dir: &Path, flags: &[&str]) -> Self {
        let mut command = super::program();
        command.current_dir(dir).args(["serve", "--no-faults", "--format", "json"]).args(flags);
        Self::spawn(&mut command)
    }

    pub(crate) fn spawn(command: &mut Command) -> Self {
        let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
        let mut output = BufReader::new(child.stdout.take().unwrap());
        let mut line = String::new();
        output.read_line(&mut line).unwrap();
        Self { child, output, addresses: serde_json::from_str(&line).unwrap() }
    }

    /// Returns the address of a broker for clients in the first site.
    pub(crate) fn broker(&self, id: &str) -> SocketAddr {
        self.addresses["sites"][0]["brokers"][id].as_str().unwrap().parse().unwrap()
    }

    /// Sends an HTTP request with additional header lines, and returns the status and the body.
    pub(crate) fn request(&self, line: &str, headers: &str, body: &str) -> (u16, Value) {
        let address = self.addresses["api"].as_str().unwrap().strip_prefix("http://").unwrap();
        let host = if headers.contains("Host") { String::new() } else { format!("Host: {address}\r\n") };
        let mut stream = TcpStream::connect(address).unwrap();
        let length = body.len();
        write!(stream, "{line} HTTP/1.1\r\n{host}{headers}Connection: close\r\nContent-Length: {length}\r\n\r\n{body}")
            .unwrap();
        let response = std::io::read_to_string(stream).unwrap();
        (response[9..12].parse().unwrap(), serde_json::from_str(response.split_once("\r\n\r\n").unwrap().1).unwrap())
    }

    /// Waits until the API answers again, by which time the ports have followed an earlier request.
    pub(crate) fn ok(&self, line: &str, body: &str) -> Value {
        let (status, answer) = self.request(line, "", body);
        assert_eq!((status, self.request("GET /status", "", "").0), (200, 200), "{answer}");
        answer
    }

    pub(crate) fn fixture(dir: &Path, flags: &[&str]) -> Self {
        let words = ["serve", "--fixture=run", "--fixture-protocol=3"];
        Self::spawn(super::command(dir).args(words).args(flags).stdin(Stdio::piped()))
    }

    /// Sends a line of the fixture protocol, and returns the text of its answer, which must be positive.
    #[track_caller]
    pub(crate) fn report(&mut self, line: &str) -> String {
        writeln!(self.child.stdin.as_ref().unwrap(), "{line}").unwrap();
        let answer: Value = serde_json::from_str(&(&mut self.output).lines().next().unwrap().unwrap()).unwrap();
        assert_eq!(answer["passed"], true, "{line}: {answer}");
        answer["text"].as_str().unwrap().to_owned()
    }

    /// Ends the session, and returns the exit status and the remaining lines.
    pub(crate) fn stop(mut self) -> (Option<i32>, Vec<Value>) {
        self.request("POST /stop", "", "");
        let lines = (&mut self.output).lines().map(|line| serde_json::from_str(&line.unwrap()).unwrap()).collect();
        (self.child.wait().unwrap().code(), lines)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // It has exited already, unless the test has failed.
        let _ = self.child.kill().and_then(|()| self.child.wait());
    }
}
