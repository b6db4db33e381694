/* transfer.c - the input, the output and the report of a transfer, see transfer.h */
#include "server/transfer/transfer.h"

#include "common/base/io.h"
#include "common/base/json.h"

/* The report must not grow with the data. */
#define LEFT_OUT_KINDS_MAX 50

int source_read(const struct source *source, void *into, size_t count, uint64_t at, struct problem *problem)
{
    if (at > source->bytes || count > source->bytes - at)
        return FAIL(problem, "the input ends unexpectedly");

    ssize_t got = read_all_at(source->fd, into, count, source->offset + at);
    if (got < 0)
        return FAIL(problem, "can't read the data: %m");
    return (size_t)got == count ? 0 : FAIL(problem, "the file was truncated while it was being read");
}

int output_write(FILE *output, const void *bytes, size_t count, struct problem *problem)
{
    if (count && fwrite(bytes, count, 1, output) != 1)
        return FAIL(problem, "can't write the converted data: %m");
    return 0;
}

int transfer_leave_out(struct transfer *transfer, const char *kind, int64_t count, struct problem *problem)
{
    json_object *kinds = json_ensure_object(transfer->report, "left_out");
    if (!kinds)
        return problem_no_memory(problem);

    if (!json_get(kinds, kind) && json_object_object_length(kinds) >= LEFT_OUT_KINDS_MAX)
        kind = "files in other locations";
    return json_set_int(kinds, kind, json_get_int(kinds, kind, 0) + count) ? problem_no_memory(problem) : 0;
}

int transfer_advise(struct transfer *transfer, const char *kind, const char *advice, struct problem *problem)
{
    if (transfer_leave_out(transfer, kind, 1, problem))
        return problem->status;
    if (!advice || json_get_int(json_get(transfer->report, "left_out"), kind, 0) != 1)
        return 0;

    json_object *all = json_ensure_object(transfer->report, "advice");
    return json_set_string(all, kind, advice) ? problem_no_memory(problem) : 0;
}

int transfer_path(const struct transfer *transfer, const char *name, char path[PATH_MAX], struct problem *problem)
{
    if (snprintf(path, PATH_MAX, "%s/%s", transfer->scratch, name) >= PATH_MAX)
        return FAIL(problem, "--scratch: the path is too long");
    return 0;
}
