#!/bin/bash
# A login that the new data lacks is found before anything stops, and the operator can go on.
. ./lib.sh

with_password() { with_facts "$1" auth=password; }
as_root() { at m1 "etcdctl --user root:$1 ${*:2}"; }

# is_asked SCRIPT ARGUMENT... requires that a habitual yes stops nothing.
is_asked() {
    local before
    before=$(at "$all" 'systemctl show --property MainPID etcd')
    answers=${answers:-yes} run 1 "$@"
    says 'Type anyway' 'not confirmed'
    [[ $(at "$all" 'systemctl show --property MainPID etcd') == "$before" ]] || fail "etcd was stopped"
}

at m1 'etcdctl user add root:first; etcdctl user grant-role root root; etcdctl auth enable'
as_root first snapshot save /srv/first.db &>/dev/null
at m1 'echo second | etcdctl --user root:first user passwd root --interactive=false'
as_root second put age newer

ETCDCTL_USER=root:second is_asked "$(with_password restore.sh)" --roll-back m1:/srv/first.db
says 'has a different password there' 'password at the time' 'backup job needs that login too'
omits 'first[^.]|second'

# Authentication was turned on after this snapshot, and the facts do not know that yet.
is_asked restore.sh --roll-back /tmp/snapshot.db
says 'Authentication is OFF'

as_root second user add ann:third
as_root second user grant-role ann root
ETCDCTL_USER=ann:third is_asked "$(with_password restore.sh)" --roll-back m1:/srv/first.db
says 'lacks the user in ETCDCTL_USER'

# The old password works. The hosts find the other logins.
at m2 'echo ETCDCTL_USER=root:second >/etc/etcd-backup.env'
ETCDCTL_USER=root:first answers='discard yes anyway' run 0 "$(with_password restore.sh)" --roll-back m1:/srv/first.db
at m2 'rm /etc/etcd-backup.env'
says 'The backup job on m2 has a login' 'These users are missing .*: ann, root\.'
omits 'No write was tried'
undo=$(sed -n 's/.*run: restore.sh --undo //p' <<<"$output" | tail -n 1)

ETCDCTL_USER=root:first is_asked "$(with_password restore.sh)" --undo "$undo"
says 'has a different password there'

at "$all" 'rm -r /var/lib/etcd/before-*'
lose_quorum
ETCDCTL_USER=root:second is_asked "$(with_password rebuild.sh)" m1
ETCDCTL_USER=root:second answers='anyway yes' run 0 "$(with_password rebuild.sh)" m1
says 'No write was tried, because the restored data lacks'

# Authentication is turned off, and the facts know that.
as_root first auth disable
is_asked restore.sh --roll-back m1:/srv/first.db
says 'Authentication is ON'

at "$all" 'rm -rf /var/lib/etcd/before-*'
lose "$all"
ETCDCTL_USER=root:first answers='anyway yes' run 0 restore.sh m1:/srv/first.db
omits 'No write was tried'
as_root first auth disable
is_recovered new
