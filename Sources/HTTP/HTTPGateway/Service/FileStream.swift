import Core
import KhoClient
import Tabular

/// The bytes of a file, made from a scan while they are sent.
///
/// `@unchecked Sendable` because only the task of one request uses it: before the answer's head, and after it.
final class FileStream: @unchecked Sendable {
    private var writer: RecordWriter
    private var hasBegun = false
    /// The bytes that are made and not yet sent.
    private var piece: [UInt8] = []
    /// The rows that are read and not yet written.
    private var rows: ArraySlice<ScanBatch.Row>
    /// The scan; nil at its end.
    private var batches: CallerScan?

    /// Bytes of a piece, of which a slow reader costs two.
    private static let pieceBytes = 1 << 17
    /// Bytes that `prepare` makes: of a workbook, some ten thousand records.
    private static let preparedBytes = 1 << 20

    init(_ format: RecordFormat, _ columns: RecordColumns, first: [ScanBatch.Row], rest: CallerScan?) {
        writer = RecordWriter(format, columns)
        rows = first[...]
        batches = rest
    }

    /// Makes the file's beginning without sending it. Throws as `write` does.
    func prepare(until end: MonotonicTime) async throws {
        while piece.count < Self.preparedBytes, MonotonicTime.now() < end, try await step() {}
    }

    /// Writes the file. Throws where it cannot be whole: also if the caller's rights change, since what follows would
    /// have other fields or records, and at a daily limit. The records before are sent, as they are logged and charged.
    func write(to body: BodyWriter) async throws {
        do {
            repeat { if piece.count >= Self.pieceBytes { try await hand(to: body) } } while try await step()
        } catch {
            try await hand(to: body)
            throw error
        }
        while try writer.end(into: &piece) { try await hand(to: body) }
        try await hand(to: body)
    }

    /// Adds at most about a piece. False after the last record.
    private func step() async throws -> Bool {
        if !hasBegun {
            hasBegun = true
            try writer.begin(into: &piece)
        }
        if rows.isEmpty {
            guard let more = try await batches?.next() else {
                batches = nil
                return false
            }
            rows = more[...]
        }
        let bytes = (piece.count / Self.pieceBytes + 1) * Self.pieceBytes
        try writer.write(&rows, into: &piece, until: bytes)
        return true
    }

    private func hand(to body: BodyWriter) async throws {
        defer { piece.removeAll(keepingCapacity: piece.count < Self.preparedBytes) }
        try await body.write(piece)
    }
}
