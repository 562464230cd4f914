# Part of `test`, which sources this when all machines are off: the steps of docs/operating/restore-from-archive.md.
# shellcheck shell=bash disable=SC2154 # `test` sets $base, $kept, $kho and $scratch, and test-archive.sh $store

say "two new machines serve the records from the S3 store alone"
# shellcheck disable=SC2034 # machines.sh reads it
machines=$scratch/restored
for name in n1 q1; do
    machine "$name" "$base"
    configure "$name" etc/kho/khod.toml kho
    archive_on "$name" /var/lib/kho/keys/backup.key
    expect on "$name" systemctl enable --now kho-archive
done
expect on q1 kho node new
expect on q1 systemctl start khod

say "a copy of the store that lacks its last pieces is refused"
expect far copy far:kho-archive "$machines/n1/root/copy"
for note in "$machines"/n1/root/copy/ends/pieces/*/*; do
    # The note's third line names the node's last piece.
    last=${note/\/ends\//\/}/$(sed -n 3p "$note")
    find "${last%/*/*}" -name '*.piece' | sort | awk -v last="$last" '$0 >= last' | xargs -r rm
done
status=0
on n1 kho node restore /root/copy --backup-key /var/lib/kho/keys/backup.key --config /etc/kho/khod.toml \
    >"$scratch/last" 2>&1 || status=$?
[ $status = 2 ] || failed "the restoration of a cut copy ends with $status"

say "the store itself is restored"
expect on n1 env -i PATH=/usr/bin:/bin \
    rclone mount --read-only --no-modtime --daemon --config /etc/kho/rclone.conf far:kho-archive /mnt
expect on n1 kho node restore /mnt --backup-key /var/lib/kho/keys/backup.key --config /etc/kho/khod.toml
expect on n1 umount /mnt
expect on n1 systemctl start khod
until_done "$kho" member add --learner "${address[q1]}:7402"
expect on n1 systemctl start kho-backup
until_done owner "$kho" get ho-kinh-doanh 2400009999
[ "$(records "$kho")" = "$kept" ] || failed "the restored cluster has other records"

say "the new cluster archives into the same bucket, and passes its drill"
for pattern in '/n1-*-verified.kho' '/pieces/**/n1/**'; do until_done stored "$pattern"; done
until_done on n1 systemctl start kho-drill
for name in n1 q1; do power_off "$name"; done
kill "$store"
