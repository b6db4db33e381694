/* console.h - reads the serial console of a node */
#ifndef GCP_CONSOLE_H
#define GCP_CONSOLE_H

#include "plugins/common/cloud/inspect/console.h"

/* Its client is a struct gcp_client. */
console_reader gcp_read_console;

#endif
