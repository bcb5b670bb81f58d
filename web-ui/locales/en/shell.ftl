# What all pages have around them.

shell-name = Manyhands
shell-skip = Skip to the content
shell-nav = Pages
shell-menu = Menu
shell-nav-volunteer = Volunteer
shell-nav-submit = Post a job
shell-nav-jobs = Jobs
shell-nav-projects = Projects
shell-nav-data = Data
shell-nav-ledger = Ledger
shell-nav-results = Results
shell-pill-off = Not computing
shell-pill-computing = Computing
shell-pill-finishing = Finishing
shell-pill-paused = Paused
shell-pill-connecting = Connecting
shell-pill-waiting = Waiting
shell-pill-more = See what’s running
shell-language-not-loaded = This language could not be loaded from the server. Check your connection, then try again.
shell-theme = Theme
shell-theme-system = System
shell-theme-light = Light
shell-theme-dark = Dark
shell-who-sees-what = Volunteers and this server can read a job’s data and the results of its tasks. The final result is put together on the computers of people who may see it, not on this server.
shell-version = Manyhands { $version }
shell-api-docs = For developers
shell-footer-manual = Manual
shell-footer-guide-file = README.md
shell-footer-status = Server status
shell-footer-downloads = Downloads
shell-not-found = Page not found
shell-not-found-why = The address may be incomplete, or the page has moved.
shell-not-found-home = Home
shell-loading = Loading the page…
shell-not-loaded = This page could not be loaded
shell-not-loaded-why = The server did not respond. Check your connection, then try again.
shell-malformed = This page could not read a response from the server, so parts of it are missing or out of date. Reload the page.
shell-try-again = Try again
shell-outdated = This server has a new version
shell-outdated-why = Reload the page to continue.
shell-outdated-computing = Reloading stops this browser from computing. Press Start again afterwards.
shell-reload = Reload
shell-bytes =
    { $bytes ->
        [one] { $bytes } byte
       *[other] { $bytes } bytes
    }
shell-nav-programs = Programs
shell-nav-me = My page
shell-footer-help = Help and privacy
shell-footer-admin = Admin
shell-run-by = Run by { $operator }.
shell-nav-studies = Private sums

## The alarm, which replaces any page

ledger-alarm-title = Alarm
ledger-alarm-heading-fork = This server’s history was changed
ledger-alarm-heading-rollback = This server has lost part of its history
ledger-alarm-fork = Your browser remembers this server’s ledger. Some of its entries have now been replaced with others.
ledger-alarm-rollback = Your browser remembers this server’s ledger. Some of its entries are now missing.
ledger-alarm-means = An honest ledger only grows. Both states are signed with the ledger’s own key: together they prove that the ledger was changed. Don’t trust results from this server until somebody has explained this.
ledger-alarm-do = What you can do
ledger-alarm-do-what = Save the evidence: a small file with both signed states. Send it to the operators of the storage nodes, or to others who read this ledger. Anybody can check it.
ledger-alarm-save = Save the evidence
ledger-alarm-go-on = Once you have an explanation
ledger-alarm-again-what = Your browser keeps the state it remembers. If the server’s ledger continues from that state again, this alarm goes away.
ledger-alarm-again = Compare again
ledger-alarm-evidence = The two signed states
ledger-alarm-kept = Remembered
ledger-alarm-found = Shown by the server
ledger-alarm-seen = Noticed on { $at }.
ledger-alarm-forget-summary = Accept what the server shows now
ledger-alarm-forget-what = Your browser forgets the old state and has to trust the server, as on a first visit. Save the evidence first.
ledger-alarm-forget = Forget the old state
ledger-entries-count = { $count ->
    [one] { $count } entry
   *[other] { $count } entries
}
