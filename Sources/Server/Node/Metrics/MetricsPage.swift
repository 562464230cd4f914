import AdminWire
import Core
import NodeFiles
import Prometheus
import Raft
import Reads

/// What Prometheus reads from a node: all families, with no agency, dataset or person in them. At most 300 series.
struct MetricsPage {
    let configuration: NodeConfiguration
    let clusterName: String
    /// The replica's metrics; nil before the node belongs to a cluster.
    let metrics: NodeMetrics?
    let level: Level?
    let leaderChanges: Int
    /// The counts of clients' requests; nil on a storage node.
    let requests: RequestMetrics?
    /// When the certificates expire, in seconds since 1970, by their keys in `[tls]`.
    let certificateEnds: [(file: String, seconds: Int64)]
    /// The time of the newest backup, in seconds since 1970.
    let newestBackup: Int64?
    let process: ProcessMetrics
    let freeBytes: Int?
    var expiries = Expiries()
    var encryption: EncryptionCheck?
    /// The disclosure log's metrics; nil before the node belongs to a cluster.
    var disclosures: DisclosureMetrics?
    /// WATCH requests that wait for a change.
    var waitingWatches = 0
    /// Reads that were made and logged while their barrier was in flight.
    var speculatedFrames: Int = 0
    /// Nil if the node belongs to no cluster.
    var rewrite: RewriteStatus?
    /// Bytes of the state that stored changes take. Nil if the node has no state to read.
    var changeBytes: Int?
    /// The indexes' metrics; nil if the node has no state to read.
    var indexes: IndexMetrics?

    var text: String {
        var page = MetricsText()
        addNode(to: &page)
        if let metrics { addReplica(metrics, to: &page) }
        if let requests { addClients(requests, to: &page) }
        addFiles(to: &page)
        if let encryption { addEncryption(encryption, to: &page) }
        expiries.add(to: &page)
        rewrite?.add(to: &page)
        disclosures?.add(to: &page)
        metrics?.archive?.add(to: &page, isQueryNode: configuration.role != .storage)
        indexes?.add(to: &page)
        addProcess(to: &page)
        return page.text
    }

    private func addNode(to page: inout MetricsText) {
        let labels = [
            ("cluster", clusterName), ("name", configuration.name), ("role", configuration.role.rawValue),
            ("version", Version.current),
        ]
        page.add("kho_info", .gauge, "1, with the node's name, role and version.", [(labels, 1)])
        page.add(
            "kho_ready", .gauge, "Whether the node does its work (1), or /readyz says why not (0).",
            Readiness.reasons(metrics).isEmpty ? 1 : 0)
    }

    private func addReplica(_ metrics: NodeMetrics, to page: inout MetricsText) {
        let status = metrics.status
        if let level {
            page.add("kho_level", .gauge, "The cluster's level, as this node has it.", Int(level.rawValue))
        }
        page.add("kho_read_mode", .gauge, "1, with the read mode.", [([("mode", status.membership.readMode.text)], 1)])
        page.add("kho_leader", .gauge, "Whether the node leads the cluster (1).", status.raft.role == .leader ? 1 : 0)
        page.add(
            "kho_leader_changes_total", .counter,
            "Elections that this node has learnt of, its first leader included. It looks once a second.", leaderChanges)
        page.add(
            "kho_alarm", .gauge, "Whether the node raises the alarm (1).",
            metrics.alarms.map { ([("alarm", $0.name)], $0.isRaised ? 1 : 0) })
        page.add(
            "kho_log_index", .gauge,
            "The last entry of the log that is written, committed and applied, as this node knows.",
            [
                ([("stage", "written")], status.raft.lastIndex.rawValue),
                ([("stage", "committed")], status.raft.commitIndex.rawValue),
                ([("stage", "applied")], status.applied.position.index.rawValue),
            ])
        page.add(
            "kho_member_follows", .gauge, "Whether the member answers this node (1), which leads.",
            status.followers.map { follower in
                let name = status.membership.member(follower.id)?.name ?? "\(follower.id)"
                return ([("member", name)], follower.isActive ? 1 : 0)
            })
        page.add(
            "kho_standby_lag_seconds", .gauge,
            "The age of the oldest committed entry that a storage node without a vote lacks. Only the leader knows.",
            status.membership.members.compactMap { member in
                status.standbyLags[member.id].map { ([("member", member.name)], $0 / 1_000) }
            })
        page.add("kho_sync_seconds", "How long the disk took to sync the log.", [([], status.syncs)])
        page.add(
            "kho_snapshots_installed_total", .counter,
            "Times that another node's state replaced this one's, which was too far behind or damaged.",
            status.snapshotsInstalled)
        page.add(
            "kho_bulk_window_bytes", .gauge, "Bytes of large writes or of a build that may be in flight.",
            status.bulk.windowBytes)
        page.add(
            "kho_apply_wait_seconds", .gauge,
            "The recent mean wait of small requests that needed an entry to be applied. It narrows the window.",
            [
                ([("kind", "read")], Double(status.bulk.readWaitMicroseconds) / 1e6),
                ([("kind", "write")], Double(status.bulk.writeWaitMicroseconds) / 1e6),
            ])
        page.add("kho_state_bytes", .gauge, "Bytes of the state that are in use.", status.dataBytes)
        page.add(
            "kho_state_limit_bytes", .gauge, "Bytes that the state may have: [storage] map_size.",
            configuration.bounds.mapBytes)
        if let changeBytes {
            page.add("kho_changes_bytes", .gauge, "Bytes of the state that the changes of datasets take.", changeBytes)
        }
    }

