# The provider of nodes on Microsoft Azure; the objects apart, for tests that look inside.
azure_json = plugins/providers/azure/azure.json
plugins_providers_azure_libazure_la_SOURCES = \
	plugins/providers/azure/azure.c \
	plugins/providers/azure/azure.h \
	plugins/providers/azure/api/client.c \
	plugins/providers/azure/api/client.h \
	plugins/providers/azure/api/failure.c \
	plugins/providers/azure/api/failure.h \
	plugins/providers/azure/api/id.c \
	plugins/providers/azure/api/request.c \
	plugins/providers/azure/api/service.c \
	plugins/providers/azure/api/service.h \
	plugins/providers/azure/bucket/account.c \
	plugins/providers/azure/bucket/blob.h \
	plugins/providers/azure/bucket/request.c \
	plugins/providers/azure/bucket/response.c \
	plugins/providers/azure/credentials/application.c \
	plugins/providers/azure/credentials/az.c \
	plugins/providers/azure/credentials/certificate.c \
	plugins/providers/azure/credentials/credentials.c \
	plugins/providers/azure/credentials/credentials.h \
	plugins/providers/azure/credentials/managed.c \
	plugins/providers/azure/credentials/oauth.c \
	plugins/providers/azure/credentials/settings.c \
	plugins/providers/azure/credentials/settings.h \
	plugins/providers/azure/credentials/sources.h \
	plugins/providers/azure/inspect/access.c \
	plugins/providers/azure/inspect/discover.c \
	plugins/providers/azure/inspect/doctor.c \
	plugins/providers/azure/inspect/inspect.h \
	plugins/providers/azure/inspect/estimate.c \
	plugins/providers/azure/inspect/logs.c \
	plugins/providers/azure/inspect/metrics.c \
	plugins/providers/azure/inspect/telemetry.c \
	plugins/providers/azure/kinds/balancer.c \
	plugins/providers/azure/kinds/disk.c \
	plugins/providers/azure/kinds/group_removal.c \
	plugins/providers/azure/kinds/kinds.c \
	plugins/providers/azure/kinds/kinds.h \
	plugins/providers/azure/kinds/logs.c \
	plugins/providers/azure/kinds/members.c \
	plugins/providers/azure/kinds/network.c \
	plugins/providers/azure/kinds/watch.c \
	plugins/providers/azure/lower/balancer.c \
	plugins/providers/azure/lower/lower.h \
	plugins/providers/azure/lower/network.c \
	plugins/providers/azure/lower/nodes.c \
	plugins/providers/azure/lower/watch.c \
	plugins/providers/azure/nodes/forget.c \
	plugins/providers/azure/nodes/machine_address.c \
	plugins/providers/azure/nodes/machine_creation.c \
	plugins/providers/azure/nodes/machine_disks.c \
	plugins/providers/azure/nodes/machine_identity.c \
	plugins/providers/azure/nodes/machines.c \
	plugins/providers/azure/nodes/machines.h \
	plugins/providers/azure/nodes/user_data.c \
	plugins/providers/azure/nodes/user_data.h \
	plugins/providers/azure/objects/looks.c \
	plugins/providers/azure/objects/looks.h \
	plugins/providers/azure/objects/objects.c \
	plugins/providers/azure/objects/objects.h \
	plugins/providers/azure/objects/together.c \
	plugins/providers/azure/objects/view.c \
	plugins/providers/azure/prepare/addresses.c \
	plugins/providers/azure/prepare/balancer.c \
	plugins/providers/azure/prepare/disks.c \
	plugins/providers/azure/prepare/firewall.c \
	plugins/providers/azure/prepare/identity.c \
	plugins/providers/azure/prepare/images.c \
	plugins/providers/azure/prepare/successors.c \
	plugins/providers/azure/prepare/machines.c \
	plugins/providers/azure/prepare/network.c \
	plugins/providers/azure/prepare/prepare.c \
	plugins/providers/azure/prepare/prepare.h \
	plugins/providers/azure/prepare/quotas.c
nodist_plugins_providers_azure_libazure_la_SOURCES = $(azure_json:.json=.description.c) plugins/providers/azure/role.c
plugins_providers_azure_libazure_la_CFLAGS = $(cloud_cflags)
azure_libs = $(cloud_libs)

plugins_providers_azure_provider_azure_la_SOURCES =
plugins_providers_azure_provider_azure_la_LDFLAGS = $(plugin_ldflags)
plugins_providers_azure_provider_azure_la_LIBADD = plugins/providers/azure/libazure.la $(azure_libs)
CLEANFILES += $(azure_json:.json=.description.c)
EXTRA_DIST += $(azure_json)

# The custom role of the manual is what `memories doctor azure` asks about: azure_role[].
EXTRA_DIST += docs/providers/azure-role.json
CLEANFILES += plugins/providers/azure/role.c
plugins/providers/azure/role.c: docs/providers/azure-role.json
	$(call embed,azure_role)

if WITH_AZURE
noinst_LTLIBRARIES += plugins/providers/azure/libazure.la
in_tree_plugins += plugins/providers/azure/provider-azure.la
endif
