/*
 * embedded.h - files that are built into the program
 *
 * The assembler reads them, so the compiler knows no dependency on them. Either make writes a C file for each (see
 * `embed` in common/base/base.mk), or the folder's .mk names the dependency, as in
 *
 *     server/api/libserver_a-openapi.$(OBJEXT): server/api/openapi.json
 */
#ifndef COMMON_BASE_EMBEDDED_H
#define COMMON_BASE_EMBEDDED_H

#include <memories/kit/text.h>

/* At file scope: defines the constant array `name` with the file's bytes and a NUL behind them. `path` is a string
 * literal: absolute, or from the top of the sources. The name must be the only one of its kind in the program. */
#define EMBED_FILE MEMORIES_KIT_EMBED
/* The same in another section, with the string literal `prefix` before the array. */
#define EMBED_FILE_IN MEMORIES_KIT_EMBED_IN

/* The file's length, without the NUL. Not a constant: a static table holds `name` and `name_end`. */
#define EMBEDDED_BYTES(name) ((size_t)(name##_end - (name)))

#endif
