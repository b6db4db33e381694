#!/bin/sh
# containers_earlier.sh - a Dockerfile that release 1.1.0 has deployed keeps its account, its rights and its data
# shellcheck disable=SC2016 # variables are for the image
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
containers_alone
. "$srcdir/tests/end_to_end/lib/application.sh"

previous=${MEMORIES_RELEASES_DIR:-}/memories-213c3b7d9/bin/memories
[ -x "$previous" ] || skip "release 1.1.0 is not built: tests/frozen/build-releases"
previous() { env -i HOME="$HOME" PATH=/usr/bin:/usr/sbin MEMORIES_STATE_DIR="$MEMORIES_STATE_DIR" "$previous" "$@"; }

base_image app/base.tar
cp "$srcdir/tests/end_to_end/lib/image_server.py" app/server.py
echo 1 >app/version
cat >app/Dockerfile <<'END'
FROM scratch
ADD base.tar /
RUN mkdir -p /srv/files/inner /app
COPY server.py version /
WORKDIR /app
VOLUME /srv/files ./near
ENTRYPOINT ["false"]
END
configure "build: dockerfile" "keep: [notes.db, uploads]" 'services: {web: python3 /server.py $PORT}'
write='for path in notes.db uploads/list /srv/files/inner/list near/list; do echo $0 >>$path; done; echo changed >/version; id -u'
has() { equal "$({ get /app/notes.db; get /app/uploads/list; get /srv/files/inner/list; get /app/near/list; } | xargs)" "$1 $1 $1 $1"; }

expect 0 previous deploy a.yaml
account=$(previous run a -- sh -c "$write" one)
expect 0 previous backup a a.backup

echo "the build of that release runs under the runtime"
expect 0 memories update a a.yaml
expect 0 memories restart a
equal "$(memories run a -- sh -c "$write" two)" "$account"
has "one two"
memories run a -- python3 -c 'import os; open("uploads/a", "w"); os.rename("uploads/a", "/srv/files/a")'
memories logs a --service memories-receiver >receiver.log
equal "$(matching 'STEP 1/' <receiver.log | wc -l)" 1

echo "so does a new version, and the previous one again"
echo 2 >app/version
expect 0 memories update a a.yaml
equal "$(get /) $(memories run a -- sh -c "$write" three)" "2 $account"
expect 0 memories rollback a
equal "$(get /)" 1
has "one two three"

echo "its backup opens in a container too"
expect 0 memories update a --set 'workload.entrypoint=[]'
equal "$(memories run a -- sh -c "$write" four)" 0
has "one two three four"
expect 0 memories restore a a.backup --yes
equal "$(memories run a -- sh -c "$write" again)" 0
has "one again"
expect 0 memories delete a --yes
