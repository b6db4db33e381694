operations_sources += \
	%D%/care.c %D%/care.h \
	%D%/defaults.c %D%/defaults.h \
	%D%/find.c %D%/find.h \
	%D%/fingerprints.c %D%/fingerprints.h \
	%D%/lineage.c %D%/lineage.h \
	%D%/maintenance.c %D%/maintenance.h \
	%D%/migration.c %D%/migration.h \
	%D%/names.c %D%/names.h \
	%D%/pending.c %D%/pending.h \
	%D%/reason.c %D%/reason.h \
	%D%/record.c %D%/record.h \
	%D%/register.c %D%/register.h \
	%D%/secret_forms.c %D%/secret_forms.h \
	%D%/software.c %D%/software.h \
	%D%/upgrade.c %D%/upgrade.h \
	%D%/warnings.c %D%/warnings.h
