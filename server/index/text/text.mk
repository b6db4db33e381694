server_sources += %D%/dictionary.c %D%/grades.c %D%/grades.h %D%/inverted.c %D%/inverted.h \
	%D%/postings.c %D%/postings.h %D%/tags.c %D%/tags.h
