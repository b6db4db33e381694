#!/bin/sh
# install.sh - --install and --uninstall for a user, with stand-ins for systemd's programs; install_booted.sh has real ones
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"

# Root would get a system unit.
as_user=
if [ "$(id -u)" -eq 0 ]; then
    as_user="$(command -v unshare) --user --map-user=65534"
    $as_user true || skip "root can't have a user namespace here"
fi

export XDG_CONFIG_HOME="$test_dir/con[f]ig 100%"
units=$XDG_CONFIG_HOME/systemd/user
mkdir "$test_dir/bin"
# A verb fails as long as there is a file with its name, or once if that has ".once" at its end.
cat >"$test_dir/bin/systemctl" <<END
#!/bin/sh
echo "\${0##*/} \$*" >>"$test_dir/calls"
if [ -e "$test_dir/fails/\$2" ] || rm "$test_dir/fails/\$2.once" 2>/dev/null; then echo "No \$2 today." >&2; exit 1; fi
case \$2 in
show) echo Version=252 ;;
show-user) echo Linger=no ;;
--output=cat) echo "the port is taken" ;;
esac
END
chmod +x "$test_dir/bin/systemctl"
ln -s systemctl "$test_dir/bin/loginctl"
ln -s systemctl "$test_dir/bin/journalctl"
PATH=$test_dir/bin:$PATH

failing() {
    rm -rf "$test_dir/fails" "$test_dir/calls"
    mkdir "$test_dir/fails"
    for verb; do touch "$test_dir/fails/$verb"; done
}
agent() { $as_user memories agent "$@"; }
changes() { matching -E '^systemctl --user [der][^ ]* ?|^systemctl --user stop' "$test_dir/calls" | cut -d ' ' -f 3 | paste -sd ' '; }
no_unit() { [ ! -e "$XDG_CONFIG_HOME" ] || prints_nothing find "$XDG_CONFIG_HOME" -type f; }
cd "$test_dir" || fail "no directory"

# ---- What is refused changes nothing ----

expect 2 agent --install --uninstall
failing show
expect 1 agent --install
contains "$err" "this user's systemd does not respond: No show today."
contains "$err" "have your service manager run: memories agent"
expect 1 env PATH="$test_dir/nothing" $as_user "$libexec/memories-agent" --install
contains "$err" "can't run systemctl: No such file or directory"
failing is-active is-enabled
expect 1 agent --install --state-dir "$test_dir/two
lines"
contains "$err" "the value has a control character or is not UTF-8"
agent_start
expect 5 agent --install
contains "$err" "another process already manages the deployments"
agent_stop
equal "$(changes)" ""
no_unit

failing is-active is-enabled restart
expect 1 agent --install
contains "$err" "the agent failed to start in its systemd unit: the port is taken"
contains "$err" "Nothing is installed."
equal "$(changes)" "enable daemon-reload restart stop disable reset-failed daemon-reload"
no_unit

# ---- The unit has the options and the places of credentials, and no secret ----

odd='it'\''s "50%" of $HOME \ é'
touch key.json
echo http://127.0.0.1:9/hush7 >hook
failing is-active is-enabled enable-linger
expect 0 env PATH=".:$PATH" AWS_PROFILE=night AWS_SECRET_ACCESS_KEY=hush1 AZURE_CLIENT_SECRET=hush2 \
    https_proxy=http://me:hush3@127.0.0.1 GOOGLE_APPLICATION_CREDENTIALS=key.json \
    AZURE_CLIENT_CERTIFICATE_PATH='{"key": "hush4"}' RESTIC_PASSWORD=hush5 UNKNOWN=hush6 \
    $as_user memories agent --install --state-dir "$odd" --plugin-path plugins::/more \
    --mail a@example.org --mail b@example.org --webhook-file hook --heartbeat-file hook
unit=$(find "$units" -type f)
text=$(cat "$unit")
contains "$out" "Installed $unit"
equal "$(changes)" "enable daemon-reload restart"
equal "$(stat -c %a "$unit")" 644
contains "$text" "memories-agent\" \"--state-dir=$test_dir/it's \\\"50%%\\\" of \$\$HOME \\\\ é\" \"--plugin-path=$test_dir/plugins:/more\""
contains "$text" "WatchdogSec=5min"
contains "$text" "\"--heartbeat-file=$test_dir/hook\""
contains "$text" "\"--mail=a@example.org\" \"--mail=b@example.org\" \"--webhook-file=$test_dir/hook\""
contains "$text" "Environment=\"PATH=$test_dir/bin:"
contains "$text" 'Environment="AWS_PROFILE=night"'
contains "$text" "Environment=\"GOOGLE_APPLICATION_CREDENTIALS=$test_dir/key.json\""
contains "$text" "EnvironmentFile=-$test_dir/con\\[f]ig 100%%/memories/memories-agent-"
case $text$out$err in *hush*) fail "a secret is shown: $text$out$err" ;; esac
for name in AWS_SECRET_ACCESS_KEY AZURE_CLIENT_SECRET https_proxy AZURE_CLIENT_CERTIFICATE_PATH RESTIC_PASSWORD; do
    contains "$err" " $name"
done
contains "$err" "only while you are logged in, until root runs: loginctl enable-linger"
if command -v systemd-analyze >/dev/null; then
    cp "$unit" "$test_dir"
    expect 0 systemd-analyze verify --man=no "$test_dir/${unit##*/}"
    equal "$out$err" ""
else
    skip_part "systemd-analyze is not installed"
fi

# ---- A directory has one unit under all its names, which stays if the next one does not start ----

ln -s "$odd" link
failing restart.once
expect 1 agent --install --state-dir link
contains "$err" "The previous unit was restored."
equal "$(cat "$unit")" "$text"
equal "$(changes)" "enable daemon-reload restart daemon-reload restart"
failing
expect 0 agent --install --state-dir ./link/
contains "$out" "Replaced $unit"
contains "$out" "Lingering is now enabled"
expect 0 agent --install
equal "$(find "$units" -type f | wc -l)" 2

# ---- Uninstalling, also of a directory that is gone ----

expect 0 agent --uninstall
failing stop
expect 1 agent --uninstall --state-dir "$odd"
contains "$err" '`systemctl --user stop` failed: No stop today.'
rm -r "$odd"
failing
expect 0 agent --uninstall --state-dir "$odd/"
contains "$out" "Removed $unit"
no_unit
expect 0 agent --uninstall --state-dir "$odd"
contains "$out" "No unit is installed"

echo '[Service]' >"$unit"
for option in --install --uninstall; do
    expect 1 agent $option --state-dir "$odd"
    contains "$err" "was not written by --install"
done
equal "$(cat "$unit")" '[Service]'

# ---- systemd is told when the agent is ready ----

command -v python3 >/dev/null || skip_rest "python3 is not installed"
expect 0 python3 -Sc 'import os, socket, subprocess, sys
for name in sys.argv[2], "@" + sys.argv[2]:
    manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    manager.bind(name.replace("@", "\0"))
    manager.settimeout(100)
    with subprocess.Popen(sys.argv[1], env=dict(os.environ, NOTIFY_SOCKET=name)) as agent:
        try: print(manager.recv(100).decode(), end=" ")
        finally: agent.terminate()' "$libexec/memories-agent" "$test_dir/notify"
equal "$out" "READY=1 READY=1 "
