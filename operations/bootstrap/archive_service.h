/* archive_service.h - the service that writes the archive of a spec with the member `archive`: node/archiver */
#ifndef OPERATIONS_BOOTSTRAP_ARCHIVE_SERVICE_H
#define OPERATIONS_BOOTSTRAP_ARCHIVE_SERVICE_H

#include <json-c/json.h>

#define ARCHIVE_SERVICE "memories-archive"

extern const char script_install_archiver[], script_archiver_steps[];
/* The command for one of its steps, whose request has script_archiver_steps as "program": that is too long for a
 * login's command. may_install: the programs that it needs. */
#define ARCHIVE_STEP_WORDS(may_install, step)                                                                 \
    "sh", "-c", script_install_archiver, "sh", (may_install) ? "true" : "false", "python3", "-I", "-S", "-c", \
        "import io, json, sys; sys.stdin = io.BytesIO(sys.stdin.buffer.read()); "                             \
        "exec(json.loads(sys.stdin.getvalue()).get('program'))",                                              \
        step

/* Adds it to each node, after all other services are there. Non-zero: no memory. */
int archive_service_place(json_object *spec);

#endif
