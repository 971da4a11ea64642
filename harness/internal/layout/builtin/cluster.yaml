# This directory describes a cluster for `firedrill run --cluster DIR`.
#
# Each node has a directory with its host name. Replace m1, m2 and m3 with your own nodes, and copy their files
# unedited, with their paths: etcd's unit, static Pod or Compose file, and the files that it reads. Files in all/ go
# to every node. Do not copy keys or certificates: each drill issues its own, at the paths that your files name.
#
# This file contains settings that cannot be derived from those files. Every key is optional.
# `--dry-run` shows what firedrill has understood.

# The user that logs in on the nodes. It may use sudo.
ssh-user: ops
# ssh-port: 2222

# The path of the newest backup, on the workstation and on the nodes.
backup: /var/backups/etcd/latest.db

# Your own backup job instead: a cron file, a timer or a script among the files, and where it stores backups.
# backup-job: {cron: /etc/cron.d/etcd-backup, files: [s3://etcd-backups/prod]}

# The applications that must work again after the recovery: their keys, and a command that checks each on a host.
# applications:
#   orders: {prefix: /orders/, host: m1, check: curl -fsS localhost:8080/ready}

# The unit or the static Pod of etcd, if the files have several.
# unit: etcd.service
# manifest: /etc/kubernetes/manifests/etcd.yaml

# The command that creates etcd's container in Docker, if neither a unit nor a plain `docker-compose up` does.
# docker-start: /opt/etcd/run.sh

# What becomes of a lost host: prepared, booted, empty, new or none. `firedrill help replace-lost-hosts` explains them.
# replacement: booted

# Where your nodes differ from the drill's Debian. `firedrill cluster import` detects these settings.
{{- if eq .Name "kubeadm"}}
# kubeadm makes no user etcd. Add it if your nodes have one.
system:
  users: [root]
  # tools: [/usr/bin/etcdctl]
{{- else}}
# system: {tools: [/usr/bin/etcdctl], users: [etcd], sudo-path: "/usr/sbin:/usr/bin", cron: cronie, sh: bash}
{{- end}}

# If etcd has its own disk, copy the nodes' /etc/fstab, or add `mounts: {/var/lib/etcd: ext4}` to system.

# The paths at which your runbook expects a client's certificate. %H is the node's host name.
# client-certificates:
#   - ca: /etc/etcd/pki/ca.pem
#     cert: /etc/etcd/pki/admin.pem
#     key: /etc/etcd/pki/admin-key.pem

# If etcd has authentication: how your runbook logs in, by password or by certificate. Use dummy passwords.
# auth: password
# passwords: {root: made-up}

# Addresses and names that your runbook uses, and that etcd's URLs do not have.
# hosts:
#   m1:
#     address: 192.0.2.11
#     aliases: [etcd-1.example]
#   worker-1: {etcd: false, units: [kubelet]}
