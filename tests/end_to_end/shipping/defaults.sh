#!/bin/sh
# defaults.sh - a workload with the defaults 1.0, and what a move to 1.1 changes
# shellcheck disable=SC2016 # for the node's shell
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
[ "$(id -u)" = 0 ] || skip "accounts need root"
for program in python3 jq curl haproxy; do command -v $program >/dev/null || skip "$program is not installed"; done
chmod 755 "$test_dir"

shipped() { (cd "$(data)/../config/app/" && find . ! -type d | LC_ALL=C sort | xargs); }
status_of() { get / --request-target "$1" -o /dev/null -w '%{http_code}'; }
no_new_privileges() { memories run a "$@" </dev/null | cut -f 2; }

mkdir app/.hg app/sub
touch app/.hg/store app/.env.example app/.env.production "app/sub/it's 5%d.env"
echo MODE=production >app/.env
echo KEY=0123456789 >app/key.env
echo '{topology: standalone, config: {}}' >app/staging.yaml
configure 'user: own' 'environment: {KEY: "secret:key", VITE_COLOUR: green, NODE_PATH: "%d/lib"}' \
    'services: {web: "python3 -m http.server --bind %a $PORT"}' \
    'commands: [[touch, local_module.py], [python3, -Bc, import local_module]]' \
    'backup: {before: [python3, -Bm, local_module]}' \
    'jobs: {rights: {at: "0 3 29 2 *", command: [grep, NoNewPrivs, /proc/self/status]}}'

echo "environment files are shipped with a warning; a secret's file and version control are not"
expect 0 env MEMORIES_DEFAULTS=1.0 memories deploy a.yaml --secret key=app/key.env
printf '%s\n' "$err" | finds 'shipped unencrypted because of defaults: "1.0".* \.env[,;]'
printf '%s\n' "$err" | finds 'not shipped.* key\.env'
equal "$(memories run a -- cat .env </dev/null)" MODE=production
expect 0 memories run a -- sh -c 'test -e staging.yaml && test ! -e key.env && test ! -e .hg' </dev/null

echo "the gateway refuses requests for shipped environment files"
for path in /.env '/.env?a' /%2Eenv /%zz/../%2eenv /.env/. /sub/..%2f.env "/sub/it's%205%25d.env"; do
    equal "$path $(status_of "$path")" "$path 404"
done
for path in /.env.example '/?file=/.env'; do equal "$(status_of "$path")" 200; done

echo "root imports from the data directory, and jobs are not confined"
expect 0 memories exec a -- python3 -Bm local_module
expect 0 memories backup a a.backup
equal "$(no_new_privileges --job rights)" 0
equal "$(no_new_privileges -- grep NoNewPrivs /proc/self/status)" 0

echo "a build gets .env.production, but neither .env nor the workload's variables"
rm -r app/sub
expect 0 memories update a a.yaml --set 'workload.build={command: "mkdir bin; echo echo $VITE_COLOUR. >bin/tool; chmod +x bin/tool"}'
equal "$(shipped)" "./.env.example ./.env.production ./bin/tool ./staging.yaml"

echo "exec --service is root, with the service's variables and the build's programs"
equal "$(memories exec a --service web -- sh -c 'echo $(id -u) $(tool) ${NODE_PATH##*/}')" "0 . lib"

echo "a move to 1.1 turns the protections on, and the note names the key"
expect 0 memories update a --set 'defaults="1.1"' --set workload.directory=app
printf '%s\n' "$err" | finds 'not shipped.*\.env\.production.*defaults: "1.0"'
equal "$(shipped)" "./.env.example ./bin/tool"
memories exec a --service web -- sh -c 'echo $(id -un) $(tool)' | finds '^memories.*-web green\.$'
expect 1 memories exec a -- python3 -Bm local_module
equal "$(no_new_privileges --job rights)" 1
expect 0 memories delete a
