//! Readers for a fault's parameters: one method for each kind of field in the fault table.

use faultline_types::id::{HostId, Sid};
use faultline_types::time::Span;

use super::super::fields::{Fields, Item};
use super::super::topology::{
    jittered, ppm, read_loss_model, read_netem, read_slot, signed_span, sized_rate, yes_or_no,
};
use super::Targets;
use crate::choice::Choice;
use crate::deployment::{Process, ProcessKind};
use crate::fault::{DiskOps, DnsAnswer, Errno, Fault, HostSelector, Mode, Place, ProcessSelector, Route};
use crate::netem::{Correlated, Loss, Netem, Slot};
use crate::operation::DEFAULT_GRACE;
use crate::units::{self, Share, show_span};

/// Ethernet MTU. Anything larger is sent as several packets.
const FULL_PACKET: u32 = 1_500;

/// Reader for the parameters of an entry whose timing and targets are already known.
///
/// Each method reports its own errors. After an error, a method that does not return an `Option` returns a placeholder,
/// which never leaves the crate.
pub(crate) struct Given<'t, 'f> {
    targets: &'t Targets<'t>,
    fields: &'t mut Fields<'f>,
    /// Duration of the fault, if the file gives one.
    length: Option<Span>,
    /// Target process; the first, if there is a list.
    pub(crate) process: ProcessSelector,
    /// Target hosts.
    hosts: &'t [HostSelector],
    route: Route,
    /// The part that the seed decides.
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

    /// Returns the target host; the first, if there is a list.
    pub(crate) fn host(&self) -> HostSelector {
        self.hosts.first().copied().unwrap_or(HostSelector::Host(HostId(0)))
    }

    /// Takes the target route.
    pub(crate) fn route(&mut self) -> Route {
        std::mem::take(&mut self.route)
    }

    /// Reads the groups of a partition; empty if the seed chooses them.
    pub(crate) fn groups(&mut self) -> Vec<Vec<Place>> {
        let (groups, choice) = self.targets.groups(self.fields);
        self.choice = choice;
        groups
    }

    /// `zookeeper`: the servers of an ensemble.
    pub(crate) fn servers(&mut self) -> Option<Vec<Sid>> {
        self.targets.ensemble(self.fields)
    }

    /// Returns the target process, which must have a disk: a broker, controller, ZooKeeper server or guest.
    pub(crate) fn server(&self) -> ProcessSelector {
        let has_disk = |process: &Process| process.is_server() || matches!(process.kind, ProcessKind::Guest { .. });
        if let ProcessSelector::Process(id) = self.process
            && !self.targets.deployment.process(id).is_some_and(has_disk)
        {
            let message = "the target of `lose-disk` must be a broker, controller, ZooKeeper server or guest";
            self.fields.item().error(message);
        }
        self.process
    }

    /// Returns the target process, which must be a KRaft controller.
    pub(crate) fn controller(&self) -> ProcessSelector {
        let mut controllers = self.targets.deployment.controllers();
        let is_controller = match self.process {
            ProcessSelector::Process(id) => controllers.any(|(_, process)| process == id),
            ProcessSelector::Controller => controllers.next().is_some(),
            _ => false,
        };
        if self.migrates() {
            self.fields.item().error("a migration needs a static quorum, whose voters cannot change");
        } else if !is_controller {
            self.fields.item().error("only a KRaft controller can be added to or removed from the voters");
        }
        self.process
    }

    /// Checks that the cluster is in KRaft mode.
    pub(crate) fn quorum(&self) {
        if self.targets.deployment.controllers().next().is_none() || self.migrates() {
            self.fields.item().error("only a cluster in KRaft mode has a kraft.version; set `mode: kraft`");
        }
    }

    fn migrates(&self) -> bool {
        let deployment = &self.targets.deployment;
        deployment.controllers().next().is_some() && deployment.zookeepers().next().is_some()
    }

    /// Reads an optional keyword.
    pub(crate) fn word<T: Copy + Default>(&mut self, name: &'static str, words: &[(&str, T)]) -> T {
        self.fields.optional(name).and_then(|word| word.choice(words)).unwrap_or_default()
    }

    pub(crate) fn mode(&mut self) -> Mode {
        self.word("mode", Mode::WORDS)
    }

    /// Accepts a field that other tools use, but only with values that match the fault's fixed behaviour.
    pub(crate) fn accept_only(&mut self, name: &'static str, words: &[&str]) -> Option<()> {
        let words: Vec<(&str, ())> = words.iter().map(|word| (*word, ())).collect();
        self.fields.optional(name).map_or(Some(()), |item| item.choice(&words))
    }

