# The agent runs it for each notice: see order.h.
if WITH_AGENT
pkglibexec_PROGRAMS += %D%/memories-courier
endif
%C%_memories_courier_SOURCES = %D%/courier.h %D%/main.c %D%/order.h %D%/sendmail.c %D%/webhook.c
%C%_memories_courier_CFLAGS = $(agent_cflags) $(CURL_CFLAGS)
%C%_memories_courier_LDADD = common/product/libinstallation.la common/base/libbase.la $(JSON_C_LIBS) $(CURL_LIBS)
