"""Decides which calls run at home and which are posted. It has no I/O, clock or thread.

Home takes pieces from the front of one queue, whether or not they are posted. Volunteers work
through a job from its back. A piece belongs to the place that claims it first.
"""

import functools
import weakref
from collections import deque
from collections.abc import Callable
from typing import Any

# Seconds at home. A map's chunks are cut into pieces of this length for a job.
PIECE_S = 0.5
# What a job costs beside its calls, in seconds: the first of a function, and later ones.
FIRST_JOB_S, LATER_JOB_S = 10.0, 4.0
# A call takes about this many times as long on a volunteer.
SLOWDOWN = 3
# Posting a piece and reading its answer would take longer than running a shorter one. Seconds.
SHORTEST_PIECE_S = 0.005
# Limits for the pieces of a job, and for the jobs of a function that run at once.
JOB_PIECES, MOST_JOBS = 2048, 3
# The weight that earlier timings keep at each new one. A slow first call is soon forgotten.
DECAY = 0.8

# Takes a piece with its values, or with the exception of one of its calls.
Deliver = Callable[["Piece", list[Any], BaseException | None], object]


def unwrapped(function: Any) -> Any:
    while isinstance(function, functools.partial):
        function = function.func
    return function


class Profile:
    """What a pool has learned about one function."""

    def __init__(self, key: tuple[str, object]) -> None:
        self.key, self.name = key, key[0]
        # Sums over the pieces at home, first with `DECAY` and then without.
        self.recent_seconds = self.recent_calls = self.recent_pieces = 0.0
        self.seconds = 0.0
        self.calls = 0
        # The calls that wait, and have never been posted.
        self.unposted = 0
        self.stays_home = self.has_agreed = False
        # Those of the worker that has reported last (`_guest.settings`).
        self.settings: dict[str, Any] = {}
        # A `shapes.Experience`, from the first job on.
        self.experience: Any = None
        self.shares: list[Share] = []
        # After a useless job, `seconds` or the waiting work must reach these.
        self.retry_at_s = self.retry_work_s = 0.0

    @property
    def call_s(self) -> float:
        return self.recent_seconds / (self.recent_calls or 1)

    @property
    def piece_s(self) -> float:
        return self.recent_seconds / (self.recent_pieces or 1)

    def measure(self, calls: int, seconds: float) -> None:
        self.calls += calls
        self.seconds += seconds
        self.recent_seconds = self.recent_seconds * DECAY + seconds
        self.recent_calls = self.recent_calls * DECAY + calls
        self.recent_pieces = self.recent_pieces * DECAY + 1

    def would_gain(self, workers: int) -> bool:
        """Whether home would still be busy when the first answers arrive."""
        if self.stays_home or self.piece_s < SHORTEST_PIECE_S:
            return False
        work_s = self.unposted * self.call_s
        if self.seconds < self.retry_at_s and work_s < self.retry_work_s:
            return False
        job_s = LATER_JOB_S if self.has_agreed else FIRST_JOB_S
        return work_s / workers > job_s + SLOWDOWN * self.piece_s

    def wants_job(self, workers: int) -> bool:
        """A further job follows once volunteers are getting through the earlier ones."""
        return (
            self.would_gain(workers)
            and len(self.shares) < MOST_JOBS
            and all(share.used for share in self.shares)
            and sum(share.waiting for share in self.shares) < JOB_PIECES // 2
        )

    def back_off(self, work_s: float) -> None:
        self.retry_at_s, self.retry_work_s = 2 * self.seconds, 2 * work_s


class Cutting:
    """How the chunks of one map may be cut."""

    # The length of a piece. It is 0 until a worker has examined its chunk, and infinite if
    # one has refused.
    piece_s = 0.0


