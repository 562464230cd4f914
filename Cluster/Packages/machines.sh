# Machines for `test`, which sources this: containers of systemd-nspawn, each a folder of $machines that its own systemd runs.
# They share the test's network, in which each node has a loopback address.
# shellcheck shell=bash disable=SC2154 # `test` sets $scratch and $machines after it has sourced this

# The process of systemd-nspawn for each machine that runs.
declare -A supervisor=()

# The control group of this test in each hierarchy that systemd keeps its services in: version 2, and name=systemd beside it.
control_groups() {
    local folder
    folder=$(findmnt -n -f -t cgroup2 -o TARGET) && echo "$folder$(sed -n 's/^0:://p' /proc/self/cgroup)/kho-${scratch##*/}"
    folder=$(findmnt -n -f -t cgroup -O name=systemd -o TARGET) && echo "$folder$(sed -n 's/^[0-9]*:name=systemd://p' /proc/self/cgroup)/kho-${scratch##*/}"
    true
}
remove_control_groups() {
    local group
    for group in $(control_groups); do [ ! -d "$group" ] || find "$group" -depth -type d -delete; done
}

# machine NAME FOLDER: makes and boots a machine with a copy of this system and a disk for /var/lib/kho.
machine() {
    local root=$machines/$1
    local disk=$machines.disks/$1
    mkdir -p "$root" "$disk"/{upper,work,kho}
    mount -t overlay none -o "lowerdir=$2,upperdir=$disk/upper,workdir=$disk/work" "$root"
    mkdir -p "$root/var/lib/kho"
    mount --bind "$disk/kho" "$root/var/lib/kho"
    ! grep -q ^kho: "$root/etc/passwd" || chroot "$root" chown kho:kho /var/lib/kho
    boot "$1"
}

# boot NAME: returns when its systemd has started every unit that is enabled.
boot() {
    (
        for group in $(control_groups); do
            mkdir -p "$group/$1"
            find "$group/$1" -mindepth 1 -depth -type d -delete
            echo $BASHPID >"$group/$1/cgroup.procs"
        done
        # systemd 256 and later need version 2, also on a host that has both.
        SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 exec systemd-nspawn --quiet --boot --directory "$machines/$1" --machine "$1" --register=no --keep-unit \
            --console=passive --link-journal=no --resolv-conf=off --timezone=off --capability=CAP_NET_ADMIN
    ) >"$machines.disks/$1/console" 2>&1 &
    supervisor[$1]=$!
    until_done on "$1" systemctl is-active multi-user.target
}

power_off() {
    kill "${supervisor[$1]}"
    wait "${supervisor[$1]}" || true
    unset "supervisor[$1]"
}

running_machines() { echo "${!supervisor[@]}"; }
# init NAME: its systemd, by the number that the test sees.
init() { pgrep -x -P "${supervisor[$1]}" systemd; }

# on NAME COMMAND…: runs a command there, as root.
on() {
    local name=$1
    shift
    nsenter --target "$(init "$name")" --mount --pid --uts --ipc --root --wd \
        env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive "$@"
}

# journal NAME [OPTION…]: what was logged there since it booted.
journal() { on "$1" journalctl --boot --quiet --no-pager --output cat "${@:2}"; }
has_logged() { [[ $(journal "$1") == *"$2"* ]]; }

# main_process NAME: the khod that runs there, if one does, by the number that the test sees.
main_process() { pgrep -x -P "$(init "$1")" khod || true; }
processes() { for name; do main_process "$name"; done; }
