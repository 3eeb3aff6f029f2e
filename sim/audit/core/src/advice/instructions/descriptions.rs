//! Sets a server property in files that describe a whole cluster.

use super::{ChartKeys, Kind};
use faultline_scenario::yaml::node::Node;

use super::Writer;
use super::draft::{Draft, spellings, variable};
use super::properties::Roles;
use super::yaml::find;

/// The values from which the Kafka charts take properties.
const CHART_KEYS: [&str; 7] = [
    "configurationOverrides",
    "overrideConfiguration",
    "extraConfigYaml",
    "config",
    "extraConfig",
    "extraEnvVars",
    "extraEnv",
];

impl Writer<'_> {
    /// Sets a field below `spec.kafka` of Strimzi's `Kafka` resource.
    pub(super) fn set_in_strimzi(&mut self, field: [&str; 2], value: &str) {
        let mut clusters = Vec::new();
        for (index, draft) in self.drafts.iter().enumerate() {
            let is_cluster = |object: &Node| matches!(object.text("kind"), Some("Kafka" | "EventStreams"));
            clusters.extend(draft.objects().into_iter().filter(is_cluster).map(|object| (index, object)));
        }

        if let [(index, object)] = &clusters[..] {
            let overrides = ["spec", "strimziOverrides", "kafka"];
            let kafka = if find(object, &overrides).is_some() { &overrides[..] } else { &["spec", "kafka"] };
            if self.drafts[*index].set_yaml(object, &[kafka, &field].concat(), value).is_some() {
                return;
            }
        }
        self.note(format!("Kafka resource, spec.kafka.{}: {}: {value}", field[0], field[1]));
    }

    /// Sets a property in `server_properties` of the MSK configuration.
    pub(super) fn set_in_msk(&mut self, key: &str, value: &str) {
        let mut heredocs = Vec::new();
        for (index, draft) in self.drafts.iter().enumerate().filter(|(_, draft)| draft.file.is_terraform) {
            let heredoc = |number: usize| {
                let (_, marker) = draft.line(number).trim().strip_prefix("server_properties")?.split_once("<<")?;
                let is_end = |number: &usize| draft.line(*number).trim() == marker.trim_start_matches('-');
                Some((index, number + 1..(number..draft.numbers().end).find(is_end)?))
            };
            heredocs.extend(draft.numbers().filter_map(heredoc));
        }

        let [(index, lines)] = &heredocs[..] else {
            return self.note(format!("the cluster's MSK configuration (server_properties): {key}={value}"));
        };

        let draft = &mut self.drafts[*index];
        if draft.assign(lines.clone(), &[key.to_owned()], value) == 0 {
            draft.insert(lines.start, &format!("{key}={value}"));
        }
        self.hazard("MSK applies the edit only when configuration_info names the new revision of the configuration.");
    }

    /// Returns the files with values of a Kafka chart, by index.
    pub(super) fn charts(&self, key: &str) -> Vec<(usize, ChartKeys)> {
        let chart = |(index, draft): (usize, &Draft<'_>)| {
            Some((index, draft.input.chart_keys(draft.name, draft.objects().first()?, key)?))
        };
        self.drafts.iter().enumerate().filter_map(chart).collect()
    }

    /// Sets a property in Helm values. Returns `None` if there are none.
    pub(super) fn set_in_chart(&mut self, key: &str, value: &str) -> Option<()> {
        let charts = self.charts(key);
        let mut is_set_for_all = false;
        for (index, chart) in &charts {
            let draft = &mut self.drafts[*index];
            let object = draft.objects().into_iter().next()?;
            let names = [spellings(key), Vec::from_iter(chart.named.map(str::to_owned))].concat();
            let mut unread = draft.assignments(draft.numbers(), &names, value);
            for section in [None, Some("controller"), Some("broker")] {
                for name in CHART_KEYS.into_iter().chain(chart.named) {
                    let path: Vec<&str> = chart.root.into_iter().chain(section).chain([name]).collect();
                    let lines = draft.extent(&object, &path);
                    unread.retain(|(number, _)| !lines.contains(number));
                    is_set_for_all |= draft.assign(lines, &names, value) > 0 && section.is_none();
                }
            }

            let file = draft.name;
            for line in unread.iter().filter_map(|(number, _)| draft.origin(*number)).collect::<Vec<_>>() {
                self.hazard(format!("{file}:{line} has no effect: the chart does not read the brokers' {key} there."));
            }
        }

        let (index, chart) = charts.last()?;
        let draft = &mut self.drafts[*index];
        let object = draft.objects().into_iter().next()?;
        let path: Vec<&str> = chart.root.into_iter().chain([chart.named.unwrap_or(chart.extra)]).collect();
        let added = match chart.extra {
            _ if is_set_for_all => Some(()),
            _ if chart.named.is_some() => draft.set_yaml(&object, &path, value),
            "extraConfig" | "config" => draft.add_text(&object, &path, &format!("{key}={value}")),
            "extraEnvVars" => {
                let name = variable("KAFKA_CFG_", key);
                draft.add_item(&object, &path, &format!("{{name: {name}, value: \"{value}\"}}"))
            }
            _ => draft.set_yaml(&object, &[&path[..], &[key]].concat(), value),
        };

        if added.is_none() {
            self.note(format!("Helm values, {}: {key}={value}", path.join(".")));
        }
        Some(())
    }
}

