/* languages.c - how a project in Python, JavaScript or Go is built and started */
#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "cli/init/project.h"
#include "common/product/packages.h"

#define MANIFEST "package.json"
/* Lists of requirements may include each other. */
#define INCLUDES_MAX 16

static void add_database(struct project *project, const char *file)
{
    project_set(project, NULL, "database", "postgresql");
    project_set_variable(project, "DATABASE_URL", NULL, "postgresql:///" UNUSED_VALUE);
    project_say(project, file, "it has a client for PostgreSQL, so it gets a database, and DATABASE_URL");
}

static void add_package(struct project *project, const char *name, const char *command)
{
    project->no_memory |= !packages_add(project->workload, name, command);
}

/* ---- Python ---- */

static bool lists(struct project *project, const char *file, const char *package, int *includes_left)
{
    const char *text = project_read(project, file), *slash = strrchr(file, '/');
    for (const char *line; (line = project_next_line(project, &text));) {
        const char *found = strcasestr(line, package), *other = text_after(line, "-r ");
        if (found && found < line + strcspn(line, "#") && (found == line || strchr("\"'", found[-1])))
            return true;
        if (!other || --*includes_left < 0)
            continue;
        const char *path = project_format(project, "%.*s%.*s", slash ? (int)(slash + 1 - file) : 0, file,
                                          (int)strcspn(other, " \t"), other);
        if (lists(project, path, package, includes_left))
            return true;
    }
    return false;
}

static const char *python_list(void)
{
    return project_has("requirements.txt") ? "requirements.txt" : "pyproject.toml";
}

bool python_requires(struct project *project, const char *package)
{
    return lists(project, python_list(), package, &(int){ INCLUDES_MAX });
}

/* Only the binary editions of psycopg bring their own libpq. */
static void add_libpq(struct project *project)
{
    static const char *const binaries[] = { "psycopg2-binary", "psycopg2_binary", "psycopg-binary", "psycopg[binary" };
    for (size_t i = 0; i < sizeof binaries / sizeof *binaries; i++)
        if (python_requires(project, binaries[i]))
            return;
    if (python_requires(project, "psycopg2") || python_requires(project, "psycopg[c")) {
        add_package(project, "build-essential", NULL);
        add_package(project, "python3-dev", NULL);
        add_package(project, "libpq-dev", NULL);
        project_say(project, python_list(), "pip compiles psycopg; its binary edition would need no `packages`");
    } else if (python_requires(project, "psycopg")) {
        add_package(project, "libpq5", NULL);
    }
}

static void guess_python(struct project *project)
{
    project_set(project, NULL, "build", "python");
    project_say(project, python_list(), "the node installs these packages with pip");
    if (python_requires(project, "psycopg") || python_requires(project, "asyncpg"))
        add_database(project, python_list());
    add_libpq(project);
    if (project_has(MANIFEST))
        project_say(project, MANIFEST, "it is not built; if that is needed, give `build` a command");
}

/* ---- Node.js ---- */

static bool is_plain_path(const char *path)
{
    return path && *path != '-' && !path[strspn(path, WORD_CHARACTERS "./-")];
}

static const char *find_entry(json_object *package, const char *start)
{
    const char *candidates[] = { start ? text_after(start, "node ") : json_get_string(package, "main"), "server.js",
                                 "index.js", "app.js" };
    for (size_t i = 0; i < (start ? 1 : sizeof candidates / sizeof *candidates); i++)
        if (is_plain_path(candidates[i]) && project_has(candidates[i]))
            return candidates[i];
    return NULL;
}

static void guess_fixed_port(struct project *project, const char *entry)
{
    const char *source = project_read(project, entry);
    if (strstr(source, "env.PORT"))
        return;
    for (const char *const *sign = (const char *const[]){ ".listen(", " port = ", NULL }; *sign; sign++) {
        const char *at = strcasestr(source, *sign);
        long port = at ? strtol(at + strlen(*sign), NULL, 10) : 0;
        if (port < 1 || port > UINT16_MAX)
            continue;
        project->no_memory |= json_add(json_ensure_array(project->workload, "ports"), json_object_new_int64(port)) != 0;
        project_say(project, entry, "it listens on port %ld; with process.env.PORT, updates would need no pause", port);
        return;
    }
}

