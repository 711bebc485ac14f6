# shellcheck shell=bash
# shellcheck disable=SC2034 # ./dev uses the lists too
# Debian's packages as the source of tools and libraries. A part of ./dev.

readonly LIBRAFT=$PWD/build/deps/libraft

# Debian 12 and 13 have no GCC 16, but both have this compiler. Debian 12 has it in its security archive.
readonly CLANG=clang-22

# Tests whether cc is a compiler that meson.build accepts.
default_compiler_works() {
    printf '#if __GNUC__ < 16 && __clang_major__ < 22\n#error\n#endif\n' | cc -E - >/dev/null 2>&1
}

# The compiler's package, unless the user has named a compiler in CC or the default one works.
COMPILER=()
[ -n "${CC:-}" ] || default_compiler_works || COMPILER=("$CLANG")
readonly COMPILER

# What building the programs needs:
readonly BUILDERS=(
    ca-certificates
    "${COMPILER[@]}"
    debian-archive-keyring
    libc6-dev
    libcurl4-openssl-dev
    libexpat1-dev
    libisal-dev
    libjansson-dev
    liblz4-dev
    libnghttp2-dev
    libprotobuf-c-dev
    libprotobuf-dev
    librabbitmq-dev
    librdkafka-dev
    librocksdb-dev
    libssl-dev
    libuv1-dev
    libxxhash-dev
    libzip-dev
    meson
    ninja-build
    pkg-config
    protobuf-c-compiler
    protobuf-compiler
    python3-protobuf
    zlib1g-dev
)
# What Meson requires to configure any target of the tests, such as the simulator. Some tests compile a user's program
# with the system's cc.
readonly TEST_LIBRARIES=(
    gcc
    libcmocka-dev
    libmicrohttpd-dev
)
# What the quick suite (./dev test) needs in addition. It includes all that Meson probes for the gate, so that one
# configuration serves both. That includes ccache, which Meson uses only if it finds it when it creates a build directory.
readonly QUICK_PACKAGES=(
    "${TEST_LIBRARIES[@]}"
    ccache
    e2fsprogs
    g++
    mold
    mount
    openssl
    protobuf-compiler-grpc
    python3-cryptography
    python3-grpcio
    xz-utils
)
# What the gate (./dev test --gate) needs in addition to the quick suite:
readonly GATE_PACKAGES=(
    chromium
    "$CLANG"
    clang-format-22
    clang-tidy-22
    curl
    faketime
    git
    iproute2
    jq
    libclang-rt-22-dev
    procps
    python3-jsonschema
    python3-venv
    python3-yaml
    shellcheck
    shfmt
    valgrind
    zsh
)
# What building the manual's site needs:
readonly SITE_GENERATOR=(
    python3-myst-parser
    python3-sphinx
)
# What the full suite needs in addition to the gate:
readonly FULL_PACKAGES=(
    "${SITE_GENERATOR[@]}"
    debhelper
    fakeroot
    libreoffice-calc-nogui
    mariadb-client-core
    mariadb-server-core
    nginx
    patchelf
    php-cli
    php-curl
    php-guzzlehttp-guzzle
    php-mbstring
    postgresql
    python3-botocore
    python3-confluent-kafka
    python3-pika
    python3-uno
    sqlite3
)
# What building Debian packages needs in addition to BUILDERS:
readonly PACKAGERS=(
    debhelper
    dpkg-dev
    fakeroot
    git
)

