use faultline_scenario::library;
use faultline_scenario::scenario::Scenario;
use faultline_types::time::Span;

use super::read;
use crate::{Experiment, Given, Severity, Verdict, onto};

fn script(text: &str) -> Experiment {
    read(text, &Given::default()).unwrap()
}

fn cluster() -> Scenario {
    library::find("stretch-cluster").and_then(|entry| entry.scenario().map_err(|e| format!("{e:?}"))).unwrap()
}

/// Imports a script onto the stretch cluster and returns one line per fault. Also checks the YAML round trip.
fn schedule(text: &str, targets: &[(&str, &str)]) -> Vec<String> {
    let targets = targets.iter().map(|(name, who)| ((*name).to_owned(), (*who).to_owned())).collect();
    let given = Given { targets, ..Given::default() };
    faults(&read(text, &given).unwrap(), &given)
}

fn faults(experiment: &Experiment, given: &Given) -> Vec<String> {
    let placed = onto(experiment, &cluster(), given).unwrap();
    let written = placed.scenario.to_yaml();
    let again = Scenario::parse("x.yaml", &written).unwrap_or_else(|errors| panic!("{errors:?}\n{written}"));
    assert_eq!(again.faults, placed.scenario.faults);
    let show = |planned: &faultline_scenario::schedule::Planned| {
        let seconds = |span: Span| span.as_ns() / 1_000_000_000;
        format!("{}..{} {}", seconds(planned.at), seconds(planned.end()), planned.fault.text(&placed.scenario))
    };
    placed.scenario.faults.iter().map(show).collect()
}

fn remarks_on(experiment: &Experiment, line: usize) -> String {
    let steps = experiment.steps.iter().filter(|step| step.line == line);
    let remark = |remark: &crate::Remark| format!("{}: {}", remark.severity.word(), remark.text);
    steps.flat_map(|step| step.remarks.iter().map(remark)).collect()
}

#[test]
fn delays_follow_one_another_as_tc_changes_them() {
    let text = "\
sudo tc qdisc add dev eth0 root netem delay 100ms
sleep 10
sudo tc qdisc change dev eth0 root netem delay 100ms 50ms
sleep 10
sudo tc qdisc del dev eth0 root
sleep 5
";
    let found = schedule(text, &[("here", "broker1")]);
    assert_eq!(found.len(), 2, "{found:?}");
    assert!(found[0].starts_with("0..10 delay +100ms on ") && found[0].ends_with("-> all others"), "{found:?}");
    assert!(found[1].starts_with("10..20 delay +100ms jitter 50ms on "), "{found:?}");
}

#[test]
fn a_second_add_is_an_error_as_in_tc() {
    let found = script("tc qdisc add dev eth0 root netem loss 10%\ntc qdisc add dev eth0 root netem corrupt 5%\n");
    assert!(remarks_on(&found, 2).contains("error: a qdisc already exists, from line 1"), "{found:?}");
    assert!(matches!(found.steps[1].verdict, Verdict::Differs(_)));
    let found = script("tc qdisc add dev eth0 root netem loss 10% 25%");
    assert!(remarks_on(&found, 1).contains("actually drops 1."), "{found:?}");
    let text = "\
tc qdisc add dev eth0 root netem corrupt 3% rate 1mbit
sleep 1
tc qdisc replace dev eth0 root netem loss 1%
";
    let found = script(text);
    assert!(remarks_on(&found, 3).contains("still corrupts 3% and limits the rate to 1mbit"), "{found:?}");
}

#[test]
fn a_cut_by_two_rules_is_one_cut_until_both_are_deleted() {
    let text = "\
iptables -A INPUT -s 10.0.0.3 -j DROP
iptables -A OUTPUT -d 10.0.0.3 -j DROP
sleep 40
iptables -D INPUT -s 10.0.0.3/32 -j DROP
iptables -D OUTPUT -d 10.0.0.3 -j DROP
";
    let found = schedule(text, &[("here", "broker1"), ("10.0.0.3", "broker2")]);
    assert!(found.len() == 1 && found[0].starts_with("0..40 cut ") && found[0].contains("<->"), "{found:?}");
    let one_way = schedule("iptables -A INPUT -s b -j DROP", &[("here", "broker1"), ("b", "broker2")]);
    assert!(one_way[0].contains(" -> "), "{one_way:?}");
}

