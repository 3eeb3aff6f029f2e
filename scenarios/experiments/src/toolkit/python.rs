//! Functions of the toolkit's packages for Kubernetes, Chaos Mesh, Toxiproxy and AWS.

use std::collections::BTreeMap;

use faultline_scenario::fault::{Fault, Route, Unsynced};
use faultline_scenario::netem::{Correlated, Loss, Netem};
use faultline_scenario::units::Share;
use faultline_types::time::Span;

use crate::action::{Refusal, ToolAction};
use crate::shell::Shell;
use crate::step::{NO_HOST, NO_PROCESS, Pick, TargetSelector};
use crate::toxiproxy;
use crate::units::{percent, seconds, tc_rate};

/// Default grace period of a stopped process.
const GRACE: Span = Span::from_secs(30);

/// Arguments by name, with maps and lists flattened to strings.
pub(super) type Arguments = BTreeMap<String, String>;

/// Translates a function call. Returns `None` if the function is unknown.
pub(super) fn call(
    shell: &mut Shell,
    line: usize,
    module: &str,
    function: &str,
    arguments: &Arguments,
) -> Option<Result<(), String>> {
    let get = |names: &[&str]| {
        names.iter().find_map(|name| arguments.get(*name)).map(String::as_str).filter(|text| !text.is_empty())
    };
    let package = module.split('.').next().unwrap_or_default();
    let ended = match (package, function) {
        ("chaosk8s", "remove_deny_all_ingress" | "remove_deny_all_egress") => {
            Some(function["remove_".len()..].to_owned())
        }
        ("chaosk8s", "delete_network_fault" | "uncordon_node") => {
            Some(format!("mesh:{}", get(&["name"]).unwrap_or_default()))
        }
        ("chaostoxi", "delete_toxic") => Some(format!(
            "toxic:{}:{}",
            get(&["for_proxy"]).unwrap_or_default(),
            get(&["toxic_name"]).unwrap_or_default()
        )),
        ("chaostoxi", "enable_proxy") => {
            Some(format!("proxy:{}", get(&["proxy_name", "for_proxy"]).unwrap_or_default()))
        }
        _ => None,
    };
    let title = format!("{module}.{function}");
    if let Some(state) = ended {
        shell.tool_action(line, &title, &state, Ok(ToolAction::default()));
        return Some(Ok(()));
    }
    // For example, `start_services` ends the fault that `kill_services` started.
    if let Some((verb, noun)) = function.split_once('_')
        && !["chaosk8s", "chaostoxi"].contains(&package)
        && ["start", "resume", "unpause", "reconnect", "heal"].contains(&verb)
    {
        shell.undo(&if package == "chaosaws" { "aws:stop".to_owned() } else { format!("own:{noun}:") }, line);
        shell.tool_action(line, &title, "", Ok(ToolAction::default()));
        return Some(Ok(()));
    }
    if (package, function) == ("chaosk8s", "exec_in_pods") {
        let pod = get(&["label_selector", "name_pattern"]).unwrap_or_default().to_owned();
        shell.at(&pod, line, get(&["cmd"]).unwrap_or_default());
        return Some(Ok(()));
    }
    let (state, tool_action) = match package {
        "chaosk8s" => kubernetes(function, &get)?,
        "chaostoxi" => toxic(function, &get)?,
        "chaosaws" if function == "reboot_msk_broker" => {
            let names = get(&["broker_ids"])?
                .split(',')
                .map(|id| format!("broker{}", id.trim_matches([' ', '[', ']', '"'])))
                .collect();
            let fault = Fault::Restart { process: NO_PROCESS, grace: GRACE, delay: Span::ZERO };
            let tool_action =
                ToolAction::one(fault, TargetSelector { names, ..TargetSelector::default() }).lasting(GRACE);
            ("aws:msk".to_owned(), Ok(tool_action))
        }
        "chaosaws" => {
            let names = get(&["instance_id", "instance_ids", "asg_names", "az"])?;
            let names = names.split(',').map(|name| name.trim_matches([' ', '[', ']', '"']).to_owned()).collect();
            let number = |name: &str| get(&[name]).and_then(|text| text.parse().ok());
            let pick = match (number("instance_count"), number("instance_percent")) {
                (Some(count), _) => Pick::Some(count),
                (None, Some(percent)) => Pick::Percent(percent),
                (None, None) if function.contains("random") => Pick::Some(1),
                (None, None) => Pick::All,
            };
            let selector = TargetSelector { names, pick, program: None };
            let fault = Fault::HostCrash { host: NO_HOST, unsynced: Unsynced::Keep };
            let tool_action = ToolAction::one(fault, selector);
            let tool_action =
                if function.starts_with("restart") { tool_action.lasting(Span::from_secs(60)) } else { tool_action };
            let known = [
                "stop_instance",
                "stop_instances",
                "restart_instances",
                "terminate_instance",
                "terminate_instances",
                "stop_random_instances",
                "terminate_random_instances",
            ];
            (format!("aws:{function}"), known.contains(&function).then_some(Ok(tool_action))?)
        }
        _ => by_name(function, &get, line)?,
    };
    shell.tool_action(line, &title, &state, tool_action);
    Some(Ok(()))
}

