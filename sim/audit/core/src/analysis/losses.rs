//! The effects of losing a site or a broker on a cluster whose replicas are all in sync.

use std::collections::BTreeMap;

use faultline_analysis::timeline::many;
use faultline_scenario::census::Bootstrap;
use faultline_scenario::not_simulated::first_few;
use faultline_types::id::{BrokerId, HostId};
use faultline_types::kafka::config::Acks;
use faultline_types::options::OptionValue as _;

use super::{Affected, Analysis, Problem, Weakness, brokers};
use crate::change::Change;
use crate::classes::{Class, Fate, Loss, Member};
use crate::failure::site_of;
use crate::layout::{stranded_by, voters};
use crate::subject::{Role, Subject};

pub(super) fn weaknesses(subject: &Subject, analysis: &Analysis) -> Vec<Weakness> {
    let mut all = Vec::from_iter(weak_acks(subject, analysis));
    for &loss in &analysis.losses {
        if matches!(loss, Loss::Site(site) if analysis.layout.sites.keys().eq([&site])) {
            if let Some((affected, ..)) = analysis.select(|_, _| true) {
                let effect = format!("the whole cluster goes offline with {}", loss.name(subject));
                let reason = "All brokers are there, so it can only meet a goal such as --survive host-lost.";
                all.push(Weakness { affected, ..Weakness::new(Problem::Offline, [loss], effect, reason.to_owned()) });
            }
            continue;
        }
        all.extend(quorum(subject, loss).or_else(|| zookeeper_connect(subject, loss)));
        all.extend(voter_lists(subject, loss));
        all.extend(outages(subject, analysis, loss));
    }

    if subject.covers_hosts {
        all.extend(shared_voters(subject));
        all.extend(shared_replicas(subject, analysis));
    }
    all.extend(subject.census.bootstrap.iter().filter_map(|list| bootstrap(subject, analysis, list)));
    all
}

/// Finds the partitions that a loss takes out of service. Each fate and role of topic is one weakness.
fn outages(subject: &Subject, analysis: &Analysis, loss: Loss) -> Vec<Weakness> {
    let mut groups: BTreeMap<(Fate, Role), (Affected, &Class, &Member)> = BTreeMap::new();
    for (index, class) in analysis.classes.iter().enumerate().filter(|(_, class)| class.shape.works()) {
        let fate = class.shape.fate(loss);
        if !fate.is_outage() {
            continue;
        }
        for member in &class.members {
            let role = Role::of(&subject.census.topics[member.topic]);
            groups.entry((fate, role)).or_insert((Affected::default(), class, member)).0.add(index, member);
        }
    }

    let mut weaknesses = Vec::new();
    for ((fate, role), (affected, class, member)) in groups {
        let (problem, what) = match fate {
            // "With one broker" would read as the size of the cluster.
            Fate::Offline if loss == Loss::Broker => {
                (Problem::Offline, affected.with_verb(subject, "goes", "go") + " offline with the loss of")
            }
            Fate::Offline => (Problem::Offline, affected.with_verb(subject, "goes", "go") + " offline with"),
            _ => (Problem::BelowMinIsr, affected.with_verb(subject, "falls", "fall") + " below min ISR without"),
        };
        let result = match role {
            Role::Data => "",
            Role::Offsets => ", so consumer groups cannot commit or rebalance",
            Role::Transactions => ", so transactions cannot end",
        };
        let effect = format!("{what} {}{result}", loss.name(subject));
        let reason = example(subject, analysis, class, member, loss);
        weaknesses.push(Weakness { affected, ..Weakness::new(problem, [loss], effect, reason) });
    }
    weaknesses
}

