/// The advice on how values are written. Most files have a second column that the option must not change.
extension Advice {
    static func all() throws -> [Advice] { try numbers + dates() + codes() + letters() + layouts + keys + sheets() }

    private static let numbers: [Advice] = [
        read(
            "is more than a thousand", "ma,a,b\nA,2.000,2.5\n",
            ["--decimal a=comma": "A 2000.0 2.5", "--decimal a=point": "A 2.0 2.5"]),
        read(
            "correct one", "ma;a;b\nA;1.5;1.125\nB;2,5;3.5\n",
            ["--decimal a=point": "A 1.5 1.125; !", "--decimal a=comma": "!; B 2.5 3.5"]),
        read("of other columns", "ma;a;b\nA;2,5;1.125\n", ["--decimal b=point": "A 2.5 1.125"]),
        read("between thousands", "ma;a\nA;950\nB;1.250\n", ["--decimal <point>": "A 950.0; B 1.25"]),
        read("decimal point (", "ma,tan\nA,1.250\n", ["--decimal <comma>": "A 1250.000"]),
        infer("Read as thousands", "ma,v\nA,500.000\n", ["--decimal v=point": "A 500.000"]),
        infer(
            "separator is unclear", "ma,v\nA,1.250\n", ["--decimal v=comma": "A 1250", "--decimal v=point": "A 1.250"]),
        infer("last zero", "ma,v\nA,1.10\nB,1.2\n", ["--decimal v=point": "A 1.1; B 1.2"]),
        infer("or lists of them", "ma;v;w\nA;12,13;14,15\n", ["--decimal v=comma": "A 12.13 14,15"]),
        infer("Read as fractions", "ma;v\nA;120,7\nB;9\n", ["--lists v=comma": "A 120|7; B 9"]),
        infer("no value in this column", "ma,v,w\nA,5,a\nB,?,?\n", ["--null <v=?>": "A 5 a; B _ ?"]),
        read("NA as a text", "ma,ten,so\nA,NA,NA\n", ["--null <NA>": "A _ _"]),
        read(
            "if they separate", "ma\tnganh\thang\nA\ta,b;c\td,e|f\n",
            [
                "--lists nganh=comma": "A a|b;c d,e|f", "--lists nganh=semicolon": "A a,b|c d,e|f",
                "--lists nganh=bar": "A a,b;c d,e|f",
            ]),
        read("splits there", "ma,nganh\nA,\"a\nb\"\n", ["--lists '|'": "A a|b"]),
    ]

    private static func dates() throws -> [Advice] {
        [
            read(
                "if the day does", "ma,ngay\nA,3/4/2026\n",
                ["--dates dmy": "A 2026-04-03", "--dates mdy": "A 2026-03-04"]),
            read(
                "correct one", "ma,ngay,han\nA,25/12/2026,25/11/2026\nB,12/26/2026,03/04/2026\n",
                ["--dates ngay=dmy": "A 2026-12-25 2026-11-25; !", "--dates ngay=mdy": "!; B 2026-12-26 2026-04-03"]),
            read(
                "compare this line", "ma,ngay\nA,4/3/2026\nB,25/03/2026\n",
                ["--dates dmy": "A 2026-03-04; B 2026-03-25", "--dates mdy": "A 2026-04-03; !"]),
            read(
                "order of other columns", "ma,ngay,han\nA,12/25/2026,3/4/2026\n",
                ["--dates han=dmy": "A 2026-12-25 2026-04-03"]),
            read("day before month", "ma,ngay\nA,03/04/2026\n", ["--dates <mdy>": "A 2026-03-04"]),
            read("month before day", "ma,ngay\nA,12/25/2026\nB,3/4/2026\n", ["--dates <dmy>": "!; B 2026-04-03"]),
            read("takes two", "ma,ngay\nA,12/25/26\nB,3/4/80\n", ["--dates ngay=mdy": "A 2026-12-25; B 1980-03-04"]),
            read("times at", "ma,luc\nA,2026-12-31 08:00\n", ["--zone <Z>": "A 2026-12-31T08:00:00Z"]),
            infer("times of Vietnam", "ma,v\nA,2026-12-31 08:00:00\n", ["--zone Z": "A 2026-12-31T08:00:00Z"]),
            infer("with the day first", "ma,v\nA,03/04/2026\n", ["--dates v=mdy": "A 2026-03-04"]),
            infer(
                "in two ways", "ma,v\nA,3/4/2026\n", ["--dates v=dmy": "A 2026-04-03", "--dates v=mdy": "A 2026-03-04"]),
            Advice(
                says: "stores date cells", target: .inferred, file: try workbook(["S": "ma,v\nA,@1990-02-28\nB,1975"]),
                ways: ["--dates <v=ymd>": "A 1990-02-28; B 1975"]),
        ]
    }

