/* blob.h - the verbs of a bucket on Azure Blob Storage; an upload in parts is a list of blocks */
#ifndef AZURE_BUCKET_BLOB_H
#define AZURE_BUCKET_BLOB_H

#include "plugins/common/cloud/bucket/bucket.h"
#include "plugins/providers/azure/azure.h"

/* request.c */
extern const struct bucket_ops blob_ops;
/* response.c: its `read` */
int32_t blob_read_response(struct cloud *cloud, struct memories_call *call, struct bucket_request *request);

/* ---- account.c: the storage account of an address, and its credentials, from the settings that az has for
 * them ---- */

#define ACCOUNT_OPTION "storage_account"

/* The texts last as long as the call. With neither `key` nor `signature`, the provider's access token is used. */
struct storage_account {
    const char *name;      /* NULL if the endpoint is given, and no key needs it */
    const char *endpoint;  /* "https://NAME.blob.core.windows.net"; an emulator's has a path */
    const char *key;       /* in base64 */
    const char *signature; /* a shared access signature: a query, without its "?" */
};

/* Sends nothing. Failures are reported. */
int32_t storage_account_find(struct azure *azure, struct memories_call *call, struct storage_account *account);

#endif
