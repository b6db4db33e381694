"""The part of shipping that the receiver is sent, and runs in its process; see docs/internals/shipping.md.

It travels as a zip within node/updater_stub.py. The receivers of earlier releases have to be able to run it: they call
`handle` and `pause` of handler.py, and their launchers use the sockets and the file `variables` of launchers.py.

The working directory is %c/shipping/private, which is closed to the services.
"""
