import Core

extension RecordView {
    /// Appends the record as a reader may see it.
    ///
    /// - Parameters:
    ///   - visible: the reader's visible schema. Other fields are left out as if the dataset had none of them.
    ///   - mask: the fields that this record shows, a subset of `visible`. The rest of `visible` is withheld.
    ///   - requested: the fields that the reader asked for; nil for all.
    ///   - version: an opaque version, which takes the place of a hidden modification index.
    ///   - room: zeros that are appended before the record, for what the caller sets there.
    ///
    /// If rights hide nothing and all is asked for, the stored bytes are copied as they are, unless they still hold fields that were
    /// deleted from the dataset. If rights hide anything, modification index, time and schema version are zero, and a field without a
    /// value is left out whether or not the record has an entry for it: they would tell that what is hidden was written. Work
    /// and size depend on visible fields only. The checksum is that of the bytes sent. No allocation but the buffer's growth, which is by as much as the whole
    /// record at most.
    package func writeMasked(
        into out: inout [UInt8], leaving room: Int = 0, key: borrowing RawSpan, visible: FieldMask, mask: FieldMask, requested: FieldMask? = nil,
        hidesNothing: Bool, version: UInt64 = 0
    ) {
        let isWhole = hidesNothing && requested == nil && holdsNothing(but: visible)
        let wanted = requested.map { visible.intersection($0) } ?? visible
        // As records have that were written under today's schema.
        let hasAll = hasLowFieldsOnly && wanted.isSubset(ofLow: lowFields)
        // The most that it can become: an entry for each field wanted, and all of the content.
        let most = isWhole || hasAll ? bytes.byteCount : RecordLayout.headerBytes + wanted.count * RecordLayout.entryBytes + bytes.byteCount - contentStart
        out.append(addingCapacity: room + most) { (output: inout OutputSpan<UInt8>) in
            output.withUnsafeMutableBufferPointer { buffer, count in
                let all = UnsafeMutableRawBufferPointer(buffer)
                for place in 0..<room { all[place] = 0 }
                let record = UnsafeMutableRawBufferPointer(rebasing: all[room...])
                if isWhole {
                    bytes.withUnsafeBytes { record.copyMemory(from: $0) }
                    count = room + bytes.byteCount
                } else {
                    count = room + write(into: record, key: key, wanted: wanted, hasAll: hasAll, mask: mask, hidesNothing: hidesNothing, version)
                }
            }
        }
    }

    /// Writes into room that is large enough. The bytes written.
    private func write(
        into record: UnsafeMutableRawBufferPointer, key: borrowing RawSpan, wanted: FieldMask, hasAll: Bool, mask: FieldMask, hidesNothing: Bool,
        _ version: UInt64
    ) -> Int {
        bytes.withUnsafeBytes { bytes in
            let parts =
                hasAll
                ? writeAtOnce(bytes, into: record, wanted: wanted.low, shown: wanted.low & mask.low, hidesNothing: hidesNothing)
                : writeBySchema(bytes, into: record, wanted: wanted, mask: mask, hidesNothing: hidesNothing)
            writeHeader(into: record, fields: (parts.tableEnd - RecordLayout.headerBytes) / RecordLayout.entryBytes, content: parts.end - parts.tableEnd, hidesNothing, version)
            let crc = RecordLayout.checksum(key: key, record: RawSpan(_unsafeBytes: UnsafeRawBufferPointer(rebasing: record[..<parts.end])))
            record.storeBytes(of: crc.bigEndian, toByteOffset: RecordLayout.checksumOffset, as: UInt32.self)
            return parts.end
        }
    }

    /// All but the checksum, whose place is zero.
    @inline(__always)
    private func writeHeader(into record: UnsafeMutableRawBufferPointer, fields: Int, content: Int, _ hidesNothing: Bool, _ version: UInt64) {
        let first = UInt64(RecordLayout.format) << 56 | UInt64(hidesNothing ? 0 : RecordLayout.flagFiltered) << 48 | UInt64(fields) << 32
        let (schema, index, time) = hidesNothing ? (UInt64(schemaVersion), bytes.uint64(RecordLayout.indexOffset), bytes.uint64(RecordLayout.timeOffset)) : (0, version, 0)
        record.storeBytes(of: (first | schema).bigEndian, toByteOffset: 0, as: UInt64.self)
        record.storeBytes(of: index.bigEndian, toByteOffset: RecordLayout.indexOffset, as: UInt64.self)
        record.storeBytes(of: time.bigEndian, toByteOffset: RecordLayout.timeOffset, as: UInt64.self)
        record.storeBytes(of: UInt64(content).bigEndian, toByteOffset: RecordLayout.checksumOffset, as: UInt64.self)
    }

