//! What an entry says besides when, how long and whom: one method for each kind of field that the rows of the table of faults read.

use faultline_types::id::{HostId, Sid};
use faultline_types::time::Span;

use super::super::fields::{Fields, Item};
use super::super::topology::{
    jittered, ppm, read_loss_model, read_netem, read_slot, signed_span, sized_rate, yes_or_no,
};
use super::Targets;
use crate::choice::Choice;
use crate::deployment::Process;
use crate::fault::{DiskOps, DnsAnswer, Errno, Fault, HostSelector, Mode, Place, ProcessSelector, Route};
use crate::netem::{Correlated, Loss, Netem, Slot};
use crate::units::{self, Share, show_span};

/// `DefaultTimeoutStopSec` of systemd.
const DEFAULT_GRACE: Span = Span::from_secs(90);
/// A full packet of Ethernet: what is longer travels in several.
const FULL_PACKET: u32 = 1_500;

/// An entry of which is known when it begins, how long it lasts and whom it hits.
///
/// Methods report what is wrong. Those that return no `Option` then have a stand-in, which never leaves the crate.
pub(crate) struct Given<'t, 'f> {
    targets: &'t Targets<'t>,
    fields: &'t mut Fields<'f>,
    /// The length of the fault, where the file gives one.
    length: Option<Span>,
    /// Whom it hits, the first of a list.
    pub(crate) process: ProcessSelector,
    /// Whom it hits.
    hosts: &'t [HostSelector],
    route: Route,
    /// What is left to the seed.
    pub(super) choice: Option<Choice>,
}

impl<'t, 'f> Given<'t, 'f> {
    pub(super) fn new(targets: &'t Targets<'t>, fields: &'t mut Fields<'f>, length: Option<Span>) -> Self {
        let process = ProcessSelector::Controller;
        Self { targets, fields, length, process, hosts: &[], route: Route::default(), choice: None }
    }

    pub(super) fn of_process(self, process: ProcessSelector) -> Self {
        Self { process, ..self }
    }

    pub(super) fn of_hosts(self, hosts: &'t [HostSelector]) -> Self {
        Self { hosts, ..self }
    }

    pub(super) fn on_route(mut self) -> Self {
        (self.route, self.choice) = self.targets.route(self.fields);
        self
    }

    /// The host that it hits, the first of a list.
    pub(crate) fn host(&self) -> HostSelector {
        self.hosts.first().copied().unwrap_or(HostSelector::Host(HostId(0)))
    }

    /// The packets that it hits.
    pub(crate) fn route(&mut self) -> Route {
        std::mem::take(&mut self.route)
    }

    /// The groups of a partition, or what stands for those that the seed will choose.
    pub(crate) fn groups(&mut self) -> Vec<Vec<Place>> {
        let (groups, choice) = self.targets.groups(self.fields);
        self.choice = choice;
        groups
    }

    /// `zookeeper`: the servers of an ensemble.
    pub(crate) fn servers(&mut self) -> Option<Vec<Sid>> {
        self.targets.ensemble(self.fields)
    }

    /// The process that it hits, which has to be a broker, a controller or a ZooKeeper server.
    pub(crate) fn server(&self) -> ProcessSelector {
        if let ProcessSelector::Process(id) = self.process
            && !self.targets.deployment.process(id).is_some_and(Process::is_server)
        {
            self.fields
                .item()
                .error("`lose-disk` takes the disk of a broker, controller or ZooKeeper server; this is none");
        }
        self.process
    }

    /// The process that it hits, which has to be a controller of KRaft mode.
    pub(crate) fn controller(&self) -> ProcessSelector {
        let mut controllers = self.targets.deployment.controllers();
        let is_controller = match self.process {
            ProcessSelector::Process(id) => controllers.any(|(_, process)| process == id),
            ProcessSelector::Controller => controllers.next().is_some(),
            _ => false,
        };
        if !is_controller {
            self.fields
                .item()
                .error("only a controller of a cluster in KRaft mode can get or lose a vote; this is none");
        }
        self.process
    }

