agent_sources += \
	%D%/findings.c %D%/findings.h \
	%D%/rules.c %D%/rules.h \
	%D%/words.c
