framework='Temporal, Python SDK 1.38.0 and CLI 1.7.0'
product='A worker runs a workflow of two idempotent activities, against the development server.'
server='7233: ./conda/bin/temporal server start-dev --headless --ip 127.0.0.1 --port {port} --dynamic-config-value frontend.enableServerVersionCheck=false'
packages=(conda temporalio-cli=1.7.0)
build=(install_pip temporalio==1.38.0)
variables=(TEMPORAL_VERSION_CHECK_DISABLED=1)
before=(mkdir shipped)
send="./conda/bin/temporal workflow start --address 127.0.0.1:7233 --task-queue orders --type Order --workflow-id task-{n} --input '\"task-{n}\"'"
command=(python3 ./orders.py)
