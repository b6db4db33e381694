#!/bin/sh
# install.sh - the package for Python is built as sdist and wheel, and installed beside another one named memories
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/python/env.sh"
for python in "$MEMORIES_TEST_OWN_PYTHON" /usr/bin/python3 ''; do
    [ -n "$python" ] || skip "pip, setuptools or wheel is not installed (apt-get install python3-pip python3-wheel)"
    "$python" -c 'import setuptools, pip, wheel' 2>/dev/null && break
done

# setuptools writes beside what it builds. pip makes a wheel of the source distribution, and installs that.
mkdir "$test_dir/source"
cp -R "$srcdir/sdk/python/memories" "$srcdir/sdk/python/pyproject.toml" "$srcdir/sdk/python/README.md" "$test_dir/source"
expect 0 env -C "$test_dir/source" "$python" -c 'from setuptools import build_meta; build_meta.build_sdist("../dist")'
version=$(memories version | sed -n 's/^memories //p')
expect 0 "$python" -m pip install --quiet --no-index --no-deps --no-build-isolation --no-cache-dir --target "$test_dir/packages" \
    "$test_dir"/dist/memories?deployments-"$version".tar.gz
contains "$(cat "$test_dir/packages/memories_deployments-$version.dist-info/WHEEL")" 'Tag: py3-none-any'
[ -e "$test_dir/packages/memories/deployments/py.typed" ] || fail "py.typed is not installed"
[ ! -e "$test_dir/packages/memories/__init__.py" ] || fail "memories/__init__.py belongs to others"

PYTHONPATH=$test_dir/packages
program='from memories.deployments import DeploymentManager
print(DeploymentManager().list_deployments())'
expect 0 "$python" -c "$program"
equal "$out" '[]'
echo 'other = "there"' >"$test_dir/packages/memories/__init__.py"
expect 0 "$python" -c "from memories import other
$program"
equal "$out" '[]'