/// Explains the outage of one partition.
fn example(subject: &Subject, analysis: &Analysis, class: &Class, member: &Member, loss: Loss) -> String {
    let topic = &subject.census.topics[member.topic];
    let factor = class.shape.factor();

    let mut settings = Vec::new();
    if let Some((policy, _)) = class.shape.promotion {
        settings.push(format!(
            "{} with the policy {}",
            many(class.shape.observer_count() as u64, "observer"),
            policy.word()
        ));
    } else if member.partition.is_none() {
        settings.push(format!("{}={}", Role::of(topic).factor_key(), topic.replication_factor));
    }
    if class.shape.fate(loss) == Fate::BelowMinIsr {
        settings.push(format!("min.insync.replicas={}", class.shape.min_isr));
    }

    let share = match loss.takes(&class.shape.replicas) {
        _ if factor == 1 => "the only replica".to_owned(),
        2 if factor == 2 => "both replicas".to_owned(),
        taken if taken == factor => format!("all {factor} replicas"),
        taken => format!("{taken} of {factor} replicas"),
    };
    let has_observers = class.shape.promotion.is_some();
    let share = if has_observers { share.replace("replica", "synchronous replica") } else { share };

    let name = &topic.name;
    let sentence = match (loss, member.partition) {
        (Loss::Broker, _) if has_observers => format!("{name} has no synchronous replica to spare"),
        (Loss::Site(_), None) if has_observers => format!("{name} has {share} there"),
        (Loss::Broker, Some(number)) => format!("{name}-{number} is only on {}", brokers(&member.replicas)),
        (Loss::Broker, None) => format!("{name} has no replica to spare"),
        (Loss::Site(_), Some(number)) => format!("{name}-{number} has {share} there"),
        (Loss::Site(_), None) if analysis.layout.is_skewed && loss.takes(&class.shape.replicas) > 2 => {
            format!("The racks differ in size, so Kafka can place {share} of {name} there")
        }
        (Loss::Site(_), None) if factor == 1 || analysis.layout.is_rack_aware() => {
            format!("Kafka can place {share} of {name} there")
        }
        (Loss::Site(_), None) => {
            format!("broker.rack does not match the sites, so Kafka can place {share} of {name} there")
        }
    };

    let mut text = if settings.is_empty() { sentence + "." } else { format!("{sentence} ({}).", settings.join(", ")) };
    if has_observers && class.shape.fate(loss) == Fate::Offline {
        text += " An observer outside the ISR leads only after an unclean election.";
    }
    text
}

fn weak_acks(subject: &Subject, analysis: &Analysis) -> Option<Weakness> {
    let (affected, class, _) = analysis.select(|class, _| class.shape.acks != Acks::All)?;
    let hits =
        |loss: &Loss| affected.classes.iter().any(|index| loss.takes(&analysis.classes[*index].shape.replicas) > 0);
    let losses: Vec<Loss> = analysis.losses.iter().copied().filter(hits).collect();

    let effect = format!("acks={} can lose acknowledged records whenever a leader fails", class.shape.acks.show());
    let reason = if subject.scenario.workload.named_topics.is_empty() {
        "Producers do not wait for replication.".to_owned()
    } else {
        format!("The producers of {} do not wait for replication.", first_few(&affected.names(subject)))
    };
    Some(Weakness { affected, ..Weakness::new(Problem::WeakAcks, losses, effect, reason) })
}

/// Reports a loss that leaves no majority of the voters.
fn quorum(subject: &Subject, loss: Loss) -> Option<Weakness> {
    let cluster = &subject.scenario;
    let voters = voters(cluster);
    let is_combined = |id: i32| cluster.is_kraft() && cluster.cluster.kafka.broker(BrokerId(id)).is_some();
    let taken = match loss {
        Loss::Site(site) => voters.iter().filter(|(_, host)| site_of(cluster, *host) == site).count(),
        Loss::Broker => usize::from(voters.iter().any(|(id, _)| is_combined(*id))),
    };
    if taken * 2 < voters.len() {
        return None;
    }

    let (name, voter) = if cluster.is_kraft() { ("controller", "voter") } else { ("ZooKeeper", "server") };
    let effect = format!("the {name} quorum is lost with {}, so no partition can fail over", loss.name(subject));
    let reason = format!("That removes {taken} of {}.", many(voters.len() as u64, voter));
    Some(Weakness::new(Problem::NoQuorum, [loss], effect, reason))
}

/// Finds a host that the quorum cannot spare, although it can spare any broker.
fn shared_voters(subject: &Subject) -> Option<Weakness> {
    let cluster = &subject.scenario;
    let voters = voters(cluster);
    let count = |host: &HostId| voters.iter().filter(|(_, own)| own == host).count();
    let host = voters.iter().map(|(_, host)| *host).max_by_key(count)?;
    if count(&host) * 2 < voters.len() || quorum(subject, Loss::Broker).is_some() {
        return None;
    }

    let (name, voter) = if cluster.is_kraft() { ("controller", "voter") } else { ("ZooKeeper", "server") };
    let host_name = cluster.topology.host_name(host);
    let effect = format!("the {name} quorum is lost with the host {host_name}, so no partition can fail over");
    let reason = format!("That removes {} of {}.", count(&host), many(voters.len() as u64, voter));
    let fix = if count(&host) > 1 { Some(format!("Run each {voter} on a host of its own.")) } else { None };
    Some(Weakness { fix, ..Weakness::new(Problem::NoQuorum, [Loss::Broker], effect, reason) })
}

