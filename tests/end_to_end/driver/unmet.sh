#!/bin/sh
# unmet.sh - a machine that `recover` could not log in to keeps its data, whatever the user tries next
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hoster.sh"

hosts_network "$@"
hoster_start
cd "$test_dir"
cat >site.yaml <<'END'
topology: standalone
provider: hoster
config: {workload: {command: [sh, -c, "sleep infinity", "%d"]}}
END

expect 0 memories deploy site.yaml --name site
memories exec site -- sh -c 'echo first >page'
eval "$(memories env site)"
site=$MEMORIES_DEPLOYMENT machine=$(machine_of node1 id)

end_logins
mv "$HOME/.ssh/id_ed25519" own.key
export MEMORIES_STATE_DIR="$test_dir/without-login"
expect 0 memories recover "$site" site.yaml
contains "$err" "can't be recovered now"
expect 1 memories resume "$site" --timeout 5

mv own.key "$HOME/.ssh/id_ed25519"
for command in resume update heal update; do
    expect 1 memories $command "$site"
    contains "$err" "recover it again into another state directory"
    equal "$(machine_of node1 id)" "$machine"
done

export MEMORIES_STATE_DIR="$test_dir/with-login"
expect 0 memories recover "$site" site.yaml
expect 0 memories update "$site"
equal "$(machine_of node1 id) $(memories exec "$site" -- cat page)" "$machine first"
