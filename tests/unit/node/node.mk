check_PROGRAMS += %D%/acme/test_schedule %D%/acme/test_record %D%/acme/test_lego
%C%_acme_test_schedule_LDADD = $(ingress_libs) $(CHECK_LIBS)
%C%_acme_test_record_LDADD = $(ingress_libs) $(CHECK_LIBS) $(OPENSSL_LIBS)
%C%_acme_test_lego_LDADD = $(ingress_libs) $(CHECK_LIBS)
check_PROGRAMS += %D%/ingress/test_traffic
%C%_ingress_test_traffic_LDADD = $(ingress_libs) $(CHECK_LIBS)
