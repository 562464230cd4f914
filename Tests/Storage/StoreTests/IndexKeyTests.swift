import Catalogue
import Core
import Records
import Testing

@testable import Store

/// The bytes of entries.
@Suite struct IndexKeyTests {
    private static let long = String(repeating: "a", count: 96)
    private static let field = FieldID(1)
    private static let values: [[Value]] = [
        [false, true].map { .bool($0) },
        [.min, .min + 1, -256, -1, 0, 1, 255, 256, .max].map { .int64($0) },
        [-1, 0, 1_800_000_000_000].map { .timestamp($0) },
        [-719_162, -1, 0, 20_000].map { .date(CalendarDate(day: $0)) },
        [.min, -5, 0, 5, .max].map { .decimal(DecimalValue(unscaled: $0, scale: 2)) },
        [-.greatestFiniteMagnitude, -1.5, -.leastNonzeroMagnitude, -0.0, 0, .leastNonzeroMagnitude, 2, 1e300]
            .map { .double($0) },
        ["", "\0", "\0\0", "\0a", "\u{1}", "a", "a\0", "a\0b", "ab", "đ", "\u{10FFFF}", long, long + "\0"]
            .map { .string($0) } + [.string(String(long.dropLast())), .string(long.dropLast() + "đ")],
    ]

    private static func column(_ value: Value) -> [UInt8] {
        var out: [UInt8] = []
        IndexKey.append(value, to: &out)
        return out
    }

    private static func record(_ value: Value, _ kind: ValueKind) -> [UInt8] {
        RecordCodec.encode(
            key: [1], schemaVersion: 1, modifiedAt: LogIndex(1), time: .zero, fields: [(field, value, kind)])
    }

    @Test(arguments: values) func columnsAreOrderedAsTheFilterJudgesAlsoWithU0000MinusZeroAndTheLeastInt64(
        _ values: [Value]
    ) throws {
        for a in values {
            let bytes = Self.record(a, try #require(a.kind))
            let record = try RecordView(bytes.span.bytes)
            var own: [UInt8] = []
            IndexKey.append(Column(Self.field), of: record, to: &own)
            #expect(own == Self.column(a) && Self.column(.null).lexicographicallyPrecedes(own))
            for b in values {
                let other = Self.column(b)
                let isLess = Condition(.compare(Self.field, .less, .literal(b))).evaluate(record, shown: .all)
                let isEqual = Condition(.compare(Self.field, .equal, .literal(b))).evaluate(record, shown: .all)
                #expect(own.lexicographicallyPrecedes(other) == (isLess == .true), "\(a) < \(b)")
                // So what follows a column never decides between two values.
                #expect(own.starts(with: other) == (isEqual == .true), "\(a) = \(b)")
            }
        }
    }

    @Test func textsAlikeIn96BytesAreToldApartAndLieTogether() {
        let columns = ["x", "y", "xx"].map { Self.column(.string(Self.long + $0)) }
        var beginning: [UInt8] = []
        IndexKey.append(beginning: Self.long + "x", to: &beginning)
        #expect(Set(columns).count == 3 && columns.allSatisfy { $0.count == 114 && $0.starts(with: beginning) })
    }

    @Test func theBytesNeverChange() {
        #expect(Self.column(.string("a\0")) == [1, 0x62, 1, 0] && Self.column(.null) == [0])
        #expect(Self.column(.date(CalendarDate(day: 1))) == [1, 0x80, 0, 0, 1])
        #expect(Self.column(.double(-1)) == [1, 0x40, 0x0F] + [UInt8](repeating: 0xFF, count: 6))
        #expect(
            Hex.encode(Array(Self.column(.string(Self.long + "a")).suffix(17))) == "012a2c60fe96afac9151d4bd932fdb45be")
    }

    @Test(arguments: values) func aKeyIsSplitIntoItsValuesAndNoPartOfItIsOne(_ values: [Value]) throws {
        let kind = try #require(values[0].kind)
        let field = FieldDefinition(id: Self.field, name: "f", kind: kind, scale: kind == .decimal ? 2 : 0)
        let index = IndexDefinition(id: 7, columns: [Column(Self.field), Column(Self.field)], uniqueColumns: 1)
        let layout = IndexKey(index, Schema(version: 1, fields: [field]))
        for value in values + [.null] {
            let (bytes, own, column) = (Self.record(value, kind), [UInt8]([0, 1]), Self.column(value))
            var out: [UInt8] = []
            let unique = layout.appendEntry(of: try RecordView(bytes.span.bytes), key: own.span.bytes, to: &out)
            let key = out
            let parts = try layout.parts(of: key.span.bytes), found = try layout.uniqueBytes(of: key.span.bytes)
            #expect(key == [0, 0, 0, 7] + column + column + own && Array(key[parts.column(1)]) == column)
            #expect(Array(key[parts.key]) == own && found == unique)
            #expect(unique == (value == .null ? 0 : 4 + column.count))
            let read = IndexKey.value(ofColumn: column.span.bytes, field)
            #expect(read == (column.count == 114 ? nil : value == .double(-0.0) ? .double(0) : value))
            for end in 0...parts.key.lowerBound {
                let part = Array(key[..<end])
                #expect(throws: IndexKey.damage) { try layout.parts(of: part.span.bytes) }
            }
        }
    }
}
