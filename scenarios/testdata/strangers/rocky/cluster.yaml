ssh-user: rocky
backup-job: {cron: /etc/cron.d/etcd-backup, files: [/srv/backups]}
system:
  tools: [/usr/sbin/etcdctl, /opt/tools/etcdutl]
  users: [root, adm, operator, vault]
  path: /usr/local/bin:/usr/bin:/opt/tools
  sudo-path: /sbin:/bin:/usr/sbin:/usr/bin
  cron: cronie
  sh: bash