as_root() {
    if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

# Tries sudo only once, because it may ask for a password.
root_status=
can_be_root() {
    [ -n "$root_status" ] || if as_root true 2>/dev/null; then root_status=0; else root_status=1; fi
    return "$root_status"
}

# refuse_to_install PACKAGE...: stops, and names those that are missing.
refuse_to_install() {
    die "packages are missing, and installing them requires root or sudo. For demo, test, build and sim, you can take them" \
        "from conda-forge without root: set HOLDFAST_PACKAGES=conda (x86-64 only). Otherwise run the following as root, and then try again:" \
        $'\n   ' "apt-get update && apt-get install --no-install-recommends $(missing_packages "$@" | paste -s -d ' ')"
}

# Debian 13 has llhttp as a library, Debian 12 its sources.
llhttp_package() {
    if [ -n "$(available_versions libllhttp-dev)" ]; then echo libllhttp-dev; else echo node-llhttp; fi
}

# available_versions PACKAGE...: prints "PACKAGE VERSION" for each binary package in apt's lists.
available_versions() {
    apt-cache madison "$@" | awk '$NF == "Packages" { print $1, $3 }'
}

missing_packages() {
    local package states
    states=$(dpkg-query -W -f '<${Package} ${db:Status-Status}>' "$@" 2>/dev/null) || true # fails if one is unknown
    for package in "$@"; do
        [[ $states == *"<$package installed>"* ]] || printf '%s\n' "$package"
    done
}

# need_gate [PACKAGE...]: installs what the gate needs, and these packages.
need_gate() {
    need_apt
    need_toolchains "${!TOOLCHAINS[@]}"
    need "${BUILDERS[@]}" "${QUICK_PACKAGES[@]}" "${GATE_PACKAGES[@]}" "$@"
}

has_apt() {
    command -v apt-get >/dev/null
}

need_apt() {
    has_apt || unsupported "apt-get was not found."
}

# update_lists PACKAGE...: updates apt's lists before these packages are installed. Without root, the existing lists
# still show which packages to ask for.
lists_are_current=false
update_lists() {
    ! "$lists_are_current" || return 0
    if can_be_root; then
        as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq update ||
            die "apt-get update failed. Check that the package mirror is reachable, or set HOLDFAST_PACKAGES=conda."
    elif [ -z "$(available_versions gcc)" ]; then
        refuse_to_install "$@"
    fi
    lists_are_current=true
}

# unavailable_packages PACKAGE...: prints those that are neither installed nor in apt's lists.
unavailable_packages() {
    local missing available package
    mapfile -t missing < <(missing_packages "$@")
    [ ${#missing[@]} -gt 0 ] || return 0
    available=$'\n'$(available_versions "${missing[@]}")
    for package in "${missing[@]}"; do
        [[ $available == *$'\n'"$package "* ]] || printf '%s\n' "$package"
    done
}

# install_packages PACKAGE...: installs those that are missing, or none of them if one is not available.
install_packages() {
    need_apt
    local missing unavailable
    mapfile -t missing < <(missing_packages "$@")
    [ ${#missing[@]} -gt 0 ] || return 0
    update_lists "$@"
    mapfile -t unavailable < <(unavailable_packages "${missing[@]}")
    [ ${#unavailable[@]} -eq 0 ] || unsupported "this system's package sources lack ${unavailable[*]}."
    can_be_root || refuse_to_install "$@"
    say "installing ${missing[*]}"
    as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq -y --no-install-recommends install "${missing[@]}" ||
        die "apt-get install failed (see above)"
}

has_system_libraft() {
    command -v pkg-config >/dev/null && pkg-config --exact-version=0.22.1 raft
}

lists_have_libraft() {
    [[ $(available_versions libraft-dev) == *" 0.22.1-"* ]]
}

lists_have_builders() {
    [ -z "$(unavailable_packages "${BUILDERS[@]}")" ] && [ "$(unavailable_packages libllhttp-dev node-llhttp | wc -l)" -lt 2 ]
}

# apt_can_build: tests whether apt can provide what the programs need. It changes nothing, and never calls sudo.
apt_can_build() (
    has_apt || exit 1
    if ! lists_have_builders; then
        # The system's lists may be missing or outdated, and only root can update them.
        say "checking whether apt can provide the packages"
        system_gcc=$(available_versions gcc)
        state=$(mktemp -d) || exit 0
        trap 'rm -rf "$state"' EXIT
        mkdir -p "$state/lists/partial"
        printf 'Dir::State::lists "%s/lists"; Dir::Cache "%s"; APT::Sandbox::User "root";\n' "$state" "$state" >"$state/apt.conf"
        export APT_CONFIG=$state/apt.conf
        apt-get -qq -o Acquire::Languages=none update >/dev/null 2>&1 || true # one broken source does not spoil the others
        if [ -z "$(available_versions gcc)" ]; then
            # No archive answers. Any lists that the system has decide; otherwise the installation reports the failure.
            [ -z "$system_gcc" ]
            exit
        fi
        lists_have_builders || exit 1
    fi
    has_system_libraft || [ -e "$LIBRAFT" ] || lists_have_libraft || packaging/libraft --archives >/dev/null 2>&1
)

# need PACKAGE...: installs these packages, llhttp and libraft. It finds a source for each before it installs any.
need() {
    need_apt
    local packages=("$@")
    if [ "$(missing_packages libllhttp-dev node-llhttp | wc -l)" -eq 2 ]; then
        update_lists "$@"
        packages+=("$(llhttp_package)")
    fi
    if ! has_system_libraft && [ ! -e "$LIBRAFT" ]; then
        # Fetching libraft needs no root, so the lists are updated only if a package must be installed anyway.
        [ -z "$(missing_packages "$@")" ] || update_lists "$@"
        if lists_have_libraft; then
            packages+=(libraft-dev)
        elif ! packaging/libraft --archives >/dev/null; then
            unsupported "this system's package sources lack libraft-dev 0.22.1."
        fi
    fi
    install_packages "${packages[@]}"
    if ! has_system_libraft; then
        [ -e "$LIBRAFT" ] || say "fetching libraft (takes a minute or two)"
        packaging/libraft "$LIBRAFT"
    fi
}

# with_compiler COMMAND...: runs it with CC set, if BUILDERS has a compiler. Meson adds ccache only to a default compiler.
with_compiler() {
    if [ -n "${CC:-}" ] || [ ${#COMPILER[@]} -eq 0 ]; then
        "$@"
    elif command -v ccache >/dev/null; then
        CC="ccache $CLANG" "$@"
    else
        CC=$CLANG "$@"
    fi
}

raft_option() {
    if has_system_libraft; then
        printf -- '-Draft_prefix='
    else
        printf -- '-Draft_prefix=%s' "$LIBRAFT"
    fi
}

# apt_install PURPOSE: see install_for in ./dev.
apt_install() {
    case $1 in
    programs) need "${BUILDERS[@]}" ;;
    tools) need "${BUILDERS[@]}" "${TEST_LIBRARIES[@]}" ;;
    chaos) need "${BUILDERS[@]}" "${TEST_LIBRARIES[@]}" e2fsprogs faketime ;;
    quick) need "${BUILDERS[@]}" "${QUICK_PACKAGES[@]}" ;;
    gate) need_gate ;;
    full) need_gate "${FULL_PACKAGES[@]}" ;;
    esac
}
