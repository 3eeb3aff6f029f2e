//! Parses the options of tc's `netem`, with the errors that tc itself would report.

use faultline_scenario::nearest::nearest;
use faultline_scenario::netem::{Correlated, Distribution, Loss, Netem, Slot};
use faultline_scenario::units::Share;
use faultline_types::time::Span;

use super::action::Refusal;
use super::step::{Remark, Severity};
use super::units::{percent, tc_rate, tc_time};

/// The options by their full names.
const OPTIONS: &[&str] = &[
    "limit",
    "delay",
    "latency",
    "distribution",
    "loss",
    "drop",
    "ecn",
    "corrupt",
    "duplicate",
    "reorder",
    "gap",
    "rate",
    "slot",
    "seed",
];

/// A rate at or above this adds no delay.
const UNLIMITED_RATE: u64 = 100_000_000_000;
/// A queue limit at or above this drops no packets.
const UNLIMITED_QUEUE: u32 = 100_000;

/// A parsed qdisc, with remarks on it and the ways in which the simulation differs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Read {
    pub netem: Netem,
    pub remarks: Vec<Remark>,
    pub differences: Vec<String>,
}

struct Words<'a> {
    rest: &'a [String],
    read: Read,
}

/// Parses the arguments after `netem`.
///
/// # Errors
/// tc would reject the arguments. The message describes the valid input.
pub(super) fn read(words: &[String]) -> Result<Read, Refusal> {
    let mut words = Words { rest: words, read: Read::default() };
    let mut losses = 0;
    let mut distribution = None;
    let mut gap = false;
    while let Some(option) = words.next() {
        match full_name(&option)? {
            "delay" | "latency" => {
                words.read.netem.delay = words.time("a delay")?;
                if let Some(jitter) = words.time_if_any()? {
                    words.read.netem.jitter = jitter;
                    words.read.netem.correlation = words.share_if_any()?.unwrap_or_default();
                }
            }
            "distribution" => distribution = Some(words.expect("the name of a distribution")?),
            "loss" | "drop" => {
                losses += 1;
                words.read.netem.loss = words.loss()?;
            }
            "corrupt" => words.read.netem.corrupt = words.correlated()?,
            "duplicate" => {
                words.read.netem.duplicate = words.correlated()?;
            }
            "reorder" => words.read.netem.reorder = words.correlated()?,
            "gap" => {
                gap = true;
                words.read.netem.gap = words.number("gap")?;
            }
            "limit" => words.read.netem.limit = Some(words.number("limit")?),
            "rate" => words.rate()?,
            "slot" => words.slot()?,
            "ecn" => words.read.differences.push("ECN is not simulated: marked packets are dropped".to_owned()),
            "seed" => {
                words.expect("a seed")?;
                words.read.differences.push("the run's seed is used instead of tc's".to_owned());
            }
            _ => return Err(format!("netem has no `{option}`").into()),
        }
    }
    if losses > 1 {
        return Err("netem accepts only one loss model".into());
    }
    let Read { netem, .. } = &mut words.read;
    if netem.reorder.share != Share::NONE && netem.delay == Span::ZERO {
        return Err("`reorder` needs a delay: packets overtake those that wait, as in `delay 10ms reorder 25%`".into());
    }
    if gap && netem.reorder.share == Share::NONE {
        return Err("`gap` needs a `reorder`, as in `reorder 100% gap 5`".into());
    }
    if let Some(name) = distribution {
        netem.distribution = self::distribution(&name, netem)?;
    }
    // A huge rate only serves to keep packets in order, and a huge limit means no limit.
    if netem.rate.is_some_and(|rate| rate >= UNLIMITED_RATE) {
        (netem.rate, netem.keep_order) = (None, netem.jitter != Span::ZERO);
    }
    netem.limit = netem.limit.filter(|limit| *limit < UNLIMITED_QUEUE);
    words.read.add_caveats();
    Ok(words.read)
}

