
# ---- The host as a whole ----

check() {
    missing=0
    [ "$(id -u)" = 0 ] || { fail 'must be run as root'; return 1; }
    net true || { fail 'cannot enter the network namespace of this host'; return 1; }
    need_tools flock setsid
    [ ! -d "$DIR/known" ] || alone tidy_records       # a shell that was killed may have left obsolete ones
    needs
    return $missing
}

# -- Steps. What is in force is written down before it is done.

alone() { # one at a time: nothing begins while everything is taken back
    [ -z "${ALONE:-}" ] || { "$@"; return; }
    (
        mkdir -p "${DIR%/*}" && exec 9>&- || exit
        # Whoever went last has taken the file along.
        until [ "$DIR.lock" -ef /proc/self/fd/9 ]; do exec 9>"$DIR.lock" && flock 9 || exit; done
        "$@"
        status=$?
        [ -e "$DIR" ] || rm -f "$DIR.lock"
        exit $status
    )
}

# A script may outlive its run's rollback. The run's id keeps it from acting on the host's next run.
RUN=$$.$(uptime_cs)
is_superseded() { [ -e "$DIR/run" ] && read -r owner <"$DIR/run" && [ "$owner" != "$RUN" ]; }
need_lease() { { [ -e "$DIR/lease" ] && ! is_superseded; } || fail 'all faults have already been rolled back'; }
step() { if [ "$1" = end ]; then own "$@"; else "$@"; fi; } # VERB [STEP]
own() { is_superseded || "$@"; }

begin() {
    need_lease && mkdir -p "$DIR/on" && : >"$DIR/on/$1" && "begin_$1"
}
end() { [ ! -e "$DIR/on/$1" ] || { "undo_$1" && rm -f "$DIR/on/$1"; }; }

take_back() { # all of it, in any state, any number of times
    left=0
    for on in "$DIR"/on/*; do [ ! -e "$on" ] || end "${on##*/}" || left=1; done
    sweep || left=1
    [ $left = 1 ] || rm -rf "$DIR/on" "$DIR/down" "$DIR/still" "$DIR/io" "$DIR/network" "$DIR/deferred" "$DIR/failed"
    rmdir "$DIR/stopping" 2>/dev/null
    return $left
}
sweep() { # what can be known for ours without knowing the steps
    ! gone || return 0
    rest=0
    [ -z "$DISK" ] || rm -f "$DISK"/.faultline-* || rest=1
    if command -v nft >/dev/null; then
        said=$(net nft "add table $TABLE; delete table $TABLE" 2>&1) ||
            case $said in *'not supported'*) ;; *) fail "$said"; rest=1 ;; esac       # a kernel without it has no rules
    fi
    if command -v tc >/dev/null; then
        root=$(net tc qdisc show dev "$DEV" root 2>/dev/null) || root=
        case $root in *"htb $HANDLE: root"*) net tc qdisc del dev "$DEV" root || rest=1 ;; esac
    fi
    for family in -4 -6; do
        [ -z "$(net ip $family route show proto $PROTO 2>/dev/null)" ] || net ip $family route flush proto $PROTO || rest=1
    done
    return $rest
}
left() { # says what of ours is still there
    ls "$DIR/on" 2>/dev/null
    net nft list table $TABLE 2>/dev/null
    net tc qdisc show dev "$DEV" 2>/dev/null | grep " $HANDLE:"
    net ip route show proto $PROTO 2>/dev/null
}

# -- The host's own timer: whoever gives signs of life no more is taken for dead.

live() { # nobody revives what was taken back
    need_lease && lease && check_background
}
lease() { until=$(($(uptime_cs) + LEASE * 100)); say $until >"$DIR/lease.new" && mv "$DIR/lease.new" "$DIR/lease"; }
guard() {
    while [ -e "$DIR/lease" ]; do alone expire; sleep 1; done
    finish_restarts
    [ ! -d "$DIR/known" ] || alone tidy
}
expire() {
    [ -e "$DIR/lease" ] && read -r until <"$DIR/lease" || return
    if [ "$(uptime_cs)" -lt "$until" ]; then retry_deferred; watch_restarts; else hang_up; undo; fi
}
hang_up() { # ends the run's shell, which would wait for hours on a dead ssh connection
    read -r owner <"$DIR/run" && shell=${owner%%.*} || return
    grep -qsF "$DIR/sent.$shell" "/proc/$shell/cmdline" && kill "$shell" && rm -f "$DIR/sent.$shell"
}
arm() {
    mkdir -p "$DIR" || return 1
    if [ -e "$DIR/lease" ] || [ -n "$(ls "$DIR/on" 2>/dev/null)" ]; then
        fail 'another run is active or has left faults behind: roll them back with `undo` or `sim bridge clean`'; return 1
    fi
    keep_records || return 1
    for process in ${MUST_RUN:-}; do record "$process" || return 1; done
    rm -rf "$DIR/abandoned" "$DIR/exits" # those of an earlier run must not fail this one
    say "$RUN" >"$DIR/run" && lease && cp "$0" "$DIR/script" || return 1
    if [ -d /run/systemd/system ]; then
        # A process that the watchdog restarts must outlive the watchdog's unit.
        systemd-run --quiet --collect --property=KillMode=process --unit="faultline-$HOST-$(uptime_cs)" /bin/sh "$DIR/script" guard
    else
        setsid sh "$DIR/script" guard </dev/null >/dev/null 2>&1 9>&- &
    fi
}
disarm() { take_back && renew_restarts && rm -f "$DIR/lease" "$DIR/run"; }
undo() { # whatever any script has left here: the one that did it knows best how
    adopt_restarts
    adopt_pauses
    [ ! -e "$DIR/script" ] || ALONE=1 sh "$DIR/script" disarm || return 1
    disarm || return 1
    rm -f "$DIR/script"
    for sent in "$DIR"/sent.*; do [ -d "/proc/${sent##*.}" ] || rm -f "$sent"; done
    tidy                                              # another run may be about to begin
}

