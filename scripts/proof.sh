# Sourced by the scripts in proofs/. Each sets some of these variables and calls prove:
#   targets    the targets to build, unless HOLDFAST_BIN names a directory of programs
#   baseline   the targets of the baseline release that a benchmark compares with
#   packages   Debian packages to install, in addition to the build dependencies
#   tools      functions of lib.sh that install other tools
#   at_once    options besides --help that need no build
#   root_for   the reason why root is required
#   loopback   yes: run with only a loopback interface, because third-party programs contact public servers by default
#   machines   yes: the scenario boots machines. --prepare first downloads their files, which needs Internet access
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
install_python
export PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$HOLDFAST_ROOT/tests:$HOLDFAST_ROOT/packaging
targets='' baseline='' packages='' tools='' at_once='' root_for='' loopback='' machines=''

# offer_help MODULE ARGUMENT...: prints the module's help and exits if an argument is -h or --help.
offer_help() {
    local module=$1 word
    shift
    for word in "$@"; do
        case $word in -h | --help) exec python3 -m "$module" --help ;; esac
    done
}

# in_machines MODULE ARGUMENT...: runs the module in new namespaces, so that everything it leaves behind ends with it.
in_machines() {
    python3 -m "$1" --prepare "${@:2}"
    exec unshare --net --mount --pid --fork --kill-child --mount-proc python3 -m "$@"
}

# build_older_release COMMIT [TARGET...]: builds that release in build/older/COMMIT and exports HOLDFAST_OLDER_BIN, unless that is
# set. The default targets are the programs of a pair.
build_older_release() {
    local release=$1 sources
    shift
    [ $# -gt 0 ] || set -- holdfast-protector holdfast-primary holdfast-secondary holdfast
    [ -z "${HOLDFAST_OLDER_BIN:-}" ] || return 0
    sources=$HOLDFAST_ROOT/build/older/$release
    if [ ! -d "$sources" ]; then
        git -C "$HOLDFAST_ROOT" cat-file -e "$release^{commit}" 2>/dev/null || die "commit $release is not in this clone's history: run git fetch --unshallow"
        mkdir -p "$sources.new"
        git -C "$HOLDFAST_ROOT" archive "$release" | tar -x -C "$sources.new"
        mv "$sources.new" "$sources"
    fi
    # Releases up to 0.5.0 were built with the distribution's compiler.
    install_packages g++ >&2
    (HOLDFAST_ROOT=$sources && CC=/usr/bin/gcc CXX=/usr/bin/g++ build release "$@") >&2
    export HOLDFAST_OLDER_BIN=$sources/build/release/bin
}

# prove_packages MODULE ARGUMENT...: runs the module on booted machines. Without --packages, it first builds Debian packages from
# the programs in HOLDFAST_BIN, or else from the sources.
prove_packages() {
    local release made=$HOLDFAST_ROOT/build/packages/prebuilt
    offer_help "$@"
    # shellcheck disable=SC2086
    install_packages dpkg-dev apt-utils gnupg mmdebstrap systemd-container iproute2 $packages >&2
    if [[ " $* " == *" --packages"[\ =]* ]]; then in_machines "$@"; fi
    if [[ " $* " =~ \ --release[\ =]([^ ]+) ]]; then release=${BASH_REMATCH[1]}; fi
    if [ -n "${HOLDFAST_BIN:-}" ] && [ -z "${release:-}" ]; then
        "$HOLDFAST_ROOT/scripts/release" --programs "$HOLDFAST_BIN" --only packages --output "$made" >&2
        in_machines "$@" --packages "$made"
    fi
    "$HOLDFAST_ROOT/scripts/package" ${release:+--release "$release"} >&2
    in_machines "$@"
}

# prove MODULE ARGUMENT...
prove() {
    local word tool
    offer_help "$@"
    for word in "${@:2}"; do
        case " $at_once " in *" $word "*) exec python3 -m "$@" ;; esac
    done
    if [ -n "$root_for" ] && [ "$(id -u)" != 0 ]; then die "scripts/prove $(basename "$0") $root_for: run it as root"; fi
    # The primary and the secondary may start this program in their place.
    [[ " $targets " != *" holdfast-primary "* ]] || targets+=" holdfast-dv-node"
    # These variables are space-separated lists.
    # shellcheck disable=SC2086
    {
        if [ -z "${HOLDFAST_BIN:-}" ] || [ -n "$packages" ]; then install_packages $packages; fi
        if [ -n "$baseline" ]; then build_older_release cd8e1f75 $baseline; fi
        for tool in $tools; do "$tool"; done
        if [ -z "${HOLDFAST_BIN:-}" ]; then
            build release $targets
            export HOLDFAST_BIN=$HOLDFAST_ROOT/build/release/bin
        fi
    } >&2
    if [ -n "$machines" ]; then in_machines "$@"; fi
    if [ -n "$loopback" ]; then exec unshare --net sh -c 'ip link set lo up && exec python3 -m "$@"' "$(basename "$0")" "$@"; fi
    exec python3 -m "$@"
}
