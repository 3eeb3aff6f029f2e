//! Counts the connections that were closed because of their protocol or credentials. They degrade the verdict.

use faultline_types::journal::Rejection;

use crate::timeline::printable;

/// Maximum number of distinct pairs of client and reason. Both can contain text that a client chose.
const MAX_REJECTIONS: usize = 50;

#[derive(Clone, Debug, Default)]
pub(crate) struct Rejections(Vec<Rejection>);

impl Rejections {
    pub(crate) fn add(&mut self, client: &str, reason: &str, connections: u64) {
        let reason = printable(reason);
        let is_listed = self.0.len() < MAX_REJECTIONS || self.find(client, &reason).is_some();
        let (client, reason) = if is_listed { (client, &*reason) } else { ("other clients", "see the live timeline") };
        match self.find(client, reason) {
            Some(known) => known.connections += connections,
            None => self.0.push(Rejection { client: client.to_owned(), reason: reason.to_owned(), connections }),
        }
    }

    fn find(&mut self, client: &str, reason: &str) -> Option<&mut Rejection> {
        self.0.iter_mut().find(|it| it.client == client && it.reason == reason)
    }

    pub(crate) fn into_all(self) -> Vec<Rejection> {
        self.0
    }
}
