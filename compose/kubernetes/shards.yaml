# Runs the tests of a mqlab.yaml in four pods. See docs/ci.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: mqlab-reports
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: mqlab-shards
spec:
  completionMode: Indexed
  completions: 4 # also set SHARDS below
  parallelism: 4
  backoffLimitPerIndex: 0 # a failed shard is not repeated and does not stop the others
  activeDeadlineSeconds: 3600
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: test
          image: your-service-with-mqlab
          command:
            - sh
            - -c
            - |
              shard=$((JOB_COMPLETION_INDEX + 1))
              exec mqlab test --broker native "--$DIVIDE" "$shard/$SHARDS" --json "/reports/$shard.json" --runs "/reports/runs-$shard"
          env:
            - {name: SHARDS, value: "4"}
            - {name: DIVIDE, value: shard} # shard: each pod runs some tests; split: a part of every test
          securityContext:
            capabilities: {add: [SYS_PTRACE]} # to shorten some timers; without it, such a program is PASSED at best
          resources:
            requests: {cpu: "2", memory: 2Gi}
          volumeMounts:
            - {name: reports, mountPath: /reports}
      volumes:
        - name: reports
          persistentVolumeClaim: {claimName: mqlab-reports}
