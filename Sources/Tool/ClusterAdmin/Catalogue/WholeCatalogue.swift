import AdminWire
import Catalogue
import Console
import KhoClient

/// Every object of a cluster's catalogue, as the documents that `kho apply` takes.
package struct WholeCatalogue: Equatable, Sendable {
    /// The objects by kind, and within a kind in the order of their making.
    package var objects: [ObjectChange]

    /// A line for each object that none of the changes names.
    package func lines(notNamedBy changes: [ObjectChange]) -> [ChangeLine] {
        let named = Set(changes.map(\.objectName))
        return objects.filter { !named.contains($0.objectName) }.map {
            ChangeLine(
                kind: $0.kind.name, code: $0.code, change: "= \($0.kind.name)", effect: "", detail: "no file names it")
        }
    }

    /// The objects of a kind as the documents of a file.
    package func documents(of kind: ObjectKind) -> [Document] {
        let documents = objects.filter { $0.kind == kind }.map { ObjectFile.written($0.document, kind: kind) }
        guard kind == .dataset else { return documents }
        let agreements = Dictionary(grouping: self.documents(of: .agreement)) { $0["dataset"]?.string }
        return documents.map { DeletedField.declared(in: $0, for: agreements[$0["code"]?.string] ?? []) }
    }
}

extension WholeCatalogue {
    /// How often the catalogue is read before it counts as never at rest.
    private static let readingsMax = 5

    /// The objects of a catalogue that is at hand.
    package init(_ catalogue: Catalogue) {
        objects = ObjectKind.allCases.flatMap { kind in
            catalogue.documents(of: kind).map { ObjectChange(kind: kind, document: $0) }
        }
    }

    /// Reads one kind after the other.
    package init(_ administration: Administration) async throws(CommandError) {
        var objects: [ObjectChange] = []
        for kind in ObjectKind.allCases {
            do throws(CommandError) {
                let documents = try await administration.call(.catalogueList, ListRequest(kind: kind.name))
                objects += documents.map { ObjectChange(kind: kind, document: $0) }
            } catch {
                // Nodes of earlier releases do not know these kinds.
                let newer: [ObjectKind] = [.issuer, .revocation, .rules]
                guard newer.contains(kind), error.number == ErrorCode.invalidRequest.rawValue else { throw error }
            }
        }
        self.init(objects: objects)
    }

    /// Reads until two readings agree, so that no object names one that was made between two kinds.
    package static func atRest(_ administration: Administration) async throws(CommandError) -> WholeCatalogue {
        var last = try await WholeCatalogue(administration)
        for _ in 1..<readingsMax {
            let next = try await WholeCatalogue(administration)
            if next == last { return next }
            last = next
        }
        throw CommandError(
            ErrorCode.unavailable.rawValue, "the catalogue kept changing while it was read",
            remedy: "repeat the command", status: .tryAgain)
    }
}