fn distribution(name: &str, netem: &Netem) -> Result<Distribution, String> {
    if netem.delay == Span::ZERO || netem.jitter == Span::ZERO {
        return Err(
            "`distribution` needs a delay and a jitter, as in `delay 100ms 20ms distribution normal`".to_owned()
        );
    }
    if name == "uniform" {
        return Err("tc has no table `uniform`: leave `distribution` out, which is uniform".to_owned());
    }
    let found = Distribution::WORDS.iter().find(|(word, _)| *word == name);
    found
        .map(|(_, distribution)| *distribution)
        .ok_or_else(|| format!("no distribution `{name}`; tc comes with normal, pareto and paretonormal"))
}

/// Expands an abbreviated option. tc accepts the first option that starts with the word.
fn full_name(word: &str) -> Result<&'static str, String> {
    let whole = OPTIONS.iter().copied().find(|option| *option == word);
    let beginning = || OPTIONS.iter().copied().find(|option| word.len() >= 3 && option.starts_with(word));
    if let Some(option) = whole.or_else(beginning) {
        return Ok(option);
    }
    let hint = match word {
        "bandwidth" | "bw" => "; did you mean `rate`?".to_owned(),
        "packet-loss" | "packetloss" => "; did you mean `loss`?".to_owned(),
        _ => nearest(word, OPTIONS.iter().copied()).map(|near| format!("; did you mean `{near}`?")).unwrap_or_default(),
    };
    Err(format!("netem has no option `{word}`{hint}"))
}

