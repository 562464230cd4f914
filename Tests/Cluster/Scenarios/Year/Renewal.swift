import BenchLoad
import Core
import JSON
import Records

/// The communes' agreement ends, and one with the same terms for a group begins in that moment.
@Director struct Renewal {
    private static let code: String = "renewed"
    /// Time for the commune's copy to learn of both agreements before the first one ends.
    private static let noticeMilliseconds: Int64 = 6_000

    let site: YearSite
    let load: YearLoad

    /// Renews while the leader is killed. The year's other checks find any read that was denied meanwhile.
    func play(_ faults: YearFaults) async throws -> Verdict.Check {
        let (writer, communes) = (load.writer, ProvinceCatalogue.local.communes)
        let grant = Grant("\(Self.code)@\(communes)", fields: Province.shownFields) { $0 == $1 }
        var applied: UInt64 = 0
        try await faults.strike(.kill(.leader)) {
            try await writer.expect(grants: [communes: grant]) {
                let moment = site.now + Self.noticeMilliseconds
                try await site.kho("apply -f", site.file("renewal.yaml", objects(meetingAt: moment)))
                applied = try await writer.nextIndex()
                try await site.wait(for: "the renewal", on: site.stage.members) { $0.logTime > moment }
                return .null
            }
        }
        try await load.waitForEveryClient()
        let later = writer.history.readings.filter { $0.caller.agency == communes }
            .drop { $0.kind != .copy || $0.indexes.lowerBound < applied }
        return Verdict.Check(
            claim: "a commune's copy went on across the renewal of its agreement for a group",
            violations: later.filter { $0.position?.hasEnded == true }.map { "it began anew at \($0.indexes)" })
    }

    /// The new agreement comes before the end of the old one, in case the command is interrupted.
    private func objects(meetingAt moment: Int64) -> String {
        let catalogue = ProvinceCatalogue.local
        let old = catalogue.objects(trusting: site.signingKey).first { $0.kind == "agreement" }?.object.members ?? []
        let terms = old.filter { !["code", "consumerAgency", "actions"].contains($0.name) }
        let time = TimestampText.write(moment)
        let new: Document = [
            "kind": "agreement", "code": .string(Self.code), "consumerGroup": "all-communes",
            "actions": ["get", "scan", "watch"], "from": .string(time),
        ]
        return """
            - {kind: group, code: all-communes, members: [\(catalogue.communes)]}
            - \(JSONWriter.compact(.object((new.members ?? []) + terms)))
            - {kind: agreement, code: \(catalogue.agreement), until: "\(time)"}
            """
    }
}
