//! Disks: files that fill them, limits of control groups, load.

use faultline_scenario::fault::Fault;
use faultline_scenario::units::show_size;
use faultline_types::time::Span;

use super::command::{behind, operands, option};
use super::{Done, Refusal, Result, Shell};
use crate::step::{NO_HOST, NO_PROCESS, Severity, Whom};
use crate::timeline::Effect;
use crate::units::{seconds, size};

/// From here on a file is meant to fill a disk.
const LARGE: u64 = 1 << 30;
/// What an input waits for on a machine whose cores are all busy.
const BUSY: Span = Span::from_ms(1);

/// Carries out a command.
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
                whom: Whom::named(&shell.here),
                toward: Whom::default(),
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
        return Err(format!("`{length}` is no size; expected such as 50G").into());
    }
    if let Some(bytes) = known.filter(|bytes| *bytes < LARGE) {
        return Err(Refusal::unmodelled(format!("{} fill no disk", show_size(bytes))));
    }
    // `$(($(df ...) - 4096))`: all that is free but this.
    let but = length.contains("df ").then(|| length.rsplit_once(" - ")).flatten();
    let leave: Option<u64> = but.and_then(|(_, rest)| rest.trim_end_matches(')').trim().parse().ok());
    match known {
        _ if length.contains("df ") => {}
        Some(bytes) => shell
            .differs(format!("the disk is full from then on: how much {} leave depends on the disk", show_size(bytes))),
        None => shell.differs("the disk is full from then on"),
    }
    let effect = Effect {
        fault: Fault::FillDisk { host: NO_HOST, leave: leave.unwrap_or(0) },
        whom: Whom::named(&shell.here),
        toward: Whom::default(),
    };
    let state = format!("file:{}:{file}", shell.here);
    shell.timeline.set(&state, vec![effect], line);
    Ok(Done::Taken)
}

/// `stress --cpu 4 --timeout 60s`
fn stress(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    let duration = match option(words, &["-t", "--timeout"]) {
        Some(text) => seconds(text).ok_or_else(|| format!("`{text}` is no length of time"))?,
        None => Span::from_secs(60),
    };
    if option(words, &["-c", "--cpu", "--matrix"]).is_none() {
        return Err(Refusal::unmodelled(
            "load on memory and disks is not modelled; `slow-disk` and `limit-disk` say what comes of it",
        ));
    }
    shell
        .differs(format!("each input takes {} longer on the busy machine", faultline_scenario::units::show_span(BUSY)));
    let fault = Fault::Cpu { process: NO_PROCESS, delay: BUSY };
    let effect = Effect { fault, whom: Whom::named(&shell.here), toward: Whom::default() };
    shell.timeline.once(effect, duration, line);
    shell.timeline.wait(duration);
    Ok(Done::Taken)
}

/// `echo "8:0 wbps=1048576" > /sys/fs/cgroup/.../io.max`, `echo b > /proc/sysrq-trigger`
fn write(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    let Some(file) = behind(words, ">") else { return Ok(Done::Aside) };
    let text = words.iter().take_while(|word| *word != ">").cloned().collect::<Vec<_>>().join(" ");
    let here = Whom::named(&shell.here);
    if file == "/proc/sysrq-trigger" && (text == "b" || text == "c" || text == "o") {
        let fault = Fault::HostCrash { host: NO_HOST, unsynced: faultline_scenario::fault::Unsynced::Torn };
        shell.differs("the machine is back after a minute");
        shell.timeline.once(Effect { fault, whom: here, toward: Whom::default() }, Span::from_secs(60), line);
        return Ok(Done::Taken);
    }
    if !file.ends_with("/io.max") {
        return Ok(Done::Aside);
    }
    if file == "/sys/fs/cgroup/io.max" {
        shell.remark(
            Severity::Error,
            "the root control group has no io.max, so this fails: write it into that of the service, such as /sys/fs/cgroup/system.slice/kafka.service/io.max",
        );
        shell.differs("taken as if it were the group of the service");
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
        vec![Effect { fault, whom: here, toward: Whom::default() }]
    };
    shell.timeline.set(&state, effects, line);
    Ok(Done::Taken)
}
