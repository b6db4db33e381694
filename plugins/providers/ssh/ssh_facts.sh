# shellcheck shell=sh disable=SC2154
# ssh_facts.sh - prints what a host is and what runs on it, as root, and changes nothing. facts.h lists the lines.
#
# Before it stand ssh_web_servers.sh; $programs, each as COMMAND:PACKAGE; $peers, addresses of other hosts; and $ports, at
# which it tries them.
# It needs only Debian's essential packages, which have Perl: Python and iproute2 may come with the first node.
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
}

# version_of COMMAND PACKAGE: fails if it is missing. dpkg knows what sshd and Debian's lego don't tell, and Patroni slowly.
version_of() {
    case $1:$(command -v "$1") in
    postgres:*) printf '%s\n' /usr/lib/postgresql/*/bin/postgres | cut -d / -f 5 | sort -rn | grep '^[0-9]' ;;
    *:) return 1 ;;
    lego:/usr/bin/* | patroni:/usr/bin/* | sshd:*) dpkg-query -W -f '${Version}' "$2" || : ;;
    uname:*) uname -r ;;
    haproxy:*) haproxy -v || : ;;
    *) "$1" --version || : ;;
    esac
}

# shellcheck disable=SC2086 # a word for each
versions() {
    missing=
    for entry in $programs; do
        said=$(version_of "${entry%:*}" "${entry#*:}") || { missing="$missing ${entry#*:}" && continue; }
        fact version "${entry%:*}" "$(echo "$said" | sed -En '1s/^([^0-9]* v?|[0-9]+:)?([0-9]+(\.[0-9]+)*).*/\2/p')"
    done
    # As root, apt would write its cache.
    [ -z "$missing" ] || setpriv --reuid=nobody apt-cache policy $missing |
        sed -En '/^[^ ]+:$/h; s/^  Candidate: ([0-9]+:)?([0-9.]+).*/\2/; T; H; g; s/:\n/ /p' | facts candidate
}

forwarding() {
    if grep -qx 0 /proc/sys/net/ipv4/ip_forward; then
        printf '%s\n' /sys/class/net/*/brif/* | cut -d / -f 5 | uniq -d | grep -v ^docker | facts bridge
    else
        /lib/systemd/systemd-sysctl --cat-config | grep -qE '^ *net.ipv4.(ip_forward|conf.all.forwarding) *= *1' ||
            fact late_forwarding yes
    fi
}

# Prints "PROTOCOL PORT [PID]". Of the processes that share a socket the last one counts, so not systemd.
listeners() {
    perl <<'END'
for (</proc/[0-9]*/fd/*>) {
    my ($inode) = readlink =~ /^socket:\[(\d+)/ or next;
    my ($pid) = /(\d+)/;
    $owner{$inode} = $pid if $pid > $owner{$inode};
}
my %listening = (tcp => "0A", udp => "07");
for my $protocol ("tcp", "udp") {
    @ARGV = ("/proc/net/$protocol", "/proc/net/${protocol}6");
    while (<>) {
        my ($local, $state, $inode) = (split)[1, 3, 9];
        next if $state ne $listening{$protocol};
        my $line = sprintf "%s %d %s\n", $protocol, hex($local =~ s/.*://r), $owner{$inode};
        print $line unless $seen{$line}++;
    }
}
END
}

# hostname leaves out those of the loopback interface.
addresses() {
    if has ip; then
        ip -o address | sort -s -k 3,3 | awk '{ sub("/.*", "", $4) } $4 !~ /^fe80:/ { print $4 }'
    else
        hostname -I | tr ' ' '\n' | grep .
    fi
}

# An address counts if its family has a default route. Temporary ones would be gone tomorrow.
public_addresses() {
    for family in 4 6; do
        ip -$family route show default | grep -q . || continue
        ip -o -$family address show scope global | grep -vE 'temporary|deprecated|dadfailed' | awk '{ sub("/.*", "", $4) }
            $4 !~ /^(f[cd]|(10|192[.]168|192[.]0[.]0|172[.](1[6-9]|2[0-9]|3[01])|100[.](6[4-9]|[7-9][0-9]|1[01][0-9]|12[0-7]))[.])/ {
                print $4; exit }' | facts "public $family"
    done
}

network() {
    connection | facts connection
    ! has nft || nft list tables >/dev/null || fact nftables refused
    ! grep -qx ENABLED=yes /etc/ufw/ufw.conf || fact ufw yes
    addresses | facts address
    public_addresses
    listeners | while read -r protocol port pid; do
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
    [ -z "$peers" ] || perl - "$peers" "$ports" <<'END'
use Errno qw(ECONNREFUSED EINPROGRESS);
use Socket qw(:DEFAULT :addrinfo SOCK_NONBLOCK);

sub place { (getaddrinfo(@_, { flags => AI_NUMERICHOST }))[1]{addr} }

my @tries;
for my $peer (split " ", $ARGV[0]) {
    my $family = $peer =~ /:/ ? AF_INET6 : AF_INET;
    for my $port (split " ", $ARGV[1]) {
        socket(my $probe, $family, SOCK_STREAM | SOCK_NONBLOCK, 0) or next;
        my $code = connect($probe, place($peer, $port)) ? 0 : $! + 0;
        push @tries, [$peer, $port, $probe, $code];
    }
    socket(my $route, $family, SOCK_DGRAM, 0) or next;
    connect($route, place($peer, 9)) or next;
    print "memories-fact source $peer ", (getnameinfo(getsockname($route), NI_NUMERICHOST))[1], "\n";
}
my $left_s = 2.5;
for (@tries) {
    my ($peer, $port, $probe, $code) = @$_;
    if ($code == EINPROGRESS) {
        vec(my $writable = "", fileno $probe, 1) = 1;
        (my $count, $left_s) = select(undef, $writable, undef, $left_s);
        $code = unpack "i", getsockopt($probe, SOL_SOCKET, SO_ERROR) if $count > 0;
    }
    print "memories-fact blocked $peer $port\n" if $code && $code != ECONNREFUSED;
}
END
}

exec 2>/dev/null </dev/null
versions &
system
network
sites
waiting_web_servers | facts web_server
saved_rulesets | facts saved_ruleset
forwarding
wait # or `etcd --version` would count as an engine that runs
engine dockerd 'docker.service docker.socket snap.docker.dockerd.service' /var/lib/docker/containers/* /var/lib/docker/volumes/*
engine etcd etcd.service /var/lib/etcd/member /var/lib/etcd/*/member
peers
fact complete yes
