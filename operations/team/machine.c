/* machine.c - tells this machine from the others of a team, see operations/team/sharing.h */
#include <inttypes.h>
#include <string.h>
#include <sys/utsname.h>

#include "common/base/fnv.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/shared/shared.h"
#include "operations/team/sharing.h"

#define HOST_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
#define MACHINE_ID_BYTES_MAX 64
#define HOUR_S 3600
#define DAY_S (24 * HOUR_S)
#define ADMITTED_DAYS 30

char *sharing_machine_name(const memories_context *context)
{
    struct utsname system;
    const char *host = uname(&system) ? "" : system.nodename;
    size_t bytes;
    AUTO_FREE char *id = file_read("/etc/machine-id", MACHINE_ID_BYTES_MAX, &bytes, NULL);
    AUTO_FREE char *whole = text_format("%s %s %s", host, id ? id : "", context->state_dir);
    if (!whole)
        return NULL;
    uint32_t hash = (uint32_t)fnv1a_64(FNV1A_64_START, whole, strlen(whole));
    return text_format("%.*s-%08" PRIx32, (int)strspn(host, HOST_CHARACTERS), host, hash);
}

/* A runner's address soon belongs to a stranger. Others count in whole days, so that most commands record nothing. */
static int64_t admitted_until_s(int64_t now_s)
{
    const char *ci = text_of_variable("CI");
    return ci && !text_equals(ci, "false") ? now_s + HOUR_S : (now_s / DAY_S + 1 + ADMITTED_DAYS) * DAY_S;
}

int sharing_put_machine(const struct session *session, struct blueprint *blueprint, memories_error **error)
{
    /* A new deployment gets its store only when it is recorded. */
    if (session->record ? !store_is_shared(session->store) : !shared_is_configured(session->context))
        return 0;
    int64_t now_s = store_now_ms(session->store) / 1000;
    AUTO_FREE char *name = sharing_machine_name(session->context);
    blueprint->machine =
        json_build(JSON_TEXT("name", name), JSON_INT("now_s", now_s), JSON_INT("until_s", admitted_until_s(now_s)));
    return name && blueprint->machine ? 0 : error_no_memory(error);
}
