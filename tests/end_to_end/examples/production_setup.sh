# shellcheck shell=sh disable=SC2154 # what tests/env.sh and lib/ define
# production_setup.sh - the servers, operators and project of production.sh; sourced

# ---- memories ----

# use_packages DIRECTORY - its .deb files lie over /usr, in this test's mount namespace, and nothing leads to the build
use_packages() {
    for package in "$1"/*.deb; do dpkg-deb --extract "$package" "$test_dir/packages"; done
    mount -t overlay -o "lowerdir=$test_dir/packages/usr:/usr" packages /usr
    unset MEMORIES_PLUGIN_PATH MEMORIES_LIBEXEC_DIR MEMORIES_IMAGE_DIR MEMORIES_SERVER_PROGRAM MEMORIES_WORKER_PROGRAM LD_LIBRARY_PATH
    PATH=$(echo "$PATH" | tr : '\n' | grep -vF -e "$builddir/cli" -e "$builddir/sdk" | paste -sd :)
    # shellcheck disable=SC2034 # for agent_start alone
    MEMORIES_LIBEXEC_DIR=/usr/libexec/memories
    equal "$(command -v memories)" /usr/bin/memories
}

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

# stand_in_for_pypi N - pip finds wheels there that are made of Debian's packages
stand_in_for_pypi() {
    on_host "$1" sh -e <<'END'
printf '%s\n' '[global]' 'no-index = true' 'find-links = /srv/wheels' >/etc/pip.conf
for name in django asgiref sqlparse tz gunicorn whitenoise psycopg2; do
    dpkg-deb --extract /srv/packages/python3-${name}_*.deb /srv/unpacked
done
rm -r /srv/unpacked/usr/lib/python3/dist-packages/django/contrib/*/locale
END
    on_host "$1" 'python3 - /srv/unpacked/usr/lib/python3/dist-packages /srv/wheels && rm -r /srv/unpacked' <"$srcdir/bench/wheels.py"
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
        matching -vE -e '/(etc|var/lib|var/log)/(apt|dpkg|ucf|alternatives|postgresql|etcd)' -e '/etc/(ssl/|rc.\.d/K)' \
            -e '/etc/(passwd|group|g?shadow)$' -e '^.(postgres|ssl-cert|haproxy|etcd):')" ""
}

# ---- Operators ----

# They have the same user here, so ssh tells them apart by HOME. Nobody knows a host key yet, and each says yes to ssh's question.
prepare_operators() {
    # shellcheck disable=SC2016 # for ssh
    sed -i 's|^UserKnownHostsFile .*|UserKnownHostsFile ${HOME}/known_hosts|' "$hosts_dir/ssh_config"
    printf '#!/bin/sh\necho yes\n' >"$test_dir/answer"
    chmod +x "$test_dir/answer"
    export SSH_ASKPASS="$test_dir/answer" SSH_ASKPASS_REQUIRE=force
}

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

# ---- The project ----

# As Django begins it, with a table of orders.
start_project() {
    /usr/bin/python3 -m django startproject shop .
    printf '%s\n' Django gunicorn psycopg2-binary >requirements.txt
    printf '%s\n' 'INSTALLED_APPS.append("shop")' 'SECURE_SSL_REDIRECT = True' >>shop/settings.py
    cat >shop/models.py <<'END'
from django.db import models

class Order(models.Model):
    item = models.TextField()
END
    cat >>shop/urls.py <<'END'
from django.http import HttpResponse
from django.views.decorators.csrf import csrf_exempt
from .models import Order

@csrf_exempt
def orders(request):
    if request.method == "POST":
        return HttpResponse(Order.objects.create(item=request.body.decode()).id)
    return HttpResponse(order.item + "\n" for order in Order.objects.all())

urlpatterns.append(path("orders", orders))
END
    /usr/bin/python3 manage.py makemigrations shop
}

add_column() {
    echo '    note = models.TextField(null=True)' >>shop/models.py
    /usr/bin/python3 manage.py makemigrations shop
}

# ---- All of it ----

prepare_world() {
    need_acme
    for program in psql jq; do command -v $program >/dev/null || skip "$program is not installed"; done
    /usr/bin/python3 -c 'import django' 2>/dev/null || skip "python3-django is not installed"
    # shellcheck disable=SC2119 # the test has no arguments
    hosts_network
    for package in patroni python3-venv python3-django python3-gunicorn python3-whitenoise; do
        grep -qx "Package: $package" "$MEMORIES_MACHINE_ROOT/srv/packages/Packages" ||
            skip "machines can't install $package: memories-machine-root --package $package"
    done
    start_seaweedfs
    start_acme 10.0.0.1
    hosts_start 5
    point_at 1
    mount --bind "$test_dir/names" /etc/hosts
    export no_proxy='*'
    for number in 1 2; do stand_in_for_pypi $number; done
    for number in 2 3 4 5; do describe_host $number >"$test_dir/before$number"; done
    prepare_operators
    [ -z "${MEMORIES_TEST_PACKAGES:-}" ] || use_packages "$MEMORIES_TEST_PACKAGES"
}
