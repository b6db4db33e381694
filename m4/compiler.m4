dnl compiler.m4 - finds and checks the C compiler: the sources are C23, for GCC 16 or Clang 22
dnl
dnl The tarballs of the plugins have this file too. scripts/apt.sh makes the same choice for the packages that it installs.

m4_define([MEMORIES_COMPILER_TEST], [[
#if defined __clang__ ? __clang_major__ < 22 : __GNUC__ < 16
#error the compiler is too old
#endif
typedef int supported;
]])

dnl MEMORIES_FIND_COMPILER(VARIABLE, COMMANDS) - unless the variable is set, gives it the first command that is recent enough
AC_DEFUN([MEMORIES_FIND_COMPILER], [
cat >conftest.c <<'END'
MEMORIES_COMPILER_TEST
END
for memories_candidate in $2; do
    test -z "$$1" || break
    $memories_candidate -fsyntax-only conftest.c >/dev/null 2>&1 && $1=$memories_candidate
done
rm -f conftest.c
])

dnl MEMORIES_CHOOSE_CC - comes before any macro that requires AC_PROG_CC
AC_DEFUN([MEMORIES_CHOOSE_CC], [
AS_IF([test -z "$host_alias"], [MEMORIES_FIND_COMPILER([CC], [gcc gcc-16 clang clang-22])])
])

dnl MEMORIES_CHECK_CC - refuses an older compiler, and substitutes the option for the language standard as C_STANDARD
AC_DEFUN([MEMORIES_CHECK_CC], [
AC_REQUIRE([AC_PROG_CC])
AC_SUBST([C_STANDARD], [-std=gnu23])
AC_MSG_CHECKING([whether $CC is at least GCC 16 or Clang 22])
AC_COMPILE_IFELSE([AC_LANG_SOURCE([MEMORIES_COMPILER_TEST])], [AC_MSG_RESULT([yes])],
    [AC_MSG_RESULT([no])
     AC_MSG_ERROR([$CC is too old for this C23 code: set CC to GCC 16 or Clang 22 (on Debian: apt-get install clang-22)])])
])
