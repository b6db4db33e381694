# relocation.m4 - what lets an installation work after its prefix was moved; common/product/installation.h has the rest

# RELOCATION_EXPAND(VARIABLE, DIRECTORY)
# --------------------------------------
# Sets the shell variable to the directory as make will see it, without ${prefix} and its like.
AC_DEFUN([RELOCATION_EXPAND], [$1=`
    test "x$prefix" != xNONE || prefix=$ac_default_prefix
    test "x$exec_prefix" != xNONE || exec_prefix=$prefix
    expanded=$2 former=
    while test "x$expanded" != "x$former"; do former=$expanded; eval "expanded=\"$former\""; done
    echo "$expanded"`])

# RELOCATION_PATH(VARIABLE, FROM, TO)
# -----------------------------------
# Sets the shell variable to the relative path from one directory to another.
AC_DEFUN([RELOCATION_PATH], [
RELOCATION_EXPAND([relocation_from], [$2])
RELOCATION_EXPAND([relocation_to], [$3])
$1=`realpath -m -s --relative-to="$relocation_from/" "$relocation_to/"` ||
    AC_MSG_ERROR([realpath of GNU coreutils is needed])])

# RELOCATION_PC_DIRECTORY(NAME)
# -----------------------------
# Substitutes pc_NAME: the directory NAME for a .pc file, beginning with ${prefix} if it is below that.
AC_DEFUN([RELOCATION_PC_DIRECTORY], [
RELOCATION_PATH([relocation_path], [$prefix], [$$1])
AS_CASE([$relocation_path], [.. | ../*], [pc_$1=$relocation_to], [.], [pc_$1='${prefix}'],
    [pc_$1='${prefix}'/$relocation_path])
AC_SUBST([pc_$1])])

# RELOCATION
# ----------
# Substitutes
#   bin_RUNPATH, pkglibexec_RUNPATH   linker flags by which programs in these directories find the library
#   python_to_libdir                  the path from the package for Python to the library
#   pc_prefix, pc_libdir, …           for memories-core.pc
# A library in /usr/lib is found without help and is not moved. Distributions want no RUNPATH for it, and pkg-config
# leaves out -I and -L of the system only if they are spelled as usual. So the first three are empty then.
AC_DEFUN([RELOCATION], [
RELOCATION_EXPAND([pc_prefix], [$prefix])
RELOCATION_EXPAND([relocation_libdir], [$libdir])
AS_CASE([$relocation_libdir/], [/lib/* | /lib64/* | /usr/lib/* | /usr/lib64/*], [], [
    RELOCATION_PATH([relocation_path], [$bindir], [$libdir])
    bin_RUNPATH="-Wl,-rpath,'\$\$ORIGIN/$relocation_path'"
    RELOCATION_PATH([relocation_path], [$libexecdir/$PACKAGE], [$libdir])
    pkglibexec_RUNPATH="-Wl,-rpath,'\$\$ORIGIN/$relocation_path'"
    RELOCATION_PATH([python_to_libdir], [$pythonpackagesdir/memories/deployments], [$libdir])
    RELOCATION_PATH([relocation_path], [$pkgconfigdir], [$prefix])
    AS_CASE([$relocation_from], ["$pc_prefix"/*], [pc_prefix='${pcfiledir}'/$relocation_path])])
AC_SUBST([bin_RUNPATH])
AC_SUBST([pkglibexec_RUNPATH])
AC_SUBST([python_to_libdir])
AC_SUBST([pc_prefix])
m4_foreach_w([relocation_name], [exec_prefix bindir libdir includedir plugindir], [RELOCATION_PC_DIRECTORY(relocation_name)])
])
