# shellcheck shell=sh disable=SC2034,SC2154 # variables are shared with tests/env.sh and swarm.sh
# cases.sh - deployments on provider-literal.c, as compiled for a released ABI; sourced after tests/env.sh
#
# try ABI:CASE… runs the functions case_CASE. The script that sources this starts again in a network of its own.
. "$srcdir/tests/end_to_end/lib/acme.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

if [ -z "${MEMORIES_TEST_LITERAL:-}" ]; then
    can_isolate || skip "nodes can't have namespaces here: $why_not"
    for program in curl openssl useradd /usr/bin/python3; do
        command -v $program >/dev/null || skip "$program is not installed"
    done
    mkdir "$test_dir/upper" "$test_dir/work"
    unshare -m mount -t overlay -o "lowerdir=/etc,upperdir=$test_dir/upper,workdir=$test_dir/work" none /etc ||
        skip "$test_dir can't hold an overlay"
    network='ip link set lo up && ip link add private up type bridge && ip link add public up address 2:0:0:0:1:1 type bridge &&
        ip address add 198.51.100.1/24 dev public'
    unshare -n sh -c "$network" || skip "the kernel has no bridges"
    MEMORIES_TEST_LITERAL=yes unshare -n sh -c "$network"' && exec "$@"' sh /bin/sh "$0" "$@" || has_told_why=$?
    exit "${has_told_why:-0}"
fi

cd "$test_dir" || exit 1
mkdir -m 700 plugins
MEMORIES_PLUGIN_PATH=$test_dir/plugins:$MEMORIES_PLUGIN_PATH
machine_program=$srcdir/tests/abi/literal/machine.py
id=one
node1=198.51.100.11

# need PROGRAM…
need() { for program; do command -v "$program" >/dev/null || skip "$program is not installed"; done; }

# distinct_abis - the released ones, with `today` in place of the one that has today's minor
distinct_abis() {
    minor=$(grep '^#define MEMORIES_ABI_MINOR ' "$srcdir/include/memories/plugin.h")
    for released in "$srcdir"/tests/abi/[0-9]*; do
        grep -qFx "$minor" "$released/memories/plugin.h" || echo "${released##*/}"
    done
    echo today
}

# compile [SED_SCRIPT] - the provider for $abi, which is that of a release, or `today`
compile() {
    if [ "$abi" = today ]; then headers=$srcdir/include; else headers=$srcdir/tests/abi/$abi; fi
    sed "${1:-}" "$srcdir/tests/abi/literal/provider-literal.c" |
        ${CC:-cc} -std=gnu17 -Wall -Wextra -Werror -shared -fPIC -Wl,-z,defs -I"$headers" \
            -DMACHINE_PROGRAM="\"$machine_program\"" -x c - -ljson-c -o plugins/provider-literal.so
}

show_logs() {
    [ "$test_status" = 0 ] || find "$MEMORIES_STATE_DIR/literal" -maxdepth 3 -name '*.log' -exec tail -v -n 15 {} + >&2
}
at_exit show_logs

# configure TOPOLOGY - the rest of `config` is on standard input
configure() {
    printf 'topology: %s\nprovider: literal\nname: one\nconfig:\n  update: {watch_s: 0}\n' "$1" >one.yaml
    sed 's/^/  /' >>one.yaml
}

deploy() {
    expect 0 memories deploy one.yaml --timeout 400 --keep-on-failure "$@"
    contains "$out" 'Status: running'
}

# serves TEXT CURL_ARGUMENT…
serves() {
    text=$1
    shift
    answer=$(curl -sf --max-time 20 "$@") || return 1
    [ "$answer" = "$text" ]
}

# Since 1.2 a provider can have `enter` and `local_data`.
can_enter() { [ "$abi" != 1.0 ] && [ "$abi" != 1.1 ]; }

try() {
    for pair; do
        echo "$pair"
        [ "${abi:-}" = "${pair%:*}" ] || { abi=${pair%:*}; compile; }
        "case_${pair#*:}"
        prints_nothing find "$MEMORIES_STATE_DIR/literal" -maxdepth 4 -path '*/elsewhere/*'
        expect 0 memories delete one
        prints_nothing ls "$MEMORIES_STATE_DIR/literal"
    done
}

# ---- The cases ----

