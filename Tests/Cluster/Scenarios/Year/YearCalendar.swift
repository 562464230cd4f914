import AdminWire
import Core
import Harness
import JSON
import Records

/// The twelve months: what people do in each, by the manual's commands, and what goes wrong meanwhile.
@Director final class YearCalendar {
    /// The citizen who is erased, and a text that only this record has. The wrong import moves it into the copies.
    static let erased: Int = 600
    static let erasedText: String = "the-address-that-must-leave-every-disk"
    /// The citizen who is corrected after the wrong import.
    private static let corrected: Int = 105
    /// The citizen whom the second site erases.
    private static let erasedLater: Int = 110

    /// The months that have ended.
    private(set) var ended: Int = 0
    /// What the acts have checked themselves.
    private(set) var checks: [Verdict.Check] = []
    let faults: YearFaults
    private let site: YearSite
    private let load: YearLoad
    private var taxAgreement: String = ""
    /// The report of the archive's first backup.
    private var firstBackup: Document = .null
    /// The options of the undo that enclose the wrong import.
    private var wrongPeriod: String = ""

    private var stage: Stage { site.stage }
    private var writer: CitizenWriter { load.writer }
    /// The last hundred records come only by the wrong import.
    private var realCitizens: Int { load.citizens.records.count - 100 }

    init(_ site: YearSite, _ load: YearLoad) { (self.site, self.load, faults) = (site, load, YearFaults(site)) }

    private var months: KeyValuePairs<String, @Director () async throws -> Void> {
        [
            "January": addStandby, "February": requestAndApprove, "March": beginArchive, "April": upgradePrograms,
            "May": raiseLevel, "June": renewAndImport, "July": buildIndexes, "August": importWronglyAndErase,
            "September": undoAndRefresh, "October": pauseAndRewrite, "November": failOver, "December": endTheYear,
        ]
    }

    /// Plays the year. Random faults fill each month up to its twelfth of the time.
    func play(seconds: Int, tell: (String) -> Void) async throws {
        let start: ContinuousClock.Instant = .now
        for (month, act) in months {
            tell("\(stage.scenario.name): \(month)")
            site.trouble.note(month)
            do {
                try await act()
                try await load.waitForEveryClient()
                while .now < start + .seconds(seconds) * (ended + 1) / 12 {
                    try await faults.strike(randomFault()) { try await Task.sleep(for: .seconds(2)) }
                    try await load.waitForEveryClient()
                }
            } catch { throw ScenarioFailure("\(month): \(error)") }
            ended += 1
        }
    }

    private func randomFault() -> YearFault {
        let node: YearFault.Victim = .node(site.trouble.random.pick(stage.members))
        let kills: [YearFault] = [.kill(.leader), .kill(node), .kill(.all)]
        // Two wrong clocks in a row must not agree, since nodes remember a reading for some seconds.
        let minutes: Int = 27 * 60 + site.trouble.tally.plannedCount
        let others: [YearFault] = [.fullDisk(node), .fullLogDisk, .clock(node, minutes: minutes)]
        return site.trouble.random.pick(kills + others + [.slowDisk(node, milliseconds: 2_000), .slowLinks(node)])
    }

    // MARK: The acts

    private func addStandby() async throws {
        try await faults.strike(.kill(.leader)) { [self] in try await site.add(YearSite.standby) }
    }

    /// The owner's steward approves less than the tax office's has asked for.
    private func requestAndApprove() async throws {
        let request: String = """
            {kind: agreement, dataset: \(Citizens.code), consumer: tax/tax, actions: [scan, watch],
             fields: [note, name, address, born], purpose: Quản lý thuế}
            """
        let proposal: Document = try await site.kho("agreement propose -f", site.file("tax.yaml", request), as: "tax")
        taxAgreement = try (proposal["objects"]?.array?.first ?? proposal).required("code")
        let copied: String = Citizens.communes[Citizens.copiedCommune]
        let grant: Grant = .init(taxAgreement, fields: ["note", "name", "address"]) { commune, _ in commune == copied }
        try await faults.strike(.kill(.query)) { [self] in
            try await writer.expect(grants: ["tax": grant]) {
                let approval: String =
                    "agreement approve \(taxAgreement) --fields note,name,address --until \(site.day(2)) --where"
                return try await site.kho(approval, "commune = '\(copied)'", as: "office")
            }
        }
    }