impl Draft<'_> {
    /// Sets a property in a Compose file, a scenario, a manifest or a script. Returns the number of places.
    pub(super) fn set_in_description(&mut self, key: &str, value: &str, readers: Roles) -> usize {
        if !matches!(self.kind, Some(Kind::Description | Kind::Deployment | Kind::Broker)) {
            return 0;
        }

        let object = self.objects().into_iter().next();
        if let Some(services) = object.as_ref().and_then(|document| document.get("services")) {
            let names = services.entries().iter().map(|(service, _)| &service.name);
            return names.filter_map(|service| self.set_in_service(service, key, value, readers)).count();
        }

        // A scenario's topics and steps have options of the same names.
        let scenario = object.filter(|_| self.is_scenario());
        let lines = scenario.map_or(self.numbers(), |scenario| self.extent(&scenario, &["cluster"]));
        let of_servers: Vec<usize> = lines.filter(|number| !creates_topic(self.line(*number))).collect();
        of_servers.into_iter().map(|number| self.assign(number..number + 1, &spellings(key), value)).sum()
    }

    /// Returns `None` if the service is not a node that reads the property.
    fn set_in_service(&mut self, service: &str, key: &str, value: &str, readers: Roles) -> Option<()> {
        let object = self.objects().into_iter().next()?;
        let path = ["services", service, "environment"];
        let environment = find(&object, &path)?;

        let item = |name: &str| {
            let mut items = environment.items().iter();
            items.find_map(|entry| Some((entry.at.line, entry.scalar()?.strip_prefix(name)?.strip_prefix('=')?)))
        };
        let get = |prefix: &str, key: &str| {
            let name = variable(prefix, key);
            environment.text(&name).or_else(|| Some(item(&name)?.1))
        };

        let is_used =
            |prefix: &&str| ["process.roles", "zookeeper.connect"].iter().any(|key| get(prefix, key).is_some());
        let prefix = ["KAFKA_CFG_", "KAFKA_"].into_iter().find(is_used)?;
        let name = variable(prefix, key);
        if !Roles::parse(get(prefix, "process.roles")).overlaps(readers) {
            return None;
        }

        match item(&name) {
            Some((line, _)) => (self.assign(line..line + 1, &[name], value) > 0).then_some(()),
            None if environment.items().is_empty() => self.set_yaml(&object, &[&path[..], &[&name]].concat(), value),
            None => self.add_item(&object, &path, &format!("{name}={value}")),
        }
    }
}

fn creates_topic(line: &str) -> bool {
    line.contains("--config ")
}