    private func addClients(_ requests: RequestMetrics, to page: inout MetricsText) {
        var counts: [(MetricsText.Labels, Int)] = []
        for operation in RequestMetrics.Operation.allCases {
            func add(_ outcome: String, _ count: Int) {
                counts.append(([("operation", "\(operation)"), ("outcome", outcome)], count))
            }
            add("ok", requests.successes(operation))
            for failure in RequestMetrics.Failure.allCases {
                add("\(failure)", requests.failures(operation, failure))
            }
        }
        page.add("kho_requests_total", .counter, "Requests of clients that were answered.", counts)
        page.add(
            "kho_request_seconds",
            """
            From a request to its answer, without the network: reads by key, counts and each batch of a scan, and writes. \
            A WATCH counts as a scan, without its wait. GETs that came together are timed together.
            """,
            [
                ([("kind", "read")], requests.reads), ([("kind", "scan")], requests.scans),
                ([("kind", "write")], requests.writes),
            ])
        page.add(
            "kho_speculated_frames_total", .counter, "Answers that were logged before their read barrier, sent or not.",
            speculatedFrames)
        page.add("kho_watches_waiting", .gauge, "WATCH requests that wait for a change.", waitingWatches)
        page.add("kho_connections", .gauge, "Connections of clients.", metrics?.connections ?? 0)
        page.add(
            "kho_connections_limit", .gauge, "Connections of clients that the node takes.",
            configuration.bounds.connections)
    }

    private func addEncryption(_ check: EncryptionCheck, to page: inout MetricsText) {
        page.add(
            "kho_storage_encrypted", .gauge,
            "Whether all data and keys are on storage that is encrypted (1), by the kernel or by the setting external.",
            check.findings.isEmpty || check.policy == .external ? 1 : 0)
        page.add(
            "kho_storage_encryption_info", .gauge, "1, with [storage] encryption, or unset.",
            [([("setting", check.policy?.rawValue ?? "unset")], 1)])
    }

    private func addFiles(to page: inout MetricsText) {
        if let freeBytes {
            page.add("kho_disk_free_bytes", .gauge, "Free bytes of the disk that the data directory is on.", freeBytes)
        }
        page.add(
            "kho_certificate_end_timestamp_seconds", .gauge,
            "When the certificate in use ends, by its key in [tls]: the node's own, and the last authority that it believes.",
            certificateEnds.map { ([("file", $0.file)], $0.seconds) })
        if let newestBackup {
            page.add(
                "kho_backup_timestamp_seconds", .gauge, "When the newest backup was taken that this node knows of.",
                newestBackup)
        }
    }

    private func addProcess(to page: inout MetricsText) {
        page.add(
            "kho_major_faults_total", .counter, "Page faults for which a thread waited for the disk.",
            process.majorFaults)
        page.add(
            "kho_thread_cpu_seconds_total", .counter, "Processor time by thread. All loops for clients are summed.",
            process.threadSeconds.sorted { $0.key < $1.key }.map { ([("thread", $0.key)], $0.value) })
        page.add("process_cpu_seconds_total", .counter, "Processor time of the process.", process.cpuSeconds)
        page.add("process_open_fds", .gauge, "Open files and connections.", process.openDescriptors)
        page.add(
            "process_max_fds", .gauge, "Files and connections that the process may have open.", process.descriptorsMax)
        page.add(
            "process_virtual_memory_bytes", .gauge, "Bytes of address space, the state's map included.",
            process.virtualBytes)
        page.add(
            "process_resident_memory_bytes", .gauge, "Bytes in memory, pages of the state included.",
            process.residentBytes)
        page.add("process_start_time_seconds", .gauge, "When the process began.", process.startSeconds)
    }
}
