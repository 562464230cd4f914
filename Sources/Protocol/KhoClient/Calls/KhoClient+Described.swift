import Core
import Records
import Wire

extension KhoClient {
    /// Writes the operations that `operations` makes of the dataset's description, so that no value goes to a field
    /// that has lost its name meanwhile. They take effect together or not at all.
    ///
    /// If the catalogue has changed since `dataset` was described, nothing is written: `dataset` is replaced by a new
    /// description and `operations` is called again, until the deadline. So look names up inside `operations`, and keep
    /// `dataset` for the next write.
    ///
    /// Throws a `KhoError`, or what `operations` throws.
    @discardableResult
    public func write(
        to dataset: inout DatasetDescription, _ options: WriteOptions = WriteOptions(),
        isolation: isolated (any Actor)? = #isolation,
        operations: (DatasetDescription) throws -> [WriteOperation]
    ) async throws -> KhoReply<LogIndex> {
        let attempts = writeAttempts(options.deadline)
        var options = options
        while true {
            do {
                let made = try operations(dataset)
                (options.describedAt, options.deadline) = (dataset.describedAt, attempts.timeLeft)
                return try await send(made, options)
            } catch let error as KhoError {
                guard error.isCatalogueChanged, !attempts.isOver else { throw error }
                guard let newer = try await describe(code: dataset.code, deadline: attempts.timeLeft) else {
                    throw KhoError.node(WireError(.denied))
                }
                dataset = newer
            } catch {
                // `operations` may have missed a name that is newer than the description.
                guard let newer = try? await describe(code: dataset.code, deadline: attempts.timeLeft),
                    newer.describedAt != dataset.describedAt
                else { throw error }
                dataset = newer
            }
        }
    }

    /// Starts the clock of a write that may be described and sent several times.
    package func writeAttempts(_ limit: Duration? = nil) -> WriteAttempts { WriteAttempts(end: deadline(limit)) }
}

/// The one deadline of a write, however often it is described again.
package struct WriteAttempts: Sendable {
    let end: MonotonicTime

    package var isOver: Bool { MonotonicTime.now() >= end }

    /// The deadline for the next call.
    package var timeLeft: Duration { end.timeLeft }
}

extension KhoError {
    /// Whether a write was refused because the catalogue has changed since `WriteOptions.describedAt`. Nothing was
    /// written: describe the dataset again, look the names up again, and write.
    public var isCatalogueChanged: Bool {
        if case .node(let error) = self { error.number == WireError.catalogueChanged.number } else { false }
    }
}
