# shellcheck shell=sh disable=SC2154 # builddir, test_dir: of tests/env.sh; cloud_program: of cloud.sh
# other_release.sh - a release that differs from this build in nothing but its number; sourced after cloud.sh
#
#     make_earlier_release PLUGIN…   copies $cloud_program and these plugins, and makes each digit of the number in them a 0
#     earlier ARGUMENT…              runs that copy
#
# The numbers are $release and $earlier_release.

release=$(memories --version | sed -n 's/^memories //p')
earlier_release=$(echo "$release" | tr 1-9 0)

make_earlier_release() {
    mkdir "$test_dir/earlier"
    cp "$cloud_program" "$test_dir/earlier/memories"
    for plugin; do find "$builddir/plugins" -path "*/.libs/$plugin.so" -exec cp {} "$test_dir/earlier" \; ; done
    python3 -c 'import pathlib, re, sys
# Not behind an underscore: ZLIB_1.2.0 is the version of a symbol.
number = re.compile(re.escape(sys.argv[1].encode()) + rb"(?<![0-9._].{%d})(?![0-9.])" % len(sys.argv[1]), re.DOTALL)
for file in pathlib.Path(sys.argv[3]).iterdir():
    file.write_bytes(number.sub(sys.argv[2].encode(), file.read_bytes()))' "$release" "$earlier_release" "$test_dir/earlier"
    contains "$(earlier --version)" "libmemories-core $earlier_release"
}

earlier() { MEMORIES_PLUGIN_PATH=$test_dir/earlier "$test_dir/earlier/memories" "$@"; }
