import Core

/// What each query node is asked about its own files: the lines of one record, or else sums. The asking node has judged
/// the right, so the question names only what may be told.
package struct LogQuestion: AdminObject {
    /// A dataset, and the day on which it got its code.
    package struct Subject: AdminObject {
        package var code: String = ""
        package var since: Int64 = 0

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("code", &code)
            coder.required("since", &since)
        }
    }

    package var datasets: [Subject] = []
    /// Days since 1970. Without a first one, the period begins with the oldest day that the node keeps.
    package var firstDay: Int64?, lastDay: Int64 = Int64(Int32.max)
    /// `ReaderSums.Parts`.
    package var parts: Int64 = 0
    /// With these, as in `LogQuery`, it asks for lines of its only dataset.
    package var key: String?, consumer: String?, agreement: String?
    /// How long the asking node waits.
    package var milliseconds: Int64 = 7_000

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("datasets", &datasets)
        coder.optional("firstDay", &firstDay)
        coder.required("lastDay", &lastDay)
        coder.required("parts", &parts)
        coder.optional("key", &key)
        coder.optional("consumer", &consumer)
        coder.optional("agreement", &agreement)
        coder.required("milliseconds", &milliseconds)
    }
}
