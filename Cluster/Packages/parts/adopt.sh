# A part of `test`: a cluster of the last release, made by its manual, is adopted and upgraded under load.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

say "a cluster that is made by hand"
mkdir "$scratch/older"
for package in kho khod; do
    dpkg-deb -R packages/"$package"_*.deb "$scratch/unpacked"
    sed -i -E 's/^Version: .*$/Version: 0.8.0/; s/(kho \(= )[^)]*/\10.8.0/' "$scratch/unpacked/DEBIAN/control"
    [ -z "$old" ] || cp "$old/$package" "$scratch/unpacked/usr/lib/kho"
    dpkg-deb -Znone -b "$scratch/unpacked" "$scratch/older/$package.deb" >/dev/null
    rm -r "$scratch/unpacked"
done
nodes=(n1 n2 n3 q1)
# shellcheck source=../by-hand.sh
source "$here/by-hand.sh"
make_certificates
install -d -m 0700 secrets
cp certificates/{ca,admin}.{crt,key} secrets
expect kho node backup-key secrets/backup.key
power_on "${six[@]}"
for name in "${nodes[@]}"; do
    cp "$scratch"/older/*.deb "$machines/$name/root"
    expect on "$name" apt-get install -q -y --no-install-recommends /root/kho.deb /root/khod.deb
    configure "$name" etc/kho/khod.toml kho
    install -m 0400 secrets/backup.key "$machines/$name/var/lib/kho/keys"
    expect on "$name" chown kho /var/lib/kho/keys/backup.key
    [ "$name" != q1 ] || printf '[disclosures]\nkeep_days = 3650\n' >>"$machines/q1/etc/kho/khod.toml"
    expect on "$name" kho node new
    expect on "$name" systemctl start khod
done
expect kho context add bac-giang --admin-endpoints "${address[n1]},${address[n2]},${address[n3]}" \
    --cert secrets/admin.crt --cert-key secrets/admin.key --ca secrets/ca.crt
expect kho context use bac-giang
until_done "${old:-$shared/bin}/kho" init --query "${address[q1]}"
fill
start_load

say "it is adopted and upgraded, and gets an archive and a second site"
write_file
write_credentials "$secret"
leaves_alone 78 "disclosures.keep_days = 3650" kho deploy --yes
sed -i '/^\[settings\]/a disclosures.keep_days = 3650' cluster.toml
shown kho deploy --yes
said 'n1:/etc/kho/khod.toml  + archive.folder = "/var/backups/kho"'
expect on n1 sh -c 'grep "A storage node" /etc/kho/khod.toml.2*'
check_load
version=$(kho --version)
expect jq -e "[.nodes[].version] | unique == [\"${version##* }\"]" <(kho cluster status -o json)
has_roles n1:voter n2:voter n3:voter n4:learner q1:query q2:query
shown kho deploy --finish-upgrade --yes
is_deployed
