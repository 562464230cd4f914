import AdminWire
import AdminWire
import Configuration
import Core
import Disclosures
import Raft
import Reads
import TestSupport
import Testing

@testable import Node
@testable import NodeFiles
@testable import Replica
@testable import Store

/// What Prometheus is told, of metrics that no node has together.
@Suite struct MetricsPageTests {
    /// A node that leads a cluster of as many members as there may be, has clients and lacks nothing.
    static func page(hasClients: Bool = true, _ change: (inout ReplicaStatus) -> Void = { _ in }) throws -> MetricsPage
    {
        let members = (1...Limits.members).map {
            Membership.Member(id: NodeID(UInt32($0)), name: "n\($0)", peerAddress: "h:1", adminAddress: "h:2")
        }
        var applied = AppliedState()
        applied.position = LogPosition(index: LogIndex(90), term: Term(3))
        var syncs = TimeHistogram()
        for milliseconds: UInt64 in [1, 1, 2, 70, 9_000] { syncs.add(nanoseconds: milliseconds * 1_000_000) }
        var status = ReplicaStatus(
            raft: RaftStatus(
                id: NodeID(1), role: .leader, term: Term(3), leader: NodeID(1), commitIndex: LogIndex(100),
                lastIndex: LogIndex(110)),
            membership: Membership(members: members, voters: [NodeID(1), NodeID(2), NodeID(3)]),
            followers: members.dropFirst().map {
                FollowerStatus(id: $0.id, matchIndex: LogIndex(1), state: "probe", isActive: $0.id.rawValue % 2 == 0)
            }, standbyLags: [NodeID(4): 0],
            logBase: .zero, applied: applied, checkpointed: .zero, logBytes: 1, dataBytes: 2,
            syncMicroseconds99: 1, syncs: syncs, isDiskSlow: false, isLowOnSpace: false, stalenessMilliseconds: 20,
            isClockAlarmed: false, waiting: 0, isDraining: false, snapshotsInstalled: 7, damage: nil)
        change(&status)
        let alarms = [
            "DAMAGED", "LOW_SPACE", "CLOCK", "AUDIT", "SLOW_DISK", "TOKENS", "DEAF", "NO_SPARE", "CERTIFICATE",
            "DISCLOSURES", "DISPUTED", "ARCHIVE", "CLOSED",
        ]
        var requests = RequestMetrics()
        requests.refused(.get, .badBody)
        requests.beginGets()
        requests.failed(.get, .denied)
        requests.refused(.batch, .throttled)
        requests.leaveGetsOut(1)
        requests.failed(.get, .unavailable)
        requests.endGets(5, since: MonotonicTime(nanoseconds: 1_000_000))
        requests.recordLatencies(at: MonotonicTime(nanoseconds: 3_000_000))
        var log = DisclosureLog.Metrics()
        (log.records, log.freeBytes, log.syncs) = (15, 16, syncs)
        var rewrite = RewriteStatus()
        (rewrite.cleanBefore, rewrite.dueBy) = (26_000, 27_000)
        var index = IndexStatistics()
        (index.entries, index.duplicates) = (10, 11)
        var archive = ArchiveStatus()
        (archive.lagSeconds, archive.gaps) = (23, 24)
        let file = try TOMLFile(parsing: NodeConfigurationTests.query + NodeConfigurationTests.tls, name: "khod.toml")
        return MetricsPage(
            configuration: try NodeConfiguration(file), clusterName: "a \"b\\c\nd",
            metrics: NodeMetrics(
                status: status, alarms: alarms.map { ($0, $0 == "DEAF") }, deaf: [], connections: 3,
                archive: ArchiveMetrics(status: archive, drill: 25_000)),
            level: .newest, leaderChanges: 2, requests: hasClients ? requests : nil,
            certificateEnds: [("certificate", 2_000_000_000), ("ca", 2_100_000_000)], newestBackup: 1_900_000_000,
            process: .now(), freeBytes: 1 << 40,
            expiries: Expiries(
                authorities: (1...9).map { .init(fingerprint: "0000000\($0)ff", start: 0, end: $0 * 1_000) },
                clients: [("consumer", 11), ("gateway", 12), ("administrator", 13)], issuers: 14),
            encryption: EncryptionCheck(try NodeConfiguration(file)),
            disclosures: DisclosureMetrics(metrics: log, markSeconds: 17), waitingWatches: 18, rewrite: rewrite,
            changeBytes: 19,
            indexes: IndexMetrics(indexes: [index, index]))
    }

