#!/bin/sh
# guest_booted.sh - the kit's scripts for a machine that exists: several nodes share a booted one, and leave it as it was
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"

for program in ssh ssh-keygen; do
    command -v $program >/dev/null || skip "$program is not installed (apt-get install openssh-client)"
done
command -v systemd-nspawn >/dev/null || skip "systemd-nspawn is not installed (apt-get install systemd-container)"
machine_root
cloud_machines

address=10.0.0.2 machine=$MEMORIES_TEST_MACHINES/host
mkdir -p "$machine/upper/etc/cloud" "$machine/upper/root/.ssh" "$test_dir/bin"
: >"$machine/upper/etc/cloud/cloud-init.disabled"
ssh-keygen -q -t ed25519 -N '' -f "$test_dir/key"
cp "$test_dir/key.pub" "$machine/upper/root/.ssh/authorized_keys"
echo "$address $(cat "$MEMORIES_MACHINE_ROOT/etc/ssh/ssh_host_ed25519_key.pub")" >"$test_dir/known_hosts"
printf '%s\n' "IdentityFile $test_dir/key" 'IdentitiesOnly yes' "UserKnownHostsFile $test_dir/known_hosts" \
    'KexAlgorithms curve25519-sha256' 'BatchMode yes' 'ConnectTimeout 20' >"$test_dir/ssh_config"
printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$test_dir/ssh_config" >"$test_dir/bin/ssh"
chmod +x "$test_dir/bin/ssh"
PATH=$test_dir/bin:$PATH
mkfifo "$test_dir/power"

# shellcheck disable=SC2029 # a line for the shell there
host() { ssh "$address" "$@"; }
is_booted() { host systemctl --quiet is-active multi-user.target 2>/dev/null; }
boots=0
boot() {
    boots=$((boots + 1))
    python3 -S "$srcdir/tests/simulators/common/nspawn_machine.py" "$MEMORIES_MACHINE_ROOT" "$machine" $address \
        host$boots <"$test_dir/power" &
    booted=$!
    exec 7>"$test_dir/power"
    wait_until 120 is_booted
}
cut_power() {
    exec 7>&-
    wait "$booted"
}
at_exit cut_power

# compile FILE OPTION…: with nothing but the library that is installed
compile() {
    source=$srcdir/tests/kit/$1
    shift
    # shellcheck disable=SC2046 # words
    ${CC:-cc} "$@" -I"$srcdir/include" "$source" "$builddir/sdk/kit/libmemories-kit.a" $(pkg-config --cflags --libs json-c)
}
compile guest_script.c -o "$test_dir/guest_script"
script() { "$test_dir/guest_script" "$@"; }
run() { script "$@" | host sh; }
state() { run "$@" | sed -n 's/^memories-state //p'; }
is_settled() { case $(state read "$1") in pending*) return 1 ;; esac; }
becomes() {
    wait_until 180 is_settled "$1"
    equal "$(state read "$1")" "$2"
}
# install LAYOUT BOOTSTRAP
install() {
    run install "$1" "$2" token | finds '^memories-label token$'
    becomes "$1" ready
}
pid() { host systemctl show --value --property MainPID "$1"; }
runs() { wait_until 30 host systemctl --quiet is-active "$1"; }
# All but what the system itself changes, such as the backups that useradd makes.
snapshot() {
    host sh <<'END'
set -- /etc /usr/local /usr/sbin /opt /var/lib /var/log '(' -name '*-' -o -path /var/lib/systemd -o -name journal \
    -o -name '?tmp' -o -name lastlog -o -name faillog -o -name logrotate -o -name ld.so.cache ')' -prune -o
find "$@" -printf '%p %M %u:%g %l\n' | sort
find "$@" -type f -exec cksum {} + | sort -k 3
systemctl list-units --all --plain --no-legend 'memories*'
END
}
is_as_before() { snapshot | diff "$test_dir/before" -; }

# service NAME [SECONDS]: it ends unless it can read its key and write its data.
service() {
    printf '{"name": "%s", "user": "own", "command": ["sh", "-c", "cat %%c/key >%s && exec sleep %s"]}' "$1" "$1" "${2:-999}"
}
# bootstrap SERVICES [, FILES] [, MEMBERS]
bootstrap() {
    printf '{"packages": [{"name": "memories-server"}, {"name": "openssh-server"}], "services": [%s],
        "files": [{"path": "%%c/key", "secret": "secret:node/node1/key"} %s] %s}' "$1" "${2:-}" "${3:-}"
}
file() { printf ', {"path": "%s", "content": "%s"}' "$1" "$2"; }
files=$(file /etc/issue "it's \$(ours)\\n)\\n")$(file '/opt/a b/c/d' new)$(file %c/open open)
first=$(bootstrap "$(service web), $(service db)" "$files")

boot
host 'umount /var/lib/memories && rmdir /var/lib/memories && chown daemon /etc/issue'
snapshot >"$test_dir/before"

echo "a script that is cut off does nothing"
script install a "$first" token | host 'cat >/tmp/script'
prints_nothing host sh <<'END'
last=$(($(wc -c </tmp/script) - 2))
for bytes in $(seq 0 20) $(seq 21 997 $last) $(seq $((last - 30)) $last); do
    head -c $bytes /tmp/script | sh 2>/dev/null || :
done
END
equal "$(state read a)" absent
host mkdir /var/lib/memories_a
expect 1 run install a "$first" token
contains "$err" "/var/lib/memories_a already exists"
equal "$(state remove a)" absent
host rmdir /var/lib/memories_a
is_as_before

