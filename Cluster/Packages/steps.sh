# What the parts of `test` share. They run in the administrator's folder.
# shellcheck shell=bash disable=SC2154 # `test` sets $base, $example and $scratch, and store.sh $secret

six=(n1 n2 n3 q1 n4 q2)

# power_on NAME…: boots machines. One that does not exist yet is empty.
power_on() {
    local name
    for name; do
        if [ -d "$machines/$name" ]; then boot "$name"; else machine "$name" "$base"; fi
        # A container has no udev, which would make this device.
        on "$name" test -e /dev/fuse || expect on "$name" mknod -m 0666 /dev/fuse c 10 229
    done
}

# write_file [NAME…]: the example with this test's addresses, and without these nodes. The machines share
# the loopback address, so it has one kho-http.
write_file() {
    local name
    kho deploy --example >cluster.toml
    for name in "${six[@]}"; do
        sed -i -E "s/^((storage|query)\.$name) = .*/\1 = \"${address[$name]}\"/" cluster.toml
    done
    sed -i -E 's#^packages = .*#packages = "./packages"#; s#s3://s3.dr.example#s3+http://127.0.2.1:8333#
        s/^# (ssh_user|storage.encryption)/\1/; /^public.q2/d; s/^public.q1/http.q1/' cluster.toml
    for name; do sed -i "/^[a-z]*\.$name = /d" cluster.toml; done
}

# small STORAGE QUERY: a file of one site with these two machines.
small() {
    write_file n2 n3 n4 q2
    sed -i "s/\"${address[n1]}\"/\"${address[$1]}\"/; s/\"${address[q1]}\"/\"${address[$2]}\"/" cluster.toml
}

# write_credentials SECRET
write_credentials() {
    install -d -m 0700 secrets
    printf 'access_key_id = "kho"\nsecret_access_key = "%s"\n' "$1" >secrets/store.toml
}

# shown COMMAND…: as `expect`, and shows what it prints.
shown() { "$@" </dev/null 2>&1 | tee "$scratch/last" || failed "$*"; }
said() { grep -qF -- "$1" "$scratch/last" || failed "it has not said: $1"; }

