core_sources += core/pki/client_links.c core/pki/client_links.h core/pki/certificate.c core/pki/certificate.h core/pki/holders.c core/pki/pki.c core/pki/pki.h
core_sources += core/pki/revocation.c core/pki/revocation.h core/pki/rotation.c core/pki/rotation.h
core_sources += core/pki/shipper.c core/pki/shipper.h
core_sources += core/pki/gateway.c core/pki/gateway.h core/pki/tokens.c core/pki/tokens.h
core_sources += core/pki/dates.c core/pki/dates.h core/pki/secrets.c core/pki/secrets.h
core_sources += core/pki/sites.c core/pki/sites.h
