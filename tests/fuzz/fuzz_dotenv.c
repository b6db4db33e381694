/* fuzz_dotenv.c - any bytes as a dotenv file: entries of UTF-8 text, or an error that has changed nothing */
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/utf8.h"
#include "core/base/error.h"
#include "core/base/json.h"
#include "operations/config/config.h"
#include "operations/config/dotenv.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_secrets(const uint8_t *data, size_t size)
{
    AUTO_ERROR memories_error *error = NULL;
    AUTO_CONFIG memories_config *config = memories_config_recorded(NULL);
    bool has_failed = memories_config_parse_secrets(config, data, size, "input", &error);
    if (has_failed != (error != NULL) || has_failed == (config->secret_entries != NULL))
        abort();

    json_each_member(config->secret_entries, name, entry) {
        const char *value = json_get_string(entry, "value");
        if (!*name || !value || (!json_get(entry, "problem") && !utf8_is_valid(value, strlen(value))))
            abort();
    }
}

/* The other readers go on where that of secrets stops. */
static void check_scanner(const char *text, enum dotenv_dialect dialect)
{
    const char *end = text + strlen(text);
    for (const char *at = text; at < end;) {
        const struct dotenv_entry entry = dotenv_scan_entry(at, dialect);
        if (entry.value.rest < at || entry.value.rest > end)
            abort();

        AUTO_BUFFER struct buffer value = { 0 };
        if (entry.separator)
            dotenv_unescape(&entry.value, &value);
        at = strchrnul(entry.value.rest, '\n') + 1;
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    AUTO_FREE char *text = strndup((const char *)data, size);
    check_secrets(data, size);
    for (enum dotenv_dialect dialect = DOTENV_GENERAL; dialect <= DOTENV_COMPOSE_RAW; dialect++)
        check_scanner(text, dialect);
    return 0;
}
