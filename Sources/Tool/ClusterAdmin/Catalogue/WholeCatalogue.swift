import AdminWire
import Catalogue
import Console
import Core
import KhoClient
import Records

/// Every object of a cluster's catalogue, as the documents that `kho apply` takes.
package struct WholeCatalogue: Equatable, Sendable {
    /// The objects by kind, and within a kind in the order of their making.
    package var objects: [ObjectChange]

    /// A line for each object that none of the changes names.
    package func lines(notNamedBy changes: [ObjectChange]) -> [ChangeLine] {
        let named = Set(changes.map(\.objectName))
        let idle = Set(idleAgreements)
        let exported = objects.filter { $0.kind != .agreement || !idle.contains($0.code) }
        return exported.filter { !named.contains($0.objectName) }.map {
            ChangeLine(
                kind: $0.kind.name, code: $0.code, change: "= \($0.kind.name)", effect: "", detail: "no file names it")
        }
    }

    /// The codes of the agreements for systems that have all rights anyway. No cluster would take them as new ones.
    package var idleAgreements: [String] {
        let datasets = objects.filter { $0.kind == .dataset }.map { ($0.code, $0.document.text("owner")) }
        let owners = Dictionary(datasets) { first, _ in first }
        let limited = Set(objects.filter { $0.document["limited"] == true }.map(\.code))
        return objects.filter { object in
            guard object.kind == .agreement, object.document["state"] != "revoked" else { return false }
            let agreement = SeenAgreement(object.document)
            let reachesLimited =
                object.document["consumerAgency"] != nil
                && limited.contains { $0.hasPrefix(object.document.text("consumerAgency") + "/") }
            return agreement.group == nil && agreement.consumerAgency == owners[agreement.dataset] && !reachesLimited
                && !limited.contains(object.document.text("consumer"))
        }.map(\.code)
    }

    /// The objects of a kind as the documents of a file.
    package func documents(of kind: ObjectKind) -> [Document] {
        let idle = Set(kind == .agreement ? idleAgreements : [])
        let documents = objects.filter { $0.kind == kind && !idle.contains($0.code) }.map { object in
            let withdrawn = object.withdrawn.map { [Document.Member(Withdrawn.key, $0)] } ?? []
            return ObjectFile.written(.object((object.document.removing("meta").members ?? []) + withdrawn), kind: kind)
        }
        guard kind == .dataset else { return documents }
        let agreements = Dictionary(grouping: self.documents(of: .agreement)) { $0["dataset"]?.string }
        return documents.map { DeletedField.declared(in: $0, for: agreements[$0["code"]?.string] ?? []) }
    }
}

extension ObjectChange {
    /// What the `meta` of a cluster's object says is withdrawn, as a file has it.
    fileprivate var withdrawn: Document? {
        guard let meta = document["meta"] else { return nil }
        let end = TimestampText.parse(meta["pause"]?["until"]?.string ?? "")
        return Withdrawn.document(ofMeta: end ?? .max <= WallClock.now() ? meta.removing("pause") : meta)
    }
}

extension [ObjectChange] {
    /// Leaves out `withdrawn` where a cluster below level 8, which cannot read it, has as much. Such a cluster can
    /// then be compared with its export.
    package mutating func dropWithdrawn(heldBy administration: Administration) async throws(CommandError) {
        guard contains(where: { $0.document[Withdrawn.key] != nil }),
            try await administration.call(.nodeStatus).identity.level ?? 0 < Level.eight.rawValue
        else { return }
        let objects = try await WholeCatalogue(administration, withMeta: true).objects
        let held = Dictionary(objects.map { ($0.objectName, $0.withdrawn ?? .null) }) { first, _ in first }
        for index in indices {
            guard let own = held[self[index].objectName], let asked = self[index].document[Withdrawn.key]?.members,
                asked.allSatisfy({ member in
                    member.value.array?.allSatisfy { own[member.name]?.array?.contains($0) == true }
                        ?? (own[member.name] == member.value)
                })
            else { continue }
            self[index].document = self[index].document.removing(Withdrawn.key)
        }
    }
}

extension WholeCatalogue {
    /// The objects of a catalogue that is at hand.
    package init(_ catalogue: Catalogue) {
        objects = ObjectKind.allCases.flatMap { kind in
            catalogue.documents(of: kind).map { ObjectChange(kind: kind, document: $0) }
        }
    }

    /// Reads one version of the catalogue.
    ///
    /// - Parameter withMeta: whether `objects` have the member `meta`. A file gets of it what is withdrawn.
    package init(_ administration: Administration, withMeta: Bool = false) async throws(CommandError) {
        objects = try await administration.readingOneVersion { node throws(CommandError) in
            var held: Int64?
            var objects: [ObjectChange] = []
            for kind in ObjectKind.allCases {
                var request = ListRequest(kind: kind.name, meta: withMeta)
                request.holds = held == nil
                request.held = held
                let list = try await node.pages(of: request)
                held = list.held
                objects += list.objects.map { ObjectChange(kind: kind, document: $0) }
            }
            return objects
        }
    }
}
