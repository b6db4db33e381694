#!/bin/sh
# keys.sh - a site's key and certificate last until a rotation, or until the state directory is lost
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/sites.sh"

command -v jq >/dev/null || skip "jq is not installed"
prepare_sites
build_shop app/shop
cat >shop.yaml <<END
topology: standalone
provider: local
name: shop
config:
  isolation: process
  update: {watch_s: 0}
  network: {domain: shop.test, acme: $acme}
  workload: {directory: ./app, command: ["%p/shop", "%a", "8080", one], ports: [8080], backup: {before: ["true"]}}
END

status_has() { memories status shop | finds -- "$1"; }
key_file() { find "$MEMORIES_STATE_DIR/secrets" -name '????????????????.key' -path '*/sites/*'; }
has_present_key() {
    openssl pkey -pubout -in "$(key_file)" -out public.pem &&
        site_curl shop.test "$address" / --pinnedpubkey public.pem -o /dev/null
}
# orders_are TOTAL WHAT
orders_are() {
    equal "$2: $(acme_certificates)" "$2: $1"
    echo "orders: $2: $1 in all"
}

echo "status says where the name points, and where it should"
set_records a shop.test 192.0.2.1
expect 0 memories deploy shop.yaml --json
address=$(echo "$out" | jq -r .public_ip)
equal "$(echo "$out" | jq -r '.endpoints[0], .dns_records[][]' | xargs)" "https://shop.test shop.test A $address"
wait_until 60 status_has "^Warning: shop.test has no certificate yet: .*192.0.2.1.*$address"
expect 0 memories status shop --exit-code
point_at shop shop.test
wait_until 150 status_has '^shop.test  *valid  *20'
expect 0 has_present_key

expect 0 memories stop shop
expect 0 memories start shop
expect 0 has_present_key
expect 0 memories update shop --set network.domain=other.test
contains "$err" "create the DNS record: other.test A $address"
contains "$err" "remove the DNS record: shop.test A $address"
expect 0 memories rollback shop
wait_until 60 site_curl shop.test "$address" / --pinnedpubkey public.pem -o /dev/null
orders_are 1 "stop, start, update, rollback"

cp public.pem former.pem
expect 0 memories rotate shop --ca --no-wait # a resume in the background does the work
expect 0 memories wait shop
wait_until 150 has_present_key
different "$(cat public.pem)" "$(cat former.pem)" "the key is the same"
orders_are 2 "rotate --ca"

expect 0 memories backup shop shop.backup
expect 1 grep -aF -e "$(sed -n 2p "$(key_file)")" -e 'PRIVATE KEY' shop.backup
expect 0 memories restore shop shop.backup --yes
expect 0 has_present_key
orders_are 2 restore

id=$(memories show shop --json | jq -r .id)
rm -r "$MEMORIES_STATE_DIR"/memories.db* "$MEMORIES_STATE_DIR/secrets"
expect 0 memories recover "$id" shop.yaml
expect 0 status_has '^shop.test  *valid'
expect 0 memories rotate shop --ca
wait_until 150 has_present_key
orders_are 3 recover

expect 0 memories delete shop
prints_nothing find "$MEMORIES_STATE_DIR" -name '*.key' ! -name memories.key -o -name '*.pem'
expect 0 memories deploy --from shop.backup
point_at shop shop.test
wait_until 150 has_present_key
orders_are 4 "deploy --from"
expect 0 memories delete shop
