import Access
import AdminWire
import Catalogue
import ClusterAdmin
import Console
import Core
import Records

/// How the catalogue changed between a restored moment and the end of the archive, in the words of `kho diff`.
package struct LaterChanges {
    package private(set) var lines: [ChangeLine] = []

    /// - Parameter time: the later catalogue's, by which agreements are in force.
    package init(from old: Catalogue, to new: Catalogue, at time: LogTime) {
        if old.level != new.level { add("cluster", new.clusterName, .init("~ level \(old.level)→\(new.level)")) }
        let removed: [ObjectChange] = WholeCatalogue(old).objects.filter {
            new.document(of: $0.kind, code: $0.code) == nil
        }
        for object in WholeCatalogue(new).objects + removed {
            let (kind, code): (ObjectKind, String) = (object.kind, object.code)
            let before: Document? = old.document(of: kind, code: code)
            let after: Document? = new.document(of: kind, code: code)
            if kind == .dataset, before != nil, after != nil, old.dataset(code: code)?.id != new.dataset(code: code)?.id
            {
                // It was deleted and made again.
                for change in ["- dataset", "+ dataset"] { add(kind.name, code, .init(change)) }
            } else if before != after {
                let effect: CatalogueResult.Effect = before == nil ? .created : after == nil ? .deleted : .updated
                let found: CatalogueDifference = .init(effect, of: kind, code, from: old, to: new, at: time)
                for line in found.lines.isEmpty ? [.init("~ changed")] : found.lines { add(kind.name, code, line) }
            }
            // No document has the states of an agreement's members, or its object's pause.
            if kind == .agreement, let earlier = old.agreement(code: code) {
                for member in new.agreement(code: code)?.memberStates ?? []
                where earlier[member: member.code].state != member.state {
                    add(
                        kind.name, code,
                        .init(
                            "~ member \(member.code) \(earlier[member: member.code].state.rawValue)→\(member.state.rawValue)"
                        ))
                }
            }
            let pauses: [String?] = [old, new].map { Self.pause(of: object, in: $0) }
            guard after != nil, pauses[0] != pauses[1] else { continue }
            if let period = pauses[0] { add(kind.name, code, .init("- pause", detail: period)) }
            if let period = pauses[1] { add(kind.name, code, .init("+ pause", detail: period)) }
        }
    }

    /// Drops the lines of the objects that the other does not name.
    package mutating func keep(objectsOf other: LaterChanges) {
        let named = Set(other.lines.map { [$0.kind, $0.code] })
        lines.removeAll { !named.contains([$0.kind, $0.code]) }
    }

    /// The lines as a table.
    package var report: Report {
        Report(schema: "kho.diff/1", body: ["lines": lines.document], rows: "lines", columns: ChangeOutcome.lineColumns)
    }

    private mutating func add(_ kind: String, _ code: String, _ line: CatalogueDifference.Line) {
        lines.append(
            ChangeLine(kind: kind, code: code, change: line.change, effect: line.effect.rawValue, detail: line.detail))
    }

    private static func pause(of object: ObjectChange, in catalogue: Catalogue) -> String? {
        let pause: Pause? =
            switch object.kind {
            case .dataset: catalogue.dataset(code: object.code)?.pauses.last
            case .agreement: catalogue.agreement(code: object.code)?.pauses.last
            default: nil
            }
        return pause.map { [$0.from, $0.until].map { TimestampText.write($0.milliseconds) }.joined(separator: " – ") }
    }
}
