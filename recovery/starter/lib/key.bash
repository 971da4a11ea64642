# The private key of the backups.
# shellcheck disable=SC2034,SC2154 # the files of the library share their variables

age_identity=~/etcd-backup.key
is_key_chosen=''
piped_key=''

# choose_key FILE. A shell does not expand ~ in --age-identity=~/FILE.
choose_key() { age_identity=${1/#\~\//$HOME/} is_key_chosen=yes; }

# find_key fails if there is none. A pipe, as from a password manager, can be read only once.
find_key() {
    [[ -z $piped_key && ! -f $age_identity ]] || return 0
    [[ -p $age_identity ]] && piped_key=$(<"$age_identity") && [[ $piped_key ]]
}

# run_age INPUT OUTPUT follows find_key.
run_age() {
    if [[ $piped_key ]]; then
        run_here "$1" "$2" age --decrypt --identity <(printf '%s\n' "$piped_key")
    else
        run_here "$1" "$2" age --decrypt --identity "$age_identity"
    fi
}
