#!/bin/sh
# image_keys.sh - what `validate` refuses of the keys for images
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir"
mkdir app
touch a.tar app/Dockerfile

write_file() { echo "{topology: standalone, config: {${2:+$2,} workload: {$1}}}" >a.yaml; }
# refused WORKLOAD MESSAGE [FURTHER KEYS]
refused() {
    write_file "$1" "${3:-}"
    expect 3 memories validate a.yaml
    contains "$err" "$2"
}

refused 'image: a, image_archive: a.tar' 'either `image` or `image_archive`'
refused 'image: "a b"' "config.workload.image"
refused 'image: a, directory: app, build: dockerfile' "can't be combined with \`build\`"
refused 'services: {web: {restart: always}}' 'expected `command` or `image`'
refused 'services: {web: {command: serve, volumes: ["a:/a"]}}' "config.workload.services.web.volumes"
refused 'command: serve, port: 80' "a program that runs from an image"
refused 'directory: app, image: a, volumes: ["%p/../private:/a"]' 'without ".."'
refused 'image: a, volumes: ["/var/run/docker.sock:/a"]' "NAME:/PATH"
refused 'services: {db: {image: a, port: 3306}}' 'only the service `web`'
refused 'services: {db: {image: a, publish: ["70000:1"]}}' "from 1 to 65535"
refused 'ports: [8000], services: {web: {image: a}, db: {image: a, publish: ["8000:1"]}}' "of the node is already mapped to a container"
refused 'services: {web: {image: a, depends_on: [db]}, db: serve}' 'no such service "db"'
refused 'services: {a: {image: a, depends_on: [b]}, b: {image: a, depends_on: [a]}}' "wait for itself"
refused 'services: {web: {image: a, publish: ["2222:22"]}, b: {image: a}}' "another port" 'update: {overlap: true}'
refused 'directory: app, build: {language: go, target: final}, command: serve' 'has no `dockerfile`'

echo "an image on port 80 can have a domain"
for workload in 'image: a, ports: [80]' 'directory: app, build: dockerfile, port: 80' 'image: a, environment: {PORT: "80"}'; do
    write_file "$workload" 'network: {domain: shop.example.org}'
    expect 0 memories validate a.yaml
done

write_file 'database: postgresql, services: {web: {image: a}, db: {image: b, volumes: ["db:/a"]}}'
expect 0 memories validate a.yaml
contains "$err" "the volumes of db are backed up while that service runs"
