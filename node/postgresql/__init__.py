"""Runs PostgreSQL on a node, for `database: postgresql` (single.py) and for the topology `postgres` (launcher.py).

Nodes get no package: postgresql.mk joins these two, adopting_launcher.py and steps.py, each with the modules that it
needs into one script. So a name at the top of a module is unique in the package, and each relative import stands in one
line.
"""
