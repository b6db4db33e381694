"""The service memories-archive, and the steps that read what it has written: docs/operating/archive.md.

archiver.mk joins the modules to one script, by the rules of node/postgresql.
"""
