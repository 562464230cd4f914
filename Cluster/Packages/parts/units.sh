# A part of `test`: what each unit and package promises holds inside its sandbox.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

deploy_six

say "what is installed"
for user in kho kho-http kho-stewards; do expect on q1 id $user; done
expect on q1 ls /etc/needrestart/conf.d/kho.conf /etc/kho/{storage,query}.toml.example
expect on q1 ldd /usr/lib/kho/khod
grep -q '/usr/lib/kho/.*liblmdb' "$scratch/last" || failed "khod takes the system's liblmdb"
[ "$(stat -c %u "/proc/$(main_process q1)")" = "$(on q1 id -u kho)" ] || failed "khod is not the user kho's"

say "a disk that is not mounted is no new node: khod ends with 75, and systemd goes on trying"
expect on n2 systemctl stop khod
expect on n2 mv /var/lib/kho/{data,away}
expect on n2 systemctl start --no-block khod
until_done has_logged n2 'status=75'
expect on n2 mv -T /var/lib/kho/{away,data}
until_done kho cluster verify

say "the watchdog ends a node that hangs, and no other"
hung=$(main_process n3) others=$(processes n1 n2 q1 q2)
kill -STOP "$hung"
until_done has_logged n3 'Watchdog timeout'
until_done kho cluster verify
[ "$(main_process n3)" != "$hung" ] || failed "n3 is the same process"
[ "$(processes n1 n2 q1 q2)" = "$others" ] || failed "a node restarted that did not hang"

say "systemctl reload opens the audit file again"
audit=$machines/n1/var/lib/kho/data/audit.jsonl
mv "$audit" "$audit.1"
expect on n1 systemctl reload khod
until_done test -e "$audit"

say "a machine that boots starts its node, whose metrics say since when it runs"
power_off n2
booted=$(date +%s)
boot n2
until_done kho cluster verify
expect curl --silent --fail --noproxy '*' "http://${address[n2]}:7403/metrics"
started=$(awk '$1 == "process_start_time_seconds" { printf "%.0f", $2 }' "$scratch/last")
# It is reckoned from the whole second in which the machine started.
((started >= booted - 2 && started <= $(date +%s) + 1)) || failed "n2 says that it started at $started, and booted at $booted"

say "the timer's backup"
expect kho node verify "$machines"/n1/var/backups/kho/n1-*-verified.kho --backup-key secrets/backup.key

say "kho-http gives an open dataset as JSON and as a workbook"
sed 's/^code: .*/code: mo/; s/^class: sharedOnRequest/class: open/; /name: \(licence_date\|owner\|capital\),/d' "$example/dataset.yaml" >open.yaml
expect kho apply -f open.yaml
expect as owner put mo 1 name="Tạp hóa Bình Minh" commune=viet-yen
until_done curl --silent --fail --noproxy '*' http://127.0.0.1:8080/v1/datasets/mo/records/1
grep -q 'Tạp hóa Bình Minh' "$scratch/last" || failed "kho-http gives another record"
expect curl --silent --fail --noproxy '*' http://127.0.0.1:8080/v1/datasets/mo/records.xlsx
[ "$(head -c 2 "$scratch/last")" = PK ] || failed "kho-http gives no workbook"
expect on q1 systemctl stop kho-http
[ "$(on q1 systemctl show --property Result --value kho-http)" = success ] || failed "kho-http did not end in order"

say "kho-stewards shows a steward's datasets, and nothing without a token"
openssl genpkey -quiet -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out sso.key
expect kho apply -f - <<END
- {kind: principal, agency: so-tai-chinh, code: dau-moi-http, role: gateway}
- {kind: principal, agency: so-tai-chinh, code: dau-moi-1, steward: true, identities: {sso: steward}}
- kind: issuer
  code: sso
  issuer: sso
  gateways: [so-tai-chinh/dau-moi-http]
  require: {aud: kho-dau-moi}
  consumer: sub
  endUser: name
  keys:
    - until: 2099-12-31
      pem: |
