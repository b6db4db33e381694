#!/bin/sh
# few_sequences.sh - of sequences.sh some that are cheap, and have each kind of fault
exec sh "${srcdir:-.}/tests/end_to_end/agent/sequences.sh" 30 37
