//! Scenarios: topology, cluster, workload, faults and expectations. Start with [`Scenario`].
//!
//! This crate lists the stable items of `faultline-scenario`, the importers and the chaos-tool formats. See
//! `docs/reference/compatibility.md`.

pub use faultline_scenario::{NotSimulated, Scenario, ScenarioError, Seeds};

/// Warnings about settings that are valid but ineffective, or risky during a network partition.
pub mod advice {
    pub use faultline_scenario::advice::{
        Risk, SessionsAtRisk, TransactionLog, ineffective_settings, native_setting, risks,
    };
}
/// Prepares a scenario for real clients.
pub mod applications {
    pub use faultline_scenario::applications::Served;
}
/// Compiles a fault schedule into shell commands for real hosts. [Details](faultline_hosts).
pub mod bridge {
    /// The inventory, which maps a scenario's host names to real hosts. [Details](faultline_hosts::inventory).
    pub mod inventory {
        #[doc(hidden)]
        pub use faultline_hosts::inventory::Way;
        pub use faultline_hosts::inventory::{
            Engine, Find, HostAccess, Inside, Inventory, JMX_PORT, RealHost, Service,
        };
    }
    /// Compiles a schedule and an inventory into steps for each host, without side effects.
    /// [Details](faultline_hosts::plan).
    pub mod plan {
        #[doc(hidden)]
        pub use faultline_hosts::plan::Deed;
        pub use faultline_hosts::plan::{
            Holder, HostAction, HostPlan, Plan, Purpose, Refusal, Step, address_variable, check_hosts, compile,
            compile_for, role,
        };
    }
    /// Kubernetes pods, selected by name or by label.
    pub mod pods {
        pub use faultline_hosts::pods::{By, Pods};
    }
    /// Renders a host's steps as a shell script, which can be reviewed and run by hand or by `sim bridge run`.
    /// [Details](faultline_hosts::script).
    pub mod script {
        #[doc(hidden)]
        pub use faultline_hosts::script::sweeper;
        pub use faultline_hosts::script::{
            Action, LIBRARY, Shell, cleanup_script, comment, definitions, events, file_name, quoted, script, shell,
        };
    }
}
/// Builder API for adding faults to a library or file scenario from Rust. [Details](faultline_scenario::build).
pub mod build {
    pub use faultline_scenario::build::{BuildError, FOREVER, What, at, cut, fault, kill, lasting, pause, power_loss};
}
/// Random fault schedules, generated from a seed. [Details](faultline_scenario::chaos).
pub mod chaos {
    pub use faultline_scenario::chaos::{ChaosKind, ChaosProfile, Group, Needs, Weights};
}
/// Random choices within a scenario's faults: which targets a fault hits, and how a partition splits the servers.
/// [Details](faultline_scenario::choice).
pub mod choice {
    pub use faultline_scenario::choice::{AnyOf, Choice, Shape};
}
/// The defaults of producers and consumers, which depend on the release, the client library and the use of
/// transactions.
pub mod clients {
    pub use faultline_scenario::clients::idempotent_in_flight;
}
/// Cluster configuration: ZooKeeper servers or KRaft controllers, and brokers, with their settings, versions and known
/// bugs.
pub mod cluster {
    pub use faultline_scenario::cluster::{
        Broker, Cluster, Controller, FIXED, Kafka, Quorum, ZooKeeper, ZooKeeperServer,
    };
}
/// A scenario's processes in deployment order. [Details](faultline_scenario::deployment).
pub mod deployment {
    pub use faultline_scenario::deployment::{Deployment, Process, ProcessKind};
}
/// Decoding of text files: UTF-8, UTF-16, or ISO 8859-1 where the format allows it.
pub mod encoding {
    pub use faultline_scenario::encoding::{EncodingError, decode, decode_properties};
}
/// Expectations: a scenario's bounds on the measurements of a run, checked in addition to the invariants.
pub mod expect {
    pub use faultline_scenario::expect::{Bound, Check, Expect, Gauge, Level, Measure, Severity, Total, Unit};
}
/// Imports experiments written for other chaos tools, reports their mistakes, and applies them to a simulated cluster.
/// [Details](faultline_experiments).
pub mod experiments {
    pub use faultline_experiments::{
        Activity, AssertionKind, Experiment, Given, HERE, Hit, HypothesisStrategy, ImportedAssertion, Line, Outline,
        Pick, Placed, Problem, Question, Remark, Severity, Step, TargetSelector, Tool, Verdict, containers_started,
        onto, outlined, read, recognise,
    };
    #[doc(hidden)]
    pub use faultline_experiments::{Asks, Whom, Wish, Wished};
    /// Helpers for reading YAML or JSON resources and reporting on their fields.
    pub mod document {
        pub use faultline_experiments::document::without_copy_artefacts;
    }
    /// Exports a fault schedule, with its rollback, for other chaos tools. [Details](faultline_experiments::export).
    pub mod export {
        #[doc(hidden)]
        pub use faultline_experiments::export::Deed;
        pub use faultline_experiments::export::{
            By, Does, Exported, Note, Options, Pods, ResolvedFault, Settings, Target, deeds, write, write_with,
        };
    }
}
/// Faults and their target selectors. Start with `table`, which has a row for each fault.
pub mod fault {
    pub use faultline_scenario::fault::{
        DiskOps, DnsAnswer, Errno, Fault, Hits, HostSelector, Kind, Length, LostRoute, Mode, Param, Place, Ports,
        ProcessSelector, Route, Unsynced, Value, Victim,
    };
    /// The links, hosts and processes that a fault affects.
    pub mod scope {
        pub use faultline_scenario::fault::scope::of;
    }
    /// The single definition of every fault. [Details](faultline_scenario::fault::table).
    pub mod table {
        pub use faultline_scenario::fault::table::Fault;
    }
}
/// Guests: users' own programs that run on a scenario's hosts, and the expectations on the metrics that they report.
pub mod guest {
    pub use faultline_scenario::guest::{Code, Guest, Guests, MetricCheck, Statistic, is_name};
}
/// Imports a cluster from its configuration files, such as each broker's `server.properties` and `zoo.cfg`.
/// [Details](faultline_import).
pub mod import {
    pub use faultline_import::{
        Answers, AnyKafka, Assumption, Beside, DEFAULT_MAX_PARTITIONS, FILE_MARK, File, Files, ImportError, Imported,
        ImportedCluster, Kind, MOST_PARTITIONS, NotModelled, NotSimulatedAt, Sites, Version, clients, cluster,
        clusters, dynamic_config_file, files, is_detail, is_setup, is_terraform, is_topics, is_values_of_known_chart,
        is_yaml, kind, properties, summary, topics, variants,
    };
}
/// The built-in scenario library.
pub mod library {
    pub use faultline_scenario::library::{
        Entry, STRETCH_CLUSTER_BROKERS, STRETCH_CLUSTER_ZOO_CFG, defects, find, list,
    };
}
/// librdkafka's property names and values, translated to the Java names that the modelled clients use.
/// [Details](faultline_scenario::librdkafka).
pub mod librdkafka {
    pub use faultline_scenario::librdkafka::{CONSUMER_DEFAULTS, PRODUCER_DEFAULTS, is_specific, translate};
}
/// Limits that an importer reached. Importers bound their work on any input, and must report where they stopped.
pub mod limits {
    pub use faultline_scenario::limits::{LIMIT_PREFIX, Limits, reached};
}
/// MirrorMaker flows between clusters.
pub mod mirror {
    pub use faultline_scenario::mirror::{LagBound, Mirror};
}
/// Monitoring: at most one monitor per site, which scrapes broker metrics over the network like Prometheus.
pub mod monitoring {
    pub use faultline_scenario::monitoring::Monitoring;
}
/// Spelling suggestions for invalid names.
pub mod nearest {
    pub use faultline_scenario::nearest::{hint, nearest};
}
/// Link behaviour in one direction, in netem's terms.
pub mod netem {
    pub use faultline_scenario::netem::{Correlated, Distribution, Loss, Netem, Slot};
}
/// Options of a KRaft cluster whose brokers and controllers are configured separately.
/// [Details](faultline_scenario::node_options).
pub mod node_options {
    pub use faultline_scenario::node_options::{Misplaced, NodeOptions};
}
/// Settings that the simulator does not implement and that could change the result of a run.
/// [Details](faultline_scenario::not_simulated).
pub mod not_simulated {
    pub use faultline_scenario::not_simulated::{NotSimulated, OBSERVERS, first_few};
}
/// An operator's steps: changes to a running cluster, as a runbook lists them.
/// [Details](faultline_scenario::operation).
pub mod operation {
    pub use faultline_scenario::operation::{
        Condition, DEFAULT_GRACE, DEFAULT_TIMEOUT, Operation, Partitions, Roll, Step,
    };
    /// The steps of scenario files: names, fields and descriptions. [Details](faultline_scenario::operation::table).
    pub mod table {
        pub use faultline_scenario::operation::table::StepKind;
    }
}
/// Operations that shrinking uses to simplify a scenario while keeping it valid. [Details](faultline_scenario::reduce).
pub mod reduce {
    pub use faultline_scenario::reduce::{Application, Part, Removal, Setting, round_spans, round_values};
}
/// The scenario, which together with a seed defines a run.
pub mod scenario {
    pub use faultline_scenario::scenario::{Demonstration, NamedCluster, Phases, Restart, Rollback, Scenario, Tcp};
}
/// The fault schedule: a scenario's explicit faults and its randomly generated ones, as one list.
pub mod schedule {
    pub use faultline_scenario::schedule::{FOREVER, Planned, Schedule, Timed};
}
/// The JSON Schema of scenario files, for completion and validation in editors. [Details](faultline_scenario::schema).
pub mod schema {
    pub use faultline_scenario::schema::schema;
}
/// Settings of a scenario by key: what `--set` and `--vary` change, and what `sim compare` lists.
/// [Details](faultline_scenario::settings).
pub mod settings {
    pub use faultline_scenario::settings::{Difference, differences};
}
/// Swarm testing: generates a cluster, a workload and a fault schedule from a seed.
/// [Details](faultline_scenario::swarm).
pub mod swarm {
    pub use faultline_scenario::swarm::{Case, Configuration, Profile, SEEDS_PER_WORLD, Swarm, seeds_of, world_of};
    /// Schedule mutation: moves, resizes, adds, removes or retargets faults, or aligns them with events of an earlier
    /// run.
    pub mod mutate {
        pub use faultline_scenario::swarm::mutate::{Material, mutate};
    }
}
/// Sites, hosts and the paths between them.
pub mod topology {
    pub use faultline_scenario::topology::{Clock, Disk, Host, Link, SiteId, Topology};
}
/// Numbers with units in scenario files. [Details](faultline_scenario::units).
pub mod units {
    pub use faultline_scenario::units::{
        PERMANENT, Share, expected_span, parse_duration, parse_share, parse_size, parse_span, say_span, show_duration,
        show_rate, show_size, show_span,
    };
}
/// A network partition between sites, or the failure of one site, as the only fault of a scenario.
pub mod wan {
    pub use faultline_scenario::wan::{CUT_AT, PERMANENT_PHASE, SLOW_DELAY, SiteFailure, cut, sites_with_hosts};
}
/// The scenarios of `sim outcomes`: a cluster under a network partition, by variant and by duration.
/// [Details](faultline_scenario::wan_cut).
pub mod wan_cut {
    pub use faultline_scenario::wan_cut::{ARTICLE, Case, LENGTHS, Variant};
}
/// The workload: topics, their producers and consumers, and direct clients of ZooKeeper.
pub mod workload {
    pub use faultline_scenario::workload::{Bursts, ClientGroup, SessionConfig, TopicSpec, Workload};
}
/// Scenario files. [Details](faultline_scenario::yaml).
pub mod yaml {
    pub use faultline_scenario::yaml::{
        Fields, Item, Key, Node, Position, ScenarioError, UNSIMULATED_PROPERTIES, Value, read, scalar, unknown,
    };
    /// Scenario inheritance: with `base: stretch-cluster`, a file specifies only its differences from another scenario.
    pub mod base {
        pub use faultline_scenario::yaml::base::merged;
    }
    /// Names of scenarios and clusters.
    pub mod name {
        pub use faultline_scenario::yaml::name::of_file;
    }
    /// YAML as a tree of nodes with source positions. Scalars stay text; each field interprets its own.
    pub mod node {
        pub use faultline_scenario::yaml::node::{Key, Node, Position, Value, documents};
    }
}
