"""A module that only some calls of hazards.py import."""
