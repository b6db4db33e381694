/* user_data.c - what a cloud's machine is given to do at its boots, see user_data.h */
#include "plugins/common/cloud/nodes/user_data.h"

#include <string.h>
#include <zlib.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "plugins/common/cloud/api/formats.h"

/* More than any text that a cloud takes when it is compressed. */
#define TEXT_MAX (1024 * 1024)
/* The PEM of an EC P-256 key, and of its certificate, encodes at least this many bytes. */
#define KEY_BYTES 138
#define CERTIFICATE_BYTES 500
/* In base64 these are as long as a token. */
#define TOKEN_BYTES 39
#define LOGIN_KEY_BYTES 120
#define BYTES_PER_GB 1e9
#define MEMORY_LEVEL_MIN 4
#define PEM_END "-----END "
#define PEM_LENGTH_MAX 2000
#define AUTHORITY "secret:ca/certificate"

/* ---- What all clouds tell a node ---- */

/* A text that is at least as long as a key, certificate or token of the deployment, and as hard to compress. */
static const char *stand_in(struct memories_call *call, const char *reference)
{
    unsigned char bytes[CERTIFICATE_BYTES];
    size_t count = text_equals(strrchr(reference, '/'), "/key") ? KEY_BYTES : CERTIFICATE_BYTES;
    if (text_begins_with(reference, "secret:token/"))
        count = TOKEN_BYTES;
    if (text_begins_with(reference, "secret:login/"))
        count = LOGIN_KEY_BYTES;
    for (size_t at = 0; at < count; at += SHA256_BYTES) {
        unsigned char part[SHA256_BYTES];
        if (!digest_hmac(&at, sizeof at, reference, part))
            return NULL;
        memcpy(bytes + at, part, at + SHA256_BYTES < count ? SHA256_BYTES : count - at);
    }
    return plugin_base64(call, bytes, count, 0);
}

/* The static public address of a node, or NULL. While the input is a reference, this is the longest address. */
static const char *access_address(json_object *inputs)
{
    return json_get_object(inputs, "access_address") ? "255.255.255.255" : json_get_string(inputs, "access_address");
}

struct cloud_config user_data_config(json_object *inputs, const char *const *nodes, size_t count,
                                     enum user_data_form form)
{
    return (struct cloud_config){
        .hostname = nodes[0],
        .names = count > 1 ? nodes : NULL,
        .name_count = count,
        .bootstrap = json_get_object(inputs, "bootstrap"),
        .access_address = access_address(inputs),
        .stand_in = form == USER_DATA_WITH_STAND_INS ? stand_in : NULL,
        .may_forget = true,
        .keeps_alive = true,
        .installs_logrotate = true,
        .has_gpu = json_get_bool(inputs, "gpu_driver", false),
        .is_taken = form == USER_DATA_WITHOUT_SECRETS,
        .swap_bytes = (int64_t)(json_get_double(inputs, "swap_gb") * BYTES_PER_GB),
    };
}

/* ---- Size ---- */

/* Where the first series of keys and certificates ends; 0 if there is none. */
static size_t find_end_of_keys(const char *text)
{
    const char *end = strstr(text, PEM_END);
    if (!end)
        return 0;

    for (const char *next; (next = strstr(end + 1, PEM_END)) && next - end < PEM_LENGTH_MAX;)
        end = next;
    return (size_t)(end - text);
}

/* gzip, which cloud-init unpacks. Base64 and scripts need different codes, so a block ends between them. NULL: no
 * memory. */
static const char *compress_text(struct memories_call *call, const char *text, int memory_level, size_t *bytes)
{
    z_stream stream = { 0 };
    if (deflateInit2(&stream, Z_BEST_COMPRESSION, Z_DEFLATED, 15 + 16, memory_level, Z_DEFAULT_STRATEGY) != Z_OK)
        return NULL;

    size_t head_bytes = find_end_of_keys(text);
    uLong most = deflateBound(&stream, head_bytes) + deflateBound(&stream, *bytes - head_bytes);
    unsigned char *packed = plugin_allocate(call, most);
    stream.next_in = (Bytef *)(uintptr_t)text;
    stream.avail_in = (uInt)head_bytes;
    stream.next_out = packed;
    stream.avail_out = (uInt)most;
    int result = packed ? deflate(&stream, Z_BLOCK) : Z_MEM_ERROR;
    stream.avail_in += (uInt)(*bytes - head_bytes);
    if (result == Z_OK)
        result = deflate(&stream, Z_FINISH);

    *bytes = stream.total_out;
    deflateEnd(&stream);
    return result == Z_STREAM_END ? (const char *)packed : NULL;
}

