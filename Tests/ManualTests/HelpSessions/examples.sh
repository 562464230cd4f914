# shellcheck shell=bash disable=SC2154
# Begins each session of HelpExampleTests.swift. `session` reads it, and sets programs and scratch.
export LC_ALL=C.UTF-8 KHO_LANG=en PATH="$programs:$PATH" HOME=/tmp/kho-by-hand
unset XDG_CONFIG_HOME XDG_STATE_HOME
cd || exit

# examples COMMAND [STATUS…]: runs the examples in the help of `kho COMMAND`. They must end with these statuses, in this
# order, and else with 0. The test has written them to COMMAND.examples, one a line; COMMAND.examples.ran notes the run.
examples() {
    local file="$scratch/../$1.examples" line status
    local -a lines
    shift
    mapfile -t lines <"$file"
    for line in "${lines[@]}"; do
        echo "\$ $line"
        status=0
        eval "$line" </dev/null 2>&1 || status=$?
        [ "$status" = "${1:-0}" ] || { echo "ended with status $status, not ${1:-0}" && exit 1; }
        [ $# = 0 ] || shift
    done
    touch "$file.ran"
}
