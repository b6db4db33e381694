# What the providers of clouds share. Apart from libcommon, since nothing else needs OpenSSL and zlib.
if WITH_CLOUD
noinst_LTLIBRARIES += plugins/common/cloud/libcloud.la
endif
plugins_common_cloud_libcloud_la_SOURCES = \
	plugins/common/cloud/names.c \
	plugins/common/cloud/names.h \
	plugins/common/cloud/slots.c \
	plugins/common/cloud/slots.h \
	plugins/common/cloud/api/client.c \
	plugins/common/cloud/api/client.h \
	plugins/common/cloud/api/digest.c \
	plugins/common/cloud/api/formats.h \
	plugins/common/cloud/api/reason.c \
	plugins/common/cloud/api/reason.h \
	plugins/common/cloud/api/rest.c \
	plugins/common/cloud/api/rest.h \
	plugins/common/cloud/api/rfc3339.c \
	plugins/common/cloud/api/url.c \
	plugins/common/cloud/api/url.h \
	plugins/common/cloud/bucket/address.c \
	plugins/common/cloud/bucket/address.h \
	plugins/common/cloud/bucket/bucket.c \
	plugins/common/cloud/bucket/bucket.h \
	plugins/common/cloud/bucket/download.c \
	plugins/common/cloud/bucket/exchange.c \
	plugins/common/cloud/bucket/exchange.h \
	plugins/common/cloud/bucket/upload.c \
	plugins/common/cloud/credentials/aws_sign.c \
	plugins/common/cloud/credentials/aws_sign.h \
	plugins/common/cloud/credentials/command.c \
	plugins/common/cloud/credentials/ini.c \
	plugins/common/cloud/credentials/jwt.c \
	plugins/common/cloud/credentials/setting.c \
	plugins/common/cloud/credentials/setting.h \
	plugins/common/cloud/credentials/token.c \
	plugins/common/cloud/credentials/token.h \
	plugins/common/cloud/inspect/calls.c \
	plugins/common/cloud/inspect/calls.h \
	plugins/common/cloud/inspect/console.c \
	plugins/common/cloud/inspect/discovery.c \
	plugins/common/cloud/inspect/discovery.h \
	plugins/common/cloud/inspect/follow.c \
	plugins/common/cloud/inspect/follow.h \
	plugins/common/cloud/inspect/series.c \
	plugins/common/cloud/inspect/series.h \
	plugins/common/cloud/kinds/kinds.c \
	plugins/common/cloud/kinds/kinds.h \
	plugins/common/cloud/lower/lowering.c \
	plugins/common/cloud/lower/lowering.h \
	plugins/common/cloud/lower/resources.c \
	plugins/common/cloud/lower/resources.h \
	plugins/common/cloud/nodes/user_data.c \
	plugins/common/cloud/nodes/user_data.h \
	plugins/common/cloud/objects/doubt.c \
	plugins/common/cloud/objects/doubt.h \
	plugins/common/cloud/objects/errand.c \
	plugins/common/cloud/objects/errand.h \
	plugins/common/cloud/objects/objects.c \
	plugins/common/cloud/objects/objects.h \
	plugins/common/cloud/objects/places.c \
	plugins/common/cloud/objects/places.h \
	plugins/common/cloud/objects/successors.c \
	plugins/common/cloud/prepare/balancers.c \
	plugins/common/cloud/prepare/disks.c \
	plugins/common/cloud/prepare/disks.h \
	plugins/common/cloud/prepare/images.c \
	plugins/common/cloud/prepare/logins.c \
	plugins/common/cloud/prepare/logins.h \
	plugins/common/cloud/prepare/machine.c \
	plugins/common/cloud/prepare/machine.h \
	plugins/common/cloud/prepare/operators.c \
	plugins/common/cloud/prepare/preparation.c \
	plugins/common/cloud/prepare/preparation.h \
	plugins/common/cloud/prepare/public_key.c \
	plugins/common/cloud/prepare/question.c \
	plugins/common/cloud/prepare/quota.c \
	plugins/common/cloud/prepare/quota.h \
	plugins/common/cloud/prepare/ranges.c \
	plugins/common/cloud/prepare/ranges.h \
	plugins/common/cloud/prepare/subnets.c \
	plugins/common/cloud/prepare/zones.c
cloud_cflags = $(plugin_cflags) $(OPENSSL_CFLAGS) $(ZLIB_CFLAGS)
plugins_common_cloud_libcloud_la_CFLAGS = $(cloud_cflags)
cloud_libs = plugins/common/cloud/libcloud.la $(plugin_libs) $(OPENSSL_LIBS) $(ZLIB_LIBS)
