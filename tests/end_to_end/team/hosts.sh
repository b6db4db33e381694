#!/bin/sh
# hosts.sh - another machine goes on with deployments on a host of ssh: with their claims, firewalls and backups
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
command -v etcd >/dev/null || skip "etcd is not installed"
hosts_network "$@"
hosts_start 1
cd "$test_dir"

# at N: from now on this is the machine with the address 10.0.0.N
at() {
    [ "$1" = 1 ] || ip address replace "10.0.0.$1/32" dev hosts
    ip route replace 10.0.0.0/24 dev hosts src "10.0.0.$1"
    MEMORIES_STATE_DIR=$test_dir/machine$1
}
admitted() { on_host 1 nft list ruleset 2>/dev/null | matching -o '10\.0\.0\.[1-9]\b' | sort -u | paste -sd ' '; }

echo 'ControlPath none' | cat - "$hosts_dir/ssh_config" >ssh_config # a connection is one machine's
cp ssh_config "$hosts_dir/ssh_config"
export MEMORIES_STATE="$test_dir/team" MEMORIES_STATE_PASSPHRASE="the team's passphrase"
url=ssh://host1/var/tmp/one.backup
echo '{topology: consensus, provider: ssh, name: one, config: {hosts: [host1], consensus: {min_nodes: 1}}}' >one.yaml
at 1
expect 0 memories state init "$MEMORIES_STATE"
expect 0 memories deploy one.yaml

echo "a backup and an update need no way through the firewall"
at 2
expect 0 memories backup one $url
at 3
mv "$hosts_dir/known_hosts" known_hosts
expect 1 memories update one one.yaml --timeout 60
contains "$err" "can't deploy to host1"
contains "$err" "its host key is not known"
expect 0 memories status one
contains "$err" "make \`ssh host1 true\` work"
mv known_hosts "$hosts_dir"
expect 0 memories update one one.yaml
equal "$(admitted)" ""
expect 0 memories delete one --yes

echo "a backup that was on its way into a new deployment is given again"
expect 1 memories deploy --from $url --keep-on-failure --fault ssh:create:1:denied
rm -r "$MEMORIES_STATE_DIR"
at 1
expect 1 memories resume one
contains "$err" "is not in this state directory"
contains "$err" "$url"
expect 0 memories restore one $url --timeout 90
memories status one --json | finds "1 of 1 members"
expect 0 memories delete one --yes

echo "a node without shipments tells a machine without a cache that the state was set back"
job() {
    rm -rf job
    memories --state-dir job "$@"
}
has_word() { equal "$(job exec plain --service workload -- printenv WORD)" "$1"; }
rotate_and_set_back() {
    cp -a team earlier
    expect 0 job update plain --secret word=rotated
    echo "$err" | lacks "shared state"
    rm -r team
    mv earlier team
}
echo leaked-word >leaked
echo rotated-word >rotated
echo '{topology: standalone, provider: ssh, name: plain, config: {hosts: [host1], defaults: "1.2", update: {watch_s: 0},
    workload: {command: [sleep, infinity], environment: {WORD: "secret:word"}}}}' >plain.yaml
expect 0 job deploy plain.yaml --secret word=leaked
rotate_and_set_back
expect 1 job update plain --set workload.environment.MORE=one
contains "$err" "is older than"
expect 1 job start plain
contains "$err" "is older than"
has_word rotated-word
expect 0 job update plain --set workload.environment.MORE=one --allow-downgrade
has_word leaked-word

echo "a silent node is asked only once"
mkdir silent
cat >silent/ssh <<END
#!/bin/sh
case \$* in *memories-document:*record.json*) echo >>"$PWD/asked" && exec sleep 60 ;; esac
exec "$(command -v ssh)" "\$@"
END
chmod +x silent/ssh
(
    PATH=$PWD/silent:$PATH
    expect 0 job update plain --timeout 60
    contains "$err" "to confirm that the shared state is current"
)
equal "$(wc -l <asked)" 1

echo "if it was off during the update, the start warns"
rotate_and_set_back
expect 0 job stop plain
expect 0 job update plain --set workload.environment.MORE=two
contains "$err" "to confirm that the shared state is current"
expect 0 job start plain
contains "$err" "is older than"

echo "its first receiver continues with the same stamp"
expect 0 job update plain --allow-downgrade --set 'workload.release=exit 0'
expect 0 job update plain

echo "the status warns of a firewall that is not repaired"
job status plain --json | lacks "firewall is not loaded"
table=$(on_host 1 nft list tables | matching -o 'memories_[a-z0-9]*')
on_host 1 systemctl stop "$table.guard"
on_host 1 nft flush table inet "$table"
job status plain --json | finds "firewall is not loaded"
expect 0 job delete plain --yes
host_files 1 | lacks memories_
