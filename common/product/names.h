/* names.h - names that core, command and plugins have to spell alike */
#ifndef COMMON_PRODUCT_NAMES_H
#define COMMON_PRODUCT_NAMES_H

#define BUNDLE_PREFIX "bundle:"       /* before the digest, in a reference to a bundle */
#define WORKER_NAME "memories-worker" /* of the program, its service, and the token with which servers ask it */
#define MODEL_PROGRAM "llama-server"

#define STATE_PASSPHRASE_VARIABLE "MEMORIES_STATE_PASSPHRASE"

/* The secrets that backup.archive implies. They also open the archive from which a deployment begins. */
#define ARCHIVE_PASSPHRASE_SECRET "archive-passphrase"
#define ARCHIVE_KEYS_SECRET "archive-keys"

/* The verbs that the library has a function for, each between spaces. */
#define LIBRARY_VERBS                                                                                           \
    " action autoscale backup backups defragment delete deploy doctor env events exec export heal import init"  \
    " interrupt list logs metrics migrate plan plugins recover releases restart restore resume rollback rotate" \
    " maintenance run scale schema services show start state status stop update validate wait "

#endif
