/*
 * leases.c - leases: only one process at a time works on a deployment
 *
 * A lease has an owner, an end and a fencing number. The owner says which process on which machine it is. So if a
 * process on this machine has died, its lease is free at once; any other lease is free when its time has ended.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/database.h"

#define LEASE_MS 15000
/* Far more than any lease lasts. */
#define LEASE_AHEAD_MAX_MS (10 * 60 * 1000)
#define LEASE_SQL "SELECT lease_owner, lease_since_ms, lease_expires_ms, lease_fence FROM deployments WHERE id = ?1"

/* One line of a small system file, without its end; "" when it can't be read. */
static void read_line(const char *path, char *line, size_t size)
{
    AUTO_FILE FILE *file = fopen(path, "re");
    if (!file || !fgets(line, (int)size, file))
        line[0] = '\0';
    line[strcspn(line, "\n")] = '\0';
}

/* Field 22 of /proc/PID/stat: when the process started, in clock ticks since boot. With it, a process can be told from
 * a later one with the same id. 0 if there is no such process, or if it is a zombie. */
static long long start_time(long long pid)
{
    char path[64], line[1024];
    snprintf(path, sizeof path, "/proc/%lld/stat", pid);
    read_line(path, line, sizeof line);
    const char *rest = strrchr(line, ')'); /* the program's name may contain any character */
    char state = 0;
    long long ticks = 0;
    if (!rest || sscanf(rest + 1, " %c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %*u %*u %*d %*d %*d %*d %*d %*d %lld",
                        &state, &ticks) != 2)
        return 0;
    return state == 'Z' || state == 'X' ? 0 : ticks;
}

static char this_boot[64];

static void read_this_boot(void)
{
    read_line("/proc/sys/kernel/random/boot_id", this_boot, sizeof this_boot);
}

/* Another one after each start of the machine; "" if it is not known. */
static const char *boot_id(void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, read_this_boot);
    return this_boot;
}

/* If both texts are equal, a process id means the same process: the boot id of the machine, and the pid namespace. */
static void process_space(char *boot, size_t boot_size, char *space, size_t space_size)
{
    snprintf(boot, boot_size, "%s", boot_id());
    ssize_t length = readlink("/proc/self/ns/pid", space, space_size - 1);
    space[length > 0 ? length : 0] = '\0';
}

static char *describe_owner(const char *user, json_object *remark, const char *previous_program)
{
    char boot[64], space[64], host[256] = "";
    process_space(boot, sizeof boot, space, sizeof space);
    gethostname(host, sizeof host - 1);
    AUTO_JSON json_object *owner =
        json_build(JSON_TEXT("host", host), JSON_TEXT("user", user), JSON_INT("pid", getpid()),
                   JSON_INT("start", start_time(getpid())), JSON_TEXT("boot", boot), JSON_TEXT("space", space),
                   JSON_OPTIONAL_REF("purpose", remark), JSON_OPTIONAL_TEXT("previous_program", previous_program));
    return owner ? json_text(owner) : NULL;
}

static bool is_known_dead(json_object *owner)
{
    char boot[64], space[64];
    process_space(boot, sizeof boot, space, sizeof space);
    if (!*boot || !*space || !json_says(owner, "boot", boot) || !json_says(owner, "space", space))
        return false;
    return start_time(json_get_int(owner, "pid", 0)) != json_get_int(owner, "start", -1);
}

/* The machine's clock was ahead when it went down. The lease would last until the clock has caught up. */
static bool is_left_by_wrong_clock(json_object *owner, int64_t left_ms)
{
    char host[256] = "";
    gethostname(host, sizeof host - 1);
    return left_ms > LEASE_AHEAD_MAX_MS && json_says(owner, "host", host) && *boot_id() &&
           !json_says(owner, "boot", boot_id());
}

int64_t store_lease_ms(const struct store *store)
{
    return store->replica ? store->ops->lease_ms(store->replica) : LEASE_MS;
}