    /// The cluster has to be in KRaft mode.
    pub(crate) fn quorum(&self) {
        if self.targets.deployment.controllers().next().is_none() {
            self.fields.item().error("only a cluster in KRaft mode has a kraft.version; say `mode: kraft` for one");
        }
    }

    /// One of the words of a table; its default if it is left out.
    pub(crate) fn word<T: Copy + Default>(&mut self, name: &'static str, words: &[(&str, T)]) -> T {
        self.fields.optional(name).and_then(|word| word.choice(words)).unwrap_or_default()
    }

    pub(crate) fn mode(&mut self) -> Mode {
        self.word("mode", Mode::WORDS)
    }

    /// A field of other tools that can only say what is so anyway.
    pub(crate) fn takes_only(&mut self, name: &'static str, words: &[&str]) -> Option<()> {
        let words: Vec<(&str, ())> = words.iter().map(|word| (*word, ())).collect();
        self.fields.optional(name).map_or(Some(()), |item| item.choice(&words))
    }

    /// A length that must be given and is not zero. The stand-in for one that is wrong is longer than any other.
    pub(crate) fn positive(&mut self, name: &'static str) -> Span {
        self.fields.required(name).and_then(|item| item.positive_span()).unwrap_or(Span::MAX)
    }

    /// The same of something that happens again and again.
    pub(crate) fn interval(&mut self, name: &'static str) -> Span {
        self.fields.required(name).and_then(|item| item.interval()).unwrap_or(Span::MAX)
    }

    /// A share, which must be given unless there is a default.
    pub(crate) fn share(&mut self, name: &'static str, default: Option<Share>) -> Option<Share> {
        match default {
            None => self.fields.required(name).and_then(|share| share.share()),
            default => self.fields.optional(name).map_or(default, |share| share.share()),
        }
    }

    /// A size, nothing if it is left out.
    pub(crate) fn size(&mut self, name: &'static str) -> Option<u64> {
        self.fields.optional(name).map_or(Some(0), |item| item.parsed(units::SIZE, units::parse_size))
    }

    /// A size that a packet can have and a larger one too.
    pub(crate) fn packet_size(&mut self, name: &'static str) -> Option<u32> {
        let expected = format!("a size from 1B to {}B: a packet is {FULL_PACKET} bytes at most", FULL_PACKET - 1);
        let parse = |text: &str| {
            let bytes = u32::try_from(units::parse_size(text)?).ok()?;
            (1..FULL_PACKET).contains(&bytes).then_some(bytes)
        };
        self.fields.required(name)?.parsed(&expected, parse)
    }

    pub(crate) fn signed_span(&mut self, name: &'static str) -> Option<i64> {
        self.fields.required(name).and_then(|by| signed_span(&by))
    }

    /// Parts per million.
    pub(crate) fn drift(&mut self, name: &'static str) -> Option<i32> {
        self.fields.required(name).and_then(|by| ppm(&by))
    }

    /// `within`: the first and the last moment.
    pub(crate) fn within(&mut self) -> Option<(Span, Span)> {
        let range = |item: Item<'_>| item.range("times, such as 30s..90s", units::parse_span);
        self.fields.optional("within").map_or(Some((Span::ZERO, Span::ZERO)), range)
    }

    /// `grace`: how long a process may take to end. It is down before the fault is over in any case.
    pub(crate) fn grace(&mut self) -> Span {
        let length = self.length.unwrap_or_default();
        let Some(item) = self.fields.optional("grace") else { return DEFAULT_GRACE.min(length) };
        let grace = item.span().unwrap_or(length);
        if grace > length {
            item.error(format!("must not be longer than the fault itself, {}", show_span(length)));
        }
        grace
    }

