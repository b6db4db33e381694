# What the parts of memories have to agree on: headers alone, but for the next.
noinst_HEADERS = %D%/architecture.h %D%/gateway.h %D%/names.h %D%/specifiers.h %D%/state.h %D%/wrap.h

# The only code that knows the configured directories. Each program, library and plugin that asks for them has a copy.
noinst_LTLIBRARIES += common/product/libinstallation.la
common_product_libinstallation_la_SOURCES = common/product/installation.c common/product/installation.h
common_product_libinstallation_la_CPPFLAGS = $(AM_CPPFLAGS) -DPREFIX='"$(prefix)"' -DBINDIR='"$(bindir)"' -DLIBDIR='"$(libdir)"' \
	-DPKGLIBEXECDIR='"$(pkglibexecdir)"' -DPLUGINDIR='"$(plugindir)"' -DIMAGEDIR='"$(imagedir)"' \
	-DTEMPLATEDIR='"$(kitdir)/sdk/templates"'
$(common_product_libinstallation_la_OBJECTS): config.status
