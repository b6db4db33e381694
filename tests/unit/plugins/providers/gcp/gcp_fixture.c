/* gcp_fixture.c - tests of the Google Cloud provider's parts, see gcp_fixture.h */
#include "tests/unit/plugins/providers/gcp/gcp_fixture.h"

#include <stdlib.h>

struct gcp provider;

void gcp_set_up(void)
{
    static const char *const prefixes[] = { "GOOGLE_", "CLOUDSDK_", "GCLOUD_", "GCE_", "AWS_", NULL };
    cloud_set_up(prefixes);
    setenv("NO_GCE_CHECK", "true", 1);
}

void gcp_set_up_client(void)
{
    gcp_set_up();
    setenv("GOOGLE_OAUTH_ACCESS_TOKEN", "secret0", 1);
    ck_assert_int_eq(gcp_client_init(&provider.client, "p1"), 0);
}

void gcp_tear_down_client(void)
{
    gcp_client_clear(&provider.client);
    cloud_tear_down();
}
