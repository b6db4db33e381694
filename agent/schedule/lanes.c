/* lanes.c - the duties, and one visit that gives them their turns, see lanes.h */
#include "agent/schedule/lanes.h"

#include <string.h>

#include <memories/state.h>

#include "agent/backups/backups.h"
#include "agent/duties/duties.h"
#include "common/base/json.h"

/* Between two visits that ask for the status: if that costs nothing, and at least if it costs something. */
#define CHEAP_PAUSE_MS (30 * SECOND_MS)
#define COSTLY_PAUSE_MS MINUTE_MS
/* Even a cheap visit takes about two milliseconds, and one to a cluster more. So the pause is this much for each
 * deployment; but not so long that connections to members have to be opened again, which libcurl does after 118 s. */
#define PAUSE_FOR_EACH_MS 900
#define CROWDED_PAUSE_MS (90 * SECOND_MS)
/* Between other visits, unless a duty asks for less. */
#define IDLE_PAUSE_MS HOUR_MS
#define SHORTEST_PAUSE_MS SECOND_MS
/* After an act, and while somebody else works on the deployment. */
#define SOON_MS (5 * SECOND_MS)

/* In the order of their turns: those that only tell, then those that act, the most urgent first. */
static const struct duty health_duties[] = {
    { "plugins", plugins_run },
    { "disk", disk_run },
    { "data", data_run },
    { "health", health_run },
    { "space", space_run },
    { "alerts", alerts_run },
    { "sites", sites_run },
    { "jobs", jobs_run },
    { "host", host_changes_run },
    { "ports", open_ports_run },
    { "uses", uses_run },

    { "resume", resume_run },
    { "start", start_run },
    { "admission", admission_run }, /* no restart heals a program that is shut out */
    { "healing", healing_run },
    { "former_nodes", former_nodes_run },

    { "certificates", certificates_run },
    { "scaling", scaling_run },
    { "defragment", defragment_run },
    { "purge", purge_run },
    { "retention", retention_run },

    { NULL, NULL },
};

/* All have their turn in each visit, since copies and proofs rest on files and not on the record. */
static const struct duty backup_duties[] = {
    { BACKUP_DUTY, backup_run },
    { "copy", copy_run },
    { "proof", proof_run },
    { ARCHIVE_PROOF_DUTY, archive_proof_run },
    { NULL, NULL },
};

static const struct duty watch_duties[] = {
    { "long_work", long_work_run },
    { "overdue", overdue_run },
    { NULL, NULL },
};

static const struct {
    const char *name;
    const struct duty *duties;
} lanes[LANE_COUNT] = {
    [LANE_HEALTH] = { "health", health_duties },
    [LANE_BACKUPS] = { "backups", backup_duties },
    [LANE_WATCH] = { "watch", watch_duties },
};

const char *lane_name(enum lane lane)
{
    return lanes[lane].name;
}

static void forget_care(struct lane_memory *memory)
{
    if (memory->care)
        explicit_bzero(memory->care, strlen(memory->care));
    memories_free(STEAL(memory->care));
}

void lane_memory_clear(struct lane_memory *memory)
{
    saved_clear(&memory->saved);
    forget_care(memory);
    free(memory->status);
    free(memory->error);
}

/* What nodes do while somebody works on the deployment says nothing about their health. */
static bool is_worked_on(const struct visit *visit)
{
    return json_get(visit->record, "holder") || json_get(visit->status, "holder");
}

/* The configuration changes only with the revision, or while somebody works on the deployment. While it can't be read,
 * the former one still says who is told. */
static void read_care(struct visit *visit, struct lane_memory *memory)
{
    int64_t revision = json_get_int(visit->record, "revision", 0);
    char *care = revision == memory->revision ? NULL : memories_care(visit->context, visit->id, &visit->error);
    if (care) {
        forget_care(memory);
        memory->care = care;
        memory->revision = is_worked_on(visit) ? 0 : revision;
    }

    json_object_put(visit->care);
    visit->care = memory->care ? json_tokener_parse(memory->care) : NULL;
    if (visit_missing_plugins(visit)) /* they may be back at the next visit */
        memory->revision = 0;
}

static void read_status(struct visit *visit, struct lane_memory *memory)
{
    memories_cluster_status *status = NULL;
    if (!visit->error && visit_has_goal(visit, "running"))
        status = memories_status(visit->context, visit->id, &visit->error);
    free(memory->status);
    memory->status = status ? strdup(memories_cluster_status_json(status)) : NULL;
    memories_cluster_status_free(status);
    visit->status = memory->status ? json_tokener_parse(memory->status) : NULL;
    free(memory->error);
    memory->error = visit->error ? text_of_error(visit->error) : NULL;
    memory->status_ms = clock_ms();

    if (visit->error && memory->revision) { /* a plugin may have been removed */
        memory->revision = 0;
        read_care(visit, memory);
    }
}

static bool is_over(enum lane lane, const struct visit *visit)
{
    return (lane == LANE_HEALTH && visit->has_acted) || visit->is_claimed || *visit->is_ending;
}

