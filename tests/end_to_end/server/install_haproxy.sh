#!/bin/sh
# install_haproxy.sh - a node that installs HAProxy or lego outlasts a failing mirror, apt's locks and an interrupted dpkg
. "${srcdir:-.}/tests/env.sh"

unshare -rm mount -t tmpfs none /run 2>/dev/null || skip "a test can't have mounts of its own here"

sed 's,/proc/uptime,clock,' "$srcdir/node/scripts/retry.sh" "$srcdir/node/scripts/install_haproxy.sh" >"$test_dir/script"
cd "$test_dir" || exit 1
mkdir bin
printf '#!/bin/sh\necho $(($(cat clock) + 60)) >clock\n' >bin/sleep # each pause takes a minute
printf '#!/bin/sh\necho "${0##*/} $*" >>calls\n' | tee bin/dpkg >bin/systemctl
# Each line of VERB.errors fails one call.
cat >bin/apt-get <<'END'
#!/bin/sh
case $* in *update) verb=update ;; *) verb=install ;; esac
echo $verb >>calls
if [ -s $verb.errors ]; then
    head -n 1 $verb.errors >&2
    sed -i 1d $verb.errors
    exit 100
fi
[ $verb = update ] || cp bin/sleep "bin/$program"
END
chmod +x bin/*

# As on a machine with systemd that lacks the program.
export program=haproxy
run_script() {
    : >calls
    echo 0 >clock
    rm -f "bin/$program"
    unshare -rm sh -c 'mount -t tmpfs none /run && mkdir -p /run/systemd/system || exit 2
        if present=$(command -v $program); then mount --bind /dev/null "$present" || exit 2; fi
        PATH=$PWD/bin:$PATH exec sh script'
}

# fails VERB TIMES MESSAGE
fails() { for _ in $(seq "$2"); do echo "E: $3"; done >"$1.errors"; }
disabled="systemctl disable --now haproxy.service"

fails install 1 'Failed to fetch http://me:secret@mirror.example/token/haproxy.deb 503'
expect 0 run_script
contains "$out" "memories note: still trying to install HAProxy: E: Failed to fetch http://mirror.example 503"
equal "$(xargs <calls)" "update install update install $disabled"

fails install 1 'http://me:sec/ret@a http://b?secret me:secret@c /var/lib/apt/lists/d_secret_Packages end'
expect 0 run_script
contains "$out" "install HAProxy: E: http://a http://b c /var/lib/apt/lists/ end"

fails install 1 "dpkg was interrupted, you must manually run 'dpkg --configure -a' to correct the problem."
expect 0 run_script
equal "$(xargs <calls)" "update install dpkg --configure -a update install $disabled"

fails install 15 'Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 812 (apt-get)'
expect 0 run_script
equal "$(cat clock)" 900

fails update 99 "The repository 'http://other.example stable Release' does not have a Release file."
expect 0 run_script
equal "$(xargs <calls)" "update update update update install $disabled"

rm update.errors
fails install 99 'Unable to locate package haproxy'
expect 1 run_script
contains "$out" "Unable to locate package"
contains "$out" "let the node reach its package mirror"
equal "$(cat clock)" 300

program=lego
sed 's,/proc/uptime,clock,; s,/etc/ssl/certs/ca-certificates.crt,clock,' "$srcdir/node/scripts/retry.sh" \
    "$srcdir/node/scripts/install_lego.sh" >script
expect 1 run_script
contains "$out" "an image that has lego"
fails install 1 'Failed to fetch'
expect 0 run_script
equal "$(xargs <calls)" "update install update install"
