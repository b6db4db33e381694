/* site_status.c - merges what the gateways say of their certificates, see report.h */
#include "operations/status/report.h"

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/text.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/session/verdict.h"

/* A renewal is due when a third of the life is left, or earlier. At a sixth it is overdue. */
#define OVERDUE_DIVISOR 6
#define LAST_DATE_S INT64_C(253402300799)

/* Clients may meet any gateway, so the worst counts. */
struct finding {
    json_object *first_to_end; /* of the gateways' certificates for the site's names */
    json_object *troubled;     /* among those with a problem, the one that has failed most often */
    const char *lacking_node;  /* its gateway has none yet */
    int64_t next_try_ms;
    bool is_unwanted;    /* by its authority */
    bool is_unconfirmed; /* the last request for renewal information failed */
};

enum site_state { SITE_VALID, SITE_WAITING, SITE_FAILING, SITE_EXPIRED, SITE_UNKNOWN };
static const char *const state_names[] = { "valid", "waiting", "failing", "expired", "unknown" };

/* 0 if the gateway has told no such time. */
static int64_t time_ms(json_object *certificate, const char *key)
{
    int64_t seconds = json_get_int(certificate, key, 0);
    return seconds > 0 && seconds <= LAST_DATE_S ? seconds * 1000 : 0;
}

static void consider(struct finding *finding, json_object *certificate)
{
    int64_t end_ms = time_ms(certificate, "not_after"), next_try_ms = time_ms(certificate, "next_try");
    if (!end_ms)
        finding->lacking_node = json_get_string(certificate, "node");
    else if (!finding->first_to_end || end_ms < time_ms(finding->first_to_end, "not_after"))
        finding->first_to_end = certificate;
    if (next_try_ms && (!finding->next_try_ms || next_try_ms < finding->next_try_ms))
        finding->next_try_ms = next_try_ms;
    if (json_get_string(certificate, "problem") &&
        json_get_int(certificate, "failures", 0) > json_get_int(finding->troubled, "failures", -1))
        finding->troubled = certificate;
    finding->is_unwanted |= json_get_bool(certificate, "is_unwanted", false);
    finding->is_unconfirmed |= json_get_bool(certificate, "is_unconfirmed", false);
}

static enum site_state judge(const struct finding *finding, int64_t now_ms)
{
    json_object *first = finding->first_to_end;
    int64_t end_ms = time_ms(first, "not_after"), life_ms = end_ms - time_ms(first, "not_before");
    if (first && end_ms <= now_ms)
        return SITE_EXPIRED;
    if (finding->lacking_node || !first)
        return finding->lacking_node ? SITE_WAITING : SITE_UNKNOWN;
    if (json_get_bool(first, "own", false)) /* given_secrets_report warns of its end */
        return SITE_VALID;
    return finding->troubled || finding->is_unwanted || end_ms - now_ms < life_ms / OVERDUE_DIVISOR ? SITE_FAILING
                                                                                                    : SITE_VALID;
}

/* Of a name that is not valid. A new string. */
static char *describe(json_object *entry, enum site_state state, const struct finding *finding)
{
    const char *name = json_get_string(entry, "name"), *until = json_get_string(entry, "valid_until");
    const char *problem = json_get_string(entry, "problem");
    const char *colon = problem ? ": " : "", *why = problem ? problem : "";
    switch (state) {
    case SITE_EXPIRED:
        return text_format("the certificate of %s expired at %s%s%s", name, until, colon, why);
    case SITE_FAILING:
        if (finding->is_unwanted)
            return text_format("the certificate authority requests that the certificate of %s be replaced, and may "
                               "have revoked it: %s",
                               name,
                               problem ? problem
                                       : "the gateways are ordering a new certificate; if this warning persists, run "
                                         "`memories rotate`");
        return text_format("the certificate of %s expires at %s, and its renewal %s%s", name, until,
                           problem ? "fails: " : "is overdue", why);
    case SITE_WAITING:
        return text_format("%s has no certificate yet%s%s%s%s", name, until ? " on " : "",
                           until ? finding->lacking_node : "", colon, why);
    default:
        return text_format("the state of the certificate of %s is unknown: no gateway has reported it", name);
    }
}

static int set_time(json_object *entry, const char *key, int64_t ms)
{
    return json_set_string(entry, key, ms ? CLOCK_TEXT(ms, false) : NULL);
}

