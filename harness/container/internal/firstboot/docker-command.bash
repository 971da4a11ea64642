#!/bin/bash -p
# This is docker and docker-compose on a host. It makes up for the registry, the terminal and the CPU controller that a drill lacks.
program=/usr/libexec/docker/docker
[[ ${0##*/} != docker-compose ]] || program=/usr/libexec/docker/cli-plugins/docker-compose
args=("$@")

# lacks_terminal reports whether the input would be a person's terminal: that of the runbook itself, or of its ssh -t.
lacks_terminal() { [[ ! -t 0 && ( /dev/stdin -ef /usr/local/lib/firedrill/input || $FIREDRILL_TERMINAL == "$(readlink /proc/self/fd/0 || echo closed)" ) ]]; }

# drop_input removes -i if -t follows or precedes it, because docker refuses both without a terminal. A shell needs its input.
drop_input() {
    local at
    [[ ! ${args[-1]} =~ (^|/)(ba)?sh$ ]] || return
    for at in "${!args[@]}"; do
        case "${args[*]:at:2}" in
            "-it "* | "-ti "*) args[at]=-t ;;
            "-i -t" | "-t -i" | "--interactive --tty" | "--tty --interactive") args[at]=-t args[at + 1]=-t ;;
            *) continue ;;
        esac
        return
    done
}

# expect_known_flags lets the program judge the flags of a call that it will not get. It reads them before it prints its help.
expect_known_flags() { $program "${args[@]}" --help >/dev/null || exit; }

# expect_same_context fails if a build would give another image than the one that the drill has built.
expect_same_context() {
    local sums=/usr/lib/firedrill-build-sums
    if [[ " ${args[*]}" == *" --build-arg"* ]] || { [[ -s $sums ]] && ! sha256sum --check --quiet $sums >&2; }; then
        echo "a drill's host cannot rebuild an image from changed files or with --build-arg" >&2
        exit 1
    fi
}

# skip_build leaves out Compose's builds. The drill has built the images already, and a host cannot reach their sources.
skip_build() {
    local at verb
    for at in "${!args[@]}"; do
        case $verb:${args[at]} in
            :up | :create | :run | :exec | :logs | :start | :stop | :restart | :rm | :down) verb=${args[at]} ;;
            :build) [[ $at -gt 0 && ${args[at - 1]} == -* ]] || { expect_known_flags; expect_same_context; exec echo "The images were built before the drill."; } ;;
            up:--build | create:--build | run:--build) expect_same_context; args=("${args[@]:0:at}" "${args[@]:at+1}"); return ;;
        esac
    done
}

# may_limit_cpus reports whether the cluster's files, or a Compose file that the runbook has brought, may have a CPU limit.
may_limit_cpus() {
    local file
    for file in ./*compose*.y*ml "${args[@]#--file=}"; do
        [[ $file == *.y*ml && -f $file ]] && grep -qs cpus -- "$file" && return
    done
    [[ -e /usr/lib/firedrill-cpu-limits ]]
}

# ignore_cpu_limits sends the requests through the agent, which removes the limits that dockerd would refuse. If dockerd cannot
# be reached, the command fails as usual.
ignore_cpu_limits() {
    local proxy=/run/firedrill/docker.sock
    [[ -z $DOCKER_HOST ]] && /usr/libexec/docker/docker version >/dev/null 2>&1 || return
    until [[ -e /run/firedrill/agent.sock ]] || ((SECONDS > 60)); do sleep 0.05; done # at boot, a unit may come before the agent
    [[ ! -w $proxy ]] || export DOCKER_HOST=unix://$proxy
}

case "${0##*/} $* " in
    *" --cpus"*) ignore_cpu_limits ;;
    docker?compose*" up "* | docker?compose*" create "* | docker?compose*" run "*)
        ! may_limit_cpus || ignore_cpu_limits
        ;;
esac
[[ "${0##*/} $* " != docker?compose* ]] || skip_build
case "${0##*/} $* " in
    "docker pull "* | "docker image pull "*)
        if $program image inspect -- "${args[-1]}" >/dev/null 2>&1; then
            expect_known_flags
            /.firedrill/firedrill record guessed-image '' "${args[-1]}"
            exec echo "Status: Image is up to date for ${args[-1]}"
        fi
        ;;
    *" exec "* | *" run "*) ! lacks_terminal || drop_input ;;
    docker?compose*" pull "*)
        /.firedrill/firedrill record guessed-image '' 'the images of Compose'
        args+=(--ignore-pull-failures) # a missing image fails when a container needs it
        ;;
esac
exec -a "${0##*/}" $program "${args[@]}"
