# shellcheck shell=sh disable=SC2154
# guest.sh - functions that install, stop, start and remove a node on a machine that is somebody else's, as root
#
# sdk/kit/machine puts the layout (layout_add_variables) and guest_packages.sh before them, and
# calls them. Each change is recorded before it is made, so whatever cuts a step off, it can be repeated or undone.
# The nodes of a machine share $guests:
#
#     originals/DIGEST   what was at the path with this digest before any node wrote there; DIGEST.none: nothing
#     directories        those that were created for such paths
#     STEM/next/         an installation that has arrived whole, and is not yet in place
#     STEM/files         "DIGEST MODE READER PATH" for each file that is in place. READER, which is a unit, `all` or
#                        `none`, has to restart when the file changes
#     STEM/*.paths       the paths outside the node's directories that the bootstrap, and shipments, have taken
#     STEM/passwd, group the accounts and groups that were created
#     STEM/units, label  the services' units; the provider's label
#     STEM/claim         whose the node is
#     STEM/reserved      what no other node may have, such as ports
#     STEM/removal       the provider's commands for the node's removal
#     STEM/docker        how the host was before the node's Docker first ran, and which of its paths were missing
#     STEM/stopped       the node was stopped
#     STEM/reason        as /run/STEM.reason, from the bootstrap of release 1.1.0 or earlier
#
# A boot must not need a free block of the disk, so these are in /run:
#
#     STEM.reason        what the bootstrap waits for, or has last complained of
#     STEM.requested     a command of memories has started the bootstrap since the boot
set -eu
umask 022
trap '' HUP PIPE
export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin
cd /
lock=/run/memories.guests.lock claim='' is_locked='' retry_s=15

name_places() {
    record=$guests/$stem bootstrap=$stem-bootstrap.service data_top=/var/lib/$stem
    coming=$record/coming next=$record/next held=/etc/systemd/system/$stem-.service.d
    reason_file=/run/$stem.reason requested=/run/$stem.requested
}
name_places

fail() { printf '%s\n' "$*" >&2; exit 1; }
is_there() { [ -e "$1" ] || [ -L "$1" ]; }
digest() { sha256sum | cut -c 1-64; }
property() { systemctl show --value --property "$1" "$bootstrap"; }

take_lock() {
    [ -e $lock ] || (umask 077 && : >>$lock)
    exec 9<$lock
    flock -w 600 9 || fail "another change of this machine still holds $lock"
    is_locked=yes
}

claim_as() { claim=$1; }
is_foreign() { [ -n "$claim" ] && [ -e "$record/claim" ] && ! has "$record/claim" "$claim"; }

# ---- Lists ----

lines() { [ ! -s "$1" ] || cat "$1"; }
has() { [ -s "$1" ] && grep -qsxF -e "$2" "$1"; }
commit() { sync "$1.new" && mv "$1.new" "$1" && sync "${1%/*}"; }

# add LIST LINE...
add() {
    list_file=$1 added=''
    shift
    for entry; do has "$list_file" "$entry" || added="$added$entry
"; done
    [ -n "$added" ] || return 0
    { lines "$list_file" && printf %s "$added"; } >"$list_file.new"
    commit "$list_file"
}

# The lines of $2 that $1 has too; those that it lacks.
common() { grep -xF -f "$1" "$2" || [ $? = 1 ]; }
beyond() { grep -vxF -f "$1" "$2" || [ $? = 1 ]; }

# refuse_taken LIST ENTRY
refuse_taken() {
    for other in "$guests"/memories*; do
        [ "$other" = "$record" ] || ! has "$other/$1" "$2" ||
            fail "$2 belongs to another deployment on this machine, ${other##*/}: choose another name or machine"
    done
}

# ---- Paths of the host ----

