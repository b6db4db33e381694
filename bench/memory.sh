#!/bin/sh
# memory.sh - the memory of our processes for one idle site on a host by ssh, beside that of an earlier commit
#
# COMMIT (213c3b7d9) is built once from the git history, and installed in the directory BASELINE. The sites run one after
# the other, so that they share no pages; nor should another machine run from the same MEMORIES_MACHINE_ROOT.
# "anonymous" is the part of the PSS that the kernel can't drop. The rest is code of HAProxy, Python and their libraries.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/router.sh"
commit=${COMMIT:-213c3b7d9}
baseline=$(realpath -m "${BASELINE:-$builddir/bench/memories-$commit}")

build_baseline() (
    mkdir "$test_dir/baseline"
    git -C "$srcdir" archive "$commit" | tar -x -C "$test_dir/baseline"
    cd "$test_dir/baseline" && autoreconf -i &&
        ./configure -q --prefix="$baseline" --disable-server --disable-agent --with-plugins=ssh,standalone &&
        make -s -j "$(nproc)" && make -s install
)

earlier_memories() {
    env -u MEMORIES_PLUGIN_PATH -u MEMORIES_LIBEXEC_DIR -u MEMORIES_IMAGE_DIR LD_LIBRARY_PATH="$baseline/lib" \
        "$baseline/bin/memories" --state-dir "$test_dir/earlier" "$@"
}

# measure NAME PROGRAM - leaves the figures in the file NAME
measure() {
    expect 0 "$2" deploy shop.yaml --secret site=site.pem
    expect 0 curl -sf -m 30 --cacert site.crt 'https://shop.test/[1-10]'
    sleep "${IDLE_S:-10}"
    on_host 1 python3 - <"$srcdir/bench/memory.py" >"$1"
    expect 0 "$2" delete shop --yes
    printf '%-34s %8s %10s\n' "$1" 'PSS, MB' anonymous
    cat "$1"
}

[ -x "$baseline/bin/memories" ] || expect 0 build_baseline
start_host shop.test
host_install 1 nftables haproxy ca-certificates
write_site shop.test ec -pkeyopt ec_paramgen_curve:P-256
cat >shop.yaml <<'END'
topology: standalone
provider: ssh
name: shop
config:
  hosts: [admin@host1]
  network: {sites: [{names: [shop.test], certificate: "secret:site"}]}
  workload:
    directory: ./app
    health: {path: /}
    services: {web: 'exec ./shop 0.0.0.0 "$PORT" shop'}
END

on_host 1 'haproxy -v | head -n 1 | cut -d " " -f 1-3; python3 -V; echo "open files: $(ulimit -Hn)"'
echo "huge pages: $(cat /sys/kernel/mm/transparent_hugepage/enabled)"
measure "$commit" earlier_memories
measure now memories
tail -q -n 1 "$commit" now | xargs | awk '{ printf "%-34s %8.2f %10.2f\n", "ratio", $5 / $2, $6 / $3 }'
