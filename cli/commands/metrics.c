/* metrics.c - the command metrics: measurements of the nodes, as text or as charts */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "cli/command.h"
#include "cli/report.h"
#include "cli/terminal/plot.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/when.h"
#include "common/base/cleanup.h"
#include "common/product/wrap.h"

/* The defaults of memories_metrics_get. Charts need to know them. */
enum { DEFAULT_SPAN_S = 3600, DEFAULT_PERIOD_S = 300 };
/* A young deployment's time is divided into so many periods. Each has to hold a sample of every node, or sums would
 * jump; nodes on this machine take one every five seconds. */
enum { YOUNG_PERIODS = 60, YOUNG_PERIOD_MIN_S = 6 };
enum { PLOT_ROWS = 6, PLOT_COLUMNS_MAX = 110 };

/* What is asked for. */
struct span {
    const char *start_time;  /* NULL: the default */
    uint32_t period_seconds; /* 0: the default */
    bool is_fitted; /* the period is not the user's choice, and may be shorter than the time between two samples */
    char created_at[WHEN_TEXT_BYTES];
};

/* A chart of the last hour would have one dot of a deployment that is a minute old. So it begins with the deployment.
 */
static void fit_span(struct program *program, struct span *span)
{
    const struct settings *settings = &program->settings;
    memories_deployment *deployment = memories_show(program->context, settings->arguments[0], NULL);
    const char *created_at = deployment ? memories_deployment_created_at(deployment) : NULL;
    time_t created = created_at ? when_seconds(created_at) : -1;
    memories_deployment_free(deployment);
    time_t age = (settings->end_time ? when_seconds(settings->end_time) : time(NULL)) - created;
    if (created < 0 || age <= 0 || age >= DEFAULT_SPAN_S || !when_format(created, span->created_at))
        return;
    span->start_time = span->created_at;
    span->is_fitted = !span->period_seconds;
    if (span->is_fitted)
        span->period_seconds =
            age / YOUNG_PERIODS > YOUNG_PERIOD_MIN_S ? (uint32_t)(age / YOUNG_PERIODS) : YOUNG_PERIOD_MIN_S;
}

/* How far apart two points are if none is missing between them. */
static unsigned find_distance(const struct span *span, const struct plot_point *points, size_t count)
{
    if (!span->is_fitted)
        return span->period_seconds ? span->period_seconds : DEFAULT_PERIOD_S;
    time_t least = DEFAULT_PERIOD_S;
    for (size_t i = 1; i < count; i++)
        if (points[i].at - points[i - 1].at < least)
            least = points[i].at - points[i - 1].at;
    return (unsigned)least;
}

static void print_points(const memories_metrics *metrics, size_t metric)
{
    size_t count = memories_metrics_point_count(metrics, metric);
    printf("\n%s:\n", memories_metrics_name(metrics, metric));
    for (size_t i = 0; i < count; i++) {
        char value[32];
        plot_number(value, memories_metrics_value(metrics, metric, i));
        printf("  %s: %s %s\n", memories_metrics_timestamp(metrics, metric, i), value,
               memories_metrics_unit(metrics, metric, i));
    }
    if (!count)
        puts("  no measurements in this period");
}

/* Prints the lowest, mean, highest and last value. */
static void print_summary(const struct plot_point *points, size_t count, const char *unit)
{
    double low = points[0].value, high = low, sum = 0;
    for (size_t i = 0; i < count; i++) {
        low = points[i].value < low ? points[i].value : low;
        high = points[i].value > high ? points[i].value : high;
        sum += points[i].value;
    }
    char texts[4][32];
    plot_number(texts[0], low);
    plot_number(texts[1], sum / (double)count);
    plot_number(texts[2], high);
    plot_number(texts[3], points[count - 1].value);
    wrap_printf(stdout, "  lowest %s, mean %s, highest %s, last %s %s\n", texts[0], texts[1], texts[2], texts[3], unit);
}

static int plot_metric(const struct program *program, const struct span *span, const memories_metrics *metrics,
                       size_t metric)
{
    const struct settings *settings = &program->settings;
    size_t count = memories_metrics_point_count(metrics, metric);
    if (!count) {
        print_points(metrics, metric);
        return EXIT_OK;
    }
    AUTO_FREE struct plot_point *points = calloc(count, sizeof *points);
    if (!points)
        return report_no_memory(program);
    for (size_t i = 0; i < count; i++)
        points[i] = (struct plot_point){ when_seconds(memories_metrics_timestamp(metrics, metric, i)),
                                         memories_metrics_value(metrics, metric, i) };
    time_t end = settings->end_time ? when_seconds(settings->end_time) : time(NULL);
    unsigned columns = screen_columns(stdout);
    struct plot plot = {
        .points = points,
        .count = count,
        .start = span->start_time ? when_seconds(span->start_time) : end - DEFAULT_SPAN_S,
        .end = end,
        .period_seconds = find_distance(span, points, count),
        .columns = columns < PLOT_COLUMNS_MAX ? columns : PLOT_COLUMNS_MAX,
        .rows = PLOT_ROWS,
        .unicode = screen_unicode(),
    };
    const char *unit = memories_metrics_unit(metrics, metric, 0);
    printf("\n%s%s%s (%s):\n", screen_colour(stdout, COLOUR_BOLD), memories_metrics_name(metrics, metric),
           screen_colour(stdout, COLOUR_NONE), unit);
    int failed = plot_draw(stdout, &plot);
    print_summary(points, count, unit);
    return failed ? report_no_memory(program) : EXIT_OK;
}

static int print_metrics(const struct program *program, const struct span *span, const memories_metrics *metrics)
{
    int code = EXIT_OK;
    puts("Monitoring Metrics:");
    for (size_t i = 0; code == EXIT_OK && i < memories_metrics_count(metrics); i++) {
        if (program_has(program, OPTION_PLOT))
            code = plot_metric(program, span, metrics, i);
        else
            print_points(metrics, i);
    }
    return code;
}

int run_metrics(struct program *program)
{
    const struct settings *settings = &program->settings;
    memories_error *error = NULL;
    struct span span = { .start_time = settings->start_time, .period_seconds = settings->period_seconds };
    if (program_has(program, OPTION_PLOT) && !span.start_time)
        fit_span(program, &span);
    memories_metrics *metrics =
        memories_metrics_get(program->context, settings->arguments[0], program_values(program, OPTION_METRIC),
                             span.start_time, settings->end_time, span.period_seconds, &error);
    if (!metrics)
        return report_error(program, error);
    int code = program_has(program, OPTION_JSON) ? print_document(program, memories_metrics_json(metrics), NULL)
                                                 : print_metrics(program, &span, metrics);
    memories_metrics_free(metrics);
    return code;
}
