/* object_task.c - one operation of the slot `objects`, see object_task.h */
#include "object_task.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define CONTENT_BYTES_MAX (8 << 20)
#define PAGE_OBJECTS 1000
#define ANSWER_END "end\n"

static const char *const verb_names[TASK_VERBS] = { "create", "upload", "get", "download", "list", "delete" };

struct answer {
    char outcome[8], version[64];
    int64_t number; /* the object's size, or the host's time */
    int64_t length;
    const char *bytes;
};

static bool writes(const struct task *task)
{
    return task->verb == TASK_CREATE || task->verb == TASK_UPLOAD;
}

static int64_t page_limit(const struct task *task)
{
    int64_t limit = json_get_int(task->operation, "limit", 0);
    return limit > 0 && limit < PAGE_OBJECTS ? limit : PAGE_OBJECTS;
}

static int32_t fail_file(struct memories_call *call, const struct task *task)
{
    return plugin_fail_errno(call, errno, NULL, NULL, "can't %s %s", writes(task) ? "read" : "write", task->file);
}

static int32_t refuse(struct memories_call *call)
{
    return plugin_fail(call, MEMORIES_INVALID, "operations", NULL,
                       "a requested object storage operation is of an unknown kind, or lacks a required field");
}

static int32_t open_source(struct memories_call *call, struct task *task)
{
    snprintf(task->version, sizeof task->version, "%08x%08x", arc4random(), arc4random());
    if (task->verb == TASK_UPLOAD) {
        struct stat info;
        if ((task->fd = open(task->file, O_RDONLY | O_CLOEXEC | O_NOCTTY)) < 0 || fstat(task->fd, &info))
            return fail_file(call, task);
        task->size = info.st_size;
        return MEMORIES_OK;
    }
    size_t count;
    const char *text = json_get_string(task->operation, "content");
    const unsigned char *bytes = text ? plugin_base64_decode(call, text, strlen(text), 0, &count) : NULL;
    if (!bytes)
        return refuse(call);
    buffer_add_bytes(&task->content, bytes, count);
    task->size = (int64_t)count;
    return buffer_text(&task->content) ? MEMORIES_OK : plugin_no_memory(call);
}

int32_t task_init(struct memories_call *call, struct task *task, json_object *operation, json_object *result)
{
    *task = (struct task){ .operation = operation, .result = result, .fd = -1 };
    if (!result)
        return plugin_no_memory(call);
    while (task->verb < TASK_VERBS && !json_says(operation, "operation", verb_names[task->verb]))
        task->verb++;
    task->name = json_get_string(operation, task->verb == TASK_LIST ? "prefix" : "name");
    task->file = json_get_string(operation, "file");
    bool needs_file = task->verb == TASK_UPLOAD || task->verb == TASK_DOWNLOAD;
    if (task->verb == TASK_VERBS || !task->name || *task->name == '.' || strstr(task->name, "/.") ||
        (needs_file && !task->file))
        return refuse(call);
    return writes(task) ? open_source(call, task) : MEMORIES_OK;
}

void task_clear(struct task *task)
{
    if (task->fd >= 0)
        close(task->fd);
    buffer_clear(&task->content);
}

bool task_has_ended(const struct task *task)
{
    return json_get(task->result, "outcome");
}

static int32_t end_with(struct memories_call *call, struct task *task, const char *outcome)
{
    return json_set_string(task->result, "outcome", outcome) ? plugin_no_memory(call) : MEMORIES_OK;
}

int32_t task_end_unknown(struct memories_call *call, struct task *task, const char *cause)
{
    return json_set_string(task->result, "cause", cause) ? plugin_no_memory(call) : end_with(call, task, "unknown");
}

/* ---- Steps ---- */

void task_add_step(struct task *task, int64_t part_bytes_max, struct buffer *script)
{
    static const char *const functions[TASK_VERBS] = { "store", "store", "fetch", "fetch", "list", "delete" };
    buffer_printf(script, "%s ", functions[task->verb]);
    quote_shell(script, task->name);
    task->part_bytes = part_bytes_max;
    if (writes(task)) {
        bool is_last = task->size - task->offset <= part_bytes_max;
        if (is_last)
            task->part_bytes = task->size - task->offset;
        buffer_printf(script, " %s %" PRId64 " %" PRId64 " %s", task->version, task->offset, task->part_bytes,
                      is_last ? verb_names[task->verb] : "more");
    } else if (task->verb == TASK_LIST) {
        const char *cursor = json_get_string(task->operation, "cursor");
        buffer_add(script, " ");
        quote_shell(script, cursor ? cursor : "");
        buffer_printf(script, " %" PRId64, page_limit(task) + 1); /* one more tells whether a page follows */
        task->part_bytes = TASK_LISTING_BYTES_MAX;
    } else if (task->verb != TASK_DELETE) {
        buffer_printf(script, " %" PRId64 " %" PRId64, task->offset, task->part_bytes);
    }
    buffer_add(script, "\n");
}

