#!/bin/sh
# files.sh - keys and shipped files follow a deployment into shared state, to machines that have nothing, and out again
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"

aws_machines
refuse_logins # these machines have no sshd
start_aws
cd "$test_dir" || exit 1
place=$test_dir/place passphrase="first words"

mkdir app
echo version-one >app/version
seq 200 | split -l 1 - app/small
cat >site.yaml <<END
topology: standalone
provider: aws
config:
  region: $cloud_region
  network: {operators: [203.0.113.1/32]}
  update: {watch_s: 0}
  workload:
    directory: app
    command: [python3, -m, http.server, -d, "%p", "8080"]
    environment: {WORD: "secret:word", PLAIN: in-the-file}
    ports: [8080]
    health: {path: /version}
END
printf a-hidden-word >word

job() {
    rm -rf job
    MEMORIES_STATE=$place MEMORIES_STATE_PASSPHRASE=$passphrase memories --state-dir job "$@"
}
serves() {
    eval "$(memories env site)"
    equal "$(curl -sS -m 5 "$MEMORIES_ENDPOINT/version")" "$1"
}
count() { find "$1" -type f | wc -l; }
keys() { (cd "$1/secrets" && find . -type f ! -name .shared -exec cksum {} + | sort); }
same_keys() { equal "$(keys "$1")" "$(keys "$2")"; }

echo "push takes all along, with one object for each bundle"
expect 0 memories deploy site.yaml --name site --secret word=word
echo version-two >app/version
expect 0 memories update site site.yaml
echo "$passphrase" | memories state init "$place" --passphrase-file -
memories export site >exported.yaml
finds secret:standalone-aws- <exported.yaml
aws_forget
expect 0 memories state push site
aws_is calls '[]'
equal "$(count place/files)" 2
expect 1 grep -r -e version-one -e a-hidden-word -e BEGIN place

echo "to look, a machine gets the keys and no bundle"
expect 0 job status site --exit-code
same_keys job "$MEMORIES_STATE_DIR"
prints_nothing find job/secrets -perm /077
test ! -e job/bundles
equal "$(job show site --reveal word)" a-hidden-word

expect 0 job plan site exported.yaml --detailed-exitcode

echo "it ships a new version, whose files another one has for a new node"
echo version-three >app/version
expect 0 job plan site site.yaml
echo "$out" | lacks small
expect 0 job update site site.yaml
serves version-three
expect 0 job heal site --node node1 --allow-data-loss --yes
serves version-three
same_keys job "$MEMORIES_STATE_DIR"

echo "a new authority reaches the others"
cp "$MEMORIES_CA_CERTIFICATE" former.crt
expect 0 job rotate site --ca
serves version-three
expect 1 cmp former.crt "$MEMORIES_CA_CERTIFICATE"
same_keys job "$MEMORIES_STATE_DIR"

echo "a key that one machine loses is not lost for all"
rm "$MEMORIES_STATE_DIR"/secrets/*/ca.key
expect 0 memories update site --set workload.environment.MORE=yes
same_keys job "$MEMORIES_STATE_DIR"

echo "a bundle that no release names any more goes"
echo 'raise SystemExit(1)' >app/broken.py
expect 1 memories update site site.yaml --set 'workload.release=[python3, "%p/broken.py"]'
equal "$(count place/files)" 3

echo "after a rekey no object is the same, and the first release is still there"
find place -type f | sort >before
passphrase="second words"
echo "$passphrase" | memories state rekey --passphrase-file -
find place -type f | lacks -Fxf before
expect 0 job rollback site 1
serves version-one

echo "who leaves keeps nothing"
expect 0 memories state leave
prints_nothing find "$MEMORIES_STATE_DIR/secrets" "$MEMORIES_STATE_DIR/bundles" -type f
test ! -e "$MEMORIES_STATE_DIR/shared"
expect 4 memories show site

echo "after a pull the place is not needed"
echo "$passphrase" | memories state join "$place" --passphrase-file -
expect 0 memories state pull site
expect 4 job show site
prints_nothing find place -type f -path '*/files/*'
expect 0 memories state leave
rm -r place
expect 0 memories rollback site 2
serves version-two
expect 0 memories plan site exported.yaml --detailed-exitcode

echo "recover brings keys and bundles along"
id=$(ls "$MEMORIES_STATE_DIR/secrets")
rm "$MEMORIES_STATE_DIR"/memories.db*
expect 0 memories state leave
echo "$passphrase" | memories state init "$place" --passphrase-file -
expect 0 memories recover "$id" site.yaml --name site --secret word=word
expect 0 job show site
test -s "job/secrets/$id/ca.key"
equal "$(count place/files)" 1

echo "a machine that has read a damaged entry writes the log anew"
expect 1 memories state forget site
contains "$err" "is not damaged"
echo garbled >"$(find place/logs -type f | sort | sed -n '$p')"
expect 1 job show site
expect 0 memories state pull site
expect 0 memories state push site
expect 0 job show site

echo "a log that nobody can read is forgotten, and recovered with its keys"
former_keys=$(keys job)
echo garbled >"$(find place/logs -type f -printf '%T@ %p\n' | sort -n | sed -n '$s/^[^ ]* //p')"
expect 1 memories delete site --forget
contains "$err" "is damaged"
rm -r "$MEMORIES_STATE_DIR/secrets"
expect 0 memories state forget site
prints_nothing find place -type f -path '*/files/*'
echo "$passphrase" | memories state rekey --passphrase-file -
expect 0 memories recover "$id" site.yaml --name site --secret word=word
expect 0 job show site
equal "$(keys job)" "$former_keys"
gone site

echo "the workflow of docs/operating/team.md deploys, and then updates"
sed -n '/^ *run: |$/,/^ *exit 5$/{/run:/d;s/shop/site/;p}' "$srcdir/docs/operating/team.md" >step
# shellcheck disable=SC2016 # for the step's shell, whose first update finds the deployment busy
sed -i '1i sleep() { :; }; memories() { [ "$1" != update ] || [ -e busy ] || { : >busy; return 5; }; command memories "$@"; }' step
cp site.yaml memories.yaml
for version in four five; do
    echo $version >app/version
    expect 0 env MEMORIES_STATE="$place" MEMORIES_STATE_PASSPHRASE="$passphrase" MEMORIES_STATE_DIR="$PWD/$version" sh -e step
    serves $version
done
equal "$(count place/files)" 2
gone site
