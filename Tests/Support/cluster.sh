# A cluster of real nodes on the loopback interface, for shell scripts. Sourced with $scratch set to a directory for the
# logs. Nodes and commands run in the current directory, with the programs of PATH.
# shellcheck shell=bash
: "${scratch:?}"
export KHO_CONTEXT_FILE=contexts.toml NO_COLOR=1 LC_ALL=C.UTF-8
# The processes that `serve` and `start` have started, by name.
declare -A nodes=()

failed() {
    echo "$1"
    tail -n 5 "$scratch"/*.log "$scratch/last" 2>/dev/null || true
    exit 1
}

# configure NAME PORT: writes NAME.toml and issues a certificate. Names that begin with q are those of query nodes, whose
# clients use PORT. The next three ports are for peers, administrators and metrics.
configure() {
    local role=storage client=
    [[ $1 != q* ]] || role=query client="client = \"127.0.0.1:$2\""
    cat >"$1.toml" <<END
role = "$role"
name = "$1"
data = "$1/data"
[listen]
peer = "127.0.0.1:$(($2 + 1))"
admin = "127.0.0.1:$(($2 + 2))"
$client
$(tls_table "$1")
END
    must kho cert node --name "$1" --host 127.0.0.1
}

# configure_http NAME PORT URL CERTIFICATE [LINE…]: writes NAME.toml for a kho-http in front of q1.
configure_http() {
    printf '%s\n' "nodes = [\"$(addresses client q1.toml)\"]" "url = \"$3\"" "$(tls_table "$4")" '[listen]' \
        "address = \"127.0.0.1:$2\"" "monitor = \"127.0.0.1:$(($2 + 1))\"" "${@:5}" >"$1.toml"
}

tls_table() {
    printf '[tls]\ncertificate = "certificates/%s.crt"\nkey = "certificates/%s.key"\n' "$1" "$1"
    echo 'ca = "certificates/ca.crt"'
}

# addresses admin|client FILE…: prints these addresses of the configurations, with commas between them.
addresses() { sed -n "s/^$1 = \"\(.*\)\"/\1/p" "${@:2}" | paste -s -d ,; }

# party CONTEXT ROLE AGENCY SYSTEM: a certificate, and a context with all nodes that are configured by now.
party() {
    must kho cert client --role "$2" --agency "$3" --system "$4" --name "$1"
    must kho context add "$1" --endpoints "$(addresses client q?.toml)" --admin-endpoints "$(addresses admin n?.toml)" \
        --cert "certificates/$1.crt" --cert-key "certificates/$1.key" --ca certificates/ca.crt
}

# prepare CLUSTER PORT NAME…: a CA, a node at every tenth port, and the context `admin`.
prepare() {
    local name port=$2
    must kho cert ca --cluster "$1"
    for name in "${@:3}"; do
        configure "$name" "$port"
        port=$((port + 10))
    done
    party admin administrator operations admin
}

# form NAME…: starts the nodes, and forms a cluster of them.
form() {
    local name voters=() others=()
    for name; do if [[ $name == q* ]]; then others+=("$name.toml"); else voters+=("$name.toml"); fi; done
    start "$@"
    until_done kho init --nodes "$(addresses admin "${voters[@]}")" --query "$(addresses admin "${others[@]}")"
}

# serve NAME PROGRAM…: starts any server.
serve() {
    "${@:2}" >>"$scratch/$1.log" 2>&1 &
    nodes[$1]=$!
}

# start NAME…: the nodes whose configurations are NAME.toml. Names that begin with http are those of kho-http.
start() {
    local name program
    for name; do
        if [[ $name == http* ]]; then program=kho-http; else program=khod; fi
        serve "$name" $program --config "$name.toml"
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

# Fails with the nodes' logs if one of them has ended by itself.
all_running() {
    local name status=0
    for name in "${!nodes[@]}"; do
        if kill -0 "${nodes[$name]}" 2>/dev/null; then continue; fi
        wait "${nodes[$name]}" || status=$?
        failed "$name has ended with $status"
    done
}

# Repeats a command for at most a minute, until it succeeds.
until_done() {
    local end=$((SECONDS + 60))
    until "$@" >"$scratch/last" 2>&1; do
        [ $SECONDS -lt $end ] || failed "in vain: $*"
        sleep 0.05
    done
}

# Runs a command, and shows its output only if it fails.
must() { "$@" >"$scratch/last" 2>&1 || failed "failed: $*"; }

# Ends all that the script has started, and removes $scratch. It is for `trap … EXIT`.
tear_down() {
    jobs -p | xargs -r kill 2>/dev/null || true
    wait
    rm -rf "$scratch"
}
