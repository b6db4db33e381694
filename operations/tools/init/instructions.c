/*
 * instructions.c - follows the authors' instructions for an installation, and cites the steps that nothing covers
 *
 * init does not understand prose. It tells by the headings which sections apply, and by its words whether a sentence
 * is about access, a schedule or a duty. The user gets the sentence itself.
 */
#include <string.h>

#include "operations/tools/init/inventory.h"

#define LEVELS_MAX 7
#define PARAGRAPH_BYTES_MAX 3000
#define QUOTE_BYTES_MAX 150
#define QUOTES_OF_TOPIC_MAX 3

enum scope { SCOPE_GENERAL, SCOPE_INSTALLATION, SCOPE_ASIDE };

struct reader {
    struct project *project;
    const char *file;
    const char *rest;              /* of its text */
    int line;                      /* the number of the last one that was read */
    enum scope scopes[LEVELS_MAX]; /* of the file, and of the current heading of each level */
    int level;
    const char *aside; /* the pattern of headings that do not apply to this build */
    bool has_steps;    /* false: it is about an installation without the image that runs here */
    bool is_markdown, is_fenced;
};

/* ---- Reading ---- */

static enum scope find_scope(const struct reader *reader, const char *title, enum scope outer)
{
    if (outer == SCOPE_ASIDE || rules_match(reader->project, title, reader->aside))
        return SCOPE_ASIDE;
    return reader->has_steps && rules_match(reader->project, title, "{installation_heading}") ? SCOPE_INSTALLATION
                                                                                              : outer;
}

/* 0 if the line is no heading. */
static int find_level(const struct reader *reader, const char *line)
{
    size_t marks = strspn(line, reader->is_markdown ? "#" : "=");
    if (marks && marks < LEVELS_MAX && line[marks] == ' ')
        return (int)marks;

    static const char underlines[] = "=-~^";
    const char *kind = *reader->rest ? strchr(underlines, *reader->rest) : NULL;
    size_t length = kind ? strspn(reader->rest, (char[]){ *kind, '\0' }) : 0;
    bool is_underlined = *line && length > 3 && reader->rest[length] == '\n';
    return is_underlined ? (int)(kind - underlines) + 1 : 0;
}

static void enter_section(struct reader *reader, int level, const char *title)
{
    for (int skipped = reader->level + 1; skipped < level; skipped++)
        reader->scopes[skipped] = reader->scopes[reader->level];

    /* The first heading names the project or the page, whatever words it has. */
    enum scope outer = reader->scopes[level - 1];
    reader->scopes[level] = reader->level || level > 1 ? find_scope(reader, title, outer) : outer;
    reader->level = level;
}

static void add(const struct reader *reader, enum item_kind kind, const char *text, int line)
{
    bool is_step = reader->scopes[reader->level] == SCOPE_INSTALLATION;
    inventory_add(reader->project, (struct item){ kind, is_step ? SOURCE_EXAMPLE : SOURCE_MENTION, reader->file,
                                                  .name = text, .line = line });
}

static void read_code(const struct reader *reader, const char *text)
{
    struct project *project = reader->project;
    text += strspn(text, "$%> ");
    bool is_step = reader->scopes[reader->level] == SCOPE_INSTALLATION;

    if (rules_match(project, text, "{cron_address}|\\s{cron_times}"))
        add(reader, ITEM_TIMER, text, reader->line);
    else if (rules_match(project, text, "^{own_program}") &&
             rules_match(project, text, is_step ? "{step_command}|{account_command}" : "{account_command}") &&
             !rules_match(project, text, "{upkeep_command}|{building_command}"))
        add(reader, ITEM_COMMAND, text, reader->line);
}

/* The next part of a text that stands between backticks, and moves on; or NULL. */
static const char *next_span(struct project *project, const char **text)
{
    const char *start = *text + strcspn(*text, "`");
    start += strspn(start, "`");
    const char *end = strchr(start, '`');
    if (!end)
        return NULL;

    *text = end + strspn(end, "`");
    return project_format(project, "%.*s", (int)(end - start), start);
}

/* A line outside of a fenced block is code if it is indented or has a prompt, or if the file has no markup for that. */
static void find_code(const struct reader *reader, const char *line, bool is_block)
{
    if (is_block || *line == '$' || !strchr(syntax_last_name(reader->file), '.'))
        read_code(reader, line);
    for (const char *span; (span = next_span(reader->project, &line));)
        read_code(reader, span);
}

static bool is_indented(const char *line)
{
    return strspn(line, " ") >= 3 || *line == '\t';
}

static const char *next_line(struct reader *reader)
{
    reader->line++;
    return project_format(reader->project, "%.*s", PARAGRAPH_BYTES_MAX,
                          project_next_line(reader->project, &reader->rest));
}

static bool continues_paragraph(const char *rest)
{
    rest += strspn(rest, " \t>");
    return *rest && !strchr("\n#|-*+=~<$" DIGITS, *rest) && !text_begins_with(rest, "```");
}

