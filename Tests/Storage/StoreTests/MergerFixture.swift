import Access
import Catalogue
import Core
import Records

@testable import Store

/// The small world with codes that can be merged.
extension Fixture {
    /// With these units, and the house `hCODE` in each.
    static func withHouses(in codes: [String], at level: Level = .newest) throws -> Fixture {
        let world = try Fixture.world(at: level)
        for code in codes {
            try world.send(world.put("units", code, []))
            try world.send(world.house("h" + code, in: code))
        }
        return world
    }

    func house(_ key: String, in code: String, _ condition: WriteCondition = .none) throws -> WriteOperation {
        try put("houses", key, [(1, .string("Một")), (2, .string(code))], condition)
    }

    /// Gives `b/sys` an agreement on `houses`.
    func allow(_ actions: Document, _ fields: Document = "*", where rows: Document = .null, code: Document = "g") throws
    {
        try edit(
            .agreement,
            [
                "code": code, "dataset": "houses", "consumer": "b/sys", "purpose": "p", "actions": actions,
                "fields": fields, "where": rows, "recordsADay": actions.array?.contains("match") == true ? 100 : .null,
            ])
    }

    /// Why the operation would be refused; nil if it would not. Changes nothing, since a second one has no key.
    func trial(of operation: WriteOperation, as path: String = "b/sys") throws -> Rejection? {
        let outcome = try write([operation, put("houses", "", [], kind: .delete)], as: path)
        guard case .rejected(let rejection)? = outcome else { throw Refused(outcome: outcome) }
        return rejection.operation == 1 ? nil : rejection
    }
}

extension ReadView {
    /// The answer to a MATCH; nil if the plan does not allow the question.
    func answer(
        _ values: [(name: String, text: String)], about key: [UInt8], through plan: AccessPlan
    ) throws(StoreError) -> Bool? {
        guard let dataset = catalogue.dataset(plan.dataset),
            let question = try? MatchQuestion(values, about: dataset, through: plan)
        else { return nil }
        return try get(key, through: plan, for: question.action) { question.isAnswered(by: $0, under: question.grants) }
            ?? question.isAnsweredByNothing()
    }
}
