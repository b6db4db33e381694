#!/bin/sh
# host_changes.sh - a host changes below a site: a web server comes, packages go, the system gets another release
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/router.sh"

start_host shop.test
grep -qx "Package: postgresql" "$MEMORIES_MACHINE_ROOT/srv/packages/Packages" ||
    skip "machines can't install postgresql: memories-machine-root --package postgresql"
host_install 1 nftables haproxy
on_host 1 apt-mark auto nftables haproxy
write_site shop.test ec -pkeyopt ec_paramgen_curve:P-256
export CURL_CA_BUNDLE="$test_dir/site.crt"
cat >shop.yaml <<'END'
topology: standalone
provider: ssh
name: shop
config:
  hosts: [admin@host1]
  update: {watch_s: 0}
  network: {sites: [{names: [shop.test], to: 8080, certificate: "secret:site"}]}
  workload:
    directory: ./app
    database: postgresql
    build: {command: cp /etc/os-release built-on}
    command: [sh, -c, 'cmp /etc/os-release %p/built-on && exec %p/shop 0.0.0.0 8080 shop']
    ports: [8080]
    health: {path: /}
END
on_host 1 sh -e <<'END'
printf '%s\n' '[Service]' 'ExecStart=python3 -m http.server --directory /mnt 80' '[Install]' 'WantedBy=multi-user.target' \
    >/etc/systemd/system/nginx.service
mkdir /etc/nginx
echo 'listen 8000; # not 80' >/etc/nginx/nginx.conf
systemctl --quiet enable nginx
END

# tells PART; tells_nothing
ask_status() { told=$(memories status shop 2>&1) || :; }
tells() { ask_status && contains "$told" "$1"; }
tells_nothing() { ask_status && echo "$told" | lacks 'node1: '; }
would_autoremove() { on_host 1 apt-get -s autoremove | sed -n 's/^Remv \([^ ]*\).*/\1/p'; }
port_80_says() { [ "$(plain_status http://shop.test)" = "$1" ]; }
is_crashing() { memories status shop --json | grep '"program": *"crashing"' >/dev/null; }

echo "a stopped web server is in the way if it would take port 80"
expect 0 memories plan shop.yaml --secret site=site.pem
on_host 1 'echo "listen [::]:80;" >>/etc/nginx/nginx.conf'
expect 1 memories plan shop.yaml --secret site=site.pem
contains "$err" "nginx.service is enabled, and would take port 80 or 443 at the next boot"
contains "$err" "systemctl disable --now nginx.service"
on_host 1 systemctl --quiet disable nginx
expect 0 memories deploy shop.yaml --secret site=site.pem
tells_nothing

echo "apt keeps what the node relies on"
on_host 1 dpkg --remove postgresql
would_autoremove | lacks 'postgresql\|nftables\|haproxy'
tells "node1: required packages were removed: postgresql; to reinstall them, run: memories restart "

on_host 1 'rm /etc/apt/apt.conf.d/memories_*' # as on a node of an earlier release
tells "apt may remove the PostgreSQL version that the data needs; run on the node: apt-mark manual postgresql-15"
expect 0 memories update shop --set 'network.operators=[10.0.0.1/32]' # its first update changes only the firewall too
equal "$(on_host 1 'head -n 1 /etc/apt/apt.conf.d/memories_*')" '// system'
would_autoremove | lacks 'postgresql\|nftables\|haproxy'
tells_nothing

echo "a web server comes later, and the host boots with another release"
on_host 1 'systemctl --quiet enable nginx && sed -i s/^VERSION_ID=.*/VERSION_ID=99/ /usr/lib/os-release && sync'
tells "node1: nginx.service would take port 80 or 443 at the next boot; run there: systemctl disable --now nginx.service"
contains "$told" "built for debian 12, Python 3.11, and may not start on debian 99, Python 3.11"
host_cut_power 1
host_boot 1
wait_until 90 is_crashing
tells "to build it again, run: memories update "
expect 0 memories update shop
serves shop.test shop
tells "because port 80 is taken by python3; run there: systemctl disable --now nginx.service"
port_80_says 200
on_host 1 systemctl --quiet disable --now nginx
wait_until 30 port_80_says 308
tells_nothing

echo "heal builds again too"
on_host 1 sed -i s/^VERSION_ID=.*/VERSION_ID=100/ /usr/lib/os-release
expect 0 memories heal shop
on_host 1 'cmp /etc/os-release /etc/memories_*/app/built-on'
serves shop.test shop
tells "the node was set up on debian 99, Python 3.11, and now runs debian 100, Python 3.11; reboot"

echo "a host that answers too slowly is not taken for unchanged"
on_host 1 'sed -i "1a sleep 30" /usr/local/lib/memories_*/changes'
tells "other changes to the machine on node1 are unknown"
on_host 1 'sed -i 2d /usr/local/lib/memories_*/changes'

echo "the database's version"
on_host 1 'install -D /dev/null /usr/lib/postgresql/99/bin/postgres'
tells "the database stays on PostgreSQL 15, although 99 is installed"
on_host 1 mv /usr/lib/postgresql/15 /usr/lib/postgresql/gone
tells "the data needs PostgreSQL 15, which was removed; run on the node: apt-get install postgresql-15"
echo "$told" | lacks reboot

expect 0 memories delete shop
equal "$(would_autoremove | matching -x 'postgresql-15\|nftables\|haproxy' | sort | xargs)" "haproxy nftables postgresql-15"
