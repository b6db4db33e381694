/* calibration.h - decides which scale and offset turn the numbers in a band's file into values */
#ifndef SERVER_WORKER_STAC_CALIBRATION_H
#define SERVER_WORKER_STAC_CALIBRATION_H

#include "server/worker/stac/assets.h"

/* For the recipe's band of this index. *offset_from is a literal that says what has decided the offset. */
struct band calibrate(const struct recipe *recipe, const struct item *scene, size_t index, const char **offset_from);

#endif
