//! The candidates for real clients. No rerun can test them, and the clients' current values are unknown.

use std::collections::BTreeSet;

use faultline_analysis::impact::{Cause, CauseId, Symptom};
use faultline_report::result::RunResult;
use faultline_report::result::causes::as_advice;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::time::Span;

use super::instructions;

/// The value of the shortened timers. Shortening a timer cannot help a stall that is shorter still.
const SHORT_TIMEOUT: Span = Span::from_secs(10);
/// A delivery timeout that outlasts any ordinary failure. It is twice librdkafka's default.
const LONG_DELIVERY: Span = Span::from_secs(600);

/// A client library.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Library {
    /// One that the models can follow too.
    Modelled(ClientProfile),
    /// KafkaJS.
    KafkaJs,
    /// kafka-python or aiokafka, which spell Java's properties with underscores.
    Python,
}

impl Library {
    /// The libraries that a client may have if it does not name one. KafkaJS never does.
    const LIKELY: [Self; 3] =
        [Self::Modelled(ClientProfile::Java), Self::Modelled(ClientProfile::Librdkafka), Self::KafkaJs];

    /// Recognises a `client_software_name` (KIP-511), or a library's default `client.id`.
    pub fn named(name: &str) -> Option<Self> {
        let starts = |prefixes: &[&str]| prefixes.iter().any(|prefix| name.starts_with(prefix));
        Some(match name {
            "apache-kafka-java" => Self::Modelled(ClientProfile::Java),
            "sarama" => Self::Modelled(ClientProfile::Sarama),
            "kgo" => Self::Modelled(ClientProfile::FranzGo),
            "kafkajs" => Self::KafkaJs,
            _ if name.contains("rdkafka") || starts(&["confluent-kafka"]) => Self::Modelled(ClientProfile::Librdkafka),
            _ if starts(&["kafka-python", "aiokafka"]) => Self::Python,
            _ => return None,
        })
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Modelled(ClientProfile::Java) => "Java",
            Self::Modelled(ClientProfile::Librdkafka) => "librdkafka",
            Self::Modelled(ClientProfile::Sarama) => "sarama",
            Self::Modelled(ClientProfile::FranzGo) => "franz-go",
            Self::KafkaJs => "KafkaJS",
            Self::Python => "kafka-python",
        }
    }
}

/// A change of a client's configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientSetting {
    /// Asks for the leaders more often.
    FresherMetadata,
    /// Gives up sooner on a broker that does not respond.
    ShorterRequests,
    /// Gives up sooner on a broker that does not accept the connection.
    ShorterConnects,
    /// Lets the group replace a silent member sooner.
    ShorterSession,
    /// Lets the coordinator abort an abandoned transaction sooner.
    ShorterTransactions,
    /// Lets a transaction outlast a failover.
    LongerTransactions,
    /// Keeps retrying a record for this long.
    LongerDelivery(Span),
    /// Sends fewer and larger requests.
    Linger,
    /// Waits for all in-sync replicas.
    AcksAll,
    /// Lets the brokers recognise a retry.
    Idempotence,
    /// Starts at the beginning of a partition without a valid offset.
    Earliest,
    /// Skips the records of aborted transactions.
    ReadCommitted,
    /// Bootstraps from any site.
    WiderBootstrap,
}

impl ClientSetting {
    /// The timers that keep a client with a broker which no longer leads.
    pub const STALE_LEADER: [Self; 2] = [Self::FresherMetadata, Self::ShorterRequests];
    /// The delivery timeout for a failure of unknown length.
    pub const PATIENT_DELIVERY: Self = Self::LongerDelivery(LONG_DELIVERY);

