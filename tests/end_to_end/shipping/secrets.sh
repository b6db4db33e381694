#!/bin/sh
# secrets.sh - files with secrets stay on this machine, and secrets that programs print are not shown
. "${srcdir:-.}/tests/env.sh"
for program in python3 jq; do command -v $program >/dev/null || skip "$program is not installed"; done
script=$(realpath "$srcdir/node/scripts/unit_logs.sh")
mkdir "$test_dir/shop"
cd "$test_dir/shop"

cat >memories.yaml <<'END'
topology: standalone
provider: local
name: a
config:
  update: {watch_s: 0}
  workload:
    directory: .
    environment: {KEY: "secret:key", PEM: "secret:pem", PIN: "secret:pin", URL: "db://u:%{secret:key:url}@h"}
    command: [sh, "%p/run"]
    backup: {before: [sh, -c, 'echo "hook $KEY" >&2; false']}
END
cat >run <<'END'
printf 'whole %s\n%s\n%s\npin %s\n' "$KEY" "$URL" "$PEM" "$PIN"
until [ -e begin ]; do sleep 0.1; done
printf 'ready\nhalves hush'
until [ -e end ]; do sleep 0.1; done
echo "${KEY#hush} done"
exec sleep 600
END
data() { memories show a --json | jq -r '.resources[] | select(.node) | .outputs.data_directory'; }
shipped() { (cd "$(data)/../config/app/" && find . ! -type d | LC_ALL=C sort | tr '\n' ' '); }
says() { contains "$(cat "$1")" "$2"; }

echo "what may hold secrets is left out, with one note"
mkdir -p sub/.hg .svn .jj .bzr
touch .env .env.production sub/.env.local sub/prod.env .envrc .git sub/.hg/f .svn/f .jj/f .bzr/f
touch 'sub/.env copy' 'sub/#.env#' sub/..env.swp sub/prod.env.bak sub/.env.dist.local sub/.ENV sub/.flaskenv
touch .env.example .env.local.sample sample.env environment.txt empty
echo 'hush @/key' >stripe.txt
printf 'hush @/key' >sub/copy
printf '\357\273\277hush @/key\r\n' >sub/windows
printf '%s\n' '-----BEGIN PRIVATE KEY-----' hushkeyline '-----END PRIVATE KEY-----' >privkey.pem
echo 'hush chain' | cat - privkey.pem >site.pem
echo 1 | tee pin.txt >VERSION
cp memories.yaml memories.yaml.bak
echo '{"topology": "standalone", "config": {}}' >sub/staging.json
echo 'topology: {nodes: 2}' >lab.yaml
expect 0 memories deploy memories.yaml --secret key=stripe.txt --secret pem=site.pem --secret pin=pin.txt
equal "$(echo "$err" | matching 'not shipped' | wc -l)" 1
contains "$err" "/shop/.memoriesignore"
harmless="./.env.example ./.env.local.sample ./VERSION ./empty ./environment.txt ./lab.yaml ./run ./sample.env "
equal "$(shipped)" "$harmless"

echo "logs hide values, also one that comes in two reads"
memories logs a --follow >../plain &
plain=$!
memories logs a --follow --timestamps >../timed &
timed=$!
end_followers() { kill $plain $timed 2>/dev/null || :; }
at_exit end_followers
for step in 'pin 1:begin' 'ready:end'; do
    for file in ../plain ../timed; do wait_until 30 grep -q "${step%:*}" $file; done
    touch "$(data)/${step#*:}"
done
for file in ../plain ../timed; do
    wait_until 30 grep -q ' done' $file
    for line in 'whole (secret)' 'db://u:(secret)@h' 'halves (secret) done'; do says $file "$line"; done
    lacks hush <$file
done
end_followers
printf 'old\nnew\nhalf' >../web.log # as it is followed through a login
equal "$(sh "$script" .. 0 web=4)" "$(printf '=8 web\n|new')"
equal "$(sh "$script" .. 0 web=8)" '=8 web'
echo ' done' >>../web.log
equal "$(sh "$script" .. 0 web=8)" "$(printf '=18 web\n|half done')"