static void give_turns(enum lane lane, struct visit *visit)
{
    visit->now_ms = clock_ms();
    visit->set_back_ms = clock_limit_times(visit->saved->document, visit->now_ms);
    for (const struct duty *duty = lanes[lane].duties; duty->name && !is_over(lane, visit); duty++) {
        visit->duty = duty->name;
        visit->longest_act_pause_ms = 0;
        visit->state = json_ensure_object(visit->saved->document, duty->name);
        if (visit->state)
            duty->run(visit);
    }
    visit_save(visit);
}

static int64_t health_pause_ms(size_t deployment_count)
{
    int64_t ms = (int64_t)deployment_count * PAUSE_FOR_EACH_MS;
    return ms < CHEAP_PAUSE_MS ? CHEAP_PAUSE_MS : ms > CROWDED_PAUSE_MS ? CROWDED_PAUSE_MS : ms;
}

/* Has `memories status` show the deployment's open incidents. If that fails, as on a full disk, they are still told. */
static void show_incidents(const struct visit *visit)
{
    AUTO_JSON json_object *incidents = incidents_list();
    char *texts[MEMORIES_WARNINGS_MAX + 1] = { NULL };
    size_t count = 0;
    json_each_while(incidents, incident, count < MEMORIES_WARNINGS_MAX) {
        if (json_get(incident, "deployment_id") && !json_says(incident, "deployment_id", visit->id))
            continue;
        texts[count] =
            text_format("incident since %s: %s", json_get_string(incident, "since"), json_get_string(incident, "text"));
        count += texts[count] != NULL;
    }
    memories_care_warn(visit->context, visit->id, (const char *const *)texts, NULL);
    while (count)
        free(texts[--count]);
}

/* Gives the duties their turns, unless somebody begins to work on the deployment meanwhile. Returns the pause. */
static int64_t attend(enum lane lane, struct visit *visit, struct lane_memory *memory, size_t deployment_count)
{
    if (!saved_open(&memory->saved, visit->settings, visit->id, lanes[lane].name))
        return SOON_MS;
    visit->saved = &memory->saved;
    visit->pause_ms = lane == LANE_HEALTH ? health_pause_ms(deployment_count) : IDLE_PAUSE_MS;
    if (lane == LANE_HEALTH)
        read_status(visit, memory);
    if (lane == LANE_WATCH)
        visit->backups = saved_peek(memory->backups, visit->settings, visit->id, lane_name(LANE_BACKUPS));
    bool waits = is_worked_on(visit) || (lane != LANE_HEALTH && (visit->error || visit_missing_plugins(visit)));
    if (!waits || lane == LANE_WATCH)
        give_turns(lane, visit);
    if (waits || visit->has_acted)
        visit_again_within(visit, SOON_MS);
    memory->is_costly = lane == LANE_HEALTH && !json_get_bool(visit->care, "is_cheap", false);
    saved_close(&memory->saved);
    int64_t least_ms = memory->is_costly ? COSTLY_PAUSE_MS : SHORTEST_PAUSE_MS;
    return visit->pause_ms > least_ms ? visit->pause_ms : least_ms;
}

/* Whether another machine's agent looks after the deployment. If that is not known, it stays as it was. */
static bool stands_by(enum lane lane, const struct visit *visit, struct lane_memory *memory)
{
    AUTO_ERROR memories_error *error = NULL;
    int failed = memories_care_claim(visit->context, visit->id, &error);
    bool is_other = failed == MEMORIES_CONFLICT;
    if ((failed && !is_other) || is_other == memory->stands_by)
        return memory->stands_by;
    memory->stands_by = is_other;
    if (lane == LANE_HEALTH)
        log_line(LOG_INFO, visit->id, "%s: %s", is_other ? "standing by" : "taking over",
                 is_other ? memories_error_message(error) : "no other agent manages the deployment any more");
    if (is_other)
        incidents_dismiss(visit_subject(visit), "", NULL, "another agent has taken over");
    return is_other;
}

/* For the page, and so that this machine has access to the nodes, and the plugins, before it is needed. Returns the
 * pause. */
static int64_t look_on(enum lane lane, struct visit *visit, struct lane_memory *memory)
{
    if (lane == LANE_HEALTH) {
        read_status(visit, memory);
        plugins_run_standing_by(visit);
    }
    return COSTLY_PAUSE_MS;
}

int64_t lane_visit(enum lane lane, struct visit *visit, struct lane_memory *memory, size_t deployment_count)
{
    read_care(visit, memory);
    bool waits = is_worked_on(visit) && lane != LANE_WATCH;
    int64_t pause_ms = stands_by(lane, visit, memory) ? look_on(lane, visit, memory)
                       : waits                        ? SOON_MS
                                                      : attend(lane, visit, memory, deployment_count);
    AUTO_FREE char *stuck = text_format(LANE_STUCK_KEY "%s", lane_name(lane));
    if (stuck)
        incident_end(visit_subject(visit), stuck);
    show_incidents(visit);
    json_object_put(visit->backups);
    json_object_put(visit->care);
    json_object_put(visit->status);
    memories_error_free(visit->error);
    return pause_ms;
}
