#!/bin/sh
# live_python.sh - live.sh, with all cases on the template in Python
exec sh "${srcdir:-.}/tests/kit/live.sh" python
