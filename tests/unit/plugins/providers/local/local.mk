# Tests of the local provider.

check_LTLIBRARIES += %D%/libfixture.la
%C%_libfixture_la_SOURCES = %D%/local_fixture.c %D%/local_fixture.h
local_test_libs = %D%/libfixture.la plugins/providers/local/liblocal.la $(common_test_libs) $(unit_libs)

check_PROGRAMS += %D%/test_balancer %D%/test_line_times %D%/test_log_reader %D%/test_namespaces %D%/test_nodes \
	%D%/test_nspawn %D%/test_parts %D%/test_rootless
%C%_test_balancer_SOURCES = %D%/test_balancer.c %D%/member.c %D%/member.h
%C%_test_balancer_LDADD = $(local_test_libs) -lpthread
%C%_test_line_times_LDADD = $(local_test_libs)
%C%_test_log_reader_LDADD = $(local_test_libs)
%C%_test_namespaces_LDADD = $(local_test_libs)
%C%_test_nodes_LDADD = $(local_test_libs)
%C%_test_nspawn_LDADD = $(local_test_libs)
%C%_test_parts_LDADD = $(local_test_libs)
%C%_test_rootless_SOURCES = %D%/test_rootless.c plugins/providers/local/rootless/relay.c
%C%_test_rootless_CFLAGS = $(unit_cflags)
%C%_test_rootless_LDADD = $(local_test_libs)

# A node's supervisor, as processes.
check_LTLIBRARIES += %D%/node/libfixture.la
%C%_node_libfixture_la_SOURCES = %D%/node/node_fixture.c %D%/node/node_fixture.h $(local_node_client_sources)
%C%_node_libfixture_la_CFLAGS = $(unit_cflags)
node_test_libs = %D%/node/libfixture.la common/base/libbase.la $(CHECK_LIBS) $(JSON_C_LIBS) -lpthread

check_PROGRAMS += %D%/node/test_cgroup %D%/node/test_isolation %D%/node/test_log_expiry %D%/node/test_metrics %D%/node/test_node
%C%_node_test_cgroup_LDADD = $(node_test_libs)
%C%_node_test_isolation_LDADD = $(node_test_libs)
%C%_node_test_log_expiry_LDADD = $(node_test_libs)
%C%_node_test_metrics_LDADD = $(node_test_libs)
%C%_node_test_node_LDADD = $(node_test_libs)
