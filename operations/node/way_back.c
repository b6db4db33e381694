/* way_back.c - what is stopped for a while starts again, see way_back.h */
#include "operations/node/way_back.h"

#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/base/child.h"
#include "common/base/clock.h"
#include "common/base/condition.h"
#include "core/base/error.h"
#include "operations/node/node_command.h"
#include "operations/session/cancel.h"
#include "operations/session/lease.h"

#define SIGN_EVERY_MS 3000
/* After so much silence the script has gone on (way_back.sh). */
#define SILENCE_MS 30000
#define LOOK_MS 100
#define ACK '\006'

struct way_back {
    struct session *session;
    struct login login; /* on this machine it has only the words */
    struct child child;
    struct child_result result; /* the thread's, until is_over */
    int ours, theirs;           /* the ends of the script's input */
    atomic_int is_abandoned;
    pthread_t thread;
    pthread_mutex_t lock; /* protects what follows */
    pthread_cond_t changed;
    size_t sent, answered; /* signs of life */
    int64_t sent_ms;
    bool is_over;
    bool ends_on_cancel;
};

/* ---- The thread ---- */

/* A line that can't be sent shows as an answer that does not come. */
static void send_line(struct way_back *way, const char *line)
{
    send(way->ours, line, strlen(line), MSG_NOSIGNAL | MSG_DONTWAIT);
}

/* Under the lock. */
static void send_sign(struct way_back *way)
{
    send_line(way, "on\n");
    way->sent++;
    way->sent_ms = clock_monotonic_ms();
}

static void on_look(void *user_data)
{
    struct way_back *way = user_data;
    LOCK_SCOPE(&way->lock);
    if (way->ends_on_cancel && atomic_load(&way->session->context->cancel))
        send_line(way, "end\n");
    else if (clock_monotonic_ms() - way->sent_ms >= SIGN_EVERY_MS)
        send_sign(way);
}

/* A login may print other things too. */
static int on_output(const char *bytes, size_t count, void *user_data)
{
    struct way_back *way = user_data;
    LOCK_SCOPE(&way->lock);
    for (size_t i = 0; i < count; i++)
        way->answered += bytes[i] == ACK;
    pthread_cond_signal(&way->changed);
    return 0;
}

static void *run(void *argument)
{
    struct way_back *way = argument;
    child_run(&way->child, &way->result);
    LOCK_SCOPE(&way->lock);
    way->is_over = true;
    pthread_cond_signal(&way->changed);
    return NULL;
}

/* ---- Waiting for it ---- */

enum wait_for { FOR_ANSWER, FOR_END };
enum wait_end { WAIT_ANSWERED, WAIT_OVER, WAIT_LATE, WAIT_CANCELLED };

/* A lease that is lost cancels the work, but not the way back. */
static bool is_cancelled(const struct session *session, enum wait_for what)
{
    return atomic_load(&session->context->cancel) && (what == FOR_ANSWER || !session_has_lost_lease(session));
}

/* timeout_ms: 0 for no limit. */
static enum wait_end await(struct way_back *way, enum wait_for what, int64_t timeout_ms)
{
    int64_t began_ms = clock_monotonic_ms();
    enum wait_end end = WAIT_OVER;
    LOCK_SCOPE(&way->lock);
    if (what == FOR_ANSWER)
        send_sign(way);
    for (size_t awaited = way->sent; end == WAIT_OVER && !way->is_over;) {
        struct timespec until = condition_deadline(LOOK_MS);
        if (what == FOR_ANSWER && way->answered >= awaited)
            end = WAIT_ANSWERED;
        else if (timeout_ms && clock_monotonic_ms() - began_ms >= timeout_ms)
            end = WAIT_LATE;
        else if (is_cancelled(way->session, what))
            end = WAIT_CANCELLED;
        else
            pthread_cond_timedwait(&way->changed, &way->lock, &until);
    }
    return end;
}

/* ---- Its life ---- */

static void way_free(struct way_back *way)
{
    close(way->ours);
    close(way->theirs);
    login_close(&way->login);
    pthread_cond_destroy(&way->changed);
    pthread_mutex_destroy(&way->lock);
    free(way);
}

