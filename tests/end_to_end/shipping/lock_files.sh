#!/bin/sh
# lock_files.sh [KIND…] - each package manager installs what its lock file pins; each compiler builds
# shellcheck disable=SC2016 # variables are for the node
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/application.sh"
needs_conda_forge
timeout 60 npm view ms version >/dev/null 2>&1 || skip "npm's registry can't be reached"
export HOME="$test_dir/home" MAMBA_ROOT_PREFIX="$test_dir/mamba"
mkdir "$HOME"
verb="deploy"

# tool PACKAGE COMMAND… - runs it in the project, as its developer would
tool() {
    [ -d "tools/$1" ] || micromamba create --no-rc -qy -c conda-forge -p "$test_dir/tools/$1" "$1" >/dev/null
    bin=$test_dir/tools/$1/bin
    shift
    (cd app && PATH=$bin:$PATH "$@")
}
# gives BUILD COMMAND OUTPUT
gives() {
    configure "build: $1" "services: {worker: sleep 600}"
    # shellcheck disable=SC2086 # one word or two
    expect 0 memories $verb a.yaml
    verb="update a"
    equal "$(memories run a -- sh -c "$2")" "$3"
}
# is_frozen PART - the changed manifest no longer fits its lock file
is_frozen() {
    expect 1 memories update a a.yaml
    contains "$err" "$1"
}
# follow_advice BUILD VERSION - the pinned version is refused; makes the changes that the error names
follow_advice() {
    configure "build: $1" "services: {worker: sleep 600}"
    # shellcheck disable=SC2086 # one word or two
    expect 1 memories $verb a.yaml
    contains "$err" "Choose $2"
    python3 - "$err" <<'END'
import pathlib, re, sys
for name, old, new in set(re.findall(r"in (\S+), (?:replace|remove) `(.*?)`(?: with `(.*?)`)?", sys.argv[1])):
    path = pathlib.Path("app", name)
    path.write_text(path.read_text().replace(old, new))
END
}

# of_node NAME PART COMMAND… - the range allows later versions of ms than the lock file has
of_node() {
    printf '%s\n' '{"name": "a", "dependencies": {"ms": "2.0.0"}, "scripts": {"start": "node -p \"require(\\\"ms/package.json\\\").version\""}}' \
        >app/package.json
    start=$1 part=$2
    shift 2
    "$@"
    sed -i 's/"ms": "2.0.0"/"ms": "^2.0.0"/; s/specifier: 2.0.0/specifier: ^2.0.0/; s/^ms@2.0.0:/ms@^2.0.0:/
        s/^"ms@npm:2.0.0":/"ms@npm:^2.0.0":/; s/ms: "npm:2.0.0"/ms: "npm:^2.0.0"/' app/package.json app/*lock*
    rm -rf app/.pnp.* app/.yarn
    gives "{language: node, tools: project}" "$start" 2.0.0
    sed -i 's/\^2.0.0/2.1.3/' app/package.json
    is_frozen "$part"
}
npx() { env -C app -u CI -u GITHUB_ACTIONS npx --yes "$@"; } # in CI, Yarn would write no lock file
kind_pnpm() { of_node "npm -s start" frozen-lockfile npx pnpm@10 install; }
kind_yarn() { of_node "yarn -s start" "lockfile needs to be updated" npx yarn@1 install; }
kind_berry() { of_node "yarn start" "lockfile would have been modified" npx -p @yarnpkg/cli-dist@4.9.2 yarn install; }
kind_bun() { of_node "npm -s start" "lockfile is frozen" tool bun bun install; }
# in_production MANAGER - NODE_ENV does not make it omit devDependencies
in_production() {
    echo "{\"packageManager\": \"$1\", \"devDependencies\": {\"ms\": \"2.0.0\"}}" >app/package.json
    gives "{language: node, tools: project, environment: {NODE_ENV: production}}" "ls node_modules" ms
}
kind_production_npm6() { in_production npm@6.14.18; }
kind_production_yarn() { in_production yarn@1.22.22; }
kind_production_pnpm() { in_production pnpm@9.15.9; }

