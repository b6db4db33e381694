/* bundle.h - what the portable tarball carries for a system that lacks it (docs/internals/portable.md) */
#ifndef COMMON_PRODUCT_BUNDLE_H
#define COMMON_PRODUCT_BUNDLE_H

#define BUNDLE_CURL_LIBRARY "libcurl-memories.so.4"

/* Where the bundled libraries look for CA certificates by themselves. Only Debian and its relatives have both files. */
#define BUNDLE_CURL_CA_FILE "/etc/ssl/certs/ca-certificates.crt"
#define BUNDLE_OPENSSL_CA_FILE "/usr/lib/ssl/cert.pem"

bool bundle_exists(void);

/* The directory of the bundled programs. New string; NULL without a bundle. */
char *bundle_programs(void);

/*
 * The file of CA certificates that a bundled library has to be given: the system's, or else the bundled one. New
 * string. NULL without a bundle, or if the library's built-in file exists.
 */
char *bundle_ca_file(const char *built_in);

#endif
