import Core
import KhoClient
import Records
import Tabular

/// Which records of a dataset a page is to have, from the parameters of a URL or the members of a JSON object.
struct PageQuery: Sendable, Equatable {
    /// A condition as in docs/internals/protocol.md, section 10.
    var condition = ""
    var prefix = ""
    /// Names of fields; nil for all.
    var fields: [String]?
    /// The order, such as `licence_date DESC`; empty for key order.
    var order = ""
    /// The name of the field to count by; empty for none.
    var group = ""
    /// The last key of the page before; with an order its page token, in base64url.
    var after = ""
    var limit = Limits.webPageRecordsUsual
    /// The options of a CSV file.
    var dialect = CSVDialect()

    static let parameters = ["where", "prefix", "fields", "order", "after", "limit"]

    init() {}

    /// Reads the query from the body of a POST, otherwise from the URL. Throws for a name that is not among `known`.
    init(_ request: WebRequest, known: [String] = parameters) throws(Problem) {
        guard request.method != .POST else {
            _ = try request.parameters([])
            try self.init(JSONBody(request, known: known))
            return
        }
        self.init()
        let given = try request.parameters(known)
        condition = given["where"] ?? ""
        prefix = given["prefix"] ?? ""
        fields = given["fields"].map(Self.names)
        order = given["order"] ?? ""
        group = given["by"] ?? ""
        after = given["after"] ?? ""
        try setDialect(separator: given["separator"], bom: given["bom"], exact: given["exact"])
        if let limit = given["limit"] {
            guard let number = Int(limit) else { throw Self.wrongLimit }
            self.limit = number
        }
        try check()
    }

    /// The parts of a list with commas. An empty one has none: keys alone are asked for.
    static func names(_ list: String) -> [String] {
        guard !list.isEmpty else { return [] }
        return list.utf8.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false).map { String($0) ?? "" }
    }

    mutating func setDialect(separator: String?, bom: String?, exact: String?) throws(Problem) {
        guard let sign = CSVDialect.Separator(rawValue: separator ?? ",") else {
            throw .invalid("separator must be a comma or a semicolon")
        }
        guard let hasMark = Bool(bom ?? "false") else { throw .invalid("bom must be true or false") }
        guard let isExact = Bool(exact ?? "false") else { throw .invalid("exact must be true or false") }
        dialect = CSVDialect(separator: sign, hasByteOrderMark: hasMark, isExact: isExact)
        if isExact, dialect.isForSpreadsheet { throw .invalid("exact cannot be combined with bom or a semicolon") }
    }

    static let wrongLimit = Problem.invalid("limit must be a whole number from 1 to \(Limits.webPageRecords)")

    /// Composes the accents of keys, and throws for a query beyond the limits.
    mutating func check() throws(Problem) {
        guard (1...Limits.webPageRecords).contains(limit) else { throw Self.wrongLimit }
        if order.isEmpty { after = try RecordKey.read(after, "after", mayBeEmpty: true) }
        prefix = try RecordKey.read(prefix, "prefix", mayBeEmpty: true)
        guard condition.utf8.count <= Limits.conditionTextBytes else {
            throw Problem(.tooLarge, detail: "where has more than \(Limits.conditionTextBytes) bytes")
        }
    }

    /// The token with which an ordered page continues; empty for the first, and without an order.
    func token() throws(Problem) -> [UInt8] {
        let text = order.isEmpty ? [] : Array(after.utf8)
        guard let token = Base64.decode(text.span), token.count <= Limits.pageTokenBytes else { throw .wrongPageToken }
        return token
    }

    /// The records to scan. Without an order they begin at the first possible key after `after`.
    var selection: Selection {
        var from = order.isEmpty ? Array(after.utf8) : []
        if from.count == Limits.recordKeyBytes {
            // No longer key begins so. UTF-8 has no byte 255.
            from[from.count - 1] += 1
        } else if !from.isEmpty {
            from.append(0)
        }
        return Selection(prefix: Array(prefix.utf8), from: from, filter: condition)
    }
}

/// Keys as callers write them.
enum RecordKey {
    /// The key with composed accents, as every stored key has them. Throws for text that no key can be.
    static func read(_ text: String, _ name: String, mayBeEmpty: Bool = false) throws(Problem) -> String {
        let key: String = FieldValues.composed(text)
        guard mayBeEmpty || !key.isEmpty, key.utf8.count <= Limits.recordKeyBytes else {
            throw .invalid("\(name) must have 1 to \(Limits.recordKeyBytes) bytes")
        }
        return key
    }

    /// Says why the cluster has refused a key. It is not refused here, because old records may have such a key.
    static func explain(_ problem: inout Problem, key: [UInt8]) {
        // A node names the rule for keys as a whole, or nothing.
        let mayBeOfKey: Bool =
            problem.detail.map { ErrorCause(code: .invalidRequest, detail: $0) == .invalidKey } ?? true
        guard problem.number == ErrorCode.invalidRequest.rawValue, mayBeOfKey,
            !TextRules.isStorable(String(decoding: key, as: UTF8.self), at: .newest)
        else { return }
        let (major, minor) = TextRules.newestCharacters
        problem.detail = "the key may have only characters of Unicode \(major).\(minor)"
    }
}