    /// Returns the settings that may remove a cause. `stall` is the run's longest write outage.
    fn of_cause(cause: &Cause, stall: Span) -> Vec<Self> {
        let is_of_reads = cause.explains == Symptom::ConsumerDelay;
        let is_long = cause.duration > SHORT_TIMEOUT;
        match cause.id {
            CauseId::StaleLeader | CauseId::FetchSource if is_long => Self::STALE_LEADER.to_vec(),
            CauseId::Reconnect if is_long => vec![Self::ShorterConnects, Self::FresherMetadata, Self::ShorterRequests],
            CauseId::ControllerUnreachable | CauseId::StaleFollower if is_long => vec![Self::FresherMetadata],
            CauseId::NetworkFault if is_long && !is_of_reads => vec![Self::ShorterRequests],
            CauseId::Rebalance | CauseId::ClientDown if is_long && is_of_reads => vec![Self::ShorterSession],
            CauseId::OpenTransaction | CauseId::LastStableOffset if is_long => vec![Self::ShorterTransactions],
            CauseId::TransactionTimeout => vec![Self::LongerTransactions],
            CauseId::DeliveryTimeout | CauseId::BufferFull => vec![Self::LongerDelivery(LONG_DELIVERY.max(stall * 2))],
            CauseId::Overload if !is_of_reads => vec![Self::Linger],
            CauseId::AcksZero | CauseId::AcksOne => vec![Self::AcksAll],
            CauseId::NoIdempotence => vec![Self::Idempotence],
            CauseId::OffsetReset => vec![Self::Earliest],
            CauseId::NoMetadata if cause.explains == Symptom::WriteOutage => vec![Self::WiderBootstrap],
            _ => Vec::new(),
        }
    }

    /// Returns the Java client's property and value.
    fn java(self) -> (&'static str, String) {
        let short = SHORT_TIMEOUT.as_ms().to_string();
        match self {
            Self::FresherMetadata => ("metadata.max.age.ms", short),
            Self::ShorterRequests => ("request.timeout.ms", short),
            Self::ShorterConnects => ("socket.connection.setup.timeout.ms", (SHORT_TIMEOUT.as_ms() / 2).to_string()),
            Self::ShorterSession => ("session.timeout.ms", short),
            Self::ShorterTransactions => ("transaction.timeout.ms", short),
            // The brokers accept up to 15 minutes by default.
            Self::LongerTransactions => ("transaction.timeout.ms", LONG_DELIVERY.as_ms().to_string()),
            Self::LongerDelivery(length) => {
                ("delivery.timeout.ms", length.as_ms().next_multiple_of(60_000).to_string())
            }
            Self::Linger => ("linger.ms", "100".to_owned()),
            Self::AcksAll => ("acks", "all".to_owned()),
            Self::Idempotence => ("enable.idempotence", "true".to_owned()),
            Self::Earliest => ("auto.offset.reset", "earliest".to_owned()),
            Self::ReadCommitted => ("isolation.level", "read_committed".to_owned()),
            Self::WiderBootstrap => ("bootstrap.servers", String::new()),
        }
    }

