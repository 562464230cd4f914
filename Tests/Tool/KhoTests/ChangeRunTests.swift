import AdminWire
import Console
import KhoClient
import Synchronization
import Testing

@testable import ClusterAdmin
@testable import kho

/// What is asked of nodes for files of objects, and what is made of their answers.
@Suite struct ChangeRunTests {
    /// A node that calls objects `updated` whose code is in a set, and all others unchanged.
    final class FakeNode: Sendable {
        /// As `apply 3`, `dry run 3`.
        let requests = Mutex<[String]>([])
        private let differing: Set<String>
        private let refused: String?

        init(differing: Set<String>, refused: String? = nil) {
            self.differing = differing
            self.refused = refused
        }

        var run: ChangeRun {
            ChangeRun(change: { request, changes throws(CommandError) in decoded(try self.answer(request, changes)) })
        }

        private func answer(_ request: ChangeRequest, _ changes: [ObjectChange]) throws(CommandError) -> Document {
            let (body, isDryRun) = (request.document, request.isDryRun)
            requests.withLock { $0.append("\(isDryRun ? "dry run" : "apply") \(changes.count)") }
            if let place = changes.firstIndex(where: { $0.code == refused }) {
                throw changes.told(WireError(.refused, path: "changes[\(place)].name", detail: "no"))
            }
            #expect(body["changes"] == changes.map(\.request).document)
            #expect(body["dryRun"] == (isDryRun ? true : nil))
            let changed = changes.filter { differing.contains($0.code) }
            return [
                "objects": .array(
                    changes.map {
                        [
                            "kind": "agency", "code": .string($0.code),
                            "effect": differing.contains($0.code) ? "updated" : "unchanged",
                        ]
                    }),
                "lines": .array(
                    changed.map {
                        ["kind": "agency", "code": .string($0.code), "change": "~ name", "effect": "", "detail": ""]
                    }),
                "index": changed.isEmpty || isDryRun ? .null : 7, "level": 8,
            ]
        }
    }

    @Test func oneRequestTakesAll() async {
        let node = FakeNode(differing: ["a1"])
        let outcome = await node.run.apply(ObjectChangeTests.agencies(3))
        #expect(node.requests.withLock { $0 } == ["apply 3"])
        #expect(outcome.failure == nil)
        #expect(outcome.objects.map { $0.row["effect"] } == ["unchanged", "updated", "unchanged"])
        #expect(outcome.objects.map { $0.row["index"] } == [.null, 7, .null])
        #expect(outcome.objects.map { $0.row["place"] } == ["f.yaml:1", "f.yaml:2", "f.yaml:3"])
    }

    @Test func ofTooManyOnlyWhatDiffersIsSent() async throws {
        let node = FakeNode(differing: ["a3", "a2001"])
        let outcome = await node.run.apply(ObjectChangeTests.agencies(2_500))
        #expect(node.requests.withLock { $0 } == ["dry run 1000", "dry run 1000", "dry run 500", "apply 2"])
        #expect(outcome.objects.count == 2_500)
        #expect(outcome.changed == 2)
        #expect(outcome.lines.count == 2)
        let preview = try await node.run.preview(ObjectChangeTests.agencies(2_500))
        #expect(preview.objects.map { $0.row["place"] } == (1...2_500).map { .string("f.yaml:\($0)") })
        #expect(preview.lines.map(\.code) == ["a3", "a2001"])
    }

    @Test func tooManyThatDifferGoAsSeveral() async {
        let all = ObjectChangeTests.agencies(1_500)
        let node = FakeNode(differing: Set(all.map(\.code)))
        let outcome = await node.run.apply(all)
        #expect(node.requests.withLock { $0 } == ["dry run 1000", "dry run 500", "apply 1000", "apply 500"])
        #expect(outcome.appliedText(colours: false).contains("\napplied in 2 steps, each as a whole"))
    }

