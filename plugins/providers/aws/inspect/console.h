/* console.h - reads the serial console of a node */
#ifndef AWS_CONSOLE_H
#define AWS_CONSOLE_H

#include "plugins/common/cloud/inspect/console.h"

/* Its client is a struct aws_client. */
console_reader aws_read_console;

#endif
