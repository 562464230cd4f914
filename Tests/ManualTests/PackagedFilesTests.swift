import Core
import Foundation
import Harness
import Testing

/// What the Debian packages bring beside programs: units that systemd accepts, and examples that the programs accept.
@Suite struct PackagedFilesTests {
    private static let analyze = "/usr/bin/systemd-analyze"

    /// Runs a program; its output with everything that went wrong.
    @discardableResult private func succeed(_ program: String, _ arguments: [String]) throws -> String {
        let result = try ChildProcess.run(program, arguments)
        #expect(result.status == 0, "\(program) \(arguments): \(result.output)\(result.errors)")
        return result.output + result.errors
    }

    @Test(.enabled(if: FileManager.default.isExecutableFile(atPath: analyze), "systemd is not installed"))
    func systemdAcceptsTheUnits() throws {
        let folder = try TemporaryFolder(prefix: "kho-units")
        defer { folder.remove() }
        let packages = try Manual.shared.get().root.path + "/Cluster/Packages/debian"
        for name in Files.names(in: packages) where name.hasSuffix(".service") || name.hasSuffix(".timer") {
            // `khod.kho-backup.timer` is installed as kho-backup.timer. The programs are not installed here.
            let parts = name.split(separator: ".")
            let unit = folder.path + "/" + parts.suffix(2).joined(separator: ".")
            let text = try Files.text(packages + "/" + name)
            try Files.write(text.replacing(/\/usr\/(s?bin|lib\/kho)\/kho[a-z-]*/, with: "/bin/true"), to: unit)
        }
        let units = Files.names(in: folder.path).map { folder.path + "/" + $0 }
        #expect(units.count >= 2)
        let findings = try succeed(Self.analyze, ["verify", "--man=no"] + units)
        #expect(findings.isEmpty, "\(findings)")
        // Tenths: a unit that loses a part of its sandbox has more.
        for unit in units where ["d", "http"].contains(where: { unit.hasSuffix($0 + ".service") }) {
            try succeed(Self.analyze, ["security", "--offline=true", "--no-pager", "--threshold=18", unit])
        }
    }

    /// With `nofail` alone, systemd never mounts a volume that is unlocked after 90 s.
    @Test func theManualsMountsWaitForTheirVolume() throws {
        let page = try Files.text(try Manual.shared.get().root.path + "/docs/operating/encryption.md")
        let mounts = page.split(separator: "\n").filter { $0.hasPrefix("echo '/dev/mapper/") }
        #expect(mounts.count == 2)
        for line in mounts { #expect(line.contains(",x-systemd.device-timeout=0 "), "\(line)") }
    }

    /// As they are, and with every key that is commented out.
    @Test func theProgramsAcceptTheExamples() throws {
        let folder = try TemporaryFolder(prefix: "kho-examples")
        defer { folder.remove() }
        let programs = try BuiltPrograms.folder
        let kho = programs + "/kho"
        try succeed(try Manual.shared.get().root.path + "/Cluster/Packages/examples", [folder.path])
        try succeed(kho, ["cert", "ca", "--cluster", "bac-giang", "--dir", folder.path])
        for name in ["n1", "q1", "web"] {
            try succeed(kho, ["cert", "node", "--name", name, "--host", "10.1.0.11", "--dir", folder.path])
        }
        let gateway = ["--role", "gateway", "--agency", "a", "--system", "b", "--name", "kho-http"]
        try succeed(kho, ["cert", "client"] + gateway + ["--dir", folder.path])
        try succeed(kho, ["node", "backup-key", folder.path + "/backup.key"])
        try Files.write(try Files.text(folder.path + "/ca.crt"), to: folder.path + "/bus-ca.crt")

        for (example, program) in [("storage", "khod"), ("query", "khod"), ("kho-http", "kho-http")] {
            // A build of some tests has no kho-http.
            guard Files.exists(programs + "/" + program) else { continue }
            let path = "\(folder.path)/\(example).toml.example"
            // This machine need not have an encrypted disk.
            #expect(try Files.text(path).contains("\nencryption = \"required\""))
            try Files.write(try Files.text(path).replacing("= \"required\"", with: "= \"external\""), to: path)
            let text = try Files.text(path).replacing("/var/lib/kho/keys", with: folder.path)
            try Files.write(text, to: path)
            try succeed(programs + "/" + program, ["--config", path, "--check"])
            let whole = text.replacing(/(?m)^# (?=\[[a-z]+\]|[a-z_]+ = )/, with: "")
            #expect(whole != text)
            try Files.write(whole, to: path + ".whole")
            try succeed(programs + "/" + program, ["--config", path + ".whole", "--check"])
        }
        guard Files.exists(programs + "/kho-http") else { return }
        try succeed(kho, ["cert", "client"] + gateway.dropLast() + ["dau-moi-http", "--dir", folder.path])
        try succeed(programs + "/kho-http", ["--config", folder.path + "/kho-stewards.toml.example", "--check"])
    }
}
