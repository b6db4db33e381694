operations_sources += \
	%D%/archive_access.c \
	%D%/baseline.c %D%/baseline.h \
	%D%/blueprint.c %D%/blueprint.h \
	%D%/care_check.c \
	%D%/certificates.c %D%/certificates.h \
	%D%/checks.h \
	%D%/firewall.c %D%/firewall.h \
	%D%/given_secrets.c %D%/given_secrets.h \
	%D%/joins.c %D%/joins.h \
	%D%/kept.c %D%/kept.h \
	%D%/late_addresses.c %D%/late_addresses.h \
	%D%/login_plan.c %D%/login_plan.h \
	%D%/lowering.c \
	%D%/merge.c %D%/merge.h \
	%D%/needs.c \
	%D%/omitted_parts.c %D%/omitted_parts.h \
	%D%/planning.c \
	%D%/preserve.c %D%/preserve.h \
	%D%/rebuild.c %D%/rebuild.h \
	%D%/redaction.c \
	%D%/request.c %D%/request.h \
	%D%/secret_values.c %D%/secret_values.h \
	%D%/steps.h \
	%D%/text_check.c \
	%D%/used.c %D%/used.h \
	%D%/warnings.c
