#!/bin/bash
# The backup job fails with a message, and removes old backups only after a complete new one.
. ./lib.sh

# backup STATUS [SETTINGS] runs the job on m1, which keeps two backups and two days on a small disk.
backup() {
    local settings="destination=/mnt/small keep=2 keep_days=1 require_mount=no public_keys=$public_key ${2:-}"
    status=0
    output=$(at m1 "echo '$settings' >/etc/etcd-backup.conf; bash /opt/etcd-backup/backup.sh" 2>&1) || status=$?
    echo "$output"
    ((status == $1)) || fail "the job exited with $status, want $1"
    at m1 'test ! -e /var/cache/etcd-backup.tmp' || fail "the job has left its snapshot"
    [[ $(at m1 'test -e /var/lib/etcd-backup.succeeded && echo 0 || echo 1') == "$1" ]] || fail "the job has recorded another result"
}
stored() { at m1 'cd /mnt/small; find . -type f -exec cksum {} + | sort'; }

# refuses PATTERN [SETTINGS]
refuses() {
    stored >/tmp/stored
    backup 1 "${2:-}"
    says "$1"
    stored | diff /tmp/stored - || fail "a failed run has changed the backups"
}

public_key=$(age-keygen -y ~/etcd-backup.key)
id=$(printf %016x "$(at m1 'etcdctl member list -w json' | grep -Po '"cluster_id":\K\d+')")
old=/mnt/small/etcd-20200101T000000Z
others="$old-{$id-m2,$id-other-m1,m1,00000000000000ff-m1}.tar.age /mnt/small/etcd-299{8,9}0101T000000Z-$id-m1.tar.age"
at m1 "mkdir -p /mnt/small; mount -t tmpfs -o size=1m small /mnt/small
    touch $others /mnt/small/etcd-2020010{1,2}T000000Z-$id-m1.tar.age"
trap 'at m1 "umount /mnt/small"' EXIT

refuses 'is missing: mount the storage' destination=/mnt/small/absent
refuses 'would be lost with this host' require_mount=yes
refuses 'Never put the private key on a node' public_keys=AGE-SECRET-KEY-1
refuses 'does not accept public_keys' public_keys=age1typo
refuses 'must be a number' keep=0
refuses 'MiB free in /mnt/small' work_dir=/mnt/small

at m1 'head -c 1000K /dev/zero >/mnt/small/filler'
refuses 'The earlier backups are kept'
at m1 'rm /mnt/small/filler'

# shellcheck disable=SC2016 # the wrapper expands it
printf '%s\n' '#!/bin/bash' 'etcdctl "$@" && [[ $* == *snapshot* ]] || exit 0' 'echo flipped | dd of="${!#}" bs=1 seek=9000 conv=notrunc' | ssh root@m1 'cat >/srv/flip; chmod +x /srv/flip'
refuses 'does not match its checksum' etcdctl=/srv/flip

# A member whose disk has damaged a page sends a snapshot with a correct checksum.
ssh root@m1 'cat >/srv/damage; chmod +x /srv/damage' <<'END'
#!/bin/bash
etcdctl "$@" && [[ $* == *snapshot* ]] || exit 0
file=${!#}
truncate -s -32 "$file"
for at in $(grep -abo key-1 "$file" | cut -d : -f 1); do dd if=/dev/zero of="$file" bs=4096 seek=$((at / 4096)) count=1 conv=notrunc; done
printf %b "$(sha256sum <"$file" | cut -c 1-64 | sed 's/../\\x&/g')" >>"$file"
END
refuses 'the snapshot cannot be read' etcdctl=/srv/damage

backup 1 'extra_files=(/absent)'
says 'Saved revision 4' 'the backup lacks /absent'
backup 0 keep=all
history=$(at m1 "ls /mnt/small/.etcd-$id-*-m1.*.history")
at m1 "echo 1000 >$history"
backup 1
says 'gone back from revision 1000 to 4'
at m1 "test -e $old-$id-m1.tar.age; rm $history"

# Names from a wrong clock do not displace the new backup, and those of other hosts and clusters stay.
stop m3
eventually at m1 'etcdctl get age'
backup 0
saved=$(grep -o '/mnt/small/.*age' <<<"$output")
at m1 "ls $saved $others; test ! -e $old-$id-m1.tar.age"
says "Removed 1 of" 'm1 has 2 backups of a different cluster ID'

# An API server's encryption configuration is found through the Pod's mounts.
at m1 'mkdir /srv/manifests /srv/outside; echo keys >/srv/outside/enc.yaml
    printf "%s\n" "- kube-apiserver" "- --encryption-provider-config=/etc/inside/enc.yaml" "- mountPath: /etc/inside" "  path: /srv/outside" >/srv/manifests/kube-apiserver.yaml'
backup 0 'supervisor=kubelet manifest=/srv/manifests/etcd.yaml'
at m1 "cat $(grep -o '/mnt/small/.*age' <<<"$output")" | age -d -i ~/etcd-backup.key | tar -xO files.tar.gz | tar -tz ./srv/outside/enc.yaml

lose_quorum
refuses 'does not serve \(no-quorum\)'