/// Infers a custom function's fault from its name, as for `kill_services(num=1)`.
fn by_name(function: &str, get: &Get<'_>, line: usize) -> Option<StateAndAction> {
    let (verb, noun) = function.split_once('_').unwrap_or((function, "processes"));
    let name = get(&["label_selector", "name", "host", "hosts", "service", "services", "container", "broker", "pod"]);
    let count = get(&["num", "count", "qty", "number"]).and_then(|count| count.parse().ok());
    let pick = count.map_or(Pick::All, Pick::Some);
    let selector = TargetSelector { names: vec![name.unwrap_or(noun).to_owned()], program: None, pick };
    let fault = match verb {
        "kill" | "terminate" | "crash" => Fault::Kill { process: NO_PROCESS },
        "stop" | "shutdown" => Fault::Stop { process: NO_PROCESS, grace: GRACE },
        "pause" | "suspend" | "freeze" => Fault::Pause { process: NO_PROCESS },
        "isolate" | "partition" | "disconnect" => Fault::cut(Route { both_ways: true, ..Route::default() }),
        _ => return None,
    };
    Some((
        format!("own:{noun}:{line}"),
        Ok(ToolAction::one(fault, selector).differs("inferred from its name; its Python code is not read")),
    ))
}

/// Returns the reason for skipping a function, with an alternative if there is one.
pub(super) fn refusal(module: &str, function: &str) -> String {
    let has = |words: &[&str]| words.iter().any(|word| function.contains(word) || module.contains(word));
    let name = format!("{module}.{function}");
    if has(&["load", "produce_", "consume_"]) {
        return format!(
            "`{name}` generates load; use the scenario's `workload`, whose clients produce and consume \
             continuously"
        );
    }
    if has(&["deployment", "rollout", "image"]) {
        return format!(
            "`{name}` deploys an application; for a rolling restart of brokers use `kubectl rollout restart`"
        );
    }
    let module = module.split('.').next().unwrap_or_default();
    if module == "platform" || has(&["getenv", "listdir", "getcwd", "exists", "stat", "gethostname", "uname"]) {
        return format!("`{name}` only reads and changes nothing");
    }
    if module == "chaosistio" {
        return format!("`{name}` affects HTTP requests, which neither Kafka nor ZooKeeper uses");
    }
    if module == "chaosspring" {
        return format!(
            "`{name}` runs inside the application; specify its effect on a client instead, such as `kill` or \
             `pause`"
        );
    }
    if ["os", "shutil", "pathlib"].contains(&module) {
        return format!("`{name}` changes files on the host that runs the toolkit");
    }
    if has(&["topic", "consumer_group"]) {
        return format!("`{name}` is an admin operation that is not simulated");
    }
    format!("the Python code of `{name}` is not read; use a process provider instead, such as `systemctl stop kafka`")
}

type Get<'a> = dyn Fn(&[&str]) -> Option<&'a str> + 'a;
type StateAndAction = (String, Result<ToolAction, Refusal>);

