//! `spec.kafka.rack`: the source of `broker.rack`, and whether the operator spreads the pods over the racks.

use faultline_scenario::yaml::node::Node;

use super::node_pools::Pool;
use crate::kubernetes::fields::Fields;
use crate::kubernetes::releases::table::{NO_RACK_SPREAD, RACK_TYPES};
use crate::kubernetes::releases::{Range, Releases};
use crate::kubernetes::scheduling::{Constraints, ZONE_LABEL};
use crate::properties::source::has_placeholder;
use crate::{Findings, Place};

/// The rack awareness of a cluster.
pub(super) struct Awareness<'a> {
    place: Place<'a>,
    kafka: &'a Node,
    origin: Origin<'a>,
}

enum Origin<'a> {
    /// A label of the pod's Kubernetes node.
    Label(&'a str),
    /// A variable of the Kafka container.
    Variable(&'a str),
}

/// The `broker.rack` of a pool's brokers.
pub(super) enum Rack {
    /// The site in which each runs.
    Site,
    Literal(String),
}

impl<'a> Awareness<'a> {
    /// Reads `rack` in `spec.kafka`, and rules out the releases that lack its fields.
    pub(super) fn read(file: &'a str, kafka: &'a Node, releases: &mut Releases, fields: &Fields) -> Option<Self> {
        let rack = fields.enter(kafka, &["rack"])?;
        let origin = match rack.text("type") {
            Some("environment-variable") => Origin::Variable(fields.text(rack, &["envVarName"])?),
            _ => Origin::Label(fields.text(rack, &["topologyKey"])?),
        };
        if fields.text(rack, &["type"]).is_some() {
            releases.narrow(Range::since(RACK_TYPES));
        }
        Some(Self { place: Place { file, line: rack.at.line }, kafka, origin })
    }

    /// Adds the sites that the racks imply to a pool's constraints, and returns the rack of its brokers.
    pub(super) fn apply(
        &self,
        pool: &Pool<'_>,
        constraints: &mut Constraints,
        releases: &Releases,
        fields: &Fields,
        findings: &mut Findings,
    ) -> Option<Rack> {
        let (label, spreads) = match self.origin {
            // The release is irrelevant if the pool's own constraints place its pods.
            Origin::Label(label) if constraints.decide_sites() => (label, true),
            Origin::Label(label) => (label, !releases.assume(NO_RACK_SPREAD, self.place, findings)),
            Origin::Variable(_) if !pool.is_broker => return None,
            Origin::Variable(name) => {
                if let Some(value) = self.literal(pool, name, fields) {
                    return Some(Rack::Literal(value.to_owned()));
                }
                releases.guess(format!(
                    "The variable {name}, which is the brokers' rack, is assumed to hold each pod's zone; no file \
                     gives its value."
                ));
                (ZONE_LABEL, false)
            }
        };

        let has_sites = if spreads {
            constraints.spread_over(self.place, label, None)
        } else {
            pool.is_broker && constraints.take_racks_from(self.place, label)
        };
        has_sites.then_some(Rack::Site)
    }

    /// Returns the value that a pool's template gives to a variable. A pool's `kafkaContainer` replaces the cluster's.
    fn literal<'n>(&self, pool: &Pool<'n>, name: &str, fields: &Fields) -> Option<&'n str>
    where
        'a: 'n,
    {
        let container = |spec: &'n Node| fields.enter(spec, &["template", "kafkaContainer"]);
        let variables = fields.items(container(pool.spec).or_else(|| container(self.kafka))?, &["env"]);
        let variable = variables.iter().find(|variable| variable.text("name") == Some(name))?;
        fields.take(variable, &[])?.text("value").filter(|value| !value.is_empty() && !has_placeholder(value))
    }
}
