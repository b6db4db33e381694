/* state.c - frees the parts of a session, see state.h */
#include "operations/session/state.h"

void event_filter_clear(struct event_filter *filter)
{
    json_object_put(filter->warned);
    json_object_put(filter->mask);
    *filter = (struct event_filter){ 0 };
}

void command_state_clear(struct command_state *command)
{
    json_object_put(command->unseen);
    json_object_put(command->lineages);
    json_object_put(command->blank_disks);
    json_object_put(command->checked_successors);
    json_object_put(command->silent_nodes);
    json_object_put(command->announced);
    json_object_put(command->converged);
    json_object_put(command->stopped);
    json_object_put(command->bootstrapped);
    *command = (struct command_state){ 0 };
}

void reconcile_pass_clear(struct reconcile_pass *pass)
{
    json_object_put(pass->shipped);
    json_object_put(pass->shipped_early);
    *pass = (struct reconcile_pass){ 0 };
}
