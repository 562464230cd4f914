# A part of `test`: a cluster of the last release that was installed without packages goes to the packages and back
# while clients write and read. Neither way may lose anything, nor fail a command.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

say "a cluster of the last release"
nodes=(n1 n2 n3 q1 q2) old=${old:-$shared/workstation/usr/lib/kho}
[ -e "$old/khod" ] || dpkg-deb -x packages/khod_*.deb "$shared/workstation"
# shellcheck source=../by-hand.sh
source "$here/by-hand.sh"
make_certificates
ln -s certificates secrets
export KHO_ADMIN_ENDPOINTS=${address[n1]},${address[n2]},${address[n3]} KHO_ENDPOINTS=$query
export KHO_CA=secrets/ca.crt KHO_CERT=secrets/admin.crt KHO_KEY=secrets/admin.key
owner() { KHO_CERT=secrets/owner.crt KHO_KEY=secrets/owner.key "$@"; }
cat >khod@.service <<'UNIT'
[Service]
ExecStart=/usr/local/bin/khod --config /etc/kho/%i.toml
Restart=on-failure
RestartPreventExitStatus=64 78
LimitNICE=+0
UNIT
power_on "${nodes[@]}"
for name in "${nodes[@]}"; do
    expect on "$name" apt-get install -q -y --no-install-recommends liblmdb0 libexpat1
    expect on "$name" adduser --system --group --home /var/lib/kho --no-create-home kho
    install "$old/kho" "$old/khod" "$machines/$name/usr/local/bin"
    cp khod@.service "$machines/$name/etc/systemd/system"
    mkdir "$machines/$name/etc/kho"
    configure "$name" "etc/kho/$name.toml" kho
    expect on "$name" systemctl start "khod@$name"
done
until_done "$old/kho" init --query "$query"
fill

# load NAME COMMAND…: repeats a client's command with a number behind it, until one fails or the file `stop` is there.
load() {
    local name=$1 number=1
    shift
    until [ -e "$scratch/stop" ]; do
        if ! "$@" $number >"$scratch/$name.out" 2>&1; then
            echo "$name $number: $(cat "$scratch/$name.out")" >>"$scratch/failures"
            return
        fi
        echo $((number++)) >"$scratch/$name.count"
    done
}
put() { owner "$1" put ho-kinh-doanh "9$(printf %09d "$2")" name="Hộ $2" commune=viet-yen; }
count() { owner "$1" count ho-kinh-doanh; }
load old-put put "$old/kho" &
clients=$!
load new-count count "$kho" &
clients="$clients $!"

# change UNIT: each node stops and starts again with this unit; storage nodes come first.
change() {
    local name unit
    for name in "${nodes[@]}"; do
        if [ "$1" = khod ]; then unit=khod; else unit=khod@$name; fi
        expect on "$name" systemctl stop khod
        expect on "$name" systemctl stop "khod@$name"
        expect on "$name" chown -R kho:kho /var/lib/kho
        expect on "$name" systemctl start "$unit"
        # The next one's turn comes when this one follows again.
        until_done "$kho" cluster verify --quick --timeout 20s
        [ ! -e "$scratch/failures" ] || failed "$(cat "$scratch/failures")"
    done
}

say "the packages are installed beside it"
before=$(processes "${nodes[@]}")
for name in "${nodes[@]}"; do
    install_on "$name" packages/{kho,khod}_*.deb
    cp "$machines/$name/etc/kho/$name.toml" "$machines/$name/etc/kho/khod.toml"
done
[ "$(processes "${nodes[@]}")" = "$before" ] || failed "a node restarted"
for unit in khod khod@ khod; do
    say "every node runs $unit"
    change $unit
done
touch "$scratch/stop"
# shellcheck disable=SC2086 # numbers
wait $clients
[ ! -e "$scratch/failures" ] || failed "$(cat "$scratch/failures")"
for name in old-put new-count; do echo "$name: $(cat "$scratch/$name.count") commands, none failed"; done
written=$(owner "$kho" scan ho-kinh-doanh --prefix 9 -o json | grep -c '"9[0-9]\{9\}"')
[ "$written" -ge "$(cat "$scratch/old-put.count")" ] || failed "only $written of the records that were written"
until_done "$kho" cluster verify

say "kho cluster upgrade raises the level to the newest"
level=$("$kho" cluster status -o json | jq .level)
"$kho" cluster upgrade --yes
until_done "$kho" cluster verify
expect jq -e '[.level] == ([.nodes[].knownLevel] | unique)' <("$kho" cluster status -o json)
newest=$("$kho" cluster status -o json | jq .level)
[ "$newest" != "$level" ] || return 0

say "at a new level the last release's khod ends, and changes nothing"
expect on n3 systemctl stop khod
# Beside its locks, its count of starts and what it had not finished.
files() { find "$machines/n3/var/lib/kho/data" -type f ! -name 'lock*' ! -name 'identity*' ! -name '*.new' ! -name audit.jsonl -exec sha256sum {} + | sort; }
files >"$scratch/before"
expect on n3 systemctl start khod@n3
until_done has_logged n3 'khod@n3.service: Main process exited'
on n3 systemctl stop khod@n3
files | diff "$scratch/before" - || failed "the last release's khod changed these files"
journal n3 -t khod -n 2
expect on n3 systemctl start khod
until_done "$kho" cluster verify
