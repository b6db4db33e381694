AC_PREREQ([2.71])
AC_INIT([memories], [1.2.0], [https://github.com/memories-dev/memories/issues], [memories])
AC_CONFIG_SRCDIR([include/memories/plugin.h])
AC_CONFIG_AUX_DIR([build-aux])
AC_CONFIG_MACRO_DIRS([m4])
AM_INIT_AUTOMAKE([1.16 foreign subdir-objects no-dependencies no-dist-gzip dist-xz -Wall -Wno-portability parallel-tests])
AM_SILENT_RULES([yes])

dnl The ABI of plugins (include/memories/plugin.h) and of the library.
AC_SUBST([ABI_MAJOR], [1])
AC_SUBST([ABI_MINOR], [5])
AC_SUBST([LIBRARY_VERSION_INFO], [2:0:2])

dnl 1.2.3 -> 10203
AC_SUBST([VERSION_NUMBER], [m4_esyscmd_s([echo ]AC_PACKAGE_VERSION[ | awk -F. '{ print $1 * 10000 + $2 * 100 + $3 }'])])

dnl The parts that a build can omit, and the code that they share.
AC_SUBST([OMITTED_PARTS], [''])
PARTS_PROGRAM([server], [omit the Memories Server, its worker and memories-mcp])
PARTS_PROGRAM([gateway], [omit the node gateway, which domains, load balancers and services named web need])
PARTS_PROGRAM([agent], [omit the agent, which heals, scales, notifies and runs scheduled backups])
PARTS_PLUGINS([aws azure gcp local ssh], [consensus postgres standalone swarmed])
PARTS_SHARED([cloud], [$plugin_aws $plugin_azure $plugin_gcp])
PARTS_SHARED([ingress], [$enable_server $enable_gateway])
PARTS_SHARED([service], [$enable_server $enable_gateway $enable_agent])
AM_CONDITIONAL([PARTIAL_BUILD], [test -n "$OMITTED_PARTS"])

MEMORIES_CHOOSE_CC
AC_USE_SYSTEM_EXTENSIONS
MEMORIES_CHECK_CC
dnl Only tests use a C++ compiler, and skip without one. AC_PROG_CXX would set GCC 16 back to C++11.
AC_ARG_VAR([CXX], [C++ compiler for the tests])
AC_CHECK_TOOLS([CXX], [g++ c++ clang++-22], [c++])
AM_PROG_AR
LT_PREREQ([2.4.6])
LT_INIT([dlopen disable-static pic-only])
dnl Libtool is a shell script that runs for each link: dash takes half the time of bash.
AC_PATH_PROG([LIBTOOL_SHELL], [dash], [$SHELL])
LIBTOOL='$(LIBTOOL_SHELL) $(top_builddir)/libtool'
AM_CONDITIONAL([ONLY_SHARED], [test "x$enable_shared:$enable_static" = xyes:no])
AC_PROG_SED
AC_PROG_MKDIR_P
PKG_PROG_PKG_CONFIG([0.29])
PKG_INSTALLDIR

AC_ARG_ENABLE([werror], [AS_HELP_STRING([--enable-werror], [treat compiler warnings as errors (for developers)])])
AC_ARG_ENABLE([static-plugins], [AS_HELP_STRING([--enable-static-plugins],
    [link the in-tree plugins into libmemories-core (they need no plugin directory then)])],
    [], [enable_static_plugins=no])
AC_ARG_ENABLE([sanitizers], [AS_HELP_STRING([--enable-sanitizers@<:@=trap@:>@],
    [build with AddressSanitizer and UBSan; with trap, UBSan raises SIGILL in place of its message])],
    [], [enable_sanitizers=no])
AC_ARG_ENABLE([fuzzing], [AS_HELP_STRING([--enable-fuzzing], [build the libFuzzer targets (needs CC=clang-22)])],
    [], [enable_fuzzing=no])
AM_CONDITIONAL([STATIC_PLUGINS], [test "x$enable_static_plugins" = xyes])
AC_CHECK_TOOL([OBJCOPY], [objcopy])
AS_IF([test -z "$OBJCOPY"], [AC_MSG_ERROR([objcopy not found: install the package binutils])])
AS_IF([test "x$enable_fuzzing" = xyes && test -n "$OMITTED_PARTS"],
    [AC_MSG_ERROR([--enable-fuzzing needs all parts, but this build omits:$OMITTED_PARTS])])
AM_CONDITIONAL([FUZZING], [test "x$enable_fuzzing" = xyes])

AC_ARG_VAR([SERVER_CFLAGS], [further compiler flags for the code that the Memories Server runs, behind CFLAGS])

dnl NEED_PACKAGE(VARIABLE, MODULES, DEBIAN PACKAGE, [HOW TO BUILD WITHOUT IT])
AC_DEFUN([NEED_PACKAGE], [PKG_CHECK_MODULES([$1], [$2], [],
    [AC_MSG_ERROR([$2 not found: apt-get install $3 (or m4_default([$4], [run ./quickstart.sh]))])])])
NEED_PACKAGE([JSON_C], [json-c >= 0.16], [libjson-c-dev])
NEED_PACKAGE([YAML], [yaml-0.1 >= 0.2.5], [libyaml-dev])
NEED_PACKAGE([SQLITE], [sqlite3 >= 3.37], [libsqlite3-dev])
AC_CHECK_LIB([sqlite3], [sqlite3session_patchset], [:],
    [AC_MSG_ERROR([SQLite lacks its session extension: use Debian's libsqlite3-dev, or build it with --enable-session])],
    [$SQLITE_LIBS])
NEED_PACKAGE([CURL], [libcurl >= 7.85], [libcurl4-openssl-dev])
NEED_PACKAGE([OPENSSL], [libcrypto >= 3.0], [libssl-dev])
AS_IF([test $plugin_aws = yes], [NEED_PACKAGE([XML2], [libxml-2.0 >= 2.9], [libxml2-dev], [omit aws from --with-plugins])])
AS_IF([test $needs_cloud = yes], [NEED_PACKAGE([ZLIB], [zlib >= 1.2], [zlib1g-dev], [omit the clouds from --with-plugins])])
AS_IF([test $needs_service = yes], [
    NEED_PACKAGE([MICROHTTPD], [libmicrohttpd >= 0.9.75], [libmicrohttpd-dev], [use --disable-server --disable-gateway --disable-agent])
    NEED_PACKAGE([NETTLE], [hogweed nettle >= 3.8 gmp], [nettle-dev], [use --disable-server --disable-gateway --disable-agent])])
dnl For the server's search. Snowball has no file for pkg-config.
AS_IF([test $enable_server = yes], [
    AC_CHECK_LIB([stemmer], [sb_stemmer_new], [:],
        [AC_MSG_ERROR([libstemmer not found: apt-get install libstemmer-dev (or use --disable-server)])])
    AC_CHECK_LIB([utf8proc], [utf8proc_reencode], [:],
        [AC_MSG_ERROR([libutf8proc not found: apt-get install libutf8proc-dev (or use --disable-server)])])
    AC_SUBST([WORDS_LIBS], ['-lstemmer -lutf8proc'])])
dnl Nodes get the server and the gateway as static programs.
AC_CHECK_TOOL([NM], [nm], [nm])
AS_IF([test $needs_ingress = yes], [
    AC_MSG_CHECKING([for libmicrohttpd.a])
    MICROHTTPD_STATIC=`$CC -print-file-name=libmicrohttpd.a`
    AS_CASE([$MICROHTTPD_STATIC], [/*], [AC_MSG_RESULT([$MICROHTTPD_STATIC])],
        [AC_MSG_RESULT([no])
         AC_MSG_ERROR([libmicrohttpd.a not found: apt-get install libmicrohttpd-dev (or run ./quickstart.sh)])])],
    [with_cross_server=no])
AC_SUBST([MICROHTTPD_STATIC])
MEMORIES_CROSS_SERVER
PKG_CHECK_MODULES([CHECK], [check >= 0.15], [have_check=yes], [have_check=no])
AM_CONDITIONAL([HAVE_CHECK], [test "x$have_check" = xyes])
AC_CHECK_HEADER([ltdl.h], [], [AC_MSG_ERROR([ltdl.h not found: apt-get install libltdl-dev (or run ./quickstart.sh)])])
AC_CHECK_LIB([ltdl], [lt_dladvise_resident], [AC_SUBST([LTDL_LIBS], [-lltdl])],
    [AC_MSG_ERROR([libltdl not found: apt-get install libltdl-dev (or run ./quickstart.sh)])])
AC_SEARCH_LIBS([dlopen], [dl])
AC_CHECK_HEADERS([linux/close_range.h])

AC_ARG_WITH([bash-completion-dir], [AS_HELP_STRING([--with-bash-completion-dir=DIR], [bash completion directory])],
    [], [with_bash_completion_dir='${datadir}/bash-completion/completions'])
AC_SUBST([bashcompletiondir], [$with_bash_completion_dir])
AC_ARG_WITH([zsh-completion-dir], [AS_HELP_STRING([--with-zsh-completion-dir=DIR], [zsh completion directory])],
    [], [with_zsh_completion_dir='${datadir}/zsh/site-functions'])
AC_SUBST([zshcompletiondir], [$with_zsh_completion_dir])
AC_ARG_WITH([fish-completion-dir], [AS_HELP_STRING([--with-fish-completion-dir=DIR], [fish completion directory])],
    [], [with_fish_completion_dir='${datadir}/fish/vendor_completions.d'])
AC_SUBST([fishcompletiondir], [$with_fish_completion_dir])

dnl Where this system's Python looks for packages below the prefix; elsewhere PYTHONPATH has to name the directory.
AC_ARG_WITH([python-dir], [AS_HELP_STRING([--with-python-dir=DIR], [directory of the package for Python])],
    [], [with_python_dir=])
AC_PATH_PROG([SYSTEM_PYTHON], [python3], [], [/usr/bin:$PATH])
AS_IF([test -z "$SYSTEM_PYTHON"], [
    test -f "$srcdir/node/updater.packed" ||
        AC_MSG_ERROR([python3 not found, which packs the code for the nodes: apt-get install python3 (or build from a tarball)])
    test $enable_server = no ||
        AC_MSG_ERROR([python3 not found, which generates tables for the server: apt-get install python3 (or use --disable-server)])
    SYSTEM_PYTHON=python3
    test -n "$with_python_dir" || with_python_dir='${prefix}/lib/python3/dist-packages'])
AS_IF([test -z "$with_python_dir"], [
    python_prefix=$prefix
    test "x$python_prefix" != xNONE || python_prefix=$ac_default_prefix
    with_python_dir='${prefix}'/`"$SYSTEM_PYTHON" -c 'import site, sys
root = sys.argv@<:@1@:>@ + "/"
found = @<:@path for path in site.getsitepackages() if path.startswith(root + "lib/")@:>@
print(found@<:@0@:>@.partition(root)@<:@2@:>@ if found else "lib/python%d.%d/site-packages" % sys.version_info@<:@:2@:>@)' "$python_prefix" ||
        echo lib/python3/dist-packages`])
AC_SUBST([pythonpackagesdir], [$with_python_dir])

AS_IF([test $enable_server = no], [with_leaflet=no with_gdal=no])

dnl The map of the server's page (docs/server/page.md). Leaflet is built in only together with its license.
AC_ARG_WITH([leaflet], [AS_HELP_STRING([--with-leaflet=DIR],
    [directory of leaflet.js and leaflet.css @<:@/usr/share/javascript/leaflet@:>@])], [], [with_leaflet=yes])
AC_ARG_WITH([natural-earth], [AS_HELP_STRING([--with-natural-earth=DIR],
    [directory with Natural Earth's shapefiles below it @<:@/usr/share/magics@:>@])], [], [with_natural_earth=yes])
AS_IF([test "x$with_leaflet" = xyes], [with_leaflet=/usr/share/javascript/leaflet])
AS_IF([test "x$with_natural_earth" = xyes], [with_natural_earth=/usr/share/magics])
dnl FIRST_FILE(VARIABLE, FILES)
AC_DEFUN([FIRST_FILE], [AC_SUBST([$1], [`for file in $2; do test -f "$file" && echo "$file" && break; done`])])
FIRST_FILE([LEAFLET_SCRIPT], ["$with_leaflet/leaflet.min.js" "$with_leaflet/leaflet.js"])
FIRST_FILE([LEAFLET_STYLE], ["$with_leaflet/leaflet.css"])
FIRST_FILE([LEAFLET_LICENSE],
    ["$with_leaflet/LICENSE" "$with_leaflet/../LICENSE" "$with_leaflet/../../doc/libjs-leaflet/copyright"])
have_leaflet=no have_natural_earth=no
AS_IF([test "x$with_leaflet" = xno], [],
    [test -n "$LEAFLET_SCRIPT" && test -n "$LEAFLET_STYLE" && test -n "$LEAFLET_LICENSE"], [have_leaflet=yes],
    [AC_MSG_WARN([Leaflet or its license not found in $with_leaflet, so the server's page gets no map: apt-get install libjs-leaflet])])
AS_IF([test "x$with_natural_earth" = xno || test $have_leaflet = no], [],
    [test -n "`find "$with_natural_earth/" -name ne_50m_land.shp 2>/dev/null`"], [have_natural_earth=yes],
    [AC_MSG_WARN([ne_50m_land.shp not found below $with_natural_earth, so the server's map gets no outlines: apt-get install libmagics++-data])])
AC_SUBST([NATURAL_EARTH], [$with_natural_earth])
AM_CONDITIONAL([HAVE_LEAFLET], [test $have_leaflet = yes])
AM_CONDITIONAL([HAVE_NATURAL_EARTH], [test $have_natural_earth = yes])

dnl Sources of maps and satellite data (docs/server/worker.md). GDAL's headers are not held to our warnings.
AC_ARG_WITH([gdal], [AS_HELP_STRING([--without-gdal],
    [build memories-worker for models alone @<:@with GDAL if that is found@:>@])], [], [with_gdal=check])
have_gdal=no
AS_IF([test "x$with_gdal" != xno], [PKG_CHECK_MODULES([GDAL], [gdal >= 3.6], [have_gdal=yes],
    [AS_IF([test "x$with_gdal" = xcheck],
        [AC_MSG_WARN([gdal >= 3.6 not found, so the server gets no sources: apt-get install libgdal-dev])],
        [AC_MSG_ERROR([gdal >= 3.6 not found: apt-get install libgdal-dev (or run ./quickstart.sh)])])])])
AC_ARG_VAR([PROJ_DATA_DIR], [directory of PROJ's proj.db, overriding pkg-config])
AS_IF([test $have_gdal = yes], [
    GDAL_CFLAGS="-DHAVE_GDAL=1 `echo " $GDAL_CFLAGS" | $SED 's/ -I/ -isystem /g'`"
    test -n "$PROJ_DATA_DIR" || PROJ_DATA_DIR=`$PKG_CONFIG --variable=datadir proj`
    test -f "$PROJ_DATA_DIR/proj.db" ||
        AC_MSG_ERROR([proj.db not found: apt-get install proj-data libproj-dev, or set PROJ_DATA_DIR])],
    [GDAL_CFLAGS= GDAL_LIBS= PROJ_DATA_DIR=])
AC_SUBST([have_gdal])
AM_CONDITIONAL([HAVE_GDAL], [test $have_gdal = yes])

AC_SUBST([plugindir], ['${libdir}/memories/plugins-1'])
dnl The programs and images that are brought to nodes. They are machine code, which does not belong below datadir.
AC_SUBST([imagedir], ['${libdir}/memories/images'])
RELOCATION

WARNINGS="-Wall -Wextra -Wshadow -Wpointer-arith -Wwrite-strings -Wformat=2 -Wundef -Wvla -Wno-unused-parameter"
C_WARNINGS="-Wstrict-prototypes -Wmissing-prototypes -Wold-style-definition"
AS_IF([test "x$enable_werror" = xyes], [WARNINGS="$WARNINGS -Werror"])
AC_SUBST([WARNINGS])
AC_SUBST([C_WARNINGS])
SANITIZE=
AS_IF([test "x$enable_sanitizers" != xno],
    [SANITIZE="-fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer"])
dnl The same checks without UBSan's library and the texts for it: the code compiles faster, and programs start faster.
dnl Libtool drops the option when it links a library, unless it stands behind -Wc.
SANITIZE_LDFLAGS=
AS_IF([test "x$enable_sanitizers" = xtrap],
    [SANITIZE="$SANITIZE -fsanitize-undefined-trap-on-error" SANITIZE_LDFLAGS=-Wc,-fsanitize-undefined-trap-on-error])
AS_IF([test "x$enable_fuzzing" = xyes],
    [SANITIZE="-fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer"])
AC_SUBST([SANITIZE])
AC_SUBST([SANITIZE_LDFLAGS])
AM_CONDITIONAL([INSTRUMENTED], [case "$SANITIZE $CFLAGS" in (*-fsanitize*) ;; (*) false ;; esac])
AM_CONDITIONAL([SANITIZERS], [test "x$enable_sanitizers" != xno])

AC_CONFIG_FILES([Makefile include/memories/version.h core/memories-core.pc
    core/memories-core-uninstalled.pc sdk/kit/memories-kit.pc
    core/memories-kit-uninstalled.pc:sdk/kit/memories-kit-uninstalled.pc.in tests/environment])
AC_CONFIG_FILES([tests/run], [chmod +x tests/run])
AC_OUTPUT
AS_IF([test -n "$OMITTED_PARTS"], [AC_MSG_NOTICE([this build omits:$OMITTED_PARTS])])

dnl Autoconf's clean-up at exit begins with `rm -f core` (for core dumps) and gives up at our directory of that name.
trap - 0
rm -f -r conftest* confdefs*