#[test]
fn an_unknown_target_is_asked_for_once() {
    let text = "iptables -A INPUT -s 10.0.0.9 -j DROP\niptables -A OUTPUT -d 10.0.0.9 -j DROP\n";
    let questions = onto(&script(text), &cluster(), &Given::default()).unwrap_err();
    let names: Vec<_> = questions.iter().map(|(line, question)| (*line, question.name.as_str())).collect();
    assert_eq!(names, [(1, "10.0.0.9")]);
}

#[test]
fn containers_and_pods_are_found_by_name() {
    let text = "\
PID=$(docker inspect -f '{{.State.Pid}}' kafka2)
sudo nsenter -t $PID -n tc qdisc add dev eth0 root netem loss 100%
docker pause kafka-broker-1
docker stop kafka-broker-2
sleep 30
docker unpause kafka-broker-1
docker start kafka-broker-2
kubectl delete pod kafka-cluster-0 --force --grace-period=0
sudo nsenter -t $PID -n tc qdisc del dev eth0 root
";
    let found = schedule(text, &[]);
    assert_eq!(found.len(), 4, "{found:?}");
    assert!(found[0].starts_with("0..30 cut "), "{found:?}");
    assert_eq!(
        found[1..],
        ["0..30 pause broker1", "0..30 stop broker2 (SIGTERM, SIGKILL after 10s)", "30..30 kill broker1"]
    );
}

#[test]
fn loops_functions_and_traps_are_followed() {
    let text = r#"#!/bin/bash
set -e
DURATION=${1:-20}
cleanup() { for h in kafka1 kafka2; do ssh root@$h 'tc qdisc del dev eth0 root' || true; done; }
trap cleanup EXIT
if [ $EUID -ne 0 ]; then echo no; exit 1; fi
for h in kafka1 kafka2; do
  ssh root@$h "tc qdisc add dev eth0 root netem delay 50ms"
  sleep $((DURATION / 2))
done
for ((i = 0; i < 2; i++)); do systemctl restart kafka; sleep 5; done
"#;
    let found = schedule(text, &[("here", "broker3")]);
    let times: Vec<&str> = found.iter().map(|line| line.split_once(' ').unwrap().0).collect();
    assert_eq!(times, ["0..30", "10..30", "20..110", "25..115"], "{found:?}");
}

#[test]
fn only_named_peers_are_shaped_through_a_tree() {
    let text = "\
tc qdisc add dev eth0 root handle 1: prio
tc qdisc add dev eth0 parent 1:3 handle 30: netem delay 80ms
tc filter add dev eth0 protocol ip parent 1:0 prio 3 u32 match ip dst 10.0.0.3/32 flowid 1:3
";
    let found = schedule(text, &[("here", "broker1"), ("10.0.0.3", "broker3")]);
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].starts_with("0..300 delay +80ms on ") && !found[0].contains("all others"), "{found:?}");
}

#[test]
fn nft_files_and_commands_are_cuts_too() {
    let text = "\
nft -f - <<END
table inet lab {
  chain in { type filter hook input priority -300; ip saddr { 10.0.0.2, 10.0.0.3 } drop }
}
END
sleep 20
nft delete table inet lab
nft add table ip x
nft add chain ip x input '{ type filter hook input priority 0 ; }'
nft add rule ip x input tcp dport 9092 ct state new drop
";
    let found = schedule(text, &[("here", "broker1"), ("10.0.0.2", "broker2"), ("10.0.0.3", "broker3")]);
    assert!(found.len() == 2 && found[0].starts_with("0..20 cut "), "{found:?}");
    assert!(found[1].contains("to port 9092 (new connections only)"), "{found:?}");
}

#[test]
fn disk_clock_and_host_faults_are_imported() {
    let text = r#"fallocate -l 50G /data/fill.disk
echo "8:0 wbps=1048576" > /sys/fs/cgroup/io.max
date -s '+5 minutes'
sleep 10
rm /data/fill.disk
ip link set eth0 down
"#;
    let found = schedule(text, &[("here", "broker1")]);
    assert_eq!(found.len(), 4, "{found:?}");
    assert!(found[0].starts_with("0..10 full disk of ") && found[3].starts_with("10..300 link down at "), "{found:?}");
    let found = script(text);
    assert!(remarks_on(&found, 2).contains("error: this fails because the root cgroup has no io.max"), "{found:?}");
}

