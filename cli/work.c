/* work.c - progress, Ctrl-C and --no-wait for calls that change a deployment, see work.h */
#include "cli/work.h"

#include "cli/report.h"

/* On a terminal the line already has "^C" in it, and the thread that draws writes the first message. */
void work_catch_interrupts(struct program *program)
{
    static const char first[] = INTERRUPT_NOTICE "\n";
    static const char second[] = "\nmemories: stopped immediately; \"memories list\" shows what can be resumed\n";
    if (program_has(program, OPTION_JSON) || program_has(program, OPTION_EVENTS))
        interrupt_catch(program->context, NULL, NULL);
    else if (program->progress.live)
        interrupt_catch(program->context, NULL, second);
    else
        interrupt_catch(program->context, first, second + 1);
}

void work_begin(struct program *program)
{
    memories_context_set_timeout(program->context, program->settings.timeout_seconds);
    progress_begin(&program->progress, program->command->name);
    work_catch_interrupts(program);
}

bool work_is_over(const memories_deployment *deployment)
{
    static const char *const over[] = { "running", "stopped", "deleted", NULL };
    return text_is_listed(memories_deployment_status(deployment), over);
}

int work_end(struct program *program, const memories_deployment *deployment, memories_error *error)
{
    progress_end(&program->progress, deployment != NULL, error);
    if (!deployment)
        return report_error(program, error);
    if (!program_has(program, OPTION_NO_WAIT) || work_is_over(deployment))
        return EXIT_OK;
    return background_resume(program, memories_deployment_id(deployment));
}
