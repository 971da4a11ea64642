apiVersion: apps/v1
kind: StatefulSet
metadata: {name: rolling, labels: {tier: workload}}
spec:
  replicas: 2
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: rolling}}
  template:
    metadata: {labels: {app: rolling}}
    spec: {containers: [{name: main, image: next}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, labels: {tier: workload}}
spec:
  minReadySeconds: 1
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec: {containers: [{name: main, image: next}]}