    /// Reads a required, non-zero duration. The placeholder for an invalid one is [`Span::MAX`].
    pub(crate) fn positive(&mut self, name: &'static str) -> Span {
        self.fields.required(name).and_then(|item| item.positive_span()).unwrap_or(Span::MAX)
    }

    /// Reads a required repeat interval. The placeholder for an invalid one is [`Span::MAX`].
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

    /// Reads the longest stall of a thread, which has a default.
    pub(crate) fn stall(&mut self, name: &'static str) -> Option<Span> {
        const DEFAULT: Span = Span::from_ms(100);
        const MAX: Span = Span::from_secs(60);

        let Some(item) = self.fields.optional(name) else { return Some(DEFAULT) };
        let longest = item.interval()?;
        if longest > MAX {
            item.error(format!("must be at most {}; `pause` stops a whole process for longer", show_span(MAX)));
        }
        Some(longest)
    }

    /// Reads an optional list of Java's packages, classes and methods.
    pub(crate) fn methods(&mut self, name: &'static str) -> Option<Vec<String>> {
        const EXPECTED: &str = "a Java package, class or method, such as `kafka.cluster.Partition.makeLeader`";

        let is_part = |part: &str| {
            part == "<init>" || !part.is_empty() && part.chars().all(|it| it.is_alphanumeric() || "$_".contains(it))
        };
        let parse = |text: &str| (text.split('.').all(is_part) && !text.starts_with('<')).then(|| text.to_owned());
        let items = self.fields.optional(name).map(|item| item.list()).unwrap_or_default();
        items.iter().map(|item| item.parsed(EXPECTED, parse)).collect()
    }

    /// Reads an optional size, which defaults to 0.
    pub(crate) fn size(&mut self, name: &'static str) -> Option<u64> {
        self.fields.optional(name).map_or(Some(0), |item| item.parsed(units::SIZE, units::parse_size))
    }

    /// Reads a packet size below the MTU.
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

    /// Reads `within`: the shortest and longest delay.
    pub(crate) fn within(&mut self) -> Option<(Span, Span)> {
        let range = |item: Item<'_>| item.range("times, such as 30s..90s", units::parse_span);
        self.fields.optional("within").map_or(Some((Span::ZERO, Span::ZERO)), range)
    }

    /// Reads `grace`, the time that a process gets to exit. It is at most the fault's duration.
    pub(crate) fn grace(&mut self) -> Span {
        let length = self.length.unwrap_or_default();
        let Some(item) = self.fields.optional("grace") else { return DEFAULT_GRACE.min(length) };
        let grace = item.span().unwrap_or(length);
        if grace > length {
            item.error(format!("must not be longer than the fault itself, {}", show_span(length)));
        }
        grace
    }

    /// Reads `grace` and `delay` of a restart. Their sum must not exceed the fault's duration.
    pub(crate) fn grace_and_delay(&mut self) -> Option<(Span, Span)> {
        let delay = self.fields.span("delay", Span::ZERO);
        let max_length = self.length.map(|length| length.saturating_sub(delay));
        let grace = self.fields.optional("grace");
        let given = grace.as_ref().and_then(Item::span);
        let grace = match (given, max_length) {
            (Some(given), Some(max_length)) if given > max_length => {
                grace.as_ref()?.error("`grace` and `delay` together are longer than the fault itself");
                given
            }
            (Some(given), _) => given,
            (None, max_length) => DEFAULT_GRACE.min(max_length.unwrap_or(DEFAULT_GRACE)),
        };
        Some((grace, delay))
    }

    /// `pause` and `period`.
    pub(crate) fn pauses(&mut self) -> (Span, Span) {
        let pause = self.positive("pause");
        let period = self.interval("period");
        let item = self.fields.item();
        if pause >= period && item.report.is_clean() {
            item.error("`pause` must be shorter than `period`; for a continuous pause, use the `pause` fault");
        }
        (pause, period)
    }

    /// Reads the host named in field `name`.
    pub(crate) fn named_host(&mut self, name: &'static str) -> Option<HostId> {
        self.fields.required(name).and_then(|name| self.host_of(&name))
    }

    fn host_of(&self, item: &Item<'_>) -> Option<HostId> {
        let host = self.targets.one_host(item)?.fixed(&self.targets.deployment);
        if host.is_none() {
            item.error("expected a host name; a role is not allowed here");
        }
        host
    }

