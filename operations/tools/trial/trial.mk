operations_sources += \
	%D%/anonymous.c %D%/anonymous.h \
	%D%/anonymous_document.c \
	%D%/application_steps.c \
	%D%/client.c \
	%D%/delays.c \
	%D%/exchange.c \
	%D%/forms.c \
	%D%/payload.c \
	%D%/recorder.c %D%/recorder.h \
	%D%/report_steps.c \
	%D%/server_steps.c \
	%D%/stages.c \
	%D%/trial.c \
	%D%/trial_offer.c %D%/trial_offer.h \
	%D%/trial_steps.c %D%/trial_steps.h
