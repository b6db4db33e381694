/* editing.c - changes that depend on what the space holds, see api.h */
#include "server/api/api.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/clock.h"
#include "common/base/utf8.h"
#include "server/notes/note.h"

#define EXAMPLE_BYTES 200
#define CONFLICT_TIMEOUT_MS 20000

static int catch_up(struct request *request)
{
    const struct api *api = request->context;
    return log_catch_up(api->log, REVISION_LATEST, &request->problem);
}

static int too_many_conflicts(struct problem *problem)
{
    return problem_set(problem, 409, "conflict", "other clients have kept changing the same memory for %d s; try again",
                       CONFLICT_TIMEOUT_MS / 1000);
}

/* ---- A part of one note ---- */

struct draft {
    const struct edit *edit;
    struct arena *arena;
    struct change change;
    bool is_unchanged;
};

static int check_expectation(const struct edit *edit, int64_t revision, struct problem *problem)
{
    const struct change change = { .note.id = edit->id, .expected = edit->expected };
    return store_check_expectation(&change, revision, problem);
}

static int draft_from_note(const struct note *note, void *context, struct problem *problem)
{
    struct draft *draft = context;
    const struct edit *edit = draft->edit;
    struct note *patched = &draft->change.note;
    if (check_expectation(edit, note->revision, problem))
        return problem->status;
    for (size_t i = 0; i < edit->patch_count; i++) {
        if (note_patch(i ? patched : note, edit->patches[i], draft->arena, patched, problem))
            return problem->status;
        patched->id = edit->id; /* the patch may have null for it */
    }
    draft->change.expected = note->revision;
    draft->is_unchanged = note_is_equal(note, patched);
    return 0;
}

static int make_draft(struct request *request, struct draft *draft)
{
    const struct api *api = request->context;
    const struct edit *edit = draft->edit;
    struct problem *problem = &request->problem;
    int status = store_get(api->store, request->space, edit->id, draft_from_note, draft, problem);
    if (status != 404)
        return status;
    if (check_expectation(edit, 0, problem) || !edit->may_create)
        return problem->status;
    struct json_span whole = edit->patches[edit->patch_count - 1];
    draft->change.expected = EXPECT_ABSENT;
    return note_parse(whole.bytes, whole.length, draft->arena, &draft->change.note, problem);
}

int api_edit_note(struct request *request, const struct edit *edit, struct receipt *receipt)
{
    const struct api *api = request->context;
    for (int64_t began_ms = clock_monotonic_ms(); clock_monotonic_ms() - began_ms < CONFLICT_TIMEOUT_MS;) {
        AUTO_ARENA struct arena arena = { 0 };
        struct draft draft = { .edit = edit, .arena = &arena };
        struct change *change = &draft.change;
        if (catch_up(request) || make_draft(request, &draft))
            return request->problem.status;
        change->note.space = request->space;
        change->note.id = edit->id;
        *receipt =
            (struct receipt){ edit->id, change->expected, change->expected != EXPECT_ABSENT, draft.is_unchanged };
        int status = draft.is_unchanged ? 0 : log_change(api->log, change, 1, &receipt->revision, &request->problem);
        if (status != 412)
            return status;
    }
    return too_many_conflicts(&request->problem);
}

/* ---- A note that may be there already ---- */

/* The id stays NULL if there is none. */
static int find_original(struct request *request, const struct note *note, int64_t revision, struct receipt *receipt)
{
    const struct api *api = request->context;
    struct note original;
    if (log_catch_up(api->log, revision, &request->problem) || api_find_duplicate(request, note, &original))
        return request->problem.status;
    *receipt = (struct receipt){ original.id, original.revision, .existed = true, .is_unchanged = true };
    return 0;
}

/* Several clients may have written the same at once, and no condition of the log can prevent that. Each sees those that
 * came before it, so all but the first withdraw. A withdrawal that fails may still be made, so the receipt is that of
 * the first in any case. */
static void withdraw_if_second(struct request *request, const struct note *note, struct receipt *receipt)
{
    const struct api *api = request->context;
    struct change deletion = { { .space = note->space, .id = note->id }, true, .expected = receipt->revision };
    struct receipt first = { 0 };
    if (find_original(request, note, receipt->revision, &first) || !first.id || first.revision >= receipt->revision)
        return;
    log_change(api->log, &deletion, 1, &(int64_t){ 0 }, &request->problem);
    *receipt = first;
}