fn kubernetes(function: &str, get: &Get<'_>) -> Option<StateAndAction> {
    let name = get(&["name", "name_pattern"]).unwrap_or_default();
    let labels = get(&["label_selector", "label_selectors", "selector", "labels"]);
    let mut selector = match labels {
        Some(labels) => TargetSelector::named(labels.trim_matches(['{', '}'])),
        None => TargetSelector::named(name.trim_matches(['^', '$', '.', '*'])),
    };
    let once = |fault, selector| Ok(ToolAction::one(fault, selector).lasting(Span::ZERO));
    let netem = |netem: Netem, selector: TargetSelector| {
        let route = Route { both_ways: get(&["direction"]) == Some("both"), ..Route::default() };
        let length = get(&["duration"]).and_then(seconds);
        let targets =
            get(&["external_targets"]).into_iter().flat_map(|text| text.split(',')).map(str::to_owned).collect();
        let tool_action = ToolAction::on(
            Fault::Impair { route, netem },
            selector,
            TargetSelector { names: targets, ..TargetSelector::default() },
        );
        Ok(ToolAction { length, ..tool_action })
    };
    let share = |field: &str| Correlated {
        share: get(&[field, "percent"]).and_then(percent).unwrap_or_default(),
        correlation: get(&["correlation"]).and_then(percent).unwrap_or_default(),
    };
    let tool_action = match function {
        "terminate_pods" | "delete_pods" => {
            let count = get(&["qty"]).and_then(|count| count.parse().ok()).unwrap_or(1);
            let is_random = get(&["rand"]).is_some_and(|rand| rand.eq_ignore_ascii_case("true"));
            selector.pick = match (get(&["all"]), get(&["mode"]), is_random) {
                (Some("true" | "True"), ..) => Pick::All,
                (_, Some("percentage"), true) => Pick::Percent(count),
                (_, Some("percentage"), false) => Pick::FirstPercent(count),
                (.., true) => Pick::Some(count),
                (.., false) => Pick::First(count),
            };
            match get(&["grace_period"]).and_then(seconds) {
                Some(Span::ZERO) => once(Fault::Kill { process: NO_PROCESS }, selector),
                grace => {
                    let grace = grace.unwrap_or(GRACE);
                    Ok(ToolAction::one(Fault::Restart { process: NO_PROCESS, grace, delay: Span::ZERO }, selector)
                        .lasting(grace))
                }
            }
        }
        "kill_microservice" | "remove_service_endpoint" => once(Fault::Kill { process: NO_PROCESS }, selector),
        "scale_statefulset" | "scale_deployment" | "scale_microservice" => {
            let effects = match get(&["replicas"]) {
                Some("0") => ToolAction::one(Fault::Stop { process: NO_PROCESS, grace: GRACE }, selector),
                _ => ToolAction::default(),
            };
            return Some((format!("scale:{name}"), Ok(effects)));
        }
        "drain_nodes" => Ok(ToolAction::one(Fault::Stop { process: NO_PROCESS, grace: GRACE }, selector)),
        "deny_all_ingress" => Ok(ToolAction::on(Fault::cut(Route::default()), TargetSelector::default(), selector)),
        "deny_all_egress" => Ok(ToolAction::one(Fault::cut(Route::default()), selector)),
        "add_latency" => {
            let span = |name: &str| get(&[name]).and_then(seconds).unwrap_or_default();
            netem(Netem { delay: span("latency"), jitter: span("jitter"), ..Netem::default() }, selector)
        }
        "set_loss" => netem(Netem { loss: Loss::Random(share("loss")), ..Netem::default() }, selector),
        "corrupt_packets" => netem(Netem { corrupt: share("corrupt"), ..Netem::default() }, selector),
        "duplicate_packets" => {
            let duplicate = Correlated { correlation: Share::NONE, ..share("duplicate") };
            netem(Netem { duplicate, ..Netem::default() }, selector)
        }
        "set_bandwidth" => netem(Netem { rate: Some(tc_rate(get(&["rate"])?)?.0), ..Netem::default() }, selector),
        _ => return None,
    };
    let is_policy = function.starts_with("deny_all_");
    Some((if is_policy { function.to_owned() } else { format!("mesh:{name}") }, tool_action))
}

fn toxic(function: &str, get: &Get<'_>) -> Option<StateAndAction> {
    let proxy = get(&["for_proxy", "proxy_name"]).unwrap_or_default();
    if function == "disable_proxy" {
        return Some((format!("proxy:{proxy}"), Ok(toxiproxy::down(proxy))));
    }
    let kind = match function {
        "create_latency_toxic" => "latency",
        "create_bandwith_degradation_toxic" => "bandwidth",
        "create_timeout_toxic" => "timeout",
        "create_slicer_toxic" => "slicer",
        "create_limiter_toxic" => "limit_data",
        "create_slow_connection_close_toxic" => "slow_close",
        "create_toxic" => get(&["toxic_type"])?,
        _ => return None,
    };
    let inner = get(&["attributes"]).unwrap_or_default();
    let attribute = |name: &str| {
        let own = get(&[name]).or_else(|| inner.split(',').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('=')));
        own.and_then(|text| text.parse().ok())
    };
    let upstream = get(&["stream"]) == Some("upstream");
    let name = get(&["toxic_name"]).unwrap_or_default();
    Some((format!("toxic:{proxy}:{name}"), toxiproxy::toxic(kind, upstream, proxy, attribute)))
}
