#!/bin/sh
# open_ports.sh - the agent reports a port that was opened in a cloud's console, until it is closed
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
cloud_alone
. "$srcdir/tests/end_to_end/lib/agent.sh"
refuse_logins
start_aws

cloud_config site 'healing: false'
expect 0 memories deploy --name site "$test_dir/site.yaml"
cloud_steer console "$(cloud_ask 'json.dumps(["ec2", "AuthorizeSecurityGroupIngress", {"GroupId": state["securityGroup"][0]["id"],
    "IpPermissions": [{"IpProtocol": "tcp", "FromPort": "5432", "ToPort": "5432", "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}]}])')"

agent_clock 300
agent_start
wait_until 60 events_have site "tcp 5432 from 0.0.0.0/0 was opened"
is_reported() { memories status site --json | finds "a firewall port was opened"; }
wait_until 60 is_reported

expect 0 memories update site --repair --wait
is_over() { ! is_reported; }
wait_until 60 is_over
agent_stop
gone site
