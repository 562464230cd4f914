# A part of `test-deploy`: a run that is killed at each of its steps is completed by the next.
# shellcheck shell=bash disable=SC2034,SC2154 # `test-deploy` and deploy-steps.sh set and read the variables

power_on "${six[@]}"
write_file
write_credentials "$secret"
: >"$scratch/killed"
# Prints the first step of this run at which no run was killed yet.
new_step() { sed -nE 's|^\[[0-9]+/[0-9]+\] ||p' "$scratch/run" | grep -vxFf "$scratch/killed" | sed -n 1p; }
while true; do
    : >"$scratch/run"
    setsid kho deploy --yes </dev/null >"$scratch/run" 2>&1 &
    run=$!
    step=
    while [ -z "$step" ] && kill -0 $run 2>/dev/null; do
        sleep 0.05
        step=$(new_step || true)
    done
    # Into the step, with its ssh and its commands.
    [ -z "$step" ] || { sleep 0.3 && kill -KILL -- -$run 2>/dev/null; } || true
    status=0
    wait $run 2>/dev/null || status=$?
    cp "$scratch/run" "$scratch/last"
    [ $status != 0 ] || break
    [ $status = 137 ] || failed "a run ends with $status"
    say "killed at: $step"
    echo "$step" >>"$scratch/killed"
done
[ "$(wc -l <"$scratch/killed")" -ge 10 ] || failed "too few steps were killed"
has_roles n1:voter n2:voter n3:voter n4:learner q1:query q2:query
is_deployed
