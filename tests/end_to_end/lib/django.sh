# shellcheck shell=sh disable=SC2154 # what tests/env.sh defines
# django.sh - examples/django without a registry; sourced
command -v pg_ctlcluster >/dev/null || skip "postgresql is not installed"
command -v haproxy >/dev/null || skip "haproxy is not installed"
/usr/bin/python3 -c 'import django, ensurepip, gunicorn, psycopg2' 2>/dev/null ||
    skip "apt-get install python3-django python3-gunicorn python3-psycopg2 python3-venv"

# copy_django DIRECTORY - its one requirement is a wheel that leads to this machine's packages
copy_django() (
    cp -R "$srcdir/examples/django" "$1"
    chmod -R u+w "$1"
    cd "$1" || exit 1
    echo ./system-1-py3-none-any.whl >requirements.txt
    python3 - <<'END'
import zipfile
with zipfile.ZipFile("system-1-py3-none-any.whl", "w") as wheel:
    wheel.writestr("system.pth", "/usr/lib/python3/dist-packages\n")
    for name, text in {"METADATA": "Metadata-Version: 2.1\nName: system\nVersion: 1\n", "RECORD": "",
                       "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
                       "entry_points.txt": "[console_scripts]\ngunicorn = gunicorn.app.wsgiapp:run\n"}.items():
        wheel.writestr("system-1.dist-info/" + name, text)
END
)
