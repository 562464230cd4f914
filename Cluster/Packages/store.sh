# Sourced by `test`: starts an S3 store with the bucket kho-archive, under the policy that kho prints.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` sets $kho, $scratch and $weed, and its parts read $store

say "an S3 store"
store_host=${store_host:-127.0.2.1}
secret=$(openssl rand -hex 16)
cat >"$scratch/rclone.conf" <<END
[far]
type = s3
provider = Other
endpoint = http://$store_host:8333
access_key_id = kho
secret_access_key = $secret
no_check_bucket = true
END
mkdir "$scratch/store"
# The user kho has no right of its own.
jq -n --arg secret "$secret" '{identities: [
    {name: "admin", credentials: [{accessKey: "admin", secretKey: $secret}], actions: ["Admin"]},
    {name: "kho", credentials: [{accessKey: "kho", secretKey: $secret}]}]}' >"$scratch/store/s3.json"
# On port 8443 it has a certificate that no public authority has issued.
expect openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=store -addext "subjectAltName=IP:$store_host" \
    -keyout "$scratch/store/s3.key" -out "$scratch/store/s3.crt"
# SeaweedFS has its sockets at fixed paths in /tmp, so its folder becomes a /tmp of its own.
start_store() {
    # shellcheck disable=SC2016 # the inner shell expands these
    unshare --mount sh -c 'exec 3<"$0" && mount --bind "$1" /tmp && shift && exec env -i -C /tmp /proc/self/fd/3 "$@"' \
        "$weed" "$scratch/store" server -s3 -s3.config=s3.json -dir=. \
        -s3.port.https=8443 -s3.cert.file=s3.crt -s3.key.file=s3.key \
        -ip="$store_host" -ip.bind="$store_host" -master.telemetry=false -s3.port.iceberg=0 -volume.max=32 \
        -master.volumeSizeLimitMB=64 >>"$scratch/store/log" 2>&1 &
    store=$!
}
# No setting of the user may lead rclone to another store.
far() { env -i PATH="$PATH" HOME="$scratch" rclone --config "$scratch/rclone.conf" "$@"; }
# stored PATTERN: lists such files of the bucket, and fails if there are none.
stored() { far lsf --recursive --files-only --include "$1" far:kho-archive | grep .; }
# bucket QUERY [OPTION...]: a PUT by the store's administrator.
bucket() {
    curl -sS --fail-with-body --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 --user "admin:$secret" \
        -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -X PUT "http://$store_host:8333/kho-archive$1" "${@:2}"
}
start_store
until_done bucket '' -H 'x-amz-bucket-object-lock-enabled: true'
"$kho" archive policy kho-archive | jq '.Statement[].Principal = "*"' >"$scratch/policy.json"
expect bucket '?policy=' --data-binary "@$scratch/policy.json"
until_done far lsf far:kho-archive
