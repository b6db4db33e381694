# shellcheck shell=sh
# ssh_router.sh VERB STEM - looks after the HAProxy that sorts a host's ports 80 and 443 by name, as root
#
#     join    grants the claim on the standard input to the node STEM, unless another one has one of its names
#     leave   withdraws the node's claim; with the last one the router goes
#     mend    starts the router, also if it hangs
#     check   prints why the node's sites get no requests, if that is so
#     rival   prints who has port 80 and how to end that, if the router goes without the port
#     retry   waits until port 80 is free, and gives it to the router
#
# For the first three, the caller holds the host's lock. docs/internals/formats.md says what deployments of different versions share.
version=4
set -eu
umask 077
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
name=memories_router guests=/var/lib/memories.guests
router=$guests/$name record=$guests/$2 socket=/run/$name/control
configuration=/run/$name.cfg pid_file=/run/$name/pid

fail() { printf '%s\n' "$*" >&2 && exit 1; }
commit() { sync "$1.new" && mv "$1.new" "$1" && sync "${1%/*}"; }
# put FILE <CONTENT - writes only what has changed, since a boot may find the disk full.
put() {
    content=$(cat)
    [ "$(cat "$1" 2>/dev/null)" != "$content" ] || return 0
    printf '%s\n' "$content" >"$1.new"
    commit "$1"
}
holder() { cut -d ' ' -f 1 "$1/claim"; }
has_claims() { set -- "$guests"/*/sites && [ -e "$1" ]; }

# ---- The configuration ----

# A reload closes idle HTTP connections, on which a request may be under way: so port 80 keeps none. The timeouts are
# longer than the gateways'. The rule for a missing name waits until the ClientHello is whole. HAProxy's own HTTP client
# is never used, but would load all public authorities.
write_frame() {
    cat <<END
    user $name
    group $name
    chroot $router/empty
    noreuseport
    stats socket $socket mode 600 expose-fd listeners
.if version_atleast(2.6)
.if feature(OPENSSL)
    httpclient.ssl.verify none
.endif
.endif

defaults
    timeout connect 5s
    timeout client 2h
    timeout server 2h
    timeout client-fin 1m
    option clitcpka
    clitcpka-idle 30s
    clitcpka-intvl 10s
    clitcpka-cnt 9

backend unknown
    mode http
    http-request return status 404 content-type text/plain string "no such site\n"

frontend http
    mode http
$(write_binds 80)
    ${port_80_rival:+disabled}
    timeout http-request 30s
    option httpclose
    option disable-h2-upgrade
    http-request set-var(txn.name) req.hdr(host),field(1,:),lower,rtrim(.)
    default_backend unknown
$(write_rules 80)

frontend https
$(write_binds 443)
    tcp-request inspect-delay 15s
    tcp-request content reject unless { req.ssl_sni -m found }
    tcp-request content set-var(txn.name) req.ssl_sni,lower,rtrim(.)
$(write_rules 443)
END
}

# A socket for each family, so that no client's IPv4 address gets the form ::ffff:…. A kernel without IPv6, or a program
# that has the port for IPv6 only, must not cost the other one.
write_binds() {
    echo "    bind 0.0.0.0:$1"
    [ ! -e /proc/net/if_inet6 ] || [ -n "$(find_rival "]:$1 ")" ] || echo "    bind :::$1 v6only id 6"
}

# each_claim PROGRAM [VARIABLE=VALUE]
each_claim() {
    program=$1
    shift
    awk 'FNR == 1 { depth = split(FILENAME, parts, "/"); node = parts[depth - 1] }'"$program" "$@" "$guests"/*/sites
}

# HAProxy would match an address with the other family's ranges too. All of IPv4 stands for everybody.
# shellcheck disable=SC2016 # for awk
write_rules() {
    echo '    acl by_ipv6 so_id 6'
    each_claim '
        FNR == 1 { print "    acl " node ".ipv4 src_is_local\n    acl " node ".ipv6 src_is_local" }
        $1 == "from" && $2 == port { print "    acl " node ($3 ~ /:/ ? ".ipv6" : ".ipv4") " src " $3
                                     if ($3 == "0.0.0.0/0") print "    acl " node ".ipv6 src ::/0" }
        $1 == "name" { parent = sub(/^[*][.]/, "", $2) ? ",field(2,.,0)" : ""
                       print "    acl " node ".name var(txn.name)" parent " -m str -- " $2 }
        $1 == "port" && $2 == port { print "    use_backend " node "." port " if " node ".name !by_ipv6 " node ".ipv4" \
                                           " or " node ".name by_ipv6 " node ".ipv6" }' port="$1"
}

