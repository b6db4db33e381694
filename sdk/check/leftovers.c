/* leftovers.c - deletes what a case has left behind, see run.h */
#include "sdk/check/run.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/json.h"
#include "sdk/check/driver/driver.h"

struct removal {
    const struct check_subject *subject;
    json_object *deployments;
};

/* Deletes everything that discover finds for these deployments. If an object can't be deleted because others depend on
 * it, it is tried again after them. */
static bool remove_round(struct check *check, void *instance, const char *deployment, size_t *left)
{
    AUTO_JSON json_object *request = check_request(check, deployment);
    AUTO_JSON json_object *answer = request ? check_ask(check, "discover", instance, request) : NULL;
    json_object *resources = json_get_array(answer, "resources");
    *left = json_count(resources);
    json_each(resources, resource) {
        AUTO_FREE char *outputs = json_text(json_get(resource, "outputs"));
        struct memories_operation operation = { .size = sizeof operation,
                                                .generation = 1,
                                                .attempt = 1,
                                                .key = json_get_string(resource, "key"),
                                                .type = json_get_string(resource, "type"),
                                                .outputs = outputs };
        const struct memories_operation *operations[] = { &operation };
        struct operation_answer one;
        call_batch(check->plugin, &check->environment, "destroy", instance, operations, 1, &one, NULL);
        operation_answer_clear(&one);
    }
    return answer != NULL;
}

static bool remove_deployment(struct check *check, void *instance, const char *deployment)
{
    if (driver_is(check->plugin))
        return driver_remove_unknown(check, instance, deployment);

    size_t left = 1;
    for (int round = 0; left && round < 20 && remove_round(check, instance, deployment, &left); round++) {
    }
    return !left;
}

static int remove_left(int report, void *data)
{
    const struct removal *removal = data;
    static struct check check;
    if (!case_process_begin(&check, removal->subject, report) || !check.plugin->ops.provider.discover)
        return 1;
    json_each_member(removal->deployments, deployment, value) {
        void *instance;
        check.environment.deployment = deployment;
        if (!check_open(&check, deployment, &instance))
            continue;
        bool is_removed = remove_deployment(&check, instance, deployment);
        check_close(&check, instance);
        if (is_removed)
            check_report(report, "%s", deployment);
    }
    return 0;
}

int leftovers_remove(const struct check_subject *subject, struct outcome *outcome, uint32_t timeout_ms,
                     memories_error **error)
{
    json_object *left = outcome->left;
    struct removal removal = { subject, left };
    AUTO_CHILD_END struct child_end end = { 0 };
    if (!json_object_object_length(left))
        return 0;
    int failed = child_fork(remove_left, &removal, timeout_ms, &end, error);
    if (failed)
        return failed;
    for (char *rest = end.report, *line; (line = strsep(&rest, "\n"));) /* deleted deployments, among other reports */
        json_object_object_del(left, line);
    json_each_member(left, id, nothing) {
        AUTO_FREE char *message = text_format("objects of the deployment %s may have been left behind", id);
        if (!message ||
            outcome_add_failure(outcome, NULL, NULL, message, "find and delete them with the service's own tools"))
            failed = error_no_memory(error);
    }
    return failed;
}
