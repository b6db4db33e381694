operations_sources += \
	%D%/bundle.c %D%/bundle.h \
	%D%/ignore.c %D%/ignore.h \
	%D%/intake.c %D%/intake.h \
	%D%/manifest.c %D%/manifest.h \
	%D%/pack.c %D%/pack.h \
	%D%/scan.c %D%/scan.h \
	%D%/sweep.c %D%/sweep.h
