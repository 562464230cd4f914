# A part of `test`: a run that is killed at each of its steps is completed by the next.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

steps() { sed -nE 's|^\[[0-9]+/[0-9]+\] ||p' "$scratch/run"; }

# kill_at_each_step COUNT COMMAND…: repeats it until it ends by itself. It must be killed in so many steps at least.
kill_at_each_step() {
    local run status
    : >"$scratch/killed"
    while true; do
        : >"$scratch/run"
        setsid "${@:2}" </dev/null >"$scratch/run" 2>&1 &
        run=$! status=0
        while kill -0 $run 2>/dev/null && ! steps | grep -vxFf "$scratch/killed" >/dev/null; do sleep 0.05; done
        # Into the step, with its ssh and its commands.
        sleep 0.3
        kill -KILL -- -$run 2>/dev/null || true
        wait $run 2>/dev/null || status=$?
        cp "$scratch/run" "$scratch/last"
        [ $status != 0 ] || break
        [ $status = 137 ] || failed "a run ends with $status"
        say "killed at: $(steps | tail -n 1)"
        steps | tail -n 1 >>"$scratch/killed"
    done
    [ "$(wc -l <"$scratch/killed")" -ge "$1" ] || failed "too few steps were killed"
}

power_on "${six[@]}"
write_file
write_credentials "$secret"
kill_at_each_step 8 kho deploy --yes
has_roles n1:voter n2:voter n3:voter n4:learner q1:query q2:query
fill
is_deployed

say "the same for a failover"
for name in n1 n2 n3 q1; do power_off $name; done
kill_at_each_step 3 kho restore --site second --cluster bac-giang
has_roles n4:voter q2:query

say "and for moving back, with a setting that restarts nodes"
power_on n1 n2 n3 q1
for name in n1 n2 n3 q1; do until_done is_fenced $name; done
sed -i 's/^active = .*/active = "main"/; /^\[settings\]/a disclosures.keep_days = 500' cluster.toml
kill_at_each_step 8 kho deploy --yes
has_roles n1:voter n2:voter n3:voter n4:learner q1:query q2:query
expect as owner get ho-kinh-doanh 2400000001
is_deployed
