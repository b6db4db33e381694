#!/bin/sh
# workload_files.sh - a workload without a Dockerfile on a swarm: variables, files, secrets, kept paths, `static`,
# and autoscaling
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
need_swarm
command -v tini >/dev/null || skip "tini is not installed"

chmod 755 "$test_dir"
cd "$test_dir" || exit 1
mkdir -p app/uploads app/site
echo v1 >app/version
printf 's3%%cr{{et' >password

cat >app/start.sh <<'END'
printf '%s\n' "$NODE" "$PERCENT" "$URL" "$(cat "$SETTINGS")" >/tmp/given
echo started >>uploads/starts
ln -s /app/version /app/uploads/starts /tmp
exec /usr/bin/python3 -u -m http.server --bind "$1" --directory /tmp "$PORT"
END

cat >shop.yaml <<'END'
topology: swarmed
provider: local
name: shop
config:
  defaults: "1.2"
  swarm: {manager_nodes: 1, worker_nodes: 1, max_nodes: 2}
  scaling: {target_cpu_utilization: 2, scale_up_cooldown: 1}
  update: {watch_s: 0}
  workload:
    directory: ./app
    keep: [uploads]
    environment: {NODE: "on %n {{", PERCENT: "9%%", URL: "a:%{secret:password}@b", SETTINGS: "%c/shop.conf"}
    files: [{path: "%c/shop.conf", content: "100%% %{secret:password}", mode: "0600"}]
    services:
      web: sh %p/start.sh %a
END

expect 0 memories deploy shop.yaml --secret password=password --json
contains "$err" "service web runs only on manager-1, which stores the files of workload.keep"
id=$(pick 'd["deployment_id"]' "$out")
site=$(pick 'd["endpoints"][0]' "$out")
equal "$(ask "$site/given")" "on manager-1 {{
9%
a:s3%cr{{et@b
100% s3%cr{{et"
equal "$(memories run shop -- cat /memories/config/shop.conf)" "100% s3%cr{{et"
wait_until 20 is_running

echo v2 >app/version
expect 0 memories update shop shop.yaml
equal "$(ask "$site/version")" v2
equal "$(ask "$site/starts")" "started
started"
expect 0 memories logs shop --service web
contains "$out" "GET /version"

# Without `keep`, the files would be left behind.
fails_with "leaves data behind on manager-1" memories update shop shop.yaml --set workload.keep=null
equal "$(ask "$site/version")" v2

if command -v nginx >/dev/null || [ -x /usr/sbin/nginx ]; then
    echo page >app/site/index.html
    expect 0 memories update shop shop.yaml --allow-data-loss --set workload.keep=null --set workload.services=null \
        --set workload.static=site
    equal "$(ask "$site/")" page
    equal "$(pick '[s["running"] for s in d if s["name"] == "web"]' "$(services)")" "[2]"

    # A worker that autoscaling adds gets the image, and a task.
    memories exec shop --node worker-1 -- sh -c 'setsid -f timeout 20 sh -c "while :; do :; done" </dev/null >/dev/null 2>&1'
    expect 0 memories autoscale shop --once --period 10 --json
    equal "$(pick 'd["action"]' "$out")" up
    equal "$(pick 'sorted(t["node"] for s in d if s["name"] == "web" for t in s["tasks"])' "$(services)")" \
        "['manager-1', 'worker-1', 'worker-2']"
else
    skip_part "nginx is not installed"
fi

machine_names "$id" >"$test_dir/names"
expect 0 memories delete shop --allow-data-loss
machine_is_clean "$test_dir/names"
