/*
 * objects.c - the slot `objects`: a directory on a host as a place, at ssh://[USER@]HOST[:PORT]/PATH
 *
 * A round is one session on the shared connection, as the login's own user, with the next step of each operation. Small
 * objects need one round; large ones go in parts.
 */
#include <string.h>

#include "login.h"
#include "object_task.h"

#define OPERATIONS_MAX 64
#define ROUND_BLOCKS 64
#define PART_TRIES 5
#define GREETING_BYTES_MAX (1u << 20)
#define ANSWER_MARK "\nmemories-objects"
#define TRY_AGAIN 75 /* the script's exit code for what may pass */
#define HOST_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-@:[]"
/* For any login shell. The script is the first line of the input, and `read` leaves the rest to it. */
#define REMOTE_COMMAND "exec sh -c 'read -r line && eval \"$(printf %b \"$line\")\"'"

extern const char script_ssh_objects[];

struct work {
    struct memories_call *call;
    struct provider *provider;
    const char *address, *ssh, *directory;
    uint32_t timeout_ms;
    struct task tasks[OPERATIONS_MAX];
    size_t count;
    int64_t round_blocks; /* halved when a round takes too long */
    int failures;         /* of rounds in a row */
};

/* People write HOST:PATH as for scp, and ssh fails for that just as it does for a host that is away. */
static bool has_bad_port(const char *host, size_t length)
{
    const char *colon = memrchr(host, ':', length);
    return colon && host[length - 1] != ']' && colon + 1 + strspn(colon + 1, "0123456789") != host + length;
}

static int32_t read_address(struct work *work)
{
    const char *host = text_after(work->address, "ssh://");
    int length = host ? (int)strspn(host, HOST_CHARACTERS) : 0;
    if (!length || *host == '-' || host[length] != '/' || has_bad_port(host, (size_t)length) || strchr(host, '?'))
        return plugin_fail(work->call, MEMORIES_INVALID, work->address,
                           "write ssh://[USER@]HOST[:PORT]/PATH; for a path below the home directory, write /~/PATH "
                           "instead of /PATH",
                           "this is not the address of a directory on a host that is reached through SSH");
    const char *below_home = !strcmp(host + length, "/~") ? "." : text_after(host + length, "/~/");
    work->ssh = plugin_format(work->call, "%s%.*s", memchr(host, ':', (size_t)length) ? "ssh://" : "", length, host);
    work->directory = below_home ? plugin_format(work->call, "./%s", below_home) : host + length;
    return work->ssh && work->directory ? MEMORIES_OK : plugin_no_memory(work->call);
}

int32_t objects_check_address(struct memories_call *call, const char *address)
{
    return read_address(&(struct work){ .call = call, .address = address });
}

static size_t count_open(const struct work *work)
{
    size_t count = 0;
    for (size_t i = 0; i < work->count; i++)
        count += !task_has_ended(&work->tasks[i]);
    return count;
}

/* ---- A round's command ---- */

static const char *const *ssh_words(const struct work *work)
{
    const char *const first[] = { "ssh", "-T", "-oBatchMode=yes" };
    const char *const last[] = { "--", work->ssh, REMOTE_COMMAND, NULL };
    const char *const *options = login_way(work->call, work->provider, work->ssh, false).options;
    size_t bytes = 0;
    for (const char *const *option = options; option && *option; option++)
        bytes += sizeof *option;
    void *words = options ? plugin_allocate(work->call, sizeof first + bytes + sizeof last) : NULL;
    if (words)
        memcpy(mempcpy(mempcpy(words, first, sizeof first), options, bytes), last, sizeof last);
    return words;
}

static const char *write_script(struct work *work)
{
    struct buffer script = plugin_buffer(work->call);
    buffer_printf(&script, "%s\nbegin ", script_ssh_objects);
    quote_shell(&script, work->directory);
    buffer_add(&script, provider_recall(work->call, work->provider, "place", "seen") ? " true\n" : " false\n");
    int64_t blocks = work->round_blocks / (int64_t)count_open(work);
    for (size_t i = 0; i < work->count; i++)
        if (!task_has_ended(&work->tasks[i]))
            task_add_step(&work->tasks[i], (blocks ? blocks : 1) * TASK_BLOCK_BYTES, &script);
    return buffer_text(&script);
}

static void add_as_line(struct buffer *input, const char *script)
{
    for (; *script; script++) {
        if (*script == '\n' || *script == '\\')
            buffer_add(input, *script == '\n' ? "\\n" : "\\\\");
        else
            buffer_add_bytes(input, script, 1);
    }
    buffer_add(input, "\n");
}

static int32_t write_command(struct work *work, struct buffer *input, struct memories_command *command)
{
    const char *script = write_script(work);
    *command = plugin_command(NULL, ssh_words(work), NULL);
    if (!script || !command->words)
        return plugin_no_memory(work->call);
    add_as_line(input, script);
    command->timeout_ms = work->timeout_ms;
    command->max_output_bytes = GREETING_BYTES_MAX;
    for (size_t i = 0; i < work->count; i++) {
        if (task_has_ended(&work->tasks[i]))
            continue;
        int32_t code = task_add_input(work->call, &work->tasks[i], input);
        if (code)
            return code;
        command->max_output_bytes += (uint32_t)work->tasks[i].part_bytes;
    }
    command->input = buffer_text(input);
    command->input_bytes = (uint32_t)input->length;
    return command->input ? MEMORIES_OK : plugin_no_memory(work->call);
}