wheel() {
    mkdir -p index/greet
    python3 - "$1" <<'END'
import sys, zipfile
version = sys.argv[1]
with zipfile.ZipFile(f"index/greet/greet-{version}-py3-none-any.whl", "w") as wheel:
    wheel.writestr("greet.py", f"import sys; print({version}, *sys.version_info[:2])")
    for name, text in dict(METADATA=f"Metadata-Version: 2.1\nName: greet\nVersion: {version}\n",
                           RECORD=f"greet.py,,\ngreet-{version}.dist-info/METADATA,,\ngreet-{version}.dist-info/WHEEL,,\n",
                           WHEEL="Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n").items():
        wheel.writestr(f"greet-{version}.dist-info/{name}", text)
END
}
stop_index() { kill "$index"; }
serve_index() {
    rm -rf index/greet
    wheel 1
    [ -z "${index:-}" ] || return 0
    python3 -u -m http.server --bind 127.0.0.1 --directory index 0 >index.log 2>&1 &
    index=$!
    at_exit stop_index
    wait_until 30 grep -q 'port [0-9]' index.log
    index_url=http://127.0.0.1:$(sed -n 's/.*port \([0-9]*\).*/\1/p' index.log)/
}
# of_python TABLE PART TOOL [NAME OF THE INDEX] - the index gets a later version after the lock file is written
of_python() {
    serve_index
    printf '%s\n' '[project]' 'name = "a"' 'version = "1"' 'requires-python = ">=3.11"' 'dependencies = ["greet"]' \
        "$1" "name = \"${4:-own}\"" "url = \"$index_url\"" >app/pyproject.toml
    tool "$3" "$3" lock
    wheel 2
    echo 3.12 >app/.python-version
    gives "{language: python, tools: project}" "python -m greet" "1 3 12"
    sed -i 's/"greet"/"greet>1"/' app/pyproject.toml
    is_frozen "$2"
}
kind_uv() { of_python '[[tool.uv.index]]' "needs to be updated" uv; }
kind_poetry() { of_python '[[tool.poetry.source]]' "changed significantly" poetry; }
kind_pdm() { of_python '[[tool.pdm.source]]' "ockfile" pdm pypi; }
kind_uv_workspace() {
    mkdir app/member
    printf '%s\n' '[project]' 'name = "member"' 'version = "1"' >app/member/pyproject.toml
    printf '%s\n' '[project]' 'name = "a"' 'version = "1"' 'requires-python = ">=3.11"' '[tool.uv.workspace]' 'members = ["member"]' \
        >app/pyproject.toml
    tool uv uv lock
    printf '%s\n' '[tool.ruff]' 'required-version = "==0.0.1"' >>app/pyproject.toml
    echo 3.12.99 >app/.python-version
    follow_advice "{language: python, tools: project}" "python 3.12."
    gives "{language: python, tools: project}" "python -V | cut -d . -f 2" 12
}
kind_poetry_src() {
    mkdir -p app/src/my_shop
    echo 'print("shop")' >app/src/my_shop/__init__.py
    printf '%s\n' '[project]' 'name = "my-shop"' 'version = "1"' 'requires-python = ">=3.11"' 'dependencies = []' >app/pyproject.toml
    tool poetry poetry lock
    echo 3.12 >app/.python-version
    gives "{language: python, tools: project}" "python -c 'import my_shop'" shop
}

