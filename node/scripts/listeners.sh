#!/bin/sh
# listeners.sh - the TCP sockets that listen on a node, and whose they are: run on the node
#
#     sh -c "$(cat listeners.sh)" sh UNITS
#
# UNITS: how the names of the services' units begin. Without systemd it is empty, and the node's processes are those
# with this script's MEMORIES_NODE, and their descendants. It prints:
#
#     socket SERVICE ADDRESS:PORT QUEUED   as /proc/net/tcp writes them; QUEUED connections have not been accepted yet
#     inner SERVICE ADDRESS:PORT QUEUED    the same within the network of a service's container
#     cpu SERVICE TICKS                    the CPU time of its processes
#
# The SERVICE "-" is one of this node whose name is unknown, and "?" is none of this node.
export LC_ALL=C
units=$1
cd /proc || exit 1
own_network=$(readlink self/ns/net | tr '[]' '??')

{
    grep -asH '' [0-9]*/stat
    if [ -n "$units" ]; then
        grep -sHo "/${units}[^/]*\.service" [0-9]*/cgroup
    elif [ -n "${MEMORIES_NODE-}" ]; then
        grep -aszlxF "MEMORIES_NODE=$MEMORIES_NODE" [0-9]*/environ | tr '\000' '\n' | while read -r file; do
            echo "$file:$(tr '\000' '\n' <"$file" | sed -n 's/^MEMORIES_SERVICE=//p')"
        done
    fi
    find [0-9]*/ns/net ! -lname "$own_network" -printf '%h:\n'
    find [0-9]*/fd -lname 'socket:*' -printf '%h:%l\n'
    grep -sh ' 0A ' self/net/tcp self/net/tcp6
    find [0-9]*/ns/net ! -lname "$own_network" -printf '%l %h\n' | sort -u -k 1,1 |
        while read -r _ place; do grep -sh ' 0A ' "${place%ns}net/tcp" "${place%ns}net/tcp6" | sed 's/^/inner /'; done
} 2>/dev/null | awk -v units="$units" '
    function service_of(process, steps) {
        while (process in parent && !(process in service) && steps++ < 100) process = parent[process]
        return process in service ? service[process] : "?"
    }
    { pid = $0; sub(/\/.*/, "", pid); text = substr($0, index($0, ":") + 1) }
    /^[0-9]+\/stat:/ {
        sub(/.*\) /, "", text)
        split(text, field, " ")
        parent[pid] = field[2]
        ticks[pid] = field[12] + field[13] + field[14] + field[15]
    }
    /^[0-9]+\/cgroup:/ { service[pid] = substr(text, length(units) + 2, length(text) - length(units) - 9) }
    /^[0-9]+\/environ:/ { service[pid] = text == "" ? "-" : text }
    /^[0-9]+\/ns:/ { is_apart[pid] = 1 }
    /^[0-9]+\/fd:/ && service_of(pid) != "?" {
        gsub(/[^0-9]/, "", text)
        owner[text] = service_of(pid)
        if (pid in is_apart) is_inner[text] = 1
    }
    $1 == "inner" && $11 in is_inner { sub(/.*:/, "", $6); print "inner", owner[$11], $3, $6 }
    $4 == "0A" && /^ *[0-9]+: / { sub(/.*:/, "", $5); print "socket", ($10 in owner ? owner[$10] : "?"), $2, $5 }
    END {
        for (pid in ticks) total[service_of(pid)] += ticks[pid]
        for (name in total) if (name != "?") printf "cpu %s %.0f\n", name, total[name]
    }'
