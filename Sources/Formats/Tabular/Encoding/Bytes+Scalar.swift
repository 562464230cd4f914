extension UnsafeRawBufferPointer {
    /// The character of UTF-8 that begins at the offset, and its length in bytes. A byte that begins none gives
    /// `UInt32.noScalar`.
    @inline(__always)
    func scalar(at offset: Int) -> (value: UInt32, length: Int) {
        var parser = UTF8.ForwardParser()
        var rest = self[offset...].makeIterator()
        guard case .valid(let bytes) = parser.parseScalar(from: &rest) else { return (.noScalar, 1) }
        return (UTF8.decode(bytes).value, bytes.count)
    }
}

extension UInt32 {
    /// A value above all code points.
    static var noScalar: UInt32 { 0x11_0000 }
}
