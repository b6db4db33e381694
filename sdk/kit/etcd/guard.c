/*
 * guard.c - keeps a member that has lost its data from starting, see guard.h
 *
 * The permit lies in the directory of the write-ahead log. etcd makes its database, then its first log in wal.tmp, and
 * then puts that directory in the place of wal (wal.Create, the same in 3.4 to 3.6). So etcd itself uses the permit up
 * at the moment at which it has data, and a first start that is killed leaves either the permit or wal.tmp.
 */
#include "sdk/kit/etcd/guard.h"

#include <memories/kit/etcd.h>

#include "common/base/json.h"

/* Never change this text: a command that differs runs again. For the same reason its paths are relative to %d, whose
 * own path may depend on the service's account. Root runs it, and follows no link that this account may have laid. */
static const char permit_script[] = "[ -e etcd ] || [ -L etcd ] || { umask 077 && rm -rf etcd.new && "
                                    "mkdir -p etcd.new/" SPEC_ETCD_PERMIT " && mv -T etcd.new etcd; }";

/* What can't be read may be there, and is not reported as lost. */
static const char check_script[] =
    "data=$1; shift; "
    "for log in \"$data\"/member/wal/*.wal; do :; done; "
    "if [ -s \"$log\" ]; then [ -s \"$data/member/snap/db\" ]; "
    "else [ -d \"$data/" SPEC_ETCD_PERMIT "\" ] || [ -d \"$data/member/wal.tmp\" ]; fi && exec \"$@\"; "
    "[ ! -e \"$data\" ] || ls -R \"$data/\" >/dev/null || exit 74; "
    "echo \"etcd is not started: this member has had data, and its log or database in $data is gone\" >&2; "
    "exit 66";

void guard_add_permit(struct spec *spec, json_object *bootstrap)
{
    AUTO_JSON json_object *command = json_object_new_array();
    spec->failed |= json_add(json_ensure_array(bootstrap, "commands"), json_ref(command));
    SPEC_ADD_WORDS(spec, command, "sh", "-c", permit_script);
}

void guard_add_check(struct spec *spec, json_object *command)
{
    SPEC_ADD_WORDS(spec, command, "sh", "-c", check_script, "sh", "%d/etcd");
}
