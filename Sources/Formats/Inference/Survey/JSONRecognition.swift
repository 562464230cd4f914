import Tabular

/// Finds the records of a JSON file by the names of their members.
struct JSONRecognition {
    private let names: ColumnNames

    /// The most objects around the list of records.
    static let depthMax = 8
    /// Members in which GeoJSON, ArcGIS and JSON:API keep the values of a record.
    static let wrappers = ["properties", "attributes"]

    /// - Parameter text: the beginning of the file, in UTF-8.
    static func layout(of text: [UInt8], names: ColumnNames, options: ReadingHints = ReadingHints()) -> JSONRows.Layout
    {
        let coded: CodedObjectSearch = CodedObjectSearch(names: names, options: options)
        let recognition = JSONRecognition(names: names)
        return text.withUnsafeBytes { bytes in
            var cursor = TextCursor(bytes)
            cursor.skipSpace()
            let start = cursor.position
            let isList: Bool = cursor.next == UInt8(ascii: "[")
            let listed: JSONRows.List? =
                isList ? recognition.records(inList: cursor, depth: 0) : recognition.records(inObject: cursor, depth: 0)
            if let list = coded.expected(in: cursor) ?? listed ?? coded.any(in: cursor) { return .list(list) }
            return isList ? .list(.init(start: start + 1, depth: 0)) : unlisted(bytes, from: start)
        }
    }

    /// Finds the layout when no names are known, with the members of the first record. The records are in the longest
    /// list.
    static func layoutWithoutNames(of text: [UInt8]) -> (layout: JSONRows.Layout, members: [String]) {
        text.withUnsafeBytes { bytes in
            var cursor = TextCursor(bytes)
            cursor.skipSpace()
            let isList = cursor.next == UInt8(ascii: "[")
            var rest = cursor
            let isOneOfSeveral = !isList && rest.skipNested() && bytes[rest.position...].contains(UInt8(ascii: "{"))
            if !isOneOfSeveral, let found = longestList(in: cursor, depth: 0) {
                return (.list(found.list), found.names)
            }
            let layout =
                isList ? .list(.init(start: cursor.position + 1, depth: 0)) : unlisted(bytes, from: cursor.position)
            return (layout, cursor.members().map(\.name))
        }
    }

    /// The members that the list's first object has beside the member with its values, and not in it.
    static func outerMembers(_ list: JSONRows.List, in text: [UInt8]) -> [String] {
        text.withUnsafeBytes { bytes in
            var cursor = TextCursor(bytes)
            cursor.position = list.start - 1
            let outer = cursor.firstObject?.members() ?? []
            let inner = outer.first { $0.name == list.member }?.value.members().map(\.name) ?? []
            return outer.map(\.name).filter { !inner.contains($0) }
        }
    }

    private static func longestList(
        in value: TextCursor, depth: Int
    ) -> (list: JSONRows.List, names: [String], bytes: Int)? {
        var end = value
        let bytes = (end.skipNested() ? end.position : value.text.count) - value.position
        // One code, or codes with bare values, may also be a detail of something larger.
        if let coded = CodedObjects(value, depth: depth), coded.isCertain,
            coded.entries > 1 && !coded.list.hasBareValues || bytes * 2 > value.text.count
        {
            return (coded.list.withOwnCodes(in: nil), coded.members, bytes)
        }
        var list = JSONRows.List(start: value.position + 1, depth: depth)
        if let members = value.firstObject?.members() {
            let wrapper = members.first { wrappers.contains($0.name) && $0.value.next == UInt8(ascii: "{") }
            // A record may have such a member among its own values.
            list.member = members.count <= 6 ? wrapper?.name : nil
            return (list, (list.member == nil ? members : wrapper?.value.members() ?? []).map(\.name), bytes)
        }
        guard depth < depthMax else { return nil }
        return value.members().filter { "[{".utf8.contains($0.value.next) }
            .compactMap { longestList(in: $0.value, depth: depth + 1) }.max { $0.bytes < $1.bytes }
    }

    private static func unlisted(_ bytes: UnsafeRawBufferPointer, from start: Int) -> JSONRows.Layout {
        // An object that ends with its line: the others do too.
        let lines = bytes[start...].split(separator: 0x0A, maxSplits: 8, omittingEmptySubsequences: true).prefix(8)
        for line in lines {
            var line = TextCursor(UnsafeRawBufferPointer(rebasing: line))
            line.skipSpace()
            guard line.next == UInt8(ascii: "{"), line.skipNested() else { continue }
            line.skipSpace()
            if line.isAtEnd { return .lines }
        }
        return .sequence(start: start)
    }

    /// The list, if its first object names the key or a field.
    private func records(inList list: TextCursor, depth: Int) -> JSONRows.List? {
        guard let first = list.firstObject else { return nil }
        let members = first.members()
        var found = JSONRows.List(start: list.position + 1, depth: depth)
        if !namesKey(members) {
            found.member = members.first { Self.wrappers.contains($0.name) && namesKey($0.value.members()) }?.name
        }
        return found.member != nil || members.contains { names.target(of: $0.name).isNamed } ? found : nil
    }

    /// The records somewhere in an object: `{"data": {"items": [{`, or `{"CS-1": {`. Nil if it is a record itself.
    private func records(inObject object: TextCursor, depth: Int) -> JSONRows.List? {
        let members = object.members()
        // A layer of GeoJSON has a name, as its records may have.
        let features = members.first { $0.name == "features" }.flatMap { records(inList: $0.value, depth: depth + 1) }
        if features?.member != nil { return features }
        let before = members.prefix { names.target(of: $0.name) != .key }
        // CKAN describes the columns in a list beside the records, whose objects have an `id` too.
        let lists = before.compactMap { member in
            records(inList: member.value, depth: depth + 1).map { (list: $0, named: named(in: member.value, $0)) }
        }
        if let best = lists.max(by: { $0.named < $1.named }) { return best.list }
        if before.count == members.count, depth < Self.depthMax {
            for member in members {
                if let list = records(inObject: member.value, depth: depth + 1) { return list }
            }
            if let first = members.first, namesKey(first.value.members()),
                members.allSatisfy({ $0.value.next == UInt8(ascii: "{") || $0.value.isAtEnd })
            {
                var list: JSONRows.List = JSONRows.List(start: object.position + 1, depth: depth)
                list.levels = [.object(column: nil)]
                return list
            }
        }
        // Its objects name nothing, which the first pass will say.
        guard depth == 0, let list = before.first(where: { $0.value.firstObject != nil }) else { return nil }
        return .init(start: list.value.position + 1, depth: 1)
    }

    /// Whether the list's first record names the key, and how many names it has.
    private func named(in value: TextCursor, _ list: JSONRows.List) -> (Int, Int) {
        let outer = value.firstObject?.members() ?? []
        let members = outer.first { $0.name == list.member }?.value.members() ?? outer
        return (namesKey(members) ? 1 : 0, members.count { names.target(of: $0.name).isNamed })
    }

    private func namesKey(_ members: [(name: String, value: TextCursor)]) -> Bool {
        members.contains { names.target(of: $0.name) == .key }
    }
}