    @Test func nothingIsAppliedOfWhatIsRefused() async {
        let node = FakeNode(differing: [], refused: "a2000")
        let outcome = await node.run.apply(ObjectChangeTests.agencies(2_500))
        #expect(node.requests.withLock { $0 } == ["dry run 1000", "dry run 1000", "dry run 500"])
        #expect(outcome.failure?.headline == "f.yaml:2001: agency a2000: name: no")
        #expect(outcome.failure?.details == ["nothing was applied"])
    }

    @Test func aRequestWithoutAnAnswerMayHaveBeenApplied() async {
        let lost = CommandError(ErrorCode.unavailable.rawValue, "no node answers", status: .tryAgain)
        let run = ChangeRun(change: { _, _ throws(CommandError) in throw lost })
        let outcome = await run.apply(ObjectChangeTests.agencies(2))
        #expect(outcome.failure?.details == ["0 objects applied, and perhaps more; repeat the command"])
    }

    /// A node at policy index 5, for which every change of `a1400` is a risk.
    private func riskyRun(_ sent: @escaping @Sendable (ChangeRequest) -> Void) -> ChangeRun {
        ChangeRun(
            change: { request, changes throws(CommandError) in
                if !request.isDryRun { sent(request) }
                var answer = ChangeAnswer(objects: [], lines: [], index: nil, level: 8)
                for change in changes {
                    var object = ChangedObject(kind: "agency", code: change.code, effect: "updated", warnings: nil)
                    if change.code == "a1400" { object.risks = ["it becomes a steward"] }
                    answer.objects.append(object)
                }
                answer.held = request.isDryRun ? 1 : nil
                answer.policyIndex = request.policyIndex.map { $0 + 10 } ?? 5
                return answer
            })
    }

    @Test func aConsentBindsEveryStepToTheCatalogueThatWasShown() async throws {
        let sent = Mutex<[ChangeRequest]>([])
        let all = ObjectChangeTests.agencies(1_500)
        let run = riskyRun { request in sent.withLock { $0.append(request) } }
        let plan = try await run.preview(all)
        #expect(plan.risks.map(\.description) == ["agency a1400: it becomes a steward"])
        #expect(await run.apply(all, as: plan).failure == nil)
        let requests = sent.withLock { $0 }
        #expect(requests.map(\.policyIndex) == [5, 15])
        #expect(requests.map { $0.changes.compactMap(\.consent) } == [[], [["it becomes a steward"]]])
    }

    @Test(arguments: [
        ("~ owner a→b", "SHOWS MORE", true), ("- field f", "LOSES DATA", true), ("- index (a) unique (a)", "", true),
        ("~ f.sensitivity sensitive→personal", "", true), ("- keySensitivity internal", "", true),
        ("~ class sharedByDefault→open", "", true), ("~ f.sensitivity public→personal", "", false),
        ("- index (a)", "", false), ("+ field f", "", false), ("~ class open→sharedOnRequest", "", false),
    ])
    func linesStandForTheRisksThatOlderNodesDoNotName(change: String, effect: String, isRisk: Bool) {
        let outcome = ChangeOutcome(
            objects: [Self.object(["kind": "dataset", "code": "d", "effect": "updated"])],
            lines: [ChangeLine(kind: "dataset", code: "d", change: change, effect: effect, detail: "")])
        #expect(outcome.risks.isEmpty != isRisk)
    }

    // MARK: Reports

    static func object(_ row: Document) -> ChangeOutcome.Object { .init(result: decoded(row), row: row) }

