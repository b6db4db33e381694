#!/bin/sh
# update.sh - a service of real Docker Engines is restarted alone; one whose new version can't run keeps the tasks of the old
# one, and says why; each key takes effect and comes back, or is refused; files, secrets and a private registry
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/registry.sh"
need_swarm

cat >"$test_dir/swarm.yaml" <<'END'
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 2}
  update: {watch_s: 2}
  services:
    - {name: web, image: memories-server, replicas: 3, ports: [{published: 8000}]}
    - {name: worker, image: memories-server}
END
expect 0 memories deploy "$test_dir/swarm.yaml" --name update
id=$(id_in "$out")

# Without a command the image's server listens where others reach it.
all_answer() {
    web=$(addresses web)
    # shellcheck disable=SC2086 # a list
    [ "$(echo "$web" | wc -w)" = 3 ] && answers $web
}
wait_until 30 all_answer

# A node that forwards no packets is healthy, and so are its tasks, but no client reaches them.
forward() { nsenter --target "$(engine_pid manager-1)" --net sh -c "echo $1 >/proc/sys/net/ipv4/ip_forward"; }
forward 0
expect 0 memories status update
contains "$out" "Status: degraded"
contains "$out" ":8000 accepts no connections"
forward 1
holds 'd["status"] == "running" and d["address_checks"][0]["reached"] == 3' status || fail "not reached: $(status)"

containers="sorted(t['container'] for s in d if s['name'] == '%s' for t in s['tasks'])"
# shellcheck disable=SC2059 # the name goes into the expression
containers_of() { pick "$(printf "$containers" "$1")" "$(services)"; }
former=$(containers_of web) others=$(containers_of worker)
equal "$(pick "len($former)" 0)" 3
expect 0 memories restart update --service web
equal "$(pick "len(set($former) & set($(containers_of web)))" 0)" 0
equal "$(containers_of worker)" "$others"
all_answer || fail "not all tasks answer: $(cat "$test_dir/curl")"
expect 4 memories restart update --service wbe
contains "$err" 'has no service "wbe"'
contains "$err" "available services: web, worker"

# Docker may have replaced the next task before it learns that the first has failed, so one try proves little.
for try in 1 2 3; do
    sed "s/replicas: 3/replicas: 3, command: [\/none-$try]/" "$test_dir/swarm.yaml" >"$test_dir/broken.yaml"
    expect 1 memories --quiet update update "$test_dir/broken.yaml" --no-rollback
    contains "$err" "the update of service web stopped at its first failure"
    expect 0 memories services update --json
    equal "$(pick "[(s['running'], s['status']) for s in d[:1]]" "$out")" "[(2, 'degraded (2 of 3)')]"
    contains "$(pick "d[0]['message']" "$out")" "none-$try"
    expect 0 memories --quiet update update "$test_dir/swarm.yaml"
    wait_until 30 all_answer
done

# ---- Each key is added, and taken back ----

# build STATEMENT - another build under the same path; prints the image's id
build() {
    cat >"$test_dir/app.c" <<END
#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

int main(int count, char **words)
{
    signal(SIGTERM, _exit);
    if (count > 1 && words[1][0] == '?')
        return 0;
    char text[100];
    if (count > 1 && words[1][0] == '/') {
        ssize_t bytes = read(open(words[1], O_RDONLY), text, sizeof text);
        return bytes < 0 || write(1, text, bytes) < 0;
    }
    $1;
}
END
    # shellcheck disable=SC2086 # the compiler may be several words
    $CC -static -o "$test_dir/app" "$test_dir/app.c"
    sh "$srcdir/server/image.sh" "$test_dir/app" "$test_dir/app.tar" app:1 | sed 's/.* is //'
}
secrets=$MEMORIES_STATE_DIR/secrets/$id
# told SERVICE EXPRESSION - on d, Docker's own spec of the service
told() { pick "$2" "$(pick 'json.dumps(d["Spec"])' "$(engine manager-1 "/services/$1")")"; }
image_of() { told "$1" 'd["TaskTemplate"]["ContainerSpec"]["Image"]'; }
heartbeat() { pick 'd["Spec"]["Dispatcher"]["HeartbeatPeriod"] // 10**9' "$(engine manager-1 /swarm)"; }
app="image: app, image_archive: $test_dir/app.tar"
first=$(build 'pause()')
expect 0 memories --quiet update update --set "services=[{name: app, $app, placement: {node: worker-1}},
    {name: bare, $app}, {name: db, image: memories-server, placement: {node: worker-1}, volumes: [{name: data, path: /data}]}]"
bare=$(told bare 'd["TaskTemplate"], d["Mode"], d["EndpointSpec"]')

# objects - the numbers of Docker's configs and secrets
objects() { echo "$(pick 'len(d)' "$(engine manager-1 /configs)") $(pick 'len(d)' "$(engine manager-1 /secrets)")"; }
# file_in SERVICE PATH - its content and a dot, which keeps the line end
file_in() { memories exec update --service "$1" -- /app "$2" && echo .; }
printf '{{ one }}' >"$test_dir/app.conf"
echo hunter2 >"$test_dir/password"