echo "so do the errors of a backup's command and of a release; exec is raw"
expect 1 memories backup a ../a.backup
contains "$err" 'hook (secret)'
# shellcheck disable=SC2016 # for the node's shell
expect 1 memories update a memories.yaml --set 'workload.release=echo "release $KEY"; false'
contains "$err" 'release (secret)'
printf %s "$err$(memories events a)$(memories status a --json || :)" | lacks hush
equal "$(memories run a -- printenv KEY </dev/null)" 'hush @/key'

echo "a later update knows the secrets on record; an exception ships a file, but not by a wildcard"
printf '%s\n' '!/.env' '!sub/*' '!.env.prod*' >.memoriesignore
expect 0 memories update a memories.yaml --set workload.backup=null
equal "$(shipped | sed 's,./.env ,,; s,./.env.production ,,')" "$harmless"
contains "$(shipped)" "./.env ./.env.example ./.env.local.sample ./.env.production "

echo "a value that was replaced is still known, while its release is kept"
echo 'another key' >../rotated
expect 0 memories update a --secret key=../rotated
for option in '' --timestamps; do
    expect 0 memories logs a $option
    contains "$out" 'whole (secret)'
    printf %s "$out" | lacks 'hush[ %]'
done
expect 0 memories update a --secret key=stripe.txt

echo "the file of a backup's passphrase is left out, before the name is found to be taken"
echo "backup's phrase" >sealing
expect 0 memories backup a ../a.backup --passphrase-file sealing
if memories deploy memories.yaml --from ../a.backup --passphrase-file sealing 2>../told; then fail "deployed twice"; fi
says ../told sealing

echo "another deployment from this directory knows them too, and a failed one keeps no secret in its logs"
echo "state's phrase" >phrase
# shellcheck disable=SC2016 # for the node's shell
printf '%s\n' 'isolation: process' 'workload:' '  directory: .' '  environment: {OWN: "secret:own"}' \
    '  command: [sh, -c, "echo own $OWN; exit 1"]' '  ports: [8080]' '  health: {path: /}' >bare.conf
printf '%s\n' '.env*' '*.env' .hg .svn .jj .bzr '*.pem' 'memories.*' sub >.memoriesignore
from_input() { MEMORIES_STATE_PASSPHRASE="state's phrase" "$@" <bare.conf; }
expect 0 from_input memories validate - --topology standalone
for name in stripe.txt bare.conf phrase; do contains "$err" $name; done
expect 1 memories deploy bare.conf --topology standalone --name b
contains "$err" 'own (secret)'
contains "$(cat "$(echo "$err" | sed -n 's/.*logs are kept in \([^; ]*\).*/\1/p')")" 'own (secret)'

echo "a placeholder inside a word gets a warning with its line"
warnings() {
    printf '%s\n' 'topology: standalone' 'config:' '  workload:' '    directory: sub' "    command: [x, '$1']" >words.yaml
    memories -q validate words.yaml --json 2>/dev/null |
        jq -r '.notes[] | select(.text | test("inside a word")) | .location, .where' | xargs -r
}
for text in 'k3%p9' 'date +%d' 'x%n!z' 'caf%c3' 'k-%l_'; do
    equal "$(warnings "$text")" 'words.yaml:5 config.workload.command[1]'
done
expect 0 memories validate words.yaml
contains "$err" 'words.yaml:5: config.workload.command[1]: '
expect 0 memories plan words.yaml --provider local
contains "$err" 'words.yaml:5: config.workload.command[1]: '
# shellcheck disable=SC2016 # it is only validated
prints_nothing warnings '-I%p/include ${D:-%d} app-%n.log u@%a:80 sqlite:///%d/db --dir=%c "%l" date +%%d'
expect 3 memories validate words.yaml --set 'workload.jobs={j: {at: "@daily", command: date +%Y}}'
contains "$err" 'config.workload.jobs.j.command: the specifier %Y is not known'
