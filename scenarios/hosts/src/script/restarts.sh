# shellcheck shell=sh

# ---- Restarts ----
#
# One start is not enough. A ZooKeeper-mode broker exits with NodeExistsException while its old session lives, and the
# session does not expire while ZooKeeper has no quorum. A restarted process is therefore watched, and started again
# after each exit. Faults on other hosts may be the cause, so the time limit counts only from the rollback.
#
# Nothing here waits while it holds the host's lock, so the other steps stay on schedule. The state is in $DIR. It
# outlives the rollback, and tells `sim bridge clean` which processes it may start:
#
#     restart/NAME      the process is being watched; see `load_restart`
#     abandoned/NAME    the retries have ended; holds the error
#     exits             messages that have not been reported yet

# A JVM needs several seconds to start, and a broker then waits 18 s for ZooKeeper (zookeeper.connection.timeout.ms).
STAY=${FAULTLINE_SETTLE:-30}  # seconds for which a restarted process must stay up after the rollback
RETRY=${FAULTLINE_RETRY:-120} # seconds after the rollback for which its start is retried

# `starts` counts the attempts, and the limit counts from `began`. The process entered its `phase` (launched, up or
# exited) at `changed`. `known` is its id; while it is launched, the id of its predecessor.
load_restart() { [ -e "$DIR/restart/$1" ] && read -r starts began phase changed known <"$DIR/restart/$1"; } # NAME
save_restart() { mkdir -p "$DIR/restart" && say "$starts $began $phase $changed $known" >"$DIR/restart/$1"; }
track_restart() { # NAME PREDECESSOR
    starts=1 began=$(uptime_cs) phase=launched known=$2
    changed=$began
    save_restart "$1"
}
forget_restart() { rm -f "$DIR/restart/$1" "$DIR/abandoned/$1" "$DIR/started/$1" "$DIR/known/$1/launched"; } # NAME
abandon_restart() { # NAME REASON
    advice="Check its log and its entry in the inventory, then run \`sim bridge clean\`"
    problem=$(absence "$1")
    if [ -z "$problem" ] || is_down "$1"; then
        problem="is not running: the bridge could not restart it: $2"
    else
        advice="$advice. If it is not running, $(service "$1" start_advice)"
    fi
    mark "abandoned/$1" && say "$1 $problem. $advice" >"$DIR/abandoned/$1" && rm -f "$DIR/restart/$1" || return 1
    # From now on an operator may start it, but no process that exists already is its successor.
    record_launch "$1"
}
start_status() { cat "$DIR/started/$1" 2>/dev/null; } # NAME: prints nothing while its `start` command runs

needs_start() { # NAME: succeeds if its last start is over, and has left no process
    load_restart "$1" && is_down "$1" && ! service "$1" launching || return 1
    [ "$phase" = launched ] || return 0

    # The process was never seen. It may have exited between two checks, or a daemon may not have written its id yet.
    case $(start_status "$1") in '' | 0) ;; *) return 0 ;; esac
    case $(service "$1" pid) in '' | 0 | "$known") ;; *) return 0 ;; esac
    [ $(($(uptime_cs) - changed)) -ge $((STAY * 200 / 3)) ]
}
watch_restart() { # NAME
    # A later kill or stop has taken the process over, and restarts it when it ends.
    if is_held_down "$1"; then forget_restart "$1"; return; fi
    load_restart "$1" || { forget_restart "$1"; return; }
    now=$(uptime_cs)
    current=$(service "$1" pid 2>/dev/null)
    service "$1" alive 2>/dev/null
    look_up=$?

    if [ $look_up = 0 ] && { [ "$phase" != up ] || [ "$current" = "$known" ]; }; then
        watch_running "$1"
        return
    fi

    case $(start_status "$1") in
        126) abandon_restart "$1" "its \`start\` command exited with status 126 (not executable)"; return ;;
        127) abandon_restart "$1" "its \`start\` command exited with status 127 (command not found)"; return ;;
    esac
    if [ ! -e "$DIR/lease" ] && [ $((now - began)) -ge $((RETRY * 100)) ]; then
        abandon_restart "$1" "it did not stay up within $RETRY s of the rollback (starts: $starts)"
    elif [ $look_up = 2 ]; then
        return # it may be running, and must not run twice
    elif [ "$phase" = up ] || { [ "$phase" = launched ] && needs_start "$1"; }; then
        say "$1 exited after start $starts; retrying until $RETRY s after the rollback" >>"$DIR/exits"
        phase=exited changed=$now
        save_restart "$1"
    elif [ $((now - changed)) -ge 100 ] && needs_start "$1"; then
        # The pause of a second lets a supervisor of the process act first. A start that fails is retried like an exit.
        starts=$((starts + 1)) phase=launched changed=$now known=$current
        save_restart "$1" && { start_service "$1" || say 1 >"$DIR/started/$1"; }
    fi
}
watch_running() { # NAME: continues `watch_restart`
    # The verification reports this process, however long it stays up.
    if [ ! -e "$DIR/lease" ] && is_foreign "$1" "$current"; then forget_restart "$1"; return; fi

    # A pid file with proof is certain at once. A command line may still be that of a start script.
    if service "$1" has_pid_file && is_proven "$1" "$current"; then record "$1" 2>/dev/null; fi

    if [ "$phase" != up ] || has_files "still/$1"; then
        if [ "$phase" = exited ]; then starts=$((starts + 1)); fi # its own supervisor has started it
        phase=up changed=$now known=$(service "$1" pid)
        save_restart "$1"
        return
    fi

    # While faults are active, a broker may wait for ZooKeeper much longer before it exits.
    if [ -e "$DIR/lease" ]; then required=$RETRY; else required=$STAY; fi
    if [ $((now - changed)) -ge $((required * 100)) ]; then
        record "$1" 2>/dev/null # the verification reports a process that cannot be recorded
        forget_restart "$1"
    fi
}
watch_restarts() {
    for watched in "$DIR"/restart/*; do
        if [ -e "$watched" ]; then watch_restart "${watched##*/}"; fi
    done
    tidy
}
tidy() { # removes the state that nothing needs after a rollback
    [ ! -e "$DIR/lease" ] || return 0
    tidy_records
    has_files restart || has_files abandoned || rm -rf "$DIR/restart" "$DIR/started" "$DIR/exits"
    rmdir "$DIR/abandoned" "$DIR/stopping" "$DIR" 2>/dev/null || :
}

