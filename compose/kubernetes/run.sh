#!/bin/sh
# Runs shards.yaml and merge.yaml, and exits with the code of mqlab merge, or with 3 if that code
# is missing. The reports stay in the volume claim mqlab-reports until the next run.
cd "$(dirname "$0")" || exit 3

# run NAME TIMEOUT starts a job and waits until the job is complete or has failed.
run() {
  kubectl apply -f "$1.yaml" &&
    kubectl wait "job/mqlab-$1" --for='jsonpath={.status.conditions[0].type}' --timeout="$2"
}
kubectl delete -f . --ignore-not-found --cascade=foreground && run shards 70m && run merge 10m || exit 3
kubectl logs job/mqlab-merge
code=$(kubectl get pods -l job-name=mqlab-merge -o 'jsonpath={.items[0].status.containerStatuses[0].state.terminated.exitCode}')
exit "${code:-3}"
