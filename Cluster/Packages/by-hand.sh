# Sets up nodes as docs/reference/by-hand.md says: for the clusters of the last release.
# shellcheck shell=bash disable=SC2154 # `test` and its parts set $address, $here, $kho, $machines, $nodes and $scratch

"$here/examples" "$scratch/examples"

# make_certificates: of an authority, the nodes and an administrator, in ./certificates.
make_certificates() {
    local name
    expect "$kho" cert ca --cluster bac-giang
    for name in "${nodes[@]}"; do expect "$kho" cert node --name "$name" --host "${address[$name]}"; done
    expect "$kho" cert client --role administrator --agency operations --system admin --name admin
}

# configure NAME FILE USER: the example of its role, with the node's own name and address, and its certificate.
configure() {
    local root=$machines/$1 example=storage.toml.example
    [ "${1#q}" = "$1" ] || example=query.toml.example
    sed -E "s#([\"/])[nq]1(\"|\.)#\1$1\2#; s/10\.1\.0\.[0-9]+/${address[$1]}/" "$scratch/examples/$example" \
        >"$root/$2"
    # The machines have no encrypted disks.
    sed -i '/^encryption = /d' "$root/$2"
    install -m 0644 "certificates/$1.crt" certificates/ca.crt "$root/etc/kho"
    install -D -m 0400 -t "$root/var/lib/kho/keys" "certificates/$1.key"
    chroot "$root" chown "$3" "/var/lib/kho/keys/$1.key"
}
