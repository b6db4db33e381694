#!/bin/sh
# first_site.sh - the README's commands, from a new Django project to trusted HTTPS on a host that has only sshd and sudo;
# beside them, the same packages installed by hand on a second such host
#
# CACHE is the directory of bare_debian.sh. Only filling it needs the internet. The hosts' disks lie there too.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/acme.sh"
cache=$(realpath -m "${CACHE:-$builddir/bench/bare-debian}") domain=shop.example.org
[ "$(id -u)" -eq 0 ] || skip "not root"
for program in debootstrap systemd-nspawn ssh; do command -v $program >/dev/null || skip "$program is not installed"; done
need_acme
expect 0 sh "$srcdir/bench/bare_debian.sh" "$cache"
export MEMORIES_MACHINE_ROOT="$cache/root"
hosts_bridge "$@"
cd "$test_dir"

# ---- Two hosts, a mirror, an authority and a project ----

# Not in memory as in the tests: dpkg waits for the disk a lot.
disks=$(mktemp -d "$cache/disks.XXXXXX")
remove_disks() { rm -rf --one-file-system "$disks"; }
at_exit remove_disks
mount --bind "$disks" "$hosts_dir"
hosts_start 2
for number in 1 2; do
    echo 'deb http://10.0.0.1:8080/debian bookworm main' | on_host $number 'cat >/etc/apt/sources.list'
    printf '%s\n' '[global]' 'no-index = yes' 'find-links = http://10.0.0.1:8080/wheels/' 'trusted-host = 10.0.0.1' |
        on_host $number 'cat >/etc/pip.conf'
done
setpriv --pdeathsig KILL python3 -m http.server --bind 10.0.0.1 --directory "$cache/served" 8080 >mirror.log 2>&1 &
wait_until 20 curl -fsI --noproxy '*' -o /dev/null http://10.0.0.1:8080/
start_acme 10.0.0.1
set_records a $domain "$(host_address 1)"

PYTHONPATH=$cache/python/usr/lib/python3/dist-packages python3 -B -m django startproject shop
printf '%s\n' Django gunicorn psycopg2-binary whitenoise >shop/requirements.txt
cd shop

# ---- The measurement ----

now() { date +%s.%3N; }
row() { awk -v name="$1" "BEGIN { printf \"%-52s %6.1f $3\\n\", name, $2 }"; }

# measure NAME COMMAND…
measure() {
    name=$1 began=$(now)
    shift
    expect 0 "$@"
    ended=$(now)
    row "$name" "$ended - $began" s
    total="$total + $ended - $began"
}

deploy() { memories deploy memories.yaml 2>&1 | while read -r line; do echo "$(now) $line"; done; }

# Each step lasts until deploy tells of the next. One that was too short for that counts to the step before it.
print_steps() {
    echo "$out" | awk -v since="$began" '
        function begin(next_step) {
            if (!seen[next_step]++) { printf "    %-48s %6.1f s\n", step, $1 - since; step = next_step; since = $1 }
        }
        BEGIN { step = "checks, packages, accounts and units" }
        /sending files to node1/ { begin("upload") }
        /running the build/ { begin("build: venv, pip, static files") }
        /running command/ { begin("commands") }
        /running the start of the database/ { begin("database") }
        /running the release command/ { begin("migrations") }
        /waiting until the deployment is healthy/ { begin("start and health checks") }
        END { begin("") }'
}

# fetched_bytes HOST DIRECTORY
fetched_bytes() {
    sed -n "s|^$(host_address "$1") .*\"GET \(/$2/.*[^/]\) HTTP.* 200 .*|$cache/served\1|p" ../mirror.log |
        sed 's/%2b/+/g; s/%7e/~/g' | xargs -d '\n' cat | wc -c
}

# cpu_s HOST: of its processes and their ended children. Other work on this machine changes it less than the wall time.
cpu_s() {
    on_host "$1" 'cat /proc/[0-9]*/stat 2>/dev/null || :' |
        awk -v hertz="$(getconf CLK_TCK)" '{ sub(/.*\) /, ""); sum += $12 + $13 + $14 + $15 } END { print sum / hertz }'
}

total=0 cpu_before_s=$(cpu_s 1)
measure 'ssh HOST true' ssh admin@host1 true
measure 'memories init' memories init --name shop --provider ssh --set 'hosts=[admin@host1]' --set network.domain=$domain \
    --set "network.acme={directory: '$acme_directory', root: '$acme_root', resolver: '$acme_resolver'}"
measure 'memories deploy' deploy
print_steps
packages_s=$(print_steps | awk '/packages/ { print $(NF - 1) }')
measure 'until curl trusts the certificate' site_curl $domain "$(host_address 1)" /admin/login/ \
    --retry 300 --retry-delay 1 --retry-all-errors
contains "$out" 'Django site admin'
measure 'memories status' memories status shop
echo "$out" | finds "^$domain  *valid"
whole_s=$total
row 'in all' "$whole_s" s
row 'CPU time of the host' "$(cpu_s 1) - $cpu_before_s" s

packages=$(on_host 1 apt-mark showmanual | grep -vxF "$(on_host 2 apt-mark showmanual)" | xargs)
measure 'the same packages by hand' ssh admin@host2 \
    "sudo apt-get update && sudo DEBIAN_FRONTEND=noninteractive apt-get -y --no-install-recommends install $packages"
awk "BEGIN { by_hand = $ended - $began
    printf \"beside that, the step with the packages takes %.2f times as long, and the whole way %.2f\\n\",
        $packages_s / by_hand, ($whole_s) / by_hand }"
row 'fetched by apt' "$(fetched_bytes 1 debian) / 1e6" MB
row 'fetched by apt, by hand' "$(fetched_bytes 2 debian) / 1e6" MB
row 'fetched by pip' "$(fetched_bytes 1 wheels) / 1e6" MB
echo "runs of apt-get install: $(on_host 1 grep -c ^Commandline /var/log/apt/history.log), for $packages"
