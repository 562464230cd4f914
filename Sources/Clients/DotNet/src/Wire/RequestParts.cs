namespace Kho.Wire;

/// <summary>What a caller states with each request. Zero and empty texts are not sent.</summary>
internal sealed record RequestContext(
    uint MaxAgeMilliseconds = 0, string Purpose = "", string Case = "", string EndUser = "");

/// <summary>The preamble after its handle (protocol, section 7). Null fields mean all visible ones.</summary>
internal readonly record struct Preamble(RequestContext Context, uint Dataset = 0, int[]? Fields = null)
{
    public BodyWriter Write(BodyWriter body)
    {
        var (maxAge, purpose, caseNumber, endUser) = Context;
        var parts = (maxAge > 0 ? 1 : 0) | (Fields is not null ? 2 : 0) | (purpose.Length > 0 ? 4 : 0)
            | (caseNumber.Length > 0 ? 8 : 0) | (endUser.Length > 0 ? 16 : 0);
        body.U32(Dataset).U8((byte)parts);
        if (maxAge > 0) body.U32(maxAge);
        if (Fields is not null)
        {
            body.U16(Fields.Length);
            foreach (var field in Fields) body.U16(field);
        }
        if (purpose.Length > 0) body.String16(purpose);
        if (caseNumber.Length > 0) body.String16(caseNumber);
        if (endUser.Length > 0) body.String16(endUser);
        return body;
    }
}

/// <summary>The records of a scan or a count (protocol, section 7).</summary>
internal sealed record Selection(byte[] Prefix, byte[] From, byte[]? To, string Filter)
{
    public BodyWriter Write(BodyWriter body)
    {
        body.Bytes16(Prefix).Bytes16(From).Bool(To is not null);
        if (To is not null) body.Bytes16(To);
        return body.String16(Filter);
    }
}

internal enum OperationKind : byte { Put = 1, Update, Delete, Erase }

internal enum Condition : byte { None, Absent, Present, ModifiedAt }

/// <summary>One operation of a write. Its fields are encoded already, so every retry sends the same bytes.</summary>
internal sealed record Operation(
    OperationKind Kind, uint Dataset, byte[] Key, Condition Condition, long Index, ReadOnlyMemory<byte> Fields)
{
    public void Write(BodyWriter body)
    {
        body.U8((byte)Kind).U32(Dataset).Bytes16(Key).U8((byte)Condition);
        if (Condition >= Condition.ModifiedAt) body.I64(Index);
        body.Raw(Fields.Span);
    }
}
