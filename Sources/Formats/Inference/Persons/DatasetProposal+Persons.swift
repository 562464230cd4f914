import Records

extension DatasetProposal {
    /// Sets the sensitivities and `person`, and gives the reasons.
    ///
    /// - Parameters:
    ///   - names: the name of each column.
    ///   - key: the columns of which the key is made.
    mutating func classify(by subject: TableSubject, names: [String], key: [Int]) {
        for index in subject.columns.indices {
            let (sensitivity, reason) = subject.verdict(index)
            if let field = fields.firstIndex(where: { $0.name == names[index] }) {
                fields[field].sensitivity = sensitivity
            }
            if key.contains(index) { keySensitivity = max(keySensitivity, sensitivity) }
            if let reason { remarks[names[index], default: []].append(Remark(text: reason)) }
        }
        if keySensitivity >= .personal {
            let parts: String = key.filter { subject.verdict($0).sensitivity >= .personal }.map { names[$0] }
                .joined(separator: ", ")
            warnings.append(
                """
                the key has personal data (\(parts)), and whoever sees a record sees its key; --key-columns chooses \
                another
                """)
            remarks[keyName, default: []].append(
                Remark(text: "The key has personal data. Whoever sees a record sees its key."))
        }
        switch subject.finding {
        case let .persons(index):
            subjectNotes = [
                "The column \(names[index]) shows that the rows are about persons.",
                "So each field is personal, unless its comment gives a reason against that.",
            ]
            choosePerson(among: subject.citizenNumbers.map { names[$0] })
        case let .things(index):
            subjectNotes = [
                "The rows are about what \(names[index]) names, and not about persons.",
                subject.hasRoles
                    ? "They name a person too, so a field is internal only if its title is about the thing."
                    : Self.internalNote,
            ]
        case let .groups(index):
            subjectNotes = ["The rows are about groups, because \(names[index]) has statistics.", Self.internalNote]
        case .unknown: break
        }
    }

    /// Removes the quoted cells from all remarks, if the table or one of these cells points to a person.
    mutating func removeValues(of subject: TableSubject) {
        let isHarmless: Bool = remarks.values.joined().flatMap(\.samples).allSatisfy {
            ValueMeaning.all(of: $0).isDisjoint(with: ValueMeaning.identifying)
        }
        if subject.mayShowValues, isHarmless { return }
        remarks = remarks.mapValues { $0.map { Remark(text: $0.text) } }
    }

    private static let internalNote: String = "So fields are internal. Make each one personal that describes a person."

    /// The catalogue takes only the key or a text as `person`.
    private mutating func choosePerson(among numbers: [String]) {
        let usable: [String] = numbers.filter { name in
            name == keyName || fields.contains { $0.name == name && $0.kind == .string }
        }
        person = usable.first
        guard person != nil else {
            return subjectNotes.append(
                "A search by person skips this dataset. Set person if a text field has the citizen's own number."
            )
        }
        subjectNotes.append(
            "person names the citizen's number, by which a search finds a person's records and their reads.")
        guard usable.count > 1 else { return }
        let others: String = usable.dropFirst().joined(separator: ", ")
        subjectNotes.append("Check person: a search does not find the numbers in \(others).")
    }
}
