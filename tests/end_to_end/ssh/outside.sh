#!/bin/sh
# outside.sh - the provider builds on the installed kit alone, and reads all forms of hosts
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
hosts_start 2
cd "$test_dir"
cp -r "$srcdir/plugins/providers/ssh" source
chmod -R u+w source
rm -f source/*.*.c
# as_c DECLARATION FILE
as_c() { echo "$1 =" && sed 's/[\\"]/\\&/g; s/.*/"&\\n"/' "$2" && echo ';'; }
as_c 'const char *const ssh_description' source/ssh.json >source/texts.c
find source -name '*.sh' | while read -r script; do
    as_c "const char script_$(basename "$script" .sh)[]" "$script"
done >>source/texts.c
mkdir plugins
# shellcheck disable=SC2046 # words
${CC:-cc} -Werror -D_GNU_SOURCE -shared -fPIC -fvisibility=hidden -Wl,-z,defs,-z,now,-z,nodelete -o plugins/provider-ssh.so source/*.c \
    $(PKG_CONFIG_PATH=$builddir/core pkg-config --cflags --libs memories-kit)
export MEMORIES_PLUGIN_PATH="$test_dir/plugins:$builddir/plugins/topologies/standalone/.libs"

# plan CODE HOSTS
plan() {
    printf 'topology: standalone\nprovider: ssh\nconfig: {hosts: [%s], workload: {command: [sleep, "999"]}}\n' "$2" >app.yaml
    expect "$1" memories plan app.yaml --json
}
for wrong in -V root@-V '"host1 true"' '"host1:22"' '"ssh://"' root@; do
    plan 3 "$wrong"
    contains "$out$err" "this is not a valid SSH destination"
done
plan 3 'guest@host2, host1, host1, admin@10.0.0.11'
contains "$out$err" "host1 (a spare): the host is listed twice"
contains "$out$err" "the host has the same address as host1, 10.0.0.11"
contains "$out$err" "- guest@host2: "
[ ! -e /proc/net/if_inet6 ] || plan 0 '{ssh: "admin@fd00::11", address: 10.0.0.11}'
on_host 1 "sed -i '1i echo welcome; printf back' /home/admin/.bashrc"
plan 0 admin@host1
contains "$out$err" "the host's login prints text"

echo "that text does not get into a backup"
expect 0 memories deploy app.yaml --name greeted
memories exec greeted -- cp /bin/sh kept
expect 0 memories backup greeted backup
memories exec greeted -- rm kept
expect 0 memories restore greeted backup --yes
memories exec greeted -- cmp /bin/sh kept
memories exec greeted -- find . -mindepth 1 -delete # a loss just after a restore is noticed too
memories exec greeted -- touch new
expect 1 memories backup greeted backup
contains "$err" "data is lost (files)"
expect 0 memories delete greeted --yes

echo "the user's jump host and shared connections count, and a session's settings don't"
printf '%s\n' 'Host inner' 'HostName 10.0.0.11' 'ProxyJump host2' 'RemoteCommand false' 'RequestTTY force' \
    "ControlPath $test_dir/own" 'ControlMaster auto' 'ControlPersist 300' >>"$hosts_dir/ssh_config"
plan 0 inner
expect 0 memories deploy app.yaml --name app
word=$(printf '%s\n%s' "it's \\n \\\\ \$HOME!x" '%s \c')
equal "$(memories exec app -- printf %s "$word")" "$word"
expect 0 ssh -O exit inner
sed -i '/^ControlPersist 300$/d' "$hosts_dir/ssh_config" # the first login would not end while the relay shares it
expect 0 memories status app
[ ! -e "$test_dir/own" ] || fail "a connection that does not persist was shared"
expect 0 memories delete app --yes
