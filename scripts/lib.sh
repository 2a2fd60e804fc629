# Shared by the scripts in this directory: installs dependencies on Debian 12, Debian 13 or Ubuntu 24.04, and builds the
# project.
# Functions: install_packages, install_python_packages, install_linters, install_mkdocs, install_promtool, install_chromium,
# install_axe, install_grafana_types, install_specification, build PRESET [TARGET...]
HOLDFAST_ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)

# Debian 12's default Boost is too old, but it also packages a newer one.
if grep -qx 'VERSION_ID="12"' /etc/os-release; then HOLDFAST_BOOST=libboost1.81-dev; else HOLDFAST_BOOST=libboost-dev; fi
# Warnings are errors only with Debian's libraries, which the tests use.
if grep -qx 'ID=debian' /etc/os-release; then HOLDFAST_CMAKE_OPTIONS=(); else HOLDFAST_CMAKE_OPTIONS=(-DCMAKE_COMPILE_WARNING_AS_ERROR=OFF); fi
# Packages for building and testing. cmake/README.md explains each library.
HOLDFAST_PACKAGES=(
    libc6-dev binutils ninja-build ccache mold pkg-config git ca-certificates openssl sqlite3
    "$HOLDFAST_BOOST" libcurl4-openssl-dev libjsoncpp-dev libsecp256k1-dev libsimdjson-dev libsqlite3-dev libsystemd-dev libspdlog-dev libssl-dev
    libtomlplusplus-dev libcli11-dev prometheus-cpp-dev libsodium-dev libunistring-dev libyaml-dev zlib1g-dev
    libgtest-dev libgmock-dev libbenchmark-dev spin valgrind procps
)

die() { echo "$*" >&2; exit 1; }

# Installs the toolchain, and the packages for building and testing. Arguments name additional packages.
install_packages() { install_toolchain; install_missing "${HOLDFAST_PACKAGES[@]}" "$@"; }

# is_at_least VERSION COMMAND...: whether the first version number that the command prints is VERSION or later.
is_at_least() {
    local printed
    printed=$("${@:2}" 2>/dev/null) && [[ $printed =~ [0-9]+(\.[0-9]+)+ ]] && printf '%s\n' "$1" "${BASH_REMATCH[0]}" | sort -CV
}

# use_toolchain [PROCESSOR]: puts the tools of scripts/toolchain first in PATH.
use_toolchain() {
    local folder
    folder=$("$HOLDFAST_ROOT/scripts/toolchain" "$@") || exit 1
    export PATH=$folder:$PATH
}

# Python alone is enough for the scripts' help, and for programs that are already built.
install_python() { is_at_least 3.14 python3 --version || use_toolchain; }

install_toolchain() {
    install_python
    { is_at_least 16 c++ -dumpfullversion && is_at_least 4.4 cmake --version; } || use_toolchain
}

# Installs the libraries that the Python tests import into build/python.
install_python_packages() {
    local folder=$HOLDFAST_ROOT/build/python wanted
    wanted=$(python3 --version && cat "$HOLDFAST_ROOT/tests/requirements.txt")
    [ "$(cat "$folder/installed" 2>/dev/null)" != "$wanted" ] || return 0
    rm -rf "$folder"
    python3 -m pip install --quiet --disable-pip-version-check --root-user-action=ignore --target "$folder" \
        --requirement "$HOLDFAST_ROOT/tests/requirements.txt"
    echo "$wanted" >"$folder/installed"
}

