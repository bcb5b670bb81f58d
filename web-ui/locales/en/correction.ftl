# Corrections on the page of a job.

correction-heading = Corrections
correction-about = Tasks for which { $program } gave no output were run again with another program. Their outputs become part of the result.
correction-outputs =
    { $count ->
        [one] adds the output of { $count } task
       *[other] adds the outputs of { $count } tasks
    }
correction-pending = not finished yet
correction-none = adds no output
correction-of = This job is a correction. Its outputs are part of the result of an earlier job.
correction-open-original = Open that job
