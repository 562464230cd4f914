import COpenSSL
import Core

/// Passes PEM text (RFC 7468) to libcrypto's readers and takes it from its writers.
enum PEM {
    /// What `reader` makes of the text; nil if it fails. `reader` gets a BIO and an empty password, without which
    /// libcrypto would ask for one at the terminal.
    static func read(_ text: [UInt8], by reader: (OpaquePointer, UnsafeMutableRawPointer?) -> OpaquePointer?)
        -> OpaquePointer?
    {
        var password: [CChar] = [0]
        let result = text.withUnsafeBytes { bytes -> OpaquePointer? in
            guard let buffer = BIO_new_mem_buf(bytes.baseAddress, Int32(clamping: bytes.count)) else { return nil }
            defer { BIO_free(buffer) }
            return password.withUnsafeMutableBytes { reader(buffer, $0.baseAddress) }
        }
        // libcrypto's errors stay with the thread until they are cleared.
        if result == nil { ERR_clear_error() }
        return result
    }

    /// What `writer` writes to a BIO. It returns 1 for success.
    static func text(by writer: (OpaquePointer) -> Int32) -> String {
        guard let buffer = BIO_new(BIO_s_mem()) else { unreachable("libcrypto has no memory") }
        defer { BIO_free(buffer) }
        invariant(writer(buffer) == 1, "PEM cannot be written")
        var bytes = [UInt8](repeating: 0, count: BIO_ctrl_pending(buffer))
        invariant(BIO_read(buffer, &bytes, Int32(bytes.count)) == bytes.count, "PEM cannot be written")
        return String(decoding: bytes, as: UTF8.self)
    }
}