class Piece:
    """Consecutive calls of one function, which run in the same place."""

    profile: Profile
    share: "Share | None" = None
    is_waiting = True
    # Set for the chunks of a map without `chunksize`.
    cutting: Cutting | None = None
    # Whether it runs in both places, to be compared.
    is_probe = False
    # Whether its values have come from volunteers.
    is_remote = False
    # Whether the script gets its values only after those of all earlier pieces.
    is_ordered = False
    # Called before it runs. Returns False if the user has cancelled it.
    begin: Callable[[], bool] | None = None

    def __init__(
        self,
        function: Any,
        rows: Any,
        kwargs: dict[str, Any] | None,
        start: int,
        deliver: Deliver,
    ) -> None:
        """Each row has a call's arguments. Without `kwargs`, it is the only argument."""
        self.function, self.rows, self.kwargs = function, rows, kwargs
        self.start, self.count, self.deliver = start, len(rows), deliver

    @property
    def positions(self) -> range:
        return range(self.start, self.start + self.count)

    def part(self, first: int, end: int) -> "Piece":
        rows, start = self.rows[first:end], self.start + first
        part = Piece(self.function, rows, self.kwargs, start, self.deliver)
        part.profile, part.cutting = self.profile, self.cutting
        return part

    def is_too_long(self) -> bool:
        if not self.cutting or self.count == 1:
            return False
        return self.count * self.profile.call_s > 2 * (self.cutting.piece_s or PIECE_S)

    def split(self, most: int) -> "list[Piece]":
        """Up to `most` pieces of the usual length, and the rest."""
        if not (self.cutting and self.cutting.piece_s and self.is_too_long()):
            return [self]
        size = max(1, int(self.cutting.piece_s / self.profile.call_s))
        starts = range(0, self.count, size)[: most + 1]
        return list(map(self.part, starts, [*starts[1:], self.count]))


# The chunks that a job would cut, each with its parts.
Cuts = dict[Piece, list[Piece]]


class Share:
    """The pieces of one job."""

    def __init__(self, profile: Profile, notify: Callable[..., object]) -> None:
        self.profile, self.notify = profile, notify
        self.pieces: list[Piece] = []
        # Counts of those that no place has claimed, and of those without a result.
        self.waiting = self.unfinished = 0
        # The positions of the calls whose values have come from volunteers.
        self.used: list[range] = []
        # What probes examine in their workers, as a `_guest.scopes.Reach`.
        self.reach: Any = None
        # While the job may still turn out wrong, it withholds the last result, and the remote
        # ones that the script cannot use yet anyway.
        self.is_verifying = False
        self.withheld: list[tuple[Piece, list[Any], BaseException | None]] = []