    /// Spells the setting for a library; `None` if the library lacks it, or has that value by default.
    fn spelled(self, library: Library) -> Option<String> {
        use ClientProfile::{FranzGo, Sarama};
        use Library::{KafkaJs, Modelled, Python};

        let (name, value) = self.java();
        Some(match (self, library) {
            (Self::WiderBootstrap, _) => {
                let list = match library {
                    Modelled(Sarama) => "the addresses for sarama.NewClient",
                    Modelled(FranzGo) => "kgo.SeedBrokers",
                    KafkaJs => "brokers",
                    Python => "bootstrap_servers",
                    Modelled(_) => name,
                };
                format!("{list} to brokers of every site")
            }

            (Self::ShorterConnects | Self::Linger, KafkaJs)
            | (Self::ShorterConnects, Python)
            | (Self::ShorterSession, Modelled(Sarama) | Python)
            | (Self::ShorterRequests, Modelled(FranzGo)) => return None,

            // sarama has no delivery timeout, and retries every 100 ms.
            (Self::LongerDelivery(length), Modelled(Sarama)) => {
                instructions::spelled(Sarama, "retries", &(length.as_ms() / 100).to_string())
            }
            (_, Modelled(profile)) => instructions::spelled(profile, name, &value),

            (Self::FresherMetadata, KafkaJs) => format!("metadataMaxAge: {value}"),
            (Self::ShorterRequests, KafkaJs) => format!("requestTimeout: {value}"),
            (Self::ShorterSession, KafkaJs) => format!("sessionTimeout: {value}"),
            (Self::ShorterTransactions | Self::LongerTransactions, KafkaJs) => format!("transactionTimeout: {value}"),
            (Self::LongerDelivery(_), KafkaJs) => "retry: {retries: Number.MAX_SAFE_INTEGER}".to_owned(),
            (Self::AcksAll, KafkaJs) => "acks: -1".to_owned(),
            (Self::Idempotence, KafkaJs) => "idempotent: true".to_owned(),
            (Self::Earliest, KafkaJs) => "fromBeginning: true".to_owned(),
            (Self::ReadCommitted, KafkaJs) => "readUncommitted: false".to_owned(),

            (Self::Idempotence, Python) => "enable_idempotence=True".to_owned(),
            (Self::AcksAll | Self::Earliest | Self::ReadCommitted, Python) => {
                format!("{}='{value}'", name.replace('.', "_"))
            }
            (_, Python) => format!("{}={value}", name.replace('.', "_")),
        })
    }

    /// Returns the drawback that no run with the present settings shows.
    const fn price(self) -> Option<&'static str> {
        match self {
            Self::ShorterRequests | Self::ShorterSession => Some("A pause of 10 s then counts as a failure."),
            Self::ShorterTransactions => Some("Every transaction must then end within 10 s."),
            Self::LongerTransactions => Some("A crashed producer then blocks read_committed consumers for that long."),
            Self::Earliest => Some("A group without a valid offset then reads all that the topic has retained."),
            _ => None,
        }
    }
}

/// The libraries of a session's clients. The default is that of clients that have not named theirs.
#[derive(Clone, Debug, Default)]
pub struct RealClients {
    libraries: BTreeSet<Library>,
}

impl FromIterator<Option<Library>> for RealClients {
    /// Takes the library of each client, if it is known.
    fn from_iter<T: IntoIterator<Item = Option<Library>>>(clients: T) -> Self {
        let mut libraries = BTreeSet::new();
        for library in clients {
            match library {
                Some(library) => libraries.extend([library]),
                None => libraries.extend(Library::LIKELY),
            }
        }
        Self { libraries }
    }
}

impl RealClients {
    /// Gives each cause the clients' settings that may remove it, before any other advice that it has.
    pub fn advise(&self, result: &mut RunResult) {
        let stall = result.impact.write_outage();
        for cause in result.causes.iter_mut().chain(&mut result.minor_causes) {
            cause.fix = self.advice(cause, stall);
        }
    }

    /// Returns the advice for a cause, labelled as untested. `stall` is the run's longest write outage.
    pub fn advice(&self, cause: &Cause, stall: Span) -> Option<String> {
        let label = as_advice("");
        let stock = cause.fix.as_deref().map(|text| text.trim_start_matches(&label));
        let settings = ClientSetting::of_cause(cause, stall);
        let Some(own) = self.instruction(&settings) else { return stock.map(as_advice) };

        // The analysis names the same properties for these, without values or under Java's names.
        let is_superseded = matches!(cause.id, CauseId::StaleLeader | CauseId::Reconnect);
        let names = |setting: &ClientSetting, text: &str| text.contains(setting.java().0);
        Some(match stock.filter(|_| !is_superseded) {
            Some(text) if !settings.iter().any(|setting| names(setting, text)) => as_advice(&format!("{own} {text}")),
            // What follows the property is about the application's code.
            Some(text) => {
                match text.split_once(", and ").filter(|(_, rest)| !settings.iter().any(|it| names(it, rest))) {
                    Some((_, rest)) => as_advice(&format!("{own} Also {rest}")),
                    None => as_advice(&own),
                }
            }
            None => as_advice(&own),
        })
    }