    /// Both releases serve together for a while, and lose their leader then.
    private func upgradePrograms() async throws {
        try site.installThisBuild()
        try await site.restart(["n1", "n5"])
        try await faults.strike(.slowDisk(.follower)) { [self] in try await importNightly(moving: 0) }
        try await load.waitForEveryClient()
        try await faults.strike(.kill(.leader), during: load.waitForEveryClient)
        try await site.restart(["n2", "n3", "n4", "n6"])
    }

    /// The old release begins the archive, so its replay crosses the changes of programs and level.
    private func beginArchive() async throws {
        try Files.makeFolder(site.archive)
        let names: [String] = [YearSite.archiver, YearSite.standby] + stage.queryNames
        for name in names + [YearSite.secondQuery] {
            try site.configure(name, "[archive]\nfolder = \"\(site.archive)\"\noutbox = false")
        }
        for name in names {
            await site.trouble.stop(name)
            try site.trouble.restart(name)
            try await site.wait(for: "a leader", on: [name]) { $0.leader != 0 }
        }
        firstBackup = try await site.backUp(YearSite.archiver)
    }

    private func raiseLevel() async throws {
        try await waitForLevel(Int64(Level.oldestServed.rawValue))
        try await faults.strike(.clock(.leader), .kill(.follower)) { [self] in
            try await site.kho("cluster upgrade --yes", repeating: [1, 2])
        }
        try await waitForLevel(Int64(Level.newest.rawValue))
    }

    private func waitForLevel(_ level: Int64) async throws {
        try await site.wait(for: "level \(level)") {
            await stage.ask(.nodeStatus, stage.members).contains { $0.answer.identity.level == level }
        }
    }

    private func renewAndImport() async throws {
        checks.append(try await Renewal(site: site, load: load).play(faults))
        let records = load.citizens.numbered(load.citizens.records.count / 2..<realCitizens)
        try await faults.strike(.kill(.leader), .fullDisk(.query), when: countLeaves(load.citizens.records.count / 2)) {
            [self] in
            try await writer.expect(records: records) { try await site.importRecords(records) }
        }
    }

    /// A cue: a command has begun to add or delete citizens.
    private func countLeaves(_ count: Int) -> @Director () async -> Bool {
        { [self] in
            await stage.ask(.indexList, ["n6"], IndexListRequest()).flatMap(\.answer).contains { $0.records != count }
        }
    }

    /// A cue: the node's status meets the condition.
    private func status(of name: String, _ condition: @escaping @Sendable (NodeStatus.Replica) -> Bool)
        -> @Director () async -> Bool
    {
        { [self] in await site.status(name).map(condition) == true }
    }

    /// A query node is told to rewrite its state as the build begins.
    private func buildIndexes() async throws {
        let dataset: String = """
            {kind: dataset, code: \(Citizens.code), indexes: [{fields: [citizen, commune]},
             {fields: [commune, fold(name)]}, {fields: [commune, born]}, {fields: [citizen], unique: [citizen]}]}
            """
        let cue = status(of: YearSite.standby) { $0.indexes.building > 0 }
        try await faults.strike(.kill(.node(YearSite.standby)), .fullDisk(.leader), when: cue) { [self] in
            try await site.kho("apply -f", site.file("indexes.yaml", dataset))
            try await site.kho("node rewrite n5", repeating: [2])
            try await site.wait(for: "4 indexes", on: stage.members) {
                $0.indexes.total == 4 && $0.indexes.building == 0
            }
        }
        try await site.wait(for: "a request that the new index serves") {
            await stage.ask(.indexList, stage.queryNames, IndexListRequest()).flatMap(\.answer).contains {
                $0.fields == ["commune", "born"] && $0.uses ?? 0 > 0
            }
        }
    }

    /// The records of the wrong import, as they should be.
    private var spoiled: [Int: YearHistory.Values] {
        load.citizens.numbered(load.citizens.records.indices.filter(CitizenWriter.leavesAlone))
    }

    /// An import moves a fifth of the citizens, and invents some. Then one of them is corrected, and one erased.
    private func importWronglyAndErase() async throws {
        for name in stage.members where try await site.files(of: name, with: Self.erasedText).isEmpty {
            throw ScenarioFailure("a search of the files of \(name) misses a stored text, so it would prove nothing")
        }
        try await faults.strike(.clock(.query), .fullLogDisk) { [self] in
            var wrong: [Int: YearHistory.Values] = spoiled
            for number in wrong.keys { wrong[number]?["commune"] = Citizens.commune(of: number, hasMoved: true) }
            wrong[Self.erased]?["address"] = Self.erasedText
            let first: UInt64 = writer.index
            try await writer.expect(records: wrong) { try await site.importRecords(wrong) }
            wrongPeriod = "--since \(first) --until \(writer.index)"
            wrong[Self.corrected]?["address"] = "corrected"
            try await writer.expect(records: [Self.corrected: wrong[Self.corrected]]) {
                try await site.kho(
                    "update \(Citizens.code) \(Citizens.key(Self.corrected)) address=corrected", as: "office")
            }
            try await load.waitForEveryClient()
            try await erase(Self.erased)
        }
    }