impl Words<'_> {
    fn next(&mut self) -> Option<String> {
        let (first, rest) = self.rest.split_first()?;
        self.rest = rest;
        Some(first.clone())
    }

    fn expect(&mut self, what: &str) -> Result<String, String> {
        self.next().ok_or_else(|| format!("{what} is missing at the end"))
    }

    /// Consumes the next word if it starts like a number.
    fn number_if_any(&mut self) -> Option<String> {
        let is_number = |word: &String| word.starts_with(|c: char| c.is_ascii_digit() || c == '.' || c == '$');
        if self.rest.first().is_some_and(is_number) { self.next() } else { None }
    }

    fn number(&mut self, what: &str) -> Result<u32, String> {
        let text = self.expect(what)?;
        text.parse().map_err(|_| format!("`{what} {text}`: expected a whole number"))
    }

    fn time(&mut self, what: &str) -> Result<Span, Refusal> {
        let text = self.expect(what)?;
        self.time_of(&text)
    }

    fn time_if_any(&mut self) -> Result<Option<Span>, Refusal> {
        let Some(text) = self.number_if_any() else { return Ok(None) };
        self.time_of(&text).map(Some)
    }

    fn time_of(&mut self, text: &str) -> Result<Span, Refusal> {
        unknown(text)?;
        let (span, bare) = tc_time(text).ok_or_else(|| {
            format!("`{text}` is not a valid time for tc; expected a number with s, ms, us or ns, such as 100ms")
        })?;
        if bare && span != Span::ZERO {
            let text = format!(
                "`{text}` without a unit is {text} microseconds before iproute2 6.9 and nanoseconds since: write `{text}ms` if you mean that"
            );
            self.read.remarks.push(Remark { severity: Severity::Warning, text });
        }
        Ok(span)
    }

    fn share(&mut self, what: &str) -> Result<Share, Refusal> {
        let text = self.expect(what)?;
        share_of(&text)
    }

    fn share_if_any(&mut self) -> Result<Option<Share>, Refusal> {
        self.number_if_any().map(|text| share_of(&text)).transpose()
    }

    fn correlated(&mut self) -> Result<Correlated, Refusal> {
        Ok(Correlated { share: self.share("a percentage")?, correlation: self.share_if_any()?.unwrap_or_default() })
    }

    fn loss(&mut self) -> Result<Loss, Refusal> {
        let all = Share::ALL;
        let rest = |share: Share| Share::from_ppm(all.ppm() - share.ppm());
        match self.rest.first().map(String::as_str) {
            Some("random") => {
                self.next();
                self.correlated().map(Loss::Random)
            }
            Some("state") => {
                self.next();
                let p13 = self.share("p13")?;
                let p31 = self.share_if_any()?.unwrap_or(rest(p13));
                let p32 = self.share_if_any()?.unwrap_or_default();
                let p23 = self.share_if_any()?.unwrap_or(all);
                let p14 = self.share_if_any()?.unwrap_or_default();
                Ok(Loss::State { p13, p31, p32, p23, p14 })
            }
            Some("gemodel") => {
                self.next();
                let p = self.share("p")?;
                let r = self.share_if_any()?.unwrap_or(rest(p));
                let one_minus_h = self.share_if_any()?.unwrap_or(all);
                let one_minus_k = self.share_if_any()?.unwrap_or_default();
                Ok(Loss::GilbertElliott { p, r, one_minus_h, one_minus_k })
            }
            _ => self.correlated().map(Loss::Random),
        }
    }

    fn rate(&mut self) -> Result<(), Refusal> {
        let text = self.expect("a rate")?;
        unknown(&text)?;
        let (rate, bytes) = tc_rate(&text).ok_or_else(|| {
            format!("`{text}` is not a valid rate for tc; expected a number with kbit, mbit or gbit, such as 10mbit")
        })?;
        if bytes {
            let severity = Severity::Notice;
            let text = format!("tc reads `{text}` as bytes per second: {}", faultline_scenario::units::show_rate(rate));
            self.read.remarks.push(Remark { severity, text });
        }
        self.read.netem.rate = Some(rate);
        let bad = |text: &str| format!("`{text}`: expected a whole number of bytes after the rate");
        if let Some(text) = self.number_or_negative() {
            self.read.netem.overhead = text.parse().map_err(|_| bad(&text))?;
        }
        if let Some(text) = self.number_if_any() {
            self.read.netem.cell = text.parse().map_err(|_| bad(&text))?;
        }
        if self.number_or_negative().is_some() {
            self.read.differences.push("the cell overhead is not simulated".to_owned());
        }
        Ok(())
    }

    fn number_or_negative(&mut self) -> Option<String> {
        let is_negative = |word: &String| word.strip_prefix('-').is_some_and(|rest| rest.parse::<u32>().is_ok());
        if self.rest.first().is_some_and(is_negative) { self.next() } else { self.number_if_any() }
    }

    fn slot(&mut self) -> Result<(), Refusal> {
        if self.rest.first().is_some_and(|word| word == "distribution") {
            return Err("slot distributions are not simulated; expected `slot MIN MAX`".into());
        }
        let min = self.time("the minimum slot time")?;
        let max = self.time_if_any()?.unwrap_or(min);
        if max < min {
            return Err("the maximum slot time is less than the minimum".into());
        }
        let mut slot = Slot { min, max, packets: 0, bytes: 0 };
        while let Some(word @ ("packets" | "bytes")) = self.rest.first().map(String::as_str) {
            let is_packets = word == "packets";
            self.next();
            let count = self.number("a slot limit")?;
            if is_packets { slot.packets = count } else { slot.bytes = count }
        }
        self.read.netem.slot = Some(slot);
        Ok(())
    }
}

/// Returns the name of the first variable in a text: `2` for `${2:?a port}`.
pub(super) fn variable(text: &str) -> &str {
    // An arithmetic expansion is unknown if a variable in it is.
    let (_, behind) = text.trim_start_matches("$((").split_once('$').unwrap_or_default();
    let name = behind.trim_start_matches('{');
    let name = &name[..name.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(name.len())];
    if name.is_empty() { "NAME" } else { name }
}

/// Fails if the text contains an unresolved variable. Leaving a value to the script's caller is not a mistake.
pub(super) fn unknown(text: &str) -> Result<(), Refusal> {
    match text.contains('$') {
        true => Err(Refusal::unmodelled(format!(
            "no value is known for `{text}`; specify it with `--set {}=VALUE`",
            variable(text)
        ))),
        false => Ok(()),
    }
}

