/* proxy.c - the thread that joins the HTTP client's connections to the links, see proxy.h */
#include "operations/tunnel/proxy.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/crypto.h>
#include <poll.h>
#include <signal.h>
#include <sys/eventfd.h>

#include "common/base/array.h"
#include "common/base/child.h"
#include "common/base/clock.h"
#include "core/base/crypto.h"
#include "core/base/error.h"
#include "core/base/json.h"

#define START_MS 60000    /* a login that has not started the relay by then is ended */
#define AWAIT_MS 15000    /* for so long requests wait for a login before their own time limits begin */
#define LOGINS_AT_ONCE 10 /* a jump host drops further ones: MaxStartups in sshd_config(5) */
#define ACCEPT_PAUSE_MS 50
#define TICK_MS 1000
#define EXPECTING_TICK_MS 5

/* ---- Channels ---- */

static void start_link(struct tunnel *tunnel)
{
    json_object *command = json_get(tunnel->way, "command");
    AUTO_FREE const char **words =
        json_count(command) && link_may_start(&tunnel->link) ? child_arguments(command) : NULL;
    if (words)
        link_start(&tunnel->link, words);
}

/* The user name is "PASSWORD-TUNNEL-MANNER". A connection from the node itself passes none of its redirects. */
static void open_channel(struct tunnels *tunnels, struct channel *channel)
{
    const char *user = channel_user(channel);
    size_t index, length = strlen(tunnels->password);
    int manner;
    if (strlen(user) < length || CRYPTO_memcmp(user, tunnels->password, length) ||
        sscanf(user + length, "-%9zu-%1d", &index, &manner) != 2 || index >= tunnels->count) {
        channel_close(channel);
        return;
    }
    struct tunnel *tunnel = tunnels->list[index];
    tunnel->is_reserved = false;
    start_link(tunnel);
    channel->number = ++tunnels->last_number;
    int port = (int)json_get_int(tunnels->redirects, port_text(channel->port).digits, channel->port);
    channel_open(channel, &tunnel->link, (enum http_manner)manner, port, tunnel->addresses);
}

struct delivery {
    struct tunnels *tunnels;
    struct tunnel *tunnel;
};

/* Frames for a channel that the client has closed are dropped. */
static void record_refusal(struct tunnel *tunnel, int port, const struct frame *frame)
{
    AUTO_FREE char *text = strndup(frame->data, frame->length);
    if (!text)
        return;

    char *reason;
    long error_number = strtol(text, &reason, 10);
    reason += strspn(reason, " ");
    json_set_new(tunnel->refusals, port_text(port).digits,
                 json_build(JSON_INT("errno", error_number), JSON_TEXT("reason", text_make_printable(reason))));
}

static bool deliver(const struct frame *frame, void *user_data)
{
    const struct delivery *to = user_data;
    struct channel *channel = to->tunnels->channels, *end = channel + to->tunnels->channel_count;
    while (channel < end && (channel->number != frame->channel || channel->link != &to->tunnel->link))
        channel++;
    if (channel == end)
        return true;

    if (frame->kind == FRAME_OPENED)
        json_object_object_del(to->tunnel->refusals, port_text(channel->port).digits);
    else if (frame->kind == FRAME_REFUSED)
        record_refusal(to->tunnel, channel->port, frame);
    return channel_take(channel, frame);
}

static void accept_channels(struct tunnels *tunnels)
{
    while (ARRAY_RESERVE(tunnels->channels, tunnels->channel_capacity, tunnels->channel_count + 1)) {
        int fd = accept4(tunnels->listener, NULL, NULL, SOCK_CLOEXEC);
        if (fd < 0 && errno != EAGAIN)
            poll(NULL, 0, ACCEPT_PAUSE_MS); /* as when no file can be opened: the listener stays readable */
        if (fd < 0)
            return;
        setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
        tunnels->channels[tunnels->channel_count++] = (struct channel){ .fd = fd };
    }
}

