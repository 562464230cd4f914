namespace Kho.Wire;

/// <summary>Turns the content of a field into the .NET type of its kind (protocol, section 9).</summary>
internal static class ValueDecoder
{
    /// <summary>The <see cref="DateOnly.DayNumber"/> of 1970-01-01.</summary>
    public const int EpochDay = 719_162;

    public static object Read(BodyReader body, KhoFieldKind kind, int length)
    {
        var before = body.Remaining;
        object value = kind switch
        {
            KhoFieldKind.Bool => body.Bool(),
            KhoFieldKind.Int64 => body.I64(),
            KhoFieldKind.Double => Finite(BitConverter.Int64BitsToDouble(body.I64())),
            KhoFieldKind.Decimal => Decimal(body.U8(0, Limits.DecimalPlaces), body.I64()),
            KhoFieldKind.Date => Date(body.I32()),
            KhoFieldKind.Timestamp => Timestamp(body.I64()),
            KhoFieldKind.String => BodyReader.Decode(body.Take(length)),
            KhoFieldKind.Bytes => body.Take(length).ToArray(),
            KhoFieldKind.List => body.List(body.U16(), 2, list => list.String16()),
            _ => throw Errors.Broken("a value has an unknown kind"),
        };
        return before - body.Remaining == length ? value : throw Errors.Broken("a value has a wrong length");
    }

    public static DateTimeOffset Timestamp(long milliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(
        BodyReader.InRange(milliseconds, -62_135_596_800_000, 253_402_300_799_999));

    private static DateOnly Date(long days) =>
        DateOnly.FromDayNumber((int)BodyReader.InRange(days + EpochDay, 0, DateOnly.MaxValue.DayNumber));

    private static double Finite(double value) =>
        double.IsFinite(value) ? value : throw Errors.Broken("a double is not finite");

    private static decimal Decimal(byte scale, long unscaled)
    {
        var magnitude = (ulong)Int128.Abs(unscaled);
        return new decimal((int)magnitude, (int)(magnitude >> 32), 0, unscaled < 0, scale);
    }
}
