# Stands in for the machines of docs/reference/by-hand.md: each node has a host name and a loopback address.
# shellcheck shell=bash disable=SC2154 # the runner sets $checkout

declare -gA node_address=([n1]=127.0.0.11 [n2]=127.0.0.12 [n3]=127.0.0.13 [n4]=127.0.0.14
    [q1]=127.0.0.21 [q2]=127.0.0.22)
for node in "${!node_address[@]}"; do echo "${node_address[$node]} $node.kho.example"; done >>/etc/hosts
# The guides use the directory of kho deploy.
ln -s certificates secrets
kho node backup-key secrets/backup.key

# configure_node NAME: writes NAME.toml from the example of its role, and issues a certificate if it has none.
configure_node() {
    local model=${1:0:1}1
    [ -e "certificates/$1.crt" ] || kho cert node --name "$1" --host "$1.kho.example" || return
    sed -E "/^#/d; /^\[storage/,\$d; s/$model/$1/g; s/127\.0\.0\.1:74.([012])/$1.kho.example:740\1/
        /^admin = /a metrics = \"$1.kho.example:7403\"" "$checkout/Cluster/Example/$model.toml" >"$1.toml"
    # A new node preallocates three segments.
    printf '[storage]\nsegment_size = "16 MiB"\nencryption = "external"\n' >>"$1.toml"
    printf '[backup]\nkey = "secrets/backup.key"\n' >>"$1.toml"
}

# Restarts a node that exits, as systemd does. The variable tells the node so; nothing listens on that socket.
supervise_node() {
    while [ -e "$1.wanted" ]; do
        NOTIFY_SOCKET=$PWD/notify khod --config "$1.toml" 2>>"$1.log" &
        echo $! >"$1.pid"
        wait $! || true
        sleep 0.2
    done
}

# eventually COMMAND…: repeats the command until it succeeds, for at most a minute.
eventually() {
    local end=$((SECONDS + 60))
    until "$@"; do
        [ $SECONDS -lt $end ] || return 1
        sleep 0.2
    done
}

start_nodes() {
    local node
    for node; do
        configure_node "$node" || return
        : >"$node.log"
        touch "$node.wanted"
        ({ flock 9 && supervise_node "$node"; } 9>"$node.lock" >/dev/null 2>&1 </dev/null &)
    done
    for node; do eventually grep -q ' ready$' "$node.log" || return; done
}

# stop_node NAME [SIGNAL]
stop_node() {
    rm "$1.wanted" && kill -s "${2:-TERM}" "$(cat "$1.pid")" && flock "$1.lock" true
}

# Checks the files of Cluster/Example, and enters its catalogue and records.
fill_cluster() {
    local example=$checkout/Cluster/Example
    kho config check n1.toml && kho config show q1.toml && kho cert list && kho member list &&
        kho cert client --role consumer --agency so-tai-chinh --system cong-bo --name owner &&
        kho context add owner --endpoints q1.kho.example --ca certificates/ca.crt \
            --cert certificates/owner.crt --cert-key certificates/owner.key &&
        kho apply -f "$example/agencies.yaml" &&
        kho apply -f "$example/dataset.yaml" &&
        kho apply -f "$example/agreements.yaml" &&
        kho agreement approve tt-2026-015 &&
        eventually kho import ho-kinh-doanh --file "$example/records.csv" --context owner
}

# Stops these machines, and enters the directory of a new cluster of kho start.
switch_to_kho_start() {
    local node
    for node in *.wanted; do stop_node "${node%.wanted}" || return; done
    rm -r ~/.config/kho && kho start --background && cd kho-data || return
}
