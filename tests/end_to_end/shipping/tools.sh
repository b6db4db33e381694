#!/bin/sh
# tools.sh - a project gets the runtime that it names from conda-forge, once; its public variables and its build's secrets
# shellcheck disable=SC2016 # variables are for the node
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
needs_conda_forge
command -v npm >/dev/null || skip "npm is not installed"

inside() { memories run a -- sh -c "$1"; }
node_is() { contains "$(inside 'node --version')" "v$1."; }
mkdir package
echo '{"name": "spy", "version": "1.0.0", "scripts": {"install": "echo installed with $TOKEN; echo ${#TOKEN} >length"}}' \
    >package/package.json
tar -czf app/spy.tgz package
cat >app/package.json <<'END'
{"engines": {"node": "^22.10"}, "dependencies": {"spy": "file:spy.tgz"},
 "scripts": {"prepare": "echo $npm_config_nodedir >headers; cat version >prepared", "build": "echo $VITE_TITLE,$TOKEN,$PRIVATE >page"}}
END
printf '%s\n' offline=true foreground-scripts=true >app/.npmrc
echo 1 >app/version
printf 0123456789 >token
worker="services: {worker: sleep 600}"

echo "without the key the node's own runs, with a warning"
echo 99 >app/.nvmrc
configure "build: node" "$worker"
expect 0 memories deploy a.yaml
contains "$err" ".nvmrc requires node 99, but the build uses the node's"

echo "a version that can't be had is refused"
build="language: node, tools: project, secrets: {TOKEN: 'secret:token'}"
configure "build: {$build}" "$worker" "environment: {VITE_TITLE: one, PRIVATE: x}"
expect 1 memories update a a.yaml --secret token=token
contains "$err" ".nvmrc requires node 99, which conda-forge does not have"
echo nightly >app/.nvmrc
expect 1 memories update a a.yaml --secret token=token
contains "$err" "'nightly' in .nvmrc is not a version of node"
rm app/.nvmrc
expect 1 memories update a a.yaml --secret token=token --set workload.build.mirrors.conda_forge=file:///nonexistent
contains "$err" "can't read the channel file:///nonexistent"

echo "the project's version; only the installation gets the secret, and only the script the public variable"
expect 0 memories update a a.yaml --secret token=token
node_is 22
inside 'cat headers' | finds ^/
inside env | lacks nodedir # npm would warn of it at each start
equal "$(inside 'cat page node_modules/spy/length prepared' | xargs)" "one,, 10 1"
logged 'installed with \*\*\*' 1
logged 0123456789 0

echo "other code and another public variable install nothing"
echo 2 >app/version
expect 0 memories update a a.yaml --set workload.environment.VITE_TITLE=two
equal "$(inside 'cat page prepared' | xargs)" "two,, 2"
logged 'installed with \*\*\*' 1
equal "$(find "$(data)/../config/shipping/builds" -path '*/env/bin/node' | wc -l)" 1

echo "a secret that the installation stores is refused"
echo '{"scripts": {"preinstall": "echo $TOKEN >leak"}, "engines": {"node": "^22.10"}}' >app/package.json
expect 1 memories update a a.yaml
contains "$err" "wrote a value of build.secrets into leak"

echo "a backup has the choice, and not the runtime; micromamba comes from a mirror, if it has its digest"
chosen=$(memories exec a -- cat .memories-tools.json | jq -r '."node ^22.10"')
equal "$(inside 'node --version')" "v$chosen"
memories exec a -- sh -c 'echo "{\"node ^22.10\": \"22.12.0\"}" >.memories-tools.json'
expect 0 memories backup a a.backup
[ "$(stat -c %s a.backup)" -lt 1000000 ] || fail "the backup is large"
expect 0 memories delete a
mkdir -m 755 mirror
echo forged >"mirror/micromamba-linux-$(uname -m | sed s/x86_64/64/)"
chmod 755 "$test_dir"
mirror="workload.build.mirrors.micromamba=file://$test_dir/mirror"
expect 1 memories deploy --from a.backup --secret token=token --set "$mirror"
contains "$err" "does not have the SHA-256 digest"
if grep -q "$(sha256sum <"$(command -v micromamba)" | cut -c -64)" "$srcdir/node/updater/languages.json"; then
    cp "$(command -v micromamba)" mirror/micromamba-linux-*
else
    skip_part "the mirror of micromamba: this machine has another version than the nodes get"
    mirror=workload.build.timeout_s=600
fi
expect 0 memories deploy --from a.backup --secret token=token --set "$mirror"
node_is 22.12
expect 0 memories delete a
