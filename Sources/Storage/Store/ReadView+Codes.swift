import Catalogue
import Core
import LMDB
import Records

extension ReadView {
    /// The codes that lead to a record of the code list by its old successors, and to none by its new ones.
    package func codes(strandedBy list: Dataset, since old: Dataset) throws(StoreError) -> Set<[UInt8]> {
        var stranded: Set<[UInt8]> = []
        for code in (old.successors.pairs + list.successors.pairs).map(\.retired) {
            let (was, now) = (
                Array(old.successors.current(of: code).utf8), Array(list.successors.current(of: code).utf8)
            )
            guard try Self.has(was.span.bytes, in: list.id, reader.transaction, databases),
                try !Self.has(now.span.bytes, in: list.id, reader.transaction, databases)
            else { continue }
            stranded.insert(Array(code.utf8))
        }
        return stranded
    }
}
