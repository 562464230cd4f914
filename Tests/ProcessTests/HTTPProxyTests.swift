import Core
import Harness
import JSON
import Testing

extension ProcessTests {
    /// `kho-http` behind Debian's nginx, with the configuration of the manual.
    @Suite @Processes struct HTTPProxyTests {
        /// Starts nginx as one process of this user, with all its files in the world's folder.
        private func nginx(before http: HTTPWorld) async throws -> LocalHTTP {
            let manual = try Files.text(
                "\(#filePath)".replacing(
                    "Tests/ProcessTests/HTTPProxyTests.swift", with: "docs/clients/gateways.md"))
            let block = try #require(manual.split(separator: "```").first { $0.hasPrefix("nginx\n") })
            let port = HeldPort.forGood(1)[0], base = http.world.folder + "/nginx"
            let folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map { "\($0)_temp_path \(base)-\($0);" }
            try Files.write(
                """
                daemon off; master_process off; pid \(base).pid; events {}
                http { access_log off; \(folders.joined(separator: " ")) server { listen 127.0.0.1:\(port);
                \(block.dropFirst(6).replacing(":8080", with: ":\(http.bus.port)"))
                } }
                """, to: base + ".conf")
            let process = try http.world.begin(
                program: "/usr/sbin/nginx", ["-e", "stderr", "-c", base + ".conf"], name: "nginx"
            ).process
            try await wait(for: "nginx", seconds: 30, saying: { (try? Files.text(base + ".err")) ?? "" }) {
                (try? HTTPSocket(port: port)) != nil
            }
            return LocalHTTP(port: port, monitor: 0, files: "", process: process)
        }

        private func apply(fields: String, _ http: HTTPWorld) async throws {
            let file = http.world.folder + "/giay-phep.yaml"
            try Files.write(
                "{kind: dataset, code: giay-phep, name: Giấy phép, owner: so-y-te, class: sharedOnRequest, key: so, "
                    + "fields: [{kind: string, sensitivity: public, \(fields)}, "
                    + "{name: xa, kind: string, sensitivity: public}]}", to: file)
            _ = try await http.world.succeed(["apply", "-f", file])
        }

        @Test func keysTagsAndFilesPassBelowAPath() async throws {
            let http = try await HTTPWorld.ready()
            try await apply(fields: "name: ten", http)
            let proxy = try await nginx(before: http)
            defer { proxy.process.destroy() }
            func ask(_ method: String, _ rest: String, _ fields: [String: String] = [:], _ body: String? = nil) throws
                -> HTTPAnswer
            {
                try http.ask("/kho/v1/" + rest, as: http.owner, fields, method: method, body: body, at: proxy)
            }
            let records = "datasets/giay-phep/records", record = records + "/a/b"

            // Each of these is a record of its own.
            let keys = ["a%20%25%3F", "a%2F.%2Fb", "a%2F%2Fb", "a%2Fb", "%C4%90"]
            for key in keys {
                let made = try ask("PUT", "\(records)/\(key)", ["If-None-Match": "*"], #"{"fields": {"ten": "é"}}"#)
                #expect(made.status == 204, "\(key): \(made.text)")
            }
            var next: String? = "?limit=2&where=ten%3D'e%CC%81'&utm_source=thu", found: [String] = []
            while let query = next {
                let page = try ask("GET", records + query).json
                found += page["records"]?.array?.compactMap { $0["key"]?.string } ?? []
                next = page["next"]?.string
            }
            #expect(found == ["a %?", "a/./b", "a//b", "a/b", "Đ"])

            let compressed = try ask("GET", record, ["Accept-Encoding": "gzip"])
            let tag = try #require(compressed["ETag"])
            #expect(compressed["Content-Encoding"] == "gzip" && tag.hasPrefix("W/"))
            #expect(try ask("GET", record, ["If-None-Match": tag]).status == 304)

            // A renamed field makes another answer, and no conflict.
            try await apply(fields: "name: ho_ten, renamedFrom: ten", http)
            let renamed = try ask("GET", record, ["If-None-Match": tag])
            let newer = try #require(renamed["ETag"])
            #expect(renamed.status == 200 && renamed.text.contains("ho_ten"))
            #expect(try ask("GET", record, ["If-None-Match": newer]).status == 304)
            let change = #"{"fields": {"ho_ten": "b"}}"#
            let changed = try ask("PATCH", record, ["If-Match": newer], change)
            #expect(try changed.status == 204 && ask("GET", record)["ETag"] == changed["ETag"])
            #expect(try ask("PATCH", record, ["If-Match": newer], change).status == 412)
            let other = try #require(try ask("GET", records + "/%C4%90")["ETag"]?.filter(\.isNumber))
            let step = #"{"delete": "Đ", "put": null, "dataset": "giay-phep", "ifMatch": \#(other)}"#
            let twice = try ask("POST", "batch", [:], #"{"operations": [\#(step), \#(step)]}"#)
            #expect(twice.status == 400 && twice.text.contains("operations 0 and 1"), "\(twice.text)")
            #expect(try ask("POST", "batch", [:], #"{"operations": [\#(step)]}"#).status == 200)

            // More than nginx takes unless it is told to.
            let large = "{}" + String(repeating: " ", count: 1 << 20)
            #expect(try ask("POST", "datasets/giay-phep/count", [:], large).text == #"{"count":4}"#)

            // An empty part of a form clears nothing.
            func part(_ name: String, _ content: String) -> String {
                "--x\r\nContent-Disposition: form-data; name=\(name)\r\n\r\n\(content)\r\n"
            }
            let file = "so,xa\na/b,x\n"
            let sent = try ask(
                "POST", "datasets/giay-phep/files", ["Content-Type": "multipart/form-data; boundary=x"],
                part("whole", "") + part("file; filename=a.csv", file) + "--x--\r\n")
            #expect(try sent.status == 200 && sent.json["cleared"] == nil, "\(sent.text)")
            #expect(try ask("GET", records + ".csv").text.contains("a/b,b,x"))
        }
    }
}