is_own() {
    case $1 in
    */../*) return 1 ;;
    "$configuration"/* | "$data"/* | "$logs"/* | "$scripts"/*) return 0 ;;
    esac
    return 1
}

# All nodes that want the Memories Server's stand-in share it.
check_path() {
    [ ! -d "$1" ] || fail "can't write $1: it is a directory"
    [ "$1" != /usr/local/bin/memories-server ] || return 0
    refuse_taken bootstrap.paths "$1"
    refuse_taken shipment.paths "$1"
}

original_of() {
    sum=$(printf %s "$1" | sha256sum)
    echo "$guests/originals/${sum%% *}"
}

save_original() {
    original=$(original_of "$1") parent=${1%/*}
    while ! is_there "${parent:-/}"; do
        add "$guests/directories" "$parent"
        parent=${parent%/*}
    done
    if is_there "$original" || [ -e "$original.none" ]; then return; fi
    if is_there "$1"; then
        cp -aT --remove-destination "$1" "$original.new"
        sync -f "$guests"
        mv -T "$original.new" "$original"
    else
        : >"$original.none"
    fi
}

# borrow LIST PATH...: saves what is there.
borrow() {
    borrower=$1
    shift
    [ $# != 0 ] || return 0
    add "$record/$borrower" "$@"
    for borrowed; do save_original "$borrowed"; done
    sync "$guests/originals"
}

# give_back LIST PATH: restores what was there, unless another list has the path too.
give_back() {
    original=$(original_of "$2") temporary=${2%/*}/.memories-new
    if [ "$(cat "$guests"/*/*.paths | grep -cxF -e "$2")" = 1 ]; then
        if is_there "$original"; then
            mkdir -p "${2%/*}/"
            cp -aT --remove-destination "$original" "$temporary"
            sync -f "${2%/*}/"
            mv -T "$temporary" "$2"
        elif [ -e "$original.none" ]; then
            rm -f "$2" "$temporary"
        fi
        [ ! -d "${2%/*}/" ] || sync "${2%/*}/"
        rm -f "$original" "$original.none"
    fi
    printf '%s\n' "$2" | beyond - "$record/$1" >"$record/$1.new"
    commit "$record/$1"
}

# The updater calls this before it writes a shipped file outside the node's directories.
borrow_for_shipment() {
    take_lock
    check_path "$1"
    borrow shipment.paths "$1"
}

# ---- Units ----

# Not in the middle of dpkg's work, see guest_packages.sh.
stop_bootstrap() {
    if [ "$(property ActiveState)" = activating ]; then
        (lock_packages -w 600 && systemctl stop "$bootstrap") ||
            fail "packages are still being installed: see $logs/bootstrap.log, and try again"
    else
        stop_units "$bootstrap"
    fi
}

