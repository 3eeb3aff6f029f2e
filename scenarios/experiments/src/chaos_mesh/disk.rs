//! `IOChaos` and `BlockChaos`.

use faultline_scenario::fault::{DiskOps, Errno, Fault};
use faultline_scenario::units::Share;
use faultline_scenario::yaml::node::Node;
use faultline_types::time::Span;

use super::{Refused, selector};
use crate::action::ToolAction;
use crate::document::{Source, list};
use crate::step::NO_HOST;
use crate::units::{percent, seconds};

pub(super) const FIELDS: &[&str] =
    &["action", "volumePath", "path", "methods", "percent", "delay", "errno", "attr", "mistake"];
pub(super) const BLOCK_FIELDS: &[&str] = &["action", "delay", "volumeName"];

/// Maps file system methods to disk operations. An empty list selects all.
fn ops(methods: &[&str]) -> DiskOps {
    let has = |names: &[&str]| methods.iter().any(|method| names.contains(&method.to_lowercase().as_str()));
    if methods.is_empty() {
        return DiskOps::ALL;
    }
    DiskOps {
        read: has(&["read", "lookup", "getattr", "open", "readdir", "opendir"]),
        write: has(&["write", "create", "mknod", "mkdir", "rename", "unlink", "setattr"]),
        sync: has(&["fsync", "flush", "release", "write"]),
    }
}

/// Translates an `IOChaos` spec.
pub(super) fn read(source: &mut Source<'_>, spec: &Node, action: &str) -> Result<ToolAction, Refused> {
    let selector = selector::read(source, spec);
    if spec.get("volumePath").is_none() {
        source.wrong(spec.at, "`volumePath` is missing: the mount point of the volume, such as /var/lib/kafka");
    }
    let share = source.value(spec, "percent", "a whole percentage from 1 to 100", percent).unwrap_or(Share::ALL);
    let ops = ops(&list(spec.get("methods")));
    let does = match action {
        "latency" => {
            let delay =
                source.value(spec, "delay", "a duration such as \"100ms\"", seconds).ok_or("`delay` is missing")?;
            let only = |meant: bool| if meant { delay } else { Span::ZERO };
            let read = only(ops.read);
            let sync = only(ops.sync || ops.write);
            let does = ToolAction::one(Fault::SlowDisk { host: NO_HOST, read, sync }, selector);
            if share == Share::ALL { does } else { does.differs(format!("all operations are delayed, not {share}")) }
        }
        "fault" => {
            let number =
                source.value(spec, "errno", "an error number, such as 5 for EIO", |text| text.parse::<u32>().ok());
            let errno = match number {
                Some(5) => Errno::Io,
                Some(28 | 122) => Errno::NoSpace,
                Some(30) => Errno::ReadOnly,
                Some(other) => {
                    return Err(format!("errno {other} is not simulated; expected 5 (EIO), 28 (ENOSPC) or 30 (EROFS)"));
                }
                None => return Err("`errno` is missing".to_owned()),
            };
            let possible = DiskOps::of(errno);
            let ops = DiskOps {
                read: ops.read && possible.read,
                write: ops.write && possible.write,
                sync: ops.sync && possible.sync,
            };
            if ops.words().is_empty() {
                return Err("none of these calls can fail with this error".to_owned());
            }
            // The model cannot fail only a share of the writes, so all operations fail.
            let does =
                ToolAction::one(Fault::FailDisk { host: NO_HOST, dir: None, errno, ops, share: Share::ALL }, selector);
            if share == Share::ALL { does } else { does.differs(format!("all operations fail, not {share}")) }
        }
        "mistake" | "attrOverride" => {
            return Err("corruption of file contents and attributes is not simulated".to_owned());
        }
        other => {
            let known = ["latency", "fault", "attrOverride", "mistake"];
            let text = format!("IOChaos has no action `{other}`{}", faultline_scenario::nearest::hint(other, known));
            source.wrong(spec.get("action").map_or(spec.at, |node| node.at), text.clone());
            return Err(text);
        }
    };
    Ok(does)
}

/// Translates a `BlockChaos` spec to a slow disk.
pub(super) fn block(source: &mut Source<'_>, spec: &Node) -> Result<ToolAction, Refused> {
    let selector = selector::read(source, spec);
    let delay = spec.get("delay").ok_or("`delay` is missing")?;
    let latency =
        source.value(delay, "latency", "a duration such as \"100ms\"", seconds).ok_or("`latency` is missing")?;
    Ok(ToolAction::one(Fault::SlowDisk { host: NO_HOST, read: latency, sync: latency }, selector))
}