# -- Restarts after the rollback.

adopt_restarts() { # watches the processes that are down or starting, since a script of an earlier release does not
    for affected in "$DIR"/down/*/* "$DIR"/started/*; do
        [ -e "$affected" ] || continue
        case $affected in "$DIR"/down/*) affected=${affected%/*} ;; esac
        affected=${affected##*/}
        [ -e "$DIR/restart/$affected" ] || track_restart "$affected" "$(service "$affected" pid 2>/dev/null)"
    done
}
renew_restarts() { # gives every unfinished restart the full time, because the faults have only just ended
    for watched in "$DIR"/abandoned/*; do
        [ -e "$watched" ] || continue
        # Its last exit status is obsolete, but a `start` command that still runs must not run twice.
        if [ -s "$DIR/started/${watched##*/}" ]; then rm -f "$DIR/started/${watched##*/}"; fi
        starts=0 began=0 phase=exited changed=0 known=
        save_restart "${watched##*/}" && rm -f "$watched"
    done
    for watched in "$DIR"/restart/*; do
        load_restart "${watched##*/}" || continue
        began=$(uptime_cs)
        if [ "$phase" = up ]; then changed=$began; fi
        save_restart "${watched##*/}"
    done
    return 0 # a restart that cannot be recorded must not keep the rollback from ending
}
finish_restarts() { while has_files restart; do alone watch_restarts; sleep 1; done; }
finish_restarts_in_background() { # for a shell that exits, on a host that may have no watchdog
    has_files restart || return 0
    (trap '' HUP; finish_restarts) </dev/null >/dev/null 2>&1 9>&- &
}

# -- Reports.

report_exits() { [ ! -e "$DIR/exits" ] || { cat "$DIR/exits" && rm -f "$DIR/exits"; }; }
check_abandoned() { ! has_files abandoned || fail "$(cat "$DIR"/abandoned/*)"; }
restarts() { # advances the restarts, and prints the new exits and a line for each process that is still watched
    report_exits
    watch_restarts >/dev/null 2>&1
    report_exits
    for watched in "$DIR"/restart/*; do
        [ -e "$watched" ] || continue
        watched=${watched##*/}
        if is_unproven "$watched"; then
            say "waiting for $watched until $RETRY s after the rollback: its pid file names an unidentified process"
        else
            say "waiting for $watched to stay up for $STAY s"
        fi
    done
    check_abandoned
}
await_restarts() { # with a lease, the restarts belong to a run that is still active, and have no time limit yet
    while has_files restart && [ ! -e "$DIR/lease" ]; do
        alone restarts 2>/dev/null | grep -v '^waiting for '
        sleep 0.5
    done
    check_abandoned
}
