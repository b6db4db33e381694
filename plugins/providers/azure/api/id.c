/* id.c - compares ids and names, see service.h */
#include "plugins/providers/azure/api/service.h"

#include <locale.h>
#include <pthread.h>
#include <string.h>
#include <wctype.h>

#include "common/base/json.h"
#include "common/base/utf8.h"
#include "sdk/kit/plugin.h"

/* Not the locale of the program that we are in. It stays, like the plugin. Without it only ASCII has cases. */
static locale_t unicode;

static void load_unicode(void)
{
    unicode = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
}

/* Steps over one character, and returns it in upper case. */
static wint_t take_upper(const char **at)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    size_t bytes = utf8_present_bytes(*at, strnlen(*at, utf8_announced_bytes(**at)));
    wint_t letter = (unsigned char)*(*at)++;
    if (bytes == 1)
        return letter >= 'a' && letter <= 'z' ? letter - 'a' + 'A' : letter;
    for (letter &= 0x7Fu >> bytes; bytes > 1; bytes--)
        letter = letter << 6 | ((unsigned char)*(*at)++ & 0x3Fu);
    pthread_once(&once, load_unicode);
    return unicode ? towupper_l(letter, unicode) : letter;
}

bool is_same_id(const char *one, const char *other)
{
    if (!one || !other)
        return false;
    /* Ids have a long beginning in common, and lists of a thousand are searched. */
    size_t same = 0;
    while (one[same] && one[same] == other[same] && (unsigned char)one[same] < 0x80)
        same++;
    for (one += same, other += same; *one && *other;)
        if (take_upper(&one) != take_upper(&other))
            return false;
    return !*one && !*other;
}

json_object *id_find(json_object *items, const char *member, const char *id)
{
    json_each(items, item)
        if (is_same_id(json_get_string(item, member), id))
            return item;
    return NULL;
}

const char *id_key(struct memories_call *call, const char *id)
{
    struct buffer key = plugin_buffer(call);
    while (*id) {
        wint_t letter = take_upper(&id);
        if (letter < 0x80)
            buffer_add_bytes(&key, &(char){ (char)letter }, 1);
        else
            buffer_printf(&key, "#%x;", (unsigned)letter);
    }
    return buffer_text(&key);
}
