import Core
import Records

extension Catalogue {
    mutating func applyAgreement(_ document: Document, _ acting: CommandActor?) throws(CatalogueError) -> CatalogueResult {
        var agreement = try agreement(describedBy: document)
        let old = self.agreement(code: agreement.code)
        if old?.state == .revoked { throw Agreement.staysRevoked }
        if let old { try agreement.rememberReference(of: old) }
        agreement.noteLetter(since: old)
        if let acting { agreement.stamp(replacing: old, acting) }
        if let acting, let old { try acceptMembers(of: &agreement, since: old, acting) }
        holdStoppedMembers(of: &agreement, replacing: old)
        if let old, level.extendsTerms { agreement.noteTerm(replacing: old, byAdministrator: true) }
        var result = try result(agreement, replacing: old, code: agreement.code)
        if document["fields"] == "*", agreement.state != .revoked, let dataset = dataset(agreement.dataset) {
            result.notes = Self.notes(onStarOf: agreement, dataset.schema)
        }
        if let old, let dataset = dataset(old.dataset), agreement.actions(on: dataset).contains(.add),
            document["actions"]?.array?.contains("add") == false
        {
            let reason = "it once covered every field; only kho agreement approve \(old.code) --actions takes this away"
            result.notes.append(CatalogueNote(kept: "action add", reason: reason, isRemark: true))
        }
        if old == nil { result.notes += notes(onNew: agreement, at: acting?.time ?? .zero) }
        if let old, old.isNew(reference: agreement.reference) { result.notes += notes(onApproved: agreement, replacing: old) }
        put(agreement)
        return result
    }

    /// Which fields `*` does not grant: those that were taken from the agreement, and those that came later.
    private static func notes(onStarOf agreement: Agreement, _ schema: Schema) -> [CatalogueNote] {
        let bound = agreement.starBound ?? agreement.fields.fields.map(\.rawValue).max() ?? 0
        func note(_ kept: String, _ reason: String, isRemark: Bool = false, where isMeant: (UInt16) -> Bool) -> [CatalogueNote] {
            let names = schema.fields.filter { !agreement.fields.contains($0.id) && isMeant($0.id.rawValue) }.map(\.name)
            return names.isEmpty ? [] : [CatalogueNote(kept: "\(kept) \(names.joined(separator: ","))", reason: reason, isRemark: isRemark)]
        }
        let taken = "\"*\" does not grant fields that were taken away; list the fields to grant in the file"
        let later = "\"*\" does not grant fields that came later; list the fields to grant in the file"
        return note("withdrawn fields", taken) { $0 < bound } + note("fields without", later, isRemark: true) { $0 >= bound }
    }

    /// The agreement that a whole document makes of the one of its code, if there is one.
    func agreement(describedBy document: Document) throws(CatalogueError) -> Agreement {
        var members = [
            "code", "dataset", "consumer", "consumerAgency", "actions", "fields", "where", "purpose", "from", "until", "state",
        ]
        if level.logsDisclosures {
            members.append("recordsADay")
        } else if document["recordsADay"] != nil {
            throw CatalogueError(
                path: "recordsADay", message: "agreements support this from level \(Level.three) on; kho cluster upgrade raises the level")
        }
        try expectStewardship(for: document["reference"], at: "reference", of: "agreements")
        if level.knowsStewardship { members.append("reference") }
        if level.knowsGroups { members.append("consumerGroup") }
        if level.answersQuestions { members.append("caseRequired") }
        let reader = try DocumentReader(document, level: level, allowed: members)
        let code = try reader.code("code")
        let datasetCode = try reader.text("dataset")
        guard let dataset = dataset(code: datasetCode) else {
            throw CatalogueError(path: "dataset", message: "no such dataset\(NearestName.hint(datasetCode, among: datasets.map(\.code)))")
        }
        let old = self.agreement(code: code)
        if let old, old.dataset != dataset.id { throw CatalogueError(path: "dataset", message: "an agreement's dataset cannot change; make another one") }
        let consumer = try consumer(reader)
        // What was decided about members, and what they have read today, would be lost.
        if let old, old.consumer != consumer, old.consumer.isGroup || consumer.isGroup {
            throw CatalogueError(path: "consumerGroup", message: "an agreement's group cannot change; make another one")
        }
        let actions = try actions(reader)
        var fields = try fields(reader, of: dataset, old: old)
        // Fields that were deleted since are in no document, and to leave them out of the agreement changes nothing.
        if level >= .completedDocuments, let old, old.fields.intersection(dataset.schema.mask) == fields { fields = old.fields }
        var starBound = old == nil && level.keepsWithdrawals ? 0 : old?.starBound
        if starBound == 0, reader.value("fields") == "*" || (fields != old?.fields && fields == dataset.schema.mask) {
            starBound = dataset.nextField
        }
        var condition: Condition?
        if level.correctsRights, let kept = old?.condition, let text = reader.value("where")?.string,
            text.utf8.elementsEqual(self.text(of: kept, on: dataset).utf8)
        {
            // As it is shown: also where it names a field that was deleted, of which no record fulfils anything.
            condition = kept
        } else if let text = try reader.optionalText("where", maxBytes: Limits.conditionTextBytes) {
            do throws(ConditionError) {
                condition = try dataset.condition(text, level: level)
            } catch {
                throw CatalogueError(path: "where", message: "at byte \(error.position + 1): \(error.message)")
            }
        }
        if level.correctsRights {
            // An old one stays: it shows nothing, and its file was taken once.
            if condition != old?.condition { try expectFulfillable(condition, dataset.schema) }
        } else if condition != nil, actions.contains(.write) {
            throw CatalogueError(path: "where", message: "a right to write cannot depend on the record; make two agreements")
        }
        let from = try reader.time("from"), until = try reader.time("until")
        if let from, let until, from >= until { throw CatalogueError(path: "until", message: "the term ends before it begins") }
        let state: AgreementState = try reader.choice("state", default: old?.state ?? .approved)
        let purpose = try reader.text("purpose", maxBytes: 1_000)
        let recordsADay = try reader.int("recordsADay", in: 1...Int64(UInt32.max)).map { UInt32($0) }
        guard recordsADay != nil || !actions.contains(.match) else {
            throw CatalogueError(path: "recordsADay", message: "missing; an agreement with match needs a daily limit")
        }
        var agreement = Agreement(
            id: AgreementID(try freshID(keeping: old?.id.rawValue, agreements.count, of: .agreement)), code: code, dataset: dataset.id, consumer: consumer, actions: actions,
            fields: fields, condition: condition, purpose: purpose, from: from, until: until, state: state, starBound: starBound,
            recordsADay: recordsADay, reference: try reader.optionalText("reference"))
        agreement.isCaseRequired = try reader.bool("caseRequired", default: false)
        if let old {
            agreement.keepStewardship(of: old)
            agreement.keepAdding(of: old, on: dataset)
        }
        // An older agreement that a unique index keeps from adding must not gain that by some other change.
        if level.knowsAdding, actions.contains(.write), dataset.schema.mask.isSubset(of: fields),
            old == nil || agreement.allowsWriting(dataset.schema.mask, of: dataset)
        {
            agreement.wasWhole = true
        }
        return agreement
    }

