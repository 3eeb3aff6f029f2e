#!/bin/sh
# Runs `sim bridge run` on one stand-in server, disturbs it, and prints what has become of every process.
#
# Usage: host.sh SIM, as the first process of new PID, network and mount namespaces, in a directory with the case:
#
#     scenario.yaml, hosts.yaml
#     disturbances    lines of `STEPS DISTURBANCE`: it happens when that many steps have begun or ended
#     start           the server's start command
#     wrapper         a script that becomes the server after some seconds
#
# Everything that it starts ends with it.
[ $$ = 1 ] || { echo 'expected a PID namespace of its own' >&2; exit 1; }
sim=$1
mount -t tmpfs run /run && ip address add 198.18.0.1/32 dev lo || exit

state() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -c 1 | tr -d ZX; } # PID: prints nothing after its exit
await() { until "$@"; do sleep 0.02; done; }
is_ready() { [ "$(cat "/proc/$1/comm" 2>/dev/null)" = "$2" ] || [ -z "$(state "$1")" ]; } # PID PROGRAM
is_reaped() { [ ! -e "/proc/$1" ]; } # PID
# Servers have this variable, so that an id that has been reused does not count.
servers() { grep -ls 'IS_SERVER=1' /proc/[0-9]*/environ | cut -d / -f 3 | while read -r id; do state "$id"; done; }
is_restored() { case $(servers) in R | S | D) ;; *) return 1 ;; esac; }
report() { # LABEL
    if is_restored; then echo "$1 restored"; else echo "$1 servers: $(servers | tr -d '\n')"; fi
}

look_alike() { # PROGRAM COMMAND...
    program=$1
    shift
    "$@" </dev/null >/dev/null 2>&1 &
    echo $! >>look-alikes
    await is_ready $! "$program"
}
disturb() {
    case $1 in
        watcher) look_alike sh sh -c 'while :; do pgrep -f 0.4711; sleep 0.3; done' ;;
        same-program) look_alike java ./java 900 0.4711 ;;
        twin) look_alike java ./java 600 0.4711 ;;
        remove-pid-file) rm -f pid ;;
        empty-pid-file) : >pid ;;
        other-in-pid-file) look_alike sleep sleep 900 && echo $! >pid ;;
        same-program-in-pid-file) look_alike java ./java 900 0.4711 && echo $! >pid ;;
        supervisor) setsid sh ./wrapper 3 >/dev/null & ;;
        reuse-pid)
            [ -z "$(state "$first")" ] || return 0
            await is_reaped "$first"
            echo $((first - 1)) >/proc/sys/kernel/ns_last_pid
            look_alike java ./java 900 ;;
        crash) ! grep -qs IS_SERVER=1 "/proc/$first/environ" || kill -KILL "$first" ;;
        break-start) : >broken ;;
        break-systemd) : >unavailable ;;
        interrupt) kill -TERM "$run" ;;
        lose-control)
            # Only the host's watchdog is left.
            kill -KILL "$run"
            for script in /run/faultline/k1/sent.*; do kill -KILL "${script##*.}"; done ;;
    esac
}

setsid sh ./server </dev/null >/dev/null 2>&1 &
first=$!
await is_ready $first java

mkfifo output
"$sim" bridge run scenario.yaml --inventory hosts.yaml >output 2>errors &
run=$!
steps=0
while read -r line; do
    echo "$line" >>printed
    case $line in started* | *' begins on '* | *' ends on '*) ;; *) continue ;; esac
    while read -r due disturbance; do
        [ "$due" != $steps ] || disturb "$disturbance" </dev/null 2>/dev/null
    done <disturbances
    steps=$((steps + 1))
done <output
wait $run
status=$?

if [ $status = 137 ]; then
    # `sim` has said nothing, so the manual's advice applies.
    "$sim" bridge clean --inventory hosts.yaml >>printed 2>errors
    status=$?
fi
echo "status $status"
report after-run

# The operator repairs what the test has broken, and follows the error's commands.
rm -f broken unavailable
# shellcheck disable=SC2016
grep -o '`[^`]*`' errors | tr -d '`' | grep '^kill \|^systemctl \|^sh \|^sim bridge clean' >commands
while read -r command && ! is_restored; do
    case $command in
        sim*) "$sim" bridge clean --inventory hosts.yaml; continue ;; # it has waited already
        *) setsid sh -c "$command" & ;;
    esac </dev/null >>printed 2>&1
    for _ in $(seq 100); do is_restored || sleep 0.1; done
done <commands
report after-advice

touch look-alikes
while read -r id; do echo "look-alike $(state "$id")"; done <look-alikes
