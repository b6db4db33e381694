/* backups.h - the duties that make, thin out, copy and prove backups; agent/schedule/lanes.c has their order */
#ifndef AGENT_BACKUPS_BACKUPS_H
#define AGENT_BACKUPS_BACKUPS_H

#include "agent/visit/visit.h"

#endif
