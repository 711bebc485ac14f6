# shellcheck shell=bash
# The toolchains of the client packages and the linters. Debian's are too old, so they come from PATH. A part of ./dev.

# By command: the oldest supported version, and the argument that prints the version.
declare -rA TOOLCHAINS=(
    [go]="1.27 version"
    [javac]="25 --version"
    [mvn]="3.10 --version"
    [node]="26 --version"
    [python3.15]="3.15 --version"
)

# need_toolchains COMMAND...: stops, and names those that are missing or too old.
need_toolchains() {
    local command oldest argument output problems=()
    for command in "$@"; do
        read -r oldest argument <<<"${TOOLCHAINS[$command]}"
        # Maven colors its output.
        output=$("$command" "$argument" 2>/dev/null | sed 's/\x1b\[[0-9;]*m//g') || output=
        if [[ ! $output =~ [0-9]+(\.[0-9]+)* ]]; then
            problems+=($'\n   ' "$command: $oldest or later is required, but it was not found")
        elif ! printf '%s\n' "$oldest" "${BASH_REMATCH[0]}" | sort --version-sort --check=quiet; then
            problems+=($'\n   ' "$command: $oldest or later is required, but ${BASH_REMATCH[0]} is installed")
        fi
    done
    [ ${#problems[@]} -eq 0 ] ||
        die "install these toolchains, put them on PATH, and try again. ./dev demo and ./dev test work without them." \
            "${problems[@]}"
}
