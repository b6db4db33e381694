#!/bin/sh
# node_data.sh - puts restored data in the place of those that a node holds, and takes that back
#
#     sh -c "$(cat node_data.sh)" sh STEP UNITS PLACE…     on a node with systemd, as root, in its data directory
#     sh -c "$(cat node_data.sh)" sh watch UNITS SECONDS
#     sh -c "$(cat node_data.sh)" sh STEP /LOCK PATH       on the operator's machine, for a node that has its data there
#
# UNITS: how the names of the services' units begin; that of UNITSbootstrap.service starts all of them. PLACE: what changes in
# the data directory; "." is all of it. SECONDS: how long services may take to start, and end meanwhile. PATH: a directory that
# changes as a whole; the caller switches its node off for `put` and `back`. /LOCK: a directory that only this script locks.
# A step that was cut off can be called again, and then finishes its work. The step `pause` needs way_back.sh before this script.
# With is_alone=yes before it, a boot finishes an interrupted `put` or `back`, and starts the services.
#
# Data that are not in use have one of these names, in .memories-restore of the data directory or behind "PATH.":
#
#     coming     is being received
#     new        has come whole; PATH.restored
#     keeping    a part of the former data, which is being moved there or back
#     kept       all of the former data
#     dropped    data that were put in place and did not work
#     boot       a file with the id of the boot in which `put` began; empty if a later boot has finished it, or may have
#
# The data directory may be a service's own: no link that it may have laid there is followed.
set -eu
step=$1 area=.memories-restore
steady_s=10 lock_timeout_s=10
fail() { echo "$*" >&2; exit 1; }
is_there() { [ -e "$1" ] || [ -L "$1" ]; }

case $2 in
/*)
    # Renamed within its parent, a directory moves whole, whoever owns it and what is in it.
    units='' lock=$2 parent=$(dirname "$3") live=./$(basename "$3")
    prefix=$live. new=$live.restored
    [ -d "$parent" ] || [ "$step" = receive ] || [ "$step" = put ] || exit 0 # a lost node has nothing to tidy up
    cd "$parent"
    ;;
*)
    # The data directory may be a mount point, so only what is in it can move.
    units=$2 lock=. live=.
    prefix=./$area/ new=./$area/new
    ;;
esac
shift 2
here=$(pwd -P) coming=${prefix}coming keeping=${prefix}keeping kept=${prefix}kept dropped=${prefix}dropped
held=/etc/systemd/system/$units.service.d/held.conf held_until_boot=/run/${units}held.conf
boot_unit=/etc/systemd/system/${units%-}.restore.service boot_wish=${held%/*}/restore.conf boot_command=${held%/*}/command
is_attended=/run/${units}restore boot_id=/proc/sys/kernel/random/boot_id
moves_as_one() { [ "$live" != . ]; }

# Only one program works on a deployment, so an earlier step that is still there has lost its connection. It may end by itself, or wait
# for hours for data that nobody sends.
holders() {
    for process in /proc/[0-9]*; do
        [ ! "$process/fd/9" -ef "$lock" ] || ! grep -q '^lock:.*FLOCK' "$process/fdinfo/9" || echo "${process#/proc/}"
    done 2>/dev/null
}
# shellcheck disable=SC2046 # a word for each process
end_former() {
    for signal in TERM KILL; do
        kill -s $signal $(holders) 2>/dev/null || : # some may just have ended
        ! flock -w "$lock_timeout_s" 9 || return 0
    done
    fail "an earlier step still uses $here: processes" $(holders)
}
exec 9<"$lock"
if [ -n "${boot_mount:-}" ]; then
    if [ "$(stat --format=%m .)" != "$boot_mount" ]; then
        mount "$boot_mount" || : # for the next attempt
        fail "the disk of $here was not mounted"
    fi
    flock -n 9 || exit 0 # the operator's side has come back
fi
flock -w "$lock_timeout_s" 9 || end_former

# ---- Services ----

# A boot has ended a pause. systemd passes over the link that is left, but `systemctl cat` fails at it.
if [ -L "$held" ] && [ ! -e "$held" ]; then
    rm "$held"
    systemctl daemon-reload
fi

# Has the next boot repeat this process's command line. A full disk must not keep `back` from its work.
prepare_boot() {
    [ -n "${is_alone:-}" ] && [ -z "${boot_mount:-}" ] || return 0
    : >"$is_attended"
    mkdir -p "${held%/*}"
    write_boot_files || forget_boot
}

# systemd starts what a unit wants even if that unit is held.
write_boot_files() {
    printf '%s\n' '[Unit]' 'Description=memories: finishes an interrupted restore' Wants=network-online.target \
        After=network-online.target "ConditionPathExists=!$is_attended" '[Service]' Type=oneshot Restart=on-failure RestartSec=30 \
        "ExecStart=xargs -0 -a $boot_command env" >"$boot_unit" &&
        printf '%s\0' -C "$here" "boot_mount=$(stat --format=%m .)" | cat - /proc/$$/cmdline >"$boot_command.new" &&
        printf '[Unit]\nWants=%s\n' "${boot_unit##*/}" >"$boot_wish" &&
        sync "$boot_unit" "$boot_command.new" "$boot_wish" &&
        mv "$boot_command.new" "$boot_command" &&
        sync "${held%/*}"
}

