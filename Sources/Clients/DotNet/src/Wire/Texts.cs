using System.Text;

namespace Kho.Wire;

/// <summary>Turns an application's strings into what Kho compares: UTF-8 in normalisation form C.</summary>
internal static class Texts
{
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    /// <summary>False in globalization-invariant mode, where <see cref="string.Normalize()"/> does nothing.</summary>
    public static bool CanNormalize { get; } = "a\u0301".Normalize().Length == 1;

    /// <summary>Returns NFC, or throws: a read of a key in another form would silently find nothing.</summary>
    public static string Normalize(string text)
    {
        if (IsPlainlyComposed(text)) return text;
        if (!CanNormalize)
        {
            throw Errors.Invalid("a text may need Unicode normalisation, which .NET skips in globalization-invariant "
                + "mode: install ICU and turn InvariantGlobalization off");
        }
        try
        {
            return text.Normalize();
        }
        catch (ArgumentException)
        {
            throw Errors.Invalid("a text is not valid Unicode");
        }
    }

    public static byte[] Encode(string text)
    {
        try
        {
            return Strict.GetBytes(text);
        }
        catch (EncoderFallbackException)
        {
            throw Errors.Invalid("a text has half a surrogate pair");
        }
    }

    public static byte[] Key(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var bytes = Encode(Normalize(key));
        return bytes.Length is > 0 and <= Limits.KeyBytes
            ? bytes
            : throw Errors.Invalid($"a key has 1 to {Limits.KeyBytes} bytes, not {bytes.Length}");
    }

    /// <summary>Encodes a prefix or an end of a range, which may be empty.</summary>
    public static byte[] KeyBound(string? key) => string.IsNullOrEmpty(key) ? [] : Key(key);

    /// <summary>Returns the text, or throws if it is too long.</summary>
    public static string Bounded(string text, string what, int bytesMax = Limits.NameBytes) =>
        Encode(text).Length <= bytesMax ? text : throw Errors.Invalid($"{what} has at most {bytesMax} bytes");

    /// <summary>Returns a code or a name, or throws if it is empty or too long.</summary>
    public static string Name(string text, string what) =>
        string.IsNullOrEmpty(text) ? throw Errors.Invalid($"{what} is empty") : Bounded(text, what);

    /// <summary>Cuts a text between two code points.</summary>
    public static string Truncate(string text, int bytesMax)
    {
        System.Text.Unicode.Utf8.FromUtf16(text, stackalloc byte[bytesMax], out var fitting, out _);
        return text[..fitting];
    }

    // No sequence of these changes under NFC: Latin with all Vietnamese letters, punctuation and currency signs.
    private static bool IsPlainlyComposed(string text)
    {
        foreach (var next in text)
        {
            if (next is not (< '\u0300' or (>= '\u1E00' and <= '\u1EFF') or (>= '\u2002' and < '\u20D0'))) return false;
        }
        return true;
    }
}
