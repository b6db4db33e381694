#!/bin/sh
# live.sh [LANGUAGE…] - the topologies of memories-plugin new pass check --live, which leaves nothing, also when it is interrupted
. "$srcdir/tests/env.sh"
for program in curl pkg-config /usr/bin/python3; do command -v $program >/dev/null || skip "$program is not installed"; done
export MEMORIES_TEMPLATE_DIR="$srcdir/sdk/templates" PKG_CONFIG_PATH="$builddir/core" TMPDIR="$test_dir/temporary"
unset MAKEFLAGS MFLAGS MAKEOVERRIDES
cd "$test_dir"
mkdir temporary

nothing_is_left() {
    prints_nothing ls temporary
    expect 1 pgrep -f "$TMPDIR/"
}

[ $# != 0 ] || set -- c
for language in c python; do expect 0 memories-plugin new topology $language --language $language; done
[ "$(wc -l <topology-python/topology-python.exec)" -lt 150 ]

for language; do
    if [ "$language" = c ]; then
        make -s -C topology-c -f plain.mk CC="${CC:-cc}"
        plugin=topology-c/topology-c.so
    else
        plugin=topology-python/topology-python.exec
    fi
    expect 0 memories-plugin check --live --timeout 300 --tap $plugin
    printf '%s\n' "$out" | sed -n '/# SKIP/!s/^ok [0-9]* - \(live-[a-z]*\):.*/\1/p' | sort >passed
    grep -o '`live-[a-z]*`' "$srcdir/docs/sdk/plugins.md" | tr -d '`' | sort -u | diff - passed
    sed -n 's/^\.B live\\-/live-/p' "$srcdir/docs/man/memories-plugin.1" | sort | diff - passed
    nothing_is_left
done

echo "a failure skips the later cases"
plugin=topology-python/topology-python.exec
expect 1 memories-plugin check --live --timeout 300 --only live-stop --write 'echo full >&2; false' --read true $plugin
contains "$out" 'deploy has finished, but the command that writes the test value fails (exit 1): full'
contains "$out" 'skipped live-stop: the earlier test case live-deploy left no working deployment'
nothing_is_left

echo "but not one that leaves the deployment intact"
cp -r topology-python needy
sed -i 's/^def converge.*/&\n    if not request.get("never_worked"):\n        done = host.run([{"node": node["name"], "words": ["true"]} for node in request["nodes"]])\n        return {"done": all(one["exit_code"] == 0 for one in done)}/' \
    needy/topology-python.exec
expect 1 memories-plugin check --live --timeout 300 --only live-requests,live-delete --tap needy/topology-python.exec
contains "$out" '`needs` lacks'
printf '%s\n' "$out" | finds '^ok [0-9]* - live-delete: the deployment can be deleted$'
nothing_is_left

echo "an interruption"
memories-plugin check --live --timeout 300 --only live-stop --write "touch $test_dir/written" --read true $plugin 2>err &
checker=$!
wait_until 100 test -e written
kill $checker
code=0
wait $checker || code=$?
equal $code 143
nothing_is_left

expect 2 memories-plugin check --live --write true $plugin
expect 2 memories-plugin check --change a=b $plugin
expect 2 memories-plugin check --only live-stop $plugin
expect 2 memories-plugin check --live "$builddir/tests/plugins/.libs/provider-fake.so"
expect 2 memories-plugin new topology other --language cobol
