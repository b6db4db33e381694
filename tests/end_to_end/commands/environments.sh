#!/bin/sh
# environments.sh - one file for several deployments, whose values stay apart; secrets inside their texts
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"

command -v python3 >/dev/null || skip "python3 is not installed"
cd "$test_dir"
cat >shop.yaml <<'END'
name: shop
topology: standalone
config:
  isolation: process
  update: {watch_s: 0}
  workload:
    command: [sh, -c, 'echo "$WHO|$GONE|$URL|$(cat %c/settings)" >%d/seen; exec sleep 600']
    files: [{path: "%c/settings", content: "<%{secret:db}> %%{secret:db}"}]
    environment: {WHO: base, GONE: here, URL: "db://shop:%{secret:db:url}@%n/%{secret:db}"}
environments:
  staging:
    config:
      workload: {environment: {WHO: staging, GONE: null}}
  production: {name: live}
  cloud: {provider: aws, config: {isolation: null}}
  broken:
    config:
      workload:
        ports: [many]
END
echo 'hush @%a/' >password
seen() { memories exec shop-staging -- cat seen; }

# refused PART ARGUMENT...
refused() {
    part=$1
    shift
    expect 3 memories "$@"
    contains "$err" "$part"
}

# ---- the file ----

expect 0 memories validate shop.yaml --env cloud --json
equal "$(pick 'd["provider"]' "$out")" aws
refused "shop.yaml:19: config.workload.ports[0]" validate shop.yaml --env broken
refused "staging, production, cloud, broken, or base" validate shop.yaml --env stage
for wrong in 'a: {workload: {}}' 'a: {topology: swarmed}' 'a: [1]' 'a: {name: A}' 'base: {}'; do
    { cat shop.yaml; echo "  $wrong"; } >wrong.yaml
    refused "wrong.yaml:20:" validate wrong.yaml
done
equal "$(memories __complete update shop shop.yaml --env st | cut -f1)" staging

refused "can be embedded in longer text only in the value of an environment variable" validate shop.yaml --set 'workload.command=[a, "-p%{secret:db}"]'
mkdir app
touch app/a
refused "a build can't use secrets" validate shop.yaml --set workload.directory=app \
    --set 'workload.build={command: make, environment: {A: "-%{secret:db}"}}'
for wrong in 'db' '}' 'db:uri}' 'ca/key}'; do
    refused "expected %{secret:NAME}" validate shop.yaml --set "workload.environment.A=\"%{secret:$wrong\""
done
expect 0 memories validate shop.yaml --json --set 'workload.environment={A: "a://b:secret:db@c", B: "caf%c3%a9",
    C: "caf%%c3 %a:80 %d/a", D: "arn:aws:secretsmanager:r:1:secret:a", E: "my_secret:a secret: b"}'
equal "$(pick '[note["where"][-1] for note in d["notes"] if note.get("warning")]' "$out")" "['A', 'B']"

# ---- a deployment ----

expect 0 memories deploy shop.yaml --env staging --secret db=password --trace-plugin local --trace-plugin standalone
echo "$out$err" | lacks hush
equal "$(seen)" 'staging||db://shop:hush%20%40%25a%2F@node1/hush @%a/|<hush @%a/> %{secret:db}'
for command in export "export --reveal" "show --audit" "plan --reveal --spec" "plan --reveal --resources" logs; do
    # shellcheck disable=SC2086 # words on purpose
    memories $command shop-staging | lacks hush
done
cat "$MEMORIES_STATE_DIR"/memories.db* | lacks hush

memories --quiet backup shop-staging saved
for command in "update shop-staging" "plan shop-staging" "deploy --from saved"; do
    for choice in --quiet --env=base --env=production; do
        # shellcheck disable=SC2086 # words on purpose
        refused "belongs to the environment staging" $command shop.yaml $choice
    done
done
refused "choose with --env" recover standalone-local-20260101-000000 shop.yaml
memories export shop-staging >exported.yaml
expect 0 memories plan shop-staging exported.yaml --detailed-exitcode

echo other >password
expect 0 memories update shop-staging shop.yaml --env staging --secret db=password
equal "$(seen)" 'staging||db://shop:other@node1/other|<other> %{secret:db}'
expect 0 memories update shop-staging --set environment_name=production
expect 0 memories plan shop-staging shop.yaml --env production
expect 0 memories delete shop-staging

expect 0 memories deploy --from saved
expect 0 memories plan shop-staging shop.yaml --env staging --detailed-exitcode
expect 0 memories delete shop-staging
