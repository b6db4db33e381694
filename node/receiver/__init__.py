"""The part of shipping that a node gets with its bootstrap; see docs/shipping.md. node/node.mk joins the modules.

It has to fit into a cloud's user data, and each change of its code restarts users' nodes; comments may change freely.
All that need not be here is in node/updater.
"""
