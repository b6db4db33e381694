core_sources += \
	sdk/trial/anonymous.c sdk/trial/anonymous.h \
	sdk/trial/trial.c \
	sdk/trial/trial_offer.c sdk/trial/trial_offer.h \
	sdk/trial/trial_steps.c sdk/trial/trial_steps.h
