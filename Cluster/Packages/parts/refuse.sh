# A part of `test`: mistakes get a clear error, and change nothing.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

power_on n1 q1 n2 q2
write_credentials "$secret"

say "a wrong address"
small n5 q1
leaves_alone 69 "${address[n5]}" kho deploy --yes

say "plain volumes"
small n1 q1
sed -i /^storage.encryption/d cluster.toml
leaves_alone 78 "is not encrypted" kho deploy --yes

say "a full disk"
small n1 q1
expect on n1 mount -t tmpfs -o size=8m none /var/lib/kho
leaves_alone 78 "n1: /var/lib/kho has 8 MiB free" kho deploy --yes
expect on n1 umount /var/lib/kho

say "a wrong key of the store"
write_credentials wrong
leaves_alone 78 "the store cannot be read" kho deploy --yes
write_credentials "$secret"

say "a key that may only read"
expect bucket '?policy=' --data-binary "$(jq '.Statement[].Action -= ["s3:PutObject"]' "$scratch/policy.json")"
leaves_alone 78 "key cannot write" kho deploy --yes
expect bucket '?policy=' --data-binary "@$scratch/policy.json"

say "two runs at once"
kho deploy --yes </dev/null >"$scratch/first" 2>&1 &
first=$!
until_done grep '^\[1/' "$scratch/first"
status=0
kho deploy --yes >"$scratch/last" 2>&1 || status=$?
[ $status = 75 ] || failed "the second run ends with $status"
wait $first || { cp "$scratch/first" "$scratch/last" && failed "the first run"; }
query=${address[q1]} fill
until_done has_stored n1 "$(applied_index)"

say "two addresses that are swapped"
small q1 n1
sed -i -E "s/^(storage.n1) = .*/\1 = \"${address[q1]}\"/" cluster.toml
leaves_alone 78 "another cluster or node" kho deploy --yes
small n1 q1

say "a lost secrets directory"
mv secrets "$scratch/secrets"
leaves_alone 78 "its secrets are not here" kho deploy --yes

say "a machine of another cluster"
expect kho cert ca --dir secrets --cluster bac-giang
expect kho cert client --dir secrets --role administrator --agency operations --system admin --name admin
expect kho node backup-key secrets/backup.key
leaves_alone 78 "another cluster or node" kho deploy --yes
rm -r secrets && mv "$scratch/secrets" secrets

say "empty machines beside the archive are no new cluster, and kho restore fills them"
for name in n1 q1; do power_off $name; done
small n2 q2
leaves_alone 1 "kho restore" kho deploy --yes
shown kho restore --cluster bac-giang
query=${address[q2]} expect as owner get ho-kinh-doanh 2400000001
is_deployed
