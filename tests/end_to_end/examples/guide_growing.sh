#!/bin/sh
# guide_growing.sh - types the guide's chapter on growing: its shop goes from one Debian 13 host to three managers, and then loses
# a host. A client keeps ordering, and keeps its settings. No acknowledged order is lost.
. "${srcdir:-.}/tests/env.sh"
# shellcheck disable=SC2034 # for stage.sh and hosts.sh
stage_hosts=4 host_peers=10.0.0.11-10.0.0.14
. "$srcdir/tests/end_to_end/examples/guide_setup.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"

# begin_orders WORD
begin_orders() {
    begin_load "https://$domain/orders" --authority "$acme_trusted" --body "$1 SERIAL" --written "$test_dir/$1" --pause 0.3 --patience 30
}

takes_orders() { curl -fs -m 20 -d probe "https://$domain/orders"; }

# has_orders WORD… - each that was acknowledged
has_orders() {
    curl -fsS "https://$domain/orders" | sort >"$test_dir/stored"
    for word; do
        finds . "$test_dir/$word"
        equal "$(sed "s/^/$word /" "$test_dir/$word" | sort | comm -23 - "$test_dir/stored")" ""
    done
}

primary_host() { memories status db | sed -n 's/.* primary .* 10\.0\.0\.1\([1-4]\):5432.*/\1/p'; }

begin_guide
deploy_first_site
chapter database
follow_to 'job clean'
leave_guide
chapter backups
fill_in_keys AKIANODES 'secret of nodes' >~/archive-keys
follow_to 'memories update'
leave_guide
secret=$(memories show shop --reveal ADMIN_TOKEN)

chapter growing
for number in 1 2 3 4; do on_host $number nft insert rule inet owner input iifname docker_gwbridge accept; done
follow_to db.yaml
begin_orders tea
follow_to 'memories update'
end_load "the database's move"

begin_orders milk
follow_to --dry-run
follow_to 'memories migrate'
takes_orders
end_load "the migration"
has_orders tea milk
has_logo
equal "$(memories show shop --reveal ADMIN_TOKEN)" "$secret"
equal "$(acme_certificates)" 1
equal "$(memories run shop --job clean)" "DELETE 0"

echo "the first host is lost, with the database's primary"
set_records a "$domain" "$(host_address 1)" "$(host_address 2)" "$(host_address 3)"
begin_orders sugar
host_cut_power 1
follow_to 'memories status'
wait_until 120 takes_orders
end_load "a lost host"
has_orders tea milk sugar
has_logo

echo "a fourth host takes its place, and no step leaves the shop without its database"
set_records a "$domain" "$(host_address 2)" "$(host_address 3)"
sed -i 's/admin@web3.example.org/&, admin@web4.example.org/' ~/db.yaml memories.yaml
begin_orders lemon
follow_to 'heal db'
lacks 'update shop-previous' "$test_dir/out"
wait_until 20 takes_orders
follow_to 'update shop'
contains "$out" "can't be applied while manager-2 is down"
finish_guide
end_load "the replacement"
has_orders tea milk sugar lemon
memories status shop 2>&1 | lacks 'in `uses`'

echo "a firewall that shuts out the containers is reported"
on_host "$(primary_host)" 'nft add table inet shut; nft "add chain inet shut input { type filter hook input priority 0; iifname docker_gwbridge tcp dport 8008 drop; }"'
wait_until 60 eval 'memories status shop | finds "reach the database.s primary.*docker_gwbridge"'
expect 0 memories update shop memories.yaml
contains "$out" "Status: degraded"

expect 0 memories delete shop-previous --forget # it was on the lost host
