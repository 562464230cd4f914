/// Which initials, vowels and finals make a Vietnamese syllable, as tables of 12 KB. The lists are those of school
/// grammars; all words of the dictionary Viet74K that have one syllable were checked against them.
struct SyllableRules: Sendable {
    static let shared = SyllableRules()

    static let beforeFrontVowel: UInt8 = 1
    static let beforeBackVowel: UInt8 = 2
    static let anyVowel: UInt8 = 3
    /// Letters that stand for more than themselves in `qu` and `gi`, as `SyllableParts` packs them.
    static let g: UInt32 = 17
    static let q: UInt32 = 24
    static let i: UInt32 = 6
    static let u: UInt32 = 10
    static let iê: UInt32 = 6 << 4 | 5

    /// Initials that appear before e, ê, i and y; those before all other vowels. A g before i is as in `gì`.
    private static let frontInitials = "b ch d đ gh h k kh l m n ngh nh p ph r s t th tr v x"
    private static let backInitials = "b c ch d đ g h k kh l m n ng nh p ph r s t th tr v x"
    private static let finals = ["", "c", "ch", "p", "t", "m", "n", "ng", "nh", "k"]
    /// The first finals of the list, but for the empty one, end a syllable abruptly: it has the tone sắc or nặng.
    private static let stops = 1...4
    /// With the `ăk` of Đắk Lắk, which appears in so many names that it counts as Vietnamese.
    private static let rhymes = """
        a ac ach ai am an ang anh ao ap at au ay ăc ăk ăm ăn ăng ăp ăt âc âm ân âng âp ât âu ây
        e ec em en eng eo ep et ê êch êm ên ênh êp êt êu
        i ia ich im in inh ip it iu iêc iêm iên iêng iêp iêt iêu
        o oa oac oach oai oam oan oang oanh oao oap oat oay oăc oăm oăn oăng oăt oe oem oen oeo oet
        oc oi om on ong ooc oong op ot ô ôc ôi ôm ôn ông ôp ôt ơ ơi ơm ơn ơp ơt
        u ua uc ui um un ung up ut uân uâng uât uây uê uêch uênh uêu uơ uôc uôi uôm uôn uông uôt
        uy uya uych uynh uyn uyp uyt uyu uyên uyêt ư ưa ưc ưi ưm ưn ưng ưt ưu ươc ươi ươm ươn ương ươp ươt ươu
        y ych yn ynh yp yt yêm yên yêng yêt yêu
        """

    /// For one or two consonants: the vowels that they may precede and, from bit 4 on, their index among the finals.
    private var consonants = [UInt8](repeating: 0, count: 1024)
    /// For up to three vowels: a bit for each final; from bit 10 on, the positions of a tone mark without a final, from
    /// bit 13 on those with one.
    private var vowels = [UInt16](repeating: 0, count: 4096)
    private let ngh: UInt32

    private init() {
        ngh = Self.pack("ngh").consonants
        for (list, bit) in [(Self.frontInitials, Self.beforeFrontVowel), (Self.backInitials, Self.beforeBackVowel)] {
            for initial in list.split(separator: " ") where initial.utf8.count < 3 {
                consonants[Int(Self.pack(initial).consonants)] |= bit
            }
        }
        for (index, final) in Self.finals.enumerated().dropFirst() {
            consonants[Int(Self.pack(Substring(final)).consonants)] |= UInt8(index) << 4
        }
        for rhyme in Self.rhymes.split(whereSeparator: \.isWhitespace) {
            let parts = Self.pack(rhyme)
            let final = parts.consonants == 0 ? 0 : consonants[Int(parts.consonants)] >> 4
            vowels[Int(parts.vowels)] |= 1 << UInt16(final) | Self.tonePositions(parts.vowels)
        }
    }

    private static func pack(_ text: Substring) -> (consonants: UInt32, vowels: UInt32) {
        text.unicodeScalars.reduce(into: (0, 0)) { parts, scalar in
            let letter = VietnameseLetter(scalar.value)
            if letter.isVowel {
                parts.vowels = parts.vowels << 4 | UInt32(letter.base)
            } else {
                parts.consonants = parts.consonants << 5 | UInt32(letter.base)
            }
        }
    }

    /// A tone mark appears on the last of ă â ê ô ơ ư; else on the second of three vowels, and of two before a final;
    /// else on the first. `oa`, `oe` and `uy` without a final have it on either.
    private static func tonePositions(_ vowels: UInt32) -> UInt16 {
        let letters = [8, 4, 0].map { vowels >> $0 & 15 }.drop { $0 == 0 }
        let indices: (open: UInt16, closed: UInt16)
        if let marked = letters.lastIndex(where: { [2, 3, 5, 8, 9, 11].contains($0) }) {
            indices = (1 << UInt16(marked - letters.startIndex), 1 << UInt16(marked - letters.startIndex))
        } else {
            let eitherWay = [7 << 4 | 1, 7 << 4 | 4, 10 << 4 | 12].contains(vowels)
            indices = (letters.count == 3 ? 2 : eitherWay ? 3 : 1, letters.count == 1 ? 1 : 2)
        }
        return indices.open << 10 | indices.closed << 13
    }

    /// The vowels that the initial may precede.
    func initials(_ packed: UInt32) -> UInt8 {
        if packed == 0 { return Self.anyVowel }
        return packed < 1024 ? consonants[Int(packed)] & 3 : packed == ngh ? Self.beforeFrontVowel : 0
    }

    func kind(ofFirst vowel: UInt32) -> UInt8 {
        switch vowel {
        case 4, 5, 6, 12: Self.beforeFrontVowel
        default: Self.beforeBackVowel
        }
    }

    func allows(_ packed: UInt32, final: UInt32, tone: UInt8, toneIndex: UInt32) -> Bool {
        let rule = vowels[Int(packed)]
        let index = final == 0 ? 0 : final < 1024 ? Int(consonants[Int(final)] >> 4) : 0
        guard final == 0 || index != 0, rule & 1 << UInt16(index) != 0 else { return false }
        if Self.stops.contains(index) && tone < 4 { return false }
        return tone == 0 || rule >> (final == 0 ? 10 : 13) & 1 << UInt16(toneIndex) != 0
    }
}
