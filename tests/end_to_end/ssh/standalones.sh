#!/bin/sh
# standalones.sh - applications share a host; their verbs, cut connections, a power cut and a lost record
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
hosts_start 1
cd "$test_dir"
host_install 1 nftables haproxy
on_host 1 systemctl --quiet disable --now haproxy
host_files 1 >before

# configure NAME PORT [LINE]
configure() {
    mkdir -p "$1"
    echo "$1" >"$1/page"
    cat >"$1.yaml" <<END
topology: standalone
provider: ssh
name: $1
config:
  hosts: [admin@host1]
  workload:
    directory: $1
    command: [python3, -m, http.server, --directory, "%p", "$2"]
    build: {command: "id -u >builder; ! ls -A %d | grep .", inputs: page}
    release: [sh, -c, "cat page >>%d/released"]
    ports: [$2]
    environment: {KEY: hush}
    health: {port: $2, path: /page}
    files: [{path: /opt/$1/shipped, content: shipped}]
  ${3:-}
END
}
serves() { [ "$(curl -sS -m 5 --noproxy '*' "http://10.0.0.11:$1/page")" = "$2" ]; }

echo "an application is updated, rolled back and restored"
configure shop 8001
expect 0 memories deploy shop.yaml
expect 0 memories backup shop backup
echo two >shop/page
expect 0 memories update shop shop.yaml
serves 8001 two
equal "$(memories exec shop --service workload -- printenv KEY) $(on_host 1 cat /opt/shop/shipped)" "hush shipped"
memories logs shop | finds 'GET /page'
sleep 3
since=$(date -u +%FT%TZ)
curl -sS -m 5 --noproxy '*' -o /dev/null http://10.0.0.11:8001/later
expect 0 memories logs shop --since "$since" --timestamps
contains "$out" 'GET /later'
echo "$out" | lacks 'GET /page'
memories exec shop -- rm released
expect 0 memories restore shop backup --yes
equal "$(curl -sS -m 5 --noproxy '*' http://10.0.0.11:8001/builder)" 65533
equal "$(memories exec shop -- paste -sd, released)" shop,two
expect 0 memories rollback shop
serves 8001 shop
expect 0 memories rotate shop

echo "a login changes, when the former one works no longer"
on_host 1 "mv /etc/sudoers.d/admin /tmp"
sed -i s/admin@// shop.yaml
expect 0 memories update shop shop.yaml
equal "$(memories exec shop -- paste -sd, released)" shop,two,two # after the rollback, this is an update back to earlier files
on_host 1 "mv /tmp/admin /etc/sudoers.d"

echo "a stopped neighbour keeps its ports"
expect 0 memories stop shop
configure blog 8001
expect 1 memories deploy blog.yaml
contains "$err" "8001"
memories list | lacks blog
expect 0 memories start shop

echo "a command is killed, and its script dies in the middle of the installation"
configure blog 8002 'network: {load_balancer: true}'
on_host 1 'mv /usr/sbin/groupadd /tmp && cat >/usr/sbin/groupadd && chmod +x /usr/sbin/groupadd' <<'END'
#!/bin/sh
echo $PPID $$ >/tmp/installing
exec sleep 600
END
memories deploy blog.yaml >/dev/null 2>&1 &
deploying=$!
wait_until 60 on_host 1 test -s /tmp/installing
kill -KILL $deploying
wait $deploying || :
on_host 1 'mv /tmp/groupadd /usr/sbin && xargs kill -KILL </tmp/installing'
expect 0 memories resume blog
serves 8002 blog

echo "neither reads the other's data"
account=$(memories exec blog -- stat -c %U released)
expect 1 on_host 1 "runuser -u $account cat $(memories exec shop -- pwd)/released"
contains "$err" "Permission denied"

echo "both come back after a power cut"
host_cut_power 1
host_boot 1
wait_until 60 serves 8001 two
wait_until 60 serves 8002 blog

echo "a deployment is found without its record, with its moved ports"
id=$(memories recover --provider ssh --set 'hosts=[host1]' | grep -o 'standalone-ssh-[0-9-]*' | tail -n 1)
expect 0 memories recover --state-dir other "$id" blog.yaml
printf '%s\n' "$out$err" | lacks 'differs from the configuration'
equal "$(memories exec --state-dir other "$id" -- cat released)" blog

echo "a failed bootstrap is told, and resumed; the answer to a creation gets lost"
cat >job.yaml <<'END'
topology: standalone
provider: ssh
name: job
config: {hosts: [host1], workload: {command: [sleep, "999"], commands: [[test, -e, /tmp/mended]]}}
END
expect 1 memories deploy job.yaml --keep-on-failure --fault ssh:create:1:transient:after
contains "$err" "command 1 failed"
on_host 1 touch /tmp/mended
expect 0 memories resume job
expect 0 memories heal job --node node1 --yes
expect 0 memories delete job --yes

echo "deleting one leaves the other, and the last one leaves nothing"
expect 0 memories delete shop --yes
serves 8002 blog
expect 0 memories delete blog --yes
host_files 1 | diff before -
