/* user.c - the users of this machine, by number, and who acts */
#include "core/base/user.h"

#include <errno.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/text.h"
#include "common/base/utf8.h"

/* The entry of a user in a directory service may be long. */
#define ENTRY_BYTES_MIN 4096
#define ENTRY_BYTES_MAX (1u << 20)

#define ACTOR_BYTES_MAX 100

enum field { NAME, HOME };

static char *user_field(uid_t id, enum field field)
{
    int failed = ERANGE;
    char *copy = NULL;
    for (size_t bytes = ENTRY_BYTES_MIN; failed == ERANGE && bytes <= ENTRY_BYTES_MAX; bytes *= 4) {
        AUTO_FREE char *text = malloc(bytes);
        struct passwd user, *found = NULL;
        failed = text ? getpwuid_r(id, &user, text, bytes, &found) : ENOMEM;
        if (!failed && found)
            text_keep(&copy, field == NAME ? found->pw_name : found->pw_dir);
    }
    return copy;
}

char *user_name(uid_t id)
{
    return user_field(id, NAME);
}

char *user_home(uid_t id)
{
    return user_field(id, HOME);
}

static bool is_actor(const char *text)
{
    size_t bytes = strlen(text);
    for (size_t i = 0; i < bytes; i++)
        if ((unsigned char)text[i] < ' ' || text[i] == '\x7f')
            return false;
    return bytes <= ACTOR_BYTES_MAX && utf8_is_valid(text, bytes);
}

char *user_acting(memories_error **error)
{
    const char *actor = secure_getenv("MEMORIES_ACTOR");
    if (actor && !is_actor(actor)) {
        error_set(error, MEMORIES_INVALID, "the value must be a single line of UTF-8 with at most %d bytes",
                  ACTOR_BYTES_MAX);
        error_where(error, "MEMORIES_ACTOR");
        error_hint(error, "set MEMORIES_ACTOR to the name of the person or job that runs this command, or unset the "
                          "variable");
        return NULL;
    }
    AUTO_FREE char *account = user_name(geteuid());
    if (!account)
        account = text_format("%u", (unsigned)geteuid());
    char *acting = account && actor && *actor ? text_format("%s as %s", actor, account) : STEAL(account);
    return acting ? acting : error_null(error);
}
