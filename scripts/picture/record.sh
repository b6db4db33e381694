#!/bin/sh
# record.sh - deploys the guide's example to a booted test host, and draws the terminal as docs/images/first-deployment.svg
#
# As root, in a build directory: tests/run scripts/picture/record.sh. It needs what tests/end_to_end/examples/guide.sh does.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/examples/guide_setup.sh"

# record COMMAND - in a terminal
record() {
    printf '$ %s\n' "$1" >>"$test_dir/terminal"
    LC_ALL=C.UTF-8 TERM=xterm script --quiet --return --command "stty cols 110; $1" /dev/null </dev/null >>"$test_dir/terminal"
}

begin_guide
mkdir uploads # as after a run on the laptop
ssh admin@web1.example.org true
record "memories init --provider ssh --set 'hosts=[admin@web1.example.org]' --set network.domain=shop.example.org"
record "memories deploy"
wait_until 60 has_certificate
record "curl https://shop.example.org"
python3 "$srcdir/scripts/picture/draw.py" 110 <"$test_dir/terminal" >"$srcdir/docs/images/first-deployment.svg"
