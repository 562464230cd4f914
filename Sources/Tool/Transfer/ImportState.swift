import Console
import Core
import Glibc
import Imports
import Inference
import JSON
import Localization

/// How far an import has come, durably, and how it reads its file: in `FILE.kho-import`, or in the user's folder for such states.
///
/// A line, and no place in the file: the import that goes on reads the file from its beginning, since only so does it find a key that comes
/// twice; what is settled is not sent again.
package struct ImportState: Equatable, Sendable {
    /// The dataset's code.
    package var dataset: String
    /// The ids of the cluster and of the dataset that have the settled records. A state of release 0.4.0 has none.
    private var clusterID: String?, datasetID: Int64?
    /// What identifies the imported file.
    package var file: FileFingerprint
    /// How the file is read.
    package var options = ReadingHints()
    /// Fields that the file does not name become null.
    package var isWhole = false
    /// It was to remove the records that the file does not have, which an import that is resumed does not do.
    package var isMirror = false
    /// What is settled.
    package var progress = ImportProgress()
    /// Bytes of the file of rejects that belong to what is settled.
    var rejectsBytes = 0

    /// The state of an import that begins.
    package init(dataset: String, file: FileFingerprint) {
        self.dataset = dataset
        self.file = file
    }

    private static let anew: Message = "repeat the command without --resume"

    /// Notes where the import writes. Throws if it has written elsewhere before, since the settled records are there.
    package mutating func bind(to id: DatasetID, in cluster: ClusterID) throws(CommandError) {
        if progress.line > 0, let clusterID, clusterID != cluster.description {
            throw .badData("the interrupted import wrote to another cluster, or before a restoration", remedy: Self.anew)
        }
        if progress.line > 0, let datasetID, datasetID != id.rawValue {
            throw .badData("dataset \(dataset) was deleted since the import was interrupted", remedy: Self.anew)
        }
        (clusterID, datasetID) = (cluster.description, Int64(id.rawValue))
    }

    // MARK: The file

    private static let schema = "kho.import.state/1"

    func save(_ path: String) throws(FileError) {
        let document: Document = [
            "schema": .string(Self.schema), "dataset": .string(dataset), "size": .int(Int64(file.size)), "modified": .int(file.modified),
            "prefix": .int(Int64(file.prefix)), "line": .int(Int64(progress.line)), "read": .int(Int64(progress.read)),
            "written": .int(Int64(progress.written)), "rejected": .int(Int64(progress.rejected)), "index": .int(Int64(progress.index)),
            "rejects_bytes": .int(Int64(rejectsBytes)), "reading": options.document, "whole": .bool(isWhole),
            "unchanged": .int(Int64(progress.unchanged)), "partly_written": .int(Int64(progress.partlyWritten)),
            "mirror": .bool(isMirror), "first_index": .int(Int64(progress.firstIndex ?? 0)),
            "cluster_id": clusterID.map(Document.string) ?? .null, "dataset_id": datasetID.map(Document.int) ?? .null,
        ]
        try FileAccess.replace(path, Array((JSONWriter.indented(document) + "\n").utf8))
    }

    /// Reads the state of an earlier import of the same file into the same dataset; throws if it is of another.
    package init(_ path: String, dataset: String, file: FileFingerprint) throws(CommandError) {
        let bytes: [UInt8]
        do throws(FileError) {
            bytes = try FileAccess.bytes(path)
        } catch where error.code == ENOENT {
            var failure: CommandError = .file("there is no interrupted import: \(path) does not exist", remedy: Self.anew)
            failure.details.append("an import that ended during its first batches may have written records all the same")
            throw failure
        } catch { throw .file(error) }
        let document: Document
        do throws(InputError) { document = try JSONReader.document(bytes, file: path) } catch { throw error.commandError }
        func number(_ name: String) throws(CommandError) -> Int {
            guard let value = document[name]?.int, value >= 0 else { throw .badData("\(name) is missing or wrong", remedy: Self.anew).at(path) }
            return Int(value)
        }
        guard document["schema"]?.string == Self.schema else { throw .badData("\(path) is not the progress file of an import", remedy: Self.anew) }
        self.dataset = document["dataset"]?.string ?? ""
        self.file = FileFingerprint(size: try number("size"), modified: Int64(try number("modified")), prefix: UInt32(clamping: try number("prefix")))
        (clusterID, datasetID) = (document["cluster_id"]?.string, document["dataset_id"]?.int)
        progress.line = try number("line")
        progress.read = try number("read")
        progress.written = try number("written")
        progress.unchanged = document["unchanged"] == nil ? 0 : try number("unchanged")
        progress.partlyWritten = document["partly_written"] == nil ? 0 : try number("partly_written")
        progress.rejected = try number("rejected")
        progress.index = UInt64(try number("index"))
        if progress.index > 0 { progress.firstIndex = UInt64(clamping: document["first_index"]?.int ?? 0) }
        rejectsBytes = try number("rejects_bytes")
        if let reading = document["reading"] {
            options = ReadingHints(reading)
            isWhole = document["whole"]?.bool ?? false
            isMirror = document["mirror"]?.bool ?? false
        } else {
            // Of release 0.1.0, which read one form only and replaced whole records.
            options.isExact = true
            isWhole = true
        }
        guard self.dataset.utf8.elementsEqual(dataset.utf8) else {
            throw .badData("the interrupted import was into dataset \(self.dataset), not \(dataset)", remedy: Self.anew)
        }
        guard self.file == file else { throw .badData("the file has changed since its import was interrupted", remedy: Self.anew) }
    }
}
