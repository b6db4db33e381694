# shellcheck shell=sh disable=SC2154
# ssh_survey.sh - prints what a host is and what runs on it, as root, and changes nothing. facts.h lists the lines.
#
# Before it stand $peers, addresses of other hosts, and $ports, at which it tries them.
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

fact() { printf '\nmemories-fact %s\n' "$*"; }
facts() { while read -r line; do fact "$1" "$line"; done; }
has() { command -v "$1" >/dev/null; }

# The unit of a process, or "-".
unit_of() {
    unit=$(sed -En 's#.*/([^/ ]*\.(service|scope))(/.*)?$#\1#p' "/proc/$1/cgroup" | tail -n 1)
    printf %s "${unit:--}"
}

# sudo drops the variable, but has it in its own environment.
connection() {
    pid=$$
    for _ in 1 2 3 4; do
        tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^SSH_CONNECTION=//p' | grep . && return
        pid=$(sed -n 's/^PPid:\t//p' "/proc/$pid/status")
    done
}

system() {
    fact clock "$(date +%s)"
    # shellcheck disable=SC1091
    (. /etc/os-release && fact system "${ID:-linux} ${VERSION_ID:-}")
    fact cpu "$(uname -m)"
    ! has apt-get || fact userland "$(dpkg --print-architecture)"
    [ ! -d /run/systemd/system ] || fact systemd yes
    fact machine "$(cat /etc/machine-id)"
    fact boot "$(cat /proc/sys/kernel/random/boot_id) $(readlink /proc/self/ns/pid)"
    if grep -qw memory /sys/fs/cgroup/cgroup.controllers || [ -d /sys/fs/cgroup/memory ]; then fact memory_cgroup yes; fi
    [ -z "${SUDO_USER:-}" ] || cat /etc/sudoers /etc/sudoers.d/* | awk '
        /^[^#]*(!log_(input|stdin)|NOLOG_INPUT)/ { logs = 0; next }
        /^[^#]*(log_(input|stdin)|LOG_INPUT)/ { logs = 1 }
        END { if (logs) print "yes" }' | facts sudo_log
    ! has etcd || etcd --version | sed -n 's/^etcd Version:/etcd/p' | facts version
    ! has haproxy || haproxy -v | sed -En 's/^HA-?Proxy version ([0-9.]+).*/haproxy \1/p' | facts version
}

forwarding() {
    if grep -qx 0 /proc/sys/net/ipv4/ip_forward; then
        printf '%s\n' /sys/class/net/*/brif/* | cut -d / -f 5 | uniq -d | grep -v ^docker | facts bridge
    else
        /lib/systemd/systemd-sysctl --cat-config | grep -qE '^ *net.ipv4.(ip_forward|conf.all.forwarding) *= *1' ||
            fact late_forwarding yes
    fi
}

network() {
    connection | facts connection
    ! has nft || nft list tables >/dev/null || fact nftables refused
    ! grep -qx ENABLED=yes /etc/ufw/ufw.conf || fact ufw yes
    if has ip && has ss; then fact iproute yes; fi
    ip -o -4 address | awk '{ sub("/.*", "", $4); print $4 }' | facts address
    ss -Hlntup | awk '{ sub(".*:", "", $5); pid = match($0, /",pid=[0-9]+/) ? substr($0, RSTART + 6, RLENGTH - 6) : "" }
                      !seen[$1, $5, pid]++ { print $1, $5, pid }' | while read -r protocol port pid; do
        if [ -n "$pid" ]; then
            fact port "$protocol $port $(unit_of "$pid") $(tr -d '\n' <"/proc/$pid/comm")"
        else
            fact port "$protocol $port - the kernel"
        fi
    done
}

sites() {
    grep -H '^name ' /var/lib/memories.guests/*/sites | sed 's|.*/memories_||; s|/sites:name||' | facts site
}

# engine PROGRAM 'UNIT...' DATA...: one in a container with a network of its own is in nobody's way.
engine() {
    program=$1 units=$2
    shift 2
    grep -lx "$program" /proc/[0-9]*/comm | cut -d / -f 3 | while read -r pid; do
        [ "$(readlink "/proc/$pid/ns/net")" != "$(readlink /proc/self/ns/net)" ] || fact "$program" runs "$(unit_of "$pid")"
    done
    for unit in $units; do
        for link in /etc/systemd/system/*.wants/"$unit"; do
            if [ -e "$link" ] && systemctl --quiet is-enabled "$unit"; then fact "$program" enabled "$unit"; fi
        done
    done
    for directory; do [ ! -d "$directory" ] || { fact "$program" data "$(echo "$directory" | cut -d / -f 1-4)" && break; }; done
}

# A port is reached if it accepts or refuses. The time allows for one lost packet.
peers() {
    python3 -ISB - "$peers" "$ports" <<'END'
import errno, select, socket, sys, time

print("\nmemories-fact python %d.%d" % sys.version_info[:2])
tries = []
for peer in sys.argv[1].split():
    for port in sys.argv[2].split():
        probe = socket.socket()
        probe.setblocking(False)
        tries.append((peer, port, probe, probe.connect_ex((peer, int(port)))))
    with socket.socket(type=socket.SOCK_DGRAM) as route:
        if not route.connect_ex((peer, 9)):
            print("memories-fact source", peer, route.getsockname()[0])
end = time.monotonic() + 2.5
for peer, port, probe, code in tries:
    if code == errno.EINPROGRESS and select.select([], [probe], [], max(0, end - time.monotonic()))[1]:
        code = probe.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
    if code not in (0, errno.ECONNREFUSED):
        print("memories-fact blocked", peer, port)
END
}

exec 2>/dev/null </dev/null
system
network
sites
forwarding
engine dockerd 'docker.service docker.socket snap.docker.dockerd.service' /var/lib/docker/containers/* /var/lib/docker/volumes/*
engine etcd etcd.service /var/lib/etcd/member /var/lib/etcd/*/member
peers
fact complete yes
