/* place.c - the case of the slot `objects`, at the address that the user gives */
#include <string.h>

#include "core/base/cleanup.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "operations/place/provided.h"
#include "sdk/check/check.h"

#define WRITERS 8
#define PAGE_OBJECTS 2
#define FILE_BYTES ((17u << 20) + 1) /* more than the part of any known service */

/* In the order of a listing. The last one begins like the folder, and is not in it. */
static const char *const relative_names[] = { "list/10", "list/9", "list/Z", "list/a/b/c", "list/z.-_", "listed" };
#define NAMES ARRAY_COUNT(relative_names)

struct survey {
    struct check *check;
    struct place *place;
    char *folder, *names[NAMES], *file;
    unsigned char *noise; /* FILE_BYTES */
    struct place_request requests[WRITERS];
};

static bool holds(struct survey *survey, bool condition, const char *fault)
{
    if (!condition)
        check_fail(survey->check, "objects", "see \"Objects\" in documents.md", "%s", fault);
    return condition;
}

static bool succeeds(struct survey *survey, memories_error *error)
{
    bool is_good = !error;
    if (error)
        check_judge_error(survey->check, "objects", error);
    return is_good;
}

/* The answers are in survey->requests until the next call. */
static bool send_all(struct survey *survey, const struct place_request *requests, size_t count)
{
    memories_error *error = NULL;
    place_requests_clear(survey->requests, WRITERS);
    memcpy(survey->requests, requests, count * sizeof *requests);
    place_send(survey->place, survey->requests, count, (struct place_limits){ 0 }, &error);
    return succeeds(survey, error);
}

static bool send_one(struct survey *survey, enum place_verb verb, const char *name)
{
    return send_all(survey, &(struct place_request){ .verb = verb, .name = name, .file = survey->file }, 1);
}

/* The first object is empty, and each further one is longer. */
static size_t bytes_of(size_t index)
{
    return index * 1001;
}

static bool send_for_names(struct survey *survey, enum place_verb verb)
{
    struct place_request requests[NAMES];
    for (size_t i = 0; i < NAMES; i++)
        requests[i] = (struct place_request){
            .verb = verb, .name = survey->names[i], .content = survey->noise, .content_bytes = bytes_of(i)
        };
    return send_all(survey, requests, NAMES);
}

static bool is_noise(const struct survey *survey, const void *bytes, size_t count, size_t expected_count)
{
    return bytes && count == expected_count && !memcmp(bytes, survey->noise, count);
}

static bool try_absent(struct survey *survey)
{
    const struct place_request *answer = survey->requests;
    return send_one(survey, PLACE_GET, survey->names[0]) &&
           holds(survey, answer->outcome == PLACE_ABSENT, "get finds an object that does not exist") &&
           send_one(survey, PLACE_DOWNLOAD, survey->names[0]) &&
           holds(survey, answer->outcome == PLACE_ABSENT, "download finds an object that does not exist") &&
           send_one(survey, PLACE_LIST, survey->folder) &&
           holds(survey, !answer->object_count, "list finds objects that do not exist") &&
           send_one(survey, PLACE_DELETE, survey->names[0]);
}

static bool try_race(struct survey *survey)
{
    struct place_request requests[WRITERS];
    for (size_t i = 0; i < WRITERS; i++)
        requests[i] = (struct place_request){
            .verb = PLACE_CREATE, .name = survey->names[0], .content = survey->noise, .content_bytes = i + 1
        };
    if (!send_all(survey, requests, WRITERS))
        return false;
    size_t winners = 0;
    for (size_t i = 0; i < WRITERS; i++)
        winners += survey->requests[i].outcome == PLACE_DONE;
    return holds(survey, winners == 1, "of several creations of one name, not exactly one is done") &&
           send_one(survey, PLACE_DELETE, survey->names[0]);
}

static bool try_contents(struct survey *survey)
{
    bool is_good = send_for_names(survey, PLACE_CREATE) && send_for_names(survey, PLACE_GET);
    for (size_t i = 0; is_good && i < NAMES; i++)
        is_good =
            holds(survey, is_noise(survey, survey->requests[i].found, survey->requests[i].found_bytes, bytes_of(i)),
                  "get does not give the bytes that were created");
    return is_good;
}

