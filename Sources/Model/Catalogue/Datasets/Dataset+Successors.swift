import Core
import Records

extension Level {
    /// Whether entries are judged by these rules:
    /// - An agreement can have the action `match`, and `caseRequired`.
    /// - A code list can have `successors`, and a record can keep a code that is no longer current.
    /// - A writer that reads and writes all fields of some records can write them on a condition.
    package var answersQuestions: Bool { self >= .eight }
}

extension Dataset {
    /// The retired codes of a code list.
    package var successors: CodeSuccessors {
        get { care.successors }
        set { care.successors = newValue }
    }

    /// The member `successors`. A code that is its own successor is left out, so a whole table of a merger can be used.
    func successors(describedBy reader: DocumentReader) throws(CatalogueError) -> CodeSuccessors {
        guard let value = reader.value("successors") else { return CodeSuccessors() }
        guard let members = value.members, kind == .codeList || members.isEmpty else {
            throw CatalogueError(
                path: "successors", message: "expected a code list, and a map of retired codes to codes")
        }
        var pairs: [CodeSuccessors.Pair] = []
        var bytes = 0
        for member in members {
            let path = "successors." + member.name.shortened(toBytes: Limits.nameBytes)
            guard let successor = member.value.string else {
                throw CatalogueError(path: path, message: "expected one code; write it in quotation marks")
            }
            for code in [member.name, successor] {
                guard (1...Limits.recordKeyBytes).contains(code.utf8.count), TextRules.isStorable(code, at: .eight)
                else { throw CatalogueError(path: path, message: "no record can have such a key") }
            }
            guard !successor.utf8.elementsEqual(member.name.utf8) else { continue }
            pairs.append(CodeSuccessors.Pair(member.name, successor))
            bytes += 4 + member.name.utf8.count + successor.utf8.count
        }
        guard bytes <= Limits.successorBytes else {
            throw CatalogueError(path: "successors", message: "the codes have more than \(Limits.successorBytes) bytes")
        }
        guard let successors = CodeSuccessors(pairs) else {
            throw CatalogueError(
                path: "successors",
                message:
                    "each retired code must be named once, and lead to a current one in \(Limits.successorSteps) steps")
        }
        return successors
    }
}

extension Catalogue {
    /// The successors of the dataset's codes.
    package func successors(in dataset: Dataset) -> FieldSuccessors {
        dataset.schema.codeLists.compactMap { field, list in
            self.dataset(list).flatMap { $0.successors.isEmpty ? nil : (field, $0.successors) }
        }
    }

    /// The datasets that have a field with codes of this list.
    package func datasets(using list: DatasetID) -> [Dataset] {
        datasets.filter { $0.schema.codeLists.contains { $0.list == list } }
    }

    /// The agreements whose conditions may select other records, since a change of this dataset has given their codes
    /// other successors. The dataset is the code list, or one whose field has got another list.
    package func agreements(regroupedBy changed: Dataset, since old: Catalogue) -> [Agreement] {
        guard let before = old.dataset(changed.id) else { return [] }
        let users = before.successors == changed.successors ? [] : datasets(using: changed.id)
        return ([changed] + users.filter { $0.id != changed.id }).flatMap { dataset -> [Agreement] in
            let (was, now) = (old.dataset(dataset.id).map(old.successors) ?? [], successors(in: dataset))
            let differing = FieldMask(differingIn: was, now)
            guard !differing.isEmpty else { return [] }
            return agreements(about: dataset.id).filter { agreement in
                guard let condition = agreement.condition else { return false }
                return !differing.intersection(condition.fieldsComparedWithAttributes).isEmpty
                    || condition.counting(was) != condition.counting(now)
            }
        }
    }
}

extension FieldMask {
    /// The fields that have other successors in the one than in the other.
    init(differingIn a: FieldSuccessors, _ b: FieldSuccessors) {
        self.init(
            (a + b).map(\.field).filter { field in
                a.first { $0.field == field }?.codes != b.first { $0.field == field }?.codes
            })
    }
}