    /// `grace` and `delay` of a restart, which together are the fault's length or less.
    pub(crate) fn grace_and_delay(&mut self) -> Option<(Span, Span)> {
        let delay = self.fields.span("delay", Span::ZERO);
        let most = self.length.map(|length| length.saturating_sub(delay));
        let grace = self.fields.optional("grace");
        let given = grace.as_ref().and_then(Item::span);
        let grace = match (given, most) {
            (Some(given), Some(most)) if given > most => {
                grace.as_ref()?.error("`grace` and `delay` together are longer than the fault itself");
                given
            }
            (Some(given), _) => given,
            (None, most) => DEFAULT_GRACE.min(most.unwrap_or(DEFAULT_GRACE)),
        };
        Some((grace, delay))
    }

    /// `pause` and `period`.
    pub(crate) fn pauses(&mut self) -> (Span, Span) {
        let (pause, period) = (self.positive("pause"), self.interval("period"));
        let item = self.fields.item();
        if pause >= period && item.report.is_clean() {
            item.error("`pause` must be shorter than `period`; a fault that never lets go is `pause`");
        }
        (pause, period)
    }

    /// The host of that name.
    pub(crate) fn named_host(&mut self, name: &'static str) -> Option<HostId> {
        self.fields.required(name).and_then(|name| self.host_of(&name))
    }

    fn host_of(&self, item: &Item<'_>) -> Option<HostId> {
        let host = self.targets.one_host(item)?.fixed(&self.targets.deployment);
        if host.is_none() {
            item.error("a name belongs to a host; a role has none");
        }
        host
    }

    /// What a resolver says.
    pub(crate) fn answer(&mut self, name: &'static str) -> Option<DnsAnswer> {
        let item = self.fields.required(name)?;
        match item.text("a host, `error`, `timeout` or `stale`")? {
            "error" => Some(DnsAnswer::Error),
            "timeout" => Some(DnsAnswer::Timeout),
            "stale" => Some(DnsAnswer::Stale),
            _ => self.host_of(&item).map(DnsAnswer::Host),
        }
    }
}

/// Disks.
impl Given<'_, '_> {
    /// How much later reads and fsyncs end: `latency` for both, or `read` and `sync` apart.
    pub(crate) fn latencies(&mut self) -> (Span, Span) {
        let latency = self.fields.optional("latency");
        let (read, sync) = (self.fields.optional("read"), self.fields.optional("sync"));
        if let Some(write) = self.fields.optional("write") {
            write.error(
                "writes end in the page cache and take no time; what they cost comes with the next fsync: give `sync`",
            );
        }
        let span = |item: Option<&Item<'_>>| item.map_or(Some(Span::ZERO), Item::positive_span).unwrap_or(Span::MAX);
        match (latency, read, sync) {
            (Some(latency), None, None) => {
                let latency = span(Some(&latency));
                (latency, latency)
            }
            (None, None, None) => {
                self.fields.item().error("field `latency` is missing; or give `read` and `sync`");
                (Span::ZERO, Span::ZERO)
            }
            (latency, read, sync) => {
                if let Some(latency) = latency {
                    latency.error("`latency` means `read` and `sync` alike; give it or them");
                }
                (span(read.as_ref()), span(sync.as_ref()))
            }
        }
    }

    /// `read`, `write` and `iops`, one of them at least.
    pub(crate) fn bounds(&mut self) -> (Option<u64>, Option<u64>, Option<u32>) {
        let mut rate = |name| {
            let rate = |text: &str| units::parse_rate_of_bytes(text).filter(|rate| *rate > 0);
            self.fields.optional(name).and_then(|item| item.parsed(units::RATE_OF_BYTES, rate))
        };
        let (read, write) = (rate("read"), rate("write"));
        let iops = self.fields.optional("iops").and_then(|iops| iops.integer(1..=u32::MAX));
        let item = self.fields.item();
        if read.is_none() && write.is_none() && iops.is_none() && item.report.is_clean() {
            item.error("limits nothing; give `read`, `write` or `iops`");
        }
        (read, write, iops)
    }

