/* import_file.c - reads the notes and finds repeated ids, see import_file.h */
#include "server/api/import_file.h"

#include <inttypes.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/service/http/tokens.h"
#include "server/index/segment/bits.h"

struct seen_id {
    uint64_t hash, content; /* the latter is 0 unless the note may be renamed */
    uint32_t index, line;
};

static int settle_space(const struct import *import, const struct input *input, struct note *note,
                        struct problem *problem)
{
    if (!input->options.has_spaces)
        note->space = import->request->space;
    if (note->space && space_is_name(note->space))
        return 0;

    problem_invalid(problem, "space",
                    "with space=*, each note must name its space (1 to 63 letters, digits and . _ @ -); to import "
                    "the export of one space, use space=NAME");
    return input_locate(input, problem);
}

int import_read_note(const struct import *import, struct bulk *bulk, struct arena *arena, struct note *note,
                     struct problem *problem)
{
    int status = bulk_next(bulk, arena, note, problem);
    if (!status && note->text)
        status = settle_space(import, &bulk->input, note, problem);
    if (status || !note->id || !import->id_prefix)
        return status;

    AUTO_FREE char *id = text_format("%s%s", import->id_prefix, note->id);
    if (!id || !arena_keep(arena, id, &note->id))
        return problem_no_memory(problem);
    return note_check_id(id, problem) ? input_locate(&bulk->input, problem) : 0;
}

/* In any format of a spreadsheet: 1,000 or 1 000, '001, #1, (1), 1.00E+03; but not 10.0.0.1 or 3.5.2026. */
static bool is_number(const char *id)
{
    static const char characters[] = "0123456789０１２３４５６７８９٠١٢٣٤٥٦٧٨٩#.,+()'’ \u00A0\u202F";
    const char *dot = strchr(id, '.'), *last_dot = strrchr(id, '.');
    if (dot != last_dot && (strspn(dot + 1, "0123456789") != 3 || last_dot != dot + 4))
        return false;

    size_t bytes;
    for (id += *id == '-'; *id; id += bytes) {
        for (bytes = 1; (id[bytes] & 0xC0) == 0x80;)
            bytes++;
        if (!memmem(characters, sizeof characters, id, bytes) && strncasecmp(id, "e+", 2))
            return false;
    }
    return true;
}

uint64_t import_alias_hash(struct import *import, const struct input *input, const struct note *note)
{
    const struct api *api = import->request->context;
    if (import->policy == EXISTING_DEFAULT && !api->import_keeps_both)
        return 0;
    if (!note->id || import->policy == EXISTING_REPLACE ||
        (import->policy != EXISTING_BOTH && (!input->is_row || import->id_prefix || !is_number(note->id))))
        return 0;

    struct note written = *note; /* an alias does not depend on how numbers are read, or on the release */
    written.tags = input->cells ? input->cells : note->tags;
    buffer_truncate(&import->scratch, 0);
    note_write_members(&import->scratch, &written, VECTOR_AS_BASE64);
    return fnv1a_64(FNV1A_64_START, import->scratch.data, import->scratch.length);
}

static int compare_ids(const void *one, const void *other)
{
    const struct seen_id *a = one, *b = other;
    return memcmp(a, b, offsetof(struct seen_id, index)) ?: (a->index > b->index) - (a->index < b->index);
}

/* Of the notes that share an id and are all kept, the first one has the id. */
static void mark_repetitions(struct import *import, struct seen_id *ids, size_t count)
{
    const struct seen_id *first = NULL;
    array_sort(ids, count, sizeof *ids, compare_ids);
    for (size_t i = 0; i < count; i++) {
        if (i + 1 < count && ids[i].hash == ids[i + 1].hash && ids[i].content == ids[i + 1].content) {
            bits_add(import->superseded, ids[i].index);
            import->bulk.input.line = ids[i + 1].line;
            input_warn(&import->bulk.input, WARNING_SAME_ID,
                       "a note has the same id as the note in line %" PRIu32 ", and replaces it", ids[i].line);
        } else if (!first || first->hash != ids[i].hash) {
            first = &ids[i];
        } else { /* a note without an alias is sorted first, and stays so */
            bool is_earlier = first->content && ids[i].index < first->index;
            bits_add(import->repeated, is_earlier ? first->index : ids[i].index);
            first = is_earlier ? &ids[i] : first;
        }
    }
}

int import_check_file(struct import *import, struct problem *problem)
{
    AUTO_BULK struct bulk bulk = import->bulk;
    AUTO_BUFFER struct buffer ids = { 0 };
    for (;; import->total++) {
        AUTO_ARENA struct arena arena = { 0 };
        struct note note;
        if (import_read_note(import, &bulk, &arena, &note, problem))
            return problem->status;
        if (!note.text)
            break;
        if (note.id && import->total < COMPARED_IDS_MAX) {
            uint64_t of_space = fnv1a_64(FNV1A_64_START, note.space, strlen(note.space) + 1);
            struct seen_id id = { fnv1a_64(of_space, note.id, strlen(note.id)),
                                  import_alias_hash(import, &bulk.input, &note), (uint32_t)import->total,
                                  (uint32_t)bulk.input.line };
            buffer_add_bytes(&ids, &id, sizeof id);
        }
    }

    mark_repetitions(import, (void *)ids.data, ids.length / sizeof(struct seen_id));
    return ids.failed || import->scratch.failed ? problem_no_memory(problem) : 0;
}
