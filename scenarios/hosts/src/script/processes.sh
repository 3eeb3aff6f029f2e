# shellcheck shell=sh
# shellcheck disable=SC2154  # `load_record` sets the variables of a record.

# ---- Process faults ----
#
# Faults on one process may overlap. As in the simulation, it restarts or resumes when the last of them ends, and a
# signal has no effect while it is down. The state is in $DIR:
#
#     down/NAME/STEP, still/NAME/STEP    the step keeps the process down, or paused
#     stopping/NAME                      its id, if it is still shutting down after its last fault
#     started/NAME                       it was restarted; holds the exit status of its `start` command
#     network/STEP                       the step changes a network namespace, which may end with the process
#     deferred/STEP                      the step waits for a restart; the watchdog retries it every second

SETTLE=${FAULTLINE_SETTLE:-10} # seconds for which a process must run to count as started

has_files() { [ -n "$(ls "$DIR/$1" 2>/dev/null)" ]; }
mark() { mkdir -p "$DIR/${1%/*}" && : >"$DIR/$1"; }
is_held_down() { has_files "down/$1" || [ -e "$DIR/stopping/$1" ]; }
is_starting() { [ -e "$DIR/started/$1" ] && { is_down "$1" || is_unproven "$1"; }; }
signal_unless_exited() { ! is_same_process "$1" || service "$1" signal "$2" || ! is_same_process "$1"; } # NAME SIGNAL

down() { # STEP NAME SIGNAL
    if needs_start "$2"; then
        # It is between two attempts to start it, so there is nothing to signal.
        mark "down/$2/$1" && forget_restart "$2"
    elif is_starting "$2"; then
        mark "deferred/$1"
    elif is_held_down "$2"; then
        mark "down/$2/$1" && signal_unless_exited "$2" "$3"
    elif [ -e "$DIR/restart/$2" ]; then
        # A process that has just been restarted may exit by itself at any moment.
        { record "$2" || is_down "$2"; } && mark "down/$2/$1" && forget_restart "$2" && signal_unless_exited "$2" "$3"
    else
        record "$2" && mark "down/$2/$1" && forget_restart "$2" && service "$2" signal "$3"
    fi
}
up() { # STEP NAME
    [ -e "$DIR/down/$2/$1" ] || return 0
    if [ "$(ls "$DIR/down/$2")" = "$1" ]; then
        start_after_exit "$2" || return 1
    fi
    rm -f "$DIR/down/$2/$1"
}
start_after_exit() { # NAME
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        is_same_process "$1" || { launch "$1"; return; }
        sleep 0.2
    done
    load_record "$1" && before=$record_pid || return 1
    mark "stopping/$1" && say "$before" >"$DIR/stopping/$1" || return 1
    (
        unset ALONE
        waited=0
        while [ "$(cat "$DIR/stopping/$1")" = "$before" ] && is_same_process "$1" && [ $waited -lt 600 ]; do
            sleep 1; waited=$((waited + 1))
        done
        alone launch_late "$1" "$before"
        finish_restarts # the watchdog may have exited by now
    ) </dev/null >/dev/null 2>&1 9>&- &
}
launch_late() { # NAME PID: by now another step may have restarted it or keep it down, and the run may be over
    [ "$(cat "$DIR/stopping/$1")" = "$2" ] || return 0
    rm -f "$DIR/stopping/$1"
    is_same_process "$1" || has_files "down/$1" || launch "$1"
    tidy
}
launch() { # NAME: starts the process, which `watch_restart` then keeps up
    predecessor=$(service "$1" pid 2>/dev/null)
    start_service "$1" || fail "$1 could not be restarted: $(service "$1" start_advice)" || return 1
    track_restart "$1" "$predecessor"
}
start_service() { # NAME
    # Disk limits end with a unit's cgroup, and network faults with a container's namespace.
    for lost in "$DIR/io/$1"/step-*; do [ ! -e "$lost" ] || mark "deferred/${lost##*-}"; done
    for lost in "$DIR"/network/*; do
        if [ -e "$DIR/on/${lost##*/}" ] && gone; then mark "deferred/${lost##*/}"; fi
    done
    rm -f "$DIR/stopping/$1" "$DIR/started/$1" && mark "started/$1" && service "$1" start || return 1
    for _ in 1 2 3 4 5; do
        if [ -s "$DIR/started/$1" ] || service "$1" alive 2>/dev/null; then break; fi
        sleep 0.05
    done
}
still() { # STEP NAME
    if is_starting "$2"; then
        mark "deferred/$1"
    elif ! is_held_down "$2"; then
        { record "$2" && mark "still/$2/$1" && service "$2" signal STOP; } || { is_starting "$2" && mark "deferred/$1"; }
    elif is_same_process "$2"; then
        mark "still/$2/$1" && signal_unless_exited "$2" STOP
    fi
}
go_on() { # STEP NAME
    [ -e "$DIR/still/$2/$1" ] || return 0
    if [ "$(ls "$DIR/still/$2")" = "$1" ]; then resume "$2" || return 1; fi
    rm -f "$DIR/still/$2/$1"
}
resume() { # NAME
    service "$1" resume || fail "$1 may still be paused: resume it with \`$(service "$1" resume_command)\`"
}
adopt_pauses() { # resumes what the script of an earlier release has paused, since that script may lose track of it
    for affected in "$DIR"/still/*/*; do
        [ -e "$affected" ] || continue
        affected=${affected%/*}
        # After a failure, that script still gets its turn, and the verification follows.
        load_record "${affected##*/}" || service "${affected##*/}" resume 2>/dev/null
    done
}
stop_within() { # STEP NAME SECONDS: sends SIGTERM, and SIGKILL after the grace period
    down "$1" "$2" TERM || return 1
    [ -e "$DIR/down/$2/$1" ] || return 0
    (
        waited=0
        while is_same_process "$2" && [ -e "$DIR/down/$2/$1" ]; do
            [ $waited -lt "$3" ] || { service "$2" signal KILL; break; }
            sleep 1; waited=$((waited + 1))
        done
    ) </dev/null >/dev/null 2>&1 9>&- &
}
start_when_ended() { # STEP NAME SECONDS: restarts the process this long after it has exited
    [ -e "$DIR/down/$2/$1" ] || return 0
    (
        while is_same_process "$2" && [ -e "$DIR/down/$2/$1" ]; do sleep 0.2; done
        sleep "$3"; alone up "$1" "$2"
    ) </dev/null >/dev/null 2>&1 9>&- &
}

