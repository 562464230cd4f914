# A part of `test`: a machine that is off, a store that is down and a volume that fails block only what needs them.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

truncate -s 8G "$scratch/volume"
mkfs.ext4 -q "$scratch/volume"
mkdir -p "$machines.disks/n2/kho"
mount -o loop "$scratch/volume" "$machines.disks/n2/kho"
deploy_six

say "a member without space for its files and a new machine with a full disk hold up no other"
cp cluster.toml whole.toml
power_on n5
sed -i "/^storage.n4/a query.n5 = \"${address[n5]}\"" cluster.toml
expect on n5 mount -t tmpfs -o size=8m none /var/lib/kho
for name in n3 q2; do shorten $name 20; done
expect on n3 mount --bind -o ro /etc/kho /etc/kho
ends_with 78 kho deploy --yes --revoke q1
said "n3: /etc/kho is full or read-only"
said "n5: /var/lib/kho has 8 MiB free"
is_renewed q2
has_roles n1:voter n2:voter n3:voter n4:learner q1:query q2:query
expect on n3 umount /etc/kho
power_off n5
mv whole.toml cluster.toml

say "certificates are renewed while a voter is off"
power_off n1
shorten q1 20
ends_with 69 kho deploy --yes
said "were left out"
is_renewed q1

say "a successor that does not answer costs no member"
sed -i "s/^storage.n1 = .*/storage.n5 = \"${address[n5]}\"/" cluster.toml
ends_with 69 kho deploy --yes --remove n1
has_roles n1:voter n2:voter n3:voter n4:learner q1:query q2:query

say "the voter is replaced while the store and another machine are down"
kill -KILL "$store" && { wait "$store" || true; }
power_off q2
power_on n5
shorten n3 20
ends_with 69 kho deploy --yes --remove n1
said "the store cannot be read"
has_roles n2:voter n3:voter n4:learner n5:voter q1:query q2:query
is_renewed n3

say "the rest follows when they are back, and the backups of n1 still expire"
start_store
power_on q2
until_done stored /last/backup.kho
rm lifecycle.json
shown kho deploy --yes
expect stored '/n5-*.kho'
expect grep '"n1-"' lifecycle.json
is_deployed

say "the main site is off, but for a volume with I/O errors and one that hangs"
for name in n5 q1; do power_off $name; done
truncate -s 0 "$scratch/volume"
losetup --set-capacity "$(losetup --noheadings --output NAME --associated "$scratch/volume")"
expect on n3 systemd-run --unit volume --service-type notify rclone mount --allow-non-empty /mnt /var/lib/kho
expect on n3 systemctl kill --signal STOP volume
shown kho restore --site second --cluster bac-giang --force
for name in n2 n3; do said "${address[$name]}  its volume /var/lib/kho fails"; done
has_roles n4:voter q2:query
expect as owner get ho-kinh-doanh 2400000001