# install_missing PACKAGE...: installs those that are missing with apt, and is silent if there are none.
install_missing() {
    local missing=() package
    for package in "$@"; do
        dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
    done
    [ ${#missing[@]} -gt 0 ] || return 0
    local advice="build on Debian 12, Ubuntu 24.04 or later, or with the Dockerfile (docs/start/install.md)"
    command -v apt-get >/dev/null || die "this system has no apt: $advice"
    if grep -qE '^(UBUNTU|VERSION)_CODENAME=(focal|jammy|bullseye)$' /etc/os-release; then
        die "this system's Boost is too old: $advice"
    fi
    local become=()
    if [ "$(id -u)" != 0 ]; then
        command -v sudo >/dev/null || die "root or sudo is required to install these missing packages: ${missing[*]}"
        become=(sudo)
    fi
    echo "installing: ${missing[*]}"
    "${become[@]}" env DEBIAN_FRONTEND=noninteractive apt-get update -qq
    # On a new machine, automatic upgrades often hold dpkg's lock.
    "${become[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
        -o DPkg::Lock::Timeout=600 "${missing[@]}" >/dev/null
}

# Installs ruff and mypy into build/linters, and clang-format 14 and clang-tidy 22 if the distribution has them. Tests that need
# a missing tool are reported as skipped; the same applies to the functions below.
install_linters() {
    local folder=$HOLDFAST_ROOT/build/linters tool
    for tool in clang-format-14 clang-tidy-22; do
        if apt-cache show $tool >/dev/null 2>&1; then install_packages $tool; fi
    done
    [ -x "$folder/bin/mypy" ] && return 0
    rm -rf "$folder"
    mkdir -p "$HOLDFAST_ROOT/build"
    { python3 -m venv "$folder" && "$folder/bin/pip" install --quiet --disable-pip-version-check ruff==0.17.9 mypy==2.5.0; } \
        >"$folder.log" 2>&1 || { rm -rf "$folder"; echo "cannot install ruff and mypy; see $folder.log"; }
}

# MkDocs builds the manual. The test of the site is skipped without it.
install_mkdocs() {
    command -v mkdocs >/dev/null || install_packages mkdocs
}

# Unpacks promtool, which tests Prometheus rules, into build/prometheus. Installing Debian's package would start a server.
install_promtool() {
    local folder=$HOLDFAST_ROOT/build/prometheus
    if command -v promtool >/dev/null || [ -x "$folder/usr/bin/promtool" ]; then return 0; fi
    mkdir -p "$folder"
    (cd "$folder" && apt-get download -qq prometheus && dpkg -x prometheus_*.deb . && rm prometheus_*.deb) >"$folder.log" 2>&1 \
        || echo "cannot download promtool; see $folder.log"
}

# Installs Chromium for the tests of the status pages. Only Debian has it as an ordinary package; Ubuntu's is a snap.
install_chromium() {
    if [ -n "${HOLDFAST_CHROMIUM:-}" ] || command -v chromium google-chrome >/dev/null; then return 0; fi
    if grep -qx 'ID=debian' /etc/os-release; then (install_packages chromium) || true; fi
    command -v chromium >/dev/null || echo "cannot install Chromium, so the browser tests will be skipped; HOLDFAST_CHROMIUM can name a browser"
}

# Unpacks axe-core, an accessibility checker for web pages, into build/axe.
install_axe() {
    local folder=$HOLDFAST_ROOT/build/axe
    if [ -e "$folder/package/axe.min.js" ]; then return 0; fi
    mkdir -p "$folder"
    (cd "$folder" && npm pack --silent axe-core@4.14.2 && tar -xzf axe-core-4.14.2.tgz && rm axe-core-4.14.2.tgz) >"$folder.log" 2>&1 \
        || echo "cannot download axe-core; see $folder.log"
}

# Unpacks Grafana's dashboard types into build/grafana.
install_grafana_types() {
    local folder=$HOLDFAST_ROOT/build/grafana
    if [ -d "$folder/grafana_foundation_sdk" ]; then return 0; fi
    mkdir -p "$folder"
    (cd "$folder" && python3 -m pip download --quiet --disable-pip-version-check --no-deps "grafana-foundation-sdk==1769699998!10.1.0" \
        && python3 -m zipfile -e grafana_foundation_sdk-*.whl . && rm grafana_foundation_sdk-*.whl) >"$folder.log" 2>&1 \
        || echo "cannot download Grafana's dashboard types; see $folder.log"
}

# Installs the executable consensus specification into build/specification. It imports ckzg, but does not require it.
# It has no release for Python 3.15, which is why .python-version names 3.14.
install_specification() {
    local folder=$HOLDFAST_ROOT/build/specification packages=(eth-consensus-specs==1.7.0b4 ckzg==2.1.8)
    if [ -x "$folder/bin/python" ] && grep -qsxF "${packages[*]}" "$folder/installed"; then return 0; fi
    rm -rf "$folder"
    mkdir -p "$HOLDFAST_ROOT/build"
    { python3.14 -m venv "$folder" && "$folder/bin/python" -m pip install --quiet --disable-pip-version-check "${packages[@]}" \
        && echo "${packages[*]}" >"$folder/installed"; } >"$folder.log" 2>&1 \
        || echo "cannot install the consensus specification, which needs Python 3.14; see $folder.log"
}

# Warns if even one compiler does not fit into memory. CMake limits the jobs, but its output goes to a log.
check_memory() { "$(dirname "${BASH_SOURCE[0]}")/build-jobs" >/dev/null; }

# configure PRESET: runs CMake, with its output in build/PRESET.log.
configure() {
    local log=$HOLDFAST_ROOT/build/$1.log
    mkdir -p "$HOLDFAST_ROOT/build"
    if ! (cd "$HOLDFAST_ROOT" && cmake --preset "$1" "${HOLDFAST_CMAKE_OPTIONS[@]}") >"$log" 2>&1; then
        tail -n 20 "$log" >&2
        die "CMake failed; the full output is in $log"
    fi
}

# Reads Ninja's output and shows its progress: one updated line on a terminal, otherwise a line for every 10 %.
show_progress() {
    local line shown=0 percent
    while IFS= read -r line; do
        [[ $line =~ ^\[([0-9]+)/([0-9]+)\] ]] || continue
        percent=$((100 * BASH_REMATCH[1] / BASH_REMATCH[2]))
        if [ -t 1 ]; then
            printf '\r  %3d %% (%d of %d steps, %d s) ' "$percent" "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}" $((SECONDS - $1))
            shown=100
        elif [ "${BASH_REMATCH[2]}" -ge 10 ] && [ $((percent / 10)) -gt $((shown / 10)) ]; then
            printf '  %3d %% (%d of %d steps, %d s)\n' "$percent" "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}" $((SECONDS - $1))
            shown=$percent
        fi
    done
    if [ -t 1 ] && [ "$shown" != 0 ]; then echo; fi
}

# build PRESET [TARGET...]: configures and builds the targets, or everything. Compiler output goes to build/PRESET.log; errors are shown.
build() {
    local preset=$1 log
    shift
    log=$HOLDFAST_ROOT/build/$preset.log
    echo "building ($preset)"
    check_memory
    configure "$preset"
    if ! (set -o pipefail; NINJA_STATUS='[%f/%t] ' cmake --build "$HOLDFAST_ROOT/build/$preset" ${*:+--target "$@"} 2>&1 \
        | tee -a "$log" | show_progress $SECONDS); then
        grep -E 'error|Error|FAILED|blst:' "$log" | head -n 40 >&2
        die "the build failed; the full output is in $log"
    fi
}
