server_sources += %D%/closeness.h %D%/dates.c %D%/dates.h %D%/endings.c %D%/endings.h %D%/folding.c %D%/key.h \
	%D%/languages.c %D%/languages.h \
	%D%/scanner.c %D%/scanner.h %D%/spelling.c %D%/spelling.h %D%/terms.c %D%/terms.h
