# This program speaks plain HTTP, and ignores the variables for certificates.
print_and_wait env -i ETCDCTL_ENDPOINTS="$ETCDCTL_ENDPOINTS" ./etcdctl
