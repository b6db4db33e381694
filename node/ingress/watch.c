/* watch.c - takes changes of the settings, or refuses them; see proxy.h */
#include "node/ingress/proxy.h"

#include <string.h>

#include "common/base/clock.h"
#include "node/ingress/log.h"

#define RETRY_FIRST_MS 500
#define RETRY_MAX_MS 60000

static void refuse(struct watch *watch, const struct problem *problem)
{
    if (strcmp(watch->refusal.message, problem->message))
        ingress_log("%s: %s", watch->path, problem->message);
    watch->refusal = *problem;
}

/* The file is in force, but a site may lack its certificate. */
static void settle(struct watch *watch, const struct proxy *proxy)
{
    struct problem fault = { 0 };
    if (pairs_have_fault(&proxy->settings.sites, &fault))
        refuse(watch, &fault);
    *watch = (struct watch){ .path = watch->path, .refusal = fault };
}

static void apply(struct watch *watch, struct proxy *proxy, struct settings *settings)
{
    struct problem problem;
    bool is_retry = settings->digest == watch->refused_digest;
    if (is_retry && clock_monotonic_ms() < watch->retry_ms)
        return;
    if (!proxy_apply(proxy, settings, &problem)) {
        ingress_log("%s: applied this routes file, and the gateway now has %zu routes", watch->path,
                    proxy->settings.route_count);
        settle(watch, proxy);
        return;
    }
    refuse(watch, &problem);
    watch->refused_digest = settings->digest;
    watch->retry_pause_ms = is_retry ? 2 * watch->retry_pause_ms : RETRY_FIRST_MS;
    if (watch->retry_pause_ms > RETRY_MAX_MS)
        watch->retry_pause_ms = RETRY_MAX_MS;
    watch->retry_ms = clock_monotonic_ms() + watch->retry_pause_ms;
}

/* Renewals go on while the file is refused. */
static void renew(struct proxy *proxy, struct acme *acme)
{
    struct settings *settings = &proxy->settings;
    struct problem problem;
    if (acme_has_new_pairs(acme, &settings->acme) &&
        (acme_supply(acme, &settings->acme, &settings->arena, &settings->digest, &problem) ||
         proxy_renew(proxy, &problem)))
        ingress_log("can't activate a new certificate: %s", problem.message);
}

/* The files are small, so they are simply read. That works however they are replaced, and on any file system. */
void watch_reload(struct watch *watch, struct proxy *proxy, struct acme *acme)
{
    struct settings settings;
    struct problem problem;
    if (settings_read(watch->path, &settings, &problem) ||
        acme_supply(acme, &settings.acme, &settings.arena, &settings.digest, &problem)) {
        refuse(watch, &problem);
        watch->refused_digest = 0;
    } else if (settings.digest == proxy->settings.digest) {
        settle(watch, proxy);
    } else {
        apply(watch, proxy, &settings);
    }
    settings_clear(&settings);
    renew(proxy, acme);
    if (acme_follow(acme, &proxy->settings.acme, &problem))
        refuse(watch, &problem);
}
