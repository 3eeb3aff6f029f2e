//! Serves the site's files to this machine.

use std::collections::BTreeMap;
use std::fs;
use std::net::Ipv4Addr;
use std::path::Path;

use anyhow::{Context as _, Result, anyhow};
use tiny_http::{Header, Response, Server};

/// Serves until the process is ended. The files are read once, so no request can name another path.
pub(crate) fn serve(site: &Path, port: u16) -> Result<()> {
    let mut files = BTreeMap::new();
    for path in crate::files(site).with_context(|| format!("{}: build the site first", site.display()))? {
        let address: String = path.strip_prefix(site)?.iter().map(|part| format!("/{}", part.display())).collect();
        files.insert(address, fs::read(&path)?);
    }
    let server = Server::http((Ipv4Addr::LOCALHOST, port))
        .map_err(|error| anyhow!("--port {port}: {error}; choose another, or 0 for any"))?;
    println!("Serving http://{}/ (Ctrl-C stops)", server.server_addr());
    for request in server.incoming_requests() {
        let path = request.url().split('?').next().filter(|path| *path != "/").unwrap_or("/index.html");
        let response = match files.get(path) {
            Some(bytes) => Response::from_data(bytes.as_slice()).with_header(content_type(path)),
            None => Response::from_string("not found").with_status_code(404),
        };
        if let Err(error) = request.respond(response) {
            eprintln!("a response was not sent: {error}");
        }
    }
    Ok(())
}

fn content_type(path: &str) -> Header {
    let value = match path.rsplit('.').next() {
        Some("html") => "text/html; charset=utf-8",
        Some("css") => "text/css",
        Some("js") => "text/javascript",
        Some("svg") => "image/svg+xml",
        Some("wasm") => "application/wasm",
        _ => "application/octet-stream",
    };
    Header::from_bytes("Content-Type", value).expect("the header is ASCII")
}
