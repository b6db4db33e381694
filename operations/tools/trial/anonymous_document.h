/* anonymous_document.h - documents without what identifies an account: a member's name tells what its texts are */
#ifndef OPERATIONS_TOOLS_TRIAL_ANONYMOUS_DOCUMENT_H
#define OPERATIONS_TOOLS_TRIAL_ANONYMOUS_DOCUMENT_H

#include "operations/tools/trial/anonymous.h"

/* A copy of the same shape. kind: of texts whose member says nothing else: SENT for a request, RECEIVED for a reply,
 * TERM for a public catalog, PROSE for the report itself. New reference; NULL without memory, and for NULL. */
json_object *anonymous_document(struct anonymous *anonymous, json_object *document, enum anonymous_kind kind);

#endif
