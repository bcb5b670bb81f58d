## Projects

project-lead = Causes that your browser can compute for.
project-new = New project
project-title = Title
project-purpose = Why should people help?
project-name = Name in its link
project-name-what = Lowercase letters, digits and hyphens. It can’t be changed later.
project-create = Create the project
project-save = Save
project-saving = Saving…
project-saved = Saved.
project-ask = Ask for approval in a new tab
project-unknown = No such project
project-unknown-why = The link may be wrong, or the project was deleted or taken down.
project-more = Read more
project-less = Show less
project-no-work = No work right now
project-failed = { $count } failed
project-own-count = This device’s verified parts for this project: { $count }
project-picture = The latest picture that this project has computed
project-unconfirmed = { $count } waiting for confirmation from another network
project-help-others = Help other jobs when this project has no work
project-link = Invite others
project-code = QR code of this page
project-updates = Updates
project-results = Published results
project-teams = Teams
project-team-results =
    { $count ->
        [one] { $count } result
       *[other] { $count } results
    }
project-every-job = Show every job of this project
project-jobs = All jobs
project-older = Show older
project-newest = Back to the newest
project-yours = Manage your project
project-key-why = Without it, only this browser can change the project.
project-add-job = Add a job
project-update = Tell your volunteers what’s new
project-update-post = Post the update
project-update-remove = Remove this update…
project-update-remove-question = Remove this update?
project-update-remove-effect = Its text is deleted permanently.
project-update-remove-yes = Remove the update
project-update-remove-no = Keep the update
project-edit = Edit
project-deadline = Next deadline of a job: { $time }. The server keeps your results while the project has open jobs.
project-kept-until = Unless you add a job, the server deletes the results on { $time }. Public results stay.
project-hand-over = Hand over
project-hand-over-what = The new owner gets this page, its volunteers and their credit. Earlier jobs, programs and data keep their owner.
project-new-owner = Public key of the new owner
project-offer = Offer the project
project-offered-to = Offered to the key { $key }. It’s yours until they accept.
project-offer-withdraw = Withdraw the offer
project-offered = This project is offered to you
project-accept = Take it over
project-delete = Delete
project-delete-what = The page and its updates are deleted permanently. The jobs keep running and stay public, but their results expire like those of other jobs.
project-delete-now = Delete the project
project-risk = Risk of wrong results
project-risk-nobody = Nobody takes this project right now, so there is no estimate.
project-risk-is =
    { $networks ->
        [1] Volunteers now: { $count }. With only one network taking part, one person could decide every vote. Invite people from elsewhere.
       *[other] Volunteers now: { $count }, on { $networks } networks. If { $liars }% cheat together (the largest network, at least 5%), the vote alone accepts a wrong result for { $standard }% of tasks at Standard, and { $strict }% at Strict.
    }
project-field = Project
project-none = No project
project-of-job = Part of the project { $name }
project-take-down = Take down
project-take-down-effect = Its page disappears, and its owner can’t bring it back. Its jobs keep running and stay public, outside the project.
project-restore = Restore

## The card on other sites

project-embed = Show this project on your own site
project-embed-how = Paste this line into your page. Your visitors get the card below, and can compute for this project without leaving your site.
project-embed-nowhere = No site is allowed to show the card yet.
project-embed-where = These sites are allowed to show the card: { $origins }
project-embed-ask = To add yours, ask the operator{ $who } to run this command with its address:
project-embed-guide = Guide to the card
project-embed-preview = Preview of the card
project-card-count = Your parts since Start: { $verified } verified, { $pending } waiting
project-card-temporary = Your browser blocks storage here, so your credit belongs to a temporary key.
project-sites = Allowed sites
project-sites-none = None
project-site-allow = Allow a site
project-site-allow-effect = Its pages can show this project’s card and read what is public of the project. Allow only sites that you trust not to trick visitors into pressing Start.
project-site-origin = Address of the site, without a path
project-site-remove = Remove
project-site-remove-effect = Its pages can no longer show the card or read the project. Cards that are already open keep working until they are closed.
