#!/bin/sh
# Usage: install.sh [--no-restart | --uninstall]
#
# Installs or upgrades Holdfast in /usr/local, with its systemd units, users and directories. Run it as root.
# An upgrade restarts the running services one at a time. Configuration, keys and databases are never changed.
#
#   --no-restart   leave running services on the old version until you restart them
#   --uninstall    stop and disable the services, say which instances can still sign, and remove the files
set -eu
umask 022
prefix=/usr/local
manifest=$prefix/lib/holdfast/installed-files

fail() { echo "install.sh: $*" >&2; exit 1; }
has_systemd() { [ -d /run/systemd/system ]; }

# Reads paths below the prefix, and removes those files and Holdfast's own directories if they become empty.
remove_files() {
    while read -r file; do rm -f "$prefix/$file"; done
    for directory in "$prefix/lib/holdfast" "$prefix/share/doc/holdfast"; do
        if [ -d "$directory" ]; then find "$directory" -depth -type d -empty -delete; fi
    done
}

uninstall() {
    [ -f "$manifest" ] || fail "Holdfast is not installed in $prefix"
    # This tarball's script, because an earlier release has installed none.
    "$(dirname "$0")/lib/holdfast/stop-units" holdfast-primary.service holdfast-secondary.service holdfast-signer.service \
        --report || echo "It is UNKNOWN which instances are signing: run holdfast status on the other machines."
    if has_systemd; then systemctl stop 'holdfast-*.service'; fi
    rm -f /etc/systemd/system/multi-user.target.wants/holdfast-*.service
    files=$(cat "$manifest")
    rm "$manifest"
    echo "$files" | remove_files
    if has_systemd; then systemctl daemon-reload; fi
    echo "Removed Holdfast. The keys and slashing protection in /etc/holdfast and /var/lib/holdfast are kept."
    echo "The services are stopped and disabled. After another installation, run: sudo holdfast check"
}

check_host() {
    [ -f bin/holdfast ] || fail "bin/holdfast is missing: run the install.sh of an unpacked release tarball"
    [ ! -e /usr/bin/holdfast ] || fail "Holdfast is already installed in /usr/bin. Upgrade it with apt, or remove its packages first"
    version=$(bin/holdfast --version 2>&1) || fail "the programs do not run on this machine ($(uname -m)). They need the" \
        "tarball of its architecture, glibc 2.35 or later, and a directory without noexec: $version"
}

copy_files() {
    files=$(find bin lib share -type f | LC_ALL=C sort)
    # Copy everything before replacing anything, so that a full disk leaves the old version intact.
    trap 'echo "$files" | sed "s/$/.new/" | remove_files' EXIT
    for file in $files; do
        if [ -x "$file" ]; then mode=755; else mode=644; fi
        install -D -m "$mode" "$file" "$prefix/$file.new"
    done
    # Renaming does not disturb a running program.
    for file in $files; do mv -f "$prefix/$file.new" "$prefix/$file"; done
    trap - EXIT
    if [ -f "$manifest" ]; then grep -vxF "$files" "$manifest" | remove_files; fi
    echo "$files" >"$manifest"
}

create_users_and_directories() {
    if command -v systemd-sysusers >/dev/null && command -v systemd-tmpfiles >/dev/null; then
        systemd-sysusers "$prefix/lib/sysusers.d/holdfast.conf"
        systemd-tmpfiles --create "$prefix/lib/tmpfiles.d/holdfast.conf"
    else
        echo "systemd is not installed, so no users or directories were created. Start Holdfast with: holdfast run"
    fi
}

[ $# -le 1 ] || fail "give at most one option; see install.sh --help"
case ${1:-} in
    -h | --help) sed -n '2,8s/^# \{0,1\}//p' "$0"; exit 0 ;;
    '' | --no-restart | --uninstall) ;;
    *) fail "unknown option '$1'; see install.sh --help" ;;
esac
[ "$(id -u)" = 0 ] || fail "root is required: sudo $0 $*"
if [ "${1:-}" = --uninstall ]; then
    uninstall
    exit 0
fi

cd "$(dirname "$0")"
check_host
if [ -f "$manifest" ]; then upgrade=yes; else upgrade=; fi
copy_files
create_users_and_directories
if has_systemd; then systemctl daemon-reload; fi
echo "Installed $version in $prefix."
if [ -z "$upgrade" ]; then
    if [ -e /etc/holdfast/protector.toml ]; then next=check; else next=setup; fi
    if has_systemd; then echo "Next: sudo $prefix/bin/holdfast $next"; fi
elif [ "${1:-}" != --no-restart ]; then
    "$prefix/lib/holdfast/restart-units" 'holdfast-protector*.service'
    "$prefix/lib/holdfast/restart-units" holdfast-primary.service holdfast-secondary.service holdfast-signer.service \
        holdfast-relayer.service holdfast-sidecar.service
fi
