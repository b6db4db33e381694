/* places.h - where the programs of a workload see its files, by its configuration */
#ifndef OPERATIONS_TRANSFER_PLACES_H
#define OPERATIONS_TRANSFER_PLACES_H

#include "operations/transfer/transfer.h"

/* Adds the converter's options --volume, --move and --keep. 0 or non-zero. */
int places_add_options(struct transfer_side from, struct transfer_side to, json_object *options);
/* Adds to `losses` each path at which a program had files that arrive elsewhere. 0 or non-zero. */
int places_add_losses(struct transfer_side from, struct transfer_side to, json_object *losses);
/* Warns of each kept path that the target lacks, which may have no files yet. 0 or non-zero. */
int places_note_unkept(struct transfer_side from, struct transfer_side to, json_object *notes);

#endif
