import Core
import Glibc
import Harness
import Tabular
import TestSupport
import Testing

extension ProcessTests {
    /// Datasets as files, by HTTP and by `kho export`.
    @Suite @Processes struct DownloadTests {
        /// The systems of `HTTPWorld` by certificates of their own.
        private static let identities = (owner: "download-owner", reader: "download-reader")
        private static var made: Task<Void, any Error>?

        private func ready() async throws -> HTTPWorld {
            let http = try await HTTPWorld.ready()
            if Self.made == nil { Self.made = Task { @Processes in try await prepare(http) } }
            try await Self.made?.value
            return http
        }

        /// Makes a dataset of 10 MB, more than waits between a reader that stands still and the cluster.
        private func prepare(_ http: HTTPWorld) async throws {
            let world = http.world
            try world.cluster.makeConsumer(agency: "so-y-te", system: "benh-vien", name: Self.identities.owner)
            try world.cluster.makeConsumer(agency: "bhxh", system: "bao-hiem", name: Self.identities.reader)
            try await apply(
                """
                kind: dataset
                code: tai-ve
                name: Tải về
                owner: so-y-te
                class: sharedOnRequest
                fields:
                  - {name: text, kind: string, sensitivity: public, maxBytes: 11000}
                  - {name: more, kind: string, sensitivity: public}
                ---
                \(agreement(fields: "text, more"))
                """, http)
            let text = String(repeating: "Bắc Ninh ", count: 1_000)
            try Files.write(
                "key,text,more\r\n" + (1_000..<2_000).map { "\($0),\(text),\($0)\r\n" }.joined(),
                to: world.folder + "/download.csv")
            _ = try await world.succeed(
                ["import", "tai-ve", "-f", world.folder + "/download.csv"], as: Self.identities.owner, within: 120)
        }

        private func agreement(fields: String) -> String {
            """
            kind: agreement
            code: http-tai-ve
            dataset: tai-ve
            consumer: bhxh/bao-hiem
            actions: [get, scan, count]
            fields: [\(fields)]
            purpose: Thử
            """
        }

        private func apply(_ objects: String, _ http: HTTPWorld) async throws {
            let file = http.world.folder + "/download.yaml"
            try Files.write(objects, to: file)
            _ = try await http.world.succeed(["apply", "--yes", "-f", file])
        }

        /// A download whose reader has taken its beginning alone.
        private func begun(_ http: HTTPWorld) throws -> HTTPSocket {
            let socket = try HTTPSocket(port: http.bus.port)
            socket.send(
                "GET /v1/datasets/tai-ve/records.csv HTTP/1.1\r\nHost: a\r\nX-JWT-Assertion: \(http.reader)\r\n\r\n")
            try socket.receive()
            return socket
        }

        @Test(arguments: [("csv", "csv", "text/csv"), ("ndjson", "jsonl", "application/x-ndjson")])
        func aFileIsWhatAnExportWrites(_ kind: String, _ format: String, _ type: String) async throws {
            let http = try await ready()
            for (token, identity) in [(http.owner, Self.identities.owner), (http.reader, Self.identities.reader)] {
                for dataset in ["ho-so", "tai-ve"] {
                    let answer = try http.ask("/v1/datasets/\(dataset)/records.\(kind)", as: token)
                    #expect(answer.status == 200 && answer["Content-Type"]?.hasPrefix(type) == true)
                    #expect(answer["Content-Disposition"] == #"attachment; filename="\#(dataset).\#(kind)""#)
                    let export = try await http.world.run(
                        ["export", dataset, "-o", format], as: identity, seconds: 120)
                    #expect(export.status == 0 && export.output.utf8.count > 100)
                    #expect(answer.body.elementsEqual(export.output.utf8), "\(dataset)")
                }
            }
            let open = try http.ask("/v1/datasets/mo/records.csv")
            #expect(open.text == "key,text\r\n1,ai cũng thấy\r\n")
            #expect(open["Cache-Control"] == "public, max-age=60")
            #expect(try http.ask("/v1/datasets/mo/records.csv", as: http.owner)["Cache-Control"] == "no-store")
            #expect(
                try http.ask("/v1/datasets/mo/records.csv", method: "HEAD").fields.filter { $0.name != "Date" }
                    == open.fields.filter { $0.name != "Date" && $0.name != "Transfer-Encoding" })
        }

