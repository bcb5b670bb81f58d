"""Collects what calls need from the user's process: source, variables and imports."""
