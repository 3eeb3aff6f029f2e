//! The `faultline` binary, which executes the `sim` binary next to it. Linking the program twice would double every
//! build.

use std::io::Write;
use std::process::{Command, ExitCode};

fn main() -> ExitCode {
    let beside =
        std::env::current_exe().map(|path| path.with_file_name(format!("sim{}", std::env::consts::EXE_SUFFIX)));
    let started = beside.and_then(|sim| start(Command::new(sim).args(std::env::args_os().skip(1))));
    started.unwrap_or_else(|error| {
        // Ignore errors in writing to standard error.
        let _ = writeln!(
            std::io::stderr(),
            "faultline: cannot start `sim`, which must be installed in the same directory: {error}"
        );
        ExitCode::from(3)
    })
}

/// Replaces this process with the command, which takes over its signals and terminal.
#[cfg(unix)]
fn start(command: &mut Command) -> std::io::Result<ExitCode> {
    use std::os::unix::process::CommandExt;

    // Keep `argv[0]`, so that suggested commands use the name that the user typed.
    Err(command.arg0(std::env::args_os().next().unwrap_or_else(|| "faultline".into())).exec())
}

#[cfg(not(unix))]
fn start(command: &mut Command) -> std::io::Result<ExitCode> {
    let status = command.status()?;
    Ok(status.code().and_then(|code| u8::try_from(code).ok()).map_or(ExitCode::FAILURE, ExitCode::from))
}
