/*
 * link.h - the command that runs node/scripts/relay.py on one node, and the frames that go through it
 *
 * A frame is its kind in one byte, a channel's number and the length of its data in four bytes each, big-endian, and
 * the data. Each channel is one TCP connection. Nothing here blocks or locks.
 */
#ifndef OPERATIONS_TUNNEL_LINK_H
#define OPERATIONS_TUNNEL_LINK_H

#include <stdint.h>
#include <sys/types.h>

#include "common/base/buffer.h"

#define FRAME_BYTES_MAX 65536
/* Each side sends at most a window of a channel's bytes that the other has not passed on. So a program that does not
 * read holds up no other channel. */
#define CREDIT_BYTES 262144
#define WINDOW_BYTES (8 * CREDIT_BYTES)

enum frame_kind {
    FRAME_OPEN = 'O',    /* to the relay: "MANNER PORT ADDRESS…" */
    FRAME_OPENED = 'Y',  /* from it */
    FRAME_REFUSED = 'R', /* from it, with "ERRNO REASON" */
    FRAME_DATA = 'D',
    FRAME_CREDIT = 'W', /* CREDIT_BYTES were passed on */
    FRAME_CLOSE = 'C',
};

struct frame {
    enum frame_kind kind;
    uint32_t channel;
    const char *data;
    size_t length;
};

enum link_state { LINK_DOWN, LINK_STARTING, LINK_UP };

/* Begins with zeros. */
struct link {
    enum link_state state;
    pid_t pid;
    int fd;        /* the command's standard input and output */
    int errors_fd; /* its standard error, while it starts; or -1 */
    struct buffer in, out;
    struct buffer messages; /* the end of its standard error */
    char *problem;          /* why it went down; NULL: it has not, or has come up since */
    int failures;           /* starts in a row that have failed */
    int64_t since_ms;       /* when it was started, or went down */
};

/* Each of these three takes the link down if it fails. */
void link_start(struct link *link, const char *const *command);
/* Sends what it can of the frames that wait. */
void link_flush(struct link *link);
/* Reads what has come. on_frame returns false for a frame that breaks the rules. */
void link_receive(struct link *link, bool (*on_frame)(const struct frame *frame, void *user_data), void *user_data);

void link_send(struct link *link, const struct frame *frame);
/* Ends the command. problem: copied; NULL: it is only not needed any more. */
void link_stop(struct link *link, const char *problem);
/* Whether it is down, and the pause after its last failure is over. */
bool link_may_start(const struct link *link);

#endif
