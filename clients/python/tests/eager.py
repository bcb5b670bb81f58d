"""Makes the placing of calls repeatable, whatever the speed of this machine.

Once eight pieces wait, the first runs at home and the rest is posted. Until that job ends, home
runs only probes.
"""

from manyhands._auto import dispatcher, offer, placing
from manyhands._report import report


def counts():
    return tuple(report.totals[name] for name in ("home", "volunteers", "compared"))


def install(patch=setattr):
    def take_for_home(self, *_):
        waiting = [one for one in dict.fromkeys(self.queue) if one.is_waiting]
        taken = [one for one in waiting if one.is_probe or not one.profile.shares]
        is_filling = len(waiting) < 8 and not any(one.profile.calls for one in waiting)
        taken = [] if self.running or is_filling else taken[:1]
        self.running += sum(map(self.claim, taken))
        return taken

    def would_gain(self, _):
        is_new = self.calls and not (self.stays_home or self.retry_at_s)
        return is_new and self.unposted > offer.PROBES

    def then_feed(kind, name):
        real = getattr(kind, name)

        def method(self, *args):
            real(self, *args)
            getattr(self, "pool", self).feed()

        patch(kind, name, method)

    patch(placing, "PIECE_S", 3600)
    patch(offer, "SETTLE_S", 0)
    patch(offer, "CHECK_S", 3600)
    patch(offer, "REACH_S", 3600)
    patch(offer, "ONE_IN", 1 << 60)
    patch(placing, "SHORTEST_PIECE_S", 0)
    patch(placing.Backlog, "take_for_home", take_for_home)
    patch(placing.Profile, "would_gain", would_gain)
    then_feed(dispatcher.Dispatcher, "run_job")
    then_feed(offer.Offer, "advance")
