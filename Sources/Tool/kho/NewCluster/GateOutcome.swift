import AdminWire
import Console
import Core
import Localization
import NodeFiles
import Records
import Recovery

/// What the gate has done to a new cluster's data, and which later changes it has left out.
struct GateOutcome {
    /// The number of records that were erased again.
    var erased: Int = 0
    /// Nil if the data was taken as it is.
    var repeated: RepeatedChanges?
    /// How the later catalogues differ from the source's.
    var later: [ChangeLine] = []
    /// How each of them differs from the new cluster's.
    var lacking: [LaterChanges] = []

    /// The files of `EarlierTerms`.
    var files: [EarlierTerms.File] { repeated?.files ?? [] }

    /// Prints the command's report with the gate's members, and then the gate's tables.
    ///
    /// - Parameter more: further members that only JSON and YAML have.
    func print(_ result: Report, with more: [Document.Member] = [], to output: OutputOptions) {
        var report = result
        let own: [Document.Member] = [
            .init("laterChanges", later.document), .init("repeatedChanges", .array(repeated?.rows ?? [])),
            .init("erased", .int(Int64(erased))),
        ]
        let members = more + own
        if output.output != .csv { report.body = .object((report.body.members ?? []) + members) }
        report.omittedInText.formUnion(members.map(\.name))
        output.print(report)
        for changes in lacking where !changes.lines.isEmpty {
            StandardStreams.warn("the restored catalogue lacks these later changes:")
            Self.show(changes.report, in: output)
        }
        if let repeated, !repeated.rows.isEmpty {
            StandardStreams.warn("these later withdrawals of rights are repeated; each command takes one back:")
            Self.show(repeated.report, in: output)
        }
        if !lacking.isEmpty {
            StandardStreams.warn("records that were deleted after this moment come back, unless they were erased")
        }
    }

    private static func show(_ report: Report, in output: OutputOptions) {
        let table = report.rendered(.table)
        if output.output == .table { StandardStreams.write(table) } else { StandardStreams.writeError(asItIs: table) }
    }
}
