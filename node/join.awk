# join.awk - joins Python modules to one script, without comments, docstrings, blank lines and imports among them
#
# The modules share one namespace then, so no two of them may give one name different meanings. No string of theirs may
# have `  # ` in it, and a class needs more than a docstring.
in_docstring { in_docstring = !/"""$/; next }
/^ *"""/ { in_docstring = !/""".*"""$/; next }
{ sub(/(^ *|  )#( .*)?$/, "") }
in_import || /^from \..*\(/ { in_import = !/\)$/; next }
/^$/ || /^from \./ || (/^(import|from) / && imported[$0]++) { next }
{ print }
