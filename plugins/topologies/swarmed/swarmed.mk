swarmed_json = plugins/topologies/swarmed/swarmed.json
plugins_topologies_swarmed_libswarmed_la_SOURCES = \
	plugins/topologies/swarmed/check.c \
	plugins/topologies/swarmed/converge.c \
	plugins/topologies/swarmed/encode.c \
	plugins/topologies/swarmed/gateways/gateways.h \
	plugins/topologies/swarmed/gateways/gateway_reports.c \
	plugins/topologies/swarmed/gateways/gateways.c \
	plugins/topologies/swarmed/gateways/pace.c \
	plugins/topologies/swarmed/gateways/route.c \
	plugins/topologies/swarmed/images/images.h \
	plugins/topologies/swarmed/images/base_image.c \
	plugins/topologies/swarmed/images/built_image.c \
	plugins/topologies/swarmed/images/builtin.c \
	plugins/topologies/swarmed/images/copy.c \
	plugins/topologies/swarmed/images/held_layers.c \
	plugins/topologies/swarmed/images/image.c \
	plugins/topologies/swarmed/images/layers.c \
	plugins/topologies/swarmed/images/old_images.c \
	plugins/topologies/swarmed/images/ready_image.c \
	plugins/topologies/swarmed/images/tar_stream.c \
	plugins/topologies/swarmed/images/tar_stream.h \
	plugins/topologies/swarmed/images/transfer.c \
	plugins/topologies/swarmed/images/workload_image.c \
	plugins/topologies/swarmed/nodes/nodes.h \
	plugins/topologies/swarmed/nodes/credentials.c \
	plugins/topologies/swarmed/nodes/form.c \
	plugins/topologies/swarmed/nodes/release.c \
	plugins/topologies/swarmed/nodes/release_check.c \
	plugins/topologies/swarmed/nodes/wind_down.c \
	plugins/topologies/swarmed/plan/plan.h \
	plugins/topologies/swarmed/plan/builder.c \
	plugins/topologies/swarmed/plan/image_port.c \
	plugins/topologies/swarmed/plan/pin.c \
	plugins/topologies/swarmed/plan/plan.c \
	plugins/topologies/swarmed/plan/plan_engine.c \
	plugins/topologies/swarmed/plan/plan_files.c \
	plugins/topologies/swarmed/plan/plan_gateway.c \
	plugins/topologies/swarmed/plan/plan_server.c \
	plugins/topologies/swarmed/plan/plan_services.c \
	plugins/topologies/swarmed/plan/plan_worker.c \
	plugins/topologies/swarmed/plan/workload.h \
	plugins/topologies/swarmed/plan/workload.c \
	plugins/topologies/swarmed/plan/workload_ports.c \
	plugins/topologies/swarmed/plan/workload_refusals.c \
	plugins/topologies/swarmed/plan/workload_storage.c \
	plugins/topologies/swarmed/plan/workload_texts.c \
	plugins/topologies/swarmed/server/server.h \
	plugins/topologies/swarmed/server/hung_tasks.c \
	plugins/topologies/swarmed/server/server_api.c \
	plugins/topologies/swarmed/server/server_copies.c \
	plugins/topologies/swarmed/server/server_notes.c \
	plugins/topologies/swarmed/server/server_secrets.c \
	plugins/topologies/swarmed/services/services.h \
	plugins/topologies/swarmed/services/containers.c \
	plugins/topologies/swarmed/services/definition.c \
	plugins/topologies/swarmed/services/endings.c \
	plugins/topologies/swarmed/services/published.c \
	plugins/topologies/swarmed/services/files.c \
	plugins/topologies/swarmed/services/logs.c \
	plugins/topologies/swarmed/services/placement.c \
	plugins/topologies/swarmed/services/registry.c \
	plugins/topologies/swarmed/services/release_command.h \
	plugins/topologies/swarmed/services/release_command.c \
	plugins/topologies/swarmed/services/release_history.c \
	plugins/topologies/swarmed/services/release_job.c \
	plugins/topologies/swarmed/services/service.c \
	plugins/topologies/swarmed/services/task.c \
	plugins/topologies/swarmed/services/tasks.c \
	plugins/topologies/swarmed/requests.c \
	plugins/topologies/swarmed/status.c \
	plugins/topologies/swarmed/swarm.c \
	plugins/topologies/swarmed/swarmed.c \
	plugins/topologies/swarmed/swarmed.h \
	plugins/topologies/swarmed/volumes/volumes.h \
	plugins/topologies/swarmed/volumes/backup.c \
	plugins/topologies/swarmed/volumes/contents.c \
	plugins/topologies/swarmed/volumes/excluded.c \
	plugins/topologies/swarmed/volumes/moves.c \
	plugins/topologies/swarmed/volumes/restore.c \
	plugins/topologies/swarmed/volumes/volume_access.c \
	plugins/topologies/swarmed/volumes/volume_empty.c \
	plugins/topologies/swarmed/volumes/volume_lineage.c \
	plugins/topologies/swarmed/volumes/volume_losses.c \
	plugins/topologies/swarmed/volumes/volumes.c
nodist_plugins_topologies_swarmed_libswarmed_la_SOURCES = $(swarmed_json:.json=.description.c) %D%/images/export.py.c %D%/volumes/recreate.py.c
plugins_topologies_swarmed_libswarmed_la_LIBADD = common/product/libinstallation.la
plugins_topologies_swarmed_libswarmed_la_CFLAGS = $(plugin_cflags) $(OPENSSL_CFLAGS)

plugins_topologies_swarmed_topology_swarmed_la_SOURCES =
plugins_topologies_swarmed_topology_swarmed_la_LDFLAGS = $(plugin_ldflags)
plugins_topologies_swarmed_topology_swarmed_la_LIBADD = plugins/topologies/swarmed/libswarmed.la $(plugin_libs) \
	$(OPENSSL_LIBS)
CLEANFILES += $(swarmed_json:.json=.description.c) %D%/images/export.py.c %D%/volumes/recreate.py.c
EXTRA_DIST += $(swarmed_json) %D%/images/export.py %D%/volumes/recreate.py

if WITH_SWARMED
noinst_LTLIBRARIES += plugins/topologies/swarmed/libswarmed.la
in_tree_plugins += plugins/topologies/swarmed/topology-swarmed.la
endif
