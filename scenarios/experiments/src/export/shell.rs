//! Exports a shell script that copies per-host scripts over ssh, runs them and rolls them back. They are the scripts
//! that `sim bridge` uses.

use std::fmt::Write as _;

use faultline_hosts::plan::address_variable;
use faultline_hosts::script::{LIBRARY, comment, definitions};

use super::addresses::{self, Lookup};
use super::resolved::ResolvedFault;
use super::steps::{Part, parts};
use super::{Writer, manifest, quoted};

/// The part of the script that is the same in every export.
const DRIVER: &str = include_str!("driver.sh");

/// Writes the script.
pub(super) fn write(writer: &mut Writer<'_>, resolved_faults: &[ResolvedFault]) -> String {
    let parts = parts(writer, resolved_faults);
    script(writer, resolved_faults, &parts)
}

/// Renders the script for compiled parts.
pub(super) fn script(writer: &Writer<'_>, resolved_faults: &[ResolvedFault], parts: &[Part]) -> String {
    let exported: Vec<&ResolvedFault> =
        resolved_faults.iter().filter(|resolved_fault| !writer.is_missing(resolved_fault)).collect();
    let mut out = String::new();
    // Writing to a string cannot fail.
    let _ = head(&mut out, writer, &exported, parts).and_then(|()| body(&mut out, writer, parts));
    manifest::append(out + DRIVER, writer, &exported)
}

/// The name of a host's state directory, which appears unquoted in remote commands.
pub(super) fn directory(part: &Part) -> String {
    let is_plain = |(index, c): (usize, char)| c.is_ascii_alphanumeric() || index > 0 && "-_.".contains(c);
    part.host.name.chars().enumerate().map(|(index, c)| if is_plain((index, c)) { c } else { '_' }).collect()
}

fn head(out: &mut String, writer: &Writer<'_>, resolved_faults: &[&ResolvedFault], parts: &[Part]) -> std::fmt::Result {
    writeln!(
        out,
        "#!/bin/sh\n# {}: faults for hosts that ssh reaches as root. Read it before you run it.\n#",
        writer.title()
    )?;
    for (_, timed) in writer
        .schedule
        .faults
        .iter()
        .enumerate()
        .filter(|(index, _)| resolved_faults.iter().any(|resolved_fault| resolved_fault.fault == *index))
    {
        writeln!(out, "#   {}", comment(&timed.text(writer.scenario)))?;
    }
    writeln!(
        out,
        "#\n# It checks every host first, and injects nothing unless all are ready. However it ends, it rolls the faults back.\n\
         # A host that cannot be reached rolls back by itself, at the latest after its last step."
    )?;
    let mut rebooted: Vec<String> = parts.iter().filter(|part| part.reboots).map(|part| writer.host(part.id)).collect();
    rebooted.dedup();
    if !rebooted.is_empty() {
        let hosts = comment(&rebooted.join(", "));
        writeln!(out, "#\n# WARNING: it HARD-REBOOTS {hosts}. That cannot be rolled back, and unsynced data is lost.")?;
    }
    writeln!(out, "set -u\nDEV=${{DEV:-eth0}} # the interface between the hosts")?;
    writeln!(out, "DATA=${{DATA:-{}}} # the directory that disk faults hit", quoted(&writer.settings.data_dir))
}

fn body(out: &mut String, writer: &Writer<'_>, parts: &[Part]) -> std::fmt::Result {
    let commands: String = parts.iter().flat_map(|part| &part.actions).map(|action| &*action.shell.act).collect();
    let addressed = addresses::used(writer, &commands);
    out.push_str(&addresses::assignments(writer, &addressed, Lookup::Resolver));
    writeln!(out, "\nsettings() {{\n    printf 'DEV=%s\\nDISK=%s\\n' \"$(quote \"$DEV\")\" \"$(quote \"$DATA\")\"")?;
    for host in &addressed {
        writeln!(out, "    echo \"ADDRESS_{}={}\"", host.0, address_variable(*host))?;
    }
    writeln!(
        out,
        "}}\n\neach_part() {{ # FUNCTION, called with: number, ssh destination, host, due after a reboot (s), how it ends"
    )?;
    for (number, part) in (1..).zip(parts) {
        let due = part.after_reboot.map_or("-".to_owned(), |at| at.as_ms().div_ceil(1_000).to_string());
        let ends = if part.reboots { "reboots" } else { "returns" };
        writeln!(out, "    \"$1\" {number} {} {} {due} {ends} &&", quoted(&writer.host(part.id)), directory(part))?;
    }
    writeln!(out, "    :\n}}")?;
    for (number, part) in (1..).zip(parts) {
        let own: Vec<String> = addressed.contains(&part.id).then(|| address_variable(part.id)).into_iter().collect();
        let name = directory(part);
        let steps = definitions(&part.host, &own, &part.actions);
        writeln!(
            out,
            "\n# ---- Steps of {name} ----\n\npart_{number}() {{ cat <<'END_OF_PART'\nHOST={name}\n{steps}END_OF_PART\n}}"
        )?;
    }
    writeln!(out, "\nlibrary() {{ cat <<'END_OF_LIBRARY'\n{LIBRARY}END_OF_LIBRARY\n}}")
}
