# ---- The same in every script of Faultline: carrying the steps out, and taking them back ----

DIR=${FAULTLINE_DIR:-/run/faultline}/$HOST    # what is in force, so that it can be taken back whatever happens
LEASE=${FAULTLINE_LEASE:-15}  # seconds without a sign of life after which all is taken back
TABLE='inet faultline'        # nftables: all rules of ours are in this table
HANDLE=fa17                   # tc: queues of ours have this handle
PROTO=217                     # routes of ours have this protocol

say() { printf '%s\n' "$*"; }
fail() { printf '%s\n' "$*" >&2; return 1; }
uptime_cs() { read -r up _ </proc/uptime; say "${up%.*}${up#*.}"; }    # hundredths of a second; no clock fault moves it

# -- Cuts: chains of our own table. Adding what is there and deleting it in one transaction succeeds in any state.

uncut() { # CHAIN
    case $(net nft list chain $TABLE "$1" 2>/dev/null) in
        *'packets '[1-9]*) ;;
        *'packets 0'*) say "$1 matched no packet" ;;
    esac
    gone || net nft -f - <<RULES
add table $TABLE
add chain $TABLE $1
flush chain $TABLE $1
delete chain $TABLE $1
RULES
}
reset() { # FILTER: both ends of the open connections that it names get RST
    net ss --no-header --tcp --kill "$1" >/dev/null
}

# -- Slow and lossy lines: a class with a netem below a root queue of ours. What no filter names passes untouched.

shape() { # CLASS NETEM...
    class=$1; shift
    root=$(net tc qdisc show dev "$DEV") || return 1
    case $root in
        *"qdisc htb $HANDLE: root"*) ;;
        *) net tc qdisc add dev "$DEV" root handle $HANDLE: htb default 0 || return 1 ;;
    esac
    net tc class add dev "$DEV" parent $HANDLE: classid "$HANDLE:$class" htb rate 100gbit quantum 60000 &&
    net tc qdisc add dev "$DEV" parent "$HANDLE:$class" handle "$class:" netem "$@"
}
match() { # CLASS PROTOCOL MATCH...
    class=$1 protocol=$2; shift 2
    # One priority for each class and protocol: so they can be deleted together.
    case $protocol in ip) prio=$((0x$class * 2)) ;; *) prio=$((0x$class * 2 + 1)) ;; esac
    net tc filter add dev "$DEV" parent $HANDLE: protocol "$protocol" prio $prio u32 "$@" flowid "$HANDLE:$class"
}
unshape() { # CLASS
    ! gone || return 0
    classes=$(net tc class show dev "$DEV") || return 1
    case "$classes " in *"class htb $HANDLE:$1 "*) ;; *) return 0 ;; esac
    filters=$(net tc filter show dev "$DEV" parent $HANDLE:) || return 1
    for prio in $((0x$1 * 2)) $((0x$1 * 2 + 1)); do
        case $filters in *"pref $prio "*) net tc filter del dev "$DEV" parent $HANDLE: prio $prio || return 1 ;; esac
    done
    net tc class del dev "$DEV" classid "$HANDLE:$1"
}

# -- Routes that lead nowhere.

# Each step has its own metric, so that overlapping steps do not remove each other's routes.
lose_route() { # STEP KIND PREFIX
    case $3 in *:*) family=-6 ;; *) family=-4 ;; esac
    all=$(net ip $family route show exact "$3" | wc -l) ours=$(net ip $family route show exact "$3" proto $PROTO | wc -l)
    [ "$all" = "$ours" ] || { fail "a route to $3 already exists and will not be replaced"; return 1; }
    net ip route add "$2" "$3" proto $PROTO metric "$1"
}
find_route() { # STEP KIND PREFIX
    ! gone || return 0
    case $3 in *:*) family=-6 ;; *) family=-4 ;; esac
    found=$(net ip $family route show exact "$3" proto $PROTO metric "$1") || return 1
    [ -z "$found" ] || net ip route del "$2" "$3" proto $PROTO metric "$1"
}

# -- Disks.

