//! The files that a deployment's tasks leave on its hosts. The tasks come from the given playbooks, or else from the
//! templates' roles.

use std::collections::BTreeMap;

use faultline_types::zk::release::ZooKeeperRelease;

use super::files::{Loaded, path};
use super::plays::{PlaybookRunner, Scope};
use crate::assemble::several::{File, Files};
use crate::properties::release::Named;
use crate::setup::{self, Machines, Stored};
use crate::supervisor::systemd::Unit;
use crate::{Beside, Findings, Kind, NoteKind, Place};

/// The servers' configuration files after all tasks have run.
#[derive(Default)]
pub(super) struct TaskResults {
    /// Broker files, in inventory order.
    pub(super) brokers: Vec<Stored>,
    pub(super) servers: Vec<Stored>,
    /// The systemd units of each broker's host.
    pub(super) units: BTreeMap<String, Vec<Unit>>,
    /// Whether playbooks determined which hosts get the files.
    pub(super) is_whole: bool,
    /// Versions of the downloaded archives.
    pub(super) kafka: Option<Named>,
    pub(super) zookeeper: Option<ZooKeeperRelease>,
}

impl TaskResults {
    /// Evaluates the tasks. Adds the variables of the roles that run, and the facts they set, to `loaded`.
    pub(super) fn new(loaded: &mut Loaded, files: &Files<'_>, read_file: Beside<'_>, findings: &mut Findings) -> Self {
        let named = [files.brokers, files.ensembles].concat();
        let mut machines = Machines::new(&named, read_file);
        let playbooks = loaded.playbooks.clone();
        let mut player = PlaybookRunner::new(loaded, &mut machines, files);
        for (file, document) in &playbooks {
            player.playbook(file, document, 0);
        }

        let is_whole = !player.machines.running(Kind::Broker).is_empty();
        if let Some((file, _)) = playbooks.first()
            && !is_whole
            && files.brokers.is_empty()
        {
            let text = "none of the evaluated tasks writes a `server.properties`";
            findings.note(NoteKind::InferredBrokers, Place { file, line: 1 }, text.to_owned());
        }

        let mut done = Vec::new();
        for (kind, templates) in [(Kind::Ensemble, files.ensembles), (Kind::Broker, files.brokers)] {
            if !player.machines.running(kind).is_empty() {
                continue;
            }
            let hosts = if kind == Kind::Broker { player.deployment.nodes() } else { player.deployment.servers() };
            for (file, _) in templates.iter().filter(|(file, _)| file.contains("templates/")) {
                let run = (path(file, "../tasks/main.yml"), hosts.clone());
                if !done.contains(&run) {
                    player.role_at(&run.0, None, &Scope::of(hosts.clone(), &path(file, "../../../site.yml")));
                    done.push(run);
                }
            }
        }

        setup::report_findings(&machines, named.iter().map(|(file, _)| *file), findings);
        let of = |kind: Kind, templates: &[File<'_>]| {
            let mut running = machines.running(kind);
            // An explicitly given template is used even if the conditions select another.
            let is_named = |stored: &Stored| {
                stored.text.lines.iter().any(|line| templates.iter().any(|(file, _)| *file == &*line.origin.file))
            };
            if !templates.is_empty() && !running.iter().any(is_named) {
                running.clear();
            }
            running.sort_by_key(|file| loaded.inventory.hosts.iter().position(|host| host.name == file.host));
            running
        };
        let brokers = of(Kind::Broker, files.brokers);
        let servers = of(Kind::Ensemble, files.ensembles);
        let units = brokers.iter().map(|file| (file.host.clone(), machines.units(&file.host))).collect();
        Self { brokers, servers, units, is_whole, kafka: machines.kafka, zookeeper: machines.zookeeper }
    }
}
