"""Runs one call of each job in a separate process on the user's machine."""
