# What every part may use. The core's library and each plugin hold all of it, hidden, so it needs no library but json-c.
base_sources =
base_sources += %D%/arena.c
base_sources += %D%/arena.h
base_sources += %D%/array.h
base_sources += %D%/base64.c
base_sources += %D%/base64.h
base_sources += %D%/bolt.h
base_sources += %D%/bolt_read.c
base_sources += %D%/bolt_write.c
base_sources += %D%/buffer.c
base_sources += %D%/buffer.h
base_sources += %D%/child.c
base_sources += %D%/child.h
base_sources += %D%/cleanup.h
base_sources += %D%/clock.c
base_sources += %D%/clock.h
base_sources += %D%/condition.c
base_sources += %D%/condition.h
base_sources += %D%/digits.h
base_sources += %D%/embedded.h
base_sources += %D%/encoding.c
base_sources += %D%/encoding.h
base_sources += %D%/entries.h
base_sources += %D%/flock.h
base_sources += %D%/fnv.h
base_sources += %D%/fs.c
base_sources += %D%/fs.h
base_sources += %D%/hex.h
base_sources += %D%/http_date.c
base_sources += %D%/http_date.h
base_sources += %D%/io.c
base_sources += %D%/io.h
base_sources += %D%/json.c
base_sources += %D%/json.h
base_sources += %D%/json_build.c
base_sources += %D%/json_list.c
base_sources += %D%/json_strict.c
base_sources += %D%/json_strict.h
base_sources += %D%/json_walk.c
base_sources += %D%/json_walk.h
base_sources += %D%/mask.c
base_sources += %D%/mask.h
base_sources += %D%/path.c
base_sources += %D%/path.h
base_sources += %D%/shell.c
base_sources += %D%/shell.h
base_sources += %D%/spawn.c
base_sources += %D%/spawn.h
base_sources += %D%/suggest.c
base_sources += %D%/suggest.h
base_sources += %D%/tcp.c
base_sources += %D%/tcp.h
base_sources += %D%/text.c
base_sources += %D%/text.h
base_sources += %D%/utf8.c
base_sources += %D%/utf8.h
base_sources += %D%/variadic.h

noinst_LTLIBRARIES += common/base/libbase.la
common_base_libbase_la_SOURCES = $(base_sources)
common_base_libbase_la_CFLAGS = $(AM_CFLAGS) $(JSON_C_CFLAGS)

# $(call embed,NAME) is the recipe of a C file that has the rule's first prerequisite as the string NAME[].
write_c = $(AM_V_GEN)$(MKDIR_P) $(@D) && printf '\043include "%s"\n' common/base/embedded.h $(1) > $@.tmp && \
	echo '$(2)' >> $@.tmp && mv $@.tmp $@
embed = $(call write_c,,EMBED_FILE($(1), "$<");)

# a-b.json -> schema_a_b[] in a-b.json.c; a.sh or a.py -> script_a[] in a.sh.c or a.py.c
SUFFIXES = .json .json.c .sh .sh.c .py .py.c
.json.json.c:
	$(call embed,schema_$(subst -,_,$(*F)))
.sh.sh.c:
	$(call embed,script_$(*F))
.py.py.c:
	$(call embed,script_$(*F))