fn share_of(text: &str) -> Result<Share, Refusal> {
    unknown(text)?;
    percent(text).ok_or_else(|| format!("`{text}` is not a valid percentage for tc; expected 0% to 100%").into())
}

impl Read {
    /// Adds remarks on settings that behave differently from what most users expect.
    fn add_caveats(&mut self) {
        let Self { netem, remarks, .. } = self;
        let mut warn = |text: String| remarks.push(Remark { severity: Severity::Warning, text });
        if let Loss::Random(loss) = netem.loss
            && loss.correlation != Share::NONE
        {
            let effective = loss.effective();
            // Warn only if the correlation changes the loss rate noticeably.
            if effective.ppm().abs_diff(loss.share.ppm()) > loss.share.ppm() / 20 {
                let shown = Share::from_ppm((effective.ppm() + 500) / 1_000 * 1_000);
                warn(format!(
                    "`loss {} {}` actually drops {shown} of the packets: correlation averages the random values \
                     and does not create bursts. For bursts use `loss gemodel 1% 10%`",
                    loss.share, loss.correlation
                ));
            }
        }
        if netem.duplicate.correlation != Share::NONE && netem.duplicates().correlation == Share::NONE {
            warn("tc drops the correlation of `duplicate` unless another option has one".to_owned());
        }
        if netem.distribution != Distribution::Uniform {
            let jitter = netem.jitter;
            let spread = netem.jitter.as_ns().saturating_mul(4);
            let min_delay = netem.delay.as_ns().saturating_sub(spread);
            remarks.push(Remark {
                severity: Severity::Notice,
                text: format!(
                    "with a distribution the jitter of {} is a standard deviation: delays go from {} to {}",
                    faultline_scenario::units::show_span(jitter),
                    faultline_scenario::units::show_span(Span::from_ns(min_delay)),
                    faultline_scenario::units::show_span(Span::from_ns(netem.delay.as_ns().saturating_add(spread)))
                ),
            });
        }
    }
}

#[test]
fn options_mean_what_tc_means_by_them() {
    let read = |text: &str| read(&text.split(' ').map(str::to_owned).collect::<Vec<_>>());
    let netem = read("delay 100ms 50ms distribution normal").unwrap().netem;
    assert_eq!(
        (netem.delay, netem.jitter, netem.distribution),
        (Span::from_ms(100), Span::from_ms(50), Distribution::Normal)
    );
    let found = read("loss 10% 25%").unwrap();
    assert!(
        found.remarks[0].text.starts_with("`loss 10% 25%` actually drops 1.") && found.remarks.len() == 1,
        "{found:?}"
    );
    assert!(matches!(read("loss gemodel 5% 20% 70%").unwrap().netem.loss, Loss::GilbertElliott { .. }));
    assert_eq!(read("rate 1mbit -14 53").unwrap().netem.overhead, -14);
    assert_eq!(read("lat 5ms dup 1%").unwrap().netem.delay, Span::from_ms(5));
    for (bad, why) in [
        ("dealy 100ms", "did you mean `delay`"),
        ("reorder 25%", "needs a delay"),
        ("delay 10ms gap 5", "needs a `reorder`"),
        ("loss 1% loss 2%", "one loss model"),
        ("delay 10ms 5ms distribution uniform", "no table `uniform`"),
        ("loss 101%", "0% to 100%"),
        ("delay $X", "--set"),
        ("delay", "missing"),
    ] {
        let error = read(bad).unwrap_err();
        assert!(error.text.contains(why), "{bad}: {error:?}");
    }
}

#[test]
fn only_an_unresolved_variable_is_not_a_mistake() {
    let severity = |delay: &str| read(&["delay".to_owned(), delay.to_owned()]).unwrap_err().severity;
    assert_eq!(severity("$DELAY"), Severity::Notice);
    assert_eq!(severity("no value is known for"), Severity::Error);
}
