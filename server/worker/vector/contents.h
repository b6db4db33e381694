/* contents.h - what a layer holds as a whole */
#ifndef SERVER_WORKER_VECTOR_CONTENTS_H
#define SERVER_WORKER_VECTOR_CONTENTS_H

#include "server/notes/place.h"
#include "server/worker/vector/fields.h"

struct contents {
    struct fields fields;
    int64_t count;
    bool has_box;
    struct box box; /* it does not cross 180° */
};

#endif