/// Each row holds a mistake and a fragment of the expected remark.
#[test]
fn common_mistakes_are_reported() {
    use Severity::{Error, Warning};
    for (text, severity, word) in [
        ("iptables -A OUTPUT -d a -j DELAY", Error, "netem delay"),
        ("iptables -A INPUT -j DROP", Warning, "your own ssh"),
        ("iptables -F", Warning, "the rules of Docker"),
        ("tc qdisc add dev eth0 root netem delay 100", Warning, "without a unit"),
        ("tc qdisc add dev eth0 netem delay 100ms", Error, "`root` is missing"),
        ("tc qdisc add dev eth0 root netem dealy 100ms", Error, "did you mean `delay`"),
        ("tc qdisc add dev eth0 root delay 100ms", Error, "`netem` is missing"),
        ("tc filter add dev v parent ffff: u32 match ip dst a action drop probability 0.05", Error, "netrand"),
        ("iptables -A INPUT -s a -j ACCEPT; iptables -A INPUT -s a -j DROP", Warning, "use `-I`"),
        ("iptables -D INPUT -s a -j DROP", Warning, "nothing to delete"),
        ("systemctl retsart kafka", Error, "did you mean `restart`"),
        ("docker pasue kafka1", Error, "did you mean `pause`"),
        ("kill -KLIL 12", Error, "did you mean `KILL`"),
        ("systemctl stop firewalld", Warning, "does not partition"),
    ] {
        let found = script(text);
        let remarks: Vec<_> = found.steps.iter().flat_map(|step| &step.remarks).collect();
        assert!(remarks.iter().any(|r| r.severity == severity && r.text.contains(word)), "{text}: {remarks:?}");
    }
}

#[test]
fn malformed_scripts_do_not_panic_or_hang() {
    let deep = format!("{}tc{}", "( ".repeat(5_000), " )".repeat(5_000));
    assert!(read(&deep, &Given::default()).unwrap_err().text.contains("deep"));
    assert!(read("echo 'a", &Given::default()).unwrap_err().text.contains("never closed"));
    script("while true; do :; done\nf() { f; }; f\nfor i in $(seq 1 100000000); do tc; done\n");
    script("\u{feff}tc\u{0} ;; ) } done fi esac && || | & ( { $ ${x} ");
}

#[test]
fn valid_commands_get_no_remarks() {
    for text in [
        "docker rm -f client > /dev/null",
        "pumba netem delay --help",
        "docker compose -f x.yml up -d",
        "docker build -t own/log .",
    ] {
        let found = script(text);
        assert!(found.steps.iter().all(|step| step.remarks.is_empty()), "{text}: {found:?}");
    }
}

/// Imports a script with arguments and neighbouring files, and returns one line per fault.
fn with_files(text: &str, files: &[(&str, &str)], arguments: &[&str]) -> Vec<String> {
    let own = |(name, text): &(&str, &str)| ((*name).to_owned(), (*text).to_owned());
    let values = (1..).zip(arguments).map(|(at, word)| (format!("{at}"), (*word).to_owned())).collect();
    let given = Given { scripts: files.iter().map(own).collect(), values, ..Given::default() };
    let experiment = read(text, &given).unwrap();
    assert!(
        experiment.steps.iter().all(|step| step.remarks.iter().all(|r| r.severity < Severity::Error)),
        "{experiment:?}"
    );
    faults(&experiment, &given)
}

#[test]
fn functions_run_wherever_a_shell_calls_them() {
    let text = r#"
inject() {
  local name=$1
  [[ -z "$name" ]] && return 1
  docker pause "$name"
  PAUSED+=("$name")
  return 0
  docker kill kafka4
}
check() { if ! curl -s localhost; then return 1; fi; }
if ! inject kafka1; then echo "failed"; exit 1; fi
RESULT=$(inject kafka2)
elapsed=0
while [[ $elapsed -lt 100 ]]; do
  if check; then break; fi
  sleep 10
  elapsed=$((elapsed + 10))
done
ready() {
  for i in {1..20}; do
    if [ "$(curl -s localhost/health)" = ok ]; then return 0; fi
    sleep 10
  done
  return 1
}
ready
sleep 20
for name in "${PAUSED[@]}"; do docker unpause "$name"; done
if declare -f undo > /dev/null; then docker kill kafka3; fi
"#;
    assert_eq!(with_files(text, &[], &[]), ["0..30 pause broker1", "0..30 pause broker2"]);
}

