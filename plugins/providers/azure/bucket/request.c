/* request.c - writes and authorizes requests to Blob Storage, see blob.h */
#include <string.h>

#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "common/base/http_date.h"
#include "plugins/common/cloud/api/formats.h"
#include "plugins/providers/azure/bucket/blob.h"
#include "sdk/kit/http.h"

/* Since 2020-10-02, listings mark the directories of an account with a hierarchical namespace. */
#define API_VERSION "2021-08-06"
/* A refused request is sent again if its date was further off than this. */
#define SKEW_MS 60000

/* How a request was authorized. */
struct signer {
    const char *token; /* or NULL */
    int64_t clock_offset_ms;
};

/* A request's URL, and the same as a signature has it. */
struct target {
    struct buffer url, canonical;
    bool has_query;
};

/* A signature needs them in the order of their names. */
static void add_parameter(struct target *target, const char *name, const char *value)
{
    if (!value || !*value)
        return;
    buffer_printf(&target->url, "%c%s=", target->has_query ? '&' : '?', name);
    buffer_add_encoded(&target->url, value, strlen(value), "");
    buffer_printf(&target->canonical, "\n%s:%s", name, value);
    target->has_query = true;
}

/* The ids of a blob's blocks have to be base64 of one length, which any 40 letters and digits are. */
#define BLOCK_ID "%s%08zu"

static void add_parameters(struct memories_call *call, const struct bucket_request *request, struct target *target)
{
    if (request->verb == BUCKET_LIST) {
        add_parameter(target, "comp", "list");
        add_parameter(target, "marker", request->cursor);
        add_parameter(target, "maxresults", plugin_format(call, "%d", request->limit));
        add_parameter(target, "prefix", request->key);
        add_parameter(target, "restype", "container");
    } else if (request->verb == BUCKET_PUT_PART) {
        add_parameter(target, "blockid", plugin_format(call, BLOCK_ID, request->upload->mark, request->part));
        add_parameter(target, "comp", "block");
    } else if (request->verb == BUCKET_FINISH) {
        add_parameter(target, "comp", "blocklist");
    }
}

static struct target target_of(struct memories_call *call, const struct storage_account *account, const char *container,
                               const struct bucket_request *request)
{
    struct target target = { .url = plugin_buffer(call), .canonical = plugin_buffer(call) };
    buffer_printf(&target.url, "%s/%s", account->endpoint, container);
    if (request->verb != BUCKET_LIST)
        buffer_printf(&target.url, "/%s", bucket_quote(call, request->key, "/"));
    if (account->key && !target.url.failed)
        buffer_printf(&target.canonical, "/%s%s", account->name, strchr(strstr(target.url.data, "://") + 3, '/'));
    add_parameters(call, request, &target);
    if (account->signature)
        buffer_printf(&target.url, "%c%s", target.has_query ? '&' : '?', account->signature);
    return target;
}

/* "Latest" finds committed blocks too, so the request can be repeated after a lost answer. */
static void set_block_list(struct memories_call *call, struct bucket_request *request)
{
    struct buffer list = plugin_buffer(call);
    buffer_add(&list, "<?xml version=\"1.0\" encoding=\"utf-8\"?><BlockList>");
    for (size_t part = 1; part <= request->upload->part_count; part++)
        buffer_printf(&list, "<Latest>" BLOCK_ID "</Latest>", request->upload->mark, part);
    buffer_add(&list, "</BlockList>");
    request->message.body = buffer_text(&list);
    request->message.body_bytes = list.length;
}

/* A signature needs those with "x-ms-" in the order of their names. */
static void add_headers(struct memories_call *call, struct bucket_request *request, int64_t now_ms)
{
    struct bucket_message *message = &request->message;
    char date[HTTP_DATE_BYTES];
    http_date_format(now_ms, date);
    if (!strcmp(message->method, "PUT"))
        bucket_add_header(message, request->verb == BUCKET_FINISH ? "Content-Type: application/xml"
                                                                  : "Content-Type: application/octet-stream");
    if (request->verb == BUCKET_CREATE)
        bucket_add_header(message, "If-None-Match: *");
    if (request->verb == BUCKET_CREATE || request->verb == BUCKET_PUT)
        bucket_add_header(message, "x-ms-blob-type: BlockBlob");
    bucket_add_header(message, plugin_format(call, "x-ms-date: %s", date));
    bucket_add_header(message, "x-ms-version: " API_VERSION);
}

/* ---- Authorization ---- */

static const char *header_value(const struct bucket_message *message, const char *name)
{
    const char *value = NULL;
    for (size_t i = 0; !value && i < message->header_count; i++)
        value = text_after(text_after(message->headers[i], name), ": ");
    return value ? value : "";
}