# Without its file, the running unit would get systemd's default time limit.
forget_boot() {
    rm -f "$boot_wish" "$boot_command" "$boot_command.new" "$is_attended"
    [ -n "${boot_mount:-}" ] || rm -f "$boot_unit"
}

note_boot() {
    [ -n "${is_alone:-}" ] && [ -d "$area" ] || return 0
    if [ -n "${boot_mount:-}" ]; then
        : >"$area/boot"
    elif [ ! -e "$area/boot" ]; then
        cat "$boot_id" >"$area/boot" || [ -e "$area/boot" ] # on a full disk it stays empty, as after a boot
    fi
}

# hold [FILE] - off, also if the machine boots in between: a program must not find half of its data. With FILE, only as long as
# that exists.
hold() {
    systemctl start "${units}bootstrap.service" || : # waits while that is at work
    mkdir -p "${held%/*}"
    [ ! -L "$held" ] || rm "$held"
    [ $# = 0 ] || [ -e "$held" ] || ln -s "$1" "$held"
    printf '[Unit]\nConditionPathExists=!/\n' >"$held"
    sync "$held"
    systemctl daemon-reload
    systemctl stop "$units*.service"
    # What `memories run` has started is in no unit. It sees $held, and has this lock until it has ended.
    receiver=${held%/*/*}/${units}memories-receiver.service
    [ ! -e "$receiver" ] || flock -w 60 "$receiver" true || : # any account could hold it
}

# As at a boot: those that run go on.
start() {
    rm -f "$held" "$held_until_boot"
    forget_boot
    [ ! -d "${held%/*}" ] || rmdir --ignore-fail-on-non-empty "${held%/*}"
    sync -f "${held%/*/*}"
    systemctl daemon-reload
    systemctl restart "${units}bootstrap.service"
}

# For a backup: off until the operator's side has read the data, or has gone.
pause() {
    trap start EXIT
    trap : HUP PIPE TERM
    hold "$held_until_boot" </dev/null
    await_operator || :
}

services() { systemctl show --property=Id,ActiveState,ExecMainStatus,NRestarts "$units*.service"; }
restarts() { printf '%s\n' "$1" | grep -e ^Id= -e ^NRestarts=; }

# Names the services that don't run steadily, from two outputs of `services` in a row.
ailing() {
    awk -F = 'NF { unit[$1] = $2; next }
        unit["Id"] in restarts && (unit["ActiveState"] ~ /^(failed|activating)/ || unit["NRestarts"] != restarts[unit["Id"]]) {
            printf " %s (%s, exit status %d, restarts: %d)", unit["Id"], unit["ActiveState"], unit["ExecMainStatus"], unit["NRestarts"] }
        { restarts[unit["Id"]] = unit["NRestarts"] }'
}

# The restart of the bootstrap succeeds whatever becomes of the services. They work when for some seconds none has ended and none
# waits for its start. One that has failed is not started again.
watch() {
    left=$1
    while :; do
        before=$(services)
        sleep "$steady_s"
        after=$(services)
        case $after in
        *ActiveState=failed*) break ;;
        *ActiveState=activating*) ;;
        *) [ "$(restarts "$before")" != "$(restarts "$after")" ] || return 0 ;;
        esac
        [ "$left" -gt 0 ] || break
        left=$((left - steady_s))
    done
    fail "these services failed or keep exiting after they were started:$(printf '%s\n\n' "$before" "$after" | ailing)"
}

