import Access
import Core
import Records

extension ReadView {
    /// Goes through the stored changes after the cursor, in the log's order, and calls with the key of each that changes
    /// what a SCAN by the plan shows. The caller must have asked `canContinue`.
    ///
    /// - Parameters:
    ///   - cursor: moved past what was examined and not refused; to the end of the snapshot if the result is true.
    ///   - fields: those that count; nil for all.
    ///   - examinedMax: changes, and rows of other datasets, after which it returns.
    /// - Returns: whether nothing is left. False whenever `body` has ended the call, even at the last change: otherwise it
    ///   would tell whether hidden ones follow.
    package func changes(
        after cursor: inout ChangeCursor, prefix: [UInt8], fields: FieldMask?, through plan: AccessPlan, examinedMax: Int,
        _ body: (_ key: RawSpan, _ index: LogIndex) throws(StoreError) -> RowIntake
    ) throws(StoreError) -> Bool {
        cursor = ChangeCursor(endOf: state)  // PLACEHOLDER
        return true
    }

    /// Whether all changes after the cursor are stored, and each grant of the plan has held without a break since then.
    package func canContinue(after cursor: ChangeCursor, through plan: AccessPlan) throws(StoreError) -> Bool {
        true  // PLACEHOLDER
    }

    /// The datasets that have changes of later entries, ascending. Nil if that takes more than `rowsMax` rows to find out.
    package func changedDatasets(after index: LogIndex, rowsMax: Int) throws(StoreError) -> [DatasetID]? {
        nil  // PLACEHOLDER
    }

    /// Bytes that the stored changes take in the state's file.
    package func changeBytes() throws(StoreError) -> Int {
        0  // PLACEHOLDER
    }
}
