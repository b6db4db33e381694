#!/bin/sh
# unit_logs.sh - what a node's logs have gained since the last time: run on the node, as root
#
#     sh -c "$(cat unit_logs.sh)" sh DIRECTORY LINES [NAME=BYTES]…
#
# Of a log that is named it prints what comes after so many bytes; of the others the last LINES lines, or all if LINES is 0.
# Each log begins with a line that has its present size, and each of its lines stands behind a "|":
#
#     =BYTES NAME
#
# With the variable LOG_TIMES, the directory of node/updater/log_times.py, each line begins with its time in ms. If that
# directory is missing, nothing is printed.
set -u
export LC_ALL=C
directory=$1 lines=$2
shift 2
[ "$lines" != 0 ] || lines=+1
cd "$directory" 2>/dev/null || exit 0
[ -z "${LOG_TIMES-}" ] || [ -d "$LOG_TIMES" ] || exit 0

# For the text of $file from the byte $from on. A line that is newer than all notes has the time of the file's last change.
add_times() {
    [ -n "${LOG_TIMES-}" ] || { cat && return; }
    awk -v notes="$LOG_TIMES/$file" -v at="$from" -v changed="$(date -r "./$file" +%s%3N)" '{
        while (note[1] + 0 <= at + 0 && (getline text <notes) > 0) split(text, note, " ")
        print (note[1] + 0 > at + 0 ? note[2] : changed), $0
        at += length($0) + 1
    }'
}

for file in *.log; do
    name=${file%.log} from=
    case $name in *[!A-Za-z0-9._-]*) continue ;; esac
    [ -f "./$file" ] && [ ! -L "./$file" ] || continue
    size=$(stat -c %s "./$file") || continue
    for known; do [ "${known%=*}" != "$name" ] || from=${known##*=}; done
    [ "${from:-0}" -le "$size" ] || from=0 # logrotate has emptied it
    [ -z "$from" ] || # an unfinished line waits, so that a secret in it is seen whole
        size=$((size + 1 - $({ tail -c "+$((from + 1))" "./$file" | head -c $((size - from)); echo; } | tail -n 1 | wc -c)))
    echo "=$size $name"
    [ -n "$from" ] || from=$((size - $(head -c "$size" "./$file" | tail -n "$lines" | wc -c)))
    tail -c "+$((from + 1))" "./$file" | head -c $((size - from)) | add_times | sed -e 's/^/|/' -e '$a\'
done
