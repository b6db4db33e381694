#!/bin/sh
# install_haproxy.sh - a node that installs HAProxy waits for apt's locks, and for no other failure
. "${srcdir:-.}/tests/env.sh"

unshare -rm mount -t tmpfs none /run 2>/dev/null || skip "a test can't have mounts of its own here"

cp "$srcdir/node/scripts/install_haproxy.sh" "$test_dir/script"
cd "$test_dir" || exit 1
mkdir bin
printf '#!/bin/sh\n' >bin/sleep
printf '#!/bin/sh\necho "systemctl $*" >>calls\n' >bin/systemctl
cat >bin/apt-get <<'END'
#!/bin/sh
case $* in *update) verb=update ;; *) verb=install ;; esac
echo $verb >>calls
if [ -e "$verb.locked" ]; then
    rm "$verb.locked"
    echo 'E: Could not get lock /var/lib/apt/lists/lock. It is held by process 812 (apt-get)' >&2
    exit 100
fi
[ -e mirror ] || { echo 'E: Unable to locate package haproxy' >&2; exit 100; }
[ $verb = update ] || cp bin/sleep bin/haproxy
END
chmod +x bin/*

# As on a machine with systemd that has no HAProxy.
run_script() {
    : >calls
    unshare -rm sh -c 'mount -t tmpfs none /run && mkdir -p /run/systemd/system || exit 2
        if present=$(PATH=$PATH:/usr/sbin:/sbin command -v haproxy); then mount --bind /dev/null "$present" || exit 2; fi
        PATH=$PWD/bin:$PATH exec sh script'
}

expect 1 run_script
contains "$out" "Unable to locate package"
contains "$out" "let the node reach its package mirror"
equal "$(xargs <calls)" "update install"

touch mirror update.locked install.locked
expect 0 run_script
equal "$(xargs <calls)" "update update install install systemctl disable --now haproxy.service"
