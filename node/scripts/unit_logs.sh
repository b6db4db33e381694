#!/bin/sh
# unit_logs.sh - what a node's logs have gained since the last time: run on the node, as root
#
#     sh -c "$(cat unit_logs.sh)" sh DIRECTORY LINES [NAME=BYTES]…
#
# Of a log that is named it prints what comes after so many bytes; of the others the last LINES lines, or all if LINES is 0.
# Each log begins with a line that has its present size, and each of its lines stands behind a "|":
#
#     =BYTES NAME
set -u
export LC_ALL=C
directory=$1 lines=$2
shift 2
[ "$lines" != 0 ] || lines=+1
cd "$directory" 2>/dev/null || exit 0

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
    if [ -n "$from" ]; then
        tail -c "+$((from + 1))" "./$file" | head -c $((size - from))
    else
        head -c "$size" "./$file" | tail -n "$lines"
    fi | sed -e 's/^/|/' -e '$a\'
done