/* Ends the channels of links that are down, forgets closed ones, and counts the others. */
static void tidy_channels(struct tunnels *tunnels)
{
    size_t kept = 0;
    for (size_t i = 0; i < tunnels->count; i++)
        tunnels->list[i]->channel_count = 0;
    array_each(tunnels->channels, tunnels->channel_count, channel) {
        if (channel->link && channel->link->state == LINK_DOWN)
            channel_end(channel);
        if (channel->link)
            ((struct tunnel *)channel->link)->channel_count++;
        if (channel->state != CHANNEL_CLOSED)
            tunnels->channels[kept++] = *channel;
    }
    tunnels->channel_count = kept;
}

/* ---- Links ---- */

static bool can_share(const struct tunnel *tunnel)
{
    const char *path = json_get_string(tunnel->way, "shared_socket");
    return path && !access(path, F_OK);
}

bool tunnel_is_likely_up(const struct tunnel *tunnel)
{
    return !tunnel->link.failures && !tunnel->is_unseen;
}

bool tunnel_is_logging_in(const struct tunnel *tunnel)
{
    return tunnel->link.state == LINK_STARTING && clock_monotonic_ms() - tunnel->link.since_ms < AWAIT_MS &&
           tunnel_is_likely_up(tunnel);
}

/* One that is only expected waits for the provider's connection, since two logins at once would make two. Returns how
 * long the thread may wait. */
static int start_links(struct tunnels *tunnels)
{
    int wait_ms = TICK_MS;
    size_t logins = 0;
    for (size_t i = 0; i < tunnels->count; i++)
        logins += tunnel_is_logging_in(tunnels->list[i]);
    for (size_t i = 0; i < tunnels->count; i++) {
        struct tunnel *tunnel = tunnels->list[i];
        bool is_expected = tunnel->expected_ms && clock_monotonic_ms() - tunnel->expected_ms < AWAIT_MS;
        if (!is_expected && !tunnel->is_wanted)
            continue;
        bool has_turn = tunnel->is_wanted && (logins < LOGINS_AT_ONCE || !tunnel_is_likely_up(tunnel));
        if (has_turn || can_share(tunnel)) {
            start_link(tunnel);
            logins += tunnel_is_logging_in(tunnel);
            tunnel->is_wanted = false;
            tunnel->expected_ms = 0;
        } else if (is_expected) {
            wait_ms = EXPECTING_TICK_MS;
        }
    }
    return wait_ms;
}

/* Of very many nodes only those keep their links that the client has a connection to, or is about to ask. */
static void tidy_links(struct tunnels *tunnels)
{
    size_t open_count = 0, most = http_connections_max();
    for (size_t i = 0; i < tunnels->count; i++)
        open_count += tunnels->list[i]->link.state != LINK_DOWN;
    for (size_t i = 0; i < tunnels->count; i++) {
        struct tunnel *tunnel = tunnels->list[i];
        struct link *link = &tunnel->link;
        if (link->state == LINK_DOWN)
            continue;
        tunnel->has_failed &= link->state != LINK_UP;
        if (link->state == LINK_STARTING && clock_monotonic_ms() - link->since_ms > START_MS) {
            link_stop(link, STILL_STARTING);
        } else if (!tunnel->channel_count && !tunnel->is_reserved && open_count > most) {
            link_stop(link, NULL);
            open_count--;
        } else {
            link_flush(link);
        }
    }
}

/* ---- The thread ---- */

enum { WATCHES_WAKER, WATCHES_LISTENER, WATCHES_FIXED };

/* What the thread waits for: the above, the channels, and the files of the links, which are in `owners`. */
struct watches {
    struct pollfd *list;
    struct tunnel **owners;
    size_t count, capacity, owner_capacity;
};

static void watch(struct watches *watches, int fd, int events, struct tunnel *owner)
{
    watches->owners[watches->count] = owner;
    watches->list[watches->count++] = (struct pollfd){ .fd = fd, .events = (short)events };
}

