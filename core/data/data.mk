core_sources += \
	core/data/marker.c core/data/marker.h \
	core/data/survey.c core/data/survey.h \
	core/data/words.c core/data/words.h
