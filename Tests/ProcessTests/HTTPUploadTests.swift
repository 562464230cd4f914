import Core
import Harness
import Tabular
import Testing

extension ProcessTests {
    /// Files that are sent to `kho-http` as clerks have them, with curl as Windows has it.
    @Suite @Processes struct HTTPUploadTests {
        private static var made: Task<Void, any Error>?

        private func ready() async throws -> HTTPWorld {
            let http = try await HTTPWorld.ready()
            if Self.made == nil { Self.made = Task { @Processes in try await prepare(http) } }
            try await Self.made?.value
            return http
        }

        /// The dataset that `Tests/Formats/TabularTests/Samples` are files of.
        private func prepare(_ http: HTTPWorld) async throws {
            let file = http.world.folder + "/upload.yaml"
            try Files.write(Self.catalogue, to: file)
            _ = try await http.world.succeed(["apply", "-f", file])
            let units = try send("xa.csv", to: "gui-xa", by: http)
            guard try units.json["written"] == 3 else { throw Failure(units.text) }
        }

        private static let catalogue = """
            kind: codeList
            code: gui-xa
            name: Xã
            owner: so-y-te
            class: sharedByDefault
            key: ma_xa
            fields: [{name: ten, kind: string, sensitivity: public}]
            ---
            kind: dataset
            code: gui-nhieu
            name: Nhiều
            owner: so-y-te
            class: sharedOnRequest
            key: ma_so
            fields: [{name: ten, kind: string, sensitivity: public}]
            ---
            kind: dataset
            code: gui-tep
            name: Cơ sở
            owner: so-y-te
            class: sharedOnRequest
            key: ma_so
            fields:
              - {name: ten, title: Tên cơ sở, kind: string, required: true, sensitivity: public}
              - {name: xa, title: Mã xã, kind: string, codeList: gui-xa, sensitivity: public}
              - {name: lao_dong, title: Số lao động, kind: int64, sensitivity: public}
              - {name: dien_tich, title: Diện tích (m²), kind: double, sensitivity: public}
              - {name: san_luong, title: Sản lượng (tấn), kind: decimal, scale: 3, sensitivity: public}
              - {name: von, title: Vốn, kind: decimal, scale: 2, sensitivity: public}
              - {name: hoat_dong, title: Đang hoạt động, kind: bool, sensitivity: public}
              - {name: ngay_cap, title: Ngày cấp, kind: date, sensitivity: public}
              - {name: cap_nhat, title: Cập nhật lúc, kind: timestamp, sensitivity: public}
              - {name: nganh, title: Ngành nghề, kind: list, sensitivity: public}
              - {name: ghi_chu, title: Ghi chú, kind: string, sensitivity: public}
            ---
            kind: agreement
            code: http-gui-tep
            dataset: gui-tep
            consumer: bhxh/bao-hiem
            actions: [get, scan, count]
            fields: [ten]
            purpose: Thử
            """

        nonisolated private static let samples =
            "/" + #filePath.split(separator: "/").dropLast(2).joined(separator: "/") + "/Formats/TabularTests/Samples/"

        // MARK: Sending

        private func command(
            _ file: String, _ form: [String], to dataset: String, as token: String?, _ more: [String],
            _ http: HTTPWorld,
            at service: LocalHTTP?
        ) -> [String] {
            let port = (service ?? (token == nil ? http.open : http.bus)).port
            let path = file.hasPrefix("/") ? file : Self.samples + file
            return ["-sS", "-i", "-F", "file=@\"\(path)\""] + form.flatMap { ["-F", $0] }
                + (token.map { ["-H", "X-JWT-Assertion: \($0)"] } ?? []) + more
                + [
                    "\(more.isEmpty || more[0] != "-k" ? "http" : "https")://127.0.0.1:\(port)/v1/datasets/\(dataset)/files"
                ]
        }

        /// The status and the body that curl shows.
        private func answer(_ output: String) throws -> HTTPAnswer {
            // One that asked first has been told to go on.
            guard let last = output.split(separator: "HTTP/1.1 ").last, let status = Int(last.prefix(3)),
                let end = last.utf8.firstRange(of: Array("\r\n\r\n".utf8))
            else { throw Failure("no answer: \(output)") }
            return HTTPAnswer(status: status, fields: [], body: Array(last.utf8[end.upperBound...]))
        }