# 0.0.0.0 is the address to which the client has connected: Docker may not publish ports on loopback. A gateway may
# listen on IPv4 only, so a client of IPv6 has no other way.
# shellcheck disable=SC2016 # for awk
write_backends() {
    each_claim '$1 == "port" { print "\nbackend " node "." $2 "\n    mode " ($2 == 80 ? "http" : "tcp")
                               print "    server gateway 0.0.0.0:" $3 " send-proxy-v2"
                               print "    server loopback 127.0.0.1:" $3 " send-proxy-v2 weight 0"
                               print "    use-server loopback if { so_id 6 }" }'
}

# Sets $wanted, by which a running HAProxy tells which configuration it has. A taken port 80 must not cost port 443.
configure() {
    port_80_rival=$(find_rival_for_80)
    text=$(write_frame && write_backends)
    wanted=$(printf %s "$text" | sha256sum | cut -c 1-16)
    printf 'global\n    description %s\n%s\n' "$wanted" "$text" >$configuration.new
    said=$(haproxy -c -f $configuration.new 2>&1) || fail "HAProxy refuses the router's configuration: $said"
    mv $configuration.new $configuration
    [ -L "$router/haproxy.cfg" ] || ln -sf $configuration "$router/haproxy.cfg" # a running router reloads this path
}

# ---- The process ----

# Prints the router's description once that is $1, or any if $1 is empty; after five seconds the last one, or nothing.
ask() {
    python3 -ISB - $socket "$1" <<'END'
import socket, sys, time

end, told = time.monotonic() + 5, ""
while time.monotonic() < end:
    try:
        with socket.socket(socket.AF_UNIX) as control:
            control.settimeout(5)
            control.connect(sys.argv[1])
            control.sendall(b"show info\n")
            told = control.makefile().read().split("\ndescription: ")[1].split()[0]
        if sys.argv[2] in ("", told):
            break
    except (OSError, IndexError):
        pass
    time.sleep(0.05)
print(told)
END
}

# find_rival [PATTERN [UNIT]] - prints which other program has one of the ports, for IPv4 or at the local address of ss(8)
# that fits, and the remedy. Units whose names begin with UNIT don't count.
find_rival() {
    ss -Hltnp 'sport = :80 or sport = :443' | grep -E "${1:-[^]]:(80|443) }" |
        sed -En 's/.*:(80|443) .*,pid=([0-9]+),.*/\1 \2/p' | while read -r port pid; do
        if grep -qs "/${2:-$name.service}" "/proc/$pid/cgroup" || ! program=$(cat "/proc/$pid/comm" 2>/dev/null); then continue; fi
        unit=$(sed -En 's#.*/system.slice/([^/]*\.(service|socket))$#\1#p' "/proc/$pid/cgroup" | tail -n 1)
        case $unit in '' | docker.service | memories_*) unit='end that program' ;; *) unit="run there: systemctl disable --now $unit" ;; esac
        echo "port $port is taken by $program; $unit"
        break
    done
}

stop() {
    systemctl kill --signal KILL $name.service 2>/dev/null || :
    systemctl stop $name.service 2>/dev/null || :
}

# The unit is transient: after a boot, the first node with sites starts it. systemd does the work of HAProxy's master
# process, which would take as much memory as the router. So would jemalloc's huge pages. $MAINPID in a transient unit
# would not outlast `systemctl daemon-reload`.
start() {
    stop
    command="$(command -v haproxy) -D -p $pid_file -f $router/haproxy.cfg"
    # shellcheck disable=SC2086 # words
    systemd-run --quiet --no-block --collect --unit $name.service --description 'memories: the router of ports 80 and 443' \
        -p Type=forking -p PIDFile=$pid_file -p "ExecReload=/usr/bin/xargs -a $pid_file $command -x $socket -sf" \
        -E MALLOC_CONF=thp:never \
        -p Restart=always -p RestartSec=500ms -p StartLimitIntervalSec=0 -p RuntimeDirectory=$name -p LimitNOFILE=65536 \
        -p NoNewPrivileges=yes -p ProtectSystem=full -p ProtectHome=yes -p OOMScoreAdjust=-500 \
        $command
}

unit_property() { systemctl show --value --property "$1" $name.service; }