/* As in "Authorize with Shared Key" of Azure Storage's REST reference. */
static const char *string_to_sign(struct memories_call *call, const struct bucket_message *message,
                                  const char *canonical)
{
    static const char *const names[] = {
        "Content-Encoding",  "Content-Language", "Content-Length", "Content-MD5",         "Content-Type", "Date",
        "If-Modified-Since", "If-Match",         "If-None-Match",  "If-Unmodified-Since", "Range"
    };
    struct buffer text = plugin_buffer(call);
    buffer_printf(&text, "%s\n", message->method);
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        if (message->body_bytes && !strcmp(names[i], "Content-Length"))
            buffer_printf(&text, "%zu\n", message->body_bytes);
        else
            buffer_printf(&text, "%s\n", header_value(message, names[i]));
    }
    for (size_t i = 0; i < message->header_count; i++) {
        const char *header = message->headers[i];
        int length = (int)strcspn(header, " ");
        if (text_begins_with(header, "x-ms-"))
            buffer_printf(&text, "%.*s%s\n", length, header, header + length + 1);
    }
    buffer_add(&text, canonical);
    return buffer_text(&text);
}

static int32_t sign(struct memories_call *call, const struct storage_account *account, const char *canonical,
                    struct bucket_message *message)
{
    size_t key_bytes;
    const void *key = plugin_base64_decode(call, account->key, strlen(account->key), BASE64_SPACES, &key_bytes);
    if (!key)
        return plugin_fail(call, MEMORIES_DENIED, NULL, "get the key with: az storage account keys list",
                           "the key of the storage account %s is not base64", account->name);
    unsigned char digest[SHA256_BYTES];
    const char *text = canonical ? string_to_sign(call, message, canonical) : NULL;
    const char *signature =
        text && digest_hmac(key, key_bytes, text, digest) ? plugin_base64(call, digest, sizeof digest, 0) : NULL;
    if (!signature)
        return plugin_no_memory(call);
    bucket_add_header(message, plugin_format(call, "Authorization: SharedKey %s:%s", account->name, signature));
    return MEMORIES_OK;
}

static int32_t add_token(struct azure *azure, struct memories_call *call, struct bucket_message *message,
                         struct signer *signer)
{
    struct access_token token = { .text = signer->token };
    int32_t code = token.text ? MEMORIES_OK : azure_client_token(&azure->client, call, AZURE_STORAGE, NULL, &token);
    signer->token = token.text;
    if (!code)
        bucket_add_header(message, plugin_format(call, "Authorization: Bearer %s", signer->token));
    return code;
}

/* ---- The operations ---- */

static int32_t compose(struct cloud *cloud, struct memories_call *call, struct bucket_request *request)
{
    /* An upload has no beginning, and the blocks of an unfinished one expire after a week. */
    static const char *const methods[] = {
        [BUCKET_CREATE] = "PUT",   [BUCKET_PUT] = "PUT",    [BUCKET_GET] = "GET",       [BUCKET_LIST] = "GET",
        [BUCKET_PUT_PART] = "PUT", [BUCKET_FINISH] = "PUT", [BUCKET_DELETE] = "DELETE",
    };
    struct azure *azure = (struct azure *)cloud;
    struct bucket_message *message = &request->message;
    message->method = request->verb < ARRAY_COUNT(methods) ? methods[request->verb] : NULL;
    if (!message->method)
        return MEMORIES_OK;
    struct storage_account account;
    struct signer *signer = plugin_allocate(call, sizeof *signer);
    if (!signer)
        return plugin_no_memory(call);
    int32_t code = storage_account_find(azure, call, &account);
    if (code)
        return code;
    struct target target = target_of(call, &account, cloud->bucket.name, request);
    if (message->signer)
        *signer = *(const struct signer *)message->signer;
    signer->clock_offset_ms = atomic_load(&azure->storage_clock_offset_ms);
    message->signer = signer;
    message->url = buffer_text(&target.url);
    if (request->verb == BUCKET_FINISH)
        set_block_list(call, request);
    add_headers(call, request, plugin_host->now_ms(call) + signer->clock_offset_ms);
    if (account.key)
        return sign(call, &account, buffer_text(&target.canonical), message);
    return account.signature ? MEMORIES_OK : add_token(azure, call, message, signer);
}

static int32_t correct(struct cloud *cloud, struct memories_call *call, const struct bucket_request *request,
                       bool *is_corrected)
{
    struct azure *azure = (struct azure *)cloud;
    const struct signer *signer = request->message.signer;
    if (request->response.status != 401 && !text_equals(request->reason, "AuthenticationFailed"))
        return MEMORIES_OK;
    int64_t offset_ms = header_clock_offset_ms(call, &request->response);
    *is_corrected = llabs(offset_ms - signer->clock_offset_ms) > SKEW_MS;
    if (*is_corrected)
        atomic_store(&azure->storage_clock_offset_ms, offset_ms);
    if (*is_corrected || !signer->token)
        return MEMORIES_OK;
    struct access_token token;
    int32_t code = azure_client_token(&azure->client, call, AZURE_STORAGE, signer->token, &token);
    *is_corrected = !code && strcmp(token.text, signer->token);
    return code;
}

const struct bucket_ops blob_ops = {
    .scheme = "azblob",
    .options = (const char *const[]){ ACCOUNT_OPTION, BUCKET_ENDPOINT, NULL },
    .compose = compose,
    .read = blob_read_response,
    .correct = correct,
};