/* With less memory zlib makes shorter blocks, each with its own code, which suits a mix of scripts and keys. */
static const char *compress_best(struct memories_call *call, const char *text, size_t enough, size_t *bytes)
{
    const char *best = text;
    size_t length = *bytes;
    for (int level = MAX_MEM_LEVEL; level >= MEMORY_LEVEL_MIN && *bytes > enough; level--) {
        size_t count = length;
        const char *packed = compress_text(call, text, level, &count);
        if (!packed)
            return NULL;
        if (count < *bytes) {
            best = packed;
            *bytes = count;
        }
    }
    return best;
}

/* What is larger is made smaller as far as that costs nothing, so that a third is left for the user's own things. */
static size_t comfortable_bytes(const struct user_data_limit *limit)
{
    return limit->bytes / 3 * 2;
}

static int32_t pack(struct memories_call *call, const struct cloud_config *config, const struct user_data_limit *limit,
                    const char **data, size_t *count)
{
    int32_t code = cloud_config_render(call, config, data);
    if (code)
        return code;
    *count = strlen(*data);
    if (limit->takes_gzip)
        *data = compress_best(call, *data, comfortable_bytes(limit), count);
    return *data ? MEMORIES_OK : plugin_no_memory(call);
}

static int32_t too_large(struct memories_call *call, const struct cloud_config *config, const char *node,
                         const struct user_data_limit *limit, size_t bytes)
{
    const char *parts = cloud_config_large_parts(call, config);
    return plugin_fail(call, MEMORIES_INVALID, plugin_format(call, "node/%s", node),
                       "shorten the user data, or download large files with a bootstrap command; for a deployment "
                       "created by an earlier version, `memories update` may generate shorter user data",
                       "the node's user data (its first-boot configuration) is %zu bytes%s, but %s accepts at most "
                       "%zu%s%s",
                       bytes, limit->takes_gzip ? " compressed" : "", limit->cloud, limit->bytes,
                       parts && *parts ? "; the largest parts are: " : "", parts ? parts : "");
}

/* A rotation begins only when all nodes work. So they have their packages, and can do without most of what watches over
 * the installation. */
static bool is_in_rotation(const struct cloud_config *config)
{
    json_object *file = json_find(json_get_array(config->bootstrap, "files"), "secret", AUTHORITY);
    return json_get_int(file, "authorities", 1) > 1;
}

int32_t user_data_fit(struct memories_call *call, const struct cloud_config *config, const char *node,
                      const struct user_data_limit *limit, const char **data, size_t *count)
{
    struct cloud_config smaller = *config;
    int32_t code = pack(call, &smaller, limit, data, count);
    if (code || *count <= comfortable_bytes(limit))
        return code;
    smaller.has_short_stand_in = true;
    smaller.is_compact = is_in_rotation(config);
    code = pack(call, &smaller, limit, data, count);
    if (code || *count <= limit->bytes)
        return code;
    smaller.is_compact = true;
    code = pack(call, &smaller, limit, data, count);
    return code || *count <= limit->bytes ? code : too_large(call, config, node, limit, *count);
}

int32_t user_data_fit_base64(struct memories_call *call, const struct cloud_config *config,
                             const struct user_data_limit *limit, const char **data)
{
    size_t bytes;
    int32_t code = user_data_fit(call, config, config->hostname, limit, data, &bytes);
    if (!code)
        *data = plugin_base64(call, *data, bytes, 0);
    return code || *data ? code : plugin_no_memory(call);
}

