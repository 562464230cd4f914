# A part of `test`: new machines test the store, and a directory serves as one.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

mkdir "$scratch/folder"
for name in n1 q1; do
    power_on $name
    power_off $name
    mount --bind "$scratch/folder" "$machines/$name/mnt"
    power_on $name
done
small n1 q1
write_credentials "$secret"

say "a bucket that only the workstation finds"
echo '127.0.2.1 store.test' | cat /etc/hosts - >"$scratch/hosts"
mount --bind "$scratch/hosts" /etc/hosts
sed -i s/127.0.2.1/store.test/ cluster.toml
ends_with 78 kho deploy --yes
said "the store cannot be read from n1, q1"
expect on n1 test ! -e /var/lib/kho/data
expect on n1 test -s /etc/ssl/certs/ca-certificates.crt

say "a directory"
sed -i 's|^archive = .*|archive = "/mnt"|' cluster.toml
shown kho deploy --yes
expect ls "$scratch"/folder/n1-*-verified.kho
is_deployed

say "a machine that has lost the directory still gets its certificate"
expect on q1 systemctl stop kho-archive
expect on q1 umount /mnt
shorten q1 20
ends_with 78 kho deploy --yes
said "/mnt is not mounted on q1"
is_renewed q1
! on q1 systemctl is-active kho-archive >"$scratch/last" || failed "q1 archives to its own disk"