# Former processes keep their connections. A router that an earlier version has started has a master process, which
# ignores the signal while it starts.
reload() {
    for _ in 1 2 3 4; do
        if [ "$(unit_property Type)" = forking ]; then
            systemctl reload $name.service || :
        else
            kill -USR2 "$(unit_property MainPID | grep -vx 0)" || :
        fi
        [ "$(ask "$wanted")" != "$wanted" ] || return 0
    done
    fail "the router keeps its former configuration: see journalctl -u $name"
}

# A node that lacks its packages joins again from its bootstrap. A rival may be the node's own gateway, which gives the
# port up later in this update: systemd keeps trying.
settle() {
    command -v haproxy >/dev/null && command -v python3 >/dev/null || return 0
    configure
    running=
    ! systemctl --quiet is-active $name.service || running=$(ask '')
    if [ -z "$running" ]; then
        start
        if [ -z "$(find_rival '[^]]:443 ')" ] && [ -z "$(ask '')" ]; then
            configure # at a boot, a web server may have taken port 80 in the meantime
            [ -n "$(find_rival)" ] || [ -n "$(ask '')" ] || fail "the router does not start: see journalctl -u $name"
        fi
    elif [ "$running" != "$wanted" ]; then
        reload
    fi
    [ -z "$port_80_rival" ] || systemctl --quiet is-active $name.retry.service ||
        systemd-run --quiet --collect --unit $name.retry.service -p Restart=on-failure -p RestartSec=5 \
            --description 'memories: the router waits for port 80' sh "$router/script" retry $name
}

lacks_port_80() { grep -qsx '    disabled' "$router/haproxy.cfg"; }
find_rival_for_80() { find_rival '[^]]:80 ' memories_; } # A node's gateway gives the port up by itself.
rival() { ! lacks_port_80 || find_rival_for_80; }

retry() {
    while lacks_port_80; do
        [ -n "$(find_rival_for_80)" ] || flock /run/memories.guests.lock sh "$0" mend "$1"
        sleep 3
    done
}

# ---- The claims ----

# A wildcard stands for one label.
refuse_taken() {
    for other in "$guests"/memories*; do
        case $other in "$record" | "$router") continue ;; esac
        taken=$(grep -sxE -m 1 'port (80|443)/tcp' "$other/reserved") || :
        [ ! -e "$other/sites" ] || taken=$(printf '%s\n' "$1" | awk '
            $1 != "name" { next }
            { wildcard = $2; sub(/^[^.]*/, "*", wildcard) }
            NR == FNR { names[$2]; covering[wildcard]; next }
            $2 in names || $2 in covering || wildcard in names { print "the name " $2; exit }' - "$other/sites")
        [ -z "$taken" ] || fail "$taken belongs to the deployment $(holder "$other"): choose another name or host"
    done
}

# The claim comes first, so that the node's removal finds whatever follows. A node that an earlier version has installed
# does not know yet that it has to leave.
join() {
    claim=$(cat)
    refuse_taken "$claim"
    own=/usr/local/lib/$1/router
    grep -q 'router leave' "$record/removal" || sed -i "1i [ ! -e $own ] || sh $own leave $1 || exit" "$record/removal"
    printf '%s\n' "$claim" | put "$record/sites"
    mkdir -p "$router/empty"
    printf 'port %s/tcp\n' 80 443 | put "$router/reserved"
    put "$router/script" <"$0"
    getent passwd $name >/dev/null || useradd --system --user-group --home-dir /nonexistent --shell /usr/sbin/nologin $name
    settle
}

# A router that fails must not keep a node from being deleted. The status of the others tells of it.
leave() {
    rm -f "$record/sites"
    sync "$record"
    if has_claims; then
        sh "$0" mend "$1" || :
        return
    fi
    systemctl stop $name.retry.service 2>/dev/null || :
    stop
    ! getent passwd $name >/dev/null || userdel --force $name
    ! getent group $name >/dev/null || groupdel $name
    rm -rf "$router" $configuration
}

mend() { ! has_claims || settle; }

# Before its bootstrap has ended, and while it is stopped, a node needs no router.
check() {
    [ -e "$record/sites" ] && systemctl --quiet is-active "$1-bootstrap.service" && [ -z "$(ask '')" ] || return 0
    if lacks_port_80; then taken=$(find_rival '[^]]:443 '); else taken=$(find_rival); fi
    if [ -n "$taken" ]; then
        echo "can't start, because $taken"
    elif systemctl --quiet is-active $name.service; then
        echo 'does not answer'
    else
        echo 'does not run'
    fi
}

latest=$(sed -n 's/^version=//p' "$router/script" 2>/dev/null) || :
[ "${latest:-0}" -le $version ] || exec sh "$router/script" "$@"
"$1" "$2"
