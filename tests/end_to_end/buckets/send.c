/*
 * send.c - sends requests to a place side by side, and prints their answers
 *
 *     send [-i PLUGIN] [-t TIMEOUT_MS] [-m] ADDRESS REQUEST…
 *
 * A request is: create NAME TEXT, get NAME, list FOLDER LIMIT, delete NAME, upload NAME FILE or download NAME FILE.
 * Without any, the place is probed. -i isolates a plugin, and -m prints the peak of memory in MB last.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>

#include "core/base/error.h"
#include "operations/place/place.h"

static char **parse(char **words, struct place_request *request)
{
    static const char *const verbs[] = { "create", "get", "list", "delete", "upload", "download" };
    while (strcmp(verbs[request->verb], words[0]) != 0)
        if (++request->verb == ARRAY_COUNT(verbs))
            exit(2);
    request->name = words[1];
    if (request->verb == PLACE_GET || request->verb == PLACE_DELETE)
        return words + 2;
    if (request->verb == PLACE_CREATE) {
        request->content = words[2];
        request->content_bytes = strlen(words[2]);
    } else if (request->verb == PLACE_LIST) {
        request->limit = strtoul(words[2], NULL, 10);
    } else {
        request->file = words[2];
    }
    return words + 3;
}

/* An object of a list is NAME:BYTES:AGE_IN_HOURS. */
static void print(const struct place_request *request)
{
    static const char *const outcomes[] = { "unknown", "done", "exists", "absent" };
    printf("%s", outcomes[request->outcome]);
    if (request->found_bytes)
        printf(" %s", request->found);
    for (size_t i = 0; i < request->object_count; i++) {
        const struct place_object *object = &request->objects[i];
        printf(" %s:%" PRId64 ":%" PRId64, object->name, object->bytes,
               (request->now_ms - object->modified_ms) / 3600000);
    }
    putchar('\n');
}

static void send_all(struct place *place, char **words, struct place_limits limits, memories_error **error)
{
    struct place_request requests[100] = { 0 };
    size_t count = 0;
    while (*words && count < ARRAY_COUNT(requests))
        words = parse(words, &requests[count++]);
    int failed = count ? place_send(place, requests, count, limits, error) : place_probe(place, limits, error);
    for (size_t i = 0; !failed && i < count; i++)
        print(&requests[i]);
    place_requests_clear(requests, count);
}

int main(int argc, char **argv)
{
    memories_error *error = NULL;
    memories_context *context = memories_context_new(NULL, &error);
    struct place_limits limits = { 0 };
    bool tells_memory = false;
    for (int option; !error && (option = getopt(argc, argv, "+i:t:m")) != -1;) {
        if (option == 'i')
            memories_isolate_plugin(context, optarg, &error);
        if (option == 't')
            limits.timeout_ms = strtoll(optarg, NULL, 10);
        tells_memory |= option == 'm';
    }
    struct place *place = error ? NULL : place_open(context, argv[optind], &error);
    if (place)
        send_all(place, argv + optind + 1, limits, &error);
    place_close(place);
    memories_context_free(context);

    struct rusage usage;
    if (tells_memory && !getrusage(RUSAGE_SELF, &usage))
        printf("%ld\n", usage.ru_maxrss * 1024 / 1000000);
    if (!error)
        return EXIT_SUCCESS;
    AUTO_FREE char *text = memories_error_text(error);
    fprintf(stderr, "%s\n", text ? text : "memory ran out");
    memories_error_free(error);
    return EXIT_FAILURE;
}
