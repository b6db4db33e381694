#!/bin/sh
# bare.sh - the portable installation works for an ordinary user, on a system that has only glibc, libstdc++ and a shell
# shellcheck disable=SC2016,SC2086 # for the inner shell; $secrets are words
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/cloud.sh"
[ "$(id -u)" -eq 0 ] || skip "not root"
cloud_alone "$@"
. "$srcdir/tests/end_to_end/lib/archive.sh"
. "$srcdir/tests/portable/installation.sh"
. "$srcdir/server/gather.sh"

umask 022
cd "$test_dir" || exit
system=$test_dir/system prefix='/home/ann/my tools/memories'
bundle=$prefix/lib/memories/bundled

create_system() {
    programs='/bin/sh /bin/uname /usr/bin/env'
    # shellcheck disable=SC2046 # paths without spaces
    add_libraries "$system" /bin/sh $(libraries_of $programs) $(usual_libraries_for /bin/sh)
    install -D -t "$system/bin" $programs

    mkdir -p "$system/proc" "$system/dev" "$system/etc" "$system/home/ann"
    install -d -m 1777 "$system/tmp"
    mount -t proc proc "$system/proc"
    mount --rbind /dev "$system/dev"
    at_exit unmount_system
    echo 'ann:x:1000:1000::/home/ann:/bin/sh' >"$system/etc/passwd"
    echo '127.0.0.1 localhost' >"$system/etc/hosts"
}
unmount_system() { umount --lazy "$system/proc" "$system/dev"; }

# as_ann [VARIABLE=VALUE…] COMMAND…
as_ann() {
    chroot --userspec 1000:1000 "$system" /bin/env -i -C /home/ann HOME=/home/ann PATH="$prefix/bin:/bin" \
        AWS_EC2_METADATA_DISABLED=true NO_GCE_CHECK=true MEMORIES_ADDRESS_URL= "$@"
}

create_system
install_portable "$system$prefix"
chown -R 1000:1000 "$system/home/ann"

echo "every program and plugin finds its libraries"
loader=$(loader_of /bin/sh)
find "$system" -path "$system$prefix/lib/memories/images" -prune -o -path "$system$prefix/*" -type f -printf '/%P\n' \
    -o -path "$system/proc" -prune >files
while read -r file; do
    if [ "$(head -c 4 "$system$file" | tr -d '\0')" = "$(printf '\177ELF')" ]; then expect 0 as_ann "$loader" --list "$file"; fi
done <files
expect 0 as_ann memories plugins
for plugin in aws azure gcp local ssh consensus postgres standalone swarmed; do contains "$out" "$plugin"; done
for program in etcdctl openssl pgbackrest restic; do expect 0 as_ann "$bundle/bin/$program" version; done

echo "the Python package finds them too"
expect 0 as_ann PYTHONPATH="$(find "$system$prefix/lib" -path '*-packages' -printf "$prefix/lib/%P")" "$bundle/bin/python3" -B -S \
    -c 'from memories.deployments import _library; _library.library()'
test ! -e "$system$bundle/lib/libcurl.so.4" # Loaded by this name, it would also serve the program and third-party plugins.

echo "an installation that others can change is refused with the reason"
chmod o+w "$system$prefix"
expect 0 as_ann memories plugins
contains "$out$err" "$prefix is writable by other users"
chmod o-w "$system$prefix"

echo "a colon in the installation's path is refused with the reason"
mv "$system$prefix" "$system$prefix:2"
echo '{topology: standalone, config: {}}' >"$system/home/ann/plain.yaml"
expect 1 as_ann "$prefix:2/bin/memories" validate plain.yaml
contains "$err" "the path of the installation contains a colon"
mv "$system$prefix:2" "$system$prefix"

echo "doctor names what local lacks"
expect 0 as_ann memories doctor local
for package in python3 etcd-server haproxy postgresql pgbackrest restic; do contains "$out" "apt-get install $package"; done

echo "ssh inherits the user's environment and nothing else"
printf '%s\n' '#!/bin/sh' 'env >/tmp/environment' 'exit 255' | install /dev/stdin "$system/bin/ssh"
echo '{topology: standalone, provider: ssh, config: {hosts: [web1.invalid], workload: {command: x},
       network: {domain: bücher.example}}}' >"$system/home/ann/site.yaml"
expect 0 as_ann memories validate site.yaml
as_ann memories plan site.yaml || :
finds -xF "PATH=$prefix/bin:/bin" "$system/tmp/environment"
lacks -e '^LD_' -e '^SSL_' -e '^PYTHON' -e bundled "$system/tmp/environment"

echo "an archive opens with the bundled programs"
prepare_cheap_archive archive
echo "{name: shop, topology: standalone, config: {isolation: process, workload: {command: sleep infinity},
       backup: {archive: {to: $test_dir/archive}}}}" >shop.yaml