    /// Attributes are texts, and a value is never equal to one of another kind, nor unequal.
    func expectFulfillable(_ condition: Condition?, _ schema: Schema) throws(CatalogueError) {
        guard let compared = condition?.fieldsComparedWithAttributes,
            let field = schema.fields.first(where: { compared.contains($0.id) && $0.kind != .string })
        else { return }
        throw CatalogueError(
            path: "where",
            message: "\(field.name) is of kind \(field.kind.name), and an attribute of a principal is a string: "
                + "no record would fulfil the comparison")
    }

    private func consumer(_ reader: DocumentReader) throws(CatalogueError) -> Agreement.Consumer {
        if reader.value("consumerGroup") != nil {
            guard reader.value("consumer") == nil, reader.value("consumerAgency") == nil else {
                throw CatalogueError(path: "consumerGroup", message: "an agreement with a group has no other consumer")
            }
            return .group(try group(reader, "consumerGroup").id)
        }
        if reader.value("consumerAgency") != nil {
            guard reader.value("consumer") == nil else {
                throw CatalogueError(path: "consumerAgency", message: "an agreement has one consumer: a principal or an agency")
            }
            return .agency(try agency(reader, "consumerAgency").id)
        }
        let text = try reader.text("consumer")
        let parts = text.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2, let agency = agency(code: parts[0]), let principal = principal(agency: agency.id, code: parts[1]) else {
            throw CatalogueError(path: "consumer", message: "no such principal; expected agency/system of a registered principal")
        }
        guard principal.role == .consumer else { throw CatalogueError(path: "consumer", message: "only a consumer can be a party") }
        return .principal(principal.id)
    }

    private func actions(_ reader: DocumentReader) throws(CatalogueError) -> Actions {
        let names = Actions.names.filter {
            ($0.1 != .probe || level.knowsIndexes) && ($0.1 != .add || level.knowsAdding) && ($0.1 != .match || level.answersQuestions)
        }
        guard let documents = try reader.array("actions"), !documents.isEmpty else {
            throw CatalogueError(path: "actions", message: "expected a list of \(names.map(\.0).joined(separator: ", "))")
        }
        var actions = Actions()
        for (place, document) in documents.enumerated() {
            if document == "probe", !level.knowsIndexes {
                throw CatalogueError(
                    path: "actions[\(place)]", message: "agreements support this from level \(Level.three) on; kho cluster upgrade raises the level")
            }
            guard let name = document.string, let action = names.first(where: { $0.0 == name })?.1 else {
                throw CatalogueError(
                    path: "actions[\(place)]",
                    message: "expected one of \(names.map(\.0).joined(separator: ", "))"
                        + NearestName.hint(document.string ?? "", among: names.map(\.0)))
            }
            actions.insert(action)
        }
        try actions.expectWriteForAdd()
        return actions
    }

    /// `*` means every field that there is when the agreement first says so: any other field is granted by name alone.
    /// Below `Level.three` it means every field each time.
    private func fields(
        _ reader: DocumentReader, of dataset: Dataset, old: Agreement?
    ) throws(CatalogueError) -> FieldMask {
        if reader.value("fields") == .string("*") {
            guard level.keepsWithdrawals, let old, old.starBound != 0 else { return dataset.schema.mask }
            return old.fields.intersection(dataset.schema.mask)
        }
        // As an agreement is shown whose fields were all deleted.
        if level.correctsRights, reader.value("fields") == .array([]),
            old?.fields.intersection(dataset.schema.mask).isEmpty ?? (level.keepsWithdrawals && dataset.hasDeletedFields)
        { return .none }
        guard let documents = try reader.array("fields"), !documents.isEmpty else {
            throw CatalogueError(path: "fields", message: "expected a list of fields, or \"*\" for all that there are now")
        }
        var mask = FieldMask()
        for (place, document) in documents.enumerated() {
            guard let name = document.string, let field = dataset.schema.field(named: name) else {
                throw CatalogueError(
                    path: "fields[\(place)]",
                    message: "the dataset has no such field\(NearestName.hint(document.string ?? "", among: dataset.schema.fields.map(\.name)))")
            }
            mask.insert(field.id)
        }
        return mask
    }
}
