#!/bin/bash
# Runs the function that the file "arguments" names, as root. It is the program of a bundle of `kho deploy`, and a script
# because it must check a machine before anything is installed there.
# It reports facts and carries out actions; `kho` decides, and words the errors. Each action can be repeated.
set -euo pipefail
shopt -s nullglob
bundle=$(cd "$(dirname "$0")" && pwd)
mapfile -t arguments <"$bundle/arguments"
node=${arguments[1]}
export KHO_LANG=${arguments[0]} LC_ALL=C.UTF-8 PATH=$PATH:/usr/sbin:/sbin DEBIAN_FRONTEND=noninteractive
export KHO_IN_DEPLOY=1 RCLONE_S3_NO_HEAD=true
config=/etc/kho/khod.toml data=/var/lib/kho/data key=/var/lib/kho/keys/backup.key marks=/run/kho-deploy
gateways=(kho-http kho-bus kho-public kho-stewards) site=/etc/apache2/sites-available/kho-stewards.conf
withheld=/var/backups/kho/withheld
stamp=$(date -u +%Y%m%dT%H%M%SZ)
umask 022
cd /

as_kho() { (umask 027 && runuser -u kho -- env HOME=/var/lib/kho LIBDISPATCH_LOG=NO "$@"); }
property() { systemctl show --value --property "$2" "$1"; }
hex() { od -An -v -tx1 | tr -d ' \n'; }
nearest() { if [ -e "$1" ]; then echo "$1"; else nearest "$(dirname "$1")"; fi; }

# bounded COMMAND...: fails with 124 after 20 s. No signal ends a process that waits for a disk, so it is left behind,
# and holds neither the lock nor the connection.
bounded() {
    local out job
    out=$(mktemp -p /dev/shm kho-deploy.XXXXXX)
    (exec </dev/null >"$out" 2>"$out.errors" 9>&- && "$@") &
    job=$!
    if ! timeout 20 tail --pid $job -s 0.02 -f /dev/null; then
        disown $job && kill -KILL $job
        rm -f "$out"{,.errors}
        return 124
    fi
    cat "$out" && cat "$out.errors" >&2
    rm -f "$out"{,.errors}
    wait $job
}

# Fails if the node's volume does. Reads alone may be answered from the cache.
try_volume() {
    local path
    [ -n "$(find /var/lib -maxdepth 1 -name kho 2>&1)" ] || return 0
    touch -ac /var/lib/kho && sync /var/lib/kho && ls -l /var/lib/kho >/dev/null || return
    for path in "$data"/{identity,fences} $key; do [ ! -e "$path" ] || cat "$path" >/dev/null || return; done
    [ ! -e $data ] || ls $data >/dev/null
}
try_write() {
    local status=0
    head -c 65536 /dev/zero >"$1/.probe" || status=$?
    rm -f "$1/.probe" && return $status
}
free_bytes() { df --output=avail -B1 "$(nearest "$1")" | tail -n 1; }

