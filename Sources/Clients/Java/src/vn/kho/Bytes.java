package vn.kho;

import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.zip.CRC32C;

/** Texts and numbers as bytes. */
final class Bytes {
    static final byte[] NONE = {};

    private Bytes() {}

    static void putInt(byte[] bytes, int at, int value) {
        bytes[at] = (byte) (value >>> 24);
        bytes[at + 1] = (byte) (value >>> 16);
        bytes[at + 2] = (byte) (value >>> 8);
        bytes[at + 3] = (byte) value;
    }

    static int getInt(byte[] bytes, int at) {
        return (bytes[at] & 0xFF) << 24 | (bytes[at + 1] & 0xFF) << 16 | (bytes[at + 2] & 0xFF) << 8
                | bytes[at + 3] & 0xFF;
    }

    /** The text as UTF-8; the JDK would write a question mark for half a pair of surrogates. */
    static byte[] utf8(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!Character.isSurrogate(c)) continue;
            boolean isPair = Character.isHighSurrogate(c) && i + 1 < text.length()
                    && Character.isLowSurrogate(text.charAt(i + 1));
            if (!isPair) throw KhoException.invalid("a text has half a surrogate pair at character " + (i + 1));
            i++;
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** The text's first code points, as many as fit so many bytes of UTF-8. */
    static String shortened(String text, int most) {
        byte[] bytes = utf8(text);
        if (bytes.length <= most) return text;
        int end = most;
        while ((bytes[end] & 0xC0) == 0x80) end--;
        return new String(bytes, 0, end, StandardCharsets.UTF_8);
    }

    /** The text as Kho keeps it: in Unicode normalisation form C, however it was typed. */
    static String normal(String text) {
        for (int i = 0; i < text.length(); i++) {
            // Every text of lower characters is in form C.
            if (text.charAt(i) >= 0x300) return Normalizer.normalize(text, Normalizer.Form.NFC);
        }
        return text;
    }

    /** A key as the cluster compares it. */
    static byte[] key(String key) {
        byte[] bytes = utf8(normal(key));
        if (bytes.length == 0 || bytes.length > Limits.KEY_BYTES) {
            throw KhoException.invalid("a key has 1 to 507 bytes, and this one " + bytes.length);
        }
        return bytes;
    }

    static int crc32c(byte[]... parts) {
        CRC32C crc = new CRC32C();
        for (byte[] part : parts) crc.update(part, 0, part.length);
        return (int) crc.getValue();
    }
}
