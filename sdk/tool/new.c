/*
 * new.c - the command new: creates the project of a new plugin from templates
 *
 * A template is a directory of files. Some words in the files and in their names are replaced: @NAME@ (in file names:
 * NAME), and the others of fill_in. If a file name begins with "dot-", it gets a dot instead. A project is made of
 * several, and a later one's file replaces an earlier one's: `common` is for all in C, `store` has what the topologies
 * of both languages run, and `hoster` the simulated service of both drivers.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/base/buffer.h"
#include "common/base/clock.h"
#include "common/base/http_date.h"
#include "common/product/installation.h"
#include "core/base/error.h"
#include "core/base/file.h"
#include "core/base/json.h"
#include "core/loader/name.h"
#include "sdk/tool/tool.h"

#define TEMPLATE_BYTES_MAX (1u << 20)

struct scaffold {
    const char *subject, *language; /* as on the command line */
    const char *kind;               /* of the plugin */
    const char *parts[3];           /* its templates */
    const char *first_command;
};

static const struct scaffold scaffolds[] = {
    { "driver", "c", "provider", { "common", "driver", "hoster" }, "make -f plain.mk check" },
    { "driver", "python", "provider", { "python-driver", "hoster" }, "make check" },
    { "provider", "c", "provider", { "common", "provider" }, "make -f plain.mk check" },
    { "topology", "c", "topology", { "common", "topology", "store" }, "make -f plain.mk check" },
    { "topology", "python", "topology", { "python", "store" }, "memories-plugin check --live *.exec" },
};

struct project {
    const struct scaffold *scaffold;
    const char *name, *upper_name;
    const char *directory;
    const char *templates;
    const char *debian_name, *maintainer;
    char date[CLOCK_TEXT_BYTES], year[sizeof "YYYY"], mail_date[HTTP_DATE_BYTES];
};

/* A copy of `text` with the words replaced. NULL without memory. */
static char *fill_in(const struct project *project, const char *text)
{
    const struct {
        const char *word, *value;
    } words[] = {
        { "@NAME@", project->name },
        { "@NAME @", project->name }, /* as clang-format writes it outside of a string */
        { "@UPPER_NAME@", project->upper_name },
        { "@KIND@", project->scaffold->kind },
        { "@DATE@", project->date },
        { "@YEAR@", project->year },
        { "@DEBIAN_NAME@", project->debian_name },
        { "@MAINTAINER@", project->maintainer },
        { "@MAIL_DATE@", project->mail_date },
    };
    struct buffer filled = { 0 };
    while (*text) {
        size_t i = 0;
        while (i < ARRAY_COUNT(words) && !text_begins_with(text, words[i].word))
            i++;
        buffer_add(&filled, i < ARRAY_COUNT(words) ? words[i].value : (char[]){ *text, '\0' });
        text += i < ARRAY_COUNT(words) ? strlen(words[i].word) : 1;
    }
    return buffer_take(&filled);
}

/* "dot-gitignore" becomes ".gitignore", and "memories-provider-NAME.7" becomes "memories-provider-cloudlet.7". */
static char *file_name(const struct project *project, const char *template_name)
{
    const char *word = strstr(template_name, "NAME");
    if (!strncmp(template_name, "dot-", 4))
        return text_format(".%s", template_name + 4);
    if (!word)
        return strdup(template_name);
    return text_format("%.*s%s%s", (int)(word - template_name), template_name, project->name, word + 4);
}

static int copy_file(const struct project *project, const char *from, const char *to, memories_error **error)
{
    AUTO_FREE char *template = file_read(from, TEMPLATE_BYTES_MAX, NULL, error);
    if (!template)
        return MEMORIES_FAILED;
    AUTO_FREE char *content = fill_in(project, template);
    mode_t mode = !strncmp(template, "#!", 2) ? 0755 : 0644;
    return content ? file_write(to, content, strlen(content), mode, false, error) : error_no_memory(error);
}

static int copy_directory(const struct project *project, const char *from, const char *to, memories_error **error);

static int copy_entry(const struct project *project, const char *from, const char *to, memories_error **error)
{
    struct stat info;
    if (stat(from, &info))
        return error_set_errno(error, errno, "can't access %s", from);
    if (!S_ISDIR(info.st_mode))
        return copy_file(project, from, to, error);
    if (mkdir(to, 0755) && errno != EEXIST)
        return error_set_errno(error, errno, "can't create the directory %s", to);
    return copy_directory(project, from, to, error);
}

static int copy_directory(const struct project *project, const char *from, const char *to, memories_error **error)
{
    AUTO_JSON json_object *names = directory_names(from);
    if (!names)
        return error_set_errno(error, errno, "can't read the templates in %s", from);
    int failed = 0;
    json_each_string_while(names, name, !failed) {
        AUTO_FREE char *new_name = file_name(project, name);
        AUTO_FREE char *source = text_format("%s/%s", from, name);
        AUTO_FREE char *target = new_name ? text_format("%s/%s", to, new_name) : NULL;
        failed = source && target ? copy_entry(project, source, target, error) : error_no_memory(error);
    }
    return failed;
}

static int copy_templates(const struct project *project, memories_error **error)
{
    const struct scaffold *scaffold = project->scaffold;
    int failed = 0;
    for (size_t i = 0; !failed && i < ARRAY_COUNT(scaffold->parts) && scaffold->parts[i]; i++) {
        AUTO_FREE char *from = text_format("%s/%s", project->templates, scaffold->parts[i]);
        failed = from ? copy_directory(project, from, project->directory, error) : error_no_memory(error);
    }
    return failed;
}

