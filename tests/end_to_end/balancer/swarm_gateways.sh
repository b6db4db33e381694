#!/bin/sh
# swarm_gateways.sh - a swarm gets a load balancer, whose certificate is renewed and whose nodes restart under load;
# what its services learn of their clients, and whom its rules let in; it loses the balancer again
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/load.sh"
. "$srcdir/tests/end_to_end/lib/load_swarm.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"
need_swarm
build_shop_image

cat >swarm.yaml <<END
topology: swarmed
provider: local
config:
  swarm: {manager_nodes: 1, worker_nodes: 1}
  update: {watch_s: 0}
  services: [$(shop_service shop v1 1 80)]
END
expect 0 memories deploy swarm.yaml --name swarm
id=$(id_in "$out")
secrets=$MEMORIES_STATE_DIR/secrets/$id

echo "the gateways take the port over from the service"
write_site second.example rsa:2048
mv site.pem second.pem
cp site.crt authorities.crt
write_site first.example rsa:2048
cat site.crt >>authorities.crt
balancer='{hold_s: 30, ports: [80, {port: 443, to: 80, certificate: "secret:site"}, {port: 81, to: 80}]}'
rule='{rules: [{name: office, protocol: tcp, ports: ["81"], source_ranges: [192.0.2.0/24]}]}'
expect 0 memories update swarm --set "network={load_balancer: $balancer, security: $rule}" --secret site=site.pem
address=$(pick 'd["load_balancer"]["address"]' "$(status)")
site() { ask "https://$1/" --cacert "$test_dir/authorities.crt" --connect-to "$1:443:$address:443" -H 'X-Forwarded-For: 192.0.2.1'; }
client=$(ip route get "$address" | sed -n 's/.* src \([^ ]*\).*/\1/p')
equal "$(site first.example | cut -d ' ' -f 1,3,4)" "v1 $client https"
equal "$(ask "http://$address/" | cut -d ' ' -f 1,3,4)" "v1 $client http"

echo "a rule keeps this machine from a port, at the balancer and at the nodes"
node=$(pick "$(member_of worker-1)['address'].split('/')[2].split(':')[0]" "$(status)")
for closed in "$address" "$node"; do
    ! ask "http://$closed:81/" --max-time 2 2>/dev/null || fail "$closed:81 is open"
done

tasks=$(containers shop)
site_authority=$test_dir/authorities.crt
under_load "renewed certificate" "https://$address/" expect 0 memories update swarm --secret site=second.pem
contains "$(site second.example)" v1
equal "$(containers shop)" "$tasks"

under_load restart "https://$address/" expect 0 memories restart swarm

echo "the service gets its port back, and nothing of the gateways is left"
expect 0 memories update swarm "$test_dir/swarm.yaml"
equal "$(pick '[s["name"] for s in d]' "$(services)")" "['shop']"
wait_until 20 answers "$(addresses shop)"
equal "$(pick '[n["Spec"]["Labels"] for n in d]' "$(engine manager-1 /nodes)")" "[{}, {}]"
equal "$(engine manager-1 /secrets) $(engine manager-1 /configs)" "[] []"
