/// The request of the steward method `dataset.undo`: what an undo is about to write.
package struct UndoNotice: AdminObject {
    /// The dataset's code.
    package var dataset: String = ""
    /// The log index of the first write that is taken back.
    package var since: Int64 = 0
    /// That of the last one.
    package var until: Int64 = 0
    /// The number of records to write or delete.
    package var records: Int64 = 0

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.text("dataset", &dataset)
        coder.required("since", &since)
        coder.required("until", &until)
        coder.required("records", &records)
    }
}
