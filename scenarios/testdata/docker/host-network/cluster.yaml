docker-start: mkdir -p /srv/logs && cd /opt/kv && docker compose up -d
