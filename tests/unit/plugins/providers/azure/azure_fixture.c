/* azure_fixture.c - tests of the Azure provider's parts, see azure_fixture.h */
#include "tests/unit/plugins/providers/azure/azure_fixture.h"

#include <stdlib.h>
#include <string.h>

struct azure provider;

void azure_set_up(void)
{
    static const char *const prefixes[] = { "AZURE_", "ARM_", "IDENTITY_", "IMDS_", "MSI_", NULL };
    cloud_set_up(prefixes);
    setenv("ARM_USE_MSI", "false", 1);
}

void azure_set_up_client(void)
{
    azure_set_up();
    setenv("AZURE_ACCESS_TOKEN", "secret0", 1);
    ck_assert_int_eq(azure_client_init(&provider.client, &AZURE_S[strlen("/subscriptions/")]), 0);
}

void azure_tear_down_client(void)
{
    azure_client_clear(&provider.client);
    cloud_tear_down();
}