/* ---- A round's result ---- */

/* Fails unless the reason why the script has not reached its end may pass. */
static int32_t check_failure(const struct work *work, const struct login *login, bool has_begun)
{
    const char *problem = login_problem(work->call, login);
    int32_t code = login_code(login);
    if (code == MEMORIES_DENIED)
        return plugin_fail(work->call, code, work->address,
                           plugin_format(work->call, "make `ssh %s true` work without a prompt", work->ssh),
                           "can't log in to %s: %s", work->ssh, problem);
    /* A file is missing if another writer has just removed it, or its folder. */
    int32_t exit_code = login->result->exit_code;
    if (code == MEMORIES_TRANSIENT || exit_code == TRY_AGAIN ||
        (has_begun && (!exit_code || strstr(problem, "No such file") || strstr(problem, "nonexistent"))))
        return MEMORIES_OK;
    return plugin_fail(work->call, strstr(problem, "Permission denied") ? MEMORIES_DENIED : MEMORIES_FAILED,
                       work->address,
                       "the SSH user needs a shell with coreutils, and write permission for the directory",
                       "can't use the directory on %s: %s", work->ssh, problem);
}

/* The library repeats whole operations. So only a transfer that is under way is repeated here, or one that needs
 * smaller parts. */
static int32_t after_failure(struct work *work, const struct login *login)
{
    bool is_late = login->result->error_code == MEMORIES_TIMEOUT;
    bool is_slow = is_late && strstr(login->result->output, ANSWER_MARK);
    int32_t code = MEMORIES_OK;
    work->failures++;
    if (is_slow)
        work->round_blocks /= 2;
    for (size_t i = 0; !code && i < work->count; i++) {
        struct task *task = &work->tasks[i];
        bool goes_on = task->file && (is_late ? is_slow : task->offset > 0) && work->failures < PART_TRIES;
        if (!task_has_ended(task) && !goes_on)
            code = task_end_unknown(work->call, task, login_problem(work->call, login));
    }
    return code;
}

static int32_t take_answers(struct work *work, const struct login *login)
{
    const char *end = login->result->output + login->result->output_bytes;
    const char *begin = text_after(strstr(login->result->output, ANSWER_MARK), ANSWER_MARK);
    if (text_begins_with(begin, " seen"))
        provider_remember(work->provider, "place", "seen", "");
    const char *output = begin ? text_after(strchr(begin, '\n'), "\n") : NULL;
    int32_t code = MEMORIES_OK;
    for (size_t i = 0; !code && output && i < work->count; i++)
        if (!task_has_ended(&work->tasks[i]))
            code = task_take_answer(work->call, &work->tasks[i], &output, end);
    if (code || output) {
        work->failures = 0;
        return code;
    }
    code = check_failure(work, login, begin != NULL);
    return code ? code : after_failure(work, login);
}

static int32_t run_round(struct work *work)
{
    const void *round = plugin_round_begin(work->call);
    struct buffer input = { 0 };
    struct memories_command command;
    struct login login = { .ssh = work->ssh };
    int32_t code = login_configure(work->call, work->provider, &login, 1);
    if (!code)
        code = write_command(work, &input, &command);
    if (!code)
        code = plugin_run(work->call, &command, 1, &login.result);
    buffer_clear(&input);
    if (!code)
        code = take_answers(work, &login);
    plugin_round_end(work->call, round);
    return code;
}

int32_t provider_objects(void *instance, struct memories_call *call, const char *text)
{
    AUTO_JSON json_object *request = plugin_parse(call, text, "request of objects");
    if (!request)
        return MEMORIES_INVALID;
    json_object *operations = json_get_array(request, "operations");
    if (!operations || json_count(operations) > OPERATIONS_MAX)
        return plugin_fail(call, MEMORIES_INVALID, "operations", NULL,
                           "expected up to %d object storage operations in one request", OPERATIONS_MAX);
    struct provider *provider = instance;
    int64_t timeout_ms = json_get_int(request, "timeout_ms", 0);
    struct work work = { .call = call,
                         .provider = provider,
                         .address = json_get_string(provider->request, "place"),
                         .timeout_ms = timeout_ms < UINT32_MAX ? (uint32_t)timeout_ms : UINT32_MAX,
                         .round_blocks = ROUND_BLOCKS };
    AUTO_JSON json_object *answer = json_object_new_object();
    json_object *results = json_set_new_array(answer, "results");
    int32_t code = read_address(&work);
    for (; !code && work.count < json_count(operations); work.count++)
        code = task_init(call, &work.tasks[work.count], json_at(operations, work.count), json_add_new_object(results));
    while (!code && count_open(&work))
        code = run_round(&work);
    for (size_t i = 0; i < work.count; i++)
        task_clear(&work.tasks[i]);
    return code ? code : plugin_result(call, json_ref(answer));
}
