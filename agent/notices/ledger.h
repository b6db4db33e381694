/*
 * ledger.h - a text that survives kills and power failures, and can be changed on a full disk
 *
 * It lies in two files, PATH.0 and PATH.1, whose room is reserved ahead, and which are overwritten in turn. Each begins
 * with a line that has a number, the text's length and its hash. The whole one with the higher number counts.
 */
#ifndef AGENT_NOTICES_LEDGER_H
#define AGENT_NOTICES_LEDGER_H

#include <stdint.h>

struct ledger {
    char *path;
    uint64_t number; /* of the text that counts; 0: there is none */
};

/* The text, which the caller frees. NULL with errno: ENOENT if none was ever written, EBADMSG if none is whole. */
char *ledger_read(struct ledger *ledger);
/* Returns 0 when it is on disk, or an errno; then the former text still counts. */
int ledger_write(struct ledger *ledger, const char *text);

#endif
