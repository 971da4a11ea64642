export ETCDCTL_ENDPOINTS=http://127.0.0.1:2479
DATA=/var/lib/etcd
alias kv=etcdctl
