"""The part of shipping that the receiver is sent, and runs in its process; see docs/shipping.md.

node/node.mk joins the modules. The receivers of earlier releases have to be able to run it: they call `handle` and
`pause` of requests.py, and their launchers use the sockets and the file `variables` of processes.py.
"""