int lease_is_alive(const struct store *store, const char *owner, int64_t expires_ms)
{
    int64_t left_ms = expires_ms - store_now_ms(store);
    if (!owner || left_ms <= 0)
        return 0;
    AUTO_JSON json_object *parsed = json_parse(owner, "a lease's owner", NULL);
    return !parsed || !(is_known_dead(parsed) || is_left_by_wrong_clock(parsed, left_ms));
}

json_object *lease_holder(const char *owner, int64_t since_ms)
{
    AUTO_JSON json_object *parsed = json_parse(owner, "a lease's owner", NULL);
    AUTO_JSON json_object *holder = json_object_new_object();
    const char *user = json_get_string(parsed, "user"), *host = json_get_string(parsed, "host");
    if (json_set_int(holder, "pid", json_get_int(parsed, "pid", 0)) ||
        json_set_string(holder, "user", user ? user : "?") || json_set_string(holder, "host", host ? host : "?") ||
        json_set_string(holder, "since", CLOCK_TEXT(since_ms, false)))
        return NULL;
    json_object *purpose = json_get_object(parsed, "purpose");
    if (purpose && (json_set_string(holder, "program", json_get_string(purpose, "program")) ||
                    json_set_string(holder, "reason", json_get_string(purpose, "text"))))
        return NULL;
    return STEAL(holder);
}

json_object *lease_last_work(const char *owner)
{
    AUTO_JSON json_object *parsed = json_parse(owner, "a lease's owner", NULL);
    const char *boot = json_get_string(parsed, "boot");
    const char *program = json_get_string(json_get(parsed, "purpose"), "program");
    return json_build(JSON_BOOL("is_before_boot", boot && *boot && *boot_id() && strcmp(boot, boot_id()) != 0),
                      JSON_OPTIONAL_TEXT("program", program),
                      JSON_OPTIONAL_TEXT("previous_program", json_get_string(parsed, "previous_program")));
}

static bool is_this_process(const char *owner)
{
    AUTO_JSON json_object *parsed = json_parse(owner, "a lease's owner", NULL);
    return json_get_int(parsed, "pid", 0) == getpid() && !is_known_dead(parsed) &&
           json_get_int(parsed, "start", -1) == start_time(getpid());
}

static int busy(const char *deployment, const char *owner, int64_t since_ms, memories_error **error)
{
    json_object *holder = lease_holder(owner, since_ms);
    if (!holder)
        return error_no_memory(error);
    error_set(error, MEMORIES_BUSY, "%s is being worked on by process %lld of %s on %s, which started its work at %s",
              deployment, (long long)json_get_int(holder, "pid", 0), json_get_string(holder, "user"),
              json_get_string(holder, "host"), json_get_string(holder, "since"));
    if (json_get(holder, "reason"))
        error_cause(error, "%s: %s", json_get_string(holder, "program"), json_get_string(holder, "reason"));
    error_hint(error, "wait until that operation has finished, or %s; an interrupted operation can be resumed",
               is_this_process(owner)
                   ? "call memories_interrupt to stop the other library call that this program is running"
                   : "stop that process");
    error_holder(error, holder);
    return MEMORIES_BUSY;
}

static int no_deployment(const char *deployment, memories_error **error)
{
    return error_with_hint(error, MEMORIES_NOT_FOUND, "`memories list` shows the existing deployments",
                           "there is no deployment \"%s\"", deployment);
}

/* Fails if another process has the lease; otherwise returns the present fencing number and the last work. */
static int check_free(struct store *store, const char *deployment, int64_t *fence, json_object **last_work,
                      memories_error **error)
{
    AUTO_STATEMENT sqlite3_stmt *row = NULL;
    int failed =
        DATABASE_FIND(store, &row, "read the deployment's lock (lease)", error, LEASE_SQL, SQL_TEXT(deployment));
    if (!row)
        return failed ? failed : no_deployment(deployment, error);
    *fence = sqlite3_column_int64(row, 3);
    const char *owner = column_text(row, 0);
    if (lease_is_alive(store, owner, sqlite3_column_int64(row, 2)))
        return busy(deployment, owner, sqlite3_column_int64(row, 1), error);

    *last_work = owner ? lease_last_work(owner) : NULL;
    return 0;
}

