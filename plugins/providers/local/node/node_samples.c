/* node_samples.c - reads the samples that a supervisor has written, see node_client.h */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

#include "plugins/providers/local/node/base.h"

/* A sample is a line of eight numbers. The header, and lines that a full disk has cut, are ignored. */
static bool parse_sample(const char *line, struct node_sample *sample)
{
    int64_t *const fields[] = { &sample->time_ms,
                                &sample->run_ms,
                                &sample->cpu_ns,
                                &sample->memory_bytes,
                                &sample->disk_read_bytes,
                                &sample->disk_write_bytes,
                                &sample->network_receive_bytes,
                                &sample->network_send_bytes };
    for (size_t i = 0; i < ARRAY_COUNT(fields); i++) {
        char *end;
        *fields[i] = strtoll(line, &end, 10);
        if (end == line || *end != (i + 1 < ARRAY_COUNT(fields) ? ' ' : '\n'))
            return false;
        line = end;
    }
    return true;
}

/* Non-zero: `each` has ended the reading. */
static int read_samples(FILE *file, int64_t start_ms, int64_t end_ms, node_sample_fn *each, void *context)
{
    AUTO_FREE char *line = NULL;
    size_t size = 0;
    int stop = 0;
    while (!stop && getline(&line, &size, file) > 0) {
        struct node_sample sample;
        if (parse_sample(line, &sample) && sample.time_ms >= start_ms && sample.time_ms < end_ms)
            stop = each(context, &sample);
    }
    return stop;
}

static bool same_file(FILE *left, FILE *right)
{
    struct stat a, b;
    return left && right && !fstat(fileno(left), &a) && !fstat(fileno(right), &b) && a.st_dev == b.st_dev &&
           a.st_ino == b.st_ino;
}

static FILE *open_file_in(int directory, const char *name)
{
    int fd = openat(directory, name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    FILE *file = fd < 0 ? NULL : fdopen(fd, "r");
    if (fd >= 0 && !file)
        close(fd);
    return file;
}

int32_t node_metrics_read(const char *directory, int64_t start_ms, int64_t end_ms, node_sample_fn *each, void *context,
                          struct problem *error)
{
    AUTO_FD int opened = open(directory, O_PATH | O_DIRECTORY | O_CLOEXEC);
    if (opened < 0)
        return problem_set_errno(error, errno, "can't use the node's directory %s", directory);
    AUTO_FILE FILE *present = open_file_in(opened, NODE_METRICS_FILE);
    AUTO_FILE FILE *former = open_file_in(opened, NODE_METRICS_FILE ".1");
    if (same_file(present, former)) { /* the file was rotated in between, so that the first one is the former */
        fclose(present);
        present = open_file_in(opened, NODE_METRICS_FILE);
    }
    int stop = former ? read_samples(former, start_ms, end_ms, each, context) : 0;
    if (!stop && present)
        read_samples(present, start_ms, end_ms, each, context);
    return MEMORIES_OK;
}
