/* jwt.c - signed statements about who one is, see token.h */
#include "plugins/common/cloud/credentials/token.h"

#include <openssl/evp.h>
#include <openssl/rsa.h>
#include <string.h>

#include "common/base/cleanup.h"

static const char *encode_json(struct memories_call *call, json_object *document)
{
    const char *text =
        json_object_to_json_string_ext(document, JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE);
    return text ? plugin_base64(call, text, strlen(text), BASE64_JOSE) : NULL;
}

static bool use_padding(EVP_PKEY_CTX *key, enum jwt_algorithm algorithm)
{
    return algorithm == JWT_RS256 || (EVP_PKEY_CTX_set_rsa_padding(key, RSA_PKCS1_PSS_PADDING) == 1 &&
                                      EVP_PKEY_CTX_set_rsa_pss_saltlen(key, RSA_PSS_SALTLEN_DIGEST) == 1);
}

static const char *sign(struct memories_call *call, EVP_PKEY *key, enum jwt_algorithm algorithm, const char *text)
{
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    EVP_PKEY_CTX *settings;
    size_t length = (size_t)EVP_PKEY_size(key);
    unsigned char *signature = plugin_allocate(call, length);
    bool done = context && signature && EVP_DigestSignInit(context, &settings, EVP_sha256(), NULL, key) == 1 &&
                use_padding(settings, algorithm) &&
                EVP_DigestSign(context, signature, &length, (const unsigned char *)text, strlen(text)) == 1;
    EVP_MD_CTX_free(context);
    return done ? plugin_base64(call, signature, length, BASE64_JOSE) : NULL;
}

const char *jwt_sign(struct memories_call *call, EVP_PKEY *key, enum jwt_algorithm algorithm, const char *key_member,
                     const char *key_name, json_object *claims)
{
    AUTO_JSON json_object *header = json_build(JSON_TEXT("alg", algorithm == JWT_RS256 ? "RS256" : "PS256"),
                                               JSON_TEXT("typ", "JWT"), JSON_OPTIONAL_TEXT(key_member, key_name));
    const char *first = header ? encode_json(call, header) : NULL, *second = encode_json(call, claims);
    const char *text = first && second ? plugin_format(call, "%s.%s", first, second) : NULL;
    const char *signature = text ? sign(call, key, algorithm, text) : NULL;
    return signature ? plugin_format(call, "%s.%s", text, signature) : NULL;
}

json_object *jwt_read(struct memories_call *call, const char *token)
{
    const char *begin = strchr(token, '.'), *end = begin ? strchr(begin + 1, '.') : NULL;
    size_t count;
    const unsigned char *text =
        end ? plugin_base64_decode(call, begin + 1, (size_t)(end - begin - 1), BASE64_JOSE, &count) : NULL;
    AUTO_JSON json_object *document = text ? json_tokener_parse((const char *)text) : NULL;
    return json_object_is_type(document, json_type_object) ? STEAL(document) : NULL;
}
