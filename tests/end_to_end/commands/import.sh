#!/bin/sh
# import.sh - a Compose file is recognised, and what import prints for it is a valid configuration
. "${srcdir:-.}/tests/env.sh"

mkdir -p "$test_dir/shop"
cd "$test_dir" || exit
echo 'workers = 4' >shop/web.conf
echo 'DB_PASSWORD=hunter2' >shop/.env
cat >shop/plain.yaml <<'END'
services:
  web: {image: web, ports: ["80:8080"], volumes: ["./web.conf:/etc/web.conf:ro"], depends_on: [db]}
  worker: {image: worker, depends_on: [db]}
  db: {image: postgres, environment: {POSTGRES_PASSWORD: "${DB_PASSWORD}"}}
END
{ echo 'name: shop'; cat shop/plain.yaml; } >shop/named.yaml
echo 'services: {web: {<<: {image: web}}}' >shop/merged.yaml

for words in 'deploy shop/plain.yaml' 'plan shop/named.yaml' 'validate shop/merged.yaml' \
    'validate shop/plain.yaml --topology swarmed'; do
    # shellcheck disable=SC2086 # words
    expect 3 memories $words
    contains "$err" "this is a Compose file"
    contains "$err" "memories import"
done
echo '{topology: swarmed, config: {services: {web: {image: web}}}}' >half.yaml
expect 3 memories validate half.yaml
contains "$err" "config.services"

expect 0 memories import shop/named.yaml
contains "$err" "services.web.depends_on, services.worker.depends_on: not imported: all services start at the same time"
contains "$err" "deploy with --secret db-password=FILE"
contains "$out" "source: shop/web.conf"
case $out$err in *hunter2*) fail "the password is printed" ;; esac
printf '%s\n' "$out" >memories.yaml
expect 0 memories validate memories.yaml
equal "$out" "memories.yaml: valid (swarmed on local)"

expect 0 memories import shop/named.yaml --json
equal "$err" ""
contains "$out" '"key":"services.web.depends_on"'
expect 3 memories import memories.yaml
contains "$err" "a memories configuration does not need to be imported"

echo "the same file becomes a standalone"
expect 0 memories import shop/named.yaml --topology standalone
contains "$out" "%c/files/web/etc/web.conf:/etc/web.conf"
printf '%s\n' "$out" >memories.yaml
expect 0 memories validate memories.yaml
equal "$out" "memories.yaml: valid (standalone on local)"
expect 3 memories import shop/named.yaml --topology postgres
contains "$err" "choose standalone for one server"
