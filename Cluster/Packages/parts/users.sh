# A part of `test`: a newcomer and a tester, who are ordinary users on machines of their own.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

say "kho start as an ordinary user: the records outlast a reboot"
power_on n5
install_on n5 packages/{kho,khod,kho-http}_*.deb
expect on n5 useradd --create-home an
as_user() { on n5 runuser --login an --command "$1"; }
expect as_user 'kho start --background --port 7500'
expect as_user 'kho dataset infer kho-data/example.xlsx > example.yaml'
expect as_user 'kho apply -f example.yaml'
expect as_user 'kho import example -f kho-data/example.xlsx --context owner'
power_off n5
boot n5
expect as_user 'kho start --background'
expect as_user 'kho get example 0001 --context owner'

say "the same folder grows to three storage nodes, by the manual's commands"
# A script is faster than a reader, so it repeats a command until the new node is ready for it.
awk '/^## Grow/ { found = 1 } /^```$/ { prints = 0 } prints; found && /^```sh$/ { prints = 1 }' \
    "$here/../../docs/operating/members.md" |
    sed '1s/^/cd kho-data; /; s/:74/:75/g; s/^kho member .*/until &; do sleep 1; done/' >"$machines/n5/home/an/grow.sh"
expect as_user 'timeout 300 bash -e grow.sh'
expect as_user 'kho member list -o csv'
[ "$(grep -c ,voter, "$scratch/last")" = 3 ] || failed "there are not three voters"
expect as_user 'kho get example 0001 --context owner'
expect as_user 'kho stop'
power_off n5

power_on n1 q1
small n1 q1
write_credentials "$secret"
shown kho deploy --yes

say "kho-bench as an ordinary user, with the package's workloads"
power_on q3
install_on q3 packages/{kho,kho-bench}_*.deb
expect on q3 useradd --create-home binh
as_tester() { on q3 runuser --login binh --command "$1"; }
expect as_tester 'kho-bench prepare --out bench'
expect sh "$machines/q3/home/binh/bench/administrator.sh" secrets
expect on q3 chown -R binh /home/binh/bench
until_done as_tester "kho-bench load --endpoints ${address[q1]}:7400 --records 10000"
expect as_tester "kho-bench run --endpoints ${address[q1]}:7400 --workload mixed-95-5 --shape 4x4 --seconds 1 --warm-up 0 --out result"
[ -s "$machines/q3/home/binh/result/report.html" ] || failed "kho-bench wrote no report"
expect as_tester "kho-bench clean --endpoints ${address[q1]}:7400"
