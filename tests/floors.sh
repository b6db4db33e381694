#!/bin/sh
# floors.sh - by the symbols of the built objects, no folder calls one above it in docs/architecture.md
#
# style.sh checks the includes. That is not enough: a header may declare what a folder above it defines.
srcdir=${srcdir:-.} builddir=${builddir:-.}
. "$srcdir/tests/assert.sh"
export LC_ALL=C

# objects FOLDER… - prints the object of each C file below them. Those of sources that have moved are not among them.
objects() {
    for source in $(env -C "$srcdir" find "$@" -name '*.c'); do
        directory=$builddir/${source%/*} name=${source##*/}
        for object in "$directory"/.libs/*-"${name%.c}.o" "$directory"/*-"${name%.c}.o" "$directory/${name%.c}.o"; do
            [ ! -f "$object" ] || echo "$object"
        done
    done
}

# floors TOP… - prints their folders from top to bottom
floors() {
    for top; do sed -n "s,^| \`\($top/[a-z/]*\)\` |.*,\1,p" "$srcdir/docs/architecture.md"; done
}

# upward_calls FLOORS <SYMBOLS - of the output of `nm -A`, prints each symbol that is defined only above an object that
# uses it. A folder without a floor lies above all others.
upward_calls() {
    floors=$1 awk -v top="$builddir/" '
        BEGIN { for (count = split(ENVIRON["floors"], names, "\n"); count; count--) depth[names[count]] = count }
        {
            object = substr($1, length(top) + 1, index($1, ":") - length(top) - 1)
            folder = object
            sub(/(\/\.libs)?\/[^\/]*$/, "", folder)
        }
        $(NF - 1) == "U" { uses[object " uses " $NF] = depth[folder] + 0 }
        $(NF - 1) ~ /^[BCDRT]$/ && (!($NF in home) || depth[folder] > depth[home[$NF]]) { home[$NF] = folder }
        END {
            for (use in uses)
                if (split(use, words, " ") && words[3] in home && depth[home[words[3]]] + 0 < uses[use])
                    print use " of " home[words[3]]
        }' | sort
}

# shellcheck disable=SC2086 # NM may have options
symbols() { objects "$@" | xargs ${NM:-nm} -A -g; }

# sdk/check/watch defines functions of the C library, to see what plugins call.
symbols sdk operations core common | grep -v "^$builddir/sdk/check/watch/" >"$test_dir/library"
equal "$(upward_calls "$(floors operations core common)" <"$test_dir/library")" ""
symbols agent common >"$test_dir/agent"
equal "$(upward_calls "$(floors agent common)" <"$test_dir/agent")" ""
symbols server/worker server/notes common >"$test_dir/worker"
equal "$(upward_calls "$(floors server/worker; echo server/notes; floors common)" <"$test_dir/worker")" ""
symbols server node common | grep -v "^$builddir/server/worker/" >"$test_dir/server"
equal "$(upward_calls "$(floors server node common)" <"$test_dir/server")" ""

# The check can fail: with the kernel on top, the operations call upward.
upward_calls "$(floors core operations common)" <"$test_dir/library" | finds '^operations/.* uses engine_run of core/engine$'

# Each function of the library comes from the kernel or the operations, and so nothing of sdk/ is linked into it.
awk -v top="^$builddir/(core|operations)/" '$1 ~ top && $(NF - 1) == "T" { print $NF }' "$test_dir/library" | sort -u >"$test_dir/own"
grep -v '^#' "$srcdir/tests/abi/symbols.list" | sort >"$test_dir/public"
equal "$(comm -23 "$test_dir/public" "$test_dir/own")" ""