#[test]
fn a_script_finds_its_options_and_settings() {
    let text = r#"
HERE="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
source "${HERE}/lib.sh"
LENGTH=$(grep -E '^\s*length:' "${HERE}/drill.yaml" | sed 's/.*:\s*//' | tr -d '"' || echo "")
OTHER=$(grep -E '^other:' "${HERE}/missing.yaml" | sed 's/.*:\s*//' | tr -d '"' | tr -d "'")
main() {
  local node="" delay=10ms
  while [[ $# -gt 0 ]]; do
    case $1 in
      --node) node="$2"; shift 2 ;;
      --delay) delay="$2"; shift 2 ;;
      *) usage; exit 1 ;;
    esac
  done
  slow "$node" "$delay" "$OTHER"
}
main "$@"
"#;
    let library = r#"slow() {
  local command="tc qdisc add dev eth0 root netem delay $2"
  docker exec "$1" sh -c "$command"
  docker exec "$1" sh -c "echo ${3}"
  sleep "$LENGTH"
  docker exec "$1" tc qdisc del dev eth0 root
}"#;
    let files = [("lib.sh", library), ("drill.yaml", "length: 20\n")];
    let found = with_files(text, &files, &["--node", "kafka2", "--delay", "80ms"]);
    assert!(found.len() == 1 && found[0].starts_with("0..20 delay +80ms on kafka2.lon"), "{found:?}");
}

#[test]
fn a_random_target_stays_the_same_until_the_next_pick() {
    let twice = "POD=$(kubectl get pods -l app=kafka -o name | shuf -n 1)\n\
                 kubectl delete $POD --force\nsleep 60\nkubectl delete $POD --force\n";
    let experiment = script(twice);
    let placed = onto(&experiment, &cluster(), &Given::default()).unwrap();
    assert!(placed.scenario.faults.iter().all(|planned| planned.choice.is_none()), "{:?}", placed.scenario.faults);
    assert!(placed.lines[0].text.contains("always uses the first candidate"), "{:?}", placed.lines);
    assert_eq!(
        experiment.steps[1].words,
        "kubectl delete $(kubectl get pods -l app=kafka -o name | shuf -n 1) --force"
    );
    let looped = format!("for i in 1 2; do\n{}\ndone\n", twice.rsplit_once("sleep").unwrap().0);
    let placed = onto(&script(&looped), &cluster(), &Given::default()).unwrap();
    assert_eq!(placed.scenario.faults.iter().filter(|planned| planned.choice.is_some()).count(), 2);
    // Shuffling an echoed list picks among the pods of the command that produced it.
    let echoed = "ALL=$(kubectl get pods -l app=kafka -o name)\nfor pod in $(echo \"$ALL\" | tr ' ' '\\n' | shuf | head -n 1); do\n\
                  kubectl delete $pod --force\ndone\n";
    let placed = onto(&script(echoed), &cluster(), &Given::default()).unwrap();
    assert!(placed.scenario.faults.len() == 1 && placed.scenario.faults[0].choice.is_some());
}

#[test]
fn functions_may_look_up_the_target() {
    for text in [
        "victim() { kubectl get pods -l app=kafka -o name | head -n 1; }\nkubectl delete \"$(victim)\" --force",
        "container_of() { local id=$(docker ps -qf name=$1); if [ -z \"$id\" ]; then exit 1; fi; echo $id; }\n\
         name=$(container_of kafka1)\ndocker kill \"$name\"",
        "curl -X POST localhost:8474/proxies -d '{\"name\": \"p1\", \"upstream\": \"kafka1:9092\"}'\n\
         curl -X POST localhost:8474/proxies/p1 -d '{\"enabled\": false}'",
        "pumba netem --duration 1m delay --time 50 -j 0 kafka1",
    ] {
        let placed = onto(&script(text), &cluster(), &Given::default());
        assert_eq!(placed.map(|placed| placed.scenario.faults.len()), Ok(1), "{text}");
    }
    let open = script("PORT=${2:?a port}\niptables -A INPUT -p tcp --dport $PORT -j DROP");
    assert!(matches!(&open.steps[0].verdict, Verdict::Refused(why) if why.contains("`--set 2=VALUE`")), "{open:?}");
}

