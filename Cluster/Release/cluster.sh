# Sourced by `test` in its namespaces: what the parts `compose` and `helm` do with a cluster. Each defines `administer`,
# which runs kho as the administrator, and `logs`. Each sets $authority and $endpoints.
# shellcheck shell=bash disable=SC2034,SC2154 # `test`, the parts and store.sh share these variables

scratch=$work weed=$tools/weed kho=$work/$tarball/bin/kho store_host=10.77.0.1

failed_with_logs() {
    logs || true
    failed "$1"
}

until_done() {
    local end=$((SECONDS + ${patience:-120}))
    until "$@" >"$work/last" 2>&1; do
        [ $SECONDS -lt $end ] || failed_with_logs "in vain: $*"
        sleep 1
    done
}

# erase KEY: succeeds once the answer is complete. The first attempt may have erased the record already.
erase() { owner delete people "$1" --erase --yes || owner delete people "$1" --erase --yes --if absent; }

# follow HEADING [EDIT]: runs the shell blocks of that section of the manual's page, as sed changes them.
follow() {
    awk -v heading="### $1" '/^##+ / { inside = $0 == heading } /^```/ { code = $0 == "```sh"; next } inside && code' \
        "$checkout/docs/operating/containers.md" >"$work/steps"
    [ -s "$work/steps" ] || failed "the manual has no commands under $1"
    sed -i "${2:-}" "$work/steps"
    timeout 600 bash -ev "$work/steps" </dev/null >"$work/last" 2>&1 || failed_with_logs "the manual's section $1"
}

# The owner's system, outside the containers.
owner() {
    KHO_CERT=$work/owner/owner.crt KHO_KEY=$work/owner/owner.key KHO_CA=$work/owner/ca.crt KHO_ENDPOINTS=$endpoints \
        "$kho" "$@"
}

# Makes a dataset of personal data, its owner, and the record that is erased later.
fill() {
    rm -rf "$work"/{owner,written,read,lost}
    expect administer apply -f - <<'TEXT'
{kind: agency, code: so}
---
{kind: principal, agency: so, code: app}
---
{kind: dataset, code: people, owner: so, class: sharedOnRequest, keySensitivity: personal, person: key,
  fields: [{name: note, kind: string, sensitivity: personal}]}
TEXT
    expect "$kho" cert client --role consumer --agency so --system app --name owner --dir "$authority"
    mkdir "$work/owner" && mv "$authority"/owner.* "$work/owner" && cp "$authority/ca.crt" "$work/owner"
    expect owner put people erased note=x
}

# is_healthy COMMAND: the three answers need a terminal. Warnings count too.
is_healthy() {
    SHELL=/bin/bash script -qec "$1 cluster health --strict" /dev/null </dev/null | tee "$work/health" &&
        [ "$(grep -cE '(Serving|Restorable|Accountable)\? +yes' "$work/health")" = 3 ] &&
        grep -q 'the last drill passed' "$work/health"
}

# begin_load NUMBER: writes and reads one record after the other. Notes each call's result.
begin_load() {
    local number=$1
    while [ ! -e "$work/stop" ]; do
        number=$((number + 1))
        if owner put people "p$number" note=x; then echo "p$number" >>"$work/written"; else echo put >>"$work/lost"; fi
        if owner get people "p$number"; then echo "p$number" >>"$work/read"; else echo get >>"$work/lost"; fi
    done >/dev/null 2>"$work/load" &
    loader=$!
    until_done grep "p$(($1 + 20))" "$work/read"
}

end_load() {
    touch "$work/stop"
    wait "$loader"
    rm "$work/stop"
}

expect_no_failed_call() {
    [ ! -e "$work/lost" ] || { cp "$work/load" "$work/last" && failed "calls have failed"; }
    echo "$(cat "$work"/{written,read} | wc -l) calls"
}

expect_all_writes() {
    until_done owner export people
    ! grep -oE 'p[0-9]+' "$work/last" | grep -vxFf - "$work/written" || failed "these writes are lost"
}

# The search warns that nodes were killed.
expect_all_lines() {
    administer disclosure search --dataset people -o json </dev/null >"$work/lines" 2>"$work/last" || true
    [ "$(grep -c '"consumer/so/app".*"GET"' "$work/lines")" -ge "$(wc -l <"$work/read")" ] ||
        failed "reads have no line"
}

# The store lacks up to a minute of the disclosure logs. Verifying closes their pieces, which leave within seconds.
store_logs() {
    until_done administer disclosure verify
    sleep 15
}

# Sets $moment, and then makes a mistake and an erasure. The cluster is stopped before the store has them.
make_mistake() {
    until_done owner put people gone note=x
    sleep 2
    moment=$(date -u +%FT%TZ)
    sleep 2
    expect owner put people mistake note=x
    expect owner delete people gone --erase --yes
}

# After one restoration, the archive has two clusters.
cluster_id() { administer cluster status -o json </dev/null | jq -er '[.. | .clusterID? // empty][0]'; }

expect_no_mistake() {
    expect_all_writes
    ! grep -E 'mistake|gone' "$work/last" || failed "the mistake or the erased record is there"
    expect_all_lines
    administer audit -o json </dev/null >"$work/last" 2>&1 || true
    said 'people'
}
