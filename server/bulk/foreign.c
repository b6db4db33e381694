/* foreign.c - the records of other memory servers as notes, see json_file.h */
#include "server/bulk/json_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/base/cleanup.h"
#include "common/base/fnv.h"
#include "common/service/json/json_value.h"
#include "server/bulk/draft.h"

#define ENTITY_BYTES_MAX 1024

static int read_string(struct json_reader reader, const char *name, struct arena *arena, const char **text,
                       struct problem *problem)
{
    if (reader.at == reader.end)
        return problem_invalid(problem, name, "this field is missing or null; set it to a string");
    return member_read_text(&reader, arena, text, problem) ? problem_within(problem, "%s", name) : 0;
}

static int read_member(const struct json_member *member, struct arena *arena, const char **text,
                       struct problem *problem)
{
    return read_string(json_member_reader(member), member->name, arena, text, problem);
}

/* Of two spellings, the one that is there. */
static const struct json_member *either(const struct json_member *one, const struct json_member *other)
{
    return one->value.length || !other->value.length ? one : other;
}

/* ---- mem0 ---- */

/* The names of a record's tags so far, since its metadata may have them again. */
struct tag_names {
    const char *names[NOTE_TAGS_MAX];
    size_t count;
};

static int add_tags(struct json_reader reader, struct tag_names *taken, struct arena *arena, struct draft *draft,
                    struct problem *problem)
{
    if (!json_reader_enter(&reader, JSON_KIND_OBJECT))
        return member_mismatch(&reader, "an object", problem);
    for (struct json_span member, value; json_reader_member(&reader, &member);) {
        if (json_reader_null(&reader) || !json_reader_skip(&reader, &value))
            continue;
        const char *name = json_span_text(member, arena, NULL);
        AUTO_FREE char *longer = NULL;
        if (name && text_is_among(name, taken->names, taken->count))
            name = longer = text_format("metadata.%s", name);
        else if (taken->count < ARRAY_COUNT(taken->names))
            taken->names[taken->count++] = name;
        if (!name)
            return problem_no_memory(problem);
        draft_add_tag(draft, name, value);
    }
    return 0;
}

static int add_instant(const struct json_member *member, const char *name, struct input *input, struct arena *arena,
                       struct draft *draft, struct problem *problem)
{
    const char *text = "";
    if (member->value.length && read_member(member, arena, &text, problem))
        return problem->status;
    return *text && draft_add_instant(draft, name, text, input, problem) ? problem_within(problem, "%s", member->name)
                                                                         : 0;
}

int mem0_read(struct json_span record, struct input *input, struct arena *arena, struct note *note,
              struct problem *problem)
{
    JSON_MEMBERS(members, id, memory, metadata, created_at, createdAt, updated_at, updatedAt,
                 /* These are dropped: they follow from the text, its time or a query. */
                 hash, structured_attributes, structuredAttributes, score, rerankScore);
    AUTO_ARENA struct arena scratch = { 0 };
    AUTO_BUFFER struct buffer others = { 0 };
    AUTO_DRAFT struct draft draft = { 0 };
    struct tag_names taken = { 0 };
    const char *text = NULL;
    if (json_members_take(record, members.all, &others, problem) ||
        read_member(&members.memory, &scratch, &text, problem) ||
        add_instant(either(&members.created_at, &members.createdAt), "created", input, &scratch, &draft, problem) ||
        add_instant(either(&members.updated_at, &members.updatedAt), "updated", input, &scratch, &draft, problem))
        return problem->status;
    buffer_add_string(draft_member(&draft, "text"), text);
    if (members.id.value.length)
        buffer_add_bytes(draft_member(&draft, "id"), members.id.value.bytes, members.id.value.length);

    json_members_end(&others);
    if (others.failed)
        return problem_no_memory(problem);
    if (add_tags(json_reader_of(others.data, others.length), &taken, &scratch, &draft, problem))
        return problem->status;
    if (members.metadata.value.length &&
        add_tags(json_member_reader(&members.metadata), &taken, &scratch, &draft, problem))
        return problem_within(problem, "metadata");
    return draft_finish(&draft, arena, note, problem);
}

static const char *const owner_names[] = { "user_id", "userId", "agent_id", "agentId", "run_id", "runId", NULL };

