operations_sources += \
	%D%/certificate.c %D%/certificate.h \
	%D%/client_links.c %D%/client_links.h \
	%D%/dates.c %D%/dates.h \
	%D%/gateway.c %D%/gateway.h \
	%D%/holders.c \
	%D%/inheritance.c \
	%D%/login_key.c %D%/login_key.h \
	%D%/pki.c %D%/pki.h \
	%D%/revocation.c \
	%D%/rotation.c \
	%D%/secrets.c %D%/secrets.h \
	%D%/shipper.c \
	%D%/sites.c %D%/sites.h \
	%D%/tokens.c %D%/tokens.h
