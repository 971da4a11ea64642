# A new cluster has the users and passwords of its source. This finds the logins that would stop working, before anything is stopped.

login_verdict='' # one of those of judge_login, or "none" if the script has no login
lacks_login=''   # the operator goes on, although the new data refuses the script's login

# review_authentication follows each inspection. The hosts can try their logins only when they have the new data.
review_authentication() {
    local present future obstacles=()
    find_authentication
    if [[ $present == on && $future == off ]]; then
        warn "Authentication is OFF in $source_name, so etcd will accept every client. To turn it on again afterwards, create the" \
            "missing users and roles, and run: etcdctl auth enable"
        obstacles+=("authentication will be off")
    elif [[ $present == off && $future == on ]]; then
        warn "Authentication is ON in $source_name, so etcd will refuse clients without a login, including the backup job. Set" \
            "ETCDCTL_USER to root's login at the time of that data. To turn it off again afterwards, run: etcdctl auth disable"
        obstacles+=("authentication will be on")
    fi
    [[ $future != on ]] || review_logins
    ((${#obstacles[@]})) || return 0
    confirm "Do you want to use $source_name, although $(with_and "${obstacles[@]}")?" anyway
}

# find_authentication sets present and future to on or off. The facts count only where no data tells.
find_authentication() {
    local host authentication declared=off
    [[ -z $auth ]] || declared=on
    present=$declared future=${seen[${survivor:-$newest},authentication]:-$declared}
    if has_later_data; then present=${seen[$newest,authentication]:-$declared}; fi
    if [[ $snapshot ]]; then
        read_authentication "$snapshot"
        future=${authentication:-off}
    fi
    if [[ $auth_is_assumed ]] && ! has_later_data; then present=$future; fi
    for host in "${hosts[@]}"; do
        if [[ $restored_revision ]] && has_restored_data "$host"; then # an earlier run has made the change
            future=${seen[$host,authentication]:-$future} present=$future
        fi
    done
}

has_later_data() { [[ $newest ]] && ((newest_revision >= source_revision)); }

# review_logins adds to obstacles.
review_logins() {
    local holders=() given=${ETCDCTL_USER:-}
    [[ -z $given ]] || auth=password # the facts may not know that the source requires one
    if [[ $survivor ]]; then
        holders=("$survivor")
    elif [[ $restored_revision ]]; then
        holders=("${hosts[@]}")
    elif [[ $given && $snapshot ]]; then
        login_verdict=$(judge_login "$snapshot" "${given%%:*}" "${given#*:}")
    fi

    if ((${#holders[@]})); then
        step "${holders[*]}" report_logins "$restored_revision"
        adopt_login_verdict "${holders[@]}"
        review_other_logins "${holders[@]}"
    elif [[ $login_verdict == untested ]]; then
        return 0 # the hosts will try it
    fi
    [[ -z $given || $given == *:* ]] || login_verdict=none
    review_own_login
}

# adopt_login_verdict HOST... takes that of the first host that could try the login.
adopt_login_verdict() {
    local host verdict
    for host; do
        verdict=${seen[$host,login]:-}
        if [[ $verdict == untested ]]; then
            login_verdict=${login_verdict:-untested}
        elif [[ $verdict ]]; then
            login_verdict=$verdict
            return
        fi
    done
}

review_own_login() {
    local fault user="the user of the hosts' client certificate"
    lacks_login=''
    [[ $auth != password ]] || user="the user in ETCDCTL_USER"
    case $login_verdict in
        '' | valid) return 0 ;;
        untested)
            warn "The script's login was not tried against $source_name." \
                "That needs perl with bcrypt for a password, and openssl for a certificate."
            [[ $auth != password ]] || obstacles+=("your login may not work")
            return 0
            ;;
        none) fault="it requires a login, and ETCDCTL_USER is not NAME:PASSWORD" ;;
        no-user) fault="it lacks $user" ;;
        not-root) fault="$user lacks the role root there" ;;
        wrong-password) fault="$user has a different password there" ;;
    esac

    lacks_login=yes
    obstacles+=("the script cannot log in")
    warn "The script's login does not work with $source_name: $fault."
    say "  Answer no, and set ETCDCTL_USER to a user with the role root, and to its password at the time of that data." >&2
    say "  The backup job needs that login too, in /etc/etcd-backup.env on each host, until you have changed the password again." >&2
    say "  If you go on, etcd is restored, but no write is tried." >&2
    with_patroni say "  Patroni and PostgreSQL then stay stopped, until you run this command with a login for Patroni's keys." >&2
}

# review_other_logins HOST... is about the backup job and etcd's clients. No recovery depends on the job.
review_other_logins() {
    local host refused=() changed
    for host; do
        is_among "${seen[$host,job_login]:-valid}" valid untested || refused+=("$host")
    done
    if ((${#refused[@]})); then
        warn "The backup job on ${refused[*]} has a login that $source_name lacks, so it will fail. Put the login of that time into" \
            "/etc/etcd-backup.env, or change the password in etcd again afterwards."
    fi

    changed=${seen[$newest,changed_users]:-}
    [[ $changed && $present == on ]] && has_later_data || return 0
    warn "These users are missing in $source_name, or may have a different password there: $changed. Their clients may not be able" \
        "to log in until you repeat those changes, with 'etcdctl user add' or 'etcdctl user passwd'."
    with_patroni say "  If Patroni is one of them, do that as soon as etcd serves, because PostgreSQL stays down until then." >&2
    obstacles+=("the logins of $changed may not work")
}

with_and() {
    local text
    printf -v text ' and %s' "$@"
    echo "${text# and }"
}
