using System.Text;
using System.Text.RegularExpressions;

namespace Kho.Wire;

internal enum ErrorClass : byte
{
    Violation = 1, Unauthenticated, Denied, NotFound, Conflict, Invalid, TooLarge, Throttled, Unavailable, Stale,
    SessionEnded, Cancelled, Internal, Unsupported,
}

/// <summary>Whether a request may be sent again. After <see cref="SameSequence"/> it may have taken effect.</summary>
internal enum Retry : byte { Never, Later, Elsewhere, SameSequence }

/// <summary>ERROR (protocol, section 14), or a failure that the client found itself, in the same terms.</summary>
internal sealed partial record ErrorBody(
    KhoErrorCode Code, ErrorClass Class, Retry Retry = Retry.Never, uint RetryAfterMilliseconds = 0,
    int? Operation = null, int Field = 0, int Rule = 0, long? Position = null, string English = "",
    string Vietnamese = "", string Path = "", string Detail = "")
{
    /// <summary>The name of the field that a node refused, or that a description lacks.</summary>
    public string? FieldName { get; init; }

    /// <summary>The part of the filter at <see cref="Position"/>, which a node never repeats.</summary>
    public string? Near { get; init; }

    /// <summary>Whether the client found the failure, so that <see cref="Detail"/> is the whole message.</summary>
    public bool IsLocal { get; init; }

    /// <summary>Whether this is a write's final outcome: no attempt took effect, and none will.</summary>
    public bool IsFinal => !IsLocal && Code is KhoErrorCode.Conflict or KhoErrorCode.NotFound or KhoErrorCode.Duplicate
        or KhoErrorCode.SchemaViolation or KhoErrorCode.InvalidRequest or KhoErrorCode.CatalogueChanged;

    public string Message => $"KHO-{(int)Code}: " + (IsLocal ? Detail : string.Concat(
        English,
        Rule == 0 ? "" : $": {RuleText}",
        FieldName is null ? "" : $", field {FieldName}",
        Operation > 0 ? $", change {Operation + 1}" : "",
        Position is null ? "" : $", at byte {Position}",
        Near is null ? "" : $", near \"{Near}\"",
        Detail.Length == 0 ? "" : $": {Detail}"));

    private string RuleText => Rule switch
    {
        1 => "the dataset has no such field",
        2 => "the field is given twice",
        3 => "the value is of another kind than the field",
        4 => "the decimal has another number of places than the field",
        5 => "the field must have a value",
        6 => "the value is longer than the field allows",
        7 => "the text has characters newer than Unicode 15.0",
        8 => "the value is outside its kind's range",
        9 => "the value is not a code of the field's code list",
        11 => "a withheld or masked value cannot be stored",
        _ => $"rule {Rule}",
    };

    public static ErrorBody Read(BodyReader body) => new(
        Code: (KhoErrorCode)body.U16(),
        Class: (ErrorClass)body.U8(),
        Retry: (Retry)body.U8() is var retry and <= Retry.SameSequence ? retry : Retry.Never,
        RetryAfterMilliseconds: body.U32(),
        Operation: body.U16() is var operation and not ushort.MaxValue ? operation : null,
        Field: body.U16(),
        Rule: body.U8(),
        Position: body.U32() is var position and not uint.MaxValue ? position : null,
        English: body.String16(),
        Vietnamese: body.String16(),
        Path: body.String16(),
        Detail: body.String16());

    public ErrorBody Adding(string? advice) =>
        advice is null ? this : this with { Detail = Detail.Length == 0 ? advice : $"{Detail}; {advice}" };

    /// <summary>Adds the word, literal or operator at which this filter was refused.</summary>
    public ErrorBody Citing(string filter)
    {
        const int CharactersMax = 64;
        var bytes = Texts.Encode(filter);
        if (Position is not { } position || position >= bytes.Length) return this;
        var rest = Encoding.UTF8.GetString(bytes.AsSpan((int)position));
        var first = FirstToken().Match(string.Concat(rest.EnumerateRunes().Take(CharactersMax)));
        return first.Success ? this with { Near = first.Value } : this;
    }

    [GeneratedRegex(@"^('[^'\x00-\x1f]*'?|[=<>!(),]+|[^\x00- '=<>!(),]+)")]
    private static partial Regex FirstToken();
}
