import AdminWire
import Console
import Core
import KhoClient
import Localization

/// How changes of the catalogue are shown.
extension ChangeOutcome {
    /// Losses of data and new rights, which somebody must not overlook.
    private static let emphasis: @Sendable (String, Document) -> Emphasis? = { member, value in
        guard member == "effect" else { return nil }
        switch value {
        case "LOSES DATA": return .bad
        case "SHOWS MORE", "STOPS LOGGING": return .warning
        default: return nil
        }
    }

    /// The columns of a table of changes.
    package static let lineColumns: [Table.Column] = [
        .init("KIND", "kind", .words), .init("CODE", "code"), .init("CHANGE", "change", .words),
        .init("EFFECT", "effect", .words),
        .init("DETAIL", "detail", shown: sentence),
    ]

    /// The detail of a line, if it is a sentence of Kho's. For `~ name`, `- purpose` and the like it is a user's value.
    private static let sentence: @Sendable (Document) -> String? = { line in
        guard let change = line["change"]?.string, let detail = line["detail"]?.string, !detail.isEmpty else {
            return nil
        }
        let isValue = !change.hasPrefix("=") && change.split(separator: " ").count == 2 && !change.hasSuffix(" changes")
        return isValue ? nil : detail
    }

    /// The differences, with a line added for each changed object that has none, such as a new one.
    var differences: [ChangeLine] {
        let named = Set(lines.map(\.objectName))
        let marks = ["created": "+ new", "updated": "~ changed", "deleted": "- deleted"]
        let others = objects.map(\.result).filter { $0.isChanged && !named.contains($0.objectName) }
        return lines
            + others.map {
                ChangeLine(kind: $0.kind, code: $0.code, change: marks[$0.effect] ?? $0.effect, effect: "", detail: "")
            }
    }

    /// The nodes' warnings. A warning that repeats a line is prefixed with the name of its object.
    package var warnings: [String] {
        let linesByName = Dictionary(grouping: lines, by: \.objectName)
        return objects.map(\.result).flatMap { object -> [String] in
            let name = object.objectName
            let kept = linesByName[name, default: []].map { "\($0.change.dropFirst(2)): \($0.detail)" }
            return (object.warnings ?? []).map { kept.contains($0) ? "\(name): \($0)" : $0 }
        }
    }

    /// The warnings that no line repeats, for an output that shows all lines.
    package var warningsBesideLines: [String] {
        let shown: Set<String> = Set(lines.map { "\($0.change.dropFirst(2)): \($0.detail)" })
        return objects.flatMap { $0.result.warnings ?? [] }.filter { !shown.contains($0) }
    }

    /// The answer of `kho diff`.
    package var difference: Report {
        Report(
            schema: "kho.diff/1",
            body: ["differs": .bool(differs), "objects": .array(objects.map(\.row)), "lines": differences.document],
            rows: "lines",
            columns: Self.lineColumns, emphasis: Self.emphasis)
    }

    /// The answer of a command that changes objects, for programs.
    package var applied: Report {
        var report = CatalogueReports.applied(objects.map(\.row))
        report.body = .object((report.body.members ?? []) + [.init("lines", lines.document)])
        return report
    }

    /// The answer of a dry run, for programs: nothing is applied, and `planned` says what would be.
    package var planned: Report {
        var planned = self
        planned.objects = objects.map { object in
            let members = (object.row.members ?? []).map { $0.name == "effect" ? .init("effect", "not applied") : $0 }
            return Object(
                result: object.result, row: .object(members + [.init("planned", .string(object.result.effect))]))
        }
        planned.lines = differences
        return planned.applied
    }

    /// The answer of a command that changed objects, for people: what changed, then what was lost by it or is shown to
    /// more. Objects that stay as they are only count.
    package func appliedText(colours: Bool) -> String {
        var out = ""
        let changed = objects.filter(\.result.isChanged).map(\.row)
        if !changed.isEmpty { out += CatalogueReports.applied(changed).table(colours) }
        let rest = objects.count - changed.count
        if rest > 0 { out += Localization.current.lines("\(ClusterStatus.counted(rest, "object")) unchanged\n") }
        if requests > 1 {
            let most = HumanText.grouped(ChangeLimits.changes)
            out += Localization.current.lines(
                "applied in \(requests) steps, each as a whole: one takes \(most) objects and 1 MiB\n")
        }
        let consequences = lines.filter { !$0.effect.isEmpty }
        if !consequences.isEmpty { out += "\n" + Self.table(consequences, colours) }
        return out
    }

    /// The answer of a dry run, for people: the same lines as `kho diff`.
    package func plannedText(colours: Bool) -> String {
        let differences = differences
        let count = ClusterStatus.counted(objects.count, "object")
        guard !differences.isEmpty else { return Localization.current.lines("\(count) unchanged\n") }
        return Self.table(differences, colours)
            + Localization.current.lines("\(changed) of \(count) would change; nothing was applied\n")
    }

    private static func table(_ lines: [ChangeLine], _ colours: Bool) -> String {
        Table(columns: lineColumns, rows: lines.map(\.document), emphasis: emphasis).rendered(colours: colours)
    }
}

extension Report {
    fileprivate func table(_ colours: Bool) -> String {
        rendered(.table, on: Terminal(outputIsTerminal: colours, allowsColour: colours))
    }
}

extension ChangeOutcome {
    /// Says how to watch the build of the indexes that existing datasets have got.
    package func tellBuilds() {
        let updated = objects.map(\.result).filter { $0.kind == "dataset" && $0.effect == "updated" }
        let indexed = Set(lines.filter { $0.change.hasPrefix("+ index ") }.map(\.objectName))
        for dataset in updated where indexed.contains(dataset.objectName) {
            StandardStreams.note(
                "new indexes are built in the background; kho index list \(dataset.code) shows how far")
        }
    }
}