    /// Only a storage node leads, and only a query node has clients.
    @Test func noNodeExceedsTheLimitOfSeries() throws {
        let leader = try Self.page(hasClients: false) { status in
            for follower in status.followers { status.standbyLags[follower.id] = 0 }
        }
        let query = try Self.page { ($0.followers, $0.standbyLags) = ([], [:]) }
        for page in [leader, query] {
            let series = try MetricsReader(page.text).series
            // This process lacks the five threads of `kho_thread_cpu_seconds_total`.
            #expect(series + 5 <= 300)
        }
    }

    @Test func theTextIsWhatPrometheusReads() throws {
        let text = try Self.page().text
        let metrics = try MetricsReader(text)
        #expect(text.contains("kho_info{cluster=\"a \\\"b\\\\c\\nd\",name=\"q1\",role=\"query\",version="))
        let expected: [String: Double] = [
            "kho_ready": 1, "kho_leader": 1, "kho_leader_changes_total": 2, "kho_alarm{alarm=\"DEAF\"}": 1,
            "kho_alarm{alarm=\"CLOCK\"}": 0, "kho_log_index{stage=\"written\"}": 110,
            "kho_log_index{stage=\"applied\"}": 90,
            "kho_member_follows{member=\"n2\"}": 1, "kho_member_follows{member=\"n3\"}": 0,
            "kho_sync_seconds_bucket{le=\"0.001\"}": 2, "kho_sync_seconds_bucket{le=\"5\"}": 4,
            "kho_sync_seconds_count": 5,
            "kho_snapshots_installed_total": 7, "kho_requests_total{operation=\"get\",outcome=\"ok\"}": 4,
            "kho_requests_total{operation=\"get\",outcome=\"denied\"}": 1,
            "kho_requests_total{operation=\"get\",outcome=\"unavailable\"}": 1,
            "kho_requests_total{operation=\"get\",outcome=\"refused\"}": 1,
            "kho_requests_total{operation=\"batch\",outcome=\"ok\"}": 0,
            "kho_requests_total{operation=\"batch\",outcome=\"throttled\"}": 1,
            "kho_request_seconds_bucket{kind=\"read\",le=\"0.001\"}": 0,
            "kho_request_seconds_bucket{kind=\"read\",le=\"0.0025\"}": 5,
            "kho_request_seconds_sum{kind=\"read\"}": 0.01,
            "kho_connections": 3, "kho_connections_limit": 10_000, "kho_state_bytes": 2,
            "kho_state_limit_bytes": 64 * 1_073_741_824,
            "kho_certificate_end_timestamp_seconds{file=\"ca\"}": 2_100_000_000,
            "kho_authority_end_timestamp_seconds{fingerprint=\"00000002\"}": 2,
            "kho_client_certificate_end_timestamp_seconds{role=\"administrator\"}": 13,
            "kho_issuer_key_end_timestamp_seconds": 14,
            "kho_backup_timestamp_seconds": 1_900_000_000,
            "kho_disclosed_records_total": 15, "kho_disclosure_free_bytes": 16,
            "kho_disclosure_mark_timestamp_seconds": 17, "kho_disclosure_sync_seconds_count": 5,
            "kho_state_rewritten_timestamp_seconds": 26, "kho_state_rewrite_due_timestamp_seconds": 27,
            "kho_read_mode{mode=\"read-index\"}": 1, "kho_watches_waiting": 18, "kho_changes_bytes": 19,
            "kho_archive_lag_seconds": 23, "kho_archive_gaps_total": 24, "kho_archive_drill_timestamp_seconds": 25,
            "kho_archive_health{check=\"lag\"}": 0,
            "kho_indexes{state=\"building\"}": 2, "kho_index_entries": 20, "kho_index_duplicates": 22,
            "kho_requests_total{operation=\"watch\",outcome=\"ok\"}": 0,
        ]
        for (series, value) in expected { #expect(metrics[series] == value, "\(series) \(metrics[series] ?? .nan)") }
        #expect(metrics["process_cpu_seconds_total"] ?? 0 > 0 && metrics["process_resident_memory_bytes"] ?? 0 > 1e6)
        #expect(metrics["kho_major_faults_total"] != nil)
        #expect(metrics["process_open_fds"] ?? 0 >= 3)
        let started = WallClock.now() / 1_000 - Int64(metrics["process_start_time_seconds"] ?? 0)
        #expect((0..<86_400).contains(started), "\(started)")
    }

    /// A store may take the small pieces and refuse the large backups, so that nothing lags.
    @Test func eachFindingOfTheArchiveHasItsGrade() throws {
        let usual = try Self.page()
        func raised(as role: NodeConfiguration.Role = .storage, _ change: (inout ArchiveStatus) -> Void) throws
            -> [String: Double]
        {
            var status = ArchiveStatus()
            change(&status)
            var configuration = usual.configuration
            configuration.role = role
            var node = usual.metrics
            node?.archive = ArchiveMetrics(status: status, drill: nil)
            let page = MetricsPage(
                configuration: configuration, clusterName: "c", metrics: node, level: nil, leaderChanges: 0,
                requests: nil, certificateEnds: [], newestBackup: nil, process: usual.process, freeBytes: nil)
            let metrics = try MetricsReader(page.text)
            var grades: [String: Double] = [:]
            for check in ["folder", "lag", "backup", "backup_age", "drill", "expiry"] {
                grades[check] = metrics["kho_archive_health{check=\"\(check)\"}"] ?? -1
            }
            return grades.filter { $0.value != 0 }
        }
        #expect(try raised { _ in } == [:])
        #expect(try raised { $0.trouble = "lost" } == ["folder": 2])
        #expect(try raised { $0.lagSeconds = 121 } == ["lag": 1])
        #expect(try raised { $0.secondsWithoutBackup = 0 } == ["backup": 1])
        #expect(try raised { $0.backupAgeSeconds = 61 * 3_600 } == ["backup_age": 2])
        #expect(try raised { $0.drillFailedSeconds = 1 } == ["drill": 2])
        #expect(try raised { $0.archivingSeconds = 172_801 } == ["drill": 1])
        #expect(try raised(as: .query) { $0.archivingSeconds = 172_801 } == [:])
        #expect(try raised { $0.overdue = "/b/old.kho" } == ["expiry": 1])
    }

    @Test(arguments: [
        ("a=\"b\"}", false), ("{a=\"b}", false), ("{a=\"\\x\"}", false), ("{a=\"b\",}", false),
        ("{a=\"b\",a=\"c\"}", false),
        ("{a=\"}\",b=\"\\\"\"}", true), ("", true),
    ])
    func theReaderIsStrict(_ labels: String, _ isTaken: Bool) {
        let text = "# HELP x_a help\n# TYPE x_a gauge\nx_a\(labels) 1\n"
        #expect(((try? MetricsReader(text)) != nil) == isTaken)
        #expect(throws: MetricsReader.Fault.self) { try MetricsReader(text + "x_a\(labels) 1\n") }
    }

    @Test func aNodeSaysWhyItIsNotReady() throws {
        func reasons(_ change: (inout ReplicaStatus) -> Void) throws -> [String] {
            Readiness.reasons(try Self.page(change).metrics)
        }
        #expect(try reasons { _ in } == [])
        #expect(Readiness.reasons(nil) == ["belongs to no cluster yet"])
        #expect(try reasons { $0.isDraining = true } == ["draining"])
        var keeping = try Self.page { $0.isDraining = true }.metrics
        keeping?.takesClients = true
        #expect(Readiness.reasons(keeping) == [])
        keeping?.isServed = false
        #expect(Readiness.reasons(keeping) == ["waits for kho cluster upgrade"])
        #expect(try reasons { $0.raft.id = NodeID(99) } == ["not a member"])
        #expect(try reasons { $0.stalenessMilliseconds = 9_999 } == ["9 s behind"])
        #expect(try reasons { $0.stalenessMilliseconds = nil } == ["not up to date yet"])
        #expect(
            try reasons {
                $0.raft.leader = .none
                $0.raft.commitIndex = LogIndex(12_498)
                $0.damage = "page 7"
                $0.stalenessMilliseconds = nil
            } == ["damaged: page 7", "no leader", "12408 entries behind"])
        #expect(try MetricsReader(Self.page { $0.isDraining = true }.text)["kho_ready"] == 0)
    }

    /// What the rules and the dashboard ask for is something that nodes have.
    @Test(arguments: ["rules.yml", "dashboard.json", "README.md"])
    func namesAreThoseOfNodes(_ file: String) throws {
        let folder = "\(#filePath)".replacing(
            "Tests/Server/NodeTests/MetricsPageTests.swift", with: "Cluster/Monitoring/")
        let text = try FileAccess.text(folder + file)
        let known = Set(
            try MetricsReader(Self.page().text).families.flatMap { name, family in
                family.kind == "histogram" ? [name + "_bucket", name + "_sum", name + "_count"] : [name]
            })
        // People are told of a histogram as a whole.
        let wholes = file == "README.md" ? ["kho_request_seconds"] : []
        let named = Set(text.matches(of: /\b(?:kho|process)_[a-z_]+/).map { String($0.output) })
        #expect(!named.isEmpty)
        #expect(named.subtracting(known).subtracting(wholes) == [])
    }
}
