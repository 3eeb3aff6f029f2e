//! The files that a deployment's tasks leave on its hosts. The tasks come from the given playbooks, or else from the
//! templates' roles.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::zk::release::ZooKeeperRelease;

use super::files::{Loaded, path};
use super::plays::{PlaybookRunner, Scope};
use crate::assemble::several::{File, Files};
use crate::properties::release::Named;
use crate::setup::{self, Machines, Origin, Stored, Text};
use crate::supervisor::systemd::Unit;
use crate::{Beside, Findings, Kind, NoteKind, Place};

/// Maximum number of conditions on variables that are declined one at a time. A last run declines all of them.
const MAX_GUESSES: usize = 12;

/// The servers' configuration files after all tasks have run.
#[derive(Default)]
pub(super) struct TaskResults {
    /// Broker files, in inventory order.
    pub(super) brokers: Vec<Stored>,
    pub(super) servers: Vec<Stored>,
    /// The distinct configurations of MirrorMaker.
    pub(super) mirrors: Vec<Text>,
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
        let fresh = loaded.clone();
        let mut player = PlaybookRunner::new(loaded, &mut machines, files);
        let is_whole = play(&mut player);
        let guesses = player.guesses;
        if let Some((file, _)) = loaded.playbooks.first()
            && !is_whole
            && files.brokers.is_empty()
        {
            let text = "none of the evaluated tasks writes a `server.properties`";
            findings.note(NoteKind::InferredBrokers, Place { file, line: 1 }, text.to_owned());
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
        let mut brokers = of(Kind::Broker, files.brokers);
        let mut servers = of(Kind::Ensemble, files.ensembles);

        // A variable that is set under an undecided condition may keep its earlier value.
        let mut others = Vec::from_iter(guesses.iter().take(MAX_GUESSES).map(|it| BTreeSet::from([it.clone()])));
        others.extend((guesses.len() > 1).then_some(guesses));
        for declined in others {
            let Some(origin) = declined.last().cloned() else { continue };
            let (mut loaded, mut other) = (fresh.clone(), Machines::new(&named, read_file));
            let mut player = PlaybookRunner::new(&mut loaded, &mut other, files);
            player.declined = declined;
            play(&mut player);
            for (kind, own) in [(Kind::Broker, &mut brokers), (Kind::Ensemble, &mut servers)] {
                doubt_differences(own, &other.running(kind), &origin);
            }
        }

        let units = brokers.iter().map(|file| (file.host.clone(), machines.units(&file.host))).collect();
        let mut mirrors: Vec<Text> = Vec::new();
        for file in machines.running(Kind::MirrorMaker) {
            if !file.text.has_gap && mirrors.iter().all(|known| known.plain() != file.text.plain()) {
                mirrors.push(file.text);
            }
        }
        Self { brokers, servers, mirrors, units, is_whole, kafka: machines.kafka, zookeeper: machines.zookeeper }
    }
}

/// Runs the playbooks, and then the roles of the templates that they do not use. Returns whether the playbooks
/// configure a broker.
fn play(player: &mut PlaybookRunner<'_, '_>) -> bool {
    let files = player.files;
    let playbooks = player.loaded.playbooks.clone();
    for (file, document) in &playbooks {
        player.playbook(file, document, 0);
    }

    let is_whole = !player.machines.running(Kind::Broker).is_empty();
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

    is_whole
}

/// Doubts the settings that the files of another run have otherwise, because of the condition at `origin`.
fn doubt_differences(files: &mut [Stored], others: &[Stored], origin: &Origin) {
    for file in files {
        let mut on_host = others.iter().filter(|other| other.host == file.host);
        if let Some(other) = on_host.clone().find(|other| other.path == file.path).or_else(|| on_host.next()) {
            file.text.doubt_other_values(&other.text, origin, "this condition, which depends on the host,");
        }
    }
}
