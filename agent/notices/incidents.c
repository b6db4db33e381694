/* incidents.c - what people are told of, see incidents.h */
#include "agent/notices/incidents.h"

#include "agent/base/log.h"
#include "common/cleanup.h"
#include "common/json.h"

bool incidents_start(const struct settings *settings)
{
    return true;
}

void incidents_stop(void)
{
}

void incident_begin(struct subject subject, const char *key, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    AUTO_FREE char *text = text_vformat(format, arguments);
    va_end(arguments);
    log_line(LOG_WARNING, json_get_string(subject.record, "id"), "%s", text ? text : key);
}

void incident_end(struct subject subject, const char *key)
{
}

void incidents_end_deleted(json_object *records)
{
}

json_object *incidents_list(void)
{
    return json_object_new_array();
}
