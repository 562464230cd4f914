import Records
import Tabular

/// What Vietnamese forms have below their records. The tests called `mayBe…` are cheap enough for every row.
enum FormWords {
    /// Whether the text begins as `Tổng`, `Cộng` or `Grand total` do.
    static func mayBeTotal(_ text: UnsafeRawBufferPointer) -> Bool {
        guard text.count >= 5, text.count <= 120 else { return false }
        if text[0] | 0x20 == UInt8(ascii: "g") { return text[1] | 0x20 == UInt8(ascii: "r") }
        return (text[0] | 0x20 == UInt8(ascii: "t") || text[0] | 0x20 == UInt8(ascii: "c"))
            && (text[1] | 0x20 == UInt8(ascii: "o") || text[1] == 0xE1 && text[2] == 0xBB)
    }

    /// Matches `Tổng cộng`, `Cộng:` or `Tổng số (3 cơ sở)`, but not `Tổng công ty`, `Cộng Hòa`, or what may be a code:
    /// `TONG`.
    static func isTotal(_ text: UnsafeRawBufferPointer) -> Bool {
        guard mayBeTotal(text) else { return false }
        let end = text.firstIndex { $0 == UInt8(ascii: ":") || $0 == UInt8(ascii: "(") || $0 &- 0x30 < 10 }
        let start = UnsafeRawBufferPointer(rebasing: text[..<(end ?? text.count)]).trimmed
        // Compared as `String`s, so that it does not matter how accents are composed.
        let label = String(decoding: start, as: UTF8.self).lowercased()
        return totals.contains(label) || partialTotals.contains { label.hasPrefix($0) }
    }

    /// Matches `Tổng số 1`, which may be a key like `Tổ 1`, but not `Tổng số: 1` or `Cộng trang 1`.
    static func isNumbered(_ text: UnsafeRawBufferPointer) -> Bool {
        let label = text.prefix { $0 &- 0x30 >= 10 }
        return label.count < text.count && text.dropFirst(label.count).allSatisfy { $0 &- 0x30 < 10 }
            && totals.contains(
                String(decoding: UnsafeRawBufferPointer(rebasing: label).trimmed, as: UTF8.self).lowercased())
    }

    private static let totals: Set = [
        "tổng", "cộng", "tổng cộng", "tổng số", "cộng chung", "tong cong", "tong so", "grand total",
    ]
    private static let partialTotals = ["tổng cộng ", "cộng xã ", "cộng phường ", "cộng trang"]

    /// Whether the text begins as the most usual captions do, `Người lập` and `(Ký`.
    static func mayBeCaption(_ text: UnsafeRawBufferPointer) -> Bool {
        text.first == UInt8(ascii: "(") || text.starts(with: "Người l".utf8) || text.starts(with: "NGƯỜI L".utf8)
    }

    /// Whether the text is the caption of a signature, which is hardly a key: `Người lập biểu`, `(Ký, đóng dấu)`,
    /// `…, ngày 3 tháng 2 năm 2026`.
    ///
    /// - Parameter withDates: false where a date in words may be the note of a record.
    static func isCaption(_ text: UnsafeRawBufferPointer, withDates: Bool = true) -> Bool {
        guard let words = words(text) else { return false }
        if text[0] == UInt8(ascii: "("), words.starts(with: ["ky"]) || words.starts(with: ["da", "ky"]) { return true }
        return captions.contains { words.starts(with: $0) }
            || withDates && words.filter { Int($0) == nil }.suffix(3) == ["ngay", "thang", "nam"]
    }

    /// Whether the text is a signer's office or the start of a note. In a list of offices these are keys.
    static func isOfficeOrNote(_ text: UnsafeRawBufferPointer) -> Bool {
        guard let words = words(text) else { return false }
        return officesAndNotes.contains { words.starts(with: $0) }
    }

    /// Whether a title says that numbers count thousands or more: `Đơn vị tính: nghìn người`, `(triệu đồng)`.
    static func namesMultiple(_ title: String) -> Bool {
        let words: [Substring] = title.lowercased().split { $0.isWhitespace || ":(),/".contains($0) }
        return zip(words, words.dropFirst()).contains { first, second in
            unitLabels.contains(first) && multiples.contains(second)
                || multiples.contains(first) && currencies.contains(second)
        }
    }

    private static let unitLabels: Set<Substring> = ["vị", "tính", "đvt"]
    private static let multiples: Set<Substring> = ["nghìn", "ngàn", "triệu", "tỷ", "tỉ", "1000", "1.000", "1.000đ"]
    private static let currencies: Set<Substring> = ["đồng", "đ", "vnd", "vnđ"]
    private static let captions = phrases("nguoi lap,thu truong don vi,xac nhan cua,ky ghi ro,ky ten,noi nhan")
    private static let officesAndNotes = phrases(
        "thu truong,giam doc,pho giam doc,chu tich,pho chu tich,ke toan,truong phong,can bo,nguoi kiem tra,nguoi duyet,"
            + "tm ubnd,tm uy ban,ghi chu,luu y,nguon")

    private static func phrases(_ list: String) -> [[Substring]] {
        list.split(separator: ",").map { $0.split(separator: " ") }
    }

    /// The text's words, without case, accents and punctuation.
    private static func words(_ text: UnsafeRawBufferPointer) -> [Substring]? {
        guard text.count >= 5 else { return nil }
        return String(decoding: text.prefix(120), as: UTF8.self).plainTitle.split(separator: " ")
    }
}
