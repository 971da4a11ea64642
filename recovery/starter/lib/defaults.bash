# Every setting of facts.bash, with its default.

# The cluster.
hosts=()
config_files=()   # the files from which etcd gets its settings
warnings=()       # printed by every script
etcd_version=3    # such as 3.6
auth=''           # password or certificate, if etcd has authentication
auth_is_assumed='' # yes: nobody has seen that etcd requires a password
etcd_users=''     # those of the clients that you restart after a recovery
has_backup_job='' # yes: a snapshot that your user cannot read is copied with sudo
backups_in_s3=''  # yes: --check requires the program aws
backups_use_age='' # yes: they come from backup.sh, so --check requires age, and looks at that job
s3_endpoint=''
max_backup_hours=25 # --check fails if the last backup of every host is older
warn_of_unread_archives=yes # no: --check does not warn if it cannot read the archives, as on a machine without the private key

# Patroni. The arrays have an entry for each node. patroni_list is the command "patronictl list", as the unit's user.
patroni_nodes=()   # their keys, such as /service/orders/members/pg-1
ignored_patroni=() # the keys of nodes, or the prefixes of clusters, that are gone or that you recover yourself
declare -A patroni_host=() patroni_unit=() patroni_data_dir=() patroni_list=()
declare -A patroni_python=() # the command that runs a node's Python 3, if that is in a container or the scripts do not find it

# These have an entry for each host. They are always declared with "declare -A".
declare -A ssh_host=() name=() peer_url=() client_url=()

# Each of these is either one value for all hosts, or an array like those above. The default is empty.
host_facts=(
    ssh_options       # such as "-l admin -p 2222"
    search_path       # the PATH on the host, if that of sudo lacks docker or crictl
    supervisor        # systemd, kubelet or docker
    names_peer_url    # yes: config_files must set initial-advertise-peer-urls
    last_setting_wins # yes: systemd starts etcd without a script, so the last of several values counts
    data_dir
    wal_dir      # only if it is not the default
    mount_points # separated by spaces
    user         # without it, new data gets the owner of data_dir
    owner        # the argument of chown

    ca_file cert_file key_file # with which a client on the host connects
    peer_cert_file peer_key_file
    tls_files # all certificates and keys, separated by colons

    etcd etcdctl etcdutl # the programs. With Docker or a kubelet, an empty one is taken from etcd's image.
    snapshot_tool        # the one that restores a snapshot: etcdutl or etcdctl

    unit            # starts etcd, or its container
    dependent_units # stop with that unit, and are started with it
    manifest        # of the static Pod

    image volume
    container create_container container_file # its name, the command that creates it, and the file with that command
    compose project service                   # the command of Compose with its options, and the container's labels
    client_port                               # only if the container does not publish it

    state_file state_edit     # a script for sed that sets initial-cluster-state to existing
    members_file members_edit # one that sets initial-cluster to @MEMBERS@
)
declare "${host_facts[@]/%/=}"

# Limits, in seconds.
timeout=600      # for a command on a host, for a hook, and for etcd to load its data
start_timeout='' # for etcd's process to appear. The default is 30, or 120 with a kubelet.
replay_time=20   # for which rebuild.sh runs a stopped survivor, so that it applies its log
