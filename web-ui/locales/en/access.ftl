# When access ends: deleted jobs, withdrawn results and data, and stolen keys.

access-delete-in-browser = This browser deletes them too, and any draft that you have copied from this job.
access-draft-purged = A job was deleted, so everything that this draft had taken from it was removed.
access-job-withdrawn = You no longer have access to this job’s result. It was withdrawn or deleted, or your link has expired. It was removed from this page and can’t be downloaded.
access-data-withheld = You can’t read this data now. It may have been deleted, or your access may have ended.

## A new key

access-new-key = Create a new key
access-new-key-question = Use a new key from now on?
access-new-key-what = Your jobs, data, studies and totals stay with the present key. The new key may need the approval of the operator{ $who }. If the present key was stolen, also ask them to revoke it as stolen.
access-new-key-kept = This browser keeps the present key under “Earlier keys of this browser”. It also keeps everything else, such as your drafts and your volunteer credit.
access-new-key-no = Keep the present key
access-stolen = Your key was revoked as stolen
access-stolen-what = This server refuses everything that is signed with it, so you need a new key. Ask the operator{ $who } for any job results that you still need. Its private-sum totals can be read only if the revocation is undone.
