server_sources += %D%/bulk.c
server_sources += %D%/bulk.h
server_sources += %D%/charset.c
server_sources += %D%/columns.c
server_sources += %D%/csv.c
server_sources += %D%/csv.h
server_sources += %D%/dates.c
server_sources += %D%/dates.h
server_sources += %D%/draft.c
server_sources += %D%/draft.h
server_sources += %D%/foreign.c
server_sources += %D%/input.c
server_sources += %D%/input.h
server_sources += %D%/json_file.c
server_sources += %D%/json_file.h
server_sources += %D%/numbers.c
server_sources += %D%/numbers.h
server_sources += %D%/table.c
server_sources += %D%/table.h
server_sources += %D%/table_write.c
server_sources += %D%/wkt.c

EXTRA_DIST += %D%/zones.py
CLEANFILES += %D%/zones.inc
%D%/libserver_a-dates.$(OBJEXT): %D%/zones.inc
%D%/zones.inc: %D%/zones.py $(wildcard /usr/share/zoneinfo/tzdata.zi)
	$(AM_V_GEN)$(MKDIR_P) %D% && $(SYSTEM_PYTHON) $(srcdir)/%D%/zones.py >$@.new && mv $@.new $@