int32_t task_add_input(struct memories_call *call, const struct task *task, struct buffer *input)
{
    if (task->verb == TASK_CREATE)
        buffer_add_bytes(input, task->content.data + task->offset, (size_t)task->part_bytes);
    for (int64_t at = task->offset, end = at + task->part_bytes; task->verb == TASK_UPLOAD && at < end;) {
        char block[TASK_BLOCK_BYTES];
        ssize_t count = pread(task->fd, block, end - at < TASK_BLOCK_BYTES ? (size_t)(end - at) : sizeof block, at);
        if (count < 0)
            return fail_file(call, task);
        if (!count)
            return plugin_fail(call, MEMORIES_FAILED, NULL, NULL, "%s has shrunk during its upload", task->file);
        buffer_add_bytes(input, block, (size_t)count);
        at += count;
    }
    return MEMORIES_OK;
}

/* ---- Answers ---- */

/* What follows the answer; NULL if it is not whole. */
static const char *parse_answer(const char *output, const char *end, struct answer *answer)
{
    char line[128];
    size_t length = strcspn(output, "\n");
    if (!output[length] || length >= sizeof line)
        return NULL;
    memcpy(line, output, length);
    line[length] = '\0';
    answer->bytes = output + length + 1;
    int fields = sscanf(line, "%7[a-z] %15" SCNd64 " %15" SCNd64 " %63s", answer->outcome, &answer->length,
                        &answer->number, answer->version);
    if (fields != 4 || answer->length < 0 || answer->length > end - answer->bytes)
        return NULL;
    return text_after(answer->bytes + answer->length, ANSWER_END);
}

static int32_t take_listing(struct memories_call *call, struct task *task, const struct answer *answer)
{
    char *lines = plugin_format(call, "%.*s", (int)answer->length, answer->bytes);
    json_object *objects = json_set_new_array(task->result, "objects");
    int failed = !lines || !objects || json_set_int(task->result, "now_ms", answer->number * 1000);
    for (const char *line, *name = NULL; !failed && (line = strsep(&lines, "\n")) && *line;) {
        if ((int64_t)json_count(objects) == page_limit(task)) {
            failed = json_set_string(task->result, "cursor", name);
            break;
        }
        int64_t bytes, modified_s;
        int name_at = 0;
        if (sscanf(line, "%15" SCNd64 " %15" SCNd64 " ./%n", &bytes, &modified_s, &name_at) != 2 || !name_at)
            return task_end_unknown(call, task, "the directory listing from the host can't be parsed");
        name = line + name_at;
        json_object *object = json_add_new_object(objects);
        failed = json_set_string(object, "name", name) || json_set_int(object, "bytes", bytes) ||
                 json_set_int(object, "modified_ms", modified_s * 1000);
    }
    return failed ? plugin_no_memory(call) : end_with(call, task, "done");
}

static int32_t keep_in_file(struct memories_call *call, struct task *task, const struct answer *answer)
{
    if (task->fd < 0 && (task->fd = open(task->file, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOCTTY, 0600)) < 0)
        return fail_file(call, task);
    for (int64_t written = 0, count; written < answer->length; written += count)
        if ((count = write(task->fd, answer->bytes + written, (size_t)(answer->length - written))) < 0)
            return fail_file(call, task);
    return MEMORIES_OK;
}

static int32_t keep_as_content(struct memories_call *call, struct task *task, const struct answer *answer)
{
    if (task->size > CONTENT_BYTES_MAX)
        return plugin_fail(call, MEMORIES_FAILED, NULL, NULL, "%s has more than %d bytes", task->name,
                           CONTENT_BYTES_MAX);
    buffer_add_bytes(&task->content, answer->bytes, (size_t)answer->length);
    if (!buffer_text(&task->content))
        return plugin_no_memory(call);
    if (task->offset < task->size)
        return MEMORIES_OK;
    const char *text = plugin_base64(call, task->content.data, task->content.length, 0);
    return !text || json_set_string(task->result, "content", text) ? plugin_no_memory(call) : MEMORIES_OK;
}

static int32_t take_part(struct memories_call *call, struct task *task, const struct answer *answer)
{
    if (!task->offset) {
        task->size = answer->number;
        memcpy(task->version, answer->version, sizeof task->version);
    }
    int64_t left = task->size - task->offset;
    if (strcmp(task->version, answer->version) || answer->length != (left < task->part_bytes ? left : task->part_bytes))
        return task_end_unknown(call, task, "the stored object has changed while it was read from the host");
    task->offset += answer->length;
    return task->verb == TASK_GET ? keep_as_content(call, task, answer) : keep_in_file(call, task, answer);
}

int32_t task_take_answer(struct memories_call *call, struct task *task, const char **output, const char *end)
{
    struct answer answer = { 0 };
    if (!(*output = parse_answer(*output, end, &answer)))
        return MEMORIES_OK;
    if (!strcmp(answer.outcome, "unknown"))
        return task_end_unknown(call, task, "the parts of the object that were already uploaded are missing");
    if (strcmp(answer.outcome, "done") || task->verb == TASK_DELETE)
        return end_with(call, task, answer.outcome);
    if (task->verb == TASK_LIST)
        return take_listing(call, task, &answer);
    int32_t code = MEMORIES_OK;
    if (writes(task))
        task->offset += task->part_bytes;
    else
        code = take_part(call, task, &answer);
    return code || task_has_ended(task) || task->offset < task->size ? code : end_with(call, task, "done");
}
