import Core
import HTTPGateway
import Imports
import Inference
import KhoClient
import Localization
import Records
import Reports
import Tabular

/// The form that corrects, adds or deletes one record. It makes a row of the inputs that were edited, and that row takes
/// the way of a file's.
///
/// Hidden inputs carry the record's key, its version with that one's heading, and each field's text as it was at first.
struct RecordForm {
    private let pages: UpdatePages
    private var data: FormData
    /// The retired codes by code list.
    private var successors: [DatasetID: CodeSuccessors] = [:]

    init(_ pages: UpdatePages, _ data: FormData) async {
        self.pages = pages
        self.data = data
        for list in Set(pages.dataset.schema.fields.compactMap(\.codeList)) {
            successors[list] = await pages.visit.successors(in: list)
        }
    }

    private var words: HTTPGateway.Words { pages.words }
    private var dataset: DatasetDescription { pages.dataset }
    /// Empty for a new record. It is in hexadecimal digits, since a form would change a line break.
    private var key: [UInt8] { Hex.decode(data["stored"]) ?? [] }

    private var inputs: [FieldInput] {
        dataset.schema.fields.filter { dataset.writable.contains($0.id) }.map { field in
            FieldInput(
                field: field, isRequired: field.required || key.isEmpty && dataset.keyParts.contains(field),
                words: words, successors: field.codeList.flatMap { successors[$0] } ?? CodeSuccessors())
        }
    }

    private var purpose: RequestContext? {
        pages.site().dataset.isPersonal ? RequestContext(purpose: data["purpose"], caseNumber: data["case"]) : nil
    }

    /// - Parameter submit: leads to the check page.
    func answer(_ submit: (Submission) -> WebResponse) async throws(Problem) -> WebResponse {
        guard purpose == nil || PurposeForm(site: pages.site(), limit: nil).faults(in: data).isEmpty else {
            return pages.visit.redirect(pages.home + "/records")
        }
        let codes = await CodeTable(of: dataset, by: pages.visit.caller.client)
        guard let typed = TypedRecord(data) else { return try await filled().page(codes) }
        guard data["step"] != "language", data["step"] != "back" else { return page(codes) }
        var row = MappedRecord(line: 1, key: key, values: [])
        if data["step"] == "delete", !key.isEmpty {
            row.planned = (.delete, .none, nil)
        } else {
            let faults = read(into: &row, codes)
            guard faults.isEmpty else { return page(codes, faults) }
        }
        var sent = Submission(content: .row(row, VersionColumn(heading: data["column"])), purpose: purpose)
        sent.back = data["back"]
        sent.form = (typed, dataset.importTerms)
        return submit(sent)
    }

    /// The form with the values of the record that the link names, if any.
    private func filled() async throws(Problem) -> RecordForm {
        let carried = data[all: "query"].first.map(pages.site().parameters)
        let query = carried ?? pages.visit.frame.address.query.map { ($0.name, $0.value) }
        var form = self
        form.data["back"] = query.first { $0.name == "back" }?.value ?? ""
        let shown = FieldMask(inputs.map(\.field.id))
        if let secret = dataset.versionKey {
            let column = VersionColumn(dataset: dataset.code, key: secret, index: LogIndex(0), fields: shown)
            form.data["column"] = column.heading
        }
        guard let key = query.first(where: { $0.name == "key" }).map({ Array($0.value.utf8) }) else {
            guard dataset.mayAdd else { throw .nothingHere }
            return form
        }
        let caller = pages.visit.caller
        let record: Record?
        do throws(KhoError) {
            record = try await dataset.record(key, by: caller.client, context: purpose ?? RequestContext())
        } catch { throw caller.problem(error) }
        guard let record else { throw .nothingHere }
        form.data["stored"] = Hex.encode(key)
        let values = record.fields.map { ($0.id, $0.value) }
        form.data["version"] = dataset.versionKey?.version(of: key, values, fields: shown).text ?? ""
        for input in inputs {
            form.data[input.name] = input.text(of: record[input.field.id])
            form.data[TypedRecord.original(of: input.name)] = form.data[input.name]
        }
        return form
    }

