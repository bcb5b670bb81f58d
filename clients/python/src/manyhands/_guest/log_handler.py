"""What runs on volunteers: records what calls log, for the handlers of the user's script."""

import logging

from . import _task_output


class Recorder(logging.Handler):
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
        _task_output.add("log", text, record.name, record.levelno, *place, is_handled)


def connect(levels: dict[str, int], has_root_handler: bool) -> None:
    """The arguments come from `_output.logging_settings`."""
    for name, level in levels.items():
        logging.getLogger(name).setLevel(level)
    logging.lastResort = Recorder()
    # Otherwise `basicConfig` must still take effect, as it would at home.
    if has_root_handler:
        logging.root.addHandler(Recorder())
