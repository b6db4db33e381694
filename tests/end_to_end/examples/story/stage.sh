# shellcheck shell=sh disable=SC2154 # what tests/env.sh and lib/ define
# stage.sh - the world of story.sh, in a network without a way out; sourced
#
# Two Debian 13 hosts, web1 and web2.example.org, whose firewalls let only 22, 80 and 443 pass. Two laptops, ann and bob. DNS, a
# bucket at https://s3.example.org, and a CDN for shop.example.org. Pebble and the mirrors of scripts/fetch-story.sh answer to their real
# names, with a certificate that hosts and laptops trust, so a configuration needs no key for the test's sake.
#
#     set_stage                 first of all; with $stage_hosts hosts, if that is set
#     on_laptop NAME LINE       runs a shell line in ~/shop, after ~/.profile
#     laptop_off NAME; laptop_on NAME
#     cdn_origin N              the CDN goes to host N
#     visit PATH [OPTION…]      a request from $visitor to the CDN
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"
. "$srcdir/tests/end_to_end/lib/bucket.sh"
. "$srcdir/tests/end_to_end/lib/seaweedfs.sh"
. "$srcdir/tests/end_to_end/lib/packages.sh"

fetched=$MEMORIES_CLIENTS_DIR/story stage=$test_dir/stage
domain=shop.example.org cdn=198.51.100.10 visitor=192.0.2.7
: "${stage_hosts:=2}"

# ---- The internet ----

# issue_certificate NAME… - $stage/services.pem, by the authority $stage/root.crt
issue_certificate() {
    set -- "$(printf 'DNS:%s\n' "$@" | paste -sd ,)"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=stage \
        -addext keyUsage=critical,keyCertSign -keyout "$stage/root.key" -out "$stage/root.crt" 2>/dev/null
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=services \
        -CA "$stage/root.crt" -CAkey "$stage/root.key" -addext basicConstraints=CA:FALSE -addext "subjectAltName=$1" \
        -keyout "$stage/services.pem.key" -out "$stage/services.pem" 2>/dev/null
}

# Other tests add accounts to this machine. That replaces its /etc/passwd, and would end the laptops' mounts on that file.
detach_etc() {
    mkdir "$stage/etc" "$stage/etc.work"
    mount -t overlay -o "lowerdir=/etc,upperdir=$stage/etc,workdir=$stage/etc.work" none /etc
}

start_names() {
    names="s3.example.org acme-v02.api.letsencrypt.org $(ls "$stage/served")"
    for name in $names; do set_records a "$name" 10.0.0.1; done
    for number in $(seq "$stage_hosts"); do set_records a "web$number.example.org" "$(host_address "$number")"; done
    set_records a $domain $cdn
    # shellcheck disable=SC2086 # words
    issue_certificate $domain $names
    for hook in prerouting output; do
        nft "table ip dns { chain $hook { type nat hook $hook priority -100; udp dport 53 dnat to $acme_resolver; }; }"
    done
    echo 'nameserver 10.0.0.1' >"$stage/resolv.conf"
    mount --bind "$stage/resolv.conf" /etc/resolv.conf
    cat "$stage/root.crt" "$acme_trusted" >"$stage/trusted.crt"
    mount --bind "$stage/trusted.crt" /etc/ssl/certs/ca-certificates.crt
}

# The CDN redirects to HTTPS, appends to X-Forwarded-For, and repeats no request.
start_services() {
    for address in $cdn $visitor; do ip address add "$address/32" dev lo; done
    cat >"$stage/haproxy.cfg" <<END
global
    nbthread 1
    maxconn 300
    stats socket ipv4@127.0.0.1:9999 level admin
defaults
    mode http
    retries 0
    timeout connect 10s
    timeout client 5m
    timeout server 5m
frontend services
    bind 10.0.0.1:80
    bind 10.0.0.1:443 ssl crt $stage/services.pem
    use_backend bucket if { hdr_beg(host) s3. }
    use_backend authority if { hdr_beg(host) acme- }
    default_backend mirrors
backend bucket
    server seaweedfs 127.0.0.1:8333
backend authority
    http-request set-path /dir if { path /directory }
    server pebble 10.0.0.1:14000 ssl verify none
backend mirrors
    http-request set-path /%[hdr(host)]%[path]
    server files 127.0.0.1:8070 maxconn 4
listen cdn
    bind $cdn:80
    bind $cdn:443 ssl crt $stage/services.pem
    http-request redirect location https://$domain%[pathq] unless { ssl_fc }
    http-request set-header X-Forwarded-Proto https
    option forwardfor
    server origin $(host_address 1):443 source $cdn ssl verify none sni str($domain)
END
    setpriv --pdeathsig KILL haproxy -db -f "$stage/haproxy.cfg" >"$stage/haproxy.log" 2>&1 &
    setpriv --pdeathsig KILL python3 -m http.server --bind 127.0.0.1 --directory "$stage/served" 8070 >"$stage/mirrors.log" 2>&1 &
    wait_until 20 curl -fso /dev/null --noproxy '*' http://npm.example.org/
}

cdn_origin() {
    echo "set server cdn/origin addr $(host_address "$1")" | curl -s --noproxy '*' telnet://127.0.0.1:9999 | finds change
}

