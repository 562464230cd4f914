import Core

/// Which agreements a list has. A member that is nil allows all.
package struct AgreementFilter: Sendable {
    /// Where the log's time is, seen from an agreement's first and last day.
    package enum Term: String, CaseIterable, Sendable { case past, current, future }

    /// The code of the dataset.
    package var dataset: String?
    /// `agency/system`; or an agency, for its own agreements and those of its systems. Expansions are among them.
    package var consumer: String?
    package var term: Term?

    package init(dataset: String? = nil, consumer: String? = nil, term: Term? = nil) {
        self.dataset = dataset
        self.consumer = consumer
        self.term = term
    }
}

extension Agreement {
    /// Whether its period is over, has begun, or lies ahead at this time of the log.
    package func term(at time: LogTime) -> AgreementFilter.Term {
        if let until, until <= time { return .past }
        if let from, time < from { return .future }
        return .current
    }
}

/// Lists that can be read in parts. They ascend by the objects' numbers, and a document is made when it is asked for.
extension Catalogue {
    /// An object's document, and the number after which its list goes on.
    package typealias Listed = (number: UInt32, document: Document)

    /// The objects of a kind whose numbers are greater than `number`.
    ///
    /// - Parameters:
    ///   - withMeta: whether a document has the member `meta`, if its object has something for it.
    ///   - filter: applies to agreements only, at `time`.
    package func list(
        of kind: ObjectKind, after number: UInt32 = 0, withMeta: Bool = false,
        filter: AgreementFilter = AgreementFilter(), at time: LogTime = .zero
    ) -> AnySequence<Listed> {
        func listed<Object: CatalogueObject>(
            _ objects: some Sequence<Object>, _ document: @escaping (Object) -> Document
        ) -> AnySequence<Listed> {
            AnySequence(objects.lazy.map { (number: $0.number, document: document($0)) })
        }
        switch kind {
        case .agency: return listed(agencies.after(number: number)) { document(of: $0) }
        case .principal: return listed(principals.after(number: number)) { document(of: $0) }
        case .issuer: return listed(issuers.after(number: number)) { document(of: $0) }
        case .revocation: return listed(revocations.after(number: number)) { document(of: $0) }
        case .rules: return listed([rules].compactMap(\.self).filter { $0.number > number }) { document(of: $0) }
        case .group:
            return listed(groups.after(number: number)) { document(of: $0).with(meta: withMeta ? $0.meta : nil) }
        case .dataset:
            return listed(datasets.after(number: number)) {
                document(of: $0, standsAlone: true).with(meta: withMeta ? $0.meta : nil)
            }
        case .agreement:
            let found = agreements(of: filter, after: number).lazy.filter { agreement in
                filter.term.map { $0 == agreement.term(at: time) } ?? true
            }
            return listed(found) { document(of: $0).with(meta: withMeta ? $0.meta : nil) }
        }
    }

    /// The deleted agencies whose names are remembered, as `list` gives the others.
    package func deletedAgencies(after number: UInt32) -> [Listed] {
        withdrawals.values.filter { $0.kind == .agency && $0.number > number }.sorted { $0.number < $1.number }
            .map { ($0.number, ["code": .string($0.code), "name": .string($0.agencyName)]) }
    }

    /// The agreements of the filter's dataset and consumer.
    private func agreements(of filter: AgreementFilter, after number: UInt32) -> AnySequence<Agreement> {
        let about = filter.dataset.flatMap { dataset(code: $0)?.id }
        var found: [Agreement]
        if let consumer = filter.consumer {
            found = principal(path: consumer).map { agreements(heldBy: .principal($0.id)) } ?? []
            if let agency = agency(code: consumer) { found = agreements(receivedBy: agency.id) }
            if filter.dataset != nil { found.removeAll { $0.dataset != about } }
        } else if filter.dataset != nil {
            found = about.map { agreements(about: $0) } ?? []
        } else {
            return AnySequence(agreements.after(number: number))
        }
        return AnySequence(found.drop { $0.number <= number })
    }

    /// The agreements and expansions of the agency and of its systems, in the order of their making.
    package func agreements(receivedBy agency: AgencyID) -> [Agreement] {
        let consumers: [Agreement.Consumer] = [.agency(agency)] + principals(of: agency).map { .principal($0.id) }
        return consumers.flatMap { agreements(heldBy: $0) }.sorted { $0.id < $1.id }
    }
}
