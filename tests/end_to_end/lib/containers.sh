# containers.sh - the life of an application in containers, on any provider; sourced after application.sh and images.sh
# shellcheck shell=sh disable=SC2016,SC2154 # variables are for the image; $err and $out are set by expect

put() { get "$1" -f -X PUT -d "$2"; }
inside() { memories run a -- sh -c "$1"; }
as_1_2() { sed -i 's/^config:$/&\n  defaults: "1.2"/' a.yaml; }

make_image store <<'END'
RUN mkdir -m 700 /store && echo seed >/store/seed && chown -R shop /store && echo store >/version
RUN mkdir -m 777 /scratch
VOLUME /store /scratch
USER shop
CMD ["python3", "/server.py", "80"]
END
cp images/base.tar images/server.py app
cat >app/Dockerfile <<'END'
FROM scratch
ADD base.tar /
ARG TITLE
RUN useradd --uid 1234 shop && mkdir -p /uploads /app && chown shop /app && echo "$TITLE" >/title
COPY server.py version entry.sh /
WORKDIR /app
VOLUME /uploads
EXPOSE 80
STOPSIGNAL SIGQUIT
ENTRYPOINT ["sh", "/entry.sh"]
CMD ["python3", "/server.py", "80"]
END
printf '%s\n' 'set -e' 'chown -R shop:shop /uploads' 'export ENTERED=yes' \
    'exec setpriv --reuid shop --regid shop --clear-groups "$@"' >app/entry.sh
echo 1 >app/version
echo first >app/first.sql

write_shop() {
    configure "build: dockerfile" "database: postgresql" "environment: {TITLE: Shop, OTHER: $1, KEY: 'secret:key'}" \
        "release: cat /version >>/uploads/released" 'jobs: {note: {at: "0 3 29 2 *", command: cp /version /uploads/noted}}' \
        'files: [{path: "%c/store.conf", content: "secret:key", mode: "0600"}]' \
        "services:" "  web: {depends_on: [store]}" "  worker: python3 /server.py 80" \
        '  store: {image_archive: store.tar, disposable: [/scratch], volumes: ["%c/store.conf:/etc/store.conf", "%p/first.sql:/etc/first.sql"]}'
    as_1_2
}
write_shop one
printf hush-4711-hush >key
expect 0 memories deploy a.yaml --secret key=key
memories logs a --service memories-receiver | lacks "without store"

echo "three containers have port 80, and find each other by name"
equal "$(get /) $(get /title) $(get /peer/store/version) $(get /peer/store/peer/worker/etc/hostname)" "1 Shop store worker"
equal "$(get /peer/store/etc/store.conf) $(get /peer/store/store/seed)" "hush-4711-hush seed"
equal "$(get /peer/store/etc/first.sql)" first
equal "$(get /client)" 10.89.1.254

echo "commands follow the entrypoint, and reach the database"
put /uploads/order tea
equal "$(inside 'echo $ENTERED $(id -un) $(pwd) $(cat /uploads/order /uploads/released)')" "yes shop /app tea1"
inside 'python3 -c "import os, socket; socket.create_connection((os.environ[\"PGHOST\"], os.environ[\"PGPORT\"]))"'
memories run a --job note
equal "$(get /uploads/noted)" 1
memories run a --service store -- sh -c 'echo sold >/store/stock; echo lost >/scratch/note'
equal "$(memories exec a --service store -- ls /scratch)" ""
equal "$(memories exec a --service store -- cat /version)" store

echo "an image's root is not the node's"
equal "$(inside 'echo $(cat /proc/self/uid_map)')" "0 2001000000 65536"
inside 'ls /dev /proc/1/root/' | lacks -x 'vd.\|sd.\|kmsg\|.memories-volumes'

echo "a version with a fixed port starts beside the previous one, which gets its own stop signal"
echo 2 >app/version
while get / -f >/dev/null; do :; done &
asker=$!
expect 0 memories update a a.yaml
kill $asker || fail "a request has failed during the update"
equal "$(get /) $(get /peer/store/peer/web/version) $(get /uploads/released | xargs)" "2 2 1 2"
memories logs a --service web | finds "stopped by SIGQUIT"
equal "$(memories logs a --service store | matching started | wc -l)" 1
expect 0 memories rollback a
equal "$(get /)" 1

[ "${provider:-local}" = local ] || get /proc/self/cgroup | finds -- '-web\.service$'

echo "a database outside of the volumes is named"
put /tmp/scratch.db one
memories status a | lacks scratch.db
put /app/notes.db one
memories status a | finds "web:/app/notes.db outside of their volumes"

echo "a variable that no ARG names builds nothing"
echo 1 >app/version
write_shop two
expect 0 memories update a a.yaml --verbose
echo "$err" | lacks STEP
contains "$err" "lost whenever their service restarts"

echo "owners outlast a restart, a restore and a copy"
has_data() {
    equal "$(get /uploads/order) $(get /peer/store/store/stock)" "tea sold"
    equal "$(memories run a --service store -- stat -c %u:%a /store /store/stock | xargs)" "1234:700 1234:644"
    equal "$(inside 'stat -c %u /uploads/order')" 1234
}
expect 0 memories backup a a.backup
expect 0 memories restart a
has_data
put /uploads/order coffee
expect 0 memories restore a a.backup --yes
has_data
expect 0 memories delete a --yes
expect 0 memories deploy --from a.backup --secret key=key
has_data
memories logs a --service memories-receiver | lacks STEP

echo "a volume that another one hides is named"
expect 0 memories update a --set 'workload.services.store.volumes=["stock:/store"]'
contains "$err" "the volume at store:/store is no longer mounted; its files stay in %d/.volumes/.store/store"
expect 0 memories delete a --yes

echo "the data move to a container and back"
sed -i '/^ENTRYPOINT/d; /^CMD/d; s/^EXPOSE 80/USER shop/' app/Dockerfile
configure "build: dockerfile" "keep: [notes.db]" "environment: {DATA: '%d'}" 'services: {web: python3 /server.py $PORT}'
expect 0 memories deploy a.yaml
writes() {
    inside "echo $1 | cat >>notes.db && echo $1 >>/uploads/list && echo $1 >>\$DATA/list && touch \$DATA/$1 /uploads/$1"
    equal "$(inside 'cat notes.db /uploads/list $DATA/list' | xargs)" "$2 $2 $2"
    put /uploads/served "$1"
}
writes one one
expect 0 memories update a --set defaults=1.2
equal "$(inside 'id -u')" 1234
writes two "one two"
expect 0 memories rollback a
different "$(inside 'id -u')" 1234 "the account is the service's again"
writes three "one two three"
expect 0 memories delete a --yes
