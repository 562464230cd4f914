# A part of `test`: six empty machines serve, archive and pass health; a second run changes nothing.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

power_on "${six[@]}"
write_file
say "one file and one command, at a terminal"
converse "kho deploy" "access key of the store" kho "its secret" "$secret" "[y/N]" y
! grep -qF "$secret" "$scratch/last" || failed "the terminal shows the secret"
until_done kho cluster health --strict
has_roles n1:voter n2:voter n3:voter n4:learner q1:query q2:query
for pattern in /{n1,n4}-\*-verified.kho /pieces/\*\*/{n1,n4}/\*\*; do expect stored "$pattern"; done
expect grep "${address[q2]}:7403" prometheus/kho.yml
expect curl --silent --fail "http://${address[q2]}:7403/readyz"
until_done curl --silent --fail http://127.0.0.1:8080/v1/datasets
fill
expect as owner get ho-kinh-doanh 2400000001

say "no machine has the CA's key, and no other user can read a secret"
for name in "${six[@]}"; do
    ! on "$name" grep -rlF -e "$(sed -n 3p secrets/ca.key)" /etc /var/lib/kho /dev/shm /tmp >"$scratch/last" ||
        failed "$name has the CA's key"
    ! on "$name" runuser -u admin -- grep -rlsF -e "$secret" -e "$(cat secrets/backup.key)" -e "PRIVATE KEY" \
        /etc/kho /var/lib/kho /dev/shm | grep . >"$scratch/last" || failed "others can read a secret on $name"
    ! has_logged "$name" "$secret" || failed "the journal of $name has the store's secret"
done

say "a second run changes nothing"
leaves_alone 0 "nothing to do" kho deploy --dry-run
is_deployed
