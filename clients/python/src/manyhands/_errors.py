"""The exceptions of this package."""


class Error(Exception):
    """A job was refused or has failed, or the server cannot be reached."""


class VerificationFailed(Error):
    """What the server has sent is not what was signed. None of it is used."""


class CannotTravel(Error):
    """A function needs something that cannot be sent to volunteers."""


class RemoteError(Error):
    """A function has raised an exception of a class that is not known here."""


class RemoteTraceback(Exception):
    """The cause of each exception from volunteers: its traceback and its input."""
