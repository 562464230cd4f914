/// What a column's title says of the digits below it.
extension ColumnTitle {
    /// Whether the column's values identify something, so their digits are no amount.
    var isCode: Bool {
        words.first == "ma" || ["id", "code", "key"].contains(words.last) || has(Self.codes)
            || meanings.contains(.citizenNumber)
    }

    /// Whether the title is only the word for an administrative unit, so digits below it are the unit's code.
    var isPlace: Bool { Self.places.contains(words) }

    /// Whether whole words name a telephone, as `Smartphone` does not.
    var isTelephone: Bool {
        meanings.contains(.telephone) && TitleTerm.vocabulary.meanings(in: accentedWords).contains(.telephone)
    }

    /// The official numbers that the title names; nil if it names none.
    var scheme: CodeScheme? {
        if has([["ngay"], ["date"], ["luong"], ["count"]]) { return nil }
        if meanings.contains(.citizenNumber) || hasJoined(["sodinhdanh", "chungminh"]) { return .citizen }
        if meanings.contains(.taxNumber) { return .taxpayer }
        return isTelephone || hasJoined(["dienthoai"]) ? .telephone : nil
    }

    /// Whether the title names something that is measured or paid, or has a unit.
    var isQuantity: Bool {
        if written.utf8.contains(UInt8(ascii: "%")) { return true }
        if written.utf8.contains(UInt8(ascii: "(")), has(Self.units) { return true }
        guard !has(Self.noQuantities) else { return false }
        return hasJoined([
            "dientich", "doanhthu", "sotien", "giatri", "dongia", "soluong", "sanluong", "nangsuat", "ngansach",
        ])
            || has(Self.quantities)
    }

    /// Whether the whole title names things that have numbers as their names, such as plots.
    var isNumbering: Bool { Self.numbered.contains(words.filter { $0 != "so" && $0 != "cac" }) }

    private func has(_ phrases: [[String]]) -> Bool {
        words.indices.contains { start in phrases.contains { $0[0] == words[start] && words[start...].starts(with: $0) }
        }
    }

    /// Finds phrases whose words may be written without blanks.
    private func hasJoined(_ phrases: [String]) -> Bool {
        let joined: [UInt8] = words.flatMap(\.utf8)
        return phrases.contains { phrase in joined.indices.contains { joined[$0...].starts(with: phrase.utf8) } }
    }

    private static func phrases(_ list: String) -> [[String]] {
        Array(list.utf8).split(separator: UInt8(ascii: ",")).map { phrase in
            phrase.split { $0 <= 0x20 }.map { String(decoding: $0, as: UTF8.self) }
        }
    }

    private static let codes: [[String]] = phrases(
        """
        ma so, mst, so giay, so gp, so gcn, so hieu, so dang ky, so dkkd, so ho so, so quyet dinh, so chung chi,
        bien so, ky hieu, sku, isbn, zip, postcode, chung minh, dinh danh, ho chieu, passport, so the, so tai khoan,
        stk, so bhxh, so bhyt, group key
        """)
    private static let places: [[String]] = phrases(
        """
        xa, phuong, xa phuong, phuong xa, huyen, quan huyen, tinh, tinh thanh, commune, ward, district, province
        """)
    private static let noQuantities: [[String]] = phrases(
        """
        dia diem, thoi diem, diem truong, diem thi so, uu tien, gia dinh, tham gia, quoc gia
        """)
    private static let quantities: [[String]] = phrases(
        """
        tien, gia, phi, von, luong, diem, thu nhap, du toan, so du, ty le, ti le, he so, chi so, mat do, nhiet do,
        vi do, kinh do, toa do, chieu, can nang, cong suat, dan so, tong, binh quan, trung binh, m2, m3, km, km2, kg,
        vnd, usd, amount, price, fee, cost, total, salary, revenue, area, rate, ratio, percent, score, weight, height,
        length, value, lat, latitude, lon, lng, longitude
        """)
    private static let numbered: [[String]] = phrases(
        """
        thua, thua dat, to, to ban do, to dan pho, lo dat, nha, phong, lop, khoi, tiet, thang, dieu, nganh, nganh nghe,
        nganh nghe kinh doanh, phien ban, plot, plots, lot, lots, room, rooms, section, version
        """)
    private static let units: [[String]] = phrases("m, cm, mm, ha, tan, ta, lit, d, dong, nguoi")
}
