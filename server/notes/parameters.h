/* parameters.h - the parameters of a query that several routes of the API have, and links that repeat them */
#ifndef SERVER_NOTES_PARAMETERS_H
#define SERVER_NOTES_PARAMETERS_H

#include "common/service/http/request.h"
#include "server/notes/filter.h"

/* Refuses parameters that come twice, or are not among `known`, whose last one is NULL. NULL: there are none. */
int api_check_parameters(struct request *request, const char *const *known);

/* A parameter that is a whole number; one that is too large is INT64_MAX. Without it the number stays as it is. */
int api_read_number(struct request *request, const char *name, int64_t least, int64_t *number);

/* Reads bbox, datetime, created, updated and tag.NAME of the query, and the request's space. Refuses parameters that
 * are neither these, nor `revision`, nor among `others`, whose last one is NULL. */
int api_read_filter(struct request *request, const char *const *others, struct filter *filter);

/* The parameter `limit`; one that is too large is cut to LIMIT_MAX. */
int api_read_limit(struct request *request, size_t otherwise, size_t *limit);

/* Adds the absolute URL of this request as a JSON string, with this value for the parameter `name` (NULL: as it is). */
void api_add_link(struct buffer *buffer, const struct request *request, const char *name, const char *value);

/* Adds the request's path and query, escaped, without `space`. */
void api_add_target(struct buffer *target, const struct request *request);

#endif