$(openssl pkey -in sso.key -pubout | sed 's/^/        /')
END
expect kho cert client --dir secrets --role gateway --agency so-tai-chinh --system dau-moi-http --name dau-moi-http
install -m 0400 secrets/dau-moi-http.{crt,key} "$machines/q1/etc/kho"
expect on q1 chown kho-stewards /etc/kho/dau-moi-http.{crt,key}
sed "s/10\.1\.0\.21/${address[q1]}/; s/10\.1\.0\.22/${address[q2]}/; /^encryption = /d" \
    "$machines/q1/etc/kho/kho-stewards.toml.example" >"$machines/q1/etc/kho/kho-stewards.toml"
expect on q1 systemctl enable --now kho-stewards
token=$(kho token make --signing-key sso.key --issuer sso --aud kho-dau-moi --subject steward \
    --claim name=An --expires 1h)
page=(curl --silent --noproxy '*' --header 'Host: dau-moi.example.vn' http://127.0.0.1:8090/datasets)
until_done "${page[@]}" --fail-with-body --header "Authorization: Bearer $token"
grep -q 'Hộ kinh doanh' "$scratch/last" || failed "the page lacks the steward's dataset"
[ "$("${page[@]}" --output "$scratch/last" --write-out '%{http_code}')" = 401 ] || failed "the page needs no token"
expect on q1 systemctl reload kho-stewards
expect "${page[@]}" --fail-with-body --header "Authorization: Bearer $token"
expect on q1 systemctl stop kho-stewards
[ "$(on q1 systemctl show --property Result --value kho-stewards)" = success ] || failed "kho-stewards did not stop cleanly"

say "the journal has no other lines of the programs than their logs"
for name in "${six[@]}"; do
    journal "$name" _TRANSPORT=syslog _COMM=khod _COMM=kho _COMM=kho-http >"$scratch/last"
    [ ! -s "$scratch/last" ] || failed "$name has $(wc -l <"$scratch/last") such lines"
done

say "a newer build is installed: the same processes go on"
for package in kho khod kho-http; do
    dpkg-deb -R "packages/${package}"_*.deb "$scratch/newer"
    sed -i -E 's/^(Version: .*)$/\1.1/; s/(kho \(= [^)]*)\)/\1.1)/' "$scratch/newer/DEBIAN/control"
    dpkg-deb -Znone -b "$scratch/newer" "$scratch/$package.deb" >/dev/null
    rm -r "$scratch/newer"
done
before=$(processes "${six[@]}")
for name in "${six[@]}"; do install_on "$name" "$scratch"/{kho,khod,kho-http}.deb; done
[ "$(processes "${six[@]}")" = "$before" ] || failed "a node restarted"
as owner count ho-kinh-doanh >/dev/null

say "kho cluster restart"
kho cluster restart || failed "kho cluster restart"
for name in "${six[@]}"; do
    readlink "/proc/$(main_process "$name")/exe" | grep -q deleted && failed "$name runs the old program"
done
[ "$(processes "${six[@]}" | grep -c -x -F "$before")" = 0 ] || failed "a process is the same"
until_done kho cluster verify

say "the packages are purged: data and configuration are there, and a new installation goes on with them"
kept=$(records)
expect on q2 apt-get purge -q -y khod kho kho-http
[ -z "$(main_process q2)" ] || failed "the node was not stopped"
! on q2 pgrep -l -u kho >"$scratch/last" || failed "the transport was not stopped"
for path in var/lib/kho/data/identity var/lib/kho/data/state var/backups/kho etc/kho/khod.toml var/lib/kho/keys/q2.key; do
    [ -e "$machines/q2/$path" ] || failed "purge took /$path"
done
[ ! -e "$machines/q2/usr/lib/kho" ] || failed "purge left /usr/lib/kho"
install_on q2 "$scratch/kho.deb" "$scratch/khod.deb"
expect on q2 systemctl start khod
until_done kho cluster verify
[ "$(query=${address[q2]} records)" = "$kept" ] || failed "q2 has other records"
