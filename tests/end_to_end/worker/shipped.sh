#!/bin/sh
# shipped.sh - the worker is brought to a node of a simulated cloud with its libraries, and reads real scenes there
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
. "$srcdir/tests/end_to_end/lib/sources.sh"
[ -n "$(shared_directory server)" ] || skip "MEMORIES_SHARED_DIR has no specs/server"

aws_machines
refuse_logins # these machines have no sshd
start_aws
cloud_seen_as 203.0.113.1

cd "$test_dir" || exit 1
start_outside 203.0.113.1
serve_outside catalogue.py --address 203.0.113.1
write_map Ann
cat >one.yaml <<END
topology: standalone
provider: aws
config:
  region: $cloud_region
  update: {watch_s: 0}
  server:
    sources:
      - {name: parcels, kind: vector, path: parcels.geojson}
      - {name: sentinel-2, kind: stac, preset: sentinel-2, url: "$served", collection: sentinel-2-l2a}
    models: [{name: near, use: embeddings, url: "$endpoint", key: "secret:key"}]
END

expect 0 memories deploy one.yaml --name one --secret key=key
case $err in *'could not be sent'*) fail "$err" ;; esac
connect one
owner_is Ann
equal "$(call GET '/v1/sources/sentinel-2/value?measure=ndvi&bbox=-11.6,24.6,-11.4,24.8')" 200
equal "$(answer_has 'round(answer["values"][0]["mean"], 4)')" 0.0654
remember hail 'Hail on the maize'
finds_by_vector corn hail
cloud_hides "$(cat key)"

echo "another map changes nothing at the cloud"
aws_forget
write_map Bob
expect 0 memories update one one.yaml
aws_is '[call for call in calls if not call.startswith(("Describe", "Get", "List"))]' '[]'
owner_is Bob

expect 0 memories delete one
aws_is state '{}'
