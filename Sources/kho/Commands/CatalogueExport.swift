import ArgumentParser
import Catalogue
import Console
import Core
import Glibc
import KhoClient

/// `kho catalogue`
struct CatalogueCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "catalogue", abstract: "Work with the catalogue as a whole.", subcommands: [Export.self])

    /// `kho catalogue export`
    struct Export: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Write the whole catalogue as files that kho apply reads.",
            discussion: """
                Writes one file for each kind of object that the catalogue has, such as agencies.yaml and \
                agreements.yaml. Other files in the directory stay as they are.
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
            let rows = try folder.write(try await WholeCatalogue.atRest(try cluster.administration()), replacing: force)
            output.print(
                Report(
                    schema: "kho.catalogue.export/1", body: ["files": .array(rows)], rows: "files",
                    columns: [.init("FILE", "file"), .init("KIND", "kind"), .init("OBJECTS", "objects", .count)]))
        }
    }
}

/// A directory with a file for each kind of object. Files are named by kinds, so no code becomes a path.
struct CatalogueFolder {
    let path: String

    private func file(_ kind: ObjectKind) -> String { "\(path)\(path.hasSuffix("/") ? "" : "/")\(kind.plural).yaml" }

    /// Throws if a file is in the way.
    func check(replacing: Bool, settings: Settings? = nil) throws(CommandError) {
        for file in ObjectKind.allCases.map(file) {
            var status = stat()
            guard lstat(file, &status) == 0 else { continue }
            try ProtectedFiles.check(file, settings: settings)
            guard !replacing else { continue }
            let other = ProtectedFiles.unusedName("catalogue", "")
            throw .usage(
                "\(file) exists; only --force replaces it", remedy: "kho catalogue export --to \(shell: other)")
        }
    }

    /// Replaces no file before all are written.
    ///
    /// - Returns: `{file, kind, objects}` for each file.
    func write(_ catalogue: WholeCatalogue, replacing: Bool) throws(CommandError) -> [Document] {
        try check(replacing: replacing)
        do throws(FileError) { try FileAccess.makeFolders(path) } catch { throw .file(error) }
        var (files, outdated, rows) = ([OutputFile](), [String](), [Document]())
        for kind in ObjectKind.allCases {
            let documents = catalogue.documents(of: kind)
            // `kho apply` refuses a file without objects, and an earlier one would make deleted objects again.
            guard !documents.isEmpty else {
                if replacing { outdated.append(file(kind)) }
                continue
            }
            let output = try OutputFile(file(kind))
            try output.write(Array(documents.map { YAMLWriter.text($0) }.joined(separator: "---\n").utf8))
            try output.sync()
            files.append(output)
            rows.append([
                "file": .string(output.path), "kind": .string(kind.name), "objects": .int(Int64(documents.count)),
            ])
        }
        for output in files { try output.finish() }
        for file in outdated where unlink(file) != 0 && errno != ENOENT {
            throw .file(FileError(operation: "remove", path: file, code: errno))
        }
        return rows
    }
}
