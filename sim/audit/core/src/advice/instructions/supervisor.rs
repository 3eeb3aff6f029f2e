//! Changes the timers of a supervisor in the manifest, chart or unit that sets them.

use std::collections::BTreeSet;

use faultline_scenario::supervisor::{self, Timers, own_key};
use faultline_scenario::yaml::node::Node;

use super::Writer;
use super::draft::Draft;
use super::yaml::find;

/// A timer in the user's terms.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Timer<'a> {
    /// The dotted path of its key.
    path: String,
    /// Whether it is a field of a probe.
    is_nested: bool,
    /// `FILE:LINE` of the timer or of its probe, if the files set it.
    place: Option<&'a str>,
    /// The path of the chart's value that enables the probe, if that is off.
    switch: Option<&'a str>,
}

impl Writer<'_> {
    /// Sets a timer of the nodes in a `role`. A change that takes more than new values stays an `instruction`.
    pub(super) fn set_timer(&mut self, role: &str, key: &str, value: &str, instruction: &str) {
        let kafka = &self.before.0.cluster.kafka;
        let controllers = kafka.quorum.iter().flat_map(|quorum| &quorum.controllers).map(|node| node.id);
        let nodes = kafka.brokers.iter().map(|broker| broker.id).chain(controllers);
        let own = nodes.filter(|id| kafka.broker(*id).is_some() == (role == "brokers"));
        let timers = own.filter_map(|id| Some(timer(supervisor::timers(kafka, id)?, key, own_key(kafka, id, key))));

        let mut is_made = false;
        for timer in BTreeSet::from_iter(timers) {
            is_made = timer.is_some_and(|timer| self.edit_timer(&timer, value).is_some());
            if !is_made {
                break;
            }
        }
        if !is_made {
            self.note(instruction);
        }
    }

    fn edit_timer(&mut self, timer: &Timer<'_>, value: &str) -> Option<()> {
        let path = Vec::from_iter(timer.path.split('.'));
        // Kubernetes and systemd take seconds without a unit.
        let value = if timer.path == "stop_grace_period" { value } else { value.trim_end_matches('s') };
        let own = &path[path.len().saturating_sub(1 + usize::from(timer.is_nested))..];

        let draft = if let Some(place) = timer.place {
            let (file, line) = place.rsplit_once(':')?;
            let draft = self.drafts.iter_mut().find(|draft| draft.name == file)?;
            let line = draft.numbers().find(|number| draft.origin(*number) == line.parse().ok())?;
            match draft.objects().iter().find_map(|object| map_with(object, own[0], line)) {
                Some(map) => draft.set_yaml(map, own, value)?,
                None if draft.assign(line..line + 1, std::slice::from_ref(&timer.path), value) > 0 => {}
                None => return None,
            }
            draft
        } else {
            let (index, object) = self.only_owner(&path[..path.len() - own.len()])?;
            self.drafts[index].set_yaml(&object, &path, value)?;
            &mut self.drafts[index]
        };
        timer.switch.map_or(Some(()), |switch| draft.enable(switch))
    }

    /// Returns the document into which a new timer belongs: a chart's values, or the only one that has `parents`.
    fn only_owner(&self, parents: &[&str]) -> Option<(usize, Node)> {
        if let Some((index, _)) = self.charts("").last() {
            return Some((*index, self.drafts[*index].objects().into_iter().next()?));
        }

        let mut owners = Vec::new();
        for (index, draft) in self.drafts.iter().enumerate().filter(|_| !parents.is_empty()) {
            owners.extend(draft.objects().into_iter().filter(|it| find(it, parents).is_some()).map(|it| (index, it)));
        }
        owners.pop().filter(|_| owners.is_empty())
    }
}

impl Draft<'_> {
    fn enable(&mut self, switch: &str) -> Option<()> {
        let object = self.objects().into_iter().next()?;
        self.set_yaml(&object, &Vec::from_iter(switch.split('.')), "true")
    }
}

/// Returns the timer `key`, whose own name is `path`. `None` if the files lack its name, or the probe or restart policy
/// to which it belongs.
fn timer<'a>(timers: &'a Timers, key: &str, path: String) -> Option<Timer<'a>> {
    let (outer, nested) = key.split_once('.').unwrap_or((key, ""));
    let named = |suffix: &str| timers.keys.get(&format!("{outer}{suffix}")).map(String::as_str);
    named("")?;

    let switch = match outer {
        "startup_probe" if timers.startup.is_none() => Some(named(".enabled")?),
        "back_off" if timers.back_off.is_none() => return None,
        _ => None,
    };
    Some(Timer { path, is_nested: !nested.is_empty(), place: named(".at"), switch })
}

/// Returns the map that has the key `name` on a line.
fn map_with<'a>(node: &'a Node, name: &str, line: usize) -> Option<&'a Node> {
    if node.entries().iter().any(|(key, _)| key.name == name && key.at.line == line) {
        return Some(node);
    }
    let mut children = node.entries().iter().map(|(_, child)| child).chain(node.items());
    children.find_map(|child| map_with(child, name, line))
}
