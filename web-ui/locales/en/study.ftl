study-lead = Several parties compute one total from their data. Each file stays with its owner, and the person who asks sees only the total.
study-page-lead = This is a private sum: your data stays on your device. Only a few numbers are sent, as two shares to two servers. One share alone reveals nothing, and the person who asks sees only the total.
study-list = Studies
study-none = There are no studies yet.
study-no-helper = New studies need a second server that somebody else runs, and none is available now. To use a storage node as the second server, start it with:
study-new = New study
study-working = Working…
study-get-approved = Ask for approval on the “Post a job” page
study-limits = What this does not protect against
study-limit-both = The two servers together can see everybody’s numbers. Only you can judge whether two independent parties run them.
study-limit-page = This page comes from one of those servers, which could send you a page that copies your file. For sensitive data, use the command line.
study-limit-votes = Nobody votes on a total. A contributor can lie within the limits set by the rules, and either server can falsify the total.
study-limit-total = The total itself can reveal your numbers: in a small group, when compared with an earlier total, or if the study’s owner has made up the other contributors. Only noise protects against this.
study-name = Name
study-name-note = Used in the study’s address. Lower-case letters, digits and hyphens.
study-title = Title
study-columns = Columns
study-column-number = Column { $number }
study-column-name = Name in the header
study-kind = Values
study-kind-numbers = Numbers
study-kind-choices = Choices
study-choices = Choices, one on each line
study-min = Minimum
study-max = Maximum
study-decimals = Decimals
study-optional = May be empty
study-add-column = Add a column
study-remove-column = Remove this column
study-protection = Protection of contributors
study-rows = Maximum rows per contributor
study-rows-note = If this is 1, people can type in their answer. Allowing more rows means more noise.
study-one-row = Every contributor has exactly one row. Ungrouped means then need only a quarter of the noise.
study-exactly-one = Exactly 1
study-max-bins = Maximum bins per numeric column
study-max-bins-note = Optional. With many bins, a histogram can reveal individual rows.
study-group-by = Columns that questions may group by
study-group-by-note = Optional, one on each line. If empty, any column of choices is allowed.
study-share = Share each total with the contributors. This site can then read the totals too.
study-totals = Totals
study-shared = Each contributor whose answer counts can see the total. This site can read it too.
study-least = Minimum contributors for a total
study-least-note = If fewer people answer, no total is computed. You cannot change this later.
study-hours = Minimum hours between questions
study-open = Anybody may contribute, without an invitation
study-open-noise = Noise is then required, because anybody can make up contributors.
study-add-noise = Add noise to every total
study-epsilon = Epsilon per question
study-epsilon-note = Smaller means more noise and more privacy. A typical value is 1.
study-budget = Privacy budget
study-most-questions = Maximum number of questions
study-most-questions-note = Each question permanently uses up part of the privacy budget.
study-no-noise = There is no noise. A total, or the difference between two totals, can reveal one contributor’s numbers. A bin or group with only one row reveals that row.
study-weak-noise = An epsilon of { $epsilon } gives almost no noise. A total, or the difference between two totals, can reveal one contributor’s numbers. A bin or group with only one row reveals that row.
study-has-noise = Both servers add noise. Each question spends an epsilon of { $epsilon } out of a privacy budget of { $budget }.
study-helper = Second server
study-helper-note = It should be run by somebody who is independent of this site.
study-helper-key = Key of the second server:
study-more-rules = More rules, and your own function
study-more-collectors = Other keys that may ask questions, one on each line
study-script = Function in JavaScript
study-script-note = mapValue(row) returns an object of numbers, which are added up. reduceValues([total]) can turn the total into a result.
study-function-numbers = Names of the numbers it returns, one on each line
study-only-function = Allow only this function
study-create-what = The rules go on the public ledger and can never change.
study-create = Create the study
study-your-key = Your key
study-give-key = Your public key, for the owner of the study
study-wrong-name = The name must have 2 to 40 lower-case letters, digits or hyphens, and start with a letter.
study-wrong-range = The minimum of “{ $name }” must be less than its maximum.
study-wrong-choices = The column “{ $name }” needs at least one choice.
study-wrong-whole = “{ $text }” is not a whole number.
study-wrong-epsilon = Epsilon must be at least 0.001 and have at most three decimals.
study-wrong-open-epsilon = If anybody may contribute, epsilon must be at most { $most }.
study-wrong-key = “{ $text }” is not a key. A key has 64 hex digits.
study-rules = Rules
study-rules-on-ledger = See these rules on the ledger
study-owner = Owner
study-contributors = Contributors
study-anybody = Anybody
study-admitted = { $count } admitted by the owner, most recently on { $at }
study-none-admitted = The owner has not admitted anyone yet.
study-programs = Programs
study-statistics = Counts, sums, means and histograms
study-collectors = Who may ask
study-questions = Questions
study-asked-of = { $asked } of at most { $most }
study-noise = Noise
study-aggregators = The two servers
study-two-servers = One share of your numbers goes to { $site }, the other to the storage node { $name } at { $url }. One share alone reveals nothing. Both together reveal your numbers.
study-whole-numbers = whole numbers from { $min } to { $max }
study-numbers =
    { $count ->
        [one] from { $min } to { $max }, with { $count } decimal
       *[other] from { $min } to { $max }, with { $count } decimals
    }
