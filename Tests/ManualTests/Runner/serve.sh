# shellcheck shell=bash disable=SC2317
# The script that run-pages gives to `session`. It gives the reader the programs, the source and an empty home. Then it
# runs each script whose path it reads, and answers with the statuses that shell.py describes.
export checkout=$PWD LC_ALL=C.UTF-8 PATH="${programs:?}:$PATH" HOME=/tmp/kho-by-hand
unset KHO_LANG LANGUAGE XDG_CONFIG_HOME XDG_STATE_HOME
kho-copy() { PYTHONPATH="$checkout/Sources/Clients/Python" python3 -B -m kho_copy "$@"; }
cd || exit 70

trap 'step_inner_status=$?' ERR
while read -r step_script; do
    step_inner_status=0
    # shellcheck source=/dev/null
    source "$step_script" </dev/null >>"$step_script.out" 2>&1
    echo "$? $step_inner_status"
done
