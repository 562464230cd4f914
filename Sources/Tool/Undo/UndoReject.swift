import Console
import Core
import Inference
import Localization
import Tabular
import Transfer

/// A record that an undo leaves as it is, although the period changed it.
package struct UndoReject: Equatable, Sendable {
    enum Cause: Equatable {
        /// The entry at this index wrote it, after the period or by another writer.
        case written(LogIndex)
        /// The schema or a node refuses the write.
        case refused(field: String?, Reject.Rule, String)
    }

    package let key: [UInt8]
    let cause: Cause

    var keyText: String { String(decoding: key, as: UTF8.self) }

    var isKept: Bool { if case .written = cause { true } else { false } }

    /// The cause, for the terminal.
    var sentence: Message {
        switch cause {
        case .written(let index): "the write at log index \(HumanText.grouped(index.rawValue)) is kept"
        case .refused(let field?, _, let text): "\(field): \(Message.relayed(text))"
        case .refused(nil, _, let text): .relayed(text)
        }
    }

    private var cells: [String?] {
        switch cause {
        case .written: [keyText, nil, "kept", sentence.description]
        case .refused(let field, let rule, let text): [keyText, field, rule.description, text]
        }
    }

    /// Writes the list as CSV. Keys may be personal data, so only the user can read it. A file that is no such list is
    /// kept under another name.
    package static func write(_ rejects: [UndoReject], to file: OutputFile) throws(CommandError) {
        let lines = CSVLines(CSVDialect(hasByteOrderMark: true))
        let header: [UInt8] = Array(lines.line(["key", "field", "rule", "message"]).utf8)
        let isOther: Bool = Paths.hasContents(file.path) && !ProtectedFiles.start(of: file.path).starts(with: header)
        try file.write(header + rejects.flatMap { lines.line($0.cells).utf8 })
        if isOther { try file.finishKeepingEarlier() } else { try file.finish() }
    }
}
