/* server_steps.c - the steps of a trial in which it is a client of the Memories Server, see trial_steps.h */
#include <inttypes.h>

#include "common/base/clock.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/tools/trial/trial_steps.h"

#define NOTE_ID "trial"
#define NOTE_PATH "/v1/memories/" NOTE_ID
/* The note fills many packets, so that it does not pass a network whose MTU is wrong. */
#define NOTE_BYTES 8000
/* How long a replica may lack the note. */
#define FIND_MS 30000
#define REQUEST_PAUSE_MS 100
/* For how long requests have to be answered after the nodes' networks were restarted: routes vanish a moment later. */
#define WATCH_MS 10000

/* ---- The note ---- */

int trial_find_note(struct trial *trial, char **text, memories_error **error)
{
    AUTO_CLIENT struct client client = { 0 };
    if (client_open(&client, trial, error))
        return MEMORIES_FAILED;
    int64_t deadline_ms = clock_monotonic_ms() + FIND_MS;
    do {
        AUTO_JSON json_object *found = NULL;
        if (client_ask_server(&client, "POST", "/v1/search", "{\"query\": \"hail\"}", &found, error))
            return MEMORIES_FAILED;
        if (json_find(json_get_array(found, "memories"), "id", NOTE_ID))
            return trial_saw(text, error, "a search through the server's client address finds the note");
    } while (trial_pause(trial, deadline_ms));
    return error_set(error, MEMORIES_FAILED, "a search does not find the note that was stored");
}

int trial_store_note(struct trial *trial, char **text, memories_error **error)
{
    AUTO_CLIENT struct client client = { 0 };
    AUTO_FREE char *note = text_format("{\"text\": \"hail %*s\"}", NOTE_BYTES, "storm");
    if (!note)
        return error_no_memory(error);
    if (client_open(&client, trial, error) || client_ask_server(&client, "PUT", NOTE_PATH, note, NULL, error))
        return MEMORIES_FAILED;
    trial->has_data = true;
    return trial_find_note(trial, text, error);
}

/* ---- Steady requests, none of which is repeated ---- */

struct load {
    struct client *client;
    atomic_int ends;
    unsigned sent, lost;
    int64_t longest_ms;
    memories_error *first_loss;
};

static void *send_requests(void *user_data)
{
    struct load *load = user_data;
    do {
        int64_t began_ms = clock_monotonic_ms();
        int failed =
            client_ask_server(load->client, "GET", NOTE_PATH, NULL, NULL, load->lost ? NULL : &load->first_loss);
        int64_t ms = clock_monotonic_ms() - began_ms;
        if (failed == MEMORIES_CANCELLED)
            break;
        load->sent++;
        load->lost += failed != 0;
        if (ms > load->longest_ms)
            load->longest_ms = ms;
        clock_wait(REQUEST_PAUSE_MS, &load->ends);
    } while (!atomic_load(&load->ends));
    return NULL;
}

static int under_load(struct trial *trial, int (*work)(struct trial *, memories_error **), char **text,
                      memories_error **error)
{
    AUTO_CLIENT struct client client = { 0 };
    if (client_open(&client, trial, error))
        return MEMORIES_FAILED;
    struct load load = { .client = &client };
    pthread_t thread;
    int number = pthread_create(&thread, NULL, send_requests, &load);
    if (number)
        return error_set_errno(error, number, "cannot start a thread for requests");
    int failed = work(trial, error);
    atomic_store(&load.ends, 1);
    pthread_join(thread, NULL);
    AUTO_ERROR memories_error *first_loss = load.first_loss;
    if (failed)
        return failed;
    if (load.lost)
        return error_set(error, MEMORIES_FAILED, "%u of %u requests were lost; the first failure: %s", load.lost,
                         load.sent, memories_error_message(first_loss));
    return trial_saw(text, error, "none of %u requests was lost; the slowest took %" PRId64 " ms", load.sent,
                     load.longest_ms);
}

/* ---- Changes ---- */

