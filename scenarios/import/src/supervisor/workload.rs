//! The timers of a Kafka container in a StatefulSet or another workload.

use std::collections::BTreeMap;

use faultline_scenario::supervisor::{self, Check, Platform, Timers};
use faultline_scenario::yaml::node::Node;

use super::checks::Ports;
use super::kubelet::{self, GRACE, PROBES, Section};
use super::{mark_unread, stops};
use crate::container::Container;
use crate::kubernetes::fields::Fields;
use crate::kubernetes::{pod_of, resources};
use crate::{Findings, Place};

/// Reads the timers of the pod's container with this index, and reports those that are not imported.
pub(crate) fn read(workload: &Node, index: usize, container: &Container, findings: &mut Findings) -> Option<Timers> {
    let (file, fields) = (container.file.as_str(), &Fields::of_values());
    let (spec, pod) = (workload.get("spec")?, pod_of(workload));
    let own = pod.get("containers")?.items().get(index)?;
    let of_spec = Section::new(file, "spec", spec, fields);
    let of_pod = Section::new(file, if std::ptr::eq(spec, pod) { "spec" } else { "spec.template.spec" }, pod, fields);
    let of_container = Section::new(file, &of_pod.path(&format!("containers[{index}]")), own, fields);

    // Kubernetes orders only the restarts within one StatefulSet. With a workload per node, the user orders them.
    let mut timers = supervisor::defaults(Platform::Kubernetes);
    if workload.text("kind") == Some("StatefulSet") && spec.text("replicas").is_some_and(|count| count != "1") {
        // `apps/v1beta1` defaults to `OnDelete`.
        if workload.text("apiVersion") != Some("apps/v1beta1") {
            timers.platform = Platform::StatefulSet;
        }
        timers.set = Some(match resources::namespace(workload) {
            "" => container.name.clone(),
            namespace => format!("{namespace}/{}", container.name),
        });
        of_spec.read_strategy(&mut timers, container.replicas.count());
        of_spec.read_pod_management(&mut timers, "OrderedReady");
        of_spec.read_min_ready(&mut timers);
    } else if workload.text("kind") == Some("Deployment") && container.replicas.count() > 1 {
        of_spec.read_deployment_strategy(&mut timers, container.replicas.count());
    }
    of_pod.read_grace(&mut timers);
    of_container.read_lifecycle(&mut timers, "lifecycle");
    check_signal(own, file, &mut timers, findings);
    if pod.text("restartPolicy") == Some("Never") {
        timers.back_off = None;
    }

    let ports = ports(own, container);
    for (kind, field) in PROBES {
        of_container.read_custom_probe(&mut timers, kind, field, &ports);
    }

    let is_rolled = timers.platform == Platform::StatefulSet;
    let of_roll: &[&str] = if is_rolled { &["updateStrategy", "minReadySeconds", "podManagementPolicy"] } else { &[] };
    for (parent, names) in [(spec, of_roll), (pod, &[GRACE]), (own, &PROBES.map(|(_, field)| field))] {
        for (key, node) in parent.entries().iter().filter(|(key, _)| names.contains(&key.name.as_str())) {
            fields.report_field(Place { file, line: key.at.line }, &key.name, node, &key.name, findings);
        }
    }
    // A `postStart` hook can only delay a roll.
    for (key, node) in own.get("lifecycle").map_or(&[][..], Node::entries) {
        if key.name != "postStart" {
            let path = format!("lifecycle.{}", key.name);
            fields.report_field(Place { file, line: key.at.line }, &key.name, node, &path, findings);
        }
    }
    super::check_roll(&timers, Place { file, line: container.line }, findings);
    Some(timers)
}

/// Makes the grace period unread if the container's shell may keep SIGTERM from Kafka, and no hook stops it.
fn check_signal(own: &Node, file: &str, timers: &mut Timers, findings: &mut Findings) {
    let pre_stop = own.get("lifecycle").and_then(|hooks| hooks.get("preStop"));
    if pre_stop.and_then(kubelet::hook).is_some_and(|hook| hook.shutdown.is_some()) {
        return;
    }

    for field in ["command", "args"] {
        let mut words = own.get(field).map_or(&[][..], Node::items).iter();
        if let Some(script) = words.find(|word| word.scalar().is_some_and(stops::hides_signal)) {
            let place = Place { file, line: script.at.line };
            let why = "it starts Kafka in a pipeline or in the background, so SIGTERM may not reach it";
            mark_unread(timers, "grace", place, field, why);
            findings.not_imported(place, format_args!("`{field}`: {why}; in runs it does"));
        }
    }
}

/// Returns the ports of the node's listeners, of JMX and of Prometheus's agent.
fn ports(own: &Node, container: &Container) -> Ports {
    let source = container.broker(&BTreeMap::new());
    let value = |key| source.option(key).map(|property| property.value.as_str());
    let of_controller = value("controller.listener.names").unwrap_or("CONTROLLER");

    // Confluent's images derive the listeners from the advertised ones.
    let listeners = value("listeners").or(value("advertised.listeners")).filter(|all| all.contains("://"));
    let mut ports = Ports::new();
    for (name, address) in listeners.unwrap_or("PLAINTEXT://:9092").split(',').filter_map(|it| it.split_once("://")) {
        let is_of_controller = of_controller.split(',').any(|other| other.trim().eq_ignore_ascii_case(name.trim()));
        let check = if is_of_controller { Check::ControllerListener } else { Check::Listener };
        ports.extend(address.rsplit(':').next().map(|port| (port.trim().to_owned(), check)));
    }

    for (name, value, _) in &container.environment {
        if name.ends_with("JMX_PORT") {
            ports.insert(value.clone(), Check::Jvm);
        }
        // `-javaagent:jmx_prometheus_javaagent.jar=[HOST:]PORT:FILE`
        for agent in value.split_whitespace().filter(|word| word.starts_with("-javaagent:") && word.contains("jmx")) {
            ports.extend(agent.split(['=', ':']).map(|port| (port.to_owned(), Check::Jvm)));
        }
    }
    ports.retain(|port, _| port.parse::<u16>().is_ok());

    for port in own.get("ports").map_or(&[][..], Node::items) {
        if let Some(name) = port.text("name")
            && let Some(check) = port.text("containerPort").and_then(|number| ports.get(number))
        {
            ports.insert(name.to_owned(), *check);
        }
    }
    ports
}
