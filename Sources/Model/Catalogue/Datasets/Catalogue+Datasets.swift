import Core
import Records

extension Catalogue {
    private static let fieldMembers = [
        "name", "title", "kind", "scale", "required", "sensitivity", "codeList", "maxBytes", "renamedFrom",
    ]

    /// A field keeps its number by the name that it was renamed from, if there is a field of that name, or by its name.
    /// A field left out is deleted; its number is never used again, so that no right to it comes back with a new field.
    mutating func applyDataset(_ document: Document, at time: LogTime) throws(CatalogueError) -> CatalogueResult {
        var members = ["code", "name", "owner", "class", "kind", "key", "fields"]
        if level.keepsWithdrawals { members.append("removed") }
        if level.knowsKeyTitles { members.append("keyTitle") }
        if level.logsDisclosures { members.append("person") }
        if level.knowsChanges { members.append("changes") }
        if level.knowsIndexes { members.append("indexes") }
        if level.knowsStewardship { members.append("listed") }
        if level.knowsKeyParts { members.append("keyFrom") }
        if level.answersQuestions { members.append("successors") }
        if document["keyFrom"] != nil, !level.knowsKeyParts { throw Self.tooEarly("keyFrom", for: .six) }
        if document["about"] != nil, !level.knowsAbout { throw Self.tooEarly("about", for: .completedDocuments) }
        if document["keyTitle"] != nil, !level.knowsKeyTitles { throw Self.tooEarly("keyTitle", for: .three) }
        if document["person"] != nil, !level.logsDisclosures { throw Self.tooEarly("person", for: .three) }
        if document["changes"] != nil, !level.knowsChanges { throw Self.tooEarly("changes", for: .three) }
        if document["indexes"] != nil, !level.knowsIndexes { throw Self.tooEarly("indexes", for: .three) }
        try expectStewardship(for: document["listed"], at: "listed", of: "datasets")
        let reader = try DocumentReader(
            document, level: level, allowed: level.correctsRights ? members + ["keySensitivity", "about"] : members)
        let code = try reader.code("code")
        let owner = try agency(reader, "owner")
        let className = try reader.text("class")
        if let reason = DatasetClass.refused[className] { throw CatalogueError(path: "class", message: "refused: \(reason)") }
        let sharing: DatasetClass = try reader.choice("class")
        let kind: DatasetKind = try reader.choice("kind", default: .data)
        let keySensitivity = try reader.value("keySensitivity") == nil ? .public : reader.sensitivity("keySensitivity")
        if let most = sharing.showsUpTo, keySensitivity > most {
            throw CatalogueError(
                path: "class",
                message: "\(sharing.rawValue) shows the keys to every registered system, and they are "
                    + "\(keySensitivity.name) (keySensitivity)")
        }
        let old = dataset(code: code)
        var nextField = old?.nextField ?? 1
        let unused = try reader.array("removed")?.compactMap { $0.string.flatMap { DeletedField.number(in: $0) } } ?? []
        // A code list may take a field's values from its own keys, as one of units does for the unit above.
        let ownList = level.keepsWithdrawals && old == nil && kind == .codeList ? (code: code, id: DatasetID(nextID)) : nil
        guard let documents = try reader.array("fields"), !documents.isEmpty else {
            throw CatalogueError(path: "fields", message: "a dataset has at least one field")
        }
        guard documents.count <= Limits.fieldsPerDataset else {
            throw CatalogueError(path: "fields", message: "a dataset has at most \(Limits.fieldsPerDataset) fields")
        }
        var fields: [FieldDefinition] = []
        try Self.checkRenamings(documents)
        for (place, document) in documents.enumerated() {
            while unused.contains(nextField) { nextField += 1 }
            let field = try field(document, path: "fields[\(place)]", old: old?.schema, ownList: ownList, nextField: &nextField)
            guard !fields.contains(where: { $0.name == field.name || $0.id == field.id }) else {
                throw CatalogueError(path: "fields[\(place)].name", message: "a field of this name is listed above")
            }
            fields.append(field)
        }
        nextField = max(nextField, (unused.max() ?? 0) + 1)
        let keyName = try reader.optionalText("key") ?? "key"
        guard !fields.contains(where: { $0.name == keyName }) else {
            throw CatalogueError(path: "key", message: "the key's name is a field's name too")
        }
        // A title that is only the name follows the name, as a field's does.
        let keyTitle = try reader.optionalText("keyTitle").flatMap { $0.utf8.elementsEqual(keyName.utf8) ? nil : $0 }
        let largest = Schema(version: 0, fields: fields).recordBytesMax
        guard largest <= Limits.recordBytes else {
            throw CatalogueError(
                path: "fields",
                message: "records could have \(largest) bytes, more than the \(Limits.recordBytes) of a record; give some fields a smaller maxBytes")
        }
        let sorted = Schema(version: 0, fields: fields).fields
        let version = old.map { $0.schema.fields == sorted ? $0.schema.version : $0.schema.version + 1 } ?? 1
        let name = try reader.optionalText("name") ?? code
        var dataset = Dataset(
            id: DatasetID(try freshID(keeping: old?.id.rawValue, datasets.count, of: .dataset)), code: code, name: name, owner: owner.id, sharing: sharing, kind: kind,
            keyName: keyName, keyTitle: keyTitle, keySensitivity: keySensitivity, schema: Schema(version: version, fields: sorted),
            nextField: nextField, told: try about(reader).map { .about($0) })
        if level.grantsNothingByOmission {
            dataset.keyParts = try dataset.keyParts(describedBy: reader, replacing: old)
            dataset.protectKeys()
            guard dataset.sharing == sharing else {
                throw CatalogueError(
                    path: "class",
                    message: "\(sharing.rawValue) shows the keys to every registered system, and they are "
                        + "\(dataset.keySensitivity.name) (keyFrom)")
            }
        }
        dataset.person = try dataset.person(describedBy: reader, replacing: old)
        dataset.keepsChanges = try reader.bool("changes", default: false)
        dataset.indexes = try dataset.indexes(
            describedBy: reader, replacing: old, firstNumber: old == nil ? nextID + 1 : nextID, folding: Folding(at: level))
        if let old, level.keepsReplacedIndexes {
            dataset.indexes = try IndexSuccession.indexes(of: dataset, replacing: old)
        }
        dataset.kept = old?.kept
        dataset.keyParts = try dataset.keyParts(describedBy: reader, replacing: old)
        dataset.successors = try dataset.successors(describedBy: reader)
        dataset.enteredDay = old?.enteredDay ?? (level.datesDatasets ? max(0, LocalDay(at: time.milliseconds).rawValue) : 0)
        dataset.listed = try reader.bool("listed", default: false)
        guard !dataset.listed || dataset.about != nil else {
            throw CatalogueError(path: "listed", message: "a listed dataset needs about; describe it there, or write listed: false")
        }
        let result = try result(dataset, replacing: old, code: code)
        put(dataset)
        return result
    }

