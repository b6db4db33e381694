#!/bin/sh
# container_faults.sh - a wrong port is named, a killed parent leaves no container, and commands can be interrupted
# shellcheck disable=SC2016 # variables are for the image
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/images.sh"
containers_alone
. "$srcdir/tests/end_to_end/lib/application.sh"

printf '%s\n' 'RUN echo 1 >/version' 'EXPOSE 80' 'CMD ["python3", "/server.py", "80"]' | make_image site

configure "image_archive: site.tar" "port: 81"
expect 1 memories deploy a.yaml --timeout 120
contains "$err" "web on node1 listens on 0.0.0.0:80 inside its container, where requests from outside can't reach it"

echo "a single command stays the web service"
configure "image_archive: site.tar" "command: python3 /server.py 80 of-$$"
expect 0 memories deploy a.yaml
equal "$(get /)" 1
expect 7 curl -s --noproxy '*' "192.0.2.1:$(endpoint | sed 's/.*://')"

echo "the container of a parent and a guard that were both killed ends before the next one starts"
servers() { pgrep --uid 2001000000 --full "of-$$\$"; }
first=$(servers)
parent=$(ps -o ppid= -p "$first" | xargs)
kill -STOP "$parent"
kill -KILL "$(pgrep --parent "$parent" --exact sh)" "$parent"
has_successor() { [ "$(get /)" = 1 ] && [ "$(servers)" != "$first" ]; }
wait_until 60 has_successor
equal "$(servers | wc -l)" 1

echo "a command that handles no signal ends at one, also on a terminal, whose size it has"
python3 - <<'END'
import fcntl, os, pty, signal, struct, subprocess, termios

def await_text(descriptor, text):
    said = b""
    while text not in said:
        said += (block := os.read(descriptor, 100))
        assert block, said

command = ["memories", "run", "a", "--", "sh", "-c", "python3 -c 'import os; print(*os.get_terminal_size())'; echo begun; exec sleep 600"]
child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
await_text(child.stdout.fileno(), b"begun")
child.send_signal(signal.SIGTERM)
child.wait(60)

master, slave = pty.openpty()
fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("4H", 50, 120, 0, 0))
child = subprocess.Popen(["setsid", "--ctty", "--wait", *command], stdin=slave, stdout=slave, stderr=slave)
signal.alarm(120)
await_text(master, b"120 50")
while child.poll() is None:
    os.write(master, b"\3")
    try:
        child.wait(1)
    except subprocess.TimeoutExpired:
        pass
assert child.returncode == 130, child.returncode
END

echo "a copy runs in namespaces, as for a restore test"
expect 0 memories backup a a.backup
expect 0 memories delete a --yes
expect 0 memories deploy --from a.backup --set isolation=namespace
equal "$(get /)" 1
expect 0 memories delete a --yes
