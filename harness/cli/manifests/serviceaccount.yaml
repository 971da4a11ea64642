# The service account for drills whose hosts run as pods. Its permissions are limited to the namespace.
# kubectl apply -n NAMESPACE -f FILE
apiVersion: v1
kind: ServiceAccount
metadata:
  name: firedrill
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: firedrill
rules:
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [create, get, list, patch, delete]
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, list, delete]
  - apiGroups: [""]
    resources: [pods/exec, pods/attach]
    verbs: [create, get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: firedrill
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: firedrill
subjects:
  - kind: ServiceAccount
    name: firedrill
