#!/bin/sh
# image.sh - the manual's shell function runs the container image for an ordinary user, for root and with a rootless engine
#
# MEMORIES_TEST_IMAGE names the saved image of MEMORIES_TEST_TARBALL. Without it, the test builds one from Debian's mirror.
# shellcheck disable=SC2016 # for the inner shell
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/portable/installation.sh"

[ "$(id -u)" -eq 0 ] || skip "not root"
for program in curl debootstrap git newuidmap podman runc script ssh-agent xz; do
    command -v $program >/dev/null || skip "$program is not installed"
done
machine_root
umask 022
chmod 755 "$test_dir"
version=$(sed -n 's/^AC_INIT(\[memories\], \[\([^]]*\)\].*/\1/p' "$srcdir/configure.ac")
architecture=$(uname -m | sed s/aarch64/arm64/)

# Containers share the test's network, and the limits that this machine allows.
export CONTAINERS_CONF="$test_dir/containers.conf"
cat >"$CONTAINERS_CONF" <<'END'
[containers]
netns = "host"
cgroups = "no-conmon"
default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "none"
END

# write_engine NAME COMMAND - COMMAND becomes $test_dir/NAME/docker
write_engine() {
    printf '#!/bin/sh\nexec %s "$@"\n' "$2" | install -D /dev/stdin "$test_dir/$1/docker"
}

# podman_in DIRECTORY - prints a command that leaves this machine's images alone
podman_in() { echo "podman --root $1/root --runroot $1/run --tmpdir $1/tmp --storage-driver overlay --log-level error"; }

build_image() {
    tarball=$test_dir/memories-$version-linux-$architecture.tar.xz
    install_portable "$test_dir/packed/memories"
    tar -C "$test_dir/packed" --use-compress-program 'xz -0' -cf "$tarball" memories

    mirror=$(apt-get indextargets --format '$(CODENAME) $(REPO_URI)' 'Created-By: Packages' | awk '$1 !~ /-/ && !seen++ { print $2 }')
    mirror=${mirror:-http://deb.debian.org/debian}
    curl -fsI -m 20 -o /dev/null "${mirror%/}/dists/trixie/Release" || skip "Debian's mirror is out of reach"
    expect 0 unshare --mount debootstrap --variant=minbase trixie "$test_dir/base" "$mirror"
    tar -C "$test_dir/base" --exclude '*.deb' -c . | "$test_dir/root/docker" import --quiet - localhost/base

    expect 0 env CONTAINER_ENGINE="$test_dir/root/docker" "$srcdir/scripts/portable/image.sh" "$tarball" \
        --build-arg BASE=localhost/base --network host --isolation chroot
    equal "$(env -C "$test_dir" sha256sum --check SHA256SUMS)" "memories-image-$version-$architecture.tar.gz: OK"
    tar -xOf "$test_dir"/memories-image-*.tar.gz manifest.json | finds -F "\"docker.io/library/memories:$version\""
    export MEMORIES_TEST_TARBALL="$tarball" MEMORIES_TEST_IMAGE="$test_dir/memories-image-$version-$architecture.tar.gz"
}

write_engine root "unshare --mount $(podman_in "$test_dir/podman")"
"$test_dir/root/docker" info >/dev/null || skip "Podman can't keep images in $test_dir"
[ -n "${MEMORIES_TEST_IMAGE:-}" ] || build_image
hosts_network "$@"

# ---- The user admin, whose only key is in the ssh agent ----

uid=4321 home="$test_dir/home of admin"
project="$home/my shop"

# overlay_file FILE LINE - only this test sees the additional line
overlay_file() {
    echo "$2" | cat - "$1" >"$test_dir/${1##*/}"
    mount --bind "$test_dir/${1##*/}" "$1"
}

create_user() {
    overlay_file /etc/passwd "admin:x:$uid:$uid::$home:/bin/sh"
    overlay_file /etc/subuid admin:700000:65536
    overlay_file /etc/subgid admin:700000:65536
    install -d -o $uid -g $uid "$home" "$project"
    install -d -o $uid -g $uid -m 700 "$test_dir/own"
}

# as_user [VARIABLE=VALUE…] COMMAND… - in $directory, with the engine $engine and the ssh agent $agent
as_user() {
    setpriv --reuid $uid --regid $uid --clear-groups env -i -C "$directory" --default-signal HOME="$home" USER=admin \
        PATH="$test_dir/$engine:/usr/bin:/usr/sbin" XDG_RUNTIME_DIR="$test_dir/own" CONTAINERS_CONF="$CONTAINERS_CONF" \
        ${agent:+SSH_AUTH_SOCK="$agent"} "$@"
}
directory=$project engine=daemon agent=$test_dir/own/agent

# Like Docker's daemon, this engine runs as root, and the user may use its socket.
start_daemon() {
    gunzip -c "$MEMORIES_TEST_IMAGE" | "$test_dir/root/docker" load --quiet
    "$test_dir/root/docker" system service --time 0 "unix://$test_dir/engine" &
    servers=$!
    wait_until 20 test -S "$test_dir/engine"
    chown $uid "$test_dir/engine"
    write_engine daemon "podman --url unix://$test_dir/engine"
}

start_agent() {
    servers="$servers $(as_user ssh-agent -s -a "$agent" | sed -n 's/^SSH_AGENT_PID=\([0-9]*\);.*/\1/p')"
    as_user ssh-add -q - <"$hosts_dir/key"
}

# shellcheck disable=SC2046,SC2086 # process ids
stop_servers() {
    "$test_dir/root/docker" rm --all --force --time 0 >/dev/null
    kill $servers $(find "$test_dir/own" -name pause.pid -exec cat {} +)
    wait ${servers%% *}
}

in_image() { as_user "$test_dir/in-image" "$@"; }
from_tarball() { as_user "$test_dir/installed/bin/memories" "$@"; }
all_is_the_users() { prints_nothing find "$home" ! -user $uid; }

# on_terminal ARGUMENTS - starts the function on a terminal. Descriptor 8 is the keyboard, and $test_dir/screen the screen.
on_terminal() {
    rm -f "$test_dir/keyboard"
    mkfifo "$test_dir/keyboard"
    : >"$test_dir/screen"
    { as_user script -qefc "$test_dir/in-image $1" /dev/null && echo 0 >"$test_dir/code" || echo $? >"$test_dir/code"; } \
        <"$test_dir/keyboard" >"$test_dir/screen" &
    terminal=$!
    exec 8>"$test_dir/keyboard"
}

# terminal_ends_with CODE
terminal_ends_with() {
    wait $terminal
    exec 8>&-
    tail -n 5 "$test_dir/screen"
    equal "$(cat "$test_dir/code")" "$1"
}

{
    echo '#!/bin/sh'
    sed -n "/^memories() /,/^[)}]/{s/VERSION/$version/;p}" "$srcdir/docs/operating/install.md"
    echo 'memories "$@"'
} | install /dev/stdin "$test_dir/in-image"

install_portable "$test_dir/installed"
create_user
start_daemon
at_exit stop_servers
hosts_start 1
start_agent
on_host 1 rm /root/.ssh/authorized_keys

echo "the first command needs no ssh agent and no .ssh, and writes files that the user owns"
as_user sh -c 'echo "web: sleep infinity" >Procfile'
agent='' expect 0 in_image init --provider ssh --set 'hosts=[host1]'
test -s "$project/memories.yaml"
agent=$home/ended expect 0 in_image list
test ! -e "$home/ended"
all_is_the_users

echo "a key that is only in the agent logs in, under the user's name"
printf 'Host host1\n    HostName %s\n' "$(host_address 1)" | as_user tee "$home/.ssh/config" >/dev/null
as_user tee "$home/.ssh/known_hosts" <"$hosts_dir/known_hosts" >/dev/null
# configure BUILD
configure() {
    echo "{name: shop, topology: standalone, provider: ssh,
           config: {hosts: [host1], workload: {directory: ., build: {command: $1}, command: sleep infinity}}}" >"$project/memories.yaml"
}
configure 'echo built'
agent='' expect 1 in_image plan memories.yaml
contains "$err" 'the login is refused'
expect 0 in_image deploy memories.yaml
echo "$err" | lacks 'is not mounted'

