#!/bin/sh
# only_login.sh - two sites on a host that lets only 22, 80 and 443 pass, limits logins, and forwards nothing
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/healing.sh"
. "$srcdir/tests/end_to_end/lib/router.sh"

need_acme
host_count=2
start_host shop.test blog.test
start_acme 10.0.0.1
for site in shop.test blog.test; do set_records a $site "$host"; done
export CURL_CA_BUNDLE="$acme_trusted"
acme="acme: {directory: '$acme_directory', root: '$acme_root', resolver: '$acme_resolver'}"

tells() { for part; do contains "$(printf %s "$out$err" | tr -s ' \n' ' ')" "$part"; done; }
is_well() {
    expect 0 memories status "$1" --json
    equal "$(echo "$out" | jq -c '[.status, .address_checks[].result]')" '["running","ok","ok"]'
}
pid_of_shop() { on_host 1 pgrep -f "'/[s]hop .* shop'"; }

application shop 8080 "domain: shop.test, $acme"
application blog 8090 "domain: blog.test, operators: [0.0.0.0/0], $acme"
host_harden 1 80
expect 0 memories plan shop.yaml
tells "this machine can't reach $host:443"
echo "$out$err" | lacks "reach $host:8"
host_harden 1 80 443
for name in shop blog; do
    expect 0 memories deploy $name.yaml
    echo "$out$err" | lacks "can't reach"
    wait_until 150 serves $name.test $name
    is_well $name
done

echo "a site's status needs no third session, for which ssh would log in again"
refused_sessions() { on_host 1 'journalctl --sync && journalctl' | awk '/no more sessions/ { n++ } END { print n + 0 }'; }
on_host 1 journalctl | finds 'Accepted publickey'
before=$(refused_sessions)
for _ in $(seq 10); do expect 0 memories status blog; done
refused=$(($(refused_sessions) - before))
# A busy sshd may still count a session that has just ended.
[ $refused -le 5 ] || fail "sshd has refused $refused sessions in 10 commands"

echo "a life through the login"
echo two >app/version
expect 0 memories update shop shop.yaml
expect 0 memories exec shop -- sh -c 'echo kept >note'
expect 0 memories backup shop shop.backup
expect 0 memories exec shop -- rm note
expect 0 memories restore shop shop.backup
equal "$(memories exec shop -- cat note)" kept
equal "$(memories run shop -- cat version)" two

echo "without the host's firewall a stranger finds the sites, and the ports that blog's operators are given"
on_host 1 nft delete table inet owner
equal "$(open_ports 2 "$host")" "22 80 443 8536 8537"
expect 0 memories update blog --set 'network.operators=[10.0.0.1/32]'
equal "$(open_ports 2 "$host")" "22 80 443"

echo "a blocked port 443 is told, with its remedy"
host_harden 1 80
expect 0 memories status shop
tells degraded "visitors can't reach shop.test at $host:443" "though it works on the host" "ufw allow 443/tcp"

echo "behind a jump host that is no outage"
cp "$hosts_dir/ssh_config" direct_config
printf '%s\n' 'Host host1' 'ProxyJump host2' >>"$hosts_dir/ssh_config"
end_logins
expect 0 memories update shop shop.yaml
expect 0 memories status shop --json
equal "$(echo "$out" | jq -c '[.status, .address_checks[].result]')" '["running","ok","unchecked"]'
host_harden 1 80 443
is_well shop
cp direct_config "$hosts_dir/ssh_config"

echo "the agent restarts nothing when this machine's address changes, or its login fails"
pid=$(pid_of_shop)
ip address add 10.0.0.2/32 dev hosts
ip route replace 10.0.0.0/24 dev hosts src 10.0.0.2
end_logins
is_well shop
agent_clock 60
agent_start
mv "$hosts_dir/key" key
end_logins
await_remark shop "the deployment has been unhealthy for"
equal "$(memories status shop --json | jq -r '.members[0].state')" unknown
expect 0 memories status shop
tells "the site's ports respond to visitors"
mv key "$hosts_dir/key"
wait_until 120 events_say_over shop "the deployment has been unhealthy for"
equal "$(count_commands shop restart) $(pid_of_shop)" "0 $pid"

echo "it restarts a program that hangs"
on_host 1 kill -STOP "$pid"
await_done "$(id_of shop)" restarting
agent_stop
serves shop.test shop