echo "nodes share the machine, and not their files"
install a "$first"
install ab "$(bootstrap "$(service web)")"
install '' "$(bootstrap "$(service web)")"
wait_until 30 host test -s /var/lib/memories_a/data/db -a -s /var/lib/memories_ab/data/web -a -s /var/lib/memories/web
equal "$(host cat /etc/issue)" "it's \$(ours)
)"
for path in /var/lib/memories_a/data/db /etc/memories_a/open /var/log/memories_a/db.log; do
    expect 1 host runuser -u memories_ab-web -g memories_ab -G memories_ab_all cat $path
    contains "$err" "Permission denied"
done
expect 1 run install c "$first" token
contains "$err" "/etc/issue belongs to another deployment on this machine, memories_a"
equal "$(state read c)" absent
equal "$(host systemctl is-enabled ssh)" enabled
equal "$(state remove '')" absent

echo "an update restarts what has changed"
web=$(pid memories_a-web) db=$(pid memories_a-db) other=$(pid memories_ab-web)
install a "$first"
equal "$(pid memories_a-web)" "$web"
install a "$(bootstrap "$(service web 888), $(service db)" "$files")"
wait_until 30 host 'systemctl status memories_a-web | grep "[0-9] sleep 888" >/dev/null'
equal "$(pid memories_a-db)" "$db"

echo "variables are hidden from other accounts, and a change restarts their service alone"
for word in one two; do
    # shellcheck disable=SC2016 # text
    install a "$(bootstrap '{"name": "web", "user": "own", "environment": {"KEY": "hush $a `b` \"\\\r\n'$word'"},
        "command": ["sh", "-c", "printenv KEY >seen; exec sleep 999"]}, '"$(service db)" "$files")"
    wait_until 30 host grep -qsx $word /var/lib/memories_a/data/seen
done
# shellcheck disable=SC2016 # text
equal "$(host cat /var/lib/memories_a/data/seen)" "$(printf 'hush $a `b` "\\\r\ntwo')"
host 'systemctl show memories_a-web && systemctl cat memories_a-web' | lacks hush
equal "$(pid memories_a-db)" "$db"

echo "an update takes away what is not wanted any more"
second=$(bootstrap "$(service db)" "$(file /etc/issue second)")
install a "$second"
runs memories_a-db
different "$(pid memories_a-db)" "$db" "its files have changed"
equal "$(pid memories_a-web) $(pid memories_ab-web)" "0 $other"
host "test ! -e /etc/memories_a/open -a ! -e '/opt/a b/c/d' -a ! -e /etc/systemd/system/memories_a-web.service"

echo "failures are told"
expect 0 run install a "$(bootstrap "$(service db)" '' ', "commands": [["false"]]')" token
becomes a "failed command 1 failed; see /var/log/memories_a/bootstrap.log"
host ln -s /opt /var/lib/memories_a/data/sub
expect 1 run install a "$(bootstrap "$(service db)" "$(file /etc/issue third)$(file %d/sub/file third)")" third
contains "$err" "leads through a symbolic link"
becomes a "interrupted its installation has not ended"
host rm /var/lib/memories_a/data/sub

echo "after a power cut a stopped node stays so, and the other one finishes its installation"
equal "$(state stop ab)" stopped
equal "$(state install ab "$(bootstrap "$(service web 777)")" token)" stopped
cut_power
boot
host 'umount /var/lib/memories && rmdir /var/lib/memories'
becomes a ready
run read a | finds '^memories-label third$'
equal "$(host cat /var/lib/memories_a/data/sub/file)" third
runs memories_a-db
equal "$(state read ab) $(pid memories_ab-web)" "stopped 0"
expect 0 run start ab
becomes ab ready
runs memories_ab-web
other=$(pid memories_ab-web)

echo "a claim and a reservation keep others out"
export CLAIM=first RESERVED='port 80'
install m '{}'
CLAIM=second
expect 1 run install m '{}' token
contains "$err" "another node is installed in this node's location"
expect 1 run install n '{}' token
contains "$err" "port 80 belongs to another deployment"
equal "$(state read m) $(state stop m) $(state remove m)" "absent absent absent"
unset CLAIM RESERVED
equal "$(state read m)" ready

echo "the machine's owner removes a node; a mount point is emptied"
host 'mount -t tmpfs data /var/lib/memories_m/data && touch /var/lib/memories_m/data/file'
host /usr/local/lib/memories_m/guest remove_node
prints_nothing host 'cd /var/lib && ls -A memories_m/data && umount memories_m/data && rmdir -p memories_m/data'

echo "a removal leaves the others running, and the last one leaves nothing"
equal "$(state remove a)" absent
equal "$(pid memories_ab-web)" "$other"
host test -x /usr/local/bin/memories-server
equal "$(state remove ab) $(state remove ab)" "absent absent"
is_as_before

echo "a new package's units are off, and the host keeps its policy"
install a '{"packages": [{"name": "haproxy", "commands": ["haproxy"]}, {"name": "openssh-server"}]}'
equal "$(host 'systemctl is-enabled haproxy ssh | xargs') $(pid haproxy)" "disabled enabled 0"
host 'test ! -e /usr/sbin/policy-rc.d && cp /bin/true /usr/sbin/policy-rc.d'
host 'cat >/usr/local/bin/dpkg-query && chmod +x /usr/local/bin/dpkg-query' <<'END'
#!/bin/sh
# As while the host upgrades it.
case $* in *Status*openssh-server) echo unpacked ;; *) exec /usr/bin/dpkg-query "$@" ;; esac
END
install a '{"packages": [{"name": "tini"}, {"name": "openssh-server"}]}'
equal "$(host 'rm /usr/local/bin/dpkg-query && systemctl is-enabled ssh')" enabled
equal "$(state remove a)" absent
host 'cmp /bin/true /usr/sbin/policy-rc.d && test -x /usr/bin/tini'
