import Core
import Testing

@testable import Catalogue

/// Finding objects by their codes and parties.
@Suite struct LookupTests {
    private static let agencies: [String] = ["a", "b", "k"]
    private static let codes: [String] = ["sys", "houses", "k", "m", "n"]

    @Test(arguments: [Level.first, .newest], 1...UInt64(4))
    func aLookupFindsWhatASearchFinds(level: Level, seed: UInt64) throws {
        var (world, random) = (try World(), SeededRandom(seed: seed))
        world.catalogue.raise(to: level, at: LogIndex(1))
        func pick<Choice>(_ all: [Choice]) -> Choice { all[Int.random(in: all.indices, using: &random)] }
        var effects: [CatalogueResult.Effect] = []
        for _ in 0..<300 {
            let (agency, code) = (pick(Self.agencies), Document.string(pick(Self.codes)))
            let kind: ObjectKind = pick([.agency, .principal, .dataset, .agreement, .agreement, .agreement])
            let verb: CatalogueChange.Verb = pick([.apply, .apply, .apply, .apply, .revoke, .delete])
            let isWithAgency: Bool = pick([true, false])
            let terms: Document = [
                "code": code, "dataset": pick(["houses", "k"]),
                "consumer": isWithAgency ? .null : .string("\(agency)/\(pick(Self.codes))"),
                "consumerAgency": isWithAgency ? .string(agency) : .null,
            ]
            let document: Document =
                switch (kind, verb) {
                case (.principal, _): ["code": code, "agency": .string(agency)]
                case (.dataset, .apply): World.houses(["code": code])
                case (.agreement, .apply): World.agreement(terms)
                default: ["code": code]
                }
            guard let result = try? world.change(kind, document, verb: verb) else { continue }
            effects.append(result.effect)
            compare(world.catalogue)
        }
        compare(try Catalogue(loading: world.entries, level: level))
        #expect(effects.contains(.updated) && effects.contains(.deleted) == (level != .first))
    }

    private func compare(_ all: Catalogue) {
        for code in Self.codes {
            #expect(all.agency(code: code) == all.agencies.first { $0.code == code })
            #expect(all.dataset(code: code) == all.datasets.first { $0.code == code })
            #expect(all.agreement(code: code) == all.agreements.first { $0.code == code })
        }
        for agency in all.agencies {
            let own: [Principal] = all.principals.filter { $0.agency == agency.id }
            #expect(all.principals(of: agency.id) == own)
            for code in Self.codes {
                #expect(all.principal(agency: agency.id, code: code) == own.first { $0.code == code })
            }
        }
        for dataset in all.datasets {
            let about: [Agreement] = all.agreements.filter { $0.dataset == dataset.id }
            #expect(all.agreements(about: dataset.id) == about)
            for one in all.principals {
                let own = about.filter { $0.consumer == .principal(one.id) || $0.consumer == .agency(one.agency) }
                #expect(all.agreements(of: one, about: dataset.id) == own)
            }
        }
    }

    @Test func aKindIsFilledToItsLimit() throws {
        var world = try World()
        for number in world.catalogue.agencies.count..<Limits.catalogueObjects {
            try world.change(.agency, ["code": .string("a\(number)")])
        }
        #expect(throws: CatalogueError.self) { try world.change(.agency, ["code": "further"]) }
        #expect(try world.change(.agency, ["code": "a99999", "name": "Last"]).effect == .updated)
    }
}
