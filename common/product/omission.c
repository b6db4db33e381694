/* omission.c - the parts that were omitted from this installation, see omission.h */
#include "common/product/omission.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/fs.h"
#include "common/base/text.h"
#include "common/product/gateway.h"
#include "common/product/installation.h"
#include "common/product/names.h"

#define LIST_BYTES_MAX 4096

static const struct optional_program {
    const char *name;
    const char *part; /* as in the list, and in --disable-PART */
    const char *title;
} programs[] = {
    { "memories-server", "server", "the Memories Server" },
    { WORKER_NAME, "server", "the Memories Server" },
    { GATEWAY_PROGRAM, "gateway", "the node gateway" },
    { "memories-agent", "agent", "the agent" },
};

static bool is_listed(const char *part)
{
    AUTO_FREE char *path = text_format("%s/omitted", installed_images().path);
    AUTO_FREE char *list = path ? fs_read(AT_FDCWD, path, LIST_BYTES_MAX, NULL) : NULL;

    for (char *rest = list; rest;)
        if (!strcmp(strsep(&rest, "\n"), part))
            return true;
    return false;
}

bool omission_of_program(const char *name, struct omission *omission)
{
    if (!name)
        return false;

    const struct optional_program *program = ARRAY_FIND(programs, ARRAY_COUNT(programs), name, name);
    if (!program || !is_listed(program->part))
        return false;

    snprintf(omission->problem, sizeof omission->problem, "memories was built without %s (--disable-%s)",
             program->title, program->part);
    snprintf(omission->hint, sizeof omission->hint, "rebuild and install memories, configured without --disable-%s",
             program->part);
    return true;
}

bool omission_of_plugin(const char *kind, const char *name, struct omission *omission)
{
    AUTO_FREE char *part = text_format("%s-%s", kind, name);
    if (!part || !is_listed(part))
        return false;

    snprintf(omission->problem, sizeof omission->problem, "memories was built without the %s %s (--with-plugins)", kind,
             name);
    snprintf(omission->hint, sizeof omission->hint,
             "install the plugin separately, or rebuild memories with %s added to the configure option "
             "--with-plugins",
             name);
    return true;
}
