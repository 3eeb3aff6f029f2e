# shellcheck shell=sh
# shellcheck disable=SC2154  # `service` sets `name`, and `load_record` the variables of a record.

# ---- Services: systemd units, containers and plain processes ----
#
# `service NAME VERB`, in the first part of the script, passes these verbs to one of the three:
#
#     alive                          status 0 if it runs, 1 if it does not, and 2 if the look-up has failed
#     pid                            prints its id, which may be 0, empty or stale if it does not run
#     signal SIGNAL, resume, start
#     paused, launching              succeed if it is in that state
#     is_plain, has_pid_file,        for its record
#     may_hand_over, container
#     source, start_advice,          print parts of messages
#     resume_command
#     can_count, count, uncount      for disk limits

is_down() { service "$1" alive 2>/dev/null; [ $? = 1 ]; } # NAME: a failed look-up does not show that
is_unproven() { # NAME: succeeds if the process in its pid file may be a stranger, or a script that is yet to become it
    service "$1" has_pid_file || return 1
    service "$1" alive 2>/dev/null
    [ $? = 2 ]
}
absence() { # NAME: prints why it has no process, and nothing if it has one
    reason=$(service "$1" alive 2>&1)
    case $? in
        0) ;;
        1) say "is not running, according to $(service "$1" source)" ;;
        *) say "cannot be found: $reason" ;;
    esac
}
need_running() { reason=$(absence "$1"); [ -z "$reason" ] || fail "$1 $reason"; } # NAME

unit() { # UNIT VERB [SIGNAL]
    case $2 in
        alive) main=$(unit "$1" pid) || return 2; runs "$main" ;;
        pid) systemctl show --property=MainPID --value "$1" || fail "systemd did not report the process of $1" ;;
        signal)
            # After `stop`, systemd does not restart the unit, and ends it as the unit specifies.
            case $3 in
                TERM) ;;
                *) systemctl kill --signal="$3" "$1" || return 1 ;;
            esac
            case $3 in TERM | KILL) systemctl stop --no-block "$1" ;; esac ;;
        resume)
            # The main process does not have to wait for systemd, but only systemd knows the unit's other processes.
            if recorded_runs "$name" && is_stopped "$record_pid"; then resume_recorded "$name"; fi
            is_down "$name" || unit "$1" signal CONT || is_down "$name" ;;
        start) systemctl reset-failed "$1" 2>/dev/null; systemctl start --no-block "$1" ;;
        paused) is_stopped "$(unit "$1" pid)" ;;
        launching) [ "$(systemctl show --property=ActiveState --value "$1")" = activating ] ;;
        may_hand_over) ;; # a unit can name another main process while the first still runs
        source) say systemd ;;
        start_advice) say "start it with \`systemctl start $1\`" ;;
        resume_command) say "systemctl kill --signal=CONT $1" ;;
        can_count) grep -qw io /sys/fs/cgroup/cgroup.controllers 2>/dev/null ;;
        count) systemctl set-property --runtime "$1" IOAccounting=yes ;; # systemd then gives it an io.max
        uncount)
            counted=/run/systemd/system.control/$1.d/50-IOAccounting.conf
            [ ! -e "$counted" ] || { rm -f "$counted" && systemctl daemon-reload; } || return 1
            rmdir "${counted%/*}" 2>/dev/null || : ;; # it may have files of others
        *) return 1 ;;
    esac
}

