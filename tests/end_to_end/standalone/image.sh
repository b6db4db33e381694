#!/bin/sh
# image.sh - the image of memories-server: the same each time, with the digests it claims, of programs that need nothing else
. "$srcdir/tests/env.sh"
archive=$builddir/server/image/memories-server.tar
[ -f "$archive" ] || skip "there is no $archive: static linking failed here (make image says why)"
digest() { sha256sum "$1" | cut -d ' ' -f 1; }
# The one value of a JSON member in a file of one line.
member() { sed -n "s/.*\"$1\":\[*\"\([^\"]*\)\".*/\1/p" "$2"; }

# The digests: of the configuration, which is the image's id, and of its one layer.
image=$test_dir/image
mkdir "$image"
tar -xf "$archive" -C "$image"
config=$(member Config "$image/manifest.json")
layer=$(member Layers "$image/manifest.json")
equal "$config" "$(digest "$image/$config").json"
equal "$layer" "$(digest "$image/$layer")/layer.tar"
equal "$(member diff_ids "$image/$config")/layer.tar" "sha256:$layer"
tag=memories-server:$(memories --version | sed -n 's/^memories //p')
equal "$(member RepoTags "$image/manifest.json")" "$tag"
equal "$(cat "$builddir/server/image/id")" "$tag is sha256:${config%.json}"

# In a container of its own the server is of use only when others reach it.
contains "$(cat "$image/$config")" '"Entrypoint":["/memories-server"],"Cmd":["--listen","0.0.0.0"],'

# The layer: the program and two directories, of root, whoever built it. All else is HAProxy, where the machine has it.
haproxy=$(PATH=/usr/sbin:/usr/local/sbin:/usr/bin command -v haproxy) || haproxy=
tar -tvf "$image/$layer" | sed 's/  *[0-9]* [0-9-]* [0-9:]* / /' >"$test_dir/files"
equal "$(grep -vE "${haproxy:+^(d|-)rw.r-.r-. 0/0 ./(haproxy|lib|usr)|}^$" "$test_dir/files")" "drwxr-xr-x 0/0 ./
drwxr-xr-x 0/0 ./data/
-rwxr-xr-x 0/0 ./memories-server
drwxrwxrwt 0/0 ./tmp/"
[ "$haproxy" != /usr/sbin/haproxy ] || [ ! -f /usr/share/doc/haproxy/copyright ] ||
    contains "$(cat "$test_dir/files")" ./usr/share/doc/haproxy/copyright

# The same bytes from the same program, wherever, whenever and by whom they are made.
mkdir "$test_dir/elsewhere"
cp "$builddir/server/image/memories-server" "$test_dir/elsewhere/memories-server"
(umask 077 && cd "$test_dir/elsewhere" && LC_ALL=C TZ=Asia/Tokyo sh "$srcdir/server/image.sh" ${haproxy:+--with "$haproxy"} memories-server again.tar "$tag" --listen 0.0.0.0 >id)
equal "$(cat "$test_dir/elsewhere/id")" "$(cat "$builddir/server/image/id")"
cmp "$archive" "$test_dir/elsewhere/again.tar" || fail "the archive differs from one made again"

# The program: no interpreter, so no library; and it runs, where nothing but it is there if that is possible.
root=$test_dir/root
mkdir "$root"
tar -xf "$image/$layer" -C "$root"
program=$root$(member Entrypoint "$image/$config")
readelf -l "$program" >"$test_dir/headers" || fail "no program: $program"
finds INTERP "$test_dir/headers" && fail "it is linked dynamically"
if [ "$(id -u)" -eq 0 ]; then
    expect 0 chroot "$root" /memories-server --version
else
    expect 0 env -i "$program" --version
fi
equal "$out" "$("$MEMORIES_SERVER_PROGRAM" --version)"
"$program" --port 0 --node here 2>"$test_dir/log" &
pid=$!
listens() { grep -q 'listens on' "$test_dir/log"; }
wait_until 10 listens
expect 0 "$program" --check --port "$(sed -n 's/.*listens on 127.0.0.1 port \([0-9]*\).*/\1/p' "$test_dir/log")"
kill -TERM "$pid"
wait "$pid" || fail "it ended with $?"

# Only the image for gateways that order certificates has lego, and the roots.
archive=$builddir/server/image/memories-gateway.tar
if [ -f "$archive" ] && [ "$(id -u)" -eq 0 ]; then
    mkdir "$test_dir/gateway"
    tar -xOf "$archive" --wildcards '*/layer.tar' | tar -x -C "$test_dir/gateway"
    expect 0 chroot "$test_dir/gateway" /memories-server --version # the name by which swarms start it
    contains "$out" "memories-gateway "
    expect 0 chroot "$test_dir/gateway" /lego --version
    expect 0 chroot "$test_dir/gateway" /haproxy -v
    cmp /etc/ssl/certs/ca-certificates.crt "$test_dir/gateway/etc/ssl/certs/ca-certificates.crt"
else
    skip_part "the gateway's image is not built, or this is not root"
fi

# With its gateway it keeps a note where there is nothing but the image: no users, shell, /dev or /proc.
[ -n "$haproxy" ] && [ "$(id -u)" -eq 0 ] && command -v curl >/dev/null || skip_rest "the gateway needs root, HAProxy and curl"
chown 65534 "$root/data"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -out "$root/certificate" \
    -keyout "$root/key" 2>/dev/null
chmod 644 "$root/key"
: >"$test_dir/log"
env -i PATH=/ MEMORIES_SERVER_TOKEN=token "$(command -v chroot)" --userspec=65534:65534 "$root" /memories-server --port 0 \
    --data /data --gateway --certificate /certificate --key /key 2>"$test_dir/log" &
pid=$!
wait_until 10 listens
expect 0 curl -sS --cacert "$root/certificate" -u :token -X PUT -d '{"text": "hail"}' \
    "https://localhost:$(sed -n 's/.*listens on 127.0.0.1 port \([0-9]*\).*/\1/p' "$test_dir/log")/v1/memories/a"
kill -TERM "$pid"
wait "$pid" || fail "it ended with $?"
equal "$out" '{"id":"a","revision":1}'
equal "$(ls "$root/tmp")" ""