study-or-empty = { $values }, or empty
study-admit = Admit contributors
study-link-names = Names of contributors, one on each line
study-link-names-note = Optional. Each gets a link. The names stay in this browser.
study-link-count = Number of invitation links
study-link-note = One for each person. Each link can answer each question once.
study-invite = Create links
study-links-what = Give each link to one person. Save the links now: they are secret and cannot be shown again. The saved file also lists each link’s key, which you need to remove that link.
study-save-links = Save the links
study-admit-keys = Keys, one on each line
study-admit-note = Contributors can find their key at the bottom of this page, or with: manyhands key show
study-admit-them = Admit these keys
study-list-keys = List all keys
study-keys-count =
    { $count ->
        [one] { $count } key is admitted.
       *[other] { $count } keys are admitted.
    }
study-remove-key = Remove
study-remove-question = Remove this contributor?
study-remove-effect = Their link or key stops working. Answers that they have sent still count. An open question closes if all the others have answered it and there are enough answers.
study-list-unanswered = Show who has not answered
study-unanswered-count =
    { $count ->
        [one] { $count } contributor has not answered.
       *[other] { $count } contributors have not answered.
    }
study-ask = Ask a question
study-asks-for = Asks for
study-row-count = Number of rows
study-sum-and-mean = Sum and mean of { $column }
study-histogram-of = Histogram of { $column }
study-histogram-in-bins = Histogram of { $column } in up to { $count } bins
study-count-of = Number of values of { $column }
study-sum-of = Sum of { $column }
study-mean-of = Mean of { $column }
study-function = Function { $name }
study-for-each = { $what }, for each { $column }
study-by = Groups
study-no-groups = None
study-purpose = Purpose
study-purpose-note = Contributors read this before they agree.
study-days = Days to answer
study-estimate = Expected noise in the total
study-estimate-mean = The noise of a mean assumes { $count } contributors, each with as many rows as the rules allow, spread evenly over any groups. With fewer rows the noise is larger.
study-ask-many-bins = This question has { $count } bins of “{ $column }”. Contributors’ machines refuse more than { $most } in a column, unless each contributor allows it.
study-ask-what = The question goes on the public ledger. It closes early when all admitted contributors have answered, if that is enough for a total. Only this browser can read the total, so don’t clear the browser’s data for this site.
study-ask-what-shared = The question goes on the public ledger. It closes early when all admitted contributors have answered, if that is enough for a total. Contributors can see the total too.
study-ask-now = Ask the contributors
study-too-few-admitted = A total needs { $least } answers, but the number of admitted contributors is { $count }. The owner must admit more, or there will be no total.
study-budget-spent = The privacy budget is spent. This study allows no more questions.
study-next-question = The rules allow the next question on { $at }.
study-no-questions = No questions yet. New questions appear here automatically.
study-state-recording = Being recorded
study-state-open = Open
study-state-closing = Closing
study-state-complete = Complete
study-state-too-few = Too few answers: no total
study-state-failed = Failed: no total
study-who-asks = Asked by
study-you = You
study-reports = Answers
study-reports-count = { $count } counted, { $refused } refused. A total needs { $least }.
study-reports-waiting = Waiting for the second server: { $count }.
study-closes = Closes
study-close = Close now and get the total
study-close-without = Close without a total
study-close-discard = Discard the waiting answers and close without a total
study-close-question = Close this question permanently?
study-close-effect = Contributors who have not answered can no longer do so, and are missing from the total.
study-close-without-effect = The answers so far ({ $count }) are lost, and there will be no total. For a new question, everybody must answer again.
study-close-no = Keep it open
study-question-on-ledger = The question on the ledger
study-total-on-ledger = The total’s record on the ledger
study-leader-share = Hash of the first server’s share
study-helper-share = Hash of the second server’s share
study-report-counted = Your answer counts. Both servers have verified it.
study-report-waiting = Your answer was sent. It counts once the second server has verified it. You may close this page.
study-report-refused = Your answer does not count.
study-not-admitted = To answer, open your invitation link, or send the owner your key, which is at the bottom of this page.
study-link-taken-back = This invitation is not valid. Ask the owner for a new one.
study-link-cut = Your invitation link is incomplete. Copy all of it into the address bar.
study-many-bins = This question divides “{ $column }” into { $count } bins. With this many, the total can reveal individual rows of your data.
study-allow-bins = I want to answer it anyway
study-file-needs = Answer with a CSV or .xlsx file that has these columns. Other columns are ignored.
study-choose-file = Choose a file
study-file-stays = The file stays on this device. Nothing is sent until you agree.
study-show-numbers = Show what would be sent
study-would-leave =
    { $count ->
        [one] Numbers that would leave your device: { $figures }, computed from { $count } row.
       *[other] Numbers that would leave your device: { $figures }, computed from { $count } rows.
    }
