/* running.c - runs programs on the deployment `shop` of test_embedding.py, which gives this one the input "typed" */
#include <assert.h>
#include <string.h>

#include <memories/run.h>

static char written[3][64];
static int warnings;

static int take(int stream, const char *bytes, size_t count, void *user_data)
{
    assert(strlen(written[stream]) + count < sizeof *written);
    strncat(written[stream], bytes, count);
    return !strcmp(written[stream], "enough\n");
}

static void count_warning(const struct memories_event *event, void *user_data)
{
    warnings += event->kind == MEMORIES_EVENT_WARNING && strstr(event->text, "MEMORIES_ROLL_BACK has no effect");
}

static void expect(int code, int wanted, const char *output, const char *messages)
{
    assert(code == wanted);
    assert(!strcmp(written[1], output));
    assert(!strcmp(written[2], messages));
    memset(written, 0, sizeof written);
}

#define SCRIPT(flags, text)                                                      \
    &(struct memories_exec_options)                                              \
    {                                                                            \
        sizeof(struct memories_exec_options), flags, .command = (const char *[]) \
        {                                                                        \
            "sh", "-c", text, NULL                                               \
        }                                                                        \
    }

int main(void)
{
    memories_context *context = memories_context_new(
        &(struct memories_context_options){ sizeof(struct memories_context_options), .on_event = count_warning }, NULL);
    const struct memories_streams plain = { sizeof plain, .on_output = take };
    const struct memories_streams fed = { sizeof fed, .input = "a\0b", .input_bytes = 3, .on_output = take };

    expect(memories_run(context, "shop", SCRIPT(0, "cat - built; echo no >&2; exit 3"), &plain, NULL), 3, "yes\n",
           "no\n");
    expect(memories_exec(context, "shop", SCRIPT(0, "wc -c"), &fed, NULL), 0, "3\n", "");
    expect(memories_exec(context, "shop", SCRIPT(MEMORIES_EXEC_INPUT, "cat"), &plain, NULL), 0, "typed", "");
    expect(memories_exec(context, "shop", SCRIPT(0, "seq 100000; kill $$"), NULL, NULL), 143, "", "");
    expect(memories_run_job(context, "shop", "clean", &plain, NULL), 4, "cleaned\n", "");

    expect(memories_run_job(context, "shop", "other", NULL, NULL), MEMORIES_NOT_FOUND, "", "");
    expect(memories_run_job(context, "shop", "clean", &fed, NULL), MEMORIES_INVALID, "", "");
    expect(memories_exec(context, "shop", SCRIPT(MEMORIES_EXEC_TERMINAL, ":"), NULL, NULL), MEMORIES_INVALID, "", "");
    expect(memories_exec(NULL, "shop", NULL, NULL, NULL), MEMORIES_INVALID, "", "");
    expect(memories_run(context, "shop", SCRIPT(0, "echo enough; sleep 900"), &plain, NULL), MEMORIES_CANCELLED,
           "enough\n", "");
    memories_context_set_timeout(context, 1);
    expect(memories_exec(context, "shop", SCRIPT(0, "sleep 900"), NULL, NULL), MEMORIES_TIMEOUT, "", "");

    assert(!memories_stop(context, "nothing", MEMORIES_ROLL_BACK, NULL) && warnings == 1);
    memories_context_free(context);
    return 0;
}
