# What every part may use. The core's library and each plugin hold all of it, hidden, so it needs no library but json-c.
base_sources =
base_sources += %D%/arena.c
base_sources += %D%/arena.h
base_sources += %D%/buffer.c
base_sources += %D%/buffer.h
base_sources += %D%/cleanup.h
base_sources += %D%/clock.h
base_sources += %D%/condition.h
base_sources += %D%/embedded.h
base_sources += %D%/encoding.h
base_sources += %D%/fnv.h
base_sources += %D%/hex.h
base_sources += %D%/json.h
base_sources += %D%/memory_file.h
base_sources += %D%/path.h
base_sources += %D%/spawn.h
base_sources += %D%/utf8.h
base_sources += %D%/write.h

noinst_LTLIBRARIES += common/base/libbase.la
common_base_libbase_la_SOURCES = $(base_sources)
common_base_libbase_la_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)
