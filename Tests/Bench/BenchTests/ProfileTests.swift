import BenchMeasure
import Foundation
import Testing

@testable import BenchProfile

/// What `perf` printed becomes processor time of an operation, by threads, owners and steps.
@Suite struct ProfileTests {
    /// As `perf script` prints it, each call behind its address.
    private static let text = """
        kho-clients-0 7/8\u{20}
        \t           12345 kho_crc32c (/opt/kho/khod)
        \t          614a5c $s4LMDB8PageTreeV5fetch__10valueBytesy (/opt/kho/khod)
        \t          93bf2a $s5Store8ReadViewV5fetchyyAA12RecordsAheadVF (/opt/kho/khod)

        kho-clients-1 7/9\u{20}
        \tffffffff81a00001 tcp_sendmsg ([kernel.kallsyms])
        \t           104cd __GI___libc_write (/usr/lib/x86_64-linux-gnu/libc.so.6)
        \t          7b7ef2 $s6NIOSSL13NIOSSLHandlerC5flush7contexty (/opt/kho/khod)

        a server 5/5\u{20}
        \t               0 [unknown] ([unknown])

        swapper     0/0\u{20}
        \tffffffff82301f8b pv_native_safe_halt ([kernel.kallsyms])

        """

    @Test func samplesAreTakenApart() throws {
        let samples = PerfSamples(Self.text)
        #expect(samples.samples.map(\.thread) == ["kho-clients-0", "kho-clients-1", "a server", "swapper"])
        #expect(samples.samples.map(\.process) == [7, 7, 5, 0])
        #expect(samples.samples.map(\.calls.count) == [3, 3, 1, 1])
        #expect(samples.functions[samples.samples[1].calls[1]] == .init(symbol: "__GI___libc_write", file: "/usr/lib/x86_64-linux-gnu/libc.so.6"))
        #expect(PerfSamples("").samples.isEmpty && PerfSamples("\t 12 what (\n\n)\n").samples.isEmpty)
    }

    @Test func timeIsThatOfAnOperation() throws {
        // Two processors, four looks, 1,000 operations a second: each look stands for half a millisecond.
        let profile = TimeProfile(PerfSamples(Self.text), generator: 5, processors: 2, perSecond: 1_000)
        #expect(profile.samples == 4)
        #expect(profile.threads.map(\.name) == ["kho-clients", "generator", "idle"])
        #expect(profile.threads.map(\.nanoseconds) == [1e6, 5e5, 5e5])
        #expect(profile.threads[0].owners == [.init(name: "kernel", nanoseconds: 5e5), .init(name: "Kho", nanoseconds: 5e5)])
        #expect(profile.steps == [
            .init(name: "the way down LMDB's tree, waiting for its pages", nanoseconds: 5e5), .init(name: RequestSteps.writing, nanoseconds: 5e5),
        ])
    }

    @Test(arguments: [
        ("$s8NIOPosix8SelectorC", "/khod", CodeOwner.nio), ("$s5Store8ReadViewV", "/khod", .kho), ("crc32c_hardware", "/khod", .kho), ("swift_retain", "/khod", .runtime),
        ("CNIOBoringSSL_SSL_read", "/khod", .tls), ("anything", "/usr/lib/libcrypto.so.3", .tls), ("mdb_get", "/usr/lib/liblmdb.so.0.0.0", .lmdb), ("malloc", "/lib/libc.so.6", .library), ("__GI___libc_write", "/lib/libc.so.6", .kernel),
        ("vfs_read", "[kernel.kallsyms]", .kernel), ("ext4_map_blocks", "[ext4]", .kernel), ("$sSa6appendyyxnF", "/khod", nil), ("[unknown]", "[unknown]", nil), ("$s", "/khod", nil),
    ])
    func aFunctionHasItsOwner(symbol: String, file: String, owner: CodeOwner?) {
        #expect(CodeOwner(.init(symbol: symbol, file: file)) == owner)
    }

    @Test func whatAFunctionTakesIsNotItsName() {
        #expect(RequestSteps.names("$s12QueryService10LoopWorkerC6answeryy5Store8ReadViewVF", "LoopWorker.answer"))
        #expect(!RequestSteps.names("$s12QueryService10LoopWorkerC6answeryy5Store8ReadViewVF", "ReadView"))
        #expect(RequestSteps.names("$s6Access0A4PlanC4maskyyF", "Access."))
        #expect(!RequestSteps.names("mdb_get", "ReadView") && !RequestSteps.names("$s", "Access."))
    }

    @Test(arguments: [
        (["__libc_send", "$s9TLSServer9TLSSocketC4sendyySWF"], RequestSteps.writing),
        (["__libc_recv"], RequestSteps.reading),
        (["CNIOBoringSSL_SSL_read", "kho_tls_decrypt"], RequestSteps.opening),
        (["CNIOBoringSSL_aes_gcm_enc_update", "$s9TLSServer9TLSSocketC4sendyySWF"], RequestSteps.sealing),
    ])
    func theSocketsWorkHasItsSteps(symbols: [String], step: String) {
        let calls = symbols.map { PerfSamples.Function(symbol: $0, file: $0.hasPrefix("__") ? "/libc.so.6" : "/khod") }
        #expect(RequestSteps.step(of: calls) == step)
    }

    /// Who renames one of them has to say so here too, or its time is counted as another step's.
    @Test func everyFunctionOfAStepIsInTheSources() throws {
        let sources = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appendingPathComponent("../../../Sources").standardizedFileURL
        let files = try #require(FileManager.default.enumerator(at: sources, includingPropertiesForKeys: nil))
        var text = ""
        for case let file as URL in files where file.pathExtension == "swift" { text += try String(contentsOf: file, encoding: .utf8) }
        for function in RequestSteps.own.flatMap(\.functions) + RequestSteps.tls.map(\.function) where !function.hasSuffix(".") {
            let words = function.split(separator: ".")
            #expect(["class", "struct", "enum"].contains { text.contains("\($0) \(words[0])") }, "there is no type \(words[0])")
            if words.count > 1 { #expect(text.contains("func \(words[1])("), "there is no function \(function)") }
        }
    }
}