# -- Steps that wait for a restart.

awaits_network() { # STEP: succeeds if the container is down until a restart, which then defers the step
    mark "network/$1" && { has_files down || has_files restart; } && gone
}
awaits_process() { # STEP NAME
    { { is_held_down "$2" && is_down "$2"; } || is_starting "$2"; } && mark "deferred/$1"
}
retry_deferred() {
    for deferred in "$DIR"/deferred/*; do
        [ -e "$deferred" ] || continue
        rm -f "$deferred"
        deferred=${deferred##*/}
        [ ! -e "$DIR/on/$deferred" ] || why=$({ "undo_$deferred" && "begin_$deferred"; } 2>&1) ||
            say "step $deferred failed after a restart: $why" >>"$DIR/failed"
    done
}
check_background() { # reports failures that no command was waiting for
    [ ! -e "$DIR/failed" ] || { fail "$(cat "$DIR/failed")"; return 1; }
    report_exits
    check_abandoned
}

# -- Verification after the rollback. Without records, as after a reboot, it relies on the look-ups.

thread_start() { sed -n "s/.*($2) //p" "/proc/$1"/task/*/stat | cut -d ' ' -f 20 | sort -n | head -n 1; } # PID NAME
start_ups() { # prints each Kafka process, and the centiseconds from its start to that of its first request thread
    for process in ${MUST_RUN:-}; do
        id=$(service "$process" pid)
        born=$(start_time "$id") || continue
        ready=$(thread_start "$id" data-plane-kafk)
        # A Connect worker starts its heartbeat thread when it first joins its group.
        [ -n "$ready" ] || ready=$(thread_start "$id" kafka-coordinat)
        [ -z "$ready" ] || say "$process $((ready - born))"
    done
} 2>/dev/null
process_problem() { # NAME: prints nothing if the process has been running for $SETTLE seconds
    problem=$(absence "$1")
    if [ -n "$problem" ] && is_down "$1"; then
        say "$problem: check its log and its entry in the inventory, and $(service "$1" start_advice)"
    elif [ -n "$problem" ]; then
        say "$problem. When it can be found again, verify it with \`sim bridge clean\`." \
            "If it is not running, $(service "$1" start_advice)"
    elif ! { id=$(service "$1" pid) && born=$(start_time "$id"); }; then
        say "has just exited: check its log, and $(service "$1" start_advice)"
    elif is_foreign "$1" "$id"; then
        foreign_problem "$1" "$id"
    elif service "$1" paused; then
        say "is paused: resume it with \`$(service "$1" resume_command)\`"
    elif [ "$(cat "$DIR/stopping/$1")" = "$id" ]; then
        say "is still shutting down as process $id, and restarts afterwards: check it later with \`sim bridge clean\`." \
            "If that is another process, $(service "$1" start_advice)"
    elif [ $(($(ticks) - born)) -lt $((SETTLE * 100)) ]; then
        say "has not stayed up for $SETTLE s: check its log, then verify it with \`sim bridge clean\`"
    fi
} 2>/dev/null
touched() { # prints the processes to verify: those of this script, and any that another one has recorded
    { for process in ${MUST_RUN:-}; do say "$process"; done; ls "$DIR/known" 2>/dev/null; } | sort -u
}
verify() {
    unverified=0
    await_restarts || unverified=1
    since=$(uptime_cs)
    for process in $(touched); do
        [ ! -e "$DIR/abandoned/$process" ] || continue
        while problem=$(process_problem "$process") && [ -n "$problem" ]; do
            if service "$process" alive 2>/dev/null; then limit=$((SETTLE * 400)); else limit=$((SETTLE * 200)); fi
            # No wait can show whose process that is.
            if is_foreign "$process" "$(service "$process" pid 2>/dev/null)"; then limit=0; fi
            [ $(($(uptime_cs) - since)) -lt $limit ] || { fail "$process $problem"; unverified=1; break; }
            sleep 0.5
        done
    done
    return $unverified
}
