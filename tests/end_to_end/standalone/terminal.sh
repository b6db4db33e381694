#!/bin/sh
# On a terminal: a deployment shows its steps, `status` and `releases` show the git commit, and `logs` the application.
. "${srcdir:-.}/tests/env.sh"
command -v git >/dev/null || skip "git is not installed"
at_terminal=$(realpath "$srcdir/tests/end_to_end/commands/at_terminal.py")
mkdir "$test_dir/shop"
cd "$test_dir/shop" || exit

on_terminal() { python3 "$at_terminal" "" env TERM=xterm NO_COLOR=1 LC_ALL=C.UTF-8 memories "$@" </dev/null | tr -d '\r'; }
commit() {
    git add .
    git -c user.name=Ann -c user.email=ann@example.org commit -qm change
    head=$(git rev-parse HEAD)
    short=$(echo "$head" | cut -c 1-7)
}
# release_is NUMBER COMMIT DIRTY
release_is() {
    equal "$(memories status shop --json | python3 -c 'import json, sys
release = json.load(sys.stdin)["current_release"]
print(release["number"], release["git"]["commit"], release["git"].get("dirty"))')" "$*"
}

# shellcheck disable=SC2016 # for the node's shell
echo 'echo "the shop is open"; sleep 1; exec python3 -m http.server "$PORT"' >web.sh
cat >../shop.yaml <<END
topology: standalone
provider: local
name: shop
config:
  defaults: "1.2"
  workload:
    directory: shop
    services: {web: sh web.sh, worker: sleep 1000}
    jobs: {clean: {at: "0 3 * * *", command: "true"}}
END
git init -q
commit

echo "the first deployment"
screen=$(on_terminal deploy ../shop.yaml)
echo "$screen" | finds '✓ uploading files and starting services  *[0-9.]* s$'
echo "$screen" | lacks -i 'refused\|failed to connect'
release_is 1 "$head" False

screen=$(on_terminal status shop)
for row in 'Status:  *running' 'URL:  *http://' "Release:  *1, commit $short, " 'Services:  *running: web$' \
    ' *running: worker, up ' 'Jobs:  *scheduled: clean, ' 'Backup:  *none' 'Disk:  *[0-9]* % used' \
    'Memory:  *[0-9]* % used'; do
    echo "$screen" | finds "^$row"
done
[ "$(echo "$screen" | wc -l)" -le 15 ] || fail "the status is too long: $screen"
memories status shop | lacks "Release\|Node Programs\|Node Memory\|Deployment Name\|Client Endpoints"

screen=$(on_terminal logs shop)
echo "$screen" | sed -n 1p | finds '^[A-Za-z0-9 ]*[0-9][0-9]:[0-9][0-9]:[0-9][0-9] web    | the shop is open$'
echo "$screen" | finds '^Other logs: .*supervisor'

echo "a plan of another build names the programs that an update replaces"
on_terminal plan shop | finds ': no changes$'
mkdir ../plugins
cat "$builddir/plugins/topologies/standalone/.libs/topology-standalone.so" >../plugins/topology-standalone.so
echo >>../plugins/topology-standalone.so
screen=$(MEMORIES_PLUGIN_PATH=$test_dir/plugins:$MEMORIES_PLUGIN_PATH on_terminal plan shop)
echo "$screen" | finds '^the update replaces these programs.*: memories-gateway$'
echo "$screen" | lacks 'no changes\|0 operations'

echo "uncommitted changes count until they are committed"
echo new >page.html
on_terminal plan shop ../shop.yaml | lacks 'no changes\|0 operations'
expect 0 memories update shop ../shop.yaml
first=$head
release_is 2 "$first" True
on_terminal releases shop | finds "^2 (current)  *$short-dirty "
memories releases shop | lacks COMMIT

echo "a failed update leaves the commit of the release that runs"
cp web.sh ../web.sh
echo 'echo "no module named stripe"; exit 1' >web.sh
commit
screen=$(on_terminal update shop ../shop.yaml || :)
echo "$screen" | finds '✗ .* failed after '
echo "$screen" | finds '✓ .*release 2  *[0-9]'
echo "$screen" | finds '^  │ no module named stripe'
release_is 2 "$first" True

cp ../web.sh web.sh
commit
echo "a command that fails is named in the failed step"
for key in release build.command; do
    screen=$(on_terminal update shop --set "workload.$key=exit 3" || :)
    echo "$screen" | finds "✗ running the ${key%.*}.* failed after "
done
expect 0 memories update shop ../shop.yaml
release_is 2 "$head" False

echo "a release without new files has the commit of its files"
expect 0 memories update shop --set workload.environment.TEA=Assam
release_is 3 "$head" False
expect 0 memories rollback shop 1
release_is 4 "$first" False
contains "$err" "rolling back to release 1"
echo "$err" | lacks "No changes"

echo "a rollback to the current release changes nothing"
expect 0 memories rollback shop 4
contains "$err" "No changes: "
echo "$err" | lacks "rolling back"

echo "a repository's own filter is not run, even if GIT_CONFIG hides it from git config"
echo '* filter=own' >.gitattributes
git config filter.own.clean "touch '$test_dir/filtered'; cat"
touch web.sh
expect 0 env GIT_CONFIG=/dev/null memories update shop ../shop.yaml
release_is 5 "$head" None
[ ! -e "$test_dir/filtered" ] || fail "git has run the filter"

echo "a stopped deployment's maintenance page is not a problem"
expect 0 memories maintenance shop on
expect 0 memories stop shop
on_terminal status shop | finds '^Maintenance: on: .* when the deployment starts'
