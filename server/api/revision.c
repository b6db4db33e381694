/* revision.c - lets a read wait for the revision that it asks for, see api.h */
#include "server/api/api.h"

int api_catch_up(struct request *request)
{
    const struct api *api = request->context;
    int64_t revision = 0;
    int status = api_read_number(request, "revision", 0, &revision);
    return status ? status : log_catch_up(api->log, revision, &request->problem);
}
