import Core
import Records
import Testing

@testable import KhoClient
@testable import Wire

extension ClientTests {
    @Suite struct MatchTests {
        private let naming = NamingNode()

        init() { naming.catalogue.change { $0.names = [] } }

        private func sayYes(_ seen: ScriptedNode.Seen, _ connection: NodeConnection) {
            var info = naming.info
            info.disclosure = 99
            connection.send(Matched(info: info, isYes: true), seen.stream)
        }

        @Test func valuesTravelAsTextUnderNamesThatAreNotDescribed() async throws {
            try await naming.run(sayYes) { client, node in
                var people = client.dataset("danh-ba")
                people.context.caseNumber = "HS-1"
                let values: KhoFields = [
                    "a": "a\u{301}", "b": CalendarDate(year: 1990, month: 4, day: 30), "c": nil, "d": true, "e": -7,
                    "f": DecimalValue(unscaled: 12_500, scale: 3), "g": 100.0, "h": 1.5e20, "i": ["x", "y"],
                ]
                #expect(try await people.matchAnswer("e\u{301}", values) == (true, 99))
                let asked = try #require(node.seen(.match).first).message(Match.self)
                #expect(asked.key == Array("\u{E9}".utf8) && asked.preamble.context.caseNumber == "HS-1")
                let sent = asked.values.map { "\($0.name)=\($0.text)" }.joined(separator: " ")
                let expected = "a=\u{E1} b=1990-04-30 c= d=true e=-7 f=12.5 g=100 h=1.5e+20 i=x|y"
                #expect(sent.utf8.elementsEqual(expected.utf8), "\(sent)")
            }
        }

        @Test func anAnsweredQuestionIsNotRepeatedWhenFieldsChange() async throws {
            try await naming.run(sayYes) { client, node in
                let before = try await client.dataset("danh-ba").match("k", ["phone": "1"])
                naming.movePhone()
                let after = try await client.dataset("danh-ba").match("k", ["phone": "1"])
                #expect(before && after && node.seen(.match).count == 2)
            }
        }

        @Test func whatCannotBeAskedIsNotSent() async throws {
            let refused: [KhoFields] = [
                [:], ["a": Value.withheld], ["a": ["x|y"]], ["a": String(repeating: "x", count: 1_001)],
            ]
            try await naming.run(sayYes) { client, node in
                for values in refused {
                    await #expect(throws: KhoError.self) { try await client.dataset("danh-ba").match("k", values) }
                }
                #expect(node.seen(.match).isEmpty)
            }
        }

        @Test(arguments: [WireError.keyStopped, .caseRequired])
        func aRefusalIsNotRetried(_ refusal: WireError) async throws {
            try await naming.run({ $1.send(refusal, $0.stream) }) { client, node in
                let error = await #expect(throws: KhoError.self) {
                    try await client.dataset("danh-ba").match("k", ["a": "x"])
                }
                #expect(error?.isKeyStopped == (refusal.number == 4004))
                #expect(error?.isCaseRequired == (refusal.number == 3015))
                #expect(node.seen(.match).count == 1)
            }
        }
    }
}
