#!/usr/bin/env bash
# Builds local images of the brokers, the reaper, mqlab and a test project on a machine that has a container
# engine but no registry access. The images consist of installed Debian packages and the jars
# from `mqlab broker install`. Prints the export lines that make mqlab use the images. An
# up-to-date broker image is reused. To build a subset: images.sh kafka ryuk
set -euo pipefail
cd "$(dirname "$0")/.."
cache=${XDG_CACHE_HOME:-$HOME/.cache}/mqlab
work=$(mktemp -d)
id= # the temporary container of archive
finish() {
  local left
  left=$(docker ps -aq --filter "label=mqlab.state=$work/state" 2>/dev/null) || true
  if [ -n "$left$id" ]; then docker rm -fv $left $id >/dev/null 2>&1 || true; fi
  rm -rf "$work"
}
trap finish EXIT
[ $# -gt 0 ] || set -- rabbitmq kafka rocketmq pulsar ryuk mqlab python postgres

# files PACKAGE... lists the files of the packages and their dependencies, except
# documentation.
files() {
  apt-cache depends --recurse --installed --no-recommends --no-suggests --no-conflicts --no-breaks --no-replaces --no-enhances \
    "$@" base-files base-passwd bash coreutils dash grep hostname libc-bin mawk netbase sed |
    grep -E '^[a-z0-9]' | sed 's/:any$//' | sort -u >"$work/packages"
  dpkg-query -W -f '${db:Status-Status} ${binary:Package}\n' $(cat "$work/packages") 2>/dev/null >"$work/status" || true # fails for virtual packages
  sed -n 's/^installed //p' "$work/status" >"$work/installed"
  # /bin, /sbin and /lib* are symlinks into /usr and must remain symlinks.
  dpkg-query -L $(cat "$work/installed") | sed -nE '/^\/usr\/share\/(doc|man|locale|info|lintian|i18n|perl|zoneinfo)\//d; /^\/usr\/lib\/[^/]*\/perl/d; s,^/(bin|sbin|lib|lib32|lib64)/,/usr/\1/,; /^\/[^.]/p' >"$work/all"
  printf '%s\n' /bin /sbin /lib /lib64 /etc/passwd /etc/group /etc/nsswitch.conf >>"$work/all"
  sort -u "$work/all" | while read -r f; do if [ -e "$f" ] || [ -L "$f" ]; then echo "${f#/}"; fi; done
}

# pack TAG LIST [TAR OPTION...] imports the listed files as an image, with the options in the
# array config.
pack() {
  local tag=$1 list=$2
  shift 2
  # Status 1 means that an entry has changed while tar read it. The list includes /tmp and /run, which change all the time.
  { tar -C / -c --no-recursion "$@" -T "$list" || [ $? = 1 ]; } | docker import "${config[@]}" - "$tag" >/dev/null
}

# jars PRODUCT FOLDER builds a Java image with the product's jars in FOLDER.
jars() {
  local dir
  dir=$(ls -d "$cache/$1"-*/lib 2>/dev/null | sort -V | tail -1)
  [ -n "$dir" ] || { echo "$1: no jars are installed (mqlab broker install $1)" >&2 && return 1; }
  [ -s "$work/java" ] || { files openjdk-17-jre-headless >"$work/java" && home=$(ls -d /usr/lib/jvm/java-17-openjdk-*/bin); }
  (cat "$work/java" && cd / && find "${dir#/}" -name '*.jar') >"$work/list"
  version=$(basename "$(dirname "$dir")" | sed "s/^$1-//")
  config=(--change "ENV PATH=$home:/usr/sbin:/usr/bin:/sbin:/bin" --change 'WORKDIR /tmp')
  pack "mqlab-local/$1:$version" "$work/list" --transform "s,^${dir#/},${2#/},"
  archive "$1" "mqlab-local/$1:$version"
}

# archive PRODUCT TAG runs the broker once and adds the resulting class-data archive (JEP 350)
# to the image. Kafka's image also gets a freshly formatted store.
archive() {
  [ -x "$work/bin/mqlab" ] || go build -o "$work/bin/mqlab" ./cmd/mqlab
  env "MQLAB_IMAGE_${1^^}=$2" "MQLAB_JAVA_OPTS=-XX:ArchiveClassesAtExit=/tmp/$1.jsa" MQLAB_STATE="$work/state" TESTCONTAINERS_RYUK_DISABLED=true \
    "$work/bin/mqlab" broker up "$1" --broker container >&2
  id=$(docker ps -q --filter "label=mqlab.state=$work/state")
  docker stop -t 120 "$id" >/dev/null
  mkdir -p "$work/opt/mqlab"
  docker cp "$id:/tmp/$1.jsa" - | tar -x -C "$work/opt/mqlab"
  if [ "$1" = kafka ]; then docker cp "$id:/tmp/formatted" - | tar -x -C "$work/opt/mqlab"; fi
  docker rm -v "$id" >/dev/null
  id=$(docker create "$2" sh)
  tar -C "$work" -c opt | docker cp - "$id:/"
  docker commit --change "LABEL mqlab.made=$made" "$id" "$2" >/dev/null
  docker rm -v "$id" >/dev/null
  id=
  rm -r "$work/opt"
}

# program NAME PACKAGE TAG builds an image with a static Go executable.
program() {
  mkdir -p "$work/$1/tmp" && chmod 1777 "$work/$1/tmp"
  CGO_ENABLED=0 go build -ldflags='-s -w' -o "$work/$1/$1" "$2"
  tar -C "$work/$1" -c "$1" tmp | docker import --change "ENTRYPOINT [\"/$1\"]" --change 'WORKDIR /tmp' --change 'ENV HOME=/tmp' - "$3" >/dev/null
}

for image; do
  # An image depends only on the installed packages, the product's files and this script.
  made=$({ echo "$image" && dpkg-query -W && cat scripts/images.sh "compose/$image"/* 2>/dev/null || true; } | sha256sum | cut -c1-16)
  found=$(docker images --filter "label=mqlab.made=$made" --format '{{.Repository}}:{{.Tag}}' | head -1)
  if [ -n "$found" ]; then echo "export MQLAB_IMAGE_${image^^}=$found" && continue; fi
  case $image in
  rabbitmq)
    # Omitting unused plugins and preloading the modules halves the start time.
    files rabbitmq-server |
      grep -vE '/plugins/(accept|amqp10_client|base64|eetcd|getopt|gun|jose|prometheus|quantile|rabbitmq_(a|c|e|f|j|mqtt|peer|prom|r|s|t|web_[ms]))' >"$work/list"
    modules=$(sed -n 's,.*/ebin/\(.*\)[.]beam$,\1,p' "$work/list" | sort -u | tr '\n' ' ')
    version=$(dpkg-query -W -f '${Version}' rabbitmq-server | sed 's/[-+].*//')
    # Debian's command on the PATH is a wrapper that changes the user.
    config=(--change 'ENV PATH=/usr/lib/rabbitmq/bin:/usr/sbin:/usr/bin:/sbin:/bin' --change 'WORKDIR /tmp' --change "LABEL mqlab.made=$made"
      --change "ENV RABBITMQ_BOOT_MODULE=\"code ensure_modules_loaded $modules -s rabbit\"")
    pack "mqlab-local/rabbitmq:$version" "$work/list"
    ;;
  kafka) jars kafka /opt/kafka/libs ;;
  rocketmq) jars rocketmq /home/rocketmq/rocketmq-5.5.0/lib ;;
  pulsar) jars pulsar /pulsar/lib ;;
  python)
    files python3-pika python3-psycopg2 >"$work/list"
    version=3 config=(--change 'ENV PATH=/usr/bin' --change "LABEL mqlab.made=$made")
    pack mqlab-local/python:$version "$work/list"
    ;;
  postgres)
    version=$(ls /usr/lib/postgresql | sort -V | tail -1)
    files "postgresql-$version" | grep -vE 'LLVM|libz3|/bitcode/|llvmjit' >"$work/list" # the compiler of queries is half the size
    config=(--change "ENV PATH=/usr/lib/postgresql/$version/bin:/usr/bin" --change "LABEL mqlab.made=$made")
    pack "mqlab-local/postgres:$version" "$work/list"
    ;;
  ryuk) version=1 && program ryuk ./compose/reaper mqlab-local/ryuk:$version ;;
  mqlab) program mqlab ./cmd/mqlab mqlab-local/mqlab:latest && continue ;;
  *) echo "no image is named $image" >&2 && exit 2 ;;
  esac
  echo "export MQLAB_IMAGE_${image^^}=mqlab-local/$image:$version"
done
