/// Entity tags as callers send them back (RFC 9110, 8.8.3), after proxies have changed them.
///
/// A proxy that compresses an answer marks its tag: nginx as `W/"82"`, Apache and Caddy as `"82-gzip"`, Jetty as
/// `"82--gzip"`, others as `"82;gzip"` or `"82"-gzip`. Kho's own tags have only letters and digits, so the rest is left
/// out.
enum EntityTag {
    /// Each tag of a list as Kho gave it, without quotation marks. Nil for an element that is no tag.
    static func values(in list: String) -> [String?] {
        list.utf8.split(separator: UInt8(ascii: ",")).map { element in
            var rest = element.drop { $0 == 0x20 || $0 == 0x09 }
            if rest.starts(with: "W/".utf8) { rest = rest.dropFirst(2) }
            guard rest.popFirst() == UInt8(ascii: "\""), rest.contains(UInt8(ascii: "\"")) else { return nil }
            return String(rest.prefix { !"\"-;:+_".utf8.contains($0) })
        }
    }
}
