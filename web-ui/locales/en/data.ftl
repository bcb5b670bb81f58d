# Published data.

data-heading = Published data
data-lead = Use published data in a job, or publish your own. Old versions can be kept, so that results can be reproduced.
data-followed = Data you follow
data-all = All data
data-search = Search data
data-loading = Loading data…
data-unreachable = The server is not responding properly. This page keeps trying.
data-none = No data found.
data-truncated = Not all data is listed. Use the search to find more.
data-newest = Newest version
data-version = Version
data-version-at = { $version }, { $at }
data-size = Size
data-jobs = Jobs
data-follow = Follow
data-following = Following
data-is-new = New
data-all-versions = All { $count } versions
data-all-jobs = All { $count } jobs
data-differs = This data and { $name } should be the same, but have differed since { $since }.
data-list-line = From the command line

## Publishing

data-publish = Publish data
data-publish-what = Others can use it in jobs, follow it and keep copies. You decide who may read it.
data-publish-next = Publish the next version
data-publish-now = Publish
data-name = Name
data-name-rule = Enter a name of 2 to 40 letters a–z, digits or hyphens. It must start with a letter.
data-reach-readers = Only people I give access to
data-reach-everybody = Everybody
data-more-settings = More settings
data-keep-before = Unchanged (new data keeps all versions)
data-keep-all = All
data-keep-newest =
    { $count ->
        [one] Only this one
       *[other] The newest { $count }
    }
data-keep-what = When this version is published, the data of versions that are no longer kept is deleted.
data-split-what = For example csv:1MiB. Leave it empty to split as before. For new data, CSV and TSV files with a header are split as tables, and other files by lines, so that an edit changes only a few chunks.
data-key = Your key
data-lacks-files = Choose the files to publish.
data-lacks-key = Create a key first.
data-lacks-key-file = Save your key file first.
data-reading = Reading the files…
data-uploading = Uploading: { $done } of { $total }
data-recording = Upload complete. Recording it in the ledger…
data-published = Version { $version } is published.
data-unchanged = Nothing has changed since version { $version }.
data-lost-original = This version is not marked as a copy, because your key no longer has access to the original:

## One source

data-unknown = This data was not found.
data-down = Taken down: { $why }
data-use = Use in a job
data-line = Keep a copy using the command line
data-facts = Details
data-size-in-chunks =
    { $count ->
        [one] { $size } in { $count } chunk
       *[other] { $size } in { $count } chunks
    }
data-signed-by = Signed by
data-owners =
    { $count ->
        [one] { $count } owner
       *[other] { $count } owners with exactly the same data
    }
data-versions = Versions
data-published-at = Published
data-changed = What changed
data-changes =
    { $count ->
        [one] New: { $new } of { $count } chunk, { $size }
       *[other] New: { $new } of { $count } chunks, { $size }
    }
data-dropped = no longer kept
data-chain = Where it comes from, and what is made from it
data-chain-version = Version { $version }, { $at }
data-chain-above = see above
data-chain-down = taken down
data-chain-made = Made from version { $version } of { $name } by run { $run }
data-chain-behind = Out of date: { $name } is now at version { $version }
data-chain-cut = The diagram is too large to show in full.
data-behind = This is not up to date
data-behind-function = Out of date: the function, the program or its arguments have changed
data-behind-correction = Out of date: a part of this data turned out to be wrong
data-behind-unknown = Possibly out of date: the chain is too long to check
data-withheld = The data is hidden here until it is confirmed or replaced.
data-behind-through = { $what } (through { $name })
data-behind-job = The standing job for { $name }:
data-written-by = A standing job also publishes this data, and its next results will replace yours. That job stops if publishing would give more people access or keep fewer versions.
data-combined-old = There is a newer version than the one below. Combine the result again.
data-combined-empty = The result is empty.
data-combine = Combine the result
data-combine-what = A job has published this data in parts. Your browser can put the parts together.
data-combining = Downloading: { $done } of { $total }
data-to-newest = Newest
data-to-older = Older
data-uses = Who uses it
data-unused = No job has used it yet.
data-of-version = version { $version }

## Readers

data-access = Your access
data-access-key = You need the owner’s permission to read this data. Create a key, or load yours.
data-access-looking = Checking your access…
data-access-none = You need the owner’s permission to read this data. You can request access.
data-access-granted = You may read this data.
data-access-until = You may read this data until { $until }.
data-access-asked = You asked on { $at }. This page will tell you when the owner gives you access.
data-note = Who you are, and what you need it for
data-ask = Request access
data-readers = Who may read it
data-until = until { $until }
data-take-back = Revoke
data-taking-back = After you revoke access, that person can’t read the data or use it in new jobs. Copies they already made are not deleted.
data-wishes = Access requests
data-days = Days of access (leave empty for no limit)
data-wrong-days = Enter the days as a whole number from 1 to { $most }.
data-let-in = Give access
data-reader-key = Key of someone who has not requested access
data-reader-key-what = They can find it under Jobs, in “Your key”, or with: manyhands key show
data-wrong-key = Enter the whole key. It has 64 hex digits.

## Taking down

data-remove = Take this data down
data-remove-what = Nobody will be able to read it or use it in new jobs. This cannot be undone for the versions so far. Copies that others have made are not deleted.
data-remove-reason = Reason, which everybody can read on the ledger
data-remove-now = Take down

## Copies

data-copies = Copies by others
data-copy-equal = same as the newest version
data-copy-differs = Different since { $since }.
data-copy-chunks = Chunks missing in the copy: { $lacking }. Chunks only in the copy: { $other }.
data-copy-which = The first missing chunks: { $chunks }.

## A chart of its table

data-chart = { $column }, the newest { $rows } rows
data-chart-range = { $column }: from { $lowest } to { $highest }
data-content = First rows
data-content-bytes = This data is not text, so there is nothing to show here.
data-rows-label = Rows of the data
data-download = Download ({ $size })
data-download-excel = Download for Excel
data-download-stop = Stop the download
data-decline = Decline
data-requests-wait =
    { $count ->
        [one] { $count } person has requested access to { $name }
       *[other] { $count } people have requested access to { $name }
    }
data-must-stay = To get a total from data that must stay with its owners:
