# shellcheck shell=bash
# shellcheck disable=SC2154  # The caller defines `steps`.
# Chooses and runs the steps of the gate. A step is a function that passes, fails, or prints `skipped: REASON` and exits with 77.

passed=0 failures=() skips=() not_run=() running='' lane=''
log=$(mktemp) lane_log=$(mktemp)
trap 'rm -f "$log" "$lane_log"; [ -z "$running" ] || kill "$running"; [ -z "$lane" ] || kill "$lane"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# Usage: step FUNCTION LIMIT
# LIMIT is a duration of timeout(1). A step that exceeds it fails, and its process group is killed.
step() {
  local name=$1 limit=$2 began=$SECONDS status=0 reasons follower
  printf '\n== %s\n' "$name"
  : >"$log"
  # The output goes to a file, because a process that outlives the step would keep a pipe open.
  timeout --kill-after 30 "$limit" bash -euo pipefail -c "$(declare -f); $name" </dev/null >>"$log" 2>&1 &
  running=$!
  tail --lines +1 --follow --sleep-interval 0.1 --pid "$running" "$log" &
  follower=$!
  wait "$running" || status=$?
  running=''
  wait "$follower"
  echo "-- $name: $((SECONDS - began)) s"
  # Tests can skip too. With one thread, Rust's test harness prints the test's name on the same line.
  mapfile -t reasons < <(sed -nE "s/^(test .* \.\.\. )?skipped: /$name: /p" "$log" | sort -u)
  skips+=("${reasons[@]}")
  case $status in
    0) passed=$((passed + 1)) ;;
    77) [ ${#reasons[@]} -gt 0 ] || failures+=("$name: exit status 77 without a reason") ;;
    124) failures+=("$name: ran out of time") ;;
    *) failures+=("$name: exit status $status") ;;
  esac
}

# Usage: run_named NAME...
# Runs these steps in the order of `steps`, whose entries are "NAME LANE LIMIT KIND [MINUTES]".
run_named() {
  local name entry limit kind
  for name; do
    [[ " ${steps[*]%% *} " == *" $name "* ]] || { echo "unknown step \`$name\`; expected \`all\` alone, or: ${steps[*]%% *}" >&2; exit 2; }
  done
  for entry in "${steps[@]}"; do
    read -r name _ limit kind _ <<<"$entry"
    [[ " $* " == *" $name "* ]] || continue
    case $kind in
      always | named) step "$name" "$limit" ;;
      *) recorded_step "$name" "$limit" ;;
    esac
  done
}

# Usage: choose_steps [all]
# Puts the names of the standard steps, or of all but the `named` ones, into the arrays `main`, `side` and `last`.
choose_steps() {
  local entry name place kind
  main=() side=() last=()
  for entry in "${steps[@]}"; do
    read -r name place _ kind _ <<<"$entry"
    [[ $kind == always || (${1:-} == all && $kind != named) ]] || continue
    case $place in
      main) main+=("$name") ;;
      side) side+=("$name") ;;
      last) last+=("$name") ;;
    esac
  done
}

# Usage: start_lane COMMAND...
# Starts a command that runs steps and prints their summary. It yields to the other steps, but at the lowest priority a slow
# machine would starve it until its time limit.
start_lane() {
  nice -n 10 "$@" </dev/null >"$lane_log" 2>&1 &
  lane=$!
}

# Waits for that command, prints its output, and adds its results to ours.
join_lane() {
  local status=0 count results
  wait "$lane" || status=$?
  lane=''
  sed '/^== summary/,$d' "$lane_log"
  results=$(sed -n '/^== summary/,$p' "$lane_log")
  mapfile -t -O ${#skips[@]} skips < <(sed -n 's/^SKIPPED  //p' <<<"$results")
  mapfile -t -O ${#failures[@]} failures < <(sed -n 's/^FAILED   //p' <<<"$results")
  count=$(sed -nE 's/^steps: ([0-9]+) passed.*/\1/p' <<<"$results")
  if [ -n "$count" ]; then passed=$((passed + count)); else failures+=("the background steps: exit status $status"); fi
}

# Lists the costly steps that had no turn, the skips and the failures. Fails if a step has failed, or if NO_SKIPS is set and
# anything was skipped.
summary() {
  local line
  printf '\n== summary, after %d min\n' $((SECONDS / 60))
  [ ${#not_run[@]} = 0 ] || echo "NOT RUN  ${not_run[*]}"
  for line in "${skips[@]}"; do echo "SKIPPED  $line"; done
  for line in "${failures[@]}"; do echo "FAILED   $line"; done
  echo "steps: $passed passed, ${#failures[@]} failed, ${#skips[@]} skipped"
  [[ ${#failures[@]} == 0 && (-z ${NO_SKIPS:-} || ${#skips[@]} == 0) ]]
}
