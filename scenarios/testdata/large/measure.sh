#!/bin/bash
# measure.sh FIREDRILL STEP MIB MEMBERS: measures the starter restore.sh on systemd hosts, and prints one "NAME NUMBER" per line.
# It needs jq, and an idle machine on which TMPDIR and Docker share a disk. After a failure, it keeps the evidence.
#
#   policy     a sweep with a verdict
#   drill      the first drill of that sweep
#   job        that drill with the starter backup job, whose archives are encrypted
#   rehearse   a rehearsal on processes
#   overhead   the runbook in a drill, and then on the same hosts without traffic and recording
#
# VALUE_SIZE sets the bytes per value. RESULTS names a directory for the evidence. SNAPSHOT is a build of $generator.
# RATE sets the writes per second of the step overhead.
set -euo pipefail
firedrill=$(realpath "$1") step=$2 mib=$3 members=$4
value_size=${VALUE_SIZE:-512}
here=$(dirname "$(realpath "$0")")
generator=../../../harness/internal/etcd/dataset/testdata/snapshot
work=$(mktemp -d)
results=$(realpath -m "${RESULTS:-$work/results}")
mkdir -p "$results" "$work/tmp"
export TMPDIR=$work/tmp
cd "$work"

pid='' kept=''
clean_up() {
    local status=$?
    if [[ $pid ]]; then
        kill -TERM "$pid" && wait "$pid" || true
    fi
    if [[ $kept ]]; then
        docker ps -aq --filter "label=firedrill.drill=$kept" | xargs -r docker rm -fv
        docker network ls -q --filter "label=firedrill.drill=$kept" | xargs -r docker network rm
    fi >/dev/null
    rm -rf "$work/snapshot.db"
    if ((status == 0)); then rm -rf "$work"; else echo "$step failed: see $results" >&2; fi
}
trap clean_up EXIT

# write_plan writes the example's cluster with room for the database, and its runbooks.
write_plan() {
    local n peers=''
    "$firedrill" init example
    mv example/cluster .
    for n in 1 2 3; do
        if ((n <= members)); then peers+=,m$n=http://m$n:2380; else rm -r "cluster/m$n"; fi
    done
    sed -i -e "s|^ETCD_INITIAL_CLUSTER=.*|ETCD_INITIAL_CLUSTER=${peers#,}|" \
        -e "\$a ETCD_QUOTA_BACKEND_BYTES=$(((mib * 9 / 8 + 1024) << 20))" cluster/m*/etc/default/etcd
    sed -i '/^\[Service\]/a TimeoutStartSec=600' cluster/all/etc/systemd/system/etcd.service
    if [[ $step == job ]]; then # init adds a backup job unless the cluster names its backups
        sed -i '/^backup:/d' cluster/cluster.yaml
    else
        sed -i 's,/latest.db$,/newest.db,' cluster/cluster.yaml
    fi
    "$firedrill" init --cluster ./cluster
}
runbook=(--cluster ./cluster --runbook runbooks/restore.sh --arg '{backup}' --input yes)

used_mib() { df -m --output=used . | tail -n 1; }

