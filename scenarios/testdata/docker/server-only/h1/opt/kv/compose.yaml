services:
  etcd:
    build: image
    restart: always
    volumes: ["./kv:/data"]
    command: etcd --data-dir /data --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
