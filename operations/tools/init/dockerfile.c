/* dockerfile.c - reads what a Dockerfile copies, and how its image runs */
#include <string.h>
#include <strings.h>

#include "operations/tools/init/declared.h"

#define INSTRUCTIONS_MAX 1000
#define CONTINUATIONS_MAX 300

struct reader {
    struct project *project;
    struct dockerfile result;
    json_object *values; /* of ARG and ENV */
    json_object *unset;  /* [name] of ARG without a value */
    json_object *stages; /* {name: stage} */
    json_object *stage;  /* {"base": image, keyword of an instruction: what it has set} */
};

static void add_once(struct reader *reader, json_object *list, const char *text)
{
    reader->project->no_memory |= !json_has_string(list, text) && json_add_string(list, text);
}

/* With its continuation lines; NULL at the end. */
static const char *next_instruction(struct project *project, const char **text)
{
    const char *whole = "";
    int continuations = 0;
    for (const char *line; (line = project_next_line(project, text));) {
        if (!*line || *line == '#')
            continue;
        size_t length = strlen(line);
        bool continues = line[length - 1] == '\\';
        if (continuations++ < CONTINUATIONS_MAX)
            whole = project_format(project, "%s%.*s%s", whole, (int)(length - continues), line, continues ? " " : "");
        if (!continues)
            break;
    }
    return text_or_null(whole);
}

static void skip_here_document(struct reader *reader, const char *arguments, const char **text)
{
    const char *sign = strstr(arguments, "<<");
    if (!sign || sign[2] == '<')
        return;
    const char *start = sign + strspn(sign, "<- \"'");
    const char *end = project_format(reader->project, "%.*s", (int)strspn(start, WORD_CHARACTERS), start);
    const char *rest = *text;
    if (!*end || !strstr(rest, project_format(reader->project, "%s\n", end)))
        return;

    for (const char *line; (line = project_next_line(reader->project, &rest));) {
        if (strcmp(line, end))
            continue;
        add_once(reader, reader->result.novelties, "a here-document");
        *text = rest;
        return;
    }
}

/* name: may be NULL. */
static void note_missing_argument(struct reader *reader, const char *name)
{
    if (name && !rules_match(reader->project, name, "^(TARGET|BUILD)(PLATFORM|OS|ARCH|VARIANT)$"))
        add_once(reader, reader->result.arguments, name);
}

/* A shell takes an unset ARG for an empty text, but a download then fails. */
static void note_arguments_of_urls(struct reader *reader, json_object *words)
{
    json_each_string(words, word) {
        const char *missing = NULL;
        if (strstr(word, "://"))
            syntax_substitute(reader->project, word, reader->values, &missing);
        if (missing && json_has_string(reader->unset, missing))
            note_missing_argument(reader, missing);
    }
}

static void add_source(struct reader *reader, const char *word)
{
    const char *missing = NULL;
    const char *path = syntax_substitute(reader->project, word, reader->values, &missing);
    note_missing_argument(reader, missing);
    if (missing)
        path = syntax_folder(reader->project, project_format(reader->project, "%.*s", (int)strcspn(word, "$"), word));
    if (strstr(word, "://") || strstr(path, "://") || text_begins_with(path, "git@") || text_begins_with(path, "<<"))
        return;
    add_once(reader, reader->result.sources, syntax_path(reader->project, "", path + strspn(path, "/")));
}

static void read_mount(struct reader *reader, const char *mount)
{
    struct project *project = reader->project;
    const char *type = syntax_field(project, mount, "type") ?: "bind";
    const char *id = syntax_field(project, mount, "id");

    if (!strcmp(type, "bind") && !syntax_field(project, mount, "from"))
        add_source(reader, syntax_field(project, mount, "source") ?: syntax_field(project, mount, "src") ?: ".");
    if (!strcmp(type, "secret") && id)
        add_once(reader, reader->result.secrets, id);
    if (!strcmp(type, "secret") && syntax_field(project, mount, "env"))
        add_once(reader, reader->result.novelties, "a secret's env=");
    if (!strcmp(type, "bind") && rules_match(project, syntax_field(project, mount, "target") ?: "", "^[[:alnum:]_.]"))
        add_once(reader, reader->result.novelties, "a RUN --mount whose target is a relative path");
}

