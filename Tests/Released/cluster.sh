# What the scripts here have in common: nodes on the ports of this process's own network namespace, and commands whose
# answers are kept. Sourced with $here and $scratch set; nodes and commands run in the current folder.
# shellcheck shell=bash
: "${scratch:?}"
export KHO_CONTEXT_FILE=contexts.toml NO_COLOR=1 LC_ALL=C.UTF-8
# For `python3 -m kho_copy`.
export PYTHONPATH=${KHO_TESTED_PYTHON:-${here:?}/../../Sources/Clients/Python} PYTHONDONTWRITEBYTECODE=1
declare -A nodes=()
commands_running=()

failed() {
    echo "$1"
    tail -n 5 "$scratch"/*.log "$scratch/last" 2>/dev/null || true
    exit 1
}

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

# start NAME…: the nodes whose configurations are NAME.toml. Names that begin with http are those of kho-http.
start() {
    local name program
    for name; do
        if [[ $name == http* ]]; then program=kho-http; else program=khod; fi
        $program --config "$name.toml" >/dev/null 2>>"$scratch/$name.log" &
        nodes[$name]=$!
    done
}

# destroy NAME…: all at once, by SIGKILL.
destroy() {
    local name pids=()
    for name; do pids+=("${nodes[$name]}"); done
    kill -KILL "${pids[@]}"
    wait "${pids[@]}" 2>/dev/null || true
    for name; do unset "nodes[$name]"; done
}

# stop NAME…: in order, one after the other.
stop() {
    local name
    for name; do
        kill "${nodes[$name]}"
        wait "${nodes[$name]}" || failed "$name ended with $?"
        unset "nodes[$name]"
    done
}

# Repeats a command for at most half a minute, until it succeeds.
until_done() {
    local end=$((SECONDS + 30))
    until "$@" >"$scratch/last" 2>&1; do
        [ $SECONDS -lt $end ] || failed "in vain: $*"
        sleep 0.05
    done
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
    [[ ${archive:-}:$1 != */7d58b86/data.tar.xz:*/started.jsonl ]] || clock_of "${archive%/*}/small.tar.xz"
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
