# The ledger: search, blocks, entries, checks, and declared losses.

ledger-heading = Ledger
ledger-lead = A public record of jobs, results and programs that nobody can change unnoticed. Everything marked as checked was checked by your browser, not by the server.
ledger-loading = Reading and checking the ledger…
ledger-unreachable = The ledger cannot be read now. This page keeps trying.
ledger-unavailable-for-job = The ledger cannot be read now, so the results cannot be checked yet. This does not mean that they are wrong.
ledger-not-found = This is not in the ledger, or not yet.
ledger-number = { $number }
ledger-entry = Entry { $index }
ledger-block = Block { $height }

## The latest signed state

ledger-head = Latest signed state
ledger-head-checked = Your browser has checked the signatures.
ledger-first-visit = First visit: this browser remembers this state and will warn you if the history ever changes.
ledger-extends = { $count ->
    [one] It still contains the entry you saw on { $at }.
   *[other] It still contains the { $count } entries you saw on { $at }.
}
ledger-size = entries
ledger-age = signed
ledger-age-seconds = { $count } s ago
ledger-age-minutes = { $count } min ago
ledger-age-hours = { $count } h ago
ledger-age-days = { $count ->
    [one] { $count } day ago
   *[other] { $count } days ago
}
ledger-quorum = storage nodes that signed; { $threshold } of { $members } must sign
ledger-signers = Signed by
ledger-embedded = The storage nodes all run inside the server that writes the ledger. Nobody else has signed.
ledger-stale = This state is old. Newer entries cannot be seen here.
ledger-compare = Compare with others
ledger-compare-what = Everyone who sees the same number of entries must see the same root hash.
ledger-name = Name of the ledger
ledger-root = Root hash

## The whole ledger

ledger-whole-heading = The whole ledger
ledger-whole-what = Your browser can check every entry from the beginning. This uses all cores for a while. Your next visit continues where it left off.
ledger-whole-begin = Verify the whole ledger
ledger-whole-go-on = Continue verifying
ledger-whole-stop = Stop verifying
ledger-whole-running = { $done } of { $size } entries verified
ledger-whole-verified = This browser has verified blocks 0 to { $height }, { $count ->
    [one] { $count } entry
   *[other] { $count } entries
}, on { $at }.
ledger-whole-broken = An error was found. Only the entries before it are verified:
ledger-whole-failed = The ledger cannot be read now. Your progress is saved. Try again later.

## Errors

ledger-other = This is a different ledger
ledger-other-what = This site used to have a different ledger. That alone is not a sign of tampering, but nothing you saw before is in the new one. The new ledger stays hidden until you accept it.
ledger-other-kept = Before
ledger-other-found = Now
ledger-other-follow = Use the new ledger
ledger-broken = Not accepted
ledger-broken-what = The server sent something that breaks a rule of the ledger, so it was discarded. Reload this page. If that does not help, tell the operator{ $who }, or read the ledger from another storage node.

## Blocks

ledger-blocks = Blocks
ledger-height = Block
ledger-time = Time
ledger-entries = Entries
ledger-about = About
ledger-about-more = { $count } more
ledger-about-empty = No entries
ledger-about-unread = Open the block to see its entries
ledger-here = State
ledger-in-log = checked here
ledger-waits = waiting for signatures
ledger-pages = Pages of blocks
ledger-newest = Newest blocks
ledger-older = Older blocks
ledger-all-blocks = All blocks
ledger-block-before = Previous block
ledger-block-after = Next block
ledger-neighbours = Nearby
ledger-block-checked = Your browser has checked this block: the server has signed it, it is in the ledger, and these are all its entries.
ledger-block-waits = Not enough storage nodes have signed this block yet. Its entries appear when enough have signed.
ledger-header = Block header
ledger-header-hash = Hash
ledger-index = Entry

## Search

ledger-search-label = Title, name, number or ID
ledger-search-look = Find
ledger-search-what = Enter a number, or at least 4 digits of an ID, key or hash.
ledger-search-ambiguous = There are several matches. Enter more digits.
ledger-searching = Searching…
ledger-found-job = Entries about this job:
ledger-found-node = Entries about this volunteer:
ledger-found-module = Entries about this program:
ledger-found-block = A block:
ledger-found-nothing = Nothing found.
ledger-found-older = { $count ->
    [one] { $count } older entry
   *[other] { $count } older entries
}
ledger-found-more = These are the newest { $count }. There are more.
ledger-job-page = See the job

## One entry

