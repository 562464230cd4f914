using System.Globalization;
using System.Text.Json;
using static System.Globalization.CultureInfo;

namespace Kho.Wire;

/// <summary>Encodes an application's value as the kind of its field.</summary>
internal static class ValueEncoder
{
    /// <summary>Parsing a longer text as a <see cref="decimal"/> could round it.</summary>
    private const int DecimalCharactersMax = 28;

    private static readonly string[] DateFormats = ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK"];

    private static readonly string[] TimestampFormats =
        ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];

    /// <summary>Writes a field of a write, or throws INVALID_REQUEST if the value does not fit it.</summary>
    public static void Write(BodyWriter body, KhoField field, object? value)
    {
        body.U16(field.Number);
        if (value is null or DBNull or JsonElement { ValueKind: JsonValueKind.Null })
        {
            body.U8(0).I32(-1);
            return;
        }
        try
        {
            var plain = value is JsonElement json ? JsonValues.Unwrap(json, field.Kind) : value;
            var content = Content(new BodyWriter(), field, plain).Body;
            if (content.Length > Limits.RecordBytes) throw Errors.Invalid($"field {field.Name} exceeds 1 MiB");
            body.U8((byte)field.Kind).Bytes32(content.Span);
        }
        catch (Exception error) when (error is InvalidCastException or FormatException or OverflowException)
        {
            // The cause is dropped, because its message may quote the value.
            throw Errors.Invalid($"field {field.Name} takes {Expected(field)}, not this {value.GetType().Name}");
        }
    }

    /// <summary>Returns a value as MATCH sends it, or throws INVALID_REQUEST.</summary>
    public static string Text(string field, object? value)
    {
        try
        {
            return Texts.Bounded(Texts.Normalize(Text(value)), $"field {field}", Limits.MatchValueBytes);
        }
        catch (Exception error) when (error is InvalidCastException or FormatException or OverflowException)
        {
            throw Errors.Invalid($"field {field} cannot be compared with this {value?.GetType().Name}");
        }
    }

    /// <summary>The field's kind is unknown, so a number has no more places than it needs.</summary>
    private static string Text(object? value) => value switch
    {
        null or DBNull or JsonElement { ValueKind: JsonValueKind.Null } => "",
        JsonElement json => Text(JsonValues.Unwrap(json, KhoFieldKind.Decimal)),
        bool truth => truth ? "true" : "false",
        string or DateOnly or byte[] => RecordJson.Text(value)!,
        DateTime { Kind: DateTimeKind.Unspecified } => Text(Date(value)),
        DateTime or DateTimeOffset => RecordJson.Text(DateTimeOffset.FromUnixTimeMilliseconds(Milliseconds(value)))!,
        decimal exact => exact.ToString("0.############################", InvariantCulture),
        IEnumerable<string?> texts when texts.All(text => text?.Contains('|') == false) => string.Join('|', texts),
        _ => RecordJson.Text(IsExactNumber(value) ? value : Finite(value))!,
    };

    private static BodyWriter Content(BodyWriter body, KhoField field, object value) => field.Kind switch
    {
        KhoFieldKind.Bool => body.Bool((bool)value),
        KhoFieldKind.Int64 => body.I64(Unscaled(value, 0)),
        KhoFieldKind.Double => body.I64(BitConverter.DoubleToInt64Bits(Finite(value))),
        KhoFieldKind.Decimal => body.U8((byte)field.Scale).I64(Unscaled(value, field.Scale)),
        KhoFieldKind.Date => body.I32(Date(value).DayNumber - ValueDecoder.EpochDay),
        KhoFieldKind.Timestamp => body.I64(Milliseconds(value)),
        KhoFieldKind.String => body.Raw(Texts.Encode(Texts.Normalize((string)value))),
        KhoFieldKind.Bytes => body.Raw(value is string digits ? Convert.FromHexString(digits) : (byte[])value),
        _ => List(body, [.. (IEnumerable<string?>)value]),
    };

    private static bool IsExactNumber(object value) =>
        value is sbyte or byte or short or ushort or int or uint or long or ulong or decimal;

    private static long Unscaled(object value, int scale)
    {
        var number = value switch
        {
            string { Length: <= DecimalCharactersMax } text =>
                decimal.Parse(text, NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint, InvariantCulture),
            double binary when (double)(decimal)binary == binary => (decimal)binary,
            _ when IsExactNumber(value) => Convert.ToDecimal(value, InvariantCulture),
            _ => throw new InvalidCastException(),
        };
        if (decimal.Round(number, scale) != number) throw new OverflowException();
        for (var place = 0; place < scale; place++) number *= 10;
        return (long)number;
    }

    private static double Finite(object value)
    {
        var number = value is float || IsExactNumber(value) ? Convert.ToDouble(value, InvariantCulture) : (double)value;
        return double.IsFinite(number) ? number : throw new OverflowException();
    }

    /// <summary>Takes midnight in any zone or in none. Another time may belong to either of two days.</summary>
    private static DateOnly Date(object value) => value switch
    {
        string text =>
            Date(DateTimeOffset.ParseExact(text, DateFormats, InvariantCulture, DateTimeStyles.AssumeUniversal)),
        DateTimeOffset time => Date(time.DateTime),
        DateTime { TimeOfDay.Ticks: 0 } midnight => DateOnly.FromDateTime(midnight),
        _ => (DateOnly)value,
    };

    private static long Milliseconds(object value)
    {
        var time = value switch
        {
            string text =>
                DateTimeOffset.ParseExact(text, TimestampFormats, InvariantCulture, DateTimeStyles.AssumeUniversal),
            DateTime { Kind: not DateTimeKind.Unspecified } zoned => new DateTimeOffset(zoned.ToUniversalTime()),
            _ => (DateTimeOffset)value,
        };
        if (time.Ticks % TimeSpan.TicksPerMillisecond != 0) throw new OverflowException();
        return time.ToUnixTimeMilliseconds();
    }

    private static BodyWriter List(BodyWriter body, string?[] texts)
    {
        if (texts.Length > Limits.ListElements) throw new OverflowException();
        body.U16(texts.Length);
        foreach (var text in texts) body.String16(Texts.Normalize(text ?? throw new InvalidCastException()));
        return body;
    }

    private static string Expected(KhoField field) => field.Kind switch
    {
        KhoFieldKind.Bool => "a bool",
        KhoFieldKind.Int64 => "a whole number of 64 bits",
        KhoFieldKind.Double => "a finite number",
        KhoFieldKind.Decimal => $"a number of 18 digits with at most {field.Scale} places, or its text",
        KhoFieldKind.Date => "a DateOnly, a DateTime at midnight, or a text such as 2026-12-31",
        KhoFieldKind.Timestamp => "a DateTimeOffset in whole milliseconds, or a text such as 2026-12-31T08:00:00Z",
        KhoFieldKind.String => "a string",
        KhoFieldKind.Bytes => "a byte[], or hexadecimal digits",
        _ => "at most 4,096 strings of at most 65,535 bytes",
    };
}