static int write_lease(struct store *store, const char *deployment, const char *owner, int64_t ttl_ms, int64_t fence,
                       memories_error **error)
{
    int64_t now = store_now_ms(store);
    return DATABASE_RUN(store, "acquire the deployment's lock (lease)", error,
                        "UPDATE deployments SET lease_owner = ?1, lease_since_ms = ?2, lease_expires_ms = ?3,"
                        " lease_fence = ?4 WHERE id = ?5",
                        SQL_TEXT(owner), SQL_INT(now), SQL_INT(now + ttl_ms), SQL_INT(fence), SQL_TEXT(deployment));
}

static int check_revision(const struct lease *lease, int64_t revision, memories_error **error)
{
    if (!revision || revision == lease_revision(lease->fence))
        return 0;
    return error_with_hint(error, MEMORIES_BUSY,
                           "read the deployment's record again, and decide whether the operation is still needed for "
                           "the deployment in its current state",
                           "another process has changed %s since this operation was planned", lease->deployment);
}

/* The other program whose work this one follows directly, or NULL. */
static const char *previous_program(json_object *last_work, const struct lease_purpose *purpose)
{
    if (!purpose->revision)
        return NULL;

    bool is_same = json_equal(json_get(last_work, "program"), json_get(purpose->remark, "program"));
    return json_get_string(last_work, is_same ? "previous_program" : "program");
}

/* record: of a new deployment, which is added in the same transaction; NULL: it exists. */
static int take(struct store *store, json_object *record, struct lease *lease, const struct lease_purpose *purpose,
                int64_t ttl_ms, memories_error **error)
{
    AUTO_JSON json_object *last_work = NULL;
    int failed = record ? deployment_insert(store, record, error) : 0;
    if (!failed)
        failed = check_free(store, lease->deployment, &lease->fence, &last_work, error);
    if (!failed)
        failed = check_revision(lease, purpose->revision, error);
    if (failed)
        return failed;

    AUTO_FREE char *owner = describe_owner(store->user, purpose->remark, previous_program(last_work, purpose));
    if (!owner)
        return error_no_memory(error);

    lease->fence++;
    return write_lease(store, lease->deployment, owner, ttl_ms, lease->fence, error);
}

static void lease_free(struct lease *lease)
{
    free(lease->deployment);
    free(lease);
}

static int take_lease(struct store *store, const char *deployment, json_object *record,
                      const struct lease_purpose *purpose, int64_t ttl_ms, struct lease **lease, memories_error **error)
{
    struct lease *taken = calloc(1, sizeof *taken);
    if (taken)
        taken->deployment = strdup(deployment);
    int failed = taken && taken->deployment ? 0 : error_no_memory(error);
    if (!failed)
        failed = TRANSACTION(store, COMMIT_LEASE, take(store, record, taken, purpose, ttl_ms, error),
                             error);
    if (failed) {
        if (taken)
            lease_free(taken);
        return failed;
    }
    history_trim_journal(store, deployment);
    *lease = taken;
    return 0;
}

int store_lease_take(struct store *store, const char *deployment, int64_t ttl_ms, struct lease **lease,
                     memories_error **error)
{
    return take_lease(store, deployment, NULL, &(struct lease_purpose){ 0 }, ttl_ms, lease, error);
}

int store_lease_take_for(struct store *store, const char *deployment, struct lease_purpose *purpose, int64_t ttl_ms,
                         struct lease **lease, memories_error **error)
{
    int failed = take_lease(store, deployment, NULL, purpose, ttl_ms, lease, error);
    if (!failed && purpose->revision)
        purpose->revision = lease_revision((*lease)->fence);
    return failed;
}

int store_deployment_begin(struct store *store, json_object *record, int64_t ttl_ms, struct lease **lease,
                           memories_error **error)
{
    return take_lease(store, json_get_string(record, "id"), record, &(struct lease_purpose){ 0 }, ttl_ms, lease, error);
}