int mem0_add_owners(const struct note *memory, struct tag_list *owners, struct arena *arena, struct problem *problem)
{
    for (size_t i = 0; i < memory->tag_count && owners->count < NOTE_TAGS_MAX; i++) {
        struct tag tag = memory->tags[i];
        if (!text_is_listed(tag.name, owner_names) ||
            note_has_tag(&(struct note){ .tags = owners->tags, .tag_count = owners->count }, &tag))
            continue;
        if (!arena_keep(arena, tag.name, &tag.name) || !arena_keep(arena, tag.value, &tag.value))
            return problem_no_memory(problem);
        if (tag_list_add_item(owners, tag.name, tag.value, problem))
            return problem->status;
    }
    return 0;
}

/* The only owner under this name; of several, the relation's source, as which mem0 writes the user for "I". */
static const char *find_owner(const struct tag_list *owners, const char *name, const char *source, struct input *input)
{
    const char *owner = NULL;
    size_t count = 0;
    for (const struct tag *each = owners->tags; each < owners->tags + owners->count; each++) {
        if (strcmp(each->name, name))
            continue;
        owner = each->value;
        count++;
        if (!strcasecmp(owner, source))
            return owner;
    }
    if (count == 1 && owners->count < NOTE_TAGS_MAX) /* a full list may lack others */
        return owner;
    if (count)
        input_warn(input, WARNING_NO_OWNER,
                   "an imported relation gets no tag %s, because the imported memories have several different "
                   "values for that field, and it is unclear which applies; make a separate export for each "
                   "value",
                   name);
    return NULL;
}

/* ---- Records of any program ---- */

static const char *const plain_members[] = { "id", "time", "place", "vector", "model", "revision", NULL };

static int add_loose_member(const struct json_member *member, struct input *input, struct arena *arena,
                            struct draft *draft, struct problem *problem)
{
    const char *name = member->name, *text_name = input->options.text_name, *time = NULL;
    bool is_text = text_name && !strcasecmp(name, text_name);
    if (!is_text && text_is_listed(name, (const char *[]){ "created", "updated", NULL }))
        return add_instant(member, name, input, arena, draft, problem);
    if (!is_text && !strcmp(name, "time") && (time = json_member_text(member, arena)))
        return draft_add_time(draft, time, input, problem) ? problem_within(problem, "time") : 0;
    if (!strcmp(name, "tags") && json_value_kind(member->value) == JSON_KIND_OBJECT)
        return draft_add_tags(draft, member->value, problem);
    if (is_text || !text_name || text_is_listed(name, plain_members))
        buffer_add_bytes(draft_member(draft, is_text ? "text" : name), member->value.bytes, member->value.length);
    else
        draft_add_tag(draft, name, member->value);
    return 0;
}

int loose_note_read(struct json_span record, struct input *input, struct arena *arena, struct note *note,
                    struct problem *problem)
{
    AUTO_DRAFT struct draft draft = { 0 };
    struct json_reader reader = json_value_reader(record);
    json_reader_enter(&reader, JSON_KIND_OBJECT);
    for (struct json_span name; json_reader_member(&reader, &name);) {
        struct json_member member = { .name = json_span_text(name, arena, NULL) };
        if (!member.name)
            return problem_no_memory(problem);
        if (!json_reader_null(&reader) && json_reader_skip(&reader, &member.value) &&
            add_loose_member(&member, input, arena, &draft, problem))
            return problem->status;
    }
    int status = draft_finish(&draft, arena, note, problem);
    if (status != 400)
        return status;
    bool may_lack_text =
        !strcmp(problem->where, "text") || !(input->options.text_name || json_value_member(record, "text").length);
    if (!may_lack_text && !input->options.text_name && json_value_member(record, problem->where).length &&
        !text_is_listed(problem->where, plain_members)) {
        size_t length = strlen(problem->message);
        snprintf(problem->message + length, sizeof problem->message - length,
                 "; to import this field as a tag, add the parameter text=text");
        problem->option = "text";
    }
    return may_lack_text ? input_ask(input, OPTION_TEXT, problem) : status;
}

/* ---- Knowledge graphs ---- */

/* A graph has no ids. These follow from the content, so that a file can be imported again. */
static const char *fact_id(const char *kind, const char *subject, const char *text, struct arena *arena)
{
    uint64_t hash = fnv1a_64(fnv1a_64(FNV1A_64_START, subject, strlen(subject) + 1), text, strlen(text));
    const char *id = SHORT_TEXT(32, "%s-%016" PRIx64, kind, hash);
    return arena_copy(arena, id, strlen(id));
}

static int finish_fact(struct draft *draft, const char *kind, const char *subject, const char *text,
                       struct arena *arena, struct note *note, struct problem *problem)
{
    const char *id = text ? fact_id(kind, subject, text, arena) : NULL;
    if (!id)
        return problem_no_memory(problem);

