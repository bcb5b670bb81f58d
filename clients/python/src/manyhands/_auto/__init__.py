"""Pools that use this machine's cores, and volunteers where those help.

`pool`, `executor` and `backend` cut work into pieces for a `dispatcher`, which follows the rules
of `placing`. Cheap maps must not pay for importing the rest of the client, so `offer`, which
posts pieces, is imported on demand.
"""
