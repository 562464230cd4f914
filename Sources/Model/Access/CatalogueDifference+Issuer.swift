import Catalogue
import Core
import Records

extension CatalogueDifference {
    /// Compares an issuer. The holder of a newly accepted token may read, and write, as the system that it names.
    mutating func compareIssuer(_ old: Catalogue, _ new: Catalogue) {
        guard let after = new.issuer(code: code) else { return }
        guard let before = old.issuer(code: code) else {
            return lines.append(Line("+ issuer", after.active ? .showsMore : .none))
        }
        let isOpened = after.active && !before.active
        compare(old, new, besides: ["keys"]) { member in
            guard after.active else { return .none }
            let isWider =
                switch member {
                case "active": isOpened
                case "gateways": after.gateways.contains { !before.gateways.contains($0) }
                case "require": Self.requiresLess(after, than: before)
                case "maxLifetime": after.maxLifetimeSeconds > before.maxLifetimeSeconds
                case "issuer", "consumer", "principal": true
                default: false
                }
            return isWider ? .showsMore : .none
        }
        func isKept(_ key: Issuer.Key, in keys: [Issuer.Key]) -> Issuer.Key? {
            keys.first { $0.fingerprint == key.fingerprint }
        }
        for key in before.keys where isKept(key, in: after.keys) == nil {
            lines.append(Line("- key \(Self.text(key))"))
        }
        for key in after.keys {
            guard let old = isKept(key, in: before.keys) else {
                lines.append(Line("+ key \(Self.text(key))", after.active ? .showsMore : .none))
                continue
            }
            guard old.until != key.until else { continue }
            let isLonger = after.active && key.until > old.until
            let until = TimestampText.write(old.until.milliseconds)
            lines.append(Line("~ key \(Self.text(key)), was \(until)", isLonger ? .showsMore : .none))
        }
    }

    /// One more claim lets nobody in, unless it asks for sandbox keys. One more value of a claim does.
    private static func requiresLess(_ after: Issuer, than before: Issuer) -> Bool {
        if after.acceptsSandbox, !before.acceptsSandbox { return true }
        return before.requiredClaims.contains { claim, values in
            let now = after.require.filter { $0.claim == claim }
            return now.isEmpty || now.contains { !values.contains($0.value) }
        }
    }

    private static func text(_ key: Issuer.Key) -> String {
        "\(key.algorithm.rawValue) until \(TimestampText.write(key.until.milliseconds))"
    }
}
