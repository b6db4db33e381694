/* program.c - finding programs */
#include "plugins/providers/local/program.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/installation.h"

static char *executable(char *path)
{
    struct stat info;
    if (path && stat(path, &info) == 0 && S_ISREG(info.st_mode) && access(path, X_OK) == 0)
        return path;
    free(path);
    return NULL;
}

char *local_program_find(const char *name, const char *search_path)
{
    if (strchr(name, '/'))
        return executable(strdup(name));
    for (const char *element = search_path; *element;) {
        size_t length = strcspn(element, ":");
        char *path = *element == '/' ? executable(text_format("%.*s/%s", (int)length, element, name)) : NULL;
        if (path)
            return path;
        element += length + (element[length] == ':');
    }
    return NULL;
}

void local_hint_package(struct problem *problem, const char *program)
{
    static const struct {
        const char *program, *package;
    } known[] = { { "ip", "iproute2" }, { "nft", "nftables" }, { "unshare", "util-linux" } };
    for (size_t i = 0; i < ARRAY_COUNT(known); i++)
        if (!strcmp(program, known[i].program))
            problem_hint(problem, "install it: apt-get install %s", known[i].package);
}

char *local_helper(const char *name, struct problem *problem)
{
    AUTO_FREE char *path = text_format("%s/%s", installed_helpers().path, name);
    if (!path) {
        problem_no_memory(problem);
        return NULL;
    }
    if (access(path, X_OK) == 0)
        return STEAL(path);
    problem_set_errno(problem, errno, "can't execute %s, which runs local nodes", path);
    problem_hint(problem, MISSING_HELPER_HINT("memories-provider-local"));
    return NULL;
}

char *local_supervisor(struct problem *problem)
{
    return local_helper("memories-node", problem);
}
