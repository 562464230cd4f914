import Console
import Core
import Inference
import KhoClient
import Localization
import Synchronization
import Tabular

extension KhoClient {
    /// The dataset of this code as the caller sees it. An unknown one and one of which the caller sees nothing give the same error, which
    /// names the nearest code that the caller does see. Only a listed one is known to exist, and one
    /// for which the caller's agreement is out of force.
    ///
    /// - Parameter remedy: for an unknown code, in place of the advice to check it.
    package func dataset(
        named code: String, remedy: Message? = nil, context: RequestContext = RequestContext()
    ) async throws(CommandError) -> DatasetDescription {
        let answer: Description
        do throws(KhoError) { answer = try await lookUp(code: code, context: context) } catch { throw CommandError(error) }
        if let dataset = answer.datasets.first {
            dataset.warnOfPause()
            return dataset
        }
        let ofSteward: Message = "as your agency's steward: kho agreement list, or kho agreement propose"
        if let lapse = answer.lapse {
            throw CommandError(ErrorCode.notFound.rawValue, .agreement(for: code, lapse), remedy: ofSteward)
        }
        let codes: [String]
        do throws(KhoError) { codes = try await describe().map(\.code) } catch { throw CommandError(error) }
        if (try? await identity().principal.hasPrefix("administrator/")) == true {
            throw CommandError(
                ErrorCode.notFound.rawValue, Message("there is no dataset \(code) that you may see"),
                details: ["only a consumer's certificate has rights to records"], remedy: "--context with a consumer's; kho context list")
        }
        if await isListed(code) {
            throw CommandError(
                ErrorCode.notFound.rawValue, "dataset \(code) is listed, but no agreement in force gives you a right to it",
                remedy: ofSteward)
        }
        throw .unknownDataset(code, visible: codes, remedy: remedy)
    }

    /// Runs checks by the description of this dataset. A node logs their refusal of a field that it lacks.
    package func checking<Value>(
        _ dataset: String, _ context: RequestContext = RequestContext(), isolation: isolated (any Actor)? = #isolation,
        _ checks: () async throws(CommandError) -> Value
    ) async throws(CommandError) -> Value {
        do throws(CommandError) { return try await checks() } catch {
            await report(error.missingField.map(MissingRight.init(field:)), in: dataset, context: context)
            throw error
        }
    }

    /// False too where the node cannot or will not tell.
    private func isListed(_ code: String) async -> Bool {
        let found = try? await steward(.catalogue, ["words": .string(code)])
        return found?["datasets"]?.array?.contains { $0["code"]?.string?.utf8.elementsEqual(code.utf8) == true } == true
    }
}

extension Message {
    /// The remedy for an unknown dataset that a command fills: its records must not go to one with a similar code.
    package static let datasetMayBeNew: Message = """
        for a new dataset, first kho apply -f FILE (kho dataset infer proposes that file); otherwise check its code, \
        or ask its owner
        """

    fileprivate static func agreement(for dataset: String, _ lapse: AgreementLapse) -> Message {
        switch lapse {
        case .expired: "your agreement for dataset \(dataset) has expired"
        case .suspended: "your agreement for dataset \(dataset) is suspended"
        case .revoked: "your agreement for dataset \(dataset) was revoked"
        case .ended: "your agreement for dataset \(dataset) has ended"
        }
    }
}

extension CommandError {
    /// The most datasets that an error lists.
    private static let listedDatasetsMax: Int = 10

    /// The error for a code that is not among those that the caller sees. It depends on nothing else, so it does not
    /// tell whether the dataset exists.
    static func unknownDataset(_ code: String, visible codes: [String], remedy: Message?) -> CommandError {
        let listed = codes.prefix(listedDatasetsMax).joined(separator: ", ")
        let more = codes.count > listedDatasetsMax ? ", … (kho dataset list)" : ""
        // The command may delete records, so the advice is never to repeat it with a similar code.
        let nearest: Message? = NearestName.of(code, among: codes).map { _ in "check the code with kho dataset list" }
        return CommandError(
            ErrorCode.notFound.rawValue,
            Message("there is no dataset \(code) that you may see").suggesting(code, among: codes),
            details: codes.isEmpty ? [] : ["datasets that you may see: \(listed + more)"],
            remedy: remedy ?? nearest ?? "ask the owner of the dataset for an agreement")
    }
}

