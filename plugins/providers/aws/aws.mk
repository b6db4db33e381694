# The provider of nodes on Amazon Web Services; the objects apart, for tests that look inside.
aws_json = plugins/providers/aws/aws.json
plugins_providers_aws_libaws_la_SOURCES = \
	plugins/providers/aws/aws.c \
	plugins/providers/aws/aws.h \
	plugins/providers/aws/api/client.c \
	plugins/providers/aws/api/client.h \
	plugins/providers/aws/api/denial.c \
	plugins/providers/aws/api/failure.c \
	plugins/providers/aws/api/failure.h \
	plugins/providers/aws/api/query.c \
	plugins/providers/aws/api/request.c \
	plugins/providers/aws/api/request.h \
	plugins/providers/aws/api/service.c \
	plugins/providers/aws/api/service.h \
	plugins/providers/aws/api/xml.c \
	plugins/providers/aws/bucket/s3.c \
	plugins/providers/aws/credentials/credentials.c \
	plugins/providers/aws/credentials/credentials.h \
	plugins/providers/aws/credentials/metadata.c \
	plugins/providers/aws/credentials/process.c \
	plugins/providers/aws/credentials/settings.c \
	plugins/providers/aws/credentials/settings.h \
	plugins/providers/aws/credentials/sources.h \
	plugins/providers/aws/credentials/sso.c \
	plugins/providers/aws/credentials/sts.c \
	plugins/providers/aws/inspect/discover.c \
	plugins/providers/aws/inspect/discover.h \
	plugins/providers/aws/inspect/discover_balancer.c \
	plugins/providers/aws/inspect/discover_choices.c \
	plugins/providers/aws/inspect/doctor.c \
	plugins/providers/aws/inspect/estimate.c \
	plugins/providers/aws/inspect/logs.c \
	plugins/providers/aws/inspect/metrics.c \
	plugins/providers/aws/kinds/access.c \
	plugins/providers/aws/kinds/balancer.c \
	plugins/providers/aws/kinds/kinds.c \
	plugins/providers/aws/kinds/kinds.h \
	plugins/providers/aws/kinds/logs.c \
	plugins/providers/aws/kinds/members.c \
	plugins/providers/aws/kinds/network.c \
	plugins/providers/aws/kinds/volumes.c \
	plugins/providers/aws/kinds/watch.c \
	plugins/providers/aws/lower/balancer.c \
	plugins/providers/aws/lower/firewall.c \
	plugins/providers/aws/lower/firewall.h \
	plugins/providers/aws/lower/lower.h \
	plugins/providers/aws/lower/network.c \
	plugins/providers/aws/lower/nodes.c \
	plugins/providers/aws/lower/watch.c \
	plugins/providers/aws/nodes/forget.c \
	plugins/providers/aws/nodes/instance.h \
	plugins/providers/aws/nodes/instance_actions.c \
	plugins/providers/aws/nodes/instance_address.c \
	plugins/providers/aws/nodes/instance_change.c \
	plugins/providers/aws/nodes/instance_look.c \
	plugins/providers/aws/nodes/instance_parts.c \
	plugins/providers/aws/nodes/instances.c \
	plugins/providers/aws/nodes/launch_repeat.c \
	plugins/providers/aws/nodes/launch_request.c \
	plugins/providers/aws/nodes/launches.c \
	plugins/providers/aws/nodes/user_data.c \
	plugins/providers/aws/nodes/user_data.h \
	plugins/providers/aws/objects/holders.c \
	plugins/providers/aws/objects/looks.c \
	plugins/providers/aws/objects/objects.c \
	plugins/providers/aws/objects/objects.h \
	plugins/providers/aws/objects/snapshot.c \
	plugins/providers/aws/objects/snapshot.h \
	plugins/providers/aws/objects/snapshot_ids.c \
	plugins/providers/aws/objects/steps.c \
	plugins/providers/aws/prepare/balancer.c \
	plugins/providers/aws/prepare/images.c \
	plugins/providers/aws/prepare/successors.c \
	plugins/providers/aws/prepare/machine_types.c \
	plugins/providers/aws/prepare/machines.c \
	plugins/providers/aws/prepare/modified.c \
	plugins/providers/aws/prepare/network.c \
	plugins/providers/aws/prepare/prepare.c \
	plugins/providers/aws/prepare/prepare.h \
	plugins/providers/aws/prepare/questions.c \
	plugins/providers/aws/prepare/questions.h \
	plugins/providers/aws/prepare/quotas.c \
	plugins/providers/aws/prepare/volumes.c \
	plugins/providers/aws/prepare/zones.c
nodist_plugins_providers_aws_libaws_la_SOURCES = $(aws_json:.json=.description.c) node/nvme_name.py.c
plugins_providers_aws_libaws_la_CFLAGS = $(cloud_cflags) $(XML2_CFLAGS)
aws_libs = $(cloud_libs) $(XML2_LIBS)

plugins_providers_aws_provider_aws_la_SOURCES =
plugins_providers_aws_provider_aws_la_LDFLAGS = $(plugin_ldflags)
plugins_providers_aws_provider_aws_la_LIBADD = plugins/providers/aws/libaws.la $(aws_libs)
CLEANFILES += $(aws_json:.json=.description.c)
EXTRA_DIST += $(aws_json) docs/providers/aws-policy.json

if WITH_AWS
noinst_LTLIBRARIES += plugins/providers/aws/libaws.la
in_tree_plugins += plugins/providers/aws/provider-aws.la
endif