# systemctl fails for units that it does not know, which are not active either.
stop_units() {
    [ $# = 0 ] || systemctl stop "$@" 2>/dev/null || ! systemctl --quiet is-active "$@" || fail "can't stop $*"
}

# Also for later boots, and with the children that a service has left running.
retire_units() {
    [ $# != 0 ] || return 0
    for unit; do rm -f "/etc/systemd/system/multi-user.target.wants/$unit"; done
    stop_units "$@"
    systemctl kill --signal KILL "$@" 2>/dev/null || :
    systemctl reset-failed "$@" 2>/dev/null || :
}

retire_all() {
    stop_bootstrap
    # shellcheck disable=SC2046 # a word for each
    retire_units "$bootstrap" $(lines "$record/units")
}

# It enables and starts the services.
start_bootstrap() {
    systemctl --quiet enable --no-reload "$bootstrap"
    sync /etc/systemd/system/multi-user.target.wants
    systemctl reset-failed "$bootstrap" 2>/dev/null || :
    : >"$requested"
    systemctl start --no-block "$bootstrap"
}

# ---- Receiving an installation ----

begin_install() {
    take_lock
    [ ! -e "$record/removing" ] || remove_all
    ! is_foreign ||
        fail "another node is installed in this node's location on the machine; if two deployments began in the same second, deploy again. \
If this deployment was recovered without a login to this machine, recover it again into another state directory"
    for directory in "$configuration" "$data_top" "$logs" "$scripts"; do
        [ -d "$record" ] || ! is_there "$directory" ||
            fail "$directory already exists, and would be deleted with the node: move it away"
    done
    rm -rf "$coming"
    (umask 077 && mkdir -p "$coming" "$guests/originals")
    trap 'rm -rf "$coming"; [ -e "$record/files" ] || forget' EXIT
    for list in files paths units passwd group reserved; do : >"$coming/$list"; done
    printf '%s\n' "$1" >"$coming/label"
    [ -z "$claim" ] || add "$record/claim" "$claim"
}

reserve() {
    refuse_taken reserved "$1"
    printf '%s\n' "$1" >>"$coming/reserved"
}

at_removal() { printf '%s\n' "$1" >"$coming/removal"; }
begin_stopped() { [ -e "$record/label" ] || : >"$record/stopped"; }

# want_file PATH MODE READER CONTENT. printf is built in, so no process has the content among its arguments.
want_file() {
    check_path "$1"
    sum=$(printf %s "$4" | sha256sum)
    sum=${sum%% *}
    printf %s "$4" >"$coming/$sum"
    printf '%s\n' "$sum $2 $3 $1" >>"$coming/files"
    is_own "$1" || printf '%s\n' "$1" >>"$coming/paths"
    case $3 in *.service) has "$coming/units" "$3" || echo "$3" >>"$coming/units" ;; esac
}

# want_name passwd|group NAME
want_name() {
    refuse_taken "$1" "$2"
    getent "$1" "$2" >/dev/null || echo "$2" >>"$coming/$1"
}

# Takes the files that somebody has deleted off the list.
list_present() {
    lines "$record/files" | while IFS= read -r line; do
        [ ! -e "/${line#*/}" ] || printf '%s\n' "$line"
    done >"$record/files.new"
    commit "$record/files"
}

end_install() {
    list_present
    take_from "$coming" reserved
    take_from "$coming" removal
    if [ -e "$next" ] || ! cmp -s "$coming/files" "$record/files"; then
        stop_bootstrap
        drop_next
        sync -f "$coming"
        mv -T "$coming" "$next"
        sync "$record"
        apply
    else
        take_from "$coming" label
    fi
    [ -e "$record/stopped" ] || start_bootstrap
}

# ---- Putting it in place ----

take_from() { cp "$1/$2" "$record/$2.new" && commit "$record/$2"; }

drop_next() {
    rm -rf "$record/dropped"
    [ ! -e "$next" ] || mv -T "$next" "$record/dropped"
    rm -rf "$record/dropped"
}

make_directories() {
    [ -d "$scripts" ] || install -d -m 0700 "$scripts"
    if [ -n "$readers" ]; then
        getent group "$readers" >/dev/null || groupadd --system "$readers"
        install -d -m 0750 -g "$readers" "$configuration" "$data_top"
        [ -d "$logs" ] || mkdir -m 0750 "$logs"
    fi
    mkdir -p "$configuration" "$data" "$logs"
}

# Whether a link leads to the file's directory where a service may have laid it.
is_redirected() {
    for base in "$data" "$logs"; do
        case $1 in "$base"/*) below=${1#"$base"} ;; *) continue ;; esac
        [ "$(realpath -m "${1%/*}")" = "$(realpath -ms "$(realpath "$base")${below%/*}")" ] || return 0
    done
    return 1
}

# write_file DIGEST MODE PATH. The caller has borrowed the path, and syncs it and its directory.
write_file() {
    ! is_redirected "$3" || fail "can't write $3: the path leads through a symbolic link"
    temporary=${3%/*}/.memories-new
    [ -d "${3%/*}/" ] || mkdir -p "${3%/*}/"
    install -T -m "$2" "$next/$1" "$temporary"
    ! is_there "$3" || sync "$temporary"
    mv -T "$temporary" "$3"
}

# shellcheck disable=SC2046 # a word for each unit
stop_outdated() {
    retire_units $(beyond "$next/units" "$record/units")
    cut -d ' ' -f 3 "$next/old" "$next/new" >"$next/readers"
    if has "$next/readers" all; then
        stop_units $(lines "$record/units")
    else
        stop_units $(common "$next/readers" "$record/units")
    fi
}

# A file of the node's directories stays if a program has changed it.
drop_unwanted() {
    cut -d ' ' -f 4- "$next/files" >"$next/wanted"
    while IFS= read -r line; do
        path=/${line#*/}
        if has "$next/wanted" "$path" || ! is_own "$path" || is_redirected "$path"; then continue; fi
        [ ! -f "$path" ] || [ "$(digest <"$path")" != "${line%% *}" ] || rm "$path"
    done <"$next/old"
    beyond "$next/paths" "$record/bootstrap.paths" | while IFS= read -r path; do give_back bootstrap.paths "$path"; done
}

