import Core
import Records
import TestSupport
import Testing

@testable import HTTPGateway

/// What `kho-http` shows during a pause, on a real cluster.
@Suite(.serialized, ServedCluster.Scope()) struct PausedPagesTests {
    @Test func aHarvestDuringAPauseKeepsTheDatasetAndItsPageSaysWhy() async throws {
        let served = try #require(ServedCluster.current)
        try served.apply(
            "{kind: dataset, code: resting, owner: owner, class: open, "
                + "fields: [{name: name, kind: string, sensitivity: public}]}")
        let put = try await served.send(
            "/v1/datasets/resting/records/a", as: served.token(of: "owner"), method: "PUT",
            body: #"{"fields":{"name":"CANARY"}}"#)
        #expect(try await put.answer().status == 204)
        let end = CalendarDate(day: LocalDay(at: WallClock.now()).rawValue + 2).text
        try served.cluster.commandWhenReady(
            ["dataset", "pause", "resting", "--urgent", "--until", end, "--reason", "<b>=1+2</b>"])
        // An anonymous caller reads the query node's copy.
        let deadline = MonotonicTime.now().adding(milliseconds: 30_000)
        while try await served.get("/v1/datasets/resting/records/a", as: nil).status != 403 {
            try #require(MonotonicTime.now() < deadline)
            try await Task.sleep(for: .milliseconds(20))
        }
        let refusal = try await served.get("/v1/datasets/resting/records", as: nil)
        #expect(refusal.status == 403 && refusal["code"] == "KHO-2005")
        #expect(refusal["detail"]?.string == "until \(end)T17:00:00Z")
        #expect(try await served.get("/v1/datasets/resting", as: nil)["pause"]?["reason"] == "<b>=1+2</b>")

        let visitor = try Visitor(served)
        #expect(try await visitor.open("/mo/catalog.ttl").html.contains("/datasets/resting"))
        let page = try await visitor.open("/mo/en/datasets/resting")
        #expect(page.status == 200 && page.html.contains("Records are paused from"))
        #expect(page.html.contains("&lt;b&gt;=1+2") && !page.html.contains("CANARY"))
        for path in ["records", "record?key=a"] {
            let page = try await visitor.open("/mo/en/datasets/resting/" + path)
            #expect(page.status == 403 && page.html.contains("Records are paused from"))
            #expect(page.html.contains("&lt;b&gt;=1+2") && !page.html.contains("CANARY"))
        }
        #expect(try await visitor.open("/mo/en/").html.contains("<span>Paused</span>"))
    }

    @Test func aPausedFieldIsRefusedAsPausedAndAHiddenOneAsUnknown() async throws {
        let served = try #require(ServedCluster.current)
        try served.apply(
            "{kind: principal, agency: tax, code: clerk, identities: {bus: clerk}}",
            "{kind: dataset, code: cases, owner: owner, class: sharedByDefault, keySensitivity: public, fields: ["
                + "{name: name, kind: string, sensitivity: public}, {name: ill, kind: bool, sensitivity: personal}, "
                + "{name: poor, kind: bool, sensitivity: personal}]}",
            "{kind: agreement, code: care, dataset: cases, consumer: tax/clerk, actions: [get, scan, count, write], "
                + "fields: [ill], purpose: p}")
        try served.cluster.commandWhenReady(
            ["agreement", "pause", "care", "--urgent", "--until", "2099-01-01", "--reason", "r"])
        let (base, clerk) = ("/v1/datasets/cases/", try served.token(of: "clerk"))
        for path in ["records/a?fields=", "records?fields=", "records?order=", "count?by="] {
            #expect(try await served.get(base + path + "ill", as: clerk)["detail"] == "until 2099-01-01T17:00:00Z")
            #expect(try await served.get(base + path + "poor", as: clerk).status == 400)
        }
        let hidden = try await served.send(
            base + "records/a", as: clerk, method: "PATCH", body: #"{"fields":{"poor":true}}"#)
        #expect(try await hidden.answer().status == 400)
        #expect(try await served.get(base + "records/a?fields=CANARY", as: clerk).status == 400)
        let upload = try await served.send(
            base + "files", as: clerk, method: "POST", type: "application/octet-stream", body: "key,name\na,b\n")
        #expect(try await upload.answer()["code"] == "KHO-2005")
        try await until("the node lists the refusals") {
            let sums = try served.cluster.run(["requests", "--sum", "--consumer", "tax/clerk", "-o", "csv"]).output
            return sums.contains(/,5,\d+,KHO-2005/) && sums.contains(/,5,\d+,KHO-3005,.* may not see the field poor/)
                && sums.contains(/,1,\d+,KHO-3005,.* that the dataset lacks/) && !sums.contains("CANARY")
        }
        #expect(try await served.get(base + "records?where=ill%3Dtrue", as: clerk)["code"] == "KHO-2005")
        let patch = try await served.send(
            base + "records/a", as: clerk, method: "PATCH", body: #"{"fields":{"ill":true}}"#)
        #expect(try await patch.answer()["code"] == "KHO-2005")
    }

    @Test func aFieldOfAPausedAgreementComesBackWithoutAChangeOfTheCatalogue() async throws {
        let served = try #require(ServedCluster.current)
        try served.apply(
            "{kind: principal, agency: tax, code: reader, identities: {bus: reader}}",
            "{kind: dataset, code: phones, owner: owner, class: sharedByDefault, keySensitivity: public, fields: ["
                + "{name: name, kind: string, sensitivity: public}, {name: phone, kind: string, sensitivity: personal}]}",
            "{kind: agreement, code: calls, dataset: phones, consumer: tax/reader, actions: [get], fields: [phone], "
                + "purpose: p}")
        let (record, reader) = ("/v1/datasets/phones/records/a", try served.token(of: "reader"))
        let owner = try served.token(of: "owner")
        /// A write moves the log's time.
        func phone() async throws -> Document? {
            let put = try await served.send(record, as: owner, method: "PUT", body: #"{"fields":{"phone":"1"}}"#)
            try #require(try await put.answer().status == 204)
            return try await served.get(record, as: reader)["fields"]?["phone"]
        }
        #expect(try await phone() == "1")
        let end = WallClock.now() + 4_000
        try served.cluster.commandWhenReady(
            ["agreement", "pause", "calls", "--urgent", "--until", TimestampText.write(end), "--reason", "r"])
        let during = try await phone()
        #expect(during == nil || WallClock.now() >= end)
        try await until("the pause is over") { WallClock.now() > end }
        var after: Document?
        for _ in 0..<1_000 where after == nil { after = try await phone() }
        #expect(after == "1")
    }
}