/* What a site and each of its names have alike. */
static int fill_entry(json_object *entry, const char *host, const char *path, const struct finding *finding,
                      int64_t now_ms)
{
    return json_set_format(entry, "name", "%s%s", host, path ? path : "") ||
           json_set_string(entry, "status", state_names[judge(finding, now_ms)]) ||
           set_time(entry, "valid_until", time_ms(finding->first_to_end, "not_after")) ||
           set_time(entry, "next_try", finding->next_try_ms) ||
           json_set_string(entry, "cause", json_get_string(finding->troubled, "cause")) ||
           json_set_string(entry, "problem", json_get_string(finding->troubled, "problem")) ||
           json_set(entry, "warning", NULL);
}

static int warn_unconfirmed(json_object *status)
{
    static const char warning[] = "the certificate authority did not answer the last request for renewal information, "
                                  "so a revocation would go unnoticed; the request will be repeated";
    if (json_has_string(json_get(status, "warnings"), warning))
        return 0;
    return verdict_report(status, PART_CERTIFICATE, CONDITION_WARNING, warning);
}

/* Of names with the same trouble only the first has a warning. */
static int warn(json_object *status, json_object *entries, json_object *entry, const struct finding *finding,
                int64_t now_ms, const char *if_unknown)
{
    enum site_state state = judge(finding, now_ms);
    if (state == SITE_VALID && finding->is_unconfirmed)
        return warn_unconfirmed(status);
    if (state == SITE_VALID)
        return verdict_note(status, PART_CERTIFICATE, CONDITION_OK, NULL);
    if (state == SITE_UNKNOWN && !json_says(status, "status", "running"))
        return 0;
    for (size_t i = 0; json_at(entries, i) != entry; i++)
        if (json_says(json_at(entries, i), "status", state_names[state]) &&
            json_equal(json_get(json_at(entries, i), "problem"), json_get(entry, "problem")))
            return 0;

    AUTO_FREE char *warning = describe(entry, state, finding);
    if (!warning || json_set_string(entry, "warning", warning))
        return MEMORIES_NO_MEMORY;
    if (state == SITE_EXPIRED)
        return verdict_report(status, PART_CERTIFICATE, CONDITION_DEGRADED, warning);
    return verdict_report(status, PART_CERTIFICATE, state == SITE_UNKNOWN ? if_unknown : CONDITION_WARNING, warning);
}

static int add_site(json_object *status, json_object *site, json_object *items, int64_t now_ms, const char *if_unknown)
{
    json_object *entry = json_add_new_object(json_ensure_array(status, "sites")), *names = json_get(site, "names");
    json_object *entries = json_set_new_array(entry, "by_name");
    const char *path = json_get_string(site, "path");
    struct finding whole = { 0 };
    json_each_string(names, name) {
        struct finding finding = { 0 };
        json_each(items, item)
            if (json_has_string(json_get_array(item, "names"), name)) {
                consider(&finding, item);
                consider(&whole, item);
            }
        json_object *of_name = json_add_new_object(entries);
        if (fill_entry(of_name, name, path, &finding, now_ms) ||
            warn(status, entries, of_name, &finding, now_ms, if_unknown))
            return MEMORIES_NO_MEMORY;
    }
    return fill_entry(entry, json_string_at(names, 0), path, &whole, now_ms) ||
           json_set(entry, "names", json_ref(names)) ||
           json_set_bool(entry, "own", json_get_bool(whole.first_to_end, "own", json_get(site, "certificate"))) ||
           json_set_string(entry, "warning",
                           json_get_string(json_find(entries, "status", json_get_string(entry, "status")), "warning"));
}

int site_status_report(json_object *sites, json_object *items, int64_t now_ms, const char *if_unknown,
                       json_object *status)
{
    json_each(sites, site)
        if (add_site(status, site, items, now_ms, if_unknown))
            return MEMORIES_NO_MEMORY;
    return 0;
}

json_object *site_status_take_items(json_object *gateways)
{
    static const char *const of_gateway[] = { "node", "address", NULL };
    AUTO_JSON json_object *items = json_object_new_array();
    json_each(gateways, gateway) {
        json_each(json_get_array(gateway, "certificates"), certificate) {
            json_object *each = json_get_array(certificate, "by_name");
            for (size_t n = 0; n < (each ? json_count(each) : 1); n++) {
                json_object *item = each ? json_at(each, n) : certificate;
                if (json_get(item, "names") &&
                    (json_add(items, json_ref(item)) || json_take_members(item, gateway, of_gateway)))
                    return NULL;
            }
        }
        json_object_object_del(gateway, "certificates");
    }
    return STEAL(items);
}
