# A volunteer's own page, certificates and teams.

me-heading = My page
me-since = You have helped since { $time }. Thank you.
me-new = You have not computed anything here yet. Once you have, your results and the jobs you helped will appear on this page.
me-no-record = Loading your record…
me-compute = Volunteer now
me-results =
    { $count ->
        [one] verified result
       *[other] verified results
    }
me-credit = of confirmed work, on a typical processor core
me-more = Show more
me-name = Name
me-kept = Your name, team and credit belong to a key in this browser. Save it below before you clear this site’s data.
me-key-persistent = The key is stored in this browser, encrypted.
me-key-evictable = The key is stored in this browser, encrypted. Your browser may delete it when space is low or after a long time.
me-key-in-memory = This browser can’t store the key, so it is lost when you close or reload this page.
me-key-save-why = Save it as a backup, or to load it in another browser. Keep the file private.
me-key-save = Save the key file
me-key-saved-before = You saved this key earlier, and the browser kept no copy to export. Load that file once to be able to save it again.
me-key-load = Load a key file
me-key-invalid = This is not a valid key file. Nothing was changed.
me-key-other-role = This is not a volunteer’s key, so nothing was changed. A key for posting jobs is loaded on the Jobs page.
me-key-question = Replace your key { $current } with { $new }?
me-key-question-kept = Your name, team and credit stay with the current key. This browser keeps it, so you can switch back.
me-key-question-lost = Your name, team and credit stay with the current key. This browser can’t keep it, so save it first.
me-key-replace = Replace the key
me-key-keep = Keep the current key
me-key-in-use = This browser now uses the key { $key }
me-job-results =
    { $count ->
        [one] You computed { $count } result.
       *[other] You computed { $count } results.
    }
me-job-results-linked =
    { $count ->
        [one] Your devices computed { $count } result.
       *[other] Your devices computed { $count } results.
    }
me-jobs-counted = For jobs that aren’t public, these counts include only the results that this browser saw confirmed.
me-job-result = See the result
me-job-private = This job is not public, or has been deleted.
me-team = Team
me-team-what = A team adds up the results of a class or a club. To join one, open its link.
me-team-name = Name of a new team
me-team-found = Create a team
me-team-heading = Team { $name }
me-team-lead = A member’s results count for the team if they are verified after joining. Only people with the link can see this page.
me-team-unknown = This team has no members. Check that you have the complete link.
me-team-link = Link to join
me-team-join = Join this team
me-team-leave = Leave this team
me-team-member = You are in this team.
me-team-other = You are in the team { $name }. If you join this one, you will leave it.
me-team-ranked = Show my name and results in the ranking
me-team-public = Show this team publicly, with my name, on projects that I help
me-team-members =
    { $count ->
        [one] member
       *[other] members
    }
me-team-results =
    { $count ->
        [one] verified result of the team
       *[other] verified results of the team
    }
me-ranking = Ranking
me-ranking-results = Results since joining
me-ranking-credit = Credit
me-ranking-what = The ranking lists only members who have a name and chose to appear in it.
me-certificate = Certificate
me-certificate-lead = Your browser finds the results that this volunteer signed on the ledger, and counts them.
me-certificate-cost =
    { $count ->
        [one] A complete check downloads the ledger’s { $count } entry.
       *[other] A complete check downloads the ledger’s { $count } entries. You can stop at any time.
    }
me-certificate-count = Count the results
me-certificate-count-whole = Check the whole ledger
me-certificate-counting = Searched { $done } of { $size } entries
me-certificate-listed = The server listed this volunteer’s entries, and each was proven to be on the ledger. Only a check of the whole ledger shows that it left out no revocation or ban.
me-certificate-print = Print
me-certificate-wrong-address = The number after “entries=” in this address is wrong. Compare it with the certificate.
me-certificate-too-short = This ledger has fewer entries than the address says. The certificate was not made from this ledger.
me-certificate-nothing = The ledger has no results from this volunteer.
me-certificate-heading = Certificate of volunteer computing
me-certificate-nameless = An anonymous volunteer
me-certificate-period = computed for others from { $from } to { $to }.
me-certificate-results =
    { $count ->
        [one] verified result on the ledger
       *[other] verified results on the ledger
    }
