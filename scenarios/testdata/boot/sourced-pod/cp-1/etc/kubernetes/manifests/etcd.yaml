apiVersion: v1
kind: Pod
metadata: {name: etcd, namespace: kube-system}
spec:
  hostNetwork: true
  containers:
  - name: etcd
    image: example.org/kv/etcd-with-shell
    command: [sh, -c, "set -a; . /etc/kv/vars; exec etcd"]
    volumeMounts: [{name: vars, mountPath: /etc/kv}, {name: data, mountPath: /var/lib/etcd}]
  volumes: [{name: vars, hostPath: {path: /etc/kv}}, {name: data, hostPath: {path: /var/lib/etcd}}]
