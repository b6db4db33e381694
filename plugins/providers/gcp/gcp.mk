# The provider of nodes on Google Cloud; the objects apart, for tests that look inside.
gcp_json = plugins/providers/gcp/gcp.json
plugins_providers_gcp_libgcp_la_SOURCES = \
	plugins/providers/gcp/gcp.c \
	plugins/providers/gcp/gcp.h \
	plugins/providers/gcp/api/batch.c \
	plugins/providers/gcp/api/client.c \
	plugins/providers/gcp/api/client.h \
	plugins/providers/gcp/api/failure.c \
	plugins/providers/gcp/api/request.c \
	plugins/providers/gcp/api/request.h \
	plugins/providers/gcp/api/service.c \
	plugins/providers/gcp/api/service.h \
	plugins/providers/gcp/bucket/storage.c \
	plugins/providers/gcp/credentials/credentials.c \
	plugins/providers/gcp/credentials/credentials.h \
	plugins/providers/gcp/credentials/document.c \
	plugins/providers/gcp/credentials/external.c \
	plugins/providers/gcp/credentials/gcloud.c \
	plugins/providers/gcp/credentials/impersonated.c \
	plugins/providers/gcp/credentials/metadata.c \
	plugins/providers/gcp/credentials/oauth.c \
	plugins/providers/gcp/credentials/service_account.c \
	plugins/providers/gcp/credentials/settings.c \
	plugins/providers/gcp/credentials/sources.h \
	plugins/providers/gcp/credentials/subject_aws.c \
	plugins/providers/gcp/credentials/subject_token.c \
	plugins/providers/gcp/credentials/url.c \
	plugins/providers/gcp/credentials/user.c \
	plugins/providers/gcp/inspect/access.c \
	plugins/providers/gcp/inspect/additions.c \
	plugins/providers/gcp/inspect/discover.c \
	plugins/providers/gcp/inspect/doctor.c \
	plugins/providers/gcp/inspect/inspect.h \
	plugins/providers/gcp/inspect/estimate.c \
	plugins/providers/gcp/inspect/logs.c \
	plugins/providers/gcp/inspect/metrics.c \
	plugins/providers/gcp/kinds/access.c \
	plugins/providers/gcp/kinds/balancer.c \
	plugins/providers/gcp/kinds/disk.c \
	plugins/providers/gcp/kinds/kinds.c \
	plugins/providers/gcp/kinds/kinds.h \
	plugins/providers/gcp/kinds/logs.c \
	plugins/providers/gcp/kinds/members.c \
	plugins/providers/gcp/kinds/network.c \
	plugins/providers/gcp/kinds/watch.c \
	plugins/providers/gcp/lower/balancer.c \
	plugins/providers/gcp/lower/lower.h \
	plugins/providers/gcp/lower/network.c \
	plugins/providers/gcp/lower/nodes.c \
	plugins/providers/gcp/lower/watch.c \
	plugins/providers/gcp/nodes/access_config.c \
	plugins/providers/gcp/nodes/agent.c \
	plugins/providers/gcp/nodes/forget.c \
	plugins/providers/gcp/nodes/instance.h \
	plugins/providers/gcp/nodes/instance_change.c \
	plugins/providers/gcp/nodes/instance_creation.c \
	plugins/providers/gcp/nodes/instance_disks.c \
	plugins/providers/gcp/nodes/instance_request.c \
	plugins/providers/gcp/nodes/instances.c \
	plugins/providers/gcp/nodes/metadata.c \
	plugins/providers/gcp/nodes/redirect.c \
	plugins/providers/gcp/nodes/ssh_keys.c \
	plugins/providers/gcp/nodes/user_data.c \
	plugins/providers/gcp/nodes/user_data.h \
	plugins/providers/gcp/objects/looks.c \
	plugins/providers/gcp/objects/looks.h \
	plugins/providers/gcp/objects/marks.c \
	plugins/providers/gcp/objects/marks.h \
	plugins/providers/gcp/objects/objects.c \
	plugins/providers/gcp/objects/objects.h \
	plugins/providers/gcp/objects/operations.c \
	plugins/providers/gcp/prepare/balancer.c \
	plugins/providers/gcp/prepare/disks.c \
	plugins/providers/gcp/prepare/gpus.c \
	plugins/providers/gcp/prepare/images.c \
	plugins/providers/gcp/prepare/successors.c \
	plugins/providers/gcp/prepare/machine_series.c \
	plugins/providers/gcp/prepare/machines.c \
	plugins/providers/gcp/prepare/network.c \
	plugins/providers/gcp/prepare/permissions.c \
	plugins/providers/gcp/prepare/prepare.c \
	plugins/providers/gcp/prepare/prepare.h \
	plugins/providers/gcp/prepare/quotas.c
nodist_plugins_providers_gcp_libgcp_la_SOURCES = $(gcp_json:.json=.description.c) plugins/providers/gcp/role.c
plugins_providers_gcp_libgcp_la_CFLAGS = $(cloud_cflags)
gcp_libs = $(cloud_libs)

plugins_providers_gcp_provider_gcp_la_SOURCES =
plugins_providers_gcp_provider_gcp_la_LDFLAGS = $(plugin_ldflags)
plugins_providers_gcp_provider_gcp_la_LIBADD = plugins/providers/gcp/libgcp.la $(gcp_libs)
CLEANFILES += $(gcp_json:.json=.description.c)
EXTRA_DIST += $(gcp_json)

# The custom role of the manual is what `memories doctor gcp` asks about: gcp_role[].
EXTRA_DIST += docs/providers/gcp-role.json
CLEANFILES += plugins/providers/gcp/role.c
plugins/providers/gcp/role.c: docs/providers/gcp-role.json
	$(call embed,gcp_role)

if WITH_GCP
noinst_LTLIBRARIES += plugins/providers/gcp/libgcp.la
in_tree_plugins += plugins/providers/gcp/provider-gcp.la
endif