visit() {
    visited=$1
    shift
    curl -fsS --noproxy '*' --max-time 30 --cacert "$stage/root.crt" --interface $visitor "$@" "https://$domain$visited"
}

# ---- Laptops ----

create_laptop() {
    mkdir -p "$stage/$1/.ssh" "$stage/$1/shop"
    : >"$stage/$1/.profile"
    ssh-keygen -q -t ed25519 -N '' -C "$1" -f "$stage/$1/.ssh/id_ed25519"
    echo 'StrictHostKeyChecking accept-new' >"$stage/$1/.ssh/config"
    chmod -R go-rwx "$stage/$1/.ssh"
    sed "s|:/root:|:$stage/$1:|" /etc/passwd >"$stage/$1.passwd"
    tr -d - </proc/sys/kernel/random/uuid >"$stage/$1.machine-id"
}

laptop_init() { pgrep -P "$(cat "$stage/$1.pid")"; }

# A laptop has its own name, network and processes. All of these end with its first process.
laptop_on() {
    case $1 in ann) laptop_address=10.0.0.2 ;; *) laptop_address=10.0.0.3 ;; esac
    setpriv --pdeathsig KILL unshare --net --uts --pid --mount-proc --kill-child sh -c 'sleep infinity & wait' >/dev/null 2>&1 &
    echo $! >"$stage/$1.pid"
    wait_until 20 eval "laptop_init $1 >/dev/null"
    ip link delete "$1" 2>/dev/null || :
    ip link add "$1" master hosts up type veth peer name eth0 address "02:00:0a:00:00:0${laptop_address##*.}" netns "$(laptop_init "$1")"
    on_laptop "$1" "hostname $1 && mount --bind $stage/$1.passwd /etc/passwd &&
        { [ ! -e /etc/machine-id ] || mount --bind $stage/$1.machine-id /etc/machine-id; } &&
        ip link set lo up && ip link set eth0 up && ip address add $laptop_address/24 dev eth0 && ip route add default via 10.0.0.1"
}

laptop_off() {
    laptop_pid=$(laptop_init "$1")
    kill -KILL "$laptop_pid"
    wait_until 20 test ! -e "/proc/$laptop_pid"
}

on_laptop() {
    laptop_pid=$(laptop_init "$1") || { echo "the laptop $1 is off" >&2 && return 255; }
    nsenter --target "$laptop_pid" --mount --uts --net --pid env -i HOME="$stage/$1" USER="$1" LANG=C.UTF-8 \
        bash -c ". $stage/programs.sh && . ~/.profile && cd ~/shop || exit; $2"
}

# Of this shell's variables, laptops get only those that lead to the build.
offer_programs() {
    use_chosen_installation
    export -p | grep -E ' (PATH|LD_LIBRARY_PATH|MEMORIES_(PLUGIN_PATH|(LIBEXEC|IMAGE|EXAMPLE)_DIR|[A-Z]*_PROGRAM|TEST_WATCHDOG))=' \
        >"$stage/programs.sh"
}

# ---- All of it ----

prepare_host() {
    on_host "$1" 'cat >/etc/resolv.conf' <"$stage/resolv.conf"
    on_host "$1" 'tee /usr/local/share/ca-certificates/stage.crt >>/etc/ssl/certs/ca-certificates.crt' <"$stage/root.crt"
    cat "$stage"/*/.ssh/id_ed25519.pub | on_host "$1" 'tee /home/admin/.ssh/authorized_keys >/root/.ssh/authorized_keys'
    [ ! -e "$fetched/conda/micromamba" ] || on_host "$1" 'install /dev/stdin /usr/local/bin/micromamba' <"$fetched/conda/micromamba"
    # systemd-nspawn mounts cgroups of version 1 read-only, and Docker has to create some.
    on_host "$1" 'findmnt -lnt cgroup -o TARGET | xargs -rn 1 mount -o remount,bind,rw'
    host_harden "$1" 80 443
}

set_stage() {
    [ "$(id -u)" -eq 0 ] || skip "not root"
    for program in systemd-nspawn ssh nft haproxy pgbackrest restic jq; do
        command -v $program >/dev/null || skip "$program is not installed"
    done
    need_acme
    for part in debian npm conda; do
        [ -e "$fetched/$part/ready" ] ||
            skip "$fetched/$part is missing: with npm and micromamba, run scripts/install-clients.sh --all $MEMORIES_CLIENTS_DIR"
    done
    export MEMORIES_MACHINE_ROOT="$fetched/debian/root"
    # shellcheck disable=SC2119 # no arguments
    hosts_bridge
    umask 022
    mkdir -p "$stage/served"
    ln -s "$fetched"/*/served/* "$stage/served"
    start_seaweedfs
    start_acme 10.0.0.1
    detach_etc
    start_names
    start_services
    offer_programs
    for laptop in ann bob; do create_laptop $laptop; done
    hosts_start "$stage_hosts"
    for number in $(seq "$stage_hosts"); do prepare_host "$number"; done
    for laptop in ann bob; do laptop_on $laptop; done
    cp -R "$fetched/npm/project/." "$stage/ann/shop"
}