        @discardableResult private func send(
            _ file: String, _ form: [String] = [], to dataset: String = "gui-tep", as token: String?? = .none,
            more: [String] = [], by http: HTTPWorld,
            at service: LocalHTTP? = nil
        ) throws -> HTTPAnswer {
            let token = token ?? http.owner
            let run = try ChildProcess.run(
                "/usr/bin/curl", command(file, form, to: dataset, as: token, more, http, at: service))
            guard run.status == 0 else { throw Failure(run.errors) }
            return try answer(run.output)
        }

        private func records(_ http: HTTPWorld) throws -> String {
            try http.ask("/v1/datasets/gui-tep/records.csv", as: http.owner).text.replacing("\r\n", with: "\n")
        }

        private func clear(_ http: HTTPWorld) throws {
            for line in try records(http).split(separator: "\n").dropFirst() {
                let key = line.prefix { $0 != "," }
                let target = "/v1/datasets/gui-tep/records/\(key)"
                #expect(try http.ask(target, as: http.owner, method: "DELETE").status == 204)
            }
        }

        private func write(_ text: String, _ http: HTTPWorld) throws -> String {
            let file = http.world.folder + "/tệp của tôi.csv"
            try Files.write(text, to: file)
            return file
        }

        // MARK: What is written

        @Test(
            arguments: [
                (
                    "excel-vietnamese-csv-utf-8.csv",
                    "semicolons, decimal comma, day before month (dates), times at +07:00 (zone)"
                ),
                ("excel-unicode-text.txt", nil), ("co-so.csv", ""), ("co-so.jsonl", ""), ("json-array.json", ""),
                ("title-rows-above-the-header.csv", nil), ("workbook.xlsx", nil), ("workbook.xls", nil),
            ] as [(String, String?)])
        func aFileIsTakenAsItIs(_ file: String, _ assumed: String?) async throws {
            let http = try await ready()
            try clear(http)
            let answer = try send(file, by: http)
            #expect(answer.status == 200, "\(answer.text)")
            let json = try answer.json
            #expect(json["read"] == 3 && json["written"] == 3 && json["rejected"] == 0 && json["rejects"] == [])
            let words = json["assumed"]?.array?.compactMap(\.string).joined(separator: ", ")
            if let assumed { #expect(words == assumed) }
            // People read it in a console.
            #expect(answer.text.hasPrefix("{\n  \"read\": 3,\n  \"written\": 3,\n") && answer.text.hasSuffix("}\n"))
            let expected = try Files.text(Self.samples + "co-so.csv").replacing("\r\n", with: "\n")
            #expect(try records(http) == expected)
        }

        /// For programs.
        @Test func theBodyMayBeTheFile() async throws {
            let http = try await ready()
            try clear(http)
            let target = "/v1/datasets/gui-tep/files?dates=dmy"
            let body = try Files.text(Self.samples + "excel-vietnamese-csv-utf-8.csv")
            let type = ["Content-Type": "text/csv"]
            let dry = try http.ask(target + "&dry-run", as: http.owner, type, method: "POST", body: body)
            #expect(try dry.json["dryRun"] == true && dry.json["read"] == 3 && dry.json["written"] == 0)
            #expect(try records(http).split(separator: "\n").count == 1)
            #expect(try http.ask(target, as: http.owner, type, method: "POST", body: body).json["written"] == 3)
            let exact = try http.ask(target + "&exact", as: http.owner, type, method: "POST", body: body)
            #expect(exact.status == 422, "\(exact.text)")
            #expect(
                try http.ask(
                    target, as: http.owner, ["Content-Type": "application/x-www-form-urlencoded"], method: "POST",
                    body: body
                )
                .status == 415)
        }

        @Test func fieldsThatAreNotNamedStay() async throws {
            let http = try await ready()
            try send("co-so.csv", by: http)
            let file = try write("ma_so,ten\nCS-0001,Tên mới\n", http)
            let kept = try send(file, by: http).json
            #expect(kept["kept"]?.array?.count == 10 && kept["cleared"] == nil)
            let target = "/v1/datasets/gui-tep/records/CS-0001"
            #expect(try http.ask(target, as: http.owner).json["fields"]?["lao_dong"] == 12)
            let cleared = try send(file, ["whole=true"], by: http).json
            #expect(cleared["cleared"]?.array?.count == 10)
            #expect(try http.ask(target, as: http.owner).json["fields"]?["lao_dong"] == .null)
        }

        // MARK: What is not

