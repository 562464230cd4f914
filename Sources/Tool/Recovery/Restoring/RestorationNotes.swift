import Console
import Core
import Glibc
import Localization

/// What the pods of one restoration tell each other through the store, which is all that they share.
///
/// Each pod but the first leaves a note when its outbox is empty. The first leaves one when it has restored, or the
/// note `refused` with the cause. All methods block.
package struct RestorationNotes {
    private static let refusal: String = "refused"
    private static let pollSeconds: UInt32 = 5
    /// Polls in a row that may fail, which take five minutes or more.
    private static let failuresMax: Int = 60

    private let store: any RemoteStore
    private let folder: String

    package init(of restoration: String, in store: any RemoteStore) {
        self.store = store
        folder = "restorations/" + restoration
    }

    package func announce(_ name: String) throws(CommandError) {
        try store.write(Array(name.utf8), to: folder + "/" + name)
    }

    /// Ends the restoration for good. The details stay out of the store, since they may name records.
    package func refuse(_ error: CommandError) throws(CommandError) {
        var short = error
        short.details = []
        try store.write(Array(short.text(in: .current).utf8), to: folder + "/" + Self.refusal)
    }

    /// Returns when all these pods have left their notes. Throws with the cause if the restoration was refused.
    package func wait(for names: [String]) throws(CommandError) {
        var failures = 0
        while true {
            do throws(CommandError) {
                let notes = try store.confirmedListing(of: folder)
                if let note = notes.first(where: { $0.name == Self.refusal }) {
                    let cause = String(decoding: try store.bytes(of: note, in: folder), as: UTF8.self)
                    throw .configuration(
                        "the restoration was refused, and no data was changed",
                        details: cause.split(separator: "\n").map { .verbatim(String($0)) },
                        remedy: "helm uninstall, and install again")
                }
                if Set(notes.map(\.name)).isSuperset(of: names) { return }
                failures = 0
            } catch {
                failures += 1
                guard error.status == .unreachable, failures < Self.failuresMax else { throw error }
            }
            sleep(Self.pollSeconds)
        }
    }
}
