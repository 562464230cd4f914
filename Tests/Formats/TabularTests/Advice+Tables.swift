/// The advice on where a file has its table, its columns and its key.
extension Advice {
    static let layouts: [Advice] = [
        read("leaves the column out", "ma,x,ten\nA,7,An\n", ["--ignore x": "A An"]),
        read("leaves the columns out", "ma,x,y z,ten\nA,7,8,An\n", ["--ignore x --ignore 'y z'": "A An"]),
        read("without column", "STT,ma,ten\n1,A,An\n", ["--ignore <STT>": "A An"]),
        read("all groups", #"{"x":[{"ma":"A","so":5}],"y":[{"ma":"B","so":7}]}"#, ["--ignore group_key": "A 5; B 7"]),
        read("or rename one", "ma,ten,TEN\nA,An,Ba\n", ["--ignore TEN": "A An"]),
        read("reads only the first", "ma,ten,ten\nA,An,Ba\n", ["--columns ma,ten, --header 1": "A An"]),
        read("move the second list", "ma,ten,ma,ten\nA,An,B,Ba\n", ["--columns ma,ten,, --header 1": "A An"]),
        read("give it a name", "ma,ten,\nA,An,Huế\n", given: "--header 1", ["--columns <ma,ten,xa>": "A An Huế"]),
        read("takes names of fields", "A,An\n", given: "--columns ma,x", ["--columns <ma,ten>": "A An"]),
        read("as well leaves it out", "ma,x\nA,An\n", given: "--columns ma,ten", ["--header 1": "A An"]),
        read("in their order", "k,n,c\nA,An,Huế\n", ["--columns <ma,ten,xa> --header 1": "A An Huế"]),
        read(
            "whichever separates", "A;1,5\n", given: "--columns ma,ten",
            ["--separator semicolon": "A 1,5", "--separator comma": "A;1 5"]),
        infer(
            "for a list of one column", "ma^ten\nA1^An\nA2^Ba\n",
            ["--separator '^'": "A1 An; A2 Ba", "--separator comma": "A1^An A1^An; A2^Ba A2^Ba"]),
        infer(
            "if it is a record", "Xã,Rừng,Lúa\nCả,ít,ít\nAn,15,7\nBa,16,9\n",
            ["--header 1": "Cả ít ít; An 15 7; Ba 16 9"]),
        infer(
            "takes these names", "x,y\nA1,An\nA2,Ba\n", given: "--key-columns z", ["--key-columns <y>": "An A1; Ba A2"]),
        read("the header above", "DANH SÁCH\nma,ten\nA,An\n", ["--header <2>": "A An"]),
        read("if it is no record", "A1,An,5\nma,ten,so\nA2,Ba,7\n", ["--header 2": "A2 Ba 7"]),
        read("from here on", "ma,ten\nA,An\nma,so\nB,7\n", ["--header 3": "B 7"]),
        Advice(
            says: "--format", target: .dataset(), file: Array("ma,ten\nA,An\n".utf8), given: "--exact",
            ways: ["--format jsonl": "A An", "--format csv": "A An"], other: #"{"ma":"A","ten":"An"}"#),
        read(
            "a file of kho node extract or kho export needs --exact to stay unchanged", "ma,ten\nA,\" An\"\n",
            given: "--format csv", ["--exact": "A  An"]
        ).quoted,
        read(
            "f is read to its end before anything is sent (--exact sends at once)", "ma,so\nA,5\n",
            given: "--format csv", ["--exact": "A 5"]
        ).quoted,
        infer("no header was found", "A0,2025\nA1,5\nA2,7\n", ["--header <1>": "A1 5; A2 7"]),
        // The long cell comes after the rows that are searched for the header, which would take seconds.
        infer(
            "leaves the column out",
            "ma,v,w\n"
                + (1...150).map { "A\($0),\(String(repeating: "a", count: $0 < 150 ? 1 : 1 << 19)),b\n" }.joined(),
            given: "--separator comma --lists v=bar",
            ["--ignore v": (1...150).map { "A\($0) b" }.joined(separator: "; ")]),
    ]

    static let keys: [Advice] = [
        read("takes names of fields", "a,ten\n1.5,An\n", given: "--key-from Số đo", ["--key-from <a>": "1.5 1.5 An"]),
        read("name it once", "xa,ten\n07,An\n", given: "--key-from xa,xa", ["--key-from <xa>": "07 07 An"]),
        read(
            "the file's headings", "xa,ten\n07,An\n", given: "--key-from xa,x", ["--key-from <xa,ten>": "07~An 07 An"]),
        read("or add", "ma,xa\nA,07\n", given: "--key-from xa", ["--key-from <>": "A 07", "--ignore ma": "07 07"]),
        read(
            "leave out --exact or --key-from", "ma,xa\nA,07\n", given: "--exact --format csv --key-from ma,xa",
            ["--exact <>": "A~07 07", "--key-from <>": "A 07"]
        ).quoted,
        Advice(
            says: "joins them", target: .dataset(key: "key"), file: Array("ten,xa\nAn,07\n".utf8),
            ways: ["--columns <key,ten,xa>": "A An 07", "--key-from <ten,xa>": "An~07 An 07"], other: "A,An,07\n"),
        infer("takes these names", "ma,ten\nA,An\n", given: "--key-columns x", ["--key-columns <ten>": "An A"]),
        infer("or name a column", "STT\n1\n2\n", ["--key-columns <stt>": "1 1; 2 2"]),
        infer("under their row numbers", "STT,Loại\n1,a\n2,a\n3,a\n4,b\n", ["--key-columns stt": "1 a; 2 a; 3 a; 4 b"]),
        infer("they are rejected", "Loại\na\na\na\na\nb\n", ["--key-columns loai": "a a; !; !; !; b b"]),
        infer("in later files", "Hàng,Kho\nGạo,Bắc\nNgô,Nam\n", ["--key-columns <kho>": "Bắc Gạo; Nam Ngô"]),
        infer(
            "has personal data (", "Họ tên,Số tiền\nLê An,5\nLê Ba,70\n",
            ["--key-columns <so_tien>": "5 Lê An; 70 Lê Ba"]),
        infer(
            "joins columns", "Xã,Năm\nAn,2024\nAn,2025\nHòa,2024\n",
            ["--key-from xa,nam": "An~2024 An 2024; An~2025 An 2025; Hòa~2024 Hòa 2024"]),
        infer(
            "the key is not unique: add a column of codes, or choose other columns with --key-columns",
            "ma,v\nA,a\nA,b\n",
            given: "--key-columns ma", ["--key-columns <v>": "a A; b A"]
        ).quoted,
    ]

    static func sheets() throws -> [Advice] {
        let (first, second): (String, String) = ("ma,ten\nA1,An", "ma,ten\nB1,Ba")
        let two: [UInt8] = try workbook(["Xã An": first, "T": second])
        let notes: [UInt8] = try workbook(["S": first, "T": "Ghi chú"])
        return [
            Advice(says: "reads one of them", target: .dataset(), file: two, ways: ["--sheet 'Xã An'": "A1 An"]),
            Advice(says: "--sheet", target: .dataset(), file: notes, given: "--sheet X", ways: ["--sheet S": "A1 An"]),
            Advice(says: "and not", target: .dataset(), file: notes, ways: ["--sheet <S>": "A1 An"]),
            Advice(says: "the others have none", target: .dataset(), file: notes, ways: ["--sheet S": "A1 An"]),
            Advice(
                says: "the visible sheet", target: .dataset(), file: try workbook(["S": "Ghi chú", "Hidden": second]),
                ways: ["--sheet S": "refused", "--sheet Hidden": "B1 Ba"]),
            Advice(
                says: "--sheet", target: .dataset(), file: try workbook(["Hidden": second]),
                ways: ["--sheet Hidden": "B1 Ba"]),
            Advice(says: "--sheet chooses", target: .inferred, file: two, ways: ["--sheet <T>": "B1 Ba"]),
        ]
    }
}