    private static func codes() throws -> [Advice] {
        [
            read(
                "adds the missing", "ma,cccd,xa\nA,24000000001,7\n",
                ["--digits cccd=12": "A 024000000001 7", "--digits cccd=1": "A 24000000001 7"]),
            read(
                "adds the missing", "ma,nganh\nA,111\nB,0112\nC,0113|4711\n",
                ["--digits nganh=4": "A 0111; B 0112; C 0113|4711", "--digits nganh=1": "A 111; B 0112; C 0113|4711"]),
            Advice(
                says: "adds them", target: .dataset(), file: try workbook(["S": "ma,cccd\nA,#24000000001"]),
                given: "--digits cccd=1", ways: ["--digits cccd=12": "A 024000000001"]),
            infer("will ask for", "ma,v\nA,7687\nB,07210\n", ["--digits <v=5>": "A 07687; B 07210"]),
            read("keys of 4 to 5", "ma,xa\n7687,7\n17210,8\n", ["--digits ma=5": "07687 7; 17210 8"]),
            read("apostrophe as part", "ma,xa\nA,'012\nB,'00123\n", ["--digits xa=3": "A 012; B 00123"]),
            Advice(
                says: "adds the missing zeros", target: .dataset(digits: 5), file: Array("ma,xa\n7687,7\n".utf8),
                ways: ["--digits ma=5": "07687 7", "--digits ma=1": "7687 7"]),
            Advice(
                says: "none is missing", target: .dataset(digits: 12), file: Array("ma,xa\n120000002,7\n".utf8),
                ways: ["--digits ma=1": "120000002 7"]),
            infer(
                "If the codes have", "ma,MST\nA,100000001\nB,2400000003001\n",
                ["--digits mst=10": "A 0100000001; B 2400000003001"]),
            infer("If these are codes", "ma,v\nA,7687\nB,17210\n", ["--digits v=5": "A 07687; B 17210"]),
        ]
    }

    private static func letters() throws -> [Advice] {
        let (font, sound): (String, String) = ("ma,ten\nA,T¹p hãa Hång V©n", "A Tạp hóa Hồng Vân")
        let both: KeyValuePairs<String, String> = ["--encoding tcvn3": sound, "--encoding utf-8": "A T¹p hãa Hång V©n"]
        let wide: [UInt8] = EncodingSamples.utf16("\u{FEFF}" + font)
        return [
            read("if it is right", font, both),
            read(
                "if it is right", "ma,ten\nA,moäc An Laïc",
                ["--encoding vni": "A mộc An Lạc", "--encoding utf-8": "A moäc An Laïc"]),
            read(
                "if it is right", "ma,ten\nA,Há»“ng VÃ¢n",
                ["--encoding utf-8-twice": "A Hồng Vân", "--encoding utf-8": "A Há»“ng VÃ¢n"]),
            read("letters are lost", "ma,ten\nA,B?c", ["--encoding utf-8": "A B?c"]),
            read("mixes encodings", font + "\nB,Hà Nội", ["--encoding utf-8": "A T¹p hãa Hång V©n; B Hà Nội"]),
            Advice(
                says: "if it is right", target: .dataset(), file: wide,
                ways: ["--encoding tcvn3": sound, "--encoding utf-16le": "A T¹p hãa Hång V©n"]),
            Advice(says: "save the sheet", target: .inferred, file: try workbook(["S": font]), ways: both, other: font),
            Advice(
                says: "name its encoding", target: .inferred,
                file: EncodingSamples.windows1258("Mã,Tên\nA,Tạp hóa Hồng Vân"),
                ways: ["--encoding <windows-1258>": sound]),
            Advice(
                says: "name its encoding", target: .dataset(), file: EncodingSamples.latin1("ma,ten\nA,Müller"),
                ways: ["--encoding <windows-1252>": "A Müller"]),
            Advice(
                says: "name its encoding", target: .dataset(), file: EncodingSamples.utf16("ma,ten\nA,Müller"),
                ways: ["--encoding <utf-16le>": "A Müller"]),
            Advice(
                says: "name its encoding", target: .dataset(),
                file: EncodingSamples.latin1("ma,ten,Tªn\nA,T¹p hãa Hång V©n,x"), given: "--ignore Tên",
                ways: ["--encoding <tcvn3>": sound]),
            Advice(
                says: "--encoding tcvn3", target: .dataset(), file: EncodingSamples.latin1(font),
                given: "--encoding windows-1252", ways: ["--encoding tcvn3": sound]),
            Advice(
                says: "--encoding vni", target: .dataset(), file: EncodingSamples.latin1("ma,ten\nA,moäc An Laïc"),
                given: "--encoding windows-1258", ways: ["--encoding vni": "A mộc An Lạc"]),
        ]
    }
}
