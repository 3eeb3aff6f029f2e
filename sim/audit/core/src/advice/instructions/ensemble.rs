//! Adds a ZooKeeper server to a Compose file, in the variables of its image.

use super::Writer;
use super::containers::Container;
use super::nodes::NewNode;

/// A family of ZooKeeper images.
#[derive(Clone, Copy)]
enum Image {
    Confluent,
    Bitnami,
    Official,
}

impl Image {
    fn of(service: &Container) -> Option<Self> {
        let has = |names: &[&str]| names.iter().any(|name| service.variable(name).is_some());
        let is_zookeeper = service.image.contains("zookeeper");
        if !service.is_service || service.setter("zookeeper.connect").is_some() {
            None
        } else if has(&["ZOOKEEPER_SERVERS", "ZOOKEEPER_SERVER_ID", "ZOOKEEPER_CLIENT_PORT"]) {
            Some(Self::Confluent)
        } else if has(&["ZOO_SERVER_ID"]) || is_zookeeper && service.image.contains("bitnami") {
            Some(Self::Bitnami)
        } else if has(&["ZOO_MY_ID", "ZOO_SERVERS"]) || service.image.split(':').next() == Some("zookeeper") {
            Some(Self::Official)
        } else {
            None
        }
    }

    /// Returns the names of the variables for a server's id, and for the list of servers.
    const fn variables(self) -> (&'static str, &'static str) {
        match self {
            Self::Confluent => ("ZOOKEEPER_SERVER_ID", "ZOOKEEPER_SERVERS"),
            Self::Bitnami => ("ZOO_SERVER_ID", "ZOO_SERVERS"),
            Self::Official => ("ZOO_MY_ID", "ZOO_SERVERS"),
        }
    }

    /// Returns a list of servers with one more.
    fn extended(self, list: &str, id: i32, host: &str) -> String {
        match self {
            Self::Confluent => format!("{};{host}:2888:3888", list.trim_end_matches(';')),
            Self::Bitnami if list.contains("::") => format!("{list},{host}:2888:3888::{id}"),
            Self::Bitnami => format!("{list},{host}:2888:3888"),
            // ZooKeeper 3.4 takes no client port there.
            Self::Official if list.contains(';') => format!("{list} server.{id}={host}:2888:3888;2181"),
            Self::Official => format!("{list} server.{id}={host}:2888:3888"),
        }
    }
}

impl Writer<'_> {
    /// Adds a server to the ZooKeeper services of a Compose file. Returns `None` if there are none.
    pub(super) fn add_zookeeper_service(&mut self, &NewNode { id, host, .. }: &NewNode<'_>) -> Option<()> {
        let (index, services) = self.drafts.iter().enumerate().find_map(|(index, draft)| {
            let services = Vec::from_iter(draft.containers().into_iter().filter_map(|it| Some((Image::of(&it)?, it))));
            if services.is_empty() { None } else { Some((index, services)) }
        })?;
        let file = self.drafts[index].name;

        for (image, service) in &services {
            let (own_id, servers) = image.variables();
            let draft = &mut self.drafts[index];
            // Services may share the line through an anchor.
            let current = draft.containers().into_iter().find(|it| it.name == service.name);
            let edited = current.as_ref().and_then(|it| it.variable(servers)).and_then(|list| {
                if list.value.contains(&format!("{host}:")) {
                    return Some(());
                }
                draft.set_variable(list, &image.extended(list.value.trim(), id, host))
            });
            if edited.is_none() {
                let name = &service.name;
                self.note(format!("{file}, service {name}: set {own_id}, and list all servers in {servers}"));
            }
        }

        let (image, like) = services.first()?;
        let (own_id, servers) = image.variables();
        self.note(format!(
            "{file}: add the service {host}, like {}, with {own_id}={id} and all servers in {servers}",
            like.name
        ));
        Some(())
    }
}
