/* series.c - the threads of one series, see series.h */
#include "server/worker/stac/series.h"

#include "common/base/clock.h"

#define THREADS_MAX 4 /* with the request's own */

struct series {
    struct sample *samples;
    size_t count;
    atomic_size_t next;
    atomic_bool is_refused; /* the question itself is wrong, as by a box that is too large */
};

static void *work(void *context)
{
    struct series *series = context;
    for (size_t i; !series->is_refused && (i = series->next++) < series->count;) {
        struct sample *sample = &series->samples[i];
        if (sample->is_done || (i && clock_monotonic_ms() >= sample->question->late_ms))
            continue;
        sample_measure(sample);
        if (sample->problem.status == 400)
            series->is_refused = true;
    }
    return NULL;
}

static bool is_for_next_page(const struct sample *sample)
{
    return !sample->is_done || sample->problem.status == 503 || sample->problem.status == 504;
}

size_t series_measure(struct sample *samples, size_t count)
{
    size_t open_count = 0;
    for (size_t i = 0; i < count; i++) {
        sample_recall(&samples[i]);
        open_count += !samples[i].is_done;
    }

    struct series series = { .samples = samples, .count = count };
    pthread_t helpers[THREADS_MAX - 1];
    size_t helper_count = 0;
    while (helper_count + 1 < open_count && helper_count + 1 < THREADS_MAX &&
           pthread_create(&helpers[helper_count], NULL, work, &series) == 0)
        helper_count++;
    work(&series);
    while (helper_count)
        pthread_join(helpers[--helper_count], NULL);

    size_t done_count = count ? 1 : 0;
    while (done_count < count && !is_for_next_page(&samples[done_count]))
        done_count++;
    return done_count;
}
