#!/bin/sh
# images.sh - a new version of a workload on a swarm, beside docker build, save, load and service update by hand
#
# Both update three replicas on the same three engines, one at a time. Docker watches the last task for 5 s. memories watches the
# first and the last: for 2 s each with `watch_s: 0`, and for 10 s each by default. So a second update by hand watches for 20 s too.
# The image has MEGABYTES of dependencies below 5 MB of sources, of which one file changes.
# The best of RUNS counts; with 0 only the memory is measured.
# It needs root, docker.io, podman and a root file system (HACKING.md), and ten times the image's size on disk.
may_fail=yes
. "${srcdir:-.}/tests/env.sh"
for library in machine swarm images application; do
    # shellcheck disable=SC1090 # each is checked by itself
    . "$srcdir/tests/end_to_end/lib/$library.sh"
done
need_swarm
need_containers
megabytes=${MEGABYTES:-2000} runs=${RUNS:-2} id=bench workers="worker-1 worker-2"
make -s -C "$builddir" bench/measure >/dev/null || fail "bench/measure can't be built"

least() { if [ -z "$1" ] || [ "$2" -lt "$1" ]; then echo "$2"; else echo "$1"; fi; }
ratio() { awk "BEGIN { printf \"%.2f\", $1 / $2 }"; }
# received - the bytes that have reached worker-1, whoever has sent them
received() { memories exec "$id" --node worker-1 -- cat /proc/net/dev | awk '$1 ~ /^eth/ { sum += $2 } END { printf "%.0f", sum }'; }
# measured COMMAND… - sets $ms and $peak_mb
measured() {
    figures=$("$builddir/bench/measure" 1 "$@") || fail "$* has failed"
    ms=${figures%%.*} peak_mb=${figures##* }
}

# ---- The peer: the script `by-hand VERSION [DELAY MONITOR]` ----

# docker_for NODE - writes the script docker-NODE, which is the client for its engine, by the network and with TLS
docker_for() {
    address=$(memories show "$id" --json | jq -r --arg node "$1" '.resources[] | select(.node == $node) | .outputs.address')
    keys=$(memories env "$id" --json | jq -r '.variables.MEMORIES_CA_CERTIFICATE | rtrimstr("/ca.crt")')
    # Workers share a certificate, which has not their addresses.
    printf '#!/bin/sh\nexec "%s" --host "%s" --tls --tlscacert "%s" --tlscert "%s" --tlskey "%s" "$@"\n' \
        "$(command -v docker)" "tcp://$address:2376" "$keys/ca.crt" "$keys/client.crt" "$keys/client.key" >"docker-$1"
    chmod +x "docker-$1"
}
cat >by-hand <<END
#!/bin/sh -e
# Docker 20.10 has BuildKit only as an option.
export DOCKER_BUILDKIT=0
./docker-manager-1 build --quiet --network none --tag "by-hand:\$1" app 2>build.log
./docker-manager-1 save --output by-hand.tar "by-hand:\$1"
for node in $workers; do
    "./docker-\$node" load --quiet --input by-hand.tar &
    loads="\$loads \$!"
done
for load in \$loads; do wait "\$load"; done
rm by-hand.tar

if [ "\$1" = 0 ]; then
    ./docker-manager-1 service create --detach --no-resolve-image --name by-hand --replicas 3 --endpoint-mode dnsrr \\
        --network memories --stop-signal SIGINT --update-order start-first by-hand:0
else
    ./docker-manager-1 service update --quiet --no-resolve-image --image "by-hand:\$1" \\
        --update-delay "\$2" --update-monitor "\$3" by-hand
fi
END
chmod +x by-hand

# ---- The first version ----

base_image app/base.tar
mkdir app/sources
head -c 5000000 /dev/urandom >app/sources/bundle
echo 0 >app/sources/version
cat >app/Dockerfile <<END
FROM scratch
ADD base.tar /
ENV PATH=/usr/bin PYTHONHOME=/usr
RUN python3 -c 'import os; open("/dependencies", "wb").writelines(os.urandom(10**6) for _ in range($megabytes))'
COPY sources /app
CMD ["python3", "-m", "http.server", "--directory", "/app", "8080"]
END
cat >bench.yaml <<END
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 2}
  update: {watch_s: 0}
  workload: {directory: app, build: dockerfile, ports: [8080], health: {path: /version}, stop_signal: SIGINT}
END

measured "$(command -v memories)" deploy bench.yaml --name "$id" --quiet
our_peak_mb=$peak_mb
for node in manager-1 $workers; do docker_for "$node"; done
measured ./by-hand 0
echo "memory on this machine for an image of $megabytes MB: $our_peak_mb MB; by hand $peak_mb MB: $(ratio "$our_peak_mb" "$peak_mb") times"
[ "$runs" -gt 0 ] || exit 0

# ---- Updates ----

# update VERSION FILE
update() {
    echo "$1" >app/sources/version
    sync
    before=$(received)
    measured "$(command -v memories)" update "$id" "$2" --quiet
    our_bytes=$(($(received) - before))
    equal "$(curl -s --noproxy '*' "$(memories env "$id" --json | jq -r .variables.MEMORIES_ENDPOINT)/version")" "$1"
}

grep -v watch_s bench.yaml >default.yaml
our_ms='' default_ms='' their_ms='' watched_ms=''
for run in $(seq "$runs"); do
    update "$run" bench.yaml
    our_ms=$(least "$our_ms" "$ms")
    update "$run-default" default.yaml
    default_ms=$(least "$default_ms" "$ms")

    sync
    before=$(received)
    measured ./by-hand "$run" 0s 5s
    their_ms=$(least "$their_ms" "$ms") their_bytes=$(($(received) - before))

    echo "$run-watched" >app/sources/version
    measured ./by-hand "$run-watched" 5s 10s
    watched_ms=$(least "$watched_ms" "$ms")
done

image=$(./docker-worker-1 image ls --quiet memories-workload | head -n 1)
changed=$(./docker-worker-1 history --human=false --format '{{.Size}}' "$image" | awk '$1 > 0 { print; exit }')
echo "a worker gets $our_bytes bytes for a changed layer of $changed: $(ratio "$our_bytes" "$changed") times;" \
    "by hand $their_bytes: $(ratio "$their_bytes" "$changed") times"
echo "an update by hand takes $their_ms ms"
echo "with watch_s: 0 it takes $our_ms ms: $(ratio "$our_ms" "$their_ms") times"
echo "with the default it takes $default_ms ms: $(ratio "$default_ms" "$their_ms") times"
echo "by hand with the same 20 s of watching it takes $watched_ms ms; the default is $(ratio "$default_ms" "$watched_ms") times that"