fill() { # STEP DIRECTORY BYTES-LEFT
    free=$(stat -f -c '%a * %S' "$2") && free=$(($free)) || return 1
    [ "$free" -gt "$3" ] || return 0
    fallocate -l $((free - $3)) "$2/.faultline-$1"
}
disk_of() { # DIRECTORY: the number of the whole disk, as cgroups name it
    source=$(findmnt --noheadings --nofsroot --output SOURCE --target "$1") || return 1
    [ -b "$source" ] || { fail "$1 is on $source, which is not a local block device"; return 1; }
    number=$(stat -L -c '0x%t 0x%T' "$source") && number=$((${number% *})):$((${number#* }))
    if [ -e "/sys/dev/block/$number/partition" ]; then cat "/sys/dev/block/$number/../dev"; else say "$number"; fi
}
io_max() { # NAME: the file with the bounds of a process, whether or not it is there
    need_running "$1" && pid=$(service "$1" pid) || return 1
    say "/sys/fs/cgroup$(sed -n 's/^0:://p' "/proc/$pid/cgroup")/io.max"
}
limit_disk() { # STEP NAME DIRECTORY BOUNDS
    if awaits_process "$1" "$2"; then return 0; fi
    record "$2" && file=$(io_max "$2") && disk=$(disk_of "$3") && mkdir -p "$DIR/io/$2" || return 1
    if [ ! -e "$DIR/io/$2/before" ]; then
        [ -e "$file" ] || { : >"$DIR/io/$2/counted" && service "$2" count; } || return 1
        before=$(grep "^$disk " "$file") || before="$disk rbps=max wbps=max riops=max wiops=max"
        printf '%s\n%s\n' "$file" "$before" >"$DIR/io/$2/before"
    fi
    say "$4" >"$DIR/io/$2/step-$1" && bound_disk "$2"
}
free_disk() { # STEP NAME
    [ -d "$DIR/io/$2" ] || return 0                   # it remains after a failed attempt, which is then repeated
    rm -f "$DIR/io/$2/step-$1" || return 1
    [ ! -e "$DIR/io/$2/before" ] || bound_disk "$2" || return 1
    case $(ls "$DIR/io/$2") in *step-*) return 0 ;; esac
    [ ! -e "$DIR/io/$2/counted" ] || service "$2" uncount || return 1
    rm -rf "$DIR/io/$2"
}
bound_disk() { # NAME: of all steps in force, and of what was there before them, the smallest bound holds
    { read -r file; read -r before; } <"$DIR/io/$1/before"
    [ -e "$file" ] || return 0                        # it ended with its process
    say "$before" >"$file" || return 1
    { say "${before#* }"; cat "$DIR/io/$1"/step-* 2>/dev/null; } | tr ' ' '\n' | grep '=[0-9]' | sort -t = -k 2 -nr |
        while read -r bound; do say "${before%% *} $bound" >"$file" || return 1; done
}

# -- Clocks.

move_clock() { # STEP SECONDS
    [ ! -e "$DIR/clock-$1" ] || return 0
    : >"$DIR/clock-$1" && date --set="$2 seconds" >/dev/null
}
move_clock_back() { # STEP SECONDS
    [ -e "$DIR/clock-$1" ] || return 0
    date --set="$2 seconds" >/dev/null && rm -f "$DIR/clock-$1"
}

# -- What steps need. Each of these says what is missing, and changes nothing.

need_tools() {
    for tool; do command -v "$tool" >/dev/null || { fail "\`$tool\` is not installed"; missing=1; }; done
}
need_nft() {
    # In a network of its own, which ends with the command.
    unshare -n nft 'add table inet t; add chain inet t c { type filter hook input priority -300; }' ||
        { fail 'nftables is not usable on this host'; missing=1; }
}
need_reset() {
    need_tools ss
    config=$(cat "/boot/config-$(uname -r)" 2>/dev/null || zcat /proc/config.gz 2>/dev/null)
    case $config in *'CONFIG_INET_DIAG_DESTROY is not set'*) fail 'this kernel cannot reset connections (CONFIG_INET_DIAG_DESTROY is not set)'; missing=1 ;; esac
}
need_netem() {
    unshare -n sh -c 'tc qdisc add dev lo root handle 1: htb default 0 &&
        tc class add dev lo parent 1: classid 1:1 htb rate 1gbit && tc qdisc add dev lo parent 1:1 netem delay 1ms' ||
        { fail 'tc cannot use netem on this host: the module sch_netem or sch_htb is missing (Debian, Ubuntu: linux-modules-extra; RHEL: kernel-modules-extra)'; missing=1; }
    root=$(net tc qdisc show dev "$DEV" root) || missing=1
    case $root in
        '' | *" 0: root"* | *"$HANDLE: root"*) ;;
        *) fail "$DEV already has a custom qdisc, which will not be replaced: $root"; missing=1 ;;
    esac
}
need_address() { # ADDRESS...
    known=$(net ip -oneline address show) || { missing=1; return; }
    for address; do
        case $known in *" $address/"*) ;; *) fail "$address is not an address of this host: check the inventory or, in an export, pass --address"; missing=1 ;; esac
    done
}
need_process() {
    for name; do need_running "$name" || missing=1; done
}
need_own_disk() {
    for place; do
        [ -d "$place" ] || { fail "$place is not a directory"; missing=1; continue; }
        case $(stat -f -c %T "$place") in
            zfs | nfs* | smb* | v9fs) fail "$place is on a file system that cannot preallocate space (fallocate)"; missing=1 ;;
        esac
        [ "$(stat -c %d "$place")" != "$(stat -c %d /)" ] ||
            { fail "$place is on the root file system: specify a directory on a separate disk"; missing=1; }
    done
}
need_io_max() { # NAME DIRECTORY
    file=$(io_max "$1") && disk_of "$2" >/dev/null || { missing=1; return; }
    [ -w "$file" ] || service "$1" can_count ||
        { fail "$1 has no io.max: it needs a cgroup v2 of its own with the io controller"; missing=1; }
}
need_free_clock() {
    date --date='-1.5 seconds' >/dev/null 2>&1 || { fail '`date` cannot shift the clock on this host: install coreutils'; missing=1; }
    for comm in /proc/[0-9]*/comm; do
        read -r name <"$comm" || continue             # it has ended meanwhile
        case $name in
            systemd-timesyn | chronyd | ntpd | ntpsec | openntpd | phc2sys | ptp4l)
                fail "$name would correct the clock: stop it first (\`timedatectl set-ntp false\`)"; missing=1 ;;
        esac
    done 2>/dev/null
}
need_far_control() { # ADDRESS...: those that are cut off here
    # sudo and su drop the variable, but the login shell that has started them still has it.
    control=${CONTROL:-${SSH_CONNECTION:-$(inherited $$ SSH_CONNECTION)}}; control=${control%% *}
    for address; do
        [ "$address" != "$control" ] ||
            { fail "you are connected from $control, which these steps cut off: run from another host"; missing=1; }
    done
}
