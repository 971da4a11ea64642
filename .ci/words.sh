#!/bin/sh
# Prints the common words of messages, for harness/internal/password/withhold/common.txt.
# Usage: .ci/words.sh BASE_IMAGE FIREDRILL
set -eu
export LC_ALL=C

# words prints the words of the sentences in its input, which may be binary.
words() {
    tr -c '[:print:]' '\n' | grep -E '[a-z]{2,} [a-z]{2,} [a-z]{2,}' | tr -cs 'A-Za-z0-9' '\n' | grep -xE '[A-Za-z][a-z]{3,19}' | tr '[:upper:]' '[:lower:]'
}

# repeated prints the lines that occur at least $1 times. The others are mostly identifiers, or texts that a linker has joined.
repeated() { sort | uniq -c | awk -v least="$1" '$1 >= least { print $2 }'; }

on_host() { docker run --rm --network none "$1" sh -c "$2"; }

{
    on_host "$1" 'find /usr/bin /usr/sbin /usr/lib/systemd /usr/lib/openssh /usr/libexec -type f -exec cat {} +
        cat /usr/lib/*/libc.so.6 /usr/lib/*/libcurl*.so.? /usr/lib/*/libssl.so.? /usr/lib/*/libcrypto.so.? /usr/lib/*/systemd/*.so' | words | repeated 2
    on_host "$1" 'find /usr/lib/python3/dist-packages/ansible -name "*.py" -exec cat {} +' | words | repeated 4
    on_host "$1" 'grep -rhE "Error\(|msg ?=|^ +\"|^[A-Z_]+ = " --include="*.py" /usr/lib/python3/dist-packages/ansible' | words
    on_host "$1" 'ls /usr/bin /usr/sbin /etc /var /var/lib /usr/lib/systemd/system' | tr -cs 'a-z0-9' '\n' | grep -xE '[a-z][a-z0-9]{3,19}'
    # Kubernetes is not on the hosts of the base image.
    printf '%s\n' aggregator alt bootstrapsigner configset consumer kubeproxy pub requestheader snapshotter sum tokencleaner ttl v1alpha1 v3rpc
    words <"$2" | repeated 3 # etcd and its tools are a part of firedrill
    git ls-files 'cmd/firedrill/manual/*.md' 'recovery/starter/*' | xargs cat | tr -cs 'A-Za-z0-9' '\n' | grep -xE '[A-Za-z][a-z]{3,19}' | tr '[:upper:]' '[:lower:]'
    git ls-files '*.go' | grep -vE '_test\.go$|^fixtures/' | xargs grep -ohE '"[^"]+"' | tr -cs 'A-Za-z0-9' '\n' | grep -xE '[A-Za-z][a-z]{3,19}' |
        tr '[:upper:]' '[:lower:]'
} | sort -u | fmt -w 130
