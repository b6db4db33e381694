/* volumes.h - disks: EBS volumes */
#ifndef AWS_VOLUMES_H
#define AWS_VOLUMES_H

#include "plugins/common/cloud/prepare/disks.h"

extern const struct disk_types aws_disks;

#endif
