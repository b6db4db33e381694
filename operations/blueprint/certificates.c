/* certificates.c - dates of certificates in the inputs of nodes, see certificates.h */
#include "operations/blueprint/certificates.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "core/base/true_clock.h"
#include "core/store/resource.h"
#include "operations/pki/login_key.h"
#include "operations/pki/tokens.h"

#define DAY_MS INT64_C(86400000)
#define WARNING_DAYS 30
#define DATE "valid_until"
#define AUTHORITY "secret:ca/certificate"
#define AUTHORITIES "authorities"
#define LIST_NUMBER "number"
#define FINGERPRINT "fingerprint"

/* ---- Files that hold a certificate ---- */

typedef int file_fn(json_object *file, const char *reference, void *user_data);

/* Calls back for each certificate in a resource's inputs, wherever the provider has put the files of the bootstrap. */
static int each_certificate(json_object *json, file_fn *found, void *user_data)
{
    const char *reference = json_get_string(json, "secret");
    if (reference)
        return found(json, reference, user_data);
    int failed = 0;
    json_each_while(json, element, !failed)
        failed = each_certificate(element, found, user_data);
    json_each_member(json, name, value)
        if (!failed)
            failed = each_certificate(value, found, user_data);
    return failed;
}

/* ---- Dates ---- */

struct dating {
    struct secrets *secrets;
    json_object
        *known; /* {reference: date}, because many nodes may share one; null for a certificate that has replaced none */
    int64_t list_number; /* of the revocation list */
    bool changed;
};

/* The number of authorities that the file contains, if it is more than one. */
static int count_authorities(struct dating *dating, json_object *file, const char *reference)
{
    size_t count = strcmp(reference, AUTHORITY) ? 1 : secrets_authorities(dating->secrets);
    int64_t wanted = count > 1 ? (int64_t)count : 0;
    if (json_get_int(file, AUTHORITIES, 0) == wanted)
        return 0;
    dating->changed = true;
    if (wanted)
        return json_set_int(file, AUTHORITIES, wanted);
    json_object_object_del(file, AUTHORITIES);
    return 0;
}

static int number_list(struct dating *dating, json_object *file)
{
    if (json_get_int(file, LIST_NUMBER, 0) == dating->list_number)
        return 0;
    dating->changed = true;
    return json_set_int(file, LIST_NUMBER, dating->list_number);
}

static int mark(struct dating *dating, json_object *file, const char *fingerprint)
{
    if (!fingerprint || json_says(file, FINGERPRINT, fingerprint))
        return 0;
    dating->changed = true;
    return json_set_string(file, FINGERPRINT, fingerprint);
}

static int date_file(json_object *file, const char *reference, void *user_data)
{
    struct dating *dating = user_data;
    if (!strcmp(reference, SECRET_REVOCATIONS))
        return number_list(dating, file);
    char login[LOGIN_FINGERPRINT_BYTES];
    if (!strcmp(reference, SECRET_LOGIN))
        return mark(dating, file, login_key_fingerprint(dating->secrets, login) ? login : NULL);
    if (text_begins_with(reference, SECRET_TOKEN))
        return mark(dating, file, tokens_fingerprint(dating->secrets, reference));
    if (count_authorities(dating, file, reference))
        return MEMORIES_NO_MEMORY;
    struct dates dates;
    if (!json_object_object_get_ex(dating->known, reference, NULL)) {
        bool renewed = secrets_dates(dating->secrets, reference, &dates) && dates.first_until_ms;
        if (json_set_string(dating->known, reference, renewed ? CLOCK_TEXT(dates.until_ms, false) : NULL))
            return MEMORIES_NO_MEMORY;
    }
    json_object *date = json_get(dating->known, reference), *present = json_get(file, DATE);
    if (date ? json_equal(date, present) : !present)
        return 0;
    dating->changed = true;
    if (date)
        return json_set(file, DATE, json_ref(date));
    json_object_object_del(file, DATE);
    return 0;
}

