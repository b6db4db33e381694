#!/bin/sh
# trial.sh - memories doctor --trial on simulated clouds: a whole life with lost answers, nothing left, and a report that names
# nobody's account
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
cloud_machines

# told EXPRESSION: what it makes of the report, `d`; `steps`: {name: status}
told() { python3 -c 'import json, sys
d = json.load(open(sys.argv[1]))
steps = {step["name"]: step["status"] for step in d["steps"]}
print(eval(sys.argv[2]))' "$test_dir/report.json" "$1"; }
all_steps='deploy marks stop start change recover delete left'

# tried CLOUD ACCOUNT…: the words by which the account is known
tried() {
    cloud=$1
    shift
    "start_$cloud"
    expect 1 memories doctor "$cloud" --region "$cloud_region" --trial
    contains "$err" "The trial creates the deployment trial-$cloud"
    contains "$err" "USD per hour"
    contains "$err" "nothing was created"
    cloud_is state '{}'

    expect 0 memories doctor "$cloud" --region "$cloud_region" --trial --yes --report "$test_dir/report.json"
    cloud_is state '{}'
    equal "$(memories list)" ""
    equal "$(told '" ".join(name for name in steps if steps[name] == "ok")')" "$all_steps"
    equal "$(told 'd["well"], d["remove_with"]')" "(True, None)"
    [ "$(told 'len([one for one in d["incidents"] if "dropped on purpose" in json.dumps(one)])')" -ge 3 ] || fail "no answer was lost"
    for word in "$@"; do
        if finds -e "$word" "$test_dir/report.json"; then fail "the report has $word: $(cat "$test_dir/report.json")"; fi
    done
}

tried gcp memories-tests simulated-token
equal "$(cat "$test_dir/gcp.log")" ""
tried azure 11111111-2222-3333-4444-555555555555 simulated-secret
equal "$(cat "$test_dir/azure.log")" ""
tried aws 123456789012 AKIASIMULATOR 'simulated secret' user/tester

# What it can't do is told, and what was made is removed all the same.
aws_steer faults '[{"action": "StopInstances", "kind": "refuse", "count": 0}]'
expect 1 memories doctor aws --trial --yes --report "$test_dir/report.json"
aws_steer faults '[]'
aws_is state '{}'
equal "$(told 'steps["deploy"], steps["stop"], steps["delete"], steps["left"], d["well"]')" "('ok', 'failed', 'ok', 'ok', False)"
contains "$out" "failed: stop: "
