# A part of `test`: under load a dead voter is replaced, a query node is added, and certificates are renewed.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

deploy_six
start_load

say "a dead voter is replaced"
power_off n3
power_on n5
sed -i "s/^storage.n3 = .*/storage.n5 = \"${address[n5]}\"/" cluster.toml
leaves_alone 2 "give the vote to n5" kho deploy --dry-run
leaves_alone 64 "--remove n3" kho deploy --yes
converse "kho deploy" "type its name" n3 "[y/N]" y
has_roles n1:voter n2:voter n4:learner n5:voter q1:query q2:query

say "a query node is added, and a setting is changed"
power_on q3
sed -i "/^query.q1 = /a query.q3 = \"${address[q3]}\"
    /^\[settings\]/a disclosures.keep_days = 500" cluster.toml
shown kho deploy --yes
said "n1:/etc/kho/khod.toml  + disclosures.keep_days = 500"
query=${address[q3]} expect as owner get ho-kinh-doanh 2400000001

say "a node that is removed stops"
sed -i /^query.q3/d cluster.toml
shown kho deploy --yes --remove q3
[ -z "$(main_process q3)" ] || failed "q3 still runs"
! on q3 systemctl is-enabled khod >"$scratch/last" || failed "q3 would start again"

say "certificates are renewed, and no node restarts"
for name in n1 q1; do shorten $name 41; done
expect kho cert renew admin --dir secrets --days 41
before=$(processes n1 q1)
shown kho deploy --yes
for file in secrets/admin.crt "$machines"/n1/etc/kho/n1.crt "$machines"/q1/etc/kho/q1.crt; do
    expect openssl x509 -in "$file" -checkend $((300 * 86400))
done
[ "$(processes n1 q1)" = "$before" ] || failed "a node restarted"
check_load
is_deployed
