import AdminWire
import ArgumentParser
import Catalogue
import ClusterAdmin
import Console
import Core
import Glibc
import KhoClient
import Localization
import Tabular
import Transfer

/// `kho catalogue`
struct CatalogueCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "catalogue", abstract: "Search the listed datasets, or export the whole catalogue.",
        subcommands: [Find.self, Export.self], defaultSubcommand: Find.self)

    /// `kho catalogue export`
    struct Export: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Write the whole catalogue as files that kho apply reads.",
            discussion: """
                Writes one file for each kind of object that the catalogue has, such as agencies.yaml and \
                agreements.yaml. They include pauses, and the members that a group or an agreement keeps out. Other \
                files in the directory stay as they are.

                --force deletes only files that an export wrote and nobody has edited. Any other file that it replaces \
                is kept as FILE.old.
                """)
        @Option(
            help: ArgumentHelp("Directory for the files; created if it is missing.", valueName: "directory"),
            completion: .directory)
        var to: String
        @Flag(help: "Replace the files of an earlier export, and delete those of kinds that have no objects now.")
        var force = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func validate() throws {
            guard !to.isEmpty else { throw ValidationError("--to needs the name of a directory") }
        }

        func run() async throws {
            let folder = CatalogueFolder(path: to)
            try folder.check(replacing: force, settings: try cluster.settings())
            let catalogue = try await WholeCatalogue(try cluster.administration(), withMeta: true)
            let rows = try folder.write(catalogue, replacing: force)
            output.print(
                Report(
                    schema: "kho.catalogue.export/1", body: ["files": .array(rows)], rows: "files",
                    columns: [.init("FILE", "file"), .init("KIND", "kind"), .init("OBJECTS", "objects", .count)]))
            for code in catalogue.idleAgreements {
                StandardStreams.note("agreement \(code) is left out: its consumer has all rights as the owner")
            }
        }
    }
}

/// A directory with a file for each kind of object. Files are named by kinds, so no code becomes a path.
struct CatalogueFolder {
    let path: String

    /// - Parameter part: from 1. A kind has further files if one would be too large for `kho apply`.
    private func file(_ kind: ObjectKind, part: Int) -> String {
        "\(path)\(path.hasSuffix("/") ? "" : "/")\(kind.plural)\(part == 1 ? "" : "-\(part)").yaml"
    }

    /// The files that an export has written for a kind after this part.
    private func exportedFiles(_ kind: ObjectKind, after part: Int) -> [String] {
        Array(((part + 1)...).lazy.map { file(kind, part: $0) }.prefix(while: Self.isExported))
    }

    /// Throws if a file is in the way.
    func check(replacing: Bool, settings: Settings? = nil, also others: [String] = []) throws(CommandError) {
        for file in ObjectKind.allCases.flatMap({ [file($0, part: 1)] + exportedFiles($0, after: 1) }) + others {
            var status = stat()
            guard lstat(file, &status) == 0 else { continue }
            try ProtectedFiles.check(file, settings: settings)
            guard !replacing else { continue }
            let other = Paths.unusedName("catalogue", "")
            throw .usage(
                "\(file) exists; only --force replaces it", remedy: "kho catalogue export --to \(shell: other)")
        }
    }

    /// The first line of a file. Its checksum of the other lines tells whether somebody has edited them.
    private static func mark(of body: [UInt8]) -> [UInt8] {
        Array("# Written by kho catalogue export; checksum \(CRC32C.of(body))\n".utf8)
    }

    /// The contents of the files for these objects. Each has at most half of what `kho apply` reads.
    private static func parts(of documents: [Document]) -> [(bytes: [UInt8], objects: Int)] {
        func values(in document: Document) -> Int {
            (document.array ?? document.members?.map(\.value) ?? []).reduce(1) { $0 + values(in: $1) }
        }
        var parts: [(body: [UInt8], values: Int, objects: Int)] = []
        for document in documents {
            if parts.last.map({ $0.values > InputLimits.values / 2 || $0.body.count > InputLimits.fileBytes / 2 })
                ?? true
            {
                parts.append(([], 0, 0))
            }
            let last = parts.count - 1
            parts[last].body += ((parts[last].objects == 0 ? "" : "---\n") + YAMLWriter.text(document)).utf8
            parts[last].values += values(in: document)
            parts[last].objects += 1
        }
        return parts.map { (mark(of: $0.body) + $0.body, $0.objects) }
    }

    /// Whether the file is as an export wrote it.
    private static func isExported(_ file: String) -> Bool {
        guard Paths.hasContents(file), let bytes = try? FileAccess.bytes(file),
            let end = bytes.firstIndex(of: UInt8(ascii: "\n"))
        else { return false }
        return bytes[...end].elementsEqual(mark(of: Array(bytes[(end + 1)...])))
    }

    /// Replaces no file before all are written, and loses none that a person wrote.
    ///
    /// - Returns: `{file, kind, objects}` for each file.
    func write(_ catalogue: WholeCatalogue, replacing: Bool) throws(CommandError) -> [Document] {
        try check(replacing: replacing)
        do throws(FileError) { try FileAccess.makeFolders(path) } catch { throw .file(error) }
        var (files, outdated, rows) = ([OutputFile](), [String](), [Document]())
        for kind in ObjectKind.allCases {
            let parts = Self.parts(of: catalogue.documents(of: kind))
            // `kho apply` refuses a file without objects, and an earlier one would make deleted objects again.
            if parts.isEmpty, FileAccess.exists(file(kind, part: 1)) { outdated.append(file(kind, part: 1)) }
            outdated += exportedFiles(kind, after: max(1, parts.count))
            for (number, part) in zip(1..., parts) {
                if number > 1 { try check(replacing: replacing, also: [file(kind, part: number)]) }
                let output = try OutputFile(file(kind, part: number))
                try output.write(part.bytes)
                try output.sync()
                files.append(output)
                rows.append([
                    "file": .string(output.path), "kind": .string(kind.name), "objects": .int(Int64(part.objects)),
                ])
            }
        }
        for output in files {
            let isByHand = Paths.hasContents(output.path) && !Self.isExported(output.path)
            if isByHand { try output.finishKeepingEarlier() } else { try output.finish() }
        }
        for file in outdated {
            guard Self.isExported(file) else {
                StandardStreams.doubt("\(file) stays, although the catalogue has no objects of its kind")
                continue
            }
            guard unlink(file) == 0 else { throw .file(FileError(operation: "remove", path: file, code: errno)) }
            StandardStreams.note("\(file) is deleted, since the catalogue has no objects for it")
        }
        return rows
    }
}
