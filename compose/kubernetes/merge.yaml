# Joins the reports of shards.yaml. The pod's exit code is the verdict. See docs/ci.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: mqlab-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 1000
      containers:
        - name: merge
          image: your-service-with-mqlab
          command: [sh, -c, 'exec mqlab merge /reports/*.json --junit /reports/junit.xml']
          volumeMounts:
            - {name: reports, mountPath: /reports}
      volumes:
        - name: reports
          persistentVolumeClaim: {claimName: mqlab-reports}
