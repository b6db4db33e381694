/* bulk.c - reads a file of notes, see bulk.h */
#include "server/bulk/bulk.h"

int bulk_next(struct bulk *bulk, struct arena *arena, struct note *note, struct problem *problem)
{
    *note = (struct note){ 0 };
    bulk->input.ownerless_id = NULL;
    if (bulk->format == BULK_CSV)
        return table_next(&bulk->table, &bulk->input, arena, note, problem);
    bulk->json.is_geojson = bulk->format == BULK_GEOJSON;
    return json_file_next(&bulk->json, &bulk->input, arena, note, problem);
}

void bulk_clear(struct bulk *bulk)
{
    table_clear(&bulk->table);
    json_file_clear(&bulk->json);
    input_clear(&bulk->input);
}
