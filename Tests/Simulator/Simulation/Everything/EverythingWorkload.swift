import Catalogue
import Core
import Records
import Store

/// What clients ask for in a world with all features, besides `StewardsWorkload`: daily limits, marks that spend them,
/// unique indexes that replace each other, and a field that is deleted again and again.
enum EverythingWorkload {
    /// The next command; nil if it is the turn of `StewardsWorkload`.
    static func next(_ model: ModelState, _ dice: inout Dice) -> Command? {
        let now: Int64 = model.applied.time.milliseconds
        let live: [Policy.Agreement] = model.policy.agreements.filter { !$0.isOver(at: now) }
        switch dice.below(24) {
        case 0...2 where !live.isEmpty: return limit(dice.pick(live), model.usage, &dice)
        case 3 where !live.isEmpty: return StewardsWorkload.mark(model.usage, charging: dice.pick(live).code, &dice)
        case 4...7: return replacement(model.bulk, &dice)
        case 8...12: return removal(model, &dice)
        default: return nil
        }
    }

    /// Adds a field to `bulk`, writes records for one or two steps, and deletes the field. Some sweeps are overtaken
    /// by the next deletion.
    private static func removal(_ model: ModelState, _ dice: inout Dice) -> Command {
        let (bulk, hasExtra): (ModelBulk, Bool) = (model.bulk, model.policy.hasExtra)
        if hasExtra, !bulk.isFilled { return StewardsWorkload.fill(dice.pick([20, 150])) }
        // A dataset has only 255 numbers for fields.
        if !hasExtra, bulk.schemaVersion > 1, bulk.schemaVersion > 200 || dice.permille(700) {
            return .indexStep(index: StewardsWorkload.bulk.rawValue)
        }
        let name: Document = ["name": "name"]
        let extra: Document = ["name": "extra", "kind": "string", "sensitivity": "public"]
        let file: Document =
            hasExtra
            ? ["code": "bulk", "fields": [name], "removed": ["extra"]] : ["code": "bulk", "fields": [name, extra]]
        return StewardsWorkload.command(.init(kind: .dataset, document: file))
    }

    /// Sets a limit near what is charged, or removes it. Some approvals and files try to widen a steward's decision.
    private static func limit(_ agreement: Policy.Agreement, _ usage: ModelUsage, _ dice: inout Dice) -> Command {
        let charged: Int64 = Int64(usage.charged[agreement.code] ?? 0)
        let limit: Document = .int(max(1, charged + dice.pick([-1, 0, 1, 500, 2_000])))
        let code: Document = .string(agreement.code)
        if agreement.proposal != nil, agreement.state == .proposed || dice.permille(800) {
            return StewardsWorkload.act(.approve, [.init("code", code), .init("recordsADay", limit)], &dice)
        }
        let file: Document = ["code": code, "recordsADay": dice.permille(400) ? .null : limit]
        return StewardsWorkload.command(.init(kind: .agreement, document: file))
    }

    /// Mostly finishes a build before it lists another unique index, and writes names that may be taken meanwhile.
    private static func replacement(_ bulk: ModelBulk, _ dice: inout Dice) -> Command {
        if let listed = bulk.listed, listed.isUnique, !listed.isBuilt, dice.permille(850) {
            let writes: Bool = bulk.replaced != nil && dice.permille(600)
            return writes ? StewardsWorkload.bulkWrite(&dice) : .indexReady(listed.number)
        }
        let columns: Document = bulk.listed?.definition["fields"] == ["name"] ? ["fold(name)"] : ["name"]
        let file: Document = ["code": "bulk", "indexes": [["fields": columns, "unique": columns]]]
        return StewardsWorkload.command(.init(kind: .dataset, document: file))
    }
}
