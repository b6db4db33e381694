/*
 * test_threads.c - threads with a context each, on one state directory and one configuration
 *
 * What they share unguarded shows as a crash now and then here, and each time under helgrind: make check-threads.
 */
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/text.h"
#include "core/base/error.h"
#include "tests/unit/support/api_fixture.h"

#define THREADS 4
#define VALIDATIONS 100

struct worker {
    pthread_t thread;
    memories_context *context;
    memories_config *config; /* the same for all */
    char *problem;           /* what went wrong; NULL: nothing */
};

/* False: `problem` says why. */
static bool worked(struct worker *worker, const char *what, bool did, memories_error *error)
{
    AUTO_FREE char *text = error ? memories_error_text(error) : NULL;
    if (!did)
        worker->problem = text_format("%s: %s", what, text ? text : "no reason");
    memories_error_free(error);
    return did;
}

static bool validate(struct worker *worker)
{
    for (int i = 0; i < VALIDATIONS; i++) {
        memories_error *error = NULL;
        AUTO_FREE char *json = NULL;
        int failed = memories_validate(worker->context, worker->config, &json, &error);
        if (!worked(worker, "validate", !failed, error))
            return false;
    }
    memories_error *error = NULL;
    AUTO_FREE char *plan = memories_plan(worker->context, worker->config, &error);
    AUTO_FREE char *text = memories_config_json(worker->config);
    return worked(worker, "plan", plan && text, error);
}

/* From nothing to nothing, with a look at what the others do. */
static bool live(struct worker *worker)
{
    memories_error *error = NULL;
    memories_deployment *made = memories_deploy(worker->context, worker->config, 0, &error);
    if (!worked(worker, "deploy", made, error))
        return false;
    error = NULL;
    memories_deployment_list *list = memories_list(worker->context, &error);
    bool well = worked(worker, "list", memories_deployment_list_count(list) > 0, error);
    memories_deployment_list_free(list);
    error = NULL;
    memories_deployment *gone = well ? memories_delete(worker->context, memories_deployment_id(made), 0, &error) : NULL;
    well = well && worked(worker, "delete", gone, error);
    memories_deployment_free(gone);
    memories_deployment_free(made);
    return well;
}

static void *work(void *argument)
{
    struct worker *worker = argument;
    if (validate(worker))
        live(worker);
    memories_context_free(worker->context);
    return NULL;
}

START_TEST(contexts_are_independent)
{
    memories_config *config = api_config("fake", "{fake_nodes: 3, fake: {pending_reads: 1}}");
    struct worker workers[THREADS] = { 0 };
    for (int i = 0; i < THREADS; i++) {
        workers[i].context = api_context(NULL, NULL);
        workers[i].config = config;
        ck_assert_int_eq(pthread_create(&workers[i].thread, NULL, work, &workers[i]), 0);
    }
    for (int i = 0; i < THREADS; i++)
        ck_assert_int_eq(pthread_join(workers[i].thread, NULL), 0);
    for (int i = 0; i < THREADS; i++)
        ck_assert_msg(!workers[i].problem, "%s", workers[i].problem);
    memories_config_free(config);
}
END_TEST

/* ---- A deployment belongs to its maker ---- */

#define ROUNDS 12

struct watcher {
    memories_context *context;
    atomic_bool done;
    char *problem;
};

/* Does what a second program might: resumes what nobody works on, and asks how everything is. */
static void *watch(void *argument)
{
    struct watcher *watcher = argument;
    while (!atomic_load(&watcher->done) && !watcher->problem) {
        memories_deployment_list *list = memories_list(watcher->context, NULL);
        for (size_t i = 0; !watcher->problem && i < memories_deployment_list_count(list); i++) {
            const memories_deployment *seen = memories_deployment_list_at(list, i);
            const char *id = memories_deployment_id(seen);
            if (!strcmp(memories_deployment_status(seen), "interrupted")) {
                watcher->problem = strdup("a deployment under way was shown as interrupted");
                memories_deployment_free(memories_resume(watcher->context, id, 0, NULL));
            }
            memories_error *error = NULL;
            memories_cluster_status_free(memories_status(watcher->context, id, &error));
            if (memories_error_code(error) == MEMORIES_INTERNAL && !watcher->problem)
                watcher->problem = memories_error_text(error);
            memories_error_free(error);
        }
        memories_deployment_list_free(list);
    }
    return NULL;
}

START_TEST(a_new_deployment_belongs_to_its_maker)
{
    struct watcher watcher = { .context = api_context(NULL, NULL) };
    pthread_t thread;
    ck_assert_int_eq(pthread_create(&thread, NULL, watch, &watcher), 0);
    for (int i = 0; i < ROUNDS; i++) {
        api_deploy("{fake_nodes: 1}");
        memories_error *error = NULL;
        memories_deployment *gone = memories_delete(context, "one", 0, &error);
        api_expect(gone, error, "deleted");
    }
    atomic_store(&watcher.done, true);
    ck_assert_int_eq(pthread_join(thread, NULL), 0);
    ck_assert_msg(!watcher.problem, "%s", watcher.problem);
    memories_context_free(watcher.context);
}
END_TEST

int main(void)
{
    api_begin();
    Suite *suite = suite_create("threads");
    TCase *tests = tcase_create("threads");
    suite_add_tcase(suite, tests);
    tcase_add_checked_fixture(tests, api_set_up, api_tear_down);
    tcase_set_timeout(tests, 60);
    tcase_add_test(tests, contexts_are_independent);
    tcase_add_test(tests, a_new_deployment_belongs_to_its_maker);
    SRunner *runner = srunner_create(suite);
    srunner_run_all(runner, CK_NORMAL);
    int failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
