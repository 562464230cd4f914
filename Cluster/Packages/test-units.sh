# A part of `test`, which sources it: what each unit promises holds inside its sandbox.
# shellcheck shell=bash
: "${here:?}" "${scratch:?}" "${base:?}" "${machines:?}" "${kho:?}" "${nodes[*]:?}" "${address[*]:?}"

say "the watchdog ends a node that hangs, and no other"
hung=$(main_process n3) others=$(processes n1 n2 q1 q2)
kill -STOP "$hung"
until_done has_logged n3 'Watchdog timeout'
until_done "$kho" cluster verify
[ "$(main_process n3)" != "$hung" ] || failed "n3 is the same process"
[ "$(processes n1 n2 q1 q2)" = "$others" ] || failed "a node restarted that did not hang"

say "systemctl reload opens the audit file again"
audit=$machines/n1/var/lib/kho/data/audit.jsonl
mv "$audit" "$audit.1"
expect on n1 systemctl reload khod
until_done test -e "$audit"

say "a machine that boots starts its node, whose metrics say since when it runs"
power_off n2
expect "$kho" node backup-key backup.key
install -m 0400 backup.key "$machines/n2/etc/kho"
chroot "$machines/n2" chown kho /etc/kho/backup.key
printf '\n[backup]\nkey = "backup.key"\n' >>"$machines/n2/etc/kho/khod.toml"
sed -i "s/^# metrics = .*/metrics = \"${address[n2]}:7403\"/" "$machines/n2/etc/kho/khod.toml"
booted=$(date +%s)
boot n2
until_done "$kho" cluster verify
expect curl --silent --fail --noproxy '*' "http://${address[n2]}:7403/metrics"
started=$(awk '$1 == "process_start_time_seconds" { printf "%.0f", $2 }' "$scratch/last")
# It is reckoned from the whole second in which the machine started.
((started >= booted - 2 && started <= $(date +%s) + 1)) || failed "n2 says that it started at $started, and booted at $booted"

say "the timer's backup"
expect on n2 systemctl enable --now kho-backup.timer
expect on n2 systemctl start kho-backup.service
expect "$kho" node verify "$machines"/n2/var/backups/kho/n2-*-verified.kho \
    --backup-key "$machines/n2/etc/kho/backup.key"

say "kho-http gives an open dataset as JSON and as a workbook"
sed 's/^code: .*/code: mo/; s/^class: sharedOnRequest/class: open/; /name: \(licence_date\|owner\|capital\),/d' "$here/../Example/dataset.yaml" >open.yaml
printf 'kind: principal\nagency: so-tai-chinh\ncode: kho-http\nrole: gateway\n' >gateway.yaml
expect "$kho" apply -f gateway.yaml open.yaml
expect owner "$kho" put mo 1 name="Tạp hóa Bình Minh" commune=viet-yen
gateway kho-http kho-http
expect on q1 systemctl start kho-http
until_done curl --silent --fail --noproxy '*' http://127.0.0.1:8080/v1/datasets/mo/records/1
grep -q 'Tạp hóa Bình Minh' "$scratch/last" || failed "kho-http gives another record"
expect curl --silent --fail --noproxy '*' http://127.0.0.1:8080/v1/datasets/mo/records.xlsx
[ "$(head -c 2 "$scratch/last")" = PK ] || failed "kho-http gives no workbook"
expect on q1 systemctl stop kho-http
[ "$(on q1 systemctl show --property Result --value kho-http)" = success ] || failed "kho-http did not end in order"
