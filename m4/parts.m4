# parts.m4 - the switches that omit parts of memories from a build (docs/sdk/building.md)

# PARTS_PROGRAM(NAME, HELP)
# -------------------------
# The switch --disable-NAME. Sets enable_NAME to yes or no, and defines the conditional WITH_NAME.
AC_DEFUN([PARTS_PROGRAM], [
AC_ARG_ENABLE([$1], [AS_HELP_STRING([--disable-$1], [$2])], [], [enable_$1=yes])
AS_CASE([$enable_$1],
    [yes], [],
    [no], [OMITTED_PARTS="$OMITTED_PARTS $1"],
    [AC_MSG_ERROR([--enable-$1 takes yes or no; found "$enable_$1"])])
AM_CONDITIONAL(m4_toupper([WITH_$1]), [test $enable_$1 = yes])])

# PARTS_PLUGIN(KIND, NAME)
# ------------------------
# Sets plugin_NAME to yes or no, and defines the conditional WITH_NAME.
AC_DEFUN([PARTS_PLUGIN], [
AS_CASE([" $chosen_plugins "],
    [*" $2 "*], [plugin_$2=yes],
    [plugin_$2=no OMITTED_PARTS="$OMITTED_PARTS $1-$2"])
AM_CONDITIONAL(m4_toupper([WITH_$2]), [test $plugin_$2 = yes])])

# PARTS_PLUGINS(PROVIDERS, TOPOLOGIES)
# ------------------------------------
# The switch --with-plugins.
AC_DEFUN([PARTS_PLUGINS], [
AC_ARG_WITH([plugins], [AS_HELP_STRING([--with-plugins=LIST],
    [build only these plugins, separated by commas: $1 $2 @<:@all@:>@])], [], [with_plugins=all])
plugins_usage="list some of m4_translit([[$1 $2]], [ ], [,]), or use --without-plugins"
AS_CASE([$with_plugins],
    [all | yes], [chosen_plugins='$1 $2'],
    [no], [chosen_plugins=],
    [chosen_plugins=`AS_ECHO(["$with_plugins"]) | tr , ' '`
     AS_CASE([$chosen_plugins], [*[[!\ ]]*], [], [AC_MSG_ERROR([--with-plugins: the list is empty; $plugins_usage])])])
set -f
for plugin in $chosen_plugins; do
    AS_CASE([' $1 $2 '], [*" $plugin "*], [],
        [set +f
         AC_MSG_ERROR([--with-plugins: "$plugin" is not a plugin of memories; $plugins_usage])])
done
chosen_plugins=`echo $chosen_plugins`
set +f
m4_map_args_w([$1], [PARTS_PLUGIN([provider],], [)])
m4_map_args_w([$2], [PARTS_PLUGIN([topology],], [)])])

# PARTS_SHARED(NAME, USERS)
# -------------------------
# Code that several parts use. Sets needs_NAME to yes if one of the words USERS is yes, and defines the conditional WITH_NAME.
AC_DEFUN([PARTS_SHARED], [
AS_CASE(["$2"], [*yes*], [needs_$1=yes], [needs_$1=no])
AM_CONDITIONAL(m4_toupper([WITH_$1]), [test $needs_$1 = yes])])
