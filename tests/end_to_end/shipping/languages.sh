#!/bin/sh
# languages.sh - `build: python` and `build: node` with pip and npm, and with packages that are made here
. "${srcdir:-.}/tests/env.sh"
python3 -c 'import ensurepip' 2>/dev/null || skip "python3-venv is not installed"
for program in npm jq; do command -v $program >/dev/null || skip "$program is not installed"; done
cd "$test_dir"

# wheel VERSION - of the package greet, with a program of that name
wheel() {
    python3 - "$1" <<'END'
import sys, zipfile
version = sys.argv[1]
with zipfile.ZipFile(f"app/wheels/greet-{version}-py3-none-any.whl", "w") as wheel:
    wheel.writestr("greet.py", f"def main(): print('greet {version}')")
    for name, text in dict(METADATA=f"Metadata-Version: 2.1\nName: greet\nVersion: {version}\n", RECORD="",
                           WHEEL="Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
                           **{"entry_points.txt": "[console_scripts]\ngreet = greet:main\n"}).items():
        wheel.writestr(f"greet-{version}.dist-info/{name}", text)
END
}
# configure BUILD COMMAND
configure() {
    cat >a.yaml <<END
topology: standalone
provider: local
name: a
config:
  update: {watch_s: 0}
  workload:
    directory: app
    build: $1
    release: greet
    services: {worker: '$2 >"%d/said"; exec sleep 600'}
END
}
data() { memories show a --json | jq -r '.resources[] | select(.node) | .outputs.data_directory'; }
says() { wait_until 30 grep -qsxF "$1" "$(data)/said"; }
logged() { equal "$(matching "$1" <"$(data)/../log/memories-receiver.log" | wc -l)" "$2"; }

echo "requirements.txt, with a further file and a local path"
mkdir -p app/wheels app/requirements app/.venv app/node_modules
echo PASSWORD=1 | tee app/.env app/.venv/mine >app/node_modules/mine
wheel 1
printf '%s\n' --no-index '-r requirements/base.txt' >app/requirements.txt
echo ./wheels/greet-1-py3-none-any.whl >app/requirements/base.txt
configure python greet
expect 0 memories deploy a.yaml
says "greet 1"
prints_nothing find "$(data)/../config" -name mine -o -name .env
wheel 2
expect 0 memories update a a.yaml
logged "Successfully installed" 1

echo "a build that fails"
echo nothing-of-this-name >app/requirements/base.txt
expect 1 memories update a a.yaml
contains "$err" "the build failed with exit code 1"
contains "$err" "No matching distribution found for nothing-of-this-name"

echo "pyproject.toml, and variables"
rm app/requirements.txt
touch app/uv.lock
printf '[project]\nname = "a"\nversion = "1"\ndependencies = ["greet==2"]\n' >app/pyproject.toml
configure '{language: python, inputs: wheels, environment: {PIP_NO_INDEX: "1", PIP_FIND_LINKS: "%p/wheels"}}' greet
expect 0 memories update a a.yaml
contains "$err" "does not read uv.lock"
says "greet 2"
expect 0 memories rollback a 1
says "greet 1"
logged "Successfully installed" 2

echo "a backup has the build, also for another path"
rm "$(data)/said"
expect 0 memories backup a a.backup
expect 0 memories delete a
expect 0 memories deploy --from a.backup
logged "greet 1" 1
logged "Successfully installed" 0
expect 0 memories delete a

echo "package.json, with a script"
rm -r app
mkdir app package
echo '{"name": "greet", "version": "1.0.0", "bin": "greet.js"}' >package/package.json
printf '#!/usr/bin/env node\nconsole.log("greet " + require("fs").readFileSync("name"))\n' >package/greet.js
tar -czf app/greet.tgz package
echo '{"dependencies": {"greet": "file:greet.tgz"}, "scripts": {"build": "greet >built"}}' >app/package.json
echo offline=true >app/.npmrc
echo stale >app/built
printf one >app/name
configure node "cat built"
expect 0 memories deploy a.yaml
says "greet one"
printf two >app/name
expect 0 memories update a a.yaml
says "greet two"
logged "added 1 package" 1

echo "a failure names the lock file that was not read"
mv app/name app/pnpm-lock.yaml
expect 1 memories update a a.yaml
contains "$err" "exit code 1; the build does not read pnpm-lock.yaml"
cp app/pnpm-lock.yaml app/name

echo "a lock file has to fit; a command follows npm"
echo '{"lockfileVersion": 3, "packages": {"": {}}}' >app/package-lock.json
expect 1 memories update a a.yaml
contains "$err" "Missing: greet@1.0.0"
(cd app && HOME=$test_dir npm install --package-lock-only --no-audit --no-update-notifier)
configure '{language: node, command: "greet | tr a-z A-Z >loud", output: loud}' "cat loud"
expect 0 memories update a a.yaml
echo "$err" | lacks "does not read"
says "GREET TWO"
expect 0 memories delete a
