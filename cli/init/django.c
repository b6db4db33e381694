/* django.c - a Django project gets a server, its migrations, and settings that lie over its own */
#include <string.h>

#include "cli/init/project.h"

#define MANAGE "manage.py"
#define SETTINGS "memories_settings"
#define EXTRAS ".extras"

static const char settings_format[] =
    "\"\"\"The project's settings, with what a server needs. memories.yaml sets the variables.\"\"\"\n"
    "import os\n"
    "from urllib.parse import parse_qsl, unquote, urlsplit\n"
    "\n"
    "from %s import *\n"
    "\n"
    "DEBUG = os.environ.get(\"DJANGO_DEBUG\") == \"1\"\n"
    "SECRET_KEY = os.environ[\"SECRET_KEY\"]\n"
    "_hosts = [host.strip() for host in os.environ[\"ALLOWED_HOSTS\"].split(\",\")]\n"
    "ALLOWED_HOSTS = [*globals().get(\"ALLOWED_HOSTS\", []), *_hosts]\n"
    "CSRF_TRUSTED_ORIGINS = [*globals().get(\"CSRF_TRUSTED_ORIGINS\", []),\n"
    "                        *(\"https://\" + host for host in _hosts)]\n"
    "\n"
    "# Without DEBUG, Django would only mail its errors.\n"
    "globals().setdefault(\"LOGGING\", {\n"
    "    \"version\": 1,\n"
    "    \"disable_existing_loggers\": False,\n"
    "    \"handlers\": {\"log\": {\"class\": \"logging.StreamHandler\"}},\n"
    "    \"root\": {\"handlers\": [\"log\"]},\n"
    "})\n"
    "\n"
    "# Each version has a directory of its own. Only DATA_DIR outlasts an update, and is in backups.\n"
    "_data = os.environ[\"DATA_DIR\"]\n"
    "MEDIA_ROOT = os.path.join(_data, \"media\")\n"
    "STATIC_ROOT = os.path.join(_data, \"static\")\n"
    "_database = globals().get(\"DATABASES\", {}).get(\"default\", {})\n"
    "_url = urlsplit(os.environ.get(\"DATABASE_URL\", \"\"))\n"
    "_is_sqlite = \"sqlite\" in _database.get(\"ENGINE\", \"\")\n"
    "if _url.scheme.startswith(\"postgres\"):\n"
    "    if _is_sqlite:\n"
    "        _database.update(ENGINE=\"django.db.backends.postgresql\", OPTIONS={})\n"
    "    _database.setdefault(\"OPTIONS\", {}).update(parse_qsl(_url.query))\n"
    "    _database.update(NAME=unquote(_url.path[1:]), HOST=unquote(_url.hostname or \"\"), PORT=_url.port or \"\",\n"
    "                     USER=unquote(_url.username or \"\"), PASSWORD=unquote(_url.password or \"\"))\n"
    "elif _is_sqlite:\n"
    "    _database[\"NAME\"] = os.path.join(_data, \"db.sqlite3\")\n"
    "\n"
    "# WhiteNoise serves the static files.\n"
    "if not any(\"staticfiles\" in name.lower() for name in INSTALLED_APPS):\n"
    "    INSTALLED_APPS = [*INSTALLED_APPS, \"django.contrib.staticfiles\"]\n"
    "globals().setdefault(\"STATIC_URL\", \"/static/\")\n"
    "if not any(\"whitenoise\" in name for name in MIDDLEWARE):\n"
    "    MIDDLEWARE = [*MIDDLEWARE[:1], \"whitenoise.middleware.WhiteNoiseMiddleware\", *MIDDLEWARE[1:]]\n";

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

static void add_requirements(struct project *project, const char *package)
{
    static const char sign[] = "using Django ";
    const char *at = strstr(project_read(project, project_format(project, "%s/settings.py", package)), sign);
    const char *version = at ? at + strlen(sign) : "";
    int length = (int)strspn(version, "0123456789.");
    length -= length && version[length - 1] == '.';
    project_add_file(
        project, "requirements.txt",
        project_format(project, "Django%s%.*s\ngunicorn\nwhitenoise\n", length ? "~=" : "", length, version));
    project_set(project, NULL, "build", "python");
    project_say(project, MANAGE, "the new requirements.txt has Django, gunicorn and whitenoise; add what else you use");
}

/* The user's list is not changed, so what it lacks is installed beside it. */
static void add_extras(struct project *project)
{
    const char *web = json_get_string(json_get(project->workload, "services"), "web");
    bool lacks_server = web && strstr(web, "gunicorn") && !python_requires(project, "gunicorn");
    const char *extras = project_format(project, "%s%s", lacks_server ? " gunicorn" : "",
                                        python_requires(project, "whitenoise") ? "" : " whitenoise");
    if (!*extras)
        return;
    project_set(project, "build", "language", "python");
    project_set(project, "build", "command", project_format(project, "python -m pip install -t " EXTRAS "%s", extras));
    project->no_memory |= !json_set_new_array(json_get(project->workload, "build"), "inputs");
    project_set(project, "build", "output", EXTRAS);
    project_set(project, "environment", "PYTHONPATH", "%p/" EXTRAS);
    project_say(project, MANAGE, "`build` adds what the requirements lack:%s", extras);
}

static void add_settings(struct project *project, const char *module)
{
    project_set(project, "environment", "DJANGO_SETTINGS_MODULE", SETTINGS);
    project_set(project, "environment", "ALLOWED_HOSTS", "%a,%r,localhost");
    project_set(project, "environment", "SECRET_KEY", "secret:SECRET_KEY");
    project_set(project, "environment", "DATA_DIR", "%d");
    if (project_add_file(project, SETTINGS ".py", project_format(project, settings_format, module)))
        project_say(project, MANAGE,
                    SETTINGS ".py lies over %s: no DEBUG (and so no welcome page), a random SECRET_KEY, and a new "
                             "database and uploads that outlast updates",
                    module);
    else
        project_say(project, SETTINGS ".py", "it is used as it is");
    project_say(project, MANAGE, "when it gets a domain, add that to ALLOWED_HOSTS in `environment`");
}

/* A Procfile's own `release` comes last. */
static void add_release(struct project *project)
{
    const char *own = json_get_string(project->workload, "release");
    const char *release = project_format(project, "python manage.py collectstatic --noinput && %s",
                                         own ? own : "python manage.py migrate --noinput");
    project->no_memory |= json_set_string(project->workload, "release", release) != 0;
    project_say(project, MANAGE, "`release` collects the static files%s", own ? "" : ", and migrates the database");
}

void guess_django(struct project *project)
{
    const char *source = project_read(project, MANAGE), *module = find_settings(project, source);
    if (!module) {
        if (*source)
            project_say(project, MANAGE, "it names no DJANGO_SETTINGS_MODULE, so nothing is set up for Django");
        return;
    }
    const char *package = project_format(project, "%.*s", (int)strcspn(module, "."), module);
    const char *application = project_has(project_format(project, "%s/wsgi.py", package))
                                  ? project_format(project, "%s.wsgi", package)
                                  : "'django.core.wsgi:get_wsgi_application()'";
    if (project_set(project, "services", "web", project_format(project, "gunicorn -b %%a:$PORT %s", application)))
        project_say(project, MANAGE, "gunicorn serves %s", application);
    if (project_has("requirements.txt") || project_has("pyproject.toml"))
        add_extras(project);
    else
        add_requirements(project, package);
    add_release(project);
    add_settings(project, module);
}