        @Test func aFileForASpreadsheetIsWhatAnExportWrites() async throws {
            let http = try await ready(), path = "/v1/datasets/tai-ve/records.csv"
            let file = http.world.folder + "/for-a-spreadsheet.csv"
            _ = try await http.world.succeed(
                ["export", "tai-ve", "--bom", "--separator", ";", "-f", file], as: Self.identities.owner)
            let export = try Files.bytes(file)
            #expect(try http.ask(path + "?bom=true&separator=%3B", as: http.owner).body == export)
            let question = #"{"bom": true, "separator": ";"}"#
            #expect(try http.ask(path, as: http.owner, method: "POST", body: question).body == export)
            #expect(try http.ask(path, as: http.owner).body != export)
            #expect(try http.ask(path + "?separator=x", as: http.owner).status == 400)
        }

        @Test func aWorkbookIsTheSameByBothWays() async throws {
            let http = try await ready()
            let file = http.world.folder + "/download.xlsx"
            for (token, identity) in [(http.owner, Self.identities.owner), (http.reader, Self.identities.reader)] {
                // An interrupted workbook begins anew.
                for resume in [[], ["--resume"]] {
                    let export = try await http.world.run(["export", "ho-so", "-f", file] + resume, as: identity)
                    #expect(export.status == 0, "\(export.errors)")
                    let rows = try WorkbookReader(try Files.bytes(file)).sheets[0].rows
                    let answer = try http.ask(
                        "/v1/datasets/ho-so/records.xlsx", as: token, ["Accept-Language": "en-GB"])
                    let workbook = try WorkbookReader(answer.body)
                    // The heading of the owner's versions has the log index of each download.
                    let served = workbook.sheets[0].rows
                    #expect(served.dropFirst() == rows.dropFirst() && rows.count == 3)
                    #expect(served[0].count == rows[0].count)
                    #expect(served[0].count { rows[0][$0.key] != $0.value } <= (token == http.owner ? 1 : 0))
                    #expect(
                        workbook.sheets[1].rows.prefix(3).map { $0[1] } == [
                            .text(#"Hồ sơ "điện tử""#), .text("ho-so"), .text("Sở Y tế"),
                        ])
                }
            }
            let rows = try WorkbookReader(http.ask("/v1/datasets/ho-so/records.xlsx", as: http.reader).body).sheets[0]
                .rows
            #expect(
                rows[0] == [0: .text("ma"), 1: .text("Tên"), 2: .text("truth"), 3: .text("whole"), 4: .text("secret")])
            #expect(
                rows[2] == [
                    0: .text("đủ"), 1: .text("Bắc \"Ninh\"\n"), 2: .bool(true), 3: .text("-9223372036854775808"),
                    4: .text("kín"),
                ])
            #expect(rows[1] == [0: .text("rỗng"), 1: .text(""), 2: .bool(false), 4: .text("‹không cung cấp›")])
        }

        @Test(arguments: [
            ("after=p/3", "key,text\r\np/4,0\r\np/5,1\r\n"),
            ("where=text%3D'0'&fields=text", "key,text\r\np/2,0\r\np/4,0\r\n"),
            ("prefix=p/1&fields=text,text", "key,text\r\np/1,1\r\n"), ("prefix=q", "key,text\r\n"),
        ])
        func aFileTakesThePartsOfAPagesQuestion(_ question: String, _ text: String) async throws {
            let http = try await ready()
            let answer = try http.ask("/v1/datasets/doi-b/records.csv?" + question, as: http.reader)
            #expect(answer.text == text, "\(answer.text)")
        }

        @Test(arguments: ["csv", "ndjson", "xlsx"]) func whatIsWrongIsSaidBeforeAnythingIsSent(_ kind: String)
            async throws
        {
            let http = try await ready()
            for (rest, status) in [
                ("doi-b/records.\(kind)?limit=1", 400), ("doi-b/records.\(kind)?where=text", 400),
                ("doi-b/records.\(kind)?fields=hidden", 400), ("kin/records.\(kind)", 404),
            ] {
                let answer = try http.ask("/v1/datasets/" + rest, as: http.reader)
                #expect(answer.status == status && answer["Content-Type"] == "application/problem+json", "\(rest)")
            }
            #expect(
                try http.ask("/v1/datasets/kin/records.\(kind)", as: http.reader).bytes
                    == http.ask("/v1/datasets/nothing/records.\(kind)", as: http.reader).bytes)
        }

        /// The records behind a change of rights would have other columns, or be missing.
        @Test func aDownloadIsCutByAChangeOfItsRightsAlone() async throws {
            let http = try await ready()
            let whole = try http.ask("/v1/datasets/tai-ve/records.csv", as: http.reader).body
            #expect(whole.count > 10_000_000)
            let first = try begun(http)
            try await apply("kind: agency\ncode: so-khac\nname: Sở khác \(SystemRandom.uint64())\n", http)
            #expect(try first.answer().body == whole)
            let second = try begun(http)
            try await apply(agreement(fields: "text"), http)
            #expect(throws: Failure.self) { try second.answer() }
            #expect(try http.ask("/v1/datasets/tai-ve/records.csv", as: http.reader).text.hasPrefix("key,text\r\n"))
            try await apply(agreement(fields: "text, more"), http)
        }

        /// Otherwise the column that is no longer shown would be empty from there on.
        @Test func anExportEndsWithAChangeOfItsRights() async throws {
            let http = try await ready()
            let world = http.world
            let pipe = world.folder + "/export.pipe", errors = world.folder + "/export.err"
            try #require(mkfifo(pipe, 0o600) == 0)
            let reader = open(pipe, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
            defer { close(reader) }
            let export = try ChildProcess(
                world.cluster.kho, ["export", "tai-ve"],
                environment: world.cluster.environment(as: Self.identities.reader),
                output: pipe, errors: errors)
            defer { export.destroy() }
            var buffer = [UInt8](repeating: 0, count: 1 << 16)
            try await wait(for: "the export's beginning", seconds: 30) { read(reader, &buffer, buffer.count) > 0 }
            try await apply(agreement(fields: "text"), http)
            try await wait(for: "the export's end", seconds: 30) {
                while read(reader, &buffer, buffer.count) > 0 {}
                return !export.isRunning
            }
            #expect(export.wait() == 65)
            #expect(try Files.text(errors).contains("error KHO-3004: your rights to the dataset have changed"))
            try await apply(agreement(fields: "text, more"), http)
        }

        @Test func aSystemHasFourDownloadsAtATime() async throws {
            let http = try await ready()
            var sockets = try (0..<4).map { _ in try begun(http) }
            let refused = try http.ask("/v1/datasets/tai-ve/records.csv", as: http.reader)
            #expect(refused.status == 429 && refused["Retry-After"] == "1")
            // Neither other requests nor others are held up.
            #expect(try http.ask("/v1/datasets/tai-ve/count", as: http.reader).json == ["count": 1_000])
            #expect(try http.ask("/v1/datasets/ho-so/records.csv", as: http.owner).status == 200)
            sockets.removeLast()
            try await wait(for: "a download's end", seconds: 30) {
                try http.ask("/v1/datasets/ho-so/records.csv", as: http.reader).status == 200
            }
            #expect(sockets.count == 3)
        }
    }
}