    /// Describes settings and their price in sentences; `None` if no library has any of them.
    pub fn instruction(&self, settings: &[ClientSetting]) -> Option<String> {
        let libraries = if self.libraries.is_empty() { Library::LIKELY.into() } else { self.libraries.clone() };

        // Libraries with the same spelling share a phrase.
        let mut phrases: Vec<(String, Vec<&str>)> = Vec::new();
        let mut prices = BTreeSet::new();
        for library in &libraries {
            let mut spelled = Vec::new();
            for setting in settings {
                if let Some(text) = setting.spelled(*library) {
                    spelled.push(text);
                    prices.extend(setting.price());
                }
            }

            let phrase = spelled.join(" and ");
            match phrases.iter_mut().find(|(known, _)| *known == phrase) {
                Some((_, names)) => names.push(library.name()),
                None if phrase.is_empty() => {}
                None => phrases.push((phrase, vec![library.name()])),
            }
        }
        if phrases.is_empty() {
            return None;
        }

        let phrases =
            Vec::from_iter(phrases.iter().map(|(phrase, names)| format!("{phrase} in {}", names.join(" and "))));
        let mut sentences = vec![format!("Set {}.", phrases.join(", or "))];
        sentences.extend(prices.into_iter().map(str::to_owned));
        Some(sentences.join(" "))
    }
}

#[cfg(test)]
mod tests {
    use faultline_types::time::Instant;

    use super::*;

    fn advice(software: &str, id: CauseId, explains: Symptom, stock: Option<&str>) -> Option<String> {
        let cause = Cause::new(id, explains, Instant::ZERO, String::new());
        let cause = Cause { duration: Span::from_secs(105), fix: stock.map(as_advice), ..cause };
        RealClients::from_iter([Library::named(software)]).advice(&cause, Span::ZERO)
    }

    #[test]
    fn a_stale_leader_gets_the_metadata_age_under_each_name() {
        for (software, name) in [
            ("confluent-kafka-python", "Set topic.metadata.refresh.interval.ms=10000 and socket.timeout.ms=10000 in"),
            ("apache-kafka-java", "Set metadata.max.age.ms=10000 and request.timeout.ms=10000 in Java."),
            ("kafkajs", "Set metadataMaxAge: 10000 and requestTimeout: 10000 in KafkaJS."),
            ("sarama", "config.Metadata.RefreshFrequency"),
            ("kgo", "kgo.MetadataMaxAge"),
            ("kafka-python", "metadata_max_age_ms=10000"),
            ("unheard-of", "in Java, or topic.metadata.refresh.interval.ms=10000"),
        ] {
            let text = advice(software, CauseId::StaleLeader, Symptom::WriteOutage, Some("Lower it.")).unwrap();
            assert!(text.starts_with("(not simulated) Set ") && text.contains(name), "{text}");
            assert!(!text.contains("Lower it"), "{text}");
        }
    }

    #[test]
    fn advice_about_the_code_or_the_cluster_follows_the_property() {
        let stock = "Set enable.idempotence=true, and leave retries to the producer.";
        assert_eq!(
            advice("kafkajs", CauseId::NoIdempotence, Symptom::Duplicates, Some(stock)).unwrap(),
            "(not simulated) Set idempotent: true in KafkaJS. Also leave retries to the producer."
        );
        assert_eq!(
            advice("kafkajs", CauseId::ControllerUnreachable, Symptom::WriteOutage, Some("Repair the link.")).unwrap(),
            "(not simulated) Set metadataMaxAge: 10000 in KafkaJS. Repair the link."
        );
        assert_eq!(advice("kafkajs", CauseId::NoQuorum, Symptom::WriteOutage, None), None);
    }
}
