//! Disk and CPU faults: large files, cgroup I/O limits and `stress`.

use faultline_scenario::fault::Fault;
use faultline_scenario::units::show_size;
use faultline_types::time::Span;

use super::command::{operands, option, word_after};
use super::{Done, Refusal, Result, Shell};
use crate::step::{NO_HOST, NO_PROCESS, Severity, TargetSelector};
use crate::timeline::Effect;
use crate::units::{seconds, size};

/// Minimum size of a file that is assumed to fill the disk.
const LARGE: u64 = 1 << 30;
/// Added processing delay per input on a host whose CPUs are saturated.
const BUSY: Span = Span::from_ms(1);

/// Simulates a disk or load command.
pub(super) fn run(shell: &mut Shell, line: usize, name: &str, words: &[String]) -> Result {
    match name {
        "fallocate" => {
            let text =
                option(words, &["-l", "--length"]).or_else(|| words.iter().find_map(|word| word.strip_prefix("-l")));
            let text = text.ok_or("`fallocate` needs a length, as in `-l 50G`")?;
            let file = operands(words, &["-l", "--length", "-o"])
                .last()
                .copied()
                .ok_or("`fallocate` needs a file")?
                .to_owned();
            fill(shell, line, &file, text)
        }
        "dd" => {
            let value = |name: &str| words.iter().find_map(|word| word.strip_prefix(name));
            let Some(file) = value("of=").filter(|file| !file.starts_with("/dev/")) else { return Ok(Done::Aside) };
            let block = value("bs=").map_or(Some(512), size).unwrap_or(512);
            match value("count=") {
                Some(count) if !count.contains('$') => {
                    let count: u64 = count.parse().map_err(|_| format!("`count={count}`: expected a whole number"))?;
                    fill(shell, line, file, &block.saturating_mul(count).to_string())
                }
                _ => fill(shell, line, file, "$"),
            }
        }
        "rm" => {
            for file in operands(words, &[]) {
                let state = format!("file:{}:{file}", shell.here);
                shell.timeline.set(&state, Vec::new(), line);
            }
            Ok(Done::Aside)
        }
        "truncate" => {
            let file = operands(words, &["-s", "--size"]).last().map(|file| (*file).to_owned()).unwrap_or_default();
            let state = format!("file:{}:{file}", shell.here);
            shell.timeline.set(&state, Vec::new(), line);
            Ok(Done::Aside)
        }
        "fsfreeze" => {
            let state = format!("frozen:{}", shell.here);
            let freezes = words.iter().any(|word| word == "-f" || word == "--freeze");
            let effect = Effect {
                fault: Fault::StallDisk { host: NO_HOST },
                whom: TargetSelector::named(&shell.here),
                toward: TargetSelector::default(),
            };
            shell.timeline.set(&state, if freezes { vec![effect] } else { Vec::new() }, line);
            Ok(Done::Taken)
        }
        "stress" | "stress-ng" => stress(shell, line, words),
        _ => write(shell, line, words),
    }
}

fn fill(shell: &mut Shell, line: usize, file: &str, length: &str) -> Result {
    let known = size(length);
    if !length.contains('$') && known.is_none() {
        return Err(format!("`{length}` is not a size; expected a value such as 50G").into());
    }
    if let Some(bytes) = known.filter(|bytes| *bytes < LARGE) {
        return Err(Refusal::unmodelled(format!("{} is too small to fill a disk", show_size(bytes))));
    }
    // `$(($(df ...) - 4096))`: all free space except that amount.
    let but = length.contains("df ").then(|| length.rsplit_once(" - ")).flatten();
    let leave: Option<u64> = but.and_then(|(_, rest)| rest.trim_end_matches(')').trim().parse().ok());
    match known {
        _ if length.contains("df ") => {}
        Some(bytes) => shell.differs(format!(
            "assuming that the disk is full from then on; the space left after {} depends on the disk",
            show_size(bytes)
        )),
        None => shell.differs("assuming that the disk is full from then on"),
    }
    let effect = Effect {
        fault: Fault::FillDisk { host: NO_HOST, leave: leave.unwrap_or(0) },
        whom: TargetSelector::named(&shell.here),
        toward: TargetSelector::default(),
    };
    let state = format!("file:{}:{file}", shell.here);
    shell.timeline.set(&state, vec![effect], line);
    Ok(Done::Taken)
}

/// Simulates `stress --cpu 4 --timeout 60s`.
fn stress(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    let duration = match option(words, &["-t", "--timeout"]) {
        Some(text) => {
            seconds(text).ok_or_else(|| format!("`{text}` is not a duration; expected a value such as 60s"))?
        }
        None => Span::from_secs(60),
    };
    if option(words, &["-c", "--cpu", "--matrix"]).is_none() {
        return Err(Refusal::unmodelled(
            "memory and disk load is not simulated; use `slow-disk` or `limit-disk` for its effect",
        ));
    }
    shell.differs(format!(
        "CPU load is simulated as {} of added processing time per input",
        faultline_scenario::units::show_span(BUSY)
    ));
    let fault = Fault::Cpu { process: NO_PROCESS, delay: BUSY };
    let effect = Effect { fault, whom: TargetSelector::named(&shell.here), toward: TargetSelector::default() };
    shell.timeline.once(effect, duration, line);
    shell.timeline.wait(duration);
    Ok(Done::Taken)
}

/// Simulates `echo "8:0 wbps=1048576" > /sys/fs/cgroup/.../io.max` and `echo b > /proc/sysrq-trigger`.
fn write(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    let Some(file) = word_after(words, ">") else { return Ok(Done::Aside) };
    let text = words.iter().take_while(|word| *word != ">").cloned().collect::<Vec<_>>().join(" ");
    let here = TargetSelector::named(&shell.here);
    if file == "/proc/sysrq-trigger" && (text == "b" || text == "c" || text == "o") {
        let fault = Fault::HostCrash { host: NO_HOST, unsynced: faultline_scenario::fault::Unsynced::Torn };
        shell.differs("assuming that the host is back after 1 minute");
        shell.timeline.once(Effect { fault, whom: here, toward: TargetSelector::default() }, Span::from_secs(60), line);
        return Ok(Done::Taken);
    }
    if !file.ends_with("/io.max") {
        return Ok(Done::Aside);
    }
    if file == "/sys/fs/cgroup/io.max" {
        shell.remark(
            Severity::Error,
            "this fails because the root cgroup has no io.max; write to the service's cgroup, such as \
             /sys/fs/cgroup/system.slice/kafka.service/io.max",
        );
        shell.differs("treated as the service's cgroup");
    }
    let value =
        |name: &str| -> Option<u64> { text.split_whitespace().find_map(|word| word.strip_prefix(name))?.parse().ok() };
    let iops = value("riops=").or(value("wiops=")).and_then(|iops| u32::try_from(iops).ok());
    let (read, write) = (value("rbps="), value("wbps="));
    let state = format!("io:{}", shell.here);
    let effects = if read.or(write).is_none() && iops.is_none() {
        Vec::new()
    } else {
        let fault = Fault::DiskRate { host: NO_HOST, read, write, iops };
        vec![Effect { fault, whom: here, toward: TargetSelector::default() }]
    };
    shell.timeline.set(&state, effects, line);
    Ok(Done::Taken)
}
