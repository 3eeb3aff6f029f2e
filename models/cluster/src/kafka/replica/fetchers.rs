//! The fetcher threads of a broker (`AbstractFetcherManager.fetcherThreadMap`).

use faultline_types::id::{BrokerId, ConnId};

use super::fetcher::{Fetcher, FetcherId};

/// Fetcher threads, indexed by source broker and thread number. Each response needs several lookups, which are fast in
/// vectors because there are few source brokers and thread numbers are dense.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Fetchers(Vec<(BrokerId, Vec<Option<Fetcher>>)>);

impl Fetchers {
    /// Returns a thread.
    pub(super) fn get(&self, (source, number): FetcherId) -> Option<&Fetcher> {
        let (_, threads) = self.0.iter().find(|(id, _)| *id == source)?;
        threads.get(usize::from(number))?.as_ref()
    }

    /// Returns a thread mutably.
    pub(super) fn get_mut(&mut self, (source, number): FetcherId) -> Option<&mut Fetcher> {
        let (_, threads) = self.0.iter_mut().find(|(id, _)| *id == source)?;
        threads.get_mut(usize::from(number))?.as_mut()
    }

    /// Returns the thread that owns a connection.
    pub(super) fn of_conn(&mut self, conn: ConnId) -> Option<(FetcherId, &mut Fetcher)> {
        for (source, threads) in &mut self.0 {
            for (number, thread) in threads.iter_mut().enumerate() {
                if let Some(thread) = thread
                    && thread.channel.conn() == Some(conn)
                {
                    return Some(((*source, number as u16), thread));
                }
            }
        }
        None
    }

    /// Returns a thread, creating it if necessary.
    pub(super) fn get_or_insert_with(
        &mut self,
        (source, number): FetcherId,
        make: impl FnOnce() -> Fetcher,
    ) -> &mut Fetcher {
        let at = self.0.binary_search_by_key(&source, |(id, _)| *id).unwrap_or_else(|at| {
            self.0.insert(at, (source, Vec::new()));
            at
        });
        let threads = &mut self.0[at].1;
        let number = usize::from(number);
        if threads.len() <= number {
            threads.resize_with(number + 1, || None);
        }
        threads[number].get_or_insert_with(make)
    }

    /// Removes and returns a thread.
    pub(super) fn remove(&mut self, (source, number): FetcherId) -> Option<Fetcher> {
        let at = self.0.iter().position(|(id, _)| *id == source)?;
        let threads = &mut self.0[at].1;
        let removed = threads.get_mut(usize::from(number))?.take();
        if threads.iter().all(Option::is_none) {
            self.0.remove(at);
        }
        removed
    }

    /// Iterates over the threads, ordered by source and number.
    pub(super) fn iter(&self) -> impl Iterator<Item = (FetcherId, &Fetcher)> {
        self.0.iter().flat_map(|(source, threads)| {
            (0..).zip(threads).filter_map(|(number, thread)| Some(((*source, number), thread.as_ref()?)))
        })
    }

    /// Iterates mutably over the threads, ordered by source and number.
    pub(super) fn iter_mut(&mut self) -> impl Iterator<Item = (FetcherId, &mut Fetcher)> {
        self.0.iter_mut().flat_map(|(source, threads)| {
            (0..).zip(threads).filter_map(|(number, thread)| Some(((*source, number), thread.as_mut()?)))
        })
    }
}