static bool list_watches(const struct tunnels *tunnels, struct watches *watches)
{
    size_t most = WATCHES_FIXED + tunnels->channel_count + 2 * tunnels->count;
    watches->count = 0;
    if (!ARRAY_RESERVE(watches->list, watches->capacity, most) ||
        !ARRAY_RESERVE(watches->owners, watches->owner_capacity, most))
        return false;
    watch(watches, tunnels->waker, POLLIN, NULL);
    watch(watches, tunnels->listener, tunnels->channel_count < 2 * http_connections_max() ? POLLIN : 0, NULL);
    for (size_t i = 0; i < tunnels->channel_count; i++)
        watch(watches, tunnels->channels[i].fd, channel_events(&tunnels->channels[i]), NULL);
    for (size_t i = 0; i < tunnels->count; i++) {
        const struct link *link = &tunnels->list[i]->link;
        if (link->state != LINK_DOWN)
            watch(watches, link->fd, POLLIN | (link->out.length ? POLLOUT : 0), tunnels->list[i]);
        if (link->state == LINK_STARTING && link->errors_fd >= 0)
            watch(watches, link->errors_fd, POLLIN, tunnels->list[i]);
    }
    return true;
}

static void work(struct tunnels *tunnels, const struct watches *watches)
{
    for (size_t i = WATCHES_FIXED; i < watches->count; i++) {
        struct tunnel *owner = watches->owners[i];
        if (owner && watches->list[i].revents & ~POLLOUT && owner->link.state != LINK_DOWN)
            link_receive(&owner->link, deliver, &(struct delivery){ tunnels, owner });
        if (owner || !watches->list[i].revents)
            continue;
        struct channel *channel = &tunnels->channels[i - WATCHES_FIXED];
        channel_work(channel, watches->list[i].revents);
        if (channel->state == CHANNEL_ASKING)
            open_channel(tunnels, channel);
    }
    if (watches->list[WATCHES_WAKER].revents)
        eventfd_read(tunnels->waker, &(eventfd_t){ 0 });
    if (watches->list[WATCHES_LISTENER].revents)
        accept_channels(tunnels);
}

static void *serve(void *argument)
{
    struct tunnels *tunnels = argument;
    struct watches watches = { 0 };
    sigset_t all; /* signals belong to the host program */
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, NULL);
    pthread_mutex_lock(&tunnels->lock);
    while (!tunnels->is_stopping) {
        tidy_channels(tunnels);
        tidy_links(tunnels);
        tidy_channels(tunnels); /* before a link that went down is started again */
        int wait_ms = start_links(tunnels);
        bool has_watches = list_watches(tunnels, &watches);
        pthread_cond_broadcast(&tunnels->settled);
        pthread_mutex_unlock(&tunnels->lock);
        int ready = poll(watches.list, watches.count, wait_ms);
        pthread_mutex_lock(&tunnels->lock);
        if (has_watches && ready > 0)
            work(tunnels, &watches);
    }
    pthread_mutex_unlock(&tunnels->lock);
    free(watches.list);
    free(watches.owners);
    return NULL;
}

int proxy_start(struct tunnels *tunnels, memories_error **error)
{
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
    socklen_t size = sizeof address;
    if (random_hex(tunnels->password, sizeof tunnels->password, error))
        return MEMORIES_FAILED;
    AUTO_FD int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    AUTO_FD int waker = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (listener < 0 || waker < 0 || bind(listener, (struct sockaddr *)&address, size) || listen(listener, SOMAXCONN) ||
        getsockname(listener, (struct sockaddr *)&address, &size) ||
        (errno = pthread_create(&tunnels->thread, NULL, serve, tunnels)))
        return error_set_errno(error, errno,
                               "can't listen on 127.0.0.1 for the requests that are tunnelled through ssh");
    tunnels->listener = listener;
    tunnels->waker = waker;
    tunnels->port = ntohs(address.sin_port);
    tunnels->is_serving = true;
    listener = waker = -1;
    return 0;
}

void proxy_stop(struct tunnels *tunnels)
{
    pthread_mutex_lock(&tunnels->lock);
    tunnels->is_stopping = true;
    pthread_mutex_unlock(&tunnels->lock);
    eventfd_write(tunnels->waker, 1);
    pthread_join(tunnels->thread, NULL);
    close(tunnels->listener);
    close(tunnels->waker);
    for (size_t i = 0; i < tunnels->channel_count; i++)
        channel_close(&tunnels->channels[i]);
    free(tunnels->channels);
}
