//! A host's packet filter, shared by `iptables` and `nft`.

use faultline_scenario::fault::{Fault, LostRoute, Mode, Ports, Route};
use faultline_scenario::netem::Netem;
use faultline_scenario::units::Share;

use super::run::LimitLog;
use crate::step::TargetSelector;
use crate::timeline::Effect;

/// Maximum depth of jumps between chains.
const MAX_JUMPS: usize = 16;
/// Maximum number of rules that are evaluated per hook.
const MAX_RULES: usize = 10_000;

/// The rules of a host, in order.
#[derive(Clone, Debug, Default)]
pub(super) struct Filter {
    pub rules: Vec<Rule>,
    /// Chains whose policy is DROP.
    pub closed: Vec<String>,
}

/// A filter rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Rule {
    /// `INPUT`, `OUTPUT`, `FORWARD` or a user-defined chain.
    pub chain: String,
    /// The normalised text, by which a delete finds the rule.
    pub text: String,
    pub matches: Matches,
    pub verdict: Verdict,
    pub line: usize,
}

/// The packets that a rule matches.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Matches {
    pub source: Vec<String>,
    pub destination: Vec<String>,
    pub ports: Ports,
    /// The probability of a match.
    pub share: Option<Share>,
    /// Whether only packets that open a connection match.
    pub new_only: bool,
    /// Whether packets of established connections are selected.
    pub established: bool,
    /// Only packets above this size match.
    pub above: Option<u32>,
}

/// The action of a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Accept,
    Drop,
    /// Replies with an ICMP error.
    Reject,
    /// Replies with a TCP RST.
    Reset,
    Jump(String),
    /// Has no effect on delivery.
    Pass,
}

impl Filter {
    /// Returns the index of the rule with this chain and text.
    pub(super) fn find(&self, chain: &str, text: &str) -> Option<usize> {
        self.rules.iter().position(|rule| rule.chain == chain && rule.text == text)
    }

    /// Returns the faults that the rules cause on the host `here`.
    pub(super) fn effects(&self, here: &str, limits: &LimitLog) -> Vec<Effect> {
        let mut effects = Vec::new();
        for hook in ["INPUT", "OUTPUT", "FORWARD"] {
            let mut reading = Traversal {
                filter: self,
                here,
                limits,
                hook,
                effects: &mut effects,
                accepted: Vec::new(),
                over: false,
                left: MAX_RULES,
            };
            reading.chain(hook, 0);
            if self.closed.iter().any(|chain| chain == hook) && !reading.over {
                reading.hit(&Matches::default(), &Verdict::Drop);
            }
        }
        effects
    }
}

struct Traversal<'a> {
    filter: &'a Filter,
    here: &'a str,
    /// Receives the limits that are reached.
    limits: &'a LimitLog,
    hook: &'a str,
    effects: &'a mut Vec<Effect>,
    /// The matches of earlier ACCEPT rules.
    accepted: Vec<&'a Matches>,
    /// Whether a terminating rule has matched all packets.
    over: bool,
    /// Remaining number of rules to evaluate, since chains may jump to one another.
    left: usize,
}

impl<'a> Traversal<'a> {
    fn chain(&mut self, chain: &str, depth: usize) {
        let filter = self.filter;
        for rule in filter.rules.iter().filter(|rule| rule.chain == chain) {
            if self.over {
                return;
            }
            if self.left == 0 {
                return self
                    .limits
                    .give_up(format_args!("only the first {MAX_RULES} packet filter rules are followed"));
            }
            self.left -= 1;
            match &rule.verdict {
                Verdict::Pass => {}
                Verdict::Accept => {
                    self.over |= rule.matches == Matches::default();
                    self.accepted.push(&rule.matches);
                }
                Verdict::Jump(chain) if depth < MAX_JUMPS => self.chain(chain, depth + 1),
                Verdict::Jump(_) => {
                    self.limits.give_up(format_args!("chains nested more than {MAX_JUMPS} deep are not followed"));
                }
                verdict => {
                    self.hit(&rule.matches, verdict);
                    self.over |= rule.matches == Matches::default();
                }
            }
        }
    }

    fn hit(&mut self, matches: &Matches, verdict: &Verdict) {
        if self.accepted.contains(&matches) {
            return;
        }
        let spares_established = self.accepted.iter().any(|accepted| accepted.established);
        if matches.established && spares_established {
            return;
        }
        let selector = |names: &[String]| TargetSelector { names: names.to_vec(), ..TargetSelector::default() };
        let here = TargetSelector::named(self.here);
        let (from, to) = match self.hook {
            "INPUT" => (selector(&matches.source), here),
            "OUTPUT" => (here, selector(&matches.destination)),
            _ => (selector(&matches.source), selector(&matches.destination)),
        };
        let route = Route { ports: matches.ports.clone(), ..Route::default() };
        let new_only = matches.new_only || spares_established;
        let fault = match verdict {
            Verdict::Reset if new_only => Fault::Cut { route, mode: Mode::Refuse },
            Verdict::Reset => Fault::Cut { route, mode: Mode::Reset },
            Verdict::Reject => Fault::RouteLost { route, kind: LostRoute::Unreachable },
            _ if matches.above.is_some() => Fault::MtuHole { route, above: matches.above.unwrap_or_default() },
            _ if matches.share.is_some_and(|share| share < Share::ALL) => {
                Fault::Impair { route, netem: Netem::loss(matches.share.unwrap_or_default()) }
            }
            _ if new_only => Fault::Cut { route, mode: Mode::NewOnly },
            _ => Fault::Cut { route, mode: Mode::Silent },
        };
        let effect = Effect { fault, whom: from, toward: to };
        if !self.effects.contains(&effect) {
            self.effects.push(effect);
        }
    }
}