# converse COMMAND [PROMPT ANSWER]…: runs a command line at a terminal, and answers each prompt when it has appeared.
converse() {
    local command=$1 screen=$scratch/screen status=0
    shift
    : >"$screen"
    {
        while [ $# != 0 ]; do
            until_done grep -qF -- "$1" "$screen" >&2
            echo "$2"
            shift 2
        done
    } | script --quiet --return --flush --command "$command" "$screen" || status=$?
    cp "$screen" "$scratch/last"
    [ $status = 0 ] || failed "$command"
}

# All that a run could change on the machines and in this folder.
snapshot() {
    local name
    find . -type f -exec sha256sum {} + | sort
    for name in $(running_machines); do
        on "$name" sh -c 'find /etc/kho /var/lib/kho/keys /var/lib/dpkg/status -type f -printf "%p %i %T@\n"
            ls -d /var/lib/kho/data*
            systemctl show --property InvocationID khod kho-archive kho-http' 2>/dev/null | sort
    done
}

# leaves_alone STATUS WORDS COMMAND…: the command must end with this status, say these words, and change nothing.
leaves_alone() {
    local before status=0
    before=$(snapshot)
    "${@:3}" </dev/null >"$scratch/last" 2>&1 || status=$?
    cat "$scratch/last"
    [ $status = "$1" ] || failed "${*:3} ends with $status, not $1"
    said "$2"
    diff <(echo "$before") <(snapshot) >>"$scratch/last" || failed "${*:3} has changed something"
}

# ends_with STATUS COMMAND…: as `shown`, for another status than 0.
ends_with() {
    local status=0
    "${@:2}" </dev/null 2>&1 | tee "$scratch/last" || status=$?
    [ $status = "$1" ] || failed "${*:2} ends with $status, not $1"
}

# shorten NAME DAYS: gives a node a certificate that expires so soon.
shorten() {
    expect kho cert node --dir secrets --name "$1" --host "${address[$1]}" --days "$2"
    cat "secrets/$1.key" >"$machines/$1/var/lib/kho/keys/$1.key"
    cat "secrets/$1.crt" >"$machines/$1/etc/kho/$1.crt"
    rm "secrets/$1".{crt,key}
}
is_renewed() { expect openssl x509 -in "$machines/$1/etc/kho/${2:-$1}.crt" -checkend $((300 * 86400)); }

is_deployed() {
    leaves_alone 0 "nothing to do" kho deploy
    until_done kho cluster health
    until_done kho cluster verify
}

# roles: prints the members as NAME:ROLE.
roles() { kho member list -o json | jq -r '[.members[] | "\(.name):\(.role)"] | sort | join(" ")'; }
has_roles() { [ "$(roles)" = "$*" ] || failed "the members are $(roles), not $*"; }

# as NAME WORD…: a command of kho with a client's certificate. $query names the query nodes.
query=${address[q1]},${address[q2]}
as() { kho "${@:2}" --endpoints "$query" --cert "secrets/$1.crt" --cert-key "secrets/$1.key" --ca secrets/ca.crt; }

# Enters the example's catalogue and records.
fill() {
    expect kho cert client --dir secrets --role consumer --agency so-tai-chinh --system cong-bo --name owner
    expect kho cert client --dir secrets --role consumer --agency xa-viet-yen --system mot-cua --name consumer
    expect kho apply -f "$example/agencies.yaml"
    expect kho apply -f "$example/dataset.yaml" "$example/agreements.yaml"
    until_done as owner import ho-kinh-doanh --file "$example/records.csv"
}

# Makes six machines a cluster with the example's records.
deploy_six() {
    say "six machines"
    power_on "${six[@]}"
    write_file
    write_credentials "$secret"
    shown kho deploy --yes
    fill
}

# The same for n1 and q1.
deploy_two() {
    power_on n1 q1
    small n1 q1
    write_credentials "$secret"
    shown kho deploy --yes
    query=${address[q1]}
    fill
}

# install_on NAME PACKAGE…
install_on() {
    local name=$1
    shift
    cp "$@" "$machines/$name/root/"
    expect on "$name" apt-get install -q -y --no-install-recommends "${@/#*\//\/root/}"
}

records() { as owner count ho-kinh-doanh -o json | jq .records; }
has_sent_all() { ! on "$1" find /var/backups/kho/outbox -type f | grep .; }

# Writes records until `check_load`, and notes the key of each write that is acknowledged.
start_load() {
    rm -f "$scratch"/{stop,refused}
    touch "$scratch"/{acknowledged,refused}
    while [ ! -e "$scratch/stop" ]; do
        key=9$(date +%s%N | cut -c 4-12)
        if as owner put ho-kinh-doanh "$key" name="Hộ $key" commune=viet-yen >"$scratch/put" 2>&1; then
            echo "$key" >>"$scratch/acknowledged"
        else
            head -n 1 "$scratch/put" >>"$scratch/refused"
        fi
        sleep 0.2
    done &
    load=$!
}

check_load() {
    touch "$scratch/stop"
    wait "$load"
    echo "writes: $(wc -l <"$scratch/acknowledged") acknowledged, $(wc -l <"$scratch/refused") not"
    sort "$scratch/refused" | uniq -c
    [ -s "$scratch/acknowledged" ] || failed "no write was acknowledged"
    as owner scan ho-kinh-doanh --prefix 9 -o json | grep -oE '\b9[0-9]{9}\b' | sort -u >"$scratch/found"
    sort -u "$scratch/acknowledged" | comm -23 - "$scratch/found" >"$scratch/last"
    [ ! -s "$scratch/last" ] || failed "these acknowledged writes are lost"
}

applied_index() { kho cluster status -o json | jq '[.nodes[].appliedIndex // 0] | max'; }
# has_stored NAME INDEX
has_stored() { kho node status "$1" -o json | jq -e "[.. | .storedIndex? // empty][0] >= $2"; }
is_fenced() { curl --silent "http://${address[$1]}:7403/readyz" | grep fenced; }
