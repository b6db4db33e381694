/* token.c - how a client keeps an access token between calls, see token.h */
#include "plugins/common/cloud/credentials/token.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"

static bool lasts(const struct kept_token *kept, struct memories_call *call, int64_t margin_ms, const char *refused)
{
    return kept->text && !text_equals(kept->text, refused) &&
           (!kept->expires_ms || kept->expires_ms - plugin_host->now_ms(call) > margin_ms);
}

/* false: no memory, and no token is left. */
static bool keep(struct kept_token *kept, const struct access_token *token)
{
    token_forget(kept);
    kept->expires_ms = token->expires_ms;
    if (text_keep(&kept->text, token->text) && text_keep(&kept->source, token->source) &&
        text_keep(&kept->principal, token->principal) && text_keep(&kept->project, token->project) &&
        text_keep(&kept->quota_project, token->quota_project) && text_keep(&kept->object, token->object) &&
        text_keep(&kept->tenant, token->tenant) && text_keep(&kept->secret, token->secret) &&
        text_keep(&kept->session, token->session))
        return true;
    token_forget(kept);
    return false;
}

/* false: no memory. */
static bool copy(const struct kept_token *kept, struct memories_call *call, struct access_token *token)
{
    *token = (struct access_token){ .text = plugin_copy(call, kept->text),
                                    .expires_ms = kept->expires_ms,
                                    .source = plugin_copy(call, kept->source),
                                    .principal = plugin_copy(call, kept->principal),
                                    .project = plugin_copy(call, kept->project),
                                    .quota_project = plugin_copy(call, kept->quota_project),
                                    .object = plugin_copy(call, kept->object),
                                    .tenant = plugin_copy(call, kept->tenant),
                                    .secret = plugin_copy(call, kept->secret),
                                    .session = plugin_copy(call, kept->session) };
    return token->text && token->source && !token->secret == !kept->secret && !token->session == !kept->session;
}

/* ---- Tokens that the clients of a process share ---- */

/* There is one for each account and service, until the process ends. */
struct shared_token {
    struct shared_token *next;
    struct kept_token token;
    int service;
    char account[];
};

static pthread_mutex_t shared_lock = PTHREAD_MUTEX_INITIALIZER;
static struct shared_token *shared_tokens;

static struct shared_token *find_shared(const char *account, int service)
{
    for (struct shared_token *known = shared_tokens; known; known = known->next)
        if (known->service == service && !strcmp(known->account, account))
            return known;
    size_t bytes = strlen(account) + 1;
    struct shared_token *added = calloc(1, sizeof *added + bytes);
    if (!added)
        return NULL;
    added->next = shared_tokens;
    added->service = service;
    memcpy(added->account, account, bytes);
    shared_tokens = added;
    return added;
}

int token_share(struct kept_token *kept, json_object *request, const char *account, int service)
{
    if (!json_get_bool(request, "may_keep_credentials", false))
        return 0;
    pthread_mutex_lock(&shared_lock);
    struct shared_token *shared = find_shared(account ? account : "", service);
    pthread_mutex_unlock(&shared_lock);
    kept->shared = shared ? &shared->token : NULL;
    return shared ? 0 : MEMORIES_NO_MEMORY;
}

static bool take_shared(struct kept_token *kept, struct memories_call *call, int64_t margin_ms, const char *refused)
{
    struct access_token token;
    pthread_mutex_lock(&shared_lock);
    bool is_taken = lasts(kept->shared, call, margin_ms, refused) && copy(kept->shared, call, &token);
    pthread_mutex_unlock(&shared_lock);
    return is_taken && keep(kept, &token);
}

static void put_shared(struct kept_token *kept, const struct access_token *token)
{
    LOCK_SCOPE(&shared_lock);
    if (token->expires_ms)
        keep(kept->shared, token); /* without memory, the next client looks for its own */
    else
        token_forget(kept->shared);
}

/* ---- A client's token ---- */

bool token_lasts(struct kept_token *kept, struct memories_call *call, int64_t margin_ms, const char *refused)
{
    return lasts(kept, call, margin_ms, refused) || (kept->shared && take_shared(kept, call, margin_ms, refused));
}

int32_t token_keep(struct kept_token *kept, struct memories_call *call, const struct access_token *token)
{
    if (kept->shared)
        put_shared(kept, token);
    return keep(kept, token) ? MEMORIES_OK : plugin_no_memory(call);
}

int32_t token_copy(const struct kept_token *kept, struct memories_call *call, struct access_token *token)
{
    return copy(kept, call, token) ? MEMORIES_OK : plugin_no_memory(call);
}

void token_forget(struct kept_token *kept)
{
    text_wipe(&kept->text);
    text_wipe(&kept->source);
    text_wipe(&kept->principal);
    text_wipe(&kept->project);
    text_wipe(&kept->quota_project);
    text_wipe(&kept->object);
    text_wipe(&kept->tenant);
    text_wipe(&kept->secret);
    text_wipe(&kept->session);
    kept->expires_ms = 0;
}