# A unit is stale until it starts again, if its program was replaced or it was marked.
mark() { property "$1" InvocationID >"$marks/$1"; }
is_stale() {
    systemctl -q is-active "$1" || return
    [[ $(readlink /proc/"$(property "$1" MainPID)"/exe) == /usr/lib/kho/*' (deleted)' ]] ||
        [ "$(cat "$marks/$1" 2>/dev/null)" = "$(property "$1" InvocationID)" ]
}

# look HOST FILE...: prints a line for each fact.
look() {
    local name path
    # shellcheck source=/dev/null
    (source /etc/os-release && echo "system ${ID:-?} ${VERSION_ID:-?}")
    [ -d /run/systemd/system ] && command -v dpkg >/dev/null || return 0
    echo "architecture $(dpkg --print-architecture)"
    ! command -v ip >/dev/null || [[ $(ip route get "$1" 2>&1) == local* ]] || echo foreign
    # shellcheck disable=SC2016 # dpkg-query expands these
    dpkg-query -W -f 'package ${Package} ${db:Status-Status} ${Version}\n' kho khod kho-http kho-bench rclone \
        fuse3 ca-certificates apache2 libapache2-mod-auth-openidc 2>/dev/null || true
    for name in khod kho-archive kho-backup.timer kho-drill.timer "${gateways[@]}" apache2; do
        ! systemctl -q is-enabled "$name" 2>/dev/null || echo "enabled $name"
        ! systemctl -q is-active "$name" || echo "active $name"
        ! is_stale "$name" || echo "stale $name"
    done
    # The packages may be newer than the process.
    ! systemctl -q is-active khod || echo "running $(timeout 20 "/proc/$(property khod MainPID)/exe" --version)"
    for path in /var/lib/kho /var/backups/kho /usr; do
        echo "free $path $(bounded free_bytes $path)"
    done
    for path in /etc/kho /var/lib/kho/keys; do
        [ ! -d $path ] || bounded try_write $path 2>/dev/null || echo "unwritable $path"
    done
    # A forecast of the check that kho node new makes.
    path=$(nearest /var/lib/kho)
    [[ $(lsblk -s -n -o TYPE "$(findmnt -n -v -o SOURCE -T "$path" | tail -n 1)" 2>/dev/null) == *crypt* ]] ||
        [[ $(lsattr -d "$path" 2>/dev/null) == *E*' '* ]] || echo plain
    for path in "${@:2}"; do [ ! -f "$path" ] || echo "file $path $(hex <"$path")"; done
    for path in /etc/kho/{rclone.conf,kho-*.key,kho-stewards.pem} $site "/var/lib/kho/keys/$node.key"; do
        [ ! -f "$path" ] || echo "secret $path $(sha256sum <"$path")"
    done
    [ ! -f $key ] || echo "keys $(kho node backup-key $key --show -o json 2>/dev/null | hex)"
    for path in "$data".[0-9]*; do echo "aside $path"; done
    [ ! -f /var/lib/kho/replaced ] || echo "founded $(stat -c %Y /var/lib/kho/replaced)"
    echo "time $(date +%s%3N)"
}

list_folder() { [ "$(findmnt -n -o TARGET -T "$1" | tail -n 1)" != / ] && ls -p "$1/"; }

# reach STORE PROBE HOST:PORT...: tries the ports, and lists the store if it can. Unless PROBE is empty, a
# bucket gets an empty file of this name.
reach() {
    local address host said
    local far=(timeout 60 rclone --config "$bundle/file-0" --retries 1 --low-level-retries 2 --contimeout 10s
        --timeout 30s)
    for address in "${@:3}"; do
        host=${address%:*}
        # shellcheck disable=SC2016 # the inner shell expands these
        if said=$(timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "${host//[][]/}" "${address##*:}" 2>&1); then
            echo "open $address"
        else
            [[ $said == *refused* ]] || echo "blocked $address"
        fi &
    done
    wait
    if [[ $1 == /* ]]; then
        said=$(bounded list_folder "$1") || { echo "store failed" && return; }
        [[ $(findmnt -n -o OPTIONS -T "$1" | tail -n 1) != ro,* ]] || echo "store closed"
    elif [ -z "$1" ] || ! command -v rclone >/dev/null; then
        return 0
    elif ! said=$("${far[@]}" lsf "$1"); then
        echo "store failed" && return
    elif [ -n "$2" ] && ! "${far[@]}" rcat --ignore-checksum "$1/$2" < <(:); then
        echo "store closed"
    fi
    if grep -qE '^(pieces|last)/$|\.kho$' <<<"$said"; then echo "store used"; else echo "store empty"; fi
    sed -nE 's/^(.+)-[0-9]{4}-[0-9]{2}-[0-9]{2}T.*\.kho$/backups \1/p' <<<"$said" | sort -u
}

# Installs the bundle's packages, and those of the system that it names.
packages() {
    local others
    mapfile -t others <"$bundle/others"
    local apt=(apt-get -q -y -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold)
    local wanted=(install --no-install-recommends --no-remove --allow-downgrades "$bundle"/*.deb "${others[@]}")
    # Before the users of kho-http, so that like machines give it the same id: a directory as the store needs that.
    getent passwd kho >/dev/null ||
        adduser --quiet --system --group --home /var/lib/kho --no-create-home --gecos "Kho node" kho >&2 || true
    dpkg --force-confold --configure -a >&2 || true
    "${apt[@]}" "${wanted[@]}" >&2 || { "${apt[@]}" update >&2 || true; "${apt[@]}" "${wanted[@]}" >&2; }
    mark kho-archive
}

# Installs the bundle's files, each by one rename. A configuration is checked first, and the old one is kept.
files() {
    local owner path new name number=0
    install -d -o kho -g kho -m 750 /var/lib/kho /var/backups/kho
    install -d -o kho -g kho -m 700 /var/lib/kho/keys
    # A machine that is set up anew must not send what a rehearsal has queued.
    if [ -e $withheld ] && [ ! -e $config ]; then rm -rf /var/backups/kho/{outbox,ends}; fi
    while read -r -u 3 owner path; do
        new=$bundle/file-$((number++))
        ! cmp -s "$new" "$path" || continue
        if [ "$path" = $key ] && [ -e $key ]; then
            kho node backup-key $key --merge "$new" >&2
            continue
        fi
        install -o "$owner" -g "$owner" -m "$([ "$owner" = root ] && echo 644 || echo 400)" "$new" "$path.new"
        case $path in
        "$config") as_kho khod --check --config "$path.new" >&2 ;;
        */kho-*.toml)
            name=$(basename "$path" .toml)
            install -d -o "$name" -g "$name" -m 700 "/var/lib/$name"
            runuser -u "$name" -- env LIBDISPATCH_LOG=NO kho-http --check --config "$path.new" >&2
            ;;
        "$site") a2enmod -q auth_openidc headers proxy_http ssl >&2 ;;
        esac
        [[ $path == *.crt || $path == *.key || $path == *.pem || ! -e $path ]] || cp -p "$path" "$path.$stamp"
        sync "$path.new"
        mv "$path.new" "$path"
        sync "${path%/*}"
        case $path in
        *.toml) mark "$(basename "$path" .toml)" ;;
        "$site") a2ensite -q kho-stewards >&2 && mark apache2 ;;
        *.pem) mark apache2 ;;
        *.conf | *.env) mark kho-archive ;;
        esac
    done 3<"$bundle/files"
}