# Fails if the node has booted since `put` began, and runs with the restored data. They may then have acknowledged writes.
allow_back() {
    [ -e "$kept" ] && [ ! -e "$held" ] && [ -e "$area/boot" ] && [ "$(cat "$area/boot")" != "$(cat "$boot_id")" ] || return 0
    ! (watch 0)
}

# ---- Data ----

# Without root, directories that a program has made read-only have to be opened first.
remove() {
    for path; do
        rm -rf --one-file-system "$path" 2>/dev/null && continue
        find "$path" -xdev -type d ! -perm -u+rwx -exec chmod u+rwx {} ';'
        rm -rf --one-file-system "$path"
    done
}

# Waits until the moves are on disk. Those of a whole directory change only its parent.
flush() { if moves_as_one; then sync .; else sync -f .; fi; }

# Removes all data that are not in use.
forget() {
    ! moves_as_one || remove "$coming" "$new" "$keeping" "$kept" "$dropped"
    remove "$live/$area"
}

# A directory beside the data may be a person's, and `back` would take it for the former data.
refuse_kept() {
    for path in "$keeping" "$kept"; do
        ! is_there "$path" || fail "$here/${path#./} is not from this restore: move it away"
    done
}

# The services go on, and may need the disk space.
drop() {
    free_blocks=$(stat --file-system --format=%a .)
    cd "$here"
    forget
    [ "$free_blocks" != 0 ] || fail "the disk is full: a restore needs space for the new data in addition to the current data"
    exit 1
}

