#!/bin/bash
# pairs.sh N COMMAND...: restores the cluster, and then times a command with and without the recording. The benchmark adds ssh-restore.sh.
set -e
timed=("${@:2}")
echo yes | bash ssh-restore.sh /var/backups/etcd/latest.db

recording() {
    for host in m1 m2 m3; do
        ssh $host sudo bash -s "$1" <switch
    done
    sudo bash -s "$1" <switch
    hash -r
}

# play NAME [COMMAND...]
play() {
    for shared in ~/.ansible/cp/*; do # a connection keeps the old settings of sshd
        [[ ! -S $shared ]] || ssh -q -S "$shared" -O exit m1
    done
    if [[ ${timed[*]} == *ssh-restore.sh* ]]; then # it begins as after the disaster
        for host in m1 m2 m3; do
            ssh $host 'sudo sh -c "systemctl kill -s KILL etcd; systemctl -q stop etcd; rm -rf /var/lib/etcd.old-* /var/tmp/wanted.db"; sync'
        done
    fi
    TIMEFORMAT="$1 took %R"
    time "${@:2}" "${timed[@]}" <<<yes >/tmp/played
}

bare() {
    recording off
    play bare env -i HOME="$HOME" PATH="$PATH" LANG="$LANG"
    recording on
}

play warm-up
for ((pair = 0; pair < $1; pair++)); do
    if ((pair % 2)); then
        bare
        play recorded
    else
        play recorded
        bare
    fi
done