    private static func tooEarly(_ member: String, for level: Level) -> CatalogueError {
        CatalogueError(path: member, message: "datasets support this from level \(level) on; kho cluster upgrade raises the level")
    }

    /// A name that a field was renamed from is neither a field of the document nor the former name of two: which of them keeps the number, and
    /// with it the values and the rights, would be a guess.
    private static func checkRenamings(_ documents: [Document]) throws(CatalogueError) {
        let names = documents.map { $0["name"]?.string }
        var former: [String] = []
        for (place, document) in documents.enumerated() {
            guard let from = document["renamedFrom"]?.string, from != document["name"]?.string else { continue }
            let path = "fields[\(place)].renamedFrom"
            guard !names.contains(from) else {
                throw CatalogueError(path: path, message: "\(from) is in the document too; rename in one step and add in another, without renamedFrom")
            }
            guard !former.contains(from) else { throw CatalogueError(path: path, message: "another field above was renamed from \(from)") }
            former.append(from)
        }
    }

    private func field(
        _ document: Document, path: String, old: Schema?, ownList: (code: String, id: DatasetID)?, nextField: inout UInt16
    ) throws(CatalogueError) -> FieldDefinition {
        let reader = try DocumentReader(document, level: level, path: path, allowed: Self.fieldMembers)
        let name = try reader.text("name")
        guard name.utf8.allSatisfy({ (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) || $0 == UInt8(ascii: "_") }),
            name.utf8.first.map({ $0 >= UInt8(ascii: "_") }) == true
        else { throw CatalogueError(path: reader.child("name"), message: "a field's name has lower-case letters a–z, digits and '_', and begins with a letter") }
        let kindName = try reader.text("kind")
        guard let kind = ValueKind(name: kindName) else { throw reader.notAmong("kind", kindName, ValueKind.allCases.map(\.name)) }
        let scale = try reader.int("scale", in: 0...18) ?? 0
        guard scale == 0 || kind == .decimal else { throw CatalogueError(path: reader.child("scale"), message: "only a decimal has a scale") }
        let sensitivity = try reader.sensitivity("sensitivity")
        var codeList: DatasetID?
        if let list = try reader.optionalText("codeList") {
            codeList = dataset(code: list).flatMap { $0.kind == .codeList ? $0.id : nil }
            if let ownList, ownList.code.utf8.elementsEqual(list.utf8) { codeList = ownList.id }
            guard codeList != nil, kind == .string else {
                throw CatalogueError(path: reader.child("codeList"), message: "expected a dataset of kind codeList, for a string")
            }
        }
        // Where both names are there, the field of this name is dropped and the other one takes its place.
        let previousName = try reader.optionalText("renamedFrom")
        let previous = previousName.flatMap { old?.field(named: $0) } ?? old?.field(named: name)
        if let previous, previous.kind != kind || previous.scale != UInt8(scale) {
            throw CatalogueError(path: reader.child("kind"), message: "a field's kind cannot change; delete it and make one of another name")
        }
        let most = try reader.int("maxBytes", in: 1...Int64(Limits.recordBytes)).map(Int.init)
        // Records may hold values as long as was allowed, and updates keep them.
        if kind.fixedBytes == nil, let before = previous?.contentBytesMax, (most ?? Limits.fieldBytes) < before {
            throw CatalogueError(path: reader.child("maxBytes"), message: "it is \(before) and cannot become smaller: records may hold such values")
        }
        let id: FieldID
        if let previous {
            id = previous.id
        } else {
            guard nextField <= Limits.fieldID else {
                throw CatalogueError(path: path, message: "the dataset has used up its \(Limits.fieldID) field numbers")
            }
            id = FieldID(nextField)
            nextField += 1
        }
        return FieldDefinition(
            id: id, name: name, title: try reader.optionalText("title") ?? name, kind: kind, scale: UInt8(scale),
            required: try reader.bool("required", default: false), sensitivity: sensitivity, codeList: codeList, maxBytes: most)
    }
}
