#!/usr/bin/env bash
# Makes a Gitea instance in the current folder, with a repository whose new issues go to a webhook.
set -euo pipefail

mkdir -p custom/conf
cat >custom/conf/app.ini <<END
I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true ; other entries need root for Debian's packages
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = $PORT
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[webhook]
ALLOWED_HOST_LIST = loopback
[cron.update_checker]
ENABLED = false
END

gitea=("$(dirname "$0")/conda/bin/gitea" --work-path "$PWD")
"${gitea[@]}" migrate
"${gitea[@]}" admin user create --username tester --password only-for-this-test --email tester@example.test --must-change-password=false
"${gitea[@]}" web &
trap 'kill $! && wait' EXIT

post() {
  curl --silent --fail --retry 60 --retry-delay 1 --retry-connrefused --user tester:only-for-this-test --json "$2" "http://127.0.0.1:$PORT/api/v1/$1"
}
post user/repos '{"name": "shop"}'
post repos/tester/shop/hooks '{"type": "gitea", "active": true, "events": ["issues"], "config": {"url": "http://localhost:12112/hook", "content_type": "json"}}'
