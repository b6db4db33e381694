#!/bin/sh
# own_certificate.sh - a site's own certificate and an authority's root are checked before anything is created
. "${srcdir:-.}/tests/env.sh"

command -v openssl >/dev/null || skip "openssl is not installed"
cd "$test_dir" || exit 1
for name in own other; do
    expect 0 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=$name \
        -addext 'subjectAltName=DNS:*.own.test,DNS:xn--bcher-kva.test,DNS:a.one.test' -keyout $name.key -out $name.crt
done

# validate NAMES - with site.pem
validate() {
    echo "{topology: standalone, provider: local, config: {workload: {command: [sleep, infinity], ports: [8080]},
           network: {sites: [{names: [$1], certificate: 'secret:own'}]}}}" >shop.yaml
    memories validate shop.yaml --secret own=site.pem
}
# is_refused NAMES WHY
is_refused() {
    expect 3 validate "$1"
    contains "$err" "$2"
    contains "$err" 'config.network.sites[0].certificate'
}

validate_root() {
    memories validate "$srcdir/examples/workloads/domain.yaml" --set network.acme.root="$1"
}
cat own.crt own.key >root.pem
expect 3 validate_root root.pem
contains "$err" "contains a private key"
openssl x509 -in own.crt -outform DER -out root.der
expect 3 validate_root root.der
contains "$err" "not a certificate in PEM"
printf '\357\273\277' | cat - own.crt >root.pem
expect 0 validate_root root.pem

cat own.crt other.key >site.pem
is_refused a.own.test "the private key does not match"
printf %s%s "$(cat own.crt)" "$(cat own.key)" >site.pem
is_refused a.own.test "lacks a line break"

echo "as an editor of Windows saves it, with the key first"
{ printf '\357\273\277' && cat own.key own.crt; } | sed 's/$/\r/' >site.pem
expect 0 validate "'*.own.test', A.Own.Test., Bücher.test"
is_refused "a.own.test, own.test" "does not cover own.test"
is_refused a.b.own.test "does not cover a.b.own.test"
is_refused "'*.one.test'" "does not cover *.one.test"
export MEMORIES_CLOCK_OFFSET_S=200000
is_refused a.own.test "expired at"