# certify [UNIT...]: these units are to restart.
# shellcheck disable=SC2120 # kho gives the arguments
certify() {
    local unit
    for unit; do mark "$unit"; done
    files
    for unit in khod "${gateways[@]}"; do ! systemctl -q is-active "$unit" || systemctl reload "$unit"; done
}

# Sets $archive to a folder with the store's files, for the user kho, until this shell ends.
mount_store() {
    coproc mounter { as_kho /usr/lib/kho/kho-archive mount; }
    read -r -t 300 archive <&"${mounter[0]}"
}

# A query node without a disclosure log may have had one before.
put_back() {
    mount_store && bounded as_kho ls "$archive" >/dev/null || return
    as_kho find "$archive/logs" -mindepth 2 -maxdepth 2 -name "$node" 2>/dev/null | grep . >&2 || return 0
    as_kho kho archive logs "$archive" --put-back $config >&2
}

# start_unit UNIT: fails with the unit's last lines.
start_unit() {
    systemctl reset-failed "$1" 2>/dev/null || true
    systemctl "${2:-restart}" "$1" && return
    journalctl -q -n 10 -o cat -u "$1" >&2
    return 1
}

# start [FOLDER]: FOLDER is that of a query node's disclosure log.
start() {
    [ -e $data/identity ] || kho node new $config >&2
    if [ -n "${1:-}" ] && [ -z "$(ls -A "$1" 2>/dev/null)" ]; then
        (put_back) || echo incomplete
        [ -z "$(ls -A "$1" 2>/dev/null)" ] || echo returned
    fi
    systemctl -q enable khod
    start_unit khod
}

# A node closes its pieces when it stops, and a restoration reads them from the store.
stop() {
    systemctl stop khod
    for _ in {1..60}; do
        systemctl -q is-active kho-archive || break
        [ -n "$(find /var/backups/kho/outbox -name '*.piece' -print -quit 2>/dev/null)" ] || break
        sleep 0.5
    done
}

set_aside() {
    systemctl stop khod
    as_kho kho node set-aside $data
}

# kho-archive goes on, since the store may lack the last files.
retire() {
    stop
    systemctl -q disable --now khod kho-backup.timer kho-drill.timer
    serve "${gateways[@]/#/-}"
}

# withhold [ID]: stops all that writes to the store. What the trial of this id has queued is never sent.
withhold() {
    serve -kho-archive -kho-backup.timer -kho-drill.timer
    install -D -m 644 /dev/null $withheld
    [ -z "${1:-}" ] || rm -rf /var/backups/kho/{outbox,ends}/{pieces,logs}/"$1"
}

# An empty directory for the archive was made before the user kho existed.
own_store() {
    local store
    store=$(sed -n 's|^KHO_ARCHIVE_TO=/|/|p' /etc/kho/archive.env)
    [ -n "$store" ] || return 0
    as_kho test -w "$store" || [ -n "$(ls -A -I lost+found "$store")" ] || chown --from=root kho: "$store"
    as_kho touch "$store/probe"
}

