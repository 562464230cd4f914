# A part of `test`: certificates are renewed and revoked, the CA is changed, and the secrets are lost.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

deploy_two
advises() { { kho cluster health || true; } | grep -E "$1"; }
is_ready() { until_done curl --silent --fail http://127.0.0.1:8081/readyz; }

say "health names the command that renews a node's certificate"
shorten q1 20
until_done advises 'q1 in 19 days; kho deploy'
leaves_alone 64 "kho deploy --revoke" kho cert renew q1 --dir secrets
shown kho deploy --yes
is_renewed q1

say "those of a node and of kho-http are revoked"
cp "$machines"/q1/etc/kho/kho-http.{crt,key} secrets
shown kho deploy --yes --revoke q1 --revoke http
expect kho cert revoked
said node/-/q1
! as kho-http get ho-kinh-doanh 2400000001 >"$scratch/last" 2>&1 || failed "the lost certificate reads"
said revoked
rm secrets/kho-http.{crt,key}
is_ready
until_done as owner get ho-kinh-doanh 2400000001

# The client has its own copies of its files.
hand_out() { flock client cp secrets/{ca.crt,owner.crt,owner.key} client; }
read_once() {
    flock client kho get ho-kinh-doanh 2400000001 --endpoints "$query" --cert client/owner.crt \
        --cert-key client/owner.key --ca client/ca.crt
}
mkdir client && hand_out
while [ ! -e "$scratch/stop" ]; do
    if read_once >/dev/null 2>>"$scratch/errors"; then echo read; else echo refused; fi >>"$scratch/reads"
    sleep 0.3
done &
reader=$!

# Steps 2 and 3 of the manual.
finish_change() {
    shown kho cert renew --dir secrets
    hand_out
    shown kho deploy --yes
    expect read_once
    shown kho cert ca --only-new --dir secrets
    shown kho deploy --yes
    hand_out
    for name in q1 kho-http; do expect openssl verify -CAfile secrets/ca.crt "$machines/q1/etc/kho/$name.crt"; done
    is_ready
    is_deployed
}

say "the CA is changed, and a certificate is due before the client has the new one"
shorten q1 20
expect kho cert ca --next --dir secrets
shown kho deploy --yes
said "when all clients have the new ca.crt"
is_renewed q1
expect openssl verify -CAfile client/ca.crt "$machines/q1/etc/kho/q1.crt"
hand_out
finish_change

say "the secrets are lost, and made again by the manual"
rm -r secrets lifecycle.json
leaves_alone 78 "its secrets are not here" kho deploy --yes
# manual NUMBER: runs that block of commands of the section.
manual() {
    awk -v wanted="$1" '/^## /{ here = /^## A lost deployment/ } /^```$/{ on = 0 } on
        here && /^```sh/{ on = ++count == wanted }' "$here/../../docs/reference/recovery-by-hand.md" |
        sed "s/n1.kho.example/admin@${address[n1]}/; s/^kho deploy$/& --yes/" >"$scratch/block"
    expect test -s "$scratch/block"
    shown bash -e "$scratch/block"
}
manual 1
flock client cp secrets/ca.crt client
manual 2
expect kho cert client --dir secrets --role consumer --agency so-tai-chinh --system cong-bo --name owner
finish_change
expect kho archive list

touch "$scratch/stop"
wait $reader
sort "$scratch/reads" | uniq -c
cp "$scratch/errors" "$scratch/last"
[ "$(sort -u "$scratch/reads")" = read ] || failed "the client was locked out"