/// Finds a host with several brokers that partitions cannot spare, although they can spare any one broker.
fn shared_replicas(subject: &Subject, analysis: &Analysis) -> Option<Weakness> {
    let cluster = &subject.scenario;
    let mut hosts: BTreeMap<HostId, Vec<BrokerId>> = BTreeMap::new();
    for broker in cluster.cluster.kafka.initial_brokers() {
        hosts.entry(broker.host).or_default().push(broker.id);
    }

    for (host, ids) in hosts.into_iter().filter(|(_, ids)| ids.len() > 1) {
        let selected = analysis.select(|Class { shape, .. }, member| {
            let taken = match member.partition {
                Some(_) => member.replicas.iter().take(shape.factor()).filter(|id| ids.contains(id)).count(),
                // Kafka knows nothing of hosts, so it may put all replicas of a site on these brokers.
                None => Loss::Site(site_of(cluster, host)).takes(&shape.replicas).min(ids.len()),
            };
            !shape.fate(Loss::Broker).is_outage() && shape.factor() - taken < shape.needed.max(1)
        });
        let Some((affected, ..)) = selected else { continue };

        let partitions = affected.with_verb(subject, "falls", "fall");
        let effect = format!("{partitions} below min ISR without the host {}", cluster.topology.host_name(host));
        let reason = format!("It runs {}.", brokers(&ids));
        let fix = Some("Run each broker on a host of its own.".to_owned());
        return Some(Weakness { affected, fix, ..Weakness::new(Problem::BelowMinIsr, [Loss::Broker], effect, reason) });
    }
    None
}

fn zookeeper_connect(subject: &Subject, loss: Loss) -> Option<Weakness> {
    let Loss::Site(site) = loss else { return None };
    let stranded = stranded_by(&subject.scenario, site);
    if stranded.is_empty() {
        return None;
    }

    let effect = format!("{} cannot reach ZooKeeper without {}", brokers(stranded), loss.name(subject));
    let reason = "zookeeper.connect names only servers there.".to_owned();
    Some(Weakness::new(Problem::ZooKeeperConnect, [loss], effect, reason))
}

/// A broker finds the active controller only among its own voters (`RaftControllerNodeProvider.idToNode`). Any loss can
/// move the controller to another one, and the broker is then fenced.
fn voter_lists(subject: &Subject, loss: Loss) -> Option<Weakness> {
    let cluster = &subject.scenario;
    let voters = voters(cluster);
    let takes = |id: &BrokerId| match loss {
        Loss::Site(site) => voters.iter().any(|(voter, host)| *voter == id.0 && site_of(cluster, *host) == site),
        Loss::Broker => cluster.cluster.kafka.broker(*id).is_some(),
    };
    let stranded = subject.census.voter_lists.iter().filter(|(_, listed)| listed.iter().any(takes));
    let stranded: Vec<BrokerId> = stranded.map(|(broker, _)| *broker).collect();
    if stranded.is_empty() {
        return None;
    }

    let effect = format!("{} cannot find the active controller without {}", brokers(stranded), loss.name(subject));
    let reason = "controller.quorum.voters does not list every voter.".to_owned();
    let fix = format!("List all voters in controller.quorum.voters of {}.", brokers(subject.census.voter_lists.keys()));
    Some(Weakness { fix: Some(fix), ..Weakness::new(Problem::VoterList, [loss], effect, reason) })
}

fn bootstrap(subject: &Subject, analysis: &Analysis, list: &Bootstrap) -> Option<Weakness> {
    let counts = analysis.layout.count(&list.brokers);
    let takes_all = |loss: &Loss, counts: &BTreeMap<_, usize>| loss.takes(counts) == counts.values().sum::<usize>();
    // No list would help against a loss that takes every broker.
    let matters = |loss: &Loss| takes_all(loss, &counts) && !takes_all(loss, &analysis.layout.sites);
    let losses: Vec<Loss> = analysis.losses.iter().copied().filter(matters).collect();

    let effect = format!("the clients of {} cannot start without {}", list.file, losses.first()?.name(subject));
    let reason = format!("bootstrap.servers names only {}.", brokers(&list.brokers));
    let fix = Some(Change::wider_bootstrap().text(&subject.scenario));
    Some(Weakness { fix, ..Weakness::new(Problem::Bootstrap, losses, effect, reason) })
}
