#!/bin/sh
# containers_unprivileged.sh - a user who is not root runs a Dockerfile, and images side by side
# shellcheck disable=SC2016 # variables are for the image
. "${srcdir:-.}/tests/env.sh"
[ "$(id -u)" -eq 0 ] || skip "only root can add the user"

# Some machines keep the device of slirp4netns from users. And a new /etc/passwd would detach the one that a build of
# another test has mounted there.
if [ -z "${MEMORIES_TEST_MOUNTS:-}" ]; then
    mkdir -m 755 "$test_dir/etc" "$test_dir/work"
    MEMORIES_TEST_MOUNTS=yes unshare --mount sh -ec '
        mount -t tmpfs -o mode=755 none /dev/net
        mknod -m 666 /dev/net/tun c 10 200
        mount -t overlay -o "lowerdir=/etc,upperdir=$1/etc,workdir=$1/work" overlay /etc
        exec bash "$0"' "$0" "$test_dir" || has_told_why=$?
    exit "${has_told_why:-0}"
fi

. "$srcdir/tests/end_to_end/lib/application.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
. "$srcdir/tests/end_to_end/lib/other_user.sh"
need_containers

printf '%s\n' 'RUN echo store >/version && mkdir /store' 'VOLUME /store' 'USER shop' 'CMD ["python3", "/server.py", "80"]' |
    make_image store
cp images/base.tar images/server.py app
printf '%s\n' 'FROM scratch' 'ADD base.tar /' 'COPY server.py /' 'RUN echo web >/version && mkdir /uploads' 'VOLUME /uploads' \
    'EXPOSE 80' 'CMD ["python3", "/server.py", "80"]' >app/Dockerfile

become_a_user
PATH=/usr/bin:/usr/sbin
chmod -R a+rX app store.tar
umask 022

configure "build: dockerfile" 'services: {web: python3 /server.py $PORT}'
expect 0 memories deploy "$PWD/a.yaml"
get /uploads/order -f -X PUT -d tea
equal "$(memories run a -- id -u)" "$(id -u "$user")"

configure "build: dockerfile" "services: {web: CMD, store: {image_archive: store.tar}}"
expect 0 memories update a "$PWD/a.yaml"
equal "$(get /) $(get /uploads/order) $(get /peer/store/version)" "web tea store"
equal "$(memories run a --service store -- sh -c 'echo sold >/store/stock; id -un')" shop

expect 0 memories backup a "$test_dir/home/a.backup"
memories run a --service store -- sh -c 'echo later >/store/stock'
expect 0 memories restore a "$test_dir/home/a.backup" --yes
equal "$(get /peer/store/store/stock)" sold
expect 0 memories delete a --yes
equal "$(find "$MEMORIES_STATE_DIR" -name .image)" ""
has_no_processes() { ! pgrep --list-full --uid "$user"; }
wait_until 20 has_no_processes
