# Published data.

data-heading = Published data
data-lead = Use it in a job, or publish your own. Old versions can stay, so that a result can be repeated.
data-followed = What you follow
data-all = All data
data-search = Search data
data-loading = Loading data…
data-unreachable = The server does not answer properly. This page keeps trying.
data-none = No data found.
data-truncated = There is more. Search for it.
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
data-differs = This data and { $name } should be the same, but differ since { $since }.
data-list-line = From the command line

## Publishing

data-publish = Publish data
data-publish-what = Others can use it in jobs, follow it and keep copies. You decide who may read it.
data-publish-next = Publish the next version
data-publish-now = Publish
data-name = Name
data-name-rule = Enter a name of 2 to 40 letters a–z, digits or hyphens. It begins with a letter.
data-reach-readers = Only keys that I let in
data-reach-everybody = Everybody
data-more-settings = More settings
data-keep-before = As before, at first all
data-keep-all = All
data-keep-newest =
    { $count ->
        [one] Only this one
       *[other] The newest { $count }
    }
data-keep-what = The data of versions that do not stay is deleted once this one is published.
data-split-what = For example csv:1MiB. Leave it empty to split as before. At first, CSV and TSV files with a header are split as tables, and other files by lines. An edit then changes few chunks.
data-key = Your key
data-lacks-files = Choose the files to publish.
data-lacks-key = Make a key and save its file first.
data-public = Title, description and size are public, and the ledger keeps them for ever. Volunteers see the data that they compute with.
data-reading = Reading the files…
data-uploading = Uploading: { $done } of { $total }
data-recording = Everything is uploaded. It is being recorded in the ledger…
data-published = Version { $version } is published.
data-unchanged = Nothing has changed since version { $version }.
data-lost-original = It is not marked as a copy, because your key may no longer read the original:

## One source

data-unknown = There is no such data here.
data-down = Taken down: { $why }
data-use = Use in a job
data-line = Keep a copy with the command line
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
data-chain = Where it comes from, and what is made of it
data-chain-version = Version { $version }, { $at }
data-chain-above = see above
data-chain-down = taken down
data-chain-made = Made from version { $version } of { $name } by run { $run }
data-chain-behind = Behind: { $name } has version { $version } now
data-chain-cut = There is more than fits in this picture.
data-behind = This is not up to date
data-behind-function = Behind: the function, the program or its arguments have changed
data-behind-correction = Behind: a part has turned out to be wrong
data-behind-unknown = Possibly behind: the chain is too long to check
data-behind-through = { $what } (through { $name })
data-behind-job = The standing job for { $name }:
data-written-by = A standing job publishes this data too, and its next results replace yours. It stops if it would let more people read, or keep fewer versions.
data-combined-old = There is a newer version than the one below. Combine the result again.
data-combined-empty = The result is empty.
data-combine = Combine the result
data-combine-what = A job has published this data in parts. Your browser can put them together.
data-combining = Downloading: { $done } of { $total }
data-to-newest = Newest
data-to-older = Older
data-uses = Who uses it
data-unused = No job has used it yet.
data-of-version = version { $version }

## Readers

data-access = May you read it?
data-access-key = Only people whom the owner lets in may read this data. Make a key, or load yours.
data-access-looking = Asking the server…
data-access-none = Only people whom the owner lets in may read this data. You can ask for that.
data-access-granted = You may read this data.
data-access-until = You may read this data until { $until }.
data-access-asked = You asked on { $at }. This page will tell you when the owner lets you in.
data-note = Who you are, and what you need it for
data-ask = Ask to read
data-readers = Who may read it
data-until = until { $until }
data-take-back = Take back
data-taking-back = Taking it back ends reading and new jobs. It does not delete copies that were made before.
data-wishes = Who asks to read it
data-days = Days that they may read it (empty: no end)
data-let-in = Let in
data-reader-key = Key of somebody who has not asked
data-reader-key-what = They find it under Jobs, in “Your key”, or with: manyhands key show

## Taking down

data-remove = Take this data down
data-remove-what = Nobody can read it from then on, and it takes no new jobs. Copies that others have made stay with them.
data-remove-reason = Reason, which everybody can read on the ledger
data-remove-now = Take down

## Copies

data-copies = Copies by others
data-copy-equal = same as the newest version
data-copy-differs = Different since { $since }.
data-copy-chunks = Chunks missing in the copy: { $lacking }. Chunks only in the copy: { $other }.
data-copy-which = The first missing ones: { $chunks }.

## A chart of its table

data-chart = { $column }, the newest { $rows } rows
data-chart-range = { $column }: from { $lowest } to { $highest }
data-content = First rows
data-content-bytes = This data is not text, so there is nothing to show here.
data-download = Download ({ $size })
data-download-stop = Stop the download
data-decline = Decline
data-requests-wait =
    { $count ->
        [one] { $count } person asks to read { $name }
       *[other] { $count } people ask to read { $name }
    }
data-must-stay = For a total of data that must stay with its owners:
