import Core

/// What a schema asks of a field, without the texts of a `FieldDefinition`, whose references each copy would count.
struct FieldRule: Sendable {
    let id: UInt16
    let kind: ValueKind
    let kindByte: UInt8
    /// The field's entry in a record's table, without the length.
    let entry: UInt64
    let scale: UInt8
    let required: Bool
    let contentBytesMax: Int

    init(_ field: FieldDefinition) {
        id = field.id.rawValue
        kind = field.kind
        kindByte = kind.rawValue
        entry = UInt64(id) << 48 | UInt64(kindByte) << 40
        scale = field.scale
        required = field.required
        contentBytesMax = field.contentBytesMax
    }
}

/// Turns an operation's bytes into those of its record.
extension Schema {
    /// Appends the record that a put or an update makes: every field of the schema, and none that was deleted from it.
    ///
    /// - Parameters:
    ///   - bytes: those that the operation was read from.
    ///   - old: the record whose values stay where the operation gives none; without one they are null.
    ///   - onlyChecks: nothing is appended, even if the values are right.
    /// - Throws: what `check` throws for the same values. Nothing is appended then.
    package func append(
        recordOf operation: EncodedOperation, in bytes: RawSpan, over old: borrowing RecordView?,
        modifiedAt index: LogIndex, time: LogTime, level: Level, to out: inout [UInt8], onlyChecks: Bool = false
    ) throws(SchemaViolation) {
        invariant(operation.fields.upperBound <= bytes.byteCount, "an operation is looked for in other bytes")
        let old = copy old
        let start = RecordLayout.headerBytes + rules.count * RecordLayout.entryBytes
        var violation: SchemaViolation?
        out.append(addingCapacity: start + operation.fields.count + (old?.bytes.byteCount ?? 0)) { output in
            output.withUnsafeMutableBufferPointer { buffer, count in
                let record = UnsafeMutableRawBufferPointer(buffer)
                violation = locate(operation, in: bytes, level: level, record)
                guard violation == nil, !onlyChecks else { return }
                count = fill(record, from: bytes, over: old)
                let whole = UnsafeMutableRawBufferPointer(rebasing: record[..<count])
                seal(whole, contentBytes: count - start, key: bytes.extracting(operation.key), index, time)
            }
        }
        if let violation { throw violation }
    }

    @inline(__always)
    private static func entry(_ number: Int) -> Int { RecordLayout.headerBytes &+ number &* RecordLayout.entryBytes }

    /// Checks the fields in the order in which they are given. Notes in each entry of the record's table where its
    /// field lies in `bytes`, or 0.
    @inline(__always)
    private func locate(
        _ operation: EncodedOperation, in bytes: RawSpan, level: Level, _ record: UnsafeMutableRawBufferPointer
    ) -> SchemaViolation? {
        func isGiven(_ number: Int) -> Bool {
            record.loadUnaligned(fromByteOffset: Self.entry(number), as: Int.self) != 0
        }
        for number in rules.indices { record.storeBytes(of: 0, toByteOffset: Self.entry(number), as: Int.self) }
        var (offset, number, given) = (operation.fields.lowerBound, 0, 0)
        while offset < operation.fields.upperBound {
            let field = EncodedOperation.Field(at: offset, in: bytes)
            // Mostly it is the schema's next one.
            if number >= rules.count || rules[number].id != field.id.rawValue {
                guard let found = rules.firstIndex(where: { $0.id == field.id.rawValue }) else {
                    return SchemaViolation(field: field.id, rule: .unknownField)
                }
                number = found
            }
            guard !isGiven(number) else { return SchemaViolation(field: field.id, rule: .duplicateField) }
            if let rule = broken(number, by: field, in: bytes, isPlain: operation.hasPlainStrings, level) {
                return SchemaViolation(field: field.id, rule: rule)
            }
            record.storeBytes(of: offset, toByteOffset: Self.entry(number), as: Int.self)
            (offset, number, given) = (field.content.upperBound, number &+ 1, given &+ 1)
        }
        guard operation.kind == .put, given < rules.count else { return nil }
        for number in rules.indices where rules[number].required && !isGiven(number) {
            return SchemaViolation(field: FieldID(rawValue: rules[number].id), rule: .required)
        }
        return nil
    }

