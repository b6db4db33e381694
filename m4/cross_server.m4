dnl cross_server.m4 - finds what builds the static server for the other kind of node (server/cross.mk, docs/operating/install.md)
dnl
dnl That is arm64 on x86_64, and x86_64 on arm64. Debian's cross compilers look into the directories of multiarch.
dnl The default sysroot is cross-root in the build directory, if scripts/cross-setup.sh has made it.
AC_DEFUN([MEMORIES_CROSS_SERVER], [
AC_REQUIRE([AC_CANONICAL_HOST])
AC_ARG_WITH([cross-server], [AS_HELP_STRING([--with-cross-server@<:@=SYSROOT@:>@],
    [also build the server for arm64 nodes (on arm64: for x86_64), with the libraries below SYSROOT or of multiarch
     @<:@if they and the compiler are found@:>@])], [], [with_cross_server=check])
AC_ARG_VAR([CROSS_CC], [C compiler for --with-cross-server])
AC_ARG_VAR([CROSS_CFLAGS], [its flags; by default those of CFLAGS that hold for any processor])

AS_CASE([$host_cpu],
    [x86_64], [CROSS_ARCHITECTURE=arm64 cross_cpu=aarch64 cross_debian=arm64],
    [aarch64], [CROSS_ARCHITECTURE=x86_64 cross_cpu=x86_64 cross_debian=amd64],
    [AS_CASE([$with_cross_server], [check | no], [with_cross_server=no],
        [AC_MSG_ERROR([--with-cross-server is for x86_64 and arm64; this is $host_cpu])])])
AS_CASE([$with_cross_server],
    [check | yes | no], [CROSS_ROOT=; test ! -d cross-root || CROSS_ROOT=`pwd`/cross-root],
    [/*], [CROSS_ROOT=$with_cross_server],
    [AC_MSG_ERROR([--with-cross-server needs an absolute path; found $with_cross_server])])
dnl The sysroot's C library goes first: libm.a of libc6-dev-amd64-cross names files that an arm64 machine lacks.
CROSS_SYSROOT=${CROSS_ROOT:+--sysroot=$CROSS_ROOT -L$CROSS_ROOT/usr/lib/$cross_cpu-linux-gnu}

have_cross_server=no
AS_IF([test "x$with_cross_server" != xno], [
    MEMORIES_FIND_COMPILER([CROSS_CC], [$cross_cpu-linux-gnu-gcc])
    : "${CROSS_CC:=clang-22 --target=$cross_cpu-linux-gnu --gcc-toolchain=/usr}"
    test -n "$CROSS_CFLAGS" || CROSS_CFLAGS='$(filter -O% -fstack-% -ffile-prefix-map=%,$(CFLAGS))'
    AC_MSG_CHECKING([whether $CROSS_CC builds a static server for $CROSS_ARCHITECTURE])
    CROSS_MICROHTTPD=`$CROSS_CC $CROSS_SYSROOT -print-file-name=libmicrohttpd.a 2>&AS_MESSAGE_LOG_FD`
    AC_LANG_CONFTEST([AC_LANG_PROGRAM([[#include <json-c/json.h>
#include <microhttpd.h>
#include <nettle/version.h>
#include <sqlite3.h>
#ifndef __${cross_cpu}__
#error the compiler is for another processor
#endif]], [[return json_c_version_num() + nettle_version_major() + sqlite3_libversion_number();]])])
    AS_IF([test -f "$CROSS_MICROHTTPD" &&
        AC_RUN_LOG([$CROSS_CC $CROSS_SYSROOT -static -o conftest conftest.c -ljson-c -lsqlite3 -lnettle $WORDS_LIBS -lm >&2])],
        [have_cross_server=yes])
    rm -f conftest conftest.c
    AC_MSG_RESULT([$have_cross_server])
    cross_packages="clang-22 crossbuild-essential-$cross_debian"
    for package in libjson-c-dev libmicrohttpd-dev libsqlite3-dev libstemmer-dev libutf8proc-dev nettle-dev; do
        cross_packages="$cross_packages $package:$cross_debian"
    done
    AS_IF([test $have_cross_server = no && test "x$with_cross_server" != xcheck],
        [AC_MSG_ERROR([the server can't be built for $CROSS_ARCHITECTURE (config.log says why): dpkg --add-architecture $cross_debian && apt-get update && apt-get install $cross_packages])])])
AS_IF([test $have_cross_server = no], [CROSS_ARCHITECTURE=])
AC_SUBST([CROSS_ARCHITECTURE])
AC_SUBST([CROSS_MICROHTTPD])
AC_SUBST([CROSS_ROOT])
AC_SUBST([CROSS_SYSROOT])
AM_CONDITIONAL([CROSS_SERVER], [test $have_cross_server = yes])
dnl The worker's folder has HAProxy, which Debian can't install for two architectures at once.
AM_CONDITIONAL([CROSS_WORKER],
    [test $enable_server:$have_cross_server = yes:yes && test -n "$CROSS_ROOT" && test -f "$CROSS_ROOT/usr/sbin/haproxy"])
])