inspect() { # ENGINE CONTAINER FIELD DEFAULT: prints the default only if the engine answers and lacks the container
    value=$("$1" inspect --format "{{.$3}}" "$2" 2>/dev/null) || {
        "$1" ps --quiet >/dev/null || { fail "$1 did not report the state of $2"; return 2; }
        value=$("$1" inspect --format "{{.$3}}" "$2" 2>/dev/null) || value=$4
    }
    say "$value"
}
container_state() { inspect "$1" "$2" State.Status removed; } # ENGINE CONTAINER
recorded_container() ( # CONTAINER: prints its id, since the name may belong to another one by now
    id=$(recorded "$name" container)
    say "${id:-$1}"
)
unpause() { # ENGINE CONTAINER
    state=$(container_state "$1" "$2") || return 1
    [ "$state" != paused ] || "$1" unpause "$2" >/dev/null
}
signal_container() { # ENGINE CONTAINER SIGNAL
    # An engine may refuse to stop a paused container, or to pause one that is paused or stopping.
    case $3 in
        STOP) case $(container_state "$1" "$2") in paused | stopping) ;; *) "$1" pause "$2" ;; esac ;;
        TERM)
            unpause "$1" "$2" && need_running "$name" || return 1
            # The engine restarts a container unless it has ended it itself.
            "$1" stop -t 3600 "$2" </dev/null >/dev/null 2>&1 & ;;
        *) unpause "$1" "$2" && "$1" kill --signal="$3" "$2" ;;
    esac >/dev/null
}
container() { # ENGINE CONTAINER VERB [SIGNAL]
    case $3 in
        alive)
            state=$(container_state "$1" "$2") || return 2
            case $state in running | paused | stopping) ;; *) return 1 ;; esac ;;
        pid) inspect "$1" "$2" State.Pid 0 ;;
        signal) signal_container "$1" "$(recorded_container "$2")" "$4" ;;
        resume) unpause "$1" "$(recorded_container "$2")" ;;
        resume_command) say "$1 unpause $(recorded_container "$2")" ;;
        start) "$1" start "$2" >/dev/null ;;
        paused) [ "$(container_state "$1" "$2")" = paused ] ;;
        launching) [ "$(container_state "$1" "$2")" = restarting ] ;;
        container) inspect "$1" "$2" Id '' ;;
        source) say "$1" ;;
        start_advice) say "start it with \`$1 start $2\`" ;;
        *) return 1 ;;
    esac
} 9>&- # a process that the engine leaves with a container must not keep the host's lock

