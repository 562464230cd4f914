# The measure `province` of ../compare: loads both sides, checks them, and defines the function that measures.
# shellcheck shell=bash
: "${here:?}" "${citizens:?}" "${seconds:?}" "${psql:?}" "${port[*]:?}" "${nodes[*]:?}"

citizens_url() { echo "http://127.0.0.1:${port[$1]}/v1/datasets/citizens"; }

# The processor time that a side's HTTP server has used, in ticks of 10 ms.
ticks() { awk '{ print $14 + $15 }' "/proc/${nodes[$1]}/stat"; }

# province SIDE [SECONDS], beside 50 updates a second.
province() {
    local length=${2:-$seconds} began
    began=$(ticks "$1")
    shuf -r -i "0-$((citizens - 1))" -n $((50 * length)) | xargs printf "url = $(citizens_url "$1")/records/%012d\n" |
        curl -sSf --fail-early --rate 50/s -K - -X PATCH -H @all.header \
            --json "$(printf '{"fields":{"note":"%070d"}}' $RANDOM)" &
    wrk -t1 -c64 "-d${length}s" --timeout 30s -s "$here/province/requests.lua" "$(citizens_url "$1")" \
        -- "$citizens" "${round:-0}" | figures "$1" province- | tee figures
    wait $!
    awk -v ticks=$(($(ticks "$1") - began)) -v seconds="$length" \
        '$1 == "province-rate" { print "province-processor", $2, ticks * 10000 / ($3 * seconds) }' figures
}

# Reads answers, and prints a line for each record: caller, case, end user, key and person.
shown() {
    jq -Rr 'split("\t") | .[0] as $asked | .[1] | fromjson | (.records // [.])[] |
        "\($asked) \(.key) \(.fields.citizen)"'
}

# The same lines from each side's log. A dropped frame was never shown.
logged_kho() {
    find . -path '*disclosures/*.jsonl*' -exec zcat -f {} + | jq -rs 'INDEX(.[] | select(.event == "dropped"); .id) as
        $dropped | .[] | select(.case and .keys and ($dropped[.id] | not)) |
        "\(.principal | split("/")[-1]) \(.case) \(.endUser) \([.keys, .persons] | transpose[] | join(" "))"'
}
logged_peer() {
    "${psql[@]}" -Atc "SELECT concat_ws(' ', principal, case_number, end_user, unnest(keys), unnest(persons))
        FROM audit"
}

# Whether PostgreSQL has used all three indexes, and read no more entries than an answer may have.
is_indexed() {
    [ "$("${psql[@]}" -Atc "SELECT count(*) FROM pg_stat_user_indexes WHERE relname = 'citizens' AND idx_scan > 0
        AND idx_tup_read <= idx_scan * CASE indexrelname WHEN 'by_name' THEN 20 ELSE 1 END")" = 3 ]
}

say "$citizens citizens, and 99 communes with a token each"
awk -v "count=$citizens" -f "$here/province/citizens.awk" >citizens.csv
for commune in c{00..98}; do token "$commune"; done >commune-tokens
{
    cat "$here/province/catalogue.yaml"
    for commune in c{00..98}; do
        printf -- '---\n{kind: principal, agency: communes, code: %s, ' "$commune"
        printf 'attributes: {commune: %s}, identities: {lgsp: %s}}\n' "$commune" "$commune"
    done
} >province.yaml
must kho apply -f province.yaml
"${psql[@]}" -f "$here/province/schema.sql" <citizens.csv >/dev/null &
kho import citizens --file citizens.csv --context all >&2
wait $!
rm citizens.csv
# This query must stay out of the indexes' statistics.
"${psql[@]}" -At -c 'SET enable_indexscan = off' -c "SELECT substring(folded FROM '.* .') FROM citizens
    WHERE key::int % 99 = 0 ORDER BY key::int LIMIT 8192" >name-prefixes

say "both sides show the same citizens, and log each"
for side in kho peer; do
    # Only Kho offers a next page.
    wrk -t1 -c1 -d120s -s "$here/province/requests.lua" "$(citizens_url $side)" -- "$citizens" 1000 300 |
        sed -n 's/,"after":"[^"]*"//; /\t/p' >$side.answers || { tail -n 1 $side.answers >&2 && exit 1; }
    shown <$side.answers | sort >$side.shown
    [ -s $side.shown ] || { echo "$0: $side showed no citizen" >&2 && exit 1; }
    logged_$side | sort | cmp $side.shown -
done
cmp kho.answers peer.answers
until_done is_indexed
