# Part of `test`, which sources this: the archive's units with an S3 store, set up as in docs/operating/archive.md.
# shellcheck shell=bash disable=SC2154 # `test` sets $kho, $machines, $scratch and $weed

# shellcheck source=store.sh
source "$here/store.sh"

# archive_on NAME KEY: configures a node to archive, with this value of [backup] key.
archive_on() {
    local root=$machines/$1
    sed -i '/^\[backup\]/,$d' "$root/etc/kho/khod.toml"
    printf '\n[backup]\nkey = "%s"\n\n[archive]\nfolder = "/var/backups/kho"\n' "$2" >>"$root/etc/kho/khod.toml"
    install -m 0400 backup.key "$root/var/lib/kho/keys"
    install -m 0400 "$scratch/rclone.conf" "$root/etc/kho"
    expect on "$1" chown kho /var/lib/kho/keys/backup.key /etc/kho/rclone.conf
    echo KHO_ARCHIVE_TO=far:kho-archive >"$root/etc/kho/archive.env"
    # A container has no udev, which would make this device.
    on "$1" test -e /dev/fuse || expect on "$1" mknod -m 0666 /dev/fuse c 10 229
}
# archive_health CONDITION: whether the row `archive` of the cluster's health meets a condition of jq.
archive_health() {
    { "$kho" cluster health -o json || true; } | jq -e ".checks[] | select(.check == \"archive\") | debug | $1"
}
# drill_ends_with STATUS: runs the drill of n2, which must not pass.
drill_ends_with() {
    ! on n2 systemctl start kho-drill 2>"$scratch/last" || failed "the drill passes"
    [ "$(on n2 systemctl show --property ExecMainStatus --value kho-drill)" = "$1" ] ||
        failed "the drill's status is not $1"
}
has_sent_all() { ! on "$1" find /var/backups/kho/outbox -type f | grep .; }

say "kho-archive stores pieces, logs and backups; n3 has its key as a credential"
for name in n2 q1 q2; do archive_on "$name" /var/lib/kho/keys/backup.key; done
archive_on n3 credential:backup.key
expect on n3 systemd-creds encrypt --name=backup.key /var/lib/kho/keys/backup.key /etc/kho/backup.cred
expect on n3 rm /var/lib/kho/keys/backup.key
for unit in khod kho-backup kho-drill; do
    printf '[Service]\nLoadCredentialEncrypted=backup.key:/etc/kho/backup.cred\n' |
        install -D -m 0644 /dev/stdin "$machines/n3/etc/systemd/system/$unit.service.d/override.conf"
done
expect on n3 systemctl daemon-reload
for name in n2 n3 q1 q2; do
    expect on "$name" systemctl restart khod
    expect on "$name" systemctl enable --now kho-archive
    until_done "$kho" cluster verify --quick
done
KHO_ENDPOINTS=${address[q1]}:7400 expect owner "$kho" get ho-kinh-doanh 2400000001
for name in n2 n3; do
    expect on "$name" systemctl enable --now kho-backup.timer kho-drill.timer
    expect on "$name" systemctl start kho-backup
done
expect owner "$kho" put ho-kinh-doanh 2400009999 name="After the backups" commune=viet-yen
for pattern in /{n2,n3}-\*-verified.kho /last/backup.kho /pieces/\*\*/{n2,n3}/\*\* /logs/\*\*/q1/\*\* /ends/\*\*; do
    until_done stored "$pattern"
done

say "the transport can read neither the data nor their key"
for place in n2:/var/lib/kho/{data/identity,keys/backup.key} n3:/run/credentials/khod.service/backup.key; do
    name=${place%:*}
    transport=$(on "$name" systemctl show --property MainPID --value kho-archive)
    expect on "$name" test -s "${place#*:}"
    expect on "$name" nsenter --target "$transport" --mount test ! -s "${place#*:}"
done

say "kho-drill passes, fails for a lost piece, and passes when that is copied again"
for name in n2 n3; do expect on "$name" systemctl start kho-drill; done
journal n2 -t kho-archive -u kho-drill
until_done archive_health '.ok and (.warning | not)'
expect stored '/pieces/**/n2/**'
piece=kho-archive/$(head -n 1 "$scratch/last")
! far deletefile --retries 1 "far:$piece" 2>"$scratch/last" || failed "a node may delete"
expect far deletefile "far,access_key_id=admin:$piece"
drill_ends_with 2
until_done archive_health '.ok | not'
expect far copy --checksum --s3-no-head "$machines/n2/var/backups/kho/pieces" far:kho-archive/pieces/
expect on n2 systemctl start kho-drill
until_done archive_health '.ok and (.warning | not)'

say "a piece whose name the store has already gets a second name"
expect on n2 systemctl stop kho-archive
expect owner "$kho" put ho-kinh-doanh 2400009999 name="Under a second name" commune=viet-yen
waiting() { (cd "$machines/n2/var/backups/kho/outbox" && find pieces -name '*.piece' | grep -m 1 .); }
until_done waiting
piece=$(<"$scratch/last")
expect far rcat --s3-no-head "far:kho-archive/$piece" <<<"another piece"
expect on n2 systemctl start kho-archive
until_done stored "/$piece~*"
expect far copyto --s3-no-head "$machines/n2/var/backups/kho/$piece" "far:kho-archive/$piece"

say "an extraction reads a backup that only the store has"
until_done has_sent_all n2
index=$(sed -E 's/.*-0*([0-9]+)\.piece$/\1/' <<<"$piece")
# A copy of the folder, without its backups and its first piece.
expect on n2 sh -c 'cp -a /var/backups/kho /root/near && rm -r /root/near/*.kho /root/near/nodes &&
    find /root/near/pieces -name "000000000001-*" -delete'
expect on n2 kho node extract /root/near --backup-key /var/lib/kho/keys/backup.key --dataset ho-kinh-doanh \
    --at "$index" --to /root/old.jsonl
grep -q 'off-site store' "$scratch/last" || failed "the extraction did not need the store"
is_unmounted() { ! on n2 grep rclone /proc/mounts; }
until_done is_unmounted

say "a store that is down during the drill has lost nothing"
kill -KILL "$store" && { wait "$store" || true; }
drill_ends_with 69
expect archive_health '.ok'
start_store
until_done stored /last/backup.kho

say "a storage node and a query node get a new archive disk, twice"
for name in n2 q1 n2 q1; do
    until_done has_sent_all "$name"
    expect on "$name" systemctl stop khod
    expect on "$name" find /var/backups/kho -mindepth 1 -delete
    expect on "$name" systemctl start khod
    until_done "$kho" cluster verify --quick
    KHO_ENDPOINTS=${address[q1]}:7400 until_done owner "$kho" get ho-kinh-doanh 2400000001
    # A node that stops closes its pieces.
    expect on "$name" systemctl restart khod
    until_done "$kho" cluster verify --quick
done
expect on n2 systemctl start kho-backup
for name in n2 q1; do until_done has_sent_all "$name"; done
expect on n2 systemctl start kho-drill
until_done archive_health '.ok and (.warning | not)'
for name in n2 n3 q1 q2; do
    [ "$(on "$name" systemctl show --property NRestarts --value kho-archive)" = 0 ] ||
        failed "kho-archive has restarted on $name"
done