int certificates_date(const struct plugin *provider, struct secrets *secrets, json_object *resources, bool *changed,
                      memories_error **error)
{
    AUTO_JSON json_object *known = json_object_new_object();
    struct dating dating = { secrets, known, secrets_revocations_number(secrets), false };
    json_object *types = json_get_object(provider->description, "resource_types");
    int failed = known ? 0 : MEMORIES_NO_MEMORY;
    json_each_while(resources, resource, !failed && provider->ops.provider.update) {
        json_object *inputs = resource_inputs(resource);
        json_object *type = json_get_object(types, resource_type(resource));
        if (!inputs || !resource_node(resource))
            continue;
        json_each_member(inputs, name, value) {
            if (!failed && !json_has_string(json_get_array(type, "replace_on"), name))
                failed = each_certificate(value, date_file, &dating);
        }
    }
    *changed = dating.changed;
    return failed ? error_no_memory(error) : 0;
}

static int read_number(json_object *file, const char *reference, void *user_data)
{
    if (!strcmp(reference, SECRET_REVOCATIONS))
        *(int64_t *)user_data = json_get_int(file, LIST_NUMBER, 0);
    return 0;
}

int64_t certificates_list_number(json_object *resource)
{
    int64_t number = 0;
    each_certificate(resource_inputs(resource), read_number, &number);
    return number;
}

static int raise_number(json_object *file, const char *reference, void *user_data)
{
    bool is_list = !strcmp(reference, SECRET_REVOCATIONS);
    return is_list ? json_set_int(file, LIST_NUMBER, json_get_int(file, LIST_NUMBER, 0) + 1) : 0;
}

int certificates_expect_revocation(json_object *resources, memories_error **error)
{
    return each_certificate(resources, raise_number, NULL) ? error_no_memory(error) : 0;
}

static int mark_new_login(json_object *login, const char *reference, void *user_data)
{
    return strcmp(reference, SECRET_LOGIN) ? 0 : json_set_string(login, FINGERPRINT, "of a new key");
}

int certificates_expect_login_key(json_object *resources, memories_error **error)
{
    return each_certificate(resources, mark_new_login, NULL) ? error_no_memory(error) : 0;
}

int certificates_tell_authority(const struct secrets *secrets, json_object *request)
{
    enum rotation step = secrets_rotation(secrets);
    struct dates dates;
    if ((step != ROTATION_LEAVE && step != ROTATION_AT_ONCE) || !secrets_dates(secrets, AUTHORITY, &dates))
        return 0;
    if (step == ROTATION_AT_ONCE && json_set_bool(request, "authority_is_untrusted", true))
        return MEMORIES_NO_MEMORY;
    return json_set_string(request, "new_authority", CLOCK_TEXT(dates.until_ms, false));
}

static int refuse_any(json_object *file, const char *reference, void *user_data)
{
    return MEMORIES_UNSUPPORTED;
}

bool certificates_are_changeable(const struct plugin *provider, json_object *resources)
{
    json_object *types = json_get_object(provider->description, "resource_types");
    if (!provider->ops.provider.update)
        return false;
    json_each(resources, resource) {
        json_object *inputs = resource_inputs(resource);
        json_object *type = json_get_object(types, resource_type(resource));
        json_each_string(json_get_array(type, "replace_on"), name)
            if (each_certificate(json_get(inputs, name), refuse_any, NULL))
                return false;
    }
    return true;
}

bool certificates_are_used(json_object *resources)
{
    json_each(resources, resource)
        if (each_certificate(resource_inputs(resource), refuse_any, NULL))
            return true;
    return false;
}

/* ---- The end ---- */

struct search {
    const struct secrets *secrets;
    json_object *seen; /* {reference and date: null} */
    int64_t end_ms;
};

static int find_end(json_object *file, const char *reference, void *user_data)
{
    struct search *search = user_data;
    struct dates dates;
    const char *date = json_get_string(file, DATE);
    int64_t end_ms = 0;
    AUTO_FREE char *seen = text_format("%s %s", reference, date ? date : "");
    if (!seen || json_object_object_get_ex(search->seen, seen, NULL) || json_set(search->seen, seen, NULL))
        return 0;
    if (date && clock_parse(date, &end_ms))
        return 0;
    if (!date && secrets_dates(search->secrets, reference, &dates))
        end_ms = dates.first_until_ms ? dates.first_until_ms : dates.until_ms;
    if (end_ms && end_ms < search->end_ms)
        search->end_ms = end_ms;
    return 0;
}