static struct way_back *way_new(struct session *session, memories_error **error)
{
    int ends[2];
    struct way_back *way = calloc(1, sizeof *way);
    if (!way)
        return error_null(error);
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends)) {
        error_set_errno(error, errno, "can't prepare the automatic restart of %s", session->id);
        free(way);
        return NULL;
    }
    way->session = session;
    way->ours = ends[0];
    way->theirs = ends[1];
    way->sent_ms = clock_monotonic_ms();
    way->child = (struct child){
        .input = way->theirs, .on_output = on_output, .on_look = on_look, .user_data = way, .cancel = &way->is_abandoned
    };
    pthread_mutex_init(&way->lock, NULL);
    condition_init(&way->changed);
    return way;
}

/* The thread needs them for longer than the caller has them. */
static int keep_words(struct login *login, const char *const *words, memories_error **error)
{
    int failed = !(login->answer = json_object_new_array()) || login_add_words(login->answer, false, words);
    login->arguments = failed ? NULL : child_arguments(login->answer);
    return login->arguments ? 0 : error_no_memory(error);
}

/* command: NULL on this machine, where `words` are run. */
static int begin(struct session *session, const struct node_command *command, const char *const *words,
                 struct way_back **opened, memories_error **error)
{
    struct way_back *way = way_new(session, error);
    if (!way)
        return MEMORIES_FAILED;
    int failed = command ? login_open(&way->login, session, command, error) : keep_words(&way->login, words, error);
    way->child.arguments = way->login.arguments;
    int number = failed ? 0 : pthread_create(&way->thread, NULL, run, way);
    if (failed || number) {
        way_free(way);
        return failed ? failed : error_set_errno(error, number, "can't start a thread");
    }
    *opened = way;
    enum wait_end end = await(way, FOR_ANSWER, 0);
    if (end != WAIT_OVER)
        return end == WAIT_CANCELLED ? session_cancelled(session, error) : 0;
    if (way->result.start_error)
        return error_set_errno(error, way->result.start_error, "can't run %s", way->child.arguments[0]);
    return FIRST_FAILURE(
        command ? node_command_explain(session, command, &way->login, &way->result, error) : 0,
        error_set(error, MEMORIES_FAILED,
                  "the program %s does not forward its standard input to the command that it runs on a node of "
                  "%s (%s)",
                  way->child.arguments[0], session->id, way->result.how));
}

int way_back_open(struct session *session, const struct node_command *command, struct way_back **way,
                  memories_error **error)
{
    return begin(session, command, NULL, way, error);
}

int way_back_open_here(struct session *session, const char *const *words, struct way_back **way, memories_error **error)
{
    return begin(session, NULL, words, way, error);
}

int way_back_confirm(struct way_back *way, memories_error **error)
{
    enum wait_end end = way ? await(way, FOR_ANSWER, SILENCE_MS) : WAIT_ANSWERED;
    if (end == WAIT_ANSWERED || end == WAIT_CANCELLED)
        return end == WAIT_CANCELLED ? session_cancelled(way->session, error) : 0;
    error_set(error, MEMORIES_TRANSIENT, "the workload of %s may have resumed before all of its data was read",
              way->session->id);
    error_cause(error, "the workload resumes automatically when the node has not heard from this machine for %d s",
                SILENCE_MS / 1000);
    error_hint(error, "try again from a computer that does not go to sleep or lose its network connection");
    return MEMORIES_TRANSIENT;
}

void way_back_end_on_cancel(struct way_back *way)
{
    LOCK_SCOPE(&way->lock);
    way->ends_on_cancel = true;
}

void way_back_leave(struct way_back *way)
{
    shutdown(way->ours, SHUT_WR);
}

bool way_back_take(struct way_back *way, int64_t timeout_ms, struct child_result *result)
{
    if (!way)
        return false;
    pthread_mutex_lock(&way->lock);
    bool has_waited = !way->is_over;
    send_line(way, "end\n");
    way_back_leave(way);
    pthread_mutex_unlock(&way->lock);
    enum wait_end end = await(way, FOR_END, timeout_ms);
    atomic_store(&way->is_abandoned, end != WAIT_OVER);
    pthread_join(way->thread, NULL);
    *result = way->result;
    if (end == WAIT_LATE)
        result->end = CHILD_LATE;
    bool is_own = has_waited && !login_has_failed(&way->login, result);
    way_free(way);
    return is_own;
}
