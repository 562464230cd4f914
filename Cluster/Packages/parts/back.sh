# A part of `test`: a failover from the standby, an undo, and going back in time.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

deploy_six
expect as owner put ho-kinh-doanh 2400009999 name="Before the fire" commune=viet-yen

say "the main site burns, and the standby has everything"
until_done kho cluster verify --quick
# The leader's last entries must not be the archive's alone.
expect on n1 systemctl stop kho-archive
until_done kho cluster verify --quick
for name in n1 n2 n3 q1; do power_off $name; done
shown kho restore --site second --cluster bac-giang
said "begins with the data of n4"
expect as owner get ho-kinh-doanh 2400009999
leaves_alone 0 "restored already" kho restore --cluster bac-giang
is_deployed

say "an old copy of the file begins no second cluster, also if ssh does not reach the first"
power_on n5 q3
sed -E "s/^active = .*/active = \"main\"/; /^storage.n[23] /d
    s/${address[n1]}\"/${address[n5]}\"/; s/${address[q1]}\"/${address[q3]}\"/" cluster.toml >old.toml
for name in n4 q2; do expect on $name systemctl stop ssh; done
leaves_alone 78 "another cluster works" kho restore --file old.toml --cluster bac-giang
for name in n4 q2; do expect on $name systemctl start ssh; done
for name in n5 q3; do power_off $name; done

say "an undo finds the archive and its key by the file"
moment=$(applied_index)
expect as owner put ho-kinh-doanh 2400008888 name="A mistake" commune=viet-yen
shown as owner dataset undo ho-kinh-doanh --since $((moment + 1)) --change-at-most 1
! as owner get ho-kinh-doanh 2400008888 >"$scratch/last" 2>&1 || failed "the write is not undone"
shown kho archive list
shown kho archive logs --to "$scratch/archived-logs"

say "a moment that the archive lacks leaves the cluster as it was"
expect as owner put ho-kinh-doanh 2400007777 name="Another mistake" commune=viet-yen
! kho restore --at 2020-01-01 --cluster bac-giang >"$scratch/last" 2>&1 || failed "it restores"
until_done as owner get ho-kinh-doanh 2400007777

say "the cluster goes back in time"
shown kho restore --at "$moment" --cluster bac-giang
expect as owner get ho-kinh-doanh 2400009999
! as owner get ho-kinh-doanh 2400007777 >"$scratch/last" 2>&1 || failed "the later write is there"
is_deployed

say "the site that burnt two clusters ago is still fenced, and can be deployed again"
power_on n1 n2 n3 q1
for name in n1 n2 n3 q1; do until_done is_fenced $name; done
sed -i 's/^active = .*/active = "main"/' cluster.toml
leaves_alone 2 "n1 n2 n3 q1: stop, and move the data directory aside" kho deploy --dry-run
said "the cluster serves from site second"
