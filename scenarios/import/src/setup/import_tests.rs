//! Tests for scripts and Ansible tasks that generate configuration files.

use crate::tests::detected;
use crate::{Answers, Files, ImportedCluster, clusters, is_setup};

/// Imports `files`. `others` are neighbouring files that the importer may look up.
fn read(files: &[(&str, &str)], others: &[(&str, &str)]) -> ImportedCluster {
    let read_file =
        |path: &str| files.iter().chain(others).find(|(name, _)| *name == path).map(|(_, text)| (*text).to_owned());
    detected(files, &read_file).unwrap()
}

/// Summarises each broker with its host and the value of `option`, the ZooKeeper servers or controllers, and the
/// version.
fn shape(imported: &ImportedCluster, option: &str) -> String {
    let cluster = &imported.cluster;
    let host = |id| imported.topology.host_name(id);
    let broker = |it: &faultline_scenario::cluster::Broker| {
        let value = it.config.values().into_iter().find(|(name, _)| *name == option).unwrap().1;
        format!("{}@{} {value}", it.id, host(it.host))
    };
    let controllers = cluster.kafka.quorum.iter().flat_map(|quorum| &quorum.controllers).map(|it| host(it.host));
    let servers: Vec<&str> = cluster.zookeeper.servers.iter().map(|it| host(it.host)).chain(controllers).collect();
    let brokers: Vec<String> = cluster.kafka.brokers.iter().map(broker).collect();
    format!("{} | {} | {}", brokers.join(", "), servers.join(" "), cluster.kafka.version)
}

#[track_caller]
fn assert_has_remark(imported: &ImportedCluster, part: &str) {
    let remarks = imported.remarks();
    assert!(remarks.iter().any(|remark| remark.contains(part)), "{part}: {remarks:#?}");
}

#[test]
fn copies_of_the_shipped_file_are_brokers() {
    let script = r#"#!/bin/bash
VERSION=2.8.1
tar xf kafka_2.13-$VERSION.tgz && cd kafka_2.13-$VERSION
echo "min.insync.replicas=2" >> config/server.properties
for n in {1..3}; do
  own=config/server-$n.properties
  cp config/server.properties "$own"
  sed -i -e "s/^broker.id=0/broker.id=$((n * 10))/" -e "s|#listeners=.*|listeners=PLAINTEXT://localhost:$(expr 9091 + $n)|" $own
  bin/kafka-server-start.sh -daemon $own > /dev/null 2>&1
done
bin/zookeeper-server-start.sh config/zookeeper.properties &
"#;
    assert!(is_setup("up.sh", script));
    let found = read(&[("up.sh", script)], &[]);
    let expected = "10@localhost 2, 20@localhost 2, 30@localhost 2 | localhost | 2.8.1";
    assert_eq!(shape(&found, "min.insync.replicas"), expected);
    // The file that Kafka ships for ZooKeeper has no `tickTime`.
    assert_eq!(found.cluster.zookeeper.config.tick_time, 3000);
}