kind_bundler() {
    mkdir -p gem/lib app/vendor/cache
    echo 'print "greet ", RUBY_VERSION[0, 3]' >gem/lib/greet.rb
    mkdir gem/ext
    echo 'require "mkmf"; create_makefile("native")' >gem/ext/extconf.rb
    echo 'void Init_native(void) {}' >gem/ext/native.c
    echo 'Gem::Specification.new("greet", "1") { |s| s.summary = s.author = "x"; s.files = Dir["*/*"]; s.extensions = ["ext/extconf.rb"] }' \
        >gem/greet.gemspec
    tool ruby env -C ../gem gem build -q greet.gemspec -o ../app/vendor/cache/greet-1.gem
    printf '%s\n' 'source "https://rubygems.invalid"' 'ruby "~> 3.3.0"' 'gem "greet"' >app/Gemfile
    printf '%s\n' GEM '  remote: https://rubygems.invalid/' '  specs:' '    greet (1)' '' PLATFORMS '  ruby' '' DEPENDENCIES '  greet' \
        >app/Gemfile.lock
    gives ruby 'bundle exec ruby -rnative -rgreet -e ""; ruby -rgreet -e ""' "greet 3.3greet 3.3"
    echo 'gem "other"' >>app/Gemfile
    is_frozen "frozen"
}
kind_bundler_pinned() {
    echo 4.0.99 >app/.ruby-version
    printf '%s\n' 'source "https://rubygems.invalid"' 'ruby file: ".ruby-version"' >app/Gemfile
    printf '%s\n' GEM '  remote: https://rubygems.invalid/' '  specs:' '' PLATFORMS '  ruby' '' DEPENDENCIES '' 'RUBY VERSION' \
        '   ruby 4.0.99p0' >app/Gemfile.lock
    follow_advice ruby "ruby 4.0."
    gives ruby 'bundle exec ruby -e "print RUBY_VERSION"' "$(cat app/.ruby-version)"

    mkdir app/own
    echo 'Gem::Specification.new("own", "1") { |s| s.summary = s.author = "x" }' >app/own/own.gemspec
    echo 'gem "own", path: "own"' >>app/Gemfile
    is_frozen "frozen"
}
kind_go() {
    printf 'module example.org/shop\ngo 1.24\n' >app/go.mod
    echo 'package main; import ("fmt"; "runtime"); func main() { fmt.Print(runtime.Version()[:6]) }' >app/main.go
    gives go shop go1.24
}
kind_go_pinned() {
    printf 'module example.org/shop\ngo 1.99.1\ntoolchain go1.99.2\n' >app/go.mod
    echo 'package main; import "fmt"; func main() { fmt.Print("go") }' >app/main.go
    follow_advice go "go 1."
    gives go shop go
}
kind_go_old() {
    printf 'module example.org/shop\ngo 1.17\n' >app/go.mod
    echo 1.17 >app/.go-version
    echo 'package main; import "fmt"; func main() { fmt.Print("old") }' >app/main.go
    gives go shop old
}
kind_cargo() {
    mkdir app/src
    printf '[package]\nname = "shop"\nversion = "1.0.0"\n' >app/Cargo.toml
    echo 'fn main() { print!("rust") }' >app/src/main.rs
    gives rust shop rust
}
kind_cargo_target() {
    mkdir app/.cargo
    printf '[build]\ntarget = "%s-unknown-linux-gnu"\n' "$(uname -m)" >app/.cargo/config.toml
    kind_cargo
}
kind_gradle() {
    mkdir -p app/src/main/java
    echo 'rootProject.name = "shop"' >app/settings.gradle
    echo "plugins { id 'java' }; java { toolchain { languageVersion = JavaLanguageVersion.of(${1:-17}) } }" >app/build.gradle
    echo 'class Main { public static void main(String[] a) { System.out.print(Runtime.version().feature()); } }' \
        >app/src/main/java/Main.java
    gives java "java -cp build/libs/shop.jar Main" "${1:-17}"
}
kind_gradle_java25() { kind_gradle 25; }
kind_deno() {
    echo '{"imports": {"ms": "npm:ms@2.0.0"}}' >app/deno.json
    echo 'import ms from "ms"; console.log(String(ms("2s")))' >app/main.ts
    gives deno "deno run --cached-only main.ts" 2000
}
kind_dotnet() {
    echo '<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup><OutputType>Exe</OutputType><TargetFramework>net8.0</TargetFramework>
        </PropertyGroup></Project>' >app/shop.csproj
    echo 'System.Console.Write(System.Environment.Version.Major);' >app/Program.cs
    gives dotnet "dotnet out/shop.dll" 8
}
kind_mix() {
    mkdir app/lib
    echo 'defmodule A.MixProject do use Mix.Project; def project, do: [app: :a, version: "1.0.0", elixir: "~> 1.18"] end' >app/mix.exs
    echo 'defmodule A do def say, do: IO.write("elixir") end' >app/lib/a.ex
    gives elixir "_build/release/bin/a eval A.say" elixir
}
kind_gleam() {
    mkdir app/src
    printf 'name = "shop"\nversion = "1.0.0"\n' >app/gleam.toml
    printf '%s\n' '@external(erlang, "io", "put_chars") fn say(text: String) -> Nil' 'pub fn main() { say("gleam") }' >app/src/shop.gleam
    gives gleam "sh build/erlang-shipment/entrypoint.sh run" gleam
}

[ $# != 0 ] || set -- pnpm yarn berry bun uv poetry pdm bundler go cargo gradle deno dotnet mix gleam \
    production_npm6 production_yarn production_pnpm uv_workspace poetry_src bundler_pinned go_pinned go_old cargo_target gradle_java25
for kind; do
    echo "$kind"
    rm -r app
    mkdir app
    "kind_$kind"
done
expect 0 memories delete a
