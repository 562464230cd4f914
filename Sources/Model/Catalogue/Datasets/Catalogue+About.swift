import Core
import Records

extension Catalogue {
    private static let aboutMembers = [
        "nameEnglish", "description", "descriptionEnglish", "keywords", "frequency", "licence", "contact",
    ]

    /// What a dataset's document says about it for people and harvesters.
    func about(_ reader: DocumentReader) throws(CatalogueError) -> AboutDataset? {
        guard let value = reader.value("about") else { return nil }
        try expectStewardship(for: value["source"], at: "about.source", of: "datasets")
        let members = Self.aboutMembers + (level.knowsStewardship ? ["source"] : [])
        let reader = try DocumentReader(value, level: level, path: "about", allowed: members)
        var about = AboutDataset()
        about.nameEnglish = try reader.optionalText("nameEnglish")
        about.description = try reader.paragraphs("description")
        about.descriptionEnglish = try reader.paragraphs("descriptionEnglish")
        for (index, keyword) in (try reader.array("keywords") ?? []).enumerated() {
            let path = "about.keywords[\(index)]"
            guard index < Limits.keywords else {
                throw CatalogueError(path: path, message: "a dataset has at most \(Limits.keywords) keywords")
            }
            guard let text = keyword.string else { throw CatalogueError(path: path, message: "expected text") }
            try reader.check(text, at: path)
            about.keywords.append(text)
        }
        if reader.value("frequency") != nil { about.frequency = try reader.choice("frequency") }
        about.licence = try reader.optionalText("licence")
        if let licence = about.licence, !licence.isWebAddress {
            throw CatalogueError(path: "about.licence", message: "expected the address of its text, https://…")
        }
        about.contact = try reader.optionalText("contact")
        if let contact = about.contact, !contact.isMailAddress {
            throw CatalogueError(path: "about.contact", message: "expected an address such as du-lieu@example.vn")
        }
        about.source = try reader.optionalText("source", maxBytes: Limits.sourceLetters)
        // Without a word it is none, so that what is shown is what was applied.
        return about == AboutDataset() ? nil : about
    }

    func document(of about: AboutDataset) -> Document {
        let texts: [(String, Document?)] = [
            ("nameEnglish", about.nameEnglish.map { .string($0) }),
            ("description", about.description.map { .string($0) }),
            ("descriptionEnglish", about.descriptionEnglish.map { .string($0) }),
            ("keywords", about.keywords.isEmpty ? nil : .array(about.keywords.map { .string($0) })),
            ("frequency", about.frequency.map { .string($0.rawValue) }), ("licence", about.licence.map { .string($0) }),
            ("contact", about.contact.map { .string($0) }), ("source", about.source.map { .string($0) }),
        ]
        return .object(texts.compactMap { name, value in value.map { .init(name, $0) } })
    }
}

extension DocumentReader {
    /// Text of several lines.
    fileprivate func paragraphs(_ name: String) throws(CatalogueError) -> String? {
        guard let value = value(name) else { return nil }
        guard let text = value.string else { throw CatalogueError(path: child(name), message: "expected text") }
        guard text.utf8.count <= Limits.descriptionBytes else {
            throw CatalogueError(
                path: child(name), message: "expected at most \(Limits.descriptionBytes) bytes of text")
        }
        let lines = text.utf8.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
        guard !lines.isEmpty else { throw CatalogueError(path: child(name), message: "expected text") }
        for line in lines { try check(line, at: child(name), maxBytes: Limits.descriptionBytes) }
        return text
    }
}

extension String {
    /// Whether the text is a web address, which pages and portals turn into a link.
    fileprivate var isWebAddress: Bool {
        let schemes = ["https://", "http://"]
        guard let scheme = schemes.first(where: { utf8.starts(with: $0.utf8) }), utf8.count > scheme.utf8.count else {
            return false
        }
        let others = Array(#" "<>\^`{|}"#.utf8)
        return utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !others.contains($0) }
    }

    fileprivate var isMailAddress: Bool {
        let parts = utf8.split(separator: UInt8(ascii: "@"), omittingEmptySubsequences: false)
        let others = Array(#" "(),:;<>[\]"#.utf8)
        return parts.count == 2 && parts.allSatisfy { !$0.isEmpty }
            && utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !others.contains($0) }
    }
}