#[test]
fn objects_that_a_script_applies_are_read_and_end_as_it_deletes_them() {
    let policy = |name: &str| {
        format!(
            "kind: NetworkPolicy\nmetadata: {{name: {name}}}\nspec:\n  podSelector: {{matchLabels: {{statefulset.kubernetes.io/pod-name: kafka-1}}}}\n  \
             policyTypes: [Ingress, Egress]\n  ingress: []\n  egress: [{{to: [{{namespaceSelector: {{}}}}], ports: [{{port: 53, protocol: UDP}}]}}]\n"
        )
    };
    let text = format!(
        "cat <<END | kubectl apply -f -\n{}END\nsleep 20\nkubectl -n kafka delete netpol cut --ignore-not-found\nsleep 5\n",
        policy("cut")
    );
    let found = schedule(&text, &[]);
    assert_eq!(found, ["0..20 cut kafka2.lon <-> all others (new connections only)"]);
    // A policy that allows all traffic causes no partition.
    let open = "kubectl apply -f - <<END\nkind: NetworkPolicy\nspec: {podSelector: {}, ingress: [{}]}\nEND\n";
    assert_eq!(schedule(open, &[]), [""; 0]);
    let some = "kubectl apply -f - <<END\nkind: NetworkPolicy\nspec: {podSelector: {}, ingress: [{from: [{podSelector: {}}]}]}\nEND\n";
    assert!(matches!(&script(some).steps[0].verdict, Verdict::Refused(why) if why.contains("allows some traffic")));

    let chaos = |end: &str| {
        format!(
            "T=40s\nsleep 10\nkubectl apply -f - <<END\napiVersion: chaos-mesh.org/v1alpha1\nkind: NetworkChaos\nmetadata: {{name: slow}}\nspec:\n  \
             action: delay\n  mode: all\n  duration: \"$T\"\n  selector: {{labelSelectors: {{app: ${{APP:-zookeeper}}}}}}\n  delay: {{latency: 100ms}}\nEND\n{end}"
        )
    };
    let begins = |text: &str, how: &str| {
        let found = schedule(text, &[]);
        assert!(!found.is_empty() && found.iter().all(|hit| hit.starts_with(how)), "{text}: {found:?}");
    };
    begins(&chaos(""), "10..50 delay +100ms");
    begins(&chaos("sleep 60\nkubectl delete networkchaos slow\n"), "10..50 delay +100ms");
    begins(&chaos("sleep 5\nkubectl delete networkchaos --all\nsleep 60\n"), "10..15 delay +100ms");

    // The same policy in a neighbouring file.
    let scripts = [("cut.yaml".to_owned(), policy("x"))].into();
    let given = Given { scripts, ..Given::default() };
    let experiment = read("kubectl apply -f k8s/cut.yaml\nsleep 9\nkubectl delete -f k8s/cut.yaml\n", &given).unwrap();
    let spans: Vec<_> = experiment.hits.iter().map(|hit| (hit.at, hit.until)).collect();
    assert_eq!(spans, [(Span::ZERO, Some(Span::from_secs(9))); 2]);
}

#[test]
fn an_undecided_test_takes_the_branch_that_injects_a_fault() {
    let text = |otherwise: &str| {
        format!(
            "log() {{ echo \"$(date) $*\"; }}\nPOD=$(kubectl get pods -l app=kafka -o name | head -n 1)\n\
             if [[ -z \"$POD\" ]]; then\n  log nobody\nelse\n  {otherwise}\nfi\nkill -9 $(pgrep -f zookeeper)\n"
        )
    };
    let here = [("here", "zk1")];
    assert_eq!(schedule(&text("kubectl delete \"$POD\" --force"), &here).len(), 2);
    // A branch that exits or only cleans up is an error path.
    assert_eq!(schedule(&text("kubectl delete \"$POD\" --force; exit 1"), &here).len(), 1);
    assert_eq!(schedule(&text("tc qdisc del dev eth0 root"), &here).len(), 1);
}