int lease_check(struct store *store, const char *deployment, int64_t fence, memories_error **error)
{
    AUTO_STATEMENT sqlite3_stmt *row = NULL;
    int failed =
        DATABASE_FIND(store, &row, "read the deployment's lock (lease)", error, LEASE_SQL, SQL_TEXT(deployment));
    if (failed || (row && sqlite3_column_int64(row, 3) == fence))
        return failed;
    error_set(error, MEMORIES_BUSY, "another process has taken over the work on %s", deployment);
    error_hint(error, "`memories show %s --audit` shows what the other process is doing", deployment);
    return MEMORIES_BUSY;
}

/* The request is stored in the owner's text, so that it ends together with the lease. Older versions ignore it. */
static int request_end(struct store *store, const char *deployment, memories_error **error)
{
    AUTO_STATEMENT sqlite3_stmt *row = NULL;
    int failed =
        DATABASE_FIND(store, &row, "read the deployment's lock (lease)", error, LEASE_SQL, SQL_TEXT(deployment));
    if (!row)
        return failed ? failed : no_deployment(deployment, error);
    const char *owner = column_text(row, 0);
    if (!lease_is_alive(store, owner, sqlite3_column_int64(row, 2)))
        return 0;
    AUTO_JSON json_object *parsed = json_parse(owner, "a lease's owner", error);
    AUTO_FREE char *asked = parsed && !json_set_bool(parsed, "interrupt", true) ? json_text(parsed) : NULL;
    if (!asked)
        return parsed ? error_no_memory(error) : MEMORIES_FAILED;
    return DATABASE_RUN(store, "request that the operation stop", error,
                        "UPDATE deployments SET lease_owner = ?1 WHERE id = ?2", SQL_TEXT(asked), SQL_TEXT(deployment));
}

int store_lease_interrupt(struct store *store, const char *deployment, memories_error **error)
{
    return TRANSACTION(store, COMMIT_NOW, request_end(store, deployment, error), error);
}

bool store_lease_is_interrupted(struct store *store, const struct lease *lease)
{
    LOCK_SCOPE(&store->lock);
    AUTO_STATEMENT sqlite3_stmt *row = NULL;
    DATABASE_FIND(store, &row, "read the deployment's lock (lease)", NULL, LEASE_SQL, SQL_TEXT(lease->deployment));
    AUTO_JSON json_object *owner = NULL;
    if (row && sqlite3_column_int64(row, 3) == lease->fence)
        column_json(store, row, 0, &owner, NULL);
    return json_get_bool(owner, "interrupt", false);
}

int store_lease_renew(struct store *store, const struct lease *lease, int64_t ttl_ms, memories_error **error)
{
    return FENCED_TRANSACTION(store, COMMIT_NOW, lease->deployment, lease->fence,
                              DATABASE_RUN(store, "renew the deployment's lock (lease)", error,
                                           "UPDATE deployments SET lease_expires_ms = ?1 WHERE id = ?2",
                                           SQL_INT(store_now_ms(store) + ttl_ms), SQL_TEXT(lease->deployment)),
                              error);
}

/* The owner stays on record, for lease_last_work. */
int lease_give_back(struct store *store, const struct lease *lease, memories_error **error)
{
    return DATABASE_RUN(store, "release the deployment's lock (lease)", error,
                        "UPDATE deployments SET lease_expires_ms = 0 WHERE id = ?1 AND lease_fence = ?2",
                        SQL_TEXT(lease->deployment), SQL_INT(lease->fence));
}

void lease_end(struct store *store, struct lease *lease)
{
    if (store->replica)
        store->ops->end_lease(store->replica);
    lease_free(lease);
}

void store_lease_release(struct store *store, struct lease *lease)
{
    /* if this fails, the lease is free when the process has ended */
    TRANSACTION(store, COMMIT_NOW, lease_give_back(store, lease, NULL), NULL);
    lease_end(store, lease);
}