class Backlog:
    """The pieces that wait. The caller holds a lock."""

    def __init__(self, workers: int) -> None:
        self.workers = workers
        # Claimed pieces stay in it until they reach the front.
        self.queue: deque[Piece] = deque()
        self.profiles: dict[object, Profile] = {}
        # The number of pieces that the workers have.
        self.running = 0
        # Whether workers get long chunks in pieces too. Until a job is posted, they never do.
        self.is_cutting = False
        # The `deliver` of each map whose wait the user has interrupted.
        self.interrupted: weakref.WeakSet[Deliver] = weakref.WeakSet()

    def profile_of(self, function: Any) -> Profile:
        function = unwrapped(function)
        name = str(getattr(function, "__qualname__", type(function).__qualname__))
        key = name, getattr(function, "__code__", None)
        return self.profiles.get(key) or self.profiles.setdefault(key, Profile(key))

    def add(self, pieces: list[Piece], profile: Profile) -> None:
        for piece in pieces:
            piece.profile = profile
            self.count_unposted(piece, 1)
        self.queue += pieces

    def may_post(self, piece: Piece) -> bool:
        return not (self.interrupted and piece.deliver in self.interrupted)

    def count_unposted(self, piece: Piece, sign: int) -> None:
        if self.may_post(piece):
            piece.profile.unposted += sign * piece.count

    def interrupt(self) -> None:
        """Nothing more is posted for the maps that have waiting pieces."""
        waiting = [one for one in dict.fromkeys(self.queue) if one.is_waiting]
        for piece in (one for one in waiting if not one.share):
            self.count_unposted(piece, -1)
        self.interrupted.update(piece.deliver for piece in waiting)

    def claim(self, piece: Piece) -> bool:
        if not piece.is_waiting:
            return False
        piece.is_waiting = False
        if share := piece.share:
            share.waiting -= 1
            if not share.waiting:
                share.notify("end")
        else:
            self.count_unposted(piece, -1)
        return True

    def take_for_home(self, unread_s: float = 0) -> list[Piece]:
        """Short pieces queue up at the workers, so that these never wait for this process.

        Nobody has read their results for `unread_s`, so they need that much more work.
        """
        taken, queue = [], self.queue
        while queue:
            piece, profile = queue[0], queue[0].profile
            if not piece.is_waiting:
                queue.popleft()
                continue
            seconds = profile.piece_s if profile.calls else float("inf")
            depth = (
                8 if seconds < SHORTEST_PIECE_S else 2 if seconds < 4 * PIECE_S else 1
            )
            # A callback that blocks on the first results leaves no timings.
            unread = unread_s / max(seconds if profile.calls else PIECE_S, 1e-9)
            if self.running >= (depth + unread) * self.workers:
                break
            queue.popleft()
            if self.is_cutting and len(parts := piece.split(1)) > 1:
                piece.is_waiting, piece = False, parts[0]
                queue.appendleft(parts[1])
            self.claim(piece)
            self.running += 1
            taken.append(piece)
        return taken

    def hand_back(self, piece: Piece, done: int) -> None:
        rest, piece.count = piece.part(done, piece.count), done
        self.count_unposted(rest, 1)
        self.queue.appendleft(rest)

    def repeat_at_home(self, piece: Piece) -> None:
        again = piece.part(0, piece.count)
        again.begin, again.cutting = piece.begin, None
        self.count_unposted(again, 1)
        self.queue.appendleft(again)

    def plan_job(self, profile: Profile) -> tuple[list[Piece], Cuts]:
        """The first pieces that were never posted. The queue changes only in `assign`."""
        chosen: list[Piece] = []
        cuts: Cuts = {}
        for piece in dict.fromkeys(self.queue):
            if not (room := JOB_PIECES - len(chosen)):
                break
            is_free = piece.is_waiting and not piece.share and self.may_post(piece)
            if is_free and piece.profile is profile:
                parts = piece.split(room)
                if len(parts) > 1:
                    cuts[piece] = parts
                chosen += (one for one in parts[:room] if not one.is_too_long())
        return chosen, cuts

    def assign(self, share: Share, pieces: list[Piece], cuts: Cuts) -> None:
        """The pieces of a job are not cut any further."""
        earlier, self.queue = self.queue, deque()
        for piece in (one for one in earlier if one.is_waiting):
            self.queue += cuts.get(piece, [piece])
        for whole, parts in cuts.items():
            for part in parts:
                part.is_waiting = whole.is_waiting
            whole.is_waiting = False
        share.pieces = [piece for piece in pieces if piece.is_waiting]
        share.waiting = share.unfinished = len(share.pieces)
        for piece in share.pieces:
            piece.share, piece.cutting = share, None
            self.count_unposted(piece, -1)
        self.is_cutting = True

    def unassign(self, pieces: list[Piece]) -> None:
        """Lets a later job have the pieces that an ended one has not answered."""
        for piece in (one for one in pieces if one.is_waiting):
            piece.share, piece.is_probe = None, False
            self.count_unposted(piece, 1)

    def make_probe(self, piece: Piece) -> bool:
        """Home runs it next."""
        if not piece.is_waiting or piece.is_probe:
            return False
        piece.is_probe = True
        self.queue.appendleft(piece)
        return True