#[test]
fn loops_by_the_clock_take_their_time() {
    let drill = |wait: &str| {
        format!("D=90s\ntc qdisc add dev eth0 root netem delay 50ms\n{wait}\ntc qdisc del dev eth0 root\n")
    };
    let here = [("here", "broker1")];
    for (wait, seconds) in [
        ("end=$(($(date +%s) + ${D%s}))\nwhile [ $(date +%s) -lt $end ]; do\n  kubectl get pods\n  sleep 10\ndone", 90),
        ("end=$((SECONDS + 40))\nwhile [[ $SECONDS -lt $end ]]; do\n  kubectl get pods\ndone", 40),
        ("sleep $(echo $D | sed 's/s//')", 90),
    ] {
        let found = schedule(&drill(wait), &here);
        assert!(found.len() == 1 && found[0].starts_with(&format!("0..{seconds} ")), "{wait}: {found:?}");
    }
}

#[test]
fn objects_may_be_in_a_file_that_the_script_writes() {
    let text = "FILE=$(mktemp)\ncat > \"$FILE\" <<END\napiVersion: chaos-mesh.org/v1alpha1\nkind: PodChaos\nmetadata: {name: x}\nspec: \
                {action: pod-kill, mode: all, selector: {labelSelectors: {app: zookeeper}}}\nEND\nkubectl apply -f \"$FILE\"\n";
    let found = schedule(text, &[]);
    assert!(!found.is_empty() && found.iter().all(|hit| hit.starts_with("0..0 kill zk")), "{found:?}");
    let deny = "kubectl apply -f - <<END\nkind: NetworkPolicy\nspec: {podSelector: {}, ingress: [{from: [{podSelector: {}}], action: Deny}]}\nEND\n";
    assert!(
        remarks_on(&script(deny), 1).contains("error: a NetworkPolicy has no field `action`"),
        "{:?}",
        script(deny)
    );
}

#[test]
fn a_line_that_is_reached_once_is_reported_as_imported() {
    let text = "cut() { docker pause kafka1; sleep 9; docker unpause kafka1; }\n\
                case both in\n  one) cut ;;\n  both) cut ;;\nesac\n";
    let verdicts: Vec<_> = script(text).steps.into_iter().map(|step| step.verdict).collect();
    assert!(verdicts.len() == 3 && verdicts.iter().all(|verdict| *verdict == Verdict::Taken), "{verdicts:?}");
}

#[test]
fn defaults_apply_without_arguments() {
    for test in [
        "if [[ $# -gt 0 ]]; then WHO=\"$1\"; fi",
        "[ -n \"$1\" ] && WHO=$1",
        "[ $# -ge 1 ] || usage",
        "[ -z \"$2\" ] || WHO=$2",
    ] {
        let text = format!("usage() {{ echo 'break.sh WHO'; exit 1; }}\nWHO=kafka2\n{test}\ndocker kill $WHO\n");
        assert_eq!(schedule(&text, &[]), ["0..300 kill broker2"], "{test}");
    }
    let found = script(
        "MINUTES=\"$2\"\ntc qdisc add dev eth0 root netem delay 9ms\nsleep \"$(($MINUTES * 60))\"\ntc qdisc del dev eth0 root\n",
    );
    assert!(
        matches!(&found.steps[1].verdict, Verdict::Differs(how) if how.contains("--set 2=")),
        "{:?}",
        found.steps[1]
    );
}

#[test]
fn a_leader_lookup_targets_the_leader_at_that_time() {
    let ask = "docker exec kafka1 kafka-topics --describe --topic a --bootstrap-server kafka1:9092";
    let text = format!(
        "for i in 1 2; do\n  L=$({ask} | grep 'Partition: 0' | awk '{{print $6}}')\n  docker stop kafka$L\n  sleep 30\n  docker start kafka$L\n  sleep 60\ndone"
    );
    let found = schedule(&text, &[]);
    assert_eq!(found.len(), 2, "{found:?}");
    assert!(found[0].starts_with("0..30 stop leader-of topic-0-0"), "{found:?}");
    assert!(found[1].starts_with("90..120 stop leader-of topic-0-0"), "{found:?}");
    let by_arms = format!(
        "L=$({ask} | sed 's/.*Leader: //')\ncase $L in\n  1) C=kafka1 ;;\n  2) C=kafka2 ;;\nesac\ndocker pause $C\nsleep 9\ndocker unpause $C"
    );
    let found = schedule(&by_arms, &[]);
    assert!(found.len() == 1 && found[0].starts_with("0..9 pause leader-of topic-0-0"), "{found:?}");
    let controller = "C=$(zookeeper-shell zk:2181 get /controller | grep -o 'brokerid.*')\nkubectl delete pod kafka-$C";
    assert!(schedule(controller, &[])[0].contains("controller"));
}

