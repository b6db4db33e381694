operations_sources += \
	%D%/accounts.c %D%/accounts.h \
	%D%/accounts_settings.c \
	%D%/carrier.h \
	%D%/compose_keys.c \
	%D%/compose_mounts.c \
	%D%/compose_roles.c \
	%D%/compose_stores.c \
	%D%/compose_variables.c \
	%D%/compose_workload.c \
	%D%/composition.c \
	%D%/conditions.c \
	%D%/declared.c %D%/declared.h \
	%D%/django.c \
	%D%/dockerfile.c \
	%D%/git.c \
	%D%/image.c \
	%D%/init.c \
	%D%/instructions.c \
	%D%/inventory.c %D%/inventory.h \
	%D%/manuals.c \
	%D%/port.c \
	%D%/procfile.c \
	%D%/project.c %D%/project.h \
	%D%/recipes.c \
	%D%/rules.c \
	%D%/settings.c \
	%D%/shipping.c \
	%D%/sources.c \
	%D%/syntax.c \
	%D%/topics.c \
	%D%/variables.c
operations_strings += %D%/django_settings.py.c %D%/rules.json.c
EXTRA_DIST += %D%/django_settings.py.in %D%/rules.json %D%/README.md
CLEANFILES += %D%/django_settings.py.c %D%/rules.json.c
%D%/django_settings.py.c: %D%/django_settings.py.in
	$(call embed,django_settings)