static bool try_pages(struct survey *survey)
{
    const struct place_request *listing = survey->requests;
    bool is_good =
        send_one(survey, PLACE_LIST, survey->folder) &&
        holds(survey, listing->object_count == NAMES - 1, "the pages of a list do not have each object once");
    for (size_t i = 0; is_good && i < listing->object_count; i++) {
        const struct place_object *object = &listing->objects[i];
        is_good = holds(survey, !strcmp(object->name, survey->names[i]) && object->bytes == (int64_t)bytes_of(i),
                        "list gives a wrong name or size");
    }
    return is_good;
}

static bool write_file(struct survey *survey, const void *bytes, size_t count)
{
    memories_error *error = NULL;
    file_write(survey->file, bytes, count, 0600, false, &error);
    return succeeds(survey, error);
}

/* Both directions replace what is there. */
static bool try_file(struct survey *survey, size_t bytes)
{
    static const char former[] = "the former content";
    if (!write_file(survey, survey->noise, bytes) || !send_one(survey, PLACE_UPLOAD, survey->names[1]) ||
        !write_file(survey, former, sizeof former) || !send_one(survey, PLACE_DOWNLOAD, survey->names[1]))
        return false;
    size_t count = 0;
    AUTO_FREE char *found = file_read(survey->file, FILE_BYTES, &count, NULL);
    return holds(survey, is_noise(survey, found, count, bytes), "download does not give the file that was uploaded");
}

static void try_all(struct survey *survey)
{
    memories_error *error = NULL;
    place_probe(survey->place, (struct place_limits){ 0 }, &error);
    if (!succeeds(survey, error))
        return;
    bool is_good = try_absent(survey) && try_race(survey) && try_contents(survey) && try_pages(survey) &&
                   try_file(survey, FILE_BYTES) && try_file(survey, 1) && try_file(survey, 0);
    if (send_for_names(survey, PLACE_DELETE) && is_good)
        try_absent(survey);
}

static bool prepare(struct survey *survey)
{
    uint32_t mark = arc4random();
    survey->folder = text_format(PLACE_PROBE_PREFIX "%08x/list/", mark);
    survey->file = text_format("%s/object", survey->check->subject->state_dir);
    survey->noise = malloc(FILE_BYTES);
    bool is_whole = survey->folder && survey->file && survey->noise;
    for (size_t i = 0; is_whole && i < NAMES; i++)
        is_whole = (survey->names[i] = text_format(PLACE_PROBE_PREFIX "%08x/%s", mark, relative_names[i]));
    if (!is_whole)
        return check_no_memory(survey->check);
    arc4random_buf(survey->noise, FILE_BYTES);
    return true;
}

static bool open_place(struct survey *survey)
{
    const struct check *check = survey->check;
    const struct place_provider provider = { check->plugin, check->environment, check->subject->state_dir,
                                             PAGE_OBJECTS };
    const char *address = check->subject->address;
    AUTO_FREE char *scheme = strndup(address, strcspn(address, ":"));
    if (!scheme)
        return check_no_memory(survey->check);
    if (!holds(survey, json_has_string(json_get(check->plugin->description, "schemes"), scheme),
               "the \"schemes\" of its description lack that of the address"))
        return false;
    memories_error *error = NULL;
    survey->place = place_open_provided(&provider, address, &error);
    return succeeds(survey, error);
}

void case_place(struct check *check)
{
    struct survey survey = { .check = check };
    if (!check->subject->address)
        check_skip(check, "name a place to try: --address");
    else if (prepare(&survey) && open_place(&survey))
        try_all(&survey);
    place_requests_clear(survey.requests, WRITERS);
    place_close(survey.place);
    for (size_t i = 0; i < NAMES; i++)
        free(survey.names[i]);
    free(survey.folder);
    free(survey.file);
    free(survey.noise);
}
