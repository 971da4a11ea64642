services:
  etcd:
    image: localhost/etcd:v3.7.3@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    restart: always
    network_mode: host
    volumes: ["/srv/kv:/data"]
    command: >
      etcd --data-dir /data/db --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://h1:2379
      --listen-metrics-urls http://0.0.0.0:2381
  dashboard: {image: example.org/missing}
