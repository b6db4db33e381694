/* gcp_fixture.h - tests of the Google Cloud provider's parts, on cloud_fixture.h */
#ifndef TESTS_UNIT_GCP_FIXTURE_H
#define TESTS_UNIT_GCP_FIXTURE_H

#include "plugins/providers/gcp/gcp.h"
#include "tests/unit/support/cloud_fixture.h"

/* cloud_set_up without any variable of Google's tools, and without a metadata server. */
void gcp_set_up(void);

/* The same with a client, for the project p1 and with the access token "secret0". */
extern struct gcp provider;
void gcp_set_up_client(void);
void gcp_tear_down_client(void);

#endif
