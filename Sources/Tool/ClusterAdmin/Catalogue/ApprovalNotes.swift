import KhoClient
import Localization

/// What an owner is told of an approval, or of its dry run.
package struct ApprovalNotes {
    private let answer: Document
    private var agreement: Document { answer["agreement"] ?? .null }

    /// Takes the answer of `agreement.approve` or of its `preview`.
    package init(_ answer: Document) { self.answer = answer }

    /// What is granted. A dry run adds what the consumer already has.
    package var lines: [Message] {
        var lines: [Message] = Grants.lines(of: agreement)
        guard answer["dryRun"] == true else { return lines }
        let consumer: String = agreement["consumer"]?.string ?? Self.text(agreement["consumerAgency"]) + "/*"
        let (code, dataset) = (Self.text(agreement["code"]), Self.text(agreement["dataset"]))
        lines[0] = "agreement \(code) would grant \(consumer) access to dataset \(dataset):"
        for system in answer["systems"]?.array ?? [] where system["filter"] != agreement["where"] {
            guard let filter = system["filter"]?.string else { continue }
            lines.append("\(Self.text(system["code"])) would get the records where \(filter)")
        }
        lines += (answer["otherGrants"]?.array ?? []).map(Self.line)
        return lines + ["to approve only if it is still as shown, add --seen \(Self.text(answer["seen"]))"]
    }

    /// What the owner may not have meant.
    package var warnings: [Message] {
        var warnings: [Message] = Self.keyWarnings(of: agreement)
        for system in answer["systems"]?.array ?? [] where system["records"] == "none" {
            let code: String = Self.text(system["code"])
            warnings.append("\(code) would get no record: the condition names a missing attribute or a deleted field")
        }
        for finding in answer["selfOpening"]?.array ?? [] {
            let (fields, opens) = (Self.text(finding["fields"]), Self.text(finding["opens"]))
            warnings.append("by writing \(fields), the consumer can make agreement \(opens) show further records")
        }
        return warnings
    }

    /// Says that the agreement gives personal keys, if it does.
    package static func keyWarnings(of agreement: Document) -> [Message] {
        let (key, sensitivity) = (text(agreement["key"]), text(agreement["keySensitivity"]))
        guard ["personal", "sensitive"].contains(sensitivity), reads(agreement) else { return [] }
        guard agreement["actions"]?.array?.contains("scan") == true else {
            return ["the key \(key) is \(sensitivity), and the consumer can find out which keys exist"]
        }
        return ["the key \(key) is \(sensitivity), and with scan the consumer can download the keys"]
    }

    /// Whether the agreement has a reading action, each of which reveals keys.
    static func reads(_ agreement: Document) -> Bool {
        (agreement["actions"]?.array ?? []).contains { $0 != "write" && $0 != "probe" }
    }

    private static func line(of grant: Document) -> Message {
        let (actions, fields) = (text(grant["actions"]), text(grant["fields"]))
        guard let code = grant["agreement"]?.string else {
            return "the dataset's class already grants \(actions) on \(fields)"
        }
        guard let condition = grant["where"]?.string else {
            return "agreement \(code) already grants \(actions) on \(fields)"
        }
        return "where \(condition), agreement \(code) already grants \(actions) on \(fields)"
    }

    /// A text, or the texts of a list.
    private static func text(_ value: Document?) -> String {
        value?.string ?? (value?.array ?? []).compactMap(\.string).joined(separator: ", ")
    }
}
