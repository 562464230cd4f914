extension PhraseTable {
    /// The translation; nil if a part of the message has no translation.
    func translation(of message: Message) -> String? {
        // Without words of its own a template only joins its arguments.
        guard message.literals.contains(where: \.hasLetters) else { return joined(message) }
        return exactTranslation(of: message) ?? composedTranslation(of: message)
    }

    private func joined(_ message: Message) -> String? {
        var isWhole = true
        let text = message.filled { argument in
            let part = translation(of: argument, value: Pair.named)
            isWhole = isWhole && part != nil
            return part ?? ""
        }
        return isWhole ? text : nil
    }

    /// Translates by the entry that has the message's template.
    private func exactTranslation(of message: Message) -> String? {
        guard let pair = pair(withTemplate: message.literals) else { return nil }
        var values = [[UInt8]](repeating: [], count: 10)
        for (index, mark) in pair.marks.enumerated() {
            let text = translation(of: message.arguments[index]) { value in
                switch mark.kind {
                case .phrase: translation(of: value)
                case .reason: translation(of: value) ?? value
                case .any, .word, .number: pair.written(value, at: index)
                }
            }
            guard let text else { return nil }
            values[mark.number] = Array(text.utf8)
        }
        return String(decoding: pair.filled(with: values), as: UTF8.self)
    }

    /// Translates one argument. `value` rewrites a plain `String`.
    private func translation(of argument: Message.Argument, value: (String) -> String?) -> String? {
        switch argument {
        case .value(let text): value(text)
        case .word(let text): Vietnamese.cell(text)
        case .relayed(let text): text.hasLetters ? translation(of: text) : text
        case .message(let message): translation(of: message)
        }
    }

    /// Translates a command line, or a template that is made of several entries. Patterns see a placeholder for each
    /// value, so they cannot take it for English; they see figures, to write them anew. A template whose `String`s are
    /// phrases only fits with them in place.
    private func composedTranslation(of message: Message) -> String? {
        var values: [String] = []
        func masked(_ message: Message) -> String {
            message.filled { argument in
                switch argument {
                case .value(let text) where text.hasLetters && !Notation.isFigure(text):
                    values.append(Pair.named(text))
                    return "\0\(values.count - 1)\0"
                case .word(let text):
                    values.append(Vietnamese.cell(text) ?? text)
                    return "\0\(values.count - 1)\0"
                case .value(let text), .relayed(let text): return text.replacing("\0", with: "\\0")
                case .message(let message): return masked(message)
                }
            }
        }
        guard let text = translation(of: masked(message)) else { return translation(of: message.description) }
        return text.utf8.split(separator: 0, omittingEmptySubsequences: false).enumerated().map { index, part in
            let part = String(Substring(part))
            return index % 2 == 0 ? part : Int(part).map { values[$0] } ?? part
        }.joined()
    }
}

extension String {
    /// Whether it has a letter of English.
    var hasLetters: Bool { utf8.contains { ($0 | 0x20) >= 0x61 && ($0 | 0x20) <= 0x7A } }
}
