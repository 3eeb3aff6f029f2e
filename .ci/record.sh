# shellcheck shell=bash
# shellcheck disable=SC2154  # The caller defines `steps`, and steps.sh the results.
# The record of the costly steps, and the order in which they take turns.
#
# .ci/passed/STEP has a line for the step's last pass, and one above it if a later run failed or skipped:
#
#   TIME passed|failed|skipped COMMIT SECONDS
#
# COMMIT ends with `-dirty` if the tree had uncommitted changes, and is `unknown` outside a checkout.
# A CI system that cannot commit sets CI_RECORD to a directory in its cache, which then gets the new lines.

current_commit() {
  local commit changes
  # Without .git, git would describe a repository that merely contains this directory.
  if [ -e .git ] && commit=$(git rev-parse --verify --quiet --short=12 HEAD) &&
    changes=$(git --no-optional-locks status --porcelain --untracked-files=normal -- . ':!.ci/passed'); then
    echo "$commit${changes:+-dirty}"
  else
    echo unknown
  fi
}

# Usage: last_run STEP [RESULT]
# Prints the step's newest line, or the newest with that result.
last_run() {
  local file
  for file in ${CI_RECORD:+"$CI_RECORD/$1"} ".ci/passed/$1"; do
    [ ! -f "$file" ] || cat "$file"
  done | sort --stable --reverse --key 1,1 | awk -v result="${2:-passed|failed|skipped}" '$2 ~ result && !found++'
}

# Usage: recorded_step STEP LIMIT
recorded_step() {
  local commit result=passed last_pass=''
  local began=$SECONDS failed=${#failures[@]} skipped=${#skips[@]} directory=${CI_RECORD:-.ci/passed}
  commit=$(current_commit)
  step "$1" "$2"
  # After an edit or a commit during the step, it has tested no single commit.
  [[ $commit == unknown || $commit == "$(current_commit)" ]] || commit=${commit%-dirty}-dirty

  [ ${#skips[@]} = "$skipped" ] || result=skipped
  [ ${#failures[@]} = "$failed" ] || result=failed
  [ $result = passed ] || last_pass=$(last_run "$1" passed)
  mkdir -p "$directory"
  printf '%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ) $result $commit $((SECONDS - began))" ${last_pass:+"$last_pass"} \
    >"$directory/$1"
}

# Prints the name, kind, expected minutes and last result of each costly step. The failed ones come first, and then the one
# that has waited longest. The order needs no history, which a shallow clone lacks.
queue() {
  local entry name kind minutes line time result
  for entry in "${steps[@]}"; do
    read -r name _ _ kind minutes <<<"$entry"
    [[ $kind == costly || $kind == all ]] || continue
    line=$(last_run "$name")
    # A skip counts as a turn, or a step that this machine cannot complete would use up the time of every run.
    read -r time result _ <<<"${line:-1 none}"
    [ "$result" != failed ] || time=0
    echo "$time $name $kind $minutes $result"
  done | LC_ALL=C sort --stable --key 1,1 | cut -d ' ' -f 2-
}

# Usage: describe_pass STEP
describe_pass() {
  local time commit count
  read -r time _ commit _ <<<"$(last_run "$1" passed)"
  if [ -z "$time" ]; then
    echo "never passed"
  elif [ -e .git ] && git merge-base --is-ancestor "${commit%-dirty}" HEAD 2>/dev/null; then
    count=$(git rev-list --count "${commit%-dirty}..HEAD")
    echo "passed on ${time%T*} at $commit (HEAD is $count ahead)"
  else
    echo "passed on ${time%T*} at $commit"
  fi
}

list_costly_steps() {
  local name kind minutes result notes
  queue | while read -r name kind minutes result; do
    notes=$(describe_pass "$name")
    [[ $result == passed || $result == none ]] || notes+="; its last run $result"
    [ "$kind" != all ] || notes+="; runs only in \`all\` or by name"
    printf '%-18s %2d min  %s\n' "$name" "$minutes" "$notes"
  done
}

# Usage: fits EXPECTED_MINUTES TOTAL_MINUTES
# Tests whether a step that starts now will safely end within the total, which counts from the start of the gate.
fits() {
  # Times vary by half on shared machines, and even a short step may first have to install its programs.
  local expected=$(($1 * 60)) min_margin=300
  local margin=$((expected / 2 > min_margin ? expected / 2 : min_margin))
  ((SECONDS + expected + margin <= $2 * 60))
}

# Usage: fill_time MINUTES
# Runs the costly steps that fit, in the order of the queue. One that has failed fails the gate until it has run again.
fill_time() {
  local waiting name kind minutes result
  waiting=$(queue)
  while read -r name kind minutes result; do
    if [ "$kind" = costly ] && fits "$minutes" "$1"; then
      run_named "$name"
    elif [ "$result" = failed ]; then
      failures+=("$name: its last run failed; repeat it with \`.ci/run $name\`")
    else
      not_run+=("$name")
    fi
  done <<<"$waiting"
}
