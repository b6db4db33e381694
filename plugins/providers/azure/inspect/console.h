/* console.h - reads the serial console of a node */
#ifndef AZURE_CONSOLE_H
#define AZURE_CONSOLE_H

#include "plugins/common/cloud/inspect/console.h"

/* Its client is a struct azure_client. */
console_reader azure_read_console;

#endif