/* Moves *arguments behind the options. Returns whether --from is among them. */
static bool read_options(struct reader *reader, const char *keyword, const char **arguments)
{
    bool has_from = false;
    while (text_begins_with(*arguments, "--")) {
        int length = (int)strcspn(*arguments, " \t");
        const char *option = project_format(reader->project, "%.*s", length, *arguments);
        *arguments += length;
        *arguments += strspn(*arguments, " \t");

        const char *from = text_after(option, "--from=") ?: syntax_field(reader->project, option, "from");
        if (from)
            add_once(reader, reader->result.used, from);
        has_from |= text_begins_with(option, "--from=");
        if (text_begins_with(option, "--mount="))
            read_mount(reader, option + strlen("--mount="));
        if (rules_match(reader->project, option, "{newer_option}")) {
            int shown = text_begins_with(option, "--chmod") ? length : (int)strcspn(option, "=");
            add_once(reader, reader->result.novelties,
                     project_format(reader->project, "%s %.*s", keyword, shown, option));
        }
    }
    return has_from;
}

static void begin_stage(struct reader *reader, json_object *words)
{
    struct project *project = reader->project;
    const char *missing = NULL;
    const char *base = syntax_substitute(project, json_string_at(words, 0) ?: "", reader->values, &missing);
    note_missing_argument(reader, missing);

    json_object *parent = json_get(reader->stages, base);
    add_once(reader, reader->result.used, base);

    reader->stage = project_keep(project, parent ? json_copy(parent) : json_build(JSON_TEXT("base", base)));
    reader->result.stage = json_string_at(words, 2) ?: "";
    project->no_memory |= json_set(reader->stages, reader->result.stage, json_ref(reader->stage)) ||
                          json_add_string(reader->result.stages, reader->result.stage);
}

static void read_variables(struct reader *reader, json_object *words, bool is_kept)
{
    struct project *project = reader->project;
    json_each_string(words, word) {
        const char *sign = strchr(word, '=');
        if (!sign && !is_kept) {
            add_once(reader, reader->unset, word);
            continue;
        }
        const char *name = sign ? project_format(project, "%.*s", (int)(sign - word), word) : word;
        const char *written = sign ? sign + 1 : json_string_at(words, 1);
        const char *value = syntax_substitute(project, written ?: "", reader->values, NULL);

        if (!is_kept && rules_match(project, value, "please|provide|change_?me"))
            value = "";
        project->no_memory |= json_set_string(reader->values, name, value) != 0;
        if (is_kept)
            project->no_memory |= json_set_string(json_ensure_object(reader->stage, "ENV"), name, value) != 0;
        if (!sign)
            return; /* the older form, ENV NAME VALUE */
    }
}

static void read_list(struct reader *reader, const char *keyword, json_object *words)
{
    json_each_string(words, word) {
        const char *value = syntax_substitute(reader->project, word ?: "", reader->values, NULL);
        if (!strcmp(keyword, "EXPOSE") && strstr(value, "/udp"))
            continue;
        if (!strcmp(keyword, "EXPOSE"))
            value = project_format(reader->project, "%.*s", (int)strspn(value, DIGITS), value);
        if (*value)
            add_once(reader, json_ensure_array(reader->stage, keyword), value);
    }
}

static bool has_only_texts(json_object *words)
{
    json_each(words, word) {
        if (!json_object_is_type(word, json_type_string))
            return false;
    }
    return true;
}

