#!/bin/bash
# Restores the sample compose-patroni, whose single Patroni runs in a container, as the manual describes. Run it only in a drill.
set -euo pipefail

if bash ./restore.sh "$1" <<<yes; then
    echo "restore.sh has accepted a Patroni that is not declared" >&2
    exit 1
fi

copy=$(mktemp -d)
cp -r restore.sh facts.bash lib "$copy/"
cat >>"$copy/facts.bash" <<'FACTS'
ignored_patroni+=(/service/orders)
stop_clients() { on db-1 docker compose --project-directory /srv/orders stop etcd patroni; }
start_clients() { on db-1 docker compose --project-directory /srv/orders start patroni; }
FACTS
bash "$copy/restore.sh" "$1" <<<yes