    /// Table and content of a record that has an entry for every field wanted, all of them below 64: each entry is looked at once.
    @inline(__always)
    private func writeAtOnce(
        _ bytes: UnsafeRawBufferPointer, into record: UnsafeMutableRawBufferPointer, wanted: UInt64, shown: UInt64, hidesNothing: Bool
    ) -> (tableEnd: Int, end: Int) {
        let table = contentStart
        // Where the content begins if no entry is left out.
        let place = RecordLayout.headerBytes + wanted.nonzeroBitCount * RecordLayout.entryBytes
        var (tableEnd, end) = (RecordLayout.headerBytes, place)
        // Content that is shown and not yet copied: that of neighbours goes in one piece.
        var (from, to) = (table, table)
        var entry = RecordLayout.headerBytes
        while entry < table {
            let word = self.bytes.uncheckedUInt64(entry)
            entry &+= RecordLayout.entryBytes
            let bit = UInt64(1) &<< (word >> 48)
            let length = Int32(truncatingIfNeeded: word)
            if shown & bit != 0 {
                guard hidesNothing || length != RecordLayout.lengthNull else { continue }
                record.storeBytes(of: word.bigEndian, toByteOffset: tableEnd, as: UInt64.self)
                tableEnd &+= RecordLayout.entryBytes
                to &+= max(0, Int(length))
                continue
            }
            if wanted & bit != 0 {
                record.storeBytes(of: Self.withheld(FieldID(UInt16(word >> 48))).bigEndian, toByteOffset: tableEnd, as: UInt64.self)
                tableEnd &+= RecordLayout.entryBytes
            }
            guard length > 0 else { continue }
            end = copy(bytes[from..<to], to: record, at: end)
            from = to &+ Int(length)
            to = from
        }
        end = copy(bytes[from..<to], to: record, at: end)
        guard tableEnd < place else { return (tableEnd, end) }
        // Entries without a value were left out: the content moves up.
        UnsafeMutableRawBufferPointer(rebasing: record[tableEnd...]).copyMemory(from: UnsafeRawBufferPointer(rebasing: record[place..<end]))
        return (tableEnd, end - (place - tableEnd))
    }

    private static func withheld(_ field: FieldID) -> UInt64 { UInt64(field.rawValue) << 48 | UInt64(UInt32(bitPattern: RecordLayout.lengthWithheld)) }

    /// The same of any record: by the schema and not by the record, so that whether a record has a hidden field does not show.
    private func writeBySchema(
        _ bytes: UnsafeRawBufferPointer, into record: UnsafeMutableRawBufferPointer, wanted: FieldMask, mask: FieldMask, hidesNothing: Bool
    ) -> (tableEnd: Int, end: Int) {
        var tableEnd = RecordLayout.headerBytes
        var entry = RecordLayout.headerBytes
        let table = contentStart
        wanted.forEach(in: mask) { field, isShown in
            if isShown {
                while entry < table, self.bytes.uint16(entry) < field.rawValue { entry += RecordLayout.entryBytes }
                guard entry < table else { return }
                let word = self.bytes.uint64(entry)
                let length = Int32(truncatingIfNeeded: word)
                guard UInt16(word >> 48) == field.rawValue, hidesNothing || length != RecordLayout.lengthNull else { return }
                record.storeBytes(of: word.bigEndian, toByteOffset: tableEnd, as: UInt64.self)
            } else {
                record.storeBytes(of: Self.withheld(field).bigEndian, toByteOffset: tableEnd, as: UInt64.self)
            }
            tableEnd += RecordLayout.entryBytes
        }
        let shown = wanted.intersection(mask)
        var end = tableEnd
        var (from, to) = (table, table)
        entry = RecordLayout.headerBytes
        while entry < table {
            let word = self.bytes.uint64(entry)
            let length = Int(Int32(truncatingIfNeeded: word))
            entry += RecordLayout.entryBytes
            guard length > 0 else { continue }
            if shown.contains(FieldID(UInt16(word >> 48))) {
                to += length
            } else {
                end = copy(bytes[from..<to], to: record, at: end)
                from = to + length
                to = from
            }
        }
        return (tableEnd, copy(bytes[from..<to], to: record, at: end))
    }

    @inline(__always)
    private func copy(_ content: Slice<UnsafeRawBufferPointer>, to record: UnsafeMutableRawBufferPointer, at end: Int) -> Int {
        guard !content.isEmpty else { return end }
        UnsafeMutableRawBufferPointer(rebasing: record[end...]).copyMemory(from: UnsafeRawBufferPointer(rebasing: content))
        return end + content.count
    }

    /// Whether every field of the record is one of these.
    private func holdsNothing(but fields: FieldMask) -> Bool {
        if hasLowFieldsOnly { return lowFields & ~fields.low == 0 }
        return (0..<fieldCount).allSatisfy { fields.contains(id(at: $0)) }
    }
}