    /// How operations fail, which, and how many.
    pub(crate) fn fail_disk(&mut self) -> Option<Fault> {
        let fields = &mut *self.fields;
        let dir = fields.optional("dir").and_then(|dir| self.targets.log_dir(&dir, self.hosts));
        let errno = fields.optional("errno").and_then(|errno| errno.choice(Errno::WORDS)).unwrap_or_default();
        let possible = DiskOps::of(errno);
        let ops = fields.optional("ops").map_or(Some(possible), |ops| read_ops(&ops, possible, errno))?;
        let percent = fields.optional("percent");
        let share = percent.as_ref().map_or(Some(Share::ALL), Item::share)?;
        if let Some(percent) = percent
            && ops.write
            && share != Share::ALL
        {
            percent.error("writes into the page cache fail all or not at all; give `ops: [read, sync]`");
        }
        if dir.is_some() && (errno, ops, share) != (Errno::Io, DiskOps::ALL, Share::ALL) {
            fields.item().error("a single `dir` fails with EIO and as a whole; leave `errno`, `ops` and `percent` out");
        }
        Some(Fault::FailDisk { host: self.host(), dir, errno, ops, share })
    }
}

/// What happens to packets.
impl Given<'_, '_> {
    /// Any of netem's fields.
    pub(crate) fn impairments(&mut self) -> Netem {
        let mut netem = read_netem(self.fields);
        netem.shared = read_shared(self.fields, &netem);
        if netem == Netem::default() {
            self.fields.item().error(
                "impairs nothing; give `delay`, `loss`, `duplicate`, `corrupt`, `reorder`, `rate`, `limit` or `slot`",
            );
        }
        netem
    }

    /// `delay`, which must be there, and what spreads it.
    pub(crate) fn delay(&mut self) -> Netem {
        self.fields.required("delay");
        jittered(self.fields)
    }

    /// A model of losses, or `percent` and `correlation`.
    pub(crate) fn loss(&mut self) -> Netem {
        let models = [self.fields.optional("state"), self.fields.optional("gemodel")].into_iter().flatten().count();
        let loss = if models > 0 { read_loss_model(self.fields) } else { Loss::Random(self.correlated()) };
        Netem { loss, ..Netem::default() }
    }

    /// `percent` and `correlation`.
    pub(crate) fn correlated(&mut self) -> Correlated {
        let share = self.share("percent", None).unwrap_or_default();
        Correlated { share, correlation: self.fields.share("correlation") }
    }

    /// The packets that overtake others, and by how much.
    pub(crate) fn reorder(&mut self) -> Netem {
        let delay = self.positive("delay");
        let gap = self.fields.optional("gap").and_then(|gap| gap.integer(0..=1_000_000)).unwrap_or(0);
        Netem { delay, reorder: self.correlated(), gap, ..Netem::default() }
    }

    /// `rate`, which must be there, and the queue before it.
    pub(crate) fn rate(&mut self) -> Netem {
        self.fields.required("rate");
        let netem = sized_rate(self.fields);
        Netem { shared: read_shared(self.fields, &netem), ..netem }
    }

    pub(crate) fn slot(&mut self) -> Slot {
        read_slot(self.fields)
    }
}

/// Whether all hosts that send share the line; that matters to its rate and its queue alone.
fn read_shared(fields: &mut Fields<'_>, netem: &Netem) -> bool {
    let shared = yes_or_no(fields, "shared");
    if shared && netem.rate.is_none() && netem.limit.is_none() {
        fields.item().error("`shared` needs a `rate`: nothing else is less for one host because of the others");
    }
    shared
}

fn read_ops(item: &Item<'_>, possible: DiskOps, errno: Errno) -> Option<DiskOps> {
    let mut ops = DiskOps { read: false, write: false, sync: false };
    for word in item.list() {
        match word.choice(&[("read", 0), ("write", 1), ("sync", 2)])? {
            0 => ops.read = true,
            1 => ops.write = true,
            _ => ops.sync = true,
        }
    }
    if ops.read && !possible.read {
        item.error(format!("a read never fails with {}", errno.word()));
    }
    if ops.words().is_empty() {
        item.error("names no operation; leave it out to mean all");
    }
    Some(ops)
}
