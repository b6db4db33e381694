#!/bin/sh
# application.sh - an application written for each release keeps its files, accounts and variables
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/frozen/env.sh"

replay application "$@"
