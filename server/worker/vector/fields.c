/* fields.c - the fields of a layer, and the values of a feature as JSON, see fields.h */
#include "server/worker/vector/fields.h"

#include <float.h>
#include <inttypes.h>
#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/base/array.h"
#include "common/base/base64.h"
#include "common/base/cleanup.h"
#include "common/base/utf8.h"
#include "common/service/json/decimal.h"
#include "common/service/json/json_reader.h"

#define ENCLOSING_DEPTH 16 /* that is left for the answers around a JSON value */
/* GDAL's time zones: 0 is unknown, 1 is local, and others count quarters of an hour from 100. */
#define ZONE_LOCAL 1
#define ZONE_UTC 100
#define ZONE_STEP_MINUTES 15

static const char *const type_names[] = {
    [FIELD_STRING] = "string", [FIELD_INTEGER] = "integer", [FIELD_INTEGER64] = "integer64",
    [FIELD_DOUBLE] = "number", [FIELD_FLOAT] = "number",    [FIELD_BOOLEAN] = "boolean",
    [FIELD_DATE] = "date",     [FIELD_TIME] = "time",       [FIELD_DATE_TIME] = "date-time",
    [FIELD_BINARY] = "binary", [FIELD_ARRAY] = "array",     [FIELD_JSON] = "json",
};

/* ---- Fields ---- */

static enum field_type type_of(OGRFieldDefnH definition)
{
    OGRFieldSubType subtype = OGR_Fld_GetSubType(definition);
    switch (OGR_Fld_GetType(definition)) {
    case OFTInteger:
        return subtype == OFSTBoolean ? FIELD_BOOLEAN : FIELD_INTEGER;
    case OFTInteger64:
        return FIELD_INTEGER64;
    case OFTReal:
        return subtype == OFSTFloat32 ? FIELD_FLOAT : FIELD_DOUBLE;
    case OFTDate:
        return FIELD_DATE;
    case OFTTime:
        return FIELD_TIME;
    case OFTDateTime:
        return FIELD_DATE_TIME;
    case OFTBinary:
        return FIELD_BINARY;
    case OFTIntegerList:
    case OFTInteger64List:
    case OFTRealList:
    case OFTStringList:
        return FIELD_ARRAY;
    default:
        return subtype == OFSTJSON ? FIELD_JSON : FIELD_STRING;
    }
}

static bool read_field(OGRFieldDefnH definition, struct arena *arena, struct field *field)
{
    AUTO_FREE char *name = utf8_repair(OGR_Fld_GetNameRef(definition));
    AUTO_BUFFER struct buffer quoted = { 0 };
    buffer_add_string(&quoted, name);
    if (!name || quoted.failed)
        return false;
    field->type = type_of(definition);
    return (field->name = arena_copy(arena, name, strlen(name))) &&
           (field->quoted_name = arena_copy(arena, quoted.data, quoted.length));
}

int fields_read(OGRLayerH layer, struct arena *arena, struct fields *fields, struct problem *problem)
{
    OGRFeatureDefnH definition = OGR_L_GetLayerDefn(layer);
    fields->count = (size_t)OGR_FD_GetFieldCount(definition);
    if (!(fields->items = arena_take(arena, fields->count + 1, sizeof *fields->items)))
        return problem_no_memory(problem);
    for (size_t i = 0; i < fields->count; i++)
        if (!read_field(OGR_FD_GetFieldDefn(definition, (int)i), arena, &fields->items[i]))
            return problem_no_memory(problem);
    return 0;
}

const struct field *fields_find(const struct fields *fields, const char *name)
{
    return ARRAY_FIND(fields->items, fields->count, name, name);
}

void fields_describe(struct buffer *buffer, const struct fields *fields)
{
    buffer_add(buffer, "[");
    for (size_t i = 0; i < fields->count; i++)
        buffer_printf(buffer, "%s{\"name\":%s,\"type\":\"%s\"}", i ? "," : "", fields->items[i].quoted_name,
                      type_names[fields->items[i].type]);
    buffer_add(buffer, "]");
}

/* ---- Values ---- */

static void add_text(struct buffer *buffer, const char *text)
{
    if (utf8_is_valid(text, strlen(text))) {
        buffer_add_string(buffer, text);
        return;
    }
    AUTO_FREE char *repaired = utf8_repair(text);
    buffer->failed |= !repaired;
    buffer_add_string(buffer, repaired);
}

