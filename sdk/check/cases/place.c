/* place.c - the case of the slot `objects`, at the address that the user gives */
#include <string.h>

#include "core/base/error.h"
#include "core/base/file.h"
#include "operations/place/backend.h"
#include "sdk/check/check.h"

#define WRITERS 8
#define PAGE_OBJECTS 2
#define FILE_BYTES ((17u << 20) + 1) /* more than the part of any known service */

/* In the order of a listing. The last one begins like the folder, and is not in it. */
static const char *const relative_names[] = { "list/10", "list/9", "list/Z", "list/a/b/c", "list/z.-_", "listed" };
#define NAMES ARRAY_COUNT(relative_names)

struct trial {
    struct check *check;
    struct place *place;
    char *folder, *names[NAMES], *file;
    unsigned char *noise; /* FILE_BYTES */
    struct place_request requests[WRITERS];
};

static bool holds(struct trial *trial, bool condition, const char *fault)
{
    return condition || check_fail(trial->check, "objects", "see \"Objects\" in documents.md", "%s", fault);
}

static bool succeeds(struct trial *trial, memories_error *error)
{
    bool is_good = !error;
    if (error)
        check_judge_error(trial->check, "objects", error);
    return is_good;
}

/* The answers are in trial->requests until the next call. */
static bool send_all(struct trial *trial, const struct place_request *requests, size_t count)
{
    memories_error *error = NULL;
    place_requests_clear(trial->requests, WRITERS);
    memcpy(trial->requests, requests, count * sizeof *requests);
    place_send(trial->place, trial->requests, count, (struct place_limits){ 0 }, &error);
    return succeeds(trial, error);
}

static bool send_one(struct trial *trial, enum place_verb verb, const char *name)
{
    return send_all(trial, &(struct place_request){ .verb = verb, .name = name, .file = trial->file }, 1);
}

/* The first object is empty, and each further one is longer. */
static size_t bytes_of(size_t index)
{
    return index * 1001;
}

static bool send_for_names(struct trial *trial, enum place_verb verb)
{
    struct place_request requests[NAMES];
    for (size_t i = 0; i < NAMES; i++)
        requests[i] = (struct place_request){
            .verb = verb, .name = trial->names[i], .content = trial->noise, .content_bytes = bytes_of(i)
        };
    return send_all(trial, requests, NAMES);
}

static bool is_noise(const struct trial *trial, const void *bytes, size_t count, size_t expected_count)
{
    return bytes && count == expected_count && !memcmp(bytes, trial->noise, count);
}

static bool try_absent(struct trial *trial)
{
    const struct place_request *answer = trial->requests;
    return send_one(trial, PLACE_GET, trial->names[0]) &&
           holds(trial, answer->outcome == PLACE_ABSENT, "the operation `get` finds an object that does not exist") &&
           send_one(trial, PLACE_DOWNLOAD, trial->names[0]) &&
           holds(trial, answer->outcome == PLACE_ABSENT,
                 "the operation `download` finds an object that does not exist") &&
           send_one(trial, PLACE_LIST, trial->folder) &&
           holds(trial, !answer->object_count, "the operation `list` finds objects that do not exist") &&
           send_one(trial, PLACE_DELETE, trial->names[0]);
}

static bool try_race(struct trial *trial)
{
    struct place_request requests[WRITERS];
    for (size_t i = 0; i < WRITERS; i++)
        requests[i] = (struct place_request){
            .verb = PLACE_CREATE, .name = trial->names[0], .content = trial->noise, .content_bytes = i + 1
        };
    if (!send_all(trial, requests, WRITERS))
        return false;
    size_t winners = 0;
    for (size_t i = 0; i < WRITERS; i++)
        winners += trial->requests[i].outcome == PLACE_DONE;
    return holds(trial, winners == 1,
                 "when several writers create an object with the same name, exactly one must succeed, but "
                 "none or several did") &&
           send_one(trial, PLACE_DELETE, trial->names[0]);
}

