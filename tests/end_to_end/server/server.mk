EXTRA_DIST += %D%/harness.py

# The Memories Server. HTTP and the gateway
sanitized_tests += %D%/admission.sh %D%/balanced.sh %D%/gateway.sh %D%/program.sh
plain_tests += %D%/siege.sh
EXTRA_DIST += %D%/admission.py %D%/balanced.py %D%/gateway.py %D%/program.py %D%/siege.py %D%/wire.py

# Notes
sanitized_tests += %D%/all_spaces.sh %D%/filters.sh %D%/imports.sh %D%/notes.sh
EXTRA_DIST += %D%/all_spaces.py %D%/filters.py %D%/imports.py %D%/notes.py %D%/unknowns.py

# Durability
sanitized_tests += %D%/durability.sh
EXTRA_DIST += %D%/durability.py

# Memory, disk space and paging
sanitized_tests += %D%/disk_space.sh %D%/paging.sh
plain_tests += %D%/budget.sh
EXTRA_DIST += %D%/budget.py %D%/disk_space.py %D%/paging.py

# The quality of search
sanitized_tests += %D%/approximate.sh %D%/index.sh %D%/large.sh %D%/matching.sh %D%/search.sh
plain_tests += %D%/recall.sh
EXTRA_DIST += %D%/index.py %D%/large.py %D%/matching.py %D%/recall.py %D%/search.py tests/data/index-format-1.tar.xz
EXTRA_DIST += tests/data/index-format-2.tar.xz
EXTRA_DIST += %D%/approximate.py

# Replicas
sanitized_tests += %D%/etcd.sh %D%/linearizable.sh %D%/replicas.sh %D%/tunnel.sh
EXTRA_DIST += %D%/etcd.py %D%/etcd_cluster.py %D%/following.py %D%/linearizability.py %D%/linearizable.py \
	%D%/replicas.py %D%/tunnel.py

# Other people's clients
sanitized_tests += %D%/bridge.sh
EXTRA_DIST += %D%/bridge.py %D%/clients/mcp_stdio.mjs
sanitized_tests += %D%/mcp.sh %D%/ogc.sh %D%/openapi.sh
plain_tests += %D%/manual.sh %D%/mcp_sdk.sh %D%/ogc_clients.sh %D%/promtool.sh
EXTRA_DIST += %D%/client_tools.py %D%/manual.py %D%/mcp.py %D%/mcp_sdk.py %D%/ogc.py %D%/ogc_clients.py %D%/openapi.py \
	%D%/promtool.py %D%/clients/find.sh %D%/clients/mcp_sdk.mjs %D%/clients/owslib_reader.py %D%/clients/package.json \
	%D%/clients/package-lock.json %D%/clients/openai.mjs %D%/clients/validate.mjs

# The page
sanitized_tests += %D%/page_files.sh
system_tests += %D%/page.sh
EXTRA_DIST += %D%/browser.py %D%/page.py %D%/page_case.py %D%/page_files.py

# The other processor
plain_tests += %D%/cross.sh %D%/kernels_arm64.sh
EXTRA_DIST += %D%/cross.py

# In deployments
sanitized_tests += %D%/cloud.sh %D%/consensus.sh %D%/full_cluster.sh %D%/standalone.sh
plain_tests += %D%/install_haproxy.sh
system_tests += %D%/booted.sh
