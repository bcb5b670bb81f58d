# Who will be able to read which data: the list beside the button of a form.
audience = Who can see what
audience-afterwards = Who will be able to see what

# Groups of people
audience-everybody = Everybody
audience-only-you = Only you
audience-link = Anyone with the link
audience-inputs-link = Anyone with the link to the inputs
audience-readers = You and these readers
audience-more-readers = and { $count } more
audience-new-reader = Anyone you give access to
audience-data-readers = Readers of a data set
audience-volunteers = Volunteers
audience-group = Volunteers in the group { $name }
audience-operators = Server operators
audience-everything = Everything. Storage nodes have the data too.

# Jobs
audience-shown-nothing = The job has no public page.
audience-shown-progress = Title, purpose and progress.
audience-shown-picture = Title, purpose, progress and picture.
audience-shown-result = Title, purpose, progress, result, and your function or common file.
audience-job-on-ledger = The job’s settings, command line and hashes stay on the public ledger, even if you delete it.
audience-in-project = It is listed in the project { $name }.
audience-public-inputs = All inputs and added files are public too.
audience-quotes = The outputs may reveal data from “{ $name }”, which is not public.
audience-link-reads = Progress, result, your function and added files.
audience-inputs-read = All inputs, progress, result, your function and added files.
audience-data-read = That data set, if this job reads or publishes one. A standing job also gives them its function.
audience-tasks = Their tasks’ inputs and outputs, your function and added files.

# Shared data
audience-version = version { $version }
audience-versions = versions { $first } to { $last }
audience-next-version = The data that you publish now.
audience-runs = The outputs of every run, and your function or common file.
audience-earlier = Also the earlier { $versions }.
audience-kept-versions = The data of { $versions }, and of all later versions.
audience-source-on-ledger = The name, title, description and size stay on the public ledger permanently.
audience-chunks = The parts that they work on in jobs over this data.

# Projects and private sums
audience-project = This text, on the project’s page.
audience-study-public = The rules, the questions and the contributors’ keys.
audience-study-owner = The person who asks
audience-study-contributors = The person who asks, and contributors
audience-study-total = The total, but not the single answers.
audience-study-shares = One share of each answer. Both servers together could read the answers.
audience-study-site = This site can also read the total.

# Questions before a form adds to a source or opens its earlier versions
destination-reading = Checking who can read data with this name…
destination-taken = This name belongs to somebody else. Choose another one.
destination-own-name = You already have data named “{ $name }”.
destination-use-name = Publish these files as its next version, for the readers below
destination-opens = This would also make the earlier { $versions } of “{ $name }” public, because all versions have the same readers.
destination-open = Let everybody read the earlier data too
destination-delete = Delete the earlier data, and keep only the newest version from now on
destination-new-name = Use a new name instead
destination-lacks-name = Confirm the name, or use a new one.
destination-lacks-earlier = Choose what happens to the earlier data, or use a new name.
