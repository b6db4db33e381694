/* django.c - a Django project gets a server, its migrations, and settings that lie over its own */
#include <string.h>

#include "common/product/gunicorn.h"
#include "operations/tools/init/project.h"

#define MANAGE "manage.py"
#define SETTINGS "memories_settings"
#define EXTRAS ".extras"
#define MODULE_MARK "@MODULE@"
#define STATIC_ROOT ".static" /* as in django_settings.py.in */
#define OWN_HOSTS "%a,%r,localhost"

extern const char django_settings[]; /* django_settings.py.in */

/* "shop.settings" of ("DJANGO_SETTINGS_MODULE", "shop.settings"), or NULL. */
static const char *find_settings(struct project *project, const char *source)
{
    static const char variable[] = "DJANGO_SETTINGS_MODULE";
    for (const char *at = source; (at = strstr(at, variable));) {
        at += strlen(variable);
        at += strspn(at, "\"',]= \t\n");
        int length = (int)strspn(at, WORD_CHARACTERS ".");
        if (length && strchr("\"'", at[-1]) && at[length] == at[-1])
            return project_format(project, "%.*s", length, at);
    }
    return NULL;
}

static const char *read_settings(struct project *project, const char *package)
{
    return project_read(project, project_format(project, "%s/settings.py", package));
}

static void add_requirements(struct project *project, const char *package)
{
    static const char sign[] = "using Django ";
    const char *at = strstr(read_settings(project, package), sign);
    const char *version = at ? at + strlen(sign) : "";
    int length = (int)strspn(version, "0123456789.");
    length -= length && version[length - 1] == '.';
    project_add_file(
        project, "requirements.txt",
        project_format(project, "Django%s%.*s\ngunicorn\nwhitenoise\n", length ? "~=" : "", length, version));
    project_say(project, MANAGE,
                "the new requirements.txt has Django, gunicorn and whitenoise; add any other "
                "packages that you use");
}

static bool requires(struct project *project, const char *package)
{
    return rules_hold(project, project_format(project, "{requires}%s", package));
}

/* The user's list is not changed, so what it lacks is installed beside it. */
static void add_extras(struct project *project)
{
    const char *web = json_get_string(json_get(project->workload, "services"), "web");
    bool lacks_server = web && strstr(web, "gunicorn") && !requires(project, "gunicorn");
    const char *extras = project_format(project, "%s%s", lacks_server ? " gunicorn" : "",
                                        requires(project, "whitenoise") ? "" : " whitenoise");
    if (!*extras)
        return;
    project_add_step(project, project_format(project, "python -m pip install -t " EXTRAS "%s", extras), EXTRAS);
    project_set_variable(project, "PYTHONPATH", "%p/" EXTRAS, "%p/" EXTRAS);
    project_say(project, MANAGE,
                "each time a version is built, `build` also installs these packages, which the project's "
                "requirements do not list:%s",
                extras);
}

/* Not by `release`: that can write only among the data, where a rollback would find the files of the later version. */
static void add_static_files(struct project *project, const char *package)
{
    project_add_step(project, "mkdir -p " STATIC_ROOT " && python manage.py collectstatic --noinput", STATIC_ROOT);
    if (strstr(read_settings(project, package), "\nCOMPRESS_OFFLINE = True"))
        project_add_step(project, "python manage.py compress", NULL);
    project_say(project, MANAGE,
                "`build` collects the static files, so the environment variables that the Django settings "
                "require must also be set during the build");
}

/* A version's directory is read-only. */
static void drop_collectstatic(struct project *project)
{
    json_object *services = json_get(project->workload, "services");
    const char *web = json_get_string_or(services, "web", "");
    const char *word = strstr(web, "manage.py collectstatic");
    const char *end = word ? strpbrk(word, "&;") : NULL;
    if (!end)
        return;

    const char *start = word;
    while (start > web && !strchr("&;", start[-1]))
        start--;
    start += strspn(start, " ");

    const char *shorter = project_format(project, "%.*s%s", (int)(start - web), web, end + strspn(end, "&; "));
    project->no_memory |= json_set_string(services, "web", shorter) != 0;
    project_say(project, "Procfile", "the service `web` does not run collectstatic, because the build already runs it");
}

static void add_settings(struct project *project, const char *module)
{
    project_set_variable(project, "DJANGO_SETTINGS_MODULE", SETTINGS, SETTINGS);
    const char *hosts = project->domain ? project_format(project, "%s,%s", project->domain, OWN_HOSTS) : OWN_HOSTS;
    project_set_variable(project, "ALLOWED_HOSTS", hosts, UNUSED_VALUE);
    project_set_variable(project, "SECRET_KEY", "secret:SECRET_KEY", UNUSED_VALUE);
    project_set_variable(project, "DATA_DIR", "%d", UNUSED_VALUE);
    const char *mark = strstr(django_settings, MODULE_MARK);
    const char *text = project_format(project, "%.*s%s%s", (int)(mark - django_settings), django_settings, module,
                                      mark + strlen(MODULE_MARK));
    if (project_add_file(project, SETTINGS ".py", text))
        project_say(project, MANAGE,
                    SETTINGS ".py overrides %s: it turns off DEBUG (and with it the welcome page), uses a random "
                             "SECRET_KEY, and keeps a new database and the uploads across updates",
                    module);
    else
        project_say(project, SETTINGS ".py", "the existing file is used unchanged");
    if (!project->domain)
        project_ask(project, MANAGE, "when the site gets a domain, add the domain to ALLOWED_HOSTS in `environment`");
}

void guess_django(struct project *project)
{
    const char *source = project_read(project, MANAGE), *module = find_settings(project, source);
    if (!module && *source && rules_hold(project, "*/wsgi.py ~ DJANGO_SETTINGS_MODULE"))
        module = find_settings(project, project_read(project, json_get_string(project->variables, "file")));
    if (!module) {
        if (*source)
            project_ask(project, MANAGE,
                        "the file does not set DJANGO_SETTINGS_MODULE, so nothing is set up for Django: set that "
                        "variable, run collectstatic in `build.command`, and list MEDIA_ROOT in `keep`");
        return;
    }
    const char *package = project_format(project, "%.*s", (int)strcspn(module, "."), module);
    const char *application = project_has(project, project_format(project, "%s/wsgi.py", package))
                                  ? project_format(project, "%s.wsgi", package)
                                  : "'django.core.wsgi:get_wsgi_application()'";
    const char *command = project_format(project, "gunicorn -b %%a:$PORT " GUNICORN_THREADS " %s", application);
    if (project_set(project, "services", "web", command))
        project_say(project, MANAGE, "gunicorn serves %s", application);
    project->build_loads_settings = true;
    if (rules_hold(project, "{python_manifests}"))
        add_extras(project);
    else
        add_requirements(project, package);
    add_static_files(project, package);
    drop_collectstatic(project);
    if (project_set(project, NULL, "release", "python manage.py migrate --noinput"))
        project_say(project, MANAGE, "`release` migrates the database");
    add_settings(project, module);
}