    private func erase(_ number: Int) async throws {
        try await writer.expect(records: [number: nil]) {
            let command: String = "delete \(Citizens.code) \(Citizens.key(number)) --erase --yes"
            if let answer = try? await site.kho(command, as: "office") { return answer }
            // The record is erased, but its answer was incomplete or lost.
            return try await site.kho(command + " --if absent", as: "office", repeating: [2])
        }
    }

    private func undoAndRefresh() async throws {
        try await undo()
        try await faults.strike(.kill(.query), .slowDisk(.leader)) { [self] in
            let report = try await importNightly(moving: 10)
            let (written, unchanged) = (try report.number("written"), try report.number("unchanged"))
            check(
                "the nightly file skipped \(unchanged) of \(written) rows", unchanged > 0 ? [] : ["this proves nothing"]
            )
        }
        try await load.reader.takeCensus()
    }

    /// Imports the citizens that only commands write, as they are now. So many of them move to the next commune.
    @discardableResult private func importNightly(moving count: Int) async throws -> Document {
        let all = writer.history.records.filter { CitizenWriter.leavesAlone($0.key) }.compactMapValues(\.last)
        var moved: [Int: YearHistory.Values] = [:]
        for number in all.keys.sorted().shuffled(using: &site.trouble.random).prefix(count) {
            moved[number] = all[number]?.merging(["commune": Citizens.commune(of: number, hasMoved: true)]) { $1 }
        }
        return try await writer.expect(records: moved) { try await site.importRecords(all.merging(moved) { $1 }) }
    }

    /// The period has updates of another principal too. The exit status is 2, since the correction stays.
    private func undo() async throws {
        var records: [Int: YearHistory.Values?] = spoiled.filter { ![Self.corrected, Self.erased].contains($0.key) }
        for number in records.keys where number >= realCitizens { records[number] = .some(nil) }
        let cue = countLeaves(writer.history.records.values.count { $0.last != nil })
        try await faults.strike(.clock(.node(YearSite.standby), minutes: -20), .kill(.leader), when: cue) { [self] in
            let report: Document = try await writer.expect(records: records) {
                try await site.kho(
                    "dataset undo \(Citizens.code) \(wrongPeriod) --by owner/office --change-at-most \(records.count)",
                    "--archive", site.archive, "--backup-key", site.key, as: "office", status: 2)
            }
            let counts: [UInt64] = try ["kept", "erased", "rejected"].map(report.number)
            check(
                "the undo of \(records.count) records kept the correction and the erasure",
                counts == [1, 1, 0] ? [] : ["it counts \(counts) as kept, erased and rejected"])
        }
        try await load.reader.takeCensus()
    }

    /// The pause outlasts a restart of all nodes without name servers, and a clock that is past its end.
    private func pauseAndRewrite() async throws {
        let grants: [String: Grant?] = writer.history.grants.filter { $0.key != "owner" }.mapValues(\.last)
        let (pause, end) = ("dataset pause \(Citizens.code)", TimestampText.write(WallClock.now() + 3_600_000))
        try await writer.expect(grants: grants.mapValues { _ in nil }) {
            try await site.kho(pause + " --urgent --reason maintenance --until", end, as: "office")
        }
        try await faults.strike(.deadNameServer, .kill(.all), during: load.waitForEveryClient)
        try await faults.strike(.clock(.query), .slowLinks(.leader), during: load.waitForEveryClient)
        try await writer.expect(grants: grants) { try await site.kho(pause + " --cancel", as: "office") }

        let victim: String = YearSite.archiver
        try await faults.strike(.kill(.node(victim)), when: status(of: victim) { $0.rewrite.activity != nil }) {
            [self] in
            try await site.kho("node rewrite", victim, repeating: [2])
        }
        try await site.kho("node rewrite --all", repeating: [2])
        var files: [String] = []
        for name in stage.members { files += try await site.files(of: name, with: Self.erasedText) }
        check("after the rewrite no file of a node has the erased record", files)
    }