# Leaves the services that it has stopped to the bootstrap.
apply() {
    for list in passwd group; do
        while read -r name; do add "$record/$list" "$name"; done <"$next/$list"
    done
    make_directories
    touch "$record/units" "$record/bootstrap.paths"
    beyond "$next/files" "$record/files" >"$next/old"
    beyond "$record/files" "$next/files" >"$next/new"
    stop_outdated
    take_from "$next" units
    drop_unwanted
    common "$next/files" "$record/files" >"$record/files.new"
    commit "$record/files"
    set --
    while IFS= read -r line; do is_own "/${line#*/}" || set -- "$@" "/${line#*/}"; done <"$next/new"
    borrow bootstrap.paths "$@"
    while IFS= read -r line; do
        rest=${line#* }
        write_file "${line%% *}" "${rest%% *}" "/${line#*/}"
    done <"$next/new"
    sed 's|^[^/]*||; p; s|[^/]*$||' "$next/new" | xargs -rd '\n' sync
    take_from "$next" files
    take_from "$next" label
    drop_next
}

# The bootstrap's unit calls this first. It finishes an installation that a power cut has interrupted.
before_bootstrap() {
    rm -f "$reason_file" "$record/reason"
    [ -e "$next" ] || return 0
    take_lock
    [ ! -e "$next" ] || apply
}

# The unit calls this last. A command reports the failure of its own start, but nobody waits for that of a boot.
# Stopping or removing the node resets the failure, which ends the attempts.
after_bootstrap() {
    [ "$SERVICE_RESULT" != success ] && [ ! -e "$requested" ] || return 0
    systemd-run --quiet --collect --no-block --on-active=$retry_s --timer-property=AccuracySec=1 \
        --description "memories: another attempt of $bootstrap" \
        sh -c "! systemctl --quiet is-failed $bootstrap || systemctl start --no-block $bootstrap"
}

# ---- What Docker changes outside its data directory ----

ipv4=/proc/sys/net/ipv4

# The bootstrap calls this before it installs packages.
before_docker() {
    [ ! -e "$record/docker" ] || return 0
    {
        echo "forwarding $(cat $ipv4/ip_forward)"
        echo "redirects $(cat $ipv4/conf/all/accept_redirects)"
        iptables -w -S FORWARD 2>/dev/null | sed -n 's/^-P FORWARD/policy/p'
        for path in /etc/cni /etc/cni/net.d /etc/docker/key.json /opt/containerd /var/lib/containerd /var/lib/docker; do
            is_there $path || echo $path
        done
    } >"$record/docker.new"
    commit "$record/docker"
}

# They would go on diverting published ports. remove_docker_rules iptables|ip6tables
remove_docker_rules() {
    for table in raw nat filter; do
        rules=$("$1" -w -t $table -S)
        printf '%s\n' "$rules" | sed -En '/DOCKER|docker0|docker_gwbridge/ { /^-A DOCKER-USER -[^j]/ !s/^-A/-D/p; }' |
            xargs -rL 1 "$1" -w -t $table
        printf '%s\n' "$rules" | sed -n 's/^-N DOCKER/-X DOCKER/p' | xargs -rL 1 "$1" -w -t $table
    done
}

# Only if all is dropped, so that nobody can have come to rely on forwarding. Turning it off resets accept_redirects.
restore_forwarding() {
    has "$record/docker" 'forwarding 0' && [ "$(iptables -w -S FORWARD)" = '-P FORWARD DROP' ] || return 0
    echo 0 >$ipv4/ip_forward || return
    sed -n 's/^redirects //p' "$record/docker" >$ipv4/conf/all/accept_redirects
    has "$record/docker" 'policy DROP' || iptables -w -P FORWARD ACCEPT
}

# A containerd that has come with the node, and holds nothing of anybody else. A namespace that is not empty stays.
reset_containerd() {
    has "$record/docker" /var/lib/containerd && systemctl start containerd || return 0
    ctr namespaces remove moby plugins.moby >&2
    spaces=$(ctr namespaces list --quiet) && [ -z "$spaces" ] && systemctl stop containerd || return 0
    rm -rf --one-file-system /var/lib/containerd
    for path in /etc/cni/net.d /etc/cni /opt/containerd; do
        ! has "$record/docker" $path || find $path -xdev -type d -empty -delete
    done
}

# Each step may fail. dockerd has the files of its load balancers in /var/lib/docker, whatever its data directory is.
clean_after_docker() {
    if [ ! -e "$record/docker" ] || pidof -q dockerd; then return; fi
    if [ -e "/run/sysctl.d/zz-$stem.conf" ]; then # it has run since the boot
        remove_docker_rules iptables
        remove_docker_rules ip6tables
        for space in /run/docker/netns/*; do umount "$space" && rm "$space"; done
        for bridge in docker0 docker_gwbridge; do ip link delete $bridge; done
        restore_forwarding
    fi
    reset_containerd
    find /var/lib/docker/network/files/*/ -xdev -newer "$record/docker" -delete
    ! has "$record/docker" /var/lib/docker || (cd /var/lib && rmdir -p docker/network/files)
    ! has "$record/docker" /etc/docker/key.json || rm -f /etc/docker/key.json
}

# ---- Stopping, starting, removing ----

stop_node() {
    take_lock
    if [ ! -d "$record" ] || is_foreign; then return; fi
    retire_all
    : >"$record/stopped"
    sync -f /etc/systemd/system "$record"
}

start_node() {
    take_lock
    if [ ! -e "$record/label" ] || [ -e "$record/removing" ] || is_foreign; then return; fi
    rm -f "$record/stopped"
    sync "$record"
    start_bootstrap
}

# The last node takes what they have shared with it.
forget() {
    rm -rf "$record"
    set -- "$guests"/memories*
    [ -e "$1" ] || rm -rf "$guests"
}

# A mount point is emptied and stays, as do the directories above it.
remove_tree() {
    rm -rf --one-file-system "$1" 2>/dev/null && return
    for top in "$1" "$data"; do
        case $top in "$1"*) ! mountpoint -q "$top" || find "$top" -xdev -mindepth 1 -delete 2>/dev/null || : ;; esac
    done
    left=$(find "$1" -xdev ! -type d -print -quit)
    [ -z "$left" ] || fail "can't delete $left"
}

