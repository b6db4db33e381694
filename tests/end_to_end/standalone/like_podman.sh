#!/bin/sh
# like_podman.sh - each image finds the same under memories as under `podman run`, with crun and with runc
# shellcheck disable=SC2016 # variables are for the image
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
need_containers

mkdir images
cat >images/look.sh <<'END'
echo "words: $# $*"
echo "user: $(id -u) $(id -g) $(id -G) in $(pwd) with $HOME, $GREETING, umask $(umask), process $$"
grep -E '^(Cap|NoNewPrivs|Seccomp:)' /proc/self/status
stat -c '%n %u:%g %a' /data /data/* /app /app/* /home/shop /tmp /etc/shadow
for path in /data/new /app/new /app/closed /home/shop/new /tmp/new /etc/new /dev/shm/new; do
    touch $path 2>/dev/null && echo "writes $path as $(stat -c %u:%g $path)" || echo "can't write $path"
done
/app/set-id -u
python3 -c 'import socket; socket.create_server(("", 8080)); print("listens")'
END
cat >images/drop.sh <<'END'
set -e
chown -R shop:shop /data
exec setpriv --reuid shop --regid shop --clear-groups "$@"
END
files='COPY look.sh drop.sh /
RUN mkdir /data /app && echo first >/data/first && chmod 640 /data/first && echo closed >/app/closed && chmod 600 /app/closed
RUN cp /usr/bin/id /app/set-id && chown 77:78 /app/set-id && chmod 4755 /app/set-id && groupadd -g 55 -U shop crew
ENV GREETING=hello'

# both_ways NAME INSTRUCTION…
both_ways() {
    name=$1
    shift
    printf '%s\n' "$files" "$@" | make_image "$name"
    own_podman run --rm --network none --cgroups no-conmon --ulimit nofile=1024 --ulimit nproc=1024 "$name" sh /look.sh one 'two words' >"$name.podman"
    finds listens "$name.podman"
    services="$services $name: {image_archive: $name.tar, command: [sh, -c, 'sleep infinity; :'], stop_timeout_ms: 500},"
}

both_ways root 'VOLUME /data'
both_ways user 'RUN chown shop /data /app' 'VOLUME /data' 'USER shop' 'WORKDIR /app'
both_ways number 'VOLUME /data' 'USER 4321:55' 'WORKDIR /app'
both_ways drops 'VOLUME /data' 'ENTRYPOINT ["sh", "/drop.sh"]'

configure "services: {$services}"
sed -i /directory:/d a.yaml

# compare [WORD…] - the words come before `memories deploy`, whose mounts the node keeps
compare() {
    expect 0 "$@" memories deploy a.yaml
    for name in root user number drops; do
        memories run a --service $name -- sh /look.sh one 'two words' >$name.memories
        diff $name.podman $name.memories
    done
    expect 0 memories delete a --yes
}

compare
if crun=$(command -v crun) && command -v runc >/dev/null; then
    echo "with runc"
    touch no-program
    compare unshare --mount sh -c 'mount --bind no-program "$0" && exec "$@"' "$crun"
fi

echo "an empty volume goes to the service that writes to it, although root or a reader has mounted it first"
idle="command: [sh, -c, 'sleep infinity; :'], stop_timeout_ms: 500"
first="root: {image_archive: root.tar, volumes: ['one:/one', 'open:/tmp'], $idle}, reader: {image_archive: number.tar, volumes: ['two:/two:ro'], $idle}"
configure "services: {$first}"
sed -i /directory:/d a.yaml
expect 0 memories deploy a.yaml
configure "services: {$first, writer: {image_archive: user.tar, volumes: ['one:/home/shop', 'two:/two', 'open:/open'], $idle}}"
sed -i /directory:/d a.yaml
expect 0 memories update a a.yaml
expect 0 memories run a --service writer -- stat -c %u /home/shop /two /open
equal "$(echo "$out" | tr '\n' ' ')" "1234 1234 0 " # everybody may write to the last one
expect 0 memories delete a --yes

lacks "$test_dir/state" </proc/self/mounts
