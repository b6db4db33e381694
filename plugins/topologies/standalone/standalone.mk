standalone_json = plugins/topologies/standalone/standalone.json
plugins_topologies_standalone_libstandalone_la_SOURCES = \
	plugins/topologies/standalone/backup.c \
	plugins/topologies/standalone/balancing.c \
	plugins/topologies/standalone/cache.c \
	plugins/topologies/standalone/database.c \
	plugins/topologies/standalone/database_health.c plugins/topologies/standalone/database_health.h \
	plugins/topologies/standalone/finding.c plugins/topologies/standalone/finding.h \
	plugins/topologies/standalone/overlap.c \
	plugins/topologies/standalone/plan.c plugins/topologies/standalone/shipment.c \
	plugins/topologies/standalone/containers.c \
	plugins/topologies/standalone/standalone.c \
	plugins/topologies/standalone/standalone.h \
	plugins/topologies/standalone/status.c
nodist_plugins_topologies_standalone_libstandalone_la_SOURCES = $(standalone_json:.json=.description.c) node/postgresql_single.py.c
plugins_topologies_standalone_libstandalone_la_CFLAGS = $(plugin_cflags)

plugins_topologies_standalone_topology_standalone_la_SOURCES =
plugins_topologies_standalone_topology_standalone_la_LDFLAGS = $(plugin_ldflags)
plugins_topologies_standalone_topology_standalone_la_LIBADD = plugins/topologies/standalone/libstandalone.la \
	plugins/common/libpostgresql.la $(plugin_libs)
CLEANFILES += $(standalone_json:.json=.description.c)
EXTRA_DIST += $(standalone_json)

if WITH_STANDALONE
noinst_LTLIBRARIES += plugins/topologies/standalone/libstandalone.la
in_tree_plugins += plugins/topologies/standalone/topology-standalone.la
endif
