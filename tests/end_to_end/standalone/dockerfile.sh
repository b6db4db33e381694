#!/bin/sh
# dockerfile.sh - `build: dockerfile` on this machine
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
for program in podman newuidmap pg_ctlcluster; do command -v $program >/dev/null || skip "$program is not installed"; done
unshare --mount true || skip "only root may mount"
set --
. "$srcdir/tests/end_to_end/lib/dockerfile.sh"

echo "an image with nothing but a program"
rm -r app
mkdir app
printf '#include <unistd.h>\nint main(void) { pause(); }' | cc -static -x c -o app/program -
printf '%s\n' 'FROM scratch' 'COPY program /' 'CMD ["/program"]' >app/Dockerfile
configure "build: dockerfile" "services: {worker: CMD}"
expect 0 memories deploy a.yaml
expect 1 memories run a -- sh -c true
contains "$err" "without a shell, write the command as a list of words"
expect 0 memories delete a
lacks "$test_dir" </proc/self/mounts