/* {role: the node that is told most}, a new object; NULL: no memory. */
static json_object *find_longest(json_object *nodes)
{
    AUTO_JSON json_object *lengths = json_object_new_object(), *roles = json_object_new_object();
    int failed = !lengths || !roles;
    json_each_while(nodes, node, !failed) {
        json_object *bootstrap = json_get_object(node, "bootstrap");
        const char *role = json_get_string(node, "role");
        const char *text = bootstrap ? json_object_to_json_string_ext(bootstrap, JSON_C_TO_STRING_PLAIN) : NULL;
        int64_t length = text ? (int64_t)strlen(text) : 0;
        if (role && length > json_get_int(lengths, role, 0))
            failed = json_set_int(lengths, role, length) | json_set(roles, role, json_ref(node));
    }
    return failed ? NULL : STEAL(roles);
}

/* The inputs as they will be: a node that trusts the deployment's authority gets a revocation list when another one
 * leaves, and a second authority during a rotation. New reference; NULL: no memory. */
static json_object *with_later_files(json_object *inputs)
{
    static const char *const later[][2] = { { "%c/tls/revoked.crl", "secret:ca/revocations" },
                                            { "%c/tls/next.crt", "secret:ca/next" } };
    if (!json_find(json_get_array(json_get(inputs, "bootstrap"), "files"), "secret", AUTHORITY))
        return json_ref(inputs);
    AUTO_JSON json_object *copy = json_copy(inputs);
    for (size_t i = 0; i < ARRAY_COUNT(later); i++)
        if (json_add_object(json_get_array(json_get(copy, "bootstrap"), "files"), JSON_TEXT("path", later[i][0]),
                            JSON_TEXT("secret", later[i][1])))
            return NULL;
    return STEAL(copy);
}

int32_t user_data_check_longest(const struct resources *resources, json_object *nodes, bool is_first,
                                user_data_check_fn *check)
{
    AUTO_JSON json_object *roles = find_longest(nodes);
    int32_t code = MEMORIES_OK;
    if (!roles)
        return plugin_no_memory(resources->call);
    json_each_member(roles, role, node) {
        const char *name = json_get_string(node, "name");
        json_object *inputs = resources_find(resources, "node/", name);
        AUTO_JSON json_object *checked = is_first ? with_later_files(inputs) : json_ref(inputs);
        if (!code)
            code = inputs && !checked ? plugin_no_memory(resources->call) : check(resources->call, checked, name);
    }
    return code;
}

const char *user_data_hash(struct memories_call *call, json_object *inputs, const char *const *members)
{
    struct buffer text = plugin_buffer(call);
    char hash[SHA256_HEX];
    for (size_t i = 0; members[i]; i++) {
        json_object *value = json_get(inputs, members[i]);
        const char *part = value ? json_object_to_json_string_ext(value, JSON_C_TO_STRING_PLAIN) : "";
        buffer_printf(&text, "%s\n", part ? part : "");
    }
    if (access_address(inputs)) /* other machines keep the fingerprints that earlier versions gave them */
        buffer_add(&text, access_address(inputs));
    if (json_get_bool(inputs, "gpu_driver", false))
        buffer_add(&text, "\ngpu_driver");
    const char *all = buffer_text(&text);
    return all && digest_sha256_hex(all, strlen(all), hash) ? plugin_format(call, "%.16s", hash) : NULL;
}

/* ---- Back ---- */

static const char *decompress_text(struct memories_call *call, unsigned char *bytes, size_t count)
{
    z_stream stream = { .next_in = bytes, .avail_in = (uInt)count };
    if (inflateInit2(&stream, 15 + 16) != Z_OK)
        return NULL;
    char *text = plugin_allocate(call, TEXT_MAX + 1);
    stream.next_out = (unsigned char *)text;
    stream.avail_out = TEXT_MAX;
    int result = text ? inflate(&stream, Z_FINISH) : Z_MEM_ERROR;
    inflateEnd(&stream);
    return result == Z_STREAM_END ? text : NULL;
}

int user_data_secrets(struct memories_call *call, const char *data, json_object *inputs, json_object *secrets)
{
    size_t count = 0;
    unsigned char *bytes = plugin_base64_decode(call, data, strlen(data), BASE64_SPACES, &count);
    bool packed = bytes && count > 2 && bytes[0] == 0x1f && bytes[1] == 0x8b;
    const char *text = packed ? decompress_text(call, bytes, count) : (const char *)bytes;
    return text ? cloud_config_secrets(call, text, json_get_object(inputs, "bootstrap"), secrets) : 0;
}
