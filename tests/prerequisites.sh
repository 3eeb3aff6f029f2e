# shellcheck shell=bash
# Status 77 means only that this machine lacks a prerequisite, which the last line of output names.

skip() { echo "skipped: $*"; exit 77; }

needs() {
  local tool
  for tool; do command -v "$tool" >/dev/null || skip "\`$tool\` is missing"; done
}

# Usage: download WHAT COMMAND...
# Runs Maven, pip, npm, Go or micromamba. Skips if it cannot reach its registry; a time-out or a wrong manifest is a failure.
download() {
  local output status=0
  local unreachable='Could not transfer|No plugin found for prefix|connection broken by|dial tcp|ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ENETUNREACH|Download error'
  output=$(timeout --foreground 600 "${@:2}" 2>&1) || status=$?
  [ "$status" != 0 ] || return 0
  tail -n 20 <<<"$output" >&2
  [[ $status == 124 || ! $output =~ $unreachable ]] || skip "cannot reach the registry to download $1"
  echo "cannot install $1: \`$2\` exited with status $status" >&2
  exit 1
}

# Sets `jdk_25` to the directory of a JDK 25, which whole Kafka needs.
find_jdk_25() {
  for jdk_25 in "${FAULTLINE_JDK:-}" "${JAVA_HOME:-}" "${JAVA_HOME_25_X64:-}" /usr/lib/jvm/*; do
    if [ -x "$jdk_25/bin/javac" ] && grep -qs '^JAVA_VERSION="25[."]' "$jdk_25/release"; then return 0; fi
  done
  skip "JDK 25 is missing"
}