static void add_real(struct buffer *buffer, enum field_type type, double value)
{
    char text[DECIMAL_FLOAT_BYTES];
    if (!isfinite(value))
        buffer_add(buffer, "null");
    else if (type == FIELD_FLOAT && isfinite((float)value))
        buffer_add_bytes(buffer, text, decimal_write_float((float)value, text));
    else
        number_add(buffer, value);
}

static void add_integer(struct buffer *buffer, bool is_boolean, int64_t value)
{
    if (is_boolean)
        buffer_add(buffer, value ? "true" : "false");
    else
        buffer_printf(buffer, "%" PRId64, value);
}

static void add_zone(struct buffer *buffer, int zone)
{
    int minutes = abs(zone - ZONE_UTC) * ZONE_STEP_MINUTES;
    if (zone == ZONE_UTC)
        buffer_add(buffer, "Z");
    else if (zone > ZONE_LOCAL)
        buffer_printf(buffer, "%c%02d:%02d", zone < ZONE_UTC ? '-' : '+', minutes / 60, minutes % 60);
}

static void add_time(struct buffer *buffer, enum field_type type, OGRFeatureH feature, int index)
{
    int year, month, day, hour, minute, zone;
    float second;
    if (!OGR_F_GetFieldAsDateTimeEx(feature, index, &year, &month, &day, &hour, &minute, &second, &zone))
        return;
    buffer_add(buffer, "\"");
    if (type != FIELD_TIME)
        buffer_printf(buffer, "%04d-%02d-%02d%s", year, month, day, type == FIELD_DATE ? "" : "T");
    if (type != FIELD_DATE) {
        buffer_printf(buffer, second == floorf(second) ? "%02d:%02d:%02.0f" : "%02d:%02d:%06.3f", hour, minute, second);
        add_zone(buffer, zone);
    }
    buffer_add(buffer, "\"");
}

static void add_binary(struct buffer *buffer, OGRFeatureH feature, int index)
{
    int count;
    const uint8_t *bytes = OGR_F_GetFieldAsBinary(feature, index, &count);
    buffer_add(buffer, "\"");
    base64_encode(buffer, bytes, (size_t)count, 0);
    buffer_add(buffer, "\"");
}

static void add_array(struct buffer *buffer, OGRFeatureH feature, int index)
{
    OGRFieldDefnH definition = OGR_F_GetFieldDefnRef(feature, index);
    OGRFieldType type = OGR_Fld_GetType(definition);
    bool is_boolean = OGR_Fld_GetSubType(definition) == OFSTBoolean;
    const OGRField *list = OGR_F_GetRawFieldRef(feature, index);
    buffer_add(buffer, "[");
    for (int i = 0; i < list->IntegerList.nCount; i++) { /* each kind of list begins with its count */
        buffer_add(buffer, i ? "," : "");
        if (type == OFTStringList)
            add_text(buffer, list->StringList.paList[i]);
        else if (type == OFTRealList)
            add_real(buffer, FIELD_DOUBLE, list->RealList.paList[i]);
        else
            add_integer(buffer, is_boolean,
                        type == OFTIntegerList ? list->IntegerList.paList[i] : list->Integer64List.paList[i]);
    }
    buffer_add(buffer, "]");
}

static bool is_object_or_array(const char *text)
{
    struct json_reader reader = json_reader_of(text, strlen(text));
    reader.depth = ENCLOSING_DEPTH;
    return (*text == '{' || *text == '[') && json_reader_skip(&reader, NULL) &&
           !json_reader_finish(&reader, 0, &(struct problem){ 0 });
}

static void add_json(struct buffer *buffer, const char *text)
{
    if (!is_object_or_array(text)) {
        add_text(buffer, text);
        return;
    }
    for (size_t length; *text; text += length + strspn(text + length, "\n"))
        buffer_add_bytes(buffer, text, length = strcspn(text, "\n"));
}

static void add_value(struct buffer *buffer, enum field_type type, OGRFeatureH feature, int index)
{
    switch (type) {
    case FIELD_STRING:
        add_text(buffer, OGR_F_GetFieldAsString(feature, index));
        break;
    case FIELD_INTEGER:
    case FIELD_INTEGER64:
    case FIELD_BOOLEAN:
        add_integer(buffer, type == FIELD_BOOLEAN, OGR_F_GetFieldAsInteger64(feature, index));
        break;
    case FIELD_DOUBLE:
    case FIELD_FLOAT:
        add_real(buffer, type, OGR_F_GetFieldAsDouble(feature, index));
        break;
    case FIELD_DATE:
    case FIELD_TIME:
    case FIELD_DATE_TIME:
        add_time(buffer, type, feature, index);
        break;
    case FIELD_BINARY:
        add_binary(buffer, feature, index);
        break;
    case FIELD_ARRAY:
        add_array(buffer, feature, index);
        break;
    case FIELD_JSON:
        add_json(buffer, OGR_F_GetFieldAsString(feature, index));
        break;
    }
}

