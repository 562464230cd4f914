import Core
import Records
import Testing

@testable import KhoClient
@testable import Wire

extension ClientTests {
    @Suite struct OrderAndGroupTests {
        private let naming = NamingNode()

        /// What happens after the first batch of an ordered scan.
        enum Event: CaseIterable { case connectionLost, otherChange, refusedOnce, tokenEnded, namesMoved }

        @Test(arguments: Event.allCases) func anOrderedScanGoesOnByItsTokenOrFails(_ event: Event) async throws {
            let scans = Shared(0)
            try await naming.run { [naming] seen, connection in
                guard seen.opcode == .scan else { return }
                let number = scans.change {
                    $0 += 1
                    return $0
                }
                switch number == 2 ? event : nil {
                case .connectionLost: return connection.drop()
                case .otherChange: naming.catalogue.change { $0.policy = 4 }
                case .refusedOnce: return connection.send(WireError(.internal), seen.stream)
                case .tokenEnded: return connection.send(WireError(.invalidToken), seen.stream)
                case .namesMoved: naming.movePhone()
                case nil: break
                }
                let name = number == 1 ? "z" : "a"
                let rows = [ScanBatch.Row(key: key(name), record: record(name))]
                connection.send(ScanBatch(info: naming.info, rows: rows, progress: .paused, token: [7]), seen.stream)
            } _: { client, node in
                var records = client.dataset("danh-ba").scan(order: "phone DESC", limit: 2).makeAsyncIterator()
                var found: [String] = []
                for _ in 0..<2 {
                    do throws(KhoError) { found.append(try await records.next()?.key ?? "end") } catch {
                        found.append(error == .orderedScanEnded ? "ended" : "error")
                    }
                }
                if event == .refusedOnce { found.append(try await records.next()?.key ?? "end") }
                let expected: [Event: [String]] = [
                    .refusedOnce: ["z", "error", "a"], .tokenEnded: ["z", "ended"], .namesMoved: ["z", "ended"],
                ]
                #expect(found == expected[event] ?? ["z", "a"])
                for scan in try node.seen(.scan).dropFirst().map({ try $0.message(Scan.self) }) {
                    #expect(scan.token == [7] && scan.selection.from == [] && scan.order == "phone DESC")
                    #expect(scan.limit == 1)
                }
            }
        }

        @Test func groupsAreAddedUpAndBeginAnewWhenTheirTokenEnds() async throws {
            let found: [[Value]] = [[.string("x")], [], [.null, .string("b")], [], [.string("a"), .string("b")]]
            let steps = Shared(0)
            try await naming.run { [naming] seen, connection in
                let step = steps.change {
                    $0 += 1
                    return $0
                }
                guard step != 2 else { return connection.send(WireError(.invalidToken), seen.stream) }
                let groups = found[step - 1].map { Counted.Group(value: $0, records: 3) }
                connection.send(
                    Counted(info: naming.info, records: 0, token: step == 5 ? [] : [1], groups: groups), seen.stream)
            } _: { client, node in
                let groups = try await client.dataset("danh-ba").countBy("note")
                #expect(groups.map(\.value) == [.null, .string("a"), .string("b")])
                #expect(groups.map(\.records) == [3, 3, 6])
                let asked = try node.seen(.count).map { try $0.message(Count.self) }
                #expect(asked.map(\.token) == [[], [1], [], [1], [1]] && asked.allSatisfy { $0.group == "note" })
            }
        }

        @Test func aNodeThatLacksAFeatureGetsNoRequest() async throws {
            let node = try await ScriptedNode.start(.init(features: Feature.all & ~Feature.orderAndGroups))
            let client = try client(node)
            let error = await #expect(throws: KhoError.self) { try await client.countBy("phone", in: dataset) }
            #expect(error?.description.contains(/^KHO-1010.*truy-van-1.*upgrade/) == true)
            #expect(node.seen.isEmpty)
            client.close()
            await node.stop()
        }

        @Test func aClusterThatAwaitsItsUpgradeNamesTheRemedy() async throws {
            let node = try await ScriptedNode.start(.init(binds: false, bindRefusal: .awaitsUpgrade))
            let client = try client(node)
            let error = await #expect(throws: KhoError.self) { try await client.probe(.linearizable) }
            #expect(error?.awaitsUpgrade == true)
            #expect(error?.description.contains("kho cluster upgrade") == true)
            client.close()
            await node.stop()
        }

        @Test func aDuplicateNamesItsFieldAndIsFinalAfterALostAttempt() async throws {
            try await naming.run { seen, connection in
                guard seen.connection > 0 else { return connection.drop() }
                var refusal = WireError.duplicate
                (refusal.operation, refusal.field) = (0, FieldID(1))
                connection.send(refusal, seen.stream)
            } _: { client, _ in
                let error = await #expect(throws: KhoError.self) {
                    try await client.dataset("danh-ba").put("a", ["phone": "1"])
                }
                #expect(error?.isDuplicate == true && error?.description.contains("danh-ba.phone") == true)
            }
        }
    }
}
