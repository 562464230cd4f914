import Access
import Catalogue
import Core
import LMDB
import Records

/// Checks the codes of an operation against their lists.
extension Applier {
    /// The first field that gets a value which is no current code of its list. A record may keep the code that it has.
    func codeNotListed(
        _ operation: EncodedOperation, in bytes: RawSpan, over old: RecordView?, _ target: WriteTarget,
        at time: LogTime, _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> FieldID? {
        guard !target.codeLists.isEmpty else { return nil }
        var last: EncodedOperation.Field?
        while let field = operation.field(after: last, in: bytes) {
            last = field
            guard !field.isNull, let list = target.codeLists.first(where: { $0.field == field.id })?.list else {
                continue
            }
            let code = bytes.extracting(field.content)
            if try isCurrent(code, in: list, target, at: time, transaction) { continue }
            // To a writer that is not shown the field, that would confirm a guess.
            guard target.level.answersQuestions, let old, let slot = old.slot(of: field.id), !slot.isNull,
                old.content(slot).order(code) == 0,
                target.plan.mask(of: old, for: target.plan.lookup)?.contains(field.id) == true
            else { return field.id }
        }
        return nil
    }

    /// Whether the code is a key of the list and not retired, as far as the writer sees the list: a code that is hidden
    /// from it is none, or writes would tell of a dataset that it may not read.
    private func isCurrent(
        _ code: RawSpan, in list: DatasetID, _ target: WriteTarget, at time: LogTime,
        _ transaction: borrowing WriteTransaction
    ) throws(StoreError) -> Bool {
        guard code.byteCount <= Limits.recordKeyBytes, let codes = catalogue.dataset(list),
            let record = try stored(RecordKey(list, code), list, transaction), !codes.successors.isRetired(code)
        else { return false }
        if AccessPlan.showsEverybody(codes, level: target.level) { return true }
        let plan =
            target.purpose == .step
            ? target.plan
            : plans.plan(principal: target.plan.principal, dataset: list, in: catalogue, at: time, level: target.level)
        guard let plan else { return false }
        return plan.withoutDatasetPause.shows(record)
    }
}
