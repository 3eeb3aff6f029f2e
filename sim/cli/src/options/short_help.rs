//! The help that `-h` prints: a command's everyday options, and two examples. `--help` has all options.

use clap::{Arg, Command};
use faultline_report::text::command::name;

/// The short help of a command.
struct Short {
    /// The command's words.
    path: &'static str,
    /// The long names of the options that it shows, separated by spaces. If there are none, it shows all.
    options: &'static str,
    /// Each example's purpose and arguments.
    examples: [(&'static str, &'static str); 2],
}

const ALL: &[Short] = &[
    Short {
        path: "audit",
        options: "cluster bootstrap-server kafka-version set survive max-outage check allow deny throughput wan \
                  wan-loss migration page",
        examples: [
            ("Does my cluster survive the loss of a site?", "--cluster conf"),
            ("How fast does a site or a mirror catch up?", "--cluster conf --throughput 50MB/s --wan 15ms"),
        ],
    },
    Short {
        path: "run",
        options: "seed fault cut cut-site cluster bootstrap-server kafka-version set max-outage max-lost deny format quiet verbose",
        examples: [
            ("What does a long GC pause do?", "--fault 'pause broker3 for 20s'"),
            ("Can I stop two brokers now?", "--bootstrap-server kafka1:9092 --fault 'stop broker1 broker5'"),
        ],
    },
    Short {
        path: "fuzz",
        options: "cluster kafka-version set fault-budget seeds for profile max-lost max-outage allow deny out junit shard",
        examples: [
            ("Search my cluster for lost records", "--cluster conf"),
            ("Search generated clusters for ten minutes", "--for 10m --out campaign"),
        ],
    },
    Short {
        path: "serve",
        options: "cluster kafka-version topic site no-faults fault cut port tls sasl max-outage max-lost record quiet",
        examples: [
            ("Serve a healthy cluster", "three-zones --no-faults --port 9092"),
            ("Run my tests while a broker dies", "three-zones --fault 'kill broker1' -- pytest"),
        ],
    },
    Short {
        path: "import",
        options: "out project bootstrap-server command-config kafka-version sites wan set on check",
        examples: [
            ("Write faultline.yaml, so that `audit` and `fuzz` need no flags", "conf --project"),
            ("Write my cluster as a scenario", "conf -o mine.yaml"),
        ],
    },
    Short {
        path: "explain",
        options: "seed fault cut cluster kafka-version set max-outage max-lost exit-zero",
        examples: [("Explain a failure", "failure.flt"), ("Explain a run of a scenario", "acks-1-loss --seed 3")],
    },
    Short {
        path: "report",
        options: "seed out as fault cut cluster kafka-version set keep-going exit-zero",
        examples: [
            ("Write a failure as a page", "failure.flt -o run.html"),
            ("Write a run of my cluster as a page", "--cluster conf --cut 40s -o run.html"),
        ],
    },
    Short {
        path: "survey",
        options: "seeds fault cut cluster kafka-version set deny allow max-outage max-lost out junit shard jobs",
        examples: [
            ("Is a rolling restart safe?", "--cluster conf --fault rolling-restart --seeds 20"),
            ("Keep a scenario as a test", "mine.yaml --seeds 20 --max-lost 0"),
        ],
    },
    Short {
        path: "compare",
        options: "vary fault cut cut-site cluster kafka-version set seeds page format",
        examples: [
            (
                "Does a shorter timeout shorten an outage?",
                "three-zones --fault 'host-crash zone-a' --vary producer.request.timeout.ms=30000,10000",
            ),
            (
                "Does a newer Kafka fail over faster?",
                "--cluster conf --fault 'kill broker1' --vary kafka.version=3.9,4.1",
            ),
        ],
    },
    Short {
        path: "shrink",
        options: "scenario seed out runs budget same-signature any-cause real-hosts jobs format",
        examples: [
            ("Find the smallest schedule that still fails", "failure.flt"),
            ("Make it fit for real hosts", "failure.flt --real-hosts"),
        ],
    },
    Short {
        path: "outcomes",
        options: "variant cut seeds cluster kafka-version set page show jobs",
        examples: [
            ("How long may the link between my sites be down?", "--cluster conf --variant plain --seeds 2"),
            ("What does each kind of failure do in 40 s?", "--cluster conf --cut 40s --seeds 2"),
        ],
    },
    Short {
        path: "dr",
        options: "strategy disaster detect decide returns seeds cluster mm2-properties set page format",
        examples: [
            ("Compare strategies for disaster recovery", "--page dr.html"),
            ("What does my mirror lose?", "--mm2-properties mm2.properties"),
        ],
    },
    Short {
        path: "defects hunt",
        options: "within at-least strategy profile scenario shrink out jobs format",
        examples: [("Hunt every known bug", "--out hunt"), ("Hunt one", "hw-before-truncation")],
    },
    Short {
        path: "scenarios settings",
        options: "cluster kafka-version set",
        examples: [("List the keys of --set", "three-zones"), ("Show my cluster's values", "--cluster conf")],
    },
    Short {
        path: "scenarios import",
        options: "out project",
        examples: [("Write a project file", "conf --project"), ("Write a scenario", "conf -o mine.yaml")],
    },
    Short {
        path: "merge",
        options: "out junit json annotate max-outage max-lost max-outage-outside max-read-outage allow deny",
        examples: [
            ("Combine the shards of a campaign", "shards/* --out campaign"),
            ("Apply another gate to them", "shards/* --out campaign --max-outage 35s"),
        ],
    },
    Short {
        path: "export",
        options: "",
        examples: [
            ("Write a failure as a Chaos Mesh workflow", "failure.flt --to chaos-mesh"),
            ("Write a scenario's faults the same way", "mine.yaml --seed 3 --to chaos-mesh"),
        ],
    },
    Short {
        path: "bridge run",
        options: "",
        examples: [
            ("Reproduce a failure on real hosts", "failure.flt --inventory hosts.yaml"),
            ("Run a scenario's faults there", "mine.yaml --seed 3 --inventory hosts.yaml"),
        ],
    },
];

