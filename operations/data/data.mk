operations_sources += \
	%D%/marker.c %D%/marker.h \
	%D%/survey.c %D%/survey.h \
	%D%/words.c %D%/words.h