int api_add_note_once(struct request *request, const struct note *note, struct receipt *receipt)
{
    const struct api *api = request->context;
    struct change change = { *note, .expected = EXPECT_ANYTHING };
    int64_t revision;
    change.note.space = request->space;
    int status = find_original(request, &change.note, REVISION_LATEST, receipt);
    if (status || receipt->id || (status = note_ensure_id(&change.note, &request->arena, &request->problem)) ||
        (status = log_change(api->log, &change, 1, &revision, &request->problem)))
        return status;
    *receipt = (struct receipt){ .id = change.note.id, .revision = revision };
    withdraw_if_second(request, &change.note, receipt);
    return 0;
}

/* ---- All notes that pass a filter ---- */

struct deletions {
    struct change changes[CHANGES_MAX];
    size_t count;
    const char *space;
    struct arena *arena;
};

/* A note that changes meanwhile may pass no longer. */
static int add_deletion(const struct note *note, void *context, struct problem *problem)
{
    struct deletions *deletions = context;
    const char *id = arena_copy(deletions->arena, note->id, strlen(note->id));
    deletions->changes[deletions->count++] =
        (struct change){ { .space = deletions->space, .id = id }, .is_deletion = true, .expected = note->revision };
    return id ? 0 : problem_no_memory(problem);
}

struct purge {
    struct listing listing;
    char last_id[NOTE_ID_BYTES_MAX + 1];
    int64_t count, max_count, revision;
    struct unknowns *spared; /* of all pages that are done */
};

static int too_many_notes(int64_t count, int64_t max_count, struct problem *problem)
{
    problem_set(problem, 409, "too_many",
                "%" PRId64 " memories match the filter, but max_count is %" PRId64
                "; check the filter with `dry_run`, and raise `max_count` if you want to delete them all",
                count, max_count);
    problem->option = "max_count";
    return problem_within(problem, "max_count");
}

static int delete_page(struct request *request, struct purge *purge)
{
    const struct api *api = request->context;
    AUTO_ARENA struct arena arena = { 0 };
    struct deletions deletions = { .space = request->space, .arena = &arena };
    if (store_list(api->store, &purge->listing, add_deletion, &deletions, &request->problem))
        return request->problem.status;
    if (purge->revision < purge->listing.revision)
        purge->revision = purge->listing.revision;
    if (purge->count + (int64_t)deletions.count > purge->max_count) /* more were written since they were counted */
        return too_many_notes(purge->count + (int64_t)deletions.count, purge->max_count, &request->problem);
    if (deletions.count &&
        log_change(api->log, deletions.changes, deletions.count, &purge->revision, &request->problem))
        return request->problem.status;

    const struct unknowns *unknowns = purge->listing.filter.unknowns;
    if (!purge->spared->count)
        purge->spared->reason = unknowns->reason;
    purge->spared->count += unknowns->count;
    if (!deletions.count)
        return 0;
    purge->count += (int64_t)deletions.count;
    snprintf(purge->last_id, sizeof purge->last_id, "%s", deletions.changes[deletions.count - 1].note.id);
    purge->listing.after = purge->last_id;
    return 0;
}

/* Pages shrink after a failure: fewer notes meet fewer writers, and a full log takes only single deletions. */
static int delete_pages(struct request *request, struct purge *purge)
{
    size_t *limit = &purge->listing.limit;
    for (int64_t advanced_ms = clock_monotonic_ms(); clock_monotonic_ms() - advanced_ms < CONFLICT_TIMEOUT_MS;) {
        int status = delete_page(request, purge);
        if (!status && !purge->listing.has_more)
            return 0;
        if (!status) {
            advanced_ms = clock_monotonic_ms();
            *limit = 2 * *limit < CHANGES_MAX ? 2 * *limit : CHANGES_MAX;
            continue;
        }
        bool may_succeed = status == 412 || (status == 507 && *limit > 1);
        if (!may_succeed || catch_up(request))
            return request->problem.status;
        *limit = (*limit + 1) / 2;
    }
    return too_many_conflicts(&request->problem);
}

/* "$from/$to" is such a period if a script has set neither. */
static int check_ends(const struct period *period, const char *name, struct problem *problem)
{
    if (period && period->begins_us == INT64_MIN && period->ends_us == INT64_MAX)
        return problem_invalid(
            problem, name,
            "nothing is deleted, because the filter's time period has neither a start nor an end; give "
            "at least one of them");
    return 0;
}

