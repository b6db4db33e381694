/* monitoring.c - alerts, and how old a node's logs become, see monitoring.h */
#include "plugins/providers/local/node/monitoring.h"

#include <fcntl.h>
#include <string.h>
#include <sys/sysinfo.h>
#include <unistd.h>

#include "common/base/array.h"
#include "common/base/fs.h"
#include "common/base/json.h"
#include "plugins/providers/local/node/base.h"

static const char *const type_names[] = { "cpu", "memory", "disk", "network" };

void monitoring_open(struct monitoring *monitoring, const struct node_definition *definition)
{
    struct sysinfo memory = { 0 };
    sysinfo(&memory);
    bool is_limited = definition->vcpus && definition->cgroup;
    *monitoring = (struct monitoring){
        .processors = is_limited ? definition->vcpus : (double)sysconf(_SC_NPROCESSORS_ONLN),
        .machine_bytes = (double)memory.totalram * memory.mem_unit,
    };
}

void monitoring_close(struct monitoring *monitoring)
{
    free(STEAL(monitoring->alerts));
    monitoring->alert_count = 0;
}

/* ---- What is wanted ---- */

static bool read_alert(json_object *from, struct alert *alert)
{
    const char *type = json_get_string(from, "type");
    *alert = (struct alert){ .threshold = json_get_double(from, "threshold"),
                             .duration_ms = json_get_int(from, "duration_s", 0) * 1000 };
    for (size_t i = 0; type && i < ARRAY_COUNT(type_names); i++) {
        alert->type = (enum alert_type)i;
        if (!strcmp(type, type_names[i]))
            return true;
    }
    return false;
}

/* What an alert like this one has seen so far. */
static void keep_state(const struct monitoring *monitoring, struct alert *alert)
{
    array_each(monitoring->alerts, monitoring->alert_count, old)
        if (old->type == alert->type && old->threshold == alert->threshold && old->duration_ms == alert->duration_ms)
            *alert = *old;
}

static bool has_changed(struct monitoring *monitoring, int directory)
{
    struct stat info;
    const struct stat *seen = &monitoring->seen;
    if (fstatat(directory, NODE_DEFINITION_FILE, &info, AT_SYMLINK_NOFOLLOW))
        return false;
    bool is_same = info.st_ino == seen->st_ino && info.st_size == seen->st_size &&
                   info.st_mtim.tv_sec == seen->st_mtim.tv_sec && info.st_mtim.tv_nsec == seen->st_mtim.tv_nsec;
    monitoring->seen = info;
    return !is_same;
}

void monitoring_refresh(struct monitoring *monitoring, int directory, struct log_file *log)
{
    if (!has_changed(monitoring, directory))
        return;
    AUTO_FREE char *content = fs_read(directory, NODE_DEFINITION_FILE, SIZE_MAX, NULL);
    AUTO_JSON json_object *definition = content ? json_tokener_parse(content) : NULL;
    json_object *wanted = json_get_object(definition, "monitoring"), *list = json_get_array(wanted, "alerts");
    struct alert *alerts = calloc(json_count(list) + 1, sizeof *alerts);
    if (!definition || !alerts) {
        log_file_printf(log, "can't read the alert configuration: keeping the previous alerts");
        free(alerts);
        return;
    }
    size_t count = 0;
    json_each(list, element)
        if (read_alert(element, &alerts[count]))
            keep_state(monitoring, &alerts[count++]);
    monitoring_close(monitoring);
    monitoring->alerts = alerts;
    monitoring->alert_count = count;
    monitoring->is_off = !json_get_bool(wanted, "enabled", true);
    monitoring->log_keep_ms = json_get_int(wanted, "log_keep_s", 0) * 1000;
}

/* ---- Alerts ---- */

/* What a counter has grown by for each millisecond; -1: unknown. */
static double rate(int64_t before, int64_t now, double elapsed_ms)
{
    return before < 0 || now < before || elapsed_ms <= 0 ? -1 : (double)(now - before) / elapsed_ms;
}

static double both(double in, double out)
{
    return in < 0 || out < 0 ? -1 : (in + out) * 1000;
}

/* Since the alert's first sample, in the unit of its threshold; -1: unknown. */
static double mean(const struct monitoring *monitoring, const struct alert *alert, const struct node_sample *now)
{
    const struct node_sample *first = &alert->first;
    double elapsed_ms = (double)(now->time_ms - first->time_ms);
    double cpu = rate(first->cpu_ns, now->cpu_ns, elapsed_ms);
    switch (alert->type) {
    case ALERT_CPU:
        return cpu < 0 ? -1 : cpu / 1e6 / monitoring->processors * 100;
    case ALERT_MEMORY:
        return alert->memory_count ? alert->memory_sum / alert->memory_count / monitoring->machine_bytes * 100 : -1;
    case ALERT_DISK:
        return both(rate(first->disk_read_bytes, now->disk_read_bytes, elapsed_ms),
                    rate(first->disk_write_bytes, now->disk_write_bytes, elapsed_ms));
    default:
        return both(rate(first->network_receive_bytes, now->network_receive_bytes, elapsed_ms),
                    rate(first->network_send_bytes, now->network_send_bytes, elapsed_ms));
    }
}

static void begin_again(struct alert *alert, const struct node_sample *sample)
{
    alert->first = *sample;
    alert->memory_sum = alert->memory_count = 0;
}

static void tell(const struct alert *alert, struct log_file *log)
{
    const char *unit = alert->type == ALERT_CPU || alert->type == ALERT_MEMORY ? "%" : "bytes/s";
    log_file_printf(log, "%s: %s was at %.1f %s over %lld s; the threshold is %.10g %s",
                    alert->is_raised ? "alert" : "alert is over", type_names[alert->type], alert->value, unit,
                    (long long)(alert->duration_ms / 1000), alert->threshold, unit);
}

static void judge(const struct monitoring *monitoring, struct alert *alert, const struct node_sample *sample,
                  struct log_file *log)
{
    if (!alert->first.run_ms) {
        begin_again(alert, sample);
        return;
    }
    if (sample->memory_bytes >= 0) {
        alert->memory_sum += (double)sample->memory_bytes;
        alert->memory_count++;
    }
    double value = mean(monitoring, alert, sample);
    if (value < 0 || (value > alert->threshold) == alert->is_raised) {
        begin_again(alert, sample);
        return;
    }
    if (sample->time_ms - alert->first.time_ms < alert->duration_ms)
        return;
    alert->is_raised = !alert->is_raised;
    alert->value = value;
    alert->since_ms = alert->first.time_ms;
    tell(alert, log);
    begin_again(alert, sample);
}

void monitoring_judge(struct monitoring *monitoring, const struct node_sample *sample, struct log_file *log)
{
    for (size_t i = 0; i < monitoring->alert_count; i++)
        judge(monitoring, &monitoring->alerts[i], sample, log);
}

json_object *monitoring_describe(const struct monitoring *monitoring)
{
    AUTO_JSON json_object *raised = json_object_new_array();
    int failed = !raised;
    array_each(monitoring->alerts, monitoring->alert_count, alert)
        if (alert->is_raised)
            failed |= json_add_object(raised, JSON_TEXT("type", type_names[alert->type]),
                                      JSON_NEW("threshold", json_object_new_double(alert->threshold)),
                                      JSON_INT("duration_s", alert->duration_ms / 1000),
                                      JSON_NEW("value", json_object_new_double(alert->value)),
                                      JSON_INT("since_ms", alert->since_ms));
    return failed ? NULL : STEAL(raised);
}
