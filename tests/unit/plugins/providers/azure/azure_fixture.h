/* azure_fixture.h - tests of the Azure provider's parts, on cloud_fixture.h */
#ifndef TESTS_UNIT_AZURE_FIXTURE_H
#define TESTS_UNIT_AZURE_FIXTURE_H

#include "plugins/providers/azure/azure.h"
#include "tests/unit/support/cloud_fixture.h"

/* A subscription, and where Resource Manager is. */
#define AZURE_S "/subscriptions/5a0f3c1e-0000-4000-8000-000000000001"
#define AZURE_ARM "https://management.azure.com"

/* cloud_set_up without any variable of Azure's tools, without az, and without a managed identity. */
void azure_set_up(void);

/* The same with a client, for that subscription and with the access token "secret0". */
extern struct azure provider;
void azure_set_up_client(void);
void azure_tear_down_client(void);

#endif
