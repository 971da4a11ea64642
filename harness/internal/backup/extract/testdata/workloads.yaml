# The test replaces the image "next" by one that does not start.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: disk}
provisioner: disk.example.com
---
apiVersion: v1
kind: Namespace
metadata: {name: NAMESPACE}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: paused, namespace: NAMESPACE, labels: {tier: workload}}
spec:
  replicas: 2
  selector: {matchLabels: {app: paused}}
  template:
    metadata: {labels: {app: paused}}
    spec:
      containers: [{name: main, image: first}]
      volumes: [{name: files, persistentVolumeClaim: {claimName: files}}, {name: logs, persistentVolumeClaim: {claimName: logs}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: stuck, namespace: NAMESPACE, labels: {tier: workload}}
spec:
  replicas: 2
  selector: {matchLabels: {app: stuck}}
  template:
    metadata: {labels: {app: stuck}}
    spec: {containers: [{name: main, image: next}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: queue, namespace: NAMESPACE, labels: {tier: workload}}
spec:
  selector: {matchLabels: {app: queue}}
  template:
    metadata: {labels: {app: queue}}
    spec: {containers: [{name: main, image: first}]}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
  volumeClaimTemplates:
    - metadata: {name: data, labels: {tier: workload}}
      spec: {storageClassName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: files, namespace: NAMESPACE, labels: {tier: workload}}
spec: {storageClassName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
# Its volume gets the reclaim policy Delete.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: logs, namespace: NAMESPACE, labels: {tier: workload}}
spec: {storageClassName: disk, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: front, namespace: NAMESPACE, labels: {tier: workload}}
spec: {type: NodePort, selector: {app: stuck}, ports: [{port: 80}]}
