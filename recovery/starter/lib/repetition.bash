# Recognizes a command that has already finished. The hosts' records tell, so it works after a kill, and from any machine.
#
# A second rollback needs --again with the revision of the first. A question would get a habitual answer, and a plain option would
# be repeated with the command.

# mention_repetition is enough for a command whose repetition discards no write without a question.
mention_repetition() {
    local host
    for host in "${usable[@]}"; do
        [[ ${seen[$host,record_finished]:-} == "$command_line" && -z ${seen[$host,record_phase]:-} ]] || continue
        warn "This command has already finished, at ${seen[$host,record_finished_at]:-}. Repeat it only for a new failure."
        return
    done
}

# refuse_repetition ends the script if the cluster that serves was started from this source.
refuse_repetition() {
    local host witness='' revision
    for host in "${serving[@]}"; do
        [[ ${seen[$host,record_source]:-} != "$source_id" ]] || return 0 # finish_earlier_run continues that run
        if serves_source "$host"; then witness=$host; fi
    done
    [[ $witness ]] || return 0
    if [[ $survivor ]] && ! is_among "$survivor" "${serving[@]}" && ((${seen[$survivor,revision]:-0} > ${seen[$witness,revision]})); then
        return 0 # a new failure: the survivor has writes that the cluster lacks
    fi
    revision=${seen[$witness,record_restored_revision]}
    [[ $repeated_revision != "$revision" ]] || return 0

    echo "${source_name:-The data of $survivor} is already restored: that recovery is finished, and its cluster serves on ${serving[*]}." \
        "It has accepted $(writes $((${seen[$witness,revision]} - revision))) since. This run has changed nothing." >&2
    [[ -z $backups_use_age ]] || echo "If that recovery has not taken its backup, run on each host: systemctl start etcd-backup" >&2
    no_disaster "$(advise_repetition "$revision")"
}

# serves_source HOST. A record outlasts the data, but only a later recovery reaches its revision again.
serves_source() {
    [[ ${seen[$1,record_restored_source]:-} == "$source_id" ]] && ((${seen[$1,revision]:-0} >= ${seen[$1,record_restored_revision]:-1}))
}

# advise_repetition REVISION
advise_repetition() {
    local options="--again $1"
    [[ $rolls_back$undoes ]] || options="--roll-back $options"
    if [[ $survivor ]]; then
        echo "etcd has quorum, so its data is kept. --check says what else to do."
    else
        echo "Only to discard those writes, and to go back to the same data a second time, add: $options"
    fi
}
