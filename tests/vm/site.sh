# shellcheck shell=sh disable=SC2154 # srcdir, test_dir, builddir: of tests/env.sh
# site.sh - leaves the site `shop` running on machine.sh's server, behind ufw, and the shell beside its directory `app`; sourced
#
# The first test of a build deploys it, and saves the machine in MEMORIES_VM_DIR/site. The others begin from there.
#
#     configure [LINE…]            writes shop.yaml, with these further keys of the workload
#     change_site NAME [MIB]       gives the application another name for its version, and has it hold so much memory
#     update                       `memories update`, with the time that an emulator needs
#     visit [PATH]                 prints the response: the name of the version, and its process
#     begin_visits; end_visits     a visitor who never tries again. $failed_visits and $longest_visit_s are the result
. "$srcdir/tests/vm/machine.sh"
cd "$test_dir" || exit

configure() {
    cat >shop.yaml <<END
name: shop
topology: standalone
provider: ssh
config:
  hosts: [server]
  network: {sites: [{names: [shop.test], certificate: "secret:site"}]}
  update: {watch_s: 0}
  workload:
    directory: app
    build: {command: sh build.sh}
    release: sh migrate.sh
    database: postgresql
    health: {path: /, start_period_s: 300}
    services: {web: python3 shop.py}
END
    [ $# = 0 ] || printf '    %s\n' "$@" >>shop.yaml
}

change_site() { echo "$1 ${2:-0}" >app/version; }
update() { memories update shop shop.yaml --timeout 10m; }
visit() { curl -sSf --noproxy '*' -m 100 --cacert site.crt --resolve shop.test:443:10.0.0.11 "https://shop.test${1:-/}"; }
serves() { answer=$(visit 2>/dev/null) && [ "${answer%% *}" = "$1" ]; }

begin_visits() {
    : >visits
    while [ -e visits ]; do
        began_s=$(date +%s)
        result=ok
        visit >/dev/null || result=failed
        [ ! -e visits ] || echo "$result $(($(date +%s) - began_s))" >>visits.log
        sleep 1
    done &
    visitor=$!
}

# shellcheck disable=SC2034 # for the tests
end_visits() {
    rm visits
    wait "$visitor"
    finds ok visits.log
    failed_visits=$(matching failed visits.log | wc -l)
    longest_visit_s=$(cut -d ' ' -f 2 visits.log | sort -n | tail -n 1)
    echo "visits: $(wc -l <visits.log), of which $failed_visits failed; the longest took $longest_visit_s s"
    rm visits.log
}

deploy_site() {
    mkdir app
    cp "$srcdir/tests/vm/shop.py" app
    echo 'date >built' >app/build.sh
    echo true >app/migrate.sh
    change_site first
    configure
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=shop.test \
        -addext subjectAltName=DNS:shop.test -keyout site.key -out site.crt 2>/dev/null
    cat site.crt site.key >site.pem

    vm_create
    vm_boot
    on_vm 'ufw allow 22/tcp && ufw allow 80/tcp && ufw allow 443/tcp && ufw --force enable' >/dev/null
    memories deploy shop.yaml --secret site=site.pem --timeout 20m
    on_vm sync
}

saved_site=$MEMORIES_VM_DIR/site
build_digest=$(cat "$vm_image/recipe" "$srcdir"/tests/vm/site.sh "$srcdir"/tests/vm/shop.py "$builddir"/core/.libs/*.so \
    "$builddir"/plugins/providers/ssh/.libs/*.so "$builddir"/plugins/topologies/standalone/.libs/*.so "$MEMORIES_GATEWAY_PROGRAM" | cksum)
if [ "$(cat "$saved_site/digest" 2>/dev/null)" = "$build_digest" ]; then
    cp -a "$saved_site/files/." .
    vm_resume "$saved_site"
else
    rm -rf "$saved_site"
    mkdir -p "$saved_site/files"
    deploy_site
    vm_save "$saved_site"
    cp -a app shop.yaml site.crt state "$saved_site/files"
    echo "$build_digest" >"$saved_site/digest"
fi
wait_until 60 serves first
