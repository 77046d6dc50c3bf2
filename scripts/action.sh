#!/usr/bin/env bash
# The steps of action.yml. Usage: scripts/action.sh key|install|test
# BROKERS, LABS, ARGUMENTS and REQUIRE_SAFE hold the action's inputs.
set -euo pipefail
source=$(cd "$(dirname "$0")/.." && pwd)
bin=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab/bin
read -ra brokers <<<"${BROKERS//,/ }"

# A downloaded action has no commit, so its files identify the executable.
fingerprint() {
  (cd "$source" && find go.mod go.sum assert brokers cmd compose evidence expected gate internal labs observe report sandbox scenario servicetest -type f -print0 |
    LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum | cut -c1-16)
}

install_rabbitmq() {
  [ ! -e /usr/lib/rabbitmq/bin/rabbitmq-server ] || return 0
  local sudo=() && [ "$(id -u)" = 0 ] || sudo=(sudo)
  "${sudo[@]}" apt-get update -qq
  "${sudo[@]}" apt-get install -qq --no-install-recommends rabbitmq-server
}

# Ubuntu's AppArmor denies a user the sandbox's overlay. A hosted runner ends with its job, so nothing stays changed.
allow_overlay() {
  local setting=kernel.apparmor_restrict_unprivileged_userns
  if [ "${RUNNER_ENVIRONMENT:-}" = github-hosted ] && [ "$(sysctl -n $setting 2>/dev/null)" = 1 ]; then
    sudo -n sysctl -qw $setting=0 || echo "without an overlay, the program can write only in its working folder" >&2
  fi
}

case $1 in
key)
  echo "key=mqlab-$(uname -m)-$(fingerprint)-$(IFS=- && echo "${brokers[*]}")${LABS:+-labs}" >>"$GITHUB_OUTPUT"
  echo "folder=${bin%/bin}" >>"$GITHUB_OUTPUT"
  ;;
install)
  # Go fetches the toolchain that mqlab needs, and the job keeps its own version of Go.
  [ -x "$bin/mqlab" ] || GOTOOLCHAIN=auto GOFLAGS='' GOWORK=off CGO_ENABLED=0 \
    go build -C "$source" -buildvcs=false -o "$bin/mqlab" ./cmd/mqlab
  echo "$bin" >>"$GITHUB_PATH"
  if [ -n "${LABS:-}" ] && [ ${#brokers[@]} != 0 ]; then exec "$bin/mqlab" broker install "${brokers[@]}" --broker container; fi
  allow_overlay
  if [[ " ${brokers[*]} " == *" rabbitmq "* ]]; then install_rabbitmq; fi
  if [ ${#brokers[@]} != 0 ]; then "$bin/mqlab" broker install "${brokers[@]}"; fi
  ;;
test)
  # xargs splits the arguments at spaces and quotes, and expands nothing.
  words=$(xargs -r printf '%s\n' <<<"$ARGUMENTS") && arguments=()
  [ -z "$words" ] || mapfile -t arguments <<<"$words"
  reports=(--runs mqlab-report/runs --junit mqlab-report/junit.xml --json mqlab-report/report.json --sarif mqlab-report/mqlab.sarif)
  mkdir -p mqlab-report
  if [ -n "${LABS:-}" ]; then
    # real takes the images that the install step has pulled, and fails if a lab cannot run.
    MQLAB_BROKER=${MQLAB_BROKER:-real} exec "$bin/mqlab" run '*/*' --labs "$LABS" --html mqlab-report/labs.html "${reports[@]}" "${arguments[@]}"
  fi
  # The default must not override the key in mqlab.yaml.
  [ "${REQUIRE_SAFE:-false}" = false ] || arguments+=(--require-safe="$REQUIRE_SAFE")
  MQLAB_BROKER=${MQLAB_BROKER:-native} exec "$bin/mqlab" test "${reports[@]}" "${arguments[@]}"
  ;;
esac
