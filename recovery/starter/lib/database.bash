# Reads the revision and the members from a snapshot or a database file, on the operator's machine or on a host.
#
# "snapshot status" reads every key, which takes over a minute at 4 GiB, and it does not show the members. These functions read a
# few pages. They do not validate the others: "snapshot restore" does that, before any data is replaced.
# The file's format is that of bbolt (internal/common/page.go and meta.go), and its buckets are in etcd's server/storage/schema.

# read_database FILE sets db_revision and db_key_revision, which is that of the last key, and calls parse_members.
read_database() {
    local database=$1 blocks=() blocks_at=0 octets numbers number text entries page_size root page value_at
    [[ -f $database ]] && find_root_page || return

    find_bucket key && list_entries "$page" last || return
    number=0
    ((${#entries[@]} == 0)) || read_revision "${entries[0]}" || return
    db_key_revision=$number

    # A compaction can remove the last keys.
    db_revision=$((db_key_revision > 1 ? db_key_revision : 1))
    find_bucket meta || return
    if find_value "$page" scheduledCompactRev; then
        read_revision "$value_at" || return
        ((number <= db_revision)) || db_revision=$number
    fi

    local at list=''
    if find_bucket members; then
        list_entries "$page" || return
        for ((at = 0; at < ${#entries[@]}; at += 3)); do
            read_text $((entries[at] + entries[at + 1])) "${entries[at + 2]}" || return
            list+=$text
        done
    fi
    parse_members "$list"
}

# parse_members JSON sets member_ids, member_names and member_urls, which have the same order, and learner_ids.
parse_members() {
    local objects object id
    member_ids='' member_names='' member_urls='' learner_ids=''
    IFS='}' read -ra objects <<<"${1//[[:space:]]/}}"
    for object in "${objects[@]}"; do
        [[ $object =~ \"(id|ID)\":\"?([0-9]+) ]] || continue
        printf -v id %x "${BASH_REMATCH[2]}"
        [[ $object =~ \"peerURLs\":\[\"([[:graph:]][^\"]*) ]] || continue
        member_urls+=${member_urls:+ }${BASH_REMATCH[1]}
        member_ids+=${member_ids:+ }$id
        [[ $object != *'"isLearner":true'* ]] || learner_ids+=${learner_ids:+ }$id
        if [[ $object =~ \"name\":\"([^\"]+) ]]; then
            member_names+=${member_names:+ }${BASH_REMATCH[1]}
        else # it has never started
            member_names+=${member_names:+ }$id
        fi
    done
}

# read_stored_alarms FILE sets stored_alarms. Each key is an AlarmMember, which ends with the type (api/etcdserverpb/rpc.proto).
read_stored_alarms() {
    local database=$1 blocks=() blocks_at=0 octets numbers text entries page_size root page value_at at
    stored_alarms=''
    [[ -f $database ]] && find_root_page && find_bucket alarm && list_entries "$page" || return 0
    for ((at = 0; at < ${#entries[@]}; at += 3)); do
        read_bytes $((entries[at] + entries[at + 1] - 1)) 1 || return 0
        case ${octets[0]} in
            1) stored_alarms+=' NOSPACE' ;;
            2) stored_alarms+=' CORRUPT' ;;
        esac
    done
}

# snapshot_id FILE. A snapshot ends with its SHA-256 sum.
snapshot_id() { echo "snapshot-$(tail -c 32 "$1" | cksum | tr ' ' -)"; }

# find_root_page sets page_size and root from the newer of the two meta pages. It fails for a truncated file.
find_root_page() {
    local magic=$((0xED0CDAED)) first
    read_numbers 16 14 && ((numbers[0] == magic)) || return
    page_size=${numbers[2]} first=("${numbers[@]}")
    read_numbers $((page_size + 16)) 14 || return
    if ((numbers[0] != magic || (numbers[13] << 32 | numbers[12]) < (first[13] << 32 | first[12]))); then
        numbers=("${first[@]}")
    fi
    root=$((numbers[4] * page_size))
    (($(wc -c <"$database") >= numbers[10] * page_size))
}

# find_bucket NAME sets page to the offset of a bucket's first page. A small bucket is stored inside its value.
find_bucket() {
    find_value "$root" "$1" && read_numbers "$value_at" 1 || return
    page=$((numbers[0] ? numbers[0] * page_size : value_at + 16))
}

# find_value PAGE KEY sets value_at.
find_value() {
    local at
    list_entries "$1" || return
    for ((at = 0; at < ${#entries[@]}; at += 3)); do
        if ((entries[at + 1] == ${#2})) && read_text "${entries[at]}" ${#2} && [[ $text == "$2" ]]; then
            value_at=$((entries[at] + ${#2}))
            return 0
        fi
    done
    return 1
}

# list_entries PAGE [last] sets entries to the offset, the key's size and the value's size of each entry, or only of the last one.
list_entries() {
    local branch=1 leaf=2 pages=("$1") next kind count first at
    entries=()
    for ((next = 0; next < ${#pages[@]}; next++)); do
        ((next < 100)) || return # the pages of a damaged file can form a loop
        read_numbers $((pages[next] + 8)) 1 || return
        kind=$((numbers[0] & 0xffff)) count=$((numbers[0] >> 16)) first=$((pages[next] + 16))
        ((kind == branch || kind == leaf)) || return
        ((count)) || continue
        [[ -z ${2:-} ]] || first=$((first + 16 * (count - 1))) count=1

        read_numbers "$first" $((4 * count)) || return
        for ((at = 0; at < 4 * count; at += 4)); do
            if ((kind == branch)); then
                pages+=($((numbers[at + 2] * page_size)))
            else
                entries+=($((first + 4 * at + numbers[at + 1])) "${numbers[at + 2]}" "${numbers[at + 3]}")
            fi
        done
    done
}

# read_numbers OFFSET COUNT reads integers of 32 bits, whose lowest byte comes first.
read_numbers() {
    local at
    read_bytes "$1" $((4 * $2)) || return
    numbers=()
    for ((at = 0; at < 4 * $2; at += 4)); do numbers+=($((octets[at] | octets[at + 1] << 8 | octets[at + 2] << 16 | octets[at + 3] << 24))); done
}

# read_revision OFFSET sets number. A revision is stored as eight bytes, the highest first, and an underscore.
read_revision() {
    read_bytes "$1" 9 && ((octets[0] < 128 && octets[8] == 95)) || return
    printf -v number %02x "${octets[@]:0:8}"
    number=$((16#$number))
}

# read_text OFFSET SIZE sets text to the printable characters.
read_text() {
    local octet
    read_bytes "$1" $(($2 < 4096 ? $2 : 4096)) || return
    text=''
    for octet in "${octets[@]}"; do ((octet < 32 || octet > 126)) || printf -v text '%s\\x%x' "$text" "$octet"; done
    printf -v text %b "$text"
}

# read_bytes OFFSET SIZE sets octets. It keeps the last blocks, because starting dd takes longer than all the rest.
read_bytes() {
    if (($1 < blocks_at || $1 + $2 > blocks_at + ${#blocks[@]})); then
        blocks_at=$(($1 / 4096 * 4096))
        # shellcheck disable=SC2207 # od prints only numbers. That of uutils would read all that it skips.
        blocks=($(dd if="$database" bs=4096 skip=$(($1 / 4096)) count=$((($1 % 4096 + $2 + 4095) / 4096)) 2>/dev/null | od -An -v -tu1))
    fi
    octets=("${blocks[@]:$1-blocks_at:$2}")
    ((${#octets[@]} == $2))
}

# print_keys FILE PREFIX [PATTERN] prints a line for each key that has the prefix: the revision of its last change and the key, in
# hexadecimal. With a pattern, it prints the plain keys whose KeyValue matches.
#
# It reads every page of the bucket "key", for which bash is too slow. That bucket is ordered by revision, and marks a deletion with
# a "t" (server/storage/mvcc/revision.go). Each value is a KeyValue, whose first field is the key (api/mvccpb/kv.proto).
# Only the bump of a restore leaves an empty value (unsafeBumpBucketsRevision in etcdutl/snapshot/v3_snapshot.go).
print_keys() {
    local database=$1 blocks=() blocks_at=0 octets numbers number text entries page_size root page value_at
    find_root_page && find_bucket key || return
    # shellcheck disable=SC2016 # the variables are perl's
    LC_ALL=C PERL_UNICODE=0 perl -e '
        my ($page_size, $root, $prefix, $pattern) = @ARGV;
        my ($branch, $leaf) = (1, 2);
        my @pages = ($root);
        my (%is_read, %revision_of);
        binmode STDIN;

        sub read_at {
            my ($offset, $size) = @_;
            my $bytes;
            $size <= -s STDIN && sysseek(STDIN, $offset, 0) && sysread(STDIN, $bytes, $size) >= 16 or exit 1;
            return $bytes;
        }

        sub key_of {
            my ($value, $size, $at) = (shift, 0, 1);
            ord($value) == 0x0a or exit 1;
            for (my $shift = 0; ; $shift += 7) {
                my $byte = vec $value, $at++, 8;
                $size |= ($byte & 0x7f) << $shift;
                return substr $value, $at, $size if $byte < 0x80;
            }
        }

        while (defined(my $offset = shift @pages)) {
            my ($kind, $count, $overflow) = unpack "x8 S S L", read_at($offset, 16);
            ($kind == $branch || $kind == $leaf) && !$is_read{$offset}++ or exit 1;
            my $page = read_at($offset, ($overflow + 1) * $page_size);
            my @children;
            for my $entry (map { 16 * $_ } 1 .. $count) {
                my @numbers = unpack "L4", substr $page, $entry, 16;
                if ($kind == $branch) {
                    push @children, $numbers[2] * $page_size;
                    next;
                }
                my (undef, $at, $revision_size, $value_size) = @numbers;
                next if $value_size == 0;
                my $revision = substr $page, $entry + $at, $revision_size;
                my $key = key_of(substr $page, $entry + $at + $revision_size, $value_size);
                next if substr($key, 0, length $prefix) ne $prefix;
                my $is_other = $pattern && substr($page, $entry + $at + $revision_size, $value_size) !~ /$pattern/s;
                if ($is_other || substr($revision, 17) eq "t") { delete $revision_of{$key} } else { $revision_of{$key} = unpack "H16", $revision }
            }
            unshift @pages, @children;
        }

        while (my ($key, $revision) = each %revision_of) { print $pattern ? $key : "$revision " . unpack("H*", $key), "\n" }
        close STDOUT or exit 1;
    ' -- "$page_size" "$page" "$2" "${3:-}" <"$1"
}

# print_patroni_keys FILE prints the keys of Patroni's members and clusters. Deleted keys stay in the file, and count if perl fails.
print_patroni_keys() {
    LC_ALL=C grep -aqF '"conn_url":"postgres://' "$1" || return 0
    { print_keys "$1" / '/members/[^/]+\x10.*"conn_url":"postgres:|/initialize\x10.*\d{18}' 2>/dev/null ||
        LC_ALL=C grep -aoE $'/[!-~]+/members/[!-~]+\x10' "$1" || true; } | LC_ALL=C tr -d '\000-\011\013-\037' | LC_ALL=C tr -s /
}
