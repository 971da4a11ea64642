# Tries this host's logins against the data that the new cluster will have.

# report_logins [REVISION] reads the staged data if it has that revision, and otherwise the member's.
report_logins() {
    local file=$data_dir/.staging/member/snap/db job_login
    read_database "$file" && [[ $db_revision == "$1" ]] || file=$db

    if [[ $etcd_user ]]; then
        echo "login $(judge_login "$file" "${etcd_user%%:*}" "${etcd_user#*:}")"
    elif [[ $auth != password ]]; then
        echo "login $(judge_certificate "$file")"
    fi
    job_login=$(job_setting ETCDCTL_USER)
    [[ $job_login != *:* ]] || echo "job_login $(judge_login "$file" "${job_login%%:*}" "${job_login#*:}")"
    [[ $file == "$db" ]] || echo "changed_users $(list_changed_users "$db" "$file")"
}

# judge_certificate FILE. etcd takes the common name for the user (AuthInfoFromTLS in server/auth/store.go).
judge_certificate() {
    local subject
    if [[ -z $cert_file ]]; then
        echo none
    elif subject=$(openssl x509 -noout -subject -nameopt sep_multiline,sname,utf8 -in "$cert_file" 2>/dev/null); then
        judge_login "$1" "$(sed -n 's/^ *CN=//p' <<<"$subject" | tail -n 1)"
    else
        echo untested
    fi
}

# list_changed_users FILE OTHER_FILE prints the users whose login the other file lacks.
list_changed_users() {
    local users others hash user changed=''
    users=$(print_users "$1") && others=$(print_users "$2") || return 0
    while read -r _ hash user; do
        [[ $user && $others$'\n' != *" $hash $user"$'\n'* ]] || continue
        changed+=${changed:+, }$user
    done <<<"$users"
    echo "$changed"
}