#[test]
fn a_functions_own_variables_end_with_it() {
    let text = "
check() { local failures=0; failures=$((failures + 1)); }
recover() {
  local waited=0 failures
  while [ $waited -lt 100 ]; do
    failures=0
    check
    [ $failures -eq 0 ] && break
    sleep 5
    waited=$((waited + 5))
  done
}
docker pause kafka1
sleep 20
recover
docker unpause kafka1
";
    assert_eq!(schedule(text, &[]), ["0..20 pause broker1"]);
}

#[test]
fn a_guard_that_may_pass_does_not_end_the_script() {
    let text = "
fail() { echo \"$*\" >&2; exit 1; }
guard() {
  case \"$(kubectl config current-context)\" in
    kind-*|minikube) return 0 ;;
  esac
  fail 'not a test cluster'
}
ready() {
  for i in $(seq 1 90); do
    [[ -n \"$(docker ps -q -f name=kafka1)\" ]] && return 0
    sleep 2
  done
  fail 'not ready'
}
alive() {
  local waited=0
  while (( waited < 30 )); do
    sleep 3; (( waited += 3 ))
    if [[ -n \"$(docker ps -q)\" ]] && (( $(docker ps -q | wc -l) > 2 )); then return 0; fi
  done
  fail 'not alive'
}
guard
docker pause kafka1
sleep 14
alive
docker unpause kafka1
ready
docker pause kafka2
sleep 5
docker unpause kafka2
";
    assert_eq!(schedule(text, &[]), ["0..20 pause broker1", "22..27 pause broker2"]);
}

#[test]
fn pods_that_a_script_creates_are_not_targets() {
    let text = "
kubectl run probe --image=curlimages/curl -- sleep 60
cat <<EOF | kubectl apply -f -
apiVersion: v1
kind: Pod
metadata: {name: load}
EOF
sleep 10
kubectl delete pod probe load
kubectl delete pod left-over --ignore-not-found
kubectl delete pod kafka-0 --force --grace-period=0
";
    let found = schedule(text, &[]);
    assert!(found.len() == 1 && found[0].starts_with("10..10 kill broker1"), "{found:?}");
}

#[test]
fn changed_containers_are_reported_as_skipped() {
    let found = script("kubectl patch deployment kafka -p '{\"spec\": {\"containers\": [{\"command\": [\"exit\"]}]}}'");
    assert!(matches!(&found.steps[0].verdict, Verdict::Refused(why) if why.contains("other containers")), "{found:?}");
}

#[test]
fn a_container_may_call_toxiproxy() {
    let text = "docker-compose run tools curl -s -XPOST -d '{\"type\": \"latency\", \"attributes\": {\"latency\": 2000}}' http://toxi:8474/proxies/kafka1/toxics";
    let found = schedule(text, &[]);
    assert!(found.len() == 1 && found[0].contains("delay +2s"), "{found:?}");
}

#[test]
fn killing_a_background_helper_is_not_a_fault() {
    let text = "
FIRST=$1
PERIOD=${FIRST:-20}
python3 load.py &
LOAD=$!
sleep $PERIOD
POD=$(kubectl get pods --no-headers | grep Running | shuf -n 1 | awk '{print $1}')
kubectl delete pod $POD --force --grace-period=0
kill -9 $LOAD
";
    let found = schedule(text, &[]);
    assert_eq!(found.len(), 1, "{found:?}");
    assert!(found[0].starts_with("20..20 kill "), "{found:?}");
}

#[test]
fn uncalled_functions_are_reported_if_arguments_are_missing() {
    let text = "
slow() { tc qdisc add dev eth0 root netem delay 9ms; }
usage() { echo 'usage: ...'; exit 0; }
main() {
  local what=''
  if [[ -z \"$what\" ]] || [[ -z \"$2\" ]]; then usage; fi
  slow
}
main \"$@\"
";
    let found = script(text);
    let why = found.steps.iter().find(|step| step.line == 2).map(|step| &step.verdict);
    assert!(matches!(why, Some(Verdict::Refused(why)) if why.contains("`--set")), "{found:?}");
}

#[test]
fn pumba_is_read_from_its_container_too() {
    let text = "
A=$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' kafka-2)
NET=$(docker network inspect lab -f '{{(index .IPAM.Config 0).Subnet}}')
docker run -d --rm --network=lab -e A=$A -v /var/run/docker.sock:/s gaiaadm/pumba:0.6.4 netem --duration 9999h \\
  --target $A delay --time 50 -j 0 kafka-1 &
docker run --rm -it gaiaadm/pumba netem --duration 20s --target $NET loss -p 5 kafka-3
pumba --interval 10s kill kafka-4
";
    let found = schedule(text, &[]);
    let times: Vec<&str> = found.iter().map(|line| line.split(" on ").next().unwrap_or_default()).collect();
    assert_eq!(times[..2], ["0..300 delay +50ms", "0..20 loss 5%"], "{found:?}");
    assert_eq!(times[2..], ["20..20 kill broker4", "30..30 kill broker4", "40..40 kill broker4"], "{found:?}");
    assert!(
        found[0].contains("->") && !found[0].contains("all others") && found[1].contains("all others"),
        "{found:?}"
    );
}

#[test]
fn commands_that_are_not_cluster_faults_are_reported() {
    let text = "
docker build -t generator .
while true; do
  fallocate -l 50M /tmp/x
  docker restart kafka-1
  sleep 60
done
docker stop kafka-ui
";
    let given = Given::default();
    let placed = onto(&read(text, &given).unwrap(), &cluster(), &given).unwrap();
    let printed: Vec<String> = placed.lines.iter().map(|line| format!("{}: {}", line.line, line.text)).collect();
    assert_eq!(placed.scenario.faults.len(), 10, "{printed:?}");
    assert!(printed[0].contains("50MiB is too small"), "{printed:?}");
    assert!(
        printed[1].starts_with("5: approximated") && printed[1].contains("simulating 10 iterations"),
        "{printed:?}"
    );
    assert!(printed[3].starts_with("8: skipped: docker stop kafka-ui"), "{printed:?}");
    assert!(placed.assumed.iter().any(|text| text.contains("`kafka-ui` is not a server")), "{:?}", placed.assumed);
}

#[test]
fn division_truncates_toward_zero() {
    let text = "docker pause kafka1\nsleep $(( 10 + (0-7)/2 ))\ndocker unpause kafka1\n";
    assert_eq!(schedule(text, &[]), ["0..7 pause broker1"]);
}

#[test]
fn a_brace_range_may_descend() {
    let text = "for i in {3..1}; do docker pause kafka$i; sleep 5; docker unpause kafka$i; done\n";
    assert_eq!(schedule(text, &[]), ["0..5 pause broker3", "5..10 pause broker2", "10..15 pause broker1"]);
}

#[test]
fn remarks_on_existing_rules_are_dropped_on_a_branch_that_is_not_taken() {
    let text = |condition: &str| format!("if {condition}; then\niptables -D INPUT -s a -j DROP\nfi\n");
    assert_ne!(remarks_on(&script(&text("true")), 2), "");
    assert_eq!(remarks_on(&script(&text("false")), 2), "");
}

#[test]
fn a_malformed_port_is_an_error_and_an_unused_one_is_not() {
    let remarks = |port: &str| remarks_on(&script(&format!("iptables -A INPUT -p tcp --dport {port} -j DROP")), 1);
    assert!(remarks("70000").starts_with("error: "));
    assert_eq!(remarks("25"), "");
}

#[test]
fn copying_the_output_of_a_command_does_not_run_it_again() {
    let found = script("ID=$(docker restart kafka1)\nsleep 60\nCOPY=$ID\nALL+=(\"$ID\")\n");
    assert_eq!(found.hits.len(), 1, "{found:?}");
}

#[test]
fn an_applied_object_needs_no_duration() {
    let text = "kubectl apply -f - <<END\napiVersion: chaos-mesh.org/v1alpha1\nkind: NetworkChaos\n\
                metadata: {name: slow}\nspec: {action: delay, mode: all, selector: {labelSelectors: {app: kafka}}, \
                delay: {latency: 100ms}}\nEND\nsleep 5\nkubectl delete networkchaos slow\n";
    let found = script(text);
    assert_eq!((found.hits.len(), remarks_on(&found, 1)), (1, String::new()), "{found:?}");
}
