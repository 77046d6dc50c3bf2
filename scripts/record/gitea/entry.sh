framework='Gitea 1.25.5'
product='A new issue leads to a webhook. SQLite.'
packages=(conda gitea=1.25.5)
before=(./instance.sh)
request='POST http://127.0.0.1:PORT/api/v1/repos/tester/shop/issues'
message='{"title": "task-{n}"}'
command=(sh -c 'exec "$0" web --work-path "$PWD"' ./conda/bin/gitea)
flags=(--header "Authorization=Basic $(printf tester:only-for-this-test | base64)" --mock localhost:12112 --event mock --code code.gitea.io/gitea)
faults=(--instances 1 --ignore data/indexers --ignore data/queues)
