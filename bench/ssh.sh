#!/bin/sh
# ssh.sh - a first deployment and an update on a host 50 ms away, beside one shell script that is piped to ssh, and rsync;
# few hosts beside many
#
# Packages are installed beforehand. The best of RUNS counts. HOSTS is the size of the cluster, which is a swarm
# above 7; with 1 there is none. Each measurement begins without a connection.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
[ -e /dev/net/tun ] || skip "there is no /dev/net/tun"
command -v rsync >/dev/null || skip "rsync is not installed"
runs=${RUNS:-3} count=${HOSTS:-3}
fewest=1 package=etcd-server units=etcd
[ "$count" -le 7 ] || fewest=2 package=docker.io units='docker.socket docker'
hosts_network "$@"
hosts_start "$count"
cd "$test_dir"
for number in $(seq "$count"); do
    host_install "$number" nftables $package
    on_host "$number" systemctl --quiet disable --now "$units"
done
# shellcheck disable=SC2046 # words
tar -ch $(command -v rsync) $(ldd "$(command -v rsync)" | grep -o '/[^ ]*libpopt[^ ]*') 2>/dev/null |
    on_host 1 tar -x -C / --keep-directory-symlink

python3 "$srcdir/bench/delay.py" near far 25 &
cable=$!
end_cable() { kill $cable; }
at_exit end_cable
wait_until 10 ip link set far master hosts up 2>/dev/null
ip address flush dev hosts
ip link set hosts arp off
ip address add 10.0.0.1/24 dev near
ip link set near up

cat >app.yaml <<'END'
topology: standalone
provider: ssh
config:
  hosts: [host1]
  workload: {command: [python3, -m, http.server, "8000"], ports: [8000], health: {port: 8000, path: /}}
END

# A program in 200 files, which answers with the content that one of them had at its start.
mkdir site
for number in $(seq 198); do seq "$number" 500 >"site/module$number.py"; done
cat >site/server.py <<'END'
import http.server, os
version = open(os.path.dirname(__file__) + "/version", "rb").read()
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(version)
http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
END
version=0
new_version() { version=$((version + 1)) && seq -s ' ' $version >site/version; }
is_served() { curl -sf --noproxy '*' http://10.0.0.11:8000/ | cmp -s - site/version; }
await_version() { until is_served; do sleep 0.01; done; }
new_version
sed 's|command: [^]]*]|directory: site, command: [python3, "%p/server.py"]|' app.yaml >site.yaml

shared="-o ControlMaster=auto -o ControlPersist=60 -o ControlPath=$test_dir/socket"
# shellcheck disable=SC2086,SC2029 # words
remote() { ssh $shared host1 "$@"; }
by_hand() {
    remote sh -e <<'END'
cat /etc/os-release /etc/machine-id; date; ss -ltun; dpkg-query -W python3 nftables
useradd --system app
install -d -o app /var/lib/app
echo 'table inet app { chain input { type filter hook input priority 0; tcp dport 8437 drop; }; }' | nft -f -
printf '%s\n' '[Service]' User=app WorkingDirectory=/var/lib/app 'ExecStart=python3 -m http.server 8000' \
    '[Install]' WantedBy=multi-user.target >/etc/systemd/system/app.service
sync -f /etc
systemctl enable --now app
END
    wait_until 30 curl -sf --noproxy '*' http://10.0.0.11:8000/
}
update_by_hand() { rsync -a -e "ssh $shared" site/ host1:/var/lib/app/ && remote systemctl restart app && await_version; }
undo_by_hand() { remote 'systemctl --quiet disable --now app && userdel app && nft delete table inet app'; }

# The command goes on for its last checks when the new version answers already.
update_by_memories() {
    memories update measured site.yaml >update.log 2>&1 &
    updating=$!
    until is_served; do kill -0 $updating 2>/dev/null || is_served || fail "$(cat update.log)"; done
}

end_connections() {
    for socket in "$test_dir/socket" "$MEMORIES_STATE_DIR"/ssh-* "${XDG_RUNTIME_DIR:-/none}"/ssh-* "/tmp/memories-ssh-$(id -u)"/ssh-*; do
        [ ! -S "$socket" ] || ! grep -q " $socket" /proc/net/unix || ssh -o ControlPath="$socket" -O exit host1 2>/dev/null
    done
}

cluster_of() {
    topology=consensus keys="consensus: {min_nodes: $1}"
    [ "$count" -le 7 ] || topology=swarmed keys="swarm: {manager_nodes: 1, worker_nodes: $(($1 - 1))}"
    printf 'topology: %s\nprovider: ssh\nconfig: {hosts: [%s], %s}\n' $topology "$(seq -s , -f host%g "$1")" "$keys"
}

# measure NAME COMMAND…
measure() {
    end_connections
    : >"$hosts_dir/ssh_calls"
    name=$1 began=$(date +%s%3N)
    shift
    "$@" >measured.log 2>&1 || fail "$name: $(cat measured.log)"
    echo "$(($(date +%s%3N) - began)) ms, $(grep -v '^-G' "$hosts_dir/ssh_calls" | grep -cw host1) commands on the first host" >>"$name"
}
# life NAME FILE
life() {
    measure "deploy $1" memories deploy "$2" --name measured
    measure "status $1" memories status measured
    expect 0 memories delete measured --yes
}

for _ in $(seq "$runs"); do
    measure 'deploy by a script' by_hand
    remote 'sed -i "s|-m http.server 8000|/var/lib/app/server.py|" /etc/systemd/system/app.service && systemctl daemon-reload'
    update_by_hand
    new_version
    measure 'update by rsync' update_by_hand
    undo_by_hand
    life standalone app.yaml
    expect 0 memories deploy site.yaml --name measured
    new_version
    measure 'update of one file' update_by_memories
    wait $updating
    expect 0 memories delete measured --yes
    for size in $([ "$count" = 1 ] || echo $fewest "$count"); do
        cluster_of "$size" >cluster.yaml
        life "cluster of $size" cluster.yaml
    done
done
for name in 'deploy '* 'update '* 'status '*; do printf '%-24s %s\n' "$name" "$(sort -n "$name" | sed -n 1p)"; done
