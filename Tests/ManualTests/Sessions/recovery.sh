# The cluster of docs/reference/recovery-by-hand.md, its disasters, and the steps that the page gives in words.
# shellcheck shell=bash disable=SC2154 # the runner sets $checkout

declare -gA pid_of admin_of=([n1]=127.0.0.1:7402 [n2]=127.0.0.1:7412 [n3]=127.0.0.1:7422 [q1]=127.0.0.1:7432
    [q2]=127.0.0.1:7442 [n4]=127.0.0.1:7452)

# eventually COMMAND…: repeats the command until it succeeds. After a minute it ends the session.
eventually() {
    local end=$((SECONDS + 60))
    until "$@"; do
        [ $SECONDS -lt $end ] || exit 1
        sleep 0.3
    done
}

start_nodes() {
    local node
    for node; do
        khod --config "$node.toml" >>"$node.log" 2>&1 &
        pid_of[$node]=$!
    done
}

stop_node() { kill "${pid_of[$1]}" && wait "${pid_of[$1]}"; }

add_context() {
    kho context add "$1" --admin-endpoints "$2" \
        --cert certificates/admin.crt --cert-key certificates/admin.key --ca certificates/ca.crt
}

form_cluster() {
    local node voters=${admin_of[n1]},${admin_of[n2]},${admin_of[n3]}
    cp "$checkout"/Cluster/Example/* .
    kho node backup-key backup.key
    printf '\n[backup]\nkey = "backup.key"\n' >>n2.toml
    sed 's/n2/n4/g; s/:741/:745/' n2.toml >n4.toml
    sed 's/q1/q2/g; s/:743/:744/' q1.toml >q2.toml
    kho cert ca --cluster bac-giang
    for node in "${!admin_of[@]}"; do kho cert node --name "$node" --host 127.0.0.1; done
    kho cert client --role administrator --agency operations --system admin --name admin
    kho cert client --role consumer --agency so-tai-chinh --system cong-bo --name owner
    add_context admin "$voters"
    kho context add owner --endpoints 127.0.0.1:7430 \
        --cert certificates/owner.crt --cert-key certificates/owner.key --ca certificates/ca.crt

    start_nodes n1 n2 n3 q1
    eventually kho init --nodes "$voters" --query "${admin_of[q1]}"
    eventually kho apply -f agencies.yaml dataset.yaml agreements.yaml
    eventually kho import ho-kinh-doanh --file records.csv --context owner
    kho cluster verify --timeout 1m
    kho node backup n2 last.kho
}

# lose NODE…: stops the nodes, and removes their data.
lose() {
    local node
    for node; do
        stop_node "$node"
        rm -r "$node/data"
    done
}

lose_majority() {
    lose n1 n2 q1
    stop_node n3
    kho node recover --config n3.toml --dry-run
}

add_learner() { eventually kho member add --learner "${admin_of[$1]}"; }

# add_main_site VOTER…: adds these nodes and q1, and checks that the records are there.
add_main_site() {
    local node
    start_nodes "$@" q1
    for node; do
        add_learner "$node"
        eventually kho member promote "$node"
    done
    add_learner q1
    kho cluster verify --timeout 1m
    eventually kho cluster open --accept-loss
    eventually kho get ho-kinh-doanh 2400000001 --context owner
}

# regrow FIRST VOTER…: starts the first node of a new cluster, and adds the others.
regrow() {
    start_nodes "$1"
    eventually kho agreement list
    add_main_site "${@:2}"
}

fail_over_and_back() {
    start_nodes n4 q2
    add_learner n4
    add_context second "${admin_of[n4]}"
    kho cluster verify --timeout 1m --context second

    lose n1 n2 n3 q1
    stop_node n4
    kho node recover --config n4.toml --cluster bac-giang
    start_nodes n4
    KHO_CONTEXT=second add_learner q2

    KHO_CONTEXT=second add_main_site n1 n2 n3
    kho member remove n4 --yes
    lose n4
    start_nodes n4
    add_learner n4
}