holds() { # ROLE=NAME...: whether ROLES has them all
    for role; do case " ${ROLES:-} " in *" $role "*) ;; *) return 1 ;; esac; done
}
run() { # [START]: seconds of the epoch; now without it
    check && alone arm || return 1
    trap interrupt INT TERM HUP
    zero=$(uptime_cs)
    if [ -n "${1:-}" ]; then
        second=$(date +%s)
        while [ "$(date +%s)" = "$second" ]; do sleep 0.01; done              # not every `date` knows fractions
        zero=$(($(uptime_cs) + ($1 - second - 1) * 100))
    fi
    follow_schedule
}

# `run` in two halves, so that an exported script starts no host until all of them are ready.
prepare() { RUN=${1:-prepared} LEASE=300; check && alone arm; }
play() { # SECONDS [RUN]: the time of the schedule that has already passed, and the id that `prepare` got
    RUN=${2:-prepared}
    trap interrupt INT TERM HUP
    alone keep_records
    zero=$(($(uptime_cs) - $1 * 100))
    follow_schedule
}

follow_schedule() {
    failed=0
    while read -r at verb step only; do
        while wait=$((zero + at - $(uptime_cs))) && [ $wait -gt 0 ]; do
            if ! alone live; then
                # Whoever has rolled this run back answers for the result.
                if need_lease 2>/dev/null; then restore || return; else alone own undo; fi
                return 1
            fi
            if [ $wait -ge 100 ]; then sleep 1; else sleep "$(printf 0.%02d $((wait % 100)))"; fi
        done
        holds $only || { say "skipped step $step: it requires $only. Set ROLES='$only' to run it"; continue; }
        alone step "$verb" "$step" </dev/null && say "$((at / 100)) s: $verb $step" ||
            fail "$((at / 100)) s: $verb $step failed" || failed=1
    done <<EVENTS
$(events)
EVENTS
    restore && return $failed
}
restore() { # status 2 means that the host is not as it was, as in `sim bridge run`
    alone own undo || fail "the rollback is incomplete: repeat it with \`sh $DIR/script undo\`" || return 2
    verify || return 2
}
interrupt() { alone own undo; release_records; exit 130; }

serve() { # orders by standard input; with its end all is taken back
    trap '' INT HUP
    armed=
    while read -r verb step; do
        case $verb in
            clock) said=$(date +%s%N) ;;
            check | left | verify | start_ups) said=$("$verb" 2>&1 </dev/null) ;;
            arm) said=$(alone arm 2>&1 </dev/null) && armed=1 ;;
            live | begin | end) said=$(alone step "$verb" $step 2>&1 </dev/null) ;;
            restarts) said=$(alone restarts 2>&1 </dev/null) ;;
            undo) said=$({ alone keep_records; alone ${armed:+own} undo; } 2>&1 </dev/null) ;;
            *) said='unknown command'; false ;;
        esac
        status=$?
        [ "$verb" != undo ] || armed=
        # A bar separates the lines, so one within a line, as in a `start` command, becomes a control character.
        printf '%s %s %s %s\n' "$verb" "${step:--}" $status "$(printf %s "$said" | tr '\n|' '|\037')"
    done
    [ -z "$armed" ] || alone own undo
    release_records
    case $0 in "$DIR"/sent.*) rm -f "$0"; rmdir "$DIR" 2>/dev/null; alone : ;; esac
    finish_restarts_in_background
}

case ${1:-} in
    check | left | verify | guard | serve) verb=$1; shift; "$verb" "$@"; exit ;;
    run | prepare | play) "$@"; result=$?; release_records; exit $result ;;
    undo) alone undo && finish_restarts_in_background; exit ;;
    disarm) alone disarm; exit ;;
    *) fail 'usage: check | run [START] | undo | left | verify'; exit 2 ;;
esac
