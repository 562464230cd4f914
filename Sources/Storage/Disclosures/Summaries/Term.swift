import JSON

/// The hash of a word by which a summary finds a line.
///
/// The words of a text are its runs of ASCII letters and digits, without regard to case. So the key `H-0042` has the
/// terms `h` and `0042` however it is escaped or padded, and in whichever filter it is named.
struct Term: Equatable {
    let hash: UInt64

    /// The term of a whole word, such as a folded one.
    init(_ word: some Sequence<UInt8>) { self.init(state: word.reduce(Self.seed, Self.step)) }

    /// FNV-1a spreads badly into its upper bits, so they are mixed once more.
    private init(state: UInt64) {
        let mixed = (state ^ state >> 32) &* 0x9E37_79B9_7F4A_7C15
        hash = mixed ^ mixed >> 29
    }

    private static var seed: UInt64 { 0xCBF2_9CE4_8422_2325 }

    @inline(__always)
    private static func step(_ state: UInt64, _ byte: UInt8) -> UInt64 {
        (state ^ UInt64(byte | 0x20)) &* 0x100_0000_01B3
    }

    /// Calls with the terms of a piece of JSON. An escape separates words, since no letter or digit is escaped.
    @inline(__always)
    static func forEach(in json: UnsafeRawBufferPointer, _ body: (Term) -> Void) {
        var offset = 0
        while offset < json.count {
            let start = offset
            var state = seed
            while offset < json.count, json[offset] &- 0x30 < 10 || (json[offset] | 0x20) &- 0x61 < 26 {
                state = step(state, json[offset])
                offset &+= 1
            }
            if offset > start { body(Term(state: state)) }
            guard offset + 1 < json.count else { return }
            offset += json[offset] != UInt8(ascii: "\\") ? 1 : json[offset + 1] == UInt8(ascii: "u") ? 6 : 2
        }
    }

    /// The terms that a line has if it contains this text as a value, or as whole words of one.
    static func all(in text: [UInt8]) -> [Term] {
        var quoted: [UInt8] = []
        text.withUnsafeBytes { JSONEscaping.audit.quote($0, into: &quoted) }
        var terms: [Term] = []
        quoted.withUnsafeBytes { forEach(in: $0) { terms.append($0) } }
        return terms
    }
}

/// The Bloom filter of one block's terms. A term sets eight bits of one cell, and is wrongly found once in 700 times.
///
/// The cells form `stripes` of equal length, and a term's hash chooses its stripe whatever that length is. A search
/// therefore reads one stripe of each block's filter.
struct TermFilter {
    typealias Cell = SIMD8<UInt32>

    static let stripes: Int = 64
    private static let termsPerCell: Int = 16
    /// Any odd numbers with mixed bits.
    private static let salts: Cell = Cell(
        0x9E37_79B1, 0x85EB_CA77, 0xC2B2_AE3D, 0x27D4_EB2F, 0x1656_67B1, 0xD6E8_FEB9, 0x7FEB_352D, 0x846C_A68B)

    /// The cells of one stripe.
    let width: Int
    private(set) var cells: [Cell]

    init(_ terms: [Term]) {
        width = terms.count / (Self.stripes * Self.termsPerCell) + 1
        cells = [Cell](repeating: .zero, count: width * Self.stripes)
        for term in terms {
            cells[Self.stripe(of: term) * width + Self.cell(of: term, in: width)] |= Self.bits(of: term)
        }
    }

    static func stripe(of term: Term) -> Int { Int(term.hash >> 58) }

    static func cell(of term: Term, in width: Int) -> Int { (Int(term.hash >> 32 & 0x3FF_FFFF) * width) >> 26 }

    static func bits(of term: Term) -> Cell {
        Cell.one &<< ((Cell(repeating: UInt32(truncatingIfNeeded: term.hash)) &* salts) &>> 27)
    }
}
