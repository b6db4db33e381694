/* cloud_fixture.c - tests of what speaks to a cloud, see cloud_fixture.h */
#include "tests/unit/support/cloud_fixture.h"

#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/json.h"
#include "sdk/kit/plugin.h"

extern char **environ;

struct memories_call *call;
static char home[] = "/tmp/memories-cloud.XXXXXX";
static struct {
    const struct cloud_step *steps;
    size_t count, taken;
} script;

static bool has_prefix(const char *text, const char *const *prefixes)
{
    for (; *prefixes; prefixes++)
        if (!strncmp(text, *prefixes, strlen(*prefixes)))
            return true;
    return false;
}

static void clear_environment(const char *const *prefixes)
{
    for (char **variable = environ; *variable;) {
        char name[256];
        snprintf(name, sizeof name, "%.*s", (int)strcspn(*variable, "="), *variable);
        if (has_prefix(name, prefixes)) {
            unsetenv(name);
            variable = environ;
        } else {
            variable++;
        }
    }
}

void cloud_set_up(const char *const *prefixes)
{
    memset(home + strlen(home) - 6, 'X', 6);
    ck_assert_ptr_nonnull(mkdtemp(home));
    clear_environment(prefixes);
    setenv("HOME", home, 1);
    fake_host_reset();
    fake_host_set_now(CLOUD_TEST_NOW_MS);
    plugin_init(fake_host(), NULL);
    call = fake_call_new();
    cloud_script(NULL, 0);
}

static int remove_one(const char *path, const struct stat *status, int flag, struct FTW *buffer)
{
    (void)status;
    (void)flag;
    (void)buffer;
    return remove(path);
}

void cloud_tear_down(void)
{
    fake_call_free(call);
    nftw(home, remove_one, 8, FTW_DEPTH | FTW_PHYS);
}

static void path_of(const char *name, char path[4096])
{
    snprintf(path, 4096, "%s/%s", home, name);
}

void cloud_write(const char *name, const char *text)
{
    char path[4096];
    path_of(name, path);
    for (char *slash = strchr(path + strlen(home) + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        mkdir(path, 0700);
        *slash = '/';
    }
    FILE *file = fopen(path, "we");
    ck_assert(file && fputs(text, file) >= 0 && fclose(file) == 0);
}

char *cloud_read(const char *name)
{
    char path[4096], bytes[4096];
    path_of(name, path);
    FILE *file = fopen(path, "re");
    if (!file)
        return NULL;
    struct buffer text = plugin_buffer(call);
    for (size_t count; (count = fread(bytes, 1, sizeof bytes, file)) > 0;)
        buffer_add_bytes(&text, bytes, count);
    fclose(file);
    return buffer_text(&text);
}

/* ---- The script ---- */

static char *describe(const struct memories_http_request *request)
{
    char *text = NULL;
    size_t length = 0;
    FILE *stream = open_memstream(&text, &length);
    fprintf(stream, "%s %s\n", request->method, request->url);
    for (const char *const *header = request->headers; header && *header; header++)
        fprintf(stream, "%s\n", *header);
    fprintf(stream, "\n%s", request->body ? request->body : "");
    fclose(stream);
    return text;
}

static struct fake_response answer(const struct memories_http_request *request, void *user_data)
{
    (void)user_data;
    char *text = describe(request);
    ck_assert_msg(script.taken < script.count, "a request that nobody expects:\n%s", text);
    const struct cloud_step *step = &script.steps[script.taken++];
    ck_assert_msg(!strncmp(request->url, step->url, strlen(step->url)), "request %zu goes to %s, not to %s",
                  script.taken, request->url, step->url);
    ck_assert_msg(!step->wants || strstr(text, step->wants), "request %zu lacks \"%s\":\n%s", script.taken, step->wants,
                  text);
    ck_assert_msg(!step->lacks || !strstr(text, step->lacks), "request %zu has \"%s\":\n%s", script.taken, step->lacks,
                  text);
    free(text);
    fake_host_set_headers(step->headers);
    if (step->status == CLOUD_SILENT) {
        fake_host_set_sent();
        return (struct fake_response){ .error_code = MEMORIES_TIMEOUT, .error = "no answer" };
    }
    return (struct fake_response){ .status = step->status,
                                   .body = step->body,
                                   .error_code = step->status ? 0 : MEMORIES_TRANSIENT,
                                   .error = step->status ? NULL : "connection refused" };
}

void cloud_script(const struct cloud_step *steps, size_t count)
{
    script.steps = steps;
    script.count = count;
    script.taken = 0;
    fake_host_set_http(answer, NULL);
}

void cloud_script_done(void)
{
    ck_assert_msg(script.taken == script.count, "only %zu of %zu requests came", script.taken, script.count);
}

const struct memories_error_detail *cloud_error(void)
{
    const struct memories_error_detail *error = fake_call_error(call);
    ck_assert_msg(error != NULL, "no error was told");
    return error;
}

const char *cloud_checks(void)
{
    struct buffer text = plugin_buffer(call);
    json_object *checks = json_get_array(fake_call_result(call), "checks");
    for (size_t i = 0; i < json_count(checks); i++) {
        json_object *check = json_at(checks, i);
        const char *hint = json_get_string(check, "hint");
        buffer_printf(&text, "%s: %s: %s%s%s\n", json_get_string(check, "name"), json_get_string(check, "status"),
                      json_get_string(check, "text"), hint ? "; " : "", hint ? hint : "");
    }
    const char *all = buffer_text(&text);
    ck_assert_ptr_null(strstr(all, "secret"));
    return all;
}

void cloud_has(const char *report, const char *text)
{
    ck_assert_msg(strstr(report, text) != NULL, "\"%s\" is not in:\n%s", text, report);
}
