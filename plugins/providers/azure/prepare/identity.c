/* identity.c - checks that the credentials may assign `managed_identity`, before any machine is changed for it */
#include "common/base/json.h"
#include "common/product/archive_role.h"
#include "plugins/providers/azure/inspect/inspect.h"
#include "plugins/providers/azure/prepare/prepare.h"

#define ASSIGN_ACTION "Microsoft.ManagedIdentity/userAssignedIdentities/assign/action"

size_t identity_ask_ahead(struct preparation *preparation, struct question *questions)
{
    const char *id = node_role_of(preparation->cloud->config, "managed_identity");
    if (!id)
        return 0;
    *questions = (struct question){ .action = "permissions.list", .member = "value" };
    questions->path = azure_permissions_path(preparation->call, id);
    return 1;
}

/* If Azure does not tell the permissions, the request for a machine will show them. */
int32_t identity_check(struct preparation *preparation)
{
    const char *id = node_role_of(preparation->cloud->config, "managed_identity");
    const char *where = archive_role_of(preparation->cloud->config) ? ARCHIVE_ROLE_WHERE : "config.managed_identity";
    struct question question;
    if (!identity_ask_ahead(preparation, &question))
        return MEMORIES_OK;
    int32_t code = preparation_ask(preparation, &question, 1);
    if (!code && question.reason == REASON_NOT_FOUND)
        return plugin_fail(preparation->call, MEMORIES_INVALID, where,
                           "choose an identity from the output of: az identity list --query [].id",
                           "there is no managed identity %s", id);
    if (code || !question.answer || azure_permissions_allow(question.answer, ASSIGN_ACTION))
        return code;
    const char *hint =
        plugin_format(preparation->call,
                      "add the missing permission to your role, or run: az role assignment create --assignee WHO "
                      "--role \"Managed Identity Operator\" --scope %s",
                      id);
    return plugin_fail(preparation->call, MEMORIES_DENIED, where, hint,
                       "to give the nodes this identity, the credentials need the action " ASSIGN_ACTION);
}
