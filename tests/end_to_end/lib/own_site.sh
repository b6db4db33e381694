# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# own_site.sh - sites on local with a certificate of their own, in a network that has its own /etc/hosts; sourced
. "$srcdir/tests/end_to_end/lib/cloud.sh"

# prepare_own_site [ARGUMENT…] - first of all. site.pem and site.crt are for shop.test and the names below it.
prepare_own_site() {
    command -v haproxy >/dev/null || skip "haproxy is not installed"
    cloud_alone "$@"
    cd "$test_dir" || exit 1
    echo "127.0.0.1 localhost" >hosts
    mount --bind hosts /etc/hosts || skip "/etc/hosts can't be replaced"
    expect 0 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=shop.test \
        -addext 'subjectAltName=DNS:shop.test,DNS:*.shop.test' -keyout site.key -out site.crt
    cat site.crt site.key >site.pem
    mkdir app
    cp "$srcdir/tests/end_to_end/sites/pages.py" app
}

# deploy_own_site FILE - and makes its records; $address is the node's
deploy_own_site() {
    expect 0 memories deploy "$1" --secret site=site.pem
    address=$(echo "$out" | sed -n 's/^DNS Record: shop.test A //p')
    echo "$out" | sed -n 's/^DNS Record: \(.*\) A \(.*\)/\2 \1/p' >>hosts
}