disable() {
    if [ "$1" = kho-stewards ] && [ -e $site ]; then
        a2dissite -q kho-stewards >&2
        systemctl try-reload-or-restart apache2
        mv $site "$site.$stamp"
    fi
    ! systemctl -q is-enabled "$1" 2>/dev/null || systemctl -q disable --now "$1"
}

# serve UNIT...: a name after a minus sign is stopped.
serve() {
    local unit
    for unit; do
        if [[ $unit == -* ]]; then
            disable "${unit#-}"
            continue
        fi
        [ "$unit" != apache2 ] || apache2ctl configtest
        [ "$unit" != kho-archive ] || { rm -f $withheld && own_store; }
        systemctl -q enable "$unit"
        if is_stale "$unit" || ! systemctl -q is-active "$unit"; then start_unit "$unit"; fi
    done
}

# gateway UNIT HOST PORT: serves with a kho-http, and waits until its monitor at this address says that it is ready.
gateway() {
    # shellcheck disable=SC2016 # the inner shell expands these
    local ask='exec 3<>"/dev/tcp/$0/$1" && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && head -n 1 <&3'
    local end=$((SECONDS + 60))
    serve "$1"
    while ((SECONDS < end)) && sleep 0.3 && systemctl -q is-active "$1"; do
        [[ $(timeout 3 bash -c "$ask" "$2" "$3" 2>/dev/null) != HTTP/1.?' 200'* ]] || return 0
    done
    mark "$1"
    journalctl -q -n 8 -o cat -u "$1" >&2
    return 1
}

# A large backup is slow to leave the outbox, so this fails only if the transport has an error.
backup() {
    local since files
    start_unit kho-backup start
    since=$(date +%s)
    while files=(/var/backups/kho/outbox/*.kho) && [ ${#files[@]} != 0 ]; do
        if (($(date +%s) > since + 120)); then
            ! journalctl -q -o cat -u kho-archive --since -1min | tail -n 5 | grep . >&2 || return 1
            systemctl is-active kho-archive >/dev/null
        fi
        sleep 0.5
    done
}

# Unlike the timer's unit, it needs no store, and does not skip a day that has a backup.
backup_now() { as_kho kho node backup --local /var/backups/kho --verify >&2; }

drill() { start_unit kho-drill start; }

position() { as_kho kho node recover --config $config --dry-run --force --timeout 1s -o json; }

list() {
    mount_store
    as_kho kho archive list "$archive" --backup-key $key -o json "$@"
}

# recover STORE OPTION...: STORE is empty if the archive cannot be read.
recover() {
    local options=("${@:2}")
    if [ -n "$1" ]; then
        mount_store
        options+=(--archive "$archive")
    fi
    as_kho kho node recover --config $config -o json "${options[@]}"
}

# replace ID...: notes the clusters that the next one on this machine replaces.
replace() { printf '%s\n' "$@" >/var/lib/kho/replaced && sync /var/lib/kho{/replaced,}; }

restore() {
    mount_store
    as_kho kho node restore "$archive" --backup-key $key --config $config --replace -o json "$@"
}

is_this_node() { grep -qF "\"$node\"" $config && grep -qF -- "$(sed -n 2p /etc/kho/ca.crt)" "$bundle/file-0"; }

# all FOLDER UNIT...: sets up a machine without kho deploy. It restarts no node.
all() {
    local unfinished=/etc/kho/unfinished
    [ ! -e $config ] || is_this_node || { echo "$config is not of node $node of this cluster" >&2 && exit 78; }
    [ -e $config ] || install -D -m 644 /dev/null $unfinished
    packages
    certify
    if [ -e $unfinished ]; then start "$1"; fi
    rm -f $unfinished
    serve "${@:2}"
}

# Before the lock, which an action that hangs on this volume may hold.
[ "${arguments[2]}" != look ] || bounded try_volume || { echo broken && exit; }
if [ "${arguments[2]}" != reach ]; then
    # An action goes on to its end if the connection breaks, and the next one waits for that.
    exec > >(cat || cat >/dev/null) 2> >(cat >&2 || cat >/dev/null)
    install -d -m 700 $marks
    exec 9>$marks/action
    flock -w 120 9 || exit 75
    # After a power cut, the machine has its old data or its restored data before anything else looks at it.
    [[ ! -e $data.new && ! -e $data.replacing ]] || as_kho kho node set-aside --resume $data >&2 || true
fi
"${arguments[@]:2}"
