# shellcheck shell=sh

# ---- The identity of processes ----
#
# A look-up can change its answer during a run: a pid file disappears, an id is reused, or an operator's `pgrep -f` has
# the same text in its command line. Each process is therefore recorded before its first signal, and is looked up again
# only after it has exited. The records outlive the rollback, until they have been verified. The state is in $DIR:
#
#     known/NAME/id          its id, start time and boot, and the time of the record; see `load_record`
#     known/NAME/program     its name and its command line at the first record, by which a successor is recognised
#     known/NAME/arguments
#     known/NAME/container   the id of its container
#     known/NAME/launched    the time at which its `start` command last ran
#     known/NAME/foreign     the ids of processes that took its place during a fault, and may be look-alikes
#     verifiers/PID          this shell has yet to verify the records; holds its start time
#
# Times are in clock ticks since the boot, so no clock fault moves them.

BOOT=$(cat /proc/sys/kernel/random/boot_id 2>/dev/null) || BOOT=unknown
START_TICKS=1000 # time for which a `start` command gets to produce the process itself

# Look-ups hold the host's lock, and delay the next step. The shell therefore reads /proc itself where it can.
load_stat() { # PID: fails if the process has exited, even if its parent has not reaped it
    case $1 in self) ;; '' | *[!0-9]*) return 1 ;; esac
    read -r stat_line <"/proc/$1/stat" || return 1
    # shellcheck disable=SC2086
    set -- ${stat_line##*) }
    stat_state=$1 stat_parent=$2 stat_start=${20}
    case $stat_state in Z | X) return 1 ;; esac
} 2>/dev/null
runs() { [ "$1" != self ] && load_stat "$1"; } # PID
start_time() { runs "$1" && say "$stat_start"; } # PID
is_stopped() { runs "$1" && [ "$stat_state" = T ]; } # PID
ticks() { (load_stat self && say "$stat_start"); } # a new process has started now
arguments() { tr '\0' ' ' <"/proc/$1/cmdline"; } 2>/dev/null # PID
containing() ( # TEXT FILE...: prints the ids of the processes whose files in /proc contain the text
    text=$1
    shift
    # As an argument, the text would make grep itself a match. With -F, that of busybox stops at the first NUL.
    say "$text" | sed 's/[[\.*^$]/\\&/g' | grep -ls -f - /dev/null "$@" | cut -d / -f 3
)
inherited() ( # PID VARIABLE: prints its value in the process, or else in the nearest ancestor that has it
    ancestor=$1
    while runs "$ancestor"; do
        value=$(tr '\0' '\n' <"/proc/$ancestor/environ" | sed -n "s/^$2=//p")
        if [ -n "$value" ]; then say "$value"; exit; fi
        ancestor=$stat_parent
    done
) 2>/dev/null

# -- Records.

load_record() { # NAME: fails if there is none from this boot
    read -r record_pid record_start record_boot record_time <"$DIR/known/$1/id" && [ "$record_boot" = "$BOOT" ]
} 2>/dev/null
save_record() { # NAME PID START_TIME
    say "$2 $3 $BOOT $(ticks)" >"$DIR/known/$1/id.new" && mv "$DIR/known/$1/id.new" "$DIR/known/$1/id"
}
recorded() { cat "$DIR/known/$1/$2" 2>/dev/null; } # NAME FILE
recorded_runs() { load_record "$1" && runs "$record_pid" && [ "$stat_start" = "$record_start" ]; } # NAME
record() ( # NAME: fails, with the reason, unless the look-up finds a running process
    # A look-up would delay the signal, by a second with a slow container engine.
    if recorded_runs "$1" && ! service "$1" may_hand_over; then save_record "$1" "$record_pid" "$record_start"; exit; fi

    id=$(service "$1" pid 2>/dev/null)
    need_running "$1" || exit 1
    [ -n "$id" ] || id=$(service "$1" pid) || exit 1
    if is_foreign "$1" "$id"; then fail "$1 $(foreign_problem "$1" "$id")"; exit 1; fi

    files=$DIR/known/$1
    load_record "$1" || rm -rf "$files"
    mkdir -p "$files" || exit 1
    if [ ! -s "$files/arguments" ]; then
        cat "/proc/$id/comm" >"$files/program" 2>/dev/null
        arguments "$id" >"$files/arguments"
    fi
    # The process of a container is not visible if its engine runs elsewhere.
    started=$(start_time "$id") || started=unknown
    service "$1" container >"$files/container"
    save_record "$1" "$id" "$started"
)
record_launch() { [ ! -d "$DIR/known/$1" ] || ticks >"$DIR/known/$1/launched"; } # NAME
is_same_process() ( # NAME: succeeds while the recorded process has not exited
    load_record "$1" || exit 1
    if service "$1" is_plain || ! id=$(service "$1" pid); then recorded_runs "$1"; exit; fi
    if runs "$id" && [ "$record_start" != unknown ] && ! recorded_runs "$1"; then exit 1; fi
    # An engine reports the exit a little later, and cannot start the container before that.
    [ "$id" = "$record_pid" ] && ! is_down "$1"
) 2>/dev/null
resume_recorded() { # NAME
    ! recorded_runs "$1" || kill -s CONT "$record_pid" || ! recorded_runs "$1"
}