#[test]
fn scripts_are_followed_to_other_machines_and_into_other_scripts() {
    let script = r#"
. "$(dirname "$0")/settings.sh"
put() { grep -q "^$2=" "$1" && sed -i "s|^$2=.*|$2=$3|" "$1" || echo "$2=$3" | sudo tee -a "$1"; }
LIST=""
for i in "${!NODES[@]}"; do LIST="$LIST${NODES[$i]}:2181,"; done
cp /opt/zk/conf/zoo_sample.cfg /opt/zk/conf/zoo.cfg
put /opt/zk/conf/zoo.cfg syncLimit 7
for ((i = 0; i < ${#NODES[@]}; i++)); do echo "server.$((i + 1))=${NODES[i]}:2888:3888"; done >> /opt/zk/conf/zoo.cfg
id=0
for node in ${NODES[@]}; do
  ((id++))
  ssh -i key root@$node "sed -i 's/broker.id=.*/broker.id=$id/; s/localhost:2181/${LIST%,}/' /opt/kafka/config/server.properties"
  ssh $node bash <<END
cd /opt/kafka
printf 'broker.rack=%s\n' ${node#*-} >> config/server.properties
END
done
"#;
    let found = read(&[("ops/all.sh", script)], &[("ops/settings.sh", "NODES=(k-a k-b k-c)\n")]);
    assert_eq!(shape(&found, "broker.rack"), "1@k-a a, 2@k-b b, 3@k-c c | k-a k-b k-c | fixed");
    assert_eq!(found.cluster.zookeeper.config.sync_limit, 7);
}

#[test]
fn a_script_for_one_node_applies_to_all() {
    let script = "#!/bin/sh\n[ -z \"$1\" ] && exit 1\nFILE=$KAFKA_HOME/config/kraft/server.properties\n\
                  sed -i \"s/^node.id=.*/node.id=$1/\" $FILE\n\
                  sed -i '/^controller.quorum.voters/c controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093' $FILE\n\
                  sed -i \"s/localhost/$(hostname -f)/\" $FILE\ncat >> $FILE <<END\nnum.partitions=${PARTS:-4}\nEND\n";
    assert_eq!(shape(&read(&[("node.sh", script)], &[]), "num.partitions"), "1@a 4, 2@b 4, 3@c 4 | a b c | fixed");
}

#[test]
fn unsupported_script_commands_are_reported() {
    let script = "#!/bin/sh\ncd /opt/kafka/config\nsed -i 's/^broker.id=0/broker.id=5/' server.properties\n\
                  perl -pi -e 's/1/2/' server.properties\nsed -i 's/^min.insync.replicas=.*/min.insync.replicas=2/' server.properties\n\
                  fetch-settings >> server.properties\nif [ -d /big ]; then echo num.partitions=8 >> server.properties; fi\n";
    let found = read(&[("a.sh", script)], &[]);
    assert_eq!(shape(&found, "min.insync.replicas"), "5@localhost 1 | localhost | fixed");
    for part in [
        "a.sh:4: `perl` is not followed",
        "a.sh:5: this changes nothing",
        "a.sh:6: the output that is written here",
        "a.sh:7: this condition",
    ] {
        assert_has_remark(&found, part);
    }
}

#[test]
fn a_file_that_is_named_next_to_a_script_is_what_it_changes() {
    let template = "broker.id=@ID@\nlisteners=PLAINTEXT://k@ID@:9092\nzookeeper.connect=zk:2181\nnum.partitions=9\n";
    let script =
        "#!/bin/sh\nfor i in 1 2; do sed \"s/@ID@/$i/g\" < server.properties > /tmp/b$i/server.properties; done\n";
    let found = read(&[("make.sh", script), ("server.properties", template)], &[]);
    assert_eq!(shape(&found, "num.partitions"), "1@k1 9, 2@k2 9 | zk | fixed");
}

#[test]
fn a_drill_that_changes_an_option_stays_an_experiment() {
    let drill =
        "#!/bin/sh\necho replica.lag.time.max.ms=5000 >> /etc/kafka/server.properties\nsystemctl restart kafka\n";
    assert!(!is_setup("drill.sh", drill));
}

#[test]
fn scripts_without_an_end_are_left() {
    let head = "#!/bin/sh\necho broker.id=4 >> config/server.properties\n";
    for rest in [
        "f() { f; f; f; }; f",
        "x='${x[$x]}'; echo ${y[$x]}",
        "i=0; while [ $i -ge 0 ]; do x=$x$x-; cat a a >> a; echo $x >> a; done",
        "for a in {1..999}; do for b in {1..999}; do for c in {1..999}; do :; done; done; done",
        "echo ${a:-${a:-${a[${a[é]}]}}} ${#} ${!} ${a:9999999999999999999} $((1/0)) $((9**9**9)); printf; cp; sed -i; ssh; read -a",
    ] {
        let found = read(&[("a.sh", &format!("{head}{rest}"))], &[]);
        assert_eq!(shape(&found, "num.partitions"), "4@localhost 1 | localhost | fixed", "{rest}");
    }
}

const INVENTORY: (&str, &str) = ("hosts", "[zoo]\nz1\nz2\nz3\n[kafka]\nk1 zone=a\nk2 zone=b\n[monitor]\nm1\n");

#[test]
fn tasks_change_the_files_that_are_shipped() {
    let playbook = r#"
- hosts: zoo
  tasks:
    - copy: {src: /opt/zk/conf/zoo_sample.cfg, dest: /opt/zk/conf/zoo.cfg, remote_src: yes}
    - ini_file: path=/opt/zk/conf/zoo.cfg option=syncLimit value=9
    - blockinfile:
        path: /opt/zk/conf/zoo.cfg
        block: |
          {% for host in groups.zoo %}
          server.{{ loop.index }}={{ host }}:2888:3888
          {% endfor %}
- hosts: all:!zoo:!m1
  vars: {home: /opt/kafka}
  tasks:
    - unarchive: {src: kafka_2.12-2.4.1.tgz, dest: /opt}
    - set_fact:
        servers: "{{ servers | default([]) + [item + ':2181'] }}"
      loop: "{{ groups.zoo }}"
    - ansible.builtin.lineinfile:
        path: "{{ home }}/config/server.properties"
        regexp: "^#?{{ item.key }}="
        line: "{{ item.key }}={{ item.value }}"
      with_dict:
        broker.id: "{{ play_hosts.index(inventory_hostname) + 7 }}"
        zookeeper.connect: "{{ servers | join(',') }}"
    - replace: path={{ home }}/config/server.properties regexp='^(num\.partitions)=.*' replace='\g<1>=6'
      when: zone == 'b'
    - shell: echo broker.rack={{ zone }} >> config/server.properties chdir={{ home }}
"#;
    let found = read(&[INVENTORY, ("site.yml", playbook)], &[]);
    assert_eq!(shape(&found, "num.partitions"), "7@k1 1, 8@k2 6 | z1 z2 z3 | 2.4.1");
    assert_eq!((found.topology.sites.len(), found.cluster.zookeeper.config.sync_limit), (2, 9));
}

const TEMPLATE: (&str, &str) = (
    "roles/kafka/templates/server.properties.j2",
    "broker.id={{ id }}\nzookeeper.connect=z1,z2,z3\nnum.partitions={{ parts }}\n",
);
const ROLE: [(&str, &str); 3] = [
    (
        "roles/kafka/tasks/main.yml",
        "- set_fact: id={{ inventory_hostname | regex_replace('\\D', '') | int + 20 }}\n\
         - template: {src: server.properties.j2, dest: /etc/kafka/server.properties}\n- include_tasks: more.yml\n  when: tuned\n",
    ),
    (
        "roles/kafka/tasks/more.yml",
        "- lineinfile: {path: /etc/kafka/server.properties, line: min.insync.replicas=2}\n\
         - lineinfile: {path: /etc/kafka/server.properties, line: '{{ item }}'}\n  loop: '{{ answer.stdout_lines }}'\n\
         - lineinfile: {path: /etc/kafka/server.properties, line: num.partition=2}\n",
    ),
    ("roles/kafka/defaults/main.yml", "parts: 3\ntuned: true\n"),
];

#[test]
fn the_tasks_of_a_template_s_role_count() {
    let found = read(&[INVENTORY, TEMPLATE], &ROLE);
    assert_eq!(shape(&found, "min.insync.replicas"), "21@k1 2, 22@k2 2 | z1 z2 z3 | fixed");
    assert_has_remark(
        &found,
        "roles/kafka/tasks/more.yml:2: a loop over values that are only known at run time is not followed",
    );
    assert_has_remark(&found, "roles/kafka/tasks/more.yml:4: `num.partition` is not modelled");
}

#[test]
fn a_playbook_finds_its_roles_and_their_templates() {
    let plays = ("brokers.yml", "- hosts: kafka\n  roles:\n    - {role: kafka, parts: 5, tuned: false}\n");
    let found =
        read(&[INVENTORY, ("site.yml", "- import_playbook: brokers.yml\n")], &[&ROLE[..], &[TEMPLATE, plays]].concat());
    assert_eq!(shape(&found, "num.partitions"), "21@k1 5, 22@k2 5 | z1 z2 z3 | fixed");
    assert_eq!(found.cluster.kafka.brokers[0].config.min_insync_replicas, 1);
}

#[test]
fn tasks_that_make_no_cluster_are_skipped_and_reported() {
    let tasks = (ROLE[0].0, "- lineinfile: {path: /etc/kafka/server.properties, line: num.partitions=many}\n");
    let found = read(&[INVENTORY, TEMPLATE], &[tasks, ROLE[2]]);
    assert_eq!(shape(&found, "num.partitions"), "1@k1 3, 2@k2 3 | z1 z2 z3 | fixed");
    assert_has_remark(&found, "roles/kafka/tasks/main.yml:1: skipping the changes of scripts and tasks");
}

#[test]
fn kafka_that_is_fetched_and_started_runs_as_it_is_shipped() {
    let script =
        "tar xf kafka_2.13-3.4.1.tgz\ncd kafka_2.13-3.4.1\nbin/kafka-server-start.sh config/server.properties &\n";
    assert!(is_setup("a.sh", script) && !is_setup("a.sh", &format!("pkill -9 -f kafka.Kafka\nsleep 9\n{script}")));
    assert_eq!(shape(&read(&[("a.sh", script)], &[]), "num.partitions"), "0@localhost 1 | localhost | 3.4.1");
}

#[test]
fn a_loop_reads_servers_from_a_file_or_assumes_them() {
    let script = "#!/bin/sh\nif [ -d /opt/zk ]; then systemctl start zk; else cp conf/zoo_sample.cfg conf/zoo.cfg; echo syncLimit=8 >> conf/zoo.cfg; fi\n\
                  n=0\nALL=''\nwhile read host; do\n n=$((n+1))\n echo server.$n=$host:2888:3888 >> conf/zoo.cfg\n ALL+=$host,\ndone < servers\n\
                  sed -i \"s/broker.id=0/broker.id=$1/; s/localhost:2181/$ALL/\" config/server.properties\n";
    let found = read(&[("a.sh", script)], &[("servers", "p\nq\n")]);
    assert_eq!(shape(&found, "num.partitions"), "1@p 1, 2@q 1 | p q | fixed");
    assert_eq!(found.cluster.zookeeper.config.sync_limit, 8);
    assert_eq!(
        shape(&read(&[("a.sh", script)], &[]), "num.partitions"),
        "1@zk1 1, 2@zk2 1, 3@zk3 1 | zk1 zk2 zk3 | fixed"
    );
}

#[test]
fn an_ini_inventory_may_have_a_yaml_name_and_invalid_variables_are_reported() {
    let found = read(&[("hosts.yml", INVENTORY.1), TEMPLATE], &[("group_vars/all.yml", "parts: [\n")]);
    assert_eq!(shape(&found, "num.partitions"), "1@k1 1, 2@k2 1 | z1 z2 z3 | fixed");
    assert_has_remark(&found, "skipping the variables in this file");
}

#[test]
fn an_id_that_depends_on_the_machine_is_another_one_on_each() {
    let script = "#!/bin/bash\nmain() {\n while [[ $# > 0 ]]; do case $1 in -p) PARTS=$2;; esac; shift; done\n\
                  case $(hostname) in a) MY_ID=1;; b) MY_ID=2;; esac\n\
                  printf '%s\\n' broker.id=$MY_ID zookeeper.connect=a,b num.partitions=${PARTS:-6} > server.properties\n}\nmain \"$@\"\n";
    assert_eq!(shape(&read(&[("a.sh", script)], &[]), "num.partitions"), "1@kafka1 6, 2@kafka2 6 | a b | fixed");
}

#[test]
fn a_playbook_without_effect_is_reported() {
    let found = read(&[INVENTORY, ("site.yml", "- hosts: kafka\n  roles: [acme.kafka]\n")], &[]);
    assert_has_remark(&found, "site.yml:2: `acme.kafka` was not found");
    assert_has_remark(&found, "site.yml:1: none of the evaluated tasks writes");
    let files = Files {
        deployments: &[INVENTORY],
        descriptions: &[("site.yml", "- hosts: kafka\n\ttasks: []\n")],
        ..Files::default()
    };
    let found = clusters(&files, &|_| None, &Answers::default()).unwrap().clusters.remove(0).1;
    assert_has_remark(&found, "site.yml:1: skipping this file: not valid YAML");
}

#[test]
fn a_task_that_may_change_a_setting_indirectly_leaves_it_unread() {
    let write =
        "- copy: {dest: /etc/kafka/server.properties, content: \"zookeeper.connect=z1\\nmin.insync.replicas={{ n }}\"}";
    for (before, after, is_unread) in [
        ("- {set_fact: {isr: 2}, when: probe.rc == 0}", "", true),
        ("- {set_fact: {isr: 1}, when: probe.rc == 0}", "", false),
        ("- {set_fact: {other: 2}, when: probe.rc == 0}", "", false),
        ("- {set_fact: {isr: 2}}", "", false),
        ("", "- command: /opt/bin/render", true),
        ("", "- command: /usr/bin/systemctl daemon-reload", false),
    ] {
        let tasks = [before, "- set_fact: {n: '{{ isr }}'}", write, after].join("\n  ");
        let playbook = format!("- hosts: all:!zoo:!m1\n  vars: {{isr: 1}}\n  tasks:\n  {tasks}\n");
        let remarks = read(&[INVENTORY, ("site.yml", &playbook)], &[]).remarks();
        assert_eq!(remarks.iter().any(|it| it.contains("unread: ")), is_unread, "{before}{after}: {remarks:#?}");
    }
}