    /// Reads a DNS answer.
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
    /// Reads the added read and fsync latencies: `latency` for both, or `read` and `sync` separately.
    pub(crate) fn latencies(&mut self) -> (Span, Span) {
        let latency = self.fields.optional("latency");
        let read = self.fields.optional("read");
        let sync = self.fields.optional("sync");
        if let Some(write) = self.fields.optional("write") {
            write.error("writes go to the page cache and take no time until the next fsync; use `sync`");
        }
        let span = |item: Option<&Item<'_>>| item.map_or(Some(Span::ZERO), Item::positive_span).unwrap_or(Span::MAX);
        match (latency, read, sync) {
            (Some(latency), None, None) => {
                let latency = span(Some(&latency));
                (latency, latency)
            }
            (None, None, None) => {
                self.fields.item().error("specify either `latency`, or `read` and `sync`");
                (Span::ZERO, Span::ZERO)
            }
            (latency, read, sync) => {
                if let Some(latency) = latency {
                    latency.error("`latency` sets both `read` and `sync`, so it cannot be combined with them");
                }
                (span(read.as_ref()), span(sync.as_ref()))
            }
        }
    }

    /// Reads `read`, `write` and `iops`, at least one of which is required.
    pub(crate) fn bounds(&mut self) -> (Option<u64>, Option<u64>, Option<u32>) {
        let mut rate = |name| {
            let rate = |text: &str| units::parse_rate_of_bytes(text).filter(|rate| *rate > 0);
            self.fields.optional(name).and_then(|item| item.parsed(units::RATE_OF_BYTES, rate))
        };
        let (read, write) = (rate("read"), rate("write"));
        let iops = self.fields.optional("iops").and_then(|iops| iops.integer(1..=u32::MAX));
        let item = self.fields.item();
        if read.is_none() && write.is_none() && iops.is_none() && item.report.is_clean() {
            item.error("no limit is set; give `read`, `write` or `iops`");
        }
        (read, write, iops)
    }

    /// Reads the parameters of `fail-disk`.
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
            percent
                .error("`percent` does not apply to writes, which all fail or all succeed; give `ops: [read, sync]`");
        }
        if dir.is_some() && (errno, ops, share) != (Errno::Io, DiskOps::ALL, Share::ALL) {
            fields.item().error("a `dir` always fails completely, with EIO; remove `errno`, `ops` and `percent`");
        }
        Some(Fault::FailDisk { host: self.host(), dir, errno, ops, share })
    }
}

/// Network impairments.
impl Given<'_, '_> {
    /// Any of netem's fields.
    pub(crate) fn impairments(&mut self) -> Netem {
        let mut netem = read_netem(self.fields);
        netem.shared = read_shared(self.fields, &netem);
        if netem == Netem::default() {
            self.fields.item().error(
                "no impairment is set; give `delay`, `loss`, `duplicate`, `corrupt`, `reorder`, `rate`, `limit` or `slot`",
            );
        }
        netem
    }

    /// Reads the required `delay` and its jitter.
    pub(crate) fn delay(&mut self) -> Netem {
        self.fields.required("delay");
        jittered(self.fields)
    }

    /// Reads a loss model, or `percent` and `correlation`.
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

    /// Reads the share of packets that are reordered, and the delay of all other packets.
    pub(crate) fn reorder(&mut self) -> Netem {
        let delay = self.positive("delay");
        let gap = self.fields.optional("gap").and_then(|gap| gap.integer(0..=1_000_000)).unwrap_or(0);
        Netem { delay, reorder: self.correlated(), gap, ..Netem::default() }
    }

    /// Reads the required `rate` and its queue limit.
    pub(crate) fn rate(&mut self) -> Netem {
        self.fields.required("rate");
        let netem = sized_rate(self.fields);
        Netem { shared: read_shared(self.fields, &netem), ..netem }
    }

    pub(crate) fn slot(&mut self) -> Slot {
        read_slot(self.fields)
    }
}

/// Reads whether all senders share the link. Sharing affects only the rate limit and the queue.
fn read_shared(fields: &mut Fields<'_>, netem: &Netem) -> bool {
    let shared = yes_or_no(fields, "shared");
    if shared && netem.rate.is_none() && netem.limit.is_none() {
        fields.item().error("`shared` needs a `rate`, since hosts compete only for bandwidth");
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
        item.error("lists no operation; omit it to select all");
    }
    Some(ops)
}
