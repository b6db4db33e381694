/* settings.c - what the AWS tools are told by environment and shared files, see settings.h */
#include "plugins/providers/aws/credentials/settings.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/base/cleanup.h"
#include "common/base/json.h"
#include "common/base/path.h"
#include "plugins/common/cloud/credentials/setting.h"
#include "sdk/kit/plugin.h"

/* ---- Sections ---- */

/* "profile dev", with or without quotes, gives "dev" for the kind "profile"; NULL for another kind. free it. */
static char *name_of(const char *section, const char *kind)
{
    size_t length = strlen(kind);
    if (strncmp(section, kind, length) || !strchr(" \t", section[length]) || !section[length])
        return NULL;
    const char *name = section + length + strspn(section + length, " \t");
    size_t name_length = strlen(name);
    while (name_length && strchr(" \t", name[name_length - 1]))
        name_length--;
    if (name_length >= 2 && (*name == '"' || *name == '\'') && name[name_length - 1] == *name)
        return strndup(name + 1, name_length - 2);
    return strndup(name, name_length);
}

/* Adds the members of `from` to {name: {}} of `to`. */
static int merge(json_object *to, const char *name, json_object *from)
{
    json_object *section = json_ensure_object(to, name);
    return section ? json_set_all(section, from) : MEMORIES_NO_MEMORY;
}

/* Sections of another kind are none of our business. */
static int add_config_section(struct settings *settings, const char *section, json_object *members)
{
    const struct {
        const char *kind;
        json_object *to;
    } kinds[] = { { "profile", settings->profiles },
                  { "sso-session", settings->sso_sessions },
                  { "services", settings->services } };
    if (!strcmp(section, "default"))
        return merge(settings->profiles, section, members);
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        AUTO_FREE char *name = name_of(section, kinds[i].kind);
        if (name)
            return merge(kinds[i].to, name, members);
    }
    return 0;
}

/* ---- Files ---- */

/* The path that `variable` gives, or ~/.aws/NAME. NULL: no memory. */
static char *path_of(const char *variable, const char *name)
{
    const char *given = text_of_variable(variable), *home = text_of_variable("HOME");
    /* There is no such file then. Later messages name it, and must not show what may be a secret. */
    if (given && *given != '~' && !path_may_be_shown(given))
        return text_format("$%s", variable);
    if (given && strncmp(given, "~/", 2) != 0)
        return strdup(given);
    return given ? text_format("%s%s", home ? home : "", given + 1) : text_format("%s/.aws/%s", home ? home : "", name);
}

/* NULL in *sections: there is no such file. */
static int32_t read_sections(struct memories_call *call, const char *path, json_object **sections)
{
    AUTO_FREE char *text = NULL;
    int number = file_read(path, &text);
    *sections = NULL;
    if (number == ENOENT || number == ENOTDIR)
        return MEMORIES_OK;
    if (number)
        return setting_fail_file(call, number, "the file", (struct setting){ path, NULL });
    size_t line;
    *sections = ini_parse(text, &line);
    if (*sections)
        return MEMORIES_OK;
    if (!line)
        return plugin_no_memory(call);
    return plugin_fail(call, MEMORIES_INVALID, path,
                       "correct the file: each section is a line [profile NAME], followed by lines of the form key "
                       "= value",
                       "line %zu of %s is neither a section header nor of the form key = value", line, path);
}

static int32_t load_config(struct settings *settings, struct memories_call *call)
{
    AUTO_JSON json_object *sections = NULL;
    int32_t code = read_sections(call, settings->config_file, &sections);
    int failed = 0;
    if (code || !sections)
        return code;
    json_each_member(sections, section, members)
        failed |= add_config_section(settings, section, members);
    return failed ? plugin_no_memory(call) : MEMORIES_OK;
}

int32_t settings_load(struct settings *settings, struct memories_call *call, const char *profile)
{
    const char *variable = text_of_variable("AWS_DEFAULT_PROFILE") ? "AWS_DEFAULT_PROFILE" : "AWS_PROFILE";
    const char *chosen = text_of_variable(variable);
    *settings = (struct settings){
        .profiles = json_object_new_object(),
        .sso_sessions = json_object_new_object(),
        .services = json_object_new_object(),
        .profile = strdup(profile  ? profile
                          : chosen ? chosen
                                   : "default"),
        .profile_is_given = profile || chosen,
        .profile_is_explicit = profile,
        .config_file = path_of("AWS_CONFIG_FILE", "config"),
        .credentials_file = path_of("AWS_SHARED_CREDENTIALS_FILE", "credentials"),
    };
    if (!settings->profiles || !settings->sso_sessions || !settings->services || !settings->profile ||
        !settings->config_file || !settings->credentials_file)
        return plugin_no_memory(call);
    int32_t code = FIRST_FAILURE(setting_check_path(call, "AWS_CONFIG_FILE"),
                                 setting_check_path(call, "AWS_SHARED_CREDENTIALS_FILE"), load_config(settings, call),
                                 read_sections(call, settings->credentials_file, &settings->credentials));
    if (code || !settings->profile_is_given || settings_has_profile(settings, settings->profile))
        return code;
    return plugin_fail(call, MEMORIES_NOT_FOUND, profile ? "config.profile" : variable,
                       "name an existing profile, or add the profile with: aws configure --profile NAME",
                       "there is no profile \"%s\" in %s or %s", settings->profile, settings->config_file,
                       settings->credentials_file);
}

void settings_clear(struct settings *settings)
{
    json_object_put(settings->credentials);
    json_object_put(settings->profiles);
    json_object_put(settings->sso_sessions);
    json_object_put(settings->services);
    free(settings->profile);
    free(settings->config_file);
    free(settings->credentials_file);
    *settings = (struct settings){ 0 };
}

/* ---- Values ---- */

bool settings_has_profile(const struct settings *settings, const char *profile)
{
    return json_get_object(settings->profiles, profile) || json_get_object(settings->credentials, profile);
}

const char *settings_of_profile(const struct settings *settings, const char *profile, const char *key)
{
    const char *value = json_get_string(json_get_object(settings->credentials, profile), key);
    return value ? value : json_get_string(json_get_object(settings->profiles, profile), key);
}

const char *settings_value(const struct settings *settings, const char *variable, const char *key)
{
    const char *value = text_of_variable(variable);
    return value ? value : settings_of_profile(settings, settings->profile, key);
}

bool settings_flag(const struct settings *settings, const char *variable, const char *key)
{
    const char *value = settings_value(settings, variable, key);
    return value && !strcasecmp(value, "true");
}

const char *settings_region(const struct settings *settings)
{
    const char *region = text_of_variable("AWS_REGION");
    return region ? region : settings_value(settings, "AWS_DEFAULT_REGION", "region");
}