int64_t certificates_end_ms(const struct secrets *secrets, json_object *resources)
{
    AUTO_JSON json_object *seen = json_object_new_object();
    struct search search = { secrets, seen, INT64_MAX };
    struct dates client;
    json_each(resources, resource)
        each_certificate(resource_inputs(resource), find_end, &search);
    bool has_any = search.end_ms != INT64_MAX;
    if (has_any && secrets_dates(secrets, "secret:client/certificate", &client) && client.until_ms < search.end_ms)
        search.end_ms = client.until_ms;
    return search.end_ms;
}

/* ---- Status ---- */

static char *advice(const struct secrets *secrets, const char *deployment)
{
    if (secrets_lack_authority(secrets))
        return text_format("renew the certificates with the file ca.key from the machine that created %s, or with "
                           "`memories rotate %s --ca`",
                           deployment, deployment);
    return text_format("`memories start %s` renews the certificates, and keeps all data", deployment);
}

/* While all nodes get certificates of a new authority at once, this is the only thing that the status says about
 * certificates. */
static int report_exchange(const char *deployment, json_object *status, memories_error **error)
{
    json_object *report = json_get_object(status, "certificates");
    AUTO_FREE char *warning =
        text_format("nodes with certificates from the previous certificate authority are rejected: `memories resume "
                    "%s` gives them new certificates",
                    deployment);
    if (json_says(status, "status", "running"))
        return 0;
    return !warning || json_set_string(report, "warning", warning) || json_set_string(status, "message", warning)
               ? error_no_memory(error)
               : 0;
}

static char *describe_end(const struct secrets *secrets, const char *deployment, const char *date, bool is_valid)
{
    AUTO_FREE char *help = advice(secrets, deployment);
    if (!help)
        return NULL;
    return is_valid
               ? text_format("certificates expire at %s: %s", date, help)
               : text_format("certificates expired at %s, so connections to the nodes are rejected: %s", date, help);
}

/* True when this machine's clock is so far behind that nothing here accepts the nodes' certificates. Nothing is wrong
 * with them. */
static bool judge_clock(const struct secrets *secrets, char **warning)
{
    int64_t now_ms = clock_now_ms(), true_ms = clock_true_ms(), earlier_ms = now_ms < true_ms ? now_ms : true_ms;
    struct dates client;
    if (!secrets_dates(secrets, "secret:client/certificate", &client) || client.from_ms <= earlier_ms)
        return false;
    const char *from = CLOCK_TEXT(client.from_ms, false);
    *warning = text_format("this machine's clock shows %s, but the certificates are only valid from %s: correct the "
                           "clock",
                           CLOCK_TEXT(earlier_ms, false), from);
    return true;
}

int certificates_report(const struct secrets *secrets, const char *deployment, json_object *resources,
                        json_object *status, memories_error **error)
{
    int64_t end_ms = certificates_end_ms(secrets, resources), left_ms = end_ms - clock_true_ms();
    if (end_ms == INT64_MAX)
        return 0;
    const char *date = CLOCK_TEXT(end_ms, false);
    json_object *report = json_object_new_object();
    if (json_set(status, "certificates", report) || json_set_string(report, DATE, date) ||
        json_set_int(report, "days_left", left_ms > 0 ? left_ms / DAY_MS : left_ms / DAY_MS - 1))
        return error_no_memory(error);
    if (secrets_rotation(secrets) == ROTATION_AT_ONCE)
        return report_exchange(deployment, status, error);
    AUTO_FREE char *warning = NULL;
    bool is_early = judge_clock(secrets, &warning);
    if (!is_early && left_ms > WARNING_DAYS * DAY_MS)
        return 0;
    if (!is_early)
        warning = describe_end(secrets, deployment, date, left_ms > 0);
    if (!warning || json_set_string(report, "warning", warning) ||
        ((is_early || left_ms <= 0) && json_set_string(status, "message", warning)))
        return error_no_memory(error);
    return 0;
}
