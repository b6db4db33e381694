#!/bin/sh
# short_names.sh - sources with the kit's names of version 1.0 work unchanged; with MEMORIES_KIT_NO_SHORT_NAMES no name lacks the prefix
. "$srcdir/tests/env.sh"
command -v pkg-config >/dev/null || skip "pkg-config is not installed"
export LC_ALL=C PKG_CONFIG_PATH="$builddir/core"
names=$srcdir/tests/kit/1.0/names.txt
cd "$test_dir"

# build COMPILER ARGUMENT…
build() {
    compiler=$1
    shift
    # shellcheck disable=SC2046 # words on purpose
    $compiler -Wall -Wextra -Werror -fPIC -fvisibility=hidden -shared -Wl,-z,defs "$@" $(pkg-config --cflags --libs memories-kit)
}

echo "each short name is there, and means what the long one does"
{
    echo '#include <memories/kit.h>'
    sed -nE 's/^symbol (.*)/__attribute__((used)) static __typeof__(memories_kit_\1) *const use_\1 = \&\1;/p
        s/^macro (.*)/#ifndef \1\n#error \1\n#endif/p
        s/^(struct|enum) (.*)/extern \1 \2 *tag_\2; extern \1 memories_kit_\2 *tag_\2;/p
        s/^enumerator (.*)/typedef char value_\1[\1 == MEMORIES_KIT_\1 ? 1 : -1];/p' "$names"
} >short.c
build "${CC:-cc}" short.c -o short.so
for compiler in clang "${CXX:-c++} -x c++"; do
    if command -v "${compiler%% *}" >/dev/null; then
        build "$compiler" -Wno-tautological-compare short.c -o short.so
    else
        skip_part "${compiler%% *} is not installed"
    fi
done

echo "a member that was declared before the kit's headers keeps its name"
cat >member.c <<'END'
struct disk { int block_size, buffer; };
#include <memories/kit.h>
int bytes_of(struct disk disk) { return disk.block_size + disk.buffer; }
END
build "${CC:-cc}" member.c -o member.so

echo "the topology that memories-plugin 1.0 has written plans as it does with the long names"
mkdir former today
cp "$srcdir"/tests/kit/duo/* today
sed 's/@NAME@/duo/g' "$srcdir/tests/kit/1.0/topology.c" >former/topology.c
for version in former today; do
    build "${CC:-cc}" $version/topology.c -o $version/topology-duo.so
    chmod go-w $version $version/topology-duo.so
    MEMORIES_PLUGIN_PATH=$PWD/$version:$MEMORIES_PLUGIN_PATH memories plan today/example.yaml --name duo --spec \
        --set "command=[sleep, infinity]" | sed -E 's/-[0-9]{8}-[0-9]{6}//' >$version/spec # without the time in its id
done
finds standby former/spec
diff former/spec today/spec

echo "without short names, all of them are the author's, and no other macro lacks the prefix"
{
    printf '#define MEMORIES_KIT_NO_SHORT_NAMES\n#include <memories/kit.h>\n'
    sed -nE 's/^(symbol|macro|enumerator) (.*)/char \2;/p; s/^(struct|enum) (.*)/union \2 { char own; };/p' "$names"
} >own.c
build "${CC:-cc}" own.c -o own.so
# shellcheck disable=SC2046 # words on purpose
${CC:-cc} -E -dD own.c $(pkg-config --cflags memories-kit) |
    awk '/^# [0-9]+ "/ { in_kit = $3 ~ /memories\/kit[\/.]/ } in_kit && $1 == "#define" { print $2 }' >macros
finds '^MEMORIES_KIT_AUTO_JSON$' macros
equal "$(matching -v '^MEMORIES_' macros)" ""
