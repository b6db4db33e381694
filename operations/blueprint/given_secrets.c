/* given_secrets.c - keys and certificates that the user has to give, see given_secrets.h */
#include "operations/blueprint/given_secrets.h"

#include <string.h>

#include "common/base/buffer.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/secret.h"
#include "core/base/true_clock.h"
#include "core/store/resource.h"
#include "operations/blueprint/secret_values.h"
#include "operations/bootstrap/notes.h"
#include "operations/pki/gateway.h"
#include "operations/pki/sites.h"

/* Certificates for 90 days are renewed 30 days ahead, so an earlier warning would come when nothing is wrong. */
#define WARNING_MS (14 * INT64_C(86400000))

/* config.OUTER.INNER.KEY; with `list`, config.OUTER.INNER.LIST[*].KEY. */
static const struct place {
    const char *outer, *inner, *list, *key;
    bool is_certificate;
} places[] = {
    { "server", NULL, "models", "key", false },
    { "server", "gateway", NULL, "certificate", true },
    { "network", "load_balancer", "ports", "certificate", true },
    { "network", NULL, "sites", "certificate", true },
};

/* Adds {"where", "text", "is_certificate", "is_site"}, if the holder has the key. */
static int add_found(json_object *found, const struct place *place, json_object *holder, size_t index)
{
    if (!json_get_string(holder, place->key))
        return 0;
    struct buffer path = { 0 };
    buffer_printf(&path, "config.%s.", place->outer);
    if (place->inner)
        buffer_printf(&path, "%s.", place->inner);
    if (place->list)
        buffer_printf(&path, "%s[%zu].", place->list, index);
    buffer_add(&path, place->key);
    AUTO_FREE char *where = buffer_take(&path);
    return !where || json_add_object(found, JSON_TEXT("where", where), JSON_REF("text", json_get(holder, place->key)),
                                     JSON_BOOL("is_certificate", place->is_certificate),
                                     JSON_BOOL("is_site", text_equals(place->list, "sites")));
}

/* New reference; NULL without memory. */
static json_object *find_all(json_object *config)
{
    AUTO_JSON json_object *found = json_object_new_array();
    int failed = !found;
    for (const struct place *place = places; !failed && place < places + ARRAY_COUNT(places); place++) {
        json_object *holder = json_get(config, place->outer);
        holder = place->inner ? json_get(holder, place->inner) : holder;
        json_object *list = place->list ? json_get_array(holder, place->list) : NULL;
        failed = !place->list && add_found(found, place, holder, 0);
        for (size_t i = 0; !failed && i < json_count(list); i++)
            failed = add_found(found, place, json_object_array_get_idx(list, i), i);
    }
    return failed ? NULL : STEAL(found);
}

int given_secrets_warn(struct blueprint *blueprint, json_object *given)
{
    AUTO_JSON json_object *found = find_all(blueprint->config);
    int failed = !found;
    json_each_while(found, entry, !failed) {
        const char *name = secret_name(json_get_string(entry, "text"));
        if (!name || json_get(blueprint->secrets, name) || json_get(given, name))
            continue;
        AUTO_FREE char *text = text_format(
            "the secret %s has no value%s; provide it with --secret %s=FILE", name,
            json_get_bool(entry, "is_certificate", false) ? "" : ", so a random key is generated for the model", name);
        failed = notes_warn(blueprint->notes, json_get_string(entry, "where"), text);
    }
    return failed;
}

/* is_new: one that is on record or in a backup may have expired, which must not hold up other changes. */
static int check_for_sites(json_object *spec, json_object *entry, const char *pem, bool is_new, memories_error **error)
{
    const char *lacking = NULL;
    json_each_while(sites_in(spec), site, !lacking)
        if (json_says(site, "certificate", json_get_string(entry, "text")))
            lacking = gateway_site_lacks(pem, json_get(site, "names"));
    int64_t until_ms = gateway_site_dates(pem).until_ms;
    if (!lacking && !(is_new && until_ms <= clock_true_ms()))
        return 0;
    error_set(error, MEMORIES_INVALID, "the site's certificate can't be used: it %s %s",
              lacking ? "does not cover" : "expired at", lacking ? lacking : CLOCK_TEXT(until_ms, false));
    error_where(error, "%s", json_get_string(entry, "where"));
    error_hint(error, "provide another certificate, or remove the key `certificate` to get one automatically; to see "
                      "a certificate's names and dates, run: openssl x509 -noout -dates -ext subjectAltName -in FILE");
    return MEMORIES_INVALID;
}

int given_secrets_check(const struct blueprint *blueprint, json_object *given, memories_error **error)
{
    AUTO_JSON json_object *found = find_all(blueprint->config);
    if (!found)
        return error_no_memory(error);
    json_each(found, entry) {
        const char *text = json_get_string(entry, "text"), *name = secret_name(text);
        if (!json_get_bool(entry, "is_certificate", false) || (given && name && !json_get(given, name)))
            continue;
        const char *pem = name ? secret_values_get(blueprint->spec, blueprint->secrets, name) : text;
        const char *fault = pem ? gateway_site_fault(pem) : NULL;
        if (!fault && pem && json_get_bool(entry, "is_site", false) &&
            check_for_sites(blueprint->spec, entry, pem, name ? given != NULL : !blueprint->earlier, error))
            return MEMORIES_INVALID;
        if (!fault)
            continue;
        if (name && !given && !strstr(pem, "-----BEGIN "))
            fault = "the secret that should contain the certificate has no value";
        error_set(error, MEMORIES_INVALID, "the site's certificate can't be used: %s", fault);
        error_where(error, "%s", json_get_string(entry, "where"));
        error_hint(error,
                   "concatenate the certificate, its chain and its key: cat fullchain.pem privkey.pem >site.pem; and "
                   "provide that file with --secret %s=site.pem",
                   name ? name : "NAME");
        return MEMORIES_INVALID;
    }
    return 0;
}

int given_secrets_report(json_object *record, json_object *status, memories_error **error)
{
    AUTO_JSON json_object *found = find_all(record_config(record));
    int failed = !found;
    json_each_while(found, entry, !failed) {
        const char *text = json_get_string(entry, "text"), *name = secret_name(text);
        const char *pem = name ? secret_values_get(record_spec(record), record_secrets(record), name) : text;
        const struct dates dates = gateway_site_dates(json_get_bool(entry, "is_certificate", false) ? pem : NULL);
        int64_t until_ms = dates.until_ms, left_ms = until_ms - clock_true_ms();
        bool is_young = json_get_bool(entry, "is_site", false) && left_ms > (until_ms - dates.from_ms) / 3;
        if (!until_ms || left_ms > WARNING_MS || is_young)
            continue;
        const char *date = CLOCK_TEXT(until_ms, false);
        AUTO_FREE char *warning =
            text_format("%s %s %s; provide a new certificate with: memories update %s --secret %s=FILE",
                        json_get_string(entry, "where"), until_ms > clock_true_ms() ? "expires at" : "expired at", date,
                        record_id(record), name ? name : "NAME");
        failed = !warning ||
                 json_add_object(json_ensure_array(status, "site_certificates"), JSON_TEXT("valid_until", date),
                                 JSON_TEXT("warning", warning)) ||
                 json_add_string(json_ensure_array(status, "warnings"), warning);
    }
    return failed ? error_no_memory(error) : 0;
}
