/* reason.h - why a deployment is worked on, and what follows from that */
#ifndef OPERATIONS_RECORD_REASON_H
#define OPERATIONS_RECORD_REASON_H

enum reason {
    FOR_NOTHING, /* it is only looked at */
    FOR_DEPLOY,
    FOR_UPDATE,
    FOR_ROLL_BACK,
    FOR_SCALE,
    FOR_HEAL,
    FOR_ROTATE,
    FOR_START, /* also when nodes or their programs are restarted: they get as much time as after a start */
    FOR_RESTART,
    FOR_RESTORE,
    FOR_RESUME,
    FOR_STOP,
    FOR_DELETE,
};

struct reason_traits {
    const char *word;    /* "reason" in requests to plugins (docs/sdk/documents.md), and the event of the audit trail */
    const char *status;  /* while a change of the design is carried out; NULL: it is no such change */
    const char *unseen;  /* the status when the resources exist, and nobody has waited for the deployment to work */
    bool has_new_config; /* the caller has given another configuration, which the topology checks */
    bool changes_nodes;  /* nodes may get other programs or files, which may be what repairs a cluster */
    bool is_untried;     /* the configuration has not worked before, so it may be the cause of a failure */
    bool repairs;        /* hung programs are restarted, and builds are checked again */
    bool is_urgent;      /* interrupts automated work instead of waiting for it */
};

extern const struct reason_traits reasons[];

#endif