keep_records() { tidy_records && mark "verifiers/$$" && start_time $$ >"$DIR/verifiers/$$"; }
release_records() {
    [ -d "$DIR/known" ] || [ -d "$DIR/verifiers" ] || return 0
    rm -f "$DIR/verifiers/$$"
    alone tidy
}
tidy_records() {
    for verifier in "$DIR"/verifiers/*; do
        [ -e "$verifier" ] || continue
        [ "$(start_time "${verifier##*/}")" = "$(cat "$verifier" 2>/dev/null)" ] || rm -f "$verifier"
    done
    rmdir "$DIR/verifiers" 2>/dev/null
    for user in verifiers on stopping restart abandoned; do
        if has_files $user; then return 0; fi
    done
    [ -e "$DIR/lease" ] || rm -rf "$DIR/known"
}

# -- Successors: which process has replaced a recorded one that has exited?

# The `start` command passes this value on in FAULTLINE_PROCESS.
start_tag() { say "$DIR/$1/"; } # NAME
tagged() { containing "FAULTLINE_PROCESS=$(start_tag "$1")" /proc/[0-9]*/environ | tr '\n' ' '; } # NAME
descends_from() { # PID 'PID...': a process counts as its own descendant
    ancestor=$1
    while runs "$ancestor"; do
        case " $2 " in *" $ancestor "*) return 0 ;; esac
        ancestor=$stat_parent
    done
    return 1
}
may_be_detached() { # NAME: succeeds if `su`, a supervisor or an operator may have started it, without the tag
    [ ! -e "$DIR/started/$1" ] || [ "$(start_status "$1")" = 0 ] || [ -e "$DIR/abandoned/$1" ]
}
is_foreign() { [ -n "$2" ] && case " $(recorded "$1" foreign) " in *" $2 "*) ;; *) false ;; esac; } # NAME PID
foreign_problem() { # NAME PID
    say "was not restarted, because process $2 appeared during its fault, with the same command line. If that is not" \
        "$1, $(service "$1" start_advice)"
}

# The kinds of evidence that a process is the successor. Each outweighs all weaker ones together.
SAME_PROGRAM=1 SAME_ARGUMENTS=2 FROM_START=4

is_proven() { # NAME PID: succeeds if it has the recorded command line, or the `start` command has started it
    runs "$2" || return 1
    [ "$(arguments "$2")" = "$(recorded "$1" arguments)" ] || descends_from "$2" "$(tagged "$1")"
}
successors() ( # NAME MINIMUM PID...: prints those with the most evidence, if that reaches the minimum
    process=$1 highest=$2 best=
    shift 2
    [ $# != 0 ] && load_record "$process" || exit 0
    program=$(recorded "$process" program) expected=$(recorded "$process" arguments)
    launched=$(recorded "$process" launched) own=$(tagged "$process")
    is_start_under_way=false
    if [ -n "$launched" ] && [ -n "$own" ] && [ $(($(ticks) - launched)) -lt $START_TICKS ]; then
        is_start_under_way=true
    fi

    for candidate; do
        # A process that ran next to the recorded one is not its successor.
        if ! runs "$candidate" || [ "$stat_start" -lt "$record_time" ]; then continue; fi
        started=$stat_start actual=$(arguments "$candidate")
        # A fork has the command line of its parent until it runs another program.
        case " $* " in *" $stat_parent "*) [ "$(arguments "$stat_parent")" != "$actual" ] || continue ;; esac

        sum=0
        if read -r comm <"/proc/$candidate/comm" && [ "$comm" = "$program" ]; then sum=$SAME_PROGRAM; fi
        if [ "$actual" = "$expected" ]; then sum=$((sum + SAME_ARGUMENTS)); fi
        if descends_from "$candidate" "$own"; then
            sum=$((sum + FROM_START))
        elif $is_start_under_way; then
            continue
        elif [ $sum = $SAME_PROGRAM ]; then
            if [ -z "$launched" ] || [ "$started" -lt "$launched" ] || ! may_be_detached "$process"; then continue; fi
        fi

        if [ $sum -gt "$highest" ]; then highest=$sum best=; fi
        if [ $sum = "$highest" ]; then best="$best $candidate"; fi
    done
    say "$best"
) 2>/dev/null
