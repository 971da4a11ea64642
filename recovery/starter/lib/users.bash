# Reads etcd's users from a snapshot or a database file, and tries a login against them, on the operator's machine or on a host.
#
# The buckets are described in etcd's server/storage/schema/auth.go and auth_users.go, and a user in api/authpb/auth.proto.

# read_authentication FILE sets authentication to on or off. It is empty if the file does not tell.
read_authentication() {
    local database=$1 blocks=() blocks_at=0 octets numbers text entries page_size root page value_at
    authentication=''
    [[ -f $database ]] && find_root_page && find_bucket auth || return 0
    authentication=off
    find_value "$page" authEnabled && read_bytes "$value_at" 1 || return 0
    ((octets[0] == 0)) || authentication=on
}

# print_users FILE prints a line for each user: "root" if it has that role or else "-", its password's hash or "-", and its name.
print_users() {
    local database=$1 blocks=() blocks_at=0 octets numbers text entries page_size root page value_at
    local at role hash escaped_name
    local root_role='26 4 114 111 111 116' # the field 3, with the four bytes of "root"
    local bcrypt='[$]2[a-z][$][0-9]{2}[$][./A-Za-z0-9]{53}'
    [[ -f $database ]] && find_root_page && find_bucket authUsers && list_entries "$page" || return

    for ((at = 0; at < ${#entries[@]}; at += 3)); do
        read_bytes "${entries[at]}" "${entries[at + 1]}" || return
        printf -v escaped_name '\\x%02x' "${octets[@]}"
        read_text $((entries[at] + entries[at + 1])) "${entries[at + 2]}" || return
        role=- hash=-
        [[ " ${octets[*]} " != *" $root_role "* ]] || role=root
        [[ ! $text =~ $bcrypt ]] || hash=${BASH_REMATCH[0]}
        printf '%s %s %b\n' "$role" "$hash" "$escaped_name"
    done
}

# judge_login FILE NAME [PASSWORD] prints valid, no-user, wrong-password, not-root or untested. A certificate has no password.
judge_login() {
    local users role hash user verdict=no-user
    users=$(print_users "$1") || verdict=untested
    while read -r role hash user; do
        [[ $user && $user == "$2" ]] || continue
        verdict=valid
        (($# < 3)) || verdict=$(judge_password "$hash" "$3")
        [[ $role == root || $verdict == wrong-password ]] || verdict=not-root
    done <<<"$users"
    echo "$verdict"
}

# judge_password HASH PASSWORD does what CheckPassword does in etcd's server/auth/store.go. It uses crypt(3), which has bcrypt on
# current Linux systems, but not on macOS. Neither argument gets into a command line, which ps would show.
judge_password() {
    if [[ $1 == - ]]; then
        echo wrong-password
        return
    fi
    # shellcheck disable=SC2016 # the variables are perl's
    printf '%s\n%s' "$1" "$2" | LC_ALL=C PERL_UNICODE=0 perl -e '
        my ($hash, $password) = split /\n/, join("", <STDIN>), 2;
        my $computed = crypt $password, $hash;
        length $computed == length $hash or exit 1;
        print $computed eq $hash ? "valid\n" : "wrong-password\n";
    ' 2>/dev/null || echo untested
}
