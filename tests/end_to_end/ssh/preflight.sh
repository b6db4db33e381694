#!/bin/sh
# preflight.sh - plan and doctor name all that is wrong on all hosts, by one login to each, and change nothing
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
hosts_start 3
cd "$test_dir"

# plan CODE HOSTS
plan() {
    printf '{topology: consensus, provider: ssh, config: {hosts: [%s], consensus: {min_nodes: 3}}}' "$2" >cluster.yaml
    expect "$1" memories plan cluster.yaml
    printf '%s\n' "$err"
}
tells() { for part; do contains "$(printf %s "$out$err" | tr -s ' \n' ' ')" "$part"; done; }

echo "sound hosts, and a spare that is not there"
host_files 1 >before
plan 0 'admin@host1, admin@host2, admin@host3, 10.0.0.99'
tells "10.0.0.99 (a spare): it does not respond"
equal "$(grep -cv '^-G' "$hosts_dir/ssh_calls")" 4
host_files 1 | diff before -

echo "two hosts behind one address"
plan 1 '{ssh: host1, access_address: 10.0.0.13}, host2, {ssh: host3, access_address: 10.0.0.13}'
tells "host3: the host has the same access address, 10.0.0.13, as host1"

echo "a jump host is not asked for more logins than it takes"
printf '%s\n' 'Host behind*' 'HostName 10.0.0.11' 'User guest' 'ProxyJump host2' >>"$hosts_dir/ssh_config"
plan 1 "$(seq 101 130 | sed 's/.*/{ssh: behind&, address: 10.0.0.&}/' | paste -sd ,)" >/dev/null
tells "behind130 (a spare): the user can't become root"
printf %s "$err" | lacks "does not respond"

echo "logins, also where ssh is told to be quiet"
printf '%s\n' 'Host host2' 'LogLevel QUIET' >>"$hosts_dir/ssh_config"
on_host 3 'ip address add 10.0.0.33/24 dev eth0 && ip address add 10.0.0.34/24 dev eth0'
echo "10.0.0.34 $(cat "$hosts_dir/key.pub")" >>"$hosts_dir/known_hosts"
plan 1 'guest@host1, nobody@host2, 10.0.0.33, 10.0.0.34'
tells "guest@host1: the user can't become root" "ssh-copy-id nobody@host2" "10.0.0.33: its host key is not known" \
    "10.0.0.34 (a spare): its host key has changed"
equal "$(echo "$err" | grep -c '^  - ')" 4

echo "addresses"
plan 1 '{ssh: host1, address: 10.0.0.77}, host3, {ssh: admin@host3, address: 10.0.0.33}'
tells "10.0.0.77 is not assigned to any interface of the host" 'address: 10.0.0.11}' \
    "admin@host3: the host is the same machine as host3"

echo "doctor tries the logins as the agent would"
expect 0 memories doctor ssh --set 'hosts=[admin@host1]'
tells "admin@host1: debian 1" "the SSH logins work without your session's ssh-agent"
mv "$hosts_dir/key" key
expect 0 ssh-agent env LD_LIBRARY_PATH="${LD_LIBRARY_PATH:-}" \
    sh -c "ssh-add -q key && memories doctor ssh --set 'hosts=[admin@host1]'"
tells "the login to admin@host1 fails"
mv key "$hosts_dir/key"

echo "bridged machines, an old HAProxy, and a sudo that records"
on_host 3 sh -e <<'END'
echo 0 >/proc/sys/net/ipv4/ip_forward
ip link add br0 type bridge
ip link add one master br0 type veth peer two
ip link set two master br0
echo 'Defaults log_input' >/etc/sudoers.d/record
printf '#!/bin/sh\necho HA-Proxy version 2.2.9-2\n' >/usr/local/bin/haproxy
chmod +x /usr/local/bin/haproxy
END
echo '{topology: swarmed, provider: ssh, config: {hosts: [admin@host3, host1], swarm: {manager_nodes: 1, worker_nodes: 1}}}' >swarm.yaml
expect 1 memories plan swarm.yaml
tells "on its bridge br0" "sudo may record"
echo '{topology: standalone, provider: ssh, config: {hosts: [host3], server: {}}}' >server.yaml
expect 1 memories plan server.yaml
tells "HAProxy 2.2.9 is too old"

echo "a host with the other architecture"
case $(uname -m) in aarch64) cpu=x86_64 other=x86_64 ;; *) cpu=aarch64 other=arm64 ;; esac
printf '#!/bin/sh\ncase $1 in -m) echo %s ;; *) exec /bin/uname "$@" ;; esac\n' $cpu | on_host 2 install /dev/stdin /usr/local/bin/uname
mkdir images
ln -s "$MEMORIES_IMAGE_DIR"/memories-* images
echo '/src/quickstart.sh --cross' >images/cross-command
echo '{topology: standalone, provider: ssh, config: {hosts: [admin@host2], network: {domain: shop.example.org},
       workload: {command: [sleep, "999"], ports: [8080]}}}' >site.yaml
expect 3 env MEMORIES_IMAGE_DIR="$test_dir/images" memories plan site.yaml
tells "config.network.domain: the gateway" "the host admin@host2 is $other" '`/src/quickstart.sh --cross`'
printf %s "$err" | lacks -E 'load_balancer|type'
expect 0 env MEMORIES_IMAGE_DIR="$test_dir/images" memories doctor ssh --set 'hosts=[host2]'
tells "the host is $other, but this installation has no gateway" '`/src/quickstart.sh --cross`'
on_host 2 rm /usr/local/bin/uname

echo "a mirror with an old Patroni"
on_host 2 sh -e <<'END'
printf 'Package: patroni\nVersion: 2.1.3-1\nArchitecture: all\nFilename: none.deb\nSize: 1\n' | install -D -m 644 /dev/stdin /srv/old/Packages
echo 'deb [trusted=yes] file:/srv/old ./' >/srv/old/list
apt-get -qq -o Dir::Etc::SourceList=/srv/old/list -o Dir::Etc::SourceParts=none update </dev/null
cp /srv/old/list /etc/apt/sources.list.d/old.list
END
echo '{topology: postgres, provider: ssh, config: {hosts: [host1, host2, host3]}}' >postgres.yaml
expect 1 memories plan postgres.yaml
tells "host2: Patroni 2.1.3, which apt would install, is too old"
on_host 2 rm /etc/apt/sources.list.d/old.list

echo "somebody's etcd, a firewall and a clone"
host_install 1 etcd-server
host_install 2 nftables
on_host 2 'nft "table inet own { chain input { type filter hook input priority 0; tcp dport != 22 ct state new drop; }; }"'
on_host 1 cat /etc/machine-id | on_host 3 'cat >/etc/machine-id'
plan 1 'admin@host1, host2, host3'
tells "admin@host1: another etcd is running on the host (etcd.service)" "port 2380/tcp is taken by etcd (etcd.service)" \
    "admin@host1 can't reach 10.0.0.12:2380" "host3: the host has the same machine id as admin@host1"
printf %s "$err" | lacks "this machine can't reach"
on_host 1 'systemctl stop etcd && mkdir -p /var/lib/docker/volumes/photos'
expect 1 memories doctor ssh --set 'hosts=[host1, host3]'
tells "another etcd starts at boot" "another Docker has data in /var/lib/docker" "the same machine id"
