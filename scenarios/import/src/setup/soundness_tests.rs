//! Each deciding setting that a script leaves is either what bash would leave, or unread.

use super::{Kind, Machines, Origin, shell, source};
use crate::census::statements::Setting;
use crate::properties::source::has_placeholder;
use crate::remarks::findings::Hidden;
use crate::{Findings, NoteKind};

const HEAD: &str = "N=3; F=/etc/kafka/server.properties; K=min.insync.replicas
printf '%s\\n' zookeeper.connect=zk listeners=PLAINTEXT://:9092 default.replication.factor=3 $K=2 > $F\n";

/// Returns what is unread about the server of a script, and its `min.insync.replicas`.
fn outcome(script: &str, kind: Kind) -> (Vec<(usize, Hidden)>, Option<String>) {
    let mut machines = Machines::new(&[], &|_| None);
    shell::set_up(&mut machines, script, &Origin::new("setup.sh", 1));
    let mut findings = Findings::default();
    let source = source(&machines.running(kind).pop().expect(script).text, &mut findings);
    let unread = findings.assumptions.iter().filter_map(|note| match note.kind {
        NoteKind::Unread(hidden) => Some((note.line, hidden)),
        _ => None,
    });
    (unread.collect(), source.option("min.insync.replicas").map(|property| property.value.clone()))
}

/// Checks the minimum ISR after each line of `edits`: its value, `unread` if only it is unread, or `all`.
#[track_caller]
fn check(expected: &str, edits: &str) {
    let mut wrong = Vec::new();
    for edit in edits.lines().map(|edit| edit.trim().replace('⏎', "\n")).filter(|edit| !edit.is_empty()) {
        let (unread, value) = outcome(&format!("{HEAD}{edit}\nkafka-server-start.sh $F"), Kind::Broker);
        let has = |hidden| unread.iter().any(|(_, own)| *own == hidden);
        let found = match value {
            _ if has(Hidden::Edited(None)) => "all".to_owned(),
            _ if has(Hidden::Edited(Some(Setting::MinIsr))) => "unread".to_owned(),
            Some(value) if has_placeholder(&value) => "unread".to_owned(),
            Some(value) if unread.is_empty() => value,
            Some(value) => format!("{value}, others unread"),
            None => "unset".to_owned(),
        };
        if found != expected {
            wrong.push(format!("{found}: {edit}"));
        }
    }
    assert!(wrong.is_empty(), "expected {expected}:\n{}", wrong.join("\n"));
}

#[test]
fn understood_edits_give_the_value_of_bash() {
    check(
        "3",
        r#"
        sed "s/replicas=2/replicas=$N/" $F > $F.new && mv $F.new $F
        T=$(mktemp); U=$(mktemp); sed s/=2/=3/ $F > $T; echo x > $U; mv $T $F
        cp $F /tmp/work; sed -i s/=2/=3/ /tmp/work; mv /tmp/work $F
        echo -n $K= >> $F; printf '%d\n' 3 >> $F
        printf -v LINE '%s=%s' $K 3; echo $LINE 2>/tmp/errors >> $F
        { echo $K=3; echo $K=4 >&2; echo $K=5 > /dev/null; } >> $F
        true && { echo $K=3; } >> $F
        f() { echo $K=$1; } >> $F; f 3
        f() ( echo $K=$1 >> $F ); f 3
        f() { cat >> $F; }; echo $K=3 | f
        for v in 4 3; do echo $K=$v; done | tee -a $F
        echo 3 | while read v; do echo $K=$v >> $F; done
        while read v; do echo $K=$v; done < <(echo 3) >> $F
        cat <<< $K=3 >> $F
        cat >> $F <<-E⏎	$K=$N⏎	E
        echo 4 | read N; (N=5); bash -c N=6; echo $K=$N >> $F
        M=4; export F K; sh -c 'echo $K=${M:-3} >> $F'
        bash -c 'echo $1=$2 >> $3' - $K 3 $F
        i=0; while true; do i=$((i+1)); [ $i -ge 3 ] && break; done; echo $K=$i >> $F
        if ! cat $F | grep -q nothing; then echo $K=3 >> $F; fi
        export N; echo 'min.insync.replicas=${N}' | envsubst >> $F
        perl -pi -e 's/replicas=2/replicas=4/' $F; echo $K=3 >> $F
        if [ -d /big ]; then echo $K=3 >> $F; else sed -i s/=2/=3/ $F; fi
        if [ -d /etc/ssl ]; then echo $K=3 >> $F; else exit 1; fi
        "#,
    );
}

