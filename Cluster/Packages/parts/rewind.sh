# A part of `test`: all machines are put back to snapshots, and the bucket stays.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

# copy_disks FROM TO: of each machine, the data and the archive folder. The names have these suffixes.
copy_disks() {
    local name path
    for name in "${six[@]}"; do
        for path in "$machines.disks/$name/kho" "$machines/$name/var/backups/kho"; do
            mkdir -p "$path$2"
            find "$path$2" -mindepth 1 -delete
            cp -a "$path$1/." "$path$2"
        done
    done
}
is_shown() { as consumer get ho-kinh-doanh 2400000001 >"$scratch/last" 2>&1; }
knows_lost_history() { { kho cluster health || true; } | grep "of a history that the cluster lost"; }

deploy_six
expect kho agreement approve tt-2026-015
until_done kho cluster verify --quick

say "last night's snapshots"
for name in "${six[@]}"; do power_off "$name"; done
copy_disks '' .snapshot
power_on "${six[@]}"

say "the day has revocations and an erasure"
for code in tt-2026-014 tt-2026-015; do until_done kho agreement revoke $code; done
as owner delete ho-kinh-doanh 2400000002 --erase --yes >"$scratch/last" 2>&1 || said "this key is erased"
until_done has_stored n1 "$(applied_index)"

say "all machines are put back, find that out, and close the cluster"
for name in "${six[@]}"; do power_off "$name"; done
copy_disks .snapshot ''
power_on "${six[@]}"
until_done knows_lost_history
is_closed() { ! is_shown && grep -q KHO-5007 "$scratch/last"; }
until_done is_closed
ends_with 2 kho cluster health
for name in n1 q1; do until_done has_sent_all $name; done
until_done stored '/ends/pieces/*/n1~*'
! on n1 systemctl start kho-drill 2>"$scratch/last" || failed "the drill passes"
has_logged n1 "a history that the cluster has lost" || failed "the drill does not name the lost history"

say "kho restore keeps the present data, and repeats what the lost history has taken away"
shown kho restore --cluster bac-giang
said "has another history"
expect as owner get ho-kinh-doanh 2400000001
! as owner get ho-kinh-doanh 2400000002 >"$scratch/last" 2>&1 || failed "the erased record is back"
said "has no record"
! is_shown || failed "the revoked right is back"
said KHO-2
is_deployed
