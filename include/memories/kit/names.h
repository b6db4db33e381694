/*
 * memories/kit/names.h - the short names of version 1.0, which lack the prefix memories_kit_ or MEMORIES_KIT_
 *
 * Each header declares them too, unless MEMORIES_KIT_NO_SHORT_NAMES is defined before the first one is included. They
 * exist only for the compiler: all symbols have the prefix. No name in lower case that lacks it is a macro, so a
 * variable or member may be called `buffer` or `block_size`.
 */
#ifndef MEMORIES_KIT_NAMES_H
#define MEMORIES_KIT_NAMES_H

#include <memories/plugin.h>

#ifndef MEMORIES_KIT_NO_SHORT_NAMES

/* Declares `name` for the symbol of the function or variable memories_kit_`name`. */
#define MEMORIES_KIT_SHORT_NAME(name) extern __typeof__(memories_kit_##name) name __asm__("memories_kit_" #name)

/* C has no second name for a tag, an enumerator or an inline function. These get the short name, and the long one
 * stands for it. */
#define memories_kit_balancer_file balancer_file
#define memories_kit_balancer_offer balancer_offer
#define memories_kit_balancer_options balancer_options
#define memories_kit_balancer_primary balancer_primary
#define memories_kit_balancer_setup balancer_setup
#define memories_kit_base64_flags base64_flags
#define memories_kit_block block
#define memories_kit_buffer buffer
#define memories_kit_doctor doctor
#define memories_kit_json_cleanup json_cleanup
#define memories_kit_linux_action linux_action
#define memories_kit_linux_file linux_file
#define memories_kit_linux_node linux_node
#define memories_kit_linux_report linux_report
#define memories_kit_linux_state linux_state
#define memories_kit_plugin_etcd plugin_etcd
#define memories_kit_spec spec
#define memories_kit_spec_etcd spec_etcd
#define memories_kit_spec_opening spec_opening
#define memories_kit_ssh_login ssh_login

#define MEMORIES_KIT_BASE64_URL BASE64_URL
#define MEMORIES_KIT_BASE64_UNPADDED BASE64_UNPADDED
#define MEMORIES_KIT_BASE64_JOSE BASE64_JOSE
#define MEMORIES_KIT_BASE64_SPACES BASE64_SPACES
#define MEMORIES_KIT_BASE64_SPARE_BITS BASE64_SPARE_BITS
#define MEMORIES_KIT_LINUX_READ LINUX_READ
#define MEMORIES_KIT_LINUX_INSTALL LINUX_INSTALL
#define MEMORIES_KIT_LINUX_STOP LINUX_STOP
#define MEMORIES_KIT_LINUX_START LINUX_START
#define MEMORIES_KIT_LINUX_REMOVE LINUX_REMOVE
#define MEMORIES_KIT_LINUX_LIST LINUX_LIST
#define MEMORIES_KIT_LINUX_UNKNOWN LINUX_UNKNOWN
#define MEMORIES_KIT_LINUX_ABSENT LINUX_ABSENT
#define MEMORIES_KIT_LINUX_PENDING LINUX_PENDING
#define MEMORIES_KIT_LINUX_READY LINUX_READY
#define MEMORIES_KIT_LINUX_STOPPED LINUX_STOPPED
#define MEMORIES_KIT_LINUX_FAILED LINUX_FAILED
#define MEMORIES_KIT_LINUX_INTERRUPTED LINUX_INTERRUPTED
#define MEMORIES_KIT_LINUX_HALF_REMOVED LINUX_HALF_REMOVED

#endif

#endif
