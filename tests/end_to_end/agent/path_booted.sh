#!/bin/sh
# path_booted.sh - on a cloud, the agent restarts no node whose login works while its ports are closed to this machine, unless the
# check fails on the node too
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/aws.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/healing.sh"

cloud_booted_machines "$@"
start_aws
cd "$test_dir"
cat >app.yaml <<END
topology: standalone
provider: aws
config:
  region: $cloud_region
  workload:
    files:
      - path: "%d/app.py"
        content: |
          import http.server, os, time
          class Handler(http.server.SimpleHTTPRequestHandler):
              def do_GET(self):
                  while os.path.exists("/run/hang"):
                      time.sleep(1)
                  super().do_GET()
          http.server.HTTPServer(("", 8080), Handler).serve_forever()
    command: [python3, "%d/app.py"]
    ports: [8080]
    health: {path: /}
END
expect 0 memories deploy app.yaml --name app
nft 'add table ip cuts; add chain ip cuts output { type filter hook output priority -10; }; add rule ip cuts output tcp dport 8080 drop'
expect 0 memories status app --json
contains "$out" "passes its health check when checked from the node itself, so a firewall is blocking this machine"

agent_clock 60
agent_start
wait_until 200 agent_has_logged "the agent's machine may have lost its connection"
equal "$(count_commands app restart)" 0

memories exec app -- touch /run/hang
wait_until 200 agent_has_logged "restarting node1, which has been unhealthy"
nft delete table ip cuts
await_done "$(id_of app)" restarting
agent_stop