# What docs/topologies/standalone.md promises a workload that is in the bootstrap.
case_workload() {
    configure standalone <<'END'
workload:
  files: [{path: "%c/motd", content: "100%%"}]
  commands: [[sh, -c, 'echo "$PWD" >command && chmod 644 command && test -d "$0"', "%l"]]
  services:
    - name: web
      command: [sh, -c, 'echo $(cat command) "$HOME" $LANG $(cat "$0") $(stat -c %%a "$0") $(which useradd) >index.html &&
                         exec python3 -m http.server --bind %a 8080', "%c/motd"]
    - name: odd
      command: [python3, -c, 'import http.server, os; open("odd", "w").write(os.environ["discovery.type"]);
                              os.chmod("odd", 0o644); os.execl("/bin/sleep", "sleep", "infinity")']
      environment: {discovery.type: single}
  ports: [8080]
  health: {path: /}
END
    deploy
    wait_until 20 serves '/srv/data /srv/data C.UTF-8 100% 644 /usr/sbin/useradd' "http://$node1:8080/"
    wait_until 20 serves single "http://$node1:8080/odd"
}

# A shipment, a database, and a gateway before two versions.
case_application() {
    need haproxy pg_ctlcluster
    mkdir -p app
    echo first >app/index.html
    configure standalone <<'END'
workload:
  directory: app
  database: postgresql
  release: psql "$DATABASE_URL" -c 'CREATE TABLE IF NOT EXISTS releases (n serial); INSERT INTO releases DEFAULT VALUES'
  services:
    web: psql -XAtc 'SELECT count(*) FROM releases' >%d/count && cat index.html %d/count >%d/index.html && cd %d &&
         exec python3 -m http.server --bind %a $PORT
  ports: [8080]
END
    deploy
    wait_until 20 serves "$(printf 'first\n1')" "http://$node1:8080/"
    if can_enter; then expect 0 memories backup one one.backup; fi
    echo second >app/index.html
    expect 0 memories update one one.yaml
    wait_until 20 serves "$(printf 'second\n2')" "http://$node1:8080/"
    can_enter || return 0
    expect 0 memories exec one --service web -- psql -XAtc 'CREATE TABLE later ()'
    expect 0 memories restore one one.backup
    expect 0 memories exec one --service web -- psql -XAtc "SELECT tablename FROM pg_tables WHERE schemaname = 'public'"
    equal "$out" releases
    rm one.backup
}

# The gateway listens below port 1024, and is not root where the provider has accounts.
case_site() {
    need haproxy
    expect 0 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=shop.test \
        -addext subjectAltName=DNS:shop.test -keyout site.key -out site.crt
    cat site.crt site.key >site.pem
    configure standalone <<'END'
network: {sites: [{names: [shop.test], certificate: "secret:site"}]}
workload:
  command: [sh, -c, 'echo shop >index.html && exec python3 -m http.server --bind %a 8080']
  ports: [8080]
  health: {path: /}
END
    deploy --secret site=site.pem
    wait_until 20 serves shop --cacert site.crt --resolve "shop.test:443:$node1" https://shop.test/
    can_enter || return 0
    expect 0 memories exec one -- sh -c 'stat -c %U $(dirname $(grep -lsx haproxy /proc/[0-9]*/comm)) | sort -u'
    equal "$out" memories-memories-gateway
}

# A build, and jobs: by the timetable, and on request.
case_build() {
    mkdir -p source
    echo first >source/text
    configure standalone <<'END'
workload:
  directory: source
  build: {command: 'mkdir site && tr a-z A-Z <text | tee site/index.html', output: [site]}
  command: cp site/index.html %d && cd %d && exec python3 -m http.server --bind %a $PORT
  jobs:
    often: {at: "* * * * *", command: cp site/index.html %d/job}
    rare: {at: "0 3 29 2 *", command: cat site/index.html}
  ports: [8080]
END
    deploy --verbose
    contains "$err" FIRST
    wait_until 20 serves FIRST "http://$node1:8080/"
    echo second >source/text
    expect 0 memories update one one.yaml
    wait_until 20 serves SECOND "http://$node1:8080/"
    wait_until 90 serves SECOND "http://$node1:8080/job"
    can_enter || return 0
    equal "$(memories run one --job rare)" SECOND
    equal "$(memories run one -- cat text)" second
}

case_domain() {
    need haproxy
    [ -n "${acme_root:-}" ] || start_acme 198.51.100.1
    set_records a shop.test $node1
    configure standalone <<END
network: {domain: shop.test, acme: {directory: "$acme_directory", root: $acme_root, resolver: "$acme_resolver"}}
workload:
  command: [sh, -c, 'echo shop >index.html && exec python3 -m http.server --bind %a 8080']
  ports: [8080]
END
    deploy
    wait_until 120 serves shop --cacert "$acme_trusted" --resolve "shop.test:443:$node1" https://shop.test/
}

case_server() {
    need haproxy
    echo 'server: {}' | configure standalone
    deploy
    meet_server
    remember hail
}

etcd_post() (
    eval "$(memories env one)"
    curl -sSf --max-time 60 --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" \
        "https://$1:2379/v3/kv/$2" -d "$3"
)

case_consensus() {
    need etcd
    echo 'consensus: {min_nodes: 3}' | configure consensus
    deploy
    etcd_post $node1 put '{"key": "a2V5", "value": "aGFpbA=="}' | finds revision
    expect 0 memories stop one
    expect 0 memories start one
    etcd_post 198.51.100.13 range '{"key": "a2V5"}' | finds aGFpbA==
    can_enter || return 0
    expect 0 memories exec one -- ls etcd
    equal "$out" member
}

case_swarmed() {
    need_swarm
    configure swarmed <<'END'
swarm: {manager_nodes: 1, worker_nodes: 1}
server: {replicas: 1}
END
    deploy
    wait_until 20 is_running
    notes_work hail
}

sql() (
    eval "$(memories env one)"
    psql -XAtq -v ON_ERROR_STOP=1 -c "$1" "$DATABASE_URL"
)

case_postgres() {
    need etcd patroni pg_ctlcluster psql
    echo 'postgres: {nodes: 3}' | configure postgres
    deploy
    sql "CREATE TABLE notes AS SELECT 'hail' note"
    equal "$(sql 'SELECT note FROM notes')" hail
    can_enter || return 0
    expect 0 memories backup one one.backup
    if [ -n "${restores_postgres:-}" ]; then
        sql 'DELETE FROM notes'
        expect 0 memories restore one one.backup --yes
        equal "$(sql 'SELECT note FROM notes')" hail
    fi
    rm one.backup
}

case_uses() {
    need etcd patroni pg_ctlcluster psql
    echo 'postgres: {nodes: 3}' | configure postgres
    deploy
    sql "CREATE TABLE notes AS SELECT 'hail' note"
    configure standalone <<'END'
uses: [{name: one, database: app}]
workload:
  command: psql "$DATABASE_URL" -XAtc 'SELECT note FROM notes' >index.html && exec python3 -m http.server --bind %a $PORT
  ports: [8080]
END
    deploy --name user
    wait_until 60 serves hail http://198.51.100.21:8080/
    expect 0 memories delete user
}

# has_nothing_to_do - neither by the plan, nor on the machine
has_nothing_to_do() {
    before=$(cat "$MEMORIES_STATE_DIR"/literal/*/node1/machine.json "$MEMORIES_STATE_DIR"/literal/*/node1/pid)
    expect 0 memories update one one.yaml
    equal "$(cat "$MEMORIES_STATE_DIR"/literal/*/node1/machine.json "$MEMORIES_STATE_DIR"/literal/*/node1/pid)" "$before"
}

# A node keeps the form of its bootstrap until that changes. With plain_bootstraps, it gets what releases up to 1.0.0 gave
# to every provider.
case_existing() {
    promise='s/{\\"version\\": 1, \\"summary/{\\"plain_bootstraps\\": true, \\"version\\": 1, \\"summary/'
    configure standalone <<'END'
workload:
  commands: [[mkdir, -p, "%d"]]
  command: [sh, -c, 'echo "$PWD" >%d/index.html && exec python3 -m http.server --directory %d --bind %a 8080']
  ports: [8080]
  health: {path: /}
END
    compile "$promise"
    deploy
    deployment=$(id_in "$out")
    serves /srv/elsewhere "http://$node1:8080/"
    compile
    has_nothing_to_do

    rm "$MEMORIES_STATE_DIR"/memories.db*
    expect 0 memories recover "$deployment" one.yaml
    has_nothing_to_do

    echo '    environment: {NEW: variable}' >>one.yaml
    expect 0 memories update one one.yaml
    serves /srv/data "http://$node1:8080/"
    equal "$(pick 'd["inputs"]["bootstrap"]["commands"]' "$(cat "$MEMORIES_STATE_DIR"/literal/*/node1/machine.json)")" \
        "[['mkdir', '-p', '%d']]"
    compile "$promise"
    has_nothing_to_do
    compile
}

# try_on_each_abi CASE…
try_on_each_abi() {
    for each_abi in $(distinct_abis); do
        for each_case; do try "$each_abi:$each_case"; done
    done
}
