"""Reads and delivers what volunteers return, none of which is trusted."""
