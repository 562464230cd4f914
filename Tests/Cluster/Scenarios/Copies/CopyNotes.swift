import KhoClient

/// What the writers, the administrator and the consumers of a `CopyRun` did and were told.
package struct CopyNotes: Sendable {
    /// A record's values by the names of their fields.
    package typealias Values = [String: String]
    package typealias Copy = [String: Values]

    package struct Write: Sendable {
        let kind: WriteOperation.Kind
        let key: String
        let values: Values

        package init(_ kind: WriteOperation.Kind, _ key: String, _ values: Values = [:]) {
            (self.kind, self.key, self.values) = (kind, key, values)
        }
    }

    /// An answer to WATCH.
    package struct Answer: Sendable {
        let index: UInt64
        let policyIndex: UInt64
        let begins: Bool
        /// The rows. One without values is a key alone.
        let rows: [(key: String, values: Values?)]
        let isWhole: Bool
        /// A SCAN right after it, by the same principal.
        package var scan: (index: UInt64, records: Copy)?

        package init(
            index: UInt64, policyIndex: UInt64, begins: Bool, rows: [(key: String, values: Values?)], isWhole: Bool
        ) {
            (self.index, self.policyIndex) = (index, policyIndex)
            (self.begins, self.rows, self.isWhole) = (begins, rows, isWhole)
        }

        /// Whether it is whole, and the SCAN was answered at the same index.
        var hasScan: Bool { isWhole && scan?.index == index }
    }

    package struct Consumer: Sendable {
        let name: String
        let isOwner: Bool
        let prefix: String
        package var answers: [Answer] = []

        package init(_ name: String, isOwner: Bool = false, prefix: String = "") {
            (self.name, self.isOwner, self.prefix) = (name, isOwner, prefix)
        }
    }

    /// What took effect, by the index of its entry.
    package var writes: [UInt64: [Write]] = [:]
    /// The rights, in the order of their entries.
    package var rights: [(index: UInt64, right: CopyRight)] = []
    package var consumers: [Consumer] = []

    package init() {}

    /// What each consumer must have been through for the run to prove something.
    package var shortfalls: [String] {
        consumers.flatMap { consumer in
            let answers = consumer.answers
            let changes = answers.filter { !$0.begins }
            var wanted = [
                ("whole answers with changes", changes.count { $0.isWhole && !$0.rows.isEmpty }, 5),
                ("keys told alone", changes.reduce(0) { $0 + $1.rows.count { $0.values == nil } }, 5),
                ("scans at the index of a whole answer", answers.count(where: \.hasScan), 1),
            ]
            if !consumer.isOwner {
                wanted.append(("answers after a right had gone and come back", returns(answers), 1))
            }
            return wanted.filter { $0.1 < $0.2 }.map { "\(consumer.name) had \($0.1) \($0.0), not \($0.2)" }
        }
    }

    /// Answers under the same right as the one before, with another right in between.
    private func returns(_ answers: [Answer]) -> Int {
        zip(answers, answers.dropFirst()).count {
            $0.policyIndex != $1.policyIndex && right(at: $0.policyIndex) == right(at: $1.policyIndex)
        }
    }

    func right(at index: UInt64) -> CopyRight? { rights.last { $0.index <= index }?.right }
}
