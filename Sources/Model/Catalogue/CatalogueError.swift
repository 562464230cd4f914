/// Why a change of the catalogue is refused: where in the document, and what is wrong.
package struct CatalogueError: Error, Equatable, Sendable {
    /// Like `fields[2].kind`; empty for the document as a whole.
    package let path: String
    package let message: String

    package init(path: String, message: String) {
        self.path = path
        self.message = message
    }
}
