# shellcheck shell=sh disable=SC2154 # srcdir, test_dir: of tests/env.sh
# shop.sh - the site `shop` for machine.sh's server; sourced. It leaves the shell beside the site's directory `app`
#
#     write_project                the directory, shop.yaml and a certificate
#     configure [LINE…]            writes shop.yaml, with these further keys of the workload
#     change_site NAME [MIB]       gives the application another name for its version, and has it hold so much memory
#     deploy; update               these commands, with the time that an emulator needs, and any further options
#     visit [PATH]                 prints the response: the name of the version, and its process
#     store NUMBER; stored         a row and a file for a number; prints those that have both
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
    keep: [uploads]
    health: {path: /, start_period_s: 300}
    services: {web: python3 shop.py}
END
    [ $# = 0 ] || printf '    %s\n' "$@" >>shop.yaml
}

change_site() { echo "$1 ${2:-0}" >app/version; }
deploy() { memories deploy shop.yaml --secret site=site.pem --timeout 20m "$@"; }
update() { memories update shop shop.yaml --timeout 10m "$@"; }
visit() { curl -sSf --noproxy '*' -m 100 --cacert site.crt --resolve shop.test:443:10.0.0.11 "https://shop.test${1:-/}"; }
store() { curl -sSf --noproxy '*' -m 20 --cacert site.crt --resolve shop.test:443:10.0.0.11 -X POST "https://shop.test/$1"; }
stored() { visit /stored; }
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

write_project() {
    mkdir app
    cp "$srcdir/tests/vm/shop.py" app
    echo 'cut -d " " -f 1 version >built' >app/build.sh
    echo "psql -c 'CREATE TABLE IF NOT EXISTS numbers (number bigint)'" >app/migrate.sh
    change_site first
    configure

    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=shop.test \
        -addext subjectAltName=DNS:shop.test -keyout site.key -out site.crt 2>/dev/null
    cat site.crt site.key >site.pem
}
