/* disks.c - Azure's types of managed disks, see disks.h */
#include "plugins/providers/azure/prepare/disks.h"

#include "common/base/cleanup.h"

/* learn.microsoft.com/azure/virtual-machines/disks-types */
static const struct disk_type types[] = {
    { "Premium_LRS", 1, 32767, 0, 0, 0, 0, .boots = true },
    { "StandardSSD_LRS", 1, 32767, 0, 0, 0, 0, .boots = true },
    { "Standard_LRS", 1, 32767, 0, 0, 0, 0, .boots = true },
    { "PremiumV2_LRS", 1, 65536, 3000, 80000, 125, 1200, .boots = false },
    { "UltraSSD_LRS", 4, 65536, 100, 400000, 1, 10000, .boots = false },
};

const struct disk_types azure_disks = {
    .items = types, .count = ARRAY_COUNT(types), .fast = "PremiumV2_LRS", .root_gb = 30, .data_gb = 128
};
