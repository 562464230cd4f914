# Sourced by `test` in its namespaces: the part `compose`, which runs the commands of docs/operating/containers.md.
# shellcheck shell=bash disable=SC2034,SC2154,SC2317 # `test`, cluster.sh and store.sh share variables and functions

# Podman gives a new volume to its container's user. Docker gives it the owner of the image's directory, or leaves it to
# root. This makes the volumes by Docker's rule, as if the container that suits least were the first.
make_volumes() {
    local volume paths owner
    while read -r -u 3 volume paths; do
        # shellcheck disable=SC2086 # it is a list
        owner=$({ podman run --rm --network none "$image" stat -c %u $paths 2>/dev/null || echo 0; } | sort -n | head -n 1)
        expect podman volume create --opt "o=uid=$owner,gid=$owner" --label com.docker.compose.project=kho \
            --label "com.docker.compose.volume=$volume" "kho_$volume"
    done 3< <(docker compose --profile tools config --format json | jq -r '[.services[].volumes[]? |
        select(.type == "volume")] | group_by(.source)[] | [.[0].source] + (map(.target) | unique) | join(" ")')
}

try_compose() {
    local authority=secrets/authority endpoints=localhost:7400,localhost:7410 service key moment
    logs() { docker compose logs --tail 8; }
    # Podman 4.3 loses the status of `docker compose run`.
    # shellcheck disable=SC2016 # the container's shell expands these
    administer() {
        docker compose run --rm -T --entrypoint sh kho -c 'kho "$@"; echo "status $?" >&2' sh "$@" 2>"$work/errors"
        cat "$work/errors" >&2
        grep -qx 'status 0' "$work/errors"
    }
    export -f docker
    export tools COMPOSE_PROGRESS=quiet
    echo 'nameserver 127.0.0.1' >"$work/resolv.conf"
    mount --bind "$work/resolv.conf" /etc/resolv.conf
    ip address add "$store_host/32" dev lo
    source Cluster/Packages/store.sh
    podman system service --time 0 unix:///run/podman.sock 2>"$work/service" &
    service=$!
    expect docker load -i "$release/$archive"
    tar -xf "$release/kho-$version-compose.tar.gz" -C "$work"
    cd "$work/kho-$version-compose" || exit
    sed -e "s/^CLUSTER=/&bac-giang/; s/^ENCRYPTION=.*/ENCRYPTION=external/; s/^S3_KEY_ID=/&kho/" \
        -e "s/^S3_SECRET=/&$secret/; s#^S3_ENDPOINT=.*#S3_ENDPOINT=https://$store_host:8443#" \
        -e "s#^S3_AUTHORITY=#&$work/store/s3.crt#" env.example >.env
    echo OPEN_FILES=4096 >>.env
    # Podman 4.3 reports a network's name as its id, so Compose would replace all containers at each `up`.
    key=$(openssl rand -hex 32)
    expect podman network create "$key"
    sed -i -E "s/\"id\": \"[0-9a-f]+\"/\"id\": \"$key\"/" "$work/networks/$key.json"
    echo "networks: {default: {name: '$key', external: true}}" >compose.override.yaml

    say "docker compose up forms a cluster, also when it is repeated"
    make_volumes
    follow 'Start with Compose'
    key=$(docker compose ps --quiet n1 n2 n3 q1 q2 | sort)
    follow 'Start with Compose'
    [ "$(docker compose ps --quiet n1 n2 n3 q1 q2 | sort)" = "$key" ] || failed "the nodes were made again"
    expect docker compose exec -T n1 ls /etc/kho/keys
    [ "$(xargs <"$work/last")" = "backup.key ca.crt node.crt node.key" ] || failed "n1 sees other keys than its own"
    expect docker compose exec -T n1-sender find /etc/kho/keys /var/lib/kho -type f
    [ ! -s "$work/last" ] || failed "the sender sees data or keys"
    until_done curl -fsS --noproxy '*' http://127.0.0.1:8080/
    fill

    say "health says serving, restorable and accountable"
    patience=400 until_done is_healthy 'docker compose run --rm -e NO_COLOR=1 kho'

    say "a rolling upgrade and a renewal of a certificate fail no call"
    expect podman tag "$image" "$image-next"
    echo "IMAGE=$image-next" >>.env
    begin_load 0
    follow 'Upgrade with Compose'
    key=$(cat secrets/q1/node.crt)
    expect "$kho" cert renew q1 --days 30 --dir "$authority"
    follow 'Start with Compose'
    [ "$(cat secrets/q1/node.crt)" != "$key" ] || failed "the old certificate stays"
    end_load
    expect_no_failed_call
    expect docker compose ps --format '{{.Image}}'
    ! grep -v -- -next "$work/last" || failed "a container has the old image"

    say "killing and removing all containers loses no acknowledged write, and no line of the disclosure log"
    begin_load 100000
    expect docker compose kill
    expect docker compose down
    end_load
    follow 'Start with Compose'
    expect_all_lines
    expect_all_writes

    say "a storage node and a query node lose their volumes"
    store_logs
    for key in n3 q2; do
        follow 'Replace a lost volume' "/member remove/{/$key/!d}; s/n3/$key/g"
    done
    until_done eval "docker compose logs q2-keeper | grep 'were put back'"
    until_done administer disclosure record-loss --reason 'The volume was lost' --yes

    say "a restoration that is refused leaves the cluster as it is, and one to an earlier moment keeps an erasure"
    docker compose run --rm restore </dev/null >"$work/last" 2>&1 || true
    said 'a node still runs'
    make_mistake
    expect docker compose stop
    docker compose run --rm restore --at 2020-01-01 </dev/null >"$work/last" 2>&1 || true
    said 'error KHO-'
    follow 'Start with Compose'
    until_done owner get people mistake
    follow 'Restore with Compose' "s/--rm restore/& --at $moment/"
    expect_no_mistake

    say "the old data expires, and lost secrets are not made anew"
    expect docker compose exec -T q1 sh -c 'mkdir data.20200101T000000Z'
    expect docker compose restart q1-keeper
    until_done eval "docker compose logs q1-keeper | grep 'deleted /var/lib/kho/data.2020'"
    expect docker compose exec -T q1 ls
    said 'data\.2'
    mv secrets saved && mkdir secrets
    docker compose run --rm secrets </dev/null >"$work/last" 2>&1 || true
    said 'n1 has data'
    rm -r secrets && mv saved secrets

    say "a restoration on a machine that never ran the cluster keeps a later erasure"
    until_done erase erased
    store_logs
    key=$(cluster_id)
    expect docker compose down --volumes
    ! docker compose up -d >"$work/last" 2>&1 || failed "an empty cluster was formed in the place of the lost one"
    expect docker compose logs form
    said 'all nodes are empty, but far:kho-archive has an archive'
    expect docker compose down --volumes
    make_volumes
    follow 'Restore with Compose' "s/--rm restore/& --cluster-id $key/"
    until_done administer disclosure verify
    expect_all_lines
    expect_all_writes
    ! grep erased "$work/last" || failed "the erased record is back"
    patience=400 until_done is_healthy 'docker compose run --rm -e NO_COLOR=1 kho'
    expect docker compose down --volumes
    kill "$service" "$store"
    wait
    cd "$checkout" || exit
}