# observe ARGUMENT... runs firedrill, and samples its anonymous memory and the disk. The caller reads the verdict from a file.
observe() {
    local began=$SECONDS before disk=0 memory=0 now is_stopped=''
    before=$(used_mib)
    "$firedrill" "$@" >&2 &
    pid=$!
    while now=$(grep -s RssAnon "/proc/$pid/status"); do
        now=${now//[^0-9]/}
        memory=$((now > memory ? now : memory))
        now=$(($(used_mib) - before))
        disk=$((now > disk ? now : disk))
        if [[ $step =~ drill|job && -s $results/runs.jsonl && ! $is_stopped ]]; then
            kill -TERM "$pid" || true
            is_stopped=yes
        fi
        sleep 1
    done
    wait "$pid" || true
    pid=''
    echo "wall-s $((SECONDS - began))"
    echo "peak-memory-MiB $((memory / 1024))"
    echo "peak-disk-MiB $disk"
    echo "disk/database $(jq -n "$disk / $mib")"
}

# sweep RUNS TIME_SCALE prints the medians of the large drills.
sweep() {
    observe policy "${runbook[@]}" --sizes "${mib}MiB" --value-sizes "$value_size" --interval 24h --rto 30m --rpo 25h \
        --repeat "$1" --time-scale "$2" --out "$results"
    jq -rs --argjson size $((mib << 20)) '
        def median(f): map(f) | sort | .[length / 2 | floor];
        map(select(.size_bytes == $size))
        | "unreliable-runs \(map(select(.unfit)) | length)",
          "backup-s \(median(.phases_ms | .snapshot + .verify_taken + .upload) / 1000)",
          "restore-s \(median(.phases_ms.first_ack) / 1000)",
          "recovery-time-s \(median(.recovery_time_ms // 0) / 1000)",
          "drill-s \(median(.took_ms) / 1000)",
          "drill/restore \(median(.took_ms / .phases_ms.first_ack))"' "$results/runs.jsonl"
}

# require_held FILE FILTER
require_held() { jq -e "[$2 | ascii_downcase] | unique == [\"held\"]" "$1" >/dev/null; }

# on MACHINE COMMAND... runs a command on a machine of the kept drill.
on() {
    docker exec -i "$(docker ps -q --filter "label=firedrill.drill=$kept" --filter "name=-$1\$")" /.firedrill/firedrill agent enter "${@:2}"
}

# time_bare repeats the disaster on the kept hosts, and prints the runbook's seconds without the recording.
time_bare() {
    local host
    for host in $(seq -f m%g "$members"); do
        on "$host" bash -s off <"$here/../recording/switch"
        on "$host" sh -s <<'HOST'
rm -f /usr/sbin/systemctl
systemctl kill -s STOP etcd
for file in /var/lib/etcd/member/snap/db /var/lib/etcd/member/wal/*.wal; do echo ruined >"$file"; done
systemctl kill -s KILL etcd
systemctl stop etcd
sync
HOST
    done >&2
    on workstation bash -s off <"$here/../recording/switch" >&2
    on workstation setpriv --reuid ops --regid ops --init-groups --reset-env bash -s 2>&1 >"$results/bare.log" <<'WORKSTATION'
sudo -n rm /usr/local/bin/ssh 2>&1
script=$(find /opt/runbook -name restore.sh)
TIMEFORMAT=%R
time bash "$script" /var/backups/etcd/newest.db <<<yes 2>&1
WORKSTATION
}

case $step in
    policy)
        write_plan &>"$results/init.log"
        sweep 3 14400
        require_held "$results/sweep.json" '.targets[].verdict'
        ;;
    drill | job)
        write_plan &>"$results/init.log"
        sweep 1 $((86400 / (12 + mib / 32))) # a version that waits for backups needs an interval that fits them
        require_held "$results/sweep.json" '.runs[0].verdict'
        ;;
    rehearse)
        [[ ${SNAPSHOT-} ]] || go build -C "$here" -o "$work/snapshot" "$generator"
        "${SNAPSHOT:-./snapshot}" -mib "$mib" -value-size "$value_size"
        sync snapshot.db
        observe rehearse snapshot.db --members "$members" --runtime process --report "$results/report.json"
        jq -r '"restore-s \(.phases_ms.recovered / 1000)"' "$results/report.json"
        require_held "$results/report.json" .verdict
        ;;
    overhead)
        write_plan &>"$results/init.log"
        rm -r example firedrill.yaml
        observe run data-lost "${runbook[@]}" --value-size "$value_size" --preload-keys $(((mib << 20) / (value_size * 4 / 3))) \
            --rate "${RATE:-120}" --keep --out "$results"
        kept=$(jq -r .drill "$results/latest/report.json")
        require_held "$results/latest/report.json" .verdict
        recorded=$(jq '.moments_ms | (."procedure-ended" - ."procedure-began") / 1000' "$results/latest/report.json")
        recovery=$(jq '.phases_ms | (.outage - (.outage_own // 0)) / 1000' "$results/latest/report.json")
        bare=$(time_bare)
        echo "recorded-s $recorded"
        echo "bare-s $bare"
        echo "recorded/bare $(jq -n "$recorded / $bare")"
        echo "recovery-time-s $recovery"
        echo "recovery-time/bare $(jq -n "$recovery / $bare")"
        ;;
    *)
        echo "unknown step $step: use policy, drill, job, rehearse or overhead" >&2
        exit 1
        ;;
esac
