/*
 * webhook.c - posts a notice to a URL, or sends it a heartbeat
 *
 * Any part of the URL may be the secret. So neither libcurl's detailed errors nor the server's answer are printed.
 */
#include <curl/curl.h>
#include <stdio.h>
#include <string.h>

#include "agent/courier/courier.h"
#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/bundle.h"

static size_t ignore_body(char *bytes, size_t size, size_t count, void *unused)
{
    return 0; /* ends the transfer: the status says all, and a body may be endless */
}

static bool is_on_this_machine(const char *url)
{
    CURLU *parsed = curl_url();
    char *host = NULL;
    bool is_local = parsed && !curl_url_set(parsed, CURLUPART_URL, url, 0) &&
                    !curl_url_get(parsed, CURLUPART_HOST, &host, 0) &&
                    (strcasecmp(host, "localhost") == 0 || strcmp(host, "[::1]") == 0 ||
                     (strncmp(host, "127.", 4) == 0 && !host[strspn(host, "0123456789.")]));
    curl_free(host);
    curl_url_cleanup(parsed);
    return is_local;
}

/* NULL: no memory. The key is a quoted string (draft-ietf-httpapi-idempotency-key-header). */
static struct curl_slist *headers_new(const char *key)
{
    AUTO_FREE char *line = text_format("Idempotency-Key: \"%s\"", key);
    struct curl_slist *headers = line ? curl_slist_append(NULL, line) : NULL;
    if (headers && curl_slist_append(headers, "Content-Type: application/json") &&
        curl_slist_append(headers, "Expect:"))
        return headers;
    curl_slist_free_all(headers);
    return NULL;
}

static enum outcome judge_status(long status, bool has_body)
{
    if (status / 100 == 2)
        return OUTCOME_DELIVERED;
    /* These are about the body. Others end when somebody mends the server or the URL: also 400, which is Mattermost's
     * answer if it can't find the hook, or can't ask its database for it. */
    bool is_refused = has_body && (status == 413 || status == 415 || status == 422);
    const char *hint =
        status / 100 == 3 ? "; redirects are not followed, so configure the webhook with the URL that the server "
                            "redirects to"
        : is_refused      ? "; the webhook must accept JSON with a field \"text\""
        : has_body && status == 400 ? "; check the webhook's URL, and that the webhook accepts JSON with a field "
                                      "\"text\""
        : status / 100 == 4 && status != 429 ? "; check the webhook's URL"
                                             : "";
    printf("the server responded with HTTP %ld%s\n", status, hint);
    return is_refused ? OUTCOME_REFUSED : OUTCOME_FAILED;
}

static enum outcome perform(CURL *easy, bool has_body)
{
    CURLcode code = curl_easy_perform(easy);
    long status = 0, cause = 0;
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
    if (status >= 200)
        return judge_status(status, has_body);
    curl_easy_getinfo(easy, CURLINFO_OS_ERRNO, &cause);
    printf("%s%s%s\n", curl_easy_strerror(code), cause ? ": " : "", cause ? strerror((int)cause) : "");
    return OUTCOME_FAILED;
}

static bool set_ca_file(CURL *easy)
{
    AUTO_FREE char *file = bundle_ca_file(BUNDLE_CURL_CA_FILE);
    return !file ||
           (!curl_easy_setopt(easy, CURLOPT_CAINFO, file) && !curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO, file));
}

enum outcome webhook_send(const char *url, const char *key, const char *body, int timeout_ms)
{
    CURL *easy = curl_global_init(CURL_GLOBAL_DEFAULT) ? NULL : curl_easy_init();
    struct curl_slist *headers = easy && body ? headers_new(key) : NULL;
    enum outcome outcome = OUTCOME_FAILED;
    if (!easy || (body && !headers) || !set_ca_file(easy) || curl_easy_setopt(easy, CURLOPT_URL, url) ||
        curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https") ||
        (is_on_this_machine(url) && curl_easy_setopt(easy, CURLOPT_PROXY, "")) ||
        curl_easy_setopt(easy, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2) ||
        curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, (long)timeout_ms) ||
        curl_easy_setopt(easy, CURLOPT_USERAGENT, "memories/" PACKAGE_VERSION) ||
        curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers) ||
        (body && curl_easy_setopt(easy, CURLOPT_POSTFIELDS, body)) ||
        curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, ignore_body))
        puts("libcurl can't prepare the request");
    else
        outcome = perform(easy, body != NULL);
    curl_easy_cleanup(easy);
    curl_slist_free_all(headers);
    curl_global_cleanup();
    return outcome;
}
