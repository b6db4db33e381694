operations_sources += \
	sdk/trial/anonymous.c sdk/trial/anonymous.h \
	sdk/trial/anonymous_document.c sdk/trial/anonymous_document.h \
	sdk/trial/client.c sdk/trial/client.h \
	sdk/trial/delays.c sdk/trial/delays.h \
	sdk/trial/exchange.c sdk/trial/exchange.h \
	sdk/trial/forms.c sdk/trial/forms.h \
	sdk/trial/payload.c sdk/trial/payload.h \
	sdk/trial/recorder.c sdk/trial/recorder.h \
	sdk/trial/report_steps.c \
	sdk/trial/server_steps.c \
	sdk/trial/stages.c sdk/trial/stages.h \
	sdk/trial/trial.c \
	sdk/trial/trial_offer.c sdk/trial/trial_offer.h \
	sdk/trial/trial_steps.c sdk/trial/trial_steps.h