refuse_mounts() {
    for path in ./* ./.[!.]*; do
        [ -L "$path" ] || ! mountpoint -q "$path" || fail "$here/${path#./} is a mount point, which can't be replaced: unmount it first"
    done
}

receive() {
    moves_as_one || [ "${1:-.}" != . ] || refuse_mounts
    forget
    moves_as_one || mkdir -m 0700 "$area"
    mkdir -m 0700 "$coming"
    cd -P "$coming"
    { [ "$(pwd -P)" = "$here/${coming#./}" ] && [ -O . ]; } || fail "another program is modifying $here/${coming#./}"
    chmod g-s . # tar would leave this bit to the directories that inherit it
    tar --extract --file=- --numeric-owner --preserve-permissions --acls --xattrs --xattrs-include='*' \
        --exclude=./lost+found --exclude="./$area" || drop
    [ -z "$(find . -xdev '(' -type b -o -type c ')' -print -quit)" ] ||
        fail "the backup contains device files, which are not valid application data"
    sync -f .
    cd "$here"
    mv -T "$coming" "$new"
    flush
}

# fill [PATH] /PLACE COMMAND… - the command adds to what was received, in that directory of it
fill() {
    ! moves_as_one || shift
    cd -P "$new"
    { [ "$(pwd -P)" = "$here/${new#./}" ] && [ -O . ]; } || fail "another program is modifying $here/${new#./}"
    cd -P ".$1"
    shift
    "$@" || drop
    sync -f .
}

# A node starts no job while its data have $area/kept (node/updater/jobs.py). A whole directory gets an empty one.
hold_jobs() {
    remove "$new/$area" # a backup may have a link there
    mkdir -m 0755 "$new/$area" "$new/$area/kept"
}

rename() { ! is_there "$1" || mv -T "$1" "$2"; }

copy_owner_and_mode() {
    chown --reference="$1" "$2"
    chmod --reference="$1" "$2"
}

# move FROM TO PLACE… - what FROM has at these places; "." with its owner and mode
move() {
    from=$1 to=$2
    shift 2
    if moves_as_one; then
        rename "$from" "$to"
        return
    fi
    for place; do
        mkdir -p "$to/$(dirname "$place")"
        if [ "$place" != . ]; then
            rename "$from/$place" "$to/$place"
            continue
        fi
        for path in "$from"/* "$from"/.[!.]* "$from"/..?*; do
            case $path in "./$area" | "$from/lost+found") continue ;; esac
            rename "$path" "$to/${path#"$from"/}"
        done
        copy_owner_and_mode "$from" "$to"
    done
}

# $keeping has the owner and mode of the data directory before it has its name, since `back` copies them from it.
make_keeping() {
    remove "$area/making"
    mkdir "$area/making"
    copy_owner_and_mode . "$area/making"
    mv -T "$area/making" "$keeping"
}

refuse_links() {
    for path in "$area" "$area"/*; do
        [ ! -L "$path" ] || fail "$here/$path is a link that memories did not create"
    done
}

put() {
    if [ ! -e "$kept" ] && [ -e "$new" ]; then
        moves_as_one || [ -e "$keeping" ] || make_keeping
        move "$live" "$keeping" "$@"
        rename "$keeping" "$kept"
    fi
    if [ -e "$new" ]; then
        move "$new" "$live" "$@"
        remove "$new"
    fi
    # Where there was no such directory before, nothing is kept.
    [ -e "$kept" ] || { moves_as_one && [ -e "$live" ]; } || fail "the data to restore is not in $here/${new#./}"
    flush
}

back() {
    if [ -e "$kept" ]; then
        move "$live" "$dropped" "$@"
        mv -T "$kept" "$keeping"
    fi
    [ ! -e "$keeping" ] || move "$keeping" "$live" "$@"
    flush # the former data are in their place before the directory goes that had them
    forget
    flush
}

# After a step that was cut off between two moves: a node without its data directory would count as lost.
mend() {
    for path in "$keeping" "$kept"; do
        is_there "$live" || rename "$path" "$live"
    done
}

# The former data, unless there are none, replace those of the restore before. Prints a warning for the user.
set_aside() {
    if [ ! -e "$kept" ] || rmdir "$kept" 2>/dev/null; then return; fi
    remove "$live.former"
    mv -T "$kept" "$live.former"
    printf %s "the previous data is kept in $1.former until the next restore"
}

case $step in
await) systemctl start "${units}bootstrap.service" ;; # until the machine has become a node
look) systemctl cat "${units}bootstrap.service" >/dev/null ;;
pause | start | watch | allow_back | receive | fill | hold_jobs | mend | set_aside) $step "$@" ;;
hold)
    # A gateway would hold the open requests for programs that have stopped, until its own timeout.
    systemctl stop "${units}memories-gateway.service" 2>/dev/null || :
    hold </dev/null
    ;;
put | back)
    prepare_boot
    moves_as_one || hold
    moves_as_one || refuse_links
    [ "$step" != put ] || note_boot
    $step "$@"
    [ -n "${boot_mount:-}" ] || exit 0
    start
    rm -f "$boot_unit"
    ;;
clear)
    refuse_kept
    forget
    ;;
forget)
    forget
    flush # or a power failure may bring back $kept, which holds the jobs
    ;;
esac
