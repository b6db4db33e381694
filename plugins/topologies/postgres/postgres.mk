postgres_json = plugins/topologies/postgres/postgres.json
postgres_launcher = plugins/topologies/postgres/launcher.py
postgres_loader = plugins/topologies/postgres/loader.py
postgres_data_script = plugins/topologies/postgres/data.sh
noinst_LTLIBRARIES += plugins/topologies/postgres/libpostgres.la
plugins_topologies_postgres_libpostgres_la_SOURCES = \
	plugins/topologies/postgres/backup.c \
	plugins/topologies/postgres/balancer.c \
	plugins/topologies/postgres/cluster.c \
	plugins/topologies/postgres/converge.c \
	plugins/topologies/postgres/damage.c \
	plugins/topologies/postgres/damage.h \
	plugins/topologies/postgres/data.c \
	plugins/topologies/postgres/data.h \
	plugins/topologies/postgres/plan.c \
	plugins/topologies/postgres/postgres.c \
	plugins/topologies/postgres/postgres.h \
	plugins/topologies/postgres/release.c \
	plugins/topologies/postgres/restore.c \
	plugins/topologies/postgres/settings.c \
	plugins/topologies/postgres/status.c \
	plugins/topologies/postgres/switchover.c
nodist_plugins_topologies_postgres_libpostgres_la_SOURCES = $(postgres_json:.json=.description.c) $(postgres_launcher:.py=.text.c) $(postgres_loader:.py=.text.c) $(postgres_data_script:.sh=.text.c)
plugins_topologies_postgres_libpostgres_la_CFLAGS = $(plugin_cflags)

$(postgres_launcher:.py=.text.c): $(postgres_launcher)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && name=postgres_launcher && $(text_to_c) $(srcdir)/$(postgres_launcher) > $@.tmp && mv $@.tmp $@

$(postgres_loader:.py=.text.c): $(postgres_loader)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && name=postgres_loader && $(text_to_c) $(srcdir)/$(postgres_loader) > $@.tmp && mv $@.tmp $@

$(postgres_data_script:.sh=.text.c): $(postgres_data_script)
	$(AM_V_GEN)$(MKDIR_P) $(@D) && name=postgres_data_script && $(text_to_c) $(srcdir)/$(postgres_data_script) > $@.tmp && mv $@.tmp $@

in_tree_plugins += plugins/topologies/postgres/topology-postgres.la
plugins_topologies_postgres_topology_postgres_la_SOURCES =
plugins_topologies_postgres_topology_postgres_la_LDFLAGS = $(plugin_ldflags)
plugins_topologies_postgres_topology_postgres_la_LIBADD = plugins/topologies/postgres/libpostgres.la $(plugin_libs)
CLEANFILES += $(postgres_json:.json=.description.c) $(postgres_launcher:.py=.text.c) $(postgres_loader:.py=.text.c) $(postgres_data_script:.sh=.text.c)
EXTRA_DIST += $(postgres_json) $(postgres_launcher) $(postgres_loader) $(postgres_data_script)