void fields_add_values(struct buffer *values, const struct fields *fields, OGRFeatureH feature)
{
    buffer_add(values, "");
    for (size_t i = 0; i < fields->count; i++) {
        if (OGR_F_IsFieldSetAndNotNull(feature, (int)i))
            add_value(values, fields->items[i].type, feature, (int)i);
        buffer_add(values, "\n");
    }
}

void fields_add_properties(struct buffer *buffer, const struct fields *fields, const char *values)
{
    buffer_add(buffer, "{");
    for (size_t i = 0; i < fields->count; i++) {
        size_t length = strcspn(values, "\n");
        buffer_add(buffer, i ? "," : "");
        buffer_add(buffer, fields->items[i].quoted_name);
        buffer_add(buffer, length ? ":" : ":null");
        buffer_add_bytes(buffer, values, length);
        values += length + 1;
    }
    buffer_add(buffer, "}");
}

/* ---- Values of a client ---- */

static bool parse_scalar(enum field_type type, const char *text, struct buffer *line)
{
    struct json_reader reader = json_reader_of(text, strlen(text));
    bool truth;
    int64_t integer;
    double real;
    if (type == FIELD_BOOLEAN && json_reader_boolean(&reader, &truth))
        add_integer(line, true, truth);
    else if ((type == FIELD_INTEGER || type == FIELD_INTEGER64) && json_reader_integer(&reader, &integer))
        add_integer(line, false, integer);
    else if ((type == FIELD_DOUBLE || type == FIELD_FLOAT) && json_reader_double(&reader, &real) && isfinite(real))
        add_real(line, type, real);
    else
        return false;
    return !json_reader_finish(&reader, 0, &(struct problem){ 0 });
}

int field_parse_value(const struct field *field, const char *text, struct buffer *line, struct problem *problem)
{
    switch (field->type) {
    case FIELD_ARRAY:
        return problem_invalid(problem, NULL, "this field holds arrays; filter by a field that holds single values");
    case FIELD_BOOLEAN:
    case FIELD_INTEGER:
    case FIELD_INTEGER64:
    case FIELD_DOUBLE:
    case FIELD_FLOAT:
        if (!parse_scalar(field->type, text, line))
            return problem_invalid(problem, NULL, "\"%.60s\" is not a valid value for this field, whose type is %s",
                                   text, type_names[field->type]);
        break;
    default:
        buffer_add_string(line, text);
    }
    buffer_add(line, "\n");
    return line->failed ? problem_no_memory(problem) : 0;
}

/* ---- Numbers as the JSON of features has them ---- */

#define PLACES 9
#define UNITS_PER_ONE 1e9
#define FIXED_MAX 1e6 /* below it, a double holds the count of units exactly */
#define NUMBER_BYTES 32

double number_round(double value)
{
    return fabs(value) < FIXED_MAX ? round(value * UNITS_PER_ONE) / UNITS_PER_ONE : value;
}

static void add_fixed(struct buffer *buffer, double value)
{
    char text[NUMBER_BYTES], *end = text + sizeof text, *at = end;
    uint64_t digits = (uint64_t)round(fabs(value) * UNITS_PER_ONE);
    int places = PLACES;
    for (; places && digits % 10 == 0; places--)
        digits /= 10;
    for (; digits || places >= 0; digits /= 10) {
        *--at = (char)('0' + digits % 10);
        if (!--places)
            *--at = '.';
    }
    if (value < 0)
        *--at = '-';
    buffer_add_bytes(buffer, at, (size_t)(end - at));
}

void number_add(struct buffer *buffer, double value)
{
    if (fabs(value) < FIXED_MAX && number_round(value) == value) {
        add_fixed(buffer, value);
        return;
    }
    char text[NUMBER_BYTES];
    snprintf(text, sizeof text, "%.*g", DBL_DIG, value);
    if (strtod(text, NULL) != value)
        snprintf(text, sizeof text, "%.*g", DBL_DECIMAL_DIG, value);
    buffer_add(buffer, text);
}
