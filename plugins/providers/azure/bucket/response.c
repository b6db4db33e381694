/*
 * response.c - reads the responses of Blob Storage, see blob.h
 *
 * What is needed of their XML are texts in elements with unique names. To load libxml2 for that would slow down every
 * command on Azure.
 */
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/http_date.h"
#include "plugins/providers/azure/bucket/blob.h"
#include "sdk/kit/http.h"

/* The character at *text, which may be written as an entity; *text moves behind it. */
static char take_character(const char **text)
{
    static const char *const entities[] = { "&amp;", "&lt;", "&gt;", "&quot;", "&apos;" };
    for (size_t i = 0; **text == '&' && i < ARRAY_COUNT(entities); i++)
        if (text_begins_with(*text, entities[i])) {
            *text += strlen(entities[i]);
            return "&<>\"'"[i];
        }
    return *(*text)++;
}

/* The text behind the first such tag, in the call's memory; or NULL. */
static char *text_at(struct memories_call *call, const char *xml, const char *tag)
{
    const char *from = text_after(strstr(xml, tag), tag);
    char *text = from ? plugin_allocate(call, strcspn(from, "<") + 1) : NULL;
    for (char *to = text; to && *from && *from != '<';)
        *to++ = take_character(&from);
    return text;
}

static void read_blob(const struct cloud *cloud, struct memories_call *call, struct bucket_request *request,
                      const char *blob)
{
    if (strstr(blob, "<ResourceType>directory<") || strstr(blob, "<Name Encoded=\"true\">"))
        return;
    const struct bucket_listed listed = { .key = text_at(call, blob, "<Name>"),
                                          .bytes = text_at(call, blob, "<Content-Length>"),
                                          .modified_ms = http_date_parse(text_at(call, blob, "<Last-Modified>")) };
    bucket_add_listed(cloud, request, listed);
}

static void read_listing(const struct cloud *cloud, struct memories_call *call, struct bucket_request *request)
{
    char *xml = plugin_copy(call, request->response.body);
    if (!xml || !strstr(xml, "</EnumerationResults>")) {
        bucket_fail_unreadable(request);
        return;
    }
    request->token = text_at(call, xml, "<NextMarker>");
    for (char *end; (end = strstr(xml, "</Blob>")); xml = end + 1) {
        *end = '\0';
        read_blob(cloud, call, request, xml);
    }
}

static const char *hint_for(const struct bucket_request *request)
{
    if (text_equals(request->reason, "ContainerNotFound"))
        return "create the container: az storage container create --account-name ACCOUNT --name CONTAINER "
               "--auth-mode login";
    if (text_equals(request->reason, "AuthorizationPermissionMismatch"))
        return "assign the role Storage Blob Data Contributor (the role Owner is not enough); if you use a "
               "shared access signature, it needs the permissions rcwdl";
    if (request->response.status == 401 || request->response.status == 403)
        return "check that the key, the shared access signature or the login is valid for this storage account, and "
               "that the account's firewall allows this machine";
    return NULL;
}

/* The details behind the message's first line may repeat a signature. */
static void read_error(struct memories_call *call, struct bucket_request *request)
{
    const char *reason = header_find(&request->response, "x-ms-error-code");
    const char *message = text_at(call, request->response.body, "<Message>");
    request->reason = reason = reason ? reason : text_at(call, request->response.body, "<Code>");
    if (reason && message)
        request->error.cause = plugin_format(call, "%s: %.*s", reason, (int)strcspn(message, "\r\n"), message);
    else if (reason)
        request->error.cause = reason;
    request->error.hint = hint_for(request);
    if (request->verb == BUCKET_CREATE &&
        (text_equals(reason, "BlobAlreadyExists") || text_equals(reason, "ConditionNotMet")))
        request->outcome = BUCKET_EXISTS;
    else if ((request->verb == BUCKET_GET || request->verb == BUCKET_DELETE) && text_equals(reason, "BlobNotFound"))
        request->outcome = BUCKET_ABSENT;
    else if (request->verb == BUCKET_FINISH && text_equals(reason, "InvalidBlockList"))
        request->outcome = BUCKET_ABSENT; /* another write of the blob has discarded the blocks */
}

int32_t blob_read_response(struct cloud *cloud, struct memories_call *call, struct bucket_request *request)
{
    if (request->outcome == BUCKET_FAILED)
        read_error(call, request);
    else if (request->verb == BUCKET_LIST)
        read_listing(cloud, call, request);
    else if (!strcmp(request->message.method, "PUT") && request->response.status != 201)
        bucket_fail_unreadable(request);
    return MEMORIES_OK;
}
