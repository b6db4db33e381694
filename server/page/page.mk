server_sources += %D%/page.c
page_files = %D%/ui/api.js %D%/ui/backdrop.js %D%/ui/basemap.js %D%/ui/box.js %D%/ui/dom.js %D%/ui/editor.js \
	%D%/ui/icon.svg %D%/ui/index.html %D%/ui/list.js %D%/ui/main.js %D%/ui/map.js %D%/ui/missing %D%/ui/notes.css \
	%D%/ui/place.css %D%/ui/place.js %D%/ui/plot.js %D%/ui/scene.js %D%/ui/series.js %D%/ui/session.js \
	%D%/ui/credentials.js %D%/ui/import.js %D%/ui/local_time.js %D%/ui/scale.js %D%/ui/tags.js %D%/ui/theme.css
EXTRA_DIST += $(page_files) %D%/outlines.py

# What is built in from other packages, where configure has found it.
page_cppflags =
page_map_files =
if HAVE_LEAFLET
page_cppflags += -DLEAFLET_SCRIPT='"$(LEAFLET_SCRIPT)"' -DLEAFLET_STYLE='"$(LEAFLET_STYLE)"' \
	-DLEAFLET_LICENSE='"$(LEAFLET_LICENSE)"'
page_map_files += $(LEAFLET_SCRIPT) $(LEAFLET_STYLE) $(LEAFLET_LICENSE)
endif
if HAVE_NATURAL_EARTH
page_cppflags += -DOUTLINES='"%D%/outlines.json"'
page_map_files += %D%/outlines.json
endif
server_libserver_a_CPPFLAGS = $(AM_CPPFLAGS) -I$(builddir) $(page_cppflags)

%D%/libserver_a-page.$(OBJEXT): $(page_files) $(page_map_files) Makefile

CLEANFILES += %D%/outlines.json
%D%/outlines.json: %D%/outlines.py
	$(AM_V_GEN)$(MKDIR_P) %D% && $(SYSTEM_PYTHON) $(srcdir)/%D%/outlines.py '$(NATURAL_EARTH)' >$@.new && mv $@.new $@