/* Another token restarts the server. */
static int add_token(struct trial *trial, memories_error **error)
{
    static const char assignment[] = "server.gateway.tokens=[{name: trial}]";
    if (memories_config_set(trial->config, assignment, error) || memories_config_set(trial->changed, assignment, error))
        return MEMORIES_FAILED;
    return trial_outcome(memories_update(trial->context, trial->id, trial->config, 0, error));
}

int trial_update(struct trial *trial, char **text, memories_error **error)
{
    return under_load(trial, add_token, text, error);
}

static int restart_worker(struct trial *trial, memories_error **error)
{
    static const char *const nodes[] = { "worker-1", NULL };
    const struct memories_restart_options options = { .size = sizeof options, .nodes = nodes };
    return trial_outcome(memories_restart(trial->context, trial->id, &options, 0, error));
}

int trial_drain(struct trial *trial, char **text, memories_error **error)
{
    return under_load(trial, restart_worker, text, error);
}

/* ---- What an automatic update does to a node's network ---- */

#define CONTAINER "memories-trial"

/* Nobody can log in to the node, so a container runs the node's own systemctl. Any image will do for that. */
static const char restarter[] =
    "{\"Entrypoint\": [\"/usr/bin/systemctl\"], \"Cmd\": [\"restart\", \"systemd-sysctl\", \"systemd-networkd\"],"
    " \"User\": \"0\", \"Env\": [\"SYSTEMD_IGNORE_CHROOT=1\"],"
    " \"HostConfig\": {\"PidMode\": \"host\", \"NetworkMode\": \"none\", \"SecurityOpt\": [\"apparmor=unconfined\"],"
    " \"Binds\": [\"/usr:/usr:ro\", \"/lib:/lib:ro\", \"/lib64:/lib64:ro\", \"/run/systemd:/run/systemd\"]}}";

static int restart_network_of(struct client *client, json_object *member, memories_error **error)
{
    AUTO_JSON json_object *container = json_parse(restarter, "a trial's container", error);
    AUTO_JSON json_object *images = NULL, *end = NULL;
    if (!container || client_ask_engine(client, member, "GET", "/images/json", NULL, &images, error))
        return MEMORIES_FAILED;
    const char *image = json_get_string(json_at(images, 0), "Id");
    AUTO_FREE char *body = json_set_string(container, "Image", image) ? NULL : json_text(container);
    if (!body)
        return error_no_memory(error);
    if (client_ask_engine(client, member, "POST", "/containers/create?name=" CONTAINER, body, NULL, error) ||
        client_ask_engine(client, member, "POST", "/containers/" CONTAINER "/start", "", NULL, error) ||
        client_ask_engine(client, member, "POST", "/containers/" CONTAINER "/wait", "", &end, error))
        return MEMORIES_FAILED;
    int64_t code = json_get_int(end, "StatusCode", -1);
    if (code)
        return error_set(error, MEMORIES_FAILED, "systemctl restart exited with code %" PRId64 " on %s", code,
                         json_get_string(member, "name"));
    return 0;
}

static int watch(struct trial *trial, memories_error **error)
{
    clock_wait(WATCH_MS, &trial->context->cancel);
    return trial_is_cancelled(trial) ? error_set(error, MEMORIES_CANCELLED, "stopped on request") : 0;
}

int trial_restart_network(struct trial *trial, char **text, memories_error **error)
{
    /* Nodes that are not machines may share the systemd of their host. */
    if (!json_get_bool(trial->described, "networkd", false))
        return error_set(error, MEMORIES_UNSUPPORTED,
                         "this step restarts systemd-networkd, but the provider does not declare that each node runs "
                         "its own networkd");
    AUTO_CLIENT struct client client = { 0 };
    AUTO_JSON json_object *status = trial_ask_status(trial, error);
    json_object *members = json_get_array(status, "members");
    int failed = status ? client_open(&client, trial, error) : MEMORIES_FAILED;
    json_each_while(members, member, !failed)
        failed = restart_network_of(&client, member, error);
    return failed ? failed : under_load(trial, watch, text, error);
}