    /// The standby misses the last writes and a suspension, which the administrator repeats.
    private func failOver() async throws {
        try await site.kho("cluster verify --timeout 3m")
        try await site.kho("disclosure verify --timeout 3m")
        try await site.backUp(YearSite.standby)
        let grant: Grant? = writer.history.grants["tax"]?.last, second: SecondSite = .init(site: site, writer: writer)
        let cut: SecondSite.Cut = try await second.cutOff()
        try await writer.expect(grants: ["tax": nil]) { try await site.kho("agreement suspend", taxAgreement) }
        try await load.waitForEveryClient()

        let failover: Failover = try await second.recover(after: cut)
        writer.history.failover = failover
        try await site.kho("agreement suspend", taxAgreement)
        writer.note(grants: ["tax": nil], at: failover.lost.upperBound...failover.lost.upperBound)
        try await site.add(YearSite.secondQuery)
        try await site.backUp(YearSite.standby)
        try await load.waitForEveryClient()
        try await writer.expect(grants: ["tax": grant]) { try await site.kho("agreement approve", taxAgreement) }
        check("the old site returned, was fenced and served nobody", try await second.meetOldSite())
        try await load.waitForEveryClient()
        FileAccess.removeTree(try site.node(YearSite.standby).dataFolder + "/lost")
        try await erase(Self.erasedLater)
        try await second.addVoters()
    }

    /// The tax office's agreement ends while all machines are off. The owner's steward extends it.
    private func endTheYear() async throws {
        let grant = writer.history.grants["tax"]?.last
        var first = 0
        try await writer.expect(grants: ["tax": nil]) {
            try await faults.switchOff(days: 4) { first = writer.history.readings.count }
            return .null
        }
        try await load.waitForEveryClient()
        let served = writer.history.readings[first...].count { $0.caller.agency == "tax" && !$0.isDenied }
        check(
            "an agreement that ended during the outage served nobody afterwards",
            served == 0 ? [] : ["it gave \(served) answers"])
        try await faults.strike(.kill(.leader)) { [self] in
            try await writer.expect(grants: ["tax": grant]) {
                try await site.kho("agreement extend \(taxAgreement) --until \(site.day(365))", as: "office")
            }
        }
        try await drill()
    }

    /// Replays the lost site's archive from March on, and extracts and restores that month.
    private func drill() async throws {
        let cluster: String = "--cluster-id \(try firstBackup.required("clusterID")) --backup-key"
        try await faults.strike(.kill(.leader)) { [self] in
            let report: Document = try await site.kho("archive verify " + cluster, site.key, site.archive)
            let rows: [Document] = report["checked"]?.array ?? []
            let counts: [String] = try rows.map { try "\($0.number("count")) \($0.required("what"))" }
            let isWhole: Bool =
                try firstBackup.required("file").hasSuffix(report.required("backup")) && report["warnings"] == []
                && rows.count { $0["count"] != 0 } == 4
            check(
                "the lost site's archive passes the drill: " + counts.joined(separator: ", "),
                isWhole ? [] : ["it has compared too little: \(JSONWriter.compact(report))"])
        }

        let (path, index): (String, UInt64) = (stage.folder + "/march.csv", try firstBackup.number("appliedIndex"))
        // The site may have been lost while the standby's last entries were in no piece yet. They are then a gap.
        let archived = try site.lastArchivedIndex(of: firstBackup.required("clusterID"))
        let force = archived + 1 < writer.history.failover?.lost.lowerBound ?? 0 ? "--force " : ""
        try await site.kho(
            "node extract --dataset \(Citizens.code) --at \(index) " + force + cluster, site.key, site.archive, "--to",
            path)
        var march = writer.history.records.compactMapValues { $0.possible(at: index...index, nil)[0] }
        for number in [Self.erased, Self.erasedLater] { march[number] = nil }
        let lines = [try Files.text(path), Citizens.csv(march)].map { Set($0.split(whereSeparator: \.isNewline)) }
        check(
            "the archive gives back \(march.count) citizens as they were in March, and not the erased ones",
            lines[0].symmetricDifference(lines[1]).sorted().map(String.init))

        // The lost site's archive lacks its end.
        let restored: Document = try await site.kho(
            "node restore --force --at \(index) " + cluster, site.key, site.archive, "--config",
            site.node("n3").configuration)
        let count = try restored["datasets"]?.array?.first { $0["dataset"]?.string == Citizens.code }?.number("records")
        let files = try await site.files(of: "n3", with: Self.erasedText)
        check(
            "a restoration of March repeats the erasures of both sites",
            files + (count == UInt64(march.count) ? [] : [JSONWriter.compact(restored)]))
        try site.empty("n3")
        try await load.reader.takeCensus()
    }

    private func check(_ claim: String, _ violations: [String]) {
        checks.append(.init(claim: claim, violations: violations))
    }
}
