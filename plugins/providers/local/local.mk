include plugins/providers/local/node/node.mk
include plugins/providers/local/rootless/rootless.mk

# The provider of nodes on this machine; the objects apart, for tests that look inside.
plugins_providers_local_liblocal_la_SOURCES = $(local_node_client_sources) \
	plugins/providers/local/addresses.c \
	common/product/haproxy_cli.c \
	common/product/haproxy_cli.h \
	plugins/providers/local/balancer/balancer.c \
	plugins/providers/local/balancer/balancer.h \
	plugins/providers/local/balancer/configuration.c \
	plugins/providers/local/balancer/configuration.h \
	plugins/providers/local/balancer/control.c \
	plugins/providers/local/balancer/plan.c \
	plugins/providers/local/balancer/resources.c \
	plugins/providers/local/balancer/resources.h \
	plugins/providers/local/bootstrap_files.c \
	plugins/providers/local/claims.c \
	plugins/providers/local/claims.h \
	plugins/providers/local/definition.c \
	plugins/providers/local/definition.h \
	plugins/providers/local/discover.c \
	plugins/providers/local/doctor.c \
	plugins/providers/local/enter.c \
	plugins/providers/local/fabric.c \
	plugins/providers/local/fabric.h \
	plugins/providers/local/fabric_change.c \
	plugins/providers/local/fabric_change.h \
	plugins/providers/local/fabric_guest.c \
	plugins/providers/local/fabric_guest.h \
	plugins/providers/local/fabric_plug.c \
	plugins/providers/local/fabric_probe.c \
	plugins/providers/local/files.c \
	plugins/providers/local/files.h \
	plugins/providers/local/firewall.c \
	plugins/providers/local/joins.c \
	plugins/providers/local/joins.h \
	plugins/providers/local/legacy.c \
	plugins/providers/local/legacy.h \
	plugins/providers/local/line_times.c \
	plugins/providers/local/line_times.h \
	plugins/providers/local/link.c \
	plugins/providers/local/local.c \
	plugins/providers/local/local.h \
	plugins/providers/local/log_follow.c \
	plugins/providers/local/log_reader.c \
	plugins/providers/local/log_reader.h \
	plugins/providers/local/logs.c \
	plugins/providers/local/lower.c \
	plugins/providers/local/metrics.c \
	plugins/providers/local/network.c \
	plugins/providers/local/node/search_path.c \
	plugins/providers/local/nodes.c \
	plugins/providers/local/notes.c \
	plugins/providers/local/nspawn.c \
	plugins/providers/local/nspawn.h \
	plugins/providers/local/port.c \
	plugins/providers/local/port.h \
	plugins/providers/local/prepare.c \
	plugins/providers/local/prepare.h \
	plugins/providers/local/program.c \
	plugins/providers/local/program.h \
	plugins/providers/local/programs.c \
	plugins/providers/local/relays.c \
	plugins/providers/local/rootless.c \
	plugins/providers/local/rootless.h \
	plugins/providers/local/rootless/subid.c \
	plugins/providers/local/rootless/subid.h \
	plugins/providers/local/run.c \
	plugins/providers/local/setup.c
plugins_providers_local_liblocal_la_LIBADD = common/product/libinstallation.la
plugins_providers_local_liblocal_la_CFLAGS = $(plugin_cflags)

plugins_providers_local_provider_local_la_SOURCES =
plugins_providers_local_provider_local_la_LDFLAGS = $(plugin_ldflags)
plugins_providers_local_provider_local_la_LIBADD = plugins/providers/local/liblocal.la $(plugin_libs)

if WITH_LOCAL
noinst_LTLIBRARIES += plugins/providers/local/liblocal.la
in_tree_plugins += plugins/providers/local/provider-local.la
# The root file system of nodes that are machines.
dist_pkglibexec_SCRIPTS = plugins/providers/local/machine/memories-machine-root
endif