/* A negated value that was lost or quoted on its way meets no note, and so spares none. */
static int check_spared(const struct tag *tags, size_t count, bool needs_all, struct problem *problem)
{
    static const char *const lost[] = { "", "null", "None", "undefined", NULL };
    for (size_t i = 0; i < count; i++) {
        if (text_is_listed(tags[i].value, lost) || strspn(tags[i].value, "[{\""))
            return problem_invalid(problem, tags[i].name,
                                   "\"%.60s\" looks like a missing value or quoted JSON, so nothing is deleted; list "
                                   "the values to keep as {\"nin\": [\"ann\", \"bob\"]}",
                                   tags[i].value);
        if (needs_all && tags_run(tags + i, count - i) > 1)
            return problem_invalid(problem, tags[i].name,
                                   "within \"not\", a list protects only notes that have all of the listed tag "
                                   "values, so nothing is deleted; write {\"in\": [...]} to match any of the values, "
                                   "or use \"and\" to match all");
    }
    return 0;
}

static int check_filter(const struct filter *filter, bool is_negated, struct problem *problem)
{
    if (is_negated && check_spared(filter->tags, filter->tag_count, true, problem))
        return problem->status;
    for (size_t i = 0; i < filter->clause_count; i++) {
        const struct clause *clause = &filter->clauses[i];
        bool spares = is_negated != clause->is_negated;
        int status = spares ? check_spared(clause->tags, clause->tag_count, false, problem) : 0;
        for (size_t j = 0; !status && j < clause->filter_count; j++)
            status = check_filter(&clause->filters[j], spares, problem);
        if (status)
            return status;
    }
    return FIRST_FAILURE(check_ends(filter->period, "datetime", problem),
                         check_ends(filter->created, "created", problem),
                         check_ends(filter->updated, "updated", problem));
}

int api_delete_notes(struct request *request, struct deletion *deletion)
{
    const struct api *api = request->context;
    struct problem *problem = &request->problem;
    struct summary passing = { 0 };
    bool needs_count = deletion->is_dry_run || deletion->max_count < INT64_MAX;
    deletion->filter.space = request->space;
    if (check_filter(&deletion->filter, false, problem) || api_accept_filter(request, &deletion->filter) ||
        catch_up(request) || (needs_count && store_summarize(api->store, &deletion->filter, false, &passing, problem)))
        return problem->status;
    if (deletion->is_dry_run) {
        deletion->count = passing.count;
        deletion->revision = store_checkpoint(api->store).revision;
        return 0;
    }
    if (passing.count > deletion->max_count)
        return too_many_notes(passing.count, deletion->max_count, problem);
    struct purge purge = { { .filter = deletion->filter, .limit = CHANGES_MAX }, .max_count = deletion->max_count };
    purge.listing.filter.unknowns = &(struct unknowns){ 0 };
    purge.spared = deletion->filter.unknowns;
    purge.spared->count = 0;
    int status = delete_pages(request, &purge);
    deletion->count = purge.count;
    deletion->revision = purge.revision;
    if (!status || !purge.count)
        return status;
    /* 503 would promise that nothing has changed. */
    return problem_set(problem, status == 503 ? 504 : status, problem->code,
                       "%" PRId64
                       " memories are deleted, but the deletion then failed, and more may be left; repeat the "
                       "request: %s",
                       purge.count, problem->message);
}

void api_add_deletion_caveats(struct buffer *answer, const struct deletion *deletion)
{
    const struct unknowns *unknowns = deletion->filter.unknowns;
    if (unknowns && unknowns->count)
        buffer_printf(answer, ",\"unknown\":%" PRId64, unknowns->count);

    struct warnings warnings = { 0 };
    api_warn_of_filter(&warnings, &deletion->filter, "not deleted");
    api_add_warnings(answer, &warnings);
}

void api_add_example(struct buffer *examples, const struct note *note)
{
    char text[EXAMPLE_BYTES + 1] = "";
    memcpy(text, note->text, utf8_uncut_bytes(note->text, strnlen(note->text, EXAMPLE_BYTES)));
    buffer_add_member(examples, examples->length ? ",{\"id\":" : "{\"id\":", note->id);
    buffer_add_member(examples, ",\"text\":", text);
    buffer_add(examples, "}");
}
