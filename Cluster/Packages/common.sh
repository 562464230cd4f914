# Sourced by `test`: a Debian for the machines, and the checking of commands.
# shellcheck shell=bash disable=SC2154 # `test` sets $scratch after it has sourced this

die() {
    printf '\nCluster/Packages/%s: %s\n' "${0##*/}" "$1" >&2
    [ -z "${2:-}" ] || printf '  try: %s\n' "$2" >&2
    exit 1
}
say() { printf '\n== %s (%d s)\n' "$*" "$SECONDS"; }

# debian FOLDER: makes a minimal Debian there, or copies the one that KHO_DEBIAN names.
debian() {
    local mirror suite
    # shellcheck disable=SC2016 # apt-get expands these
    read -r mirror suite < <(apt-get indextargets --format '$(REPO_URI) $(CODENAME)' 'Created-By: Packages')
    if [ -n "${KHO_DEBIAN:-}" ]; then
        cp -a "$KHO_DEBIAN" "$1"
    else
        debootstrap --variant=minbase "$suite" "$1" "$mirror" >"$scratch/log" ||
            die "debootstrap failed: $(tail -n 3 "$scratch/log")"
    fi
    # The machine's own way to the mirror.
    apt-config dump Acquire | grep -i proxy >"$1/etc/apt/apt.conf.d/90proxy" || true
    cp /etc/resolv.conf "$1/etc/resolv.conf"
    apt_in "$1" update
}

# apt_in SYSTEM WORD…
apt_in() {
    chroot "$1" env DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 apt-get -q -y --no-install-recommends "${@:2}" \
        >>"$scratch/log" 2>&1 || die "apt-get ${*:2}: $(tail -n 5 "$scratch/log")"
}

failed() {
    printf '\nfailed: %s\n' "$1"
    tail -n 25 "$scratch/last"
    local name
    for name in $(running_machines); do printf '\n-- %s\n' "$name" && journal "$name" -n 8; done
    exit 1
}
# Repeats a command for at most two minutes, until it succeeds.
until_done() {
    local end=$((SECONDS + 120))
    until "$@" >"$scratch/last" 2>&1; do
        [ $SECONDS -lt $end ] || failed "in vain: $*"
        sleep 0.1
    done
}
expect() { "$@" >"$scratch/last" 2>&1 || failed "$*"; }