/// Shortens the `-h` of the commands.
pub(crate) fn shortened(mut root: Command) -> Command {
    for short in ALL {
        root = match short.path.split_once(' ') {
            Some((parent, own)) => root.mut_subcommand(parent, |it| it.mut_subcommand(own, |it| short.apply(it))),
            None => root.mut_subcommand(short.path, |it| short.apply(it)),
        };
    }
    root
}

impl Short {
    fn shows(&self, option: &Arg) -> bool {
        self.options.is_empty() || option.get_long().is_none_or(|long| self.options.split(' ').any(|it| it == long))
    }

    fn apply(&self, command: Command) -> Command {
        let header = command.get_styles().get_header();
        let mut text = command.get_after_help().map(|own| format!("{own}\n\n")).unwrap_or_default();
        text += &format!("{header}Examples:{header:#}");
        for (purpose, arguments) in self.examples {
            text += &format!("\n  # {purpose}\n  {} {} {arguments}", name(), self.path);
        }
        let more = if self.options.is_empty() { "" } else { "\n\n`--help` lists all options." };
        command.after_help(format!("{text}{more}")).after_long_help(text).mut_args(|option| match self.shows(&option) {
            true => first_sentence(option),
            false => option.hide_short_help(true),
        })
    }
}

/// Leaves all but the first sentence of an option's description to `--help`.
fn first_sentence(option: Arg) -> Arg {
    let whole = option.get_help().map(ToString::to_string).unwrap_or_default();
    let is_end =
        |at: &usize| whole[at + 2..].starts_with(|next: char| !next.is_lowercase()) && !whole[..*at].ends_with("e.g");
    let Some(end) = whole.match_indices(". ").map(|(at, _)| at).find(is_end) else { return option };
    let long = option.get_long_help().map_or_else(|| whole.clone(), ToString::to_string);
    option.help(whole[..end].to_owned()).long_help(long)
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::options::args::Cli;

    /// Most options in a short help, including `-h` itself.
    const MAX_OPTIONS: usize = 15;

    fn check_length(command: &Command) {
        let shown = command.get_arguments().filter(|it| !it.is_positional() && !it.is_hide_set());
        let count = shown.filter(|option| !option.is_hide_short_help_set()).count();
        assert!(count < MAX_OPTIONS, "`{} -h` has {count} options", command.get_name());
        command.get_subcommands().filter(|it| !it.is_hide_set()).for_each(check_length);
    }

    #[test]
    fn every_short_help_is_short() {
        shortened(Cli::command()).get_subcommands().filter(|it| !it.is_hide_set()).for_each(check_length);
    }

    #[test]
    fn the_options_exist_and_the_examples_parse() {
        let root = Cli::command();
        for Short { path, options, examples } in ALL {
            let command = path.split(' ').fold(&root, |parent, name| parent.find_subcommand(name).unwrap());
            for long in options.split_whitespace() {
                assert!(command.get_arguments().any(|option| option.get_long() == Some(long)), "{path} --{long}");
            }
            for (_, arguments) in examples {
                let words = shlex::split(&format!("sim {path} {arguments}")).unwrap();
                root.clone().try_get_matches_from(words).unwrap_or_else(|error| panic!("{path} {arguments}: {error}"));
            }
        }
    }
}
