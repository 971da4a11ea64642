# This is crictl on a host. It makes up for the registry that a drill lacks.
# The lines above set the array program, and for a simulated kubelet the array images.
: "${program:?}"

# subcommand prints the first argument that is neither a global option nor its value.
subcommand() {
    while [[ $1 == -* ]]; do
        [[ $1 == *=* || $1 == -D || $1 == --debug ]] || shift
        shift
    done
    echo "$1"
}

# has_image NAME. A simulated kubelet runs the drill's etcd for every image of etcd, which fits only the same minor version.
has_image() {
    if [[ ! -v images ]]; then
        "${program[@]}" inspecti --quiet -- "$1" >/dev/null 2>&1
    elif [[ " ${images[*]} " != *" $1 "* && " ${images[*]} " != *" ${1%:latest} "* ]]; then
        [[ $1 =~ (^|/)etcd:v?(3\.[0-9]+\.) && $(/.firedrill/bin/etcdctl version) == *" ${BASH_REMATCH[2]}"* ]]
    fi
}

# Without access to containerd, a pull fails as any other command does. The program judges the global options, and a pull with flags.
if [[ ${*: -2:1} == pull && ${!#} == [!-]* && $(subcommand "$@") == pull ]]; then
    image=${!#}
    "${program[@]}" "${@:1:$#-2}" pods --quiet >/dev/null || exit
    if has_image "$image"; then
        /.firedrill/firedrill record guessed-image '' "$image"
        exec echo "Image is up to date for $image"
    fi
    /.firedrill/firedrill record lack network "$image" "$@"
    echo "FATA[0000] pulling image: a drill has no registry, and the host lacks the image $image" >&2
    exit 1
fi
exec "${program[@]}" "$@"