me-certificate-jobs =
    { $count ->
        [one] job helped
       *[other] jobs helped
    }
me-certificate-top-jobs = Jobs helped most
me-certificate-job =
    { $count ->
        [one] { $title }: { $count } result
       *[other] { $title }: { $count } results
    }
me-certificate-code = QR code of the address at which to check this certificate
me-certificate-key = Volunteer’s key
me-certificate-check = Check it at
me-certificate-limits = Counted from the first { $count } entries of the ledger. The ledger proves the figures for this key. The name is the volunteer’s own choice, and nobody has checked it. The titles of jobs come from the server. Results that came too late to be needed earn credit, but are not on the ledger.
me-certificate-banned = The ledger also records a ban of this volunteer.
me-certificate-discarded =
    { $count ->
        [one] This volunteer was banned for cheating, so its { $count } earlier result does not count.
       *[other] This volunteer was banned for cheating, so its { $count } earlier results do not count.
    }
me-certificate-revoked =
    { $count ->
        [one] { $count } more result counted at the time, but was later found to be wrong.
       *[other] { $count } more results counted at the time, but were later found to be wrong.
    }

me-receipts = Newest receipts
me-receipts-what = A receipt shows what happened to your result. Verified results are recorded in the ledger.
me-when = Time
me-what = What you computed
me-verdict = Result
me-receipt-task = Task { $task } of { $job }
me-accepted = Verified
me-accepted-waits = not on the ledger yet
me-entry = Entry { $index }
me-outvoted = Rejected
me-late = Arrived too late
me-record-proven = You are a proven volunteer, so you also get jobs reserved for them.
me-record-missing =
    { $missing ->
        [one] { $missing } more accepted result and you are a proven volunteer. At most 3 results a day count for each submitter.
       *[other] { $missing } more accepted results and you are a proven volunteer. At most 3 results a day count for each submitter.
    }
me-record-another = One of them must be for someone you have not helped yet.
me-record-known = You can be proven from { $from }, ten minutes after your first accepted result.
me-linked = You help on { $count } linked devices. Thank you.
me-devices = Devices
me-devices-what = Linked devices share your name, team and totals, and can compute at the same time.
me-device =
    { $id ->
        [own] This device
       *[other] Device { $id }
    }: { $count ->
        [one] { $count } result
       *[other] { $count } results
    }
me-device-add = Add a device
me-device-unlink = Unlink this device
me-device-lost = Lost a device?
me-device-lost-what = Remove all other devices and their results from your totals. You get a new link to open on those that you still have.
me-device-renew = Remove the other devices
me-device-link = Open this link on your other device. Keep it private.
me-device-link-elsewhere = To add a device, get the link from one of your other devices.
me-device-code = QR code of this link
me-device-accept = Link this device
me-device-offer = { $name } created this link. Continue only if that is you: this device will share their name, team and totals.
me-device-unknown = This link is incomplete or no longer in use. Get a new one from My page on your other device.
me-news = Since your last visit
me-news-results =
    Your total grew by { $count ->
        [one] { $count } verified result
       *[other] { $count } verified results
    }.
me-news-ended =
    “{ $title }” has ended, with { $count ->
        [one] { $count } result
       *[other] { $count } results
    } from you.
me-news-more =
    { $count ->
        [one] { $count } more job that you helped has ended.
       *[other] { $count } more jobs that you helped have ended.
    }
me-news-waiting =
    { $count ->
        [one] { $count } result that you computed while alone is
       *[other] { $count } results that you computed while alone are
    } still waiting for others to confirm.
me-news-gone = The project “{ $name }” was deleted or taken down, and has no more work for you.
me-news-choose = Choose another project
me-news-update = “{ $title }” has posted an update.