/* Only for the node's own database. `prisma migrate dev` is for developers, and may reset it. */
static void guess_migration(struct project *project, json_object *scripts)
{
    const char *name = json_get(scripts, "migrate") ? "migrate" : "db:migrate",
               *script = json_get_string(scripts, name);
    if (!script || strstr(script, " dev") || !json_get(project->workload, "database"))
        return;
    if (project_set(project, NULL, "release", project_format(project, "npm run %s", name)))
        project_say(project, MANIFEST, "`release` runs the script `%s`", name);
}

static void guess_node(struct project *project)
{
    json_object *package = json_tokener_parse(project_read(project, MANIFEST));
    if (!package || !json_object_is_type(project_keep(project, package), json_type_object)) {
        project_fail(project, "`npm pkg get` shows what is wrong", MANIFEST " is not a JSON object");
        return;
    }
    project_set(project, NULL, "build", "node");
    project_set(project, "environment", "NODE_ENV", "production");
    json_object *scripts = json_get(package, "scripts");
    project_say(project, MANIFEST, "the node installs these packages with npm%s",
                json_get(scripts, "build") ? ", and runs the script `build`" : "");
    json_object *dependencies = json_get(package, "dependencies");
    if (json_get(dependencies, "pg") || json_get(dependencies, "postgres"))
        add_database(project, MANIFEST);
    if (json_get(dependencies, "postgres")) /* version 3 sends a URL's "host" to the server, as a setting */
        project_set(project, "environment", "DATABASE_URL", "postgresql:///app");
    if (json_get(dependencies, "sqlite3") || json_get(dependencies, "better-sqlite3"))
        project_say(project, MANIFEST, "if it uses SQLite, have it keep that file in %%d: no other outlasts an update");
    guess_migration(project, scripts);
    const char *start = json_get_string(scripts, "start"), *entry = find_entry(package, start);
    if (json_get(project->workload, "services") || (!start && !entry))
        return;
    const char *command = start ? "npm start" : project_format(project, "node %s", entry);
    project_set(project, "services", "web", command);
    project_say(project, MANIFEST, "`%s` serves the web", command);
    if (entry)
        guess_fixed_port(project, entry);
}

/* ---- Go ---- */

/* NULL unless there is just one. */
static const char *find_go_program(struct project *project)
{
    if (project_has("main.go"))
        return ".";
    glob_t found = { 0 };
    bool is_one = !glob("./cmd/*/", 0, NULL, &found) && found.gl_pathc == 1 && is_plain_path(found.gl_pathv[0]);
    const char *path = is_one ? project_format(project, "%s", found.gl_pathv[0]) : NULL;
    globfree(&found);
    return path;
}

static void guess_go(struct project *project)
{
    const char *program = json_get(project->workload, "services") ? NULL : find_go_program(project);
    const char *command =
        program ? project_format(project, "go build -o bin/web %s", program) : "go build -o bin/ ./...";
    add_package(project, "golang-go", "go");
    project_set(project, "build", "command", command);
    project_set(project, "build", "output", "bin");
    project_say(project, "go.mod", "the node runs `%s`, with the Go of its distribution", command);
    if (program && project_set(project, "services", "web", "bin/web"))
        project_say(project, "go.mod", "bin/web listens on $PORT; if it has a port of its own, add that as `ports`");
}

/* Projects in other languages often have a package.json for their assets. */
void guess_language(struct project *project)
{
    if (project_has(python_list()))
        guess_python(project);
    else if (project_has("go.mod"))
        guess_go(project);
    else if (project_has("Gemfile"))
        project_say(project, "Gemfile", "it is not installed: add `packages`, and a `build` with a command");
    else if (project_has(MANIFEST) && !json_get(project->workload, "build"))
        guess_node(project);
}
