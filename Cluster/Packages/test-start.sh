# Part of `test`, which sources this: the first hour of an ordinary user, on a machine of its own.
# shellcheck shell=bash disable=SC2154 # `test` sets $base, $here, $machines and $scratch

say "kho start as an ordinary user: the records outlast a reboot"
machine desk "$base"
expect on desk useradd --create-home an
as_user() { on desk runuser --login an --command "$1"; }
expect as_user 'kho start --background --port 7500'
expect as_user 'kho dataset infer kho-data/example.xlsx > example.yaml'
expect as_user 'kho apply -f example.yaml'
expect as_user 'kho import example -f kho-data/example.xlsx --context owner'
power_off desk
boot desk
expect as_user 'kho start --background'
expect as_user 'kho get example 0001 --context owner'

say "the same folder grows to three storage nodes, by the manual's commands"
awk '/^## Grow it/ { found = 1 } found && /^```$/ { exit } prints; found && /^```sh$/ { prints = 1 }' \
    "$here/../../docs/start.md" >"$machines/desk/home/an/grow.sh"
expect as_user 'timeout 300 bash -e grow.sh'
expect as_user 'kho member list -o csv'
[ "$(grep -c ,voter, "$scratch/last")" = 3 ] || failed "there are not three voters"
expect as_user 'kho get example 0001 --context owner'
expect as_user 'kho stop'
power_off desk
