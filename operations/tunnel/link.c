/* link.c - the command that runs the relay on one node, see link.h */
#include "operations/tunnel/link.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/spawn.h"

#define READY "\nmemories-relay-ready\n" /* the login's startup files may print before it */
#define HEAD_BYTES 9
#define MESSAGES_BYTES_MAX 1024
/* The pause after a failed start doubles up to 16 s: `ufw limit` shuts out whoever connects six times in 30 s, and
 * then counts each attempt twice. */
#define PAUSE_MS 2000
#define PAUSE_DOUBLINGS 3

/* ---- Starting and stopping ---- */

void link_stop(struct link *link, const char *problem)
{
    if (link->state != LINK_DOWN) {
        /* Once it is up, its process group may hold the way to a jump host, which other sessions share. */
        kill(link->state == LINK_UP ? link->pid : -link->pid, SIGKILL);
        TEMP_FAILURE_RETRY(waitpid(link->pid, NULL, 0));
        close(link->fd);
    }
    if (link->state == LINK_STARTING)
        cleanup_fd(&link->errors_fd);
    link->failures = problem && link->state != LINK_UP ? link->failures + 1 : 0;
    link->state = LINK_DOWN;
    link->since_ms = clock_monotonic_ms();
    free(link->problem);
    link->problem = problem ? strdup(problem) : NULL;
    buffer_clear(&link->in);
    buffer_clear(&link->out);
    buffer_clear(&link->messages);
}

bool link_may_start(const struct link *link)
{
    int doublings = link->failures > PAUSE_DOUBLINGS ? PAUSE_DOUBLINGS : link->failures - 1;
    return link->state == LINK_DOWN &&
           (!link->failures || clock_monotonic_ms() - link->since_ms >= PAUSE_MS << doublings);
}

void link_start(struct link *link, const char *const *command)
{
    int data[2] = { -1, -1 }, errors[2] = { -1, -1 };
    bool has_ends = !socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, data) &&
                    !socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, errors);
    AUTO_FD int own_data = data[0], own_errors = errors[0], its_data = data[1], its_errors = errors[1];
    const struct spawn spawn = { .program = *command,
                                 .arguments = command,
                                 .input = its_data,
                                 .output = its_data,
                                 .errors = its_errors,
                                 .apart = POSIX_SPAWN_SETSID };
    int number = has_ends ? spawn_start(&spawn, &link->pid) : errno;
    if (number) {
        AUTO_FREE char *problem = text_format("can't run %s: %s", *command, strerrordesc_np(number));
        link_stop(link, problem ? problem : "out of memory");
        return;
    }
    link->state = LINK_STARTING;
    link->since_ms = clock_monotonic_ms();
    link->fd = own_data;
    link->errors_fd = own_errors;
    own_data = own_errors = -1;
}

/* ---- Sending ---- */

void link_send(struct link *link, const struct frame *frame)
{
    const uint32_t numbers[] = { htonl(frame->channel), htonl((uint32_t)frame->length) };
    buffer_add_bytes(&link->out, &(char){ (char)frame->kind }, 1);
    buffer_add_bytes(&link->out, numbers, sizeof numbers);
    buffer_add_bytes(&link->out, frame->length ? frame->data : "", frame->length);
}

/* Other failures of send show at the next read, together with the command's messages. */
void link_flush(struct link *link)
{
    if (link->out.failed) {
        link_stop(link, "out of memory");
        return;
    }
    ssize_t count =
        link->out.length ? send(link->fd, link->out.data, link->out.length, MSG_DONTWAIT | MSG_NOSIGNAL) : 0;
    if (count > 0)
        buffer_drop(&link->out, (size_t)count);
}

/* ---- Receiving ---- */

/* false at the end of the stream. */
static bool read_into(struct buffer *buffer, int fd)
{
    char bytes[FRAME_BYTES_MAX];
    ssize_t count = recv(fd, bytes, sizeof bytes, MSG_DONTWAIT);
    if (count > 0)
        buffer_add_bytes(buffer, bytes, (size_t)count);
    return count > 0 ? !buffer->failed : count && errno == EAGAIN;
}

static void keep_last(struct buffer *buffer, size_t count)
{
    if (buffer->length > count)
        buffer_drop(buffer, buffer->length - count);
}

static void fail_to_start(struct link *link)
{
    struct buffer *messages = &link->messages;
    while (messages->length && isspace((unsigned char)messages->data[messages->length - 1]))
        buffer_truncate(messages, messages->length - 1);
    const char *line = messages->length ? memrchr(messages->data, '\n', messages->length) : NULL;
    line = line ? line + 1 : messages->length ? messages->data : "the connection was lost";
    AUTO_FREE char *problem = text_format("the login failed: %s", line);
    link_stop(link, problem ? text_make_printable(problem) : "out of memory");
}

static void look_for_relay(struct link *link)
{
    const char *mark = link->in.length ? memmem(link->in.data, link->in.length, READY, strlen(READY)) : NULL;
    if (!mark) {
        keep_last(&link->in, strlen(READY));
        return;
    }
    buffer_drop(&link->in, (size_t)(mark - link->in.data) + strlen(READY));
    cleanup_fd(&link->errors_fd);
    buffer_clear(&link->messages);
    free(STEAL(link->problem));
    link->state = LINK_UP;
    link->failures = 0;
}

static bool take_frames(struct link *link, bool (*on_frame)(const struct frame *frame, void *user_data),
                        void *user_data)
{
    size_t taken = 0;
    while (link->in.length - taken >= HEAD_BYTES) {
        const char *head = link->in.data + taken;
        uint32_t numbers[2];
        memcpy(numbers, head + 1, sizeof numbers);
        const struct frame frame = { (enum frame_kind)head[0], ntohl(numbers[0]), head + HEAD_BYTES,
                                     ntohl(numbers[1]) };
        if (frame.length > FRAME_BYTES_MAX)
            return false;
        if (link->in.length - taken - HEAD_BYTES < frame.length)
            break;
        if (!on_frame(&frame, user_data))
            return false;
        taken += HEAD_BYTES + frame.length;
    }
    buffer_drop(&link->in, taken);
    return true;
}

void link_receive(struct link *link, bool (*on_frame)(const struct frame *frame, void *user_data), void *user_data)
{
    bool goes_on = read_into(&link->in, link->fd);
    if (link->state == LINK_STARTING) {
        if (link->errors_fd >= 0 && !read_into(&link->messages, link->errors_fd))
            cleanup_fd(&link->errors_fd);
        keep_last(&link->messages, MESSAGES_BYTES_MAX);
        look_for_relay(link);
    }
    if (link->state == LINK_UP && !take_frames(link, on_frame, user_data))
        link_stop(link, "the login session on the node printed unexpected output, which did not come from the "
                        "tunnel's relay program");
    else if (!goes_on && link->state == LINK_UP)
        link_stop(link, "the login session was disconnected");
    else if (!goes_on)
        fail_to_start(link);
}
