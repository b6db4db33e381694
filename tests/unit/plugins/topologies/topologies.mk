# Tests of the topologies.

check_LTLIBRARIES += %D%/libtopology.la
%C%_libtopology_la_SOURCES = %D%/topology.c %D%/topology.h
topology_test_libs = %D%/libtopology.la $(fake_host_libs)

if !PARTIAL_BUILD
check_PROGRAMS += %D%/test_plan
endif
%C%_test_plan_LDADD = $(topology_test_libs) $(unit_libs)
if WITH_POSTGRES
check_PROGRAMS += %D%/postgres/test_balancer
endif
%C%_postgres_test_balancer_LDADD = $(topology_test_libs) $(unit_libs)
if !PARTIAL_BUILD
check_PROGRAMS += %D%/test_sites
endif
%C%_test_sites_LDADD = $(topology_test_libs) $(unit_libs)
if !PARTIAL_BUILD
check_PROGRAMS += %D%/test_workload
endif
%C%_test_workload_LDADD = $(topology_test_libs) $(unit_libs)
dist_noinst_DATA += %D%/wrong_topology_configs.h

consensus_parts_libs = plugins/topologies/consensus/libconsensus.la $(common_test_libs) $(OPENSSL_LIBS)
if WITH_CONSENSUS
check_PROGRAMS += %D%/consensus/test_etcd %D%/consensus/test_protobuf %D%/consensus/test_revision \
	%D%/consensus/test_snapshot %D%/consensus/test_status
endif
%C%_consensus_test_snapshot_LDADD = $(consensus_parts_libs)
%C%_consensus_test_etcd_LDADD = $(topology_test_libs) $(unit_libs)
%C%_consensus_test_protobuf_LDADD = $(consensus_parts_libs)
%C%_consensus_test_revision_LDADD = $(consensus_parts_libs)
%C%_consensus_test_status_LDADD = $(topology_test_libs)

if WITH_POSTGRES
check_PROGRAMS += %D%/postgres/test_slots
endif
%C%_postgres_test_slots_LDADD = $(topology_test_libs)

if WITH_STANDALONE
check_PROGRAMS += %D%/standalone/test_status
endif
%C%_standalone_test_status_LDADD = $(topology_test_libs)

# The slots of swarmed against engines in the test's own memory.
if WITH_SWARMED
check_LTLIBRARIES += %D%/swarmed/libfixture.la
endif
%C%_swarmed_libfixture_la_SOURCES = %D%/swarmed/fake_server.c %D%/swarmed/fake_server.h %D%/swarmed/fake_swarm.c \
	%D%/swarmed/fake_swarm.h %D%/swarmed/fake_volumes.c %D%/swarmed/fake_volumes.h \
	%D%/swarmed/fake_gateway.c %D%/swarmed/fake_gateway.h %D%/swarmed/swarmed_fixture.c %D%/swarmed/swarmed_fixture.h
swarmed_test_libs = %D%/swarmed/libfixture.la $(topology_test_libs) $(plugin_libs)

if WITH_SWARMED
check_PROGRAMS += %D%/swarmed/test_check %D%/swarmed/test_files %D%/swarmed/test_form %D%/swarmed/test_release \
	%D%/swarmed/test_server %D%/swarmed/test_status %D%/swarmed/test_volumes %D%/swarmed/test_worker \
	%D%/swarmed/test_balancer %D%/swarmed/test_images %D%/swarmed/test_release_command
endif
%C%_swarmed_test_balancer_LDADD = $(swarmed_test_libs)
%C%_swarmed_test_check_LDADD = $(swarmed_test_libs)
%C%_swarmed_test_files_LDADD = $(swarmed_test_libs)
%C%_swarmed_test_form_LDADD = $(swarmed_test_libs)
%C%_swarmed_test_images_LDADD = $(swarmed_test_libs)
%C%_swarmed_test_release_LDADD = $(swarmed_test_libs)
%C%_swarmed_test_release_command_LDADD = $(swarmed_test_libs)
EXTRA_DIST += %D%/swarmed/database_changes.json
%C%_swarmed_test_server_LDADD = $(swarmed_test_libs)
%C%_swarmed_test_status_LDADD = $(swarmed_test_libs)
%C%_swarmed_test_volumes_LDADD = $(swarmed_test_libs)
%C%_swarmed_test_worker_LDADD = $(swarmed_test_libs)

if WITH_POSTGRES
check_PROGRAMS += %D%/postgres/test_data
endif
%C%_postgres_test_data_LDADD = plugins/topologies/postgres/libpostgres.la plugins/common/libpostgresql.la $(plugin_libs) $(unit_libs)

if WITH_SWARMED
check_PROGRAMS += %D%/swarmed/test_tar_stream
endif
%C%_swarmed_test_tar_stream_LDADD = plugins/topologies/swarmed/libswarmed.la $(plugin_libs) $(fake_host_libs) \
	$(OPENSSL_LIBS)