    private func read(into row: inout MappedRecord, _ codes: CodeTable) -> [Fault] {
        var faults: [Fault] = []
        for input in inputs where key.isEmpty || data[input.name] != data[TypedRecord.original(of: input.name)] {
            let field = input.field
            let typed = input.value(of: data[input.name])
            let value = codes.withCodes([(field.id, typed ?? .null)], inOwnList: true)[0].1
            var cause = field.broken(by: value, at: .newest)?.text ?? codes.fault(of: value, in: field.id)
            if value == .null, input.isRequired { cause = SchemaRule.required.text }
            var text = typed == nil ? words.say("This value cannot be read") : cause.map(words.relayed)
            if let successor = input.successor(of: value.text ?? "", codes) {
                text = words.say("This code is retired. Its successor is \(successor)")
            }
            if let text { faults.append(Fault(input: input.name, text: "\(field.label): \(text)")) }
            row.values.append((field.id, value))
        }
        row.version = Array(data["version"].utf8).withUnsafeBytes { RowVersion(text: $0) }
        guard key.isEmpty else { return faults }
        let parts = dataset.keyParts.map { part in Array((row.values.first { $0.0 == part.id }?.1.text ?? "").utf8) }
        row.key = parts.isEmpty ? KeyText.typed(data["key"]) : KeyJoining.joined(parts)
        guard let cause = fault(ofKey: row.key, madeOf: parts), parts.isEmpty || faults.isEmpty else { return faults }
        return [Fault(input: parts.isEmpty ? "key" : nil, text: "\(pages.keyTitle): \(cause)")] + faults
    }

    /// The inputs of which a new key is made.
    private var typedKey: String {
        ([data["key"]] + dataset.keyParts.map { data[TypedRecord.input($0.id.rawValue)] }).joined(separator: "~")
    }

    private func fault(ofKey key: [UInt8], madeOf parts: [[UInt8]]) -> String? {
        if let failure = KeyText.failure(of: key) { return words.relayed(failure.message) }
        // The same key a second time is meant.
        guard let lengths = dataset.importTerms?.digits, data["doubted"] != typedKey else { return nil }
        func doubt(_ code: [UInt8], _ digits: Int) -> String? {
            guard digits > 0, code.count != digits else { return nil }
            return words.say("The other records have \(digits) digits here. Correct it, or continue if it is right")
        }
        for (field, (part, digits)) in zip(dataset.keyParts, zip(parts, lengths.parts)) {
            if let text = doubt(part, digits) { return "\(field.label): \(text)" }
        }
        return doubt(key, lengths.whole)
    }

    private func page(_ codes: CodeTable, _ faults: [Fault] = []) -> WebResponse {
        let controls = Controls(data: data, faults: faults, words: words)
        var parts = [Controls.hidden("page", "edit"), Controls.hidden("doubted", faults.isEmpty ? "" : typedKey)]
        let carried = ["stored", "version", "column", "back"] + inputs.map { TypedRecord.original(of: $0.name) }
        parts += carried.map { Controls.hidden($0, data[$0]) }
        if !key.isEmpty {
            parts.append(Markup.facts([(pages.keyTitle, String(decoding: key, as: UTF8.self))]))
        } else if dataset.keyParts.isEmpty {
            parts.append(controls.privateLine("key", words.required(pages.keyTitle)))
        }
        parts += inputs.map { $0.html(controls, codes) }
        var buttons = [Controls.button(words.say("Continue"), step: "check", style: "primary")]
        if !key.isEmpty, dataset.writesWhole {
            buttons.append(Controls.button(words.say("Delete the record"), step: "delete", style: "secondary danger"))
        }
        buttons.append(pages.way(to: "records", data["back"], purpose, words.say("Cancel")))
        let title = key.isEmpty ? words.say("Add a record") : words.say("Change this record")
        return pages.visit.page(
            title, status: faults.isEmpty ? .ok : .unprocessableEntity, trail: pages.site().trail, switchesByForm: true,
            """
            \(words.summary(of: faults))<h1>\(title)</h1>
            <form id="form" method="post" action="\(pages.link("edit"))">\(parts)<div class="buttons">\(buttons)</div></form>
            """)
    }
}