static void read_paragraph(struct reader *reader, const char *text)
{
    struct project *project = reader->project;
    int line = reader->line;
    while (continues_paragraph(reader->rest) && strlen(text) < PARAGRAPH_BYTES_MAX) {
        bool is_block = is_indented(reader->rest);
        const char *next = next_line(reader);
        find_code(reader, next, is_block);
        text = project_format(project, "%s\n%s", text, next);
    }

    while (*text) {
        const char *end = text + 1;
        while (*end && !(strchr(".!", end[-1]) && strchr(" \n", *end) && end[1] && strchr(UPPER_CASE, end[1])))
            end++;

        AUTO_FREE char *sentence = strndup(text, (size_t)(end - text));
        project->no_memory |= !sentence;
        int first_line = line + (*text == '\n');
        for (char *at = sentence; at && (at = strchr(at, '\n')); line++)
            *at = ' ';
        if (rules_match(project, sentence, "{access_sentence}|{timer_sentence}|{duty_sentence}"))
            add(reader, ITEM_SENTENCE, sentence, first_line);
        text = end;
    }
}

static void read_line(struct reader *reader)
{
    bool is_block = is_indented(reader->rest);
    const char *line = next_line(reader);
    int level = reader->is_fenced || is_block ? 0 : find_level(reader, line);
    if (text_begins_with(line, "```") || (reader->is_markdown && text_begins_with(line, "~~~"))) {
        reader->is_fenced ^= !strstr(line + strspn(line, "`"), "```");
        return;
    }
    if (level)
        enter_section(reader, level, line);
    if (level || !*line || reader->scopes[reader->level] == SCOPE_ASIDE)
        return;

    if (reader->is_fenced) {
        read_code(reader, line);
        return;
    }

    find_code(reader, line, is_block);
    if (*line != '|')
        read_paragraph(reader, line);
}

void inventory_add_instructions(struct project *project, const char *file)
{
    struct reader reader = {
        .project = project,
        .file = file,
        .rest = project_read_up_to(project, file, FILE_BYTES_MAX),
        .aside = rules_hold(project, "$image") ? "{aside_heading}|{source_heading}" : "{aside_heading}|docker|compose",
        .is_markdown = !rules_match(project, file, "\\.(rst|adoc)$"),
    };
    reader.has_steps = !rules_hold(project, "$image") || strcasestr(reader.rest, "docker");
    reader.scopes[0] = find_scope(&reader, syntax_last_name(file), SCOPE_GENERAL);

    while (*reader.rest)
        read_line(&reader);
}

/* ---- Citing ---- */

static bool is_shown(char character, char previous)
{
    if (character == ' ' || character == '>')
        return previous != ' ';
    return character > ' ' && character <= '~' && !strchr("*[\"", character);
}

/* Printable and short, without emphasis, the targets of links, or the login of a URL. */
static const char *quote(struct project *project, const char *text)
{
    char shown[QUOTE_BYTES_MAX];
    int length = 0;
    for (text += strspn(text, " >*+-"); *text && length < QUOTE_BYTES_MAX; text++) {
        if (text_begins_with(text, "[!") && strchr(text, ']'))
            text = strchr(text, ']');
        else if (text_begins_with(text, "](") && strchr(text, ')'))
            text = strchr(text, ')');
        else if (length > 2 && !strncmp(shown + length - 3, "://", 3) && text[strcspn(text, "@ /")] == '@')
            text = strchr(text, '@');
        else if (is_shown(*text, length ? shown[length - 1] : ' '))
            shown[length++] = *text;
    }
    return project_format(project, "\"%.*s%s\"", length, shown, *text ? "..." : "");
}

/* Whether a sentence names a variable, key or path that neither the workload nor a decision has. */
static bool names_something_new(struct project *project, const char *sentence, const char *covered)
{
    for (const char *span; (span = next_span(project, &sentence));) {
        const char *name = project_format(project, "%.*s", (int)strcspn(span, "=: "), span);
        if (rules_match(project, name, "^{path}$") && rules_match(project, name, "[[:alpha:]][_./]|^/") &&
            !rules_match(project, name, "{harmless_name}|{recipe_name}|{foreign_place}") &&
            !strstr(covered, syntax_last_name(name)))
            return true;
    }
    return false;
}

/* TOPIC_COUNT if the sentence needs no decision. */
static enum topic find_topic(struct project *project, const struct item *item, const char *covered)
{
    if (rules_match(project, item->name, "{access_sentence}"))
        return TOPIC_ACCESS;
    if (rules_match(project, item->name, "{optional_sentence}"))
        return TOPIC_COUNT;
    if (rules_match(project, item->name, "{timer_sentence}"))
        return rules_hold(project, "$runs_timers") ? TOPIC_COUNT : TOPIC_TIMER;
    if (item->source == SOURCE_EXAMPLE && names_something_new(project, item->name, covered))
        return TOPIC_STEP;
    return TOPIC_COUNT;
}

void account_for_sentences(struct project *project)
{
    const char *covered = project_format(
        project, "%s %s %s %s", json_object_get_string(project->workload), json_object_get_string(project->unsettled),
        json_object_get_string(project->decisions), json_get_string_or(project->variables, "volumes", ""));
    json_object *quoted = project_new_array(project);
    int counts[TOPIC_COUNT] = { 0 };

    json_each_member(project->declared->items, key, entry) {
        struct item item = inventory_item(entry);
        enum topic topic = item.kind == ITEM_SENTENCE ? find_topic(project, &item, covered) : TOPIC_COUNT;
        if (topic == TOPIC_COUNT || json_has_string(quoted, item.name))
            continue;

        project->no_memory |= json_add_string(quoted, item.name) != 0;
        const char *name = project_format(project, "line %d", item.line);
        if (counts[topic]++ < QUOTES_OF_TOPIC_MAX)
            topics_add(project, topic, item.file, project_format(project, "%s, %s", name, quote(project, item.name)),
                       NULL);
        else if (topic == TOPIC_STEP)
            topics_add(project, topic, item.file, name, NULL);
    }
}