    /// The rule that the value breaks, for the schema's field at this index.
    @inline(__always)
    private func broken(
        _ number: Int, by field: EncodedOperation.Field, in bytes: RawSpan, isPlain: Bool, _ level: Level
    ) -> SchemaRule? {
        let rule = rules[number]
        guard !field.isNull else { return rule.required ? .required : nil }
        guard field.kind == rule.kindByte else { return .wrongKind }
        let start = field.content.lowerBound
        switch rule.kind {
        case .bool, .int64: return nil
        case .double: return Double(bitPattern: bytes.uint64(start)).isFinite ? nil : .outOfRange
        case .decimal: return bytes.byte(start) == rule.scale ? nil : .wrongScale
        case .date: return CalendarDate.range.contains(CalendarDate(day: bytes.int32(start))) ? nil : .outOfRange
        case .timestamp: return TimestampText.range.contains(Int64(bitPattern: bytes.uint64(start))) ? nil : .outOfRange
        case .string where isPlain, .bytes: return Int(field.length) > rule.contentBytesMax ? .tooLong : nil
        case .string, .list: return broken(number, byTexts: bytes.extracting(field.content), level)
        }
    }

    @inline(never)
    private func broken(_ number: Int, byTexts content: RawSpan, _ level: Level) -> SchemaRule? {
        guard let value = try? Value(kind: fields[number].kind, content: content) else { return .wrongKind }
        return fields[number].broken(by: value, at: level)
    }

    /// Turns the notes of `locate` into the table, and copies the values after it. Returns the record's bytes.
    @inline(__always)
    private func fill(_ record: UnsafeMutableRawBufferPointer, from bytes: RawSpan, over old: RecordView?) -> Int {
        // The buffer has space for all of the operation and of the old record.
        guard let start = record.baseAddress else { return 0 }
        var (entry, end) = (Self.entry(0), Self.entry(rules.count))
        @inline(__always) func add(_ content: RawSpan) {
            content.withUnsafeBytes { bytes in
                if let from = bytes.baseAddress { (start + end).copyMemory(from: from, byteCount: bytes.count) }
            }
            end &+= content.byteCount
        }
        for rule in rules {
            let offset = record.loadUnaligned(fromByteOffset: entry, as: Int.self)
            var length = RecordLayout.lengthNull
            if offset != 0 {
                let field = EncodedOperation.Field(at: offset, in: bytes)
                length = field.length
                add(bytes.extracting(unchecked: field.content))
            } else if let old, let slot = old.slot(of: FieldID(rawValue: rule.id)) {
                length = slot.length
                add(old.content(slot))
            }
            let word = rule.entry | UInt64(UInt32(bitPattern: length))
            record.storeBytes(of: word.bigEndian, toByteOffset: entry, as: UInt64.self)
            entry &+= RecordLayout.entryBytes
        }
        return end
    }

    /// Writes the header.
    @inline(__always)
    private func seal(
        _ record: UnsafeMutableRawBufferPointer, contentBytes: Int, key: RawSpan, _ index: LogIndex, _ time: LogTime
    ) {
        record.storeBytes(of: RecordLayout.format, toByteOffset: 0, as: UInt8.self)
        record.storeBytes(of: 0, toByteOffset: RecordLayout.flagsOffset, as: UInt8.self)
        record.storeBytes(of: UInt16(rules.count).bigEndian, toByteOffset: RecordLayout.countOffset, as: UInt16.self)
        record.storeBytes(of: version.bigEndian, toByteOffset: RecordLayout.schemaOffset, as: UInt32.self)
        record.storeBytes(of: index.rawValue.bigEndian, toByteOffset: RecordLayout.indexOffset, as: UInt64.self)
        record.storeBytes(of: time.milliseconds.bigEndian, toByteOffset: RecordLayout.timeOffset, as: Int64.self)
        record.storeBytes(of: UInt32(contentBytes).bigEndian, toByteOffset: RecordLayout.contentOffset, as: UInt32.self)
        let crc = RecordLayout.checksum(key: key, record: RawSpan(_unsafeBytes: UnsafeRawBufferPointer(record)))
        record.storeBytes(of: crc.bigEndian, toByteOffset: RecordLayout.checksumOffset, as: UInt32.self)
    }
}