# A service that loses nothing but its placement must not crash the manager.
manager=$(engine_pid manager-1)
expect 0 memories update update --set swarm.heartbeat_period_s=3 --set "services[0]={name: app, $app}" \
    --set "services[1]={name: bare, $app, mode: global, command: [/app, x], user: '7', env: {A: b},
        ports: [{published: 8001}], placement: {role: manager}, resources: {reservations: {cpus: 0.1}},
        health: {command: [/app, '?'], interval_s: 1}, arguments: [y], working_dir: /tmp,
        files: [{path: /etc/app.conf, source: $test_dir/app.conf}],
        secrets: [{name: key, content: 'secret:key', mode: '0400', uid: 7}]}" --secret "key=$test_dir/password"
contains "$err" "change swarm.heartbeat_period_s: 2 -> 3"
contains "$err" "the addresses of service bare have changed from none to "
# Nothing listens at its port. The update stays, and does not count as running.
contains "$err" ":8001 accepts no connections"
contains "$out" "Status: degraded"
equal "$(engine_pid manager-1)" "$manager"
equal "$(heartbeat)" 3
equal "$(told app 'd["TaskTemplate"]["Placement"]')" "{}"
equal "$(told bare '[(c["Command"], c["User"], c["Env"][1], c["Healthcheck"]["Interval"], t["Placement"]["Constraints"],
    t["Resources"]["Reservations"], list(d["Mode"]), d["EndpointSpec"]["Ports"][0]["PublishedPort"])
    for d in [d] for t in [d["TaskTemplate"]] for c in [t["ContainerSpec"]]][0]')" \
    "(['/app', 'x'], '7', 'A=b', 1000000000, ['node.role==manager'], {'NanoCPUs': 100000000}, ['Global'], 8001)"
equal "$(file_in bare /etc/app.conf) $(file_in bare /run/secrets/key)" "{{ one }}. hunter2
."
equal "$(objects)" "1 1"
expect 0 memories update update --rollback
equal "$(objects)" "0 0"
contains "$err" ":8001 to none"
equal "$(told bare 'd["TaskTemplate"], d["Mode"], d["EndpointSpec"]')" "$bare"
equal "$(heartbeat)" 2

# ---- A private registry ----

if has_registry; then
    registry_start manager-1 worker-2
    registry_push manager-1 "$first" private
    echo right >"$test_dir/login"
    set -- --set 'registries=[{server: "localhost:5000", username: me, password: "secret:login"}]' \
        --set 'services[3]={name: private, image: "localhost:5000/private:1", placement: {node: worker-2}}'
    expect 1 memories update update "$@" --secret "login=$test_dir/password"
    contains "$err" "the registry localhost:5000 refuses the login of user me"
    expect 0 memories update update "$@" --secret "login=$test_dir/login"
    former=$(containers_of private)
    expect 0 memories update update --set 'registries=[]'
    equal "$(containers_of private)" "$former"
else
    skip_part "docker-registry is not installed (apt-get install docker-registry)"
fi

# ---- What is refused ----

expect 1 memories plan update --set swarm.address_pool=10.200.0.0/16
contains "$err" "Docker can't change the address pool"
head -c 512000 /dev/zero >"$test_dir/large"
expect 3 memories update update --set "services[0].files=[{path: /a, source: $test_dir/large}]"
contains "$err" "/a has 512000 bytes, but Docker accepts at most 511999"
expect 3 memories plan update --set 'services[2].volumes[0].name=d'
expect 0 memories plan update --set 'services[2].placement={role: worker}'
contains "$out" "data will be lost: worker-1: service db is not bound to the node of its volume data"
contains "$err" "service db has a volume, but a new task may start on another node"
expect 1 memories update update --set 'services[2].placement.node=worker-2'
contains "$err" "the change leaves data behind on worker-1"
expect 0 memories plan update --detailed-exitcode
expect 0 memories update update --set 'services[2].placement.node=worker-2' --allow-data-loss
contains "$err" "data is left behind on worker-1"
equal "$(pick "[t['node'] for s in d if s['name'] == 'db' for t in s['tasks']]" "$(services)")" "['worker-2']"

# ---- Another build under the same path ----

build 'return sleep(4) + 3' >/dev/null
# again COMMAND… - names the archive again, by a relative path
again() {
    (cd "$test_dir" && memories "$@" --set 'services[0].image_archive=app.tar' --set 'services[1].image_archive=app.tar')
}
expect 2 memories plan update --detailed-exitcode
contains "$out" "change service app: image_id; its tasks are replaced"
expect 1 memories update update --set update.watch_s=10
contains "$err" "stopped at its first failure: task: non-zero exit (3)"
contains "$err" "was rolled back to its last working configuration, and is healthy"
equal "$(image_of app) $(image_of bare)" "$first $first"

# ---- Nodes keep the present build and the one before ----

second=$(build 'pause(); return 2')
expect 0 memories update update
third=$(build 'pause(); return 3')
expect 0 again update update
# Docker removes the containers of old tasks in its own time. Each change tries again.
keeps_two_builds() {
    holds "sorted(i['Id'] for i in d if 'memories-server' not in str(i['RepoTags'])) == sorted(['$second', '$third'])" \
        engine worker-1 /images/json || { memories --quiet update update >/dev/null && false; }
}
wait_until 30 keeps_two_builds