ledger-entry-before = Previous entry
ledger-entry-after = Next entry
ledger-check = Checks for this entry
ledger-entry-waits = Not enough storage nodes have signed this entry yet. The check starts automatically.
ledger-check-again = Check again
ledger-checking = Checking…
ledger-check-good = All checks passed: this entry is in the ledger.
ledger-check-bad = Not accepted: a check failed.
ledger-step-waiting = waiting
ledger-step-running = checking
ledger-step-good = OK
ledger-step-bad = failed
ledger-step-skipped = not checked
ledger-rule = Broken rule:
ledger-step-form = It is a valid entry of this ledger
ledger-step-path = It is part of the signed log
ledger-step-log = The ledger’s key has signed the log
ledger-step-quorum = Enough storage nodes have signed it
ledger-step-growth = Nothing was rewritten since your last visit
ledger-found-form = Its signatures are valid.
ledger-found-path = { $count ->
    [0] It is the whole log (size { $size }).
    [one] { $count } hash leads from the entry to the root of all { $size } entries.
   *[other] { $count } hashes lead from the entry to the root of all { $size } entries.
}
ledger-found-log = It is the key that this browser remembers.
ledger-found-quorum = The storage nodes { $names } have signed; { $threshold } required.
ledger-found-growth = The ledger had { $before } entries at your last visit and has { $size } now.
ledger-path-hashes = The hashes
ledger-bytes = Bytes of the entry
ledger-leaf-hash = Hash:

## Limits

ledger-limits = What this proves, and what it doesn’t
ledger-limits-proves = It proves who signed which result, and that the record has not changed since.
ledger-limits-right = It doesn’t prove that a result is correct, only that most of the people who computed it agree.
ledger-limits-people = It doesn’t prove that different keys are different people. The server can create keys and vote with them, leave out votes, or favour volunteers.
ledger-limits-guess = Data and results are not in the ledger, but their hashes are. Short data can be guessed from its hash.
ledger-limits-titles = Job titles are not in the ledger either. The server adds them to these pages.
ledger-limits-pinned = On your first visit, your browser has to trust the server. Compare the root hash with someone you trust.

## A proof

ledger-bundle-heading = Check a proof
ledger-bundle-what = A proof file shows which results of a job were accepted. It is checked in your browser and is not uploaded.
ledger-bundle-drop = Drop a proof file here, or choose it, with its policy file if you have one:
ledger-bundle-checking = Checking { $name }…
ledger-bundle-too-large = This file is too large for the browser. Check it on the command line.
ledger-bundle-unreadable = The file cannot be read. Choose it again.
ledger-bundle-unpinned = This browser does not know yet whose signatures count. Choose the proof again, together with its policy file. Or open this page once while the server can be reached.
ledger-bundle-only-policy = This is only the policy file. Choose the proof together with it.
ledger-bundle-of = { $name }
ledger-bundle-good = All checks passed.
ledger-bundle-limits = A proof can’t show whether a result was later disputed or overturned, or whether its volunteers were caught cheating. No task was recomputed here. The job’s page has the current state.
ledger-bundle-step-text = The file is a proof
ledger-bundle-step-certificate = The ledger’s key and enough storage nodes have signed it
ledger-bundle-step-records = Every entry is in the ledger
ledger-bundle-step-rules = Every job, answer and decision follows the rules
ledger-bundle-cosigned = Signed by the storage nodes { $names }, whose keys this browser remembers.
ledger-bundle-cosigned-by-file = Signed by the storage nodes { $names }, whose keys your policy file lists. That file must come from somebody you trust.
ledger-bundle-in-log = In the ledger of { $size } entries.
ledger-bundle-tasks = { $count ->
    [one] { $decided } of { $count } task decided, { $failed } without a result
   *[other] { $decided } of { $count } tasks decided, { $failed } without a result
}
ledger-bundle-extent = Coverage
ledger-bundle-partial = Partial: some tasks are missing
ledger-bundle-whole = Complete: all tasks are included
ledger-bundle-ended = Job ended
ledger-bundle-as-of = As of
ledger-bundle-voids = Overturned results
ledger-bundle-void = The result of task { $task }:

## A declared loss

ledger-loss-heading = The operator{ $who } says that this ledger was restored from a backup
ledger-loss-reason = Reason given on { $at }: “{ $reason }”
ledger-loss-what = { $lost ->
    [one] One entry that this browser knew of is lost
   *[other] { $lost } entries that this browser knew of are lost
}, along with everything recorded later. The ledger continues from its first { $size } entries. Later results can no longer be proven with this ledger.
ledger-loss-trust = The notice is signed with the ledger’s key. That shows who wrote it, not that it is true. Before you accept it, confirm it with the operator{ $who } through another channel, and save the evidence.
ledger-loss-accept = Accept the loss and continue
ledger-loss-failed = That did not work. Try again in a moment.
