# What the in-tree plugins share; each plugin links it (plugin_libs), so that none needs another file at run time.
noinst_LTLIBRARIES += plugins/common/libcommon.la
plugins_common_libcommon_la_SOURCES = \
	plugins/common/openings.c \
	plugins/common/openings.h \
	plugins/common/server.h \
	plugins/common/server_plan.c \
	plugins/common/server_status.c \
	plugins/common/tar.c \
	plugins/common/tar.h \
	plugins/common/used.h \
	plugins/common/worker.h \
	plugins/common/worker_node.c \
	plugins/common/worker_plan.c \
	plugins/common/workload/build.c \
	plugins/common/workload/cron.c \
	plugins/common/workload/forms.c \
	plugins/common/workload/images.c \
	plugins/common/workload/jobs.c \
	plugins/common/workload/shell_line.c \
	plugins/common/workload/static_site.c \
	plugins/common/workload/workload.c \
	plugins/common/workload/workload.h
static_site_conf = plugins/common/workload/static_site.conf
nodist_plugins_common_libcommon_la_SOURCES = $(static_site_conf:.conf=_conf.c)
$(static_site_conf:.conf=_conf.c): $(static_site_conf)
	$(call embed,static_site_conf)
CLEANFILES += $(static_site_conf:.conf=_conf.c)
EXTRA_DIST += $(static_site_conf)
plugins_common_libcommon_la_CFLAGS = $(plugin_cflags)
plugins_common_libcommon_la_LIBADD = sdk/kit/libkit.la
plugin_libs = plugins/common/libcommon.la $(JSON_C_LIBS)

noinst_LTLIBRARIES += plugins/common/libpostgresql.la
plugins_common_libpostgresql_la_SOURCES = %D%/postgresql/keys.c %D%/postgresql/postgresql.h %D%/postgresql/steps.c
nodist_plugins_common_libpostgresql_la_SOURCES = node/postgresql_steps.py.c node/install_postgresql.sh.c
plugins_common_libpostgresql_la_CFLAGS = $(plugin_cflags)
