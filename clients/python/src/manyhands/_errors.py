"""The exceptions of this package."""

from typing import Any


class Error(Exception):
    """The base of this package's errors, such as a refused or failed job."""


class ServerUnavailable(Error):
    """The server cannot be reached, or cannot show now what a check needs.

    Nothing speaks against the result. The job continues, and can be read again.
    """


class VerificationFailed(Error):
    """A result is in doubt or wrong, was revoked, or is forged."""

    #: The job whose results were being read, if any.
    job_id: str | None = None
    #: The numbers of the affected tasks. If it is empty, any task may be affected.
    tasks: tuple[int, ...] = ()
    #: The positions in the job of those tasks' calls whose results you have received.
    calls: tuple[int, ...] = ()
    #: The verdict that has led to this error, if any. See `Job.summary`.
    verdict: dict[str, Any] | None = None


class ResultDiffers(Error):
    """Volunteers have computed a value honestly, but your machine would give another."""

    #: The positions of the calls whose values you have received, and must discard.
    calls: tuple[int, ...] = ()


class CannotTravel(Error):
    """A function needs something that cannot be sent to volunteers."""


class RemoteError(Error):
    """A function has raised an exception that is neither built in nor from the script.

    If the script has imported the exception's class, it is an instance of that class too.
    """


class RemoteTraceback(Exception):
    """The cause of each exception from volunteers: its traceback and its input."""


class UnknownClass(Exception):
    """A result is well formed, but the client cannot rebuild an instance in it."""
