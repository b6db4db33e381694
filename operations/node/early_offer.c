/* early_offer.c - receiver_offer in a thread, see receiver.h */
#include "operations/node/receiver.h"

#include <pthread.h>
#include <stdlib.h>

#include "core/base/error.h"

struct early_offer {
    struct receiver receiver;
    json_object *settings, *answer;
    memories_error *problem;
    pthread_t thread;
};

/* A node that has asked for bundles begins its work at the next offer. */
static void *run(void *user_data)
{
    struct early_offer *offer = user_data;
    int failed = receiver_offer(&offer->receiver, offer->settings, &offer->answer, &offer->problem);
    if (!failed && json_get(offer->answer, "bundles")) {
        json_object_put(STEAL(offer->answer));
        receiver_offer(&offer->receiver, offer->settings, &offer->answer, &offer->problem);
    }
    return NULL;
}

struct early_offer *early_offer_begin(const struct receiver *receiver, json_object *settings)
{
    struct early_offer *offer = settings ? malloc(sizeof *offer) : NULL;
    if (offer) {
        *offer = (struct early_offer){ .receiver = *receiver, .settings = settings };
        offer->receiver.is_quiet = true;
        if (!pthread_create(&offer->thread, NULL, run, offer))
            return offer;
    }
    json_object_put(settings);
    free(offer);
    return NULL;
}

int early_offer_end(struct early_offer *offer, json_object **answer, memories_error **error)
{
    pthread_join(offer->thread, NULL);
    int failed = offer->problem ? error_move(error, offer->problem) : 0;
    if (answer)
        *answer = STEAL(offer->answer);
    json_object_put(offer->answer);
    json_object_put(offer->settings);
    free(offer);
    return failed;
}
