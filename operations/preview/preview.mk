operations_sources += \
	%D%/bootstrap_effects.c %D%/bootstrap_effects.h \
	%D%/bundle_changes.c %D%/bundle_changes.h \
	%D%/config_changes.c %D%/config_changes.h \
	%D%/differences.c %D%/differences.h \
	%D%/plan_details.c %D%/plan_details.h \
	%D%/plan_text.c %D%/plan_text.h \
	%D%/service_changes.c %D%/service_changes.h
