#!/bin/sh
# node_data.sh - other data in the place of those that a node holds, and back: run on the node, as root, in its data directory
#
#     sh -c "$(cat node_data.sh)" sh STEP UNITS PLACE…
#     sh -c "$(cat node_data.sh)" sh watch UNITS SECONDS
#
# UNITS: how the names of the services' units begin; that of UNITSbootstrap.service starts all of them. PLACE: what changes in
# the data directory; "." is all of it. SECONDS: how long services may take to start, and end meanwhile. Whatever ends a step, it
# may be called again, and then ends what was begun. The step `pause` needs way_back.sh before this script.
#
# What is not in its place lies in .memories-restore, on the same disk:
#
#     coming     is being received
#     new        has come whole
#     keeping    a part of the former data, which is being moved there or back
#     kept       all of the former data
#     dropped    data that were put in place and did not work
#
# The data directory may be a service's own: no link that it may have laid there is followed.
set -eu
step=$1 units=$2 area=.memories-restore here=$(pwd -P)
steady_s=10 patience_s=10
shift 2
held=/etc/systemd/system/$units.service.d/held.conf held_until_boot=/run/${units}held.conf
fail() { echo "$*" >&2; exit 1; }

# Only one program works on a deployment, so an earlier step that is still there has lost its connection. It may end by itself, or wait
# for hours for data that nobody sends.
holders() {
    for process in /proc/[0-9]*; do
        [ ! "$process/fd/9" -ef . ] || ! grep -q '^lock:.*FLOCK' "$process/fdinfo/9" || echo "${process#/proc/}"
    done 2>/dev/null
}
# shellcheck disable=SC2046 # a word for each process
end_former() {
    for signal in TERM KILL; do
        kill -s $signal $(holders) 2>/dev/null || : # some may just have ended
        ! flock -w "$patience_s" 9 || return 0
    done
    fail "an earlier step still uses $here: processes" $(holders)
}
exec 9<.
flock -w "$patience_s" 9 || end_former

# ---- Services ----

# A boot has ended a pause. systemd passes over the link that is left, but `systemctl cat` fails at it.
if [ -L "$held" ] && [ ! -e "$held" ]; then
    rm "$held"
    systemctl daemon-reload
fi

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

services() { systemctl show --property=Id,ActiveState,Result,ExecMainStatus,NRestarts "$units*.service"; }
restarts() { printf '%s\n' "$1" | grep -e ^Id= -e ^NRestarts=; }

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
    echo "after their start these services have failed, or keep ending:" >&2
    fail "$after"
}

# ---- Data ----

# The services go on, and may need the room.
drop() {
    room=$(stat --file-system --format=%a .)
    rm -rf "${here:?}/$area"
    [ "$room" != 0 ] || fail "the disk is full: it needs room for the new data beside the present ones"
    exit 1
}

receive() {
    rm -rf "$area"
    mkdir -m 0700 "$area" "$area/coming"
    cd -P "$area/coming"
    { [ "$(pwd -P)" = "$here/$area/coming" ] && [ -O . ]; } || fail "a program changes $here/$area"
    tar --extract --file=- --numeric-owner --preserve-permissions --acls --xattrs --xattrs-include='*' \
        --exclude=./lost+found --exclude="./$area" || drop
    [ -z "$(find . -xdev '(' -type b -o -type c ')' -print -quit)" ] ||
        fail "the backup has device files in it, which can't be data of a program"
    sync -f .
    cd "$here"
    mv -T "$area/coming" "$area/new"
}

is_there() { [ -e "$1" ] || [ -L "$1" ]; }

look_like() {
    chown --reference="$1" "$2"
    chmod --reference="$1" "$2"
}

# move FROM TO PLACE… - what FROM has at these places; "." with its owner and mode
move() {
    from=$1 to=$2
    shift 2
    for place; do
        if [ "$place" != . ]; then
            mkdir -p "$to/$(dirname "$place")"
            ! is_there "$from/$place" || mv -T "$from/$place" "$to/$place"
            continue
        fi
        for path in "$from"/* "$from"/.[!.]* "$from"/..?*; do
            case $path in "./$area" | "$from/lost+found") continue ;; esac
            ! is_there "$path" || mv -T "$path" "$to/${path#"$from"/}"
        done
        look_like "$from" "$to"
    done
}

# Before it has its name it looks like the data directory, whose look it gives back.
make_keeping() {
    rm -rf "$area/making"
    mkdir "$area/making"
    look_like . "$area/making"
    mv -T "$area/making" "$area/keeping"
}

refuse_links() {
    for path in "$area" "$area"/*; do
        [ ! -L "$path" ] || fail "$here/$path is a link, which memories has not made"
    done
}

put() {
    refuse_links
    if [ ! -e "$area/kept" ]; then
        [ -e "$area/new" ] || fail "the data that are to be restored are not in $here/$area"
        [ -e "$area/keeping" ] || make_keeping
        move . "$area/keeping" "$@"
        mv -T "$area/keeping" "$area/kept"
    fi
    if [ -e "$area/new" ]; then
        move "$area/new" . "$@"
        rm -rf "$area/new"
    fi
    sync -f . # or they may be gone after a power failure, and nobody knows
}

back() {
    refuse_links
    if [ -e "$area/kept" ]; then
        mkdir -p "$area/dropped"
        move . "$area/dropped" "$@"
        mv -T "$area/kept" "$area/keeping"
    fi
    [ ! -e "$area/keeping" ] || move "$area/keeping" . "$@"
    sync -f . # the former data are in their place before the directory goes that had them
    rm -rf "$area"
    sync -f .
}

case $step in
await) systemctl start "${units}bootstrap.service" ;; # until the machine has become a node
look) systemctl cat "${units}bootstrap.service" >/dev/null ;;
pause) pause ;;
start) start ;;
watch) watch "$@" ;;
receive) receive ;;
put)
    hold
    put "$@"
    ;;
back)
    hold
    back "$@"
    ;;
forget) rm -rf "$area" ;;
esac
