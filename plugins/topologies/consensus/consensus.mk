consensus_json = plugins/topologies/consensus/consensus.json
plugins_topologies_consensus_libconsensus_la_SOURCES = \
	plugins/topologies/consensus/backup.c \
	plugins/topologies/consensus/change.c \
	plugins/topologies/consensus/consensus.c \
	plugins/topologies/consensus/consensus.h \
	plugins/topologies/consensus/converge.c \
	plugins/topologies/consensus/data.c \
	plugins/topologies/consensus/data.h \
	plugins/topologies/consensus/defragment.c \
	plugins/topologies/consensus/empty.c \
	plugins/topologies/consensus/leader.c \
	plugins/topologies/consensus/lineage.c \
	plugins/topologies/consensus/plan.c \
	plugins/topologies/consensus/plan_balancer.c \
	plugins/topologies/consensus/plan_storage.c \
	plugins/topologies/consensus/probe.c \
	plugins/topologies/consensus/purge.c \
	plugins/topologies/consensus/release.c \
	plugins/topologies/consensus/restore.c \
	plugins/topologies/consensus/revision.c \
	plugins/topologies/consensus/servers.c \
	plugins/topologies/consensus/snapshot/compact.c \
	plugins/topologies/consensus/snapshot/download.c \
	plugins/topologies/consensus/snapshot/download.h \
	plugins/topologies/consensus/snapshot/spool.c \
	plugins/topologies/consensus/space.c \
	plugins/topologies/consensus/status.c \
	plugins/topologies/consensus/verify.c
nodist_plugins_topologies_consensus_libconsensus_la_SOURCES = $(consensus_json:.json=.description.c)
plugins_topologies_consensus_libconsensus_la_CFLAGS = $(plugin_cflags) $(OPENSSL_CFLAGS)

plugins_topologies_consensus_topology_consensus_la_SOURCES =
plugins_topologies_consensus_topology_consensus_la_LDFLAGS = $(plugin_ldflags)
plugins_topologies_consensus_libconsensus_la_LIBADD = common/product/libinstallation.la
plugins_topologies_consensus_topology_consensus_la_LIBADD = plugins/topologies/consensus/libconsensus.la $(plugin_libs) $(OPENSSL_LIBS)
CLEANFILES += $(consensus_json:.json=.description.c)
EXTRA_DIST += $(consensus_json)

if WITH_CONSENSUS
noinst_LTLIBRARIES += plugins/topologies/consensus/libconsensus.la
in_tree_plugins += plugins/topologies/consensus/topology-consensus.la
endif
