postgres_json = plugins/topologies/postgres/postgres.json
postgres_scripts = node/postgresql_launcher.py node/postgresql_adopting_launcher.py node/postgresql/fetch_launcher.py \
	node/postgresql/loader.py
plugins_topologies_postgres_libpostgres_la_SOURCES = \
	plugins/topologies/postgres/accounts.c \
	plugins/topologies/postgres/actions.c \
	plugins/topologies/postgres/backup.c \
	plugins/topologies/postgres/balancer.c \
	plugins/topologies/postgres/cluster.c \
	plugins/topologies/postgres/converge.c \
	plugins/topologies/postgres/damage.c \
	plugins/topologies/postgres/damage.h \
	plugins/topologies/postgres/data.c \
	plugins/topologies/postgres/data.h \
	plugins/topologies/postgres/launcher.c \
	plugins/topologies/postgres/orders.c \
	plugins/topologies/postgres/plan.c \
	plugins/topologies/postgres/postgres.c \
	plugins/topologies/postgres/postgres.h \
	plugins/topologies/postgres/release.c \
	plugins/topologies/postgres/restore.c \
	plugins/topologies/postgres/settings.c \
	plugins/topologies/postgres/slots.c \
	plugins/topologies/postgres/status.c \
	plugins/topologies/postgres/switchover.c \
	plugins/topologies/postgres/switchover.h \
	plugins/topologies/postgres/users.c
nodist_plugins_topologies_postgres_libpostgres_la_SOURCES = $(postgres_json:.json=.description.c) $(postgres_scripts:=.c)
plugins_topologies_postgres_libpostgres_la_CFLAGS = $(plugin_cflags)

plugins_topologies_postgres_topology_postgres_la_SOURCES =
plugins_topologies_postgres_topology_postgres_la_LDFLAGS = $(plugin_ldflags)
plugins_topologies_postgres_topology_postgres_la_LIBADD = plugins/topologies/postgres/libpostgres.la \
	plugins/common/libpostgresql.la $(plugin_libs)
CLEANFILES += $(postgres_json:.json=.description.c)
EXTRA_DIST += $(postgres_json)

if WITH_POSTGRES
noinst_LTLIBRARIES += plugins/topologies/postgres/libpostgres.la
in_tree_plugins += plugins/topologies/postgres/topology-postgres.la
endif