extension DatasetDescription {
    private static let hasWarned = Atomic(false)

    /// Gives the notice of a pause to a system that only reads, once in a process.
    fileprivate func warnOfPause() {
        guard let pause = summary?.pause, !Self.hasWarned.exchange(true, ordering: .relaxed) else { return }
        let span = StewardshipLines.span(from: pause.from, until: pause.until, .current)
        StandardStreams.warn("\(Message("your access to dataset \(code)")) has a pause \(span): \"\(pause.reason)\"")
    }

    /// The visible field of this name. An unknown field and one that the caller never sees give the same error.
    package func field(named name: String) throws(CommandError) -> FieldDefinition {
        guard let field = schema.field(named: name) else {
            if let pause = pause(ofField: name) { throw CommandError(pause).lacking(field: name) }
            if name == keyName {
                throw .badData(
                    "\"\(name)\" is the key of dataset \(code), not a field",
                    details: ["its fields: \(schema.fields.map(\.name).joined(separator: ", "))"],
                    remedy: "repeat the command with one of these fields")
            }
            throw CommandError.badData(
                Message("dataset \(code) has no field \"\(name)\"").suggesting(name, among: schema.fields.map(\.name)),
                details: ["its fields: \(schema.fields.map(\.name).joined(separator: ", "))"],
                remedy: NearestName.of(name, among: schema.fields.map(\.name)).map { "repeat the command with field \($0)" } ?? "repeat the command with one of these fields"
            ).lacking(field: name)
        }
        return field
    }

    /// The fields that `--fields a,b` names, in that order; every visible one without it. The key may be among the
    /// names, and is always shown.
    package func fields(named names: String?) throws(CommandError) -> [FieldDefinition] {
        guard let names else { return schema.fields }
        var fields: [FieldDefinition] = []
        let list: [String] = names.split(separator: ",").map { $0.trimmed }
        for name in list where name != keyName && filterColumn(named: name)?.id != KeyColumn.id {
            let field = try field(named: name)
            if !fields.contains(field) { fields.append(field) }
        }
        guard !list.isEmpty else { throw .usage("--fields names no field") }
        return fields
    }

    /// The filter as nodes take it. Somebody may write dates, times and truth values as in a file. Checked against the visible schema, so
    /// that a mistake is shown with its place before anything is sent.
    ///
    /// - Parameter note: told if a day stands for a time, because a range that ends there leaves that day out.
    package func filter(_ text: String, note: (Message) -> Void = { StandardStreams.note($0) }) throws(CommandError) -> String {
        let text = TextRules.isNFC(text) ? text : TextRules.normalised(text)
        let schema = schemaWithPausedFields
        var comparedWithDay: String?
        func value(_ literal: String, _ field: FieldDefinition) -> Value? {
            if field.kind == .timestamp, !literal.utf8.contains(UInt8(ascii: ":")) { comparedWithDay = field.name }
            return try? TypedValues.value(literal, for: field)
        }
        var unknown: String?
        func column(_ name: String) -> FieldDefinition? {
            let found = filterColumn(named: name)
            unknown = found == nil ? name : nil
            return found
        }
        do throws(ConditionError) {
            let respelt: String = try Condition.respelt(filter: text, literal: value, resolve: column)
            if let name = comparedWithDay {
                note("for \(name), a day without a time means 00:00; to include a last day, write < and the day after it")
            }
            return respelt
        } catch {
            let before = String(decoding: text.utf8.prefix(error.position), as: UTF8.self)
            throw CommandError.badData(
                "invalid filter: \(Message.relayed(error.message))",
                details: [.verbatim(text), .verbatim(String(repeating: " ", count: HumanText.width(HumanText.escaped(before))) + "^")],
                remedy: "correct the filter at the mark; put text in 'single' quotes, the key is \(KeyColumn.name(keyName, beside: schema)), the fields are \(schema.fields.map(\.name).joined(separator: ", "))"
            ).lacking(field: unknown)
        }
    }
}
