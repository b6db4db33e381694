# images.sh - images for tests, and a registry for them; sourced
# shellcheck shell=sh disable=SC2016,SC2154 # variables are for the image; $test_dir is of the test

need_containers() {
    for program in podman newuidmap slirp4netns ip; do command -v $program >/dev/null || skip "$program is not installed"; done
    unshare --mount true || skip "only root may mount"
}

# containers_alone - first of all: runs the test again in a network of its own. Two tests that deploy in the same second get the same ports.
containers_alone() {
    need_containers
    [ -z "${MEMORIES_TEST_ALONE:-}" ] || return 0
    unshare --net true || skip "only root may create a network"
    with_loopback_only bash "$0" || has_told_why=$?
    exit "${has_told_why:-0}"
}

# The test's own podman, which leaves this machine's images alone.
own_podman() {
    unshare --mount podman --root "$test_dir/podman" --runroot "$test_dir/podman-run" --tmpdir "$test_dir/podman-tmp" \
        --storage-driver vfs --cgroup-manager=cgroupfs --events-backend=none --runtime runc --log-level=error "$@"
}

# make_image NAME <DOCKERFILE - writes NAME.tar. The instructions follow a base with sh, Python and the user shop.
make_image() {
    mkdir -p images
    if [ ! -e images/base.tar ]; then
        base_image images/base.tar
        cp "$srcdir/tests/end_to_end/lib/image_server.py" images/server.py
        printf '%s\n' 'FROM scratch' 'ADD base.tar /' 'COPY server.py /' 'ENV PATH=/usr/bin:/usr/sbin PYTHONHOME=/usr' \
            'RUN useradd --uid 1234 --user-group --home-dir /home/shop shop && mkdir -p /home/shop /tmp /var/tmp' \
            'RUN chown shop:shop /home/shop && chmod 1777 /tmp' >images/Dockerfile
        own_podman build --quiet --isolation chroot --format docker --tag base images >/dev/null
    fi

    { echo 'FROM localhost/base'; cat; } >images/Dockerfile
    own_podman build --quiet --isolation chroot --format docker --tag "$1" images >/dev/null
    rm -f "$1.tar"
    own_podman save --quiet --output "$1.tar" "$1"
}

# shell_image FILE - writes the files of an image with sh, cat and sleep, for `podman import`
shell_image() {
    programs=$(realpath /bin/cat /bin/sleep)
    mkdir shell-image
    # shellcheck disable=SC2046,SC2086 # a word for each file
    cp -L --parents /bin/sh $programs $(ldd /bin/sh $programs | sed -n 's,.*[[:space:]]\(/[^ ]*\) (.*,\1,p' | sort -u) shell-image
    tar -cf "$1" -C shell-image .
}

# start_registry - sets $registry. It demands the user "me" with the password "right".
start_registry() {
    command -v docker-registry >/dev/null || skip "docker-registry is not installed"
    registry=localhost:$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
    echo 'me:$2b$04$kcu7jm1W6ndYI13xeC/FyOFqnBQSXhb3Vyqh1HLTECtozQjyAt.ru' >htpasswd
    printf '%s\n' 'version: 0.1' "storage: {filesystem: {rootdirectory: $test_dir/registry}}" \
        "http: {addr: '127.0.0.1:${registry#*:}'}" "auth: {htpasswd: {realm: test, path: $test_dir/htpasswd}}" >registry.yaml
    setpriv --pdeathsig KILL docker-registry serve registry.yaml >registry.log 2>&1 &
    wait_until 30 curl -so /dev/null --noproxy '*' "http://$registry/v2/"
}

# push_image NAME TAG
push_image() { own_podman push --quiet --tls-verify=false --creds me:right "$1" "$registry/$2"; }
