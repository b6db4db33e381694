/* bundle.c - what the portable tarball carries for a system that lacks it, see bundle.h */
#include "common/product/bundle.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/base/cleanup.h"
#include "common/base/text.h"
#include "common/product/installation.h"

static const char *const system_ca_files[] = {
    "/etc/ssl/certs/ca-certificates.crt",                /* Debian, Ubuntu, Arch, Gentoo, NixOS */
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora, Red Hat, Amazon Linux */
    "/etc/pki/tls/certs/ca-bundle.crt",                  /* others with Red Hat's layout */
    "/etc/ssl/ca-bundle.pem",                            /* openSUSE */
    "/etc/ssl/cert.pem",                                 /* OpenSSL's own name */
};

bool bundle_exists(void)
{
    return !access(installed_bundle().path, F_OK);
}

/* An empty or unreadable file counts: it is the administrator's choice, which the bundled file must not override. */
static bool is_file(const char *path)
{
    struct stat info;
    return !stat(path, &info) && S_ISREG(info.st_mode);
}

char *bundle_programs(void)
{
    return bundle_exists() ? text_format("%s/bin", installed_bundle().path) : NULL;
}

char *bundle_ca_file(const char *built_in)
{
    if (is_file(built_in) || !bundle_exists())
        return NULL;

    for (size_t i = 0; i < ARRAY_COUNT(system_ca_files); i++)
        if (is_file(system_ca_files[i]))
            return strdup(system_ca_files[i]);
    return text_format("%s/ca-certificates.crt", installed_bundle().path);
}