#[test]
fn harmless_commands_leave_the_settings_read() {
    check(
        "2",
        r#"
        perl -pi -e "s/^listeners=.*/listeners=$ADDRESS/" $F
        sed -i "/^listeners/{s/9092/$PORT/}" $F
        sed "0,/listeners=.*/s//listeners=$(hostname)/" $F > $F.new; mv $F.new $F
        perl -pi -e s/INFO/WARN/ /etc/kafka/log4j.properties
        echo "advertised.listeners=$(curl -s metadata)" >> $F
        echo "listener.name.$NAME.ssl.client.auth=none" >> $F
        crudini --set $F '' log.dirs /data
        awk -F= '$1=="listeners"{$0="listeners=PLAINTEXT://:9094"}1' $F > $F.new && mv $F.new $F
        if [ -n "$TLS" ]; then echo ssl.client.auth=required >> $F; fi
        chown -R kafka /etc/kafka && head $F; awk -F= '{print $1}' $F; kafka-storage.sh format -c $F
        echo $K=3 >> /tmp/notes.txt; echo "$(date) done" >> $LOG_FILE
        exec >> /var/log/start.log 2>&1
        find /var/log -name '*.log' -exec sed -i d {} +
        find /etc/kafka -type f -exec chmod 600 {} \;
        source /etc/profile; python3 -c 'print(1)'
        until nc -z zk 2181; do sleep 1; done
        "#,
    );
}

