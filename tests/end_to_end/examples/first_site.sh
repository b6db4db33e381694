#!/bin/sh
# first_site.sh - types the README's first example: a Django project with PostgreSQL goes to a booted host by ssh and gets its
# certificate; a version with a migration loses no request; a backup brings the orders back
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/django_site.sh"

# The section's indented lines, and the command that its text says to run.
sed -n '/^## Your application on a rented server/,/^## /{ s/^    //p; s/^Run `\(memories [^`]*\)`.*/\1/p; }' \
    "$srcdir/README.md" >"$test_dir/commands"

# type_next BEGINNING - runs the README's next command, which has to begin so
type_next() {
    typed=$(sed -n 1p "$test_dir/commands")
    sed -i 1d "$test_dir/commands"
    case $typed in "$1"*) ;; *) fail "the README's next command is not $1: $typed" ;; esac
    echo "\$ $typed"
    expect 0 eval "$typed"
}

# The host has the README's address, in the test's own network.
rent_server() {
    site=203.0.113.7
    start_acme 10.0.0.1
    hosts_start 1
    on_host 1 ip address add $site/32 dev eth0
    ip route add $site dev hosts
    set_records a shop.example.org $site
    printf '%s\n' '127.0.0.1 localhost' "$site shop.example.org" >"$test_dir/names"
    mount --bind "$test_dir/names" /etc/hosts
    export no_proxy='*'
    stand_in_for_pypi 1
    forget_host_keys
}

# shellcheck disable=SC2119 # no further packages
site_network
rent_server
export HOME="$test_dir/home"
mkdir -p ~/shop
cd ~/shop
start_project

type_next ssh
type_next 'memories init'
use_test_authority
type_next 'memories deploy'
wait_until 30 visit /orders
visit /static/admin/css/base.css | finds body # the build has collected it
type_next 'memories status'
echo "$out" | finds '^shop.example.org  *valid'

add_column
begin_orders tea
type_next 'memories deploy'
nothing_lost "a version with a migration"
has_orders tea
equal "$(memories run shop -- psql -Atc 'SELECT count(note) FROM shop_order')" 0
equal "$(cat "$test_dir/commands")" ""

saved=$(orders)
expect 0 memories backup shop ~/shop.backup
expect 0 memories run shop -- psql -c 'DELETE FROM shop_order'
visit /orders -o /dev/null -d 'too late'
equal "$(orders)" 'too late'
expect 0 memories restore shop ~/shop.backup
wait_until 30 visit /orders -o /dev/null
equal "$(orders)" "$saved"
equal "$(acme_certificates)" 1
