# Programs on the library Check. They lie as the product's files do: tests/unit/FOLDER has the tests of FOLDER.
# A program test_NAME needs its place in check_PROGRAMS and an LDADD; automake takes test_NAME.c for its source.
# Other files go into this list: EXTRA_DIST would leave them out of a tarball that is made without Check.
dist_noinst_DATA =
if HAVE_CHECK

include %D%/support/support.mk
if WITH_AGENT
include %D%/agent/agent.mk
endif
include %D%/common/common.mk
include %D%/core/core.mk
if WITH_INGRESS
include %D%/node/node.mk
endif
include %D%/operations/operations.mk
include %D%/plugins/common/common.mk
if WITH_AWS
include %D%/plugins/providers/aws/aws.mk
endif
if WITH_AZURE
include %D%/plugins/providers/azure/azure.mk
endif
if WITH_GCP
include %D%/plugins/providers/gcp/gcp.mk
endif
if WITH_LOCAL
include %D%/plugins/providers/local/local.mk
endif
if WITH_SSH
include %D%/plugins/providers/ssh/preflight.mk
endif
include %D%/plugins/topologies/topologies.mk
include %D%/sdk/sdk.mk
if WITH_SERVER
include %D%/server/server.mk
include %D%/server/worker/worker.mk
endif

check_PROGRAMS += %D%/cli/test_cli %D%/cli/test_moment
%C%_cli_test_moment_LDADD = cli/libcli.la $(CHECK_LIBS) -lm
%C%_cli_test_cli_LDADD = cli/libcli.la $(CHECK_LIBS) -lm

endif

# Each file here finds the headers of these libraries. A program with sources from elsewhere has CFLAGS of its own.
%D%/%.o %D%/%.lo: AM_CFLAGS += $(CHECK_CFLAGS) $(JSON_C_CFLAGS) $(OPENSSL_CFLAGS) $(CURL_CFLAGS)

EXTRA_DIST += tests/data tests/golden
