# shellcheck shell=sh disable=SC2154 # what tests/env.sh and lib/ define
# production_setup.sh - the servers, operators and project of production.sh; sourced
. "$srcdir/tests/end_to_end/lib/packages.sh"

# ---- Servers ----

# point_at N - the site's record, and the servers' names
point_at() {
    site=$(host_address "$1")
    set_records a shop.example.org "$site"
    cat >"$test_dir/names" <<END
127.0.0.1 localhost
$site shop.example.org
$(host_address 1) web1.example.org
$(host_address 2) web2.example.org
$(host_address 3) db1.example.org
$(host_address 4) db2.example.org
$(host_address 5) db3.example.org
END
}

# describe_host N
describe_host() {
    host_files "$1"
    on_host "$1" 'ss -Hltun | tr -s " " | sort; cat /etc/passwd /etc/group; systemctl list-unit-files --state enabled --no-legend | tr -s " "'
}

# is_as_before N - but for packages: their files, and what their own scripts make
is_as_before() {
    on_host "$1" 'cat /var/lib/dpkg/info/*.list' >"$test_dir/packaged"
    describe_host "$1" | sort >"$test_dir/after"
    lacks 'memories[_.]' "$test_dir/after"
    equal "$(sort "$test_dir/before$1" | comm -3 - "$test_dir/after" |
        awk 'NR == FNR { packaged[$0]; next } !($1 in packaged || $3 in packaged)' "$test_dir/packaged" - |
        matching -vE -e '/(etc|var/lib|var/log)/(apt|dpkg|ucf|alternatives|postgresql|pgbackrest|etcd)' -e '/etc/(ssl/|rc.\.d/K)' \
            -e '/etc/(passwd|group|g?shadow)$' -e '^.(postgres|ssl-cert|haproxy|etcd):')" ""
}

# ---- Operators ----

# become NAME N - in the directory ~/shop, on a machine with the address 10.0.0.N
become() {
    export HOME="$test_dir/$1"
    unset MEMORIES_STATE_DIR XDG_RUNTIME_DIR
    # shellcheck disable=SC2034 # the default, for the cleaning up
    MEMORIES_STATE_DIR=$HOME/.local/state/memories
    mkdir -p ~/shop
    cd ~/shop || exit 1
    ln -sfn ~ "$test_dir/work" # where the files of the page go
    ip address add "10.0.0.$2/32" dev hosts
    ip route replace 10.0.0.0/24 dev hosts src "10.0.0.$2"
}

# ---- All of it ----

prepare_world() {
    for program in psql jq; do command -v $program >/dev/null || skip "$program is not installed"; done
    site_network patroni
    start_seaweedfs
    start_acme 10.0.0.1
    hosts_start 5
    point_at 1
    mount --bind "$test_dir/names" /etc/hosts
    export no_proxy='*'
    for number in 1 2; do stand_in_for_pypi $number; done
    for number in 2 3 4 5; do describe_host $number >"$test_dir/before$number"; done
    forget_host_keys
    [ -z "${MEMORIES_TEST_PACKAGES:-}" ] || use_packages "$MEMORIES_TEST_PACKAGES"
}
