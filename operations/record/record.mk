operations_sources += \
	%D%/care.c %D%/care.h \
	%D%/lineage.c %D%/lineage.h \
	%D%/names.c %D%/names.h \
	%D%/pending.c %D%/pending.h \
	%D%/reason.c %D%/reason.h \
	%D%/record.c %D%/record.h \
	%D%/unwell.c %D%/unwell.h \
	%D%/warnings.c %D%/warnings.h
