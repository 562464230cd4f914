# What the scripts here have in common: the clock, certificates, and commands whose answers are kept. Sourced with $here
# and $scratch set, in a network namespace of its own.
# shellcheck shell=bash
# shellcheck source=../Support/cluster.sh
source "${here:?}/../Support/cluster.sh"
# For `python3 -m kho_copy`.
export PYTHONPATH=${KHO_TESTED_PYTHON:-${here:?}/../../Sources/Clients/Python} PYTHONDONTWRITEBYTECODE=1
# For the lines of `*.commands`.
export RELEASED=$here
commands_running=()

# clock TIME: the clock of all programs that start from now on runs on from this time.
clock() {
    [ -e "$scratch/clock.so" ] || clang -shared -fPIC -o "$scratch/clock.so" "$here/clock.c"
    CLOCK_SHIFT_SECONDS=$(($(date -d "$1" +%s) - EPOCHSECONDS))
    export CLOCK_SHIFT_SECONDS LD_PRELOAD=$scratch/clock.so
}

# clock_of ARCHIVE: sets the clock to a day after the time of a release's data or small.tar.xz in README.md, so that
# the days that the commands ask for are over. A release that is being made has no row yet.
clock_of() {
    local column=6 time=now listed
    [[ $1 != */data.tar.xz ]] || column=5 time=2026-11-01T00:10+07:00
    listed=$(awk -F ' *[|] *' -v commit="$(basename "$(dirname "$1")")" -v column=$column \
        '$3 == commit { print $column }' "$here/README.md")
    clock "${listed:-$time} + 1 day"
}

# extend_authority FOLDER: signs the CA's certificate again before its ten years end. Key, name and extensions stay.
extend_authority() {
    if ! openssl x509 -in "$1/ca.crt" -noout -checkend $((400 * 86400)) >/dev/null; then
        openssl x509 -in "$1/ca.crt" -key "$1/ca.key" -days 3650 -out "$scratch/ca.crt"
        mv "$scratch/ca.crt" "$1"
    fi
}

# renew KHO: issues the certificates again with this program, since those of an archive expire a year after the release.
renew() {
    local files
    extend_authority certificates
    mapfile -t files < <(basename -s .crt certificates/*.crt | grep -vx ca)
    "$1" cert renew "${files[@]}" >"$scratch/last" 2>&1 || failed "the certificates cannot be issued"
}

# Fails unless a client is refused with the remedy.
is_refused() {
    local said status=0
    said=$(timeout 20 kho export xa --context owner 2>&1) || status=$?
    echo "$status $said"
    [[ $status != 0 && $said == *'kho cluster upgrade'* ]]
}

# is_outdated ARCHIVE: whether its release is before the last one, which has the last row in README.md.
is_outdated() { [[ $(grep '^| [0-9]' "$here/README.md" | sed '$d') == *"| $(basename "$(dirname "$1")") |"* ]]; }

# pages_of_owner FILE: prints the address of the owner's English pages, from the output of `kho start --stewards`.
pages_of_owner() { grep -om 1 'http://127.0.0.1:7609/[^ ]*' "$1" | sed 's|en/$||; s|$|en|'; }

# browse OPTION…: sends a request to these pages as a browser does.
browse() {
    curl -qsSL -m 60 --noproxy '*' -H 'Origin: http://127.0.0.1:7609' -H 'Sec-Fetch-Site: same-origin' "$@"
}

# run COMMANDS FOLDER [END]: every command up to the line END. Each leaves FILE, FILE.errors and FILE.status in the folder.
# Those between empty lines run at the same time.
run() {
    local status file command
    mkdir "$2"
    while read -r status _ file command; do
        case $status in
        "${3:-end}") break ;;
        '') wait_for_commands 0 ;;
        '#'* | ---) ;;
        *)
            run_one "$2/$file" "$command" &
            commands_running+=($!)
            ;;
        esac
        wait_for_commands 6
    done <"$1"
    wait_for_commands 0
}

run_one() {
    local code=0
    # The folder of `kho start` of release 0.4.0 is younger than the rest of its data.
    [[ ${archive:-}:$1 != */7d58b86/data.tar.xz:*/started.jsonl ]] || clock '2026-12-29T20:30+07:00'
    bash -o pipefail -c "$2" </dev/null >"$1" 2>"$1.errors" || code=$?
    echo $code >"$1.status"
}

# Waits until at most so many commands run, the oldest first. `wait -n` can miss a command that has just ended, and then
# waits for a node.
wait_for_commands() {
    while [ ${#commands_running[@]} -gt "$1" ]; do
        wait "${commands_running[0]}"
        commands_running=("${commands_running[@]:1}")
    done
}