    buffer_add_string(draft_member(draft, "id"), id);
    buffer_add_string(draft_member(draft, "text"), text);
    return draft_finish(draft, arena, note, problem);
}

int relation_read(struct json_span record, const struct tag_list *owners, struct input *input, struct arena *arena,
                  struct note *note, struct problem *problem)
{
    JSON_MEMBERS(members, from, source, relationType, relationship, to, target, destination);
    const char *from = "", *type = "", *to = "";
    if (json_members_take(record, members.all, NULL, problem) ||
        read_member(either(&members.from, &members.source), arena, &from, problem) ||
        read_member(either(&members.relationType, &members.relationship), arena, &type, problem) ||
        read_member(either(&members.to, either(&members.target, &members.destination)), arena, &to, problem))
        return problem->status;

    AUTO_DRAFT struct draft draft = { 0 };
    buffer_add_string(draft_tag(&draft, "relation"), type);
    struct buffer *ends = draft_tag(&draft, "entity");
    buffer_add_member(ends, "[", from);
    buffer_add_member(ends, ",", to);
    buffer_add(ends, "]");
    AUTO_FREE char *text = text_format("%s %s %s", from, type, to);
    AUTO_BUFFER struct buffer subject = { 0 }; /* two users may have the same relation */
    buffer_add(&subject, from);
    for (const char *const *name = owner_names; *name; name++) {
        const char *owner = json_value_member_text(record, *name, arena)
                                ?: owners ? find_owner(owners, *name, from, input)
                                          : NULL;
        if (owner) {
            buffer_add_string(draft_tag(&draft, *name), owner);
            buffer_printf(&subject, "\n%s=%s", *name, owner);
        }
    }
    if (!text || subject.failed)
        return problem_no_memory(problem);

    if (subject.length > strlen(from)) {
        input->ownerless_id = fact_id("relation", from, text, arena);
        if (!input->ownerless_id)
            return problem_no_memory(problem);
    }
    return finish_fact(&draft, "relation", subject.data, text, arena, note, problem);
}

bool relation_lacks_only_owners(const struct note *relation, const struct note *stored)
{
    struct tag tags[NOTE_TAGS_MAX];
    struct note ownerless = { .text = relation->text, .tags = tags };
    for (size_t i = 0; i < relation->tag_count; i++)
        if (!text_is_listed(relation->tags[i].name, owner_names))
            tags[ownerless.tag_count++] = relation->tags[i];

    return note_is_equal(&ownerless, stored);
}

int entity_read(struct entity *entity, struct json_span record, struct arena *arena, struct note *note,
                struct problem *problem)
{
    JSON_MEMBERS(members, name, entityType, observations);
    if (json_members_take(record, members.all, NULL, problem))
        return problem->status;
    entity->name = json_member_reader(&members.name);
    entity->type = json_member_reader(&members.entityType);
    entity->observations = json_member_reader(&members.observations);
    if (!json_reader_enter(&entity->observations, JSON_KIND_ARRAY))
        return problem_invalid(problem, "observations", "an entity's `observations` must be an array of strings");
    entity->has_more = json_reader_item(&entity->observations);
    return entity_next(entity, arena, note, problem);
}

int entity_next(struct entity *entity, struct arena *arena, struct note *note, struct problem *problem)
{
    const char *name = "", *type = "", *observation = NULL;
    if (read_string(entity->name, "name", arena, &name, problem) ||
        read_string(entity->type, "entityType", arena, &type, problem))
        return problem->status;
    /* Each observation repeats them, so long ones would multiply the file's size. */
    if (strlen(name) + strlen(type) > ENTITY_BYTES_MAX)
        return problem_invalid(problem, "name",
                               "the fields `name` and `entityType` are together limited to %d bytes; shorten them",
                               ENTITY_BYTES_MAX);
    if (entity->has_more && member_read_text(&entity->observations, arena, &observation, problem))
        return problem_within(problem, "observations");
    entity->has_more = entity->has_more && json_reader_item(&entity->observations);

    AUTO_DRAFT struct draft draft = { 0 };
    buffer_add_string(draft_tag(&draft, "entity"), name);
    buffer_add_string(draft_tag(&draft, "entityType"), type);
    AUTO_FREE char *text = text_format("%s: %s", name, observation ? observation : type);
    return finish_fact(&draft, "entity", name, text, arena, note, problem);
}
