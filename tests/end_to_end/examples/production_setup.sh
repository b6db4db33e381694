# shellcheck shell=sh disable=SC2154 # what tests/env.sh and lib/ define
# production_setup.sh - the servers of production.sh; sourced
. "$srcdir/tests/end_to_end/lib/packages.sh"

# ---- Servers ----

# name_hosts - the site's record, and the servers' names
name_hosts() {
    site=$(host_address 1)
    set_records a shop.example.org "$site"
    cat >"$test_dir/names" <<END
127.0.0.1 localhost
$site shop.example.org
$(host_address 1) web1.example.org
$(host_address 2) db1.example.org
$(host_address 3) db2.example.org
$(host_address 4) db3.example.org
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

# ---- All of it ----

prepare_world() {
    for program in psql jq; do command -v $program >/dev/null || skip "$program is not installed"; done
    site_network patroni
    start_seaweedfs
    start_acme 10.0.0.1
    hosts_start 4
    name_hosts
    mount --bind "$test_dir/names" /etc/hosts
    export no_proxy='*'
    stand_in_for_pypi 1
    for number in 1 2 3 4; do describe_host $number >"$test_dir/before$number"; done
    forget_host_keys
    use_chosen_installation
}
