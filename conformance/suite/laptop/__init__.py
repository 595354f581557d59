"""A user's machine, and stand-ins for what is between it and the API server."""
