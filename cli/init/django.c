/* django.c - a Django project gets a server, its migrations, and settings that lie over its own */
#include <string.h>

#include "cli/init/project.h"

#define MANAGE "manage.py"
#define SETTINGS "memories_settings"
#define EXTRAS ".extras"
#define STATIC_ROOT ".static"
#define OWN_HOSTS "%a,%r,localhost"

static const char settings_format[] =
    "\"\"\"The project's settings, with what a server needs. memories.yaml sets the variables.\"\"\"\n"
    "import os\n"
    "import re\n"
    "import sys\n"
    "from urllib.parse import parse_qsl, unquote, urlsplit\n"
    "\n"
    "# The URL of a cluster names all its nodes. dj-database-url and django-environ can parse only one.\n"
    "_whole_url = os.environ.get(\"DATABASE_URL\", \"\")\n"
    "if _whole_url:\n"
    "    os.environ[\"DATABASE_URL\"] = re.sub(r\"(@[^,/]*),[^/]*\", r\"\\1\", _whole_url)\n"
    "from %s import *\n"
    "if _whole_url:\n"
    "    os.environ[\"DATABASE_URL\"] = _whole_url\n"
    "\n"
    "DEBUG = os.environ.get(\"DJANGO_DEBUG\") == \"1\"\n"
    "SECRET_KEY = os.environ[\"SECRET_KEY\"]\n"
    "_hosts = [host.strip() for host in os.environ[\"ALLOWED_HOSTS\"].split(\",\")]\n"
    "ALLOWED_HOSTS = [*globals().get(\"ALLOWED_HOSTS\", []), *_hosts]\n"
    "CSRF_TRUSTED_ORIGINS = [*globals().get(\"CSRF_TRUSTED_ORIGINS\", []),\n"
    "                        *(\"https://\" + host for host in _hosts)]\n"
    "# The node's gateway ends TLS, and lets no client set this header.\n"
    "globals().setdefault(\"SECURE_PROXY_SSL_HEADER\", (\"HTTP_X_FORWARDED_PROTO\", \"https\"))\n"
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
    "_database = globals().get(\"DATABASES\", {}).get(\"default\", {})\n"
    "_url = urlsplit(os.environ.get(\"DATABASE_URL\", \"\"))\n"
    "_is_sqlite = \"sqlite\" in _database.get(\"ENGINE\", \"\")\n"
    "if _url.scheme.startswith(\"postgres\"):\n"
    "    if _is_sqlite:\n"
    "        _database.update(ENGINE=\"django.db.backends.postgresql\", OPTIONS={})\n"
    "    _database.setdefault(\"OPTIONS\", {}).update(parse_qsl(_url.query))\n"
    "    # libpq finds the primary among the nodes.\n"
    "    _nodes = [urlsplit(\"//\" + node) for node in _url.netloc.rpartition(\"@\")[2].split(\",\")]\n"
    "    _database.update(HOST=\",\".join(unquote(node.hostname or \"\") for node in _nodes),\n"
    "                     PORT=\",\".join(str(node.port or \"\") for node in _nodes), NAME=unquote(_url.path[1:]),\n"
    "                     USER=unquote(_url.username or \"\"), PASSWORD=unquote(_url.password or \"\"))\n"
    "    # While a node is down, each new connection waits for it. So they are kept, unless they would leak.\n"
    "    _is_async = sys.modules.keys() & {\"django.core.asgi\", \"gevent\", \"eventlet\"}\n"
    "    if len(_nodes) > 1 and not _is_async and not _database[\"OPTIONS\"].get(\"pool\"):\n"
    "        _database.update(CONN_MAX_AGE=_database.get(\"CONN_MAX_AGE\") or 600, CONN_HEALTH_CHECKS=True)\n"
    "        _database[\"OPTIONS\"] = {\"keepalives_idle\": 5, \"keepalives_interval\": 2,\n"
    "                                \"tcp_user_timeout\": 10000, **_database[\"OPTIONS\"]}\n"
    "elif _is_sqlite:\n"
    "    _database[\"NAME\"] = os.path.join(_data, \"db.sqlite3\")\n"
    "\n"
    "# WhiteNoise serves the static files, which the build collects for each version.\n"
    "STATIC_ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), \"" STATIC_ROOT "\")\n"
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
    project_say(project, MANAGE, "the new requirements.txt has Django, gunicorn and whitenoise; add what else you use");
}

static void add_build_step(struct project *project, const char *command, const char *output)
{
    json_object *build = json_get(project->workload, "build");
    const char *before = json_get_string(build, "command");
    project->no_memory |=
        json_set_string(build, "command", before ? project_format(project, "%s && %s", before, command) : command) ||
        (output && json_add_string(json_ensure_array(build, "output"), output));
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
    add_build_step(project, project_format(project, "python -m pip install -t " EXTRAS "%s", extras), EXTRAS);
    project_set_variable(project, "PYTHONPATH", "%p/" EXTRAS, "%p/" EXTRAS);
    project_say(project, MANAGE, "`build` installs, for each version, what the requirements lack:%s", extras);
}

/* Not by `release`: that can write only among the data, where a rollback would find the files of the later version. */
static void add_static_files(struct project *project, const char *package)
{
    add_build_step(project, "mkdir -p " STATIC_ROOT " && python manage.py collectstatic --noinput", STATIC_ROOT);
    if (strstr(read_settings(project, package), "\nCOMPRESS_OFFLINE = True"))
        add_build_step(project, "python manage.py compress", NULL);
    project_say(project, MANAGE,
                "`build` collects the static files; variables that the settings demand need a value there too");
}

static void add_settings(struct project *project, const char *module)
{
    project_set_variable(project, "DJANGO_SETTINGS_MODULE", SETTINGS, SETTINGS);
    const char *hosts = project->domain ? project_format(project, "%s,%s", project->domain, OWN_HOSTS) : OWN_HOSTS;
    project_set_variable(project, "ALLOWED_HOSTS", hosts, UNUSED_VALUE);
    project_set_variable(project, "SECRET_KEY", "secret:SECRET_KEY", UNUSED_VALUE);
    project_set_variable(project, "DATA_DIR", "%d", UNUSED_VALUE);
    if (project_add_file(project, SETTINGS ".py", project_format(project, settings_format, module)))
        project_say(project, MANAGE,
                    SETTINGS ".py lies over %s: no DEBUG (and so no welcome page), a random SECRET_KEY, and a new "
                             "database and uploads that outlast updates",
                    module);
    else
        project_say(project, SETTINGS ".py", "it is used as it is");
    if (!project->domain)
        project_say(project, MANAGE, "when it gets a domain, add that to ALLOWED_HOSTS in `environment`");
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
    project_set(project, "build", "language", "python");
    project->build_loads_settings = true;
    if (project_has("requirements.txt") || project_has("pyproject.toml"))
        add_extras(project);
    else
        add_requirements(project, package);
    add_static_files(project, package);
    if (project_set(project, NULL, "release", "python manage.py migrate --noinput"))
        project_say(project, MANAGE, "`release` migrates the database");
    add_settings(project, module);
}
