# Two members, and a host that becomes the third.
system:
  tools: [/usr/local/bin/etcd, /usr/local/bin/etcdctl, /usr/local/bin/etcdutl, /usr/bin/etcdutl]
hosts:
  db-3: {etcd: false}