# userdel fails while a killed process is not gone yet, and both fail while another program locks the accounts.
# remove_name passwd|group NAME COMMAND
remove_name() {
    for _ in $(seq 50); do
        if ! getent "$1" "$2" >/dev/null || "$3" "$2" 2>/dev/null; then return; fi
        sleep 0.2
    done
    "$3" "$2"
}

remove_all() {
    : >"$record/removing"
    sync "$record"
    retire_all
    clean_after_docker 2>/dev/null || :
    [ ! -e "$record/removal" ] || sh "$record/removal" >&2 || fail "the commands in $record/removal failed"
    (lock_packages -n && drop_policy) || :
    for list in bootstrap.paths shipment.paths; do
        lines "$record/$list" | while IFS= read -r path; do give_back $list "$path"; done
    done
    for tree in "$configuration" "$data_top" "$logs" "$scripts"; do remove_tree "$tree"; done
    rm -rf "$held" "/run/$stem-gateway" "/var/lib/$stem-gateway" "/run/sysctl.d/zz-$stem.conf" "/etc/apt/apt.conf.d/$stem"
    rm -f "/etc/systemd/system/$stem.restore.service" "/run/$stem-restore"
    rm -rf "$reason_file" "$requested" "/run/systemd/system/$stem-.service.d" "/run/$stem-containers"
    lines "$guests/directories" | sort -r | while IFS= read -r path; do rmdir "$path" 2>/dev/null || :; done
    for name in $(lines "$record/passwd"); do remove_name passwd "$name" userdel; done
    for name in $(lines "$record/group"); do remove_name group "$name" groupdel; done
    systemctl daemon-reload
    sync -f /etc /usr/local /var/lib /var/log
    forget
}