study-own-noise = “Noise” is the standard deviation of the noise added to the total. The noise hides numbers smaller than that value.
study-agree = Agree and send
study-decline = Not this time
study-nothing-sent = Nothing was sent.
study-sensitive = For sensitive data, use the command line:
study-empty = (empty)
study-figure = Figure
study-figures = Figures
study-value = Value
study-shift = Maximum effect of one liar
study-zeros =
    { $count ->
        [one] And { $count } number that is 0.
       *[other] And { $count } numbers that are 0.
    }
study-more-figures = The saved file has { $count } more.
study-open-total = Show the total
study-total-of = The total of { $count } answers. This browser has found its record on the ledger and put the two shares together.
study-no-server-has-it = Neither server has the total.
study-only-collector = Only the person who asked can see the total.
study-asked-elsewhere = This question was asked with your key in another browser or on the command line. The total can only be read there.
study-noise-what = The noise is given as a standard deviation: about two out of three values are within that distance of the true value. Charts show the noise as thin lines.
study-shift-what = Nobody has voted on this total. The last column shows how much one lying contributor could have changed a value.
study-save-total = Save as CSV
study-file-unreadable = The file cannot be read as a table. Save it as CSV.
study-function-fails = The study’s function failed.
study-file-too-large = The file has more than { $mib } MiB of text.
study-file-no-rows = The file has no rows, not even a header.
study-file-row-missing = The file has no row below its header, and the rules need exactly one.
study-file-row-names = The header is one cell short, so the first column is read as row names. If that is wrong, name the last column.
study-file-empty-table = The table has no rows below its header, so its counts and sums are 0.
study-file-no-column = Line { $line }: the header has no column “{ $column }”. It has: { $found }
study-file-column-twice = Line { $line }: the header has the column “{ $column }” twice.
study-file-not-utf8 = Line { $line }: the text is not UTF-8. Save the file as “CSV UTF-8”.
study-file-open-quote = Line { $line }: a quotation mark is never closed.
study-file-many-cells = Line { $line } has more cells than the header. Put quotation marks around cells that contain a comma.
study-file-total-row = Line { $line } looks like a total of other rows, which would count twice. Remove it.
study-file-many-rows = Line { $line }: too many rows. The rules allow at most { $most }.
study-file-empty = Line { $line }, column “{ $column }”: the cell is empty.
study-file-not-number = Line { $line }, column “{ $column }”: “{ $cell }” is not a number.
study-file-two-readings = Line { $line }, column “{ $column }”: “{ $cell }” is ambiguous, because the column has both decimal points and decimal commas.
study-file-range = Line { $line }, column “{ $column }”: “{ $cell }” is not between { $min } and { $max }.
study-file-no-choice = Line { $line }, column “{ $column }”: “{ $cell }” is not one of these: { $choices }
study-file-rounded =
    { $count ->
        [one] Column “{ $column }”: numbers were rounded to { $count } decimal, starting on line { $line }.
       *[other] Column “{ $column }”: numbers were rounded to { $count } decimals, starting on line { $line }.
    }
study-file-missing = Column “{ $column }”: cells like “{ $cell }” count as empty, starting on line { $line }.
study-file-maybe-comment = Line { $line } counts as data. If it is a comment, remove it.
study-file-guessed = Line { $line }, column “{ $column }”: “{ $cell }” was read as { $value }.
study-file-maybe-total = Line { $line } counts as data. If it is a total or a mean of other rows, remove it.
