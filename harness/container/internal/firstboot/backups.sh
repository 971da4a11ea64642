# backups.sh follows standins.sh. It prepares the user's backup job, and the clients of S3.

home_of() { getent passwd "$1" | cut -d: -f6; }

# add_job_user USER. Every home gets the drill's ssh key, unless it is etcd's data directory.
add_job_user() {
    ! is_missing passwd "$1" || add_user "$1" --create-home --shell /bin/bash --password '*'
    home=$(home_of "$1")
    case $home in "" | /root | /var/lib/etcd) return ;; esac
    mkdir -p "$home"
    cp -rp /root/.ssh "$home"
    chown -R -- "$1:" "$home"
}

# make_backup_dir DIR. Its owner on the user's nodes is unknown, so every user may write to it.
make_backup_dir() {
    mkdir -p "$1"
    case $1 in /root | /root/ | /home/*) [ ! -d "$1/.ssh" ] || return 0 ;; esac
    chmod a+rwx "$1"
}

# make_log USER FILE
make_log() {
    [ -d "${2%/*}/" ] || install -d -o "$1" "${2%/*}"
    case $2 in /var/log/*) [ -e "$2" ] || install -o "$1" -m 644 /dev/null "$2" ;; esac
}

# enable_idle_timer TIMER SERVICE GROUP DROP-IN starts a timer that never elapses, because the drill starts its service. An empty
# OnCalendar= resets all its triggers: see systemd.timer(5).
enable_idle_timer() {
    ! is_missing group "$3" || groupadd --system -- "$3"
    mkdir -p "/usr/lib/systemd/system/$1.d" "/usr/lib/systemd/system/$2.d"
    printf '%s\n' '[Timer]' OnCalendar= OnActiveSec=10years '[Install]' WantedBy=timers.target >"/usr/lib/systemd/system/$1.d/zz-drill.conf"
    printf '%s\n' "$4" >"/usr/lib/systemd/system/$2.d/zz-drill.conf"
    rm -f /etc/systemd/system/timers.target /etc/systemd/system/timers.target.wants/* /usr/lib/systemd/system/timers.target.wants/*
    systemctl --quiet --root=/ enable -- "$1"
}

# enable_idle_cron starts a stand-in that a runbook can stop, under Debian's name and under Red Hat's.
enable_idle_cron() {
    enable_stand_in cron.service
    ln -sf cron.service /usr/lib/systemd/system/crond.service
}

# trust CERTIFICATE. aws has a bundle of its own, whose place depends on its installer: Debian's, Amazon's or pip.
trust() {
    printf '%s\n' "$1" >/usr/local/share/ca-certificates/firedrill-s3.crt
    for bundle in /etc/ssl/certs/ca-certificates.crt /usr/lib/python3/dist-packages/awscli/botocore/cacert.pem \
        /usr/local/aws-cli/v2/current/dist/awscli/botocore/cacert.pem /usr/local/lib/python3*/dist-packages/*/cacert.pem; do
        [ ! -f "$bundle" ] || printf '%s\n' "$1" >>"$bundle"
    done
}

# write_default USER FILE writes its input to a file in the user's home, unless the cluster's directory has that file.
write_default() {
    [ -d "$home/${2%/*}" ] || install -d -o "$1" "$home/${2%%/*}" "$home/${2%/*}"
    [ -e "$home/$2" ] || { cat >"$home/$2" && chown -- "$1" "$home/$2"; }
}

# configure_s3 USER REGION PROFILE... gives aws, s3cmd and rclone made-up credentials.
configure_s3() {
    owner=$1 region=$2 home=$(home_of "$1")
    shift 2
    [ -n "$home" ] || return 0
    profiles=$(printf '%s\n' default "$@" | sort -u)
    for profile in $profiles; do
        printf '%s\n' "[$profile]" "aws_access_key_id = made-up" "aws_secret_access_key = made-up" "region = $region"
    done | write_default "$owner" .aws/credentials
    for profile in $profiles; do
        printf '%s\n' "[$profile]" "type = s3" "provider = AWS" "access_key_id = made-up" "secret_access_key = made-up" "region = $region"
    done | write_default "$owner" .config/rclone/rclone.conf
    printf '%s\n' "[default]" "access_key = made-up" "secret_key = made-up" | write_default "$owner" ./.s3cfg
}
