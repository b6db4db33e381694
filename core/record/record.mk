core_sources += \
	core/record/care.c core/record/care.h \
	core/record/warnings.c core/record/warnings.h \
	core/record/lineage.c core/record/lineage.h \
	core/record/names.c core/record/names.h \
	core/record/pending.c core/record/pending.h \
	core/record/reason.c core/record/reason.h \
	core/record/record.c core/record/record.h \
	core/record/unwell.c core/record/unwell.h
