import AdminWire
import Core

/// What an owner should know before agreements are extended. The terminal and the stewards' pages each word it.
package enum ExtensionWarning {
    /// The new last day is over ten years away.
    case distantEnd
    /// It has ended, and gives access again.
    case revives(SeenAgreement)
    /// This later agreement of the same consumer may have replaced one of them, whose wider terms then come back.
    case addsUp(with: SeenAgreement)

    /// - Parameters:
    ///   - others: at least all agreements on their datasets, as they are before the extension.
    ///   - days: from today to the new last day.
    package static func all(of chosen: [SeenAgreement], among others: [SeenAgreement], days: Int32) -> [Self] {
        var all: [Self] = days > 3_653 ? [.distantEnd] : []
        all += chosen.filter { $0.term == .past && $0.state == .approved }.map(revives)
        let byAgency = Dictionary(grouping: others.filter { $0.state == .approved }, by: \.consumerAgency)
        var named: Set<String> = []
        for agreement in chosen {
            let later = byAgency[agreement.consumerAgency]?.first {
                $0.dataset == agreement.dataset && $0.code != agreement.code && $0.until ?? .max > agreement.until ?? 0
                    && ($0.system == nil || agreement.system == nil || $0.system == agreement.system)
            }
            if let later, named.insert(later.code).inserted { all.append(.addsUp(with: later)) }
        }
        return all
    }
}