process() { # LOOK_UP ARGUMENT START VERB [SIGNAL]
    case $4 in
        alive) found=$(process "$1" "$2" "$3" pid) || return 2; runs "$found" ;;
        pid) if recorded_runs "$name"; then say "$record_pid"; else "$1" "$2"; fi ;;
        signal) if recorded_runs "$name"; then kill -s "$5" "$record_pid"; else fail "$name has exited"; fi ;;
        resume) if load_record "$name"; then resume_recorded "$name"; else resume_unrecorded "$1" "$2"; fi ;;
        start) [ -z "$3" ] || start_unless_replaced "$1" "$2" "$3" ;;
        paused) is_stopped "$(process "$1" "$2" "$3" pid)" ;;
        # A command that stays in the foreground may be a supervisor, which must not run twice.
        launching) [ -e "$DIR/started/$name" ] && [ ! -s "$DIR/started/$name" ] ;;
        is_plain) ;;
        has_pid_file) [ "$1" = by_pid_file ] ;;
        source)
            if [ "$1" = by_command_line ]; then
                say "the command lines with '$2'"
            elif [ -e "$2" ]; then
                say "the pid file $2"
            else
                say "the pid file $2, which is missing"
            fi ;;
        start_advice) say "start it${3:+ with \`$3\`}$(paused_strangers "$1")" ;;
        resume_command) say "kill -CONT $(process "$1" "$2" "$3" pid)" ;;
        *) return 1 ;;
    esac
}
start_unless_replaced() { # LOOK_UP ARGUMENT COMMAND
    if is_down "$name"; then
        rm -f "$DIR/known/$name/foreign" && record_launch "$name" && run_start_command "$name" "$3"
        return
    fi

    # A supervisor or an operator has been faster. If that process exits, the start is retried like a failed one.
    say 1 >"$DIR/started/$name" || return 1
    load_record "$name" || return 0
    if [ "$1" = by_command_line ]; then
        guesses=$(likeliest "$2")
    else
        guesses=$(if ! is_proven "$name" "$(listed "$2")"; then twins; fi)
    fi
    for found in $guesses; do
        descends_from "$found" "$(tagged "$name")" || printf '%s ' "$found"
    done >"$DIR/known/$name/foreign"
}
run_start_command() { # NAME COMMAND
    # The command may stay in the foreground. It is not an argument, where a `command_line` pattern would match it.
    # shellcheck disable=SC2016
    (
        FAULTLINE_START=$2 FAULTLINE_PROCESS=$(start_tag "$1")
        export FAULTLINE_START FAULTLINE_PROCESS
        net setsid sh -c '{ (eval "$FAULTLINE_START") 8>&-; echo $? >&8; } &'
    ) </dev/null >/dev/null 2>&1 8>"$DIR/started/$1" 9>&-
}
paused_strangers() { # LOOK_UP: without a record or a pid file, any paused process may be the one that is missing
    if [ "$1" != by_pid_file ] || load_record "$name"; then return; fi
    for pid in $(pids); do
        is_stopped "$pid" || continue
        printf '%s' ". But if it is the paused process $pid ($(cat "/proc/$pid/comm")), run \`kill -CONT $pid\` instead"
    done
}
resume_unrecorded() ( # LOOK_UP ARGUMENT: the script of an earlier release recorded that it paused, but not whom
    if [ "$1" = by_pid_file ]; then candidates=$(by_pid_file "$2"); else candidates=$(matching "$2"); fi
    stopped=
    for candidate in $candidates; do
        if is_stopped "$candidate"; then stopped="$stopped $candidate"; fi
    done
    # shellcheck disable=SC2086
    set -- $stopped
    # The verification reports any other case.
    [ $# != 1 ] || kill -s CONT "$1"
)

# -- Look-ups of plain processes. They apply only while no recorded process runs.

by_pid_file() ( # FILE
    id=$(listed "$1")
    if ! load_record "$name"; then say "$id"; exit; fi
    if [ -n "$id" ] && { ! runs "$id" || is_proven "$name" "$id"; }; then say "$id"; exit; fi

    # The successor's file may have been removed or overwritten. Starting the process again would then leave two.
    candidates=$(twins) || exit 2
    if [ -z "$candidates" ] && runs "$id"; then
        candidates=$(successors "$name" "$SAME_PROGRAM" "$id")
        # It may be a supervisor's script that runs the program later, so this does not show that the process is down.
        if [ -z "$candidates" ]; then
            fail "the pid file $1 names process $id, which has another command line and is not from its \`start\` command"
            exit 2
        fi
    fi
    # shellcheck disable=SC2086
    only_one $candidates
)
listed() ( # FILE: prints the id in a pid file, unless it belongs to an unrelated process
    id=
    if [ -r "$1" ]; then read -r id _ <"$1"; fi
    case $id in *[!0-9]*) id= ;; esac

    if load_record "$name" && started=$(start_time "$id"); then
        # The file may still have the id of the recorded process, which the kernel has given to another.
        if [ "$id" = "$record_pid" ] && [ -z "$(successors "$name" "$SAME_ARGUMENTS" "$id")" ]; then id=; fi
        if [ "$started" -lt "$record_time" ]; then id=; fi
    fi
    say "$id"
)
twins() ( # prints the successors that have exactly the recorded command line
    text=$(recorded "$name" arguments)
    [ -n "$text" ] || exit 0
    candidates=$(matching "$text") || exit 2
    # shellcheck disable=SC2086
    successors "$name" "$SAME_ARGUMENTS" $candidates
)
by_command_line() ( # TEXT
    candidates=$(likeliest "$1") || exit 2
    # shellcheck disable=SC2086
    only_one $candidates
)
likeliest() ( # TEXT: prints the matches that may be the process
    candidates=$(matching "$1") || exit 2
    # shellcheck disable=SC2086
    if load_record "$name"; then successors "$name" "$SAME_PROGRAM" $candidates; else say "$candidates"; fi
)
matching() ( # TEXT: prints the processes of this host whose command line contains it
    all=$(pids) || exit 2
    files=
    for pid in $all; do [ "$pid" = $$ ] || files="$files /proc/$pid/cmdline"; done
    # One search for the first word saves starting a program for each process of the host.
    # shellcheck disable=SC2086
    for pid in $(containing "${1%% *}" $files); do
        case $(arguments "$pid") in *"$1"*) say "$pid" ;; esac
    done
)
only_one() { # PID...
    if [ $# -le 1 ]; then say "${1:-}"; return; fi
    stopped=
    for pid; do
        if is_stopped "$pid"; then stopped="$stopped. Process $pid is paused: resume it with \`kill -CONT $pid\`"; fi
    done
    fail "$# processes match its entry in the inventory: $*$stopped"
    return 2
}
