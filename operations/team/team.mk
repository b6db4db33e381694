operations_sources += \
	%D%/care_claim.c \
	%D%/machine.c \
	%D%/sharing.h
