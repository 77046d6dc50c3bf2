# shellcheck shell=bash
# Container engine functions, sourced by scripts/test.sh.
engine_pid= engine_dir=

# unmount_leftovers removes the mounts of the engines of a killed run. They hold IP addresses that new containers get,
# and a sandbox gets no overlay while the temporary folder has a mount point inside.
unmount_leftovers() {
  local stale dir
  awk -v tmp="${TMPDIR:-/tmp}" '$2 ~ "^" tmp "/mqlab[.-][^/]*/" {print $2}' /proc/mounts | sort -r | while read -r stale; do
    dir=$(grep -oE '^.*/mqlab[.-][^/]*' <<<"$stale")
    kill -0 "$(cat "$dir"/*pid 2>/dev/null)" 2>/dev/null || umount "$stale"
  done
}

# start_engine DIR starts a private engine with its socket in DIR, unless an engine already runs.
start_engine() {
  if docker version >/dev/null 2>&1; then return 0; fi
  if [ -n "${DOCKER_HOST:-}" ]; then echo "no engine answers at $DOCKER_HOST" && return 1; fi
  if [ "$(id -u)" != 0 ]; then echo "starting an engine requires root" && return 1; fi
  # Images are cached between runs. A concurrent run gets a temporary image store.
  local data=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab/engine
  mkdir -p "${data%/*}" && exec {engine_lock}>"$data.lock"
  flock -n "$engine_lock" || data=$1/engine
  export DOCKER_HOST=unix://$1/engine.sock
  dockerd --data-root "$data" --exec-root "$1/engine.run" --pidfile "$1/engine.pid" -H "$DOCKER_HOST" >"$1/engine.log" 2>&1 &
  engine_pid=$! engine_dir=$1
  until docker version >/dev/null 2>&1; do
    if ! kill -0 "$engine_pid" 2>/dev/null; then engine_pid= && tail -3 "$1/engine.log" && return 1; fi
    sleep 0.2
  done
  docker system prune -f --volumes >/dev/null # leftovers of a killed run
}

# stop_engine stops the private engine and its containers, and unmounts its network namespaces.
stop_engine() {
  [ -n "$engine_pid" ] || return 0
  kill "$engine_pid" && wait "$engine_pid"
  awk -v dir="$engine_dir/" 'index($2, dir) == 1 {print $2}' /proc/mounts | xargs -r umount
}

# export_images [IMAGE...] builds the local images and makes mqlab use them.
export_images() {
  local exports
  exports=$(scripts/images.sh "$@") && eval "$(grep '^export MQLAB_IMAGE_' <<<"$exports")"
}
