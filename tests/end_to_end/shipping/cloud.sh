#!/bin/sh
# cloud.sh - a workload that ships its files, on a simulated cloud: what the cloud sees of it, and who gets in
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
command -v curl >/dev/null || skip "curl is not installed"

aws_machines
refuse_logins # these machines have no sshd
start_aws
cloud_seen_as 203.0.113.1

cd "$test_dir" || exit 1
mkdir app
echo one >app/version
head -c 300000 /dev/urandom >app/asset
cat >app/serve <<'END'
#!/bin/sh
echo "$WORD" >word
cp "$1/version" "$2" .
ln -sf "$1/asset" .
exec python3 -m http.server 8080
END
chmod +x app/serve
echo 'first note' >note
cat >site.yaml <<END
topology: standalone
provider: aws
config:
  region: $cloud_region
  update: {watch_s: 0}
  workload:
    directory: app
    files: [{path: "%c/note", source: note}]
    command: ["%p/serve", "%p", "%c/note"]
    environment: {WORD: "secret:word"}
    ports: [8080]
    health: {path: /version}
END
printf 'a secret of 100%%' >word
serves() { [ "$(curl -s -m 5 "$MEMORIES_ENDPOINT/$1")" = "$2" ]; }
connect() { eval "$(memories env site)"; }

echo "the cloud sees neither commands nor secrets"
expect 0 memories deploy site.yaml --name site --secret word=word --events
contains "$err" '"bytes_total":3'
connect
serves version one && serves note 'first note' && serves word 'a secret of 100%' || fail "the files or the secret are not there"
curl -s "$MEMORIES_ENDPOINT/asset" | cmp - app/asset
cloud_hides 'a secret of' /serve 'first note'

echo "the receiver lets in operators, and of them not the deployment's clients"
aws_is '"203.0.113.1/32" in str(state["securityGroup"])' True
address=${MEMORIES_ENDPOINT#http://}
code=0
curl -sf -m 20 -X PUT -d '{}' --cacert "$MEMORIES_CA_CERTIFICATE" --cert "$MEMORIES_CLIENT_CERTIFICATE" --key "$MEMORIES_CLIENT_KEY" \
    --connect-to "node1:8437:${address%:*}:8437" https://node1:8437/v1/settings || code=$?
case $code in
22 | 52 | 55 | 56) ;; # refused, or hung up on
*) fail "the client's certificate: curl ended with $code" ;;
esac

echo "a new version changes nothing at the cloud, and what the node has is not sent again"
echo two >app/version
aws_forget
expect 0 memories update site site.yaml --events
contains "$err" '"bytes_total":4,'
serves version two || fail "not the new version"
aws_is '[call for call in calls if not call.startswith(("Describe", "Get", "List"))]' '[]'

echo "a program for another processor stops nothing"
cp app/serve serve
cp /bin/true app/serve
case $(uname -m) in x86_64) other='\267' ;; *) other='\076' ;; esac
# shellcheck disable=SC2059 # an octal escape
printf "$other" | dd of=app/serve bs=1 seek=18 conv=notrunc 2>/dev/null
expect 1 memories update site site.yaml
contains "$err" "another CPU architecture"
serves version two || fail "the running version has gone"

echo "a start and a new node need nothing of the directory"
rm -r app note
expect 0 memories stop site
expect 0 memories start site
connect
serves version two || fail "not there after a start"
expect 0 memories heal site --node node1
connect
serves version two && serves note 'first note' && serves word 'a secret of 100%' || fail "the new node lacks something"

echo "a new authority"
expect 0 memories rotate site --ca
expect 0 memories update site --set workload.environment.WORD=other
connect
serves word other || fail "the receiver does not take the new authority's shipper"
expect 0 memories delete site
aws_is state '{}'
