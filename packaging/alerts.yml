# Alert rules for Prometheus. They expect that the names of its scrape jobs begin with "manyhands".
groups:
  - name: manyhands
    rules:
      - alert: ManyhandsDown
        expr: up{job=~"manyhands.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer. Check its process and its log."
      - alert: ManyhandsNoLeader
        expr: (sum(manyhands_leading) or vector(0)) != 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Not exactly one coordinator leads. Check the coordinators and their database."
      - alert: ManyhandsNoQuorum
        expr: manyhands_storage_quorum == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Too few storage nodes work, so nothing finishes. Run manyhands doctor."
      - alert: ManyhandsLedgerStalled
        expr: manyhands_ledger_stalled == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The ledger stores no blocks, so no job starts or finishes. Run manyhands doctor."
      - alert: ManyhandsRefereeCannotSign
        expr: manyhands_referee_lacks_key == 1
        labels: { severity: critical }
        annotations:
          summary: "The referee lacks its key, so liars can outvote honest volunteers. Run manyhands doctor."
      - alert: ManyhandsRefereeBehind
        expr: manyhands_jobs_behind_referee > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The referee cannot keep up with the disputes of some jobs. Run manyhands doctor."
      - alert: ManyhandsStorageNodeDown
        expr: manyhands_storage_nodes{state="down"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A storage node is unavailable, and one more may cost the quorum. Run manyhands doctor."
      - alert: ManyhandsDatabaseNotWritable
        expr: manyhands_database_writable == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The database of {{ $labels.instance }} is unavailable, or its disk is full."
      - alert: ManyhandsBlobStoreDown
        expr: manyhands_blob_store_up == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The blob store of {{ $labels.instance }} does not work. The log has its answer."
      - alert: ManyhandsBlobsDamaged
        expr: manyhands_blobs_damaged > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot repair damaged blobs. The log names them."
      - alert: ManyhandsDataLost
        # A lost output that is computed again counts until its task has finished.
        expr: manyhands_blobs_lost > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Data is lost. manyhands doctor names the jobs and sources."
      - alert: ManyhandsDiskLow
        # Twice the reserve at which uploads stop.
        expr: manyhands_disk_free_bytes < clamp_max(manyhands_disk_size_bytes / 10, 40 * 2 ^ 30)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk for {{ $labels.holds }} of {{ $labels.instance }} is nearly full."
      - alert: ManyhandsDeletionWaits
        expr: manyhands_deletions_waiting > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "A deletion waits. The command that asked for it says why, if it is run again."
      - alert: ManyhandsCertificateEnds
        expr: manyhands_tls_certificate_end_timestamp_seconds < time() + 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} ends within a week. Renew it."
