# A part of `test`: an office without ssh applies the bundles by itself.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

power_on n1 q1
write_file n2 n3 n4 q2
write_credentials "$secret"
kho deploy --write "$scratch/bundles" >"$scratch/commands"
for name in n1 q1; do
    cp -a "$scratch/bundles/$name" "$machines/$name/root/bundle"
    for _ in first again; do expect on $name /root/bundle/apply; done
done
until_done bash -e "$scratch/commands"
query=${address[q1]} fill
until_done curl --silent --fail http://127.0.0.1:8080/v1/datasets

say "kho deploy finds nothing left but the first backup and drill"
shown kho deploy --yes
! grep -E 'configuration|certificates|release' "$scratch/last" || failed "the bundles differ from a deployment"
is_deployed
