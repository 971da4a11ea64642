namespace: /db/
scope: shop
name: shop-pg-1
etcd3: {hosts: "dcs-1:2379,dcs-2:2379,dcs-3:2379"}
restapi: {listen: "0.0.0.0:8008", connect_address: "pg-1:8008"}
watchdog: {mode: "off"}
bootstrap:
  dcs: {ttl: 30, loop_wait: 2, retry_timeout: 10, postgresql: {use_pg_rewind: true}}
  initdb: [data-checksums, no-sync]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: pg-1:5432
  bin_dir: /usr/lib/postgresql/15/bin
  data_dir: /var/lib/postgresql/shop
  pgpass: /var/lib/postgresql/shop.pgpass
  basebackup: {checkpoint: fast}
  pg_hba: [local all all trust, host all all all trust, host replication all all trust]
  authentication:
    superuser: {username: postgres, password: made-up-1}
    replication: {username: copier, password: made-up-2}
