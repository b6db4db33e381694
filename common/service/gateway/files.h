/* files.h - fills the gateway's directory with what HAProxy reads */
#ifndef COMMON_SERVICE_GATEWAY_FILES_H
#define COMMON_SERVICE_GATEWAY_FILES_H

#include "common/service/gateway/gateway.h"

/* Replaces what is there. Certificates and keys are linked, not copied. */
int files_prepare(const struct gateway_settings *settings, struct problem *problem);

#endif