expect 0 memories deploy shop.yaml $secrets
expect 0 memories delete shop --yes
cp -R archive passphrase "$system/home/ann"
chown -R 1000:1000 "$system/home/ann"
expect 0 as_ann memories backups /home/ann/archive --secret archive-passphrase=passphrase
contains "$out" 'Restorable: 20'

echo "each HTTPS client trusts the system's CA certificates, and the bundled ones only if the system has none"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -days 2 \
    -addext subjectAltName=DNS:localhost -keyout server.key -out server.crt 2>/dev/null
setpriv --pdeathsig KILL python3 -B "$srcdir/tests/portable/https.py" server.crt server.key requests 2>server.log &
url=https://localhost:8443
wait_until 20 curl -so /dev/null --noproxy '*' --cacert server.crt $url

# clients_that_connect - prints their names. The server denies each request.
clients_that_connect() {
    : >requests
    bucket="AWS_ENDPOINT_URL_S3=$url AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b AWS_REGION=us-east-1"
    {
        as_ann $bucket MEMORIES_STATE=s3://core/state MEMORIES_STATE_PASSPHRASE=passphrase memories list || :
        as_ann $bucket memories backups s3://archiver/shop --secret archive-passphrase=passphrase || :
        echo "{\"url\": \"$url/courier\", \"timeout_ms\": 20000}" | as_ann "$prefix/libexec/memories/memories-courier" || :
        echo '{"jsonrpc": "2.0", "id": 1, "method": "ping"}' |
            as_ann MEMORIES_SERVER_URL=$url MEMORIES_SERVER_TOKEN=token memories-mcp || :
    } >&2
    # The library lists the archive's bucket too, but only the archiver asks for the catalog.
    sed '\,^/archiver,{/catalog/!d}; s,^/\([a-z]*\).*,\1,' requests | sort -u | paste -sd ' '
}
everyone='archiver core courier mcp'

mv "$system$bundle/ca-certificates.crt" mozilla.crt
finds 'BEGIN CERTIFICATE' mozilla.crt
cp server.crt "$system$bundle/ca-certificates.crt"
equal "$(clients_that_connect)" "$everyone"

for file in /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem /etc/ssl/certs/ca-certificates.crt; do
    install -D -m 644 mozilla.crt "$system$file"
    equal "$(clients_that_connect)" ''
    cp server.crt "$system$file"
    equal "$(clients_that_connect)" "$everyone"
done

echo "a third-party plugin builds with the pkg-config files, and loads"
ln -s "$system$prefix" linked
expect 0 env -u LD_LIBRARY_PATH linked/bin/memories-plugin new provider cloudlet
expect 0 env -u LD_LIBRARY_PATH -u MAKEFLAGS PKG_CONFIG_PATH="$test_dir/linked/lib/pkgconfig" \
    make -C provider-cloudlet -f plain.mk CC="$CC" CFLAGS=
cp provider-cloudlet/provider-cloudlet.so "$system$prefix/lib/memories/plugins-1"
cp provider-cloudlet/example.yaml "$system/home/ann"
expect 0 as_ann memories plan example.yaml
contains "$out" 'create node/node1 (cloudlet.machine)'

# What scripts/portable.sh does beyond bundle.py.
if [ -n "${MEMORIES_TEST_TARBALL:-}" ]; then
    echo "the library leaves OpenSSL to the program"
    readelf --dynamic --dyn-syms --wide linked/lib/libmemories-core.so | lacks -e libcrypto -e OPENSSL_

    echo "the licenses and versions are there"
    for package in libcurl4 libssl3 restic pgbackrest python3.11-minimal libc6-dev golang-1.19; do
        finds "^$package [0-9]" linked/share/doc/memories/bundled/README
        test -s "linked/share/doc/memories/bundled/$package.copyright"
    done

    echo "nodes of both architectures get their programs, and a missing worker is named by its tarball"
    for architecture in x86_64 arm64; do
        echo "{topology: standalone, provider: aws, config: {region: us-east-1, server: {},
               hardware: {cpu: {architecture: $architecture}}, network: {domain: shop.example.org}}}" >"$system/home/ann/nodes.yaml"
        expect 0 as_ann memories validate nodes.yaml
        echo "$err" | lacks -i -e 'is built for' -e apt-get
    done
    echo '{topology: swarmed, provider: ssh, config: {hosts: [web1.invalid], network: {domain: shop.example.org},
           server: {}}}' >"$system/home/ann/swarm.yaml"
    expect 0 as_ann memories validate swarm.yaml
    echo '{topology: standalone, config: {isolation: process, server: {models: [{name: a, url: "http://localhost:1/v1"}]}}}' \
        >"$system/home/ann/models.yaml"
    expect 1 as_ann memories deploy models.yaml
    echo "$err" | lacks 'apt-get install.* memories-worker'
    contains "$err" "-$(uname -m | sed s/aarch64/arm64/).tar.xz in the same directory"
fi