#[test]
fn an_edit_that_names_its_key_leaves_only_that_unread() {
    check(
        "unread",
        r#"
        perl -pi -e "s/^$K=.*/$K=$N/" $F
        sed -i "/insync/{s/2/$N/}" $F
        awk -F= -v n=$N '$1=="min.insync.replicas"{$0=$1"="n}1' $F > $F.new; mv $F.new $F
        sed -i "s/REPLICAS=2/replicas=3/I" $F
        sed -i "s/replicas=$OLD/replicas=3/" $F
        crudini --set $F '' $K 3
        echo $K=$(nproc) >> $F
        echo $K=3 >> $FILE
        cat >> $F <<'E'⏎min.insync.replicas=$N⏎E
        [ -f /big ] && echo $K=3 >> $F
        ping -c1 zk || echo $K=3 >> $F
        if [ -d /big ]; then N=4; fi; echo $K=$N >> $F
        if [ -d /big ]; then :; else echo $K=3 >> $F; fi
        { if [ -d /big ]; then echo $K=3; fi; } >> $F
        case $(hostname) in a) N=2;; *) N=3;; esac; echo $K=$N >> $F
        f() { [ -d /big ] && return; echo $K=3 >> $F; }; f
        read -p ISR: M; echo $K=${M:-2} >> $F
        find /etc/kafka -name '*.properties' -exec sed -i s/replicas=2/replicas=3/ {} \;
        echo $F | xargs sed -i s/replicas=2/replicas=3/
        sed -i s/replicas=2/replicas=3/ /etc/kafka/*.properties
        ln -s $F /tmp/link.txt; echo $K=3 >> /tmp/link.txt
        echo $K=3 >> /srv/backup/old/server.properties
        set_property $K 3
        sed -i -n '/a/!p' $F; while read L; do case $L in x) ;; *) echo $L;; esac; done < $F > /tmp/a; mv /tmp/a $F
        perl -pi -e 's/replicas=2/replicas=4/' $F; echo $K=3 >> $F; sed -i '$d' $F
        "#,
    );
}

#[test]
fn an_edit_of_unknown_extent_leaves_all_settings_unread() {
    check(
        "all",
        r#"
        awk 'NR > 1' $F > $F.new; mv $F.new $F
        python3 -c "open('$F','a').write(x)"
        python3 configure.py
        printf '$a\nx\n.\nw\n' | ed -s $F
        echo x | dd of=$F conv=notrunc oflag=append
        cd /etc/kafka; patch -p1 < /tmp/change.diff
        for v in $(env | grep ^CFG_); do echo "${v#CFG_}" >> $F; done
        env | while IFS== read k v; do echo "$k=$v"; done >> $F
        sed -i "s/^$KEY=.*/$KEY=3/" $F
        eval "$EXTRA"
        . /opt/overrides.sh
        /opt/tune
        curl -s config | bash
        exec 3>> $F; echo $K=3 >&3
        cat /mnt/extra.conf >> $F
        cp /mnt/override/server.properties $F
        cp /mnt/override/* /etc/kafka/
        echo x > >(tee -a $F)
        "#,
    );
}

#[test]
fn a_later_line_settles_only_its_own_key() {
    check("3, others unread", "./tune.sh; echo $K=3 >> $F\n{ tune; echo $K=3; } >> $F\necho $X >> $F; echo $K=3 >> $F");
}

#[test]
fn the_original_of_a_file_that_became_unknown_is_not_read_in_its_place() {
    for edit in [
        "head -n 3 $F > /tmp/head; mv /tmp/head $F",
        "echo advertised.listeners=$(uname -n) >> $F",
        "echo $K=@N@ >> $F; perl -pi -e s/.N./1/ $F",
    ] {
        check("all", &format!(r#"cp $F /config/base.properties; {edit}; T=$(cat $F); echo "${{T/=2/=1}}" > $F"#));
    }
    check("all", "head -n 3 $F > /tmp/final.properties; F=/tmp/final.properties");
}

#[test]
fn an_unknown_file_of_zookeeper_leaves_the_brokers_settings_read() {
    check("2", r#"echo "$TEXT" > /etc/zoo.cfg; zkServer.sh start /etc/zoo.cfg"#);
}

#[test]
fn a_read_in_a_pipeline_leaves_the_variable_as_it_was() {
    check("3", "echo 1 | read -r N⏎tee -a $F <<-E⏎\t$K=${N}⏎\tE");
}

#[test]
fn a_placeholder_may_stand_for_several_lines() {
    check(
        "all",
        r#"
        echo "$TEXT" >> $F; sed -i '$d' $F
        echo "$TEXT" > $F; echo log.dirs=/data >> $F; echo $K=3 >> $F; sed -i 1d $F
        echo "$TEXT" >> $F; grep = $F > /tmp/kept; mv /tmp/kept $F
        "#,
    );
}

#[test]
fn an_unknown_edit_of_zookeeper_leaves_its_servers_unread() {
    let head = "printf '%s\\n' dataDir=/data server.1=a:2888:3888 > zoo.cfg\n";
    let unread = |edit: &str| outcome(&format!("{head}{edit}"), Kind::Ensemble).0;
    assert_eq!(unread("list-servers >> zoo.cfg"), [(2, Hidden::SERVERS)]);
    assert_eq!(unread("[ -d /big ] && echo server.2=b:2888:3888 >> zoo.cfg"), [(2, Hidden::SERVERS)]);
    assert_eq!(unread("perl -pi -e 's/^dataDir=.*/dataDir=x/' zoo.cfg"), []);
}

#[test]
fn an_unknown_program_of_the_user_leaves_all_settings_unread() {
    check(
        "all",
        "
        ./configure.sh
        ./kafka-prepare.sh
        /opt/bin/render
        /usr/local/bin/prepare
        render-config
        python3 gen.py
        python3 -m gen
        confd -onetime
        gomplate --input-dir /templates --output-dir /etc
        dockerize -template /templates:/etc
        consul-template -config a.hcl -exec kafka-server-start.sh
        ",
    );
    check(
        "2",
        "
        dockerize -wait tcp://zk:2181
        /usr/bin/nc -z zk 2181
        $JAVA_HOME/bin/keytool -list
        /opt/kafka/bin/kafka-topics.sh --list
        /usr/bin/python3 -m pip install kazoo
        ",
    );
}

#[test]
fn an_edit_of_unknown_extent_leaves_a_stated_rack_unread() {
    let has_unread_rack = |edits: &str| {
        let (unread, _) = outcome(&format!("{HEAD}{edits}\nkafka-server-start.sh $F"), Kind::Broker);
        unread.iter().any(|(_, hidden)| *hidden == crate::remarks::findings::RACKS)
    };
    assert!(has_unread_rack("echo broker.rack=a >> $F; ./configure.sh"));
    assert!(!has_unread_rack("./configure.sh; echo broker.rack=a >> $F"));
    assert!(!has_unread_rack("./configure.sh"));
}