remove_node() {
    take_lock
    ! is_foreign || return 0
    if [ -d "$record" ]; then remove_all; else forget; fi
    sync /var/lib
}

# ---- The state ----

# "STATE REASON". While a restore holds the services (node_data.sh), the node itself is ready.
state() {
    if [ ! -d "$record" ] || is_foreign; then echo absent && return; fi
    if [ -e "$record/removing" ]; then echo 'half-removed its removal was interrupted' && return; fi
    job=$(property Job)
    active=$(property ActiveState)
    reason=$({ lines "$reason_file" && lines "$record/reason"; } | head -n 1)
    if [ -n "$job" ] || [ "$active" = activating ]; then
        printf '%s\n' "pending $reason"
    elif [ -e "$next" ] || [ ! -e "$record/label" ]; then
        echo 'interrupted its installation has not ended'
    elif [ -e "$record/stopped" ]; then
        echo stopped
    elif [ "$active" = active ] || [ -e "$held/held.conf" ]; then
        echo ready
    else
        printf '%s\n' "failed ${reason:-$bootstrap is $active}; see $logs/bootstrap.log"
    fi
}

# await_bootstrap SECONDS. Other nodes need not wait with it.
await_bootstrap() {
    [ "$1" != 0 ] || return 0
    trap - EXIT
    [ -z "$is_locked" ] || rm -rf "$coming"
    exec 9<&-
    is_locked='' looks=$(($1 * 10))
    while [ $((looks -= 1)) -ge 0 ] && [ -n "$(property Job)" ]; do
        sleep 0.1
        # Packages take long, and dpkg may need the host's only CPU.
        [ ! -e "$due_packages" ] || { sleep 0.4 && looks=$((looks - 4)); }
    done
}

# Without the lock, what looks like a failure may be a change of this node that is under way.
report() {
    told=$(state)
    case $is_locked$told in failed* | interrupted* | half-removed*)
        if [ ! -e $lock ] || { exec 9<$lock && flock -sn 9; }; then
            told=$(state)
        else
            told='pending the machine is being changed'
        fi ;;
    esac
    printf '\nmemories-claim %s\nmemories-label %s\nmemories-state %s\n' \
        "$(lines "$record/claim")" "$(lines "$record/label")" "$told"
}

list_nodes() {
    for found in "$guests"/memories*; do
        [ -d "$found" ] || continue
        stem=${found##*/} logs=/var/log/${found##*/} layout=${found##*/memories}
        name_places
        printf '\nmemories-layout %s\nmemories-claimed %s\nmemories-reserved ,%s' "${layout#_}" \
            "$(stat -c %Y "$record/claim" 2>/dev/null)" "$(lines "$record/reserved" | tr '\n' ,)"
        (report)
    done
    printf '\nmemories-listed\n'
}

[ "$(id -u)" = 0 ] || fail "managing a node requires root: log in as root, or allow sudo without a password"
[ -d /run/systemd/system ] || fail "a node needs systemd, which does not run on this machine"
