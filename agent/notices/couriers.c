/* couriers.c - runs memories-courier, and keeps its receipts, see couriers.h */
#include "agent/notices/couriers.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/wait.h>

#include "agent/notices/notice.h"
#include "agent/notices/routes.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/base/fs.h"
#include "common/base/io.h"
#include "common/base/json.h"
#include "common/base/spawn.h"
#include "common/product/installation.h"

#define RECEIPT_BYTES 16
/* In real time. A sendmail without a queue, such as msmtp, talks to the next server itself. */
#define WEBHOOK_TIMEOUT_MS 30000
#define SENDMAIL_TIMEOUT_MS 60000

/* ---- Receipts ---- */

struct receipt {
    char text[RECEIPT_BYTES + 1];
};

static struct receipt receipt_of(const char *id, const char *route)
{
    struct receipt receipt;
    uint64_t hash = fnv1a_64(fnv1a_64(FNV1A_64_START, id, strlen(id)), route, strlen(route));
    snprintf(receipt.text, sizeof receipt.text, "%016" PRIx64, hash);
    return receipt;
}

int receipts_open(const char *directory)
{
    AUTO_FREE char *path = text_format("%s/receipts", directory);
    int receipts = path ? open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600) : -1;
    if (receipts >= 0) {
        posix_fallocate(receipts, 0, (off_t)COURIERS_MAX * RECEIPT_BYTES); /* for the time when the disk is full */
        fs_sync_name(path);
    }
    return receipts;
}

bool receipts_lock(int receipts)
{
    return flock(receipts, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK;
}

bool receipts_have(int receipts, const char *id, const char *route)
{
    char all[COURIERS_MAX][RECEIPT_BYTES];
    ssize_t length = pread(receipts, all, sizeof all, 0);
    struct receipt wanted = receipt_of(id, route);
    for (ssize_t place = 0; place < length / RECEIPT_BYTES; place++)
        if (memcmp(all[place], wanted.text, RECEIPT_BYTES) == 0)
            return true;
    return false;
}

/* ---- Couriers ---- */

/* NULL: no memory. */
static char *write_order(size_t place, int receipts, const char *route, json_object *delivery)
{
    char host[HOST_NAME_MAX + 1] = "";
    gethostname(host, sizeof host - 1);
    const char *address = route_address(route), *id = json_get_string(delivery, "id");
    json_object *notice = json_get(delivery, "notice");
    AUTO_FREE char *body = address ? notice_mail(notice, host, address) : notice_json(notice, host);
    AUTO_JSON json_object *order = body ? json_object_new_object() : NULL;
    int failed = json_set_string(order, "body", body) || json_set_string(order, "address", address) ||
                 json_set_string(order, "url", json_get_string(delivery, "url")) || json_set_string(order, "key", id) ||
                 json_set_int(order, "timeout_ms", address ? SENDMAIL_TIMEOUT_MS : WEBHOOK_TIMEOUT_MS) ||
                 json_set_string(order, "receipt", receipts < 0 ? NULL : receipt_of(id, route).text) ||
                 json_set_int(order, "receipt_offset", (int64_t)place * RECEIPT_BYTES);
    return failed ? NULL : json_write(order, JSON_C_TO_STRING_PLAIN);
}

static int run(struct courier *courier, const char *order, int receipts)
{
    AUTO_FREE char *program = text_format("%s/" COURIER_PROGRAM, installed_helpers().path);
    if (!program || !order)
        return ENOMEM;
    AUTO_FD int input = memory_file_new(order);
    int ends[2];
    if (input < 0 || pipe2(ends, O_CLOEXEC) != 0)
        return errno;
    const struct spawn spawn = { .program = program,
                                 .arguments = (const char *const[]){ COURIER_PROGRAM, NULL },
                                 .input = input,
                                 .output = ends[1],
                                 .errors = STDERR_FILENO,
                                 .held = receipts < 0 ? 0 : receipts,
                                 .apart = POSIX_SPAWN_SETSID };
    pid_t pid;
    int failed = spawn_start(&spawn, &pid);
    close(ends[1]);
    if (failed)
        close(ends[0]);
    else
        *courier = (struct courier){ .pid = pid, .output = ends[0] };
    return failed;
}

int courier_start(struct courier *courier, size_t place, int receipts, const char *route, json_object *delivery)
{
    AUTO_FREE char *order = write_order(place, receipts, route, delivery);
    return run(courier, order, receipts);
}

int courier_start_heartbeat(struct courier *courier, const char *url)
{
    AUTO_JSON json_object *order = json_build(JSON_TEXT("url", url), JSON_INT("timeout_ms", WEBHOOK_TIMEOUT_MS));
    AUTO_FREE char *text = order ? json_write(order, JSON_C_TO_STRING_PLAIN) : NULL;
    return run(courier, text, -1);
}

enum outcome courier_finish(struct courier *courier, char reason[static REASON_BYTES_MAX])
{
    ssize_t length = read(courier->output, reason, REASON_BYTES_MAX - 1);
    int status = -1;
    close(courier->output);
    waitpid(courier->pid, &status, 0);
    *courier = (struct courier){ 0 };
    if (length > 0) {
        reason[length] = '\0';
        reason[strcspn(reason, "\n")] = '\0';
    } else {
        snprintf(reason, REASON_BYTES_MAX, COURIER_PROGRAM " exited without reporting a reason (wait status %d)",
                 status);
    }
    int code = WIFEXITED(status) ? WEXITSTATUS(status) : OUTCOME_FAILED;
    return code == OUTCOME_DELIVERED || code == OUTCOME_REFUSED ? (enum outcome)code : OUTCOME_FAILED;
}