/* Creates a new directory, so that no existing file is overwritten, and everything can be removed after a failure. */
static int make_project(const struct project *project, memories_error **error)
{
    if (mkdir(project->directory, 0755)) {
        error_set_errno(error, errno, "can't create the directory %s", project->directory);
        error_hint(error, errno == EEXIST
                              ? "choose another directory with --directory, or remove the existing directory"
                              : "choose another directory with --directory");
        return MEMORIES_FAILED;
    }
    int failed = copy_templates(project, error);
    if (failed) {
        error_hint(error, "the templates are installed with memories; set MEMORIES_TEMPLATE_DIR if they are in "
                          "another directory");
        directory_remove(project->directory, NULL);
    }
    return failed;
}

/* "memories-provider-my-cloud" for the provider my_cloud. A package's name has no "_" (Debian Policy, 5.6.1), and apt
 * takes a "-" at its end for the wish to remove it. New string; NULL without memory. */
static char *debian_package_name(const char *kind, const char *name)
{
    size_t length = strlen(name);
    while (length && name[length - 1] == '_')
        length--;
    char *package = text_format("memories-%s-%.*s", kind, (int)length, name);
    for (char *at = package; at && (at = strchr(at, '_'));)
        *at = '-';
    return package;
}

/* NULL unless it is one line. */
static const char *line_in(const char *variable)
{
    const char *value = secure_getenv(variable);
    return value && *value && !strpbrk(value, "\r\n") ? value : NULL;
}

/* "NAME <ADDRESS>", from the variables that Debian's tools read, with placeholders for what they lack. DEBEMAIL may
 * have a name before the address, over which DEBFULLNAME goes: see dch(1). */
static char *debian_maintainer(const char *package)
{
    const char *name = line_in("DEBFULLNAME"), *mail = line_in("DEBEMAIL");
    if (!mail)
        mail = line_in("EMAIL");
    const char *bracket = mail ? strchr(mail, '<') : NULL;
    if (!name && bracket && bracket > mail)
        return strdup(mail);
    AUTO_FREE char *authors = text_format("The authors of %s", package);
    const char *address = bracket ? bracket + 1 : mail ? mail : "nobody@example.invalid";
    return authors ? text_format("%s <%.*s>", name ? name : authors, (int)strcspn(address, ">"), address) : NULL;
}

/* For the names of environment variables. New string; NULL without memory. */
static char *in_upper_case(const char *name)
{
    char *upper = strdup(name);
    for (char *at = upper; at && *at; at++)
        if (*at >= 'a' && *at <= 'z')
            *at += 'A' - 'a';
    return upper;
}

static const struct scaffold *find_scaffold(const char *subject, const char *language)
{
    for (size_t i = 0; i < ARRAY_COUNT(scaffolds); i++)
        if (text_equals(scaffolds[i].subject, subject) && text_equals(scaffolds[i].language, language))
            return &scaffolds[i];
    return NULL;
}

static int refuse_scaffold(const struct tool_request *request, const char *subject, const char *language)
{
    if (!find_scaffold(subject, "c"))
        return tool_report_usage(request, "\"%s\" is not a kind of plugin: use driver, provider or topology", subject);
    if (!text_equals(language, "python"))
        return tool_report_usage(request,
                                 "--language: \"%s\" is neither c nor python; for other languages see "
                                 "docs/sdk/plugins-any-language.md",
                                 language);
    return tool_report_usage(
        request, "Python templates exist only for `new driver` (a hosting company's API) and `new topology`; "
                 "for a provider, copy examples/plugins/provider-sheet.exec, which is installed with the "
                 "manual");
}

static void set_dates(struct project *project)
{
    http_date_format(clock_now_ms(), project->mail_date);
    memcpy(strrchr(project->mail_date, ' '), " +0000", sizeof " +0000"); /* a changelog wants the zone as a number */

    clock_format(clock_now_ms(), 0, project->date);
    memcpy(project->year, project->date, sizeof project->year - 1);
    project->date[strcspn(project->date, "T")] = '\0';
}

int tool_new(const struct tool_request *request)
{
    const char *subject = request->arguments[0], *name = request->arguments[1];
    const char *language = request->values[TOOL_OPTION_LANGUAGE];
    const struct scaffold *scaffold = find_scaffold(subject, language ? language : "c");
    if (!scaffold)
        return refuse_scaffold(request, subject, language);
    if (!plugin_name_is_valid(name))
        return tool_report_usage(request,
                                 "\"%s\" is not a valid plugin name: use at most 31 lower-case letters, digits and "
                                 "_, and begin with a letter",
                                 name);

    AUTO_FREE char *directory = text_format("%s-%s", scaffold->kind, name);
    AUTO_FREE char *upper_name = in_upper_case(name);
    AUTO_FREE char *debian_name = debian_package_name(scaffold->kind, name);
    AUTO_FREE char *maintainer = debian_name ? debian_maintainer(debian_name) : NULL;
    if (!directory || !upper_name || !maintainer)
        return tool_report_no_memory(request);

    const struct installed_directory templates = installed_templates();
    const char *chosen = request->values[TOOL_OPTION_DIRECTORY];
    struct project project = { .scaffold = scaffold,
                               .name = name,
                               .upper_name = upper_name,
                               .directory = chosen ? chosen : directory,
                               .templates = templates.path,
                               .debian_name = debian_name,
                               .maintainer = maintainer };
    set_dates(&project);

    memories_error *error = NULL;
    if (make_project(&project, &error))
        return tool_report(request, error);

    printf("%s holds the %s %s; README.md says more\n  cd %s && %s\n", project.directory, subject, name,
           project.directory, scaffold->first_command);
    return TOOL_OK;
}
