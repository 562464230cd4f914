import Catalogue
import Core
import Records

extension CatalogueDifference {
    /// What a change of a dataset means for the disclosure log: another person, and reads that are no longer logged.
    mutating func compareLogging(_ before: Dataset, _ after: Dataset) {
        // By number: a renamed field is the same person.
        if before.person != after.person {
            let old = Self.person(of: before)
            if let new = Self.person(of: after) {
                lines.append(Line("~ person \(old.map { "\($0)→" } ?? "")\(new)"))
            } else if let old {
                lines.append(Line("- person \(old)"))
            }
        }
        if before.keySensitivity >= .personal, after.keySensitivity < .personal {
            lines.append(Line("~ keys", .stopsLogging, detail: "reads of them leave no line in the disclosure log"))
        }
        let personal = before.personalFields
        for field in after.schema.fields where field.sensitivity < .personal && personal.contains(field.id) {
            let detail = "reads of it leave no line in the disclosure log"
            lines.append(Line("~ field \(field.name)", .stopsLogging, detail: detail))
        }
    }

    /// The key's name is text that people wrote, which a line must not have.
    private static func person(of dataset: Dataset) -> String? {
        dataset.person == .key ? "key" : dataset.personName.map { $0 == "key" ? "fields.key" : $0 }
    }
}
