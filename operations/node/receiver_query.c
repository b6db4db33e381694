/* receiver_query.c - asks a node's receiver a question that changes nothing, see receiver_query.h */
#include "operations/node/receiver_query.h"

#include "core/base/json.h"
#include "core/store/resource.h"
#include "operations/bootstrap/shipment.h"
#include "operations/node/receiver.h"

#define ANSWER_MS 5000

json_object *receiver_query(struct session *session, json_object *resources, json_object *node, const char *question,
                            json_object *details, memories_error **error)
{
    json_object *resource = json_find(resources, "node", json_get_string(node, "name"));
    if (resource_state(resource) != RESOURCE_READY)
        return NULL;

    __attribute__((cleanup(shipper_clear))) struct shipper shipper = { 0 };
    const struct receiver receiver = { .session = session,
                                       .node = resource_node(resource),
                                       .address = json_get_string(resource_outputs(resource), "address"),
                                       .port = (int)json_get_int(shipment_of(node), "port", 0),
                                       .shipper = &shipper,
                                       .timeout_ms = ANSWER_MS };
    json_object *answer = NULL;
    if (receiver.address && !secrets_make_shipper(session->secrets, &shipper, error))
        receiver_ask(&receiver, question, details, &answer, error);
    return answer;
}