static bool try_contents(struct trial *trial)
{
    bool is_good = send_for_names(trial, PLACE_CREATE) && send_for_names(trial, PLACE_GET);
    for (size_t i = 0; is_good && i < NAMES; i++)
        is_good = holds(trial, is_noise(trial, trial->requests[i].found, trial->requests[i].found_bytes, bytes_of(i)),
                        "the operation `get` does not return the bytes that were stored");
    return is_good;
}

static bool try_pages(struct trial *trial)
{
    const struct place_request *listing = trial->requests;
    bool is_good = send_one(trial, PLACE_LIST, trial->folder) &&
                   holds(trial, listing->object_count == NAMES - 1,
                         "the pages that the operation `list` returns do not contain each object exactly once");
    for (size_t i = 0; is_good && i < listing->object_count; i++) {
        const struct place_object *object = &listing->objects[i];
        is_good = holds(trial, !strcmp(object->name, trial->names[i]) && object->bytes == (int64_t)bytes_of(i),
                        "the operation `list` returns a wrong name or size");
    }
    return is_good;
}

static bool write_file(struct trial *trial, const void *bytes, size_t count)
{
    memories_error *error = NULL;
    file_write(trial->file, bytes, count, 0600, false, &error);
    return succeeds(trial, error);
}

/* Both directions replace what is there. */
static bool try_file(struct trial *trial, size_t bytes)
{
    static const char former[] = "the previous content";
    if (!write_file(trial, trial->noise, bytes) || !send_one(trial, PLACE_UPLOAD, trial->names[1]) ||
        !write_file(trial, former, sizeof former) || !send_one(trial, PLACE_DOWNLOAD, trial->names[1]))
        return false;
    size_t count = 0;
    AUTO_FREE char *found = file_read(trial->file, FILE_BYTES, &count, NULL);
    return holds(trial, is_noise(trial, found, count, bytes),
                 "the operation `download` does not return the file that was uploaded");
}

static void try_all(struct trial *trial)
{
    memories_error *error = NULL;
    place_probe(trial->place, (struct place_limits){ 0 }, &error);
    if (!succeeds(trial, error))
        return;
    bool is_good = try_absent(trial) && try_race(trial) && try_contents(trial) && try_pages(trial) &&
                   try_file(trial, FILE_BYTES) && try_file(trial, 1) && try_file(trial, 0);
    if (send_for_names(trial, PLACE_DELETE) && is_good)
        try_absent(trial);
}

static bool prepare(struct trial *trial)
{
    uint32_t mark = arc4random();
    trial->folder = text_format(PLACE_PROBE_PREFIX "%08x/list/", mark);
    trial->file = text_format("%s/object", trial->check->subject->state_dir);
    trial->noise = malloc(FILE_BYTES);
    bool is_whole = trial->folder && trial->file && trial->noise;
    for (size_t i = 0; is_whole && i < NAMES; i++)
        is_whole = (trial->names[i] = text_format(PLACE_PROBE_PREFIX "%08x/%s", mark, relative_names[i]));
    if (!is_whole)
        return check_no_memory(trial->check);
    arc4random_buf(trial->noise, FILE_BYTES);
    return true;
}

static bool open_place(struct trial *trial)
{
    const struct check *check = trial->check;
    const struct place_provider provider = { check->plugin, check->environment, check->subject->state_dir,
                                             PAGE_OBJECTS };
    const char *address = check->subject->address;
    AUTO_FREE char *scheme = strndup(address, strcspn(address, ":"));
    if (!scheme)
        return check_no_memory(trial->check);
    if (!holds(trial, json_has_string(json_get(check->plugin->description, "schemes"), scheme),
               "the URL scheme of the storage address is not listed under \"schemes\" in the plugin's "
               "description"))
        return false;
    memories_error *error = NULL;
    trial->place = place_open_provided(&provider, address, &error);
    return succeeds(trial, error);
}

void case_place(struct check *check)
{
    struct trial trial = { .check = check };
    if (!check->subject->address)
        check_skip(check, "specify a storage location to test with --address");
    else if (prepare(&trial) && open_place(&trial))
        try_all(&trial);
    place_requests_clear(trial.requests, WRITERS);
    place_close(trial.place);
    for (size_t i = 0; i < NAMES; i++)
        free(trial.names[i]);
    free(trial.folder);
    free(trial.file);
    free(trial.noise);
}