static void read_instruction(struct reader *reader, const char *keyword, const char *arguments)
{
    struct project *project = reader->project;
    bool gives_away = strstr(arguments, "--chown=");
    bool has_from = read_options(reader, keyword, &arguments);
    json_object *words = syntax_words(project, arguments);
    if (!has_only_texts(words))
        return;

    if ((!strcmp(keyword, "RUN") || !strcmp(keyword, "ARG")) && !json_has_string(words, "if"))
        note_arguments_of_urls(reader, words);

    if (!strcmp(keyword, "FROM")) {
        begin_stage(reader, words);
    } else if (!strcmp(keyword, "ARG")) {
        read_variables(reader, words, false);
    } else if (!reader->stage) {
        return;
    } else if (!strcmp(keyword, "ENV")) {
        read_variables(reader, words, true);
    } else if (!strcmp(keyword, "EXPOSE") || !strcmp(keyword, "VOLUME")) {
        read_list(reader, keyword, words);
    } else if (!strcmp(keyword, "COPY") || !strcmp(keyword, "ADD")) {
        for (size_t i = 0; !has_from && i + 1 < json_count(words); i++)
            add_source(reader, json_string_at(words, i));
        if (gives_away && json_count(words) == 2 && !strchr(syntax_last_name(json_string_at(words, 1)), '.') &&
            rules_match(project, json_string_at(words, 1), "{data_name}"))
            add_once(reader, json_ensure_array(reader->stage, "RUN"),
                     project_format(project, "chown user %s", json_string_at(words, 1)));
        if (json_count(words) == 2 && !has_from && rules_match(project, json_string_at(words, 0), "^\\./?$"))
            add_once(reader, json_ensure_array(reader->stage, "COPY"),
                     syntax_path(project, json_get_string_or(reader->stage, "WORKDIR", "/"), json_string_at(words, 1)));
        if (json_count(words) == 2)
            project->no_memory |= json_set_string(reader->result.origins, syntax_last_name(json_string_at(words, 1)),
                                                  json_string_at(words, 0)) != 0;
    } else if (!strcmp(keyword, "WORKDIR")) {
        const char *path = syntax_substitute(project, json_string_at(words, 0) ?: "", reader->values, NULL);
        path = syntax_path(project, json_get_string_or(reader->stage, keyword, "/"), path);
        project->no_memory |= json_set_string(reader->stage, keyword, path) != 0;
    } else if (!strcmp(keyword, "RUN")) {
        add_once(reader, json_ensure_array(reader->stage, keyword), arguments);
    } else {
        project->no_memory |= json_set_string(reader->stage, keyword, syntax_join(project, words, " ", SIZE_MAX)) != 0;
    }
}

/* In upper case; NULL for those that don't matter here. */
static const char *find_keyword(const char *line, size_t length)
{
    static const char *const keywords[] = { "FROM",    "ARG", "ENV", "EXPOSE",     "VOLUME",      "COPY", "ADD",
                                            "WORKDIR", "RUN", "CMD", "ENTRYPOINT", "HEALTHCHECK", NULL };
    for (const char *const *keyword = keywords; *keyword; keyword++) {
        if (strlen(*keyword) == length && !strncasecmp(line, *keyword, length))
            return *keyword;
    }
    return NULL;
}

struct dockerfile dockerfile_read(struct project *project, const char *file, const char *target)
{
    struct reader reader = { project, .values = project_new_object(project), .unset = project_new_array(project),
                             .stages = project_new_object(project) };
    project->no_memory |= json_fill(reader.values, JSON_TEXT("TARGETPLATFORM", "linux"), JSON_TEXT("TARGETOS", "linux"),
                                    JSON_TEXT("TARGETARCH", "amd64")) != 0;

    struct dockerfile *result = &reader.result;
    result->stage = "";
    result->stages = project_new_array(project);
    result->used = project_new_array(project);
    result->sources = project_new_array(project);
    result->secrets = project_new_array(project);
    result->arguments = project_new_array(project);
    result->origins = project_new_object(project);
    result->novelties = project_new_array(project);

    const char *text = file ? project_read_source(project, file) : "";
    const char *line;
    for (int count = 0; count < INSTRUCTIONS_MAX && (line = next_instruction(project, &text)); count++) {
        size_t length = strcspn(line, " \t");
        const char *keyword = find_keyword(line, length);
        const char *arguments = line + length + strspn(line + length, " \t");
        if (!keyword)
            continue;
        if (!strcmp(keyword, "FROM") && text_equals(result->stage, target)) {
            result->target = target;
            break;
        }
        skip_here_document(&reader, arguments, &text);
        read_instruction(&reader, keyword, arguments);
    }

    result->file = reader.stage ? file : NULL;
    result->base = json_get_string_or(reader.stage, "base", "");
    result->workdir = json_get_string_or(reader.stage, "WORKDIR", "");
    result->command = json_get_string_or(reader.stage, "CMD", "");
    result->entrypoint = json_get_string_or(reader.stage, "ENTRYPOINT", "");
    result->health_check = json_get_string_or(reader.stage, "HEALTHCHECK", "");
    result->ports = json_get(reader.stage, "EXPOSE");
    result->volumes = json_get(reader.stage, "VOLUME");
    result->copies = json_get(reader.stage, "COPY");
    result->steps = json_get(reader.stage, "RUN");
    result->environment = json_get(reader.stage, "ENV");
    return *result;
}
