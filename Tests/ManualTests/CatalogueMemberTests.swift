import Core
import Foundation
import Harness
import Testing

/// docs/reference/catalogue-files.md describes every member that the readers of catalogue files allow.
@Suite struct CatalogueMemberTests {
    /// The files of Sources/Model/Catalogue with such readers, and the headings under which the page has their members.
    private static let readers = [
        ("Changes/CatalogueChange.swift", ["Agency", "Principal"]),
        ("Datasets/Catalogue+Datasets.swift", ["Dataset", "Field"]),
        ("Datasets/Catalogue+About.swift", ["About"]), ("Sharing/Catalogue+Agreements.swift", ["Agreement"]),
        ("Sharing/Catalogue+Rules.swift", ["Rules"]),
    ]

    @Test(arguments: readers)
    func thePageHasEveryMember(_ file: String, _ headings: [String]) throws {
        let root = try Manual.shared.get().root.path
        // The lists that are given to `DocumentReader` as `allowed`.
        let lists = try Files.text("\(root)/Sources/Model/Catalogue/\(file)")
            .matches(of: /(?:allowed:|[mM]embers [=+]) \[\s*("[^\]]*)\]/)
        let allowed = Set(lists.flatMap { $0.1.matches(of: /"(\w+)"/).map(\.1) })
        #expect(allowed.count > 5, "the lists of members are not found in \(file)")

        let sections = try Files.text("\(root)/docs/reference/catalogue-files.md").split(separator: "\n## ")
            .filter { section in headings.contains { section.hasPrefix($0 + "\n") } }
        let firstCells = sections.flatMap { $0.matches(of: /\n\| ([^|]*)/).map(\.1) }
        let described = firstCells.flatMap { $0.matches(of: /`(\w+)`/).map(\.1) }
        #expect(allowed.subtracting(described).isEmpty)
    }
}
