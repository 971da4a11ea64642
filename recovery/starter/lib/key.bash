# The private keys of the backups. After a change of the key, the older backups need the old one.

age_identity=~/etcd-backup.key # or the chosen ones, for messages
chosen_keys=() key_options=() piped_keys='' has_found_keys=''

# choose_key FILE. A shell does not expand ~ in --age-identity=~/FILE.
choose_key() {
    chosen_keys+=("${1/#\~\//$HOME/}")
    age_identity=${chosen_keys[*]}
}

# find_key fails if one is missing, and leaves its name in age_identity. A pipe, as from a password manager, can be read only once.
find_key() {
    local file text
    [[ -z $has_found_keys ]] || return 0
    for file in "${chosen_keys[@]:-$age_identity}"; do
        if [[ -f $file ]]; then
            key_options+=(--identity "$file")
        elif [[ -p $file ]] && text=$(<"$file") && [[ $text ]]; then
            piped_keys+=$text$'\n'
        else
            age_identity=$file
            return 1
        fi
    done
    has_found_keys=yes
}

# run_age INPUT OUTPUT follows find_key.
run_age() {
    if [[ $piped_keys ]]; then
        run_here "$1" "$2" age --decrypt "${key_options[@]}" --identity <(printf %s "$piped_keys")
    else
        run_here "$1" "$2" age --decrypt "${key_options[@]}"
    fi
}
