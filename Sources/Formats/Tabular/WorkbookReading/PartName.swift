/// The name of a part in a container: equal whatever its case and its slashes, as for Excel.
struct PartName: Hashable {
    private let bytes: [UInt8]

    init(_ name: some Collection<UInt8>) {
        bytes = name.drop { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "\\") }.map { byte in
            switch byte {
            case UInt8(ascii: "\\"): UInt8(ascii: "/")
            case UInt8(ascii: "A")...UInt8(ascii: "Z"): byte | 0x20
            default: byte
            }
        }
    }

    init(_ name: String) { self.init(name.utf8) }

    /// What a relationship of this part points to: absolute, or from this part's folder.
    func resolving(_ target: String) -> PartName {
        let target = target.unescapedURI
        let isAbsolute = target.first == UInt8(ascii: "/") || target.first == UInt8(ascii: "\\")
        var folders = isAbsolute ? [] : bytes.split(separator: UInt8(ascii: "/")).dropLast().map { Array($0) }
        for step in PartName(target).bytes.split(separator: UInt8(ascii: "/")) {
            if step.elementsEqual(".".utf8) { continue }
            if step.elementsEqual("..".utf8) { _ = folders.popLast() } else { folders.append(Array(step)) }
        }
        return PartName(Array(folders.joined(separator: [UInt8(ascii: "/")])))
    }

    /// The part with this one's relationships.
    var relationships: PartName {
        let folder = bytes.lastIndex(of: UInt8(ascii: "/")).map { $0 + 1 } ?? 0
        return PartName(bytes[..<folder] + Array("_rels/".utf8) + bytes[folder...] + Array(".rels".utf8))
    }

    func hasSuffix(_ suffix: String) -> Bool { bytes.suffix(suffix.utf8.count).elementsEqual(suffix.utf8) }
}

extension String {
    /// The name with its percent escapes, such as `%20`, decoded.
    fileprivate var unescapedURI: [UInt8] {
        let bytes = Array(utf8)
        var out: [UInt8] = []
        var offset = 0
        while offset < bytes.count {
            if bytes[offset] == UInt8(ascii: "%"), offset + 2 < bytes.count,
                let high = bytes[offset + 1].hexadecimalDigit,
                let low = bytes[offset + 2].hexadecimalDigit
            {
                out.append(high << 4 | low)
                offset += 3
            } else {
                out.append(bytes[offset])
                offset += 1
            }
        }
        return out
    }
}

extension UInt8 {
    /// The value of the digit, in either case.
    var hexadecimalDigit: UInt8? {
        switch self {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): self - UInt8(ascii: "0")
        case UInt8(ascii: "A")...UInt8(ascii: "F"): self - UInt8(ascii: "A") + 10
        case UInt8(ascii: "a")...UInt8(ascii: "f"): self - UInt8(ascii: "a") + 10
        default: nil
        }
    }
}
