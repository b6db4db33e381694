core_sources += \
	core/converge/copies.c core/converge/copies.h \
	core/converge/new_keys.c core/converge/new_keys.h \
	core/converge/repeat.c core/converge/repeat.h \
	core/converge/replacement.c core/converge/replacement.h \
	core/converge/run.c core/converge/run.h \
	core/converge/traffic.c core/converge/traffic.h \
	core/converge/units_watch.c core/converge/units_watch.h \
	core/converge/watch.c core/converge/watch.h
core_sources += core/converge/entrances.c core/converge/entrances.h
