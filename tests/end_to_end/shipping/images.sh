#!/bin/sh
# images.sh - what the updater checks and reads on a node with images
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir"

# The package has its scripts beside its modules, as in its zip.
mkdir updater
cp "$srcdir"/node/updater/*.* "$srcdir"/node/scripts/*.sh updater
PYTHONPATH=$test_dir TMPDIR=$test_dir python3 -B "$srcdir/tests/end_to_end/shipping/test_images.py"
