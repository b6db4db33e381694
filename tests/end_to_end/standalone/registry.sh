#!/bin/sh
# registry.sh - a ready image from a private registry is pinned by its digest, until `update --rebuild`
# shellcheck disable=SC2016 # variables are for the image
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
containers_alone
. "$srcdir/tests/end_to_end/lib/application.sh"
start_registry

# publish VERSION
publish() {
    printf '%s\n' "RUN echo $1 >/version && mkdir /data" 'EXPOSE 22 3000' 'CMD ["python3", "/server.py", "3000"]' | make_image shop
    push_image shop shop:stable
}
with_login() { printf '%s\n' "  registries: [{server: '$registry', username: me, password: 'secret:registry'}]" >>a.yaml; }
write_file() {
    configure "$@"
    sed -i "/directory:/d; /isolation:/d" a.yaml
}
printf right >right
printf wrong-password >wrong
publish 1

write_file "image: $registry/shop:stable" "keep: [/data]" "release: cat /version >>/data/released"
expect 1 memories deploy a.yaml
contains "$err" "needs a login in config.registries"
with_login
expect 1 memories deploy a.yaml --secret registry=wrong
echo "$err" | lacks wrong-password
expect 0 memories deploy a.yaml --secret registry=right
contains "$err" "shop:stable is pinned to sha256:"
equal "$(get /) $(get /data/released)" "1 1"

echo "a moved tag changes neither an update nor a backup's copy"
publish 2
expect 0 memories update a a.yaml --set workload.environment.A=b
expect 0 memories backup a a.backup
expect 0 memories delete a --yes
expect 0 memories deploy --from a.backup --secret registry=right
equal "$(get /)" 1

echo "--rebuild takes the tag's image, and a rollback the previous one"
expect 0 memories update a --rebuild
equal "$(get /) $(get /data/released | tail -n 1)" "2 2"
expect 0 memories update a a.yaml
equal "$(get /)" 2
expect 0 memories rollback a 1
equal "$(get /)" 1

echo "a recovered deployment keeps the image of its last rebuild, and so does its backup"
expect 0 memories update a --rebuild
id=$(memories show a --json | jq -r .id)
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories recover "$id" a.yaml --secret registry=right
expect 0 memories update a a.yaml --set workload.environment.A=c
equal "$(get /)" 2
expect 0 memories backup a a.backup
expect 0 memories delete a --yes
expect 0 memories deploy --from a.backup --secret registry=right
equal "$(get /)" 2

echo "with overlap, no request fails while a key of the image changes"
# changes KEY VALUE PATH TEXT [OPTION…] - the server then finds this text at that path
changes() {
    setting=workload.$1=$2 page=$3 text=$4
    shift 4
    while get /version -f >/dev/null; do :; done &
    asker=$!
    expect 0 memories update a --set "$setting" "$@"
    kill $asker || fail "a request has failed during the change of $setting"
    get "$page" | tr '\0' ' ' | finds -- "$text"
}
expect 0 memories update a --set update.overlap=true --set workload.release=null
push_image shop shop:next
changes image "$registry/shop:next" / 2
changes image_archive "$PWD/shop.tar" / 2 --set workload.image=null
changes image_user shop /proc/self/status 'Uid:.1234'
changes working_dir /data /proc/self/cwd/released 2
changes volumes '["more:/more"]' /proc/self/mounts ' /more '
changes disposable '[/cache]' /version 2
changes entrypoint '[python3, -u, /server.py, "3000"]' /proc/self/cmdline ' -u '
changes port 81 /proc/self/environ PORT=81 --set 'workload.entrypoint=[python3, /server.py, "81"]'
expect 0 memories delete a --yes

echo "so it does for a base image; and a program without an image reaches a published port"
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
printf '%s\n' 'ARG TAG=stable' "FROM $registry/shop:\${TAG}" 'RUN ! grep -s auths /dev/shm/*/auth.json' >app/Dockerfile
configure "build: dockerfile" "port: 3000"
with_login
expect 0 memories deploy a.yaml --secret registry=right
publish 3
echo 'ENV MORE=yes' >>app/Dockerfile
expect 0 memories update a a.yaml
equal "$(get /)" 2
expect 0 memories update a --rebuild
equal "$(get /)" 3

echo "a Dockerfile that is too new for the builder is named"
if [ "$(podman --version)" = "podman version 4.3.1" ]; then
    printf '%s\n' 'RUN <<END' 'echo a' END >>app/Dockerfile
    expect 1 memories update a a.yaml
    contains "$err" "podman 4.3 is too old for Dockerfile, which has a here-document"
fi

write_file "environment: {DATABASE_URL: 'postgres://me@127.0.0.1:3000/shop'}" "services:" "  plain: sleep 600" "  shop: {image: $registry/shop:stable, publish: ['127.0.0.1:$port:3000']}"
with_login
expect 0 memories update a a.yaml
answers() { [ "$(curl -s --noproxy '*' "127.0.0.1:$port")" = 3 ]; }
wait_until 20 answers

echo "the links of an image lead to no other volume"
printf '%s\n' 'RUN python3 -c "import os; os.symlink(\"/.memories-volumes/other\", \"/data\")"' 'VOLUME /data' 'CMD ["sleep", "600"]' |
    make_image linked
write_file "services:" "  shop: {image: $registry/shop:stable, volumes: ['other:/data']}" "  linked: {image_archive: linked.tar}"
with_login
expect 0 memories update a a.yaml
memories run a --service shop -- touch /data/private
expect 1 memories run a --service linked -- test -e /data/private
contains "$err" "/data is not kept"
expect 0 memories delete a --yes
