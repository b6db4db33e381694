/* unwell.c - notes which deployments were not well when their members were asked last, see unwell.h */
#include "operations/context/unwell.h"

#include <fcntl.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "core/base/file.h"

#define DIRECTORY "%s/unwell"

bool unwell_is_noted(const char *state_dir, const char *id)
{
    AUTO_FREE char *path = text_format(DIRECTORY "/%s", state_dir, id);
    return !path || !access(path, F_OK);
}

void unwell_note(const char *state_dir, const char *id, bool is_unwell)
{
    if (unwell_is_noted(state_dir, id) == is_unwell)
        return;
    AUTO_FREE char *directory = text_format(DIRECTORY, state_dir);
    AUTO_FREE char *path = text_format(DIRECTORY "/%s", state_dir, id);
    if (!directory || !path)
        return;
    if (!is_unwell) {
        unlink(path);
        return;
    }
    AUTO_FD int fd = directory_make(directory, 0700, NULL) ? -1 : open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
}
