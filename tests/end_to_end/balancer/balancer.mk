# network.load_balancer on this machine; each cloud has its own tests of it.

# The gateway alone
sanitized_tests += %D%/gateway.sh %D%/gateway_public.sh %D%/gateway_sites.sh %D%/gateway_transfers.sh
EXTRA_DIST += %D%/gateway.py %D%/gateway_parts.py %D%/gateway_public.py %D%/gateway_sites.py %D%/gateway_transfers.py

# The balancer of local
plain_tests += %D%/local.sh %D%/local_crash.sh
system_tests += %D%/local_booted.sh

# standalone
plain_tests += %D%/standalone.sh %D%/standalone_isolated.sh
system_tests += %D%/standalone_booted.sh

# The Memories Server
plain_tests += %D%/drain_lease.sh %D%/server_standalone.sh %D%/server_turns.sh %D%/server_updates.sh

# swarmed
system_tests += %D%/swarm_gateways.sh %D%/swarm_maintenance.sh %D%/swarm_nodes.sh %D%/swarm_turns.sh %D%/swarm_versions.sh

# The core's part
sanitized_tests += %D%/keys.sh
