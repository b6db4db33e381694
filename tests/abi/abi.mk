# The ABI as released: layout, headers, exported names; what was built for earlier and for later releases.
sanitized_tests += tests/abi/frozen.sh
sanitized_tests += tests/abi/future.sh
plain_tests += tests/abi/abidiff.sh
plain_tests += tests/abi/exports.sh
plain_tests += tests/abi/headers.sh
plain_tests += tests/abi/layout.sh
system_tests += tests/abi/literal/sample.sh tests/abi/literal/features.sh tests/abi/literal/matrix.sh \
    tests/abi/literal/matrix_clusters.sh
EXTRA_DIST += tests/abi/literal/cases.sh tests/abi/literal/machine.py tests/abi/literal/provider-literal.c
EXTRA_DIST += tests/abi/layout.c tests/abi/symbols.list \
	tests/abi/1.0/memories/memories.h tests/abi/1.0/memories/plugin.h tests/abi/1.0/memories/version.h \
	tests/abi/1.0/program.c tests/abi/1.0/provider-frozen.c tests/abi/1.0/topology-frozen.c \
	tests/abi/1.1/memories/memories.h tests/abi/1.1/memories/plugin.h tests/abi/1.1/memories/version.h \
	tests/abi/1.1/program.c tests/abi/1.1/provider-frozen.c tests/abi/1.1/topology-frozen.c \
	tests/abi/1.2/memories/care.h tests/abi/1.2/memories/logs.h \
	tests/abi/1.2/memories/memories.h tests/abi/1.2/memories/plugin.h tests/abi/1.2/memories/version.h \
	tests/abi/1.2/program.c tests/abi/1.2/provider-frozen.c tests/abi/1.2/topology-frozen.c \
	tests/abi/1.3/memories/actions.h tests/abi/1.3/memories/backups.h tests/abi/1.3/memories/care.h \
	tests/abi/1.3/memories/environments.h tests/abi/1.3/memories/logs.h tests/abi/1.3/memories/memories.h \
	tests/abi/1.3/memories/plugin.h tests/abi/1.3/memories/run.h tests/abi/1.3/memories/state.h \
	tests/abi/1.3/memories/version.h \
	tests/abi/1.3/program.c tests/abi/1.3/provider-frozen.c tests/abi/1.3/topology-frozen.c \
	tests/abi/1.4/memories/actions.h tests/abi/1.4/memories/backups.h tests/abi/1.4/memories/care.h \
	tests/abi/1.4/memories/environments.h tests/abi/1.4/memories/init.h tests/abi/1.4/memories/logs.h \
	tests/abi/1.4/memories/memories.h tests/abi/1.4/memories/plugin.h tests/abi/1.4/memories/run.h \
	tests/abi/1.4/memories/state.h tests/abi/1.4/memories/version.h \
	tests/abi/1.4/program.c tests/abi/1.4/provider-frozen.c tests/abi/1.4/topology-frozen.c \
	tests/abi/1.5/memories/actions.h tests/abi/1.5/memories/backups.h tests/abi/1.5/memories/care.h \
	tests/abi/1.5/memories/environments.h tests/abi/1.5/memories/init.h tests/abi/1.5/memories/logs.h \
	tests/abi/1.5/memories/memories.h tests/abi/1.5/memories/plugin.h tests/abi/1.5/memories/run.h \
	tests/abi/1.5/memories/state.h tests/abi/1.5/memories/version.h \
	tests/abi/1.5/program.c tests/abi/1.5/provider-frozen.c tests/abi/1.5/topology-frozen.c
