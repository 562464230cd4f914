# A part of `test`: a node that boots waits for its time server, and starts without one.
# shellcheck shell=bash disable=SC2034,SC2154 # `test` and steps.sh set and read the variables

deploy_two
for name in n1 q1; do
    expect on $name apt-get install -q -y --no-install-recommends chrony
    # It leaves the clock alone, which is the host's.
    echo 'DAEMON_OPTS="-x"' >"$machines/$name/etc/default/chrony"
    printf '[Unit]\nConditionCapability=\n' |
        install -D -m 0644 /dev/stdin "$machines/$name/etc/systemd/system/chrony.service.d/container.conf"
    expect on $name systemctl daemon-reload
done
printf 'cmdport 0\nlocal stratum 8\nallow\nbindaddress %s\n' "${address[q1]}" >"$machines/q1/etc/chrony/chrony.conf"
printf 'cmdport 0\nserver %s iburst\n' "${address[q1]}" >"$machines/n1/etc/chrony/chrony.conf"

# boots_after WORDS: khod starts after kho-clock has said these.
boots_after() {
    power_off n1
    boot n1
    until_done kho cluster verify --quick
    journal n1 -t kho-clock -t khod | sed -n 1p >"$scratch/last"
    said "$1"
}

say "with a time server"
expect on q1 systemctl restart chrony
boots_after "the clock is synchronised"

say "without one"
expect on q1 systemctl stop chrony
boots_after "no time server has answered"
