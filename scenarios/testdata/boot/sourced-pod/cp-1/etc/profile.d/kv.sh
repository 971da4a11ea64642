export KV_SETTINGS=/etc/kv/vars