        /// What can be read in two ways is refused with the part of the form that settles it.
        @Test func anAmbiguousFileIsRefusedWithTheWayOut() async throws {
            let http = try await ready()
            try clear(http)
            let file = try write("ma_so;ten;dien_tich\nM-1;A;4.567\nM-2;B;8.912\n", http)
            let refused = try send(file, by: http)
            let problem = try refused.json
            #expect(refused.status == 422 && problem["code"]?.string == "KHO-3007", "\(refused.text)")
            #expect(problem["column"] == "dien_tich" && problem["line"] == 2 && problem["written"] == 0)
            #expect(problem["detail"]?.string?.hasPrefix("dien_tich, line 2: ") == true)
            #expect(problem["detail"]?.string?.hasSuffix("; nothing was written") == true)
            #expect(problem["remedy"]?.string?.contains("decimal=comma") == true)
            #expect(!refused.text.contains("4.567") && !refused.text.contains("--"))
            #expect(try records(http).split(separator: "\n").count == 1)
            #expect(try send(file, ["decimal=comma"], by: http).json["written"] == 2)
            #expect(
                try http.ask("/v1/datasets/gui-tep/records/M-1", as: http.owner).text.contains(#""dien_tich":4567"#))
            #expect(try http.ask("/errors/3007").status == 200)
        }

        /// The others are written. Nothing of the values is in the answer or the log.
        @Test func rejectsAreGrouped() async throws {
            let http = try await ready()
            let rows = (1...5).map { "R-\($0),Bí mật,\($0 > 1 ? "99999" : "00101")" }
            let answer = try send(try write("ma_so,ten,xa\n" + rows.joined(separator: "\n"), http), by: http)
            let json = try answer.json
            #expect(answer.status == 422 && json["written"] == 1 && json["rejected"] == 4, "\(answer.text)")
            let reject = json["rejects"]?.array?.first
            #expect(reject?["column"] == "xa" && reject?["records"] == 4 && reject?["firstLine"] == 3)
            let log = try Files.text("\(http.bus.files).out")
            for secret in ["99999", "Bí mật", "R-2", "tệp"] { #expect(!(answer.text + log).contains(secret)) }
        }

        struct Wrong: CustomTestStringConvertible, Sendable {
            var form: [String] = []
            var more: [String] = []
            let status: Int
            var testDescription: String { String((form + more).joined(separator: " ").prefix(100)) }
        }

        @Test(arguments: [
            Wrong(form: ["dates=a"], status: 400), Wrong(form: ["mirror=true"], status: 400),
            Wrong(form: ["dates=dmy", "header=1", "header=1"], status: 400),
            Wrong(form: ["file=list.csv"], status: 400), Wrong(form: ["file=@\(samples)xa.csv"], status: 400),
            Wrong(form: ["columns=" + String(repeating: "a", count: 65 << 10)], status: 413),
            Wrong(more: ["-H", "Origin: https://evil.example"], status: 403),
            Wrong(more: ["-H", "Origin: https://data.example.vn"], status: 200),
            Wrong(more: ["-H", "Expect: 100-continue"], status: 200),
            // As the console of Windows leaves it, and in the letters of an older curl there.
            Wrong(form: ["ignore='Ghi chú'"], status: 200),
        ])
        func wrongFormsAreRefused(_ wrong: Wrong) async throws {
            let http = try await ready()
            let answer = try send("co-so.csv", wrong.form, more: wrong.more, by: http)
            #expect(answer.status == wrong.status, "\(answer.text)")
        }

        /// Before anything of the file is taken.
        @Test func whoMayNotWriteIsNotAskedForTheFile() async throws {
            let http = try await ready()
            func begin(_ dataset: String, as token: String?) throws -> HTTPAnswer {
                let socket = try HTTPSocket(port: (token == nil ? http.open : http.bus).port)
                let field = token.map { "X-JWT-Assertion: \($0)\r\n" } ?? ""
                socket.send(
                    "POST /v1/datasets/\(dataset)/files HTTP/1.1\r\nHost: a\r\n\(field)Content-Type: text/csv\r\n"
                        + "Content-Length: 200000000\r\nExpect: 100-continue\r\n\r\n")
                return try socket.answer()
            }
            #expect(try begin("gui-tep", as: http.owner).status == 100)
            #expect(try begin("gui-tep", as: http.reader).status == 403)
            #expect(try begin("gui-tep", as: "a.b.c").status == 401)
            #expect(try begin("mo", as: nil).status == 403)
            let hidden = try begin("kin", as: http.reader)
            #expect(try hidden.status == 404 && hidden.bytes == begin("nothing", as: http.reader).bytes)
            #expect(try send("co-so.csv", as: http.reader, by: http).status == 403)
        }

        /// Half a file is none, and leaves nothing behind.
        @Test func aFileThatIsCutWritesNothing() async throws {
            let http = try await ready()
            try clear(http)
            let body = "ma_so,ten\nC-1,A\nC-2,B\n"
            for _ in 0..<5 {
                let socket = try HTTPSocket(port: http.bus.port)
                socket.send(
                    "POST /v1/datasets/gui-tep/files HTTP/1.1\r\nHost: a\r\nX-JWT-Assertion: \(http.owner)\r\n"
                        + "Content-Type: text/csv\r\nContent-Length: 1000\r\n\r\n" + body)
            }
            // Each of them has given its place back.
            try await wait(for: "an import", seconds: 10) { try send("co-so.csv", by: http).status == 200 }
            #expect(try records(http).split(separator: "\n").count == 4)
        }

        @Test func severalFilesComeAtATime() async throws {
            let http = try await ready()
            let running = try (0..<2).map { number in
                let file = "\(http.world.folder)/many-\(number).csv"
                let rows = (0..<20_000).map { "N\(number)-\($0),Cơ sở \($0)\n" }
                try Files.write("ma_so,ten\n" + rows.joined(), to: file)
                let arguments = command(file, [], to: "gui-nhieu", as: http.owner, [], http, at: nil)
                return try http.world.begin(program: "/usr/bin/curl", arguments, name: "many-\(number)")
            }
            for command in running {
                let result = try await command.end(seconds: 60)
                #expect(try answer(result.output).json["written"] == 20_000, "\(result.output)")
            }
            #expect(try http.ask("/v1/datasets/gui-nhieu/count", as: http.owner).json == ["count": 40_000])
            // Of one system no more than four, however slowly they come.
            let slow = try (0..<4).map { _ in
                let socket = try HTTPSocket(port: http.bus.port)
                socket.send(
                    "POST /v1/datasets/gui-tep/files HTTP/1.1\r\nHost: a\r\nX-JWT-Assertion: \(http.owner)\r\n"
                        + "Content-Type: text/csv\r\nContent-Length: 9\r\nExpect: 100-continue\r\n\r\n")
                #expect(try socket.answer().status == 100)
                return socket
            }
            #expect(try send("co-so.csv", by: http).status == 429)
            #expect(slow.count == 4)
        }

        /// As from a bus, with its certificate.
        @Test func aFileComesThroughTLS() async throws {
            let http = try await ready()
            let service = try await HTTPWorld.start(
                "http-lgsp", tokens: "X-JWT-Assertion", asksForCertificates: true, http.world)
            defer { service.process.destroy() }
            let rows = (0..<60_000).map { "T-\($0),Cơ sở \($0)\n" }
            let file = try write("ma_so,ten\n" + rows.joined(), http)
            let identity = http.world.cluster.certificates + "/http-lgsp"
            let answer = try send(
                file, ["dry-run=true"], to: "gui-nhieu",
                more: ["-k", "--cert", identity + ".crt", "--key", identity + ".key"], by: http,
                at: service)
            #expect(try answer.json["read"] == 60_000, "\(answer.text)")
        }

        @Test func aFileHasABound() async throws {
            let http = try await ready()
            let service = try LocalHTTP(
                http.world.cluster, certificate: "http-lgsp", url: HTTPWorld.url,
                more: "[tokens]\nheader = \"X-JWT-Assertion\"\n[files]\nmax_size = \"1 MiB\"")
            defer { service.process.destroy() }
            try await wait(for: "kho-http", seconds: 30) { (try? HTTPSocket(port: service.port)) != nil }
            let file = try write("ma_so,ten\n" + String(repeating: "\n", count: 1 << 20), http)
            let large = try write("ma_so,ten\n" + String(repeating: "\n", count: 3 << 20), http)
            for path in [file, large] {
                for more in [[], ["-H", "Transfer-Encoding: chunked"]] {
                    let answer = try send(path, more: more, by: http, at: service)
                    #expect(answer.status == 413, "\(answer.text)")
                }
            }
            #expect(try send("co-so.csv", by: http, at: service).status == 200)
        }
    }
}
