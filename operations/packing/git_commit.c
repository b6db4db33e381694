/*
 * git_commit.c - asks git for the commit of a directory, see packing.h
 *
 * A repository's own settings can make git start programs. The file system's monitor and the transports are switched
 * off, submodules are not entered, and a repository that defines filters is not asked for its changes.
 */
#include <string.h>

#include "common/base/child.h"
#include "core/base/json.h"
#include "operations/packing/packing.h"

#define OUTPUT_BYTES_MAX (32u << 20)
#define TIMEOUT_MS 20000

/* A hook's variables name another repository. With GIT_CONFIG, `git config` would not list the repository's filters. */
#define GIT(directory, ...)                                                                                      \
    (const char *const[])                                                                                        \
    {                                                                                                            \
        "env", "-uGIT_DIR", "-uGIT_WORK_TREE", "-uGIT_INDEX_FILE", "-uGIT_COMMON_DIR", "-uGIT_OBJECT_DIRECTORY", \
            "-uGIT_CONFIG", "GIT_ALLOW_PROTOCOL=", "git", "--no-optional-locks", "-c", "core.fsmonitor=", "-C",  \
            directory, __VA_ARGS__, NULL                                                                         \
    }

/* Returns the output as a new string; NULL if git has failed or is not installed. */
static char *run_git(const char *const *arguments)
{
    AUTO_BUFFER struct buffer output = { 0 };
    const struct child child = {
        .arguments = arguments,
        .output = &output,
        .output_bytes_max = OUTPUT_BYTES_MAX,
        .timeout_ms = TIMEOUT_MS,
    };

    struct child_result result;
    if (child_run(&child, &result) || result.end != CHILD_WELL)
        return NULL;
    return buffer_take(&output);
}

static bool may_run_own_filters(const char *directory)
{
    AUTO_FREE char *keys = run_git(GIT(directory, "config", "--list", "--show-scope", "--name-only"));
    return !keys || strstr(keys, "local\tfilter.") || strstr(keys, "worktree\tfilter.");
}

/* A line for each changed or untracked file. New string; NULL: unknown. */
static char *list_changes(const char *directory)
{
    if (may_run_own_filters(directory))
        return NULL;
    return run_git(GIT(directory, "status", "--porcelain", "-unormal", "--ignore-submodules=dirty", "--", "."));
}

json_object *git_commit_describe(const char *directory)
{
    /* The second name fails for a directory that the commit lacks, such as the ignored output of a build. */
    AUTO_FREE char *commit = run_git(GIT(directory, "rev-parse", "HEAD", "HEAD:./"));
    if (!commit)
        return NULL;
    commit[strspn(commit, "0123456789abcdef")] = '\0';

    AUTO_FREE char *changes = list_changes(directory);
    if (!changes)
        return json_build(JSON_TEXT("commit", commit));
    return json_build(JSON_TEXT("commit", commit), JSON_BOOL("dirty", *changes != '\0'));
}