echo "the state persists, and the tarball shares it"
expect 0 from_tarball plan shop memories.yaml --detailed-exitcode
expect 0 from_tarball restart shop
expect 0 in_image plan shop memories.yaml --detailed-exitcode

echo "pipes and exit codes pass through"
in_image exec shop --interactive -- cat </bin/sh | cmp - /bin/sh
expect 7 in_image exec shop -- sh -c 'echo "$0"; echo other >&2; exit 7' 'two words'
equal "$out" 'two words'
contains "$err" other
expect 4 in_image status missing

echo "in another user's directory, the command is still the user's"
mkdir "$test_dir/others"
directory=$test_dir/others expect 0 in_image exec shop -- true
all_is_the_users

echo "a mounted list of accounts stays as it is"
cp /etc/passwd "$test_dir/accounts"
expect 0 as_user docker run --rm -v "$test_dir/accounts:/etc/passwd" "memories:$version" list
contains "$err" 'is not mounted'
cmp /etc/passwd "$test_dir/accounts"

echo "root has its own state"
mkdir "$test_dir/root-home"
expect 0 env -C "$project" HOME="$test_dir/root-home" USER=root PATH="$test_dir/root:$PATH" "$test_dir/in-image" list --json
echo "$out" | lacks shop
prints_nothing find "$test_dir/root-home" ! -user 0

echo "a rootless engine shares the state too"
write_engine rootless "$(podman_in "$test_dir/own")"
gunzip -c "$MEMORIES_TEST_IMAGE" | engine=rootless as_user docker load --quiet
engine=rootless expect 0 in_image exec shop -- true
rm "$project/memories.yaml"
engine=rootless expect 0 in_image init --provider ssh --set 'hosts=[host1]'
all_is_the_users

echo "a second container finds the deployment locked, and Ctrl-C releases it"
configure 'sleep 777'
on_terminal 'update shop memories.yaml'
wait_until 60 on_host 1 'pgrep -xf "sleep 777" >/dev/null'
expect 5 in_image restart shop
expect 5 from_tarball restart shop
printf '\003' >&8
terminal_ends_with 6

echo "on a terminal, the command asks"
on_terminal 'delete shop'
wait_until 20 grep -qF '[y/N]' "$test_dir/screen"
echo y >&8
terminal_ends_with 0
expect 4 from_tarball status shop

echo "git reads the checkout of a job on GitHub, which bypasses the entry point"
as_user git init --quiet
expect 0 as_user docker run --rm -v "$project:/__w/shop/shop" -w /__w/shop/shop --entrypoint sh "memories:$version" \
    -ec 'git status --short; memories validate memories.yaml'
prints_nothing as_user docker ps --all --quiet
