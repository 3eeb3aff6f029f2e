//! `cargo site`: builds the web site into `target/site`, and serves it on loopback.

mod build;
mod manual;
mod serve;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::Result;
use lexopt::prelude::{Long, Short, ValueExt as _};

const USAGE: &str = "\
Builds the web site into target/site, and serves it on loopback.

Usage: cargo site [OPTIONS]

      --port <PORT>  Port to serve on; 0 picks a free one [default: 8080]
      --no-serve     Only build the site
      --no-build     Only serve the last build
  -h, --help         Print help";

fn run() -> Result<()> {
    let (mut port, mut builds, mut serves) = (8080, true, true);
    let mut parser = lexopt::Parser::from_env();
    while let Some(argument) = parser.next()? {
        match argument {
            Long("port") => port = parser.value()?.parse()?,
            Long("no-serve") => serves = false,
            Long("no-build") => builds = false,
            Short('h') | Long("help") => {
                println!("{USAGE}");
                return Ok(());
            }
            _ => anyhow::bail!("{}\n\n{USAGE}", argument.unexpected()),
        }
    }
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..").canonicalize()?;
    let site = root.join("target/site");
    if builds {
        build::build(&root, &site)?;
        println!("Wrote {}", site.display());
    }
    if serves { serve::serve(&site, port) } else { Ok(()) }
}

/// Lists the files in a directory and below it.
fn files(directory: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut all = Vec::new();
    for entry in std::fs::read_dir(directory)? {
        let path = entry?.path();
        if path.is_dir() { all.extend(files(&path)?) } else { all.push(path) }
    }
    Ok(all)
}

fn main() -> ExitCode {
    run().map_or_else(
        |error| {
            eprintln!("{error:#}");
            ExitCode::FAILURE
        },
        |()| ExitCode::SUCCESS,
    )
}
