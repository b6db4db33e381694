operations_sources += \
	%D%/archive.c %D%/archive.h \
	%D%/backup_file.c %D%/backup_file.h \
	%D%/bundles.c %D%/bundles.h \
	%D%/format.h \
	%D%/glance.c %D%/glance.h \
	%D%/sealing.c %D%/sealing.h \
	%D%/source.c %D%/source.h \
	%D%/stream.c %D%/stream.h \
	%D%/target.c %D%/target.h \
	%D%/writer.c %D%/writer.h
