import Console
import Core
import Disclosures
import Records

/// The number of a person as records have it: in NFC, and without the blanks that pasting leaves at its ends.
package struct PersonNumber {
    /// The number.
    package let text: String

    /// Throws if it is empty or longer than a key.
    package init(_ typed: String) throws(CommandError) {
        text = TextRules.normalised(LogQuery.bare(typed))
        guard (1...Limits.recordKeyBytes).contains(text.utf8.count) else {
            throw .usage("a person's number has 1 to \(Limits.recordKeyBytes) bytes")
        }
    }

    /// A number that was copied from a form or a spreadsheet must not pass for a person on whom nothing is held.
    package static func warnOfNoMatch() {
        StandardStreams.warn(
            "nothing has this number: check that it is written as in the records, with leading zeros and without blanks"
        )
    }

    /// The filter for the records that have it in this field. It is a value there, whatever its characters are.
    func filter(on field: FieldDefinition) -> String {
        Condition(.compare(field.id, .equal, .literal(.string(text)))).text { _ in field.name }
    }
}
