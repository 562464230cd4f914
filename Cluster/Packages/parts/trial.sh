# A part of `test`: a rehearsal on spare machines writes nothing into the archive; a run needs one ssh connection.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

deploy_two
until_done has_stored n1 "$(applied_index)"
power_on n2 q2
sed "s/${address[n1]}\"/${address[n2]}\"/; s/${address[q1]}\"/${address[q2]}\"/; /^http/d
    s/\.n1 /.n2 /; s/\.q1 /.q2 /" cluster.toml >trial.toml
production=$(kho cluster status -o json | jq -r .clusterID)
# All that production does not add to by itself.
kept() {
    far lsl --use-server-modtime far:kho-archive | grep -vE "$production|n1-" | sort
    cat lifecycle.json prometheus/kho.yml
}
before=$(kept)
is_trial() {
    said "writes nothing to the archive"
    query=${address[q2]} expect as owner get ho-kinh-doanh 2400000001
    expect diff <(echo "$before") <(kept)
}

leaves_alone 64 "machines of the real cluster" kho restore --trial --cluster bac-giang --at "$(applied_index)"

say "a rehearsal beside production"
shown kho restore --file trial.toml --cluster bac-giang
is_trial
has_roles n1:voter q1:query
leaves_alone 0 "nothing to do" kho deploy --file trial.toml
is_trial
first=$(kho cluster status --context bac-giang-trial -o json | jq -r .clusterID)

say "the rehearsal's data does not pass for a restoration once production has gone on"
query=${address[q1]} expect as owner put ho-kinh-doanh 9000000001 name=Sau commune=viet-yen
until_done has_stored n1 "$(applied_index)"
leaves_alone 1 "an earlier rehearsal" kho restore --file trial.toml --cluster bac-giang

say "a second one cannot reach production, and logs in once on each machine"
logins() { for name in n2 q2; do journal $name -u ssh --since "@$1" | grep -c '^Accepted'; done | xargs; }
moment=$(applied_index)
until_done has_stored n1 "$moment"
for name in n1 q1; do ip route add table local unreachable "${address[$name]}"; done
since=$(date +%s.%6N)
shown kho restore --file trial.toml --cluster bac-giang --at "$moment"
is_trial
[ "$(logins "$since")" = "1 1" ] || failed "the logins are $(logins "$since")"

say "production is lost, and the trial takes its place"
for name in n1 q1; do power_off $name; done
shown kho restore --file trial.toml --cluster bac-giang --trial
is_trial
expect kho cluster fence "$production" --context bac-giang-trial
shown kho deploy --file trial.toml --yes
expect stored '/n2-*.kho'
! stored "**$first**" >"$scratch/last" || failed "the store has files of the first trial"
