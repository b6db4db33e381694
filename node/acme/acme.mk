ingress_sources += %D%/acme.h
ingress_sources += %D%/settings.c
ingress_sources += %D%/settings.h
