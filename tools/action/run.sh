#!/usr/bin/env bash
# dissent-ci: replays the repros, hunts, and writes a summary. It is the logic of the GitHub Action,
# and runs in any CI system. Its settings are variables; see docs/github-action.md.
set -uo pipefail

adapter=${DISSENT_ADAPTER:-dissent.yaml}
repros=${DISSENT_REPROS:-}
hunt_seconds=${DISSENT_HUNT_SECONDS:-600}
out=${DISSENT_OUT:-dissent-results}
status=0

refuse() {
  echo "dissent-ci: $1" >&2
  exit 254
}

[ $# = 0 ] || refuse 'it takes no arguments; see docs/github-action.md'
[ -n "$repros" ] || [ "$hunt_seconds" != 0 ] || refuse 'nothing to test: name the repros, or give the hunt time'
case $out in /*) ;; *) out=./$out ;; esac
summary=$out/summary.md
{ mkdir -p "$out" && : >"$summary"; } || refuse "cannot write to $out"
dissent=$(dirname "$0")/dissent
[ -x "$dissent" ] || dissent=dissent

# Keeps the more severe of two exit codes.
record() {
  local code
  for code in 1 3 255 254 "$status" "$1"; do
    if [ "$code" != 0 ] && { [ "$code" = "$status" ] || [ "$code" = "$1" ]; }; then
      status=$code
      return
    fi
  done
}

# step COMMAND SUBJECT LINES FLAG...: each of the lines is one more argument, and is never evaluated.
step() {
  local command=$1 subject=$2 lines=$3 line code
  shift 3
  [ -z "${DISSENT_KNOWN:-}" ] || set -- "$@" "--known=$DISSENT_KNOWN"
  while read -r line; do
    line=${line%$'\r'}
    [ -z "$line" ] || set -- "$@" "$line"
  done <<<"$lines"
  "$dissent" "$command" "--out=$out/$command" "$@" -- "$subject" 2>&1 | tee "$out/$command.log"
  code=${PIPESTATUS[0]}
  record "$code"
  case $code in
    0) line=passed ;;
    1 | 3) line=failed ;;
    2) line=inconclusive ;;
    *) line='could not finish' ;;
  esac
  {
    printf '## dissent %s: %s (exit code %s)\n\n' "$command" "$line" "$code"
    # Indented, so that no output is read as Markdown. GitHub refuses a summary above 1 MiB.
    tail -c 100000 "$out/$command.log" | LC_ALL=C tr '\r' '\n' | LC_ALL=C sed 's/^/    /'
    echo
  } >>"$summary"
}

# The output quotes the logs of nodes, which the runner must not take for its commands.
if [ -n "${GITHUB_ACTIONS:-}" ]; then
  token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
  echo "::stop-commands::$token"
  trap 'echo "::$token::"' EXIT
fi

if [ -n "$repros" ]; then
  step replay "$repros" "${DISSENT_REPLAY_ARGS:-}" "--time-budget=${DISSENT_REPLAY_SECONDS:-60}"
fi
if [ "$hunt_seconds" != 0 ] && [ "$status" != 130 ]; then
  step hunt "$adapter" "${DISSENT_HUNT_ARGS:-}" "--time-budget=$hunt_seconds" \
    "--world=${DISSENT_WORLD:-sim}" ${DISSENT_HUNT_CORPUS:+"--corpus=$DISSENT_HUNT_CORPUS"} \
    "--seed=${DISSENT_FIRST_SEED:-${GITHUB_RUN_NUMBER:-$(date +%y%j)}000000}"
fi

[ -z "${GITHUB_STEP_SUMMARY:-}" ] || cat "$summary" >>"$GITHUB_STEP_SUMMARY"
[ -z "${GITHUB_OUTPUT:-}" ] || echo "exit-code=$status" >>"$GITHUB_OUTPUT"
exit "$status"
