/* claims.c - which deployment holds which addresses, see claims.h */
#include "plugins/providers/local/claims.h"

#include <errno.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "plugins/providers/local/files.h"

void block_claim_name(struct block block, char name[BLOCK_TEXT_BYTES])
{
    block_format(block, name);
    *strchr(name, '/') = '_';
}

bool block_pick(struct block pool, unsigned prefix, block_taken_fn *taken, void *context, struct block *block)
{
    uint32_t count = 1u << (prefix - pool.prefix), start = 0;
    if (getrandom(&start, sizeof start, 0) != (ssize_t)sizeof start)
        start = 0; /* without a random number it only takes more tries */
    for (uint32_t i = 0; i < count; i++) {
        uint32_t index = (start % count + i) % count;
        *block = (struct block){ pool.address + (index << (32 - prefix)), prefix };
        if (!taken(context, *block))
            return true;
    }
    return false;
}

static char *claim_path(const char *claims, struct block block, struct problem *problem)
{
    char name[BLOCK_TEXT_BYTES];
    block_claim_name(block, name);
    char *path = text_format("%s/%s", claims, name);
    if (!path)
        problem_no_memory(problem);
    return path;
}

static bool held_by(const char *path, const char *deployment)
{
    char holder[512];
    ssize_t length = readlink(path, holder, sizeof holder);
    return length >= 0 && (size_t)length < sizeof holder && (size_t)length == strlen(deployment) &&
           !memcmp(holder, deployment, (size_t)length);
}

int32_t block_claim(const char *claims, struct block block, const char *deployment, struct problem *problem)
{
    AUTO_FREE char *path = claim_path(claims, block, problem);
    if (!path)
        return problem->code;
    /* The directory may disappear in between, because the last released claim removes it. */
    int made = -1;
    for (int tries = 0; tries < 10 && made; tries++) {
        if (local_directory_make(claims, problem))
            return problem->code;
        made = symlink(deployment, path);
        if (made && errno != ENOENT)
            break;
    }
    if (!made)
        return 0;
    if (errno != EEXIST)
        return problem_set_errno(problem, errno, "can't reserve an address block for the deployment by creating %s",
                                 path);
    if (held_by(path, deployment))
        return 0;
    problem_set(problem, MEMORIES_CONFLICT, "another deployment already uses the addresses %s", BLOCK_TEXT(block));
    return problem_hint(problem, "deploy again; the next attempt chooses other addresses");
}

int32_t block_release(const char *claims, struct block block, const char *deployment, struct problem *problem)
{
    AUTO_FREE char *path = claim_path(claims, block, problem);
    if (!path)
        return problem->code;
    if (held_by(path, deployment) && unlink(path) && errno != ENOENT)
        return problem_set_errno(problem, errno, "can't remove the address block reservation %s", path);
    return 0;
}