    static let outcome = ChangeOutcome(objects: rows.map(object), lines: lines.map { decoded($0) }, requests: 1)
    private static let rows: [Document] = [
        ["kind": "agency", "code": "so-y-te", "effect": "created", "index": 123, "place": "a.yaml:1"],
        ["kind": "agency", "code": "so-tai-chinh", "effect": "unchanged", "index": .null, "place": "a.yaml:4"],
        ["kind": "dataset", "code": "ho-kinh-doanh", "effect": "updated", "index": 123, "place": "d.yaml:1"],
        ["kind": "agreement", "code": "tt-2026-014", "effect": "unchanged", "index": .null, "place": "g.yaml:1"],
    ]
    private static let lines: [Document] = [
        [
            "kind": "dataset", "code": "ho-kinh-doanh", "change": "- field capital", "effect": "LOSES DATA",
            "detail": "12,480 records have a value",
        ],
        [
            "kind": "dataset", "code": "ho-kinh-doanh", "change": "~ owner.sensitivity personal→internal",
            "effect": "SHOWS MORE", "detail": "",
        ],
        [
            "kind": "agreement", "code": "tt-2026-014", "change": "= state suspended", "effect": "",
            "detail": "the file says approved: kho agreement approve tt-2026-014",
        ],
    ]

    @Test func aDifferenceHasALineEach() {
        #expect(Self.outcome.differs)
        #expect(
            Self.outcome.difference.rendered(.table) == """
                KIND       CODE           CHANGE                                 EFFECT      DETAIL
                dataset    ho-kinh-doanh  - field capital                        LOSES DATA  12,480 records have a value
                dataset    ho-kinh-doanh  ~ owner.sensitivity personal→internal  SHOWS MORE
                agreement  tt-2026-014    = state suspended                                  the file says approved: kho agreement approve tt-2026-014
                agency     so-y-te        + new

                """)
        #expect(Self.outcome.difference.rendered(.json).contains("\"differs\": true"))
        #expect(!ChangeOutcome(objects: [Self.outcome.objects[1]]).differs)
        // What somebody did by hand is a difference too.
        #expect(ChangeOutcome(objects: [Self.outcome.objects[1]], lines: [Self.outcome.lines[2]]).differs)
        // A remark is none, whatever its words.
        let remark: ChangeLine = decoded(.object((Self.lines[2].members ?? []) + [.init("remark", true)]))
        #expect(!ChangeOutcome(objects: [Self.outcome.objects[1]], lines: [remark]).differs)
    }

    /// A node says in a warning too what a line holds, but not of which object.
    @Test func warningsNameTheirObjectOnce() {
        var outcome = Self.outcome
        let kept = "state suspended: the file says approved: kho agreement approve tt-2026-014"
        outcome.objects[3].result.warnings = [kept, "a/s can open records"]
        #expect(outcome.warnings == ["agreement tt-2026-014: \(kept)", "a/s can open records"])
    }

    @Test func whatIsAppliedIsShownWithItsConsequences() {
        #expect(
            Self.outcome.appliedText(colours: false) == """
                KIND     CODE           EFFECT   FROM
                agency   so-y-te        created  a.yaml:1
                dataset  ho-kinh-doanh  updated  d.yaml:1
                2 objects unchanged

                KIND     CODE           CHANGE                                 EFFECT      DETAIL
                dataset  ho-kinh-doanh  - field capital                        LOSES DATA  12,480 records have a value
                dataset  ho-kinh-doanh  ~ owner.sensitivity personal→internal  SHOWS MORE

                """)
    }

    /// The columns and members that programs read.
    @Test func programsReadWhatTheyDid() {
        #expect(
            Self.outcome.applied.rendered(.csv).split(separator: "\r\n").prefix(2)
                == ["kind,code,effect,index,place", "agency,so-y-te,created,123,a.yaml:1"])
        let planned = Self.outcome.planned.body["objects"]?.array
        #expect(planned?.map { $0["effect"] } == ["not applied", "not applied", "not applied", "not applied"])
        #expect(planned?.map { $0["planned"] } == ["created", "unchanged", "updated", "unchanged"])
        #expect(planned?.first?["place"] == "a.yaml:1")
        #expect(
            Self.outcome.plannedText(colours: false).hasSuffix("\n2 of 4 objects would change; nothing was applied\n"))
    }
}
