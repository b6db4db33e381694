/* proxy.h - the thread that joins the HTTP client's connections to the links, and what it shares with tunnels.c */
#ifndef OPERATIONS_TUNNEL_PROXY_H
#define OPERATIONS_TUNNEL_PROXY_H

#include <pthread.h>
#include <stdio.h>

#include "core/http/http.h"
#include "operations/tunnel/link.h"
#include "operations/tunnel/tunnels.h"

/* ---- channel.c: one connection of the HTTP client, which a link carries to a port of its node ----
 *
 * The client opens it as to a SOCKS4a proxy, because libcurl then keeps it apart from direct connections to the same
 * address, and tells a refused connection from one that was cut. Nothing here blocks or locks. */

enum channel_state {
    CHANNEL_NEW,     /* its SOCKS request is incomplete */
    CHANNEL_ASKING,  /* it waits for channel_open */
    CHANNEL_OPENING, /* it waits for the relay's connection */
    CHANNEL_OPEN,
    CHANNEL_ENDED, /* on the node's side; the client has yet to close it */
    CHANNEL_CLOSED,
};

/* Begins with zeros, but for `fd`. */
struct channel {
    int fd;
    uint32_t number; /* in frames; to be set before channel_open */
    enum channel_state state;
    struct link *link;     /* while it is opening or open; else NULL */
    int port;              /* as the client has asked for it */
    struct buffer request; /* its SOCKS request */
    struct buffer out;     /* for the client */
    size_t window;         /* how much more may be sent to the node */
    size_t passed;         /* how much the client has got since the last credit */
};

/* For poll. */
short channel_events(const struct channel *channel);
/* Reads and writes what it can. */
void channel_work(struct channel *channel, short events);
/* CHANNEL_ASKING: the user name of its request. */
const char *channel_user(const struct channel *channel);
/* addresses: as in FRAME_OPEN. */
void channel_open(struct channel *channel, struct link *link, enum http_manner manner, int port, const char *addresses);
/* For a new channel whose client speaks no SOCKS. If the link is down, the channel is muted. */
void channel_open_raw(struct channel *channel, struct link *link, int port, const char *addresses);
/* Like channel_end, but the client is not notified. */
void channel_mute(struct channel *channel);
/* false if the frame breaks the rules. */
bool channel_take(struct channel *channel, const struct frame *frame);
/* The node's side is over. The client still gets what has come. */
void channel_end(struct channel *channel);
/* Ends both sides at once, and frees what it holds. */
void channel_close(struct channel *channel);

/* ---- proxy.c ---- */

#define PASSWORD_BYTES 16
#define STILL_STARTING "the login does not get through"

struct tunnel {
    struct link link; /* first, see tunnel_of */
    size_t index;
    char *node;            /* as text, since json-c's objects can't be shared among threads */
    char *addresses;       /* as in FRAME_OPEN */
    char *owner;           /* the node's name and instance: another one needs another login */
    json_object *way;      /* what the provider has answered; NULL: it has not been asked */
    json_object *refusals; /* {port: {"errno", "reason"}}, if the last connection to the port has failed */
    bool is_ready;         /* the node runs, as far as is known */
    bool is_unseen;        /* its provider has not reached it */
    bool is_wanted;        /* a request waits for the link to be started */
    bool is_reserved;      /* a request is about to use it */
    bool has_failed;       /* a request has, for want of the link, and it has not come up since */
    int64_t expected_ms;   /* when requests were announced; 0: it need not start before them */
    size_t channel_count;  /* as of the last tidying */
};

struct tunnels {
    struct http_router router; /* first, see tunnels_of */
    tunnel_command_fn *command_of;
    void *user_data;
    pthread_mutex_t lock;   /* for all below; the thread holds it except while it waits */
    pthread_cond_t settled; /* a link may have come up or failed */
    struct tunnel **list;
    size_t count, capacity;
    json_object *by_address; /* {address: index in the list} */
    json_object *redirects;  /* {port: the one that the nodes' firewalls lead it to} */
    /* The proxy, which begins with the first request. */
    bool is_serving, is_stopping;
    pthread_t thread;
    int listener, waker, port;
    char password[2 * PASSWORD_BYTES + 1]; /* keeps other users of this machine out */
    struct channel *channels;
    size_t channel_count, channel_capacity;
    uint32_t last_number;
};

struct port_text {
    char digits[12];
};

static inline struct port_text port_text(int port)
{
    struct port_text text;
    snprintf(text.digits, sizeof text.digits, "%d", port);
    return text;
}

/* The caller holds the lock. */
int proxy_start(struct tunnels *tunnels, memories_error **error);
/* Closes the channels too. The caller does not hold the lock. */
void proxy_stop(struct tunnels *tunnels);

/* A node that is likely to be down gets no more time than its requests have. */
bool tunnel_is_likely_up(const struct tunnel *tunnel);
/* Whether requests wait for its link, before their own time limits begin. */
bool tunnel_is_logging_in(const struct tunnel *tunnel);

#endif
