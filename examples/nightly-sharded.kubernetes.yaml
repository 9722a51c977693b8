# One nightly run in 16 pods. An Indexed Job gives each pod its number in JOB_COMPLETION_INDEX, from 0. The image is any with Node 26 and a
# project in its working directory that has Ordeal installed; all pods can write to the volume `results`. When the Job has ended, a container
# with the same volume runs `ordeal merge /results/* --out /results-merged --store /memory`; its exit code is the run's.
# After the first night, add --require-earlier to it, so that a lost /memory cannot hide the open failures.
apiVersion: batch/v1
kind: Job
metadata: { name: ordeal-2026-11-21 }
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  backoffLimitPerIndex: 0
  maxFailedIndexes: 16
  activeDeadlineSeconds: 3600
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 45    # after SIGTERM what runs is judged and written
      containers:
        - name: shard
          image: registry.example/ordeal
          command: [sh, -c]
          args:
            - exec ./node_modules/.bin/ordeal nightly --budget 8h --seed-of 2026-11-21
              --shard "$((JOB_COMPLETION_INDEX + 1))/16"
              --out "/results/$JOB_COMPLETION_INDEX" --store /tmp/store
          resources: { requests: { cpu: '2', memory: 4Gi } }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: ordeal-results }
