core_sources += \
	core/blueprint/blueprint.c core/blueprint/blueprint.h \
	core/blueprint/care_check.c core/blueprint/care_check.h \
	core/blueprint/certificates.c core/blueprint/certificates.h \
	core/blueprint/given_secrets.c core/blueprint/given_secrets.h \
	core/blueprint/joins.c core/blueprint/joins.h \
	core/blueprint/secret_values.c core/blueprint/secret_values.h \
	core/blueprint/text_check.c core/blueprint/text_check.h \
	core/blueprint/uses.c core/blueprint/uses.h \
	core/blueprint/warnings.c core/blueprint/warnings.h
