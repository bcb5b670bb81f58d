"""Records what calls log, for the handlers of the user's script."""

import logging
import os
from collections.abc import Callable, Iterator


class Recorder(logging.Handler):
    def __init__(self, add: Callable[..., None]) -> None:
        super().__init__()
        self.add = add

    def emit(self, record: logging.LogRecord) -> None:
        try:
            text = self.format(record).encode(errors="replace")
        except Exception:  # noqa: BLE001
            self.handleError(record)
            return
        # A handler that a module has added here exists at home too, and must not repeat it.
        logger, is_handled = logging.getLogger(record.name), False
        while logger.parent:
            is_handled |= any(
                type(one) is not logging.NullHandler for one in logger.handlers
            )
            logger = logger.parent
        place = record.pathname, record.lineno, record.funcName
        self.add(
            "log", text, record.name, record.levelno, *place, is_handled, *own_logs()
        )


def own_logs() -> Iterator[str]:
    """The names of the output files to which the task's root logger writes."""
    for handler in logging.root.handlers:
        if isinstance(handler, logging.FileHandler):
            from . import files

            if files.place_of(os.path.realpath(handler.baseFilename)):
                yield os.path.basename(handler.baseFilename)


def connect(
    add: Callable[..., None], levels: dict[str, int], has_root_handler: bool
) -> None:
    """The last two arguments come from `_results.console.logging_settings`."""
    for name, level in levels.items():
        logging.getLogger(name).setLevel(level)
    logging.lastResort = Recorder(add)
    # Otherwise `basicConfig` must still take effect, as it would at home.
    if has_root_handler:
        logging.root.addHandler(Recorder(add))
