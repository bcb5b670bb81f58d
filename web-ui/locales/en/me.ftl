# A volunteer's own page, certificates and teams.

me-heading = My page
me-since = You have helped since { $time }. Thank you.
me-new = This browser has not computed yet. Once it has, your results and the jobs that you helped are here.
me-no-record = The server has not sent your record.
me-compute = Go and compute
me-results = verified results
me-credit = credit: work that others confirmed
me-more = Show more
me-name = Name
me-kept = Your credit belongs to a key in this browser, and so do the lists of your jobs and receipts. If you clear this site’s data, you lose them. The page on which you compute can save the key.
me-job-results =
    { $count ->
        [one] You computed { $count } result.
       *[other] You computed { $count } results.
    }
me-job-result = See the result
me-job-private = Its owner does not show it in public.
me-team = Team
me-team-what = A team adds up the results of a class or a club. To join one, open its link.
me-team-name = Name of a new team
me-team-found = Make a team
me-team-heading = Team { $name }
me-team-lead = What members compute after they have joined counts for the team. Only people with its link see this page.
me-team-unknown = This team has no members. Check that you have its whole link.
me-team-link = Link to join
me-team-join = Join this team
me-team-leave = Leave this team
me-team-member = You are in this team.
me-team-other = You are in the team { $name }. You leave it if you join this one.
me-team-waits = The server learns your choice each time that you press Start.
me-team-ranked = Show my name and results in the ranking
me-team-members = members
me-ranking = Ranking
me-ranking-results = Results
me-ranking-credit = Credit
me-ranking-what = The ranking has only members who have a name and chose to be in it.
me-certificate = Certificate
me-certificate-lead = Your browser verifies the whole ledger and counts the results that this volunteer signed.
me-certificate-cost =
    { $count ->
        [one] That downloads the ledger’s { $count } entry.
       *[other] That downloads the ledger’s { $count } entries. You can stop at any time.
    }
me-certificate-count = Count in the ledger
me-certificate-print = Print
me-certificate-wrong-address = The number after “entries=” in this address is wrong. Compare it with the certificate.
me-certificate-too-short = This ledger has fewer entries than the address says. The certificate was not made from it.
me-certificate-nothing = The ledger has no result of this volunteer.
me-certificate-heading = Certificate of volunteer computing
me-certificate-nameless = A volunteer without a name
me-certificate-period = computed for others from { $from } to { $to }.
me-certificate-jobs = jobs helped
me-certificate-key = Volunteer’s key
me-certificate-check = Check it at
me-certificate-limits = Counted in the first { $count } entries of the ledger. The ledger proves the figures for this key. The name is the volunteer’s own choice, and nobody has checked it. Results that came too late to be needed earn credit, but are not on the ledger.
me-certificate-revoked =
    { $count ->
        [one] { $count } more result counted then, but was found wrong since.
       *[other] { $count } more results counted then, but were found wrong since.
    }
