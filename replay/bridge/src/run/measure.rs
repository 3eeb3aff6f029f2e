//! Measures the real hosts before a run. Changes nothing.

use std::collections::BTreeMap;

use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_types::time::Span;

use super::built_in::{BuiltIn, ONLY, ask};
use super::observed::{Subject, failure, observers};
use super::{Desk, Hosts, RESPONSE_TIMEOUT, Trouble};
use crate::inventory::Inventory;
use crate::observe::duties::{self, Post};
use crate::observe::requests::{Measure, Measured};
use crate::observe::setup;
use crate::observe::watch::Observers;
use crate::plan::calibrate::Measurements;
use crate::script;

/// Measures round trips, ZooKeeper's session limits and the start-up times of brokers and mirror workers.
///
/// # Errors
/// The run lacks an observer, one cannot be started, or the user interrupts.
pub fn measure(subject: &Subject<'_>, built_in: &BuiltIn, frontend: &mut dyn Desk) -> Result<Measurements, Trouble> {
    let Subject { scenario, inventory, .. } = *subject;
    let deployment = scenario.deployment();
    observers(subject, &deployment, true).map_err(Trouble::Missing)?;

    let servers = setup::endpoints(scenario, &deployment, inventory);
    let mut zookeepers = BTreeMap::new();
    for cluster in scenario.cluster_ids() {
        let names = Vec::from_iter(deployment.seen_from(cluster).zookeepers().map(|(_, id)| deployment.name(id)));
        zookeepers.extend(servers.clone().into_iter().filter(|(name, _)| names.contains(&name.as_str())));
    }
    let mut request = Measure { servers, zookeepers };
    let mut all = Measurements::default();
    for Post { id, host, .. } in duties::available(scenario, inventory) {
        let mut observer = Observers::default();
        let started = built_in.start(&mut observer, ONLY, host, inventory, frontend);
        let reply = started.and_then(|()| ask::<Measured>(&mut observer, "measure", &request, frontend));
        if frontend.is_over() {
            return Err(Trouble::Interrupted);
        }
        let Measured { round_trips_us, sessions_ms } = reply.map_err(|error| failure(&error))?;
        request.zookeepers.retain(|name, _| !sessions_ms.contains_key(name));
        all.sessions_ms.extend(sessions_ms);
        all.round_trips.insert(id, round_trips_us.into_iter().map(|(name, us)| (name, Span::from_us(us))).collect());
    }
    let brokers = Vec::from_iter(deployment.brokers().map(|(_, id)| deployment.name(id)));
    all.start_ups = start_ups(&brokers, inventory)?;
    for index in 0..scenario.mirrors.len() {
        let works = |it: &&Process| matches!(it.kind, ProcessKind::Mirror { mirror, .. } if mirror == index);
        let workers = Vec::from_iter(deployment.processes.iter().filter(works).map(|it| it.name.as_str()));
        all.worker_start_ups.push(start_ups(&workers, inventory)?);
    }
    Ok(all)
}

/// Asks the hosts of some processes for the length of their last start. A host that cannot say is left out.
fn start_ups(processes: &[&str], inventory: &Inventory) -> Result<Vec<Span>, Trouble> {
    let hosts = inventory.hosts.iter().filter(|host| processes.iter().any(|name| host.service(name).is_some()));
    let mut hosts = Hosts::open(hosts.map(|host| (host, script::cleanup_script(host))).collect())
        .map_err(|error| failure(&error))?;

    let mut lengths = Vec::new();
    for answered in hosts.ask("start_ups", RESPONSE_TIMEOUT) {
        for (name, centiseconds) in answered.answer.lines.iter().filter_map(|line| line.split_once(' ')) {
            if let Ok(centiseconds) = centiseconds.parse::<u32>()
                && processes.contains(&name)
            {
                lengths.push(Span::from_ms(u64::from(centiseconds) * 10));
            }
        }
    }
    Ok(lengths)
}
