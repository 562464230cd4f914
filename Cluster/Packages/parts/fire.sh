# A part of `test`: the main site burns, the second serves from the archive, and the cluster moves back.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

deploy_six
expect kho agreement approve tt-2026-015
query=${address[q1]} expect as consumer get ho-kinh-doanh 2400000001
leaves_alone 1 "the cluster is not lost" kho restore --site second --cluster bac-giang

say "a revocation and an erasure reach only the archive"
for name in n4 q2; do power_off $name; done
for code in tt-2026-014 tt-2026-015; do expect kho agreement revoke $code; done
# The answer to the person is incomplete while members are down.
as owner delete ho-kinh-doanh 2400000002 --erase --yes >"$scratch/last" 2>&1 || said "this key is erased"
expect as owner put ho-kinh-doanh 2400009999 name="Before the fire" commune=viet-yen
until_done has_stored n1 "$(applied_index)"
for name in n1 n2 n3 q1; do power_off $name; done
power_on n4 q2

say "a second workstation has only the file and the secrets"
mkdir "$scratch/second" && cp -a cluster.toml secrets "$scratch/second" && cd "$scratch/second" || exit
HOME=$scratch/second
leaves_alone 0 "begins with the archive" kho restore --site second --dry-run
said "erasures and revocations after that time are lost too"
converse "kho restore --site second" "type the cluster's name" bac-giang
expect grep '^active = "second"' cluster.toml
holds() {
    expect as owner get ho-kinh-doanh 2400009999
    ! as owner get ho-kinh-doanh 2400000002 >"$scratch/last" 2>&1 || failed "the erased record is back"
    said "has no record"
    ! as consumer get ho-kinh-doanh 2400000001 >"$scratch/last" 2>&1 || failed "the revoked right is back"
    said KHO-2
}
holds
has_roles n4:voter q2:query
until_done kho cluster health

say "the main site boots again, and serves nobody"
power_on n1 n2 n3 q1
for name in n1 n2 n3 q1; do until_done is_fenced $name; done
! query=${address[q1]} as owner get ho-kinh-doanh 2400000001 >"$scratch/last" 2>&1 || failed "the old q1 serves"
# Its disclosure log is lost later, when the store has it.
expect on q1 systemctl stop khod
until_done has_sent_all q1
expect on q1 rm -r /var/lib/kho/disclosures

say "the cluster moves back under load"
ln -s "$shared/packages" packages
sed -i 's/^active = .*/active = "main"/' cluster.toml
start_load
shown kho deploy --yes
said "q1 has its disclosure log back"
check_load
has_roles n1:voter n2:voter n3:voter n4:learner q1:query q2:query
expect on n1 sh -c 'ls /var/lib/kho/data.*/identity'
ends_with 2 kho audit -o csv
said tt-2026-014
leaves_alone 0 "on n1: delete it when the cluster is healthy" kho deploy
query=${address[q1]} holds
is_deployed
