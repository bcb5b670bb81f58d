# Selection policies that are programs.

## Choosing one

policy-choose-published = A published policy: somebody’s rule for which volunteers to prefer.
policy-choose-own = Your own rule, in JavaScript.
policy-published-list = Published policies
policy-search = Search policies
policy-none-found = No policy was found.
policy-more = { $count } more. Search to find them.
policy-show-script = Show its script
policy-script = Your rule
policy-script-what = Return a weight for a volunteer. A higher weight is chosen more often, and 0 excludes the volunteer. The function sees only these facts:
policy-script-public = Your script becomes public, permanently, when you check it or post the job. Until then it stays in this browser.
policy-fact-proven = Whether it has a good record:
policy-fact-record = Length of its good record, rounded down:
policy-fact-kind = Where it computes:
policy-fact-engine = Its WebAssembly engine:
policy-fact-speed = How fast it is:
policy-fact-memory = Memory for a task in MiB, rounded down:
policy-save-script = Save your rule as policy.js.
policy-lacks = Choose a published policy, or write your rule, under Advanced.

## Checking it

policy-check = Publish and check
policy-unchecked = The policy is checked before the job is posted.
policy-checking = Checking the policy…
policy-failed = The policy did not pass the check. No job was posted.
policy-admits =
    { $connected ->
        [one] The policy admits { $admitted } of { $connected } connected volunteer.
       *[other] The policy admits { $admitted } of { $connected } connected volunteers.
    }
policy-too-few = That is too few: the job needs { $needed }. You can still post it, and it will wait.

## The policy of a job

policy-is-program = by a policy program
policy-of-job = Selection policy
policy-trust = The submitter chose this rule for picking volunteers and could have used it to favour accomplices, so trust the result only as far as you trust the submitter or the rule.
policy-script-and-hashes = Script and hashes
policy-matches = This browser has checked the policy against these hashes, which are in the signed job.
policy-is-module = This policy is a compiled module and has no script.
policy-not-loaded = The policy’s name and script will appear when the server answers.
policy-withdrawn = This policy was withdrawn: { $reason }
